// Package goredis is the driver of go-redis. It imports nothing of the harness but package protocol, so that it can be
// built with another version of the library.
package goredis

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

type goRedis struct {
	client *redis.ClusterClient
	// A PubSub has one connection, so an application needs one for each node.
	byNode, byChannel map[string]*redis.PubSub
}

// New returns the driver and its greeting.
func New() (protocol.Greeting, protocol.Client) {
	g := protocol.Greeting{Library: "go-redis", Version: redis.Version(), Can: protocol.Abilities,
		Options: map[string]string{"retries": "MaxRedirects", "recovery": "ClusterStateReloadInterval"}}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[redis.ClusterOptions]()) {
		if field.IsExported() && field.Type.Kind() != reflect.Func {
			g.Accepts = append(g.Accepts, field.Name)
		}
	}
	return g, &goRedis{byNode: map[string]*redis.PubSub{}, byChannel: map[string]*redis.PubSub{}}
}

func (g *goRedis) Do(r protocol.Request, tell func(protocol.Line)) ([]any, error) {
	ctx := context.Background()
	var commands []redis.Cmder
	queue := func(to redis.Pipeliner) error {
		for _, words := range r.Commands {
			commands = append(commands, goRedisCommand(ctx, to, words))
		}
		return nil
	}
	var err error
	switch {
	case r.Do == protocol.Open:
		return nil, g.open(r)
	case r.Do == protocol.Subscribe:
		return nil, g.subscribe(ctx, r.Channel, tell)
	case r.Do == protocol.Listen:
		g.byNode[""] = g.client.Subscribe(ctx, r.Channel)
		go listen(g.byNode[""], tell)
	case r.Do == protocol.Unsubscribe:
		return nil, g.byChannel[r.Channel].SUnsubscribe(ctx, r.Channel)
	case r.Do == protocol.Close:
		for _, subscription := range g.byNode {
			err = errors.Join(err, subscription.Close())
		}
		return nil, errors.Join(err, g.client.Close())
	case r.Do == protocol.Call:
		commands = []redis.Cmder{goRedisCommand(ctx, g.client, r.Commands[0])}
	case r.Do == protocol.Pipeline:
		_, _ = g.client.Pipelined(ctx, queue) // each command has its error
	case r.Watch == "":
		_, err = g.client.TxPipelined(ctx, queue)
	default:
		err = g.client.Watch(ctx, func(tx *redis.Tx) error {
			commands = nil
			_, err := tx.TxPipelined(ctx, queue)
			return err
		}, r.Watch)
	}
	var values []any
	for _, c := range commands {
		values = append(values, goRedisValue(c))
	}
	return values, err
}

func (g *goRedis) open(r protocol.Request) error {
	timeout := time.Duration(r.TimeoutMillis) * time.Millisecond
	secured, err := r.TLS()
	if err != nil {
		return err
	}
	options := &redis.ClusterOptions{ReadOnly: r.Replicas, Username: r.User, Password: r.Password, TLSConfig: secured,
		DialTimeout: timeout, ReadTimeout: timeout}
	for _, seed := range r.Seeds {
		options.Addrs = append(options.Addrs, seed.String())
	}
	for name, value := range r.Options {
		if duration, err := time.ParseDuration(fmt.Sprint(value)); err == nil {
			r.Options[name] = duration
		}
	}
	text, _ := json.Marshal(r.Options) // they came as JSON
	fields := json.NewDecoder(bytes.NewReader(text))
	fields.DisallowUnknownFields()
	if err := fields.Decode(options); err != nil {
		return err
	}
	g.client = redis.NewClusterClient(options)
	return nil
}

func goRedisCommand(ctx context.Context, c redis.Cmdable, words []string) redis.Cmder {
	switch words[0] {
	case "GET":
		return c.Get(ctx, words[1])
	case "SET":
		return c.Set(ctx, words[1], words[2], 0)
	case "INCR":
		return c.Incr(ctx, words[1])
	case "MGET":
		return c.MGet(ctx, words[1:]...)
	case "MSET":
		return c.MSet(ctx, words[1:])
	case "PUBLISH":
		return c.Publish(ctx, words[1], words[2])
	}
	return c.Eval(ctx, words[1], words[3:])
}

func goRedisValue(command redis.Cmder) any {
	if err := command.Err(); errors.Is(err, redis.Nil) {
		return nil
	} else if err != nil {
		return protocol.Failed(err)
	}
	switch c := command.(type) {
	case *redis.IntCmd:
		return c.Val()
	case *redis.SliceCmd:
		return c.Val()
	case *redis.Cmd:
		return c.Val()
	}
	return command.(interface{ Val() string }).Val()
}

func (g *goRedis) subscribe(ctx context.Context, channel string, tell func(protocol.Line)) error {
	node, err := g.client.MasterForKey(ctx, channel)
	if err != nil {
		return err
	}
	addr := node.Options().Addr
	if g.byNode[addr] == nil {
		g.byNode[addr] = g.client.SSubscribe(ctx, channel)
		go listen(g.byNode[addr], tell)
	} else {
		err = g.byNode[addr].SSubscribe(ctx, channel)
	}
	g.byChannel[channel] = g.byNode[addr]
	return err
}

func listen(subscription *redis.PubSub, tell func(protocol.Line)) {
	for received := range subscription.ChannelWithSubscriptions() {
		switch r := received.(type) {
		case *redis.Message:
			tell(protocol.Line{Channel: r.Channel, Message: &r.Payload})
		case *redis.Subscription:
			if r.Kind == "sunsubscribe" {
				tell(protocol.Line{Channel: r.Channel, Ended: &r.Kind})
			}
		}
	}
}
