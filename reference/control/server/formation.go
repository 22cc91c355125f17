package server

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/plan"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// founders queries the nodes of a new cluster and assigns their roles. They may know each other, but no other node.
func (c *Controller) founders(ctx context.Context, wish Founding) ([]journal.Founder, error) {
	var members []journal.Founder
	var ids []string
	friends := map[string][]string{}
	known := withAddresses(ctx, c.config.Zones)
	wish.Zones = withAddresses(ctx, wish.Zones)
	for _, seed := range wish.Seeds {
		found, others, err := c.emptyNode(ctx, seed)
		if err != nil {
			return nil, err
		}
		if slices.Contains(ids, found.ID) {
			return nil, newProblem(http.StatusUnprocessableEntity, seed+" is given twice")
		}
		found.Zone = cmp.Or(zoneIn(wish.Zones, seed), zoneIn(wish.Zones, found.Address), zoneIn(known, seed),
			zoneIn(known, found.Address), c.zoneOf(ctx, found.Address))
		members, ids, friends[found.Address] = append(members, found), append(ids, found.ID), others
	}
	for address, known := range friends {
		if slices.ContainsFunc(known, func(id string) bool { return !slices.Contains(ids, id) }) {
			return nil, knowsOthers(address)
		}
	}
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(ids, func(id string) bool { return seen.Node(id) != nil }) {
		return nil, newProblem(http.StatusConflict,
			"this controller manages another cluster: start one with --cluster and one of these nodes")
	}
	primaries := len(members) / (1 + wish.Replicas)
	if primaries == 0 {
		return nil, newProblem(http.StatusUnprocessableEntity,
			fmt.Sprintf("%d nodes are too few for a primary with %d replicas", len(members), wish.Replicas))
	}
	plan.Found(members, primaries)
	return members, nil
}

// withAddresses adds the IP addresses of hosts whose zone is given by name, since nodes know each other by address.
func withAddresses(ctx context.Context, zones map[string]string) map[string]string {
	all := maps.Clone(zones)
	for name, zone := range zones {
		host, port, err := net.SplitHostPort(name)
		if err != nil {
			host, port = name, ""
		}
		if strings.Contains(name, "/") {
			continue
		}
		addresses, _ := net.DefaultResolver.LookupHost(ctx, host) // the name may exist only among the seeds
		for _, address := range addresses {
			if port != "" {
				address = net.JoinHostPort(address, port)
			}
			if all[address] == "" {
				all[address] = zone
			}
		}
	}
	return all
}

// zoneIn finds the zone of a node by its address, its host, or the smallest network that contains it.
func zoneIn(zones map[string]string, address string) string {
	host, _, _ := net.SplitHostPort(address)
	zone := cmp.Or(zones[address], zones[host])
	ip, err := netip.ParseAddr(host)
	if zone != "" || err != nil {
		return zone
	}
	smallest := -1
	for network, its := range zones {
		if prefix, err := netip.ParsePrefix(network); err == nil && prefix.Contains(ip) && prefix.Bits() > smallest {
			zone, smallest = its, prefix.Bits()
		}
	}
	return zone
}

// zoneOf asks a node for its availability-zone, an option that many servers lack.
func (c *Controller) zoneOf(ctx context.Context, address string) string {
	replies, err := c.nodes.ask(ctx, address, []string{"CONFIG", "GET", "availability-zone"})
	if err != nil || len(replies[0].List) != 2 {
		return ""
	}
	return replies[0].List[1]
}

// found forms a cluster once as many empty nodes as expected have met. It does so only once: if that fails, a user
// continues.
func (c *Controller) found(ctx context.Context) {
	for failure := ""; c.config.Form > 0; {
		operations, _ := c.agreement.operations()
		begun := slices.ContainsFunc(operations,
			func(op *journal.Operation) bool { return op.Kind == journal.Formation })
		if seen := c.nodes.last(); begun || len(seen.Views) > 0 && seen.Unassigned() != topology.AllSlots() {
			return
		} else if c.agreement.leads() && len(seen.Views) >= c.config.Form && seen.Agree() {
			wish := Founding{Replicas: c.config.Replicas}
			for i := range seen.Nodes {
				wish.Seeds = append(wish.Seeds, seen.Nodes[i].Address)
			}
			members, err := c.founders(ctx, wish)
			if err == nil {
				_, err = c.accept(ctx, journal.Accept{Spec: journal.Spec{Kind: journal.Formation, Members: members}})
			}
			if err == nil {
				return
			}
			if ctx.Err() == nil && err.Error() != failure {
				failure = err.Error()
				c.config.Log.Warn("forming the cluster", "trouble", failure)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
	}
}
