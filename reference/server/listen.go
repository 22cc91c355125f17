package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/clusterspec/clusterspec/reference/node"
)

// listen listens on the addresses of a bind option: * and -::* are all IPv4 and IPv6 addresses, and an address with a
// leading - is optional (listenToPort).
func listen(bind string, port, backlog int) ([]net.Listener, error) {
	var listeners []net.Listener
	for word := range strings.FieldsSeq(bind) {
		host, optional := strings.CutPrefix(word, "-")
		network := "tcp4"
		if strings.Contains(host, ":") {
			network = "tcp6"
		}
		if host == "*" || host == "::*" {
			host = ""
		}
		l, err := listenOne(network, net.JoinHostPort(host, strconv.Itoa(port)), backlog)
		if err != nil {
			if optional && isMissingAddress(err) {
				continue
			}
			closeAll(listeners)
			//lint:ignore ST1005 what scripts look for in the log
			return nil, fmt.Errorf("Failed listening on port %d, address %q: %w", port, host, err)
		}
		listeners = append(listeners, l)
	}
	if len(listeners) == 0 && bind != "" {
		return nil, fmt.Errorf("no address of bind %q exists on this machine", bind)
	}
	return listeners, nil
}

// clientPort has the listeners for clients. CONFIG SET can change port and bind.
type clientPort struct {
	server  *Server
	bind    string
	port    int
	tlsPort int
	bus     int
}

// tlsListener accepts clients with TLS.
type tlsListener struct{ *net.TCPListener }

// forTLS marks listeners as accepting TLS.
func forTLS(listeners []net.Listener) []net.Listener {
	for i, l := range listeners {
		listeners[i] = tlsListener{l.(*net.TCPListener)}
	}
	return listeners
}

// clientListener opens and closes the client ports of a loop.
type clientListener interface {
	// listenOn starts to accept clients.
	listenOn(listeners []net.Listener) error
	// stopListening closes the listeners of a port. Connected clients stay.
	stopListening(port int)
}

func newClientPort(s *Server) *clientPort {
	return &clientPort{server: s, bind: s.config.String("bind"), port: int(s.config.Int("port")),
		tlsPort: int(s.config.Int("tls-port")), bus: s.busPort()}
}

// follow applies changed options. The loop calls it during a turn. It closes the old ports first, as the new addresses
// may overlap, and opens them again if the new ones fail. A port that stays the same is not closed, since another
// process could take it.
func (c *clientPort) follow(changed []string) (failed string, err error) {
	options := c.server.config
	if breaksBusGuard(options) {
		if slices.Contains(changed, busGuard) {
			return busGuard, errors.New("can't enable " + busGuard + " while tls-cluster is disabled")
		}
		return "tls-cluster", errors.New("can't disable tls-cluster while " + busGuard + " is enabled")
	}
	if i := slices.IndexFunc(changed, func(name string) bool { return strings.HasPrefix(name, "tls-") }); i >= 0 {
		security, problem := newSecurity(options)
		if problem != nil {
			c.server.log.print(node.Warning, problem.Error())
			return changed[i], errors.New("Unable to update TLS configuration. Check server logs.") //lint:ignore ST1005 Redis's text
		}
		before := c.server.driver.security.Swap(security)
		defer func() {
			if err != nil {
				c.server.driver.security.Store(before)
			}
		}()
	}
	i := slices.IndexFunc(changed,
		func(name string) bool { return name == "port" || name == "tls-port" || name == "bind" })
	if i < 0 {
		return "", nil
	}
	next := clientPort{c.server, options.String("bind"), int(options.Int("port")), int(options.Int("tls-port")), c.bus}
	if next.port == 0 && next.tlsPort == 0 && options.Bool("cluster-enabled") {
		return changed[i], errors.New("a node of a cluster needs a port for clients")
	}
	old, added := c.without(next), next.without(*c)
	old.shut()
	if err := added.open(); err != nil {
		c.server.log.print(node.Warning, err.Error())
		if err := old.open(); err != nil {
			c.server.log.print(node.Warning, fmt.Sprintf("going back to the old port: %v", err))
		}
		if changed[i] != "bind" {
			return changed[i], errors.New("Unable to listen on this port. Check server logs.") //lint:ignore ST1005 Redis's text
		}
		return "bind", errors.New("Failed to bind to specified addresses.") //lint:ignore ST1005 Redis's text
	}
	*c = next
	c.server.reachedAt(c.bind, cmp.Or(c.port, c.tlsPort))
	if options.Bool("cluster-enabled") { // the bus keeps its port, also after a restart
		if err := options.SetAtStart("cluster-port", strconv.Itoa(c.bus)); err != nil {
			return changed[i], err
		}
	}
	c.server.driver.node.ListensAt(uint16(c.port), uint16(c.tlsPort))
	return "", nil
}

