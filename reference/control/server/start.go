package server

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// Start is how a request starts an operation.
type Start struct {
	Once
	Force  bool `query:"force" doc:"Start it in spite of its risks"`
	DryRun bool `query:"dry_run" doc:"Only show the operation and its risks, with status 200"`
}

// start commits an operation, unless it has risks that the request does not accept.
func (c *Controller) start(
	ctx context.Context, seen *topology.Cluster, spec journal.Spec, how Start, digest string,
) (*Accepted, error) {
	if c.repeats(how.Key) {
		return c.repeated(how.Key, digest)
	}
	spec.Force = how.Force
	accept := journal.Accept{Spec: spec, Key: how.Key, Digest: digest}
	found, err := c.examine(ctx, seen, spec)
	if err != nil && !how.Force {
		return nil, err
	} else if err != nil {
		found.Unchecked = append(found.Unchecked, err.Error())
	}
	if how.DryRun {
		now := time.Now().UTC()
		planned := operationOf(&journal.Operation{Spec: spec, State: "planned", By: actor(ctx), Created: now,
			Changed: now, Warnings: found.Unchecked})
		planned.Risks = found.Risks
		return &Accepted{Status: http.StatusOK, Body: planned}, nil
	}
	for _, risk := range found.Risks {
		accept.Warnings = append(accept.Warnings, risk.Detail)
	}
	if len(found.Risks) > 0 && !how.Force {
		return nil, newProblem(http.StatusConflict,
			strings.Join(accept.Warnings, "; ")+". Correct this, or accept it with force")
	}
	accept.Warnings = append(accept.Warnings, found.Unchecked...)
	return accepted(c.accept(ctx, accept))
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

// examine looks for the risks of an operation.
func (c *Controller) examine(ctx context.Context, seen *topology.Cluster, spec journal.Spec) (work.Findings, error) {
	var found work.Findings
	for step := range work.Examine(spec, seen, &found) {
		step.Replies, step.Err = c.nodes.do(ctx, step)
	}
	if found.Err != nil {
		return found, newProblem(http.StatusServiceUnavailable, "the risks could not be checked: "+found.Err.Error())
	}
	return found, nil
}
