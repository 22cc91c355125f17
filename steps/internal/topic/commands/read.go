package commands

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

func (t *topic) everyReadStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every read command on node `+step.Node+` gives what it gives on node `+step.Node,
			t.readsAreTheSame),
	}
}

//go:embed reads.txt
var readsText string

// readsAreTheSame sends each request of reads.txt about keys of each type to both nodes.
func (t *topic) readsAreTheSame(name, other string) error {
	members, err := t.Nodes(name + ", " + other)
	if err != nil {
		return err
	}
	known, err := t.CommandsOf(members[1])
	if err != nil {
		return err
	}
	held, err := t.KeysHeld(members[1:])
	if err != nil {
		return err
	}
	var requests [][]string
	for line := range strings.Lines(readsText) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		words, err := sequenceWords(line)
		if err != nil {
			return err
		}
		if command := strings.ToLower(words[0]); !known[command] {
			continue
		}
		for i, key := range held[members[1]] {
			next := held[members[1]][(i+1)%len(held[members[1]])]
			args := slices.Clone(words)
			for j := range args {
				args[j] = strings.NewReplacer("$1", key, "$2", next).Replace(args[j])
			}
			requests = append(requests, args)
		}
	}
	var replies [2][]wire.Value
	for i, m := range members {
		all, err := t.Client("read-only").Pipeline(m, append([][]string{{"READONLY"}}, requests...)...)
		if err != nil {
			return err
		}
		replies[i] = all[1:]
	}
	if err := t.Check(name, len(requests) > 1000, fmt.Sprintf("%d requests", len(requests)), "over 1000"); err != nil {
		return err
	}
	for i, request := range requests {
		got, want := replies[0][i], replies[1][i]
		if unordered[strings.ToUpper(request[0])] {
			got, want = sortItems(got, 0), sortItems(want, 0)
		}
		g, x := got.String(), want.String()
		if err := t.Check(name, g == x, show.Text(g)+" in answer to "+show.Command(request), show.Text(x)); err != nil {
			return err
		}
	}
	return nil
}

// unordered has the commands whose reply has the order of a hash table.
var unordered = map[string]bool{"SMEMBERS": true, "SUNION": true, "SINTER": true, "SDIFF": true, "HGETALL": true,
	"HKEYS": true, "HVALS": true, "SSCAN": true, "HSCAN": true, "ZSCAN": true, "SORT_RO": true}
