package check

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// busiest is how many slots SLOT-STATS returns for each node.
const busiest = "5"

// queries are sent to every node each time.
var queries = [][]string{{"CLUSTER", "NODES"}, {"CLUSTER", "INFO"}, {"INFO"}}

// slowQueries have answers that rarely change, so a check that is repeated does not send them again. Older or managed
// servers refuse some of them.
var slowQueries = [][]string{
	{"CONFIG", "GET", "*"},
	{"CLUSTER", "SLOT-STATS", "ORDERBY", "CPU-USEC", "LIMIT", busiest, "DESC"},
	{"FUNCTION", "LIST", "WITHCODE"},
	{"ACL", "LIST"},
	{"MODULE", "LIST"},
	{"COMMAND", "LIST"},
}

// session is a connection on which each round trip has the same time, however many a node needs.
type session struct {
	conn  *wire.Conn
	limit time.Duration
}

func (s session) pipeline(ctx context.Context, commands ...[]string) ([]wire.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, s.limit)
	defer cancel()
	return s.conn.Pipeline(ctx, commands...)
}

func (s session) do(ctx context.Context, command ...string) (wire.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, s.limit)
	defer cancel()
	return s.conn.Do(ctx, command...)
}

// ask sends all queries to one node.
func (l *collector) ask(ctx context.Context, addr string) (Node, error) {
	connecting, cancel := context.WithTimeout(ctx, l.limit)
	defer cancel()
	dialed, err := wire.Dial(connecting, addr)
	if err != nil {
		return Node{}, err
	}
	defer dialed.Close()
	n := Node{Addr: addr, Refused: map[string]string{}, CertificateEnds: dialed.CertificateEnds()}
	sent := time.Now()
	first, err := dialed.Do(connecting, "PING")
	if err != nil {
		err = dialed.Explain(connecting, err)
		if known := (*access.Trouble)(nil); errors.As(err, &known) {
			return Node{}, known
		}
		return Node{}, fmt.Errorf("%s: %w", addr, err)
	}
	n.RoundTrip = time.Since(sent)
	if err := refusal(addr, first); err != nil {
		return Node{}, err
	}
	conn, before := session{dialed, l.limit}, l.before[addr]
	replies, err := n.query(ctx, conn, queries...)
	if err != nil {
		return Node{}, err
	}
	n.State, n.Info = wire.ParseInfo(replies[1].Text), wire.ParseInfo(replies[2].Text)
	n.Loading = n.Info["loading"] == "1" || replies[0].ErrorCode() == "LOADING"
	if n.Loading && replies[0].IsError() {
		return n, nil
	}
	if err := n.readView(connecting, replies[0]); err != nil || n.Loading {
		return n, err
	}
	if before == nil || before.ID != n.ID || before.Loading {
		before = nil
		if err := l.readSettings(ctx, conn, &n); err != nil {
			return Node{}, err
		}
	} else {
		n.keepSettings(before)
	}
	if err := n.examine(ctx, conn, before); err != nil {
		n.Refused[countKeysInSlot] = err.Error()
	}
	return n, nil
}

// refusal returns an error for a reply after which no query is of use.
func refusal(addr string, reply wire.Value) error {
	if turnsAway(reply) {
		return fmt.Errorf("%s replies %q", addr, reply.Text)
	}
	return target.Refusal(addr, reply)
}

// idAt returns the id of the node that a new connection reaches, or "".
func (l *collector) idAt(ctx context.Context, addr string) string {
	ctx, cancel := context.WithTimeout(ctx, l.limit)
	defer cancel()
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return ""
	}
	defer conn.Close()
	n := Node{Addr: addr}
	if reply, err := conn.Do(ctx, "CLUSTER", "NODES"); err != nil || n.readView(ctx, reply) != nil {
		return ""
	}
	return n.ID
}

// query sends queries in one pipeline, and notes which of them the node refuses.
func (n *Node) query(ctx context.Context, conn session, queries ...[]string) ([]wire.Value, error) {
	replies, err := conn.pipeline(ctx, queries...)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n.Addr, err)
	}
	for i, reply := range replies {
		if err := refusal(n.Addr, reply); err != nil {
			return nil, err
		}
		if reply.IsError() {
			n.Refused[nameOf(queries[i])] = reply.Text
		}
	}
	return replies, nil
}

// readView parses CLUSTER NODES.
func (n *Node) readView(ctx context.Context, reply wire.Value) (err error) {
	if reply.IsError() {
		return fmt.Errorf("CLUSTER NODES on %s returned %q", n.Addr, reply.Text)
	}
	if n.View, err = wire.ParseNodes(reply.Text); err != nil {
		return fmt.Errorf("%s: %w", n.Addr, err)
	}
	if own := n.ownLine(); own != nil {
		n.ID = own.ID
		if own.Host == "" { // it learns its own address from other nodes
			own.Addr, own.Host, n.nameless = n.Addr, hostOf(n.Addr), true
		}
	}
	if slices.ContainsFunc(n.View, isLost) {
		ips, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", hostOf(n.Addr)) // without one, no MEET is proposed
		slices.SortStableFunc(ips, func(a, b netip.Addr) int { return a.Unmap().Compare(b.Unmap()) })
		if len(ips) > 0 {
			n.ip = ips[0].Unmap().String()
		}
	}
	return nil
}

