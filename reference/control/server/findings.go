package server

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
)

// Findings is the answer of GET /cluster/findings.
type Findings struct {
	At       time.Time `json:"at" doc:"When the check ended"`
	Findings []Finding `json:"findings" doc:"The worst first"`
	Unjudged []string  `json:"unjudged,omitempty" doc:"What could not be checked, and why"`
}

// Finding is a problem or weakness of the cluster, as clusterspec check reports it.
type Finding struct {
	ID       string   `json:"id"`
	Severity string   `json:"severity" enum:"problem,risk,advice"`
	What     string   `json:"what"`
	Why      string   `json:"why"`
	Sure     string   `json:"sure,omitempty" doc:"Why it may be harmless"`
	How      string   `json:"how,omitempty" doc:"What to do"`
	Nodes    []string `json:"nodes,omitempty" doc:"Addresses of the nodes that it is about"`
}

const (
	findingsLast = 10 * time.Second // unless a node changes its role or state
	checkTimeout = 25 * time.Second
)

// checker runs Config.Check when somebody asks, and only one at a time.
type checker struct {
	mu    sync.Mutex
	last  Findings
	shape string // of the cluster when the last check began
}

func (c *Controller) findingsAPI(api huma.API) {
	k := &checker{}
	get(api, "/cluster/findings", "List what clusterspec check finds; the answer may be ten seconds old",
		func(ctx context.Context, _ *struct{}) (*Body[Findings], error) { return k.findings(ctx, c) })
}

func (k *checker) findings(ctx context.Context, c *Controller) (*Body[Findings], error) {
	if c.config.Check == nil {
		return nil, newProblem(http.StatusNotFound, "this controller was built without a check")
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	var addresses []string // only of members: a stranger would lead the check to its own cluster
	shape := ""
	for _, member := range c.nodes.last().Nodes {
		if member.Answers {
			addresses = append(addresses, c.nodes.endpointOf(member.ID).address)
			shape += fmt.Sprintln(member.ID, member.Primary, member.Stats.State, member.Stats.LinkUp)
		}
	}
	if len(addresses) == 0 {
		return nil, newProblem(http.StatusServiceUnavailable, "no node answers")
	}
	if shape != k.shape || time.Since(k.last.At) > findingsLast {
		ctx, cancel := context.WithTimeout(ctx, checkTimeout)
		defer cancel()
		found, err := c.config.Check(ctx, addresses, c.config.Login)
		if err == nil {
			err = ctx.Err() // the nodes that were cut short would count as down
		}
		if err != nil {
			return nil, newProblem(http.StatusServiceUnavailable, err.Error())
		}
		found.At, found.Findings = time.Now(), append([]Finding{}, found.Findings...)
		k.last, k.shape = found, shape
	}
	return &Body[Findings]{k.last}, nil
}
