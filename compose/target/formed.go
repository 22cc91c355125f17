package target

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"
)

// formLimit limits a user's command that forms a cluster.
const formLimit = time.Minute

// FormedBy wraps a target: after the nodes have started, a command of the user, such as "./join.sh", forms the cluster.
// An empty command returns the target itself.
//
// The command runs in a shell, in the user's folder, once for each cluster. Its standard input has a line for each
// node: name, address, slots or "-", and for a replica the name of its primary. The file CLUSTERSPEC_TOPOLOGY has the
// same as JSON, and CLUSTERSPEC_NODES the addresses.
func FormedBy(t Target, command string) Target {
	if strings.TrimSpace(command) == "" {
		return t
	}
	return &formedBy{t, command}
}

type formedBy struct {
	Target
	command string
}

// Start implements Target.
func (f *formedBy) Start(ctx context.Context, t Topology) (Cluster, error) {
	started, err := f.Target.Start(ctx, t)
	if err != nil || len(t.Parts) == 0 {
		return started, err
	}
	if err := f.form(ctx, NewPlan(started.Nodes(), t.Parts)); err != nil {
		return nil, errors.Join(err, started.Close())
	}
	return &given{started}, nil
}

func (f *formedBy) form(ctx context.Context, plan Plan) error {
	dir, err := os.MkdirTemp("", "clusterspec-form-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file, err := plan.Write(dir, "json", "all")
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, formLimit)
	defer cancel()
	var said bytes.Buffer
	cmd := exec.CommandContext(ctx, "sh", "-c", f.command)
	cmd.Env = append(os.Environ(), "CLUSTERSPEC_TOPOLOGY="+file, "CLUSTERSPEC_NODES="+plan.Nodes())
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(plan.lines()), &said, &said
	cmd.WaitDelay = time.Second
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("the --form command %s failed: %w\n%s", f.command,
			errors.Join(err, context.Cause(ctx)), LogEnds(said.String()))
	}
	return nil
}

// Probe implements Prober.
func (f *formedBy) Probe(ctx context.Context) error {
	if p, able := f.Target.(Prober); able {
		return p.Probe(ctx)
	}
	return nil
}

// Describe implements Describer.
func (f *formedBy) Describe(ctx context.Context) (Description, error) {
	if d, able := f.Target.(Describer); able {
		return d.Describe(ctx)
	}
	return DescribeByStarting(ctx, f.Target)
}

// given is a cluster that was not formed by the suite.
type given struct{ Cluster }

// Given implements Given.
func (*given) Given() bool { return true }

// Existing implements Existing.
func (g *given) Existing() bool { return IsExisting(g.Cluster) }
