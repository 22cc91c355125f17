package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// NewNode is a node to be added to the cluster.
type NewNode struct {
	Address   string `json:"address" minLength:"3" doc:"HOST:PORT"`
	ReplicaOf string `json:"replica_of,omitempty" doc:"Id or address of its primary; without one the node becomes a primary without slots"`
}

// newPrimary is the primary that a member is to replicate.
type newPrimary struct {
	ReplicaOf string `json:"replica_of" minLength:"1" doc:"Id or address of the primary"`
}

// Founding is the nodes of a new cluster.
type Founding struct {
	Seeds    []string `json:"seeds" minItems:"1" maxItems:"1000" doc:"HOST:PORT of each node"`
	Replicas int      `json:"replicas,omitempty" minimum:"0" maximum:"10" doc:"Number of replicas of each primary"`
	// Zones are for servers that do not report theirs.
	Zones map[string]string `json:"zones,omitempty" doc:"Zones by host, HOST:PORT or network (10.0.1.0/24), to spread each shard across zones; nodes with the option availability-zone need no entry"`
}

// Round is a rolling change of all nodes.
type Round struct {
	Restart bool              `json:"restart,omitempty" doc:"Stop each node with SHUTDOWN; its service manager must start it again"`
	Config  map[string]string `json:"config,omitempty" doc:"Options to set with CONFIG SET"`

	Temporary bool `json:"temporary,omitempty" doc:"Do not keep the options with CONFIG REWRITE"`
}

func (c *Controller) membershipAPI(api huma.API) {
	write(api, http.MethodPost, "/cluster/nodes", "Add a node to the cluster", c.addNode)
	write(api, http.MethodDelete, "/cluster/nodes/{node_id}", "Remove a node from the cluster", c.removeNode)
	write(api, http.MethodPost, "/cluster/nodes/{node_id}/failover", "Make a replica replace its primary",
		c.failover)
	write(api, http.MethodPost, "/cluster/nodes/{node_id}/replicate",
		"Make a member without slots the replica of a primary", c.replicate)
	write(api, http.MethodPost, "/cluster/formation", "Create a cluster from empty nodes",
		c.formation)
	write(api, http.MethodPost, "/cluster/rolling",
		"Restart or reconfigure one node after the other: replicas first, primaries after a failover", c.rolling)
}

// unclusteredNode queries a node outside the cluster. The node must be alone and have no keys.
func (c *Controller) unclusteredNode(ctx context.Context, address string) (journal.Founder, error) {
	found, friends, err := c.emptyNode(ctx, address)
	if err == nil && len(friends) > 0 {
		return found, knowsOthers(found.Address)
	}
	return found, err
}

func knowsOthers(address string) error {
	return newProblem(http.StatusConflict,
		fmt.Sprintf("%s already knows other nodes: run CLUSTER RESET on it before it joins another cluster",
			address))
}

// emptyNode queries a node without keys and slots, and returns its id and the nodes it knows.
func (c *Controller) emptyNode(
	ctx context.Context, address string,
) (found journal.Founder, friends []string, err error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" || port == "" {
		return found, nil, newProblem(http.StatusUnprocessableEntity, fmt.Sprintf("%.80q is not HOST:PORT", address))
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		return found, nil,
			newProblem(http.StatusUnprocessableEntity, fmt.Sprintf(
				"the host name %.80s cannot be resolved: %v", host, err))
	}
	reached := net.JoinHostPort(ips[0], port) // CLUSTER MEET takes no host names
	answer := c.nodes.askView(ctx, reached)
	if answer.View == nil {
		return found, nil, newProblem(http.StatusConflict, answer.Trouble)
	}
	hasSlots := false
	for _, node := range answer.View.Nodes {
		hasSlots = hasSlots || !node.Slots.Empty()
		if node.ID != answer.View.Self {
			friends = append(friends, node.ID)
		}
	}
	switch {
	case hasSlots && len(friends) > 0:
		return found, nil, knowsOthers(reached)
	case hasSlots:
		return found, nil, newProblem(http.StatusConflict, reached+" already owns slots")
	case answer.Stats.Keys > 0:
		return found, nil,
			newProblem(http.StatusConflict,
				fmt.Sprintf("%s has %d keys, which would be lost", reached, answer.Stats.Keys))
	}
	return journal.Founder{ID: answer.View.Self, Address: reached, Bus: answer.View.Node(answer.View.Self).Bus},
		friends, nil
}

func (c *Controller) addNode(ctx context.Context, in *struct {
	Start
	Body NewNode
}) (*Accepted, error) {
	spec := journal.Spec{Kind: journal.AddNode, Address: in.Body.Address}
	sum := digest("add-node", in.Body)
	if c.repeats(in.Key) {
		return c.repeated(in.Key, sum)
	}
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	// otherwise another node may have taken its address
	if node, err := findNode(seen, in.Body.Address, 0); err == nil && node.Answers {
		return nil, newProblem(http.StatusConflict, in.Body.Address+" is in the cluster already, as "+node.ID)
	}
	if in.Body.ReplicaOf != "" {
		if spec.ReplicaOf, err = findPrimary(seen, in.Body.ReplicaOf); err != nil {
			return nil, err
		}
	}
	found, err := c.unclusteredNode(ctx, in.Body.Address)
	if err != nil {
		return nil, err
	}
	if seen.Node(found.ID) != nil {
		return nil, newProblem(http.StatusConflict, in.Body.Address+" is in the cluster already, as "+found.ID)
	}
	spec.Node, spec.Address, spec.Bus = found.ID, found.Address, found.Bus
	return c.start(ctx, seen, spec, in.Start, sum)
}

