package audit

import (
	"fmt"
	"slices"
)

// The rules that keys can break. A failure has one of them as what it expected.
const (
	ruleKept     = "every acknowledged write that the protocol does not allow to be lost"
	ruleWritten  = "no value that nobody wrote"
	ruleOnce     = "no write that takes effect twice"
	ruleGone     = "no value that was refused, deleted or lost before"
	ruleOrder    = "acknowledged writes in the order in which they were made"
	ruleExpiry   = "the expiry that a key was given"
	ruleTogether = "both writes of a transaction, or neither"
	ruleReply    = "replies that follow from the writes before them, while nothing fails"
	ruleReplica  = "on every replica, the writes that WAIT has found there"
	ruleAsking   = "ASKING that applies to one command or transaction"
	ruleServed   = "a blocked client that is served, redirected or disconnected"
	ruleListens  = "a subscriber that gets messages, or is unsubscribed or disconnected"
	ruleHeard    = "every message that was published during a subscription"
)

// breach is a rule that a key breaks.
type breach struct{ rule, text string }

func breaks(rule, format string, args ...any) *breach {
	return &breach{rule, fmt.Sprintf(format, args...)}
}

// allowance says what a key may have lost in a round.
type allowance struct {
	everything bool // even what it held before, and older values may have returned
	mayLose    func(*write) bool
	calm       bool // nothing has happened to the primaries of its slot
}

var noLoss = allowance{mayLose: func(*write) bool { return false }, calm: true}

// judge compares what was read with the writes of the round. It returns how many acknowledged writes are missing.
func (k *key) judge(got []content, allowed allowance) (lost int, b *breach) {
	for i, name := range k.names() {
		if b := k.judgeValues(name, got[i]); b != nil {
			return 0, b
		}
		switch k.kind {
		case counter:
			lost, b = k.judgeCounter(got[i].number(), allowed)
		case listQueue, zsetQueue: // judgeTakings does the rest
		case register, deadline:
			lost, b = k.judgeRegister(got[i], allowed)
		default:
			lost, b = k.judgeElements(name, k.before[i].values, got[i].values, allowed)
		}
		if b != nil {
			return lost, b
		}
	}
	if k.kind == pair && !allowed.everything {
		for _, w := range k.writes {
			if slices.Contains(got[0].values, w.number) != slices.Contains(got[1].values, w.number) {
				return lost, breaks(ruleTogether, "%d in only one of the lists %s:left and :right", w.number, k.name)
			}
		}
	}
	return lost, nil
}

// judgeValues checks what no fault excuses.
func (k *key) judgeValues(name string, got content) *breach {
	seen := map[int64]bool{}
	for _, v := range got.values {
		switch {
		case v < 1 || v > k.last && k.kind != counter:
			return breaks(ruleWritten, "%d in %s, whose values are 1 to %d", v, name, k.last)
		case v > k.last:
			return breaks(ruleOnce, "%d in %s, after %d increments", v, name, k.last)
		case seen[v]:
			return breaks(ruleOnce, "%d twice in %s", v, name)
		}
		seen[v] = true
	}
	if got.mistimed != "" {
		return breaks(ruleExpiry, "%s of %s", got.mistimed, name)
	}
	if k.kind != register && got.expiry != never {
		return breaks(ruleExpiry, "an expiry of %s, which was given none", name)
	}
	return nil
}

func (k *key) judgeElements(name string, before, got []int64, allowed allowance) (lost int, b *breach) {
	left := map[int64]bool{} // what nothing has explained yet
	for _, v := range got {
		left[v] = true
	}
	var ordered []int64 // the elements whose order is known
	find := func(v int64) bool {
		found := left[v]
		delete(left, v)
		if found {
			ordered = append(ordered, v)
		} else {
			lost++
		}
		return found
	}
	for _, v := range before {
		if !find(v) && b == nil {
			b = breaks(ruleKept, "no %d in %s, which the last audit read there", v, name)
		}
	}
	unordered := map[int64]bool{}
	for _, w := range k.writes {
		if w.outcome == unknown {
			delete(left, w.number)
			unordered[w.number] = true
		}
		if w.result.expiry == soon {
			continue
		}
		if w.outcome == acknowledged && !find(w.number) && b == nil && !allowed.mayLose(w) {
			b = breaks(ruleKept, "no %d in %s, %s", w.number, name, w.describe())
		}
	}
	if allowed.everything {
		return lost, nil
	}
	if b != nil {
		b.text += fmt.Sprintf("; it lacks %d writes in all", lost)
		return lost, b
	}
	if i := slices.IndexFunc(got, func(v int64) bool { return left[v] }); i >= 0 {
		return lost, breaks(ruleGone, "%d in %s", got[i], name)
	}
	got = slices.DeleteFunc(slices.Clone(got), func(v int64) bool { return unordered[v] })
	for i, v := range got {
		if v != ordered[i] {
			return lost, breaks(ruleOrder, "%d before %d in %s", v, ordered[i], name)
		}
	}
	return lost, nil
}

func (k *key) judgeCounter(got int64, allowed allowance) (lost int, b *breach) {
	before := k.before[0].number()
	least, most := before, before
	for _, w := range k.writes {
		if w.outcome == acknowledged && !allowed.mayLose(w) {
			least++
		}
		if w.outcome != refused {
			most++
		}
	}
	lost = int(max(0, before+k.acknowledged-got))
	switch {
	case allowed.everything:
	case got < least:
		b = breaks(ruleKept, "%d in the counter %s, which must be at least %d", got, k.name, least)
	case got > most:
		b = breaks(ruleOnce, "%d in the counter %s, which can be at most %d", got, k.name, most)
	}
	return lost, b
}

// judgeRegister looks for the last write that explains the content. All later ones are lost.
func (k *key) judgeRegister(got content, allowed allowance) (lost int, b *breach) {
	var kept *write // the last one that must not be lost
	found := k.before[0]
	for _, w := range slices.Backward(k.writes) {
		if w.outcome != refused && w.result.explains(got) {
			found = w.result
			break
		}
		if w.outcome == acknowledged {
			lost++
			if kept == nil && !allowed.mayLose(w) {
				kept = w
			}
		}
	}
	if allowed.everything {
		return lost, nil
	}
	want, source := k.before[0], "which the last audit read"
	switch {
	case kept != nil:
		want, source = kept.result, kept.describe()
	case !found.explains(got):
	case got.values != nil && got.expiry != found.expiry:
		return lost, breaks(ruleExpiry, "%s in %s, which was set to %s", got, k.name, found)
	default:
		return lost, nil
	}
	rule := ruleKept
	if want.explains(content{}) {
		rule = ruleGone
	}
	return lost, breaks(rule, "%s in %s instead of %s, %s", got, k.name, want, source)
}

// explains reports whether a register that was set to c can have the value of got later.
func (c content) explains(got content) bool {
	return c.number() == got.number() || c.expiry == soon && got.values == nil
}

// String describes the content of a register.
func (c content) String() string {
	if c.values == nil {
		return "nothing"
	}
	suffix := map[expiry]string{soon: " with a short expiry", remote: " with a long expiry"}
	return fmt.Sprint(c.number()) + suffix[c.expiry]
}

func (w *write) describe() string {
	if w.replicated {
		return "which node " + w.node + " acknowledged and WAIT found on all its replicas"
	}
	return "which node " + w.node + " acknowledged"
}
