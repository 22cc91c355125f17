package work

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// keyTries is how often a key is tried that the target refuses while it accepts others, before the operation fails.
	keyTries = 5
	// networkIsDown is the number of consecutive failed keys from which on the network is to blame, not a key.
	networkIsDown = 3
	// notThere marks errors about a stuck key.
	notThere = " does not get to "
	// unreached is in the reply to a MIGRATE that could not connect. No key is to blame then, and the source was
	// blocked while it tried.
	unreached = "connecting to the client"
)

// stuckKey is a key that the target refuses, for example because it is larger than proto-max-bulk-len. The source only
// sees that the connection broke.
type stuckKey struct {
	slot      int
	key, node string
	reply     string
}

func (s *stuckKey) Error() string {
	return fmt.Sprintf("slot %d: the key %.80q"+notThere+"%s: %s", s.slot, s.key, s.node, s.reply)
}

// moveSingly repeats a failed MIGRATE key by key, and sets the slot aside if some keys fail. It returns how many are
// left. Error replies that are not about a key are errors.
func (w *worker) moveSingly(l *lane, slot int, command []string, refused string) (left int, err error) {
	first := slices.Index(command, "KEYS") + 1
	ofKey := strings.HasPrefix(refused, "IOERR") && !strings.Contains(refused, unreached) ||
		strings.Contains(refused, "BUSYKEY") || strings.Contains(refused, "Protocol error")
	if !ofKey {
		return 0, &refusal{node: l.from.Address, command: command, reply: refused, timedOut: l.timedOut}
	}
	alone := slices.Clone(command[:first])
	if strings.Contains(w.op.LastError, notThere) {
		alone[5] = milliseconds(singleKeyTimeout)
	}
	for _, key := range command[first:] {
		replies, err := w.ask(l.from.ID, l.from.Address, append(slices.Clone(alone), key))
		if err != nil {
			return 0, err
		}
		if replies[0].Err == "" {
			l.failedKeys = 0
			continue
		}
		left++
		l.failedKeys++
		l.stuck.Add(slot)
		l.failure = &stuckKey{slot: slot, key: key, node: l.to.Address, reply: replies[0].Err}
		if l.failedKeys == networkIsDown || strings.Contains(replies[0].Err, unreached) {
			return 0, &refusal{node: l.from.Address, command: command, reply: refused, timedOut: l.timedOut}
		}
	}
	return left, nil
}
