package work

import (
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file deals with keys that may move, but make clients wait.

const (
	bigKeyBytes  = bytesPerSecond
	namedBigKeys = 20 // in the warnings of an operation
	bigKeyPrefix = "the big key "
	moreBigKeys  = "further big keys make clients wait too, and are not named"
)

// bigKey is a key of bigKeyBytes or more.
type bigKey struct {
	name     string
	database int
	bytes    int64
}

// warning returns the warning about a key, or "" if one of the earlier ones has it. Its size may have changed since.
func (k bigKey) warning(from, to *topology.Member, earlier []string) string {
	subject := fmt.Sprintf(bigKeyPrefix+"%.200q (database %d) has ", k.name, k.database)
	named := 0
	for _, warning := range earlier {
		if strings.HasPrefix(warning, subject) {
			return ""
		} else if strings.HasPrefix(warning, bigKeyPrefix) {
			named++
		}
	}
	if named >= namedBigKeys {
		return moreBigKeys
	}
	return fmt.Sprintf("%s%s: moving it may block the clients of %s and %s for about %.0f s; a string or an atomic "+
		"migration takes less", subject, size(k.bytes), from.Address, to.Address, float64(k.bytes)/bytesPerSecond)
}

// announceKey warns of a key that is about to move, if it is big.
func (w *worker) announceKey(l *lane, key bigKey) error {
	if key.bytes < bigKeyBytes {
		return nil
	}
	if warning := key.warning(l.from, l.to, w.op.Warnings); warning != "" {
		return w.warn("%s", warning)
	}
	return nil
}

// timeoutFor is the timeout of a MIGRATE with keys of this size. It allows for a busy machine, since a MIGRATE that
// times out has blocked the nodes for nothing.
func timeoutFor(bytes int64) time.Duration {
	const margin = 3
	return migrateTimeout + timeFor(margin*bytes)
}
