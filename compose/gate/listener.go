package gate

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

const (
	dialLimit = 5 * time.Second
	// retryPause is the time between two attempts to reach a node that is down, or to accept a connection.
	retryPause = 20 * time.Millisecond
)

// listener is a port of a gate on all hosts. It keeps its number while it is closed. The mutex of the gates guards it.
type listener struct {
	port    int
	sockets []net.Listener
}

func (l *listener) isOpen() bool { return len(l.sockets) > 0 }

func (l *listener) close() {
	for _, s := range l.sockets {
		s.Close()
	}
	l.sockets = nil
}

func (one *gate) listeners() []*listener { return append([]*listener{one.announced}, one.aliases...) }

func (g *Gates) listen(one *gate, port int) (*listener, error) {
	l := &listener{port: port}
	return l, g.open(one, l)
}

func (g *Gates) open(one *gate, l *listener) error {
	if g.ctx.Err() != nil {
		return errors.New("the gates are closed")
	}
	for _, host := range g.options.Hosts {
		network := "tcp" // for which 0.0.0.0 would take the port of :: too
		if ip, err := netip.ParseAddr(host); err == nil && ip.Is4() {
			network = "tcp4"
		} else if err == nil {
			network = "tcp6"
		}
		socket, err := net.Listen(network, net.JoinHostPort(host, strconv.Itoa(l.port)))
		if err != nil {
			l.close()
			return err
		}
		l.port, l.sockets = socket.Addr().(*net.TCPAddr).Port, append(l.sockets, socket)
		g.running.Go(func() { g.accept(one, socket) })
	}
	return nil
}

func (g *Gates) accept(one *gate, socket net.Listener) {
	for {
		client, err := socket.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil: // too many open files, for example
			time.Sleep(retryPause)
			continue
		case g.options.ClientTLS != nil:
			client = tls.Server(client, g.options.ClientTLS)
		}
		g.running.Go(func() { g.serve(one, client) })
	}
}

// follow keeps a gate open exactly while its node is up. Clients treat a refused connection differently from one that
// is accepted and closed, which is all that an open gate could do for a dead node.
func (g *Gates) follow(one *gate) {
	for g.ctx.Err() == nil {
		if !g.watch(one) {
			g.setOpen(one, false)
			time.Sleep(retryPause)
		}
	}
}

// Await returns when the gate of a node that has just started accepts connections.
func (g *Gates) Await(ctx context.Context, node string) error {
	g.mutex.Lock()
	found, err := g.gateOf(node)
	g.mutex.Unlock()
	for err == nil && !(g.accepts(node) && g.setOpen(found, true)) {
		time.Sleep(retryPause)
		err = cmp.Or(ctx.Err(), g.ctx.Err())
	}
	return err
}

// watch opens a gate if its node answers, and returns when the connection ends. It reports whether it has answered.
func (g *Gates) watch(one *gate) bool {
	conn, err := g.dial(one.node)
	if err != nil {
		return false
	}
	defer conn.Close()
	defer context.AfterFunc(g.ctx, func() { conn.Close() })()
	replies := &stream{from: conn}
	if _, err := conn.Write(wire.AppendCommand(nil, "PING")); err != nil {
		return false
	}
	if _, _, err := replies.next(); err != nil {
		return false
	}
	for !g.setOpen(one, true) && g.ctx.Err() == nil { // another program has the port for a moment
		time.Sleep(retryPause)
	}
	began := time.Now()
	_, _, _ = replies.next()
	time.Sleep(retryPause - time.Since(began)) // a node with too many clients answers and closes at once
	return true
}

// setOpen opens or closes the ports of a gate, and reports whether it could.
func (g *Gates) setOpen(one *gate, open bool) bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, l := range one.listeners() {
		if !open {
			l.close()
		} else if !l.isOpen() && g.open(one, l) != nil {
			return false
		}
	}
	return true
}

func (g *Gates) dial(node string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: dialLimit}).DialContext(g.ctx, "tcp", node)
	if err != nil || g.options.NodeTLS == nil {
		return conn, err
	}
	config := g.options.NodeTLS.Clone()
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(node)
	}
	return tls.Client(conn, config), nil
}

func (g *Gates) accepts(node string) bool {
	conn, err := g.dial(node)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// readingCommands asks the first node that answers for the commands that are no writes. If it does not tell, there are
// none.
func (g *Gates) readingCommands(nodes []string) (map[string]bool, error) {
	err := errors.New("there is no node")
	for _, node := range nodes {
		var table wire.Value
		if table, err = g.askForCommands(node); err != nil {
			continue
		}
		reads := map[string]bool{}
		for _, command := range table.Items {
			if len(command.Items) > 2 {
				reads[command.Items[0].Text] = !isWrite(command.Items[0].Text, command.Items[2].Items)
			}
		}
		return reads, nil
	}
	return nil, err
}

func isWrite(name string, flags []wire.Value) bool {
	for _, flag := range flags {
		if flag.Text == "write" {
			return true
		}
	}
	return name == "eval" || name == "evalsha" || name == "fcall" || name == "publish" || name == "spublish"
}

func (g *Gates) askForCommands(node string) (reply wire.Value, err error) {
	conn, err := g.dial(node)
	if err != nil {
		return reply, err
	}
	defer conn.Close()
	requests := [][]string{{"COMMAND"}}
	if g.options.Password != "" {
		requests = [][]string{{"AUTH", g.options.Password}, {"COMMAND"}}
	}
	replies := &stream{from: conn}
	err = conn.SetDeadline(time.Now().Add(dialLimit))
	for i := 0; i < len(requests) && err == nil; i++ {
		if _, err = conn.Write(wire.AppendCommand(nil, requests[i]...)); err == nil {
			reply, _, err = replies.next()
		}
	}
	return reply, err
}
