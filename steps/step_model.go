package steps

import (
	"fmt"
	"strings"
)

func (w *World) modelStatements() []sentence {
	return []sentence{
		{`(\d+) random requests for (strings|numbers|lists|sets|sorted sets|streams) on node ` + one +
			` are answered as computed`, w.answersLikeModel},
		{`(\d+) random requests and transactions on node ` + one + ` are answered or redirected as computed`,
			w.redirectsLikeModel},
		{`(\d+) random frames and orders change node ` + one + ` as computed`, w.followsBusModel},
		{`HyperLogLogs on node ` + one + ` count the same, in whatever order elements are added and merged:`,
			w.countsInAnyOrder},
		{`(\d+) random searches on node ` + one + ` find exactly the places within the distance`, w.findsPlaces},
	}
}

// answersLikeModel sends random requests in one pipeline, and compares each reply with the model's. A failure names the
// seed and the data before the request.
func (w *World) answersLikeModel(count int, typeName, name string) error {
	m, tag, err := w.nodeWithTag(name)
	if err != nil {
		return err
	}
	keys := []string{"{" + tag + "}a", "{" + tag + "}b", "{" + tag + "}c"}
	if _, err := w.client("first").do(m, append([]string{"DEL"}, keys...)...); err != nil {
		return err
	}
	r, now := w.random(), newModel[typeName](keys)
	requests, want := make([][]string, count), make([]string, count)
	for i := range requests {
		requests[i], want[i] = now.next(r)
	}
	replies, err := w.client("first").pipeline(m, requests...)
	if err != nil {
		return err
	}
	for i, reply := range replies {
		got := replyText(reply, strings.HasPrefix(want[i], "any order"))
		if got == want[i] {
			w.checks++
			continue
		}
		r, before := w.random(), newModel[typeName](keys)
		for range i {
			before.next(r)
		}
		return inRow(requests[i], w.check(name, false, fmt.Sprintf("%s, for request %d of --seed %d after %s", got, i+1,
			w.seed, fmt.Sprint(before)), want[i]))
	}
	return nil
}
