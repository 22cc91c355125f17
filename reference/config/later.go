package config

import "math"

// later has the options that were added after RedisVersion: in Redis since 7.4 and in Valkey since 8.0. CONFIG GET
// shows them only by name, or after they were set.
var later = hidden([]Param{
	// Memory and values.
	noEffect(Int, "active-defrag-cycle-us", "500", offDefrag),
	{Name: "array-slice-size", Kind: Int, Default: "4096", Min: 256, Max: 65536, Settable: true, agrees: powerOfTwo,
		Doc: "indexes per slice of an array"},
	{Name: "array-sparse-kmax", Kind: Int, Default: "10", Max: 256, Settable: true, agrees: overSparseMin,
		Doc: "most values of a sparse slice; 0: no sparse slices"},
	{Name: "array-sparse-kmin", Kind: Int, Default: "5", Max: 256, Settable: true, agrees: underSparseMax,
		Doc: "number of values at which a dense slice becomes sparse again"},
	{Name: "key-memory-histograms", Kind: Bool, Default: "no", Settable: true,
		Doc: "show the memory of values in INFO KEYSIZES (Redis 8.8)"},
	noEffect(Bool, "lazyexpire-nested-arbitrary-keys", "yes", offTuning),
	{Name: "stream-idmp-duration", Kind: Int, Default: "100", Min: 1, Max: 86400, Settable: true,
		Doc: "seconds for which a stream remembers idempotent ids (XADD with IDMP)"},
	{Name: "stream-idmp-maxsize", Kind: Int, Default: "100", Min: 1, Max: 10000, Settable: true,
		Doc: "number of idempotent ids that a stream remembers per producer"},
	noEffect(String, "hash-seed", "", "the order of keys is another one"),

	// Persistence and replication.
	noEffect(Memory, "aof-load-corrupt-tail-max-size", "0",
		"an append-only file is cut in the middle of a command, never before"),
	noEffectEnum("rdb-version-check", "a snapshot is read if all that is in it is known", "strict", "relaxed"),
	noEffect(Bool, "dual-channel-replication-enabled", "no", "a full synchronization takes one connection"),
	noEffect(Bool, "repl-rdb-channel", "no", "a full synchronization takes one connection"),
	noEffect(Memory, "replica-full-sync-buffer-limit", "0", "a full synchronization takes one connection"),
	{Name: "import-mode", Kind: Bool, Default: "no", Settable: true,
		Doc: "keep expired keys and do not evict any, while a tool copies keys from another server (CLIENT " +
			"IMPORT-SOURCE)"},

	// Cluster.
	{Name: "cluster-databases", Kind: Int, Default: "1", Min: 1, Max: math.MaxInt32,
		Doc: "number of databases in a cluster, as in Valkey 9; an atomic migration needs all but database 0 to " +
			"be empty"},
	{Name: "cluster-announce-client-ipv4", Kind: String, Settable: true, check: isIPv4,
		Doc: "announced address for clients that connect over IPv4; empty: cluster-announce-ip. Do not use it " +
			"together with nodes of Redis 8, which interpret it differently"},
	{Name: "cluster-announce-client-ipv6", Kind: String, Settable: true, check: isIPv6,
		Doc: "announced address for clients that connect over IPv6; empty: cluster-announce-ip"},
	{Name: "cluster-announce-client-port", Kind: Int, Default: "0", Max: 65535, Settable: true,
		Doc: "announced port for clients; 0: cluster-announce-port"},
	{Name: "cluster-announce-client-tls-port", Kind: Int, Default: "0", Max: 65535, Settable: true,
		Doc: "announced port for clients with TLS; 0: cluster-announce-tls-port"},
	{Name: "cluster-bus-port-protected-mode", Kind: Bool, Default: "no", Settable: true,
		Doc: "refuse to run in cluster mode without tls-cluster; Redis 8.12 has yes as its default"},
	noEffect(Int, "cluster-compatibility-sample-ratio", "0", "nothing is sampled"),
	{Name: "cluster-config-save-behavior", Kind: Enum, Default: "sync", Choices: []string{"sync", "best-effort"},
		Settable: true, Doc: "what happens if nodes.conf cannot be saved: the node ends (sync), or continues and may " +
			"forget a vote or an epoch when it restarts (best-effort)"},
	noEffect(Int, "cluster-manual-failover-timeout", "5000", "a manual failover has five seconds"),
	{Name: "cluster-message-gossip-perc", Kind: Int, Default: "10", Max: 100, Settable: true,
		Doc: "percentage of the known nodes that each ping contains gossip about"},
	{Name: "cluster-slot-migration-handoff-max-lag-bytes", Kind: Memory, Default: "1048576",
		Max: noLimit, Settable: true,
		Doc: "unapplied bytes on the target of an atomic migration at which writes are paused"},
	noEffect(Int, "cluster-slot-migration-log-max-len", "1000", offSlotMigration),
	noEffect(Int, "cluster-slot-migration-max-archived-tasks", "32", offSlotMigration),
	noEffect(Int, "cluster-slot-migration-sync-buffer-drain-timeout", "60000", offSlotMigration),
	{Name: "cluster-slot-migration-write-pause-timeout", Kind: Int, Default: "10000", Max: noLimit, Settable: true,
		Doc: "longest pause of writes at the end of an atomic migration in milliseconds, after which the " +
			"migration fails"},
	noEffect(String, "slot-migration-max-failover-repl-bytes", "0", offSlotMigration),
	noEffect(Bool, "auto-failover-on-shutdown", "no", "SHUTDOWN waits for replicas, which then elect one of them"),
	{Name: "availability-zone", Kind: String,
		Settable: true, Doc: "availability zone, shown in CLUSTER SHARDS; a controller that forms a cluster " +
			"spreads it over zones"},

	// Watching.
	{Name: "commandlog-request-larger-than", Kind: Int, Default: "1048576", Min: -1, Max: noLimit, Settable: true,
		Doc: "bytes from which on a request is added to COMMANDLOG; negative: none"},
	{Name: "commandlog-large-request-max-len", Kind: Int, Default: "128", Max: noLimit, Settable: true,
		Doc: "number of large requests in COMMANDLOG"},
	{Name: "commandlog-reply-larger-than", Kind: Int, Default: "1048576", Min: -1, Max: noLimit, Settable: true,
		Doc: "bytes from which on a reply is added to COMMANDLOG; negative: none"},
	{Name: "commandlog-large-reply-max-len", Kind: Int, Default: "128", Max: noLimit, Settable: true,
		Doc: "number of large replies in COMMANDLOG"},
	noEffect(Int, "slowlog-entry-max-argc", "32", "the slow log cuts requests as always"),
	noEffect(Int, "slowlog-entry-max-string-len", "128", "the slow log cuts requests as always"),
	noEffect(Bool, "hide-user-data-from-log", "yes", "values are not logged"),
	noEffectEnum("log-format", "the log has one form", "legacy", "logfmt", "json"),
	noEffectEnum("log-timestamp-format", "the log has one form", "legacy", "iso8601", "milliseconds"),

	// The process and the network.
	noEffect(Bool, "extended-redis-compatibility", "no", "a node always answers as Redis does"),
	{Name: "lua-enable-insecure-api", Kind: Bool, Default: "no", Settable: true,
		Doc: "allow setfenv, getfenv and newproxy in scripts, as Redis did until October 2025"},
	noEffect(Int, "events-per-io-thread", "2", "one loop does all"),
	noEffect(Bool, "io-threads-always-active", "no", "one loop does all"),
	noEffect(Int, "lookahead", "16", offTuning),
	noEffect(Int, "max-new-connections-per-cycle", "10", offTuning),
	noEffect(Int, "max-new-tls-connections-per-cycle", "1", offTuning),
	noEffect(Int, "min-io-threads-avoid-copy-reply", "7", offTuning),
	noEffect(Int, "min-string-size-avoid-copy-reply", "16384", offTuning),
	noEffect(Int, "min-string-size-avoid-copy-reply-threaded", "65536", offTuning),
	noEffect(Int, "prefetch-batch-max-size", "16", offTuning),
	noEffect(Bool, "mptcp", "no", "connections take one path"),
	noEffect(Bool, "repl-mptcp", "no", "connections take one path"),
	absent(Int, "rdma-port", "0", "RDMA", "remove the line, and connect over TCP"),
	noEffect(String, "rdma-bind", "", "there is no RDMA"),
	noEffect(Int, "rdma-rx-size", "1048576", "there is no RDMA"),
	noEffect(Int, "rdma-completion-vector", "-1", "there is no RDMA"),
	noEffectEnum("tls-auth-clients-user", "a client with a certificate logs in like any other", "off", "CN", "URI"),
	noEffect(Int, "tls-auto-reload-interval", "0", "CONFIG SET reads certificates again"),
})

// Reasons that several options share.
const (
	offSlotMigration = "atomic migrations have limits of their own, about the same"
)

// laterAliases are newer names of options.
var laterAliases = [][2]string{
	{"commandlog-execution-slower-than", "slowlog-log-slower-than"},
	{"commandlog-slow-execution-max-len", "slowlog-max-len"},
	{"primaryauth", "masterauth"},
	{"primaryuser", "masteruser"},
	{"lua-enable-deprecated-api", "lua-enable-insecure-api"},
	{"server-cpulist", "server_cpulist"},
	{"bio-cpulist", "bio_cpulist"},
	{"aof-rewrite-cpulist", "aof_rewrite_cpulist"},
	{"bgsave-cpulist", "bgsave_cpulist"},
	{"script-time-limit", "busy-reply-threshold"},
}

// hidden marks options as Hidden.
func hidden(rows []Param) []Param {
	for i := range rows {
		rows[i].Hidden = true
	}
	return rows
}
