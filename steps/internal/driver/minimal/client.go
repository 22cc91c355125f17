// Package minimal is a small cluster client that passes every scenario for libraries. With the option defect it has a
// deliberate error, which one of them has to catch.
//
//	client.go     requests, redirections and retries
//	nodes.go      the slot map and the connections
//	subscribe.go  shard channels
//	defects.go    the deliberate errors
package minimal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

const (
	mostTries   = 10
	retryPause  = 100 * time.Millisecond
	mapLifetime = 2 * time.Second
)

// New returns the client, and the greeting of its driver.
func New() (protocol.Greeting, protocol.Client) {
	return protocol.Greeting{Library: "minimal", Can: protocol.Abilities, AtMostOnce: true,
		Accepts: []string{"defect"}}, &client{subscriptions: map[string]context.CancelFunc{}}
}

type client struct {
	mutex sync.Mutex // threads take turns
	*nodes
	subscriptions map[string]context.CancelFunc // by channel
}

// unit is requests that go to one node together: a command, or a transaction.
type unit struct {
	key      string
	watch    string
	requests [][]string
	onlyRead bool
}

func (c *client) Do(r protocol.Request, tell func(protocol.Line)) ([]any, error) {
	c.mutex.Lock()
	if r.Thread && c.defect == sharesConnections {
		c.mutex.Unlock()
	} else {
		defer c.mutex.Unlock()
	}
	switch r.Do {
	case protocol.Open:
		return nil, c.open(r)
	case protocol.Subscribe:
		ctx, cancel := context.WithCancel(context.Background())
		c.subscriptions[r.Channel] = cancel
		go newNodes(c.options, c.defect).subscribe(ctx, r.Channel, tell)
		return nil, nil
	case protocol.Unsubscribe:
		c.subscriptions[r.Channel]()
		return nil, nil
	case protocol.Close:
		for _, cancel := range c.subscriptions {
			if c.defect != closeKeepsSubscriptions {
				cancel()
			}
		}
		c.dropAll()
		return nil, nil
	case protocol.Transaction:
		return c.transaction(r)
	}
	values := c.each(r.Commands)
	if c.defect == resendsPipeline && c.redirected {
		values = c.each(r.Commands)
	}
	return values, nil
}

func (c *client) open(r protocol.Request) error {
	name, hasDefect := r.Options["defect"].(string)
	if Defects[defect(name)] == "" && (hasDefect || len(r.Options) > 0) {
		return fmt.Errorf("the only option is defect, with one of %s", slices.Sorted(maps.Keys(Defects)))
	}
	c.nodes = newNodes(r, defect(name))
	return c.refresh()
}

// each runs one command after the other, which is a slow pipeline but a correct one.
func (c *client) each(commands [][]string) (values []any) {
	c.redirected = false
	for _, words := range commands {
		reply, err := c.run(unit{key: c.keyOf(words), requests: [][]string{words},
			onlyRead: words[0] == "GET" || words[0] == "MGET"})
		if err != nil && c.defect != errorsAreMissingKeys {
			values = append(values, protocol.Failed(err))
		} else {
			values = append(values, valueOf(reply))
		}
	}
	return values
}

func (c *client) keyOf(command []string) string {
	if command[0] == "EVAL" && c.defect != scriptsAnywhere {
		return command[3]
	}
	return command[1]
}

func (c *client) transaction(r protocol.Request) (values []any, err error) {
	parts := [][][]string{r.Commands}
	if c.defect == splitsTransactions {
		parts = slices.Collect(slices.Chunk(r.Commands, 1))
	}
	for _, commands := range parts {
		reply, err := c.run(unit{key: c.keyOf(commands[0]), watch: r.Watch,
			requests: slices.Concat([][]string{{"MULTI"}}, commands, [][]string{{"EXEC"}})})
		if err != nil || reply.Null {
			return nil, cmp.Or(err, errors.New("a watched key has changed"))
		}
		values = append(values, valueOf(reply).([]any)...)
	}
	return values, nil
}

// run returns the last reply of a unit. It repeats only what has not been executed, or only reads.
func (c *client) run(u unit) (reply wire.Value, err error) {
	if c.options.Replicas && time.Since(c.refreshed) > mapLifetime {
		c.refreshAfterFailure() // a replica may have returned
	}
	slot := c.slotOf(u.key)
	addr, asking := c.nodeFor(slot, u.onlyRead), false
	for try := 0; try < mostTries || c.defect == spins && try < 100*mostTries; try++ {
		var sent bool
		if reply, sent, err = c.send(addr, asking, u); err == nil && !reply.IsError() {
			return reply, nil
		}
		if err != nil && sent && !u.onlyRead && c.defect != repeatsWrites && c.defect != forgetsWatch {
			c.refreshAfterFailure()
			break
		}
		if c.defect == forgetsWatch {
			u.watch = ""
		}
		words := strings.Fields(reply.Text)
		switch code := reply.ErrorCode(); {
		case err == nil && (code == "MOVED" || code == "ASK") && len(words) == 3:
			if number, err := strconv.Atoi(words[1]); err != nil && c.defect == trustsRedirections {
				panic(fmt.Sprint("the slot ", number))
			}
			if c.follow(addr, words[2]) == addr { // the connection leads to another node than its address
				c.drop(addr)
			}
			addr, asking, c.redirected = c.follow(addr, words[2]), code == "ASK", true
			if code == "MOVED" && c.defect != forgetsMoved || c.defect == askChangesMap {
				c.shards[slot] = []string{addr}
			}
		case err != nil, slices.Contains([]string{"TRYAGAIN", "CLUSTERDOWN", "LOADING"}, code):
			c.refreshAfterFailure()
			addr, asking = c.nodeFor(slot, false), false
		default:
			return wire.Value{}, errors.New(reply.Text)
		}
		if try > 0 && c.defect != spins {
			time.Sleep(retryPause)
		}
	}
	return wire.Value{}, cmp.Or(err, errors.New(reply.Text))
}

// send returns the first error among the replies, or else the last reply.
func (c *client) send(addr string, asking bool, u unit) (reply wire.Value, sent bool, err error) {
	requests := u.requests
	if asking && c.defect != noAsking && (c.defect != noAskingBeforeMulti || len(requests) == 1) {
		requests = slices.Concat([][]string{{"ASKING"}}, requests)
	}
	if u.watch != "" {
		if replies, _, err := c.exchange(addr, []string{"WATCH", u.watch}); err != nil || replies[0].IsError() {
			return append(replies, reply)[0], false, err
		}
	}
	replies, sent, err := c.exchange(addr, requests...)
	if err != nil {
		return reply, sent, err
	}
	if i := slices.IndexFunc(replies, wire.Value.IsError); i >= 0 {
		return replies[i], true, nil
	}
	return replies[len(replies)-1], true, nil
}

func valueOf(v wire.Value) any {
	switch {
	case v.Null, v.Kind == 0:
		return nil
	case v.IsError():
		return protocol.Failed(errors.New(v.Text))
	case v.Kind != wire.Array:
		return v.Text
	}
	items := []any{}
	for _, item := range v.Items {
		items = append(items, valueOf(item))
	}
	return items
}
