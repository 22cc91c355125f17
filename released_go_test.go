package main

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// TestReleasedGoAPI compares the exported names with those that were released: kinds, signatures, values of constants,
// fields with their JSON and YAML names, the methods that interfaces demand, and whether a type is comparable. A type
// may move or get another name if an alias stays, which apidiff would report as a break.
func TestReleasedGoAPI(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the list has the names that are exported on Linux")
	}
	api := loadAPI(t)
	now := map[string]bool{}
	for _, entry := range slices.Concat(api.entries, api.leaked) {
		now[api.resolve(entry)] = true
	}
	list := released(t, "go", api.entries)
	for _, entry := range api.entries {
		if path, isPackage := strings.CutSuffix(entry, " package"); isPackage && !slices.Contains(list, entry) &&
			!strings.Contains(readFile(t, "docs/go-api.md"), "`"+path+"`") {
			t.Errorf("%s is new: put it below internal/, or name it in docs/go-api.md if users are to import it", path)
		}
	}
	known := map[string]bool{}
	for _, entry := range list {
		name, _, _ := strings.Cut(entry, " ")
		known[name] = true
	}
	page := readFile(t, "docs/go-api.md")
	for _, entry := range api.entries {
		name, _, _ := strings.Cut(entry, " ")
		if path, _, _ := strings.Cut(name, "."); !known[name] && !isToBeImported(page, path) {
			known[name] = true
			t.Errorf("%s is new, in a package that gets no new API: keep it unexported, or put it below internal/", name)
		}
	}
	for _, entry := range list {
		if !now[api.resolve(entry)] {
			t.Errorf("was released, and is gone or has changed: %s", entry)
		}
	}
}

// isToBeImported reports whether the table of docs/go-api.md has a package.
func isToBeImported(page, path string) bool {
	return regexp.MustCompile("(?m)^\\| [^|]*`" + regexp.QuoteMeta(path) + "`").MatchString(page)
}

// goAPI describes the public packages, one fact per entry: a name, a space, and what it is.
type goAPI struct {
	entries []string
	leaked  []string          // members of internal types that show through an alias; new ones are not promised
	aliases map[string]string // the type that each alias stands for
}

func loadAPI(t *testing.T) *goAPI {
	listed, err := exec.Command("go", "list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Name}} {{.Export}}",
		"./...").Output()
	if err != nil {
		t.Fatalf("compiling the packages: %v", err)
	}
	exports := map[string]string{}
	var public []string
	for line := range strings.Lines(string(listed)) {
		fields := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 3)
		exports[fields[0]] = fields[2]
		if within(fields[0], module) && fields[1] != "main" && fields[2] != "" && !isInternal(fields[0]) {
			public = append(public, fields[0])
		}
	}
	packages := importer.ForCompiler(token.NewFileSet(), "gc",
		func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	api := &goAPI{aliases: map[string]string{}}
	for _, path := range public {
		p, err := packages.Import(path)
		if err != nil {
			t.Fatal(err)
		}
		api.entries = append(api.entries, qualifier(p)+" package")
		for _, name := range p.Scope().Names() {
			if token.IsExported(name) {
				api.add(p.Scope().Lookup(name))
			}
		}
	}
	return api
}

func isInternal(path string) bool { return strings.Contains(path+"/", "/internal/") }

func qualifier(p *types.Package) string { return strings.TrimPrefix(p.Path(), module+"/") }

var qualifiedName = regexp.MustCompile(`[a-z][\w./-]*\.[A-Z]\w*`)

// resolve replaces the aliases in what an entry says.
func (a *goAPI) resolve(entry string) string {
	name, fact, _ := strings.Cut(entry, " ")
	return name + " " + qualifiedName.ReplaceAllStringFunc(fact, func(name string) string {
		if actual, isAlias := a.aliases[name]; isAlias {
			return actual
		}
		return name
	})
}

func (a *goAPI) add(object types.Object) {
	name := qualifier(object.Pkg()) + "." + object.Name()
	switch object := object.(type) {
	case *types.Const:
		a.entries = append(a.entries,
			fmt.Sprintf("%s const %s = %.100s", name, typeText(object.Type()), object.Val().ExactString()))
	case *types.Var:
		a.entries = append(a.entries, name+" var "+typeText(object.Type()))
	case *types.Func:
		a.entries = append(a.entries, name+" "+typeText(object.Type()))
	case *types.TypeName:
		actual := types.Unalias(object.Type())
		a.aliases[name] = typeText(actual)
		if named, isNamed := actual.(*types.Named); isNamed && named.Obj().Pkg() != nil &&
			isInternal(named.Obj().Pkg().Path()) {
			a.leaked = append(a.leaked, typeFacts(name, actual)...)
		} else {
			a.entries = append(a.entries, typeFacts(name, actual)...)
		}
	}
}

func typeFacts(name string, t types.Type) (facts []string) {
	if fields, isStruct := t.Underlying().(*types.Struct); isStruct {
		facts = append(fieldFacts(name, fields), name+" type struct")
		if types.Comparable(t) {
			facts = append(facts, name+" comparable")
		}
	} else {
		facts = append(facts, name+" type "+typeText(t.Underlying()))
	}
	ofValue := types.NewMethodSet(t)
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if m := method.Obj(); m.Exported() {
			facts = append(facts, name+"."+m.Name()+" method "+typeText(m.Type()))
			if ofValue.Lookup(m.Pkg(), m.Name()) != nil {
				facts = append(facts, name+"."+m.Name()+" by value")
			}
		}
	}
	return facts
}

// fieldFacts includes the fields of embedded structs.
func fieldFacts(name string, fields *types.Struct) (facts []string) {
	for i := range fields.NumFields() {
		field := fields.Field(i)
		if inner, isStruct := field.Type().Underlying().(*types.Struct); isStruct && field.Embedded() {
			facts = append(facts, fieldFacts(name, inner)...)
		}
		if !field.Exported() {
			continue
		}
		facts = append(facts, name+"."+field.Name()+" field "+typeText(field.Type()))
		for _, format := range []string{"json", "yaml"} {
			if key, _, _ := strings.Cut(reflect.StructTag(fields.Tag(i)).Get(format), ","); key != "" {
				facts = append(facts, name+"."+field.Name()+" "+format+" "+key)
			}
		}
	}
	return facts
}

// typeText writes a type without aliases and without the names of parameters, which callers do not depend on.
func typeText(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Pointer:
		return "*" + typeText(t.Elem())
	case *types.Slice:
		return "[]" + typeText(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), typeText(t.Elem()))
	case *types.Map:
		return "map[" + typeText(t.Key()) + "]" + typeText(t.Elem())
	case *types.Tuple:
		var all []string
		for v := range t.Variables() {
			all = append(all, typeText(v.Type()))
		}
		return strings.Join(all, ", ")
	case *types.Signature:
		parameters := typeText(t.Params())
		if t.Variadic() {
			parameters += "..."
		}
		return strings.TrimSuffix("func("+parameters+") ("+typeText(t.Results())+")", " ()")
	case *types.Interface:
		var all []string
		for m := range t.Methods() {
			all = append(all, m.Name()+strings.TrimPrefix(typeText(m.Type()), "func"))
		}
		return "interface{" + strings.Join(all, "; ") + "}"
	case *types.Named:
		if p := t.Obj().Pkg(); p != nil && !t.Obj().Exported() {
			return "unexported" // callers cannot name it
		}
	}
	return types.TypeString(types.Unalias(t), qualifier)
}
