package cli

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/server"
)

// running is a started cluster, in one process or in several.
type running interface {
	Nodes() []*reference.Node
	Addrs() []string // for clients
	Certificates() server.Certificates
	Close() error
}

// startNodes starts a cluster in this process. If it has more links between nodes than a process may have open files,
// it uses several processes.
func startNodes(ctx context.Context, o reference.Options) (running, error) {
	nodes, has := o.Primaries*(1+o.Replicas), server.DescriptorsMax()
	if has == 0 || reference.Descriptors(nodes) <= has {
		return reference.Start(ctx, o)
	}
	size := int(int64(nodes) * has / reference.Descriptors(nodes) * 3 / 4) // the rest is for clients
	if size == 0 {
		return nil, fmt.Errorf("each of %d nodes needs %d open files, and a process may have %d (ulimit -n)", nodes,
			reference.Descriptors(nodes)/int64(nodes), has)
	}
	prepared, err := reference.Prepare(o)
	if err != nil {
		return nil, err
	}
	c := &cluster{Cluster: prepared}
	if err := c.start(ctx, size); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// cluster is a cluster whose nodes run in several processes.
type cluster struct {
	*reference.Cluster
	parts []*process
}

// process runs some of the nodes until its standard input is closed.
type process struct {
	command *exec.Cmd
	in      io.WriteCloser
	out     *bufio.Reader
}

// Messages between this process and the others.
const (
	listening = "listening\n" // the nodes accept connections
	connect   = "connect\n"   // so do all others
)

// start starts all nodes and waits until the cluster is up.
func (c *cluster) start(ctx context.Context, size int) error {
	for nodes := range slices.Chunk(c.Nodes(), size) {
		p, err := startPart(nodes)
		if err != nil {
			return err
		}
		c.parts = append(c.parts, p)
	}
	for _, p := range c.parts {
		if line, err := p.out.ReadString('\n'); line != listening {
			return fmt.Errorf("starting a cluster: %w", errors.Join(errors.New(strings.TrimSpace(line)), err))
		}
	}
	for _, p := range c.parts {
		if _, err := io.WriteString(p.in, connect); err != nil {
			return fmt.Errorf("starting a cluster: %w", err)
		}
	}
	for _, n := range c.Nodes() {
		if err := c.waitFor(ctx, n); err != nil {
			return fmt.Errorf("starting a cluster: %w", err)
		}
	}
	return nil
}

// waitFor waits until a node reports that the cluster is up, which takes longer the more nodes there are.
func (c *cluster) waitFor(ctx context.Context, n *reference.Node) error {
	const interval = 50 * time.Millisecond
	patience := 30*time.Second + time.Duration(len(c.Nodes()))*time.Second
	ctx, cancel := context.WithTimeoutCause(ctx, patience, fmt.Errorf("not within %v", patience))
	defer cancel()
	for {
		err := reference.ReadyBy(ctx, n.Addr(), c.TLS())
		if err == nil {
			return nil
		}
		select {
		case <-time.After(interval):
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), err)
		}
	}
}

// startPart starts a process with some of the nodes.
func startPart(nodes []*reference.Node) (*process, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var lines [][]string
	for _, n := range nodes {
		lines = append(lines, n.CommandLine())
	}
	p := &process{command: exec.Command(program, "cluster", partCommand)}
	p.command.Stderr = os.Stderr
	if p.in, err = p.command.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := p.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.out = bufio.NewReader(out)
	if err := p.command.Start(); err != nil {
		return nil, err
	}
	return p, json.NewEncoder(p.in).Encode(lines)
}

// Close stops all nodes and removes their files.
func (c *cluster) Close() error {
	for _, p := range c.parts {
		p.in.Close()
	}
	for _, p := range c.parts {
		p.command.Wait() // its exit code does not matter any more
	}
	return c.Cluster.Close()
}

const partCommand = "part"

// part is `clusterspec cluster part`, which startPart runs in the other processes.
func part() *cobra.Command {
	return &cobra.Command{
		Use: partCommand, Hidden: true, Args: cobra.NoArgs,
		Short: "Run the nodes whose command lines are on standard input, until it is closed",
		RunE: func(cmd *cobra.Command, _ []string) error {
			in := bufio.NewReader(cmd.InOrStdin())
			text, err := in.ReadBytes('\n')
			if err != nil {
				return err
			}
			var lines [][]string
			if err := json.Unmarshal(text, &lines); err != nil {
				return fmt.Errorf("reading the command lines of the nodes: %w", err)
			}
			all := &dialGate{}
			defer func() {
				for _, s := range all.servers {
					s.Kill()
				}
			}()
			for _, line := range lines {
				if err := all.start(line); err != nil {
					fmt.Fprintln(cmd.OutOrStdout(), withAdvice(err))
					return nil // the process that reads this reports the error
				}
			}
			fmt.Fprint(cmd.OutOrStdout(), listening)
			if word, _ := in.ReadString('\n'); word == connect {
				all.open.Store(true)
				for _, s := range all.servers {
					s.Relink()
				}
				io.Copy(io.Discard, in)
			}
			return nil
		},
	}
}

// dialGate keeps nodes from dialling others that do not listen yet (server.Links).
type dialGate struct {
	open    atomic.Bool
	servers []*server.Server
}

func (d *dialGate) start(line []string) error {
	options, err := config.Parse(line, os.ReadFile)
	if err != nil {
		return err
	}
	s, err := server.Start(server.Options{Config: options, Links: d})
	if err == nil {
		d.servers = append(d.servers, s)
	}
	return err
}

func (d *dialGate) MayDial(*node.Conn) bool                     { return d.open.Load() }
func (d *dialGate) Established(*node.Conn, netip.AddrPort) bool { return true }
func (d *dialGate) Ended(netip.AddrPort)                        {}
func (d *dialGate) Carries(*node.Conn) bool                     { return true }
