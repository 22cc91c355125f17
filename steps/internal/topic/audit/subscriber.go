package audit

import (
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// subscriber listens to a channel or a shard channel. It subscribes again when its subscription ends.
type subscriber struct {
	*caller
	channel string
	sharded bool

	// The client that publishes has these.
	last      int64
	published []*write // in this round

	hearing       sync.Mutex
	subscriptions []*subscription // of this round
}

// subscription is what has arrived on one connection.
type subscription struct {
	node     string
	since    time.Time
	messages []int64
}

func newSubscriber(c *caller, channel string, sharded bool) *subscriber {
	return &subscriber{caller: c, channel: channel, sharded: sharded}
}

func (s *subscriber) command(name string, args ...string) []string {
	if s.sharded {
		name = "S" + name
	}
	return append([]string{name, s.channel}, args...)
}

func (s *subscriber) run() {
	for s.ctx.Err() == nil {
		if node, subscribed := s.subscribe(); subscribed {
			s.listen(node)
		} else {
			time.Sleep(retryPause)
		}
		s.disconnect()
	}
}

// subscribe subscribes at any node, or for a shard channel at any node of the shard.
func (s *subscriber) subscribe() (node int, subscribed bool) {
	s.at = s.random.IntN(len(s.nodes))
	_, node, o := s.do(s.channel, s.command("SUBSCRIBE"))
	if o != acknowledged {
		return node, false
	}
	if replica := s.someReplica(s.nodes[node].name, s.random); replica >= 0 && s.random.IntN(2) == 0 {
		s.disconnect()
		s.at = replica
		_, node, o = s.do(s.channel, s.command("SUBSCRIBE"))
	}
	return node, o == acknowledged
}

// listen records messages until the node ends the subscription or the connection.
func (s *subscriber) listen(node int) {
	current := &subscription{node: s.nodes[node].name, since: time.Now()}
	s.hearing.Lock()
	s.subscriptions = append(s.subscriptions, current)
	s.hearing.Unlock()
	for {
		message, err := s.conns[node].Receive(s.ctx)
		if err != nil {
			return
		}
		if item(message, 0).Text == "sunsubscribe" {
			s.observeOnce(record.Unsubscribed, current.node)
			return
		}
		if message.IsError() { // some releases add MOVED
			return
		}
		s.hearing.Lock()
		current.messages = append(current.messages, numberIn(item(message, 2)))
		s.hearing.Unlock()
	}
}

// publish sends the next message through the connections of a client.
func (s *subscriber) publish(by *caller) *write {
	s.last++
	w := &write{number: s.last, sent: time.Now()}
	_, node, o := by.do(s.channel, s.command("PUBLISH", strconv.FormatInt(s.last, 10)))
	w.node, w.outcome = s.nodes[node].name, o
	s.published = append(s.published, w)
	return w
}

// has reports whether a message has arrived in this round.
func (s *subscriber) has(w *write) bool {
	s.hearing.Lock()
	defer s.hearing.Unlock()
	return slices.ContainsFunc(s.subscriptions,
		func(sub *subscription) bool { return slices.Contains(sub.messages, w.number) })
}

// place says where the subscriber has subscribed last.
func (s *subscriber) place() string {
	s.hearing.Lock()
	defer s.hearing.Unlock()
	if len(s.subscriptions) == 0 {
		return "none"
	}
	return s.subscriptions[len(s.subscriptions)-1].node
}

// endRound checks the messages of a round, and forgets them.
func (s *subscriber) endRound(quiet bool) *breach {
	s.hearing.Lock()
	defer s.hearing.Unlock()
	b := judgeMessages(s.channel, s.last, s.published, s.subscriptions, quiet)
	s.published, s.subscriptions = nil, s.subscriptions[max(0, len(s.subscriptions)-1):]
	for _, current := range s.subscriptions {
		current.messages = nil
	}
	return b
}
