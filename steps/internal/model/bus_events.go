package model

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// Random events for Bus. They leave out situations in which releases differ, which have scenarios of their own.

// Event is a frame of a puppet or a request of an administrator, with what it causes.
type Event struct {
	Text string

	From      int // nobody for a request
	FrameType bus.Type
	Frame     func(*bus.Frame)

	Request []string
	Reply   string // as ReplyText writes it

	Then [][]string // requests that follow at once

	ToSender, ToAll []string // frames that the node sends because of it
}

// eventMakers change the model and return the event, or nil if the drawn event is impossible.
var eventMakers = []func(*Bus, *rand.Rand) *Event{
	(*Bus).drawClaim, (*Bus).drawClaim, (*Bus).drawRole, (*Bus).drawUpdate,
	(*Bus).drawGossip, (*Bus).drawGossip, (*Bus).drawVoteRequest, (*Bus).drawVoteRequest,
	(*Bus).drawFailure, (*Bus).drawOpening, (*Bus).drawAssignment, (*Bus).drawKey,
	(*Bus).drawKey, (*Bus).drawAssignment, (*Bus).drawOpening, (*Bus).drawBump,
}

// Next draws an event and applies it.
func (m *Bus) Next(r *rand.Rand) *Event {
	for {
		after := *m
		if e := eventMakers[r.IntN(len(eventMakers))](&after, r); e != nil && after.isSameInAllReleases() {
			*m = after
			e.Then = m.closeLost()
			return e
		}
	}
}

// closeLost closes migrating slots that the node has lost, which only Valkey does by itself.
func (m *Bus) closeLost() (requests [][]string) {
	for i := range m.Slots {
		if s := &m.Slots[i]; s.migratingTo != Nobody && s.Owner != TheNode {
			s.migratingTo = Nobody
			requests = append(requests, []string{"CLUSTER", "SETSLOT", strconv.Itoa(Slots[i]), "STABLE"})
		}
	}
	return requests
}

// isSameInAllReleases reports whether all releases behave alike from here on.
func (m *Bus) isSameInAllReleases() bool {
	for _, n := range m.Nodes {
		if n.Known && m.hasQuorum(&n) { // since the cluster has shrunk: releases notice that at different times
			return false
		}
		for by, reported := range n.reports {
			if reported && !n.Failed && !m.hasSlots(by) { // Valkey drops the report
				return false
			}
		}
	}
	for _, s := range m.Slots {
		other := max(s.migratingTo, s.importingFrom)
		if !m.IsPrimary(other) || m.Nodes[other].rival || s.importingFrom != Nobody && s.Owner != other {
			return false // Valkey's open slots follow the shard and the claims of the other side
		}
	}
	return m.inMajority()
}

// drawPeer returns a puppet that the node knows.
func (m *Bus) drawPeer(r *rand.Rand) int {
	for {
		if n := FirstPeer + r.IntN(MaxNodes-FirstPeer); m.Nodes[n].Known {
			return n
		}
	}
}

// drawEpoch returns an epoch that differs by at most one from one that the node knows.
func (m *Bus) drawEpoch(r *rand.Rand) uint64 {
	near := [...]uint64{m.Current, m.Nodes[TheNode].Epoch, m.Nodes[m.drawPeer(r)].Epoch}[r.IntN(3)]
	return max(near+uint64(r.IntN(3)), 1) - 1
}

// drawMore adds up to three slots that are not importing.
func (m *Bus) drawMore(r *rand.Rand, slots SlotSet) SlotSet {
	for range r.IntN(4) {
		if i := r.IntN(len(slots)); m.Slots[i].importingFrom == Nobody {
			slots[i] = true
		}
	}
	return slots
}

// frameEvent makes the event for a frame. Call it before the model changes.
func (m *Bus) frameEvent(from int, frameType bus.Type, h Header, about string, fill func(*bus.Frame)) *Event {
	return &Event{
		Text: fmt.Sprintf("%s sends %s%s %s", m.Nodes[from].Name, frameType, about, m.Describe(h)),
		From: from, FrameType: frameType,
		Frame: func(f *bus.Frame) { m.Write(h, f); fill(f) },
	}
}

func (m *Bus) ping(from int, h Header) *Event {
	h.Current = max(h.Current, h.Epoch)
	e := m.frameEvent(from, bus.Ping, h, "", func(*bus.Frame) {})
	e.ToSender = m.learnPing(from, h)
	return e
}

// drawClaim draws a PING with more slots and any epoch. A replica repeats a possible earlier claim of its primary.
func (m *Bus) drawClaim(r *rand.Rand) *Event {
	from := m.drawPeer(r)
	h := m.HeaderOf(from)
	h.Slots = m.drawMore(r, h.Slots)
	if m.IsPrimary(from) {
		h.Epoch = m.drawEpoch(r)
	}
	h.Current = m.drawEpoch(r)
	return m.ping(from, h)
}

