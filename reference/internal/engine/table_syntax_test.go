package engine

import (
	"reflect"
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/internal/release"
)

// TestSyntax compares the arguments in COMMAND DOCS with those of redis-server. They are those of Redis 7.0, also if
// another release is emulated. Later ones have renamed and added much, so there groups and tokens are compared.
func TestSyntax(t *testing.T) {
	o := redistest.Start(t)
	theirs := documentation(parseReply(t, redistest.Connect(t, o).Do("COMMAND", "DOCS")))
	b := newBench(t, testSetup{like: o})
	ours := documentation(parseReply(t, []byte(b.do(b.client(), "COMMAND", "DOCS"))))
	fields := []string{"arguments", "doc_flags", "deprecated_since", "since", "group"}
	renamed := redistest.Release(o).Has(release.Redis72)
	if renamed {
		fields = []string{"group"}
	}
	compared := 0
	for name, docs := range ours {
		if since72[name] || theirs[name] == nil {
			continue
		}
		for _, field := range fields {
			if !reflect.DeepEqual(docs[field], theirs[name][field]) {
				t.Errorf("%s: %s\n here  %v\n redis %v", name, field, docs[field], theirs[name][field])
			}
		}
		for _, token := range tokensOf(docs["arguments"]) {
			if !isNewer(name) && !slices.Contains(tokensOf(theirs[name]["arguments"]), token) {
				t.Errorf("%s: redis has no token %s", name, token)
			}
		}
		if docs["arguments"] != nil {
			compared++
		}
	}
	if compared < 250 {
		t.Errorf("only %d commands with arguments were compared", compared)
	}
	for name := range syntaxes {
		if table.byName[name] == nil && !isForeign(name) {
			t.Errorf("syntax.txt has %s, which is no command", name)
		}
	}
}

// tokensOf returns the fixed words of arguments in COMMAND DOCS.
func tokensOf(arguments any) (tokens []string) {
	list, _ := arguments.([]any)
	for _, argument := range list {
		for field := range slices.Chunk(argument.([]any), 2) {
			switch field[0] {
			case "token":
				tokens = append(tokens, field[1].(string))
			case "arguments":
				tokens = append(tokens, tokensOf(field[1])...)
			}
		}
	}
	return tokens
}

// documentation converts a reply to COMMAND DOCS to a map by full name, including subcommands.
func documentation(reply any) map[string]map[string]any {
	found := make(map[string]map[string]any)
	var read func(reply any)
	read = func(reply any) {
		list := reply.([]any)
		for ; len(list) > 0; list = list[2:] {
			fields, docs := list[1].([]any), make(map[string]any)
			for ; len(fields) > 0; fields = fields[2:] {
				docs[fields[0].(string)] = fields[1]
			}
			found[list[0].(string)] = docs
			if docs["subcommands"] != nil {
				read(docs["subcommands"])
			}
		}
	}
	read(reply)
	return found
}
