package driven

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) librarySubscriptionActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the library listens to the shard channels? `+step.Texts, t.subscribe),
		step.Define(`messages are published while a subscription is silent`, t.publishAgain),
		step.Define(`each subscription has got a message, or the library has reported its end`, t.noneIsSilent),
		step.Define(`the library stops listening to the shard channel "([^"]*)"`, t.unsubscribe),
		step.Define(`the library is closed`, t.close),
		step.Define(`the library has no connection left`, t.hasNoConnection),
	}
}

// channel is a subscription. Its messages are its name and a number that counts up.
type channel struct {
	published, received int
	before              int // published before the last step
	ended               bool
}

func (c *channel) isSilent() bool { return c.received <= c.before && !c.ended }

func (t *topic) takeEvent(line protocol.Line) error {
	if line.Ended != nil {
		for name, c := range t.channels {
			c.ended = c.ended || line.Channel == "" || line.Channel == name
		}
		return nil
	}
	c := t.channels[line.Channel]
	for number := 1; c != nil && number <= c.published; number++ {
		if *line.Message == line.Channel+strconv.Itoa(number) {
			c.received = max(c.received, number)
			return nil
		}
	}
	return t.demand(false, fmt.Sprintf("a false answer: %q on the channel %q", *line.Message, line.Channel),
		"messages that were published on their channel")
}

// subscribe returns when a message has come on each channel.
func (t *topic) subscribe(names string) error {
	for _, name := range parse.Quoted(names) {
		t.channels[name] = &channel{}
		if err := t.succeed(protocol.Request{Do: protocol.Subscribe, Channel: name}); err != nil {
			return err
		}
	}
	if err := t.publish(callLimit); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(t.channels)) {
		if err := t.demandInTime(t.channels[name].received > 0, fmt.Sprintf("none on %q", name),
			"a message on each channel"); err != nil {
			return err
		}
	}
	return nil
}

// silent returns the channels that have neither got a message of the last step nor ended.
func (t *topic) silent() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.channels)),
		func(name string) bool { return !t.channels[name].isSilent() })
}

// publish sends messages to the silent channels until there are none, or the time is over.
func (t *topic) publish(limit time.Duration) error {
	publisher, err := t.ClusterClient()
	if err != nil {
		return err
	}
	defer publisher.Close()
	for _, c := range t.channels {
		c.before = c.published
	}
	for began := time.Now(); len(t.silent()) > 0 && time.Since(began) < limit; {
		for _, name := range t.silent() {
			c := t.channels[name]
			c.published++
			reply, err := publisher.Do(name, "SPUBLISH", name, name+strconv.Itoa(c.published))
			if err != nil {
				return t.ClientFailure(err)
			} else if reply.IsError() {
				return t.Check("", false, reply.String(), "a cluster that accepts SPUBLISH")
			}
		}
		if err := t.await(retryPause, func() bool { return len(t.silent()) == 0 }); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) publishAgain() error {
	if len(t.channels) == 0 {
		return verdict.InvalidStep("the library listens to no channel")
	}
	if err := t.publish(t.Patience); err != nil {
		return err
	}
	t.outcome = "listens again, " + seconds(time.Since(t.StepBegan))
	for _, c := range t.channels {
		if c.received <= c.before {
			t.outcome = "reports the end"
		}
	}
	if len(t.silent()) > 0 {
		t.outcome = "silent"
	}
	return nil
}

func (t *topic) noneIsSilent() error {
	if len(t.channels) == 0 {
		return verdict.InvalidStep("the library listens to no channel")
	}
	return t.demand(len(t.silent()) == 0, fmt.Sprintf("silence on %q for %s", t.silent(), seconds(t.Patience)),
		"a message, or the end of the subscription")
}

// unsubscribe returns when the channel's node has no subscriber for it.
func (t *topic) unsubscribe(name string) error {
	c := t.channels[name]
	if c == nil {
		return verdict.InvalidStep("the library does not listen to %q", name)
	}
	if err := t.succeed(protocol.Request{Do: protocol.Unsubscribe, Channel: name}); err != nil {
		return err
	}
	c.ended = true
	publisher, err := t.ClusterClient()
	if err != nil {
		return err
	}
	defer publisher.Close()
	for {
		c.published++
		reply, err := publisher.Do(name, "SPUBLISH", name, name+strconv.Itoa(c.published))
		if err != nil {
			return t.ClientFailure(err)
		} else if reply.Text == "0" || time.Since(t.last.answered) > callLimit {
			return t.demand(reply.Text == "0", reply.Text, "no subscriber of the channel")
		} else if err := t.idle(retryPause); err != nil {
			return err
		}
	}
}

func (t *topic) close() error { return t.succeed(protocol.Request{Do: protocol.Close}) }

// succeed performs a request that is an ability of its own, and has to succeed.
func (t *topic) succeed(r protocol.Request) error {
	if t.process == nil {
		return errNoClient
	} else if err := t.need(r.Do); err != nil {
		return err
	} else if err := t.perform(r); err != nil {
		return err
	}
	return t.callSucceeds()
}

func (t *topic) hasNoConnection() error {
	if t.process == nil {
		return errNoClient
	}
	if err := t.await(min(callLimit, t.Patience), func() bool { return t.gates.Connections() == 0 }); err != nil {
		return err
	}
	return t.demandInTime(t.gates.Connections() == 0, fmt.Sprint(t.gates.Connections()), "no open connection")
}
