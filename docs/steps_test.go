package docs_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"regexp/syntax"
	"strconv"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/steps"
)

// TestSteps keeps steps.md in line with the tables of sentences in steps/internal/topic. They are read from the source,
// which has the names of tables and patterns; each is shown with a line of the features that uses it.
func TestSteps(t *testing.T) {
	topics := readTopics(t)
	lines := featureLines(t)
	var b strings.Builder
	b.WriteString("# The steps of the features\n\nGenerated from the step tables by `go test ./docs -update`. " +
		"Replace ‹angles› by a value; parts in [brackets] and the (s) of a plural are optional, and a/b is a choice. " +
		"[scenarios.md](../scenarios.md) describes nodes, replies and placeholders.\n")
	chapter(t, &b, topics, lines, "Actions", "Actions do something once. They follow Given, When or And.", false)
	chapter(t, &b, topics, lines, "Statements",
		"Statements check something immediately, unless they begin with `within N node timeouts` (checked until it "+
			"holds) or `for N node timeouts` (has to hold all the time).", true)
	golden(t, "generated/steps.md", b.String())
}

// chapter writes the tables of actions or of statements.
func chapter(t *testing.T, b *strings.Builder, topics []*source, lines []string, kind, intro string, waits bool) {
	t.Helper()
	fmt.Fprintf(b, "\n## %s\n\n%s\n", kind, intro)
	for _, src := range topics {
		for _, table := range src.tables(kind) {
			fmt.Fprintf(b, "\n### %s\n\n", heading(table))
			b.WriteString(head("step", "example"))
			for _, expr := range src.sentences(t, table) {
				sentence, line := code(readable(t, expr)), example(t, lines, expr, waits)
				text := row(sentence, code(line))
				short := row(sentence, code(beginsWaiting.ReplaceAllString(line, "")))
				if len(text) > widestRow && len(short) <= widestRow {
					text = short
				}
				b.WriteString(text)
			}
		}
	}
}

// widestRow is the width in bytes from which an example leaves out how long it waits, if the row fits then.
const widestRow = 200

// beginsWaiting matches the words that the chapter explains.
var beginsWaiting = regexp.MustCompile(`^(within|for) \d+ node timeouts? `)

var word = regexp.MustCompile(`[A-Z]?[a-z]+`)

// tableHeadings has the headings that do not follow from the name of a table.
var tableHeadings = map[string]string{
	"acl": "ACL", "aclCommand": "ACL of every command", "aof": "Append-only file", "clusterSlots": "CLUSTER SLOTS",
	"goRedis": "go-redis", "info": "INFO", "infoCounter": "INFO counters", "nodesConf": "nodes.conf",
	"notedInfo": "Noted INFO", "puppetMigrate": "Puppet as the target of MIGRATE", "redisCLI": "redis-cli",
	"tls": "TLS",
}

// heading makes "Node fault" of "nodeFaultStatements".
func heading(table string) string {
	if text := tableHeadings[strings.TrimSuffix(strings.TrimSuffix(table, "Actions"), "Statements")]; text != "" {
		return text
	}
	words := word.FindAllString(table, -1)
	words = words[:len(words)-1]
	text := strings.ToLower(strings.Join(words, " "))
	return strings.ToUpper(text[:1]) + text[1:]
}

// featureLines are the first lines of all steps of all scenarios, without keywords.
func featureLines(t *testing.T) []string {
	cases, err := steps.List(steps.Options{Features: features.FS})
	if err != nil {
		t.Fatal(err)
	}
	ofLibraries, err := steps.List(steps.Options{Features: features.Libraries})
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, c := range append(cases, ofLibraries...) {
		for _, step := range c.Steps {
			_, text, _ := strings.Cut(step, " ")
			first, _, _ := strings.Cut(text, "\n")
			lines = append(lines, first)
		}
	}
	return lines
}

