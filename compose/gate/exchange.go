package gate

import (
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Exchange is a request of a client, and what became of it.
type Exchange struct {
	At         time.Time // when the request came
	Node       string
	Connection int // numbered from 1
	Request    []string
	// Reply is as the client gets it. It has no Kind if there is none.
	Reply wire.Value
	// Queued has the requests of the transaction, for EXEC.
	Queued [][]string

	// What the connection had sent before the request: ASKING for it, READONLY, WATCH, and a password.
	Asking, ReadOnly, Watching, LoggedIn bool
	// Lost says that the client does not get the reply, and Due is when it gets one that is late.
	Lost bool
	Due  time.Time
}

// Command returns the name of the command in lower case.
func (e *Exchange) Command() string { return strings.ToLower(e.Request[0]) }

// Executed returns the requests that the node has carried out with this one: itself, those of its transaction, or none.
func (e *Exchange) Executed() [][]string {
	switch {
	case e.Reply.Kind == 0, e.Reply.IsError(), e.Reply.Kind == wire.Simple && e.Reply.Text == "QUEUED":
		return nil
	case e.Command() != "exec":
		return [][]string{e.Request}
	case e.Reply.Null:
		return nil
	}
	return e.Queued
}

// AsksForTopology reports whether the request is CLUSTER SLOTS, SHARDS or NODES.
func (e *Exchange) AsksForTopology() bool {
	return slices.Contains([]string{"slots", "shards", "nodes"}, e.clusterCommand())
}

// clusterCommand returns the subcommand of CLUSTER in lower case, or "".
func (e *Exchange) clusterCommand() string {
	if len(e.Request) < 2 || e.Command() != "cluster" {
		return ""
	}
	return strings.ToLower(e.Request[1])
}

// session is the state of a connection, as far as its requests tell.
type session struct {
	asking, readOnly, watching, loggedIn bool
	inTransaction                        bool
	queued                               [][]string
}

// note adds the state to a request, and then changes it as the request does.
func (s *session) note(e *Exchange) {
	e.Asking, e.ReadOnly, e.Watching, e.LoggedIn = s.asking, s.readOnly, s.watching, s.loggedIn
	command := e.Command()
	switch command {
	case "multi":
		s.inTransaction = true
	case "exec", "discard":
		e.Queued, s.queued, s.inTransaction, s.watching = s.queued, nil, false, false
	case "watch", "unwatch":
		s.watching = command == "watch"
	case "readonly", "readwrite":
		s.readOnly = command == "readonly"
	case "auth":
		s.loggedIn = true
	case "hello":
		s.loggedIn = s.loggedIn || len(e.Request) > 2 &&
			slices.ContainsFunc(e.Request[2:], func(word string) bool { return strings.EqualFold(word, "auth") })
	case "reset":
		*s = session{}
	default:
		if s.inTransaction {
			s.queued = append(s.queued, e.Request)
		}
	}
	s.asking = command == "asking" || s.asking && s.inTransaction
}
