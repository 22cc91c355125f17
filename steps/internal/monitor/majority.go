package monitor

import (
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// This file has the two rules that need a majority of the primaries with slots: takeovers, and declaring a failure.

// A node forgets a failure report after reportTimeouts node timeouts. A frame may take effect up to lagTimeouts after
// it was recorded.
const (
	reportTimeouts = 2
	lagTimeouts    = 2
)

// link is the way from one node to another.
type link struct{ from, to string }

// role is what a node has told another about itself, from a time on.
type role struct {
	since    time.Time
	hasSlots bool
	follows  string
}

// report is a time in which a primary has kept telling a node that it suspects a third.
type report struct {
	from     string
	hasSlots bool
	began    time.Time
	ends     time.Time // when it expires or was withdrawn
}

// subject is a node that gets reports, and the one that they are about.
type subject struct{ to, about string }

// noteRole follows what the sender of a delivered frame says about itself.
func (h *History) noteRole(seen bus.Seen, hasSlots bool) {
	l, now := link{seen.From, seen.To}, role{seen.At, hasSlots, h.names[seen.Frame.Primary]}
	told := h.roles[l]
	if n := len(told); n == 0 || told[n-1].hasSlots != now.hasSlots || told[n-1].follows != now.follows {
		h.roles[l] = append(told, now)
	}
}

// noteReports follows the gossip in a delivered frame of a primary.
func (h *History) noteReports(seen bus.Seen, hasSlots bool) {
	if seen.Frame.Flags&bus.FlagPrimary == 0 {
		return
	}
	for _, g := range seen.Frame.Gossip {
		s := subject{seen.To, h.names[g.ID]}
		standing := slices.IndexFunc(h.reports[s],
			func(r report) bool { return r.from == seen.From && r.hasSlots == hasSlots && r.ends.After(seen.At) })
		suspects, expires := g.Flags&(bus.FlagPFail|bus.FlagFail) != 0, seen.At.Add(reportTimeouts*h.nodeTimeout)
		switch {
		case standing >= 0 && suspects:
			h.reports[s][standing].ends = expires
		case standing >= 0:
			h.reports[s][standing].ends = seen.At
		case suspects:
			h.reports[s] = append(h.reports[s], report{seen.From, hasSlots, seen.At, expires})
		}
	}
}

// settledAt returns the time up to which a node has certainly read its frames at a later one.
func (h *History) settledAt(node string, at time.Time) time.Time {
	lag := lagTimeouts * h.nodeTimeout
	for _, resumed := range h.resumes[node] {
		if !resumed.After(at) && at.Sub(resumed) < lag+reportTimeouts*h.nodeTimeout {
			return time.Time{} // all frames of its pause arrive at once
		}
	}
	return at.Add(-lag)
}

// roleAt returns what a node had last told another at a time.
func (h *History) roleAt(l link, at time.Time) (last role, isKnown bool) {
	for _, r := range h.roles[l] {
		if !r.since.After(at) {
			last, isKnown = r, true
		}
	}
	return last, isKnown
}

// majority is the least number of primaries that a node may take for a majority at a time. It counts a primary less
// while it has heard of a demotion, and perhaps not yet of the promotion.
func (h *History) majority(node string, at time.Time) int {
	size, settled := h.primaries, h.settledAt(node, at)
	for former := range h.owners {
		demoted, isKnown := h.roleAt(link{former, node}, at)
		if !isKnown || demoted.hasSlots || h.owners[former].After(demoted.since) {
			continue
		}
		successor, _ := h.roleAt(link{demoted.follows, node}, settled)
		if demoted.follows != node && !successor.hasSlots {
			size--
		}
	}
	return size/2 + 1
}

func (h *History) claimWithoutVotes() *Breach {
	for _, e := range h.elections() {
		claims := h.where(claim, func(c frame) bool { return c.from == e.from && c.epoch == e.epoch })
		if len(claims) == 0 || slices.Contains(h.newcomers, e.from) {
			continue
		}
		votes, needed := h.arrived(vote, e.from, claims[0].at), h.majority(e.from, claims[0].at)
		voters := senders(votes, func(v frame) bool { return v.epoch >= e.epoch })
		if len(voters) >= needed {
			continue
		}
		b := breach(e.from, "claimed slots with the epoch %d of its election, after the votes of only %v", e.epoch,
			voters)
		late := senders(votes, func(v frame) bool { return v.epoch < e.epoch && e.at.Sub(v.at) < 2*h.nodeTimeout })
		if len(voters)+len(late) >= needed {
			b.Text += fmt.Sprintf(", and late votes of %v for an earlier one", late)
			b.Facts = append(b.Facts, FactLateVotes)
		}
		return b
	}
	return nil
}

// A primary waits for startDelay before it serves, which has passed at most starting after its restart has begun.
const (
	startDelay = 2 * time.Second
	starting   = 5 * time.Second
)

func (h *History) failWithoutReports() *Breach {
	for _, f := range h.where(fail, func(f frame) bool { return f.about != "" }) {
		needed, settled := h.majority(f.from, f.at), h.settledAt(f.from, f.at)
		reporters := h.reporters(f, func(r report) bool { return r.hasSlots && r.ends.After(settled) })
		if len(reporters) >= needed || slices.Contains(h.newcomers, f.from) {
			continue
		}
		b := breach(f.from, "declared %s failed, which of the primaries with slots only %v suspected", f.about, reporters)
		b.IsTimed = len(h.reporters(f, func(r report) bool { return r.hasSlots })) >= needed
		if len(h.reporters(f, func(r report) bool { return r.ends.After(settled) })) >= needed {
			b.Facts = append(b.Facts, FactSlotlessReports)
		}
		since := f.at.Sub(h.restarts[f.from])
		if f.hasSlots && h.nodeTimeout <= startDelay && since > 0 && since < starting {
			b.Text += ", just after its start"
			b.Facts = append(b.Facts, FactJustStarted)
		}
		return b
	}
	return nil
}

// reporters returns the primaries whose reports before a FAIL count. Its sender has one too, if it is a primary.
func (h *History) reporters(f frame, counts func(report) bool) (names []string) {
	reports := h.reports[subject{f.from, f.about}]
	if f.isPrimary {
		reports = append(slices.Clip(reports), report{f.from, f.hasSlots, f.at, f.at})
	}
	for _, r := range reports {
		if !r.began.After(f.at) && counts(r) && !slices.Contains(names, r.from) {
			names = append(names, r.from)
		}
	}
	return names
}
