package monitor

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Rule is a requirement, with the id by which reports and known bugs refer to it.
type Rule struct{ ID, Text string }

// Breach is a frame that a rule does not allow.
type Breach struct {
	Rule       Rule
	Node, Text string
	Facts      []string
	// IsTimed means that it rests on the times of frames, and not only on their order.
	IsTimed bool
}

// The facts of breaches.
const (
	FactLateVotes       = "late-votes"        // the votes for an earlier election would make a majority
	FactSlotlessReports = "slotless-reports"  // the reports of primaries without slots would make a majority
	FactJustStarted     = "just-started"      // a primary has restarted, and suspects a node before it serves
	FactRivalWon        = "rival-won"         // another election has ended with the same or a later epoch
	FactHeardFromOthers = "heard-from-others" // the candidate has not heard of that from its winner first
)

// rules has the requirements. Each function returns the first breach of its rule, or nil.
var rules = []struct {
	Rule
	broken func(*History) *Breach
}{
	{Rule{"vote-on-request", "a vote answers a request of its epoch"}, (*History).voteWithoutRequest},
	{Rule{"voter-has-slots", "only a primary with slots votes"}, (*History).voteWithoutSlots},
	{Rule{"election-after-fail", "a replica asks for votes only if its primary has failed, or by force"},
		(*History).requestWithoutFail},
	{Rule{"epoch-per-election", "each election has an epoch of its own"}, (*History).repeatedEpoch},
	{Rule{"majority-of-votes", "a replica takes over only with the votes of a majority"}, (*History).claimWithoutVotes},
	{Rule{"majority-of-reports",
		"a node is declared failed only if a majority of the primaries with slots suspects it"},
		(*History).failWithoutReports},
	{Rule{"pause-on-request", "a primary announces a pause only after its replica has asked for one"},
		(*History).pauseWithoutRequest},
	{Rule{"new-epoch-greatest", "a new config epoch is greater than every epoch that its node has known"},
		(*History).oldEpoch},
}

// Breach returns the first broken rule, or nil.
func (h *History) Breach() *Breach {
	for _, r := range rules {
		if b := r.broken(h); b != nil {
			b.Rule = r.Rule
			return b
		}
	}
	return nil
}

// breach says what a node has done.
func breach(node, format string, args ...any) *Breach {
	return &Breach{Node: node, Text: "node " + node + " " + fmt.Sprintf(format, args...)}
}

func (h *History) voteWithoutRequest() *Breach {
	for _, v := range h.where(vote, func(v frame) bool { return v.to != "" }) {
		if !slices.ContainsFunc(h.arrived(request, v.from, v.at),
			func(r frame) bool { return r.from == v.to && r.epoch == v.epoch }) {
			return breach(v.from, "voted for %s in epoch %d, in which that had not asked it", v.to, v.epoch)
		}
	}
	return nil
}

func (h *History) voteWithoutSlots() *Breach {
	for _, v := range h.where(vote, func(v frame) bool { return !v.hasSlots }) {
		return breach(v.from, "voted for %s in epoch %d, and is no primary with slots", v.to, v.epoch)
	}
	return nil
}

func (h *History) requestWithoutFail() *Breach {
	for _, r := range h.where(request, func(r frame) bool { return !r.forced && r.about != "" }) {
		// Whoever has marked it tells the others, though perhaps on another link and so later.
		isAbout := func(f frame) bool { return f.about == r.about }
		if len(h.where(fail, isAbout))+len(h.where(rumour, isAbout)) == 0 && h.isPast(r) {
			return breach(r.from, "asked for votes in epoch %d, and no node has said that %s has failed", r.epoch,
				r.about)
		}
	}
	return nil
}

// isPast reports whether all frames that were sent with f have been recorded.
func (h *History) isPast(f frame) bool { return h.latest.Sub(f.at) > max(h.nodeTimeout, time.Second) }

// joining is how long a manual failover may join an election that has begun, and repeat its request by force. No
// election ends sooner.
const joining = 2 * time.Second

func (h *History) repeatedEpoch() *Breach {
	asked := map[statement]time.Time{}
	for _, r := range h.where(request, func(r frame) bool { return r.to != "" }) {
		s := statement{from: r.from, to: r.to, epoch: r.epoch}
		switch first, isRepeated := asked[s]; {
		case !isRepeated:
			asked[s] = r.at
		case r.forced && r.at.Sub(first) < joining, slices.Contains(h.newcomers, r.from):
		default:
			return breach(r.from, "asked %s for its vote twice in epoch %d", r.to, r.epoch)
		}
	}
	return nil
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

func (h *History) pauseWithoutRequest() *Breach {
	for _, p := range h.where(paused, every) {
		if len(h.arrived(mfstart, p.from, p.at)) == 0 {
			return breach(p.from, "said that it has paused its clients, and had got no mfstart")
		}
	}
	return nil
}

// oldEpoch leaves out what a node has announced before its last restart: it need not save an epoch that it only heard.
func (h *History) oldEpoch() *Breach {
	for _, name := range slices.Sorted(maps.Keys(h.reigns)) {
		reigns := h.reigns[name]
		epochs := slices.Sorted(maps.Keys(reigns))
		for i := 1; i < len(epochs); i++ {
			if before := reigns[epochs[i-1]]; before.latestEpoch >= epochs[i] && before.began.After(h.restarts[name]) {
				return breach(name, "took config epoch %d after it had announced the current epoch %d", epochs[i],
					before.latestEpoch)
			}
		}
	}
	return nil
}
