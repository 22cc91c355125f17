package config

import "math"

const whyNoSwap = "values are never swapped to disk"

// retired has options that were removed, of Redis since 2.0, whose later versions ignore them, and options for Redis's
// own tests. They are hidden like later ones.
var retired = hidden([]Param{
	noEffect(Int, "list-max-ziplist-entries", "512", "a list is held in one way, whatever its size"),
	noEffect(Int, "list-max-ziplist-value", "64", "a list is held in one way, whatever its size"),
	noEffect(Int, "hash-max-zipmap-entries", "512", "hash-max-listpack-entries is the limit"),
	noEffect(Memory, "hash-max-zipmap-value", "64", "hash-max-listpack-value is the limit"),
	noEffect(Bool, "glueoutputbuf", "yes", "small replies are always sent together"),
	noEffect(Bool, "shareobjects", "no", offTuning),
	noEffect(Int, "shareobjectspoolsize", "1024", offTuning),
	noEffect(Bool, "lua-replicate-commands", "yes", "replicas always get what a script has written"),
	noEffect(Bool, "gopher-enabled", "no", "there is no Gopher"),
	noEffect(Int, "tracking-table-max-fill", "10", "tracking-table-max-keys is the limit"),

	// Virtual memory, up to Redis 2.4.
	noEffect(Bool, "vm-enabled", "no", whyNoSwap),
	noEffect(Bool, "really-use-vm", "no", whyNoSwap),
	noEffect(String, "vm-swap-file", "", whyNoSwap),
	noEffect(Memory, "vm-max-memory", "0", whyNoSwap),
	noEffect(Memory, "vm-page-size", "32", whyNoSwap),
	noEffect(Memory, "vm-pages", "134217728", whyNoSwap),
	noEffect(Int, "vm-max-threads", "4", whyNoSwap),

	noEffect(Bool, "aof-load-broken", "no", "an append-only file is cut in the middle of a command, never before"),
	noEffect(Memory, "aof-load-broken-max-size", "4096",
		"an append-only file is cut in the middle of a command, never before"),

	{Name: "key-load-delay", Kind: Int, Default: "0", Min: math.MinInt32, Max: math.MaxInt32,
		Settable: true, Doc: "microseconds per key while a node loads its file or a snapshot of its primary, for tests"},
	{Name: "rdb-key-save-delay", Kind: Int, Default: "0", Min: math.MinInt32, Max: math.MaxInt32,
		Settable: true, Doc: "microseconds per key while a snapshot is written, for tests"},
	noEffect(Bool, "use-exit-on-panic", "no", "a crash shows the stacks of all goroutines"),
	noEffect(Int, "watchdog-period", "0", "there is no watchdog"),
	noEffect(Memory, "loading-process-events-interval-bytes", "2097152",
		"a node that loads serves others all the time"),
	noEffect(Bool, "enable-debug-assert", "no", "there are no such checks"),
	noEffect(String, "debug-context", "", "a crash shows the stacks of all goroutines"),
	noEffect(String, "req-res-logfile", "", "requests are not logged"),
	noEffect(Int, "client-default-resp", "2", "connections begin with RESP2"),
})
