package record

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

var (
	// timedCommand matches the commands whose replies or effects depend on a clock, on other connections or on other
	// nodes. A script may contain any of them.
	timedCommand = regexp.MustCompile(`^(CLUSTER|CLIENT|CONFIG|DEBUG|INFO|ROLE|TIME|WAIT|B[GLRZ]|LASTSAVE|SLOWLOG|` +
		`COMMANDLOG|LATENCY|MEMORY|OBJECT|HOTKEYS|X|MIGRATE|EVAL|FCALL|SHUTDOWN|ACL|MONITOR)|PUB|SUBSCRIBE|SYNC|TTL|EXPIRE`)
	// expiryWord matches the commands and options that give a key or a field a time to live, also in a script.
	expiryWord = regexp.MustCompile(`\b([EP]X(AT)?|\w*SETEX|H?P?EXPIRE(AT)?|RESTORE|GCRA)\b`)
	// expiryMarkers has a part of every match of expiryWord, which is much faster to find.
	expiryMarkers = []string{"EX", "PX", "RESTORE", "GCRA"}
)

// requests is what the requests of a scenario mean for later replies.
type requests struct {
	isTimed, hasExpiries bool
	pausedUntil          map[string]time.Time // by node: the end of a CLIENT PAUSE that also holds reads
}

func (r *requests) note(node string, e wire.Exchange) {
	if len(e.Request) == 0 {
		return
	}
	name := show.CommandName(e.Request)
	r.hasExpiries = r.hasExpiries || mayExpireSoon(e.Request)
	r.isTimed = r.isTimed || r.hasExpiries || (timedCommand.MatchString(name) && name != "CLUSTER KEYSLOT")
	if name == "CLIENT PAUSE" && len(e.Request) > 2 && !strings.EqualFold(e.Request[len(e.Request)-1], "WRITE") {
		pause, _ := time.ParseDuration(e.Request[2] + "ms") // the server refuses anything else
		if r.pausedUntil == nil {
			r.pausedUntil = map[string]time.Time{}
		}
		r.pausedUntil[node] = time.Now().Add(pause)
	}
}

// mayExpireSoon reports whether a request gives a key a time to live, unless it ends with one that outlasts a scenario
// in every unit, from now or from 1970.
func mayExpireSoon(request []string) bool {
	const far = 600_000
	if !slices.ContainsFunc(request, setsExpiry) {
		return false
	}
	last, _ := strconv.ParseInt(request[len(request)-1], 10, 64)
	return slices.ContainsFunc([]int64{0, time.Now().Unix(), time.Now().UnixMilli()},
		func(now int64) bool { return max(last-now, now-last) < far })
}

// setsExpiry reports whether a word of a request matches expiryWord, in any case.
func setsExpiry(word string) bool {
	const longestScript = 2000
	if len(word) >= longestScript {
		return false
	}
	word = strings.ToUpper(word)
	has := func(marker string) bool { return strings.Contains(word, marker) }
	return slices.ContainsFunc(expiryMarkers, has) && expiryWord.MatchString(word)
}

// IsTimed reports whether a client has sent a request after which replies may depend on time.
func (t *Trace) IsTimed() bool {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.requests.isTimed
}

// HasExpiries reports whether a client has given a key a time to live that may pass during the scenario.
func (t *Trace) HasExpiries() bool {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.requests.hasExpiries
}

// IsPaused reports whether a client has told a node not to answer at this time.
func (t *Trace) IsPaused(node string) bool {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return time.Now().Before(t.requests.pausedUntil[node])
}
