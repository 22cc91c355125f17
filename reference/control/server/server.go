// Package server runs a controller: the sockets, files, goroutines and clocks around the pure packages topology,
// journal, group and work.
package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/consensus"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/store"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// Config is what a controller starts with.
type Config struct {
	ID     string            // number of this controller, from 1
	Dir    string            // data folder with the journal
	Listen string            // address of the API and the page
	Raft   string            // address for the other controllers; empty for a single controller
	Peers  map[string]string // Raft addresses of all controllers by id, including this one
	Seeds  []string          // addresses of some nodes of the cluster
	Join   bool              // the group exists already and has added this controller
	Form   int               // form a cluster once this many empty nodes have met; 0: never
	// Replicas is the number of replicas of each primary of that cluster.
	Replicas int
	// Zones are for servers that do not report theirs: by host, HOST:PORT or network.
	Zones   map[string]string
	Login   Credentials
	Tokens  Tokens
	Secret  string // a token with the role change, by which controllers authenticate to each other
	Version string
	TLS     *Certificates // nil: API and controllers speak plain HTTP
	Defect  work.Defect   // a deliberate error, for tests
	Log     *slog.Logger
	// Heard is called with the address for the other controllers once it is listening.
	Heard func(address string)
	// Check examines the cluster of some nodes for GET /cluster/findings; nil: there are no findings.
	Check func(ctx context.Context, nodes []string, login Credentials) (Findings, error)

	// Tests in virtual time replace the network.
	listen func(network, address string) (net.Listener, error)
	dial   func(ctx context.Context, network, address string) (net.Conn, error)
}

// takesCertificates reports whether clients may authenticate by certificate.
func (c *Config) takesCertificates() bool { return c.TLS != nil && c.TLS.Clients != nil }

// Controller is one controller.
type Controller struct {
	config    Config
	store     *store.Store
	nodes     *nodes
	agreement *agreement
	peers     *peers
	runner    *runner
}

// Run runs a controller until the context ends. It calls ready once it listens.
func Run(ctx context.Context, config Config, ready func(address string)) error {
	if config.listen == nil {
		config.listen = net.Listen
	}
	listener, err := config.listen("tcp", config.Listen)
	if err != nil {
		return fmt.Errorf("cannot listen on the API address: %w", err)
	}
	defer listener.Close()
	var others net.Listener
	if config.Raft != "" {
		if others, err = config.listen("tcp", config.Raft); err != nil {
			return fmt.Errorf("cannot listen on the Raft address: %w", err)
		}
		defer others.Close()
		if config.Heard != nil {
			config.Heard(others.Addr().String())
		}
	}
	kept, err := store.Open(filepath.Clean(config.Dir))
	if err != nil {
		return err
	}
	defer kept.Close()

	config.Listen = listener.Addr().String()
	c := &Controller{config: config, store: kept, nodes: newNodes(config.Seeds, config.Login),
		peers: newPeers(config)}
	c.nodes.dial = config.dial
	defer c.nodes.close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	send := func(packet consensus.Packet) error { return c.peers.send(ctx, packet) }
	if c.agreement, err = newAgreement(kept, &config, send); err != nil {
		return err
	}
	c.peers.agreement = c.agreement
	c.runner = newRunner(c.agreement, c.nodes, config.Defect)

	var all sync.WaitGroup
	defer all.Wait()
	defer cancel()
	for _, task := range []func(context.Context){c.observe, c.runner.run, c.found, c.announce} {
		all.Go(func() { task(ctx) })
	}
	failed := make(chan error, 3)
	all.Go(func() {
		if err := c.agreement.run(ctx); ctx.Err() == nil {
			failed <- err
		}
	})
	<-c.agreement.replayed // until then, the API would deny that earlier operations exist
	for i, service := range []struct {
		at      net.Listener
		handler http.Handler
	}{{listener, c.handler()}, {others, c.peers}} {
		if service.at == nil {
			continue
		}
		if config.TLS != nil {
			service.at = tls.NewListener(service.at, config.TLS.listening(i == 1))
		}
		server := &http.Server{Handler: service.handler, ReadHeaderTimeout: 10 * time.Second,
			BaseContext: func(net.Listener) context.Context { return ctx }}
		go func() { failed <- server.Serve(service.at) }()
		defer shutDown(server)
	}
	if ready != nil {
		ready(config.Listen)
	}
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return nil
	}
}

