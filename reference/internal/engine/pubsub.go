package engine

import (
	"bytes"
	"maps"
	"slices"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/glob"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// pubsubCommands are Pub/Sub, for the whole cluster and by shard.
var pubsubCommands = []Command{
	{
		Name: "subscribe", Arity: -2, Flags: PubSub | NoScript | Loading | Stale | InSubscription,
		Channels: allChannels, Group: "pubsub", Since: "2.0.0",
		Complexity: "O(N) in the number of channels", Summary: "Subscribes to channels", Run: subscribe,
	},
	{
		Name: "unsubscribe", Arity: -1, Flags: PubSub | NoScript | Loading | Stale | InSubscription,
		Group: "pubsub", Since: "2.0.0",
		Complexity: "O(N) in the number of channels", Summary: "Unsubscribes from the given channels, or from all",
		Run: unsubscribe,
	},
	{
		Name: "psubscribe", Arity: -2, Flags: PubSub | NoScript | Loading | Stale | InSubscription,
		Channels: allChannelPatterns, Group: "pubsub", Since: "2.0.0",
		Complexity: "O(N) in the number of patterns", Summary: "Subscribes to all channels that match patterns",
		Run: psubscribe,
	},
	{
		Name: "punsubscribe", Arity: -1, Flags: PubSub | NoScript | Loading | Stale | InSubscription,
		Group: "pubsub", Since: "2.0.0",
		Complexity: "O(N) in the number of patterns", Summary: "Unsubscribes from the given patterns, or from all",
		Run: punsubscribe,
	},
	{
		Name: "ssubscribe", Arity: -2, Flags: PubSub | NoScript | Loading | Stale | InSubscription | ShardChannel,
		Group: "pubsub", Since: "7.0.0",
		Keys: AllKeys(1, NotAKey), Channels: allChannels, Complexity: "O(N) in the number of channels",
		Summary: "Subscribes to shard channels, all in the same slot", Run: ssubscribe,
	},
	{
		Name: "sunsubscribe", Arity: -1, Flags: PubSub | NoScript | Loading | Stale | InSubscription | ShardChannel,
		Group: "pubsub", Since: "7.0.0",
		Keys: AllKeys(1, NotAKey), Complexity: "O(N) in the number of channels",
		Summary: "Unsubscribes from the given shard channels, or from all", Run: sunsubscribe,
	},
	{
		Name: "publish", Arity: 3, Flags: PubSub | Loading | Stale | Fast | MayReplicate, Channels: firstChannel,
		Group: "pubsub", Since: "2.0.0",
		Complexity: "O(N+M) in the number of subscribers of the channel and of all patterns",
		Summary:    "Publishes a message to a channel", Run: publish,
	},
	{
		Name: "spublish", Arity: 3, Flags: PubSub | Loading | Stale | Fast | MayReplicate | ShardChannel,
		Group: "pubsub", Since: "7.0.0",
		Keys: OneKey(NotAKey), Channels: firstChannel, Complexity: "O(N) in the number of subscribers of the channel",
		Summary: "Publishes a message to a shard channel", Run: spublish,
	},
	{
		Name: "pubsub", Arity: -2, Group: "pubsub", Since: "2.8.0",
		Complexity: "Depends on the subcommand", Summary: "Shows channels and their subscribers",
	},
	{
		Name: "pubsub|channels", Arity: -2, Flags: PubSub | Loading | Stale, Group: "pubsub", Since: "2.8.0",
		Complexity: "O(N) in the number of channels", Syntax: "[<pattern>]",
		Summary: "Lists the channels that have subscribers", Run: pubsubChannels,
	},
	{
		Name: "pubsub|numsub", Arity: -2, Flags: PubSub | Loading | Stale, Group: "pubsub", Since: "2.8.0",
		Complexity: "O(N) in the number of channels given", Syntax: "[<channel> ...]",
		Summary: "Counts the subscribers of channels", Run: pubsubNumsub,
	},
	{
		Name: "pubsub|numpat", Arity: 2, Flags: PubSub | Loading | Stale, Group: "pubsub", Since: "2.8.0",
		Complexity: "O(1)", Summary: "Counts the patterns that have subscribers", Run: pubsubNumpat,
	},
	{
		Name: "pubsub|shardchannels", Arity: -2, Flags: PubSub | Loading | Stale, Group: "pubsub", Since: "7.0.0",
		Complexity: "O(N) in the number of channels", Syntax: "[<pattern>]",
		Summary: "Lists the shard channels that have subscribers", Run: pubsubChannels,
	},
	{
		Name: "pubsub|shardnumsub", Arity: -2, Flags: PubSub | Loading | Stale, Group: "pubsub", Since: "7.0.0",
		Complexity: "O(N) in the number of channels given", Syntax: "[<shardchannel> ...]",
		Summary: "Counts the subscribers of shard channels", Run: pubsubNumsub,
	},
	{
		Name: "pubsub|help", Arity: 2, Flags: Loading | Stale, Group: "pubsub", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
}

// messages has the subscriptions on this node.
type messages struct {
	held []byte // messages to the client of the running request, in RESP3: they follow the reply

	channels channelSubscribers
	shard    channelSubscribers
	patterns []patternSubscribers // in the order of their first subscription
}

// channelSubscribers has the subscribers by channel, in the order of their subscription.
type channelSubscribers map[string][]*Session

// patternSubscribers has the subscribers of a pattern.
type patternSubscribers struct {
	pattern   string
	listeners []*Session
}

// subscriptions has the subscriptions of a client.
type subscriptions struct {
	channels map[string]struct{}
	shard    map[string]struct{}
	patterns []string
}

// start creates the maps.
func (m *messages) start() { m.channels, m.shard = make(channelSubscribers), make(channelSubscribers) }

// subscribed reports whether the client has any subscription.
func (s *Session) subscribed() bool {
	return len(s.subscriptions.channels)+len(s.subscriptions.shard)+len(s.subscriptions.patterns) > 0
}

// globalCount returns the count in confirmations for channels and patterns.
func (s *Session) globalCount() int {
	return len(s.subscriptions.channels) + len(s.subscriptions.patterns)
}

// add subscribes s to a channel.
func (a channelSubscribers) add(name string, s *Session) { a[name] = append(a[name], s) }

// drop unsubscribes s from a channel.
func (a channelSubscribers) drop(name string, s *Session) {
	listeners := a[name]
	remove(&listeners, s)
	if len(listeners) == 0 {
		delete(a, name)
	} else {
		a[name] = listeners
	}
}

// confirm writes a confirmation. CLIENT REPLY does not suppress it.
func confirm(w *resp.Writer, kind string, name []byte, count int) {
	w.Push(3)
	w.BulkString(kind)
	if name == nil {
		w.Null()
	} else {
		w.Bulk(name)
	}
	w.Int(int64(count))
}

func subscribe(c *Call) {
	s := c.Session
	if s.subscriptions.channels == nil {
		s.subscriptions.channels = make(map[string]struct{})
	}
	for _, name := range c.Args[1:] {
		_, already := s.subscriptions.channels[string(name)]
		if !already || c.Defects.Has(defect.SubscribedTwice) {
			s.subscriptions.channels[string(name)] = struct{}{}
			c.messages.channels.add(string(name), s)
		}
		count := s.globalCount()
		if c.Defects.Has(defect.CountsWithoutPatterns) {
			count = len(s.subscriptions.channels)
		}
		confirm(&s.Reply, "subscribe", name, count)
	}
}

func ssubscribe(c *Call) {
	s := c.Session
	if c.InTransaction {
		c.Error("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client")
		return
	}
	if s.subscriptions.shard == nil {
		s.subscriptions.shard = make(map[string]struct{})
	}
	for _, name := range c.Args[1:] {
		if _, already := s.subscriptions.shard[string(name)]; !already {
			s.subscriptions.shard[string(name)] = struct{}{}
			c.messages.shard.add(string(name), s)
		}
		confirm(&s.Reply, "ssubscribe", name, len(s.subscriptions.shard))
	}
}

func psubscribe(c *Call) {
	for _, pattern := range c.Args[1:] {
		c.addPattern(c.Session, string(pattern))
		confirm(&c.Session.Reply, "psubscribe", pattern, c.Session.globalCount())
	}
}

// addPattern subscribes s to a pattern.
func (e *Engine) addPattern(s *Session, pattern string) {
	if slices.Contains(s.subscriptions.patterns, pattern) {
		return
	}
	s.subscriptions.patterns = append(s.subscriptions.patterns, pattern)
	m := &e.messages
	for i := range m.patterns {
		if m.patterns[i].pattern == pattern {
			m.patterns[i].listeners = append(m.patterns[i].listeners, s)
			return
		}
	}
	m.patterns = append(m.patterns, patternSubscribers{pattern, []*Session{s}})
}

// dropPattern unsubscribes s from a pattern.
func (e *Engine) dropPattern(s *Session, pattern string) {
	at := slices.Index(s.subscriptions.patterns, pattern)
	if at < 0 {
		return
	}
	s.subscriptions.patterns = slices.Delete(s.subscriptions.patterns, at, at+1)
	m := &e.messages
	for i := range m.patterns {
		if m.patterns[i].pattern == pattern {
			remove(&m.patterns[i].listeners, s)
			if len(m.patterns[i].listeners) == 0 {
				m.patterns = slices.Delete(m.patterns, i, i+1)
			}
			return
		}
	}
}

func unsubscribe(c *Call) {
	s := c.Session
	unsubscribeFrom(c, "unsubscribe", slices.Sorted(maps.Keys(s.subscriptions.channels)), func(name string) int {
		if _, there := s.subscriptions.channels[name]; there {
			delete(s.subscriptions.channels, name)
			if !c.Defects.Has(defect.UnsubscribedHear) {
				c.messages.channels.drop(name, s)
			}
		}
		return s.globalCount()
	})
	if c.Defects.Has(defect.UnsubscribeEndsShard) {
		for name := range s.subscriptions.shard {
			c.messages.shard.drop(name, s)
		}
		clear(s.subscriptions.shard)
	}
}

func sunsubscribe(c *Call) {
	s := c.Session
	all := slices.Sorted(maps.Keys(s.subscriptions.shard))
	unsubscribeFrom(c, "sunsubscribe", all, func(name string) int {
		if _, there := s.subscriptions.shard[name]; there {
			delete(s.subscriptions.shard, name)
			if !c.Defects.Has(defect.SUnsubscribesOneSlot) || c.SlotOf([]byte(name)) == c.SlotOf([]byte(all[0])) {
				c.messages.shard.drop(name, s)
			}
		}
		return len(s.subscriptions.shard)
	})
	if c.Defects.Has(defect.SUnsubscribeEndsAll) {
		for name := range s.subscriptions.channels {
			c.messages.channels.drop(name, s)
		}
		clear(s.subscriptions.channels)
	}
}

func punsubscribe(c *Call) {
	s := c.Session
	unsubscribeFrom(c, "punsubscribe", slices.Clone(s.subscriptions.patterns), func(pattern string) int {
		c.dropPattern(s, pattern)
		return s.globalCount()
	})
}

// unsubscribeFrom unsubscribes from the channels in the request, or from all, and confirms each. If there is none, it
// sends one confirmation.
func unsubscribeFrom(c *Call, kind string, all []string, drop func(name string) (left int)) {
	w := &c.Session.Reply
	if len(c.Args) > 1 {
		for _, name := range c.Args[1:] {
			confirm(w, kind, name, drop(string(name)))
		}
		return
	}
	for _, name := range all {
		confirm(w, kind, []byte(name), drop(name))
	}
	if len(all) == 0 && !c.Defects.Has(defect.UnsubscribeUnsaid) {
		confirm(w, kind, nil, drop(""))
	}
}

// unsubscribeAll removes all subscriptions of a session, at its end or for RESET.
func (e *Engine) unsubscribeAll(s *Session) {
	for name := range s.subscriptions.channels {
		e.messages.channels.drop(name, s)
	}
	for name := range s.subscriptions.shard {
		e.messages.shard.drop(name, s)
	}
	for _, pattern := range slices.Clone(s.subscriptions.patterns) {
		e.dropPattern(s, pattern)
	}
	s.subscriptions = subscriptions{}
}

// SlotsGone ends the sharded subscriptions of slots that this node no longer serves (removeChannelsInSlot), and resets
// their statistics.
func (e *Engine) SlotsGone(slots *slot.Set) {
	e.costsGone(slots)
	e.noteLost(slots)
	e.redirectOtherSlots(slots)
	e.waits.lastCheck = e.Now.Mono - waitCheckPeriod // clients blocked on their keys are redirected at once
	for _, name := range slices.Sorted(maps.Keys(e.messages.shard)) {
		if !slots.Has(e.SlotOf([]byte(name))) && !e.Defects.Has(defect.AllSubscribersGo) {
			continue
		}
		e.CrashWith(defect.GoneSubscribersCrash)
		for i, s := range e.messages.shard[name] {
			if i > 0 && e.Defects.Has(defect.OneSubscriberUnsubscribed) {
				break
			}
			delete(s.subscriptions.shard, name)
			confirm(&s.Reply, "sunsubscribe", []byte(name), len(s.subscriptions.shard))
			e.sends(s)
		}
		delete(e.messages.shard, name)
	}
}

func publish(c *Call) {
	receivers := c.deliver(c.Args[1], c.Args[2], false)
	if c.Cluster != nil {
		if !c.InTransaction || !c.Defects.Has(defect.PublishInMultiStays) {
			c.publishToCluster(false)
		}
		if c.Defects.Has(defect.PublishCountsAll) {
			receivers += len(c.Cluster.Peers()) - 1
		}
	} else {
		c.publishToReplicas()
	}
	c.Reply.Int(int64(receivers))
}

func spublish(c *Call) {
	receivers := c.deliver(c.Args[1], c.Args[2], true)
	if c.Cluster != nil {
		c.publishToCluster(true)
	} else {
		c.publishToReplicas()
	}
	c.Reply.Int(int64(receivers))
}

// publishToReplicas propagates the message to replicas, but not to the append-only file.
func (c *Call) publishToReplicas() {
	excluded := c.outgoing.excluded
	c.outgoing.excluded.fromFile = true
	c.Rewrite(c.Args...)
	c.outgoing.excluded = excluded
}

// publishToCluster sends the message to other nodes. It copies the arguments, since a script reuses their memory.
func (c *Call) publishToCluster(shard bool) {
	c.Cluster.Publish(bytes.Clone(c.Args[1]), bytes.Clone(c.Args[2]), shard)
}

// Deliver publishes a message from the cluster bus to the clients of this node.
func (e *Engine) Deliver(channel, payload []byte, shard bool) {
	if len(payload) == 0 && e.Defects.Has(defect.EmptyMessagesStay) {
		return
	}
	if patterns := e.messages.patterns; e.Defects.Has(defect.PatternsOnlyLocal) {
		e.messages.patterns = nil
		defer func() { e.messages.patterns = patterns }()
	}
	e.deliver(channel, payload, shard)
}

// deliver publishes a message to the clients of this node, and returns the number of receivers.
func (e *Engine) deliver(channel, payload []byte, shard bool) (receivers int) {
	if s := e.caller; s != nil && s.subscribed() {
		reply := s.Reply.Buf
		s.Reply.Buf = e.messages.held
		defer func() { e.messages.held, s.Reply.Buf = s.Reply.Buf, reply }()
	}
	listeners, kind := e.messages.channels[string(channel)], "message"
	if shard {
		listeners, kind = e.messages.shard[string(channel)], "smessage"
	}
	if shard && e.Defects.Has(defect.SmessageAsMessage) {
		kind = "message"
	}
	for _, s := range listeners {
		mark := len(s.Reply.Buf)
		if shard && e.Defects.Has(defect.ShardMessagesAsArrays) {
			s.Reply.Array(3)
		} else {
			s.Reply.Push(3)
		}
		s.Reply.BulkString(kind)
		s.Reply.Bulk(channel)
		s.Reply.Bulk(payload)
		e.sends(s)
		receivers++
		if shard {
			e.countMessage(channel, len(s.Reply.Buf)-mark)
		}
	}
	if shard && !e.Defects.Has(defect.PatternsGetShardMessages) {
		return receivers
	}
	for i := range e.messages.patterns {
		p := &e.messages.patterns[i]
		if !glob.Match([]byte(p.pattern), channel, false) {
			continue
		}
		for _, s := range p.listeners {
			if e.Defects.Has(defect.PatternOrChannel) && slices.Contains(listeners, s) {
				continue
			}
			s.Reply.Push(4)
			s.Reply.BulkString("pmessage")
			s.Reply.BulkString(p.pattern)
			s.Reply.Bulk(channel)
			s.Reply.Bulk(payload)
			e.sends(s)
			receivers++
		}
	}
	return receivers
}

// sendHeld sends a client the messages that its own request has caused.
func (e *Engine) sendHeld(s *Session) {
	s.Reply.Buf = append(s.Reply.Buf, e.messages.held...)
	e.messages.held = e.messages.held[:0]
}

// channelsFor returns the channels for PUBSUB: sharded ones for SHARDCHANNELS and SHARDNUMSUB.
func channelsFor(c *Call) channelSubscribers {
	if c.Cmd.Name == "pubsub|shardchannels" ||
		c.Cmd.Name == "pubsub|shardnumsub" && !c.Defects.Has(defect.ShardNumsubOfAll) {
		return c.messages.shard
	}
	return c.messages.channels
}

func pubsubChannels(c *Call) {
	if len(c.Args) > 3 {
		c.BadSubcommand()
		return
	}
	names := slices.Sorted(maps.Keys(channelsFor(c)))
	if len(c.Args) == 3 {
		names = slices.DeleteFunc(names, func(name string) bool { return !glob.Match(c.Args[2], []byte(name), false) })
	}
	c.Reply.Array(len(names))
	for _, name := range names {
		c.Reply.BulkString(name)
	}
}

func pubsubNumsub(c *Call) {
	from := channelsFor(c)
	c.Reply.Array(2 * (len(c.Args) - 2))
	for _, name := range c.Args[2:] {
		c.Reply.Bulk(name)
		if c.Cmd.Name == "pubsub|shardnumsub" && c.Defects.Has(defect.ShardNumsubOneSlot) &&
			c.SlotOf(name) != c.SlotOf(c.Args[2]) {
			c.Reply.Int(0)
			continue
		}
		c.Reply.Int(int64(len(from[string(name)])))
	}
}

func pubsubNumpat(c *Call) { c.Reply.Int(int64(len(c.messages.patterns))) }
