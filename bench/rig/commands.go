package rig

import (
	"context"
	"net"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/forming"
)

// Commands that a measurement sends besides its load, on connections of their own.

// Do sends a command. An error reply is an error.
func Do(ctx context.Context, addr string, args ...string) error {
	_, err := Text(ctx, addr, args...)
	return err
}

// Text returns the reply to a command as text.
func Text(ctx context.Context, addr string, args ...string) (string, error) {
	return forming.Text(ctx, addr, args...)
}

// DemandOn sends a command on a connection and returns the reply. An error reply is an error.
func DemandOn(ctx context.Context, at *wire.Conn, args ...string) (wire.Value, error) {
	reply, err := at.Do(ctx, args...)
	if err == nil && reply.IsError() {
		err = forming.Refusal(at.Addr(), args, reply)
	}
	return reply, err
}

// Info returns the fields of INFO or CLUSTER INFO.
func Info(ctx context.Context, addr string, args ...string) (map[string]string, error) {
	text, err := Text(ctx, addr, args...)
	if err != nil {
		return nil, err
	}
	return wire.ParseInfo(text), nil
}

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
func Poll(ctx context.Context, try func(context.Context) error) error { return forming.Poll(ctx, try) }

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
