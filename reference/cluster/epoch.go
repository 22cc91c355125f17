package cluster

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// Epochs (docs/protocol/claims.md). currentEpoch is the logical clock of the cluster. configEpoch is the version of a
// primary's claim to its slots; the higher one wins, so no two primaries may have the same.

// setConfigEpoch sets our own configEpoch.
func (m protocol) setConfigEpoch(epoch uint64, why string) {
	m.self.ConfigEpoch = epoch
	m.changed()
	m.note(EpochBumped, nil, epoch, why)
}

// resolveCollision takes a new epoch if another primary has the same one as we and our id is the smaller one
// (clusterHandleConfigEpochCollision). See EPOCH-2.
func (m protocol) resolveCollision(sender *Peer, epoch uint64) {
	if !m.self.IsPrimary() || !sender.IsPrimary() || epoch != m.self.ConfigEpoch || sender.ConfigEpoch != epoch {
		return
	}
	if m.self.ID.Compare(sender.ID) >= 0 {
		return
	}
	m.currentEpoch++
	m.setConfigEpoch(m.currentEpoch, "collision with "+sender.ID.String())
	m.save(true)
}

// bumpWithoutConsensus raises our configEpoch above all others without a vote, unless it is the highest already. It
// reports whether it changed (clusterBumpConfigEpochWithoutConsensus).
func (m protocol) bumpWithoutConsensus(why string) bool {
	highest := m.currentEpoch
	for _, p := range m.peers {
		highest = max(highest, p.ConfigEpoch)
	}
	if m.self.ConfigEpoch != 0 && m.self.ConfigEpoch == highest {
		return false
	}
	m.currentEpoch++
	m.setConfigEpoch(m.currentEpoch, why)
	m.save(true)
	return true
}

// BumpEpoch raises our configEpoch above all others, unless it is the highest already, and returns it. See EPOCH-4.
func (m protocol) BumpEpoch() (epoch uint64, bumped bool) {
	bumped = m.bumpWithoutConsensus("requested")
	return m.self.ConfigEpoch, bumped
}

// SetConfigEpoch sets the configEpoch of a fresh node, so that a new cluster starts without collisions. See EPOCH-3.
func (m protocol) SetConfigEpoch(now clock.Instant, epoch int64) error {
	m.now = now
	switch {
	case epoch < 0:
		return ReplyError(fmt.Sprintf("Invalid config epoch specified: %d", epoch))
	case len(m.peers) > 1:
		return ReplyError("The user can assign a config epoch only when the node does not know any other node.")
	case m.self.ConfigEpoch != 0:
		return ReplyError("Node config epoch is already non-zero")
	}
	m.currentEpoch = max(m.currentEpoch, uint64(epoch))
	m.setConfigEpoch(uint64(epoch), "requested")
	m.save(false)
	return nil
}
