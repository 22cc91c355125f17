package steps

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// anyShape matches the steps that hold on a shared cluster of any size: they refer to nodes, keys and slots by their
// role in the scenario.
var anyShape = regexp.MustCompile(`^(within \d+ node timeouts? )?(` + strings.Join([]string{
	`a cluster of \d+ primar(y|ies)( with \d+ replicas? each)?`,
	`a node that serves every slot`,
	`(a|the first|another) client sends "[^"]*(""[^"]*)*" to node [A-Z]\d?`,
	`(a|the first|another) client sends to node [A-Z]\d?( in one pipeline)?:`,
	`a client sends the bytes ".*" to node [A-Z]\d?`,
	`the answer is .+`,
	`the reply is .+`,
	`"[^"]*" sent to node [A-Z]\d? gives .+`,
	`every node answers each of these itself:`,
	`every replica is in sync`,
	`keys? ` + step.Texts + ` holds? "[^"]*"`,
	`a value written under "[^"]*" on node [A-Z]\d? can be read there`,
	`a read-only client of node [A-Z]\d? reads "[^"]*" from key "[^"]*"`,
	`the client follows the redirection`,
	`the client was redirected once, to node [A-Z]\d?`,
	`a key of slot \d+ is served by node [A-Z]\d?, and every other node says MOVED to [A-Z]\d?`,
	`a cluster client writes \d+ keys( tagged "[^"]*"| of slots \d+-\d+)?`,
	`a cluster client reads every one of the keys back`,
	`a client that knows only node [A-Z]\d? writes \d+ keys and remembers every MOVED`,
	`it was redirected at least once`,
	`CLUSTER KEYSLOT on node [A-Z]\d? agrees with an independent CRC16 for .+`,
	`INFO cluster on node [A-Z]\d? says:`,
	`CLUSTER (SLOTS|SHARDS) on node [A-Z]\d? gives node [A-Z]\d? the .+`,
	`CLUSTER MYID on every node gives 40 lower-case hexadecimal digits`,
	`no two nodes have the same id`,
	`every node marks its own id with "myself" in CLUSTER NODES`,
	`every node gives the same ids, addresses, roles and slots in CLUSTER NODES`,
	`every line of CLUSTER NODES has the form .+`,
	`no two primaries have the same config epoch on any node`,
	`every node lists (nodes? )?[A-Z]\d?(, [A-Z]\d?)* as (connected|a primary|a replica of [A-Z]\d?)`,
	`CLUSTER SLOTS on every node names each slot once, with the owner that CLUSTER NODES names`,
}, "|") + `)$`)

// writers matches those of them that write keys without naming a request.
var writers = regexp.MustCompile(
	`^(within \d+ node timeouts? )?(keys? .* holds? |a value written |a cluster client writes |a client that knows only )`)

// permissionToFit returns the permission that a scenario needs on a shared cluster, and whether it can run on one of
// any shape.
func permissionToFit(s *catalogue.Scenario) (cluster.Permission, bool) {
	if s.Shape.Nodes() == 0 || s.Shape.Strangers > 0 || s.Shape.Spares > 0 ||
		s.Shape.Demands != (catalogue.Demands{}) || len(s.Needs) > 0 {
		return cluster.Destructive, false
	}
	needed := cluster.ReadOnly
	for _, step := range s.Steps {
		_, text, _ := strings.Cut(step, " ")
		text, _, _ = strings.Cut(text, "\n")
		if !anyShape.MatchString(text) {
			return cluster.Destructive, false
		}
		if writers.MatchString(text) {
			needed = cluster.OwnKeys
		}
		if quoted, isRaw := strings.CutPrefix(text, "a client sends the bytes "); isRaw {
			bytes, err := strconv.Unquote(quoted[:strings.LastIndex(quoted, " to node ")])
			requests, whole := cluster.RawRequests([]byte(bytes))
			if err != nil || !whole {
				return cluster.Destructive, false
			}
			for _, args := range requests {
				needed = max(needed, cluster.PermissionFor(args))
			}
		}
	}
	for _, r := range requestsOf(s) {
		if !r.raw {
			needed = max(needed, cluster.PermissionFor(r.words))
		}
	}
	if s.Harmless() && needed == cluster.OwnKeys { // tagged after a review: the server refuses its writes
		needed = cluster.ReadOnly
	}
	return needed, needed < cluster.Destructive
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
