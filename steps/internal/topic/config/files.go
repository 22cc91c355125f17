package config

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that edit a node's redis.conf and users.acl.

func (t *topic) configFileActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`in redis\.conf of node `+step.Node+` "([a-z-]+)" is replaced by the lines:`, t.replaceSetting),
		step.Define(`users\.acl of node `+step.Node+` has the lines:`, t.writeUsers),
	}
}

// replaceSetting removes all lines of a setting from the configuration file of a node that is down, and appends others.
func (t *topic) replaceSetting(name, setting string, table *godog.Table) error {
	lines, err := t.linesOf(table)
	if err != nil {
		return err
	}
	return t.editFile(name, target.ConfigFile, func(text string) string {
		var kept strings.Builder
		for line := range strings.Lines(text) {
			if word, _, _ := strings.Cut(strings.TrimSpace(line), " "); word != setting {
				kept.WriteString(line)
			}
		}
		return kept.String() + lines
	})
}

// writeUsers writes the ACL file of a node, which may be running.
func (t *topic) writeUsers(name string, table *godog.Table) error {
	lines, err := t.linesOf(table)
	if err != nil {
		return err
	}
	return t.editFile(name, target.UsersFile, func(string) string { return lines })
}

// linesOf returns the rows of a table below its header as lines.
func (t *topic) linesOf(table *godog.Table) (string, error) {
	var lines strings.Builder
	for _, row := range table.Rows[1:] {
		line, err := t.Resolve(row.Cells[0].Value)
		if err != nil {
			return "", err
		}
		lines.WriteString(line + "\n")
	}
	return lines.String(), nil
}

// editFile changes a file in the folder of a node that is down, or the ACL file of any node. A missing file counts as
// empty.
func (t *topic) editFile(name, file string, edit func(text string) string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	editor, is := m.Node.(target.FileEditor)
	if !is {
		return &verdict.Unsupported{Reason: "the target cannot write files of a node"}
	}
	t.Reusable = false
	before, err := editor.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("reading %s of node %s: %w", file, name, err)
	}
	if err := editor.WriteFile(file, []byte(edit(string(before)))); err != nil {
		return fmt.Errorf("writing %s of node %s: %w", file, name, err)
	}
	return nil
}
