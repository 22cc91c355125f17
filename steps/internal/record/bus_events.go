package record

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// BusEvents selects the bus frames with new information, since nodes repeat their state many times a second.
type BusEvents struct {
	name    func(id string) string
	senders map[string]*senderState // last state, by sender
	lost    map[frameRoute]bool     // whether the last frame was lost
}

// senderState is what a sender has reported so far.
type senderState struct {
	state string
	about map[string]string // of other nodes, in gossip
}

// frameRoute identifies one type of frame from one node to another.
type frameRoute struct {
	from, to  string
	frameType bus.Type
}

// NewBusEvents makes a selector that names nodes by a function of their id.
func NewBusEvents(name func(id string) string) *BusEvents {
	return &BusEvents{name: name, senders: map[string]*senderState{}, lost: map[frameRoute]bool{}}
}

// Next describes a frame and reports whether to keep it. It keeps a PING or PONG only if the sender's state or gossip
// has changed, or if it is the first one dropped.
func (b *BusEvents) Next(s *bus.Seen) (text string, isNews bool) {
	f, lostBefore := s.Frame, b.lost[frameRoute{s.From, s.To, s.Frame.Type}]
	b.lost[frameRoute{s.From, s.To, f.Type}] = s.Dropped
	if f.IsLight() {
		return "", false
	}
	if f.Type != bus.Ping && f.Type != bus.Pong && f.Type != bus.Meet {
		return b.describe(f), true
	}
	sender := b.senders[s.From]
	if sender == nil {
		sender = &senderState{about: map[string]string{}}
		b.senders[s.From] = sender
	}
	var new []string
	if state := b.state(f); state != sender.state {
		sender.state, new = state, append(new, state)
	}
	new = append(new, b.gossip(sender, f.Gossip)...)
	return strings.Join(new, "; "), len(new) > 0 || f.Type == bus.Meet || s.Dropped && !lostBefore
}

// state describes the sender of a frame by its header.
func (b *BusEvents) state(f *bus.Frame) string {
	text := fmt.Sprintf("epoch %d, config epoch %d, ", f.CurrentEpoch, f.ConfigEpoch)
	if f.Primary != "" {
		text += "replica of " + b.name(f.Primary)
	} else {
		text += slotsText(f.Slots)
	}
	if f.Down {
		text += ", the cluster is down"
	}
	if f.Message&bus.MessagePaused != 0 {
		text += ", its clients wait"
	}
	return text
}

// gossip describes new information about other nodes. A node that was never suspected is not mentioned.
func (b *BusEvents) gossip(sender *senderState, gossip []bus.Gossip) (new []string) {
	for _, g := range gossip {
		what := ""
		switch {
		case g.Flags&bus.FlagFail != 0:
			what = "has failed"
		case g.Flags&bus.FlagPFail != 0:
			what = "may be failing"
		}
		if sender.about[g.ID] == what {
			continue
		}
		sender.about[g.ID] = what
		if what == "" {
			what = "is well"
		}
		new = append(new, b.name(g.ID)+" "+what)
	}
	slices.Sort(new)
	return new
}

// describe describes a frame that is neither ping, pong nor meet.
func (b *BusEvents) describe(f *bus.Frame) string {
	switch f.Type {
	case bus.Fail:
		return b.name(f.About) + " has failed"
	case bus.VoteRequest:
		if f.Message&bus.MessageForce != 0 {
			return fmt.Sprintf("asks for a vote in epoch %d, though its primary is up", f.CurrentEpoch)
		}
		return fmt.Sprintf("asks for a vote in epoch %d", f.CurrentEpoch)
	case bus.Vote:
		return fmt.Sprintf("votes in epoch %d", f.CurrentEpoch)
	case bus.Update:
		return fmt.Sprintf("%s has config epoch %d, %s", b.name(f.About), f.Claim.ConfigEpoch, slotsText(f.Claim.Slots))
	case bus.Publish, bus.PublishShard:
		return fmt.Sprintf("%d bytes to %q", len(f.Payload), f.Channel)
	}
	return ""
}

// slotsText lists up to three ranges of slots, and counts more.
func slotsText(slots []wire.SlotRange) string {
	const few = 3
	if len(slots) == 0 {
		return "no slots"
	}
	count := 0
	var list []string
	for _, r := range slots {
		count += r.To - r.From + 1
		list = append(list, r.String())
	}
	if len(slots) > few {
		return fmt.Sprintf("%d slots in %d ranges", count, len(slots))
	}
	if count == 1 {
		return "slot " + list[0]
	}
	return "slots " + strings.Join(list, " ")
}
