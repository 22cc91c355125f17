package steps

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// Random events for busModel. They leave out situations in which releases differ, which have scenarios of their own.

// modelEvent is a frame of a puppet or a request of an administrator, with what it causes.
type modelEvent struct {
	text string

	from      int // nobody for a request
	frameType bus.Type
	frame     func(*bus.Frame)

	request []string
	reply   string // as replyText writes it

	then [][]string // requests that follow at once

	toSender, toAll []string // frames that the node sends because of it
}

// eventMakers change the model and return the event, or nil if the drawn event is impossible.
var eventMakers = []func(*busModel, *rand.Rand) *modelEvent{
	(*busModel).drawClaim, (*busModel).drawClaim, (*busModel).drawRole, (*busModel).drawUpdate,
	(*busModel).drawGossip, (*busModel).drawGossip, (*busModel).drawVoteRequest, (*busModel).drawVoteRequest,
	(*busModel).drawFailure, (*busModel).drawOpening, (*busModel).drawAssignment, (*busModel).drawKey,
	(*busModel).drawKey, (*busModel).drawAssignment, (*busModel).drawOpening, (*busModel).drawBump,
}

// next draws an event and applies it.
func (m *busModel) next(r *rand.Rand) *modelEvent {
	for {
		after := *m
		if e := eventMakers[r.IntN(len(eventMakers))](&after, r); e != nil && after.isSameInAllReleases() {
			*m = after
			e.then = m.closeLost()
			return e
		}
	}
}

// closeLost closes migrating slots that the node has lost, which only Valkey does by itself.
func (m *busModel) closeLost() (requests [][]string) {
	for i := range m.slots {
		if s := &m.slots[i]; s.migratingTo != nobody && s.owner != theNode {
			s.migratingTo = nobody
			requests = append(requests, []string{"CLUSTER", "SETSLOT", itoa(modelSlots[i]), "STABLE"})
		}
	}
	return requests
}

// isSameInAllReleases reports whether all releases behave alike from here on.
func (m *busModel) isSameInAllReleases() bool {
	for _, n := range m.nodes {
		if n.known && m.hasQuorum(&n) { // since the cluster has shrunk: releases notice that at different times
			return false
		}
		for by, reported := range n.reports {
			if reported && !n.failed && !m.hasSlots(by) { // Valkey drops the report
				return false
			}
		}
	}
	for _, s := range m.slots {
		other := max(s.migratingTo, s.importingFrom)
		if !m.isPrimary(other) || m.nodes[other].rival || s.importingFrom != nobody && s.owner != other {
			return false // Valkey's open slots follow the shard and the claims of the other side
		}
	}
	return m.inMajority()
}

// drawPeer returns a puppet that the node knows.
func (m *busModel) drawPeer(r *rand.Rand) int {
	for {
		if n := firstPeer + r.IntN(modelNodes-firstPeer); m.nodes[n].known {
			return n
		}
	}
}

// drawEpoch returns an epoch that differs by at most one from one that the node knows.
func (m *busModel) drawEpoch(r *rand.Rand) uint64 {
	near := [...]uint64{m.current, m.nodes[theNode].epoch, m.nodes[m.drawPeer(r)].epoch}[r.IntN(3)]
	return max(near+uint64(r.IntN(3)), 1) - 1
}

// drawMore adds up to three slots that are not importing.
func (m *busModel) drawMore(r *rand.Rand, slots slotSet) slotSet {
	for range r.IntN(4) {
		if i := r.IntN(len(slots)); m.slots[i].importingFrom == nobody {
			slots[i] = true
		}
	}
	return slots
}

// frameEvent makes the event for a frame. Call it before the model changes.
func (m *busModel) frameEvent(from int, frameType bus.Type, h header, about string, fill func(*bus.Frame)) *modelEvent {
	return &modelEvent{
		text: fmt.Sprintf("%s sends %s%s %s", m.nodes[from].name, frameType, about, m.describe(h)),
		from: from, frameType: frameType,
		frame: func(f *bus.Frame) { m.write(h, f); fill(f) },
	}
}

func (m *busModel) ping(from int, h header) *modelEvent {
	h.current = max(h.current, h.epoch)
	e := m.frameEvent(from, bus.Ping, h, "", func(*bus.Frame) {})
	e.toSender = m.learnPing(from, h)
	return e
}

// drawClaim draws a PING with more slots and any epoch. A replica repeats a possible earlier claim of its primary.
func (m *busModel) drawClaim(r *rand.Rand) *modelEvent {
	from := m.drawPeer(r)
	h := m.headerOf(from)
	if h.slots = m.drawMore(r, h.slots); m.isPrimary(from) {
		h.epoch = m.drawEpoch(r)
	}
	h.current = m.drawEpoch(r)
	return m.ping(from, h)
}

