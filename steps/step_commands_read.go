package steps

import (
	_ "embed" // for data_reads.txt
	"fmt"
	"slices"
	"strings"
)

func (w *World) everyReadStatements() []sentence {
	return []sentence{
		{`every read command on node ` + one + ` gives what it gives on node ` + one, w.readsAreTheSame},
	}
}

//go:embed data_reads.txt
var readsText string

// readsAreTheSame sends each request of data_reads.txt about keys of each type to both nodes.
func (w *World) readsAreTheSame(name, other string) error {
	members, err := w.nodes(name + ", " + other)
	if err != nil {
		return err
	}
	known, err := w.commandsOf(members[1])
	if err != nil {
		return err
	}
	held, err := w.keysHeld(members[1:])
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
	var replies [2][]wireValue
	for i, m := range members {
		all, err := w.client("read-only").pipeline(m, append([][]string{{"READONLY"}}, requests...)...)
		if err != nil {
			return err
		}
		replies[i] = all[1:]
	}
	if err := w.check(name, len(requests) > 1000, fmt.Sprintf("%d requests", len(requests)), "over 1000"); err != nil {
		return err
	}
	for i, request := range requests {
		got, want := replies[0][i], replies[1][i]
		if unordered[strings.ToUpper(request[0])] {
			got, want = sortItems(got, 0), sortItems(want, 0)
		}
		g, x := got.String(), want.String()
		if err := w.check(name, g == x, truncate(g)+" in answer to "+commandText(request), truncate(x)); err != nil {
			return err
		}
	}
	return nil
}

// unordered has the commands whose reply has the order of a hash table.
var unordered = map[string]bool{"SMEMBERS": true, "SUNION": true, "SINTER": true, "SDIFF": true, "HGETALL": true,
	"HKEYS": true, "HVALS": true, "SSCAN": true, "HSCAN": true, "ZSCAN": true, "SORT_RO": true}
