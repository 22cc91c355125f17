package steps

import (
	"fmt"
	"math/rand/v2"

	"github.com/cucumber/godog"
)

// countsInAnyOrder adds the numbers from 0 up to a count, in several orders and to several HyperLogLogs, which overlap.
func (w *World) countsInAnyOrder(name string, table *godog.Table) error {
	m, tag, err := w.nodeWithTag(name)
	if err != nil {
		return err
	}
	r := w.chance()
	for n, row := range table.Rows[1:] {
		elements, want := number(row.Cells[0].Value), row.Cells[1].Value
		key := func(i int) string { return fmt.Sprintf("{%s}%d:%d", tag, n, i) }
		requests := addSplit(r, elements, key)
		first := len(requests)
		requests = append(requests,
			line("PFCOUNT", key(1)), line("PFCOUNT", key(2)), line("PFCOUNT", key(3), key(4), key(5)),
			line("PFCOUNT", key(5), key(9), key(4), key(3), key(5)),
			line("PFMERGE", key(6), key(5), key(4), key(3), key(9)), line("PFCOUNT", key(6)),
			line("PFMERGE", key(4), key(3), key(5)), line("PFCOUNT", key(4)), line("PFCOUNT", key(4), key(1), key(3)),
			line("PFMERGE", key(7), key(2)), line("PFADD", key(7), numbersTo(elements)), line("PFCOUNT", key(7)),
			line("PFMERGE", key(7)), line("PFCOUNT", key(7)))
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
	requests := [][]string{line("PFADD", key(1), all)}
	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for rest := all; len(rest) > 0; {
		size := from(r, 1, min(len(rest), max(count/5, 1)))
		requests, rest = append(requests, line("PFADD", key(2), rest[:size])), rest[size:]
	}
	few := min(count, 10)
	return append(requests, line("PFADD", key(3), all[few/2:count*2/3]), line("PFADD", key(4), all[count/2:]),
		line("PFADD", key(5), all[:few]))
}
