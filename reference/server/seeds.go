package server

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/discovery"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/resp"
)

const (
	seekEvery     = 500 * time.Millisecond // while the node has no cluster
	lookEvery     = 5 * time.Second        // while it has one
	seedTimeout   = time.Second            // timeout for a seed
	seedAnswerMax = 64 << 20               // limit for CLUSTER NODES, far above real clusters
	loggedMax     = 1000                   // limit for logged
)

// search finds the cluster of a node by the option cluster-seeds. Package discovery makes the decisions.
type search struct {
	server *Server
	seeker discovery.Seeker
	logged map[string]string // last message about each seed, to log it only once
}

// findCluster starts the search, as soon as there are seeds.
func (s *Server) findCluster() {
	if !s.config.Bool("cluster-enabled") {
		return
	}
	changed := make(chan struct{}, 1)
	s.config.Subscribe(func(name string) {
		if name == "cluster-seeds" {
			select {
			case changed <- struct{}{}:
			default: // a check is pending already
			}
		}
	})
	s.background(func() {
		search := search{server: s, logged: map[string]string{}}
		for {
			var again <-chan time.Time
			if pause := search.look(); pause > 0 {
				again = time.After(pause)
			}
			select {
			case <-s.done:
				return
			case <-changed:
			case <-again:
			}
		}
	})
}

// look queries seeds if necessary, and returns when to look again; 0: there are none.
func (s *search) look() time.Duration {
	var seeds []config.Seed
	var user, password string
	var secured *tls.Config // nil: no TLS in the cluster
	alone, seeks := true, false
	own := s.own(func(own *discovery.View) {
		seeds, _ = config.Seeds(s.server.config.String("cluster-seeds")) // the option is valid
		if dialsSecured(s.server.config, node.BusOut) {
			secured = s.server.driver.security.Load().dials
		}
		user, password = s.server.config.String("masteruser"), s.server.config.String("masterauth")
		alone, seeks = !own.HasSlots, s.seeker.Seeks(own)
		if s.seeker.Removed(own) && len(seeds) > 0 {
			s.logOnce("", "This node was taken out of its cluster: it looks for no other until it is started again")
		}
	})
	switch {
	case own == nil || len(seeds) == 0:
		return 0
	case seeks:
		s.ask(seeds, user, password, secured)
	}
	if alone {
		return seekEvery
	}
	return lookEvery
}

// own passes the node's own view of its cluster to look, between two turns. It returns nil if the node has stopped.
func (s *search) own(look func(*discovery.View)) (own *discovery.View) {
	s.server.Do(func(n *node.Node) {
		if view, err := discovery.Read(string(n.ClusterNodes())); err == nil {
			own = view
			look(view)
		}
	})
	return own
}

// ask queries all addresses of all seeds, and meets one of them if necessary.
func (s *search) ask(seeds []config.Seed, user, password string, secured *tls.Config) {
	var addresses []netip.AddrPort
	for _, seed := range seeds {
		found, err := addressesOf(seed)
		if err != nil {
			s.logUnreachable(net.JoinHostPort(seed.Host, strconv.Itoa(seed.Port)), err)
		}
		addresses = append(addresses, found...)
	}
	views := make([]*discovery.View, len(addresses))
	var all sync.WaitGroup
	for i, address := range addresses {
		all.Go(func() {
			var err error
			if views[i], err = askSeed(address.String(), user, password, secured); err != nil {
				s.logUnreachable(address.String(), err)
			}
		})
	}
	all.Wait()
	var answers []discovery.Answer
	for i, view := range views {
		if view != nil {
			answers = append(answers, discovery.Answer{Address: plainAddress(addresses[i]), View: view})
		}
	}
	s.meet(answers)
}

// addressesOf resolves a seed. It is called for each query, because addresses of names change.
func addressesOf(seed config.Seed) ([]netip.AddrPort, error) {
	ctx, cancel := context.WithTimeout(context.Background(), seedTimeout)
	defer cancel()
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", seed.Host)
	var all []netip.AddrPort
	for _, ip := range ips {
		all = append(all, netip.AddrPortFrom(ip.Unmap().WithZone(""), uint16(seed.Port)))
	}
	return all, err
}

