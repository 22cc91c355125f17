package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
)

// checkGuarded refuses an edit that depends on no deliberate error. It would change every node that has any, and a
// scenario that it breaks would seem to catch them all. An edit depends on one if it names it, uses one of the helpers,
// or shares a variable with such an edit of its method.
func checkGuarded(list []edit, helpers map[string]bool) error {
	guards := maps.Clone(helpers)
	guards["has"], guards["defect"] = true, true
	isGuarded := func(e edit) bool {
		return slices.ContainsFunc(wordsOf(e.make), func(w word) bool { return guards[w.text] })
	}
	var usedByGuarded []string
	for _, e := range list {
		if isGuarded(e) {
			for _, w := range wordsOf(e.make) {
				usedByGuarded = append(usedByGuarded, w.text)
			}
		}
	}
	for _, e := range list {
		for _, name := range e.variables() {
			guards[name] = guards[name] || slices.Contains(usedByGuarded, name)
		}
	}
	for _, e := range list {
		if !isGuarded(e) {
			return fmt.Errorf("%s:%d: this edit depends on no deliberate error: use has(NAME), or a function of defect*.go",
				editsFile, e.line)
		}
	}
	return nil
}

// variables returns the names that an edit declares, apart from those of the code that it finds.
func (e edit) variables() (names []string) {
	made, found := wordsOf(e.make), wordsOf(e.find)
	is := func(i int, text string) bool { return i >= 0 && i < len(made) && made[i].text == text }
	for i, w := range made {
		declared := is(i-1, "var") || is(i+1, ":=") || is(i+1, ",") && is(i+3, ":=")
		isOld := slices.ContainsFunc(found, func(f word) bool { return f.text == w.text })
		if declared && token.IsIdentifier(w.text) && !isOld {
			names = append(names, w.text)
		}
	}
	return names
}

// addDeclared adds the functions of a file, and the fields of its types, to names.
func addDeclared(names map[string]bool, file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			names[n.Name.Name] = true
			return false
		case *ast.Field:
			for _, name := range n.Names {
				names[name.Name] = true
			}
		}
		return true
	})
}
