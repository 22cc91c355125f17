package faultapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/gateway"
	"github.com/clusterspec/clusterspec/reference"
	"github.com/clusterspec/clusterspec/reference/cli"
)

// Targets makes a target from its text form.
type Targets func(spec string) (target.Target, error)

// addTarget gives `cluster start` the flag --target. Without it, or with the reference, the command stays as it is.
func addTarget(start *cobra.Command, parse Targets) {
	start.Short = "Start a cluster and run it until Ctrl-C: the reference in this process, or another server"
	start.Example += "\n  clusterspec cluster start --target redis-server --faults"
	spec := start.Flags().String("target", "reference",
		"the server, such as redis-server, exec:COMMAND or docker:IMAGE (docs/running.md)")
	checkReference, runReference := start.Args, start.RunE
	var kind target.Target
	var options cli.FaultOptions
	start.Args = func(cmd *cobra.Command, args []string) (err error) {
		if *spec == "reference" {
			return checkReference(cmd, args)
		}
		if kind, err = parse(*spec); err != nil {
			return err
		} else if kind.Kind() == "addr" {
			return errors.New("--target: a cluster that runs already cannot be started")
		}
		// The options of another server are not those of the reference.
		list := cmd.Flags().Lookup("option").Value.(interface{ Replace([]string) error })
		settings, _ := cmd.Flags().GetStringArray("option")
		if err := cmp.Or(list.Replace(nil), checkReference(cmd, args)); err != nil {
			return err
		}
		options, err = targetOptions(cmd, settings)
		return err
	}
	start.RunE = func(cmd *cobra.Command, args []string) error {
		if kind == nil {
			return runReference(cmd, args)
		}
		return runTarget(cmd, kind, options)
	}
}

// targetOptions reads the flags of `cluster start`, which that has checked.
func targetOptions(cmd *cobra.Command, settings []string) (o cli.FaultOptions, err error) {
	flags := cmd.Flags()
	text := func(name string) string { value, _ := flags.GetString(name); return value }
	number := func(name string) int { value, _ := flags.GetInt(name); return value }
	for _, name := range []string{"dir", "tls", "control"} {
		if text(name) != "" {
			return o, fmt.Errorf("--%s is only for the reference, not for --target %s", name, text("target"))
		}
	}
	config := map[string]string{}
	for _, setting := range settings {
		name, value, hasValue := strings.Cut(setting, "=")
		if !hasValue {
			return o, fmt.Errorf("--option %s: write name=value", setting)
		}
		config[name] = value
	}
	if password := config["requirepass"]; password != "" && config["masterauth"] == "" {
		config["masterauth"] = password
	}
	o = cli.FaultOptions{Listen: text("faults"), TokenFile: text("token-file"), Hosts: gateway.Hosts(text("bind")),
		Announce: gateway.Announcer(cmp.Or(config["cluster-announce-hostname"], text("announce-ip"))),
		Cluster:  reference.Options{Primaries: number("primaries"), Replicas: number("replicas"), Config: config}}
	for i := 0; i < o.Cluster.Primaries*(1+o.Cluster.Replicas) && number("port") != 0; i++ {
		o.Ports = append(o.Ports, number("port")+i)
	}
	return o, nil
}

func runTarget(cmd *cobra.Command, kind target.Target, o cli.FaultOptions) error {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(cmd.Context(), signals...)
	defer stop()
	s, err := newService(o, nil)
	if err != nil {
		return err
	}
	s.servers = newTargetServers(kind, o.Cluster)
	fmt.Fprintf(cmd.ErrOrStderr(), "starting %d nodes of %s\n", len(s.ports), kind.Spec())
	if prober, can := kind.(target.Prober); can {
		err = prober.Probe(ctx) // which may download an image, however long that takes
	}
	if err == nil {
		err = s.start(ctx, s.renew)
	}
	if err == nil {
		s.printAddresses(cmd.OutOrStdout())
		<-ctx.Done()
		fmt.Fprint(cmd.OutOrStdout(), "\n", s.Stop())
	} else if socket := (*net.OpError)(nil); errors.Is(err, syscall.EADDRINUSE) && errors.As(err, &socket) {
		err = fmt.Errorf("%v is in use by another program: choose another --port, or leave it out to have free ones",
			socket.Addr)
	} else if ctx.Err() != nil {
		err = nil
	}
	s.close()
	return errors.Join(err, s.servers.Close())
}

// start takes the address of the service, and opens the cluster before it answers there.
func (s *service) start(ctx context.Context, open func(context.Context) error) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.options.Listen != "" {
		if err := s.listen(); err != nil {
			return err
		}
	}
	ctx, cancel := s.bounded(ctx)
	defer cancel()
	return open(ctx)
}

func (s *service) printAddresses(out io.Writer) {
	addrs, primaries := s.Addrs(), s.options.Cluster.Primaries
	for i, addr := range addrs {
		if i < primaries {
			fmt.Fprintf(out, "%s  primary\n", addr)
		} else {
			fmt.Fprintf(out, "%s  replica of %s\n", addr, addrs[i%primaries])
		}
	}
	if s.url != "" {
		fmt.Fprintf(out, "\nFaults at %s; try:  clusterspec cluster kill %s\n", s.url, addrs[0])
	}
	host, port, _ := net.SplitHostPort(addrs[0])
	fmt.Fprintf(out, "\nTry:  redis-cli -c -h %s -p %s set hello world\nCtrl-C ends the cluster.\n", host, port)
}
