package config

import "math"

const offSwap = "values are never swapped to disk"

// retired has options that were removed, of Redis since 2.0, whose later versions ignore them, and options for Redis's
// own tests. They are hidden like later ones.
var retired = hidden([]Param{
	moot(Int, "list-max-ziplist-entries", "512", "a list is held in one way, whatever its size"),
	moot(Int, "list-max-ziplist-value", "64", "a list is held in one way, whatever its size"),
	moot(Int, "hash-max-zipmap-entries", "512", "hash-max-listpack-entries is the limit"),
	moot(Memory, "hash-max-zipmap-value", "64", "hash-max-listpack-value is the limit"),
	moot(Bool, "glueoutputbuf", "yes", "small replies always leave together"),
	moot(Bool, "shareobjects", "no", offTuning),
	moot(Int, "shareobjectspoolsize", "1024", offTuning),
	moot(Bool, "lua-replicate-commands", "yes", "replicas always get what a script has written"),
	moot(Bool, "gopher-enabled", "no", "there is no Gopher"),
	moot(Int, "tracking-table-max-fill", "10", "tracking-table-max-keys is the limit"),

	// Virtual memory, up to Redis 2.4.
	moot(Bool, "vm-enabled", "no", offSwap),
	moot(Bool, "really-use-vm", "no", offSwap),
	moot(String, "vm-swap-file", "", offSwap),
	moot(Memory, "vm-max-memory", "0", offSwap),
	moot(Memory, "vm-page-size", "32", offSwap),
	moot(Memory, "vm-pages", "134217728", offSwap),
	moot(Int, "vm-max-threads", "4", offSwap),

	moot(Bool, "aof-load-broken", "no", "an append-only file is cut in the middle of a command, never before"),
	moot(Memory, "aof-load-broken-max-size", "4096",
		"an append-only file is cut in the middle of a command, never before"),

	{Name: "key-load-delay", Kind: Int, Default: "0", Min: math.MinInt32, Max: math.MaxInt32,
		Settable: true, Doc: "microseconds per key while a node loads its file or a snapshot of its primary, for tests"},
	{Name: "rdb-key-save-delay", Kind: Int, Default: "0", Min: math.MinInt32, Max: math.MaxInt32,
		Settable: true, Doc: "microseconds per key while a snapshot is written, for tests"},
	moot(Bool, "use-exit-on-panic", "no", "a crash shows the stacks of all goroutines"),
	moot(Int, "watchdog-period", "0", "there is no watchdog"),
	moot(Memory, "loading-process-events-interval-bytes", "2097152", "a node that loads serves others all the time"),
	moot(Bool, "enable-debug-assert", "no", "there are no such checks"),
	moot(String, "debug-context", "", "a crash shows the stacks of all goroutines"),
	moot(String, "req-res-logfile", "", "requests are not logged"),
	moot(Int, "client-default-resp", "2", "connections begin with RESP2"),
})
