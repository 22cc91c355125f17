package check

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// busiest is how many slots SLOT-STATS returns for each node.
const busiest = "5"

// queries are sent to every node in one pipeline. Older or managed servers may refuse some of them. The first ones
// have answers that change quickly.
var queries = [][]string{
	{"CLUSTER", "NODES"},
	{"CLUSTER", "INFO"},
	{"INFO"},
	{"CONFIG", "GET", "*"},
	{"CLUSTER", "SLOT-STATS", "ORDERBY", "CPU-USEC", "LIMIT", busiest, "DESC"},
}

// repeatedQueries is the number of queries that are sent again when a check is repeated.
const repeatedQueries = 3

// Look collects the facts of a cluster. It finds all nodes through the first address that answers. Connections use the
// access of ctx (access.With). Each node has limit to answer; a node that does not is part of the facts. An error means
// that no node answers.
func Look(ctx context.Context, addrs []string, limit time.Duration) (*Facts, error) {
	return collect(ctx, addrs, limit, &Facts{salt: rand.Text()})
}

// collect queries all nodes. It reuses the slowly changing answers in before.
func collect(ctx context.Context, addrs []string, limit time.Duration, before *Facts) (*Facts, error) {
	began := time.Now()
	l := &collector{limit: limit, salt: before.salt, asked: map[string]bool{}, before: map[string]*Node{}}
	for i := range before.Nodes {
		if n := &before.Nodes[i]; n.Trouble == "" && !n.Loading {
			l.before[n.Addr] = n
		}
	}
	var errs error
	for _, addr := range addrs {
		first, err := l.ask(ctx, addr)
		if err != nil {
			errs = errors.Join(errs, err)
			continue
		}
		l.keep(first)
		// nodes may know others that the first one does not
		for unasked := l.unaskedNodes(); len(unasked) > 0; unasked = l.unaskedNodes() {
			l.askAll(ctx, unasked)
		}
		return &Facts{Asked: addr, At: began, Took: time.Since(began), Nodes: l.nodes, salt: l.salt}, nil
	}
	return nil, errs
}

// collector collects the answers of all nodes.
type collector struct {
	limit time.Duration
	salt  string // for the hashes that replace secrets
	nodes []Node
	asked map[string]bool // by id
	// before has the nodes of the last check by address.
	before map[string]*Node
}

func (l *collector) keep(n Node) {
	l.nodes = append(l.nodes, n)
	l.asked[n.ID] = true
}

// unaskedNodes returns known nodes that were not asked yet, and marks them as asked.
func (l *collector) unaskedNodes() []wire.NodeLine {
	var unasked []wire.NodeLine
	for _, n := range l.nodes {
		for _, line := range n.View {
			if !l.asked[line.ID] && len(addressesOf(line)) > 0 &&
				!line.HasFlag("handshake") && !line.HasFlag("noaddr") {
				l.asked[line.ID] = true
				unasked = append(unasked, line)
			}
		}
	}
	return unasked
}

func (l *collector) askAll(ctx context.Context, unasked []wire.NodeLine) {
	found := make([]Node, len(unasked))
	var asking sync.WaitGroup
	for i, line := range unasked {
		asking.Go(func() {
			where := addressesOf(line)
			n, err := l.ask(ctx, where[0])
			if err != nil && len(where) > 1 {
				if byName, nameErr := l.ask(ctx, where[1]); nameErr == nil {
					n, err = byName, nil
				}
			}
			if err != nil {
				n = Node{Addr: where[0], Trouble: err.Error()}
			}
			n.ID = line.ID // a node does not report it while loading
			found[i] = n
		})
	}
	asking.Wait()
	l.nodes = append(l.nodes, found...)
}

// addressesOf returns the addresses of a node. In some networks, and with some certificates, only the host name works.
func addressesOf(line wire.NodeLine) (all []string) {
	if line.Host != "" {
		all = append(all, line.Addr)
	}
	if line.Hostname != "" && line.Hostname != "?" {
		all = append(all, net.JoinHostPort(line.Hostname, strconv.Itoa(line.Port)))
	}
	return all
}

// ask sends all queries to one node.
func (l *collector) ask(ctx context.Context, addr string) (Node, error) {
	ctx, cancel := context.WithTimeout(ctx, l.limit)
	defer cancel()
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return Node{}, err
	}
	defer conn.Close()
	n := Node{Addr: addr, Refused: map[string]string{}, CertificateEnds: conn.CertificateEnds()}
	sent := time.Now()
	first, err := conn.Do(ctx, "PING")
	if err != nil {
		err = conn.Explain(ctx, err)
		if known := (*access.Trouble)(nil); errors.As(err, &known) {
			return Node{}, known
		}
		return Node{}, fmt.Errorf("%s: %w", addr, err)
	}
	n.RoundTrip = time.Since(sent)
	if err := target.Refusal(addr, first); err != nil {
		return Node{}, err
	}
	asked, before := queries, l.before[addr]
	if before != nil {
		asked = queries[:repeatedQueries]
	}
	replies, err := conn.Pipeline(ctx, asked...)
	if err != nil {
		return Node{}, fmt.Errorf("%s: %w", addr, err)
	}
	for i, reply := range replies {
		if reply.IsError() {
			if err := target.Refusal(addr, reply); err != nil {
				return Node{}, err
			}
			n.Loading = n.Loading || reply.ErrorCode() == "LOADING"
			n.Refused[nameOf(asked[i])] = reply.Text
		}
	}
	if n.Loading {
		return n, nil
	}
	if replies[0].IsError() {
		return Node{}, fmt.Errorf("CLUSTER NODES on %s returned %q", addr, replies[0].Text)
	}
	if n.View, err = wire.ParseNodes(replies[0].Text); err != nil {
		return Node{}, fmt.Errorf("%s: %w", addr, err)
	}
	for i := range n.View {
		if own := &n.View[i]; own.HasFlag("myself") {
			n.ID = own.ID
			if own.Host == "" { // it learns its own address from other nodes
				own.Addr, own.Host = addr, hostOf(addr)
			}
		}
	}
	n.State, n.Info = wire.ParseInfo(replies[1].Text), wire.ParseInfo(replies[2].Text)
	if before == nil {
		n.Options, n.Busy = l.options(replies[3]), loads(replies[4], addr)
		return n, nil
	}
	n.Options, n.Busy = before.Options, before.Busy
	for _, query := range queries[repeatedQueries:] {
		if words := before.Refused[nameOf(query)]; words != "" {
			n.Refused[nameOf(query)] = words
		}
	}
	return n, nil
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
			hash := sha256.Sum256([]byte(l.salt + all[name]))
			all[name] = "(hidden " + hex.EncodeToString(hash[:4]) + ")"
		}
	}
	return all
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