// plainAddress formats an address as in CLUSTER NODES.
func plainAddress(address netip.AddrPort) string {
	return address.Addr().String() + ":" + strconv.Itoa(int(address.Port()))
}

// meet evaluates the replies and meets a seed, in the same turn, as the node's view may have changed since the query.
func (s *search) meet(answers []discovery.Answer) {
	s.server.Do(func(n *node.Node) {
		own, err := discovery.Read(string(n.ClusterNodes()))
		if err != nil || !s.seeker.Seeks(own) {
			return
		}
		next, strangers := s.seeker.Choose(own, answers)
		for _, address := range strangers {
			s.logOnce(address, "The seed "+address+" belongs to another cluster that has slots: it is left alone")
		}
		if next == nil {
			return
		}
		s.logOnce(next.Address, "Joining the cluster of the seed "+next.Address)
		colon := strings.LastIndexByte(next.Address, ':')
		port, _ := strconv.Atoi(next.Address[colon+1:]) // plainAddress has written it
		if err := n.Meet(s.server.driver.now(), next.Address[:colon], port,
			cmp.Or(next.View.BusPort, port+busPortOffset)); err != nil {
			s.logOnce(next.Address, err.Error())
		}
	})
}

// logUnreachable logs why a seed cannot be used at the moment.
func (s *search) logUnreachable(seed string, err error) {
	s.server.Do(func(*node.Node) { s.logOnce(seed, fmt.Sprintf("The seed %s does not answer yet: %v", seed, err)) })
}

// logOnce logs a message about a seed, unless it was the last one. It runs between two turns, because the log depends
// on options.
func (s *search) logOnce(seed, text string) {
	if len(s.logged) > loggedMax {
		clear(s.logged) // for names whose addresses change all the time
	}
	if s.logged[seed] != text {
		s.logged[seed] = text
		s.server.log.print(node.Notice, text)
	}
}

// askSeed queries the cluster view of a node, as a client with the user and password for the primary.
func askSeed(address, user, password string, secured *tls.Config) (*discovery.View, error) {
	ctx, cancel := context.WithTimeout(context.Background(), seedTimeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if secured != nil {
		conn = tls.Client(conn, secured)
	}
	deadline, _ := ctx.Deadline()
	if err := conn.SetDeadline(deadline); err != nil {
		return nil, err
	}
	var request []byte
	answers := bufio.NewReader(conn)
	if password != "" {
		login := []string{"AUTH", password}
		if user != "" {
			login = []string{"AUTH", user, password}
		}
		request = resp.AppendCommandStrings(request, login...)
	}
	if _, err := conn.Write(resp.AppendCommandStrings(request, "CLUSTER", "NODES")); err != nil {
		return nil, err
	}
	if password != "" {
		// a seed without passwords rejects AUTH, but replies to the rest
		if _, err := readAnswer(answers); err != nil && !errors.As(err, new(refusal)) {
			return nil, err
		}
	}
	text, err := readAnswer(answers)
	if err != nil {
		return nil, err
	}
	return discovery.Read(text)
}

// refusal is an error reply of a seed.
type refusal string

func (r refusal) Error() string { return "it says " + string(r) }

// readAnswer reads a RESP2 string.
func readAnswer(from *bufio.Reader) (string, error) {
	line, err := from.ReadSlice('\n')
	if err != nil {
		return "", err
	}
	kind, rest := line[0], strings.TrimSpace(string(line[1:]))
	switch kind {
	case '+':
		return rest, nil
	case '-':
		return "", refusal(rest)
	case '$':
		length, err := strconv.Atoi(rest)
		if err != nil || length < 0 || length > seedAnswerMax {
			return "", fmt.Errorf("it answers CLUSTER NODES with %d bytes", length)
		}
		text, err := io.ReadAll(io.LimitReader(from, int64(length)+2))
		if err == nil && len(text) < length+2 {
			err = io.ErrUnexpectedEOF
		}
		return strings.TrimSuffix(string(text), "\r\n"), err
	}
	return "", errors.New("it does not speak the Redis protocol")
}
