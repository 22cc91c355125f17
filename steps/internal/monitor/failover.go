package monitor

import (
	"fmt"
	"slices"
	"time"
)

// The delays of a candidate (docs/protocol).
const (
	electionDelay = time.Second            // a fixed and a random half second
	rankDelay     = time.Second            // for each sibling with newer data
	shardDelay    = 500 * time.Millisecond // for each other failed primary, so that the elections do not collide
)

// The rules of Failover.
var (
	ruleDetection = Rule{"timely-detection", "a failed primary is declared failed within two node timeouts"}
	ruleStart     = Rule{"timely-election", "a replica asks for votes as soon as its delay is over"}
	ruleWin       = Rule{"election-won", "an election that nothing disturbs is won"}
	ruleOvertaken = Rule{"election-restarted",
		"a replica whose election another one has overtaken does not wait for it to time out"}
)

// Outage is the failure of a primary that has been replaced since.
type Outage struct {
	Primary  string
	Began    time.Time
	Replicas int // that it had
}

// retryAfter is how long a candidate waits after an election that it has lost.
func (h *History) retryAfter() time.Duration { return 2 * max(2*h.nodeTimeout, 2*time.Second) }

// Failover returns the time or the election that the replacement of a primary should not have taken, or nil. Each bound
// has a node timeout to spare. The bus must have had no other fault than that of the failed nodes.
func (h *History) Failover(o Outage) *Breach {
	since := func(f frame) bool { return f.about == o.Primary && f.at.After(o.Began) }
	declared := h.where(fail, since)
	elections := slices.DeleteFunc(h.elections(), func(e frame) bool { return !since(e) })
	// It may have handed over before it ended. The flag alone does not say so: the best ranked replica sets it too.
	if len(declared) == 0 || len(elections) == 0 || elections[0].forced && elections[0].at.Before(declared[0].at) {
		return nil
	}
	if last := h.lastSent[o.Primary]; last.After(o.Began) { // a node that is told to stop may wait for its replicas
		o.Began = last
	}
	// Half a node timeout until a ping, a whole one until the suspicion, and half a one until the others hear of it.
	if took, bound := declared[0].at.Sub(o.Began), 3*h.nodeTimeout; took > bound {
		return late(ruleDetection, declared[0].from, "declared "+o.Primary+" failed", took, bound)
	}
	others := map[string]bool{}
	for _, f := range h.where(fail, func(f frame) bool { return f.at.After(o.Began.Add(-h.nodeTimeout)) }) {
		others[f.about] = true
	}
	delay := electionDelay + time.Duration(o.Replicas-1)*rankDelay + time.Duration(len(others)-1)*shardDelay
	first, due := elections[0], declared[0].at
	for _, e := range h.elections() { // a candidate of an earlier election may still pause
		if pause := e.at.Add(h.retryAfter() + delay); e.at.Before(o.Began) && pause.After(due) {
			due = pause
		}
	}
	if took, bound := first.at.Sub(due), delay+h.nodeTimeout; took > bound {
		return late(ruleStart, first.from, "asked for votes", took, bound)
	}
	for i, e := range elections {
		if next := slices.IndexFunc(elections[i+1:], func(n frame) bool { return n.from == e.from }); next >= 0 {
			if b := h.lostElection(e, elections[i+1+next], delay); b != nil {
				return b
			}
		}
	}
	return nil
}

func late(rule Rule, node, did string, took, bound time.Duration) *Breach {
	return &Breach{Rule: rule, Node: node, IsTimed: true,
		Text: fmt.Sprintf("node %s %s after %s, and %s is the limit", node, did, took.Round(time.Millisecond), bound)}
}

// lostElection judges an election, given the next one of its candidate.
func (h *History) lostElection(lost, next frame, delay time.Duration) *Breach {
	overtaking := slices.DeleteFunc(h.arrived(claim, lost.from, next.at),
		func(c frame) bool { return c.epoch < lost.epoch })
	if len(overtaking) > 0 {
		heard, how, facts := overtaking[0], "heard", []string{FactRivalWon}
		if slices.ContainsFunc(slices.Concat(h.arrived(hearsay, lost.from, heard.at),
			h.arrived(update, lost.from, heard.at)), func(f frame) bool { return f.epoch == heard.epoch }) {
			how, facts = "first heard from others", append(facts, FactHeardFromOthers)
		}
		if next.at.Sub(lost.at) >= h.retryAfter()-h.nodeTimeout && next.at.Sub(heard.at) > delay+h.nodeTimeout {
			return &Breach{Rule: ruleOvertaken, Node: lost.from, Facts: facts, IsTimed: true, Text: fmt.Sprintf(
				"node %s had %s that %s has config epoch %d, and waited %s longer before it gave up its election in "+
					"epoch %d", lost.from, how, heard.from,
				heard.epoch, next.at.Sub(heard.at).Round(time.Millisecond), lost.epoch)}
		}
		return nil
	}
	if h.isDisturbed(lost) {
		return nil
	}
	voters := senders(h.arrived(vote, lost.from, next.at), func(v frame) bool { return v.epoch == lost.epoch })
	return &Breach{Rule: ruleWin, Node: lost.from, IsTimed: true, Text: fmt.Sprintf(
		"node %s got the votes of %v in epoch %d, which no other candidate used, and had to ask again",
		lost.from, voters, lost.epoch)}
}

// isDisturbed reports whether the protocol gives a voter a reason to refuse a request.
func (h *History) isDisturbed(e frame) bool {
	// It has voted in this epoch or a later one, or about the same primary within two node timeouts.
	rivals := h.where(request, func(r frame) bool {
		isRecent := r.about == e.about && r.epoch != e.epoch && e.at.Sub(r.at).Abs() < 3*h.nodeTimeout
		return isRecent || r.from != e.from && r.epoch >= e.epoch && r.at.Before(e.at.Add(h.nodeTimeout))
	})
	// It knows a newer claim than the candidate's.
	updates := h.where(update, func(u frame) bool { return u.to == e.from && u.at.Sub(e.at).Abs() < h.nodeTimeout })
	// It has not heard of the failure yet.
	declared := h.where(fail,
		func(f frame) bool { return f.about == e.about && e.at.Sub(f.at).Abs() < h.nodeTimeout/4 })
	return len(rivals)+len(updates)+len(declared) > 0
}
