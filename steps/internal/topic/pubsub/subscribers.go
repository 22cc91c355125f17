package pubsub

import (
	"context"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) pubsubActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`a client subscribes to (channel|pattern|shard channel) "([^"]*)" on node `+step.Node,
			t.subscribes),
		step.Define(`a client caches what "([^"]*)" gives on node `+step.Node, t.caches),
		step.Define(`a client caches all keys that begin with "([^"]*)" on node `+step.Node, t.cachesPrefix),
	}
}

func (t *topic) pubsubStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`(?:the|both|all) subscribers? receives? "([^"]*)" on channel "([^"]*)"`, t.allReceive),
		step.Define(`no subscriber has received anything(?: more)?`, t.noneReceive),
		step.Define(`(?:the|both|all) subscribers? (?:is|are) unsubscribed from shard channel "([^"]*)"`,
			t.allAreUnsubscribed),
		step.Define(`the client is told to forget (everything|"[^"]*")`, t.cacheIsInvalid),
	}
}

// subscriber is a connection that receives messages.
type subscriber struct {
	on      *cluster.Member
	command string    // SUBSCRIBE or PSUBSCRIBE
	name    string    // of the channel, or the pattern
	form    wire.Kind // of its messages: arrays in RESP2, pushes in RESP3
	conn    *wire.Conn
	got     []wire.Value
	seen    int // how many of them were checked
}

// subscriptions has the command for each kind of subscription.
var subscriptions = map[string]string{"channel": "SUBSCRIBE", "pattern": "PSUBSCRIBE", "shard channel": "SSUBSCRIBE"}

func (t *topic) subscribes(kind, name, on string) error {
	m, err := t.Node(on)
	if err != nil {
		return err
	}
	s := &subscriber{on: m, command: subscriptions[kind], name: name, form: wire.Array}
	ctx, cancel := t.CommandContext()
	defer cancel()
	if err := t.connect(ctx, s); err != nil {
		return err
	}
	if len(t.subscribers)%2 == 0 { // every other subscriber uses RESP3, if the node has it
		value, err := s.conn.Do(ctx, "HELLO", "3")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		if !value.IsError() {
			s.form = wire.Push
		}
	}
	value, err := s.conn.Do(ctx, s.command, name)
	if err != nil {
		return t.NoAnswer(m, err)
	}
	confirmed := len(value.Items) == 3 && value.Items[1].Text == name
	return t.Check(on, confirmed, value.String(), "the confirmation of "+s.command+" "+name)
}

// connect opens the subscriber's own connection, which lasts until the scenario ends.
func (t *topic) connect(ctx context.Context, s *subscriber) (err error) {
	if s.conn, err = wire.Dial(ctx, s.on.Addr()); err != nil {
		return t.NoAnswer(s.on, err)
	}
	s.conn.Trace(func(e wire.Exchange) { t.Trace.Add(s.on.Name, e) })
	t.subscribers = append(t.subscribers, s)
	return nil
}

// caches sends a read with CLIENT TRACKING on. READONLY allows it on a replica as well.
func (t *topic) caches(command, on string) error {
	args, err := t.Command(command)
	if err != nil {
		return err
	}
	return t.tracks(on, []string{"READONLY"}, []string{"CLIENT", "TRACKING", "ON"}, args)
}

// cachesPrefix subscribes to the invalidations of all keys with a prefix.
func (t *topic) cachesPrefix(prefix, on string) error {
	return t.tracks(on, []string{"CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", prefix})
}

// tracks opens a RESP3 connection for invalidations, and sends requests on it.
func (t *topic) tracks(on string, requests ...[]string) error {
	m, err := t.Node(on)
	if err != nil {
		return err
	}
	s := &subscriber{on: m, command: "CLIENT TRACKING"}
	ctx, cancel := t.CommandContext()
	defer cancel()
	if err := t.connect(ctx, s); err != nil {
		return err
	}
	for _, request := range append([][]string{{"HELLO", "3"}}, requests...) {
		value, err := s.conn.Do(ctx, request...)
		if err != nil {
			return t.NoAnswer(m, err)
		}
		if err := t.CheckAccepted(m, request, value); err != nil {
			return err
		}
	}
	return nil
}

// cacheIsInvalid waits for the invalidation message.
func (t *topic) cacheIsInvalid(what string) error {
	keys := wire.Value{Kind: wire.Null, Null: true}
	if what != "everything" {
		keys = wire.Value{Kind: wire.Array, Items: []wire.Value{{Kind: wire.Bulk, Text: strings.Trim(what, `"`)}}}
	}
	expected := wire.Value{Kind: wire.Push, Items: []wire.Value{{Kind: wire.Bulk, Text: "invalidate"}, keys}}
	return t.eachSubscriberGets(func(*subscriber) wire.Value { return expected })
}

func (t *topic) allReceive(message, channel string) error {
	text, err := t.Resolve(message)
	if err != nil {
		return err
	}
	return t.eachSubscriberGets(func(s *subscriber) wire.Value { return s.message(channel, text) })
}

func (t *topic) noneReceive() error {
	for _, s := range t.subscribers {
		err := s.receive(t.Ctx)
		got := "nothing"
		if err == nil {
			got = s.got[len(s.got)-1].String()
		}
		if err := t.Check(s.on.Name, len(s.got) == s.seen, got, "nothing"); err != nil {
			return verdict.Found(got, err)
		}
	}
	return t.Check("", len(t.subscribers) > 0, "no subscriber", "subscribers")
}

// allAreUnsubscribed waits for the message that a node sends when it no longer serves the slot of a shard channel.
func (t *topic) allAreUnsubscribed(channel string) error {
	expected := []wire.Value{
		{Kind: wire.Bulk, Text: "sunsubscribe"}, {Kind: wire.Bulk, Text: channel}, {Kind: wire.Integer, Text: "0"},
	}
	return t.eachSubscriberGets(func(s *subscriber) wire.Value { return wire.Value{Kind: s.form, Items: expected} })
}

// eachSubscriberGets checks the next message of each subscriber.
func (t *topic) eachSubscriberGets(want func(*subscriber) wire.Value) error {
	for _, s := range t.subscribers {
		if len(s.got) == s.seen {
			if err := s.receive(t.Ctx); err != nil {
				return verdict.Found(verdict.None, t.Check(s.on.Name, false, "nothing", want(s).String()))
			}
		}
		if err := t.Check(s.on.Name, s.got[s.seen].Equal(want(s)), show.Text(s.got[s.seen].String()),
			show.Text(want(s).String())); err != nil {
			return err
		}
	}
	for _, s := range t.subscribers {
		s.seen++
	}
	return t.Check("", len(t.subscribers) > 0, "no subscriber", "subscribers")
}

// message returns a published message in the form that the subscriber receives.
func (s *subscriber) message(channel, text string) wire.Value {
	parts := []string{"message", channel, text}
	switch s.command {
	case "PSUBSCRIBE":
		parts = []string{"pmessage", s.name, channel, text}
	case "SSUBSCRIBE":
		parts[0] = "smessage"
	}
	value := wire.Value{Kind: s.form}
	for _, part := range parts {
		value.Items = append(value.Items, wire.Value{Kind: wire.Bulk, Text: part})
	}
	return value
}

// receive waits briefly for the next message.
func (s *subscriber) receive(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*cluster.PollInterval)
	defer cancel()
	value, err := s.conn.Receive(ctx)
	if err != nil {
		return fmt.Errorf("node %s: %w", s.on.Name, err)
	}
	s.got = append(s.got, value)
	return nil
}
