package faultapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reference"
)

// request is the body of a POST. docs/faults.md says which fields each action takes.
type request struct {
	Node  string   `json:"node,omitempty"`
	Nodes []string `json:"nodes,omitempty"`

	Slots string `json:"slots,omitempty"`
	To    string `json:"to,omitempty"`
	Hold  bool   `json:"hold,omitempty"`

	Fault   string `json:"fault,omitempty"`
	Command string `json:"command,omitempty"`
	Key     string `json:"key,omitempty"`
	Times   *int   `json:"times,omitempty"`
	Delay   string `json:"delay,omitempty"`
	Error   string `json:"error,omitempty"`
}

// action is a route and a subcommand. do says what it has done.
type action struct {
	name, args, help string
	do               func(*service, context.Context, request) (string, error)
}

var actions = []action{
	{"kill", "NODE...", "End nodes at once, like SIGKILL", onEach("killed", (*service).kill)},
	{"pause", "NODE...", "Freeze nodes: their connections stay open", onEach("paused", (*service).pause)},
	{"resume", "NODE...", "Let paused nodes continue", onEach("resumed", (*service).resume)},
	{"restart", "NODE...", "Start nodes again; running ones are shut down first",
		onEach("restarted", (*service).restart)},
	{"failover", "NODE", "Make a replica the primary; for a primary, one of its replicas", (*service).failover},
	{"partition", "NODE...", "Cut nodes off from all others; clients still reach them", (*service).partition},
	{"heal", "", "End partitions, injected faults and held moves", (*service).heal},
	{"move", "SLOTS NODE", "Move a slot, a range or key:NAME to a primary", (*service).move},
	{"inject", "FAULT [NODE]", "Lose or delay replies, or refuse requests: " + strings.Join(faults, ", "),
		(*service).inject},
	{"disconnect", "NODE...", "Close the connections of clients", onEach("disconnected", (*service).disconnect)},
	{"readdress", "NODE...", "Give nodes new ports for clients", (*service).readdress},
}

// named returns the nodes of a request, which must have some.
func (s *service) named(ctx context.Context, r request) (nodes []*node, names string, err error) {
	for _, text := range slices.DeleteFunc(append(r.Nodes, r.Node), func(text string) bool { return text == "" }) {
		n, err := s.find(ctx, text)
		if err != nil {
			return nil, "", err
		}
		nodes, names = append(nodes, n), names+", "+n.name
	}
	if len(nodes) == 0 {
		return nil, "", invalidf(`name a node: {"node": "A"}`)
	}
	return nodes, names[len(", "):], nil
}

func onEach(
	done string, do func(*service, context.Context, *node) error,
) func(*service, context.Context, request) (string, error) {
	return func(s *service, ctx context.Context, r request) (string, error) {
		nodes, names, err := s.named(ctx, r)
		for _, n := range nodes {
			err = errors.Join(err, do(s, ctx, n))
		}
		return done + " " + names, err
	}
}

func (s *service) kill(_ context.Context, n *node) error {
	n.Kill()
	n.paused = false
	return nil
}

func (s *service) pause(ctx context.Context, n *node) error {
	if s.stateOf(ctx, n).Role == "down" {
		return fmt.Errorf("node %s is down", n.name)
	}
	n.Pause()
	n.paused = true
	return nil
}

func (s *service) resume(_ context.Context, n *node) error {
	n.Resume()
	n.paused = false
	return nil
}

// restart returns when clients can connect again.
func (s *service) restart(ctx context.Context, n *node) error {
	n.paused = false
	if err := cmp.Or(n.Stop(ctx), n.Start()); err != nil {
		return err
	}
	return s.gates.Await(ctx, n.Addr())
}

func (s *service) disconnect(_ context.Context, n *node) error {
	s.gates.Disconnect(n.Addr())
	return nil
}

func (s *service) failover(ctx context.Context, r request) (string, error) {
	nodes, _, err := s.named(ctx, r)
	if err != nil {
		return "", err
	} else if len(nodes) > 1 {
		return "", invalidf("name one node")
	}
	all := s.describe(ctx)
	i := slices.IndexFunc(all, func(n state) bool {
		return n.Role == "replica" && (n.Name == nodes[0].name || n.ReplicaOf == nodes[0].name)
	})
	if i < 0 {
		return "", fmt.Errorf("node %s is no running replica, and has none", nodes[0].name)
	}
	return all[i].Name + " has replaced " + all[i].ReplicaOf, s.cluster.Failover(ctx, s.nodes[i].Node)
}

func (s *service) partition(ctx context.Context, r request) (string, error) {
	nodes, names, err := s.named(ctx, r)
	if err != nil {
		return "", err
	}
	var apart []*reference.Node
	for _, n := range nodes {
		apart = append(apart, n.Node)
	}
	s.cluster.Partition(apart...)
	return "cut off " + names, nil
}

