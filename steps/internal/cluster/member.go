package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strconv"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/syserr"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Member is a node with its name in the scenario.
type Member struct {
	target.Node
	Name   string
	ID     string
	Access access.Access // TLS and password for connections of the harness
	kit    *secure.Kit   // that of the cluster

	Wording *verdict.Wording // how its server refuses commands that it does not have

	PlainPort string // port for clients without TLS, if a scenario opened one

	Down bool // killed, stopped or paused by the scenario

	WasDown     bool       // at some time in the scenario
	KeyRequests [][]string // requests with a key, in scenarios with a single node
	Unwritable  bool       // the scenario prevents it from writing nodes.conf
	Epochs      epochs
	Shard       string // its shard id, once a step has read it

	Allowed      Allowance
	excusedLog   string // the start of its log, with a failed assertion that the scenario allows
	excusedExits int    // how many of its first exits were allowed
	isBroken     bool   // its crash or hang has been reported

	mutex    sync.Mutex // one request at a time
	listener func(wire.Exchange)
	observer *wire.Conn // the harness's own connection
}

// identify reads the node's id. If it refuses CLUSTER MYID, the id comes from CLUSTER NODES or stays empty.
func (m *Member) identify(ctx context.Context, reading wire.Reading) error {
	m.Wording = verdict.WordingIn(ctx)
	id, err := m.AskWithin(ctx, SetupLimit, "CLUSTER", "MYID")
	if err != nil {
		return err
	}
	if id.IsError() {
		m.ID = m.listedID(ctx)
		return nil
	}
	if !reading.IsNodeID(id.Text) {
		return &verdict.Failure{Node: m.Name,
			Want: []string{"40 lower-case hexadecimal digits in answer to CLUSTER MYID"},
			Got:  id.String()}
	}
	m.ID = id.Text
	return nil
}

// listedID returns the id that the node gives itself in CLUSTER NODES, or "".
func (m *Member) listedID(ctx context.Context) string {
	text, _ := m.AskText(ctx, "CLUSTER", "NODES")
	lines, _ := wire.Lenient.Nodes(text) // whoever needs the list reports what is wrong with it
	for _, l := range lines {
		if l.HasFlag("myself") {
			return l.ID
		}
	}
	return ""
}

// lacks reports whether a reply says that the server does not have the command of a well-formed request.
func (m *Member) lacks(reply wire.Value, request ...string) bool {
	return m.Wording.MissingCommandIn(request, reply) != ""
}

// Host returns the host of the node's address for clients.
func (m *Member) Host() string { host, _, _ := net.SplitHostPort(m.Addr()); return host }

// IP returns the node's IP address. On an existing cluster, Addr may have a host name.
func (m *Member) IP() string {
	if numbered, is := m.Node.(interface{ IP() string }); is && numbered.IP() != "" {
		return numbered.IP()
	}
	return m.Host()
}

// Port returns the node's port for clients.
func (m *Member) Port() string { _, port, _ := net.SplitHostPort(m.Addr()); return port }

// BusAddr returns the node's address on the cluster bus.
func (m *Member) BusAddr() string { return net.JoinHostPort(m.Host(), strconv.Itoa(m.BusPort())) }

// MeetArgs returns the CLUSTER MEET that introduces this node to another. It has the bus port only if that differs from
// the default, since servers before 4.0 do not accept it.
func (m *Member) MeetArgs() []string {
	args := []string{"CLUSTER", "MEET", m.Host(), m.Port()}
	if port, _ := strconv.Atoi(m.Port()); m.BusPort() != port+target.BusPortOffset {
		args = append(args, strconv.Itoa(m.BusPort()))
	}
	return args
}

// Ask sends a request on the harness's own connection.
func (m *Member) Ask(ctx context.Context, args ...string) (wire.Value, error) {
	return m.AskWithin(ctx, AskLimit, args...)
}

// AskWithin is Ask with another time limit.
func (m *Member) AskWithin(ctx context.Context, limit time.Duration, args ...string) (wire.Value, error) {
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
	return errors.Is(err, io.EOF) || syserr.Reset(err)
}

func (m *Member) askOnce(ctx context.Context, args []string) (wire.Value, error) {
	if m.observer == nil {
		conn, err := wire.Dial(access.With(wire.Through(ctx, nil), m.Access), m.Addr())
		if err != nil {
			return wire.Value{}, fmt.Errorf("node %s: %w", m.Name, err)
		}
		m.observer = conn
	}
	at := time.Now()
	reply, err := m.observer.Do(ctx, m.AdaptRequest(args)...)
	if m.listener != nil {
		m.listener(wire.Exchange{At: at, Request: args, Reply: reply, Err: err})
	}
	if err != nil {
		m.observer.Close()
		m.observer = nil
		return wire.Value{}, fmt.Errorf("node %s: %w", m.Name, err)
	}
	return reply, nil
}

// AskText sends a request whose reply must be a string.
func (m *Member) AskText(ctx context.Context, args ...string) (string, error) {
	reply, err := m.Ask(ctx, args...)
	if err != nil {
		return "", err
	}
	switch reply.Kind {
	case wire.Simple, wire.Bulk, wire.Verbatim:
		return reply.Text, nil
	}
	if command := m.Wording.MissingCommandIn(args, reply); command != "" {
		return "", &verdict.MissingCommand{Command: command, Node: m.Name, Reply: reply.String()}
	}
	return "", &verdict.Failure{Node: m.Name, Want: []string{"a string in answer to " + show.Command(args)},
		Got: reply.String()}
}

// ExpectOK sends a command whose reply must be OK.
func (m *Member) ExpectOK(ctx context.Context, args ...string) error {
	reply, err := m.AskWithin(ctx, SetupLimit, args...)
	if command := m.Wording.MissingCommandIn(args, reply); command != "" {
		return &verdict.MissingCommand{Command: command, Node: m.Name, Reply: reply.String()}
	}
	if err == nil && (reply.Kind != wire.Simple || reply.Text != "OK") {
		err = &verdict.Failure{Node: m.Name, Want: []string{`simple "OK" in answer to ` + show.Command(args)},
			Got: reply.String()}
	}
	return err
}

// Disconnect closes the harness's connection to the node.
func (m *Member) Disconnect() {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.observer != nil {
		m.observer.Close()
		m.observer = nil
	}
}

// Info returns the fields of INFO or CLUSTER INFO.
func (m *Member) Info(ctx context.Context, args ...string) (map[string]string, error) {
	text, err := m.AskText(ctx, args...)
	fields := wire.ParseInfo(text)
	m.Epochs.noteInfo(fields)
	return fields, err
}

// Items returns the elements of a reply that must be an array.
func (m *Member) Items(reply wire.Value, args ...string) ([]wire.Value, error) {
	if reply.Kind == wire.Array || reply.Kind == wire.Set {
		return reply.Items, nil
	}
	return nil, &verdict.Failure{Node: m.Name, Absent: m.Wording.MissingCommandIn(args, reply),
		Want: []string{"an array in answer to " + show.Command(args)}, Got: reply.String()}
}

// IDPattern matches the id of a node or a shard.
var IDPattern = regexp.MustCompile(`^[0-9a-f]{40}$`)

// IsReset reports whether the other side has closed or reset the connection.
func IsReset(err error) bool {
	var timeout net.Error
	return err != nil && !(errors.As(err, &timeout) && timeout.Timeout())
}
