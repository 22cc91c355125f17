// Package rig starts and stops the servers for a benchmark: single nodes that serve all slots, and clusters.
package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/forming"
)

// resolve parses a target, and returns the name that the user gave it, if any. The reference runs as a process of its
// own, started from this program: in this process it would share scheduler and garbage collector with the load
// generator.
func resolve(ctx context.Context, text string) (name string, t target.Target, err error) {
	name, t, err = parse(ctx, text)
	if err == nil && t.Kind() == "reference" {
		t, err = ownProcess(t.Spec())
	}
	if kit := secure.In(ctx); kit != nil && err == nil {
		t = kit.Target(t)
	}
	return name, t, err
}

func ownProcess(spec string) (target.Target, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding this executable to start the reference: %w", err)
	}
	return process.New(spec, strconv.Quote(program)+" node {options}")
}

// IsReference reports whether a target is the unmodified reference, whatever its name.
func IsReference(text string) bool {
	_, spec, err := catalog.SplitName(text)
	return err == nil && spec == "reference"
}

// Server is a running target: one node that serves all slots, or a cluster.
type Server struct {
	result.Target
	Cluster target.Cluster
	Addrs   []string
	kind    target.Target
}

// Close stops the server.
func (s *Server) Close() error { return s.Cluster.Close() }

// localProcess is implemented by nodes that are processes of this machine.
type localProcess interface{ PID() int }

// StartNode starts one node that serves all slots. A cluster that is already running is used as it is, if destructive
// allows it.
func StartNode(ctx context.Context, spec string, destructive bool) (_ *Server, err error) {
	s, err := launch(ctx, spec, target.Topology{Nodes: 1, Parts: Shape{Primaries: 1}.parts()})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	if target.IsExisting(s.Cluster) && !destructive {
		return nil, fmt.Errorf(
			"%s is already running: the benchmark writes keys named key:000000000000 and so on to it; --destructive "+
				"allows this", s.Spec)
	}
	if !target.IsExisting(s.Cluster) && !servesKeys(s.Within(ctx), s.Addrs[0]) {
		prepare := serveAllSlots
		if target.IsGiven(s.Cluster) {
			prepare = awaitStateOK
		}
		if err := prepare(s.Within(ctx), s.Addrs[0]); err != nil {
			return nil, fmt.Errorf("%s: %w", s.Spec, err)
		}
	}
	return s, nil
}

// StartNodes starts one node of each target and gives them unique names. The returned function stops them; call it
// after an error too.
func StartNodes(
	ctx context.Context, specs []string, destructive bool,
) (servers []*Server, stop func() error, err error) {
	stop = func() (err error) {
		for _, s := range servers {
			err = errors.Join(err, s.Close())
		}
		return err
	}
	names := make(map[string]int)
	for _, spec := range specs {
		s, err := StartNode(ctx, spec, destructive)
		if err != nil {
			return servers, stop, err
		}
		servers = append(servers, s)
		if names[s.Name]++; names[s.Name] > 1 {
			s.Name += fmt.Sprintf(" #%d", names[s.Name])
		}
	}
	return servers, stop, nil
}

// launch starts nodes and finds out their version.
func launch(ctx context.Context, spec string, t target.Topology) (_ *Server, err error) {
	name, kind, err := resolve(ctx, spec)
	if err != nil {
		return nil, err
	}
	cluster, err := kind.Start(ctx, t)
	if err != nil {
		return nil, fmt.Errorf("starting %s: %w", kind.Spec(), err)
	}
	s := &Server{Target: result.Target{Name: name, Spec: kind.Spec(), Kind: kind.Kind()}, Cluster: cluster, kind: kind}
	for _, n := range cluster.Nodes() {
		s.Addrs = append(s.Addrs, n.Addr())
	}
	s.Nodes = len(s.Addrs)
	if err := s.describe(s.Within(ctx)); err != nil {
		return nil, errors.Join(err, cluster.Close())
	}
	return s, nil
}

// describe sets the server's version and name.
func (s *Server) describe(ctx context.Context) error {
	description, err := target.DescribeNode(ctx, s.Addrs[0])
	if err != nil {
		return fmt.Errorf("getting the version of %s: %w", s.Spec, err)
	}
	s.Server, s.Version = description.Server, description.Version
	switch {
	case s.Name != "": // given by the user
	case s.Spec == "reference":
		s.Name = s.Spec
	default:
		s.Name = strings.TrimSpace(s.Spec + " " + s.Version)
	}
	return nil
}

// PID is a node's process id; 0 if it is not a process that /proc shows.
func (s *Server) PID(index int) int {
	if local, can := s.Cluster.Nodes()[index].(localProcess); can && result.HasProc() {
		return local.PID()
	}
	return 0
}

// CPU returns a function for the processor time of a single node; nil if it is not a process of this machine.
func (s *Server) CPU() func() (time.Duration, error) {
	if s.Cluster == nil || s.Nodes > 1 || s.PID(0) == 0 {
		return nil
	}
	return duet.ProcessCPU(s.PID(0))
}

// IsStandalone reports whether the server says that cluster mode is disabled.
func (s *Server) IsStandalone(ctx context.Context) bool {
	info, err := Info(s.Within(ctx), s.Addrs[0], "INFO", "cluster")
	return err == nil && info["cluster_enabled"] == "0"
}

// servesKeys reports whether a node answers requests for keys as it was started: it is not in cluster mode, or was
// given its slots on the command line. In cluster mode, a node without slots refuses them.
func servesKeys(ctx context.Context, addr string) bool {
	return Do(ctx, addr, "GET", "key:000000000000") == nil
}

// serveAllSlots assigns all slots to a single node, and waits until cluster_state is ok.
func serveAllSlots(ctx context.Context, addr string) error {
	if err := Do(ctx, addr, forming.AddSlots(wire.SlotRange{From: 0, To: wire.Slots - 1})...); err != nil {
		return err
	}
	return awaitStateOK(ctx, addr)
}

// awaitStateOK waits for a single node that has all slots.
func awaitStateOK(ctx context.Context, addr string) error {
	const limit = 20 * time.Second // Redis waits 2 s after its start; the rest is for slow machines
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return Poll(ctx, func(ctx context.Context) error {
		info, err := Info(ctx, addr, "CLUSTER", "INFO")
		if err == nil && info["cluster_state"] != "ok" {
			err = fmt.Errorf("%s has all slots, but cluster_state is not ok after %v: %v", addr, limit, info)
		}
		return err
	})
}
