package cluster

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// NewTranslator returns the translator for a new connection.
func (g *Shared) NewTranslator() wire.Lens { return &translator{Shared: g} }

// translator translates the requests and replies of one connection.
type translator struct {
	*Shared
	queueing bool     // between MULTI and EXEC
	queued   []string // keys that EXEC may write
}

// Request implements wire.Lens: it maps keys, and adds an expiry to those that are written.
func (l *translator) Request(args []string) (sent []string, behind [][]string, err error) {
	name := show.CommandName(args)
	if needed := PermissionFor(args); needed > l.allowed && !l.trusted {
		return nil, nil,
			&verdict.Unsupported{Reason: fmt.Sprintf("%s is not sent to a cluster that others use; %s", name,
				needed.Flag())}
	}
	command := sharedCommands[name]
	sent = slices.Clone(args)
	var keys []string
	if command.keys != nil {
		for _, place := range command.keys(args) {
			sent[place] = l.key(args[place])
			keys = append(keys, sent[place])
		}
	}
	switch name {
	case "MULTI":
		l.queueing, l.queued = true, nil
		return sent, nil, nil
	case "EXEC":
		keys, l.queueing, l.queued = l.queued, false, nil
		return sent, l.expire(keys), nil
	case "DISCARD":
		l.queueing, l.queued = false, nil
		return sent, nil, nil
	case "RESET":
		l.queueing, l.queued = false, nil
		if login := l.c.Members[0].Access.Login(); login != nil { // the scenario does not log in itself
			return sent, [][]string{login}, nil
		}
		return sent, nil, nil
	case "SPUBLISH", "SSUBSCRIBE", "SUNSUBSCRIBE":
		return sent, nil, nil // channels need no expiry
	}
	if !command.writes {
		return sent, nil, nil
	}
	if l.queueing {
		l.queued = append(l.queued, keys...)
		return sent, nil, nil
	}
	ends := l.expire(keys)
	if expiresEarlier(args) {
		return sent, nil, nil // keep the scenario's own expiry
	}
	return sent, ends, nil
}

// expiresEarlier reports whether a SET has its own expiry of at most sharedExpiry.
func expiresEarlier(args []string) bool {
	const firstOption = 3 // SET key value
	if show.CommandName(args) != "SET" {
		return false
	}
	for i := firstOption; i+1 < len(args); i++ {
		life := parse.Number(args[i+1])
		switch strings.ToUpper(args[i]) {
		case "EX":
			return 0 < life && life <= parse.Number(sharedExpiry)
		case "PX":
			return 0 < life && life <= 1000*parse.Number(sharedExpiry)
		}
	}
	return false
}

// expire returns the commands that make keys expire, in case the run is killed.
func (l *translator) expire(keys []string) (all [][]string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, key := range keys {
		l.written[key] = true
		all = append(all, []string{"EXPIRE", key, sharedExpiry})
	}
	return all
}

// Raw implements wire.Lens for requests that a scenario writes as bytes. They keep their form. The expiry for written
// keys is appended; its reply stays unread, since such a connection is used once.
func (l *translator) Raw(b []byte) ([]byte, error) {
	requests, whole := RawRequests(b)
	if !whole {
		if l.trusted {
			return b, nil
		}
		return nil, &verdict.Unsupported{Reason: "these bytes are not sent to a cluster that others use"}
	}
	var ends []byte
	for _, args := range requests {
		sent, behind, err := l.Request(args)
		if err != nil {
			return nil, err
		}
		for i, word := range args {
			if sent[i] != word {
				b = bytes.Replace(b, wire.AppendCommand(nil, word)[len("*1\r\n"):],
					wire.AppendCommand(nil, sent[i])[len("*1\r\n"):], 1)
				if !bytes.Contains(b, []byte("*")) { // an inline command
					b = bytes.Replace(b, []byte(word), []byte(sent[i]), 1)
				}
			}
		}
		for _, more := range behind {
			ends = wire.AppendCommand(ends, more...)
		}
	}
	return append(b, ends...), nil
}

// redirected matches a redirection and its slot.
var redirected = regexp.MustCompile(`^(MOVED|ASK) (\d+) `)

// Reply implements wire.Lens: it maps keys and slots back to the scenario's. It completes a redirection without a host,
// since all nodes of such a cluster are on the same host.
func (l *translator) Reply(v wire.Value) wire.Value {
	if m := redirected.FindStringSubmatch(v.Text); v.IsError() && m != nil {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		if slot, known := l.toScenario[parse.Number(m[2])]; known {
			to := v.Text[len(m[0]):]
			if strings.HasPrefix(to, ":") {
				to = l.c.Members[0].Host() + to
			}
			v.Text = m[1] + " " + strconv.Itoa(slot) + " " + to
		}
		return v
	}
	return v.With(func(text string) string {
		if !strings.Contains(text, SharedPrefix) {
			return text
		}
		return realKeyPrefix.ReplaceAllString(text, "")
	})
}
