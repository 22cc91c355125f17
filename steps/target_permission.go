package steps

import (
	"strconv"

	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// permissionToFit returns the permission that a scenario needs on a shared cluster, and whether it can run on one of
// any shape.
func permissionToFit(s *catalogue.Scenario) (cluster.Permission, bool) {
	if s.Shape.Nodes() == 0 || s.Shape.Strangers > 0 || s.Shape.Spares+s.Shape.Newcomers > 0 ||
		s.Shape.Demands != (catalogue.Demands{}) || len(s.Needs) > 0 {
		return cluster.Destructive, false
	}
	needed := cluster.ReadOnly
	for _, text := range s.Steps {
		needs := needsOf(text)
		if !needs.AnyShape {
			return cluster.Destructive, false
		}
		if needs.WritesKeys {
			needed = max(needed, cluster.OwnKeys)
		}
		for _, r := range needs.Requests {
			needed = max(needed, permissionToSend(r))
		}
	}
	if s.Harmless() && needed == cluster.OwnKeys { // tagged after a review: the server refuses its writes
		needed = cluster.ReadOnly
	}
	return needed, needed < cluster.Destructive
}

// permissionToSend returns the permission that a declared request needs.
func permissionToSend(r step.Request) (needed cluster.Permission) {
	if !r.IsRaw {
		if parsed, ok := parseRequest(r); ok {
			needed = cluster.PermissionFor(parsed.words)
		}
		return needed
	}
	bytes, err := strconv.Unquote(r.Text)
	requests, whole := cluster.RawRequests([]byte(bytes))
	if err != nil || !whole {
		return cluster.Destructive
	}
	for _, args := range requests {
		needed = max(needed, cluster.PermissionFor(args))
	}
	return needed
}

// neededPermission returns the permission that the scenario needs on a cluster that the harness did not start.
func neededPermission(s *catalogue.Scenario) cluster.Permission {
	if needed, fits := permissionToFit(s); fits {
		return needed
	}
	if s.Harmless() {
		return cluster.ReadOnly
	}
	return cluster.Destructive
}
