package replication

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps with several named clients that act as replicas. A follower reads and acknowledges only when a step says so,
// and can therefore simulate a slow, silent or stuck replica.

func (t *topic) namedFollowerActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`follower (\w+) sends "(.*)" to node `+step.Node, t.followerSends).Sends("$2"),
		step.Define(`follower (\w+) continues at the end of the stream of node `+step.Node, t.followerContinues),
		step.Define(`follower (\w+) leaves`, t.followerLeaves),
	}
}

func (t *topic) namedFollowerStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`follower (\w+) receives a snapshot (with its length|between two marks) that (has|lacks) (".*")`,
			t.followerGetsSnapshot),
		step.Define(`follower (\w+) receives the first (\d+) bytes of its snapshot`, t.followerGetsBeginning),
		step.Define(`follower (\w+) receives an empty line`, t.followerGetsEmptyLine),
		step.Define(`follower (\w+) has received the writes(, in any order)?:`, t.followerHasWrites),
		step.Define(`the link of follower (\w+) is (open|closed)`, t.followerLinkIs),
		step.Define(`node `+step.Node+` counts the lag of follower (\w+) from its PSYNC`, t.countsLagFromPSYNC),
	}
}

// namedFollower is a follower that stays connected from one step to the next.
type namedFollower struct {
	follower
	asked  time.Time // when it was about to send SYNC or PSYNC; zero: not yet
	copied *snapshot // nil: it has not read one
}

func (t *topic) addFollower(name string, f *namedFollower) {
	if t.followers == nil {
		t.followers = map[string]*namedFollower{}
	}
	t.followers[name] = f
}

func (t *topic) withFollower(name string, do func(*namedFollower) error) error {
	f := t.followers[name]
	if f == nil {
		return verdict.InvalidStep("there is no follower %s", name)
	}
	return do(f)
}

// followerSends sends requests, separated by semicolons, and connects first if the follower is new. It reads the
// replies to REPLCONF before SYNC or PSYNC, and sends the rest in one piece. <offset> is the node's replication offset.
func (t *topic) followerSends(name, requests, node string) error {
	m, err := t.Node(node)
	if err != nil {
		return err
	}
	if strings.Contains(requests, "<offset>") {
		has, err := t.backlogOf(m)
		if err != nil {
			return err
		}
		requests = strings.ReplaceAll(requests, "<offset>", fmt.Sprint(has.last))
	}
	ctx, cancel := t.CommandContext()
	defer cancel()
	f := t.followers[name]
	if f == nil {
		conn, err := wire.Dial(ctx, m.Addr())
		if err != nil {
			return t.NoAnswer(m, err)
		}
		conn.Trace(func(e wire.Exchange) { t.Trace.Add(m.Name, e) })
		f = &namedFollower{follower: follower{of: m, conn: conn}}
		t.addFollower(name, f)
	}
	var piece []byte
	for _, request := range strings.Split(requests, ";") {
		args, err := t.Command(strings.TrimSpace(request))
		if err != nil {
			return err
		}
		if args[0] == "SYNC" || args[0] == "PSYNC" {
			f.asked = time.Now()
			t.Reusable = false // the child process of a snapshot may outlive the scenario
		}
		if args[0] != "REPLCONF" || !f.asked.IsZero() {
			piece = wire.AppendCommand(piece, args...)
			continue
		}
		switch reply, err := f.conn.Do(ctx, args...); {
		case err != nil:
			return t.NoAnswer(m, err)
		case reply.IsError() && args[1] == "version": // only Valkey has it
			return &verdict.Unsupported{Reason: "REPLCONF version was answered by " + reply.Brief()}
		case reply.IsError():
			return f.refused(args, reply)
		}
	}
	return t.NoAnswer(m, f.conn.SendRaw(piece))
}

// followerContinues connects a follower by partial resynchronization. The node must have a backlog.
func (t *topic) followerContinues(name, node string) error {
	m, has, err := t.backlogOn(node)
	if err != nil {
		return err
	}
	asked := time.Now()
	f, answer, err := t.psync(m, has.id, has.last+1)
	if err != nil {
		return err
	}
	t.addFollower(name, &namedFollower{follower: *f, asked: asked})
	return t.CheckEqual(node, answer, "+CONTINUE")
}

