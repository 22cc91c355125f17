package engine

// successor is the release in which a command was deprecated, and its replacement.
type successor struct{ since, text string }

var successors = map[string]successor{
	"brpoplpush":     {"6.2.0", "`BLMOVE` with the `RIGHT` and `LEFT` arguments"},
	"cluster|slaves": {"5.0.0", "`CLUSTER REPLICAS`"},
	"cluster|slots":  {"7.0.0", "`CLUSTER SHARDS`"},
	"georadius":      {"6.2.0", "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` argument"},
	"georadius_ro":   {"6.2.0", "`GEOSEARCH` with the `BYRADIUS` argument"},
	"georadiusbymember": {"6.2.0",
		"`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` and `FROMMEMBER` arguments"},
	"georadiusbymember_ro": {"6.2.0", "`GEOSEARCH` with the `BYRADIUS` and `FROMMEMBER` arguments"},
	"getset":               {"6.2.0", "`SET` with the `GET` argument"},
	"hmset":                {"4.0.0", "`HSET` with several fields"},
	"rpoplpush":            {"6.2.0", "`LMOVE` with the `RIGHT` and `LEFT` arguments"},
	"slaveof":              {"5.0.0", "`REPLICAOF`"},
	"substr":               {"2.0.0", "`GETRANGE`"},
	"zrangebylex":          {"6.2.0", "`ZRANGE` with the `BYLEX` argument"},
	"zrangebyscore":        {"6.2.0", "`ZRANGE` with the `BYSCORE` argument"},
	"zrevrange":            {"6.2.0", "`ZRANGE` with the `REV` argument"},
	"zrevrangebylex":       {"6.2.0", "`ZRANGE` with the `REV` and `BYLEX` arguments"},
	"zrevrangebyscore":     {"6.2.0", "`ZRANGE` with the `REV` and `BYSCORE` arguments"},
}

// internalCommands are for servers and their tests.
var internalCommands = []string{"debug", "pfdebug", "pfselftest", "replconf", "restore-asking"}
