package world

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// A scenario that gives a key a time to live, and expects to find it later, depends on a window of time. If the step
// comes too late, the server is right that the key is gone.

// expiries has the earliest time at which each key may expire, as far as the scenario's requests say.
type expiries map[string]time.Time

var (
	// keyReads leave the time to live as it is.
	keyReads = []string{"GET", "EXISTS", "TTL", "PTTL", "STRLEN"}
	// expiryChanges, like keyReads, answer with one of keyIsGone if the key has expired.
	expiryChanges = []string{"PERSIST", "EXPIRE", "PEXPIRE"}
	keyIsGone     = []string{"null bulk", "null", "integer 0", "integer -2"}
)

// note follows a request that was sent at a time, and its reply.
func (e expiries) note(request []string, reply wire.Value, sent time.Time) {
	if len(request) < 2 || slices.Contains(keyReads, show.CommandName(request)) || findsNoKey(request, reply) {
		return
	}
	for _, word := range request[1:] {
		delete(e, word)
	}
	if ttl := timeToLive(request); ttl > 0 && (reply.Text == "OK" || reply.String() == "integer 1") {
		e[request[1]] = sent.Add(ttl)
	}
}

// timeToLive returns the time to live that a request gives its key, or 0.
func timeToLive(request []string) time.Duration {
	units := map[string]time.Duration{
		"EXPIRE": time.Second, "PEXPIRE": time.Millisecond, "SET EX": time.Second, "SET PX": time.Millisecond,
	}
	name, at := show.CommandName(request), 2
	if name == "SET" && len(request) > 4 {
		name, at = "SET "+strings.ToUpper(request[3]), 4
	}
	if at >= len(request) {
		return 0
	}
	count, err := strconv.ParseInt(request[at], 10, 32)
	if err != nil {
		return 0
	}
	return time.Duration(count) * units[name]
}

// findsNoKey reports whether a reply says that the key of the request does not exist.
func findsNoKey(request []string, reply wire.Value) bool {
	name := show.CommandName(request)
	return (slices.Contains(keyReads, name) || slices.Contains(expiryChanges, name)) &&
		slices.Contains(keyIsGone, reply.Brief())
}

// excuse returns a *verdict.Missed if a request did not find its key because it came too late, and otherwise nil. A key
// that was missing in time is not excused later.
func (e expiries) excuse(request []string, reply wire.Value, want string, now time.Time) error {
	wantsKey := !slices.Contains(keyIsGone, want) && !strings.HasPrefix(strings.TrimPrefix(want, "an "), "error")
	if len(request) < 2 || !findsNoKey(request, reply) || !wantsKey {
		return nil
	}
	due, known := e[request[1]]
	if !known || now.Before(due) {
		delete(e, request[1])
		return nil
	}
	return &verdict.Missed{Reason: fmt.Sprintf("%s came %s after the key's time to live had passed",
		show.Command(request), now.Sub(due).Round(time.Millisecond))}
}
