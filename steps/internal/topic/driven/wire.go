package driven

import (
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// libraryTrafficActions look at the traffic since the last step began that called the library.
func (t *topic) libraryTrafficActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`no request of the library was redirected`, t.noneRedirected),
		step.Define(`the library has sent ASKING wherever it followed ASK`, t.hasSentAsking),
		step.Define(`no write of the call was executed twice`, t.noneTwice),
		step.Define(`the transaction was executed as a whole or not at all`, t.isWhole),
		step.Define(`no transaction was executed on a connection without WATCH`, t.wasWatched),
		step.Define(`the library has sent READONLY before each read from a replica`, t.hasSentReadOnly),
		step.Define(`node `+step.Node+` has answered a read of the library`, t.hasAnswered),
		step.Define(`the library has logged in on each connection`, t.hasLoggedIn),
		step.Define(`the number of (topology requests|open connections) is noted as "([^"]*)"`, t.noteNumber),
	}
}

func (t *topic) exchangesSince(since time.Time) []gate.Exchange {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return slices.DeleteFunc(slices.Clone(t.wire), func(e gate.Exchange) bool { return e.At.Before(since) })
}

// first describes the first exchange of the last calls that is wrong, or returns "".
func (t *topic) first(isWrong func(*gate.Exchange) bool) string {
	for _, e := range t.exchangesSince(t.since) {
		if isWrong(&e) {
			return fmt.Sprintf("%s at node %s, answered by %s", show.Command(e.Request), e.Node, e.Reply.Brief())
		}
	}
	return ""
}

// forbid checks that there is no such exchange.
func (t *topic) forbid(want string, isWrong func(*gate.Exchange) bool) error {
	if t.process == nil {
		return errNoClient
	}
	found := t.first(isWrong)
	return t.demand(found == "", found, want)
}

func isMoved(e *gate.Exchange) bool { return e.Reply.ErrorCode() == "MOVED" }

func (t *topic) redirection() string { return t.first(isMoved) }

func (t *topic) noneRedirected() error {
	if t.process == nil {
		return errNoClient
	}
	found := t.redirection()
	return t.demandInTime(found == "", found, "requests that go to the right node")
}

func (t *topic) hasSentAsking() error {
	if t.process == nil {
		return errNoClient
	}
	missing := t.gates.Findings().MissingAsking
	return t.demand(missing.Count == 0, "none: "+missing.First, "ASKING before a request that follows ASK")
}

func (t *topic) noneTwice() error {
	if t.last == nil {
		return errNoClient
	}
	n := t.mostExecutions(t.last)
	return t.demand(n <= 1, "a write that was executed "+times(n), "no repetition of what has succeeded")
}

func (t *topic) isWhole() error {
	return t.forbid("all writes of the transaction in one EXEC, or none", func(e *gate.Exchange) bool {
		executed := slices.DeleteFunc(slices.Clone(e.Executed()), func(r []string) bool { return !isWrite(r) })
		return len(executed) > 0 && len(executed) < len(t.last.Commands)
	})
}

func (t *topic) wasWatched() error {
	return t.forbid("WATCH on the connection that sends EXEC", func(e *gate.Exchange) bool {
		return slices.ContainsFunc(e.Executed(), isWrite) && !e.Watching
	})
}

func (t *topic) hasSentReadOnly() error {
	return t.forbid("READONLY on each connection that reads from a replica", func(e *gate.Exchange) bool {
		return isMoved(e) && !e.ReadOnly && t.Cluster.Shape.PrimaryOf(e.Node) != ""
	})
}

// readAt describes the first read of the last calls that a node has answered, or returns "".
func (t *topic) readAt(name string) string {
	return t.first(func(e *gate.Exchange) bool { return e.Node == name && e.Command() == "get" && e.Executed() != nil })
}

func (t *topic) hasAnswered(name string) error {
	return t.demandInTime(t.readAt(name) != "", "none at node "+name, "a read that this node answers")
}

func (t *topic) hasLoggedIn() error {
	return t.forbid("the password before any request for a key", func(e *gate.Exchange) bool {
		return !e.LoggedIn && (e.Command() == "get" || isWrite(e.Request))
	})
}

func (t *topic) noteNumber(of, what string) error {
	if t.process == nil {
		return errNoClient
	}
	if err := t.idle(time.Second); err != nil { // for what the library does in the background
		return err
	}
	n := t.gates.Connections()
	if of == "topology requests" {
		n = len(slices.DeleteFunc(t.exchangesSince(t.since),
			func(e gate.Exchange) bool { return !e.AsksForTopology() }))
	}
	t.Checks++
	t.Policies = append(t.Policies, reports.Policy{What: what, Outcome: fmt.Sprint(n)})
	return nil
}