// example finds a line that uses the sentence: the shortest, and of those the first by the alphabet.
func example(t *testing.T, lines []string, expr string, waits bool) string {
	if waits {
		expr = `(?:(?:within|for) \d+ node timeouts? )?` + expr
	}
	pattern, err := regexp.Compile("^" + expr + "$")
	if err != nil {
		t.Fatal(err)
	}
	found := ""
	for _, line := range lines {
		better := found == "" || len(line) < len(found) || len(line) == len(found) && line < found
		if better && pattern.MatchString(line) {
			found = line
		}
	}
	return found
}

// source is the code of a topic, as far as the sentences need it.
type source struct {
	values map[string]ast.Expr      // constants and variables by name
	funcs  map[string]*ast.FuncDecl // and methods
}

// readTopics reads the packages of the list in steps/topics.go, in its order.
func readTopics(t *testing.T) (topics []*source) {
	t.Helper()
	list, isList := readSource(t, "../steps").values["topics"].(*ast.CompositeLit)
	if !isList {
		t.Fatal("package steps has no list of topics: has it changed its form?")
	}
	for _, steps := range list.Elts {
		name := steps.(*ast.SelectorExpr).X.(*ast.Ident).Name
		topics = append(topics,
			readSource(t, "../steps/catalogue", "../steps/internal/step", "../steps/internal/topic/"+name))
	}
	return topics
}

func readSource(t *testing.T, dirs ...string) *source {
	t.Helper()
	src := &source{values: map[string]ast.Expr{}, funcs: map[string]*ast.FuncDecl{}}
	var names []string
	for _, dir := range dirs {
		found, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: %d files, %v", dir, len(found), err)
		}
		names = append(names, found...)
	}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		src.add(file)
	}
	return src
}

// add keeps the package's constants, variables and functions.
func (src *source) add(file *ast.File) {
	for _, declaration := range file.Decls {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			src.funcs[d.Name.Name] = d
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if v, ok := spec.(*ast.ValueSpec); ok && len(v.Values) == len(v.Names) {
					for i, name := range v.Names {
						src.values[name.Name] = v.Values[i]
					}
				}
			}
		}
	}
}

// tables are the methods whose tables a topic joins, in its order: Actions: slices.Concat(t.a(), t.b()).
func (src *source) tables(kind string) (tables []string) {
	ast.Inspect(src.funcs["Steps"], func(n ast.Node) bool {
		if method, is := n.(*ast.SelectorExpr); is && strings.HasSuffix(method.Sel.Name, kind) {
			tables = append(tables, method.Sel.Name)
		}
		return true
	})
	return tables
}

// sentences are the expressions of a table, in its order: the first argument of each step.Define that is not
// deprecated.
func (src *source) sentences(t *testing.T, table string) (exprs []string) {
	t.Helper()
	ast.Inspect(src.funcs[table], func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		if !isCall {
			return true
		}
		callee, isMethod := call.Fun.(*ast.SelectorExpr)
		if isMethod && callee.Sel.Name == "Define" {
			exprs = append(exprs, src.text(t, call.Args[0]))
		}
		return !isMethod || callee.Sel.Name != "Deprecated"
	})
	if len(exprs) == 0 {
		t.Fatalf("%s has no sentences", table)
	}
	return exprs
}

// text evaluates a constant text: literals, sums, names, and regexps taken back to their text. The value of a name that
// is one group gets the name, for readable.
func (src *source) text(t *testing.T, e ast.Expr) string {
	t.Helper()
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		if err != nil {
			t.Fatal(err)
		}
		return text
	case *ast.BinaryExpr:
		return src.text(t, e.X) + src.text(t, e.Y)
	case *ast.Ident:
		value := src.values[e.Name]
		if value == nil {
			t.Fatalf("the topic has no constant %s", e.Name)
		}
		return src.named(e.Name, src.text(t, value))
	case *ast.SelectorExpr: // of another package
		return src.text(t, e.Sel)
	case *ast.CallExpr:
		if callee, ok := e.Fun.(*ast.SelectorExpr); ok && callee.Sel.Name == "Trim" {
			return strings.Trim(src.text(t, e.Args[0]), src.text(t, e.Args[1]))
		} else if ok && callee.Sel.Name == "String" {
			return src.text(t, callee.X)
		} else if ok && callee.Sel.Name == "MustCompile" {
			return src.text(t, e.Args[0])
		}
	}
	t.Fatalf("the expression of a step has a form this test cannot read: %T", e)
	return ""
}