func (s *service) heal(ctx context.Context, _ request) (done string, err error) {
	s.cluster.Heal()
	s.gates.Heal()
	for _, i := range s.injections {
		i.Remove()
	}
	s.injections = nil
	s.moves = slices.DeleteFunc(s.moves, func(m *reference.Move) bool {
		failed := m.Finish(ctx)
		err = errors.Join(err, failed)
		return failed == nil
	})
	return "healed", err
}

func (s *service) move(ctx context.Context, r request) (string, error) {
	first, last, err := parseSlots(r.Slots)
	if err != nil {
		return "", err
	}
	to, err := s.find(ctx, r.To)
	if err != nil {
		return "", err
	}
	if role := s.stateOf(ctx, to).Role; role != "primary" {
		return "", fmt.Errorf("node %s cannot take slots: it is no primary, but %s", to.name, role)
	}
	if !r.Hold {
		return fmt.Sprintf("moved slots %d-%d to %s", first, last, to.name),
			s.cluster.MoveSlots(ctx, to.Node, first, last)
	}
	m, err := s.cluster.BeginMove(ctx, to.Node, first, last)
	if err != nil {
		return "", err
	}
	s.moves = append(s.moves, m)
	if key, isKey := strings.CutPrefix(r.Slots, "key:"); isKey {
		err = m.Keys(ctx, key)
	}
	return fmt.Sprintf("slots %d-%d are migrating to %s, until heal", first, last, to.name), err
}

func parseSlots(text string) (first, last int, err error) {
	if key, isKey := strings.CutPrefix(text, "key:"); isKey {
		return wire.SlotOf(key), wire.SlotOf(key), nil
	}
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	first, noFirst := strconv.Atoi(from)
	last, noLast := strconv.Atoi(to)
	if errors.Join(noFirst, noLast) != nil || first > last || last >= wire.Slots {
		return 0, 0, invalidf("the slots %q: write 5, 0-99 or key:NAME, with slots up to %d", text, wire.Slots-1)
	}
	return first, last, nil
}

// readdress lets each node alternate between two ports if the ports were given, so that a container can publish both.
func (s *service) readdress(ctx context.Context, r request) (string, error) {
	nodes, _, err := s.named(ctx, r)
	var done []string
	for _, n := range nodes {
		port := 0
		if ports := s.options.Ports; len(ports) > 0 {
			port = ports[slices.Index(s.nodes, n)]
			if _, now, _ := net.SplitHostPort(s.addrOf(n)); now == strconv.Itoa(port) {
				port += len(ports)
			}
		}
		if _, err := s.gates.Readdress(n.Addr(), port); err != nil {
			return "", err
		}
		done = append(done, n.name+" is at "+s.addrOf(n))
	}
	return strings.Join(done, ", "), err
}

// faults lists what inject takes.
var faults = []string{"lost-reply", "late-reply", "lost-request", "moved", "ask", "tryagain", "clusterdown", "loading",
	"error"}

func (s *service) inject(ctx context.Context, r request) (string, error) {
	f := gate.Fault{Command: r.Command, Key: r.Key, Times: *cmp.Or(r.Times, new(1))}
	if f.Times < 0 {
		return "", invalidf("times must not be negative; 0 means until heal")
	}
	var at *node
	var err error
	if r.Node != "" {
		if at, err = s.find(ctx, r.Node); err != nil {
			return "", err
		}
		f.Node = at.Addr()
	}
	switch r.Fault {
	case "lost-reply":
		f.LoseReply = true
	case "lost-request":
		f.Drop = true
	case "late-reply":
		if f.Delay, err = time.ParseDuration(r.Delay); err != nil || f.Delay <= 0 {
			return "", invalidf("late-reply needs a delay, such as 2s")
		}
	case "tryagain":
		f.Error = reference.TryAgain
	case "clusterdown":
		f.Error = reference.ClusterDown
	case "loading":
		f.Error = reference.Loading
	case "error":
		if f.Error = strings.TrimSpace(r.Error); f.Error == "" {
			return "", invalidf("the fault error needs the text of an error")
		}
	case "moved", "ask":
		return s.injectRedirection(ctx, r, at, f.Times)
	default:
		return "", invalidf("there is no fault %q; faults are %s", r.Fault, strings.Join(faults, ", "))
	}
	s.gates.Inject(f)
	return "injected " + r.Fault, nil
}

// injectRedirection leaves it to the nodes, which can serve a request after ASK. at is nil for the owner of the key.
func (s *service) injectRedirection(ctx context.Context, r request, at *node, times int) (done string, err error) {
	if r.Key == "" || r.To == "" {
		return "", invalidf("%s needs a key, and the node to which it points (to)", r.Fault)
	}
	to, err := s.find(ctx, r.To)
	if err == nil && at == nil {
		at, err = s.ownerOf(ctx, wire.SlotOf(r.Key))
	}
	if err != nil {
		return "", err
	}
	f := reference.Fault{Error: reference.Moved(r.Key, to.Node), Command: r.Command, Key: r.Key, Times: times}
	if r.Fault == "ask" {
		f.Error = reference.Ask(r.Key, to.Node)
	}
	s.injections = append(s.injections, at.Inject(f))
	return fmt.Sprintf("injected %s at %s", r.Fault, at.name), nil
}
