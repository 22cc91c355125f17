package control

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/reference/control/server"
)

// ownController is the controller that ctl --cluster runs for one command.
type ownController struct {
	seeds  []string
	flags  *pflag.FlagSet // for connecting to the nodes
	login  options
	config server.Config
}

func (o *ownController) addFlags(flags *pflag.FlagSet, connect Connect) {
	flags.StringSliceVar(&o.seeds, "cluster", nil,
		"run a controller for this command only, for the cluster of HOST:PORT; "+
			"TLS and login flags are then for its nodes")
	o.flags = pflag.NewFlagSet("", pflag.ContinueOnError)
	if connect != nil {
		o.login.connect = connect(o.flags)
	}
	flags.AddFlagSet(o.flags) // skips --cacert, --cert and --key, which ctl has too
}

// read checks the command line and reads the credentials for the nodes.
func (o *ownController) read(cmd *cobra.Command) (err error) {
	if slices.Contains([]string{"operations", "pause", "resume", "cancel", "rollback"}, cmd.Name()) {
		return fmt.Errorf("%s needs a controller that keeps running: use --address instead of --cluster", cmd.Name())
	}
	for _, name := range []string{"address", "token-file", "hold", "watch"} {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s needs a controller that keeps running, so it cannot be used with --cluster", name)
		}
	}
	o.flags.VisitAll(func(flag *pflag.Flag) {
		if given := cmd.Flags().Lookup(flag.Name); given != flag && given.Changed {
			err = errors.Join(err, o.flags.Set(flag.Name, given.Value.String()))
		}
	})
	o.login.clusters, o.login.listen = o.seeds, "127.0.0.1:0"
	o.config = server.Config{ID: "1", Listen: o.login.listen, Seeds: o.seeds, Log: slog.New(slog.DiscardHandler),
		Check: o.login.check}
	return errors.Join(err, o.login.checkAddresses(), o.login.readLogin(&o.config))
}

// withOwnController runs a command with a controller whose journal is discarded afterwards. Nobody could continue its
// operations, so it waits for them, and cancels them on Ctrl-C.
func (c *client) withOwnController(ctx context.Context, run func(context.Context) error) (err error) {
	config := c.own.config
	if config.Dir, err = os.MkdirTemp("", "clusterspec-ctl-"); err != nil {
		return err
	}
	defer os.RemoveAll(config.Dir)
	c.token = rand.Text()
	config.Tokens = server.Tokens{sha256.Sum256([]byte(c.token)): server.Change}
	lasting, stop := context.WithCancel(context.WithoutCancel(ctx))
	listening, ended := make(chan string, 1), make(chan error, 1)
	go func() { ended <- server.Run(lasting, config, func(address string) { listening <- address }) }()
	defer func() { stop(); err = errors.Join(err, <-ended) }()
	select {
	case address := <-listening:
		c.address = "http://" + address
	case err := <-ended:
		ended <- nil
		return err
	}
	ctx, release := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer release()
	context.AfterFunc(ctx, release) // a second Ctrl-C ends the program
	if err := c.awaitReady(ctx); err != nil {
		return err
	}
	if err = run(ctx); err == nil || errors.As(err, new(outcome)) {
		return err // the operation has ended, if there was one
	}
	return c.finish(lasting, ctx, err)
}

// awaitReady waits until the controller has a leader and has reached the cluster.
func (c *client) awaitReady(ctx context.Context) (err error) {
	const patience, period = 5 * time.Second, 20 * time.Millisecond
	for end := time.Now().Add(patience); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(period) {
		if err = c.fetch(ctx, http.MethodGet, "/readyz", nil, nil); err == nil {
			return nil
		}
	}
	// a request that has to ask the nodes says why they do not answer
	if cause := c.fetch(ctx, http.MethodPost, "/cluster/plans", server.Wish{}, nil); cause != nil {
		return cause
	}
	return err
}

// finish waits until the operation of a command that was cut short has ended, and cancels it once wanted ends. Without
// an operation it returns the cause.
func (c *client) finish(ctx, wanted context.Context, cause error) error {
	for cancelled := false; ; time.Sleep(pollPeriod) {
		var all []server.Operation
		if err := c.fetch(ctx, http.MethodGet, "/operations", nil, &all); err != nil || len(all) == 0 {
			return cause
		}
		op := all[0]
		if op.Ended != nil {
			if err := c.call(ctx, http.MethodGet, "/operations/"+op.ID, nil, &op); err != nil {
				return err
			}
			c.show(op)
			if op.State == "cancelled" {
				return fmt.Errorf("interrupted: %w", failure(op))
			}
			return failure(op)
		}
		if wanted.Err() != nil && !cancelled {
			fmt.Fprintln(os.Stderr, "\ncancelling, once the open slots have moved")
			cancelled = c.fetch(ctx, http.MethodPost, "/operations/"+op.ID+"/cancel", nil, nil) == nil
		}
	}
}
