package rig

import (
	"context"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
)

// Ways says how the servers of a benchmark are reached and operated.
type Ways struct {
	// Running is for clusters that are already running, unless a URL overrides it.
	Running access.Access
	// Secure is for servers that the benchmark starts.
	Secure secure.Means
	// Adapters say how they are operated.
	Adapters *catalog.Adapters
}

// waysKey is the context key for Ways.
type waysKey struct{}

// Reaching returns a context with the TLS and password settings of w. close removes the certificates.
func Reaching(ctx context.Context, w Ways) (_ context.Context, close func() error, err error) {
	ctx = context.WithValue(ctx, waysKey{}, w)
	if w.Secure == (secure.Means{}) {
		return ctx, func() error { return nil }, nil
	}
	kit, err := secure.NewKit(w.Secure)
	if err != nil {
		return nil, nil, err
	}
	return secure.With(ctx, kit), kit.Close, nil
}

// parse parses a target with the Ways of a context.
func parse(ctx context.Context, text string) (name string, t target.Target, err error) {
	w, _ := ctx.Value(waysKey{}).(Ways)
	name, t, err = catalog.ParseNamed(text, target.Env{Access: w.Running})
	if err == nil && w.Adapters != nil {
		t = w.Adapters.Apply(t)
	}
	return name, t, err
}

// Within returns a context for connections to this server.
func (s *Server) Within(ctx context.Context) context.Context { return target.Reaching(ctx, s.kind) }
