package storm

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// loadPart is something that the audited clients can do besides plain writes. Its words name it in their step, and are
// the ability that it needs.
type loadPart struct {
	words   string
	inFour  int    // of four histories, how many have it
	command string // that every node must have for it; empty: examineLoad finds out in another way
}

const (
	withExpiries      = "expiries"
	withFieldExpiries = "field expiries"
	withScripts       = "scripts"
	withBlocked       = "blocked clients"
	withSubscriptions = "subscriptions"
)

var loadParts = []loadPart{
	{withExpiries, 3, ""}, {withFieldExpiries, 2, "HSETEX"}, {withScripts, 2, ""}, {"streams", 3, "XREADGROUP"},
	{"copies", 1, "DUMP"}, {withBlocked, 2, "BZPOPMIN"}, {withSubscriptions, 2, "SPUBLISH"},
	{"reads from replicas", 2, "WAIT"},
}

// Abilities of the load that are no parts of it.
const (
	redirectsBlocked   = "MOVED for blocked clients after a failover"
	redirectsScripts   = "MOVED for scripts"
	syncsFieldExpiries = "field expiries in a snapshot on a second connection"
)

// examineLoad completes the abilities for the load, after the probes. It leaves out what a release is known to fail
// every time, since that would end most histories and hide other faults.
func (s *search) examineLoad(can abilities) {
	passes := func(scenario string) bool { return s.player.KnownFault(scenario) == nil }
	can[withExpiries], can[withScripts] = can[canExpire], can.all(canScript, redirectsScripts)
	can[withSubscriptions] = can[withSubscriptions] && s.player.Lacks(canReadBus) == "" // it carries the messages
	can[redirectsBlocked] = passes("migration/blocked/4")
	can[canMoveDatabases] = can[canMoveDatabases] && passes("atomic/changes/7") && passes("atomic/replicas/5")
	can[syncsFieldExpiries] = passes("failure/channels/1")
	can[canCount] = s.player.Lacks(canCount) == ""
}

func drawLoad(r *rand.Rand, can abilities) (load []string) {
	for _, part := range loadParts {
		if r.IntN(4) < part.inFour && can[part.words] {
			load = append(load, part.words)
		}
	}
	return load
}

// with returns the end of the step that starts the load.
func (h *history) with() string {
	switch last := len(h.load) - 1; last {
	case -1:
		return ""
	case 0:
		return " with " + h.load[0]
	default:
		return " with " + strings.Join(h.load[:last], ", ") + " and " + h.load[last]
	}
}

// checkLoad adds what is demanded of the load after an audit.
func (s *script) checkLoad() {
	if s.replicas > 0 && slices.Contains(s.load, withBlocked) && s.can[redirectsBlocked] {
		s.add(demand, "no blocked audited client has got UNBLOCKED in place of a redirection")
	}
}

// lighterLoads returns the changes that leave out one part of a load, or all others.
func lighterLoads(load []string) (changes []func(*history)) {
	for i := range load {
		changes = append(changes, func(h *history) { h.load = load[i : i+1] },
			func(h *history) { h.load = slices.Concat(load[:i], load[i+1:]) })
	}
	return changes
}