func (t *topic) followerLeaves(name string) error {
	return t.withFollower(name, func(f *namedFollower) error {
		f.conn.Close()
		return nil
	})
}

// followerGetsSnapshot reads the snapshot, unless an earlier step has. The text has the escapes of Go.
func (t *topic) followerGetsSnapshot(name, form, has, quoted string) error {
	text, err := strconv.Unquote(quoted)
	if err != nil {
		return verdict.InvalidStep("%s is not a quoted string", quoted)
	}
	return t.withFollower(name, func(f *namedFollower) error {
		if f.copied == nil {
			ctx, cancel := t.CommandContext()
			defer cancel()
			s, err := f.snapshot(ctx, false)
			if err != nil {
				return t.NoAnswer(f.of, err)
			}
			f.copied = &s
		}
		const describe, end, checksumBytes = "marks %t, complete %t, %s %t", 0xff, 8
		file := f.copied.file
		complete := len(file) > checksumBytes && file[len(file)-checksumBytes-1] == end
		return t.CheckEqual(f.of.Name,
			fmt.Sprintf(describe, f.copied.marked, complete, quoted, bytes.Contains(file, []byte(text))),
			fmt.Sprintf(describe, form == "between two marks", true, quoted, has == "has"))
	})
}

// followerGetsBeginning reads little more than count bytes, and keeps them for followerGetsSnapshot.
func (t *topic) followerGetsBeginning(name string, count int) error {
	return t.withFollower(name, func(f *namedFollower) error {
		ctx, cancel := t.CommandContext()
		defer cancel()
		arrived := func() int {
			_, file, _ := bytes.Cut(f.stream, []byte("$"))
			return len(file)
		}
		err := f.read(ctx, func() bool { return arrived() >= count })
		return t.Check(f.of.Name, err == nil, fmt.Sprintf("%d bytes, and %v", arrived(), err),
			fmt.Sprintf("%d bytes of a snapshot", count))
	})
}

// followerGetsEmptyLine waits for the newline that a primary sends every second until a replica's snapshot begins.
func (t *topic) followerGetsEmptyLine(name string) error {
	return t.withFollower(name, func(f *namedFollower) error {
		ctx, cancel := t.CommandContext()
		defer cancel()
		f.read(ctx, func() bool { return len(f.stream) > 0 })
		return t.CheckEqual(f.of.Name, fmt.Sprintf("%.1q", f.stream), `"\n"`)
	})
}

func (t *topic) followerHasWrites(name, anyOrder string, table *godog.Table) error {
	return t.withFollower(name, func(f *namedFollower) error { return t.checkWrites(&f.follower, anyOrder, table) })
}

func (t *topic) followerLinkIs(name, state string) error {
	return t.withFollower(name, func(f *namedFollower) error {
		got := "closed"
		if f.poll(t.Ctx) {
			got = "open"
		}
		return t.CheckEqual(f.of.Name, "the link of "+name+" is "+got, "the link of "+name+" is "+state)
	})
}

// countsLagFromPSYNC checks the last replica in INFO, which the follower must be. Servers subtract whole seconds, so
// the lag may be one more than has passed.
func (t *topic) countsLagFromPSYNC(node, name string) error {
	return t.withFollower(name, func(f *namedFollower) error {
		info, err := f.of.Info(t.Ctx, "INFO", "replication")
		if err != nil {
			return t.NoAnswer(f.of, err)
		}
		line := info["slave"+strconv.Itoa(parse.Number(info["connected_slaves"])-1)]
		_, rest, has := strings.Cut(line, "lag=")
		lag, _, _ := strings.Cut(rest, ",")
		most := int(time.Since(f.asked).Seconds()) + 1
		return t.Check(node, has && parse.Number(lag) <= most, line, fmt.Sprintf("a lag of at most %d", most))
	})
}
