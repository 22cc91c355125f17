package figures

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// commands measures closed loops of commands other than plain GET and SET: those of redis-benchmark's default run, and
// others that applications use.
var commands = commandGroups()

func commandGroups() (groups []group) {
	for _, c := range commandLoads {
		if c.connections == 0 {
			c.connections = loadConnections
		}
		id := fmt.Sprintf("command/%s-p%d", c.id, c.pipeline)
		groups = append(groups, group{name: id, optional: true, load: &closedLoop{c.start, c.open},
			figures: loadFigures(id, fmt.Sprintf("%s, pipeline %d", c.name, c.pipeline))})
	}
	return groups
}

// commandLoad describes the requests of one command group.
type commandLoad struct {
	id, name    string
	before      []string // requests that prepare the data
	request     string   // see render; several requests are separated by ";"
	pipeline    int
	connections int
}

// Placeholders in requests: a random number below 100,000 of fixed width, one below 1000, and values of some sizes.
const (
	wordKey   = "#"
	wordSmall = "%"
	wordBytes = "bytes:"
)

// commandLoads are in the order of the table. All keys of a request are in the same slot.
var commandLoads = []commandLoad{
	{id: "ping", name: "PING", request: "PING", pipeline: 1},
	{id: "ping", name: "PING", request: "PING", pipeline: 16},
	{id: "incr", name: "INCR", request: "INCR counter:#", pipeline: 16},
	{id: "lpush", name: "LPUSH", request: "LPUSH list bytes:3;RPOP list", pipeline: 16},
	{id: "sadd", name: "SADD", request: "SADD set element:#", pipeline: 16},
	{id: "hset", name: "HSET", request: "HSET hash field:# bytes:3", pipeline: 16},
	{id: "zadd", name: "ZADD", request: "ZADD zset % element:#", pipeline: 16},
	{id: "spop", name: "SPOP", request: "SADD popped element:#;SPOP popped", pipeline: 16},
	{id: "zpopmin", name: "ZPOPMIN", request: "ZADD queue % element:#;ZPOPMIN queue", pipeline: 16},
	{id: "mset-10", name: "MSET of 10", request: "MSET" + strings.Repeat(" {t}:# bytes:64", 10), pipeline: 16},
	{id: "lrange-100", name: "LRANGE of 100", before: []string{"RPUSH long" + strings.Repeat(" bytes:3", 600)},
		request: "LRANGE long 0 99", pipeline: 1},
	{id: "lrange-600", name: "LRANGE of 600", before: []string{"RPUSH long" + strings.Repeat(" bytes:3", 600)},
		request: "LRANGE long 0 599", pipeline: 1},
	{id: "hgetall-1000", name: "HGETALL of 1000", before: []string{"HSET wide" + numbered(" field:%d bytes:16", 1000)},
		request: "HGETALL wide", pipeline: 1},
	{id: "smembers-1000", name: "SMEMBERS of 1000", before: []string{"SADD many" + numbered(" member:%d", 1000)},
		request: "SMEMBERS many", pipeline: 1},
	{id: "zrangebyscore-100", name: "ZRANGEBYSCORE, 100 of 10,000",
		before:  []string{"ZADD board" + numbered(" %[1]d member:%[1]d", 10_000)},
		request: "ZRANGEBYSCORE board 5000 +inf WITHSCORES LIMIT 0 100", pipeline: 1},
	{id: "small-hashes", name: "small hashes",
		request: "HSET user:# name bytes:16 mail bytes:24;HGET user:# mail;HGETALL user:#", pipeline: 16},
	{id: "set-expiry", name: "SET with expiry", request: "SET session:# bytes:64 EX 1000;GET session:#", pipeline: 16},
	{id: "multi", name: "MULTI and EXEC", request: "MULTI;SET {t}:# bytes:16;INCR {t}:counter;EXEC", pipeline: 4},
	{id: "eval", name: "EVAL", request: "EVAL return(redis.call('get',KEYS[1])) 1 counter:#", pipeline: 16},
	{id: "get-1kb", name: "GET of 1 KB", before: []string{"SET big bytes:1024"}, request: "GET big", pipeline: 1},
	{id: "get-10kb", name: "GET of 10 KB", before: []string{"SET big bytes:10240"}, request: "GET big", pipeline: 1},
	{id: "get-100kb", name: "GET of 100 KB", before: []string{"SET big bytes:102400"}, request: "GET big", pipeline: 1},
	{id: "get-1mb", name: "GET of 1 MB", before: []string{"SET big bytes:1048576"}, request: "GET big",
		pipeline: 1, connections: 8},
	{id: "set-1kb", name: "SET of 1 KB", request: "SET key:# bytes:1024", pipeline: 1},
	{id: "set-10kb", name: "SET of 10 KB", request: "SET key:% bytes:10240", pipeline: 1},
	{id: "set-100kb", name: "SET of 100 KB", request: "SET key:% bytes:102400", pipeline: 1},
	{id: "set-1mb", name: "SET of 1 MB", request: "SET big bytes:1048576", pipeline: 1, connections: 8},
	{id: "mixed-1-connection", name: "9 GET to 1 SET, one connection",
		request:  strings.Repeat("GET key:#;", 9) + "SET key:# bytes:64",
		pipeline: 1, connections: 1},
	{id: "mixed-5000-connections", name: "9 GET to 1 SET, 5000 connections",
		request:  strings.Repeat("GET key:#;", 9) + "SET key:# bytes:64",
		pipeline: 1, connections: 5000},
	{id: "get", name: "GET, 10,000 in a pipeline", request: "GET key:#", pipeline: 10_000, connections: 5},
}

