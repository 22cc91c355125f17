package command

import (
	"fmt"
	"maps"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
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

// neverReleased means that no release of Redis or Valkey has it.
const neverReleased = 1 << 20

// introduced has the first releases of Redis and Valkey with a feature, for features after the fork.
var introduced = map[string][2]int{
	"arcount": {808, neverReleased}, "ardel": {808, neverReleased}, "ardelrange": {808, neverReleased},
	"arget": {808, neverReleased}, "argetrange": {808, neverReleased}, "argrep": {808, neverReleased},
	"arinfo": {808, neverReleased}, "arinsert": {808, neverReleased}, "arlastitems": {808, neverReleased},
	"arlen": {808, neverReleased}, "armget": {808, neverReleased}, "armset": {808, neverReleased},
	"arnext": {808, neverReleased}, "arop": {808, neverReleased}, "arring": {808, neverReleased},
	"arscan": {808, neverReleased}, "arseek": {808, neverReleased}, "arset": {808, neverReleased},
	"vadd": {800, neverReleased}, "vcard": {800, neverReleased}, "vdim": {800, neverReleased},
	"vemb": {800, neverReleased}, "vgetattr": {800, neverReleased}, "vinfo": {800, neverReleased},
	"vismember": {800, neverReleased}, "vlinks": {800, neverReleased}, "vrandmember": {800, neverReleased},
	"vrem": {800, neverReleased}, "vsetattr": {800, neverReleased}, "vsim": {800, neverReleased},
	"vrange":               {804, neverReleased},
	"client|import-source": {neverReleased, 801}, "commandlog": {neverReleased, 801},
	"commandlog|get": {neverReleased, 801}, "commandlog|help": {neverReleased, 801},
	"commandlog|len": {neverReleased, 801}, "commandlog|reset": {neverReleased, 801},
	"hotkeys": {806, neverReleased}, "hotkeys|get": {806, neverReleased}, "hotkeys|help": {806, neverReleased},
	"hotkeys|reset": {806, neverReleased}, "hotkeys|start": {806, neverReleased},
	"hotkeys|stop":                 {806, neverReleased},
	"client|capa":                  {neverReleased, 800},
	"cluster|cancelslotmigrations": {neverReleased, 900},
	"cluster|flushslot":            {neverReleased, 900}, "cluster|getslotmigrations": {neverReleased, 900},
	"cluster|migrateslots": {neverReleased, 900}, "cluster|migration": {804, neverReleased},
	"cluster|slot-stats": {802, 800}, "cluster|syncslots": {804, 900},
	"clusterscan": {neverReleased, 901},
	"delex":       {804, neverReleased}, "delifeq": {neverReleased, 900},
	"digest": {804, neverReleased}, "msetex": {804, 901},
	"hexpire": {704, 900}, "hexpireat": {704, 900}, "hexpiretime": {704, 900}, "hpersist": {704, 900},
	"hpexpire": {704, 900}, "hpexpireat": {704, 900},
	"hpexpiretime": {704, 900}, "hpttl": {704, 900}, "httl": {704, 900}, "hgetdel": {800, 901},
	"hgetex": {800, 900}, "hsetex": {800, 900},
	"script|show": {neverReleased, 800},
	"trimslots":   {804, neverReleased}, "xackdel": {802, neverReleased},
	"xdelex": {802, neverReleased}, "xnack": {808, neverReleased},
	"xcfgset": {806, neverReleased}, "xidmprecord": {806, neverReleased}, "increx": {808, neverReleased},
	"aggregate count": {808, neverReleased},
	"set ifeq":        {804, 801}, "set ifne": {804, neverReleased},
	"set ifdeq": {804, neverReleased}, "set ifdne": {804, neverReleased},
	"CROSSSLOT first":           {804, 900}, // before CLUSTERDOWN
	"cluster databases":         {neverReleased, 900},
	"elections at once":         {neverReleased, 901},
	"ENTRIESREAD propagated":    {704, 800}, // by XREADGROUP
	"ACL databases":             {neverReleased, 901},
	"SELECT in MULTI":           {702, 702}, // in the replication stream
	"HSETEX XX":                 {neverReleased, 900},
	"Pub/Sub in EXEC":           {704, 800}, // replicas serve transactions with PUBLISH
	"XREAD +":                   {704, 800},
	"XREAD + in errors":         {800, neverReleased}, // XREAD allows + as ID, and errors say so
	"XREADGROUP in errors":      {702, 702},           // its errors name it, not XREAD
	"XREADGROUP CLAIM":          {804, neverReleased},
	"consumers without entries": {702, 702},           // XREADGROUP creates a consumer even if it gets nothing
	"lag after deletions":       {800, neverReleased}, // in groups of streams
	"CLIENT KILL MAXAGE":        {704, 800},           // and the field watch of CLIENT LIST
	"INFO KEYSIZES":             {800, neverReleased},
	"blocked requests restart":  {702, 702},           // from the beginning, when they are served
	"ENTRIESREAD limited":       {804, neverReleased}, // XGROUP limits it to the number of added entries
	"compact lists and sets":    {702, 702},           // in OBJECT ENCODING
	"ACL rules as given":        {702, 702},           // in ACL LIST, GETUSER and SAVE
	"ACL LOAD keeps sessions":   {704, 800},           // if their user still exists
	"HSCAN NOVALUES":            {704, 800},
	"io-thread in CLIENT LIST":  {800, neverReleased},
	"traffic in CLIENT LIST":    {802, 800},
	"comments in ACL files":     {808, neverReleased},
	"unknown SCAN types":        {neverReleased, 800},
	// blocked clients are redirected when the node becomes a replica; otherwise they get an error
	"blocked clients redirected":  {neverReleased, 900},
	"user in ACL errors":          {702, 702},
	"name in transaction errors":  {neverReleased, 900},
	"slot memory":                 {804, neverReleased}, // in CLUSTER SLOT-STATS
	"digest with short scores":    {702, 702},
	"digest without field expiry": {neverReleased, 900},
	"BITOP DIFF":                  {802, neverReleased}, // DIFF, DIFF1, ANDOR, ONE
	"BYPOLYGON":                   {neverReleased, 900},
	"CLUSTER MEET port error":     {neverReleased, 801},
	"SETSLOT refuses itself":      {neverReleased, 901}, // as the other node of a migration
	"CLUSTER SHARDS ids":          {neverReleased, 901}, // and the availability zones of nodes
	"server_mode":                 {neverReleased, 800},
	"server in scripts":           {neverReleased, 800}, // the object server, beside redis
	"shortest numbers":            {702, 702},           // 2.4, not 2.3999999999999999
	"shortest coordinates":        {800, neverReleased},
	"HELLO names its version":     {702, 702},           // in the error about authentication
	"COPY checks the index":       {702, 702},           // of the database, in a cluster
	"transactions grow when full": {704, 800},           // with maxmemory reached, reading commands are queued
	"module vectorset":            {800, neverReleased}, // in HELLO and MODULE LIST
	"expired at once":             {neverReleased, 801}, // the event of an expiry in the past
	"LTRIM without effect":        {neverReleased, 800}, // does not disturb WATCH
	"XREAD BLOCK in scripts":      {704, 800},
	"BITCOUNT checks first":       {704, 800}, // its arguments, before it looks for the key
	"BITCOUNT from":               {neverReleased, 800},
	"strict cursors":              {704, 800},           // not empty, but white space at the start is fine
	"LREM refuses the least":      {704, 800},           // integer as count
	"command in script errors":    {704, 800},           // of other slots
	"os in scripts":               {704, 800},           // with clock
	"SORT patterns in a slot":     {704, 800},           // work in a cluster
	"SORT GET #":                  {800, 800},           // works in a cluster
	"SORT parses scores":          {808, 901},           // like ZADD, not with leading blanks
	"unknown without arguments":   {806, neverReleased}, // the error of an unknown command
	"HEXPIRE options anywhere":    {806, 900},
	"objects are not shared":      {802, 801}, // OBJECT REFCOUNT is 1
	"NOSCRIPT without advice":     {neverReleased, 800},
	"NOAUTH first":                {neverReleased, 900}, // before the command is looked up
	"GEO names the member":        {neverReleased, 900}, // that does not exist
	"GETEX checks first":          {neverReleased, 901}, // its expiry, before it looks for the key
}

// has reports whether the release has a feature.
func (d *dialect) has(what string) bool {
	since := introduced[what]
	if d.valkey {
		return d.release >= since[1]
	}
	return d.release >= since[0]
}

// knows reports whether the release has a command.
func (d *dialect) knows(cmd *Command) bool {
	if _, later := introduced[cmd.Name]; later {
		return d.has(cmd.Name)
	}
	return releaseOf(cmd.Since) <= d.release
}

// releaseOf converts "7.2.5" to 702.
func releaseOf(version string) int {
	var major, minor int
	_, _ = fmt.Sscanf(version, "%d.%d", &major, &minor) // valid versions from the table, or 0
	return 100*major + minor
}

// differs reports whether the node emulates a release with a feature that is off by default.
func (e *Engine) differs(what string) bool { return e.dialect != nil && e.dialect.has(what) }

// lacks reports whether the node emulates a release without a feature.
func (e *Engine) lacks(what string) bool { return e.dialect != nil && !e.dialect.has(what) }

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
	if d := dialects[o.String("compatibility")]; delay == 0 && d != nil && !d.has("elections at once") {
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
	if e.differs("server_mode") {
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
	e.scripts.fresh.NoServerObject = e.lacks("server in scripts")
	e.scripts.fresh.ShortestNumbers = e.differs("shortest numbers")
	if e.differs("os in scripts") {
		e.scripts.fresh.Clock = func() float64 { return float64(e.Now.Mono) / 1000 }
	}
	e.scripts.interpreter = e.scripts.fresh
}

// lacksCondition reports whether a condition of SET is newer than the release.
func (e *Engine) lacksCondition(word string) bool {
	return word != "" && e.lacks("set "+strings.ToLower(word))
}
