package audit

import "slices"

// This file compares what blocked clients and subscribers have received with what was written.

// judgeTakings checks that a waiter has got each element of the round once. left is what the key holds at its end.
// Taking an element is a write too: where that may be lost, the element may come again.
func (k *key) judgeTakings(t takings, left []int64, allowed allowance) (lost int, b *breach) {
	written := map[int64]*write{}
	for _, w := range k.writes {
		written[w.number] = w
	}
	taken := map[int64]*write{}
	for _, e := range t.elements {
		w, earlier := written[e.number], taken[e.number]
		switch taken[e.number] = e; {
		case e.number < 1 || e.number > k.last:
			return 0, breaks(ruleWritten, "%d from %s, whose values are 1 to %d", e.number, k.name, k.last)
		case allowed.everything, earlier != nil && (allowed.mayLose(earlier) || allowed.mayLose(e)):
		case earlier != nil:
			return 0, breaks(ruleOnce, "%d from %s twice, by nodes %s and %s", e.number, k.name, earlier.node, e.node)
		case w != nil && w.outcome == refused,
			w == nil && !(k.kind.isPopped() && slices.Contains(k.before[0].values, e.number)):
			return 0, breaks(ruleGone, "%d from %s by node %s", e.number, k.name, e.node)
		}
	}
	excused := t.unanswered
	if k.kind == tailedStream { // its reader takes nothing away, but skips what is older than a lost entry
		excused = 0
		if !allowed.calm {
			return 0, nil
		}
	}
	for _, w := range k.writes {
		if w.outcome != acknowledged || taken[w.number] != nil || k.kind.isPopped() && slices.Contains(left, w.number) {
			continue
		}
		lost++
		if allowed.everything || allowed.mayLose(w) {
			continue
		}
		if excused--; excused < 0 {
			return lost, breaks(ruleKept, "no %d for the client that waits for %s, %s", w.number, k.name, w.describe())
		}
	}
	return lost, nil
}

// judgeMessages checks that no message has arrived twice, and that none is missing before a later one of the same
// subscription. One from another node may be, unless the round was quiet: the bus loses messages with its links.
func judgeMessages(channel string, last int64, published []*write, all []*subscription, quiet bool) *breach {
	for _, sub := range all {
		heard, latest := map[int64]bool{}, int64(0)
		for _, n := range sub.messages {
			switch {
			case n < 1 || n > last:
				return breaks(ruleWritten, "%d on the channel %s, whose messages are 1 to %d", n, channel, last)
			case heard[n]:
				return breaks(ruleOnce, "%d twice on the channel %s at node %s", n, channel, sub.node)
			}
			heard[n], latest = true, max(latest, n)
		}
		for _, w := range published {
			if w.outcome == refused && heard[w.number] {
				return breaks(ruleGone, "%d on the channel %s at node %s", w.number, channel, sub.node)
			}
			if w.outcome == acknowledged && !heard[w.number] && w.number < latest && w.sent.After(sub.since) &&
				(quiet || w.node == sub.node) {
				return breaks(ruleHeard, "no %d on the channel %s at node %s, %s", w.number, channel, sub.node,
					w.describe())
			}
		}
	}
	return nil
}
