package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/internal/gateway"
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
	options.Hosts = gateway.Hosts(o.Config["bind"])
	options.Announce = gateway.Announcer(cmp.Or(o.Config["cluster-announce-hostname"], f.announceIP))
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

func (c *gatedCluster) Addrs() []string { return c.service.Addrs() }

func (c *gatedCluster) Close() error {
	fmt.Fprint(c.out, "\n", c.service.Stop())
	return c.Cluster.Close()
}
