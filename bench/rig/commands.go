package rig

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Commands that a measurement sends besides its load, on connections of their own.

// Do sends a command. An error reply is an error.
func Do(ctx context.Context, addr string, args ...string) error {
	_, err := Text(ctx, addr, args...)
	return err
}

// Text returns the reply to a command as text.
func Text(ctx context.Context, addr string, args ...string) (string, error) {
	reply, err := target.Ask(ctx, addr, args...)
	if err != nil {
		return "", err
	}
	if reply.IsError() {
		return "", refusal(addr, args, reply)
	}
	return reply.Text, nil
}

// DemandOn sends a command on a connection and returns the reply. An error reply is an error.
func DemandOn(ctx context.Context, at *wire.Conn, args ...string) (wire.Value, error) {
	reply, err := at.Do(ctx, args...)
	if err == nil && reply.IsError() {
		err = refusal(at.Addr(), args, reply)
	}
	return reply, err
}

func refusal(addr string, args []string, reply wire.Value) error {
	const shown = 4 // words of a long command in an error
	return fmt.Errorf("%s failed with %s at %s", strings.Join(args[:min(shown, len(args))], " "),
		reply.Brief(), addr)
}

// Info returns the fields of INFO or CLUSTER INFO.
func Info(ctx context.Context, addr string, args ...string) (map[string]string, error) {
	text, err := Text(ctx, addr, args...)
	if err != nil {
		return nil, err
	}
	return wire.ParseInfo(text), nil
}

// pollInterval is the time between two checks of a node.
const pollInterval = 10 * time.Millisecond

// Until polls every node until check returns no error.
func (s *Server) Until(ctx context.Context, check func(ctx context.Context, addr string) error) error {
	for _, addr := range s.Addrs {
		if err := Poll(ctx, func(ctx context.Context) error { return check(ctx, addr) }); err != nil {
			return err
		}
	}
	return nil
}

// Poll repeats try until it returns no error or ctx ends. It then returns the last error of an attempt that ctx has not
// cut off, if there is one.
func Poll(ctx context.Context, try func(context.Context) error) error {
	var last error
	for {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w (%w)", last, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
}

// SplitAddr splits host:port.
func SplitAddr(addr string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(addr)
	if err != nil {
		return "", 0, err
	}
	port, err = strconv.Atoi(text)
	return host, port, err
}

// Demand is the former name of Do.
//
// Deprecated: use Do.
func Demand(ctx context.Context, addr string, args ...string) error { return Do(ctx, addr, args...) }
