package steps

import (
	"fmt"
	"math/rand/v2"

	"github.com/cucumber/godog"
)

// countsInAnyOrder checks that PFCOUNT does not depend on the order in which elements are added and merged.
func (w *World) countsInAnyOrder(name string, table *godog.Table) error {
	m, tag, err := w.nodeWithTag(name)
	if err != nil {
		return err
	}
	r := w.random()
	for n, row := range table.Rows[1:] {
		elements, want := number(row.Cells[0].Value), row.Cells[1].Value
		key := func(i int) string { return fmt.Sprintf("{%s}%d:%d", tag, n, i) }
		requests := addSplit(r, elements, key)
		first := len(requests)
		requests = append(requests,
			argv("PFCOUNT", key(1)), argv("PFCOUNT", key(2)), argv("PFCOUNT", key(3), key(4), key(5)),
			argv("PFCOUNT", key(5), key(9), key(4), key(3), key(5)),
			argv("PFMERGE", key(6), key(5), key(4), key(3), key(9)), argv("PFCOUNT", key(6)),
			argv("PFMERGE", key(4), key(3), key(5)), argv("PFCOUNT", key(4)), argv("PFCOUNT", key(4), key(1), key(3)),
			argv("PFMERGE", key(7), key(2)), argv("PFADD", key(7), numbersTo(elements)), argv("PFCOUNT", key(7)),
			argv("PFMERGE", key(7)), argv("PFCOUNT", key(7)))
		replies, err := w.client("first").pipeline(m, requests...)
		if err != nil {
			return err
		}
		for i, reply := range replies {
			got, wanted := replyText(reply, false), map[string]string{"PFCOUNT": want, "PFMERGE": replyOK, "PFADD": "0"}
			if i < first { // any PFADD
				continue
			}
			if err := w.checkEqual(name, got, wanted[requests[i][0]]); err != nil {
				return inRow(requests[i], err)
			}
		}
	}
	return nil
}

func numbersTo(count int) []string {
	all := make([]string, count)
	for i := range all {
		all[i] = itoa(i)
	}
	return all
}

// addSplit adds all elements to key 1 in their order, to key 2 in a random order and in parts, and each to one or two
// of the keys 3 to 5. Key 5 gets a few only.
func addSplit(r *rand.Rand, count int, key func(int) string) [][]string {
	all := numbersTo(count)
	requests := [][]string{argv("PFADD", key(1), all)}
	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for rest := all; len(rest) > 0; {
		size := intIn(r, 1, min(len(rest), max(count/5, 1)))
		requests, rest = append(requests, argv("PFADD", key(2), rest[:size])), rest[size:]
	}
	few := min(count, 10)
	return append(requests, argv("PFADD", key(3), all[few/2:count*2/3]), argv("PFADD", key(4), all[count/2:]),
		argv("PFADD", key(5), all[:few]))
}