// shutDown gives answers in progress a moment to finish.
func shutDown(server *http.Server) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = server.Shutdown(ctx) // cuts off what is not finished by then
}

// members returns the id of this controller and those of the whole group.
func (c *Config) members() (id uint64, members []uint64, err error) {
	if id, err = memberID(c.ID); err != nil {
		return 0, nil, err
	}
	if len(c.Peers) == 0 {
		return id, []uint64{id}, nil
	}
	for peer := range c.Peers {
		member, err := memberID(peer)
		if err != nil {
			return 0, nil, err
		}
		members = append(members, member)
	}
	if c.Join {
		return id, nil, nil // the leader sends the list of members
	}
	slices.Sort(members)
	return id, members, nil
}

// publicAddress is where others reach the API: the port of --listen, at its host or else at the host of the Raft
// address.
func (c *Config) publicAddress() string {
	host, port, _ := net.SplitHostPort(c.Listen)
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsUnspecified() {
		if known, _, err := net.SplitHostPort(c.Peers[c.ID]); err == nil {
			return net.JoinHostPort(known, port)
		}
	}
	return c.Listen
}

// observe queries the cluster periodically, and less often the longer that takes.
func (c *Controller) observe(ctx context.Context) {
	failure, incidents := "", recorder{agreement: c.agreement, told: chronicle{}}
	for {
		seen, err := c.nodes.queryAll(ctx)
		if ctx.Err() != nil {
			return
		}
		incidents.record(ctx, seen)
		now := ""
		if err != nil {
			now = err.Error()
		}
		if now != failure {
			c.config.Log.Warn("querying the cluster", "trouble", now)
			failure = now
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(observePause(seen)):
		}
	}
}

func observePause(seen *topology.Cluster) time.Duration {
	return time.Second + time.Duration(len(seen.Nodes))*40*time.Millisecond
}

// queryCluster queries the cluster now. Every change is decided on this, since an earlier view may be outdated.
func (c *Controller) queryCluster(ctx context.Context) (*topology.Cluster, error) {
	seen, err := c.nodes.queryAll(ctx)
	if err != nil {
		return nil, newProblem(http.StatusServiceUnavailable, err.Error())
	}
	return seen, nil
}

// accept commits a new operation.
func (c *Controller) accept(ctx context.Context, accept journal.Accept) (*journal.Operation, error) {
	if c.config.Defect == work.EffectBeforeIntent {
		c.startEarly(ctx, &accept.Spec)
	}
	op, err := c.agreement.commit(ctx, journal.Entry{By: httpguard.Actor(ctx), Accept: &accept})
	if err != nil {
		return nil, problemOf(err)
	}
	return op, nil
}

// startEarly implements the defect work.EffectBeforeIntent.
func (c *Controller) startEarly(ctx context.Context, spec *journal.Spec) {
	seen := c.nodes.last()
	for _, move := range spec.Moves {
		for slot := range move.Slots.All() {
			for _, side := range [][2]string{{move.To, "IMPORTING " + seen.Owner[slot]},
				{seen.Owner[slot], "MIGRATING " + move.To}} {
				how, other, _ := strings.Cut(side[1], " ")
				step := &work.Step{Node: side[0],
					Commands: [][]string{{"CLUSTER", "SETSLOT", strconv.Itoa(slot), how, other}}}
				_, _ = c.nodes.change(ctx, c.agreement.intent(*spec), step, func() bool { return true })
			}
		}
	}
}
