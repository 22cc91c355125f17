package random

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/model"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) modelStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`(\d+) random requests for (strings|numbers|lists|sets|sorted sets|streams) on node `+step.Node+
			` are answered as the model predicts`, t.answersLikeModel).
			Formerly(`(\d+) random requests for (strings|numbers|lists|sets|sorted sets|streams) on node ` + step.Node +
				` are answered as computed`),
		step.Define(`(\d+) random requests and transactions on node `+step.Node+
			` are answered or redirected as the model predicts`,
			t.redirectsLikeModel).
			Formerly(`(\d+) random requests and transactions on node ` + step.Node +
				` are answered or redirected as computed`),
		step.Define(`(\d+) random bus messages and admin commands change node `+step.Node+` as the model predicts`,
			t.followsBusModel).
			Formerly(`(\d+) random frames and orders change node ` + step.Node + ` as computed`),
		step.Define(`HyperLogLogs on node `+step.Node+
			` count the same, in whatever order elements are added and merged:`,
			t.countsInAnyOrder),
		step.Define(`(\d+) random searches on node `+step.Node+` find exactly the places within the distance`,
			t.findsPlaces),
	}
}

// answersLikeModel sends random requests in one pipeline, and compares each reply with the model's. A failure names the
// seed and the data before the request.
func (t *topic) answersLikeModel(count int, typeName, name string) error {
	m, tag, err := t.NodeWithTag(name)
	if err != nil {
		return err
	}
	keys := []string{"{" + tag + "}a", "{" + tag + "}b", "{" + tag + "}c"}
	if _, err := t.Client("first").Do(m, append([]string{"DEL"}, keys...)...); err != nil {
		return err
	}
	r, now := t.Random(), model.New[typeName](keys)
	requests, want := make([][]string, count), make([]string, count)
	for i := range requests {
		requests[i], want[i] = now.Next(r)
	}
	replies, err := t.Client("first").Pipeline(m, requests...)
	if err != nil {
		return err
	}
	for i, reply := range replies {
		got := model.ReplyText(reply, strings.HasPrefix(want[i], "any order"))
		if got == want[i] {
			t.Checks++
			continue
		}
		r, before := t.Random(), model.New[typeName](keys)
		for range i {
			before.Next(r)
		}
		return verdict.InRow(requests[i],
			t.Check(name, false, fmt.Sprintf("%s, for request %d of --seed %d after %s", got, i+1,
				t.Seed, fmt.Sprint(before)), want[i]))
	}
	return nil
}
