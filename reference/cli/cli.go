// Package cli has the commands `clusterspec node` and `clusterspec cluster`.
package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/server"
)

// Node is `clusterspec node`: one node with redis-server's command line.
func Node() *cobra.Command {
	var options *config.Config // read only once, since it may come from standard input
	return &cobra.Command{
		Use:   "node [redis.conf] [--option value]... [-]",
		Short: "Run one reference node",
		Long: "Run one reference node with redis-server's options and configuration file; - reads the file from standard " +
			"input.\n" +
			"If the program is called redis-server, for example by a link, it takes the same command line.\n" +
			"Options for missing features are refused.\n\nOptions:\n" + optionHelp(),
		Example: "  clusterspec node --port 7100 --cluster-enabled yes --dir /tmp\n  redis-cli -p 7100 " +
			"cluster info",
		DisableFlagParsing: true, // the options are those of redis-server
		// an error returned here counts as a wrong command line, not as a failed node
		Args: func(_ *cobra.Command, args []string) error {
			if wantsHelp(args) || wantsVersion(args) {
				return nil
			}
			var err error
			options, err = server.ParseArgs(args)
			return err
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if wantsHelp(args) {
				return cmd.Help()
			}
			if wantsVersion(args) {
				_, err := fmt.Fprintln(cmd.OutOrStdout(), server.Version())
				return err
			}
			return server.Main(options, cmd.OutOrStdout())
		},
	}
}

func wantsHelp(args []string) bool {
	return len(args) > 0 && (args[0] == "--help" || args[0] == "-h")
}

func wantsVersion(args []string) bool {
	return len(args) == 1 && (args[0] == "--version" || args[0] == "-v")
}

// optionHelp lists all options.
func optionHelp() string {
	var b strings.Builder
	for _, p := range config.Params() {
		fallback := p.Default
		if fallback == "" {
			fallback = `""`
		}
		fmt.Fprintf(&b, "  --%-36s %s (default %s)\n", p.Name, p.Doc, fallback)
	}
	fmt.Fprintf(&b, "\nDefects: %s\n", strings.Join(defect.Names(), ", "))
	return b.String()
}

// Defects lists the deliberate errors for --defect.
func Defects() []defect.Info { return defect.All() }

// Cluster is `clusterspec cluster`.
func Cluster() *cobra.Command { return ClusterWith(nil) }

// Controller runs a controller for the cluster of a node until the context ends. It listens at an address, keeps its
// journal in a folder, and prints its address to out.
type Controller func(ctx context.Context, out io.Writer, node, listen, dir string) error

// ClusterWith is Cluster with a controller for `cluster start --control`.
func ClusterWith(controller Controller) *cobra.Command { return ClusterWithFaults(controller, nil) }

