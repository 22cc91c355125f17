package minimal

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

const defaultTimeout = 5 * time.Second

// nodes is what a client knows of a cluster, and its connections.
type nodes struct {
	options protocol.Request
	defect  defect

	seeds, known []string
	shards       [wire.Slots][]string // the primary, and then its replicas
	refreshed    time.Time
	conns        map[string]*wire.Conn
	redirected   bool // for the defect resendsPipeline
}

func newNodes(options protocol.Request, d defect) *nodes {
	n := &nodes{options: options, defect: d, conns: map[string]*wire.Conn{}}
	for _, seed := range options.Seeds {
		if len(n.seeds) == 0 || d != firstSeedOnly {
			n.seeds = append(n.seeds, seed.String())
		}
	}
	return n
}

// refresh reads the slot map from the first node that answers.
func (n *nodes) refresh() error {
	err := errors.New("there is no seed")
	for _, addr := range slices.Concat(n.known, n.seeds) {
		var replies []wire.Value
		if replies, _, err = n.exchange(addr, []string{"CLUSTER", "SLOTS"}); err != nil {
			continue
		}
		if replies[0].IsError() {
			err = errors.New(replies[0].Text)
			continue
		}
		if n.defect != trustsSlotMap && !isSlotMap(replies[0]) {
			err = errors.New("CLUSTER SLOTS is damaged")
			continue
		}
		n.refreshed = time.Now()
		n.learn(addr, replies[0])
		return nil
	}
	return err
}

func (n *nodes) refreshAfterFailure() {
	if n.defect != neverRefreshes {
		_ = n.refresh() // the request that has failed tells the caller
	}
}

func isSlotMap(ranges wire.Value) bool {
	return !slices.ContainsFunc(ranges.Items, func(r wire.Value) bool {
		lacksPort := func(node wire.Value) bool { return len(node.Items) < 2 }
		if len(r.Items) < 3 || slices.ContainsFunc(r.Items[2:], lacksPort) {
			return true
		}
		first, _ := r.Items[0].Int()
		last, _ := r.Items[1].Int()
		return first < 0 || last >= wire.Slots
	})
}

func (n *nodes) learn(asked string, ranges wire.Value) {
	n.known = []string{asked} // it has just answered
	for _, r := range ranges.Items {
		var shard []string
		for _, node := range r.Items[2:] {
			if node.Items[0].Null && n.defect == crashesWithoutHost {
				panic("a node without a host")
			}
			shard = append(shard, n.follow(asked, node.Items[0].Text+":"+node.Items[1].Text))
		}
		n.known = append(n.known, shard...)
		first, _ := r.Items[0].Int()
		last, _ := r.Items[1].Int()
		for slot := first; slot <= last; slot++ {
			n.shards[slot] = shard
		}
	}
}

// follow returns the address that a node has named. Without a host, that is the node's own.
func (n *nodes) follow(from, named string) string {
	colon := strings.LastIndexByte(named, ':')
	if n.defect == splitsIPv6 {
		colon = strings.IndexByte(named, ':')
	}
	own, _, _ := net.SplitHostPort(from)
	if n.defect == emptyHostIsLocal {
		own = "localhost"
	}
	return net.JoinHostPort(cmp.Or(named[:max(0, colon)], own), named[colon+1:])
}

func (n *nodes) slotOf(key string) int {
	switch n.defect {
	case skipsEmptyTag:
		key = strings.Replace(key, "{}", "", 1)
	case hashesLowBytes:
		var low []byte
		for _, r := range key {
			low = append(low, byte(r))
		}
		key = string(low)
	}
	return wire.SlotOf(key)
}

func (n *nodes) nodeFor(slot int, onlyRead bool) string {
	switch shard := n.shards[slot]; {
	case len(shard) == 0 && n.defect != needsAllSlots:
		return n.seeds[0]
	case n.options.Replicas && (onlyRead || n.defect == writesToReplicas):
		return shard[len(shard)-1]
	default:
		return shard[0]
	}
}

// exchange sends requests to a node. sent says whether they may have arrived.
func (n *nodes) exchange(addr string, requests ...[]string) (replies []wire.Value, sent bool, err error) {
	timeout := cmp.Or(time.Duration(n.options.TimeoutMillis)*time.Millisecond, defaultTimeout)
	if n.defect == waitsForEver {
		timeout = time.Hour
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	conn, err := n.connect(ctx, addr)
	if err != nil {
		return nil, false, err
	}
	for _, request := range requests {
		err = errors.Join(err, conn.Send(request...))
	}
	if n.defect == sharesConnections { // threads that kept their order would each get the right reply
		time.Sleep(rand.N(retryPause / 10))
	}
	for len(replies) < len(requests) && err == nil {
		var reply wire.Value
		reply, err = conn.Receive(ctx)
		replies = append(replies, reply)
	}
	if err != nil && (!errors.Is(err, context.DeadlineExceeded) || n.defect != keepsLateConnection) {
		n.drop(addr)
	}
	return replies, true, err
}

func (n *nodes) connect(ctx context.Context, addr string) (*wire.Conn, error) {
	conn, wasConnected := n.conns[addr]
	if conn != nil {
		return conn, nil
	}
	var greetings [][]string
	if n.options.Password != "" && (n.defect != noLoginAtNewNodes || slices.Contains(n.known, addr) || n.known == nil) {
		greetings = append(greetings, []string{"AUTH", n.options.User, n.options.Password})
	}
	if n.options.Replicas && (!wasConnected || n.defect != forgetsReadOnly) {
		greetings = append(greetings, []string{"READONLY"})
	}
	secured, err := n.options.TLS()
	if err != nil {
		return nil, err
	}
	if n.defect == plainTextToNewNodes && n.known != nil && !slices.Contains(n.seeds, addr) {
		secured = nil
	}
	conn, err = wire.Dial(access.With(ctx, access.Access{TLS: secured}), addr)
	if err != nil {
		return nil, err
	}
	replies, err := conn.Pipeline(ctx, greetings...)
	if i := slices.IndexFunc(replies, wire.Value.IsError); i >= 0 {
		err = errors.New(replies[i].Text)
		if n.defect == hidesLoginError {
			err = errors.New("no node is available")
		}
	}
	if err != nil {
		conn.Close()
		return nil, err
	}
	n.conns[addr] = conn
	return conn, nil
}

func (n *nodes) drop(addr string) {
	if conn := n.conns[addr]; conn != nil {
		conn.Close()
		n.conns[addr] = nil
	}
}

func (n *nodes) dropAll() {
	for addr := range n.conns {
		n.drop(addr)
	}
}
