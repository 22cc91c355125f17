// Package control holds the commands `clusterspec control`, which runs a controller for any Redis Cluster, and
// `clusterspec ctl`, which talks to one. A controller reaches nodes as any client does; the package imports nothing
// else of the reference.
package control

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

const defaultListen = "127.0.0.1:7070"

// options are the flags of `clusterspec control`.
type options struct {
	clusters, peers               []string
	id, dir, listen, raft         string
	defect                        string
	tokenFile, user, passwordFile string
	tls, tlsSkipVerify, join      bool
	form, replicas                int
	zones                         map[string]string
	apiCert, apiKey, apiClients   string
	check                         Check
	connect                       func() (*tls.Config, string, string, error) // nil: only the flags of this command
}

// Connect defines the flags that say how to connect to the nodes, skipping those that exist already, and returns a
// function that reads them.
type Connect func(*pflag.FlagSet) func() (config *tls.Config, user, password string, err error)

// Check examines the cluster of some nodes for GET /cluster/findings. Its methods are the commands of this package
// with controllers that use it; a nil Check makes controllers without findings.
type Check func(ctx context.Context, nodes []string, login server.Credentials) (server.Findings, error)

// Command is `clusterspec control`: one controller.
func Command(version string) *cobra.Command { return CommandWith(version, nil) }

// CommandWith is Command with further flags for connecting to the nodes.
func CommandWith(version string, connect Connect) *cobra.Command {
	return Check(nil).Command(version, connect)
}

// Command is CommandWith with this check.
func (check Check) Command(version string, connect Connect) *cobra.Command {
	o := options{check: check}
	var config server.Config
	cmd := &cobra.Command{
		Use:   "control --cluster HOST:PORT",
		Short: "Manage a Redis Cluster: move slots, add, remove and restart nodes, with a web page and an API",
		Long: `Runs a controller for any Redis Cluster: the reference, redis-server, Valkey. Open the address that it prints in a browser, or use curl or clusterspec ctl.

Operations are recorded in a journal before a node is changed. After an interruption the controller checks the nodes and continues.
Several controllers (--peers) share the journal; if one fails, another takes over.`,
		Example: `  clusterspec control --cluster 127.0.0.1:7100
  clusterspec control --id 1 --dir /var/lib/control --listen :7070 --raft :7071 \
    --peers 1=host1:7071,2=host2:7071,3=host3:7071 --token-file tokens --cluster host1:7000`,
		// an error returned here counts as a wrong command line, not as a failed controller
		Args: func(cmd *cobra.Command, args []string) (err error) {
			if len(args) > 0 && isAddress(args[0]) {
				return fmt.Errorf("%s does not take %q\nDid you mean: %s --cluster %s", cmd.CommandPath(), args[0],
					cmd.CommandPath(), args[0])
			}
			if err := cobra.NoArgs(cmd, args); err != nil {
				return err
			}
			config, err = o.config(version)
			return err
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
			if !signal.Ignored(syscall.SIGHUP) { // nohup ignores SIGHUP, and so do we then
				signals = append(signals, syscall.SIGHUP)
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), signals...)
			defer stop()
			return announced(ctx, cmd.OutOrStdout(), config)
		},
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&o.clusters, "cluster", nil,
		"nodes of the cluster, as HOST:PORT; one reachable node is enough")
	flags.StringVar(&o.dir, "dir", "",
		"folder of the journal (default: one for this cluster in the user's state folder)")
	flags.StringVar(&o.listen, "listen", defaultListen,
		"address of API and web page; needs --token-file unless it is a loopback address")
	flags.StringVar(&o.tokenFile, "token-file", "", "file with one token per line: \"look TOKEN\" or \"change TOKEN\"")
	flags.StringVar(&o.id, "id", "1", "number of this controller in its group")
	flags.StringVar(&o.raft, "raft", "", "address on which the other controllers reach this one")
	flags.StringSliceVar(&o.peers, "peers", nil, "all controllers of the group, as ID=HOST:PORT of their --raft")
	flags.BoolVar(&o.join, "join", false,
		"join an existing group, after POST /controllers there; --peers lists its members and this controller")
	flags.IntVar(&o.form, "form", 0,
		"create a cluster once this number of empty nodes have met (--cluster-seeds of clusterspec node)")
	flags.IntVar(&o.replicas, "replicas", 1, "number of replicas of each primary, for --form")
	flags.StringToStringVar(&o.zones, "zones", nil,
		"zones for --form, as HOST=ZONE or 10.0.1.0/24=ZONE, for servers without the option availability-zone")
	flags.StringVar(&o.defect, "defect", "",
		"deliberate error, for tests: "+strings.Join(defects(), ", "))
	flags.StringVar(&o.user, "user", "", "user for the nodes")
	flags.StringVar(&o.passwordFile, "password-file", "",
		"file with the password for the nodes (default: $REDISCLI_AUTH)")
	flags.BoolVar(&o.tls, "tls", false, "use TLS for the nodes")
	flags.BoolVar(&o.tlsSkipVerify, "tls-skip-verify", false, "accept any certificate of the nodes")
	flags.StringVar(&o.apiCert, "api-cert", "",
		"file with the controller's certificate; turns on TLS for API, web page and other controllers")
	flags.StringVar(&o.apiKey, "api-key", "", "file with the private key for --api-cert")
	flags.StringVar(&o.apiClients, "api-clients", "",
		"file with the certificate authority of clients and controllers, whose certificates replace tokens")
	if connect != nil {
		o.connect = connect(flags)
	}
	return cmd
}

