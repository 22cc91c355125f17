package engine

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// Injection replaces the replies of matching requests by an error, for tests of clients. Commands that only cluster
// nodes send are not affected.
type Injection struct {
	// Error is the reply without "-".
	Error string
	// Command is a command name in any case; empty: all commands with keys.
	Command string
	// Key must be among the keys of the request; empty: any.
	Key string
	// Times limits the number of errors; 0: until Withdraw.
	Times int
	// Hits counts the errors.
	Hits int
}

// Inject adds an injection. If several match, the oldest one applies.
func (e *Engine) Inject(i *Injection) {
	if i.Times == 0 || i.Hits < i.Times {
		e.injections = append(e.injections, i)
	}
}

// Withdraw removes an injection.
func (e *Engine) Withdraw(i *Injection) {
	e.injections = slices.DeleteFunc(e.injections, func(other *Injection) bool { return other == i })
}

// Relay lets the node that an injected ASK names serve a slot which it does not import.
type Relay struct {
	Slot slot.Slot
	// Do has the owner execute requests in a database, and returns the last reply in a version of RESP.
	Do func(requests [][]string, database, protocol int) []byte
}

// SetRelays replaces all relays.
func (e *Engine) SetRelays(all []*Relay) { e.relays = all }

// relayed answers a request that follows ASKING in the slot of a relay, and reports whether it has.
func (e core) relayed(c *Call) bool {
	s := c.Session
	// These would need the client's own connection to the owner.
	if !s.Asking || e.Cluster == nil || c.Cmd.Name == "watch" || c.flags.Has(ShardChannel) {
		return false
	}
	to := e.route(c)
	i := slices.IndexFunc(e.relays, func(r *Relay) bool { return r.Slot == to.slot })
	if to.verdict != moved || i < 0 {
		return false
	}
	requests := [][]string{texts(c.Args)}
	switch {
	case s.queue == nil:
	case c.Cmd.Name != "exec":
		s.queue.add(c.Cmd, c.Args, c.flags)
		c.Reply.Simple("QUEUED")
		return true
	case s.queue.broken:
		return false
	default:
		requests = [][]string{{"MULTI"}}
		for _, r := range s.queue.requests {
			requests = append(requests, texts(r.args))
		}
		requests = append(requests, []string{"EXEC"})
		e.discard(s)
	}
	c.Reply.Buf = append(c.Reply.Buf, e.relays[i].Do(requests, s.database, int(s.Reply.Proto))...)
	return true
}

func texts(args [][]byte) (all []string) {
	for _, arg := range args {
		all = append(all, string(arg))
	}
	return all
}

// injected returns the injected error for a request, or an empty text.
func (e *Engine) injected(c *Call) string {
	if c.Session.Primary || c.Session.Replica != nil || c.Cmd.Flags.Has(AsksItself) {
		return ""
	}
	for _, i := range e.injections {
		if i.fits(c) {
			i.Hits++
			if i.Hits == i.Times {
				e.Withdraw(i)
			}
			return i.Error
		}
	}
	return ""
}

func (i *Injection) fits(c *Call) bool {
	if c.Session.Asking && strings.HasPrefix(i.Error, "ASK ") { // it comes from a relay
		return false
	}
	if i.Command != "" && !Is([]byte(i.Command), c.Cmd.Name) {
		return false
	}
	if i.Command != "" && i.Key == "" {
		return true
	}
	var keys keyWalk
	keys.begin(c)
	for key, ok := keys.next(); ok; key, ok = keys.next() {
		if i.Key == "" || i.Key == string(key) {
			return true
		}
	}
	return false
}
