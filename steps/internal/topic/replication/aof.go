package replication

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) aofActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the append-only file of node `+step.Node+` is truncated by (\d+) bytes`, t.cutAppendOnlyFile).
			Formerly(`the append-only file of node ` + step.Node + ` ends (\d+) bytes earlier`),
		step.Define(`the append-only file of node `+step.Node+` gets these commands appended:`, t.extendAppendOnlyFile).
			Formerly(`the append-only file of node ` + step.Node + ` is continued with:`),
	}
}

func (t *topic) aofStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the append-only file of node `+step.Node+` ends with(, in any order)?:`, t.appendOnlyFileEndsWith),
	}
}

// lastIncrement matches the last file in the manifest of an append-only file, which has the latest writes.
var lastIncrement = regexp.MustCompile(`(?s).*file (\S+) seq \d+ type i`)

// appendOnlyFile is the part of a node's append-only file that has the latest writes.
type appendOnlyFile struct {
	files   target.FileEditor
	name    string
	content []byte
}

func (t *topic) readAppendOnlyFile(name string) (f appendOnlyFile, err error) {
	m, err := t.Node(name)
	if err != nil {
		return f, err
	}
	files, ok := m.Node.(target.FileEditor)
	if !ok {
		return f, &verdict.Unsupported{Reason: "the target cannot change a node's files"}
	}
	const dir = "appendonlydir/"
	f.files, f.name = files, "appendonly.aof" // before Redis 7.0
	if manifest, err := files.ReadFile(dir + "appendonly.aof.manifest"); err == nil {
		last := lastIncrement.FindSubmatch(manifest)
		if last == nil {
			return f, fmt.Errorf("the manifest of node %s has no increment: %q", name, manifest)
		}
		f.name = dir + string(last[1])
	} else if !errors.Is(err, fs.ErrNotExist) {
		return f, fmt.Errorf("reading the manifest of node %s: %w", name, err)
	}
	f.content, err = files.ReadFile(f.name)
	return f, err
}

// cutAppendOnlyFile removes the last bytes of the append-only file of a node that is down, as a crash during a write
// would.
func (t *topic) cutAppendOnlyFile(name string, count int) error {
	f, err := t.readAppendOnlyFile(name)
	if err != nil {
		return err
	}
	if len(f.content) < count {
		return verdict.InvalidStep("%s of node %s has only %d bytes", f.name, name, len(f.content))
	}
	t.Reusable = false
	return f.files.WriteFile(f.name, f.content[:len(f.content)-count])
}

// extendAppendOnlyFile appends commands to the append-only file of a node that is down.
func (t *topic) extendAppendOnlyFile(name string, table *godog.Table) error {
	f, err := t.readAppendOnlyFile(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := t.Command(row.Cells[0].Value)
		if err != nil {
			return err
		}
		f.content = wire.AppendCommand(f.content, args...)
	}
	t.Reusable = false
	return f.files.WriteFile(f.name, f.content)
}

// appendOnlyFileEndsWith compares the last commands with a table. SELECT does not count.
func (t *topic) appendOnlyFileEndsWith(name, anyOrder string, table *godog.Table) error {
	wanted, err := t.writtenRows(table)
	if err != nil {
		return err
	}
	f, err := t.readAppendOnlyFile(name)
	if errors.Is(err, fs.ErrNotExist) { // a rewrite is replacing the files
		return t.Check(name, false, err.Error(), "an append-only file")
	} else if err != nil {
		return err
	}
	got, err := commandsIn(f.content)
	if err != nil {
		return t.Check(name, false, err.Error(), "commands")
	}
	return t.checkCommands(name, anyOrder, got[max(0, len(got)-len(wanted)):], wanted)
}
