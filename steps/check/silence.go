package check

import (
	"context"
	"errors"
	"os"
	"strings"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// silence is the reason why a node does not answer the queries.
type silence int

const (
	absent  silence = iota // no connection, or none to this node
	blocked                // it accepts a connection, and sends nothing
	busy                   // it replies BUSY
	full                   // it is at maxclients
	locked                 // it rejects the login, or TLS fails
)

const fullReply = "max number of clients"

// turnsAway reports whether a reply is one that the node gives to every command for now.
func turnsAway(reply wire.Value) bool {
	return reply.ErrorCode() == "BUSY" || reply.IsError() && strings.Contains(reply.Text, fullReply)
}

// silenceOf classifies the error of a query. A reply to the login is only available as text.
func silenceOf(err error) silence {
	var trouble *access.Trouble
	switch text := err.Error(); {
	case strings.Contains(text, fullReply):
		return full
	case strings.Contains(text, "BUSY "):
		return busy
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		if !strings.HasPrefix(text, "dialing ") || strings.Contains(text, " with TLS") {
			return blocked
		}
	case errors.As(err, &trouble) && trouble.Err == nil, strings.Contains(text, "asks for a password"),
		strings.Contains(text, "NOPERM"), strings.Contains(text, "certificate"):
		return locked
	}
	return absent
}

// explain returns the state of a node that runs, and what to do about it.
func (s silence) explain() (state, how string) {
	const keep = ". A restart loses what it has not saved, and a forced failover what it has not replicated"
	switch s {
	case blocked:
		return "accepting connections without answering", "wait: it is busy with a slow command or a script, is " +
			"swapping, or was paused or stopped. SLOWLOG GET names a command afterwards" + keep
	case busy:
		return "busy with a script or a module's command", "wait, or end a script that has not written yet with " +
			"SCRIPT KILL or FUNCTION KILL" + keep
	case full:
		return "at maxclients, and serving only existing connections", "close idle connections of the " +
			"applications, or raise maxclients on a connection that is open already" + keep
	case locked:
		return "running, but not with this login", "give it the same users, passwords and certificate authority as " +
			"the other nodes"
	}
	return "", ""
}

// isSilent reports whether the node does not answer for this reason.
func (m *member) isSilent(s silence) bool {
	return m.facts != nil && m.facts.Trouble != "" && m.facts.silence == s
}

// showsLife reports whether a node that does not answer still has a process, and so its keys.
func (m *member) showsLife() bool {
	return m.facts != nil && m.facts.Trouble != "" && !m.isSilent(absent)
}

// hasCrashed reports whether neither this check nor most nodes can connect to a node. They only flag it after the node
// timeout, and show a link for a moment whenever they try again.
func (p *clusterView) hasCrashed(m *member) bool {
	if !m.isSilent(absent) {
		return false
	}
	knowing := only(p.running(), func(other *member) bool { return other.lineOf(m) != nil })
	cut := only(knowing, func(other *member) bool { return !other.lineOf(m).Connected })
	return len(cut) > 0 && 2*len(cut) >= len(knowing)
}
