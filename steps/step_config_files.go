package steps

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/target"
)

// Steps for the files with a node's settings and users, and for the rules of users.

func (w *World) optionsActions() []sentence {
	return []sentence{
		{`in redis\.conf of node ` + one + ` "([a-z-]+)" is replaced by the lines:`, w.replaceSetting},
		{`users\.acl of node ` + one + ` has the lines:`, w.writeUsers},
	}
}

func (w *World) optionsStatements() []sentence {
	return []sentence{
		{`by the rules of a user, node ` + one + ` refuses:`, w.rulesRefuse},
		{`ACL LOG on node ` + one + ` has the entries:`, w.deniedAre},
	}
}

// replaceSetting removes all lines of a setting from the configuration file of a node that is down, and appends others.
func (w *World) replaceSetting(name, setting string, table *godog.Table) error {
	lines, err := w.linesOf(table)
	if err != nil {
		return err
	}
	return w.editFile(name, target.ConfigFile, func(text string) string {
		var kept strings.Builder
		for line := range strings.Lines(text) {
			if word, _, _ := strings.Cut(strings.TrimSpace(line), " "); word != setting {
				kept.WriteString(line)
			}
		}
		return kept.String() + lines
	})
}

// writeUsers writes the ACL file of a node, which may run.
func (w *World) writeUsers(name string, table *godog.Table) error {
	lines, err := w.linesOf(table)
	if err != nil {
		return err
	}
	return w.editFile(name, target.UsersFile, func(string) string { return lines })
}

// linesOf returns the rows of a table below its head as lines.
func (w *World) linesOf(table *godog.Table) (string, error) {
	var lines strings.Builder
	for _, row := range table.Rows[1:] {
		line, err := w.resolve(row.Cells[0].Value)
		if err != nil {
			return "", err
		}
		lines.WriteString(line + "\n")
	}
	return lines.String(), nil
}

// editFile changes a file in the folder of a node that is down, or the ACL file of any node. A missing file counts as
// empty.
func (w *World) editFile(name, file string, edit func(text string) string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	editor, is := m.Node.(target.FileEditor)
	if !is {
		return &unsupported{"the target cannot write files of a node"}
	}
	before, _ := editor.ReadFile(file)
	if err := editor.WriteFile(file, []byte(edit(string(before)))); err != nil {
		return fmt.Errorf("writing %s of node %s: %w", file, name, err)
	}
	return nil
}

// refusal matches what ACL DRYRUN says about a request that is not allowed.
var refusal = regexp.MustCompile(` no permissions to (?:run|access) the '(.*)' (command|key|channel)$`)

// rulesRefuse gives a new user the rules of each row, and compares what ACL DRYRUN refuses of its command: "nothing",
// "command get", "key hello" or "channel news".
func (w *World) rulesRefuse(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	const user = "somebody"
	for _, row := range table.Rows[1:] {
		rules, command, want := row.Cells[0].Value, row.Cells[1].Value, row.Cells[2].Value
		if _, err := w.succeeds(m, "ACL SETUSER "+user+" reset "+rules); err != nil {
			return err
		}
		args, err := w.command("ACL DRYRUN " + user + " " + command)
		if err != nil {
			return err
		}
		reply, err := w.client("first").do(m, args...)
		if err != nil {
			return err
		}
		got := reply.Text
		if found := refusal.FindStringSubmatch(got); found != nil {
			got = found[2] + " " + found[1]
		} else if got == "OK" {
			got = "nothing"
		}
		if err := w.check(name, got == want, got, want+" of "+command+" with the rules "+rules); err != nil {
			return err
		}
	}
	_, err = w.succeeds(m, "ACL DELUSER "+user)
	return err
}

// deniedAre compares the entries of ACL LOG, newest first, with the rows of a table. Its head has the names of fields.
func (w *World) deniedAre(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	reply, err := w.client("first").do(m, "ACL", "LOG")
	if err != nil {
		return err
	}
	var want, got []string
	for _, row := range table.Rows[1:] {
		var fields []string
		for _, cell := range row.Cells {
			fields = append(fields, cell.Value)
		}
		want = append(want, strings.Join(fields, " "))
	}
	for _, entry := range reply.Items {
		var fields []string
		for _, cell := range table.Rows[0].Cells {
			value, _ := entry.Get(cell.Value)
			fields = append(fields, value.Text)
		}
		got = append(got, strings.Join(fields, " "))
	}
	return w.checkEqual(name, strings.Join(got, "; "), strings.Join(want, "; "))
}
