package steps

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
)

func (w *World) snapshotStatements() []sentence {
	return []sentence{
		{`node ` + one + ` answers "([^"]*)" with (only )?a snapshot (with its length|between two marks)` +
			` that (has|lacks) "([^"]*)"`, w.receivesSnapshot},
	}
}

// receivesSnapshot sends requests, separated by semicolons, of which the last asks for a snapshot. With only, the node
// has to close the connection after it.
func (w *World) receivesSnapshot(name, requests, only, form, has, text string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	var all [][]string
	for _, request := range strings.Split(requests, ";") {
		all = append(all, strings.Fields(request))
	}
	f, err := w.openLink(m, all...)
	if err != nil {
		return err
	}
	defer f.conn.Close()
	ctx, cancel := w.commandContext()
	defer cancel()
	s, err := f.snapshot(ctx, only != "")
	if err != nil {
		return w.noAnswer(m, err)
	}
	got := []string{"FULLRESYNC " + strconv.FormatBool(s.announced), "marks " + strconv.FormatBool(s.marked),
		fmt.Sprintf("%s %t", text, bytes.Contains(s.file, []byte(text))), fmt.Sprintf("connection closed %t", s.ended)}
	want := []string{"FULLRESYNC " + strconv.FormatBool(all[len(all)-1][0] == "PSYNC"),
		"marks " + strconv.FormatBool(form == "between two marks"), fmt.Sprintf("%s %t", text, has == "has"),
		fmt.Sprintf("connection closed %t", only != "")}
	return w.checkEqual(name, strings.Join(got, ", "), strings.Join(want, ", "))
}
