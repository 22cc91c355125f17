package cli

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/gateway"
)

// directClients is the value of cluster-direct-clients for a cluster that announces a local address but listens on
// others: all addresses except those of gateways. A client that appears to come from a gateway uses a port published by
// a container engine, and the announced address is right for it.
func directClients(bind, announced string) string {
	isForOthers := func(addr string) bool { return !gateway.IsLoopback(addr) }
	if !slices.ContainsFunc(strings.Fields(bind), isForOthers) || announced != "" && !gateway.IsLoopback(announced) {
		return ""
	}
	networks := "0.0.0.0/0 ::/0"
	for _, addr := range gateway.All() {
		networks += " !" + addr.String()
	}
	return networks
}