// drawRole lets a replica take over, or a node without slots follow another primary.
func (m *busModel) drawRole(r *rand.Rand) *modelEvent {
	from, to := m.drawPeer(r), m.drawPeer(r)
	if h := m.headerOf(from); from == to && h.primary != nobody {
		m.nodes[from].rival, m.nodes[h.primary].rival = true, true
		h.primary, h.epoch = nobody, m.current+1
		return m.ping(from, h)
	}
	if from == to || !m.isPrimary(to) || m.hasSlots(from) || m.hasReplicas(from) {
		return nil
	}
	if m.isPrimary(from) && m.nodes[from].rival { // Valkey may take that for a late frame from before the takeover
		return nil
	}
	h := m.headerOf(to)
	h.primary = to
	return m.ping(from, h)
}

func (m *busModel) drawUpdate(r *rand.Rand) *modelEvent {
	from, about := m.drawPeer(r), m.drawPeer(r)
	slots, epoch := m.drawMore(r, m.slotsOf(about)), m.drawEpoch(r)
	if from == about || !m.isPrimary(about) {
		return nil
	}
	h := m.headerOf(from)
	h.current = max(h.current, epoch)
	e := m.frameEvent(from, bus.Update, h, " ("+updateText(m.nodes[about].name, slots, epoch)+")", func(f *bus.Frame) {
		f.About, f.Claim = m.nodes[about].id, bus.Claim{ConfigEpoch: epoch, Slots: slots.ranges()}
	})
	if m.learnEpochs(from, h); epoch > m.nodes[about].epoch { // CLAIM-5
		m.nodes[about].epoch = epoch
		m.learnClaim(about, slots, epoch)
	}
	return e
}

// drawGossip draws a PING with gossip about a node. The address is wrong wherever the node must ignore it.
func (m *busModel) drawGossip(r *rand.Rand) *modelEvent {
	from, about := m.drawPeer(r), m.drawPeer(r)
	if from == about || m.isPrimary(from) && !m.hasSlots(from) {
		return nil
	}
	n, state := &m.nodes[about], r.IntN(3)
	g := bus.Gossip{ID: n.id, IP: "127.0.0.1", Port: uint16(n.port), BusPort: uint16(n.port),
		Flags: [...]bus.Flags{0, bus.FlagPFail, bus.FlagFail}[state]}
	failing := g.Flags != 0
	if failing || !n.failed && !n.suspected {
		g.Port = uint16(1 + r.IntN(9))
	}
	if g.Flags |= bus.FlagPrimary; !m.isPrimary(about) {
		g.Flags ^= bus.FlagPrimary | bus.FlagReplica
	}
	h := m.headerOf(from)
	text := fmt.Sprintf(" (%s is %s, at port %d)", n.name, [...]string{"well", "fail?", "fail"}[state], g.Port)
	e := m.frameEvent(from, bus.Ping, h, text, func(f *bus.Frame) { f.Gossip = []bus.Gossip{g} })
	if e.toSender = m.learnPing(from, h); m.learnReport(from, about, failing) {
		e.toAll = []string{"fail: " + n.name}
	}
	return e
}

func (m *busModel) drawVoteRequest(r *rand.Rand) *modelEvent {
	from, forced := m.drawPeer(r), r.IntN(3) == 0
	h := m.headerOf(from)
	if h.current = max(m.current+uint64(r.IntN(4)+1)/2, h.epoch+1); r.IntN(6) == 0 {
		h.current = max(m.current-1, h.epoch)
	}
	if r.IntN(3) == 0 {
		h.slots = m.drawMore(r, h.slots)
	}
	e := m.frameEvent(from, bus.VoteRequest, h, map[bool]string{true: " (forced)"}[forced], func(f *bus.Frame) {
		if forced {
			f.Message |= bus.MessageForce
		}
	})
	if m.learnEpochs(from, h); !m.wouldVote(from, h, forced) {
		return e
	}
	if m.nodes[h.primary].votedFor {
		return nil
	}
	m.nodes[h.primary].votedFor, m.lastVote = true, m.current
	e.toSender = []string{fmt.Sprintf("auth-ack in epoch %d", m.current)}
	return e
}

// drawFailure draws a FAIL, or sometimes CLUSTER FORGET of a failed node.
func (m *busModel) drawFailure(r *rand.Rand) *modelEvent {
	from, about := m.drawPeer(r), m.drawPeer(r)
	n := &m.nodes[about]
	switch {
	case from == about || r.IntN(3) > 0:
		return nil
	case n.failed && !m.hasReplicas(about) && r.IntN(2) == 0:
		return m.forget(about)
	}
	h := m.headerOf(from)
	e := m.frameEvent(from, bus.Fail, h, " (about "+n.name+")", func(f *bus.Frame) { f.About = n.id })
	m.learnEpochs(from, h)
	n.failed, n.suspected = true, false
	return e
}