// drawRole lets a replica take over, or a node without slots follow another primary.
func (m *Bus) drawRole(r *rand.Rand) *Event {
	from, to := m.drawPeer(r), m.drawPeer(r)
	if h := m.HeaderOf(from); from == to && h.Primary != Nobody {
		m.Nodes[from].rival, m.Nodes[h.Primary].rival = true, true
		h.Primary, h.Epoch = Nobody, m.Current+1
		return m.ping(from, h)
	}
	if from == to || !m.IsPrimary(to) || m.hasSlots(from) || m.hasReplicas(from) {
		return nil
	}
	if m.IsPrimary(from) && m.Nodes[from].rival { // Valkey may take that for a late frame from before the takeover
		return nil
	}
	h := m.HeaderOf(to)
	h.Primary = to
	return m.ping(from, h)
}

func (m *Bus) drawUpdate(r *rand.Rand) *Event {
	from, about := m.drawPeer(r), m.drawPeer(r)
	slots, epoch := m.drawMore(r, m.slotsOf(about)), m.drawEpoch(r)
	if from == about || !m.IsPrimary(about) {
		return nil
	}
	h := m.HeaderOf(from)
	h.Current = max(h.Current, epoch)
	e := m.frameEvent(from, bus.Update, h, " ("+UpdateText(m.Nodes[about].Name, slots, epoch)+")", func(f *bus.Frame) {
		f.About, f.Claim = m.Nodes[about].ID, bus.Claim{ConfigEpoch: epoch, Slots: slots.Ranges()}
	})
	m.learnEpochs(from, h)
	if epoch > m.Nodes[about].Epoch { // CLAIM-5
		m.Nodes[about].Epoch = epoch
		m.learnClaim(about, slots, epoch)
	}
	return e
}

// drawGossip draws a PING with gossip about a node. The address is wrong wherever the node must ignore it.
func (m *Bus) drawGossip(r *rand.Rand) *Event {
	from, about := m.drawPeer(r), m.drawPeer(r)
	if from == about || m.IsPrimary(from) && !m.hasSlots(from) {
		return nil
	}
	n, state := &m.Nodes[about], r.IntN(3)
	g := bus.Gossip{ID: n.ID, IP: "127.0.0.1", Port: uint16(n.Port), BusPort: uint16(n.Port),
		Flags: [...]bus.Flags{0, bus.FlagPFail, bus.FlagFail}[state]}
	failing := g.Flags != 0
	if failing || !n.Failed && !n.Suspected {
		g.Port = uint16(1 + r.IntN(9))
	}
	g.Flags |= bus.FlagPrimary
	if !m.IsPrimary(about) {
		g.Flags ^= bus.FlagPrimary | bus.FlagReplica
	}
	h := m.HeaderOf(from)
	text := fmt.Sprintf(" (%s is %s, at port %d)", n.Name, [...]string{"well", "fail?", "fail"}[state], g.Port)
	e := m.frameEvent(from, bus.Ping, h, text, func(f *bus.Frame) { f.Gossip = []bus.Gossip{g} })
	e.ToSender = m.learnPing(from, h)
	if m.learnReport(from, about, failing) {
		e.ToAll = []string{"fail: " + n.Name}
	}
	return e
}

func (m *Bus) drawVoteRequest(r *rand.Rand) *Event {
	from, forced := m.drawPeer(r), r.IntN(3) == 0
	h := m.HeaderOf(from)
	h.Current = max(m.Current+uint64(r.IntN(4)+1)/2, h.Epoch+1)
	if r.IntN(6) == 0 {
		h.Current = max(m.Current-1, h.Epoch)
	}
	if r.IntN(3) == 0 {
		h.Slots = m.drawMore(r, h.Slots)
	}
	remark := ""
	if forced {
		remark = " (forced)"
	}
	e := m.frameEvent(from, bus.VoteRequest, h, remark, func(f *bus.Frame) {
		if forced {
			f.Message |= bus.MessageForce
		}
	})
	m.learnEpochs(from, h)
	if !m.wouldVote(from, h, forced) {
		return e
	}
	if m.Nodes[h.Primary].votedFor {
		return nil
	}
	m.Nodes[h.Primary].votedFor, m.lastVote = true, m.Current
	e.ToSender = []string{fmt.Sprintf("auth-ack in epoch %d", m.Current)}
	return e
}

// drawFailure draws a FAIL, or sometimes CLUSTER FORGET of a failed node.
func (m *Bus) drawFailure(r *rand.Rand) *Event {
	from, about := m.drawPeer(r), m.drawPeer(r)
	n := &m.Nodes[about]
	switch {
	case from == about || r.IntN(3) > 0:
		return nil
	case n.Failed && !m.hasReplicas(about) && r.IntN(2) == 0:
		return m.forget(about)
	}
	h := m.HeaderOf(from)
	e := m.frameEvent(from, bus.Fail, h, " (about "+n.Name+")", func(f *bus.Frame) { f.About = n.ID })
	m.learnEpochs(from, h)
	n.Failed, n.Suspected = true, false
	return e
}

