package gate

import (
	"slices"
	"strings"
	"time"
)

// Fault is something that happens to matching requests. Exactly one of Error, Drop, LoseReply, Delay and Stall should
// be set.
type Fault struct {
	// Node is the node that gets the request, by its own address or that of its gate; empty: any.
	Node string
	// Command is a command name in any case; empty: any, apart from those about the connection and the cluster.
	Command string
	// Key must be among the arguments of the request; empty: any.
	Key string
	// Times limits the number of hits; 0: unlimited. For limits the time after the first hit; 0: unlimited.
	Times int
	For   time.Duration
	// OnlyOpen spares the connections that are opened later.
	OnlyOpen bool

	// Error is the reply, without "-". The request is not executed.
	Error string
	// Drop closes the connection. The request is not executed.
	Drop bool
	// LoseReply closes the connection after the request was executed, and Delay holds its reply back, with all that
	// follow. For a request in a transaction, that is the reply to EXEC.
	LoseReply bool
	Delay     time.Duration
	// Stall is Delay for the second half of the reply.
	Stall time.Duration
}

// Injection is an active Fault.
type Injection struct {
	gates *Gates
	fault Fault
	nodes *[]string // none: all. The pointer keeps Injection comparable, as it was released
	last  int       // the number of the last connection before it
	hits  int
	first time.Time
}

// Inject adds a fault. If several match a request, the oldest one applies.
func (g *Gates) Inject(f Fault) *Injection { return g.InjectAt(nil, f) }

// InjectAt is Inject for several nodes, which share the hits. They are in addition to f.Node.
func (g *Gates) InjectAt(nodes []string, f Fault) *Injection {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	i := &Injection{gates: g, fault: f, nodes: new([]string), last: g.evaluation.Connections}
	for _, node := range append([]string{f.Node}, nodes...) {
		behind := slices.IndexFunc(g.gates, func(one *gate) bool { return g.addrOf(one.announced) == node })
		if behind >= 0 {
			node = g.gates[behind].node
		}
		if node != "" {
			*i.nodes = append(*i.nodes, node)
		}
	}
	g.injections = append(g.injections, i)
	return i
}

// Heal removes all faults.
func (g *Gates) Heal() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.injections = nil
}

// Hits returns the number of requests that the fault has hit.
func (i *Injection) Hits() int {
	i.gates.mutex.Lock()
	defer i.gates.mutex.Unlock()
	return i.hits
}

// Remove ends the fault.
func (i *Injection) Remove() {
	i.gates.mutex.Lock()
	defer i.gates.mutex.Unlock()
	i.gates.injections = slices.DeleteFunc(i.gates.injections, func(other *Injection) bool { return other == i })
}

// housekeeping lists the commands that a library sends for itself.
var housekeeping = []string{"hello", "auth", "client", "cluster", "command", "info", "ping", "select", "readonly",
	"readwrite", "asking", "multi", "exec", "discard", "unwatch", "quit"}

// faultFor returns the fault that hits a request, or the zero Fault.
func (g *Gates) faultFor(e *Exchange) Fault {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.injections = slices.DeleteFunc(g.injections, func(i *Injection) bool { return i.isOver(e.At) })
	for _, i := range g.injections {
		if i.matches(e) {
			if i.hits++; i.hits == 1 {
				i.first = e.At
			}
			return i.fault
		}
	}
	return Fault{}
}

func (i *Injection) isOver(now time.Time) bool {
	return i.fault.Times > 0 && i.hits >= i.fault.Times ||
		i.fault.For > 0 && i.hits > 0 && now.Sub(i.first) >= i.fault.For
}

func (i *Injection) matches(e *Exchange) bool {
	f := &i.fault
	if len(*i.nodes) > 0 && !slices.Contains(*i.nodes, e.Node) || f.OnlyOpen && e.Connection > i.last ||
		f.Key != "" && !slices.Contains(e.Request[1:], f.Key) {
		return false
	}
	if f.Command == "" {
		return !slices.Contains(housekeeping, e.Command())
	}
	return strings.EqualFold(f.Command, e.Request[0])
}
