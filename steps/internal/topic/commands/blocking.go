package commands

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// Steps that check that a blocked command gets the same reply and leaves the same data as if it were sent once the data
// is there. Blocking commands never block in a transaction, which provides the expected replies without a model.

func (t *topic) blockingCommandStatements() []step.Sentence {
	return []step.Sentence{step.Define(`blocked clients on node `+step.Node+
		` get the same replies as if they polled after each of these:`,
		t.blockingMatchesPolling).
		Formerly(`clients that wait on node ` + step.Node + ` get the same as if they asked after each of these:`)}
}

// blockingRequests lists the requests of the blocked clients, by the first column of the table. $1 is the key that gets
// data; $5 usually does not exist.
var blockingRequests = map[string][]string{
	"list": {"BLPOP $1 0", "BRPOP $5 $1 0", "BLMOVE $1 $4 LEFT RIGHT 0", "BRPOPLPUSH $1 $4 0",
		"BLMPOP 0 2 $5 $1 RIGHT COUNT 2", "BLMOVE $1 $6 RIGHT LEFT 0", "BLMPOP 0 1 $1 LEFT"},
	"sorted set": {"BZPOPMIN $1 0", "BZPOPMAX $5 $1 0", "BZMPOP 0 2 $5 $1 MAX COUNT 2", "BZPOPMIN $1 $5 0",
		"BZMPOP 0 1 $1 MIN"},
	"stream": {"XREAD BLOCK 0 STREAMS $1 0-0", "XREAD COUNT 1 BLOCK 0 STREAMS $5 $1 0 1-1",
		"XREAD BLOCK 0 STREAMS $1 5-0"},
	"group": {"XREADGROUP GROUP one a COUNT 1 BLOCK 0 STREAMS $1 >",
		"XREADGROUP GROUP two a NOACK BLOCK 0 STREAMS $1 >",
		"XREADGROUP GROUP one b BLOCK 0 STREAMS $1 >", "XREADGROUP GROUP one a BLOCK 0 STREAMS $1 0",
		"XREAD BLOCK 0 STREAMS $1 0", "XREADGROUP GROUP one c BLOCK 0 STREAMS $1 >"},
}

// blockingSetup lists the requests to send before any client blocks, and unblockingWrite the last write, which serves
// the remaining clients.
var (
	blockingSetup = map[string][]string{
		"list":  {"SET $6 text"},
		"group": {"XGROUP CREATE $1 one 0 MKSTREAM", "XGROUP CREATE $1 two 0"},
	}
	unblockingWrite = map[string]string{
		"list": "RPUSH $1 y z", "sorted set": "ZADD $1 1 y 2 z",
		"stream": "XADD $1 9-9 f v", "group": "XADD $1 9-9 f v",
	}
)

// multiCallScript runs several commands with redis.call. Each is preceded by its number of arguments.
const multiCallScript = `local i = 1 while ARGV[i] do local n = tonumber(ARGV[i]) ` +
	`redis.call(unpack(ARGV, i + 1, i + n)) i = i + n + 1 end return 'done'`

const multiCallLibrary = "#!lua name=everywait\nredis.register_function('several', function(KEYS, ARGV) " +
	multiCallScript + " end)"

// blockingType is the type that the clients wait for, as TYPE names it.
var blockingType = map[string]string{"list": "list", "sorted set": "zset", "stream": "stream", "group": "stream"}

// writeModes lists how several writes are sent: one by one, or atomically.
var writeModes = []string{"alone", "in a transaction", "in a script", "in a function"}

