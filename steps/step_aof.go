package steps

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) aofActions() []sentence {
	return []sentence{
		{`the append-only file of node ` + one + ` ends (\d+) bytes earlier`, w.cutAppendOnlyFile},
		{`the append-only file of node ` + one + ` is continued with:`, w.continueAppendOnlyFile},
	}
}

func (w *World) aofStatements() []sentence {
	return []sentence{
		{`the append-only file of node ` + one + ` ends with(, in any order)?:`, w.appendOnlyFileEndsWith},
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

func (w *World) readAppendOnlyFile(name string) (f appendOnlyFile, err error) {
	m, err := w.node(name)
	if err != nil {
		return f, err
	}
	files, ok := m.Node.(target.FileEditor)
	if !ok {
		return f, &unsupported{"the target cannot change a node's files"}
	}
	const dir = "appendonlydir/"
	f.files, f.name = files, "appendonly.aof" // before Redis 7.0
	if manifest, err := files.ReadFile(dir + "appendonly.aof.manifest"); err == nil {
		last := lastIncrement.FindSubmatch(manifest)
		if last == nil {
			return f, fmt.Errorf("the manifest of node %s has no increment: %q", name, manifest)
		}
		f.name = dir + string(last[1])
	}
	f.content, err = files.ReadFile(f.name)
	return f, err
}

// cutAppendOnlyFile removes the last bytes of the append-only file of a node that is down, as a crash during a write
// would.
func (w *World) cutAppendOnlyFile(name string, count int) error {
	f, err := w.readAppendOnlyFile(name)
	if err != nil {
		return err
	}
	if len(f.content) < count {
		return invalidStep("%s of node %s has only %d bytes", f.name, name, len(f.content))
	}
	return f.files.WriteFile(f.name, f.content[:len(f.content)-count])
}

// continueAppendOnlyFile appends commands to the append-only file of a node that is down.
func (w *World) continueAppendOnlyFile(name string, table *godog.Table) error {
	f, err := w.readAppendOnlyFile(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := w.command(row.Cells[0].Value)
		if err != nil {
			return err
		}
		f.content = wire.AppendCommand(f.content, args...)
	}
	return f.files.WriteFile(f.name, f.content)
}

// appendOnlyFileEndsWith compares the last commands with a table. SELECT does not count.
func (w *World) appendOnlyFileEndsWith(name, anyOrder string, table *godog.Table) error {
	wanted, err := w.writtenRows(table)
	if err != nil {
		return err
	}
	f, err := w.readAppendOnlyFile(name)
	if errors.Is(err, fs.ErrNotExist) { // a rewrite is replacing the files
		return w.check(name, false, err.Error(), "an append-only file")
	} else if err != nil {
		return err
	}
	got, err := commandsIn(f.content)
	if err != nil {
		return w.check(name, false, err.Error(), "commands")
	}
	return w.checkCommands(name, anyOrder, got[max(0, len(got)-len(wanted)):], wanted)
}