// ClusterWithFaults is ClusterWith with `cluster start --faults`. Either argument may be nil.
func ClusterWithFaults(controller Controller, faults Faults) *cobra.Command {
	cmd := &cobra.Command{
		Use: "cluster", Short: "Start and check reference clusters",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(start(controller, faults), check(), part())
	return cmd
}

// Root is a program with only these commands.
func Root() *cobra.Command {
	root := &cobra.Command{Use: "clusterspec-reference", Short: "The reference cluster of clusterspec",
		SilenceErrors: true, SilenceUsage: true}
	root.AddCommand(Node(), Cluster())
	return root
}

// portVariable sets the default of --port, so that the health check of a container finds its cluster.
const portVariable = "CLUSTERSPEC_PORT"

// portFromEnvironment sets --port from portVariable unless the flag is given.
func portFromEnvironment(cmd *cobra.Command) error {
	text, flag := os.Getenv(portVariable), cmd.Flags().Lookup("port")
	if text == "" || flag.Changed {
		return nil
	}
	if err := flag.Value.Set(text); err != nil {
		return fmt.Errorf("%s=%s: not a port number", portVariable, text)
	}
	return nil
}

// tlsVariable sets the default of --tls in the same way.
const tlsVariable = "CLUSTERSPEC_TLS"

// tlsInDir is the value of --tls without a folder: the certificates are in --dir.
const tlsInDir = "tls in --dir"

// addTLS adds the flag --tls, whose value is the folder of the certificates.
func addTLS(cmd *cobra.Command, dir *string, usage string) {
	cmd.Flags().StringVar(dir, "tls", os.Getenv(tlsVariable), usage+"; its default is $"+tlsVariable)
	cmd.Flags().Lookup("tls").DefValue = ""
}

// check is `clusterspec cluster check`.
func check() *cobra.Command {
	var port int
	var certificates string
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check whether the cluster of a local node is up; exits with 0 if it is",
		Args: func(cmd *cobra.Command, args []string) error {
			if err := cmp.Or(cobra.NoArgs(cmd, args), portFromEnvironment(cmd)); err != nil || port != 0 {
				return err
			}
			return fmt.Errorf("the node's port is missing: set --port or %s", portVariable)
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			const patience = 2 * time.Second
			ctx, cancel := context.WithTimeout(cmd.Context(), patience)
			defer cancel()
			var secured *tls.Config
			if certificates != "" {
				var err error
				if secured, err = reference.ClientTLS(certificates); err != nil {
					return fmt.Errorf("the certificates in --tls %s: %w", certificates, err)
				}
			}
			return reference.ReadyBy(ctx, net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), secured)
		},
	}
	addTLS(cmd, &certificates, "folder of the certificates, if the cluster uses TLS")
	cmd.Flags().IntVar(&port, "port", 0, "client port of the node; the default is $"+portVariable)
	return cmd
}

// startFlags are the flags of `clusterspec cluster start`.
type startFlags struct {
	primaries, replicas, port int
	bind, announceIP, dir     string
	tls                       string // folder of the certificates, or tlsInDir; empty: no TLS
	options                   []string
	control                   string // address of a controller; empty: none
	controller                Controller
	faults                    faultFlags
}

func start(controller Controller, faults Faults) *cobra.Command {
	f := startFlags{controller: controller, faults: faultFlags{start: faults}}
	cmd := &cobra.Command{
		Use:   "start",
		Short: "Start a reference cluster in this process and run it until Ctrl-C",
		Example: "  clusterspec cluster start\n  clusterspec cluster start --primaries 5 --replicas 2 --port 7100 " +
			"--option cluster-node-timeout=1000",
		Args: func(cmd *cobra.Command, args []string) error {
			if err := cmp.Or(cobra.NoArgs(cmd, args), portFromEnvironment(cmd)); err != nil {
				return err
			}
			_, err := f.clusterOptions()
			return err
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return runCluster(cmd, f) },
	}
	flags := cmd.Flags()
	flags.IntVar(&f.primaries, "primaries", 3, "primaries, each with an equal share of the slots")
	flags.IntVar(&f.replicas, "replicas", 1, "replicas of each primary")
	flags.IntVar(&f.port, "port", 0,
		"client port of the first node, followed by the others; 0: free ports; the default is $"+portVariable)
	flags.StringVar(&f.bind, "bind", "127.0.0.1", "addresses to listen on")
	flags.StringVar(&f.announceIP, "announce-ip", "", "address that the nodes announce (default 127.0.0.1)")
	flags.StringVar(&f.dir, "dir", "",
		"folder for the nodes' files (default: a temporary one, removed at the end)")
	addTLS(cmd, &f.tls, "use TLS; --tls=FOLDER sets the folder of the certificates, which are created if necessary")
	flags.Lookup("tls").NoOptDefVal = tlsInDir
	flags.StringArrayVar(&f.options, "option", nil,
		"redis-server option for all nodes, as name=value; may be repeated")
	if controller != nil {
		const usual = "127.0.0.1:7070"
		flags.StringVar(&f.control, "control", "",
			"also run a controller at this address (docs/control.md)")
		flags.Lookup("control").NoOptDefVal = usual
	}
	f.faults.add(cmd)
	return cmd
}

