package config

import (
	"fmt"
	"math"
	"strings"
)

// Options for features of redis-server that this server lacks. The default redis.conf contains most of them and must
// work, but it should not seem that such a feature is available. So there are two types:
//
//   - absent: the option would enable a missing feature. Only the default is accepted,
//     and the error says what to do instead;
//   - noEffect: the option is for tuning, or belongs to a feature that is off. Every valid value
//     is accepted, shown by CONFIG GET, and without effect. The log names those that were set.
//
// Options of later versions are in later.go, removed ones in retired.go.

// absent returns an option that must keep its default. missing completes "this server has no ...", and instead suggests
// an alternative.
func absent(kind Kind, name, fallback, missing, instead string) Param {
	return Param{
		Name: name, Kind: kind, Default: fallback, Min: math.MinInt64, Max: noLimit, Settable: true,
		Doc: fmt.Sprintf("there is no %s here: only the default is accepted", missing),
		check: func(text string) error {
			if !strings.EqualFold(text, fallback) {
				return fmt.Errorf("this server has no %s: only %q is supported; %s", missing, fallback, instead)
			}
			return nil
		},
	}
}

// noEffect returns an option without effect. why completes "no effect: ...".
func noEffect(kind Kind, name, fallback, why string) Param {
	return Param{Name: name, Kind: kind, Default: fallback, Min: math.MinInt64, Max: noLimit, Settable: true,
		Moot: true, Doc: "no effect: " + why}
}

// noEffectInt is noEffect for a number with limits.
func noEffectInt(least, most int64, name, fallback, why string) Param {
	p := noEffect(Int, name, fallback, why)
	p.Min, p.Max = least, most
	return p
}

// Reasons that several options share.
const (
	offLazy   = "memory is freed by the garbage collector"
	offDefrag = "memory is kept dense all the time"
	offTuning = "there is nothing like it to be tuned"

	offAffinity = "the system chooses the processors"
)

var foreign = []Param{
	// Memory.
	noEffect(Bool, "replica-ignore-maxmemory", "yes", "a replica evicts nothing by itself"),
	noEffect(Bool, "lazyfree-lazy-eviction", "no", offLazy),
	noEffect(Bool, "lazyfree-lazy-expire", "no", offLazy),
	noEffect(Bool, "lazyfree-lazy-server-del", "no", offLazy),
	noEffect(Bool, "lazyfree-lazy-user-del", "no", offLazy),
	noEffect(Bool, "lazyfree-lazy-user-flush", "no", offLazy),
	noEffect(Bool, "replica-lazy-flush", "no", offLazy),
	noEffect(Bool, "activedefrag", "no", offDefrag),
	noEffect(Memory, "active-defrag-ignore-bytes", "104857600", offDefrag),
	noEffectInt(0, 1000, "active-defrag-threshold-lower", "10", offDefrag),
	noEffectInt(0, 1000, "active-defrag-threshold-upper", "100", offDefrag),
	noEffectInt(1, 99, "active-defrag-cycle-min", "1", offDefrag),
	noEffectInt(1, 99, "active-defrag-cycle-max", "25", offDefrag),
	noEffectInt(1, noLimit, "active-defrag-max-scan-fields", "1000", offDefrag),
	noEffect(Bool, "jemalloc-bg-thread", "yes", "memory is not jemalloc's"),
	noEffect(Bool, "activerehashing", "yes", offTuning),
	noEffect(Bool, "disable-thp", "yes", "there is no fork that huge pages would make slow"),

	// Append-only file.
	noEffect(Bool, "aof-disable-auto-gc", "no", "files that a rewrite has made obsolete are always removed"),

	// Values.
	noEffectInt(math.MinInt32, math.MaxInt32, "list-max-listpack-size", "-2",
		"a list is held in one way, whatever its size"),
	noEffectInt(0, math.MaxInt32, "list-compress-depth", "0", "lists are not compressed"),
	noEffectInt(0, noLimit, "set-max-listpack-entries", "128", "the limit of compact sets is fixed"),
	noEffectInt(0, noLimit, "set-max-listpack-value", "64", "the limit of compact sets is fixed"),
	noEffectEnum("sanitize-dump-payload", "every payload is checked", "no", "yes", "clients"),
	noEffectInt(1, 10, "active-expire-effort", "1", offTuning),

	// Replication.
	noEffect(Bool, "rdb-del-sync-files", "no", "a snapshot for a replica never touches the disk"),
	noEffect(Bool, "repl-disable-tcp-nodelay", "no", "what is for replicas is sent at once"),
	noEffect(Bool, "replica-announced", "yes", "this concerns Sentinel alone"),
	noEffectInt(0, math.MaxInt32, "replica-priority", "100", "a cluster's election does not look at it"),
	noEffect(Bool, "replica-ignore-disk-write-errors", "no", "a replica keeps running if it cannot save a snapshot"),
	noEffectEnum("propagation-error-behavior", "a replica logs such errors and continues", "ignore", "panic",
		"panic-on-replicas"),

	// Modules.
	noEffectEnum("enable-module-command", "there are no modules", "no", "yes", "local"),

	// The process.
	noEffectInt(0, math.MaxInt32, "hz", "10", "what is due is done when it is due"),
	noEffect(Bool, "dynamic-hz", "yes", "what is due is done when it is due"),
	noEffectInt(1, 128, "io-threads", "1", "one loop does all"),
	noEffect(Bool, "io-threads-do-reads", "no", "one loop does all"),
	noEffect(Bool, "crash-log-enabled", "yes", "a crash shows the stacks of all goroutines"),
	noEffect(Bool, "crash-memcheck-enabled", "yes", "a crash shows the stacks of all goroutines"),
	noEffect(String, "ignore-warnings", "", "there are no such warnings"),
	noEffect(String, "server_cpulist", "", offAffinity),
	noEffect(String, "bio_cpulist", "", offAffinity),
	noEffect(String, "aof_rewrite_cpulist", "", offAffinity),
	noEffect(String, "bgsave_cpulist", "", offAffinity),
	noEffect(String, "locale-collate", "", "SORT ALPHA and Lua compare bytes"),

	// Network.
	noEffectInt(0, math.MaxUint32, "socket-mark-id", "0", "sockets are not marked"),
}

// noEffectEnum is noEffect for an enumeration; the first choice is the default.
func noEffectEnum(name, why string, choices ...string) Param {
	p := noEffect(Enum, name, choices[0], why)
	p.Choices = choices
	return p
}

// immutable lists the options above that redis-server cannot change at run time.
var immutable = []string{
	"enable-module-command", "io-threads-do-reads",
	"disable-thp", "server_cpulist",
	"bio_cpulist", "aof_rewrite_cpulist", "bgsave_cpulist", "socket-mark-id",
}

// Moot returns the options without effect that were set to another value than their default.
func (c *Config) Moot() []string {
	var names []string
	for i := range params {
		if params[i].Moot && c.values[i].text != params[i].Default {
			names = append(names, params[i].Name)
		}
	}
	return names
}
