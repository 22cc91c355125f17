package server

import (
	"context"
	"maps"
	"regexp"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// viewFor adds to a sight what the rule has to know for some steps only.
func (n *nodes) viewFor(ctx context.Context, s *sight, steps ...rule.Step) *rule.View {
	view := s.View
	view.At = map[string]rule.Answer{}
	for _, step := range steps {
		for _, address := range rule.Addresses(step) {
			view.At[address] = n.askView(ctx, address)
		}
		if replica := s.Node(step.Node); replica != nil && replica.Primary != "" && rule.IsFailover(step.Commands) {
			view.Copies = maps.Clone(view.Copies)
			n.addElections(ctx, &view, replica)
			own := view.Copies[replica.ID]
			own.IsBehind = n.staysBehind(ctx, replica, s.Node(replica.Primary))
			view.Copies[replica.ID] = own
		}
	}
	return &view
}

// staysBehind reports whether a linked replica fails to get the writes that its primary had. A link counts as up for a
// minute after it has stalled, and only time tells it from one that lags a little.
func (n *nodes) staysBehind(ctx context.Context, replica, primary *topology.Member) bool {
	const patience, again = 2 * time.Second, 10 * time.Millisecond
	if primary == nil || !replica.Stats.LinkUp {
		return false
	}
	end := time.Now().Add(patience)
	for offset := replica.Stats.Offset; offset < primary.Stats.Offset; time.Sleep(again) {
		replies, err := n.ask(ctx, replica.ID, []string{"INFO", "replication"})
		if err != nil || time.Now().After(end) {
			return true
		}
		offset = topology.ParseStats(replies[0].Text).Offset
	}
	return false
}

var connectionAge = regexp.MustCompile(` age=(\d+) `)

// addElections adds the node timeout to a view, and what a shard's replicas tell of their last election: none was won
// since they connected to their primary.
func (n *nodes) addElections(ctx context.Context, view *rule.View, replica *topology.Member) {
	const usualTimeout = 15 * time.Second
	view.NodeTimeout = usualTimeout
	for _, candidate := range view.Replicas(replica.Primary) {
		own := view.Copies[candidate.ID]
		if own.Elections == 0 {
			continue
		}
		replies, err := n.ask(ctx, candidate.ID, []string{"CLIENT", "LIST", "TYPE", "master"},
			[]string{"CONFIG", "GET", "cluster-node-timeout"})
		if err != nil {
			continue // then the controller's own observation has to do
		}
		if age := connectionAge.FindStringSubmatch(replies[0].Text); age != nil {
			seconds, _ := strconv.Atoi(age[1])
			own.Quiet = max(own.Quiet, time.Duration(seconds-1)*time.Second) // the age may be rounded up
			view.Copies[candidate.ID] = own
		}
		if option := replies[1].List; len(option) == 2 {
			view.NodeTimeout, _ = time.ParseDuration(option[1] + "ms")
		}
	}
}
