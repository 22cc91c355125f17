package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/ending"
	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/check"
)

// checkFlags are the flags of `clusterspec check`.
type checkFlags struct {
	connect              access.Flags
	accept, zones        []string
	lose, listen, html   string
	limit, every         time.Duration
	watch, json, metrics bool
	simulate             check.Simulate

	login   access.Access
	addrs   []string
	options check.Options
}

// Check is `clusterspec check`. The simulator predicts how long a loss would last; with nil, no times are given.
func Check(simulate check.Simulate) *cobra.Command {
	f := checkFlags{simulate: simulate}
	cmd := &cobra.Command{
		Use:   "check HOST:PORT[,HOST:PORT...]|URL",
		Short: "Check whether a running cluster is healthy, and suggest fixes",
		Long: "Check whether a running cluster is healthy, and suggest fixes. The check is read-only.\n\n" +
			"Give one node; the others are discovered. Works with Redis 6.2 and later, Valkey, the reference and " +
			"managed services.\n\n" +
			"Severities:\n" +
			"  problem  something does not work now\n" +
			"  risk     works now, but would not survive a common failure\n" +
			"  advice   a possible improvement\n\n" +
			"Exit codes: 0 healthy, possibly with advice; 1 problem or risk; 3 no node reachable; 4 wrong command " +
			"line.",
		Example: "  clusterspec check 127.0.0.1:7100\n  clusterspec check rediss://ann:@cache.example.org:6379 " +
			"--askpass\n" +
			"  clusterspec check 10.0.0.5:6379 --zone a=10.0.0.5,10.0.0.6 --zone b=10.0.1.5 --lose zone:a",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.read(args[0]); err != nil {
				return &steps.UsageError{Reason: err.Error()}
			}
			ctx, stop := ending.Context(access.With(cmd.Context(), f.login))
			defer stop()
			switch {
			case f.listen != "":
				return f.serve(ctx, cmd)
			case f.watch:
				return f.watchCluster(ctx, cmd)
			}
			return f.once(ctx, cmd)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.zones, "zone", nil,
		"assign hosts to a zone: NAME=HOST,HOST or NAME=HOST:PORT; may be repeated")
	flags.StringVar(&f.lose, "lose", "",
		"predict the outage after losing host:ADDRESS, zone:NAME or node:HOST:PORT")
	flags.StringSliceVar(&f.accept, "accept", nil, "ids of findings to ignore")
	flags.DurationVar(&f.limit, "timeout", 2*time.Second, "timeout for each node")
	flags.BoolVar(&f.watch, "watch", false, "repeat the check until Ctrl-C")
	flags.DurationVar(&f.every, "every", 2*time.Second, "interval between checks with --watch")
	flags.BoolVar(&f.json, "json", false, "print JSON")
	flags.BoolVar(&f.metrics, "prometheus", false,
		"print Prometheus metrics, for a textfile collector")
	flags.StringVar(&f.listen, "listen", "",
		"serve Prometheus metrics at http://HOST:PORT/metrics; each scrape runs a check")
	flags.StringVar(&f.html, "html", "", "also write the result to this HTML file")
	f.connect.Add(flags)
	return cmd
}

// read parses the command line.
func (f *checkFlags) read(where string) (err error) {
	if f.json && f.metrics || f.listen != "" && f.watch {
		return errors.New("cannot combine --json with --prometheus, or --watch with --listen")
	}
	if f.limit <= 0 || f.every <= 0 {
		return errors.New("--timeout and --every must be greater than 0")
	}
	if f.login, err = f.connect.Access(); err != nil {
		return err
	}
	if f.addrs, f.login, err = access.Parse(strings.TrimPrefix(where, "addr:"), f.login); err != nil {
		return err
	}
	f.options = check.Options{Zones: map[string]string{}, Accept: f.accept, CLI: reports.CommandLine(f.login.Flags())}
	if strings.ContainsRune(os.Args[0], os.PathSeparator) { // it may not be on the PATH
		f.options.Program = os.Args[0]
	}
	for _, id := range f.accept {
		if !slices.Contains(check.Rules(), id) {
			return fmt.Errorf("--accept %s: unknown finding (docs/check.md lists them)%s", id,
				didYouMean(near.Word(id, check.Rules())))
		}
	}
	for _, zone := range f.zones {
		name, hosts, found := strings.Cut(zone, "=")
		if !found || name == "" || hosts == "" {
			return fmt.Errorf("--zone %s: expected NAME=HOST,HOST", zone)
		}
		for _, host := range strings.Split(hosts, ",") {
			f.options.Zones[strings.TrimSpace(host)] = name
		}
	}
	return nil
}