// ownLine returns the node's line about itself, or nil.
func (n *Node) ownLine() *wire.NodeLine {
	if i := slices.IndexFunc(n.View, func(line wire.NodeLine) bool { return line.HasFlag("myself") }); i >= 0 {
		return &n.View[i]
	}
	return nil
}

// readSettings sends the slowQueries.
func (l *collector) readSettings(ctx context.Context, conn session, n *Node) error {
	replies, err := n.query(ctx, conn, slowQueries...)
	if err != nil {
		return err
	}
	n.Options, n.Busy = l.options(replies[0]), loads(replies[1], n.Addr)
	n.installed = installed{
		libraries: l.byName(replies[2], "library_name", "library_code"), users: l.users(replies[3]),
		modules: l.byName(replies[4], "name", "ver"),
	}
	n.installed.commands, err = n.callable(ctx, conn, replies[5])
	return err
}

// keepSettings takes the answers to the slowQueries from the last check.
func (n *Node) keepSettings(before *Node) {
	n.Options, n.Busy, n.installed = before.Options, before.Busy, before.installed
	for _, query := range slowQueries {
		if words := before.Refused[nameOf(query)]; words != "" {
			n.Refused[nameOf(query)] = words
		}
	}
}

// nameOf returns the command of a query with its subcommand.
func nameOf(query []string) string { return strings.Join(query[:min(2, len(query))], " ") }

func hostOf(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	return host
}

// secrets lists options whose values must not be shown.
var secrets = []string{"requirepass", "masterauth", "primaryauth", "tls-key-file-pass", "tls-client-key-file-pass"}

// options parses CONFIG GET. It returns nil if the command was refused.
func (l *collector) options(reply wire.Value) map[string]string {
	if reply.IsError() || len(reply.Items) == 0 {
		return nil
	}
	all := make(map[string]string, len(reply.Items)/2)
	for i := 0; i+1 < len(reply.Items); i += 2 {
		all[reply.Items[i].Text] = reply.Items[i+1].Text
	}
	for _, name := range secrets {
		if all[name] != "" {
			all[name] = "(hidden " + l.hash(all[name]) + ")"
		}
	}
	return all
}

// hash stands for a text that is compared, but never shown.
func (l *collector) hash(text string) string {
	sum := sha256.Sum256([]byte(l.salt + text))
	return hex.EncodeToString(sum[:4])
}

// byName parses a list of maps, such as FUNCTION LIST, into a hash of one field by another.
func (l *collector) byName(reply wire.Value, nameField, field string) map[string]string {
	if reply.IsError() {
		return nil
	}
	all := map[string]string{}
	for _, item := range reply.Items {
		name, _ := item.Get(nameField)
		value, _ := item.Get(field)
		number, _ := value.Int()
		all[name.Text] = l.hash(fmt.Sprint(value.Text, number))
	}
	return all
}

// users parses ACL LIST into a hash of each user's rules. It leaves out the order of the rules, and those that only
// some versions print.
func (l *collector) users(reply wire.Value) map[string]string {
	if reply.IsError() {
		return nil
	}
	all := map[string]string{}
	for _, item := range reply.Items {
		if words := strings.Fields(item.Text); len(words) > 1 {
			rules := slices.DeleteFunc(words[2:], func(rule string) bool {
				return rule == "sanitize-payload" || rule == "resetchannels" || rule == "alldbs"
			})
			slices.Sort(rules)
			all[words[1]] = l.hash(strings.Join(rules, " "))
		}
	}
	return all
}

// callable returns the commands in COMMAND LIST that can be called by their names. It also lists renamed ones.
func (n *Node) callable(ctx context.Context, conn session, list wire.Value) (map[string]string, error) {
	query := []string{"COMMAND", "INFO"}
	for _, item := range list.Items {
		if !strings.Contains(item.Text, "|") { // a subcommand
			query = append(query, strings.ToUpper(item.Text))
		}
	}
	if len(list.Items) == 0 {
		return nil, nil
	}
	replies, err := n.query(ctx, conn, query)
	if err != nil || len(replies[0].Items) != len(query)-2 {
		return nil, err
	}
	all := map[string]string{}
	for i, item := range replies[0].Items {
		if len(item.Items) > 0 {
			all[query[i+2]] = "present"
		}
	}
	return all, nil
}

// loads parses SLOT-STATS: pairs of a slot and its statistics.
func loads(reply wire.Value, addr string) (all []SlotLoad) {
	for _, item := range reply.Items {
		if len(item.Items) != 2 {
			continue
		}
		slot, _ := item.Items[0].Int()
		keys, _ := item.Items[1].Get("key-count")
		cpu, _ := item.Items[1].Get("cpu-usec")
		count, _ := keys.Int()
		micros, _ := cpu.Int()
		if micros > 0 {
			took := time.Duration(micros) * time.Microsecond
			all = append(all, SlotLoad{int(slot), addr, count, took, took.Seconds()})
		}
	}
	return all
}