func (m *Bus) forget(n int) *Event {
	m.Nodes[n].Known = false
	for i := range m.Nodes {
		m.Nodes[i].reports[n], m.Nodes[n].reports[i] = false, false
	}
	for i := range m.Slots {
		for _, node := range []*int{&m.Slots[i].Owner, &m.Slots[i].migratingTo, &m.Slots[i].importingFrom} {
			if *node == n {
				*node = Nobody
			}
		}
	}
	return m.adminEvent(ReplyOK, n, "CLUSTER", "FORGET")
}

// adminEvent returns the event for a request. It appends the id of n, unless n is nobody.
func (m *Bus) adminEvent(reply string, n int, words ...string) *Event {
	e := &Event{Text: show.Command(words), Request: words, Reply: reply}
	if n != Nobody {
		e.Text, e.Request = e.Text+" with the id of "+m.Nodes[n].Name, append(slices.Clip(words), m.Nodes[n].ID)
	}
	return e
}

// drawOpening draws a SETSLOT MIGRATING, IMPORTING or STABLE.
func (m *Bus) drawOpening(r *rand.Rand) *Event {
	i, other := r.IntN(len(m.Slots)), m.drawPeer(r)
	s, reply := &m.Slots[i], ReplyOK
	action := "IMPORTING"
	if mistaken := r.IntN(5) == 0; (s.Owner == TheNode) != mistaken {
		action = "MIGRATING"
	}
	switch {
	case s.isOpen():
		action, other, s.migratingTo, s.importingFrom = "STABLE", Nobody, Nobody, Nobody
	case (action == "MIGRATING") != (s.Owner == TheNode) || !m.IsPrimary(other):
		reply = replyError
	case action == "MIGRATING":
		s.migratingTo = other
	case s.Owner == Nobody:
		return nil
	default:
		other, s.importingFrom = s.Owner, s.Owner
	}
	return m.adminEvent(reply, other, "CLUSTER", "SETSLOT", strconv.Itoa(Slots[i]), action)
}

// drawAssignment draws an ADDSLOTS, DELSLOTS or SETSLOT NODE.
func (m *Bus) drawAssignment(r *rand.Rand) *Event {
	i, to := r.IntN(len(m.Slots)), [...]int{TheNode, m.drawPeer(r)}[r.IntN(2)]
	s, slot := &m.Slots[i], strconv.Itoa(Slots[i])
	switch {
	case s.Owner == Nobody:
		s.Owner = TheNode
		return m.adminEvent(ReplyOK, Nobody, "CLUSTER", "ADDSLOTS", slot)
	case r.IntN(8) == 0:
		return m.adminEvent(replyError, Nobody, "CLUSTER", "ADDSLOTS", slot)
	case r.IntN(8) == 0 && !s.HasKey && !s.isOpen():
		s.Owner = Nobody
		return m.adminEvent(ReplyOK, Nobody, "CLUSTER", "DELSLOTS", slot)
	case !m.IsPrimary(to) || s.HasKey && to != TheNode:
		return m.adminEvent(replyError, to, "CLUSTER", "SETSLOT", slot, "NODE")
	}
	s.Owner = to
	if !s.HasKey {
		s.migratingTo = Nobody
	}
	if to == TheNode && s.importingFrom != Nobody {
		s.importingFrom = Nobody
		m.bump()
	}
	return m.adminEvent(ReplyOK, to, "CLUSTER", "SETSLOT", slot, "NODE")
}

// drawKey creates or deletes the key of a slot.
func (m *Bus) drawKey(r *rand.Rand) *Event {
	i := r.IntN(len(m.Slots))
	s, key := &m.Slots[i], Keys[i]
	switch {
	case s.Owner != TheNode && r.IntN(4) > 0:
		return nil
	case s.Owner != TheNode || !m.IsUp() || !s.HasKey && s.isOpen():
		return m.adminEvent(replyError, Nobody, "SET", key, "x")
	case s.HasKey && r.IntN(4) == 0:
		s.HasKey = false
		return m.adminEvent("1", Nobody, "DEL", key)
	}
	s.HasKey = true
	return m.adminEvent(ReplyOK, Nobody, "SET", key, "x")
}

func (m *Bus) drawBump(r *rand.Rand) *Event {
	if r.IntN(3) > 0 {
		return nil
	}
	word := "STILL"
	if m.bump() {
		word = "BUMPED"
	}
	return m.adminEvent(fmt.Sprintf("%s %d", word, m.Nodes[TheNode].Epoch), Nobody, "CLUSTER", "BUMPEPOCH")
}