var captures int // makes the names of captures unique within an expression

// named puts a name into the parentheses of a constant that is one capture.
func (src *source) named(name, value string) string {
	if !strings.HasPrefix(value, "(") || strings.HasPrefix(value, "(?") {
		return value
	}
	captures++
	return fmt.Sprintf("(?P<%s_%d>%s", name, captures, value[1:])
}

// kinds are what the captures of the step tables mean to a writer, by their constant or their expression.
var kinds = map[string]string{
	"Node": "A", "Nodes": "A, B", "Who": "who", "Texts": `"a", "b"`, "pairs": "B1 after B, C1 after C",
	`\d+`: "N", `[^"]*`: "text", `.+`: "…", `[A-Z]\d?`: "A", `[\d, -]+`: "ranges", `\w+`: "word",
	`[a-z]+`: "word", `[a-z-]+`: "word", `[\d.]+`: "IP", `".*"`: `"bytes"`, `.*`: "text",
	"libraryName": "library", "slotRanges": "ranges",
}

// readable writes an expression for people.
func readable(t *testing.T, expr string) string {
	t.Helper()
	for pattern, name := range kinds {
		expr = strings.ReplaceAll(expr, "("+pattern+")", "‹"+name+"›")
	}
	tree, err := syntax.Parse(expr, syntax.Perl)
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	return speak(tree)
}

func speak(re *syntax.Regexp) string {
	switch re.Op {
	case syntax.OpLiteral:
		return string(re.Rune)
	case syntax.OpAnyCharNotNL:
		return "." // written without a backslash in front, and meant as a full stop
	case syntax.OpConcat:
		return speakInRow(re.Sub)
	case syntax.OpAlternate:
		return speakChoice(re.Sub)
	case syntax.OpCapture:
		name, _, _ := strings.Cut(re.Name, "_")
		if kind := kinds[name]; kind != "" {
			return "‹" + kind + "›"
		}
		return speak(re.Sub[0])
	case syntax.OpQuest:
		inner := speak(re.Sub[0])
		if strings.HasPrefix(inner, " ") {
			return "[" + inner + "]"
		}
		return "(" + inner + ")"
	case syntax.OpCharClass:
		var choices []string
		for i := 0; i+1 < len(re.Rune); i += 2 {
			choices = append(choices, string(re.Rune[i]))
		}
		return strings.Join(choices, "/")
	}
	return ""
}

// speakInRow puts parentheses around a choice of endings: "primar(y/ies)".
func speakInRow(parts []*syntax.Regexp) string {
	text := ""
	for _, part := range parts {
		spoken := speak(part)
		if part.Op == syntax.OpAlternate && endsInLetter(text) && !strings.HasPrefix(spoken, "(") {
			spoken = "(" + spoken + ")"
		}
		text += spoken
	}
	return text
}

func endsInLetter(text string) bool {
	last, _ := utf8.DecodeLastRuneInString(text)
	return unicode.IsLetter(last)
}

// speakChoice writes a/b, or (a) for a choice between something and nothing.
func speakChoice(parts []*syntax.Regexp) string {
	var words []string
	optional := false
	for _, part := range parts {
		if spoken := speak(part); spoken != "" {
			words = append(words, spoken)
		} else {
			optional = true
		}
	}
	text := strings.Join(words, "/")
	if optional {
		return "(" + text + ")"
	}
	return text
}
