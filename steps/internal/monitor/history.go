// Package monitor judges the frames that pass between the nodes of a cluster. It is pure.
//
//	history.go    what is kept of the frames
//	rules.go      requirements of the form "this frame needs that earlier one"
//	majority.go   the votes and failure reports that a decision needs
//	failover.go   the time and the elections that a failover may take
//
// A frame is recorded before it is forwarded, so its effects are recorded after it. Frames that one node sends on
// different links may be recorded in any order.
package monitor

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// History keeps the frames that say something new. It begins in a healthy cluster.
type History struct {
	nodeTimeout time.Duration
	names       map[string]string // by id
	primaries   int               // with slots, when it began
	newcomers   []string          // nodes that have got a new id since

	latest   time.Time // of any frame
	frames   []frame
	said     map[statement]bool
	reigns   map[string]map[uint64]*reign // of each node, by its config epoch as a primary
	restarts map[string]time.Time
	resumes  map[string][]time.Time
	lastSent map[string]time.Time
	owners   map[string]time.Time // when each node was first seen with slots
	roles    map[link][]role
	reports  map[subject][]report
}

// frame is a frame, or one entry of its gossip.
type frame struct {
	statement
	at time.Time
}

// statement is what a frame says.
type statement struct {
	kind      kind
	from, to  string
	about     string // the failed node, or the primary that a candidate would replace
	epoch     uint64 // the current epoch of a request or vote, the config epoch of a claim
	isPrimary bool   // the sender is
	hasSlots  bool   // the sender is a primary with slots
	forced    bool
	dropped   bool
}

type kind int

const (
	request kind = iota // for votes
	vote
	fail    // FAIL
	rumour  // gossip that a node has failed
	update  // a newer claim of another node
	mfstart // a replica asks its primary to pause
	paused  // a primary says that it has paused
	claim   // a primary announces slots with a config epoch
	hearsay // a replica announces the config epoch of its primary
)

// reign is the time in which a primary announces one config epoch.
type reign struct {
	began       time.Time
	latestEpoch uint64 // the greatest current epoch that it has announced
}

// New starts the history of a cluster. names has its nodes by id.
func New(names map[string]string, primaries int, nodeTimeout time.Duration) *History {
	return &History{nodeTimeout: nodeTimeout, names: names, primaries: primaries, said: map[statement]bool{},
		reigns: map[string]map[uint64]*reign{}, restarts: map[string]time.Time{}, lastSent: map[string]time.Time{},
		resumes: map[string][]time.Time{}, owners: map[string]time.Time{}, roles: map[link][]role{},
		reports: map[subject][]report{}}
}

// Restarted records that a node starts again.
func (h *History) Restarted(name string, at time.Time) { h.restarts[name] = at }

// Resumed records that a paused node goes on.
func (h *History) Resumed(name string, at time.Time) { h.resumes[name] = append(h.resumes[name], at) }

// HasSlots records that a node is a primary with slots.
func (h *History) HasSlots(name string, at time.Time) {
	if _, isKnown := h.owners[name]; !isKnown {
		h.owners[name] = at
	}
}

// Add records a frame.
func (h *History) Add(seen bus.Seen) {
	f := seen.Frame
	if f.IsLight() || seen.From == "" {
		return
	}
	h.latest, h.lastSent[seen.From] = seen.At, seen.At
	s := statement{from: seen.From, to: seen.To, dropped: seen.Dropped, isPrimary: f.Flags&bus.FlagPrimary != 0,
		hasSlots: f.Flags&bus.FlagPrimary != 0 && len(f.Slots) > 0}
	if h.names[f.Sender] != seen.From { // it was reset, and may know too few nodes to count a majority
		// Whoever meets it at its address declares its former id failed, without a majority.
		maps.DeleteFunc(h.names, func(_, name string) bool { return name == seen.From })
		h.names[f.Sender] = seen.From
		h.restarts[seen.From] = seen.At
		h.newcomers = append(h.newcomers, seen.From)
		delete(h.reigns, seen.From)
	}
	if !seen.Dropped {
		h.noteRole(seen, s.hasSlots)
		h.noteReports(seen, s.hasSlots)
	}
	add := func(k kind, about string, epoch uint64) {
		s.kind, s.about, s.epoch = k, h.names[about], epoch
		if slices.Contains([]kind{rumour, paused, claim, hearsay}, k) && h.said[s] { // these repeat
			return
		}
		h.said[s], h.frames = true, append(h.frames, frame{s, seen.At})
	}
	switch f.Type {
	case bus.VoteRequest:
		s.forced = f.Message&bus.MessageForce != 0
		add(request, f.Primary, f.CurrentEpoch)
	case bus.Vote:
		add(vote, "", f.CurrentEpoch)
	case bus.Fail:
		add(fail, f.About, 0)
	case bus.Update:
		add(update, f.About, f.Claim.ConfigEpoch)
	case bus.ManualFailover:
		add(mfstart, "", 0)
	}
	s.forced = false
	for _, g := range f.Gossip {
		if g.Flags&bus.FlagFail != 0 {
			add(rumour, g.ID, 0)
		}
	}
	if f.Primary != "" {
		add(hearsay, f.Primary, f.ConfigEpoch)
	}
	if s.hasSlots {
		h.HasSlots(seen.From, seen.At)
		add(claim, "", f.ConfigEpoch)
		// The first frames of a replica that has taken over may have the flag too: its manual failover has not ended.
		if r := h.noteReign(seen); f.Message&bus.MessagePaused != 0 && seen.At.Sub(r.began) > h.nodeTimeout {
			add(paused, "", 0)
		}
	}
}

func (h *History) noteReign(seen bus.Seen) *reign {
	if h.reigns[seen.From] == nil {
		h.reigns[seen.From] = map[uint64]*reign{}
	}
	reigns, f := h.reigns[seen.From], seen.Frame
	r := cmp.Or(reigns[f.ConfigEpoch], &reign{began: seen.At})
	reigns[f.ConfigEpoch], r.latestEpoch = r, max(r.latestEpoch, f.CurrentEpoch)
	return r
}

// where returns the frames of a kind for which wanted holds, in their order.
func (h *History) where(k kind, wanted func(frame) bool) (found []frame) {
	for _, f := range h.frames {
		if f.kind == k && wanted(f) {
			found = append(found, f)
		}
	}
	return found
}

// arrived returns the frames of a kind that were on their way to a node at a time.
func (h *History) arrived(k kind, to string, at time.Time) []frame {
	return h.where(k, func(f frame) bool { return f.to == to && !f.dropped && !f.at.After(at) })
}

// senders returns the nodes that have sent those of some frames for which wanted holds.
func senders(frames []frame, wanted func(frame) bool) (names []string) {
	for _, f := range frames {
		if wanted(f) && !slices.Contains(names, f.from) {
			names = append(names, f.from)
		}
	}
	return names
}

func every(frame) bool { return true }
