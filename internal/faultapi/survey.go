package faultapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/forming"
)

// survey is what the nodes have said at one time.
type survey struct {
	nodes []*node
	views [][]wire.NodeLine // CLUSTER NODES by index; nil for a node that has not answered
	late  []bool            // by index: it runs, but has not answered in time
}

func (s *service) survey(ctx context.Context) survey {
	v := survey{s.nodes, make([][]wire.NodeLine, len(s.nodes)), make([]bool, len(s.nodes))}
	var asking sync.WaitGroup
	for i, n := range s.nodes {
		if n.paused {
			continue
		}
		asking.Go(func() {
			text, err := forming.Text(ctx, n.Addr(), "CLUSTER", "NODES")
			v.late[i] = target.TimedOut(err)
			if err == nil {
				v.views[i], _ = wire.Lenient.Nodes(text)
			}
		})
	}
	asking.Wait()
	return v
}

// own returns a node's line about itself, or the zero line.
func (v survey) own(n *node) wire.NodeLine {
	if i := slices.IndexFunc(v.views[n.index], func(l wire.NodeLine) bool { return l.HasFlag("myself") }); i >= 0 {
		return v.views[n.index][i]
	}
	return wire.NodeLine{}
}

// nodeOf returns the node of a line, or nil for one that a client has added.
func (v survey) nodeOf(line wire.NodeLine) *node {
	if i := slices.IndexFunc(v.nodes, func(n *node) bool { return n.BusPort() == line.BusPort }); i >= 0 {
		return v.nodes[i]
	}
	return nil
}

func (v survey) roleOf(n *node) string {
	switch own := v.own(n); {
	case n.paused:
		return faultclient.Paused
	case own.ID == "":
		return faultclient.Down
	case own.PrimaryID != "":
		return faultclient.Replica
	}
	return faultclient.Primary
}

// primaryOf returns the node that a running replica follows, or nil.
func (v survey) primaryOf(n *node) *node {
	id := v.own(n).PrimaryID
	if i := slices.IndexFunc(v.views[n.index], func(l wire.NodeLine) bool { return l.ID == id }); i >= 0 {
		return v.nodeOf(v.views[n.index][i])
	}
	return nil
}

// ownerOf returns the primary that claims a slot with the greatest epoch.
func (v survey) ownerOf(slot int) (*node, error) {
	var owner wire.NodeLine
	for _, line := range slices.Concat(v.views...) {
		if line.Owns(slot) && (owner.ID == "" || line.ConfigEpoch > owner.ConfigEpoch) {
			owner = line
		}
	}
	if n := v.nodeOf(owner); n != nil {
		return n, nil
	}
	return nil, fmt.Errorf("no running node knows an owner of slot %d", slot)
}

// majority returns the running nodes that are connected to a majority of the primaries, or none.
func (v survey) majority() []*node {
	sides := map[string][]*node{}
	for _, n := range v.nodes {
		if v.views[n.index] != nil {
			sides[n.side] = append(sides[n.side], n)
		}
	}
	for _, side := range sides {
		for _, n := range side {
			owners := v.ownersBy(n)
			absent := slices.DeleteFunc(slices.Clone(owners), func(o *node) bool { return slices.Contains(side, o) })
			if 2*len(absent) < len(owners) {
				return side
			}
		}
	}
	return nil
}

// ownersBy returns the primaries with slots that a node knows.
func (v survey) ownersBy(n *node) (owners []*node) {
	for _, line := range v.views[n.index] {
		if owner := v.nodeOf(line); owner != nil && len(line.Slots) > 0 {
			owners = append(owners, owner)
		}
	}
	return owners
}

// hopeless is the error of a condition that will not come true without help.
type hopeless struct{ error }

var errNoMajority = hopeless{errors.New("no majority of the primaries is running and connected")}

// isAgreed returns why the nodes of the majority have not come to rest: they must have the same view of slots and
// roles, trust each other, and replicate.
func (v survey) isAgreed(ctx context.Context) error {
	if i := slices.Index(v.late, true); i >= 0 {
		return fmt.Errorf("node %s does not answer", v.nodes[i].name)
	}
	side := v.majority()
	if side == nil {
		return errNoMajority
	}
	for _, n := range side {
		for _, other := range side {
			if !v.knows(n, other) {
				return fmt.Errorf("node %s and node %s do not agree", n.name, other.name)
			}
		}
		if primary := v.primaryOf(n); slices.Contains(side, primary) {
			text, err := forming.Text(ctx, n.Addr(), "INFO", "replication")
			if err != nil || wire.ParseInfo(text)["master_link_status"] != "up" || v.primaryOf(primary) != nil {
				return fmt.Errorf("node %s does not replicate node %s", n.name, primary.name)
			}
		}
	}
	return nil
}

// knows reports whether a node sees another one as that sees itself.
func (v survey) knows(n, other *node) bool {
	own := v.own(other)
	return slices.ContainsFunc(v.views[n.index], func(l wire.NodeLine) bool {
		return l.ID == own.ID && l.PrimaryID == own.PrimaryID && slices.Equal(l.Slots, own.Slots) &&
			!l.HasFlag("fail") && !l.HasFlag("fail?")
	})
}

// isServed returns why the majority does not serve every slot, or has not come to rest.
func (v survey) isServed(ctx context.Context) error {
	if err := v.isAgreed(ctx); err != nil {
		return err
	}
	side := v.majority()
	var waiting error
	for _, owner := range v.ownersBy(side[0]) {
		switch {
		case slices.Contains(side, owner):
		case slices.ContainsFunc(side, func(n *node) bool { return v.primaryOf(n) == owner }):
			waiting = fmt.Errorf("node %s has not been replaced", owner.name)
		default:
			return hopeless{fmt.Errorf("node %s is %s, and has no replica that could take over", owner.name,
				v.absence(owner))}
		}
	}
	for i := 0; i < len(side) && waiting == nil; i++ {
		text, _ := forming.Text(ctx, side[i].Addr(), "CLUSTER", "INFO")
		if wire.ParseInfo(text)["cluster_state"] != "ok" {
			waiting = fmt.Errorf("node %s says that the cluster is down", side[i].name)
		}
	}
	return waiting
}

// absence says why a node is not part of the majority.
func (v survey) absence(n *node) string {
	if role := v.roleOf(n); role == faultclient.Paused || role == faultclient.Down {
		return role
	}
	return "cut off"
}

// await asks the nodes until a condition holds or is hopeless. It lets other requests in between.
func (s *service) await(ctx context.Context, holds func(survey, context.Context) error) (survey, error) {
	const pause = 20 * time.Millisecond
	var last error
	for ctx.Err() == nil {
		v := s.survey(ctx)
		s.tellImporters(ctx, v)
		err := holds(v, ctx)
		if ctx.Err() != nil {
			break
		} else if last = err; err == nil || errors.As(err, new(hopeless)) {
			return v, err
		}
		s.mutex.Unlock()
		time.Sleep(pause)
		s.mutex.Lock()
	}
	if cause := context.Cause(ctx); last == nil || cause == errReset {
		return survey{}, cause
	}
	return survey{}, fmt.Errorf("%w, %w", last, context.Cause(ctx))
}
