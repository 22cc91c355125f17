package controller

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file asks the nodes whether "completed" is true.

// request is what an operator has asked for, without placeholders. Its nodes are named by their ids.
type request struct{ method, path, body string }

// slotsTo is a part of a request that gives slots to a node.
type slotsTo struct{ Slots, To string }

// wish has the fields of all requests that start an operation.
type wish struct {
	slotsTo
	Moves     []slotsTo
	Address   string
	ReplicaOf string `json:"replica_of"`
	Restart   bool
	Config    map[string]string
}

// isConfirmed checks that the last request was refused, has not been completed, or has had its effect.
func (t *topic) isConfirmed() error {
	if t.attended == nil {
		return errUnattended
	}
	if t.status != http.StatusAccepted {
		return t.Check("", t.status > http.StatusBadRequest && t.status != http.StatusInternalServerError,
			fmt.Sprintf("%d %s", t.status, t.answer), "an operation or a refusal")
	}
	p, answer, err := t.progress()
	if err != nil {
		return err
	}
	if p.State != "completed" {
		return t.Check("", p.State == "cancelled" || p.State == "failed" && p.LastError != "", answer,
			"an operation that is completed, is cancelled, or says why it has failed")
	}
	effect, err := t.effectOf(t.request, p)
	if err != nil {
		return err
	}
	return t.EachView("every running node", func(v *cluster.View) error {
		lacks := effect(v)
		return t.Check(v.Of.Name, lacks == "", lacks+", after "+answer, "the effect of an operation that is completed")
	})
}

// effectOf returns a function that says what a node lacks of the effect of a request, or "".
func (t *topic) effectOf(r request, p operationState) (func(*cluster.View) string, error) {
	warnings := strings.Join(p.Warnings, "\n")
	var w wish
	_ = json.Unmarshal([]byte(r.body), &w) // some requests have no body, and the controller has accepted the others
	path, _, _ := strings.Cut(r.path, "?")
	id, verb, _ := strings.Cut(strings.TrimPrefix(path, "/cluster/nodes/"), "/")
	// Nodes of other clusters have other ids, and a warning may say that a member was left out.
	members := func(effect func(*cluster.View) string) func(*cluster.View) string {
		return func(v *cluster.View) string {
			if v.Own().ID != v.Of.ID || strings.Contains(warnings, v.Of.Addr()) {
				return ""
			}
			return effect(v)
		}
	}
	switch {
	case path == "/cluster/migration/start":
		return func(v *cluster.View) string { return lacksSlots(v, w.Moves...) }, nil
	case path == "/cluster/slots/assign":
		return func(v *cluster.View) string { return lacksSlots(v, w.slotsTo) }, nil
	case path == "/cluster/rolling":
		return members(func(v *cluster.View) string { return t.lacksRolling(v.Of, w) }), nil
	case path == "/cluster/nodes":
		return func(v *cluster.View) string {
			isIn := len(v.Lines) > 1 && v.Own().PrimaryID == w.ReplicaOf
			return unless(v.Of.Addr() != w.Address || isIn, "a node that has not joined in its role")
		}, nil
	case r.method == http.MethodDelete:
		return members(func(v *cluster.View) string {
			return unless(v.Own().ID == id || !v.Lists(id), "a node that still lists "+t.Cluster.NameOf(id))
		}), nil
	case verb == "failover":
		id = cmp.Or(p.Node, id) // for a primary, the controller has chosen a replica
		return func(v *cluster.View) string {
			return unless(v.Own().ID != id || v.Own().SlotCount() > 0, "a node without slots")
		}, nil
	case verb == "replicate":
		return func(v *cluster.View) string {
			return unless(v.Own().ID != id || v.Own().PrimaryID == w.ReplicaOf, "a "+v.Role(v.Of.Name))
		}, nil
	}
	return nil, verdict.InvalidStep("the effect of %s %s cannot be confirmed; state it in other steps", r.method, path)
}

func unless(holds bool, lack string) string {
	if holds {
		return ""
	}
	return lack
}

// lacksSlots looks at the ends of each range. A target that has been replaced may have left them to its primary.
func lacksSlots(v *cluster.View, moves ...slotsTo) string {
	own := v.Own()
	shard := []string{v.Of.Name, v.Cluster.NameOf(own.PrimaryID)}
	for _, move := range moves {
		for _, end := range strings.FieldsFunc(move.Slots, func(r rune) bool { return r == ',' || r == '-' }) {
			if owner := v.Owner(parse.Number(end)); own.ID == move.To && !slices.Contains(shard, owner) {
				return fmt.Sprintf("%s as the owner of slot %s", owner, end)
			}
		}
	}
	return ""
}

// lacksRolling compares options as text, so a request has to write them as CONFIG GET does.
func (t *topic) lacksRolling(m *cluster.Member, w wish) string {
	if w.Restart {
		return unless(t.attended.restarts[m.Name] == 1, fmt.Sprint(t.attended.restarts[m.Name], " restarts"))
	}
	for name, want := range w.Config {
		reply, _ := m.Ask(t.Ctx, "CONFIG", "GET", name) // a node that does not show it confirms nothing
		if value, _ := reply.Get(name); value.Text != want {
			return reply.Brief() + " in answer to CONFIG GET " + name
		}
	}
	return ""
}
