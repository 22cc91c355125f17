// Command rueidis is a driver of rueidis: clusterspec run --client exec:./rueidis. See docs/drivers.md.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/redis/rueidis"
)

type object = map[string]any

type request struct {
	ID, TimeoutMillis                      int
	Do, User, Password, CA, Watch, Channel string
	Replicas, Thread                       bool
	Commands                               [][]string
	Seeds                                  []object
	Options                                json.RawMessage
}

var (
	client  rueidis.Client
	misuse  = regexp.MustCompile(`different key slots|cross slot`)
	timeout = 24 * time.Hour // of a request's context
)

func tell(line object) {
	text, _ := json.Marshal(line)
	fmt.Printf("%s\n", text) // one write, so that lines do not mix
}

func open(r request) (err error) {
	options := rueidis.ClientOption{Username: r.User, Password: r.Password}
	for _, seed := range r.Seeds {
		addr := net.JoinHostPort(seed["host"].(string), fmt.Sprint(seed["port"]))
		options.InitAddress = append(options.InitAddress, addr)
	}
	if r.Replicas {
		options.SendToReplicas = func(c rueidis.Completed) bool { return c.IsReadOnly() }
	}
	if r.TimeoutMillis > 0 {
		timeout = time.Duration(r.TimeoutMillis) * time.Millisecond
	}
	if r.CA != "" {
		authority, _ := os.ReadFile(r.CA) // without it, no node is trusted
		options.TLSConfig = &tls.Config{RootCAs: x509.NewCertPool()}
		options.TLSConfig.RootCAs.AppendCertsFromPEM(authority)
	}
	if r.Options != nil {
		if err := json.Unmarshal(r.Options, &options); err != nil {
			return err
		}
	}
	client, err = rueidis.NewClient(options)
	return err
}

func build(words []string) rueidis.Completed {
	switch b := client.B(); words[0] {
	case "GET":
		return b.Get().Key(words[1]).Build()
	case "SET":
		return b.Set().Key(words[1]).Value(words[2]).Build()
	case "INCR":
		return b.Incr().Key(words[1]).Build()
	case "MGET":
		return b.Mget().Key(words[1:]...).Build()
	case "MSET":
		pairs := b.Mset().KeyValue()
		for pair := range slices.Chunk(words[1:], 2) {
			pairs = pairs.KeyValue(pair[0], pair[1])
		}
		return pairs.Build()
	case "PUBLISH":
		return b.Publish().Channel(words[1]).Message(words[2]).Build()
	default:
		return b.Eval().Script(words[1]).Numkeys(1).Key(words[3]).Build()
	}
}

func listen(channel string, subscribe rueidis.Completed) {
	err := client.Receive(context.Background(), subscribe,
		func(m rueidis.PubSubMessage) { tell(object{"channel": m.Channel, "message": m.Message}) })
	tell(object{"channel": channel, "ended": fmt.Sprint(err)})
}

func run(r request) (values any, err error) {
	defer func() { // rueidis refuses keys of several slots by a panic; any other one is a crash
		if cause := recover(); cause != nil {
			if err = fmt.Errorf("%v", cause); !misuse.MatchString(err.Error()) {
				panic(cause)
			}
		}
	}()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var commands rueidis.Commands
	for _, words := range r.Commands {
		commands = append(commands, build(words))
	}
	switch r.Do {
	case "open":
		return nil, open(r)
	case "subscribe":
		go listen(r.Channel, client.B().Ssubscribe().Channel(r.Channel).Build())
		return nil, nil
	case "listen":
		go listen(r.Channel, client.B().Subscribe().Channel(r.Channel).Build())
		return nil, nil
	case "unsubscribe":
		return nil, client.Do(ctx, client.B().Sunsubscribe().Channel(r.Channel).Build()).Error()
	case "close":
		client.Close()
		return nil, nil
	case "call":
		return valuesOf(client.Do(ctx, commands[0])), nil
	case "pipeline":
		return valuesOf(client.DoMulti(ctx, commands...)...), nil
	}
	commands = append(append(rueidis.Commands{client.B().Multi().Build()}, commands...), client.B().Exec().Build())
	if r.Watch == "" {
		return client.DoMulti(ctx, commands...)[len(commands)-1].ToAny()
	}
	own, release := client.Dedicate()
	defer release()
	if err := own.Do(ctx, own.B().Watch().Key(r.Watch).Build()).Error(); err != nil {
		return nil, err
	}
	return own.DoMulti(ctx, commands...)[len(commands)-1].ToAny()
}

func valuesOf(results ...rueidis.RedisResult) (values []any) {
	for _, result := range results {
		value, err := result.ToAny()
		if err != nil && !rueidis.IsRedisNil(err) {
			value = object{"error": err.Error()}
		}
		values = append(values, value)
	}
	return values
}

func answer(r request) {
	if values, err := run(r); err != nil {
		tell(object{"id": r.ID, "error": err.Error()})
	} else {
		tell(object{"id": r.ID, "values": values})
	}
}

func main() {
	tell(object{"library": "rueidis", "version": rueidis.LibVer,
		"can": []string{"pipeline", "transaction", "watch", "script", "subscribe", "unsubscribe", "close", "timeout",
			"replicas", "login", "tls", "threads"},
		"accepts": []string{"ClusterOption", "DisableRetry", "DisableCache", "AlwaysRESP2", "ConnWriteTimeout"},
		"options": object{"retries": "DisableRetry, ClusterOption.MaxMovedRedirections",
			"recovery": "ClusterOption.ShardsRefreshInterval"}})
	for requests := json.NewDecoder(os.Stdin); ; {
		var r request
		if requests.Decode(&r) != nil {
			return
		} else if r.Thread {
			go answer(r)
		} else {
			answer(r)
		}
	}
}
