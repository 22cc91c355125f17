package server

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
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

// change sends the commands of an operation's step, unless the rule objects. mayAct is asked after the view.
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

// reactionWatcher is the context key of a function that tests use to see what the rule predicts for each step.
type reactionWatcher struct{}

// judge asks the rule, and returns the node that it has judged the step for.
func (n *nodes) judge(ctx context.Context, s *sight, intent rule.Intent, step *work.Step) (endpoint, error) {
	judged, at := rule.Step{Node: step.Node, Commands: step.Commands, Source: step.Source}, n.endpointOf(step.Node)
	view := n.viewFor(ctx, s, intent, judged)
	objections, reaction := rule.Check(view, intent, judged)
	if refusal := rule.Standing(objections, intent.Spec); len(refusal) > 0 {
		return at, refusal
	}
	if watch, isWatched := ctx.Value(reactionWatcher{}).(func(rule.Reaction)); isWatched {
		watch(reaction)
	}
	if outsider := view.At[step.Node].View; outsider != nil {
		at.id = outsider.Self
	}
	return at, nil
}