func didYouMean(word string) string {
	if word == "" {
		return ""
	}
	return "; did you mean " + word + "?"
}

// check examines the cluster once.
func (f *checkFlags) check(ctx context.Context) (*check.Report, error) {
	r, err := check.Check(ctx, f.addrs, f.limit, f.options)
	if err != nil || f.lose == "" {
		return r, err
	}
	facts, err := check.Look(ctx, f.addrs, f.limit)
	if err != nil {
		return nil, err
	}
	if r.Loss, err = check.Lose(facts, f.options, f.lose, f.simulate); err != nil {
		return nil, &steps.UsageError{Reason: err.Error()}
	}
	return r, nil
}

// unanswered is the report for metrics when no node answers: an alert has to fire then too.
func (f *checkFlags) unanswered() *check.Report {
	return &check.Report{At: time.Now(), Nodes: len(f.addrs),
		Findings: []check.Finding{{ID: "node-unreachable", Severity: check.Problem}}}
}

func (f *checkFlags) once(ctx context.Context, cmd *cobra.Command) error {
	out := cmd.OutOrStdout()
	r, err := f.check(ctx)
	if err != nil {
		if usage := (*steps.UsageError)(nil); f.metrics && !errors.As(err, &usage) && ctx.Err() == nil {
			return errors.Join(err, f.unanswered().WriteMetrics(out))
		}
		return err
	}
	switch {
	case f.json:
		err = r.WriteJSON(out)
	case f.metrics:
		err = r.WriteMetrics(out)
	default:
		err = r.WriteText(out, reports.ColorWanted(os.Stdout, os.Getenv))
	}
	if err := errors.Join(err, f.writePage(r)); err != nil {
		return err
	}
	if !r.Healthy() {
		return &reports.ExitError{Code: reports.ExitUnexpected}
	}
	return nil
}

func (f *checkFlags) writePage(r *check.Report) error {
	if f.html == "" {
		return nil
	}
	var page bytes.Buffer
	if err := r.WriteHTML(&page); err != nil {
		return err
	}
	return os.WriteFile(f.html, page.Bytes(), 0o644)
}

// watchCluster repeats the check, and redraws in place on a terminal. It continues if the cluster does not answer.
func (f *checkFlags) watchCluster(ctx context.Context, cmd *cobra.Command) error {
	const clear = "\x1b[H\x1b[2J"
	terminal := reports.ColorWanted(os.Stdout, os.Getenv)
	for {
		if terminal && !f.json && !f.metrics {
			fmt.Fprint(cmd.OutOrStdout(), clear)
		}
		err := f.once(ctx, cmd)
		var usage *steps.UsageError
		var unhealthy *reports.ExitError
		switch {
		case errors.As(err, &usage):
			return err
		case err != nil && !errors.As(err, &unhealthy) && ctx.Err() == nil:
			out := cmd.OutOrStdout()
			if f.json || f.metrics {
				out = cmd.ErrOrStderr()
			}
			fmt.Fprintf(out, "%s  %v\n", time.Now().Format(time.TimeOnly), err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(f.every):
		}
	}
}

// serve examines the cluster for each scrape.
func (f *checkFlags) serve(ctx context.Context, cmd *cobra.Command) error {
	listener, err := net.Listen("tcp", f.listen)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, request *http.Request) {
		r, err := f.check(access.With(request.Context(), f.login))
		if usage := (*steps.UsageError)(nil); errors.As(err, &usage) {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		} else if err != nil {
			fmt.Fprintf(cmd.ErrOrStderr(), "%s  %v\n", time.Now().Format(time.TimeOnly), err)
			r = f.unanswered()
		}
		promhttp.HandlerFor(r.Registry(), promhttp.HandlerOpts{}).ServeHTTP(w, request)
	})
	fmt.Fprintf(cmd.OutOrStdout(), "serving  http://%s/metrics\n", listener.Addr())
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() {
		<-ctx.Done()
		server.Close()
	}()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
