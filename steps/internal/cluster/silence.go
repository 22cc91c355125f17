package cluster

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

// This file tells a node that hangs from one that is slow because this machine is.

const (
	// A node hangs if it leaves this many PINGs in a row unanswered, each for AskLimit. They are counted, not timed, so
	// that a stall of this machine costs only one.
	silentPings = 4
	// If a peer needs more than latePong, or none answers, the nodes may be short of processor time. A node that always
	// answers a little after AskLimit would look silent, so each PING then waits for patientLimit.
	latePong     = AskLimit / 8
	patientLimit = 4 * AskLimit
)

// pinger sends a PING, and waits for any reply up to a limit.
type pinger func(context.Context, *Member, time.Duration) error

func ping(ctx context.Context, m *Member, limit time.Duration) error {
	_, err := m.AskWithin(ctx, limit, "PING")
	return err
}

// pingUntilSure returns the last error of each node that should answer and does not.
func pingUntilSure(ctx context.Context, members []*Member, suspect string, ping pinger) map[*Member]error {
	members = slices.DeleteFunc(slices.Clone(members), func(m *Member) bool { return m.Down || m.Allowed.Silence })
	unanswered, limit := map[*Member]error{}, AskLimit
	for sent, isUnsure := 1, true; isUnsure; sent++ {
		errs, areLate := pingAll(ctx, members, limit, ping)
		if ctx.Err() != nil {
			return nil
		}
		if areLate {
			limit, suspect = patientLimit, ""
		}
		isUnsure = false
		for i, m := range members {
			if errs[i] == nil || (sent > 1 && unanswered[m] == nil) {
				delete(unanswered, m)
				continue
			}
			unanswered[m] = errs[i]
			isUnsure = isUnsure || (target.TimedOut(errs[i]) && sent < pingsNeeded(m.Name == suspect, len(members) > 1))
		}
	}
	return unanswered
}

// pingAll pings all nodes once, and reports whether one has answered late, or none of several at all.
func pingAll(ctx context.Context, members []*Member, limit time.Duration, ping pinger) (errs []error, areLate bool) {
	var isLate atomic.Bool
	began := time.Now()
	errs = forAll(members, func(m *Member) error {
		err := ping(ctx, m, limit)
		if err == nil && time.Since(began) > latePong {
			isLate.Store(true)
		}
		return err
	})
	return errs, isLate.Load() || (len(members) > 1 && !slices.Contains(errs, nil))
}

// pingsNeeded returns how many unanswered PINGs make a hang. A suspect has just left a request unanswered.
func pingsNeeded(isSuspect, hasPeers bool) int {
	needed := silentPings
	if isSuspect {
		needed = 1
	}
	if !hasPeers {
		needed *= 2
	}
	return needed
}
