package replication

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/step"
)

func (t *topic) snapshotStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`node `+step.Node+` answers "([^"]*)" with (only )?a snapshot (with its length|between two marks)`+
			` that (has|lacks) "([^"]*)"`, t.receivesSnapshot),
		step.Define(`a client that sends "([^"]*)" to node `+step.Node+
			` receives (only )?a snapshot (with its length|between two marks) that (has|lacks) "([^"]*)"`,
			func(requests, name, only, form, has, text string) error {
				return t.receivesSnapshot(name, requests, only, form, has, text)
			}).Deprecated(),
	}
}

// receivesSnapshot sends requests, separated by semicolons, of which the last asks for a snapshot. With only, the node
// has to close the connection after it.
func (t *topic) receivesSnapshot(name, requests, only, form, has, text string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	var all [][]string
	for _, request := range strings.Split(requests, ";") {
		all = append(all, strings.Fields(request))
	}
	f, err := t.openLink(m, all...)
	if err != nil {
		return err
	}
	defer f.conn.Close()
	ctx, cancel := t.CommandContext()
	defer cancel()
	s, err := f.snapshot(ctx, only != "")
	if err != nil {
		return t.NoAnswer(m, err)
	}
	got := []string{"FULLRESYNC " + strconv.FormatBool(s.announced), "marks " + strconv.FormatBool(s.marked),
		fmt.Sprintf("%s %t", text, bytes.Contains(s.file, []byte(text))), fmt.Sprintf("connection closed %t", s.ended)}
	want := []string{"FULLRESYNC " + strconv.FormatBool(all[len(all)-1][0] == "PSYNC"),
		"marks " + strconv.FormatBool(form == "between two marks"), fmt.Sprintf("%s %t", text, has == "has"),
		fmt.Sprintf("connection closed %t", only != "")}
	return t.CheckEqual(name, strings.Join(got, ", "), strings.Join(want, ", "))
}
