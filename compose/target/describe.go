package target

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// DescribeNode asks a running node for its name and version (INFO server). The result is empty if the node does not
// say.
func DescribeNode(ctx context.Context, addr string) (Description, error) {
	reply, err := Ask(ctx, addr, "INFO", "server")
	if err != nil {
		return Description{}, err
	}
	if reply.IsError() {
		return Description{}, Refusal(addr, reply)
	}
	return described(wire.ParseInfo(reply.Text)), nil
}

// described reads INFO server. Valkey and others report a redis_version for compatibility, and their own version in
// another field, which is named after them or just "version". In that case Server may be empty. KeyDB can only be told
// by the name of its executable.
func described(info map[string]string) Description {
	server := info["server_name"]
	if server == "" && strings.HasPrefix(path.Base(info["executable"]), "keydb") {
		server = "keydb"
	}
	if server = cmp.Or(server, productIn(info)); server == "" && info["version"] == "" {
		server = "redis"
	}
	version := cmp.Or(info[strings.ToLower(server)+"_version"], info["version"], info["redis_version"])
	return Description{Server: printable(server), Version: printable(version), Level: printable(info["redis_version"])}
}

// printable replaces control characters: the name of a server is part of many lines.
func printable(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return unicode.ReplacementChar
	}, name)
}

// notAProduct matches what else has a version in INFO server: Redis, tools, libraries and formats. The reference
// gives its own version also when it plays a release of Redis.
var notAProduct = regexp.MustCompile(
	`^(redis|clusterspec|gcc|clang|compiler|go|golang|rustc?|java|jvm|python|node|dotnet|runtime|os|kernel|` +
		`g?libc|(open)?ssl|tls|lua|rocksdb|jemalloc|git|build|api|proto(col)?|resp|rdb|config)(_|$)`)

// productIn returns the name in a field such as kvrocks_version, or "".
func productIn(info map[string]string) string {
	for _, field := range slices.Sorted(maps.Keys(info)) {
		if name, is := strings.CutSuffix(field, "_version"); is && !notAProduct.MatchString(name) {
			return name
		}
	}
	return ""
}

// DescribeByStarting starts a node of the target to ask it.
func DescribeByStarting(ctx context.Context, t Target) (_ Description, err error) {
	cluster, err := t.Start(ctx, Topology{Nodes: 1})
	if err != nil {
		return Description{}, err
	}
	defer func() { err = errors.Join(err, cluster.Close()) }()
	return DescribeNode(ctx, cluster.Nodes()[0].Addr())
}
