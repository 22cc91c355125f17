package reference

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// relayLimit is how long a node waits for another to execute a request. It serves nobody else meanwhile.
const relayLimit = time.Second

// relay lets a node pass the requests of a slot back to the one that has sent an injected ASK.
type relay struct {
	engine.Relay
	at *Node
}

// relayFor starts a relay at the node that an error names. It returns nil unless that is ASK to another node.
func (n *Node) relayFor(injected string) *relay {
	var number uint16
	var addr string
	_, err := fmt.Sscanf(injected, "ASK %d %s", &number, &addr)
	nodes := n.cluster.Nodes()
	i := slices.IndexFunc(nodes, func(other *Node) bool { return other.addr == addr })
	if err != nil || i < 0 || nodes[i] == n {
		return nil
	}
	r := &relay{engine.Relay{Slot: slot.Slot(number), Do: n.executeRelayed}, nodes[i]}
	r.at.changeRelays(func(all []*engine.Relay) []*engine.Relay { return append(all, &r.Relay) })
	return r
}

func (r *relay) stop() {
	r.at.changeRelays(func(all []*engine.Relay) []*engine.Relay {
		return slices.DeleteFunc(all, func(other *engine.Relay) bool { return other == &r.Relay })
	})
}

func (n *Node) changeRelays(change func([]*engine.Relay) []*engine.Relay) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.relays = change(slices.Clone(n.relays))
	n.onLoop(func(machine *node.Node) { machine.SetRelays(n.relays) })
}

// executeRelayed returns the bytes of the last reply. All other replies have one line.
func (n *Node) executeRelayed(requests [][]string, database, protocol int) []byte {
	unanswered := []byte("-ERR the node that has sent the injected ASK does not answer\r\n")
	ctx, cancel := context.WithTimeout(context.Background(), relayLimit)
	defer cancel()
	conn, err := n.cluster.dial(ctx, n.addr)
	if err != nil {
		return unanswered
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	before := [][]string{{"AUTH", n.cluster.options.Config["requirepass"]}, {"SELECT", strconv.Itoa(database)}}
	silent := [][]string{{"CLIENT", "REPLY", "SKIP"}, {"HELLO", strconv.Itoa(max(2, protocol))}}
	var out []byte
	for _, request := range slices.Concat(before, silent, [][]string{{"ASKING"}}, requests, [][]string{{"QUIT"}}) {
		out = appendRequest(out, request)
	}
	go conn.Write(out)
	replies, _ := io.ReadAll(conn) // the reply to QUIT shows that they are complete
	replies, complete := bytes.CutSuffix(replies, []byte("+OK\r\n"))
	skipped := len(before) + len(requests)
	lines := bytes.SplitAfterN(replies, []byte("\r\n"), skipped+1)
	if !complete || len(lines) <= skipped || len(lines[skipped]) == 0 {
		return unanswered
	}
	return lines[skipped]
}