// announced runs a controller and prints its address.
func announced(ctx context.Context, out io.Writer, config server.Config) error {
	config.Heard = func(address string) { fmt.Fprintln(out, "other controllers:", address) }
	return server.Run(ctx, config, func(address string) {
		scheme := "http"
		if config.TLS != nil {
			scheme = "https"
		}
		fmt.Fprintf(out, "controller %s: %s://%s\njournal: %s\n", config.ID, scheme, address, config.Dir)
	})
}

// Beside runs one controller for the cluster of a node until the context ends, with its journal in dir. An empty listen
// address means the default of Command.
func Beside(ctx context.Context, out io.Writer, node, listen, dir string) error {
	return Check(nil).Beside(ctx, out, node, listen, dir)
}

// Beside is the function Beside with this check.
func (check Check) Beside(ctx context.Context, out io.Writer, node, listen, dir string) error {
	o := options{clusters: []string{node}, listen: cmp.Or(listen, defaultListen), id: "1", dir: dir, check: check}
	config, err := o.config("")
	if err != nil {
		return err
	}
	return announced(ctx, out, config)
}

// config turns the flags into a server.Config.
func (o *options) config(version string) (server.Config, error) {
	config := server.Config{ID: o.id, Dir: o.dir, Listen: o.listen, Raft: o.raft, Seeds: o.clusters, Join: o.join,
		Version: version, Form: o.form, Replicas: o.replicas, Zones: o.zones, Check: o.check}
	if len(o.clusters) == 0 {
		return config, errors.New("--cluster is missing: name a node of the cluster, such as --cluster 127.0.0.1:7100")
	}
	if err := o.checkAddresses(); err != nil {
		return config, err
	}
	if _, err := strconv.ParseUint(o.id, 10, 32); err != nil || o.id == "0" {
		return config, fmt.Errorf("--id %s: a controller's id must be a positive number", o.id)
	}
	if o.form < 0 || o.replicas < 0 || o.form > 0 && o.form < 1+o.replicas {
		return config, fmt.Errorf("--form %d --replicas %d: that is not enough for one primary with its replicas",
			o.form, o.replicas)
	}
	for host, zone := range o.zones {
		if host == "" || zone == "" {
			return config, fmt.Errorf("--zones %s=%s: write HOST=ZONE", host, zone)
		}
	}
	config.Log = slog.New(slog.NewTextHandler(os.Stderr, nil))
	config.Defect = work.Defect(o.defect)
	if o.defect != "" && !slices.Contains(defects(), o.defect) {
		return config, fmt.Errorf("unknown defect %q; the defects are %s", o.defect, strings.Join(defects(), ", "))
	}
	if err := o.readPeers(&config); err != nil {
		return config, err
	}
	if o.tokenFile != "" {
		var err error
		if config.Tokens, config.Secret, err = server.ReadTokens(o.tokenFile); err != nil {
			return config, err
		}
	}
	if err := o.readCertificates(&config); err != nil {
		return config, err
	}
	for flag, address := range map[string]string{"--listen": o.listen, "--raft": o.raft} {
		if address != "" && !server.IsLoopback(address) && o.tokenFile == "" && o.apiClients == "" {
			return config, fmt.Errorf(
				"%s %s is reachable from other machines: add --token-file or --api-clients, or listen on 127.0.0.1",
				flag, address)
		}
	}
	if o.dir == "" {
		config.Dir = defaultDir(o.clusters[0], o.id)
	}
	return config, o.readLogin(&config)
}

// isAddress reports whether text is HOST:PORT. The port is a number or empty.
func isAddress(text string) bool {
	_, port, err := net.SplitHostPort(text)
	if err != nil {
		return false
	}
	_, err = strconv.ParseUint(port, 10, 16)
	return err == nil
}

