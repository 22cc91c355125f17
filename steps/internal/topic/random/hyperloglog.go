package random

import (
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/model"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// countsInAnyOrder checks that PFCOUNT does not depend on the order in which elements are added and merged.
func (t *topic) countsInAnyOrder(name string, table *godog.Table) error {
	m, tag, err := t.NodeWithTag(name)
	if err != nil {
		return err
	}
	r := t.Random()
	for n, row := range table.Rows[1:] {
		elements, want := parse.Number(row.Cells[0].Value), row.Cells[1].Value
		key := func(i int) string { return fmt.Sprintf("{%s}%d:%d", tag, n, i) }
		requests := addSplit(r, elements, key)
		first := len(requests)
		requests = append(requests,
			model.Argv("PFCOUNT", key(1)), model.Argv("PFCOUNT", key(2)), model.Argv("PFCOUNT", key(3), key(4), key(5)),
			model.Argv("PFCOUNT", key(5), key(9), key(4), key(3), key(5)),
			model.Argv("PFMERGE", key(6), key(5), key(4), key(3), key(9)), model.Argv("PFCOUNT", key(6)),
			model.Argv("PFMERGE", key(4), key(3), key(5)), model.Argv("PFCOUNT", key(4)),
			model.Argv("PFCOUNT", key(4), key(1), key(3)),
			model.Argv("PFMERGE", key(7), key(2)), model.Argv("PFADD", key(7), numbersTo(elements)),
			model.Argv("PFCOUNT", key(7)),
			model.Argv("PFMERGE", key(7)), model.Argv("PFCOUNT", key(7)))
		replies, err := t.Client("first").Pipeline(m, requests...)
		if err != nil {
			return err
		}
		for i, reply := range replies {
			got, wanted := model.ReplyText(reply, false),
				map[string]string{"PFCOUNT": want, "PFMERGE": model.ReplyOK, "PFADD": "0"}
			if i < first { // any PFADD
				continue
			}
			if err := t.CheckEqual(name, got, wanted[requests[i][0]]); err != nil {
				return verdict.InRow(requests[i], err)
			}
		}
	}
	return nil
}

func numbersTo(count int) []string {
	all := make([]string, count)
	for i := range all {
		all[i] = strconv.Itoa(i)
	}
	return all
}

// addSplit adds all elements to key 1 in their order, to key 2 in a random order and in parts, and each to one or two
// of the keys 3 to 5. Key 5 gets a few only.
func addSplit(r *rand.Rand, count int, key func(int) string) [][]string {
	all := numbersTo(count)
	requests := [][]string{model.Argv("PFADD", key(1), all)}
	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for rest := all; len(rest) > 0; {
		size := model.IntIn(r, 1, min(len(rest), max(count/5, 1)))
		requests, rest = append(requests, model.Argv("PFADD", key(2), rest[:size])), rest[size:]
	}
	few := min(count, 10)
	return append(requests, model.Argv("PFADD", key(3), all[few/2:count*2/3]),
		model.Argv("PFADD", key(4), all[count/2:]),
		model.Argv("PFADD", key(5), all[:few]))
}
