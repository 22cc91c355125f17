package steps

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Time limits of one request of the harness. Polling repeats a request after askLimit. Requests that form a cluster are
// sent only once, so they get more time on a busy machine.
const (
	askLimit   = 2 * time.Second
	setupLimit = 15 * time.Second
)

// member is a node with its name in the scenario.
type member struct {
	target.Node
	name   string
	id     string
	access access.Access // TLS and password for connections of the harness
	kit    *secure.Kit   // that of the cluster

	plainPort string // port for clients without TLS, if a scenario opened one

	down bool // killed, stopped or paused by the scenario

	wasDown     bool       // at some time in the scenario
	keyRequests [][]string // requests with a key, in scenarios with a single node
	unwritable  bool       // the scenario prevents it from writing nodes.conf
	epochs      epochs
	shard       string // its shard id, once a step has read it
	excusedLog  string // the start of its log, with a failed assertion that the scenario allows

	mutex    sync.Mutex // one request at a time
	listener func(wire.Exchange)
	observer *wire.Conn // the harness's own connection
}

// identify reads the node's id. Without CLUSTER MYID, the id comes from CLUSTER NODES or stays empty.
func (m *member) identify(ctx context.Context) error {
	id, err := m.askWithin(ctx, setupLimit, "CLUSTER", "MYID")
	if err != nil || isUnknownCommand(id) {
		return err
	}
	if !idPattern.MatchString(id.Text) {
		return &failure{Node: m.name, Want: []string{"40 lower-case hexadecimal digits in answer to CLUSTER MYID"},
			Got: id.String()}
	}
	m.id = id.Text
	return nil
}

func (m *member) host() string { host, _, _ := net.SplitHostPort(m.Addr()); return host }

// ip returns the node's IP address. On an existing cluster, Addr may have a host name.
func (m *member) ip() string {
	if numbered, is := m.Node.(interface{ IP() string }); is && numbered.IP() != "" {
		return numbered.IP()
	}
	return m.host()
}

func (m *member) port() string { _, port, _ := net.SplitHostPort(m.Addr()); return port }

func (m *member) busAddr() string { return net.JoinHostPort(m.host(), itoa(m.BusPort())) }

// meetArgs returns the CLUSTER MEET that introduces this node to another. It has the bus port only if that differs from
// the default, since servers before 4.0 do not accept it.
func (m *member) meetArgs() []string {
	args := []string{"CLUSTER", "MEET", m.host(), m.port()}
	if port, _ := strconv.Atoi(m.port()); m.BusPort() != port+target.BusPortOffset {
		args = append(args, strconv.Itoa(m.BusPort()))
	}
	return args
}

// ask sends a request on the harness's own connection.
func (m *member) ask(ctx context.Context, args ...string) (wire.Value, error) {
	return m.askWithin(ctx, askLimit, args...)
}

func (m *member) askWithin(ctx context.Context, limit time.Duration, args ...string) (wire.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	m.mutex.Lock()
	defer m.mutex.Unlock()
	wasOpen := m.observer != nil
	reply, err := m.askOnce(ctx, args)
	if wasOpen && isClosedByServer(err) && ctx.Err() == nil { // servers may close idle connections; clients reconnect
		reply, err = m.askOnce(ctx, args)
	}
	return reply, err
}

// isClosedByServer reports whether the server has closed the connection.
func isClosedByServer(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

func (m *member) askOnce(ctx context.Context, args []string) (wire.Value, error) {
	if m.observer == nil {
		conn, err := wire.Dial(access.With(wire.Through(ctx, nil), m.access), m.Addr())
		if err != nil {
			return wire.Value{}, fmt.Errorf("node %s: %w", m.name, err)
		}
		m.observer = conn
	}
	at := time.Now()
	reply, err := m.observer.Do(ctx, m.adaptRequest(args)...)
	if m.listener != nil {
		m.listener(wire.Exchange{At: at, Request: args, Reply: reply, Err: err})
	}
	if err != nil {
		m.observer.Close()
		m.observer = nil
		return wire.Value{}, fmt.Errorf("node %s: %w", m.name, err)
	}
	return reply, nil
}

// askText sends a request whose reply must be a string.
func (m *member) askText(ctx context.Context, args ...string) (string, error) {
	reply, err := m.ask(ctx, args...)
	if err != nil {
		return "", err
	}
	switch reply.Kind {
	case wire.Simple, wire.Bulk, wire.Verbatim:
		return reply.Text, nil
	}
	if command := missingCommandIn(args, reply); command != "" {
		return "", &missingCommand{command, m.name, reply.String()}
	}
	return "", &failure{Node: m.name, Want: []string{"a string in answer to " + commandText(args)}, Got: reply.String()}
}

// expectOK sends a command whose reply must be OK.
func (m *member) expectOK(ctx context.Context, args ...string) error {
	reply, err := m.askWithin(ctx, setupLimit, args...)
	if command := missingCommandIn(args, reply); command != "" {
		return &missingCommand{command, m.name, reply.String()}
	}
	if err == nil && (reply.Kind != wire.Simple || reply.Text != "OK") {
		err = &failure{Node: m.name, Want: []string{`simple "OK" in answer to ` + commandText(args)},
			Got: reply.String()}
	}
	return err
}

// disconnect closes the harness's connection to the node.
func (m *member) disconnect() {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.observer != nil {
		m.observer.Close()
		m.observer = nil
	}
}

// info returns the fields of INFO or CLUSTER INFO.
func (m *member) info(ctx context.Context, args ...string) (map[string]string, error) {
	text, err := m.askText(ctx, args...)
	fields := wire.ParseInfo(text)
	m.epochs.noteInfo(fields)
	return fields, err
}

// items returns the elements of a reply that must be an array.
func (m *member) items(reply wireValue, args ...string) ([]wireValue, error) {
	if reply.Kind == wire.Array || reply.Kind == wire.Set {
		return reply.Items, nil
	}
	return nil, &failure{Node: m.name, Absent: missingCommandIn(args, reply),
		Want: []string{"an array in answer to " + commandText(args)}, Got: reply.String()}
}
