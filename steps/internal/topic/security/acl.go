package security

import (
	"regexp"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/step"
)

func (t *topic) aclStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`with these ACL rules, node `+step.Node+` refuses:`, t.aclRefuses).
			Formerly(`by the rules of a user, node ` + step.Node + ` refuses:`),
		step.Define(`ACL LOG on node `+step.Node+` has the entries:`, t.aclLogHas),
	}
}

// aclDenial matches what ACL DRYRUN says about a request that is not allowed.
var aclDenial = regexp.MustCompile(` no permissions to (?:run|access) the '(.*)' (command|key|channel)$`)

// aclRefuses gives a new user the rules of each row, and checks what ACL DRYRUN denies: "nothing", "command get", "key
// hello" or "channel news".
func (t *topic) aclRefuses(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	const user = "somebody"
	for _, row := range table.Rows[1:] {
		rules, command, want := row.Cells[0].Value, row.Cells[1].Value, row.Cells[2].Value
		if _, err := t.Succeeds(m, "ACL SETUSER "+user+" reset "+rules); err != nil {
			return err
		}
		args, err := t.Command("ACL DRYRUN " + user + " " + command)
		if err != nil {
			return err
		}
		reply, err := t.Client("first").Do(m, args...)
		if err != nil {
			return err
		}
		got := reply.Text
		if found := aclDenial.FindStringSubmatch(got); found != nil {
			got = found[2] + " " + found[1]
		} else if got == "OK" {
			got = "nothing"
		}
		if err := t.Check(name, got == want, got, want+" of "+command+" with the rules "+rules); err != nil {
			return err
		}
	}
	_, err = t.Succeeds(m, "ACL DELUSER "+user)
	return err
}

// aclLogHas compares the entries of ACL LOG, newest first, with a table whose header names the fields.
func (t *topic) aclLogHas(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	reply, err := t.Client("first").Do(m, "ACL", "LOG")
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
	return t.CheckEqual(name, strings.Join(got, "; "), strings.Join(want, "; "))
}