// blockingMatchesPolling runs each row of the table in every write mode. The column "before" has the requests to send
// before any client blocks, and "writes" those that may serve the clients. Semicolons separate requests.
func (t *topic) blockingMatchesPolling(name string, table *godog.Table) error {
	m, tag, err := t.NodeWithTag(name)
	if err != nil {
		return err
	}
	if _, err := t.Client("first").Do(m, "FUNCTION", "LOAD", "REPLACE", multiCallLibrary); err != nil {
		return err
	}
	q := &blockedClients{t: t, m: m}
	for n, row := range table.Rows[1:] {
		waitsFor := row.Cells[0].Value
		before, writes := splitRequests(row.Cells[1].Value), splitRequests(row.Cells[2].Value)
		if blockingRequests[waitsFor] == nil {
			return verdict.InvalidStep("no command blocks on a %s", waitsFor)
		}
		for i, mode := range writeModes {
			turn := (n + i) % len(blockingRequests[waitsFor]) // rotate, so that each command blocks first in some case
			c := blockingCase{
				waitsFor: waitsFor, before: append(slices.Clone(blockingSetup[waitsFor]), before...),
				waits:  slices.Concat(blockingRequests[waitsFor][turn:], blockingRequests[waitsFor][:turn]),
				writes: writes, mode: mode, keys: fmt.Sprintf("{%s}%d.%d:", tag, n, i),
			}
			if err := q.compare(c); err != nil {
				return verdict.InRow([]string{strings.Join(writes, "; "), mode}, err)
			}
		}
	}
	_, err = t.Succeeds(m, "FUNCTION DELETE everywait")
	return err
}

// splitRequests splits a cell at semicolons.
func splitRequests(cell string) []string {
	if cell == "" {
		return nil
	}
	return strings.Split(cell, "; ")
}

// blockingCase is one row of the table in one write mode.
type blockingCase struct {
	waitsFor, mode, keys  string
	before, waits, writes []string
}

// batches returns the batches to send: an empty one, the writes, and the write that unblocks the remaining clients.
func (c blockingCase) batches() [][]string {
	steps := [][]string{nil}
	if c.mode == "alone" {
		for _, write := range c.writes {
			steps = append(steps, []string{write})
		}
	} else {
		steps = append(steps, c.writes)
	}
	return append(steps, []string{unblockingWrite[c.waitsFor]})
}

// blockedClients has the connections that block. All cases reuse them.
type blockedClients struct {
	t       *topic
	m       *cluster.Member
	ids     []string // client ids
	blocked int      // other clients that were blocked before
}

var waitKey = regexp.MustCompile(`\$([1-6])`)

// args splits a request and prefixes its keys. "<DUMP:$2>" stands for the reply to DUMP of that key.
func (q *blockedClients) args(request, keys string) ([]string, error) {
	args, err := sequenceWords(request)
	for i, arg := range args {
		args[i] = waitKey.ReplaceAllString(arg, keys+"${1}")
		if question, isOne := strings.CutPrefix(args[i], "<DUMP:"); isOne && err == nil {
			var reply wire.Value
			reply, err = q.t.Client("first").Do(q.m, "DUMP", strings.TrimSuffix(question, ">"))
			args[i] = reply.Text
		}
	}
	return args, err
}

// compare sends the same writes to two groups of keys. On the first, the clients retry in order after each write; on
// the second, they block.
func (q *blockedClients) compare(c blockingCase) error {
	asking, waiting := c.keys+"asks:", c.keys+"waits:"
	for _, keys := range []string{asking, waiting} {
		for _, request := range c.before {
			if reply, err := q.send([]string{request}, "alone", keys); err != nil {
				return err
			} else if strings.HasPrefix(reply, "error") {
				return verdict.InvalidStep("%s: %s", request, reply)
			}
		}
	}
	want := make([]string, len(c.waits)) // the replies; "" for none
	got := make([]string, len(c.waits))
	for n, step := range c.batches() {
		wrote, err := q.send(step, c.mode, asking)
		if err == nil {
			err = q.retryUnanswered(c, asking, want)
		}
		if err != nil {
			return err
		}
		if n == 0 {
			if err := q.block(c, waiting, want, got); err != nil {
				return err
			}
			continue
		}
		again, err := q.send(step, c.mode, waiting)
		if err == nil {
			err = q.t.CheckEqual(q.m.Name, "reply to the write: "+again, "reply to the write: "+wrote)
		}
		if err == nil {
			err = q.receive(c, waiting, want, got)
		}
		if err == nil {
			err = q.sameData(asking, waiting)
		}
		if err != nil {
			return err
		}
	}
	return q.release(got)
}

