package steps

import (
	"context"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) pubsubActions() []sentence {
	return []sentence{
		{`a client subscribes to (channel|pattern|shard channel) "([^"]*)" on node ` + one, w.subscribes},
		{`a client caches what "([^"]*)" gives on node ` + one, w.caches},
		{`a client caches all keys that begin with "([^"]*)" on node ` + one, w.cachesPrefix},
	}
}

func (w *World) pubsubStatements() []sentence {
	return []sentence{
		{`(?:the|both|all) subscribers? receives? "([^"]*)" on channel "([^"]*)"`, w.allReceive},
		{`no subscriber has received anything(?: more)?`, w.noneReceive},
		{`(?:the|both|all) subscribers? (?:is|are) unsubscribed from shard channel "([^"]*)"`, w.allAreUnsubscribed},
		{`the client is told to forget (everything|"[^"]*")`, w.cacheIsInvalid},
	}
}

// subscriber is a connection that receives messages.
type subscriber struct {
	on      *member
	command string    // SUBSCRIBE or PSUBSCRIBE
	name    string    // of the channel, or the pattern
	form    wire.Kind // of its messages: arrays in RESP2, pushes in RESP3
	conn    *wire.Conn
	got     []wireValue
	seen    int // how many of them were checked
}

// subscriptions has the command for each kind of subscription.
var subscriptions = map[string]string{"channel": "SUBSCRIBE", "pattern": "PSUBSCRIBE", "shard channel": "SSUBSCRIBE"}

func (w *World) subscribes(kind, name, on string) error {
	m, err := w.node(on)
	if err != nil {
		return err
	}
	s := &subscriber{on: m, command: subscriptions[kind], name: name, form: wire.Array}
	ctx, cancel := w.commandContext()
	defer cancel()
	if err := w.connect(ctx, s); err != nil {
		return err
	}
	if len(w.subscribers)%2 == 0 { // every other subscriber uses RESP3, if the node has it
		value, err := s.conn.Do(ctx, "HELLO", "3")
		if err != nil {
			return w.noAnswer(m, err)
		}
		if !value.IsError() {
			s.form = wire.Push
		}
	}
	value, err := s.conn.Do(ctx, s.command, name)
	if err != nil {
		return w.noAnswer(m, err)
	}
	confirmed := len(value.Items) == 3 && value.Items[1].Text == name
	return w.check(on, confirmed, value.String(), "the confirmation of "+s.command+" "+name)
}

// connect opens the subscriber's own connection, which lasts until the scenario ends.
func (w *World) connect(ctx context.Context, s *subscriber) (err error) {
	if s.conn, err = wire.Dial(ctx, s.on.Addr()); err != nil {
		return w.noAnswer(s.on, err)
	}
	s.conn.Trace(func(e wire.Exchange) { w.trace.add(s.on.name, e) })
	w.subscribers = append(w.subscribers, s)
	return nil
}

// caches sends a read with CLIENT TRACKING on. READONLY allows it on a replica as well.
func (w *World) caches(command, on string) error {
	args, err := w.command(command)
	if err != nil {
		return err
	}
	return w.tracks(on, []string{"READONLY"}, []string{"CLIENT", "TRACKING", "ON"}, args)
}

// cachesPrefix subscribes to the invalidations of all keys with a prefix.
func (w *World) cachesPrefix(prefix, on string) error {
	return w.tracks(on, []string{"CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", prefix})
}

// tracks opens a RESP3 connection for invalidations, and sends requests on it.
func (w *World) tracks(on string, requests ...[]string) error {
	m, err := w.node(on)
	if err != nil {
		return err
	}
	s := &subscriber{on: m, command: "CLIENT TRACKING"}
	ctx, cancel := w.commandContext()
	defer cancel()
	if err := w.connect(ctx, s); err != nil {
		return err
	}
	for _, request := range append([][]string{{"HELLO", "3"}}, requests...) {
		value, err := s.conn.Do(ctx, request...)
		if err != nil {
			return w.noAnswer(m, err)
		}
		if err := w.checkAccepted(m, request, value); err != nil {
			return err
		}
	}
	return nil
}

// cacheIsInvalid waits for the invalidation message.
func (w *World) cacheIsInvalid(what string) error {
	keys := wireValue{Kind: wire.Null, Null: true}
	if what != "everything" {
		keys = wireValue{Kind: wire.Array, Items: []wireValue{{Kind: wire.Bulk, Text: strings.Trim(what, `"`)}}}
	}
	expected := wireValue{Kind: wire.Push, Items: []wireValue{{Kind: wire.Bulk, Text: "invalidate"}, keys}}
	return w.eachSubscriberGets(func(*subscriber) wireValue { return expected })
}

func (w *World) allReceive(message, channel string) error {
	text, err := w.resolve(message)
	if err != nil {
		return err
	}
	return w.eachSubscriberGets(func(s *subscriber) wireValue { return s.message(channel, text) })
}

func (w *World) noneReceive() error {
	for _, s := range w.subscribers {
		err := s.receive(w.ctx)
		got := "nothing"
		if err == nil {
			got = s.got[len(s.got)-1].String()
		}
		if err := w.check(s.on.name, len(s.got) == s.seen, got, "nothing"); err != nil {
			return err
		}
	}
	return w.check("", len(w.subscribers) > 0, "nobody has subscribed", "subscribers")
}

// allAreUnsubscribed waits for the message that a node sends when it no longer serves the slot of a shard channel.
func (w *World) allAreUnsubscribed(channel string) error {
	expected := []wireValue{
		{Kind: wire.Bulk, Text: "sunsubscribe"}, {Kind: wire.Bulk, Text: channel}, {Kind: wire.Integer, Text: "0"},
	}
	return w.eachSubscriberGets(func(s *subscriber) wireValue { return wireValue{Kind: s.form, Items: expected} })
}

// eachSubscriberGets checks the next message of each subscriber.
func (w *World) eachSubscriberGets(want func(*subscriber) wireValue) error {
	for _, s := range w.subscribers {
		if len(s.got) == s.seen {
			if err := s.receive(w.ctx); err != nil {
				return w.check(s.on.name, false, "nothing", want(s).String())
			}
		}
		if err := w.check(s.on.name, s.got[s.seen].Equal(want(s)), truncate(s.got[s.seen].String()),
			truncate(want(s).String())); err != nil {
			return err
		}
	}
	for _, s := range w.subscribers {
		s.seen++
	}
	return w.check("", len(w.subscribers) > 0, "nobody has subscribed", "subscribers")
}

// message returns a published message in the form that the subscriber receives.
func (s *subscriber) message(channel, text string) wireValue {
	parts := []string{"message", channel, text}
	switch s.command {
	case "PSUBSCRIBE":
		parts = []string{"pmessage", s.name, channel, text}
	case "SSUBSCRIBE":
		parts[0] = "smessage"
	}
	value := wireValue{Kind: s.form}
	for _, part := range parts {
		value.Items = append(value.Items, wireValue{Kind: wire.Bulk, Text: part})
	}
	return value
}

// receive waits briefly for the next message.
func (s *subscriber) receive(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*pollInterval)
	defer cancel()
	value, err := s.conn.Receive(ctx)
	if err != nil {
		return fmt.Errorf("node %s: %w", s.on.name, err)
	}
	s.got = append(s.got, value)
	return nil
}
