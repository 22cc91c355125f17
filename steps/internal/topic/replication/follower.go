package replication

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) followerActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`a client follows the writes of node `+step.Node+`(?: as "([^"]*)")?`, t.followsWrites),
	}
}

func (t *topic) followerStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the client has received the writes:`, t.hasReceivedWrites),
		step.Define(`the client receives the same writes again from each of (\d+) places in the backlog`,
			t.receivesAgain),
		step.Define(`node `+step.Node+` lets a replica continue only within its backlog`, t.continuesWithinBacklog),
	}
}

// backlog has the fields of INFO replication that describe a node's backlog.
type backlog struct {
	id           string
	first, last  int64 // offsets
	id2          string
	secondOffset int64 // second_repl_offset; -1 without a second id
}

// backlogOn returns a node and its backlog.
func (t *topic) backlogOn(name string) (*cluster.Member, backlog, error) {
	m, err := t.Node(name)
	if err != nil {
		return nil, backlog{}, err
	}
	has, err := t.backlogOf(m)
	return m, has, err
}

func (t *topic) backlogOf(m *cluster.Member) (backlog, error) {
	info, err := m.Info(t.Ctx, "INFO", "replication")
	if err != nil {
		return backlog{}, t.NoAnswer(m, err)
	}
	offset := func(field string) int64 {
		n, _ := strconv.ParseInt(info[field], 10, 64)
		return n
	}
	return backlog{info["master_replid"], offset("repl_backlog_first_byte_offset"), offset("master_repl_offset"),
		info["master_replid2"], offset("second_repl_offset")}, nil
}

// followsWrites connects a follower at the end of the stream. It announces addr, if given, as a replica does.
func (t *topic) followsWrites(name, addr string) error {
	m, has, err := t.backlogOn(name)
	if err != nil {
		return err
	}
	var announced []string
	if ip, port, announces := strings.Cut(addr, ":"); announces {
		announced = []string{"listening-port", port, "ip-address", ip}
	}
	f, answer, err := t.psync(m, has.id, has.last+1, announced...)
	if err != nil {
		return err
	}
	t.follower = f
	return t.CheckEqual(name, answer, "+CONTINUE") // without an id, since the client has not announced psync2
}

// hasReceivedWrites compares the stream with a table. It ignores PING, SELECT and REPLCONF, whose timing varies.
func (t *topic) hasReceivedWrites(table *godog.Table) error {
	f := t.follower
	if f == nil {
		return verdict.InvalidStep("no client follows the writes of a node")
	}
	return t.checkWrites(f, "", table)
}

func (t *topic) checkWrites(f *follower, anyOrder string, table *godog.Table) error {
	f.poll(t.Ctx)
	wanted, err := t.writtenRows(table)
	if err != nil {
		return err
	}
	got, err := f.writes()
	if err != nil {
		return t.Check(f.of.Name, false, err.Error(), "commands")
	}
	return t.checkCommands(f.of.Name, anyOrder, got, wanted)
}

func (t *topic) checkCommands(node, anyOrder string, got, wanted []string) error {
	if anyOrder != "" {
		slices.Sort(got)
		slices.Sort(wanted)
	}
	return t.CheckEqual(node, strings.Join(got, "; "), strings.Join(wanted, "; "))
}

// writtenRows returns the commands of a table as text.
func (t *topic) writtenRows(table *godog.Table) (all []string, err error) {
	for _, row := range table.Rows[1:] {
		args, err := t.Command(row.Cells[0].Value)
		if err != nil {
			return nil, err
		}
		all = append(all, normalizedCommand(args))
	}
	return all, nil
}

// commandsIn returns the complete commands of a stream or a file as text, without SELECT.
func commandsIn(stream []byte) (all []string, err error) {
	var parser wire.Parser
	for rest := stream; ; {
		v, n, complete, err := parser.Next(rest)
		if err != nil || !complete {
			return all, err
		}
		rest = rest[n:]
		var args []string
		for _, arg := range v.Items {
			args = append(args, arg.Text)
		}
		if text := normalizedCommand(args); !strings.HasPrefix(text, "SELECT ") {
			all = append(all, text)
		}
	}
}

// normalizedCommand returns a command as text, with its name in upper case.
func normalizedCommand(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return strings.Join(append([]string{strings.ToUpper(args[0])}, args[1:]...), " ")
}

// receivesAgain sends PSYNC with random offsets, and compares the backlog with the stream that the follower has
// received.
func (t *topic) receivesAgain(places int) error {
	f := t.follower
	if f == nil {
		return verdict.InvalidStep("no client follows the writes of a node")
	}
	has, err := t.backlogOf(f.of)
	if err != nil {
		return err
	}
	ctx, cancel := t.CommandContext()
	defer cancel()
	if err := f.read(ctx, func() bool { return f.first+int64(len(f.stream)) > has.last }); err != nil {
		return t.NoAnswer(f.of, err)
	}
	random, from := t.Random(), max(f.first, has.first)
	for range places {
		if err := t.receivesFrom(f, from+random.Int64N(has.last+1-from)); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) receivesFrom(f *follower, next int64) error {
	again, answer, err := t.psync(f.of, f.id, next)
	if err != nil {
		return err
	}
	defer again.conn.Close()
	what := fmt.Sprintf("PSYNC %s %d: ", f.id, next)
	if !strings.HasPrefix(answer, "+CONTINUE") {
		if has, err := t.backlogOf(f.of); err == nil && has.first > next { // it was cut meanwhile
			return t.receivesFrom(f, has.first)
		}
		return t.Check(f.of.Name, false, what+answer, "+CONTINUE")
	}
	wanted := f.stream[next-f.first:]
	ctx, cancel := t.CommandContext()
	defer cancel()
	if err := again.read(ctx, func() bool { return len(again.stream) >= len(wanted) }); err != nil {
		return t.Check(f.of.Name, false, fmt.Sprintf("%s%d bytes", what, len(again.stream)),
			fmt.Sprintf("%d bytes", len(wanted)))
	}
	return t.Check(f.of.Name, bytes.HasPrefix(again.stream, wanted), what+"other bytes than the first time",
		"the same bytes")
}

// continuesWithinBacklog checks that PSYNC continues at both ends of the backlog, and not beyond them.
func (t *topic) continuesWithinBacklog(name string) error {
	m, has, err := t.backlogOn(name)
	if err != nil {
		return err
	}
	const far = 1 << 30 // more than a node writes meanwhile
	stranger := strings.Repeat("abcde", 8)
	type place struct {
		id   string
		next int64
	}
	within := []place{{has.id, has.first}, {has.id, has.last + 1}}
	beyond := []place{
		{has.id, has.first - 1}, {has.id, has.last + far}, {stranger, has.first}, {stranger, has.last + 1},
	}
	if has.secondOffset >= has.first { // otherwise there was no earlier id, or the backlog no longer reaches it
		within = append(within, place{has.id2, has.secondOffset})
		beyond = append(beyond, place{has.id2, has.secondOffset + 1})
	}
	for i, at := range slices.Concat(within, beyond) {
		continues, err := t.continuesFrom(m, at.id, at.next)
		if err != nil {
			return err
		}
		if i == 0 && !continues {
			if now, err := t.backlogOf(m); err == nil && now.first > at.next { // it was cut meanwhile
				return t.continuesWithinBacklog(name)
			}
		}
		got, want := fmt.Sprintf("PSYNC %s %d: CONTINUE is %t", at.id, at.next, continues), i < len(within)
		if err := t.Check(name, continues == want, got, fmt.Sprint(want)); err != nil {
			return err
		}
	}
	return nil
}

// continuesFrom reports whether the node answers PSYNC with CONTINUE. It waits only briefly, since CONTINUE comes at
// once, while FULLRESYNC may be delayed.
func (t *topic) continuesFrom(m *cluster.Member, id string, next int64) (bool, error) {
	const atOnce = time.Second
	f, err := t.openLink(m, []string{"PSYNC", id, strconv.FormatInt(next, 10)})
	if err != nil {
		return false, err
	}
	defer f.conn.Close()
	ctx, cancel := context.WithTimeout(t.Ctx, atOnce)
	defer cancel()
	answer, _ := f.line(ctx)
	return strings.HasPrefix(answer, "+CONTINUE"), nil
}
