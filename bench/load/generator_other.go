//go:build !linux

package load

import (
	"context"
	"errors"
	"time"

	"github.com/clusterspec/clusterspec/bench/pace"
)

// conn is only implemented on Linux.
type conn struct{}

// Generator is only implemented on Linux.
type Generator struct{}

// Open returns an error: there is no generator on this system.
func Open(context.Context, Config) (*Generator, error) {
	return nil, errors.New(
		"the load generator needs epoll: run the benchmark on Linux, or in a container")
}

// Run does nothing.
func (g *Generator) Run(context.Context, time.Duration, pace.Pacer, *Sample) {}

// RunIntervals does nothing.
func (g *Generator) RunIntervals(context.Context, time.Duration, time.Duration, pace.Pacer) []*Sample {
	return nil
}

// Fill does nothing.
func (g *Generator) Fill(context.Context) error { return nil }

// Close does nothing.
func (g *Generator) Close() error { return nil }