func runCluster(cmd *cobra.Command, f startFlags) error {
	options, err := f.clusterOptions()
	if err != nil {
		return err
	}
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores SIGHUP, and so do we then
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(cmd.Context(), signals...)
	defer stop()
	var cluster running
	if f.faults.listen != "" {
		cluster, err = f.startWithFaults(ctx, cmd.OutOrStdout(), options)
	} else {
		cluster, err = startNodes(ctx, options)
	}
	if err != nil {
		return withAdvice(err)
	}
	if err := describe(cmd.OutOrStdout(), cluster, f); err != nil {
		return errors.Join(err, cluster.Close())
	}
	if f.control == "" {
		<-ctx.Done()
		return cluster.Close()
	}
	return errors.Join(f.runController(ctx, cmd.OutOrStdout(), cluster.Nodes()[0].Addr()), cluster.Close())
}

// runController runs a controller until the context ends. Its journal is in the folder of the nodes' files.
func (f startFlags) runController(ctx context.Context, out io.Writer, node string) error {
	dir := filepath.Join(f.dir, "control")
	if f.dir == "" {
		made, err := os.MkdirTemp("", "clusterspec-control-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(made)
		dir = made
	}
	return f.controller(ctx, out, node, f.control, dir)
}

// clusterOptions turns the flags into options.
func (f startFlags) clusterOptions() (reference.Options, error) {
	o := reference.Options{Primaries: f.primaries, Replicas: f.replicas, AnnounceIP: f.announceIP, Dir: f.dir,
		Config: map[string]string{"bind": f.bind}}
	o.TLS = f.tls != ""
	if f.tls != tlsInDir {
		o.Certificates = f.tls
	}
	if f.primaries < 1 || f.replicas < 0 {
		return o, errors.New("a cluster needs at least one primary, and --replicas cannot be negative")
	}
	nodes := f.primaries * (1 + f.replicas)
	if portMax := 65535 - reference.BusPortOffset; f.port < 0 || f.port+nodes-1 > portMax {
		return o, fmt.Errorf(
			"--port %d: the ports of %d nodes must be between 1 and %d, because each bus port is %d higher",
			f.port, nodes, portMax, reference.BusPortOffset)
	}
	if f.bind != "127.0.0.1" {
		o.Config["protected-mode"] = "no" // otherwise the other addresses would refuse clients
	}
	if direct := directClients(f.bind, f.announceIP); direct != "" {
		o.Config["cluster-direct-clients"] = direct
	}
	for _, option := range f.options {
		name, value, ok := strings.Cut(option, "=")
		if !ok {
			return o, fmt.Errorf("--option %s: write name=value", option)
		}
		if err := config.New().SetAtStart(name, value); err != nil {
			return o, fmt.Errorf("--option %s: %w", option, err)
		}
		o.Config[name] = value
	}
	for i := range nodes {
		if f.port != 0 {
			o.Ports = append(o.Ports, f.port+i)
		}
	}
	return o, nil
}

// describe prints where the nodes are, and what to try.
func describe(out io.Writer, c running, f startFlags) error {
	addrs := c.Addrs()
	for i, addr := range addrs {
		role := "primary"
		if i >= f.primaries {
			role = "replica of " + addrs[i%f.primaries]
		}
		if _, err := fmt.Fprintf(out, "%s  %s\n", addr, role); err != nil {
			return err
		}
	}
	if gated, is := c.(*gatedCluster); is {
		fmt.Fprintf(out, "\nFaults at %s; try:  clusterspec cluster kill %s\n", gated.service.URL(), addrs[0])
	}
	host, port, err := net.SplitHostPort(addrs[0])
	if err != nil {
		return err
	}
	secured := ""
	if files := c.Certificates(); files.Client != "" {
		secured = fmt.Sprintf(" --tls --cacert %s --cert %s --key %s", files.Authority, files.Client, files.ClientKey)
	} else if f.tls != "" {
		secured = " --tls"
	}
	_, err = fmt.Fprintf(out, "\nTry:  redis-cli%s -c -h %s -p %s set hello world\nCtrl-C ends the cluster.\n", secured,
		host, port)
	return err
}
