package check

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Look collects the facts of a cluster. It finds all nodes through the addresses that answer. Connections use the
// access of ctx (access.With). Each node has limit to answer; a node that does not is part of the facts. An error means
// that no node answers.
func Look(ctx context.Context, addrs []string, limit time.Duration) (*Facts, error) {
	return collect(ctx, addrs, limit, &Facts{salt: rand.Text()})
}

// collector collects the answers of all nodes.
type collector struct {
	limit   time.Duration
	salt    string           // for the hashes that replace secrets
	before  map[string]*Node // the answers of the last check, by address
	answers map[string]*Node // by address, also of nodes that turn out to be in another cluster
}

// collect queries all nodes. It reuses the slowly changing answers in before.
func collect(ctx context.Context, addrs []string, limit time.Duration, before *Facts) (*Facts, error) {
	f := &Facts{At: time.Now(), salt: before.salt, password: access.Of(ctx).Password != ""}
	l := &collector{limit: limit, salt: before.salt, before: before.answers, answers: map[string]*Node{}}
	failure := l.askAll(ctx, addrs)
	var first *Node // the one that knows most: another may be loading, or have lost its files
	for _, addr := range addrs {
		if n := l.answers[addr]; n.Trouble == "" && (first == nil || len(n.View) > len(first.View)) {
			first = n
		}
	}
	if first == nil {
		return nil, failure
	}
	members := l.members(first)
	for unasked := l.unasked(members); len(unasked) > 0; unasked = l.unasked(members) {
		_ = l.askAll(ctx, unasked) // a node that does not answer is a fact
		members = l.members(first)
	}
	for _, addr := range addrs {
		if n := l.answers[addr]; n.ID != "" && !slices.Contains(members, n) {
			f.strangers = append(f.strangers, addr)
		}
	}
	f.Asked, f.Nodes, f.answers = first.Addr, l.nodes(members), l.answers
	for i := range f.Nodes {
		if n := &f.Nodes[i]; n.detour != "" && n.ip != "" {
			n.balanced = l.isBalanced(ctx, n)
		}
	}
	f.Took = time.Since(f.At)
	return f, nil
}

// askAll queries some addresses at the same time, and returns the errors of those that do not answer.
func (l *collector) askAll(ctx context.Context, addrs []string) error {
	answers, failures := make([]Node, len(addrs)), make([]error, len(addrs))
	var asking sync.WaitGroup
	for i, addr := range addrs {
		asking.Go(func() {
			if answers[i], failures[i] = l.ask(ctx, addr); failures[i] != nil {
				answers[i] = Node{Addr: addr, Trouble: failures[i].Error(), silence: silenceOf(failures[i])}
				if state, how := answers[i].silence.explain(); state != "" && answers[i].silence != locked {
					failures[i] = fmt.Errorf("%w; it is %s: %s", failures[i], state, how)
				}
			}
		})
	}
	asking.Wait()
	for i, addr := range addrs {
		l.answers[addr] = &answers[i]
	}
	return errors.Join(failures...)
}

// members returns the answers that come from the cluster of first: from nodes that know one of its nodes.
func (l *collector) members(first *Node) []*Node {
	members, known := []*Node{first}, map[string]bool{}
	isKnown := func(line wire.NodeLine) bool { return known[line.ID] }
	others := slices.Sorted(maps.Keys(l.answers))
	for i := 0; i < len(members); i++ {
		for _, line := range members[i].View {
			known[line.ID] = true
		}
		others = slices.DeleteFunc(others, func(addr string) bool {
			n := l.answers[addr]
			if n != first && slices.ContainsFunc(n.View, isKnown) {
				members = append(members, n)
				return true
			}
			return false
		})
	}
	return members
}

// unasked returns the addresses that are still to be tried: of nodes that have not answered at an announced one, and
// those at which one node looks for another in vain.
func (l *collector) unasked(members []*Node) []string {
	answered, unasked := map[string]bool{}, map[string]bool{}
	where := announced(members)
	for _, n := range members {
		answered[n.ID] = answered[n.ID] || n.isAt(where[n.ID])
	}
	for _, n := range members {
		for _, line := range n.View {
			if answered[line.ID] && !isLost(line) {
				continue
			}
			for _, addr := range addressesOf(line) {
				if l.answers[addr] == nil {
					unasked[addr] = true
				}
				if l.answers[addr] == nil || l.answers[addr].Trouble == "" {
					break
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(unasked))
}

// isLost reports whether the node that wrote a line has no contact with the node in it.
func isLost(line wire.NodeLine) bool {
	return !line.HasFlag("myself") && !line.HasFlag("handshake") &&
		(!line.Connected || line.HasFlag("fail") || line.HasFlag("fail?") || line.HasFlag("noaddr"))
}

// nodes returns one Node for each id that was asked for.
func (l *collector) nodes(members []*Node) (all []Node) {
	listed, where := map[string]bool{"": true}, announced(members)
	for _, n := range members {
		if !listed[n.ID] {
			all, listed[n.ID] = append(all, l.bestAnswer(*n, where[n.ID])), true
		}
	}
	for _, n := range members {
		for _, line := range n.View {
			if !listed[line.ID] && len(addressesOf(line)) > 0 {
				all, listed[line.ID] = append(all, l.answerFor(line)), true
			}
		}
	}
	if len(all) == 0 {
		return []Node{*members[0]}
	}
	return all
}

// answerFor returns what was found at the addresses of a node that has not answered with its id.
func (l *collector) answerFor(line wire.NodeLine) Node {
	where := addressesOf(line)
	n := *l.answers[where[0]]
	if byName := l.answers[where[len(where)-1]]; n.Trouble != "" && byName != nil &&
		(byName.Trouble == "" || byName.silence != absent) {
		n = *byName
	}
	if n.ID != "" {
		n = Node{Addr: n.Addr, Trouble: "another node answers at " + n.Addr, replaced: true}
	}
	n.ID = line.ID // Redis up to 7.4 does not tell its id while it loads
	return n
}

// addressesOf returns the addresses of a node. In some networks, and with some certificates, only the host name works.
func addressesOf(line wire.NodeLine) (all []string) {
	if line.HasFlag("handshake") || line.HasFlag("noaddr") {
		return nil
	}
	if line.Host != "" {
		all = append(all, line.Addr)
	}
	if line.Hostname != "" && line.Hostname != "?" {
		all = append(all, net.JoinHostPort(line.Hostname, strconv.Itoa(line.Port)))
	}
	return all
}
