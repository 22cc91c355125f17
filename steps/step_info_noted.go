package steps

import (
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) survivalStatements() []sentence {
	return []sentence{
		{`INFO replication on node ` + one + ` has as (\w+) the (\w+) that was noted on node ` + one, w.hasNoted},
		{`INFO replication on node ` + one + ` has another (\w+) than was noted on node ` + one, w.hasOtherThanNoted},
		{`the client that monitors is shown "([^"]*)"`, w.isMonitored},
	}
}

// hasNoted compares a field with one that INFO replication had on a node when it was noted.
func (w *World) hasNoted(name, field, earlier, other string) error {
	got, noted, err := w.sinceNoted(name, field, other, earlier)
	if err != nil {
		return err
	}
	return w.checkEqual(name, field+" "+got, field+" "+noted)
}

func (w *World) hasOtherThanNoted(name, field, other string) error {
	got, noted, err := w.sinceNoted(name, field, other, field)
	if err != nil {
		return err
	}
	return w.check(name, got != "" && got != noted, field+" "+got, "another "+field+" than "+noted)
}

// sinceNoted returns a field of INFO replication on a node, and the noted value of a field on another one.
func (w *World) sinceNoted(name, field, other, earlier string) (got, noted string, err error) {
	before, exists := w.notedInfo["INFO replication "+other]
	if !exists || before[earlier] == "" {
		return "", "", nonsense("%s of INFO replication on node %s was not noted", earlier, other)
	}
	m, err := w.node(name)
	if err != nil {
		return "", "", err
	}
	info, err := m.info(w.ctx, "INFO", "replication")
	if err != nil {
		return "", "", w.silence(m, err)
	}
	return info[field], before[earlier], nil
}

// isMonitored reads on after the answer to MONITOR until a line ends with the command.
func (w *World) isMonitored(command string) error {
	x := &w.waiting
	if x.conn == nil || x.got == nil {
		return nonsense("no client has sent MONITOR and got its answer")
	}
	args, err := w.command(command)
	if err != nil {
		return err
	}
	for i, arg := range args {
		args[i] = strconv.Quote(arg)
	}
	shown, last := "] "+strings.Join(args, " "), "nothing"
	for {
		next := waiting{on: x.on, conn: x.conn}
		next.look(w.ctx, lookLimit)
		if next.got == nil {
			return w.check(x.on.name, false, last, "a line with "+shown)
		}
		if last = next.got.String(); next.got.Kind == wire.Simple && strings.HasSuffix(next.got.Text, shown) {
			return w.check(x.on.name, true, "")
		}
	}
}
