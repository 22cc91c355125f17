package server

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// sight is the result of querying all nodes. It is never changed.
type sight struct {
	rule.View
	strangers    []string // where nodes of other clusters answer in the place of members
	began, ended time.Time
}

// lastSight is the latest sight.
func (n *nodes) lastSight() *sight {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sight
}

// last is the cluster as last seen.
func (n *nodes) last() *topology.Cluster { return n.lastSight().Cluster }

// queryAll is look for those who only need the cluster.
func (n *nodes) queryAll(ctx context.Context) (*topology.Cluster, error) {
	s, err := n.look(ctx)
	return s.Cluster, err
}

// look queries all members, including those that their answers mention. Answers of strangers are dropped.
func (n *nodes) look(ctx context.Context) (*sight, error) {
	before, began := n.lastSight(), time.Now()
	asked := map[string]bool{}
	var answers, ours []rule.Answer
	for next := n.known(); len(next) > 0; {
		round := make([]rule.Answer, len(next))
		var all sync.WaitGroup
		for i, address := range next {
			asked[address] = true
			all.Go(func() { round[i] = n.askView(ctx, address) })
		}
		all.Wait()
		answers = withoutDetours(append(answers, round...))
		ours = withoutStrangers(answers, before.Cluster)
		next = n.unqueried(ours, asked, before)
		if len(next) == 0 && !slices.ContainsFunc(ours, func(a rule.Answer) bool { return a.View != nil }) {
			next = slices.DeleteFunc(slices.Clone(n.seeds), func(seed string) bool { return asked[seed] })
		}
	}
	if err := ctx.Err(); err != nil {
		return before, err
	}
	s := &sight{View: rule.View{Copies: map[string]rule.Copy{}}, began: began, ended: time.Now()}
	var troubles []string
	for i, answer := range ours {
		if answer.View != nil {
			s.Copies[answer.View.Self] = sinceElection(answer, before, s.ended)
			continue
		}
		troubles = append(troubles, answer.Trouble)
		if answers[i].View != nil && before.expects(n, answer.Address) {
			s.strangers = append(s.strangers, answer.Trouble)
		}
	}
	n.keep(s, answers, ours, troubles)
	if len(s.Views) == 0 {
		return s, fmt.Errorf("no node answers: %s", strings.Join(troubles, "; "))
	}
	return s, nil
}

// withoutDetours drops the other answers of the nodes that have answered at the addresses that they announce.
func withoutDetours(answers []rule.Answer) []rule.Answer {
	direct := map[string]string{}
	for _, a := range answers {
		if a.View != nil && a.View.Node(a.View.Self).Address == a.Address {
			direct[a.View.Self] = a.Address
		}
	}
	return slices.DeleteFunc(answers,
		func(a rule.Answer) bool { return a.View != nil && cmp.Or(direct[a.View.Self], a.Address) != a.Address })
}

// withoutStrangers replaces the answers of strangers by what is wrong with them.
func withoutStrangers(answers []rule.Answer, before *topology.Cluster) []rule.Answer {
	strangers, ours := rule.Strangers(answers, before), slices.Clone(answers)
	for i, answer := range answers {
		if answer.View != nil && strangers[answer.View.Self] {
			ours[i] = rule.Answer{Answer: topology.Answer{Address: answer.Address, Trouble: fmt.Sprintf(
				"a stranger answers at %s: node %s does not belong to this cluster", answer.Address, answer.View.Self)}}
		}
	}
	return ours
}

// expects reports whether a member is, or last was, at an address.
func (s *sight) expects(n *nodes, address string) bool {
	return slices.ContainsFunc(s.Nodes, func(m topology.Member) bool { return n.endpointOf(m.ID).address == address })
}

// sinceElection adds to a node's copy for how long it has been seen without a new election.
func sinceElection(answer rule.Answer, before *sight, now time.Time) rule.Copy {
	id, own := answer.View.Self, answer.Copy
	if earlier, known := before.Copies[id]; known && earlier.Elections == own.Elections && before.Node(id) != nil &&
		before.Node(id).Stats.Run == answer.Stats.Run {
		own.Quiet = earlier.Quiet + max(0, now.Sub(before.ended))
	}
	return own
}

