package cluster

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file lists the key positions of commands, and which of them write. On a shared cluster the harness may only use
// its own keys, so it sends no other commands there.

// commandKeys says where a command has its keys, and whether it writes.
type commandKeys struct {
	keys   func(args []string) []int // the positions of its keys; nil: it has none
	writes bool
}

// keysAt finds keys at fixed positions.
func keysAt(positions ...int) func([]string) []int {
	return func(args []string) []int {
		return slices.DeleteFunc(slices.Clone(positions), func(i int) bool { return i >= len(args) })
	}
}

// keysFrom finds a key at every step-th argument from a position on, except in the last before arguments.
func keysFrom(from, step, before int) func([]string) []int {
	return func(args []string) (positions []int) {
		for i := from; i < len(args)-before; i += step {
			positions = append(positions, i)
		}
		return positions
	}
}

// keysCounted finds the keys that follow their count, as in EVAL, and those at fixed positions.
func keysCounted(number int, fixed ...int) func([]string) []int {
	return func(args []string) []int {
		positions := keysAt(fixed...)(args)
		if number < len(args) {
			n, _ := strconv.Atoi(args[number])
			for i := number + 1; i <= number+n && i < len(args); i++ {
				positions = append(positions, i)
			}
		}
		return positions
	}
}

// streamKeys finds the keys of XREAD: the first half of the arguments after STREAMS.
func streamKeys(args []string) (positions []int) {
	from := slices.IndexFunc(args, func(word string) bool { return strings.EqualFold(word, "STREAMS") }) + 1
	for i := from; from > 0 && i < from+(len(args)-from)/2; i++ {
		positions = append(positions, i)
	}
	return positions
}

