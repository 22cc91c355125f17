package steps

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps with several named clients that act as replicas. A follower reads and acknowledges only when a step says so,
// and can therefore simulate a slow, silent or stuck replica.

func (w *World) namedFollowerActions() []sentence {
	return []sentence{
		{`follower (\w+) sends "(.*)" to node ` + one, w.followerSends},
		{`follower (\w+) continues at the end of the stream of node ` + one, w.followerContinues},
		{`follower (\w+) leaves`, w.followerLeaves},
	}
}

func (w *World) namedFollowerStatements() []sentence {
	return []sentence{
		{`follower (\w+) receives a snapshot (with its length|between two marks) that (has|lacks) (".*")`,
			w.followerGetsSnapshot},
		{`follower (\w+) receives the first (\d+) bytes of its snapshot`, w.followerGetsBeginning},
		{`follower (\w+) receives an empty line`, w.followerGetsEmptyLine},
		{`follower (\w+) has received the writes(, in any order)?:`, w.followerHasWrites},
		{`the link of follower (\w+) is (open|closed)`, w.followerLinkIs},
		{`node ` + one + ` counts the lag of follower (\w+) from its PSYNC`, w.countsLagFromPSYNC},
	}
}

// namedFollower is a follower that stays connected from one step to the next.
type namedFollower struct {
	follower
	asked  time.Time // when it was about to send SYNC or PSYNC; zero: not yet
	copied *snapshot // nil: it has not read one
}

func (w *World) addFollower(name string, f *namedFollower) {
	if w.followers == nil {
		w.followers = map[string]*namedFollower{}
	}
	w.followers[name] = f
}

func (w *World) withFollower(name string, do func(*namedFollower) error) error {
	f := w.followers[name]
	if f == nil {
		return invalidStep("there is no follower %s", name)
	}
	return do(f)
}

// followerSends sends requests, separated by semicolons, and connects first if the follower is new. It reads the
// replies to REPLCONF before SYNC or PSYNC, and sends the rest in one piece. <offset> is the node's replication offset.
func (w *World) followerSends(name, requests, node string) error {
	m, err := w.node(node)
	if err != nil {
		return err
	}
	if strings.Contains(requests, "<offset>") {
		has, err := w.backlogOf(m)
		if err != nil {
			return err
		}
		requests = strings.ReplaceAll(requests, "<offset>", fmt.Sprint(has.last))
	}
	ctx, cancel := w.commandContext()
	defer cancel()
	f := w.followers[name]
	if f == nil {
		conn, err := wire.Dial(ctx, m.Addr())
		if err != nil {
			return w.noAnswer(m, err)
		}
		conn.Trace(func(e wire.Exchange) { w.trace.add(m.name, e) })
		f = &namedFollower{follower: follower{of: m, conn: conn}}
		w.addFollower(name, f)
	}
	var piece []byte
	for _, request := range strings.Split(requests, ";") {
		args, err := w.command(strings.TrimSpace(request))
		if err != nil {
			return err
		}
		if args[0] == "SYNC" || args[0] == "PSYNC" {
			f.asked = time.Now()
			w.reusable = false // the child process of a snapshot may outlive the scenario
		}
		if args[0] != "REPLCONF" || !f.asked.IsZero() {
			piece = wire.AppendCommand(piece, args...)
			continue
		}
		switch reply, err := f.conn.Do(ctx, args...); {
		case err != nil:
			return w.noAnswer(m, err)
		case reply.IsError() && args[1] == "version": // only Valkey has it
			return &unsupported{"REPLCONF version was answered by " + reply.Brief()}
		case reply.IsError():
			return f.refused(args, reply)
		}
	}
	return w.noAnswer(m, f.conn.SendRaw(piece))
}

