package target

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target/internal/proc"
	"github.com/clusterspec/clusterspec/internal/procgroup"
)

// programLimit limits one run of a user's adapter.
const programLimit = time.Minute

// FormedBy wraps a target with an adapter that can only form clusters: a command of the user, such as "./join.sh",
// which gets no arguments. An empty command returns the target itself.
func FormedBy(t Target, command string) Target {
	if strings.TrimSpace(command) == "" {
		return t
	}
	return Adapted(t, &program{command: command, onlyForms: true})
}

// AdapterProgram returns the adapter that runs a command of the user (docs/adapters.md).
//
// The command runs in a shell, in the user's folder, with the operation and its arguments appended. Its standard input
// has a line for each node as it is to be afterwards: name, address, slots or "-", and for a replica the name of its
// primary. The file CLUSTERSPEC_TOPOLOGY has the same as JSON, CLUSTERSPEC_NODES the addresses, and CLUSTERSPEC_VERSION
// the number of the change.
func AdapterProgram(command string) Adapter { return &program{command: command} }

type program struct {
	command   string
	onlyForms bool

	mutex      sync.Mutex
	operations []Operation // nil until it has said them
}

// Operations implements Adapter. It asks the program once.
func (p *program) Operations(ctx context.Context) ([]Operation, error) {
	if p.onlyForms {
		return []Operation{Form}, nil
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.operations != nil {
		return p.operations, nil
	}
	printed, err := p.run(ctx, []string{"can"}, nil, "")
	if err != nil {
		return nil, err
	}
	var said []Operation
	for _, word := range strings.Fields(printed) {
		said = append(said, Operation(word))
	}
	known := []Operation{Form, Move, Promote, Add}
	if len(said) == 0 || slices.ContainsFunc(said, func(o Operation) bool { return !slices.Contains(known, o) }) {
		return nil, fmt.Errorf("`%s can` must print some of the words form, move, promote and add, but printed %.200q",
			p.command, printed)
	}
	p.operations = said
	return said, nil
}

// Apply implements Adapter.
func (p *program) Apply(ctx context.Context, c Change) error {
	dir, err := os.MkdirTemp("", "clusterspec-adapter-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file, err := c.Plan.Write(dir, "json", "all")
	if err != nil {
		return err
	}
	env := []string{"CLUSTERSPEC_TOPOLOGY=" + file, "CLUSTERSPEC_NODES=" + c.Plan.Nodes(),
		"CLUSTERSPEC_VERSION=" + strconv.Itoa(c.Version)}
	_, err = p.run(ctx, arguments(c), env, c.Plan.lines())
	return err
}

// arguments returns the words that ask a program for a change.
func arguments(c Change) []string {
	words := []string{string(c.Operation)}
	switch c.Operation {
	case Move:
		return append(words, strconv.Itoa(c.Slots.From), strconv.Itoa(c.Slots.To), c.From.Addr(), c.To.Addr())
	case Promote:
		return append(words, c.From.Addr(), c.To.Addr())
	case Add:
		return append(words, c.To.Addr())
	}
	return words
}

// run runs the command and returns its standard output. Unless it succeeds, what it has started ends with it.
func (p *program) run(ctx context.Context, args, env []string, input string) (string, error) {
	script, name := p.command+` "$@"`, "the adapter "+p.command+" "+strings.Join(args, " ")
	if p.onlyForms {
		script, name, args = p.command, "the --form command "+p.command, nil
	}
	ctx, cancel := context.WithTimeout(ctx, programLimit)
	defer cancel()
	var printed, complaints bytes.Buffer
	cmd := exec.CommandContext(ctx, "sh", append([]string{"-c", script, "sh"}, args...)...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &printed, &complaints
	cmd.WaitDelay, cmd.SysProcAttr = time.Second, procgroup.Own()
	cmd.Cancel = func() error { killFamily(cmd.Process.Pid); return nil }
	if err := cmd.Run(); err != nil {
		if cmd.Process != nil {
			procgroup.Kill(cmd.Process.Pid)
		}
		return "", fmt.Errorf("%s failed: %w\n%s", name, errors.Join(err, context.Cause(ctx)),
			LogEnds(printed.String()+complaints.String()))
	}
	return printed.String(), nil
}

// killFamily kills the group of a process, and those that its descendants have made, as timeout(1) does.
func killFamily(leader int) {
	for _, pid := range append([]int{leader}, proc.Descendants(leader)...) {
		procgroup.Kill(pid)
	}
}
