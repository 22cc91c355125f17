package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
)

// driven is a Client that translates the verbs for a driver.
type driven struct {
	program program
	can     []string
	opening protocol.Request
	restart func(context.Context) (running, error)

	running running // nil after the client was given up
	isOpen  bool
	lastID  int
}

// running is a driver that takes requests. Err says why its lines have ended.
type running interface {
	Send(protocol.Request)
	lines() <-chan protocol.Line
	Err() error
	Close()
}

type process struct{ *driver.Process }

func (p process) lines() <-chan protocol.Line { return p.Lines }

// opening returns the request that creates a client, with the access that the context has.
func opening(ctx context.Context, host, port string, reads Reads) protocol.Request {
	way := access.Of(ctx)
	return protocol.Request{Do: protocol.Open, Seeds: []protocol.Seed{{Host: host, Port: parse.Number(port)}},
		Replicas: reads == FromReplicas, User: way.User, Password: string(way.Password),
		Secured: way.TLS, CA: fileOf(way, "--cacert"), Cert: fileOf(way, "--cert"), Key: fileOf(way, "--key")}
}

// fileOf returns the file that follows a flag of redis-cli, or "".
func fileOf(way access.Access, flag string) string {
	if i := slices.Index(way.Files, flag); i >= 0 {
		return way.Files[i+1]
	}
	return ""
}

func (c *driven) Do(ctx context.Context, verb string, words ...string) ([]string, error) {
	request, err := c.requestFor(verb, words)
	if err != nil {
		return nil, err
	}
	if err := c.open(ctx); err != nil {
		return nil, err
	}
	answer, err := c.ask(ctx, request)
	if err != nil {
		if c.program.isReplaced && !errors.Is(err, errEnded) {
			c.Close()
		}
		return nil, err
	}
	switch verb {
	case "get":
		return texts(answer.Values), nil
	case "mget":
		values, _ := answer.Values[0].([]any)
		return texts(values), nil
	case "pipeline":
		return texts(answer.Values[len(words)/2:]), nil
	case "receive":
		return []string{*answer.Message}, nil
	}
	return nil, nil
}

func (c *driven) requestFor(verb string, words []string) (r protocol.Request, err error) {
	switch verb {
	case "set", "get", "mset", "mget", "publish":
		r.Do, r.Commands = protocol.Call, [][]string{append([]string{strings.ToUpper(verb)}, words...)}
	case "receive":
		r.Do, r.Channel = protocol.Listen, words[0]
	case "pipeline":
		r.Do = protocol.Pipeline
		if !slices.Contains(c.can, protocol.Pipeline) { // phpredis has none
			r.Do = protocol.Transaction
		}
		keys, values := Pairs(words)
		for i, key := range keys {
			r.Commands = append(r.Commands, []string{"SET", key, values[i]})
		}
		for _, key := range keys {
			r.Commands = append(r.Commands, []string{"GET", key})
		}
	default:
		err = fmt.Errorf("unknown verb %q", verb)
	}
	return r, err
}

// open has the driver create its client, unless it has one.
func (c *driven) open(ctx context.Context) (err error) {
	if c.isOpen {
		return nil
	}
	if c.running == nil {
		if c.running, err = c.restart(ctx); err != nil {
			return err
		}
	}
	_, err = c.ask(ctx, c.opening)
	if err != nil && (c.program.worksAfter == "" || !strings.Contains(err.Error(), c.program.worksAfter)) {
		c.Close()
		return err
	}
	c.isOpen = true
	return nil
}

// ask returns the answer to a request; for Listen, the first message.
func (c *driven) ask(ctx context.Context, r protocol.Request) (protocol.Line, error) {
	c.lastID++
	r.ID = c.lastID
	c.running.Send(r)
	for {
		select {
		case <-ctx.Done():
			return protocol.Line{}, fmt.Errorf("no answer from the library: %w; %w", ctx.Err(), errEnded)
		case line, more := <-c.running.lines():
			switch {
			case !more:
				return line, fmt.Errorf("%w: %s", errEnded, withoutBacktrace(c.running.Err().Error()))
			case line.Error != nil:
				return line, errors.New(*line.Error)
			case line.Ended != nil:
				return line, errors.New("the subscription has ended: " + *line.Ended)
			case r.Do == protocol.Listen && line.Message != nil, r.Do != protocol.Listen && line.ID == r.ID:
				return line, checkValues(line.Values, len(r.Commands))
			}
		}
	}
}

func checkValues(values []any, commands int) error {
	for _, value := range values {
		if failed, isFailed := value.(map[string]any); isFailed {
			return fmt.Errorf("%v", failed["error"])
		}
	}
	if commands > 0 && len(values) != commands {
		return fmt.Errorf("%d values for %d commands", len(values), commands)
	}
	return nil
}

// texts converts values to strings, nil to "".
func texts(values []any) (all []string) {
	for _, value := range values {
		text, isText := value.(string)
		if !isText && value != nil {
			encoded, _ := json.Marshal(value) // it came as JSON
			text = string(encoded)
		}
		all = append(all, text)
	}
	return all
}

// Close ends the driver.
func (c *driven) Close() {
	if c.running != nil {
		c.running.Close()
	}
	c.running, c.isOpen = nil, false
}
