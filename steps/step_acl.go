package steps

import (
	"regexp"
	"strings"

	"github.com/cucumber/godog"
)

func (w *World) aclStatements() []sentence {
	return []sentence{
		{`by the rules of a user, node ` + one + ` refuses:`, w.aclRefuses},
		{`ACL LOG on node ` + one + ` has the entries:`, w.aclLogHas},
	}
}

// aclDenial matches what ACL DRYRUN says about a request that is not allowed.
var aclDenial = regexp.MustCompile(` no permissions to (?:run|access) the '(.*)' (command|key|channel)$`)

// aclRefuses gives a new user the rules of each row, and checks what ACL DRYRUN denies: "nothing", "command get", "key
// hello" or "channel news".
func (w *World) aclRefuses(name string, table *godog.Table) error {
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
		if found := aclDenial.FindStringSubmatch(got); found != nil {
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

// aclLogHas compares the entries of ACL LOG, newest first, with a table whose header names the fields.
func (w *World) aclLogHas(name string, table *godog.Table) error {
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
