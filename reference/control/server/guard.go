package server

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// This file has the only ways to a node: read, which refuses commands that change it, and change, which asks the rule.

// read sends the commands of a step that changes nothing.
func (n *nodes) read(ctx context.Context, step *work.Step) ([]work.Reply, error) {
	if !rule.Reads(step.Commands) {
		return nil, fmt.Errorf("only an operation may send %.60q", step.Commands)
	}
	return n.transmit(ctx, n.endpointOf(step.Node), step)
}

// ask is read for some commands, to a node that is given by its id or address.
func (n *nodes) ask(ctx context.Context, node string, commands ...[]string) ([]work.Reply, error) {
	return n.read(ctx, &work.Step{Node: node, Commands: commands})
}

var errDeposed = errors.New("another controller leads now")

// change sends the commands of an operation's step, unless the rule objects. mayAct is asked last, as a view takes time.
func (n *nodes) change(
	ctx context.Context, intent rule.Intent, step *work.Step, mayAct func() bool,
) ([]work.Reply, error) {
	if rule.Reads(step.Commands) {
		return n.read(ctx, step)
	}
	s := n.lastSight()
	isGrave := rule.IsGrave(step.Commands)
	if isGrave { // of two that each rely on the other's node, the second must see what the first has done
		n.grave <- struct{}{}
		defer func() { <-n.grave }()
	}
	var at endpoint
	var err error
	isRecent := time.Since(s.ended) < observePause(s.Cluster)+2*lookTimeout
	if !isGrave && isRecent {
		at, err = n.judge(ctx, s, intent, step)
	}
	if isGrave || !isRecent || err != nil {
		if s, err = n.look(ctx); err == nil {
			at, err = n.judge(ctx, s, intent, step)
		}
	}
	if err != nil {
		return nil, err
	} else if !mayAct() {
		return nil, errDeposed
	}
	return n.transmit(ctx, at, step)
}

// judge asks the rule, and returns the node that it has judged the step for.
func (n *nodes) judge(ctx context.Context, s *sight, intent rule.Intent, step *work.Step) (endpoint, error) {
	view, judged, at := s.View, rule.Step{Node: step.Node, Commands: step.Commands}, n.endpointOf(step.Node)
	view.At = map[string]rule.Answer{}
	for _, address := range rule.Addresses(judged) {
		view.At[address] = n.askView(ctx, address)
	}
	if replica := s.Node(step.Node); replica != nil && rule.IsFailover(step.Commands) {
		n.addElections(ctx, &view, replica)
	}
	if refusal := rule.Standing(rule.Check(&view, intent, judged), intent.Spec); len(refusal) > 0 {
		return at, refusal
	}
	if outsider := view.At[step.Node].View; outsider != nil {
		at.id = outsider.Self
	}
	return at, nil
}

var connectionAge = regexp.MustCompile(` age=(\d+) `)

// addElections adds the node timeout to a view, and what a shard's replicas tell of their last election: none was won
// since they connected to their primary.
func (n *nodes) addElections(ctx context.Context, view *rule.View, replica *topology.Member) {
	const usualTimeout = 15 * time.Second
	view.Copies, view.NodeTimeout = maps.Clone(view.Copies), usualTimeout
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