// numbered repeats a format for the numbers from 0 to n-1.
func numbered(format string, n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

// start starts a node and prepares its data.
func (c commandLoad) start(ctx context.Context, spec string) (*rig.Server, func() error, error) {
	s, err := rig.StartNode(ctx, spec, false)
	if err != nil {
		return nil, nil, err
	}
	for _, request := range c.before {
		words := render(request, rand.New(rand.NewPCG(0, 4)))
		if err := rig.Do(s.Within(ctx), s.Addrs[0], words...); err != nil {
			return nil, nil, errors.Join(err, s.Close())
		}
	}
	return s, s.Close, nil
}

func (c commandLoad) open(ctx context.Context, s *rig.Server, seed uint64) (*ring, error) {
	return openRing(ctx, s.Addrs[0], c.connections, c.batches(rand.New(rand.NewPCG(seed, 4))))
}

// batches returns pipelines of requests, enough of them that keys rarely repeat.
func (c commandLoad) batches(r *rand.Rand) []batch {
	const requestsMin, bytesMax = 100_000, 64 << 20
	requests := strings.Split(c.request, ";")
	var all []batch
	for sent, bytes := 0, 0; sent < requestsMin && bytes < bytesMax; {
		b := batch{replies: c.pipeline * len(requests)}
		if c.pipeline == 1 { // one request per batch
			b.replies = 1
			b.bytes = wire.AppendCommand(nil, render(requests[len(all)%len(requests)], r)...)
		} else {
			for range c.pipeline {
				for _, request := range requests {
					b.bytes = wire.AppendCommand(b.bytes, render(request, r)...)
				}
			}
		}
		all = append(all, b)
		sent, bytes = sent+b.replies, bytes+len(b.bytes)
	}
	return all
}

// render replaces the placeholders in a request.
func render(request string, r *rand.Rand) []string {
	words := strings.Fields(request)
	for i, word := range words {
		if n, ok := strings.CutPrefix(word, wordBytes); ok {
			size, _ := strconv.Atoi(n)
			words[i] = strings.Repeat("x", size)
			continue
		}
		word = strings.ReplaceAll(word, wordKey, fmt.Sprintf("%012d", r.IntN(100_000)))
		words[i] = strings.ReplaceAll(word, wordSmall, strconv.Itoa(r.IntN(1000)))
	}
	return words
}
