package engine

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/release"
)

// laterCommands lists the commands that are newer than Redis 7.2, with the releases that have them.
var laterCommands = []struct {
	since release.Feature
	names []string
}{
	{release.ClusterMigration, []string{"cluster|migration"}},
	{release.FieldExpiry, []string{"hexpire", "hexpireat", "hexpiretime", "hpersist", "hpexpire",
		"hpexpireat", "hpexpiretime", "hpttl", "httl"}},
	{release.Redis80, []string{"vadd", "vcard", "vdim", "vemb", "vgetattr", "vinfo", "vismember", "vlinks",
		"vrandmember", "vrem", "vsetattr", "vsim"}},
	{release.Redis80 | release.Valkey90, []string{"hgetex", "hsetex"}},
	{release.Redis80 | release.Valkey91, []string{"hgetdel"}},
	{release.Redis82, []string{"xackdel", "xdelex"}},
	{release.Redis82 | release.Valkey80, []string{"cluster|slot-stats"}},
	{release.Redis84, []string{"delex", "digest", "trimslots", "vrange"}},
	{release.Redis84 | release.Valkey90, []string{"cluster|syncslots"}},
	{release.Redis84 | release.Valkey91, []string{"msetex"}},
	{release.Redis86, []string{"hotkeys", "hotkeys|get", "hotkeys|help", "hotkeys|reset", "hotkeys|start",
		"hotkeys|stop", "xidmprecord"}},
	{release.Arrays, []string{"arcount", "ardel", "ardelrange", "arget", "argetrange", "argrep", "arinfo",
		"arinsert", "arlastitems", "arlen", "armget", "armset", "arnext", "arop", "arring", "arscan",
		"arseek", "arset"}},
	{release.Redis88, []string{"increx"}},
	{release.StreamProducers, []string{"xcfgset"}},
	{release.Valkey80, []string{"client|capa", "script|show"}},
	{release.Valkey81, []string{"client|import-source", "commandlog", "commandlog|get", "commandlog|help",
		"commandlog|len", "commandlog|reset"}},
	{release.Valkey90, []string{"cluster|cancelslotmigrations", "cluster|flushslot",
		"cluster|getslotmigrations", "cluster|migrateslots", "delifeq"}},
	{release.Valkey91, []string{"clusterscan"}},
	{release.XNack, []string{"xnack"}},
}

// introduced returns the releases that have a command of laterCommands.
func introduced(name string) (since release.Feature, later bool) {
	for _, commands := range laterCommands {
		if slices.Contains(commands.names, name) {
			return commands.since, true
		}
	}
	return 0, false
}

// tableChange is a change to rows of the command table after Redis 7.0, with the first releases of Redis and Valkey
// that have it.
type tableChange struct {
	since release.Feature
	apply func(*Command)
	names []string
}

func withFlags(flags Flags) func(*Command)    { return func(cmd *Command) { cmd.Flags |= flags } }
func withoutFlags(flags Flags) func(*Command) { return func(cmd *Command) { cmd.Flags &^= flags } }
func withArity(arity int) func(*Command)      { return func(cmd *Command) { cmd.Arity = arity } }
func withKeys(keys Keys) func(*Command)       { return func(cmd *Command) { cmd.Keys = keys } }
func withTips(tips ...string) func(*Command)  { return func(cmd *Command) { cmd.Tips = tips } }