// send sends requests in a write mode, and returns the last reply without the keys' prefix.
func (q *blockedClients) send(requests []string, mode, keys string) (string, error) {
	var commands [][]string
	var words []string
	for _, request := range requests {
		args, err := q.args(request, keys)
		if err != nil {
			return "", err
		}
		commands = append(commands, args)
		words = append(append(words, strconv.Itoa(len(args))), args...)
	}
	if len(requests) == 0 {
		return "", nil
	}
	names := []string{"6"}
	for i := 1; i <= 6; i++ {
		names = append(names, keys+strconv.Itoa(i))
	}
	switch mode {
	case "in a transaction":
		commands = append(append([][]string{{"MULTI"}}, commands...), []string{"EXEC"})
	case "in a script":
		commands = [][]string{slices.Concat([]string{"EVAL", multiCallScript}, names, words)}
	case "in a function":
		commands = [][]string{slices.Concat([]string{"FCALL", "several"}, names, words)}
	}
	replies, err := q.t.Client("first").Pipeline(q.m, commands...)
	if err != nil {
		return "", err
	}
	return withoutKeys(replies[len(replies)-1], keys), nil
}

func withoutKeys(reply wire.Value, keys string) string {
	return strings.ReplaceAll(reply.String(), keys, "")
}

// retryUnanswered retries the unanswered requests in a transaction until none gets a reply. It skips keys of another
// type, which would give an error here, while a blocked client ignores them.
func (q *blockedClients) retryUnanswered(c blockingCase, keys string, replies []string) error {
	types, err := q.t.Client("first").Pipeline(q.m, []string{"TYPE", keys + "1"}, []string{"TYPE", keys + "5"})
	if err != nil || types[0].Text != blockingType[c.waitsFor] && types[1].Text != blockingType[c.waitsFor] {
		return err
	}
	for served := true; served; {
		served = false
		commands, of := [][]string{{"MULTI"}}, []int{}
		for i, request := range c.waits {
			if replies[i] == "" {
				args, err := q.args(request, keys)
				if err != nil {
					return err
				}
				commands, of = append(commands, args), append(of, i)
			}
		}
		if len(of) == 0 {
			return nil
		}
		all, err := q.t.Client("first").Pipeline(q.m, append(commands, []string{"EXEC"})...)
		if err != nil {
			return err
		}
		last := all[len(all)-1]
		complete := len(last.Items) == len(of)
		if err := q.t.Check(q.m.Name, complete, last.String(), "a reply to each command"); err != nil {
			return err
		}
		for n, reply := range last.Items {
			if !reply.Null {
				replies[of[n]], served = withoutKeys(reply, keys), true
			}
		}
	}
	return nil
}

// client returns the connection of client i.
func (q *blockedClients) client(i int) (*wire.Conn, error) {
	c := q.t.Client("waits " + strconv.Itoa(i))
	if i >= len(q.ids) {
		id, err := c.Do(q.m, "CLIENT", "ID")
		if err != nil {
			return nil, err
		}
		q.ids = append(q.ids, id.Text)
	}
	return c.Conns[q.m], nil
}