// known lists the addresses to start with: those of the nodes last seen, or the seeds.
func (n *nodes) known() []string {
	var addresses []string
	for _, member := range n.last().Nodes {
		if address := n.endpointOf(member.ID).address; isComplete(address) && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}
	for _, answer := range n.lastSight().Forgotten {
		if !slices.Contains(addresses, answer.Address) {
			addresses = append(addresses, answer.Address)
		}
	}
	if len(addresses) == 0 {
		return slices.Clone(n.seeds)
	}
	return addresses
}

// unqueried lists the addresses of nodes that the answers mention, and that have neither answered nor been queried
// there. A seed may lead to another node on each connection, so a node that is found through one is queried again.
func (n *nodes) unqueried(answers []rule.Answer, asked map[string]bool, before *sight) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	answered := map[string]bool{}
	for _, answer := range answers {
		if answer.View != nil {
			id := answer.View.Self
			n.via[id], answered[id] = answer.Address, before.Views[id] != nil && n.via[id] == answer.Address
		}
	}
	var next []string
	for _, answer := range answers {
		if answer.View == nil {
			continue
		}
		for i := range answer.View.Nodes {
			node := &answer.View.Nodes[i]
			if !answered[node.ID] && !asked[node.Address] && !slices.Contains(next, node.Address) &&
				isComplete(node.Address) {
				next = append(next, node.Address)
			}
		}
	}
	return next
}

// isComplete reports whether an address has a host.
func isComplete(address string) bool { return address != "" && address[0] != ':' }

// parse parses the answer of the node at an address. Calls are serialized, so that a hundred equal answers are parsed
// once.
func (n *nodes) parse(text, address string) (*topology.View, error) {
	n.reading.Lock()
	defer n.reading.Unlock()
	return n.reader.Read(text, address)
}

// keep gives a sight the cluster that its answers make up, and keeps it unless a later one was quicker. If nothing but
// figures have changed, they are all that is merged.
func (n *nodes) keep(s *sight, all, ours []rule.Answer, troubles []string) {
	var answers []topology.Answer
	var views []*topology.View
	var asked []string
	for _, answer := range ours {
		answers = append(answers, answer.Answer)
		views, asked = append(views, answer.View), append(asked, answer.Address)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case len(troubles) == len(ours):
		s.Cluster = n.sight.Silent(troubles)
	case len(troubles) == 0 && slices.Equal(views, n.merged):
		s.Cluster = n.sight.Refresh(answers)
	default:
		s.Cluster = topology.Merge(answers)
		n.reading.Lock()
		defer n.reading.Unlock()
		n.reader.Forget(asked)
	}
	for _, answer := range all {
		isMember := func(node topology.Node) bool { return s.Views[node.ID] != nil }
		if answer.Stats.Keys > 0 && s.Views[answer.View.Self] == nil &&
			slices.ContainsFunc(answer.View.Nodes, isMember) {
			s.Forgotten = append(s.Forgotten, answer)
		}
	}
	s.Last = map[string]rule.Sighting{}
	for i := range s.Nodes {
		if id := s.Nodes[i].ID; s.Views[id] == nil && n.sight.Views[id] != nil {
			s.Last[id] = rule.Sighting{Member: *n.sight.Node(id), Copy: n.sight.Copies[id]}
		} else if s.Views[id] == nil {
			s.Last[id] = n.sight.Last[id]
		}
	}
	if !s.began.Before(n.sight.began) {
		n.sight, n.merged = s, views
	}
}

// askView queries whatever node is at an address.
func (n *nodes) askView(ctx context.Context, address string) (answer rule.Answer) {
	answer.Address = address
	replies, err := n.read(ctx, &work.Step{Node: address, Timeout: lookTimeout,
		Commands: [][]string{{"CLUSTER", "NODES"}, {"INFO"}, {"CLUSTER", "INFO"}}})
	if err != nil {
		answer.Trouble = fmt.Sprintf("%s does not answer: %v", address, err)
	} else if refused := replies[0].Err; refused != "" {
		answer.Trouble = fmt.Sprintf("%s refuses CLUSTER NODES: %s", address, refused)
	} else if answer.View, err = n.parse(replies[0].Text, address); err != nil {
		answer.Trouble = err.Error()
	} else {
		info := replies[1].Text + "\n" + replies[2].Text
		answer.Stats, answer.Copy = topology.ParseStats(info), rule.ParseCopy(info)
	}
	return answer
}