// sharedCommands lists the commands that may be sent to a shared cluster.
var sharedCommands = func() map[string]commandKeys {
	commands := map[string]commandKeys{}
	add := func(writes bool, keys func([]string) []int, names string) {
		for _, name := range strings.Fields(names) {
			commands[strings.ReplaceAll(name, "_OF_", " ")] = commandKeys{keys, writes}
		}
	}
	add(false, nil, `PING ECHO READONLY READWRITE ASKING SELECT HELLO RESET MULTI EXEC DISCARD UNWATCH INFO TIME COMMAND COMMAND_OF_GETKEYS COMMAND_OF_COUNT COMMAND_OF_INFO
		CLUSTER_OF_KEYSLOT CLUSTER_OF_NODES CLUSTER_OF_INFO CLUSTER_OF_MYID CLUSTER_OF_HELP
		CLUSTER_OF_COUNT-FAILURE-REPORTS`)
	add(false, keysAt(1),
		`GET STRLEN GETRANGE SUBSTR GETBIT BITCOUNT BITPOS BITFIELD_RO LLEN LRANGE LINDEX LPOS SCARD SISMEMBER SMISMEMBER SMEMBERS SRANDMEMBER SSCAN ZCARD ZSCORE ZMSCORE ZRANK ZREVRANK
		ZRANGE ZRANGEBYSCORE ZRANGEBYLEX ZREVRANGE ZREVRANGEBYSCORE ZREVRANGEBYLEX ZCOUNT ZLEXCOUNT ZRANDMEMBER ZSCAN HGET HMGET HLEN HEXISTS HKEYS HVALS HGETALL HSTRLEN HRANDFIELD HSCAN
		XLEN XRANGE XREVRANGE XPENDING TYPE DUMP GEOPOS GEODIST GEOHASH GEOSEARCH GEORADIUS_RO GEORADIUSBYMEMBER_RO`)
	add(false, keysFrom(1, 1, 0), `MGET EXISTS TOUCH WATCH SDIFF SINTER SUNION PFCOUNT`)
	add(false, keysAt(2),
		`OBJECT_OF_ENCODING OBJECT_OF_REFCOUNT OBJECT_OF_IDLETIME OBJECT_OF_FREQ XINFO_OF_STREAM XINFO_OF_GROUPS XINFO_OF_CONSUMERS MEMORY_OF_USAGE`)
	add(false, keysCounted(1), `ZUNION ZINTER ZDIFF SINTERCARD ZINTERCARD`)
	add(false, streamKeys, `XREAD`)
	add(true, keysAt(1),
		`SET SETNX SETEX PSETEX GETSET GETDEL GETEX APPEND INCR DECR INCRBY DECRBY INCRBYFLOAT SETRANGE SETBIT BITFIELD LPUSH RPUSH LPUSHX RPUSHX LPOP RPOP LSET LREM LTRIM LINSERT
		SADD SREM SPOP ZADD ZREM ZINCRBY ZPOPMIN ZPOPMAX ZREMRANGEBYRANK ZREMRANGEBYSCORE ZREMRANGEBYLEX HSET HSETNX HMSET HDEL HINCRBY HINCRBYFLOAT XADD XDEL XTRIM XACK XCLAIM XAUTOCLAIM XSETID
		GEOADD PFADD RESTORE SPUBLISH`)
	add(true, keysFrom(1, 1, 0), `DEL UNLINK SDIFFSTORE SINTERSTORE SUNIONSTORE PFMERGE SSUBSCRIBE SUNSUBSCRIBE`)
	add(true, keysFrom(1, 2, 0), `MSET MSETNX`)
	add(true, keysAt(1, 2), `RENAME RENAMENX COPY SMOVE RPOPLPUSH LMOVE GEOSEARCHSTORE ZRANGESTORE BRPOPLPUSH BLMOVE`)
	add(true, keysFrom(1, 1, 1), `BLPOP BRPOP BZPOPMIN BZPOPMAX`)
	add(true, keysAt(2),
		`XGROUP_OF_CREATE XGROUP_OF_DESTROY XGROUP_OF_SETID XGROUP_OF_CREATECONSUMER XGROUP_OF_DELCONSUMER`)
	add(true, keysFrom(2, 1, 0), `BITOP`)
	add(true, keysCounted(1), `LMPOP ZMPOP`)
	add(true, keysCounted(2), `EVAL EVAL_RO EVALSHA EVALSHA_RO FCALL FCALL_RO BLMPOP BZMPOP`)
	add(true, keysCounted(2, 1), `ZUNIONSTORE ZINTERSTORE ZDIFFSTORE`)
	add(true, streamKeys, `XREADGROUP`)
	add(true, sortKeys, `SORT SORT_RO`)
	add(true, geoKeys, `GEORADIUS GEORADIUSBYMEMBER`)
	return commands
}()

// sortKeys finds the key of SORT and its destination.
func sortKeys(args []string) []int { return append(keysAt(1)(args), keyAfter(args, 2, "STORE")...) }

// geoKeys finds the key of GEORADIUS and its destination.
func geoKeys(args []string) []int {
	return append(keysAt(1)(args), keyAfter(args, 5, "STORE", "STOREDIST")...)
}

func keyAfter(args []string, from int, words ...string) (positions []int) {
	for i := from; i+1 < len(args); i++ {
		if slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(word, args[i]) }) {
			positions = append(positions, i+1)
		}
	}
	return positions
}

// usesOtherKeys reports whether a script uses keys that it was not given, or SORT reads values of other keys.
func usesOtherKeys(args []string) bool {
	switch name := strings.ToUpper(args[0]); name {
	case "EVAL", "EVAL_RO":
		return len(args) > 1 && !scriptOfGivenKey.MatchString(args[1])
	case "SORT", "SORT_RO":
		return len(args) > 2 &&
			slices.ContainsFunc(args[2:],
				func(word string) bool { return strings.EqualFold(word, "BY") || strings.EqualFold(word, "GET") })
	}
	return false
}

// scriptOfGivenKey matches scripts of a single call that use only the keys they are given.
var scriptOfGivenKey = regexp.MustCompile(`^return (\d+|redis\.p?call\('\w+',KEYS\[\d+\](,ARGV\[\d+\])*\))$`)