// without returns the ports that other does not have at the same addresses.
func (c clientPort) without(other clientPort) clientPort {
	if c.bind == other.bind {
		if c.port == other.port {
			c.port = 0
		}
		if c.tlsPort == other.tlsPort {
			c.tlsPort = 0
		}
	}
	return c
}

// shut closes the listeners of both ports.
func (c clientPort) shut() {
	for _, port := range []int{c.port, c.tlsPort} {
		if port != 0 {
			c.server.loop.(clientListener).stopListening(port)
		}
	}
}

// open listens on both ports. Without any, connected clients stay, and there may be a unix socket.
func (c clientPort) open() error {
	listeners, err := listenForClients(c.bind, c.port, c.tlsPort, int(c.server.config.Int("tcp-backlog")))
	if err != nil {
		return err
	}
	return c.server.loop.(clientListener).listenOn(listeners)
}

// listenForClients listens on the ports without and with TLS; 0: none.
func listenForClients(bind string, port, tlsPort, backlog int) (listeners []net.Listener, err error) {
	if port != 0 {
		if listeners, err = listen(bind, port, backlog); err != nil {
			return nil, err
		}
	}
	if tlsPort == 0 {
		return listeners, nil
	}
	secured, err := listen(bind, tlsPort, backlog)
	if err != nil {
		closeAll(listeners)
		return nil, err
	}
	return append(listeners, forTLS(secured)...), nil
}

// portOf returns the TCP port of a listener; 0 for a unix socket.
func portOf(addr net.Addr) int {
	if tcp, ok := addr.(*net.TCPAddr); ok {
		return tcp.Port
	}
	return 0
}

// listenOne listens on one address. IPv6 sockets do not accept IPv4, so that both wildcard addresses can be used.
func listenOne(network, addr string, backlog int) (net.Listener, error) {
	lc := net.ListenConfig{Control: func(network, _ string,
		c syscall.RawConn) error {
		return controlSocket(c, network)
	}}
	lc.SetMultipathTCP(false) // Go's default is true, but such connections lack TCP options that clients set
	l, err := lc.Listen(context.Background(), network, addr)
	if err != nil {
		return nil, listenError(err)
	}
	return l, setBacklog(l, backlog)
}

// listenUnix listens on a unix socket. An existing file is assumed to be a leftover and replaced.
func listenUnix(path, group string, perm os.FileMode, backlog int) (net.Listener, error) {
	os.Remove(path)
	l, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	l.(*net.UnixListener).SetUnlinkOnClose(false) // it is removed at shutdown
	if err = setSocketGroup(path, group, perm); err == nil {
		err = setBacklog(l, backlog)
	}
	if err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// setSocketGroup sets the group, by name or number, and the permissions of a unix socket.
func setSocketGroup(path, group string, perm os.FileMode) error {
	if group != "" {
		id, err := strconv.Atoi(group)
		if found, lookupErr := user.LookupGroup(group); lookupErr == nil {
			id, err = strconv.Atoi(found.Gid)
		}
		if err != nil {
			return fmt.Errorf("unixsocketgroup: there is no group %s", group)
		}
		if err := os.Chown(path, -1, id); err != nil {
			return err
		}
	}
	if perm != 0 {
		return os.Chmod(path, perm)
	}
	return nil
}

// isMissingAddress reports whether an error means that this machine does not have the address.
func isMissingAddress(err error) bool {
	return errors.Is(err, syscall.EADDRNOTAVAIL) || errors.Is(err, syscall.EAFNOSUPPORT) ||
		errors.Is(err, syscall.EPROTONOSUPPORT)
}

// localHost returns an address for connections from this machine, given the bind option.
func localHost(bind string) string {
	words := strings.Fields(bind)
	if len(words) == 0 {
		return "127.0.0.1"
	}
	switch host := strings.TrimPrefix(words[0], "-"); host {
	case "*", "0.0.0.0":
		return "127.0.0.1"
	case "::*", "::":
		return "::1"
	default:
		return host
	}
}
