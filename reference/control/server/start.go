package server

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// Start is how a request starts an operation.
type Start struct {
	Once
	Force  bool `query:"force" doc:"Start it in spite of its risks"`
	DryRun bool `query:"dry_run" doc:"Only show the operation and its risks, with status 200"`

	DropKeysOf string `query:"drop_keys_of" doc:"Ids or addresses of nodes, separated by commas, whose keys may be lost although no other node has them"`
}

// start commits an operation, unless it has risks that the request does not accept.
func (c *Controller) start(
	ctx context.Context, seen *topology.Cluster, spec journal.Spec, how Start, digest string,
) (*Accepted, error) {
	if c.repeats(how.Key) {
		return c.repeated(how.Key, digest)
	}
	dropped, err := nodesIn(seen, how.DropKeysOf)
	if err != nil {
		return nil, err
	}
	spec.Force, spec.DropKeysOf, spec.Cluster = how.Force, dropped, someMembers(seen, spec.Node)
	spec.Anchor(seen)
	objections, warnings, err := c.examine(ctx, seen, spec)
	if err != nil && !how.Force {
		return nil, err
	} else if err != nil {
		warnings = append(warnings, err.Error())
	}
	if how.DryRun {
		now := time.Now().UTC()
		planned := operationOf(&journal.Operation{Spec: spec, State: "planned", By: httpguard.Actor(ctx), Created: now,
			Changed: now, Warnings: warnings})
		planned.Risks = objections
		return &Accepted{Status: http.StatusOK, Body: planned}, nil
	}
	if err := refuse(objections, spec); err != nil {
		return nil, err
	}
	accept := journal.Accept{Spec: spec, Key: how.Key, Digest: digest}
	for _, objection := range objections {
		accept.Warnings = append(accept.Warnings, objection.Detail)
	}
	accept.Warnings = append(accept.Warnings, warnings...)
	return accepted(c.accept(ctx, accept))
}

// nodesIn returns the ids of the nodes in a list with commas.
func nodesIn(seen *topology.Cluster, list string) (ids []string, err error) {
	for name := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == ' ' }) {
		node, err := findNode(seen, name, http.StatusUnprocessableEntity)
		if err != nil {
			return nil, err
		}
		ids = append(ids, node.ID)
	}
	return ids, nil
}

// someMembers returns the ids by which an operation recognizes its cluster. It outlasts the node that it is about.
func someMembers(seen *topology.Cluster, subject string) []string {
	const enough = 8
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(seen.Views)), func(id string) bool { return id == subject })
	return ids[:min(len(ids), enough)]
}

// refuse returns the answer to a request against which objections stand, or nil.
func refuse(objections []rule.Objection, spec journal.Spec) error {
	if refusal := rule.Standing(objections, spec); len(refusal) > 0 {
		return newProblem(http.StatusConflict, refusal.Error()+". "+refusal.Advice())
	}
	return nil
}

// repeats reports whether the Idempotency-Key was used before. The cluster may then be as the request wants it already.
func (c *Controller) repeats(key string) (seen bool) {
	c.agreement.read(func(j *journal.Journal) { _, seen = j.Keys[key] })
	return key != "" && seen
}

// repeated answers a request with the operation that its Idempotency-Key has started.
func (c *Controller) repeated(key, digest string) (*Accepted, error) {
	var op *journal.Operation
	var same bool
	c.agreement.read(func(j *journal.Journal) {
		op, same = j.Operations[j.Keys[key].Operation], j.Keys[key].Digest == digest
	})
	if op == nil || !same {
		return nil, newProblem(http.StatusUnprocessableEntity,
			fmt.Sprintf("the Idempotency-Key %q was used for another request", key))
	}
	return accepted(op, nil)
}

// examine returns the objections of the rule to an operation and its other risks, and warnings. With an error, those of
// the rule are complete all the same.
func (c *Controller) examine(
	ctx context.Context, seen *topology.Cluster, spec journal.Spec,
) (objections []rule.Objection, warnings []string, err error) {
	objections = c.nodes.foresee(ctx, c.agreement, &journal.Operation{Spec: spec})
	var found work.Findings
	for step := range work.Examine(spec, seen, &found) {
		step.Replies, step.Err = c.nodes.read(ctx, step)
	}
	for _, risk := range found.Risks {
		if !slices.Contains(objections, risk) {
			objections = append(objections, risk)
		}
	}
	if found.Err != nil && len(rule.Standing(objections, spec)) == 0 {
		err = newProblem(http.StatusServiceUnavailable, "the risks could not be checked: "+found.Err.Error())
	}
	return objections, found.Unchecked, err
}

// foresee asks the rule about what is left of an operation, right after the cluster was queried. A healthy cluster
// needs a moment to agree on a new node, and to connect a replica after a failover.
func (n *nodes) foresee(ctx context.Context, a *agreement, op *journal.Operation) []rule.Objection {
	const moment, again = 3 * time.Second, 200 * time.Millisecond
	s, end := n.lastSight(), time.Now().Add(moment)
	for {
		objections := n.objections(ctx, s, a.intent(op.Spec), op)
		if refusal := rule.Standing(objections, op.Spec); len(refusal) == 0 || time.Now().After(end) ||
			!refusal.Only(rule.Members, rule.NotReady) {
			return objections
		}
		time.Sleep(again)
		later, err := n.look(ctx)
		if err != nil {
			return objections
		}
		s = later
	}
}

// objections returns what the rule has against the rest of an operation, except what that waits for.
func (n *nodes) objections(ctx context.Context, s *sight, intent rule.Intent, op *journal.Operation) []rule.Objection {
	steps := rule.Foresee(s.Cluster, op)
	objections, _ := rule.Check(n.viewFor(ctx, s, intent, steps...), intent, steps...)
	return slices.DeleteFunc(objections, func(o rule.Objection) bool { return o.Kind == rule.RecentElection })
}
