package engine

import (
	"fmt"
	"maps"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/release"
)

// The option compatibility makes a node reply like a release of Redis or Valkey: it has only the commands, the version
// and the behaviour of that release (docs/generated/versions.md). Without it, a node has the commands of all releases.

// dialect is an emulated release; nil: none.
type dialect struct {
	valkey  bool
	release int    // 704 is 7.4
	version string // in replies
}

// dialects are the values of the option, except for the default.
var dialects = map[string]*dialect{
	"redis-7.0": {release: 700, version: "7.0.15"},
	"redis-7.2": {release: 702, version: "7.2.6"}, "redis-7.4": {release: 704, version: "7.4.1"},
	"redis-8.0": {release: 800, version: "8.0.0"},
	"redis-8.2": {release: 802, version: "8.2.0"}, "redis-8.4": {release: 804, version: "8.4.0"},
	"redis-8.6": {release: 806, version: "8.6.0"}, "redis-8.8": {release: 808, version: "8.8.0"},
	"valkey-7.2": {valkey: true, release: 702, version: "7.2.7"},
	"valkey-8.0": {valkey: true, release: 800, version: "8.0.1"},
	"valkey-8.1": {valkey: true, release: 801, version: "8.1.0"},
	"valkey-9.0": {valkey: true, release: 900, version: "9.0.0"},
	"valkey-9.1": {valkey: true, release: 901, version: "9.1.0"},
}

// has reports whether the release has a feature.
func (d *dialect) has(f release.Feature) bool { return f.IsIn(d.valkey, d.release) }

// knows reports whether the release has a command.
func (d *dialect) knows(cmd *Command) bool {
	if since, later := introduced(cmd.Name); later {
		return d.has(since)
	}
	return releaseOf(cmd.Since) <= d.release
}

// releaseOf converts "7.2.5" to 702.
func releaseOf(version string) int {
	var major, minor int
	_, _ = fmt.Sscanf(version, "%d.%d", &major, &minor) // valid versions from the table, or 0
	return 100*major + minor
}

// Differs reports whether the node emulates a release with a feature that is off by default.
func (e *Engine) Differs(f release.Feature) bool { return e.dialect != nil && e.dialect.has(f) }

// Lacks reports whether the node emulates a release without a feature.
func (e *Engine) Lacks(f release.Feature) bool { return e.dialect != nil && !e.dialect.has(f) }

// version returns the version for redis_version. Valkey reports the last version of Redis before the fork.
func (e *Engine) version() string {
	switch {
	case e.dialect == nil:
		return RedisVersion
	case e.dialect.valkey:
		return "7.2.4"
	}
	return e.dialect.version
}

// ElectionDelay returns the default delay before a replica requests votes, that of the emulated release.
func ElectionDelay(o *config.Config) clock.Millis {
	const ofRedis = 500
	delay := o.Millis("cluster-election-delay")
	if d := dialects[o.String("compatibility")]; delay == 0 && d != nil && !d.has(release.ElectionsAtOnce) {
		return ofRedis
	}
	return delay
}

// forRelease returns the command table of a release, and leaves t unchanged.
func (t *commandTable) forRelease(d *dialect) *commandTable {
	if d == nil {
		return t
	}
	next := &commandTable{rows: t.rows, byName: maps.Clone(t.byName), rules: t.rules}
	own := make(map[*Command]*Command)
	for name, cmd := range t.byName {
		switch {
		case !d.knows(cmd):
			delete(next.byName, name)
		case cmd.subcommands != nil:
			if own[cmd] == nil {
				container := *cmd
				container.subcommands = nil
				for _, sub := range cmd.subcommands {
					if d.knows(sub) {
						container.subcommands = append(container.subcommands, d.adapted(sub))
					}
				}
				own[cmd] = &container
			}
			next.byName[name] = own[cmd]
		default:
			if own[cmd] == nil {
				own[cmd] = d.adapted(cmd)
			}
			next.byName[name] = own[cmd]
		}
	}
	for _, cmd := range t.all {
		if other := own[cmd]; other != nil {
			cmd = other
		}
		if d.knows(cmd) {
			next.all = append(next.all, cmd)
		}
	}
	next.pack()
	return next
}

// describeRelease adds the name and version of the server to INFO.
func (e *Engine) describeRelease(t *infoText) {
	t.add("redis_version", "%s", e.version())
	switch d := e.dialect; {
	case d == nil:
		t.add("server_name", "clusterspec") // as in Valkey, where redis_version is only for compatibility
	case d.valkey:
		t.add("server_name", "valkey")
		t.add("valkey_version", "%s", d.version)
	}
	if version := e.Process.Version; version != "" {
		t.add("clusterspec_version", "%s", version)
	}
	t.add("redis_git_sha1", "00000000") // as in Redis builds from an unknown commit
	t.add("redis_git_dirty", "0")
	if e.Differs(release.ServerMode) {
		t.add("server_mode", "%s", e.mode())
	} else {
		t.add("redis_mode", "%s", e.mode())
	}
}

// setScriptRelease sets what scripts see of the release.
func (e *Engine) setScriptRelease() {
	e.scripts.fresh.RedisVersion = e.version()
	switch d := e.dialect; {
	case d == nil:
		e.scripts.fresh.ServerName, e.scripts.fresh.ServerVersion = "clusterspec", RedisVersion
	case d.valkey:
		e.scripts.fresh.ServerName, e.scripts.fresh.ServerVersion = "valkey", d.version
	}
	e.scripts.fresh.NoServerObject = e.Lacks(release.ServerInScripts)
	e.scripts.fresh.ShortestNumbers = e.Differs(release.ShortestNumbers)
	if e.Differs(release.OSInScripts) {
		e.scripts.fresh.Clock = func() float64 { return float64(e.Now.Mono) / 1000 }
	}
	e.scripts.interpreter = e.scripts.fresh
}
