package faultapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// move is slots on their way to a shard. It names no sources, and its target may be replaced: each step looks at who
// has the slots then.
type move struct {
	slots wire.SlotRange
	to    *node
}

func (s *service) move(ctx context.Context, r request) (answer, error) {
	slots, err := parseSlots(r.slots)
	if err != nil {
		return answer{}, err
	}
	to, err := s.find(ctx, r.to)
	if err != nil {
		return answer{}, err
	}
	if role := s.survey(ctx).roleOf(to); role != faultclient.Primary {
		return answer{}, fmt.Errorf("node %s cannot take slots: it is no primary, but %s", to.name, role)
	}
	v, err := s.await(ctx, survey.isServed)
	if err != nil {
		return answer{}, err
	}
	m := move{slots, to}
	if err := s.mayMove(v, m, r.hold); err != nil {
		return answer{}, err
	}
	done := answer{Done: fmt.Sprintf("moved slots %d-%d to %s", slots.From, slots.To, to.name),
		Nodes: []string{to.name}}
	if operator := s.operator(); operator.Can(target.Move) {
		return done, m.byOperator(ctx, v, operator)
	}
	s.moves = append(s.moves, m) // heal completes it if this request does not
	if !r.hold {
		return done, s.complete(ctx, v, m)
	}
	done.Done = fmt.Sprintf("slots %d-%d are migrating to %s, until heal", slots.From, slots.To, to.name)
	key, isKey, _ := keyIn(r.slots)
	return done, m.each(ctx, v, func(t *transfer) error {
		if err := t.open(); err != nil || !isKey {
			return err
		}
		return t.inEachDatabase(func(database string) error { return t.migrate(database, []string{key}) })
	})
}

func (s *service) mayMove(v survey, m move, hold bool) error {
	switch {
	case v.successorOf(m.to) != m.to:
		return fmt.Errorf("node %s cannot take slots: it has been replaced", m.to.name)
	case hold && s.operator().Can(target.Move):
		return errors.New("this target moves slots in one step, so a move cannot be held")
	case hold && len(m.sources(v)) == 0:
		return fmt.Errorf("node %s has these slots already, so a move cannot be held", m.to.name)
	}
	for _, open := range s.moves {
		if to := v.successorOf(open.to); to != m.to && open.slots.From <= m.slots.To && m.slots.From <= open.slots.To {
			return fmt.Errorf("slots %d-%d are still migrating to %s: heal first", open.slots.From, open.slots.To,
				cmp.Or(to, open.to).name)
		}
	}
	return nil
}

func parseSlots(text string) (wire.SlotRange, error) {
	if key, isKey, err := keyIn(text); isKey {
		return wire.SlotRange{From: wire.SlotOf(key), To: wire.SlotOf(key)}, err
	}
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	first, noFirst := strconv.Atoi(from)
	last, noLast := strconv.Atoi(to)
	if errors.Join(noFirst, noLast) != nil || first > last || last >= wire.Slots {
		return wire.SlotRange{}, invalidf("the slots %q: write 5, 0-99 or key:NAME, with slots up to %d", text,
			wire.Slots-1)
	}
	return wire.SlotRange{From: first, To: last}, nil
}

// successorOf returns the primary that has a node's place, which may be the node itself, or nil.
func (v survey) successorOf(n *node) *node {
	side := v.majority()
	if slices.Contains(side, n) {
		return cmp.Or(v.primaryOf(n), n)
	}
	for _, other := range side {
		if other.shard == n.shard && v.primaryOf(other) == nil {
			return other
		}
	}
	return nil
}

// tellImporters names the present source of each open move to its target. A node ignores all claims to a slot that it
// imports, so it would take the cluster for down ever since the first source was replaced.
func (s *service) tellImporters(ctx context.Context, v survey) {
	for _, held := range s.moves {
		m := move{held.slots, v.successorOf(held.to)}
		if m.to == nil {
			continue
		}
		for from, slots := range m.sources(v) {
			known := v.views[m.to.index]
			i := slices.IndexFunc(known, func(l wire.NodeLine) bool { return l.ID == v.own(from).ID })
			if i >= 0 && known[i].PrimaryID == "" {
				isSettled := func(slot int) bool { return known[i].Owns(slot) || v.own(m.to).Owns(slot) }
				slots = slices.DeleteFunc(slots, isSettled)
				_ = (&transfer{ctx, v, from, m.to, slots}).setSlots(m.to, "NODE", from) // the next survey tells
			}
		}
	}
}

func (s *service) completeMoves(ctx context.Context) error {
	for len(s.moves) > 0 {
		v, err := s.await(ctx, survey.isServed)
		if err == nil && len(s.moves) > 0 {
			err = s.complete(ctx, v, s.moves[0])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// complete moves all keys, and returns when the nodes agree on the new owner. It opens the slots anew, since a node
// that has taken over does not know that they were open.
func (s *service) complete(ctx context.Context, v survey, held move) error {
	m := move{held.slots, v.successorOf(held.to)}
	if m.to == nil {
		return fmt.Errorf("node %s is %s", held.to.name, v.absence(held.to))
	}
	err := m.each(ctx, v, func(t *transfer) error {
		if err := t.open(); err != nil {
			return err
		}
		if err := t.inEachDatabase(t.drain); err != nil {
			return err
		}
		return t.assign()
	})
	if err == nil {
		v, err = s.await(ctx, survey.isAgreed)
	}
	if err == nil {
		err = m.closeLeftovers(ctx, v)
	}
	if err == nil {
		s.moves = slices.DeleteFunc(s.moves, func(open move) bool { return open == held })
	}
	return err
}

// closeLeftovers closes slots that a node still has open, although they have arrived.
func (m move) closeLeftovers(ctx context.Context, v survey) error {
	for _, n := range v.majority() {
		var commands [][]string
		for _, open := range v.own(n).Open {
			hasArrived := m.slots.From <= open.Slot && open.Slot <= m.slots.To && v.own(m.to).Owns(open.Slot)
			if hasArrived && v.primaryOf(n) == nil {
				commands = append(commands, []string{"CLUSTER", "SETSLOT", strconv.Itoa(open.Slot), "STABLE"})
			}
		}
		if _, err := send(ctx, n, commands...); err != nil {
			return err
		}
	}
	return nil
}

// sources returns the slots that have yet to move, by their owners.
func (m move) sources(v survey) map[*node][]int {
	all := map[*node][]int{}
	for _, n := range v.majority() {
		for slot, own := m.slots.From, v.own(n); slot <= m.slots.To && n != m.to; slot++ {
			if own.Owns(slot) {
				all[n] = append(all[n], slot)
			}
		}
	}
	return all
}

func (m move) each(ctx context.Context, v survey, do func(*transfer) error) error {
	sources := m.sources(v)
	for _, from := range slices.SortedFunc(maps.Keys(sources), func(a, b *node) int { return a.index - b.index }) {
		if err := do(&transfer{ctx, v, from, m.to, sources[from]}); err != nil {
			return err
		}
	}
	return nil
}

func (m move) byOperator(ctx context.Context, v survey, operator *target.Operator) error {
	return m.each(ctx, v, func(t *transfer) error {
		for _, own := range v.own(t.from).Slots {
			slots := wire.SlotRange{From: max(own.From, m.slots.From), To: min(own.To, m.slots.To)}
			if slots.From > slots.To {
				continue
			}
			if err := operator.Move(ctx, slots, t.from.Node, t.to.Node); err != nil {
				return err
			}
		}
		return nil
	})
}