// checkAddresses names the flag whose value is not an address, and suggests what was meant.
func (o *options) checkAddresses() error {
	for _, given := range []struct {
		flag   string
		values []string
	}{{"--cluster", o.clusters}, {"--listen", []string{o.listen}}, {"--raft", []string{o.raft}}} {
		for _, value := range given.values {
			if isAddress(value) || value == "" && given.flag == "--raft" {
				continue
			}
			meant := "write HOST:PORT"
			if _, err := strconv.ParseUint(value, 10, 16); err == nil {
				meant = "did you mean " + given.flag + " " + "127.0.0.1:" + value + "?"
			} else if value != "" && !strings.ContainsAny(value, ":/ ") {
				meant = "its port is missing; did you mean " + given.flag + " " + value + ":" +
					map[string]string{"--cluster": "7100", "--listen": "7070", "--raft": "7071"}[given.flag] + "?"
			}
			return fmt.Errorf("%s %s is not an address: %s", given.flag, value, meant)
		}
	}
	return nil
}

// Defect is a deliberate error that a controller can be started with.
type Defect struct{ Name, Does string }

// Defects lists them by name.
func Defects() []Defect {
	var all []Defect
	for name, does := range work.Defects() {
		all = append(all, Defect{string(name), does})
	}
	slices.SortFunc(all, func(a, b Defect) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func defects() []string {
	var names []string
	for _, defect := range Defects() {
		names = append(names, defect.Name)
	}
	return names
}

func (o *options) readPeers(config *server.Config) error {
	config.Peers = map[string]string{}
	for _, peer := range o.peers {
		id, address, found := strings.Cut(peer, "=")
		if _, _, err := net.SplitHostPort(address); !found || err != nil {
			return fmt.Errorf("--peers %q: write ID=HOST:PORT", peer)
		}
		if _, err := strconv.ParseUint(id, 10, 32); err != nil || id == "0" {
			return fmt.Errorf("--peers %q: a controller's id must be a positive number", peer)
		}
		if config.Peers[id] != "" {
			return fmt.Errorf("--peers names controller %s twice", id)
		}
		config.Peers[id] = address
	}
	if len(o.peers) == 0 {
		if o.join {
			return errors.New("--join needs --peers and --raft: the members of the group, and this one")
		}
		if o.raft != "" {
			return errors.New("--raft needs --peers, the addresses of all controllers of the group")
		}
		return nil
	}
	if config.Peers[o.id] == "" {
		return fmt.Errorf("--peers does not name this controller, %s: all controllers need the same list", o.id)
	}
	if o.raft == "" {
		return errors.New("--peers needs --raft, the address on which the other controllers reach this one")
	}
	return nil
}

// readCertificates reads the controller's certificate and the authorities that it trusts.
func (o *options) readCertificates(config *server.Config) (err error) {
	switch {
	case (o.apiCert == "") != (o.apiKey == ""):
		return errors.New("--api-cert and --api-key must be used together")
	case o.apiCert == "" && o.apiClients != "":
		return errors.New("--api-clients needs --api-cert and --api-key, because client certificates require TLS")
	case o.apiCert != "":
		config.TLS, err = server.ReadCertificates(o.apiCert, o.apiKey, o.apiClients)
	}
	return err
}

func (o *options) readLogin(config *server.Config) error {
	config.Login.Password = os.Getenv("REDISCLI_AUTH")
	if o.connect != nil {
		var err error
		if config.Login.TLS, config.Login.User, config.Login.Password, err = o.connect(); err != nil {
			return err
		}
	}
	config.Login.User = cmp.Or(o.user, config.Login.User)
	if o.passwordFile != "" {
		data, err := os.ReadFile(o.passwordFile)
		if err != nil {
			return fmt.Errorf("reading the password: %w", err)
		}
		config.Login.Password = strings.TrimSpace(string(data))
	}
	if o.user != "" && config.Login.Password == "" {
		return errors.New("--user needs a password: name its file with --password-file")
	}
	if (o.tls || o.tlsSkipVerify) && config.Login.TLS == nil {
		config.Login.TLS = &tls.Config{}
	}
	if o.tlsSkipVerify {
		config.Login.TLS.InsecureSkipVerify, config.Login.TLS.VerifyConnection = true, nil
	}
	return nil
}

// defaultDir depends only on the cluster and the controller's id, so that a restarted controller finds its journal.
func defaultDir(cluster, id string) string {
	base := os.Getenv("XDG_STATE_HOME")
	if base == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			home = os.TempDir()
		}
		base = filepath.Join(home, ".local", "state")
	}
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:[]`, r) {
			return '-'
		}
		return r
	}, cluster)
	return filepath.Join(base, "clusterspec", "control", name+"-"+id)
}
