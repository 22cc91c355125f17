package rig

import (
	"context"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
)

// Ways holds the TLS and password settings for the servers of a benchmark.
type Ways struct {
	// Running is for clusters that are already running, unless a URL overrides it.
	Running access.Access
	// Secure is for servers that the benchmark starts.
	Secure secure.Means
}

// waysKey is the context key for Ways.Running.
type waysKey struct{}

// Reaching returns a context with the TLS and password settings of w. close removes the certificates.
func Reaching(ctx context.Context, w Ways) (_ context.Context, close func() error, err error) {
	ctx = context.WithValue(ctx, waysKey{}, w.Running)
	if w.Secure == (secure.Means{}) {
		return ctx, func() error { return nil }, nil
	}
	kit, err := secure.NewKit(w.Secure)
	if err != nil {
		return nil, nil, err
	}
	return secure.With(ctx, kit), kit.Close, nil
}

// env returns what targets need to know about a context.
func env(ctx context.Context) target.Env {
	running, _ := ctx.Value(waysKey{}).(access.Access)
	return target.Env{Access: running}
}

// Within returns a context for connections to this server.
func (s *Server) Within(ctx context.Context) context.Context { return target.Reaching(ctx, s.kind) }