// findPrimary returns the id of the node that is to get a replica.
func findPrimary(seen *topology.Cluster, name string) (id string, err error) {
	primary, err := findNode(seen, name, http.StatusUnprocessableEntity)
	if err != nil {
		return "", err
	}
	if !primary.IsPrimary() {
		return "", newProblem(http.StatusUnprocessableEntity, primary.Address+" is a replica itself")
	}
	return primary.ID, nil
}

func (c *Controller) replicate(ctx context.Context, in *struct {
	Start
	ID   string `path:"node_id"`
	Body newPrimary
}) (*Accepted, error) {
	sum := digest("replicate", []any{in.ID, in.Body})
	if c.repeats(in.Key) {
		return c.repeated(in.Key, sum)
	}
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	node, err := findNode(seen, in.ID, http.StatusNotFound)
	if err != nil {
		return nil, err
	}
	primary, err := findPrimary(seen, in.Body.ReplicaOf)
	switch {
	case err != nil:
		return nil, err
	case primary == node.ID:
		return nil, newProblem(http.StatusUnprocessableEntity, node.Address+" cannot be its own replica")
	case !node.Answers:
		return nil, newProblem(http.StatusConflict, node.Trouble)
	case !node.Slots.Empty():
		return nil, newProblem(http.StatusConflict,
			fmt.Sprintf("%s owns %d slots: drain it first", node.Address, node.Slots.Count()))
	}
	return c.start(ctx, seen, journal.Spec{Kind: journal.Replicate, Node: node.ID, ReplicaOf: primary}, in.Start, sum)
}

func (c *Controller) removeNode(ctx context.Context, in *struct {
	Start
	ID    string `path:"node_id"`
	Drain bool   `query:"drain" doc:"Move its slots to the other primaries first"`
	Lost  bool   `query:"lost" doc:"The node and its keys are lost: remove it anyway, and leave its slots unassigned"`
}) (*Accepted, error) {
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	sum := digest("remove-node", in.ID)
	if c.repeats(in.Key) {
		return c.repeated(in.Key, sum)
	}
	node, err := findNode(seen, in.ID, http.StatusNotFound)
	if err != nil {
		return nil, err
	}
	spec := journal.Spec{Kind: journal.Remove, Node: node.ID}
	if node.Answers {
		spec.Address = node.Address
	} else if in.Lost {
		spec.Mode = journal.Lost
	}
	if slots := seen.SlotsOf(node.ID); !slots.Empty() && !node.Answers {
		isEmpty := func(m *topology.Member) bool { return m.Stats.Keys == 0 }
		replicas := slices.DeleteFunc(seen.Replicas(node.ID), isEmpty)
		if len(replicas) > 0 && in.DropKeysOf == "" {
			return nil, newProblem(http.StatusConflict, fmt.Sprintf(
				"%s owns %d slots and does not answer; its replica has keys, and may yet take over; %s",
				seen.Name(node.ID), slots.Count(), rule.Rescue(seen, c.successor(ctx, seen, node, "force"))))
		}
		if !in.Lost {
			return nil, newProblem(http.StatusConflict, fmt.Sprintf(
				"%s owns %d slots and does not answer: start it again; if its keys are lost, add ?lost=true, and "+
					"assign the slots afterwards",
				seen.Name(node.ID), slots.Count()))
		}
	} else if !slots.Empty() {
		if !in.Drain {
			return nil, newProblem(http.StatusConflict,
				fmt.Sprintf("%s owns %d slots: add ?drain=true to move them to the other primaries first", node.Address,
					slots.Count()))
		}
		spec.Moves = movesOf(seen, c.drain(weightedNodes(seen, nil), node.ID))
		if len(spec.Moves) == 0 {
			return nil, newProblem(http.StatusConflict,
				"there is no other primary that could take the slots of "+node.Address)
		}
	}
	return c.start(ctx, seen, spec, in.Start, sum)
}

func (c *Controller) formation(ctx context.Context, in *struct {
	Start
	Body Founding
}) (*Accepted, error) {
	spec := journal.Spec{Kind: journal.Formation}
	sum := digest("formation", in.Body)
	if c.repeats(in.Key) {
		return c.repeated(in.Key, sum)
	}
	members, err := c.founders(ctx, in.Body)
	if err != nil {
		return nil, err
	}
	spec.Members = members
	return c.start(ctx, c.nodes.last(), spec, in.Start, sum)
}

// secretOptions may not be set through the API, because everybody with the role look reads the journal.
var secretOptions = []string{"requirepass", "masterauth", "primaryauth", "masteruser", "primaryuser",
	"tls-key-file-pass", "tls-client-key-file-pass"}

func (c *Controller) rolling(ctx context.Context, in *struct {
	Start
	Body Round
}) (*Accepted, error) {
	if in.Body.Restart == (len(in.Body.Config) > 0) {
		return nil, newProblem(http.StatusUnprocessableEntity, "give either restart or config")
	}
	for name := range in.Body.Config {
		if slices.Contains(secretOptions, strings.ToLower(name)) {
			return nil, newProblem(http.StatusUnprocessableEntity,
				name+" is a secret, which must not be stored in the journal: set it on the nodes")
		}
	}
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	for _, primary := range seen.Primaries() {
		if slots := seen.SlotsOf(primary.ID); in.Body.Restart && !slots.Empty() &&
			len(seen.Replicas(primary.ID)) == 0 && !c.repeats(in.Key) {
			return nil, newProblem(http.StatusConflict,
				primary.Address+
					" has slots but no replica that can take over: they would be unavailable during the restart")
		}
	}
	spec := journal.Spec{Kind: journal.Rolling, Config: in.Body.Config, Temporary: in.Body.Temporary}
	return c.start(ctx, seen, spec, in.Start, digest("rolling", in.Body))
}