// block sends the blocking requests in order, each after the node has answered or blocked the previous one.
func (q *blockedClients) block(c blockingCase, keys string, want, got []string) (err error) {
	if q.blocked, err = q.count(); err != nil {
		return err
	}
	blocked := q.blocked
	for i, request := range c.waits {
		args, err := q.args(request, keys)
		if err != nil {
			return err
		}
		conn, err := q.client(i)
		if err == nil {
			err = q.t.NoAnswer(q.m, conn.Send(q.m.AdaptRequest(args)...))
		}
		if err != nil {
			return err
		}
		if want[i] != "" {
			if got[i], err = q.reply(i, keys, cluster.AskLimit); err == nil {
				err = q.checkReply(c, i, want, got)
			}
		} else {
			blocked++
			err = q.await(c, keys, blocked, want, got)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// count returns the number of blocked clients.
func (q *blockedClients) count() (int, error) {
	info, err := q.m.Info(q.t.Ctx, "INFO", "clients")
	return parse.Number(info["blocked_clients"]), q.t.NoAnswer(q.m, err)
}

// await waits until want clients are blocked. If fewer are, it reports the unexpected reply.
func (q *blockedClients) await(c blockingCase, keys string, want int, replies, got []string) error {
	count, err := q.count()
	for deadline := time.Now().Add(cluster.AskLimit); err == nil && count != want && time.Now().Before(deadline); {
		count, err = q.count()
	}
	if err != nil || count == want {
		return err
	}
	for i := range got {
		if got[i] == "" && replies[i] == "" && i < len(q.ids) {
			if got[i], err = q.reply(i, keys, cluster.PollInterval); err == nil {
				err = q.checkReply(c, i, replies, got)
			}
			if err != nil {
				return err
			}
		}
	}
	return q.t.Check(q.m.Name, false, fmt.Sprintf("%d blocked clients", count), strconv.Itoa(want))
}

// reply returns the reply to client i, or "" if none arrives in time.
func (q *blockedClients) reply(i int, keys string, limit time.Duration) (string, error) {
	conn, err := q.client(i)
	if err != nil {
		return "", err
	}
	x := world.PendingReply{On: q.m, Conn: conn}
	x.Receive(q.t.Ctx, limit)
	if x.Got == nil {
		return "", q.t.NoAnswer(q.m, x.Err)
	}
	return withoutKeys(*x.Got, keys), nil
}

func (q *blockedClients) checkReply(c blockingCase, i int, want, got []string) error {
	describe := func(reply string) string {
		if reply == "" {
			reply = "nothing"
		}
		return fmt.Sprintf("%s gets %s, as client %d of %d", c.waits[i], reply, i+1, len(want))
	}
	return q.t.CheckEqual(q.m.Name, describe(got[i]), describe(want[i]))
}

// receive compares the replies to the clients that are served, and checks that the others still wait.
func (q *blockedClients) receive(c blockingCase, keys string, want, got []string) (err error) {
	blocked := q.blocked
	for i := range want {
		switch {
		case want[i] == "":
			blocked++
		case got[i] == "":
			if got[i], err = q.reply(i, keys, cluster.AskLimit); err == nil {
				err = q.checkReply(c, i, want, got)
			}
			if err != nil {
				return err
			}
		}
	}
	return q.await(c, keys, blocked, want, got)
}

// sameData compares the keys of the two groups.
func (q *blockedClients) sameData(asking, waiting string) error {
	var data [2]string
	for i, keys := range []string{asking, waiting} {
		var reads [][]string
		for n := 1; n <= 4; n++ {
			key := keys + strconv.Itoa(n)
			reads = append(reads, []string{"TYPE", key}, []string{"LRANGE", key, "0", "-1"},
				[]string{"ZRANGE", key, "0", "-1", "WITHSCORES"}, []string{"XRANGE", key, "-", "+"},
				[]string{"XPENDING", key, "one"}, []string{"XPENDING", key, "two"}, []string{"XINFO", "GROUPS", key})
		}
		replies, err := q.t.Client("first").Pipeline(q.m, reads...)
		if err != nil {
			return err
		}
		for n, reply := range replies {
			if !reply.IsError() && !reply.Null {
				data[i] += strings.Join(reads[n], " ") + ": " + reply.String() + "\n"
			}
		}
		data[i] = strings.ReplaceAll(data[i], keys, "$")
	}
	return q.t.CheckEqual(q.m.Name, data[1], data[0])
}

// release unblocks the remaining clients, which must get null.
func (q *blockedClients) release(got []string) error {
	for i, reply := range got {
		if reply != "" {
			continue
		}
		if _, err := q.t.Client("first").Do(q.m, "CLIENT", "UNBLOCK", q.ids[i]); err != nil {
			return err
		}
		nothing, err := q.reply(i, "", cluster.AskLimit)
		if err == nil {
			err = q.t.Check(q.m.Name, strings.HasPrefix(nothing, "null"), nothing+" after CLIENT UNBLOCK", "null")
		}
		if err != nil {
			return err
		}
	}
	return nil
}
