package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/scanner"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

const defectPackage = `"github.com/clusterspec/clusterspec/reference/defect"`

// rule is a method of a type with rules.
type rule struct {
	*ast.FuncDecl
	receiver, of    string // the name and the type of its receiver
	file            string
	signature, body string // its source after the name
	copied          bool   // it has edits, or calls a rule that is copied
}

// source is what the generator needs of a package.
type source struct {
	name    string
	rules   []*rule           // sorted by type and name, so that moving one changes nothing
	imports map[string]string // the source of each import, by its name
	helpers map[string]bool   // the names that the files defect*.go declare
}

// generate returns the generated file of a package.
func generate(dir fs.FS) ([]byte, error) {
	text, err := fs.ReadFile(dir, editsFile)
	if err != nil {
		return nil, err
	}
	all, err := parseEdits(string(text))
	if err != nil {
		return nil, err
	}
	s, err := readSource(dir, all.wrappers)
	if err != nil {
		return nil, err
	}
	for _, spec := range append(all.imports, defectPackage) {
		s.imports[importName(spec)] = spec
	}
	if err := s.edit(all); err != nil {
		return nil, err
	}
	s.copyCallers()
	var methods bytes.Buffer
	for _, r := range s.rules {
		r.write(&methods, all.wrappers[r.of])
	}
	return s.file(methods.String())
}

func readSource(dir fs.FS, wrappers map[string]wrapper) (*source, error) {
	s := &source{imports: map[string]string{}, helpers: map[string]bool{}}
	names, _ := fs.Glob(dir, "*.go") // the pattern is valid
	for _, name := range names {
		if name == generatedFile || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := fs.ReadFile(dir, name)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		s.name = file.Name.Name
		if strings.HasPrefix(name, "defect") {
			addDeclared(s.helpers, file)
		}
		s.read(name, file, wrappers, func(from, to token.Pos) string {
			return string(text[from-file.FileStart : to-file.FileStart])
		})
	}
	slices.SortFunc(s.rules, func(a, b *rule) int {
		return strings.Compare(a.of+" "+a.Name.Name, b.of+" "+b.Name.Name)
	})
	return s, nil
}

// read adds the imports and the rules of a file.
func (s *source) read(
	fileName string, file *ast.File, wrappers map[string]wrapper, text func(from, to token.Pos) string,
) {
	for _, spec := range file.Imports {
		name := importName(spec.Path.Value)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		s.imports[name] = text(spec.Pos(), spec.End())
	}
	for _, declaration := range file.Decls {
		f, isFunction := declaration.(*ast.FuncDecl)
		if !isFunction || f.Recv == nil {
			continue
		}
		receiver := f.Recv.List[0]
		if of := text(receiver.Type.Pos(), receiver.Type.End()); wrappers[of] != (wrapper{}) {
			s.rules = append(s.rules, &rule{FuncDecl: f, receiver: receiver.Names[0].Name, of: of, file: fileName,
				signature: text(f.Name.End(), f.Body.Pos()), body: text(f.Body.Lbrace+1, f.Body.Rbrace)})
		}
	}
}

// importName returns the name of a package, given its quoted path.
func importName(quoted string) string {
	return path.Base(strings.TrimSuffix(strings.Trim(quoted, `"`), "/v2"))
}

// edit applies the edits to the rules.
func (s *source) edit(all *edits) error {
	for _, name := range slices.Sorted(maps.Keys(all.methods)) {
		named := slices.DeleteFunc(slices.Clone(s.rules), func(r *rule) bool { return r.Name.Name != name })
		if len(named) != 1 {
			return fmt.Errorf("%s:%d: %d methods of the types %v are called %s, want one", editsFile,
				all.methods[name][0].line, len(named), slices.Sorted(maps.Keys(all.wrappers)), name)
		}
		r := named[0]
		body, err := apply(r.body, all.methods[name], r.receiver+"."+all.wrappers[r.of].defects)
		if err != nil {
			return err
		}
		if err := checkGuarded(all.methods[name], s.helpers); err != nil {
			return err
		}
		r.body, r.copied = body, true
	}
	return nil
}

