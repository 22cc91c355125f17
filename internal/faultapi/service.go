// Package faultapi offers faults to any application: over HTTP, and as subcommands of `clusterspec cluster`. It puts
// the gates of the harness before the reference or another server, and belongs to neither part.
//
//	service.go    opens the gates, and resets everything
//	routes.go     the HTTP server; request.go reads its bodies
//	actions.go    the list of faults, and those of nodes; failover.go and injections.go have others
//	moves.go      moves slots, whatever happens to their nodes; transfer.go has the commands for that
//	nodes.go      names the nodes; survey.go asks them, and waits for them
//	addresses.go  what clients are told, also outside of a container
//	reference.go  the reference as the servers; target.go any other target
//	start.go      `cluster start --target`
//	commands.go   the subcommands, which are clients of the service
package faultapi

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/forming"
	"github.com/clusterspec/clusterspec/reference/cli"
)

// servers is the cluster behind the gates.
type servers interface {
	target.Cluster
	// renew makes it a cluster that has just started. Its nodes may then be others.
	renew(context.Context) error
	// partition cuts the nodes at these indexes off from the others, and heal ends all partitions.
	partition(apart []int) error
	heal()
}

// service carries out faults in one cluster.
type service struct {
	options cli.FaultOptions
	servers servers
	// serverTLS is for the clients of the gates; nil: plain text.
	serverTLS *tls.Config
	// ctx has the password and the certificates of the nodes. It ends with the service.
	ctx  context.Context
	stop context.CancelFunc

	ports     []int // of the gates, unless they were readdressed
	reserved  []*target.Port
	published atomic.Pointer[publication]
	http      *http.Server
	url       string

	// era ends when a reset begins, which interrupts the requests that wait.
	era atomic.Pointer[era]

	// mutex is held during each request, except while that waits for the nodes.
	mutex      sync.Mutex
	gates      *gate.Gates
	nodes      []*node
	injections []*injection
	moves      []move // that are open
}

type era struct {
	context.Context
	end context.CancelCauseFunc
}

var errReset = errors.New("the cluster was reset meanwhile")

// newService returns a service that has its ports, but no servers yet.
func newService(o cli.FaultOptions, nodeTLS *tls.Config) (*service, error) {
	s := &service{options: o, ports: o.Ports}
	way := access.Access{TLS: nodeTLS, Password: access.Secret(o.Cluster.Config["requirepass"])}
	s.ctx, s.stop = context.WithCancel(access.With(context.Background(), way))
	s.beginEra()
	// A port that the system has chosen could go to another program while its node is down.
	for len(s.ports) < o.Cluster.Primaries*(1+o.Cluster.Replicas) {
		port, err := target.ReservePort()
		if err != nil {
			s.close()
			return nil, err
		}
		s.reserved, s.ports = append(s.reserved, port), append(s.ports, port.Number)
	}
	return s, nil
}

func (s *service) beginEra() {
	next := &era{}
	next.Context, next.end = context.WithCancelCause(s.ctx)
	if last := s.era.Swap(next); last != nil {
		last.end(errReset)
	}
}

// patience is how long a request may take: enough for a failover whose first election is lost.
func (s *service) patience() time.Duration {
	const timeouts = 6
	millis, err := strconv.Atoi(s.options.Cluster.Config[target.NodeTimeoutOption])
	if err != nil {
		millis, _ = strconv.Atoi(target.DefaultNodeTimeoutMillis)
	}
	return 30*time.Second + timeouts*time.Duration(millis)*time.Millisecond
}

// bounded returns a context for the nodes that ends with parent, or with the patience.
func (s *service) bounded(parent context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(access.With(parent, access.Of(s.ctx)), s.patience(),
		fmt.Errorf("after %v", s.patience()))
}

// open lets clients in, when the new nodes agree.
func (s *service) open(ctx context.Context) error {
	s.nodes, s.injections, s.moves = nodesOf(s.servers, s.options.Cluster.Primaries), nil, nil
	if err := forming.Poll(ctx, func(ctx context.Context) error { return s.survey(ctx).isServed(ctx) }); err != nil {
		return err
	}
	var addrs []string
	for _, n := range s.nodes {
		addrs = append(addrs, n.Addr())
	}
	way := access.Of(ctx)
	gates, err := gate.Open(addrs, gate.Options{Hosts: s.options.Hosts, Ports: s.ports, Announce: s.announcedHost,
		AnnouncePort: s.announcedPort, ClientTLS: s.serverTLS, NodeTLS: way.TLS, Password: string(way.Password)})
	if err == nil {
		s.gates = gates
	}
	return err
}

// renew replaces the servers, and opens the gates.
func (s *service) renew(ctx context.Context) error {
	if err := s.renewServers(ctx); err != nil {
		return err
	}
	return s.open(ctx)
}

// renewServers listens on the ports of the gates meanwhile, so that no new node takes one.
func (s *service) renewServers(ctx context.Context) error {
	for i, port := range s.ports {
		for _, held := range []int{port, s.otherPort(i)} {
			if socket, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(held))); err == nil {
				defer socket.Close()
			}
		}
	}
	return s.servers.renew(ctx)
}

// reset goes on if its client hangs up, since half a reset serves nobody.
func (s *service) reset(context.Context, request) (answer, error) {
	ctx, cancel := s.bounded(s.ctx)
	defer cancel()
	s.gates.Close()
	s.endInjections()
	if err := s.renew(ctx); err != nil {
		return answer{}, fmt.Errorf("the cluster has not started again: %w", err)
	}
	return answer{Done: "reset"}, nil
}

// URL implements cli.FaultService.
func (s *service) URL() string { return s.url }

// Addrs implements cli.FaultService.
func (s *service) Addrs() (addrs []string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, n := range s.nodes {
		addrs = append(addrs, s.addrOf(n))
	}
	return addrs
}

// Stop implements cli.FaultService.
func (s *service) Stop() string {
	s.close()
	return s.gates.Findings().String()
}

// close ends all requests, and frees the ports. It leaves the servers to their owner.
func (s *service) close() {
	s.stop()
	if s.http != nil {
		s.http.Close()
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.gates != nil {
		s.gates.Close()
	}
	for _, port := range s.reserved {
		port.Release()
	}
}
