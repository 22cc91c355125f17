package catalog

import (
	"context"
	"errors"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/docker"
)

const (
	// DefaultImage is the image that takes part in a run without --target.
	DefaultImage = "docker:redis:7.4"
	// PackedImage replaces DefaultImage if that is not available.
	PackedImage = "docker:packed"
)

// Found is a target for a run without --target.
type Found struct {
	Spec   string
	Target target.Target
	// Unavailable is why the target cannot run on this machine; empty if it can.
	Unavailable string
	// Note is a remark for the user, such as which target this one replaces.
	Note string
}

// Discover returns the targets for a run without --target: always the reference, redis-server if it is on the PATH, and
// a container if a Docker engine answers. Unavailable ones are included, with the reason.
func Discover(ctx context.Context, env target.Env) []Found {
	return []Found{probe(ctx, "reference", env), discoverServer(ctx, env), discoverImage(ctx, env)}
}

// discoverServer looks for the installed redis-server.
func discoverServer(ctx context.Context, env target.Env) Found {
	found := probe(ctx, "redis-server", env)
	if found.Unavailable != "" {
		found.Unavailable += "; Debian has it in redis-server, Homebrew in redis"
	}
	return found
}

// discoverImage prefers DefaultImage to the installed redis-server.
func discoverImage(ctx context.Context, env target.Env) Found {
	pinned := probe(ctx, DefaultImage, env)
	if pinned.Unavailable == "" || docker.CanPack() != nil {
		return pinned
	}
	packed := probe(ctx, PackedImage, env)
	if packed.Unavailable != "" {
		return pinned
	}
	packed.Note = "replaces " + pinned.Spec + ": " + pinned.Unavailable
	return packed
}

// probe finds out whether a target can run.
func probe(ctx context.Context, spec string, env target.Env) Found {
	t, err := Parse(spec, env)
	if prober, can := t.(target.Prober); can {
		err = prober.Probe(ctx)
	}
	found := Found{Spec: spec, Target: t}
	if unavailable := (*target.Unavailable)(nil); errors.As(err, &unavailable) {
		found.Unavailable = unavailable.Reason
	} else if err != nil {
		found.Unavailable = err.Error()
	}
	return found
}