// copyCallers marks the rules that lead to an edit. Uncopied, they would call the clean rule.
func (s *source) copyCallers() {
	copied := map[[2]string]bool{}
	for more := true; more; {
		more = false
		for _, r := range s.rules {
			ast.Inspect(r.Body, func(n ast.Node) bool {
				if x, name := selection(n); x != nil && x.Name == r.receiver && copied[[2]string{r.of, name}] {
					r.copied = true
				}
				return !r.copied
			})
			if key := [2]string{r.of, r.Name.Name}; r.copied && !copied[key] {
				copied[key], more = true, true
			}
		}
	}
}

// selection takes x.name apart; x is nil for other nodes.
func selection(n ast.Node) (x *ast.Ident, name string) {
	if selector, ok := n.(*ast.SelectorExpr); ok {
		x, _ = selector.X.(*ast.Ident)
		name = selector.Sel.Name
	}
	return x, name
}

// write writes the method of the wrapped type.
func (r *rule) write(out *bytes.Buffer, w wrapper) {
	var arguments []string
	signature := r.signature
	for _, field := range r.Type.Params.List {
		for _, parameter := range field.Names {
			name := parameter.Name
			if name == "_" {
				name = fmt.Sprint("unused", len(arguments))
				signature = strings.Replace(signature, "_", name, 1)
			}
			if _, variadic := field.Type.(*ast.Ellipsis); variadic {
				name += "..."
			}
			arguments = append(arguments, name)
		}
	}
	name := r.Name.Name
	twin := "twin" + strings.ToUpper(name[:1]) + name[1:]
	if r.Name.IsExported() {
		twin = "twinOf" + name
		for _, comment := range cmp.Or(r.Doc, new(ast.CommentGroup)).List {
			fmt.Fprintln(out, comment.Text)
		}
		if r.Doc != nil {
			fmt.Fprintln(out, "//")
		}
	}
	fmt.Fprintf(out, "// The rule is in %s.\n", r.file)
	call := func(receiver, name string) string {
		text := fmt.Sprintf("%s.%s(%s)", receiver, name, strings.Join(arguments, ", "))
		if r.Type.Results != nil {
			return "return " + text
		}
		return text
	}
	head, clean := fmt.Sprintf("func (%s *%s) ", r.receiver, w.name), call(r.of+"{"+r.receiver+"}", name)
	if !r.copied {
		fmt.Fprintf(out, "%s%s%s{ %s }\n\n", head, name, signature, clean)
		return
	}
	// The twin is a method of its own, so that requests do not pay for its stack frame.
	fmt.Fprintf(out, "%s%s%s{\nif %s.%s == (defect.Set{}) {\n%s\n} else {\n%s\n}\n}\n\n", head, name, signature,
		r.receiver, w.defects, clean, call(r.receiver, twin))
	body := regexp.MustCompile(`\b`+r.receiver+`\.`+w.name+`\b`).ReplaceAllString(r.body, r.receiver)
	fmt.Fprintf(out, "%s%s%s{%s}\n\n", head, twin, signature, body)
}

// file returns the file with the methods, and the imports that they need.
func (s *source) file(methods string) ([]byte, error) {
	head := fmt.Sprintf("// Code generated by internal/twin from the rules and %s. DO NOT EDIT.\n\npackage %s\n\n",
		editsFile, s.name)
	file, err := parser.ParseFile(token.NewFileSet(), "", head+methods, 0)
	if err != nil {
		line := strings.Split(head+methods, "\n")[firstLine(err)-1]
		return nil, fmt.Errorf("%s: an edit does not give valid Go near %q: %w", editsFile, line, err)
	}
	standard, own := map[string]bool{}, map[string]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		if x, _ := selection(n); x != nil && slices.Contains(file.Unresolved, x) && s.imports[x.Name] != "" {
			if spec := s.imports[x.Name]; strings.Contains(spec, ".") {
				own[spec] = true
			} else {
				standard[spec] = true
			}
		}
		return true
	})
	lines := func(specs map[string]bool) string { return strings.Join(slices.Sorted(maps.Keys(specs)), "\n") }
	return format.Source(fmt.Appendf(nil, "%simport (\n%s\n\n%s\n)\n\n%s", head, lines(standard), lines(own), methods))
}

// firstLine returns the line of the first syntax error.
func firstLine(err error) int {
	var list scanner.ErrorList
	if errors.As(err, &list) && len(list) > 0 {
		return list[0].Pos.Line
	}
	return 1
}
