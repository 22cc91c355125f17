package migration

import (
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// completionTimeouts is how many node timeouts an operator keeps trying to complete a move.
const completionTimeouts = 20

// completeMove does what an operator has to do after a node has restarted or failed over while a slot was open: it
// opens the slot again between today's primaries, and moves the remaining keys. It starts again after any error.
func (t *topic) completeMove(slot int, shard string) error {
	m, err := t.Node(shard)
	if err != nil {
		return err
	}
	return t.Within(completionTimeouts, func() error {
		source, target, err := t.endsOfMove(slot, m)
		if err != nil {
			return err
		}
		if source.Of != target.Of {
			if err := t.moveRest(slot, source.Of, target); err != nil {
				return err
			}
		}
		primaries, err := t.CurrentPrimaries()
		for _, m := range slices.Insert(primaries, 0, target.Of) {
			if err == nil {
				err = t.setSlot(m, slot, "NODE", target.Of)
			}
		}
		return err
	})
}

// endsOfMove returns the views of the primary that claims a slot with the greatest epoch, and of the primary of m.
func (t *topic) endsOfMove(slot int, m *cluster.Member) (source, target *cluster.View, err error) {
	v, err := t.View(m)
	if err != nil {
		return nil, nil, err
	}
	primary := m.ID
	if v.Own().HasFlag("slave") {
		primary = v.Own().PrimaryID
	}
	err = t.EachView("every running node", func(v *cluster.View) error {
		own := v.Own()
		if own.Owns(slot) && (source == nil || own.ConfigEpoch > source.Own().ConfigEpoch) {
			source = v
		}
		if own.ID == primary && own.HasFlag("master") {
			target = v
		}
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	return source, target, t.Check("", source != nil && target != nil, "none",
		"a running primary that claims the slot, and one in the shard that is to get it")
}

// moveRest opens a slot and migrates its keys. Clients have seen those of the source, so these replace the target's.
func (t *topic) moveRest(slot int, source *cluster.Member, ofTarget *cluster.View) error {
	target := ofTarget.Of
	if ofTarget.Owner(slot) != source.Name { // a node ignores what others say about a slot that it imports
		if err := t.setSlot(target, slot, "NODE", source); err != nil {
			return err
		}
	}
	if err := t.setSlot(target, slot, "IMPORTING", source); err != nil {
		return err
	}
	if err := t.setSlot(source, slot, "MIGRATING", target); err != nil {
		return err
	}
	return t.drain(source, slot, keysPerMigrate, func(keys []string) error {
		return t.request(source, t.migrateRequest(source, target, keys, "REPLACE")...)
	})
}

func (t *topic) setSlot(at *cluster.Member, slot int, state string, other *cluster.Member) error {
	return t.request(at, "CLUSTER", "SETSLOT", strconv.Itoa(slot), state, other.ID)
}

// request sends a command that must not get an error.
func (t *topic) request(m *cluster.Member, args ...string) error {
	reply, err := t.Client("first").Do(m, args...)
	if err != nil {
		return err
	}
	return t.CheckAccepted(m, args, reply)
}
