package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference"
)

// Faults puts gates before the nodes of a cluster, and serves requests for faults.
type Faults func(*reference.Cluster, FaultOptions) (FaultService, error)

// FaultOptions say where clients and requests for faults come in.
type FaultOptions struct {
	Listen, TokenFile string
	// Cluster has the options with which the cluster was started.
	Cluster reference.Options
	// Hosts and Ports are those that the nodes would have without gates; no ports: free ones.
	Hosts []string
	Ports []int
	// Announce returns the host that a client is told.
	Announce func(client net.Conn) string
}

// FaultService is what Faults has started.
type FaultService interface {
	URL() string
	Addrs() []string // of the gates
	// Stop returns what the traffic of the clients has shown.
	Stop() string
}

// FaultsAddress is where `cluster start --faults` listens unless it is told otherwise.
const FaultsAddress = "127.0.0.1:7080"

// faultFlags are the flags of `cluster start` about faults.
type faultFlags struct {
	start             Faults
	listen, tokenFile string
}

func (f *faultFlags) add(cmd *cobra.Command) {
	if f.start == nil {
		return
	}
	flags := cmd.Flags()
	flags.StringVar(&f.listen, "faults", "",
		"accept requests for faults at this address, and watch the clients (docs/faults.md)")
	flags.Lookup("faults").NoOptDefVal = FaultsAddress
	flags.StringVar(&f.tokenFile, "token-file", "",
		"file with the tokens for --faults, as for a controller (default: $CLUSTERSPEC_TOKEN)")
}

// gatedCluster is a cluster whose clients come through gates.
type gatedCluster struct {
	*reference.Cluster
	service FaultService
	out     io.Writer
}

// startWithFaults gives the addresses of the flags to the gates. The nodes take free ports of 127.0.0.1, so a folder
// cannot be used again.
func (f startFlags) startWithFaults(ctx context.Context, out io.Writer, o reference.Options) (running, error) {
	if f.dir != "" {
		return nil, errors.New("--dir cannot be used with --faults: the nodes have other ports in each run")
	}
	options := FaultOptions{Listen: f.faults.listen, TokenFile: f.faults.tokenFile, Ports: o.Ports}
	for _, host := range strings.Fields(o.Config["bind"]) {
		options.Hosts = append(options.Hosts, strings.ReplaceAll(strings.TrimPrefix(host, "-"), "*", "0.0.0.0"))
	}
	options.Announce = announcer(cmp.Or(o.Config["cluster-announce-hostname"], f.announceIP), gateways())
	o.Ports, o.AnnounceIP, o.Config["bind"] = nil, "", "127.0.0.1"
	delete(o.Config, "cluster-direct-clients")
	cluster, err := reference.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	options.Cluster = o
	service, err := f.faults.start(cluster, options)
	if err != nil {
		return nil, errors.Join(err, cluster.Close())
	}
	return &gatedCluster{cluster, service, out}, nil
}

// announcer follows the rule of directClients: a client is told the address to which it has connected, unless another
// is announced for everybody, or the client comes through a published port.
func announcer(announced string, gateways []netip.Addr) func(net.Conn) string {
	ip := func(addr net.Addr) netip.Addr { return addr.(*net.TCPAddr).AddrPort().Addr().Unmap() }
	return func(client net.Conn) string {
		if announced != "" && !isLoopback(announced) || slices.Contains(gateways, ip(client.RemoteAddr())) {
			return cmp.Or(announced, "127.0.0.1")
		}
		return ip(client.LocalAddr()).String()
	}
}

func (c *gatedCluster) Addrs() []string { return c.service.Addrs() }

func (c *gatedCluster) Close() error {
	fmt.Fprint(c.out, "\n", c.service.Stop())
	return c.Cluster.Close()
}