// tableChanges are in the order in which they were made: later ones override earlier ones. The default table is that of
// 7.0 with all newer commands and arguments.
var tableChanges = []tableChange{
	{release.Redis70 | release.Valkey72, withArity(3), []string{"zrank", "zrevrank", "cluster|replicate"}},
	{release.Redis72 | release.Valkey72, withArity(-3), []string{"zrank", "zrevrank", "command|getkeys",
		"command|getkeysandflags"}},
	{release.Valkey90, withArity(-3), []string{"cluster|replicate"}},
	{release.Valkey91, withArity(-3), []string{"script|debug"}},

	{release.Redis72 | release.Valkey72, withFlags(Loading), []string{"cluster|shards", "cluster|slots"}},
	{release.Redis88 | release.Valkey80, withFlags(Loading),
		[]string{"cluster|info", "cluster|myid", "cluster|myshardid",
			"cluster|nodes"}},
	{release.Redis88, withFlags(Loading), []string{"cluster|count-failure-reports", "cluster|keyslot",
		"cluster|links", "cluster|replicas", "cluster|slaves"}},
	{release.Valkey81, withFlags(Loading), []string{"memory|malloc-stats", "memory|purge"}},
	{release.Redis72 | release.Valkey72, withoutFlags(NoScript),
		[]string{"blmove", "blpop", "brpop", "brpoplpush", "bzpopmax",
			"bzpopmin", "wait"}},
	{release.Redis72 | release.Valkey72, withFlags(NoScript), []string{"waitaof"}},
	{release.Redis72 | release.Valkey72, withoutFlags(Blocking), []string{"waitaof"}},
	{release.Redis74 | release.Valkey80, withoutFlags(NoScript), []string{"waitaof"}},
	{release.Redis74 | release.Valkey80, withFlags(Blocking), []string{"wait", "waitaof"}},
	{release.Redis74, withFlags(DenyOOM), []string{"hexpire", "hexpireat", "hpexpire", "hpexpireat"}},
	{release.Redis80, withoutFlags(DenyOOM), []string{"hexpire", "hexpireat", "hpexpire", "hpexpireat"}},
	{release.Redis88, withFlags(DenyOOM), []string{"psubscribe", "ssubscribe", "subscribe"}},
	{release.Valkey80, withFlags(NoMulti), []string{"multi", "watch"}},
	{release.Valkey90, withFlags(NoMulti), []string{"client|reply"}},
	{release.Redis70 | release.Valkey72, withoutFlags(Stale), []string{"script|show"}},
	{release.Valkey90, withFlags(Stale), []string{"script|exists", "script|flush", "script|show"}},
	{release.Valkey91, withFlags(AllowBusy), []string{"client|caching", "client|capa", "client|getname",
		"client|getredir", "client|id", "client|no-evict", "client|no-touch", "client|reply", "client|setinfo",
		"client|setname", "select"}},

	{release.Redis72 | release.Valkey72, withTips("request_policy:all_nodes", "response_policy:all_succeeded"),
		[]string{"acl|deluser",
			"acl|save", "acl|setuser", "client|setinfo", "client|setname", "config|resetstat", "config|rewrite"}},
	{release.Redis72 | release.Valkey72, withTips("request_policy:all_nodes", "response_policy:agg_sum"),
		[]string{"latency|reset"}},
	{release.Redis72 | release.Valkey72,
		withTips("request_policy:all_shards", "response_policy:special", "nondeterministic_output"),
		[]string{"randomkey"}},
	{release.Redis72 | release.Valkey72,
		withTips("nondeterministic_output", "request_policy:special", "response_policy:special"),
		[]string{"scan"}},
	{release.Redis72 | release.Valkey72, withTips(), []string{"msetnx"}},
	{release.Redis74 | release.Valkey90, withTips(), []string{"hpttl", "httl"}},
	{release.Redis80, withTips("nondeterministic_output"), []string{"hpttl", "httl"}},
	{release.Redis84, withTips("nondeterministic_output"), []string{"cluster|syncslots"}},

	{release.Redis74 | release.Valkey80, withKeys(StoreAndKeys(OverwriteKey|UpdatesValue, ReadKey|ReturnsValue)),
		[]string{"sinterstore"}},
	{release.Valkey90, withKeys(OneKey(ReadWriteKey | ReturnsValue)), []string{"hgetex"}},
	{release.Valkey90, withKeys(OneKey(ReadWriteKey | InsertsValue)), []string{"hsetex"}},
}

// adapted returns a command as it is in the release: the same one, or a changed copy.
func (d *dialect) adapted(cmd *Command) *Command {
	own := cmd
	for _, change := range tableChanges {
		if !d.has(change.since) || !slices.Contains(change.names, cmd.Name) {
			continue
		}
		if own == cmd {
			changed := *cmd
			own = &changed
		}
		change.apply(own)
	}
	return own
}
