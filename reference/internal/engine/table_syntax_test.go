package engine

import (
	"reflect"
	"testing"
)

// TestSyntax compares the arguments in COMMAND DOCS with those of redis-server.
func TestSyntax(t *testing.T) {
	theirs := documentation(parseReply(t, connect(t, startOracle(t)).do("COMMAND", "DOCS")))
	b := newBench(t, testSetup{})
	ours := documentation(parseReply(t, []byte(b.do(b.client(), "COMMAND", "DOCS"))))
	compared := 0
	for name, docs := range ours {
		if since72[name] || theirs[name] == nil {
			continue
		}
		for _, field := range []string{"arguments", "doc_flags", "deprecated_since", "since", "group"} {
			if !reflect.DeepEqual(docs[field], theirs[name][field]) {
				t.Errorf("%s: %s\n here  %v\n redis %v", name, field, docs[field], theirs[name][field])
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