// followerContinues connects a follower by partial resynchronization. The node must have a backlog.
func (w *World) followerContinues(name, node string) error {
	m, has, err := w.backlogOn(node)
	if err != nil {
		return err
	}
	asked := time.Now()
	f, answer, err := w.psync(m, has.id, has.last+1)
	if err != nil {
		return err
	}
	w.addFollower(name, &namedFollower{follower: *f, asked: asked})
	return w.checkEqual(node, answer, "+CONTINUE")
}

func (w *World) followerLeaves(name string) error {
	return w.withFollower(name, func(f *namedFollower) error {
		f.conn.Close()
		return nil
	})
}

// followerGetsSnapshot reads the snapshot, unless an earlier step has. The text has the escapes of Go.
func (w *World) followerGetsSnapshot(name, form, has, quoted string) error {
	text, err := strconv.Unquote(quoted)
	if err != nil {
		return invalidStep("%s is not a quoted string", quoted)
	}
	return w.withFollower(name, func(f *namedFollower) error {
		if f.copied == nil {
			ctx, cancel := w.commandContext()
			defer cancel()
			s, err := f.snapshot(ctx, false)
			if err != nil {
				return w.noAnswer(f.of, err)
			}
			f.copied = &s
		}
		const describe, end, checksumBytes = "marks %t, complete %t, %s %t", 0xff, 8
		file := f.copied.file
		complete := len(file) > checksumBytes && file[len(file)-checksumBytes-1] == end
		return w.checkEqual(f.of.name,
			fmt.Sprintf(describe, f.copied.marked, complete, quoted, bytes.Contains(file, []byte(text))),
			fmt.Sprintf(describe, form == "between two marks", true, quoted, has == "has"))
	})
}

// followerGetsBeginning reads little more than count bytes, and keeps them for followerGetsSnapshot.
func (w *World) followerGetsBeginning(name string, count int) error {
	return w.withFollower(name, func(f *namedFollower) error {
		ctx, cancel := w.commandContext()
		defer cancel()
		arrived := func() int {
			_, file, _ := bytes.Cut(f.stream, []byte("$"))
			return len(file)
		}
		err := f.read(ctx, func() bool { return arrived() >= count })
		return w.check(f.of.name, err == nil, fmt.Sprintf("%d bytes, and %v", arrived(), err),
			fmt.Sprintf("%d bytes of a snapshot", count))
	})
}

// followerGetsEmptyLine waits for the newline that a primary sends every second until a replica's snapshot begins.
func (w *World) followerGetsEmptyLine(name string) error {
	return w.withFollower(name, func(f *namedFollower) error {
		ctx, cancel := w.commandContext()
		defer cancel()
		f.read(ctx, func() bool { return len(f.stream) > 0 })
		return w.checkEqual(f.of.name, fmt.Sprintf("%.1q", f.stream), `"\n"`)
	})
}

func (w *World) followerHasWrites(name, anyOrder string, table *godog.Table) error {
	return w.withFollower(name, func(f *namedFollower) error { return w.checkWrites(&f.follower, anyOrder, table) })
}

func (w *World) followerLinkIs(name, state string) error {
	return w.withFollower(name, func(f *namedFollower) error {
		got := "closed"
		if f.poll(w.ctx) {
			got = "open"
		}
		return w.checkEqual(f.of.name, "the link of "+name+" is "+got, "the link of "+name+" is "+state)
	})
}

// countsLagFromPSYNC checks the last replica in INFO, which the follower must be. Servers subtract whole seconds, so
// the lag may be one more than has passed.
func (w *World) countsLagFromPSYNC(node, name string) error {
	return w.withFollower(name, func(f *namedFollower) error {
		info, err := f.of.info(w.ctx, "INFO", "replication")
		if err != nil {
			return w.noAnswer(f.of, err)
		}
		line := info["slave"+itoa(number(info["connected_slaves"])-1)]
		_, rest, has := strings.Cut(line, "lag=")
		lag, _, _ := strings.Cut(rest, ",")
		most := int(time.Since(f.asked).Seconds()) + 1
		return w.check(node, has && number(lag) <= most, line, fmt.Sprintf("a lag of at most %d", most))
	})
}