func (m *busModel) forget(n int) *modelEvent {
	m.nodes[n].known = false
	for i := range m.nodes {
		m.nodes[i].reports[n], m.nodes[n].reports[i] = false, false
	}
	for i := range m.slots {
		for _, node := range []*int{&m.slots[i].owner, &m.slots[i].migratingTo, &m.slots[i].importingFrom} {
			if *node == n {
				*node = nobody
			}
		}
	}
	return m.adminEvent(replyOK, n, "CLUSTER", "FORGET")
}

// adminEvent returns the event for a request. It appends the id of n, unless n is nobody.
func (m *busModel) adminEvent(reply string, n int, words ...string) *modelEvent {
	e := &modelEvent{text: commandText(words), request: words, reply: reply}
	if n != nobody {
		e.text, e.request = e.text+" with the id of "+m.nodes[n].name, append(slices.Clip(words), m.nodes[n].id)
	}
	return e
}

// drawOpening draws a SETSLOT MIGRATING, IMPORTING or STABLE.
func (m *busModel) drawOpening(r *rand.Rand) *modelEvent {
	i, other := r.IntN(len(m.slots)), m.drawPeer(r)
	s, reply := &m.slots[i], replyOK
	action := "IMPORTING"
	if mistaken := r.IntN(5) == 0; (s.owner == theNode) != mistaken {
		action = "MIGRATING"
	}
	switch {
	case s.isOpen():
		action, other, s.migratingTo, s.importingFrom = "STABLE", nobody, nobody, nobody
	case (action == "MIGRATING") != (s.owner == theNode) || !m.isPrimary(other):
		reply = replyError
	case action == "MIGRATING":
		s.migratingTo = other
	case s.owner == nobody:
		return nil
	default:
		other, s.importingFrom = s.owner, s.owner
	}
	return m.adminEvent(reply, other, "CLUSTER", "SETSLOT", itoa(modelSlots[i]), action)
}

// drawAssignment draws an ADDSLOTS, DELSLOTS or SETSLOT NODE.
func (m *busModel) drawAssignment(r *rand.Rand) *modelEvent {
	i, to := r.IntN(len(m.slots)), [...]int{theNode, m.drawPeer(r)}[r.IntN(2)]
	s, slot := &m.slots[i], itoa(modelSlots[i])
	switch {
	case s.owner == nobody:
		s.owner = theNode
		return m.adminEvent(replyOK, nobody, "CLUSTER", "ADDSLOTS", slot)
	case r.IntN(8) == 0:
		return m.adminEvent(replyError, nobody, "CLUSTER", "ADDSLOTS", slot)
	case r.IntN(8) == 0 && !s.hasKey && !s.isOpen():
		s.owner = nobody
		return m.adminEvent(replyOK, nobody, "CLUSTER", "DELSLOTS", slot)
	case !m.isPrimary(to) || s.hasKey && to != theNode:
		return m.adminEvent(replyError, to, "CLUSTER", "SETSLOT", slot, "NODE")
	}
	if s.owner = to; !s.hasKey {
		s.migratingTo = nobody
	}
	if to == theNode && s.importingFrom != nobody {
		s.importingFrom = nobody
		m.bump()
	}
	return m.adminEvent(replyOK, to, "CLUSTER", "SETSLOT", slot, "NODE")
}

// drawKey creates or deletes the key of a slot.
func (m *busModel) drawKey(r *rand.Rand) *modelEvent {
	i := r.IntN(len(m.slots))
	s, key := &m.slots[i], modelKeys()[i]
	switch {
	case s.owner != theNode && r.IntN(4) > 0:
		return nil
	case s.owner != theNode || !m.isUp() || !s.hasKey && s.isOpen():
		return m.adminEvent(replyError, nobody, "SET", key, "x")
	case s.hasKey && r.IntN(4) == 0:
		s.hasKey = false
		return m.adminEvent("1", nobody, "DEL", key)
	}
	s.hasKey = true
	return m.adminEvent(replyOK, nobody, "SET", key, "x")
}

func (m *busModel) drawBump(r *rand.Rand) *modelEvent {
	if r.IntN(3) > 0 {
		return nil
	}
	word := "STILL"
	if m.bump() {
		word = "BUMPED"
	}
	return m.adminEvent(fmt.Sprintf("%s %d", word, m.nodes[theNode].epoch), nobody, "CLUSTER", "BUMPEPOCH")
}
