package steps

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// lens returns the translation for one connection.
func (g *guest) lens() wire.Lens { return &guestLens{guest: g} }

// guestLens translates the requests and replies of one connection.
type guestLens struct {
	*guest
	queueing bool     // between MULTI and EXEC
	queued   []string // keys that EXEC may write
}

// Request implements wire.Lens: it maps keys, and adds an expiry to those that are written.
func (l *guestLens) Request(args []string) (sent []string, behind [][]string, err error) {
	name := commandName(args)
	if needed := permissionFor(args); needed > l.allowed && !l.trusted {
		return nil, nil,
			&unsupported{fmt.Sprintf("%s is not sent to a cluster that others use; %s", name, needed.flag())}
	}
	kind := requestKinds[name]
	sent = slices.Clone(args)
	var keys []string
	if kind.keys != nil {
		for _, place := range kind.keys(args) {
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
		if login := l.c.members[0].way.Login(); login != nil { // the scenario does not log in itself
			return sent, [][]string{login}, nil
		}
		return sent, nil, nil
	case "SPUBLISH", "SSUBSCRIBE", "SUNSUBSCRIBE":
		return sent, nil, nil // channels need no expiry
	}
	if !kind.writes {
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

// expiresEarlier reports whether a SET has an expiry of its own that is not after the suite's.
func expiresEarlier(args []string) bool {
	const firstOption = 3 // SET key value
	if commandName(args) != "SET" {
		return false
	}
	for i := firstOption; i+1 < len(args); i++ {
		life := number(args[i+1])
		switch strings.ToUpper(args[i]) {
		case "EX":
			return 0 < life && life <= number(guestExpiry)
		case "PX":
			return 0 < life && life <= 1000*number(guestExpiry)
		}
	}
	return false
}

// expire returns commands that let keys expire even if the run is killed.
func (l *guestLens) expire(keys []string) (all [][]string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, key := range keys {
		l.written[key] = true
		all = append(all, []string{"EXPIRE", key, guestExpiry})
	}
	return all
}

// Raw implements wire.Lens for requests that a scenario writes as bytes. They keep their form. The expiry for written
// keys is appended; its reply stays unread, since such a connection is used once.
func (l *guestLens) Raw(b []byte) ([]byte, error) {
	requests, whole := rawRequests(b)
	if !whole {
		if l.trusted {
			return b, nil
		}
		return nil, &unsupported{"these bytes are not sent to a cluster that others use"}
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

// Reply implements wire.Lens: it maps keys and slots back to the scenario's. A redirection without a host means the
// host of the node that answered; such a cluster has all its nodes there.
func (l *guestLens) Reply(v wire.Value) wire.Value {
	if m := redirected.FindStringSubmatch(v.Text); v.IsError() && m != nil {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		if ours, known := l.ours[number(m[2])]; known {
			to := v.Text[len(m[0]):]
			if strings.HasPrefix(to, ":") {
				to = l.c.members[0].host() + to
			}
			v.Text = m[1] + " " + itoa(ours) + " " + to
		}
		return v
	}
	return v.With(func(text string) string {
		if !strings.Contains(text, guestPrefix) {
			return text
		}
		return ownName.ReplaceAllString(text, "")
	})
}
