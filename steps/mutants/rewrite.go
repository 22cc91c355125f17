package mutants

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
)

// Mutant is one generated error in one place.
type Mutant struct {
	// Name identifies the mutant as long as the code does not change: "cluster/claims.go receiveUpdate: never
	// p.ConfigEpoch >= u.ConfigEpoch".
	Name string `json:"name"`
	// Number enables the mutant in a node. It is valid for one build.
	Number int `json:"number"`
	// Kind is one of Kinds.
	Kind string `json:"kind"`
	File string `json:"file"` // with its folder: "engine/redirect.go"
	Line int    `json:"line"`
	// Does describes the mutant.
	Does string `json:"does"`
}

// runtimePackage is the package that says which mutant is enabled. It exists only in the mutated binary.
const runtimePackage = "github.com/clusterspec/clusterspec/reference/mutant"

// rewriter mutates one file.
type rewriter struct {
	file    string // "cluster/claims.go"
	source  []byte
	set     *token.FileSet
	next    int             // the number of the next mutant
	skip    map[string]bool // names of mutants that do not compile
	seen    map[string]int  // how often a name was used
	consts  map[string]bool // the package's numeric constants
	within  string          // the current function
	edits   edits
	mutants []Mutant
}

// rewrite adds all mutants to a file, except those to skip. Line numbers stay the same.
func rewrite(
	file string, source []byte, first int, skip map[string]bool, consts map[string]bool,
) ([]byte, []Mutant, error) {
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, file, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, nil, fmt.Errorf("reading %s: %w", file, err)
	}
	r := &rewriter{file: file, source: source, set: set, next: first, skip: skip, seen: map[string]int{},
		consts: consts}
	for _, declaration := range tree.Decls {
		function, isFunction := declaration.(*ast.FuncDecl)
		if !isFunction || function.Body == nil || onlyTells(function.Name.Name) {
			continue
		}
		r.within = function.Name.Name
		r.block(function.Body.List)
	}
	if len(r.mutants) == 0 {
		return source, nil, nil
	}
	r.edits.add(edit{at: r.offset(tree.Name.End()), text: `; import "` + runtimePackage + `"`})
	return r.edits.apply(source), r.mutants, nil
}

// onlyTells reports whether a function only formats text, so that its mutants would show nothing.
func onlyTells(function string) bool {
	return function == "String" || function == "GoString" || function == "Error" || function == "note" ||
		function == "init"
}

// mutant registers a mutant and returns the condition that enables it, or "" if it is left out.
func (r *rewriter) mutant(kind string, at ast.Node, does string) string {
	text := r.text(at)
	if strings.Contains(text, "defect.") { // a deliberate error already
		return ""
	}
	name := fmt.Sprintf("%s %s: %s %s", r.file, r.within, kind, short(text))
	r.seen[name]++
	if again := r.seen[name]; again > 1 {
		name += fmt.Sprintf(" (%d)", again)
	}
	if r.skip[name] {
		return ""
	}
	r.mutants = append(r.mutants,
		Mutant{Name: name, Number: r.next, Kind: kind, File: r.file, Line: r.set.Position(at.Pos()).Line,
			Does: does + short(text)})
	r.next++
	return fmt.Sprintf("mutant.On(%d)", r.next-1)
}

func (r *rewriter) offset(at token.Pos) int { return r.set.Position(at).Offset }

func (r *rewriter) text(n ast.Node) string {
	return string(r.source[r.offset(n.Pos()):r.offset(n.End())])
}

func (r *rewriter) around(n ast.Node, before, behind string) {
	r.edits.around(r.offset(n.Pos()), r.offset(n.End()), before, behind)
}

// short returns code on one line, shortened if it is long.
func short(text string) string {
	const longest = 80
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > longest {
		text = text[:longest] + "..."
	}
	return text
}
