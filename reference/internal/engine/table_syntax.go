package engine

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// argument is an argument in COMMAND DOCS.
type argument struct {
	name, typ         string
	keySpec           string // index of its key specification; empty: not a key
	token             string
	hasToken          bool // the token may be an empty string
	since, deprecated string
	flags             []string
	parts             []argument // of a block or oneof
}

//go:embed syntax.txt
var syntaxText string

// syntaxes has the arguments of commands by full name.
var syntaxes = func() map[string][]argument {
	found := make(map[string][]argument)
	for line := range strings.Lines(syntaxText) {
		if name, text, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "  "); ok && line[0] != '#' {
			r := syntaxReader{rest: text}
			found[name] = r.arguments()
			if r.rest != "" {
				panic(fmt.Sprintf("syntax of %s: unexpected %q", name, r.rest))
			}
		}
	}
	return found
}()

// syntaxReader parses the notation that syntax.txt explains.
type syntaxReader struct{ rest string }

// take consumes a text if it comes next.
func (r *syntaxReader) take(text string) bool {
	rest, ok := strings.CutPrefix(r.rest, text)
	if ok {
		r.rest = rest
	}
	return ok
}

// arguments parses a sequence of arguments.
func (r *syntaxReader) arguments() (all []argument) {
	for r.rest != "" && !strings.ContainsRune("]})", rune(r.rest[0])) {
		all = append(all, r.argument())
		if !r.take(" | ") {
			r.take(" ")
		}
	}
	return all
}

func (r *syntaxReader) argument() argument {
	if r.take("[") {
		a := r.argument()
		r.take("]")
		a.flags = append([]string{"optional"}, a.flags...)
		return a
	}
	end := strings.IndexAny(r.rest+" ", " {([])}")
	if dots := strings.Index(r.rest[:end], "..."); dots >= 0 {
		end = dots
	}
	if stars := strings.Index(r.rest[:end], "***"); stars >= 0 {
		end = stars
	}
	a := argumentOf(r.rest[:end])
	r.rest = r.rest[end:]
	switch {
	case r.take("{"):
		a.typ, a.parts = "block", r.arguments()
		r.take("}")
	case r.take("("):
		a.typ, a.parts = "oneof", r.arguments()
		r.take(")")
	}
	switch {
	case r.take("..."):
		a.flags = []string{"multiple"}
	case r.take("***"):
		a.flags = []string{"multiple", "multiple_token"}
	}
	return a
}

// argumentOf parses a single argument: [TOKEN=]name[<kind>][@since][!deprecated].
func argumentOf(word string) (a argument) {
	word, a.deprecated, _ = strings.Cut(word, "!")
	word, a.since, _ = strings.Cut(word, "@")
	word, typ, typed := strings.Cut(strings.TrimSuffix(word, ">"), "<")
	a.name = word
	if at := strings.LastIndexByte(word, '='); at >= 0 {
		a.token, a.name, a.hasToken = strings.Trim(word[:at], `"`), word[at+1:], true
	} else if strings.ToUpper(word) == word {
		a.token, a.name, a.hasToken, typ = word, strings.ToLower(word), true, "token"
	}
	if base := strings.TrimRight(typ, "0123456789"); typed && base != typ {
		typ, a.keySpec = base, typ[len(base):]
	}
	a.typ = argumentTypes[typ]
	return a
}

// argumentTypes has Redis's names of argument types.
var argumentTypes = map[string]string{
	"": "string", "int": "integer", "double": "double", "time": "unix-time", "pattern": "pattern",
	"key": "key", "token": "pure-token",
}

// writeArguments writes a list of arguments.
func writeArguments(w *resp.Writer, all []argument) {
	w.Array(len(all))
	for _, a := range all {
		w.Map(2 + CountTrue(a.keySpec != "", a.hasToken, a.since != "", a.deprecated != "", a.flags != nil,
			a.parts != nil))
		w.BulkString("name")
		w.BulkString(a.name)
		w.BulkString("type")
		w.BulkString(a.typ)
		if a.keySpec != "" {
			w.BulkString("key_spec_index")
			w.Int(int64(a.keySpec[0] - '0'))
		}
		for _, field := range [][2]string{{"since", a.since}, {"deprecated_since", a.deprecated}} {
			if field[0] == "since" && a.hasToken {
				w.BulkString("token")
				w.BulkString(a.token)
			}
			if field[1] != "" {
				w.BulkString(field[0])
				w.BulkString(field[1])
			}
		}
		if a.flags != nil {
			w.BulkString("flags")
			writeNames(w, a.flags)
		}
		if a.parts != nil {
			w.BulkString("arguments")
			writeArguments(w, a.parts)
		}
	}
}
