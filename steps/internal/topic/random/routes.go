package random

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/model"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// redirectsLikeModel sends random requests to a node with a stable, a migrating and an importing slot, and opens and
// closes the last two at random. A replica has only the stable slot.
func (t *topic) redirectsLikeModel(count int, name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	state, opens, err := t.routesOf(m)
	if err != nil {
		return err
	}
	r, other := t.Random(), t.Client("other")
	var sent []string // the last requests
	for done := 0; done < count; {
		requests, want := make([][]string, 1+r.IntN(40)), []string{}
		for i := range requests {
			request, reply := state.Next(r)
			requests[i], want = request, append(want, reply)
		}
		replies, err := t.Client("first").Pipeline(m, requests...)
		if err != nil {
			return err
		}
		for i, reply := range replies {
			sent, done = append(sent, strings.Join(requests[i], " ")), done+1
			if got := model.RouteReply(reply); got != want[i] {
				return verdict.InRow(requests[i],
					t.Check(name, false, fmt.Sprintf("%s, for request %d of --seed %d, after %s", got,
						done, t.Seed, strings.Join(sent[max(len(sent)-30, 0):], "; ")), want[i]))
			}
			t.Checks++
		}
		if state.Replica {
			continue
		}
		place := model.OneOf(r, "leaving", "arriving")
		request := opens[place]
		if state.Open[place] = !state.Open[place]; !state.Open[place] {
			request = model.Argv(request[:3], "STABLE")
		}
		reply, err := other.Do(m, request...)
		if err == nil {
			err = t.CheckAccepted(m, request, reply)
		}
		if err != nil {
			return err
		}
		sent = append(sent, strings.Join(request, " "))
	}
	return t.closeRoutes(m, state, opens)
}

// routesOf returns the model of a node, and the requests that open its two slots.
func (t *topic) routesOf(m *cluster.Member) (*model.Routes, map[string][]string, error) {
	v, err := t.View(m)
	if err != nil {
		return nil, nil, err
	}
	self, _ := v.Line(m.Name)
	state := &model.Routes{Replica: self.HasFlag("slave"), Data: map[string]string{}, Open: map[string]bool{}}
	opens := map[string][]string{}
	primary, others := m.Name, []string{}
	for _, line := range v.Lines {
		switch other := t.Cluster.NameOf(line.ID); {
		case line.ID == self.PrimaryID:
			primary = other
		case len(line.Slots) > 0 && other != m.Name:
			others = append(others, other)
		}
	}
	slices.Sort(others)
	add := func(place string, slot int, owner, goes string) error {
		moved, err := t.Resolve(fmt.Sprintf("MOVED %d <%s.addr>", slot, owner))
		if err != nil {
			return err
		}
		ask, err := t.Resolve(fmt.Sprintf("ASK %d <%s.addr>", slot, goes))
		for _, end := range []string{"1", "2"} {
			state.Keys = append(state.Keys,
				model.RouteKey{Name: "{" + sample.KeyOfSlot(slot) + "}" + end, Place: place, Moved: moved, Ask: ask})
		}
		opens[place] = model.Argv("CLUSTER", "SETSLOT", slot, map[string]string{"leaving": "MIGRATING",
			"arriving": "IMPORTING"}[place], t.Cluster.Member(goes).ID)
		return err
	}
	slotOf := func(name string, i int) int {
		line, _ := v.Line(name)
		return line.Slots[0].From + i
	}
	err = add("ours", slotOf(primary, 1), primary, primary)
	if err == nil && !state.Replica {
		err = add("leaving", slotOf(primary, 2), primary, others[0])
	}
	if err == nil && !state.Replica {
		err = add("arriving", slotOf(others[0], 3), others[0], others[0])
	}
	if err == nil {
		err = add("theirs", slotOf(others[1], 4), others[1], others[1])
	}
	if err != nil {
		return nil, nil, err
	}
	requests := [][]string{model.Argv("FUNCTION", "LOAD", "REPLACE", model.RouteLibrary),
		model.Argv("SET", state.Keys[0].Name, "7")}
	if state.Replica {
		requests = append(requests, model.Argv("WAIT", 1, 5000))
	}
	state.Data[state.Keys[0].Name] = "7"
	replies, err := t.Client("other").Pipeline(t.Cluster.Member(primary), requests...)
	for i, reply := range replies {
		if err == nil {
			err = t.CheckAccepted(m, requests[i], reply)
		}
	}
	if err != nil {
		return nil, nil, err
	}
	return state, opens, t.detectTransactionRules(m, state, opens)
}

// detectTransactionRules finds out how the server treats commands in a transaction, which differs between releases.
func (t *topic) detectTransactionRules(m *cluster.Member, state *model.Routes, opens map[string][]string) error {
	requests := [][]string{model.Argv("MULTI"), model.Argv("MULTI"), model.Argv("EXEC")}
	if !state.Replica {
		leaving := opens["leaving"]
		requests = append(requests, leaving, model.Argv("MULTI"), model.Argv("GET", state.Keys[2].Name),
			model.Argv("DISCARD"),
			model.Argv(leaving[:3], "STABLE"), model.Argv("MULTI"), model.Argv("GET", state.Keys[0].Name),
			model.Argv("GET", state.Keys[2].Name),
			model.Argv("MGET", state.Keys[0].Name, state.Keys[2].Name), model.Argv("EXEC"))
	}
	replies, err := t.Client("first").Pipeline(m, requests...)
	if err != nil {
		return err
	}
	state.Strict = replies[2].IsError()
	if !state.Replica {
		state.ChecksAtExec, state.ClearsQueue = !replies[5].IsError(), model.RouteReply(
			replies[len(replies)-1]) == model.ReplyAbort
	}
	return nil
}

// closeRoutes deletes the keys, and makes all slots stable.
func (t *topic) closeRoutes(m *cluster.Member, state *model.Routes, opens map[string][]string) error {
	t.Client("first").Drop(m)
	if state.Replica {
		return nil
	}
	requests := [][]string{opens["arriving"]}
	for _, key := range state.Keys {
		if _, is := state.Data[key.Name]; is {
			requests = append(requests, model.Argv("ASKING"), model.Argv("DEL", key.Name))
		}
	}
	for _, place := range []string{"leaving", "arriving"} {
		requests = append(requests, model.Argv(opens[place][:3], "STABLE"))
	}
	replies, err := t.Client("other").Pipeline(m, requests...)
	for i, reply := range replies {
		if err == nil {
			err = t.CheckAccepted(m, requests[i], reply)
		}
	}
	return err
}
