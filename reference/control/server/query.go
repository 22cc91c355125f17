package server

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// queryAll queries all nodes, including those that the answers mention.
func (n *nodes) queryAll(ctx context.Context) (*topology.Cluster, error) {
	asked := map[string]bool{}
	var answers []topology.Answer
	for next := n.known(); len(next) > 0; {
		round := make([]topology.Answer, len(next))
		var all sync.WaitGroup
		for i, address := range next {
			asked[address] = true
			all.Go(func() { round[i] = n.askView(ctx, address) })
		}
		all.Wait()
		answers = append(answers, round...)
		next = n.unqueried(round, asked)
		if len(next) == 0 && !slices.ContainsFunc(answers, func(a topology.Answer) bool { return a.View != nil }) {
			next = slices.DeleteFunc(slices.Clone(n.seeds), func(seed string) bool { return asked[seed] })
		}
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	seen := n.merge(answers)
	if len(seen.Views) == 0 {
		var troubles []string
		for _, answer := range answers {
			troubles = append(troubles, answer.Trouble)
		}
		n.seen = n.seen.Silent(troubles)
		return n.seen, fmt.Errorf("no node answers: %s", strings.Join(troubles, "; "))
	}
	n.seen = seen
	return seen, nil
}

// known lists the addresses to start with: those of the nodes last seen, or the seeds.
func (n *nodes) known() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var addresses []string
	for i := range n.seen.Nodes {
		address := n.seen.Nodes[i].Address
		if via := n.via[n.seen.Nodes[i].ID]; via != "" {
			address = via
		}
		if isComplete(address) && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}
	if len(addresses) == 0 {
		return slices.Clone(n.seeds)
	}
	return addresses
}

// unqueried lists the addresses of nodes that the answers mention and that were not queried yet.
func (n *nodes) unqueried(answers []topology.Answer, asked map[string]bool) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var next []string
	for _, answer := range answers {
		if answer.View != nil {
			// another node may have been at this address before
			maps.DeleteFunc(n.via, func(_, address string) bool { return address == answer.Address })
			n.via[answer.View.Self] = answer.Address
		}
	}
	for _, answer := range answers {
		if answer.View == nil {
			continue
		}
		for _, node := range answer.View.Nodes {
			if !asked[node.Address] && !asked[n.via[node.ID]] && !slices.Contains(next, node.Address) &&
				isComplete(node.Address) {
				next = append(next, node.Address)
			}
		}
	}
	return next
}

// isComplete reports whether an address has a host.
func isComplete(address string) bool { return address != "" && address[0] != ':' }

// read parses the answer of the node at an address. Calls are serialized, so that a hundred equal answers are parsed
// once.
func (n *nodes) read(text, address string) (*topology.View, error) {
	n.reading.Lock()
	defer n.reading.Unlock()
	return n.reader.Read(text, address)
}

// merge combines all answers into one picture, or only refreshes the figures of the last one if nothing else has
// changed. The caller holds the lock.
func (n *nodes) merge(answers []topology.Answer) *topology.Cluster {
	same := len(answers) == len(n.merged)
	for i, answer := range answers {
		same = same && answer.View != nil && answer.View == n.merged[i]
	}
	if same {
		return n.seen.Refresh(answers)
	}
	n.merged = n.merged[:0]
	var asked []string
	for _, answer := range answers {
		n.merged, asked = append(n.merged, answer.View), append(asked, answer.Address)
	}
	n.reading.Lock()
	defer n.reading.Unlock()
	n.reader.Forget(asked)
	return topology.Merge(answers)
}

func (n *nodes) askView(ctx context.Context, address string) topology.Answer {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	replies, err := n.send(ctx, address, [][]string{{"CLUSTER", "NODES"}, {"INFO"}, {"CLUSTER", "INFO"}})
	if err != nil {
		return topology.Answer{Address: address, Trouble: fmt.Sprintf("%s does not answer: %v", address, err)}
	}
	if refused := replies[0].Err; refused != "" {
		return topology.Answer{Address: address, Trouble: fmt.Sprintf("%s refuses CLUSTER NODES: %s", address, refused)}
	}
	view, err := n.read(replies[0].Text, address)
	if err != nil {
		return topology.Answer{Address: address, Trouble: err.Error()}
	}
	stats := topology.ParseStats(replies[1].Text + "\n" + replies[2].Text)
	return topology.Answer{Address: address, View: view, Stats: stats}
}
