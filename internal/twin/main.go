// Twin generates the reference's deliberate errors from edits of its clean source, so that the source has the rules and
// nothing else.
//
// A package keeps its rules as methods of a thin type, such as "type protocol struct{ *Machine }". For each of them,
// twin writes a method of Machine into defects_generated.go. On a node without deliberate errors it calls the rule. On
// others it runs the rule's twin: a copy with the edits of defects.edits, each behind the name of its error. Rules
// that call a rule with edits are copied too.
//
//	edits.go   the format of defects.edits, and how an edit is applied
//	guard.go   the check that each edit depends on a deliberate error
//	write.go   the generated file
package main

//go:generate go run . ../../reference

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

const (
	editsFile     = "defects.edits"
	generatedFile = "defects_generated.go"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: twin FOLDER")
		os.Exit(2)
	}
	err := generateAll(os.Args[1], func(path string, text []byte) error { return os.WriteFile(path, text, 0o644) })
	if err != nil {
		fmt.Fprintln(os.Stderr, "twin:", err)
		os.Exit(1)
	}
}

// generateAll generates the file of each package below root that has edits.
func generateAll(root string, put func(path string, text []byte) error) error {
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != editsFile {
			return err
		}
		dir := filepath.Dir(path)
		text, err := generate(os.DirFS(dir))
		if err != nil {
			return fmt.Errorf("%s%c%w", dir, filepath.Separator, err)
		}
		return put(filepath.Join(dir, generatedFile), text)
	})
}
