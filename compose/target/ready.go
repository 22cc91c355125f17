package target

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/syserr"
)

// Time limits while a node starts.
const (
	startLimit    = 60 * time.Second      // if the context has no deadline
	answerLimit   = 2 * time.Second       // for one attempt
	retryInterval = 10 * time.Millisecond // between attempts
)

// AwaitPong sends PING until the node answers PONG. It gives up when ctx ends, when alive returns an error (it is
// called before each attempt), and at a reply that waiting will not change.
func AwaitPong(ctx context.Context, addr string, alive func() error) error {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	defer notice(ctx, addr)()
	var answered *notReadyError // more helpful than a timeout
	for {
		if err := alive(); err != nil {
			return err
		}
		last := ping(ctx, addr)
		if last == nil {
			return nil
		}
		var foreign *wire.ProtocolError
		var refused *refusalError
		var known *access.Trouble
		if errors.As(last, &foreign) || errors.As(last, &refused) || errors.As(last, &known) {
			return last
		}
		errors.As(last, &answered)
		select {
		case <-ctx.Done():
			if answered != nil {
				last = answered
			}
			return fmt.Errorf("no PONG from %s: %w (last try: %w)", addr, context.Cause(ctx), last)
		case <-time.After(retryInterval):
		}
	}
}

func ping(ctx context.Context, addr string) error {
	reply, err := Ask(ctx, addr, "PING")
	if err != nil {
		return err
	}
	switch refused := Refusal(addr, reply); {
	case reply.Text == "PONG": // scenarios check the type of the reply
		return nil
	case refused != nil:
		return refused
	case !reply.IsError(): // a server that is loading or starting replies with an error
		return &refusalError{fmt.Sprintf("PING returned %s instead of PONG", reply.Brief())}
	}
	return &notReadyError{reply}
}

// notReadyError is the error reply to PING of a server that is still starting.
type notReadyError struct{ reply wire.Value }

func (u *notReadyError) Error() string { return "PING returned " + u.reply.Brief() }

// Ask sends one command on a new connection and returns the reply.
func Ask(ctx context.Context, addr string, args ...string) (wire.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return wire.Value{}, err
	}
	defer conn.Close()
	reply, err := conn.Do(ctx, args...)
	if known := (*access.Trouble)(nil); errors.As(access.Of(ctx).Explain(ctx, addr, err), &known) {
		return reply, known
	}
	if foreign := (*wire.ProtocolError)(nil); errors.As(err, &foreign) {
		return reply, fmt.Errorf("the server at %s does not speak Redis's protocol: %w", addr, err)
	}
	return reply, err
}

// Unanswered adds advice to the error of a request that got no reply although the server answers PING. Early versions
// of a server often ignore unknown commands. It returns other errors unchanged.
func Unanswered(err error) error {
	if errors.Is(err, io.EOF) || syserr.Reset(err) || TimedOut(err) {
		return fmt.Errorf(
			"%w; the server answers PING, but must answer every command, and unknown ones with an error such as "+
				"\"-ERR unknown command\"", err)
	}
	return err
}

// TimedOut reports whether err is a timeout.
func TimedOut(err error) bool {
	var waited interface{ Timeout() bool }
	return errors.As(err, &waited) && waited.Timeout()
}

// refusalError says why a server cannot be tested with its current configuration.
type refusalError struct{ text string }

func (r *refusalError) Error() string { return r.text }

// Refusal returns an error if a reply shows that the node cannot be tested as configured: it needs a password or is not
// in cluster mode. It recognizes Redis's error texts and similar ones.
func Refusal(addr string, reply wire.Value) error {
	switch {
	case !reply.IsError():
		return nil
	case strings.HasPrefix(reply.Text, "NOAUTH"):
		return &refusalError{fmt.Sprintf(
			"the server at %s asks for a password: for a running server, set REDISCLI_AUTH, --askpass or --pass (and "+
				"--user); a server that clusterspec starts must not set requirepass", addr)}
	case strings.Contains(reply.Text, "cluster support disabled"):
		return &refusalError{fmt.Sprintf("the server at %s is not in cluster mode: start it with cluster-enabled yes", addr)}
	}
	return nil
}
