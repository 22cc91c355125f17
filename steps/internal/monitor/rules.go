package monitor

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Breach is a frame that a rule does not allow.
type Breach struct {
	Rule       string
	Node, Text string
}

// rules has the requirements. Each function returns the node that breaks its rule and how, or "".
var rules = []struct {
	text   string
	broken func(*History) (node, how string)
}{
	{"a vote answers a request of its epoch", (*History).voteWithoutRequest},
	{"only a primary with slots votes", (*History).voteWithoutSlots},
	{"a replica asks for votes only if its primary has failed, or by force", (*History).requestWithoutFail},
	{"each election has an epoch of its own", (*History).repeatedEpoch},
	{"a replica takes over only with the votes of a majority", (*History).claimWithoutVotes},
	{"a node is declared failed only if a majority of the primaries with slots suspects it",
		(*History).failWithoutReports},
	{"a primary announces a pause only after its replica has asked for one", (*History).pauseWithoutRequest},
	{"a new config epoch is greater than every epoch that its node has known", (*History).oldEpoch},
}

// IsRule reports whether a text is one of the rules that Breach checks. They hold however slow the machine is.
func IsRule(text string) bool {
	for _, r := range rules {
		if r.text == text {
			return true
		}
	}
	return false
}

// Breach returns the first broken rule, or nil.
func (h *History) Breach() *Breach {
	for _, r := range rules {
		if node, how := r.broken(h); node != "" {
			return &Breach{Rule: r.text, Node: node, Text: "node " + node + " " + how}
		}
	}
	return nil
}

// majority is the least that a node may take for one. It counts a primary less for a moment if it hears of a demotion
// before the promotion.
func (h *History) majority() int { return (h.primaries-1)/2 + 1 }

func (h *History) voteWithoutRequest() (node, how string) {
	for _, v := range h.where(vote, func(v frame) bool { return v.to != "" }) {
		if !slices.ContainsFunc(h.arrived(request, v.from, v.at),
			func(r frame) bool { return r.from == v.to && r.epoch == v.epoch }) {
			return v.from, fmt.Sprintf("voted for %s in epoch %d, in which that had not asked it", v.to, v.epoch)
		}
	}
	return "", ""
}

func (h *History) voteWithoutSlots() (node, how string) {
	for _, v := range h.where(vote, func(v frame) bool { return !v.hasSlots }) {
		return v.from, fmt.Sprintf("voted for %s in epoch %d, and is no primary with slots", v.to, v.epoch)
	}
	return "", ""
}

func (h *History) requestWithoutFail() (node, how string) {
	for _, r := range h.where(request, func(r frame) bool { return !r.forced && r.about != "" }) {
		// Whoever has marked it tells the others, though perhaps on another link and so later.
		isAbout := func(f frame) bool { return f.about == r.about }
		if len(h.where(fail, isAbout))+len(h.where(rumour, isAbout)) == 0 && h.isPast(r) {
			return r.from, fmt.Sprintf("asked for votes in epoch %d, and no node has said that %s has failed", r.epoch,
				r.about)
		}
	}
	return "", ""
}

// isPast reports whether all frames that were sent with f have been recorded.
func (h *History) isPast(f frame) bool { return h.latest.Sub(f.at) > max(h.nodeTimeout, time.Second) }

// joining is how long a manual failover may join an election that has begun, and repeat its request by force. No
// election ends sooner.
const joining = 2 * time.Second

func (h *History) repeatedEpoch() (node, how string) {
	asked := map[statement]time.Time{}
	for _, r := range h.where(request, func(r frame) bool { return r.to != "" }) {
		s := statement{from: r.from, to: r.to, epoch: r.epoch}
		switch first, isRepeated := asked[s]; {
		case !isRepeated:
			asked[s] = r.at
		case r.forced && r.at.Sub(first) < joining, slices.Contains(h.newcomers, r.from):
		default:
			return r.from, fmt.Sprintf("asked %s for its vote twice in epoch %d", r.to, r.epoch)
		}
	}
	return "", ""
}

func (h *History) claimWithoutVotes() (node, how string) {
	for _, e := range h.elections() {
		claims := h.where(claim, func(c frame) bool { return c.from == e.from && c.epoch == e.epoch })
		if len(claims) == 0 || slices.Contains(h.newcomers, e.from) {
			continue
		}
		votes := h.arrived(vote, e.from, claims[0].at)
		voters := senders(votes, func(v frame) bool { return v.epoch >= e.epoch })
		if len(voters) >= h.majority() {
			continue
		}
		how = fmt.Sprintf("claimed slots with the epoch %d of its election, after the votes of only %v", e.epoch, voters)
		late := senders(votes, func(v frame) bool { return v.epoch < e.epoch && e.at.Sub(v.at) < 2*h.nodeTimeout })
		if len(voters)+len(late) >= h.majority() {
			how += fmt.Sprintf(", and late votes of %v for an earlier one", late)
		}
		return e.from, how
	}
	return "", ""
}

// elections returns the first request of each election.
func (h *History) elections() []frame {
	held := map[statement]bool{}
	return h.where(request, func(r frame) bool {
		s := statement{from: r.from, epoch: r.epoch}
		isFirst := !held[s]
		held[s] = true
		return isFirst
	})
}

// starting is how long after its restart has begun a primary may still wait before it serves.
const starting = 5 * time.Second

func (h *History) failWithoutReports() (node, how string) {
	for _, f := range h.where(fail, func(f frame) bool { return f.about != "" }) {
		reporters := senders(h.arrived(suspicion, f.from, f.at),
			func(s frame) bool { return s.about == f.about && s.hasSlots })
		if f.hasSlots {
			reporters = append(reporters, f.from)
		}
		if len(reporters) < h.majority() && !slices.Contains(h.newcomers, f.from) {
			how = fmt.Sprintf("declared %s failed, which of the primaries with slots only %v had suspected", f.about,
				reporters)
			if since := f.at.Sub(h.restarts[f.from]); since > 0 && since < starting {
				how += ", just after its start"
			}
			return f.from, how
		}
	}
	return "", ""
}

func (h *History) pauseWithoutRequest() (node, how string) {
	for _, p := range h.where(paused, every) {
		if len(h.arrived(mfstart, p.from, p.at)) == 0 {
			return p.from, "said that it has paused its clients, and had got no mfstart"
		}
	}
	return "", ""
}

// oldEpoch leaves out what a node has announced before its last restart: it need not save an epoch that it only heard.
func (h *History) oldEpoch() (node, how string) {
	for _, name := range slices.Sorted(maps.Keys(h.reigns)) {
		reigns := h.reigns[name]
		epochs := slices.Sorted(maps.Keys(reigns))
		for i := 1; i < len(epochs); i++ {
			if before := reigns[epochs[i-1]]; before.latestEpoch >= epochs[i] && before.began.After(h.restarts[name]) {
				return name, fmt.Sprintf("took config epoch %d after it had announced the current epoch %d", epochs[i],
					before.latestEpoch)
			}
		}
	}
	return "", ""
}
