package steps

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file knows the keys of requests, and which requests write. On a running cluster that others use, the suite may
// only touch its own keys, so it sends no command that is not listed here.

// requestKind describes a command.
type requestKind struct {
	keys   func(args []string) []int // the positions of its keys; nil: it has none
	writes bool
}

// at finds keys at fixed positions.
func at(places ...int) func([]string) []int {
	return func(args []string) []int {
		return slices.DeleteFunc(slices.Clone(places), func(i int) bool { return i >= len(args) })
	}
}

// every finds a key at each step-th argument from a position on, leaving out the last ones.
func every(from, step, before int) func([]string) []int {
	return func(args []string) (places []int) {
		for i := from; i < len(args)-before; i += step {
			places = append(places, i)
		}
		return places
	}
}

// counted finds the keys after their number, as in EVAL, and those at fixed positions.
func counted(number int, fixed ...int) func([]string) []int {
	return func(args []string) []int {
		places := at(fixed...)(args)
		if number < len(args) {
			n, _ := strconv.Atoi(args[number])
			for i := number + 1; i <= number+n && i < len(args); i++ {
				places = append(places, i)
			}
		}
		return places
	}
}

// streamKeys finds the keys of XREAD: the first half of the arguments after STREAMS.
func streamKeys(args []string) (places []int) {
	from := slices.IndexFunc(args, func(word string) bool { return strings.EqualFold(word, "STREAMS") }) + 1
	for i := from; from > 0 && i < from+(len(args)-from)/2; i++ {
		places = append(places, i)
	}
	return places
}

// requestKinds lists the commands that may be sent to a cluster that others use.
var requestKinds = func() map[string]requestKind {
	kinds := map[string]requestKind{}
	add := func(writes bool, keys func([]string) []int, names string) {
		for _, name := range strings.Fields(names) {
			kinds[strings.ReplaceAll(name, "_OF_", " ")] = requestKind{keys, writes}
		}
	}
	add(false, nil, `PING ECHO READONLY READWRITE ASKING SELECT HELLO RESET MULTI EXEC DISCARD UNWATCH INFO TIME COMMAND COMMAND_OF_GETKEYS COMMAND_OF_COUNT COMMAND_OF_INFO
		CLUSTER_OF_KEYSLOT CLUSTER_OF_NODES CLUSTER_OF_INFO CLUSTER_OF_MYID CLUSTER_OF_HELP
		CLUSTER_OF_COUNT-FAILURE-REPORTS`)
	add(false, at(1),
		`GET STRLEN GETRANGE SUBSTR GETBIT BITCOUNT BITPOS BITFIELD_RO LLEN LRANGE LINDEX LPOS SCARD SISMEMBER SMISMEMBER SMEMBERS SRANDMEMBER SSCAN ZCARD ZSCORE ZMSCORE ZRANK ZREVRANK
		ZRANGE ZRANGEBYSCORE ZRANGEBYLEX ZREVRANGE ZREVRANGEBYSCORE ZREVRANGEBYLEX ZCOUNT ZLEXCOUNT ZRANDMEMBER ZSCAN HGET HMGET HLEN HEXISTS HKEYS HVALS HGETALL HSTRLEN HRANDFIELD HSCAN
		XLEN XRANGE XREVRANGE XPENDING TYPE DUMP GEOPOS GEODIST GEOHASH GEOSEARCH GEORADIUS_RO GEORADIUSBYMEMBER_RO`)
	add(false, every(1, 1, 0), `MGET EXISTS TOUCH WATCH SDIFF SINTER SUNION PFCOUNT`)
	add(false, at(2),
		`OBJECT_OF_ENCODING OBJECT_OF_REFCOUNT OBJECT_OF_IDLETIME OBJECT_OF_FREQ XINFO_OF_STREAM XINFO_OF_GROUPS XINFO_OF_CONSUMERS MEMORY_OF_USAGE`)
	add(false, counted(1), `ZUNION ZINTER ZDIFF SINTERCARD ZINTERCARD`)
	add(false, streamKeys, `XREAD`)
	add(true, at(1),
		`SET SETNX SETEX PSETEX GETSET GETDEL GETEX APPEND INCR DECR INCRBY DECRBY INCRBYFLOAT SETRANGE SETBIT BITFIELD LPUSH RPUSH LPUSHX RPUSHX LPOP RPOP LSET LREM LTRIM LINSERT
		SADD SREM SPOP ZADD ZREM ZINCRBY ZPOPMIN ZPOPMAX ZREMRANGEBYRANK ZREMRANGEBYSCORE ZREMRANGEBYLEX HSET HSETNX HMSET HDEL HINCRBY HINCRBYFLOAT XADD XDEL XTRIM XACK XCLAIM XAUTOCLAIM XSETID
		GEOADD PFADD RESTORE SPUBLISH`)
	add(true, every(1, 1, 0), `DEL UNLINK SDIFFSTORE SINTERSTORE SUNIONSTORE PFMERGE SSUBSCRIBE SUNSUBSCRIBE`)
	add(true, every(1, 2, 0), `MSET MSETNX`)
	add(true, at(1, 2), `RENAME RENAMENX COPY SMOVE RPOPLPUSH LMOVE GEOSEARCHSTORE ZRANGESTORE BRPOPLPUSH BLMOVE`)
	add(true, every(1, 1, 1), `BLPOP BRPOP BZPOPMIN BZPOPMAX`)
	add(true, at(2),
		`XGROUP_OF_CREATE XGROUP_OF_DESTROY XGROUP_OF_SETID XGROUP_OF_CREATECONSUMER XGROUP_OF_DELCONSUMER`)
	add(true, every(2, 1, 0), `BITOP`)
	add(true, counted(1), `LMPOP ZMPOP`)
	add(true, counted(2), `EVAL EVAL_RO EVALSHA EVALSHA_RO FCALL FCALL_RO BLMPOP BZMPOP`)
	add(true, counted(2, 1), `ZUNIONSTORE ZINTERSTORE ZDIFFSTORE`)
	add(true, streamKeys, `XREADGROUP`)
	add(true, sortKeys, `SORT SORT_RO`)
	add(true, geoKeys, `GEORADIUS GEORADIUSBYMEMBER`)
	return kinds
}()

// sortKeys finds the key of SORT and its destination.
func sortKeys(args []string) []int { return append(at(1)(args), keyAfter(args, 2, "STORE")...) }

// geoKeys finds the key of GEORADIUS and its destination.
func geoKeys(args []string) []int {
	return append(at(1)(args), keyAfter(args, 5, "STORE", "STOREDIST")...)
}

func keyAfter(args []string, from int, words ...string) (places []int) {
	for i := from; i+1 < len(args); i++ {
		if slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(word, args[i]) }) {
			places = append(places, i+1)
		}
	}
	return places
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
