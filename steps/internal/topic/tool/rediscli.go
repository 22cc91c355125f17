package tool

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that run the redis-cli on the PATH, whatever its version.

func (t *topic) redisCLIActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`redis-cli runs "([^"]*)"`, t.runsRedisCLI),
		step.Define(`a server S without cluster mode holds (\d+) keys`, t.startStandalone).
			Formerly(`a server S that is no cluster node holds (\d+) keys`),
	}
}

func (t *topic) redisCLIStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`redis-cli succeeds`, func() error { return t.redisCLIEnded(true) }),
		step.Define(`redis-cli fails`, func() error { return t.redisCLIEnded(false) }),
		step.Define(`redis-cli says "([^"]*)"`, func(text string) error { return t.redisCLIPrinted(text, true) }),
		step.Define(`redis-cli does not say "([^"]*)"`,
			func(text string) error { return t.redisCLIPrinted(text, false) }),
		step.Define(`redis-cli --cluster check of `+step.Who+` finds nothing wrong`, t.clusterCheckIsClean),
		step.Define(`redis-cli --cluster check finds a problem`, t.clusterCheckFails).
			Formerly(`redis-cli --cluster check finds fault with the cluster`),
		step.Define(`the backup holds the slots of every primary and each of the keys`, t.backupIsComplete),
		step.Define(`server S still holds all of its keys`, t.standaloneHasAllKeys),
		step.Define(`server S is empty`, t.standaloneIsEmpty),
	}
}

// redisCLI is the name of the program.
const redisCLI = "redis-cli"

// toolLimit bounds one call. It is long because a rebalance moves thousands of slots one by one.
const toolLimit = time.Minute

// toolRun is a finished call of redis-cli.
type toolRun struct {
	command string
	output  string // standard output and error
	failed  error  // nil for exit code 0
}

// RedisCLIMissing says why redis-cli cannot run, or returns "".
func RedisCLIMissing(context.Context, target.Node) string {
	if _, err := exec.LookPath(redisCLI); err != nil {
		return redisCLI + " is not on the PATH of this machine; Debian has it in redis-tools"
	}
	return ""
}

// callRedisCLI runs redis-cli until it ends. It answers all questions with yes, because --cluster-yes does not cover
// all of them.
func (t *topic) callRedisCLI(args ...string) (toolRun, error) {
	ctx, cancel := context.WithTimeout(t.Ctx, toolLimit)
	defer cancel()
	kit := secure.In(t.Ctx)
	flags, environment := kit.Flags(), kit.Environment()
	if kit == nil { // the harness did not secure the cluster; use the connection settings of the run
		settings := access.Of(t.Ctx)
		flags, environment = settings.Flags(), settings.Environment()
	}
	cmd := exec.CommandContext(ctx, redisCLI, append(flags, args...)...)
	cmd.Env = append(append(os.Environ(), environment...), "TERM=dumb") // no colours
	cmd.Stdin = strings.NewReader(strings.Repeat("yes\n", 10))
	cmd.WaitDelay = time.Second
	began := time.Now()
	printed, err := cmd.CombinedOutput()
	var exited *exec.ExitError
	switch {
	case t.Ctx.Err() != nil:
		return toolRun{}, verdict.ErrInterrupted
	case ctx.Err() != nil:
		err = fmt.Errorf("it had not ended after %s", toolLimit)
	case err != nil && !errors.As(err, &exited):
		return toolRun{}, err
	}
	run := toolRun{command: redisCLI + " " + strings.Join(args, " "), output: string(printed), failed: err}
	t.Trace.Add(redisCLI, wire.Exchange{At: began, Request: args, Reply: wire.Value{Kind: wire.Bulk, Text: run.tail()}})
	return run, nil
}

// tail returns the end of the output, where redis-cli reports errors.
func (r toolRun) tail() string { return target.Tail(r.output) }

func (t *topic) runsRedisCLI(command string) error {
	args, err := t.Command(command)
	if err != nil {
		return err
	}
	t.tool, err = t.callRedisCLI(args...)
	return err
}

func (t *topic) redisCLIEnded(succeeded bool) error {
	if t.tool.command == "" {
		return verdict.InvalidStep("redis-cli was not run yet")
	}
	want := t.tool.command + " fails"
	if succeeded {
		want = t.tool.command + " succeeds"
	}
	return t.Check("", succeeded == (t.tool.failed == nil), t.tool.outcome(), want)
}

// outcome returns how a call ended, with the end of its output.
func (r toolRun) outcome() string {
	if r.failed == nil {
		return "success, printing:\n" + r.tail()
	}
	return r.failed.Error() + ", printing:\n" + r.tail()
}

func (t *topic) redisCLIPrinted(text string, printed bool) error {
	resolved, err := t.Resolve(text)
	if err != nil {
		return err
	}
	want := fmt.Sprintf("%q among what redis-cli printed", resolved)
	if !printed {
		want = "no " + want
	}
	return verdict.Found(t.tool.output,
		t.Check("", printed == strings.Contains(t.tool.output, resolved), t.tool.outcome(), want))
}

func (t *topic) clusterCheckIsClean(subject string) error {
	return t.Each(subject, func(m *cluster.Member) error {
		run, err := t.callRedisCLI("--cluster", "check", m.Addr())
		if err != nil {
			return err
		}
		clean := run.failed == nil && !strings.Contains(run.output, "[ERR]") &&
			!strings.Contains(run.output, "[WARNING]")
		return t.Check(m.Name, clean, run.outcome(), run.command+" without [ERR] and [WARNING]")
	})
}

func (t *topic) clusterCheckFails() error {
	run, err := t.callRedisCLI("--cluster", "check", t.Cluster.Running()[0].Addr())
	if err != nil {
		return err
	}
	return t.Check("", run.failed != nil, run.outcome(), run.command+" fails")
}

// backupNode is a node in the nodes.json of redis-cli.
type backupNode struct {
	Name  string   `json:"name"`
	Host  string   `json:"host"`
	Port  int      `json:"port"`
	Slots [][2]int `json:"slots"`
}

// backupIsComplete checks that the backup has nodes.json and, for each primary, an RDB file with all its keys.
func (t *topic) backupIsComplete() error {
	text, err := os.ReadFile(filepath.Join(t.Scratch, "nodes.json"))
	if err != nil {
		return t.Check("", false, err.Error(), "a file nodes.json")
	}
	var nodes []backupNode
	if err := json.Unmarshal(text, &nodes); err != nil {
		return t.Check("", false, "nodes.json: "+err.Error(), "JSON")
	}
	v, err := t.View(t.Cluster.Members[0])
	if err != nil {
		return err
	}
	primaries, err := t.CurrentPrimaries()
	if err != nil {
		return err
	}
	for _, m := range primaries {
		if err := t.nodeIsBackedUp(m, v, nodes); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) nodeIsBackedUp(m *cluster.Member, v *cluster.View, nodes []backupNode) error {
	slots := ""
	for _, n := range nodes {
		if n.Name == m.ID {
			for _, r := range n.Slots {
				slots += wire.SlotRange{From: r[0], To: r[1]}.String()
			}
		}
	}
	if err := t.CheckEqual(m.Name, "slots "+slots+" in nodes.json",
		"slots "+v.SlotsOf(m.Name)+" in nodes.json"); err != nil {
		return err
	}
	files, err := filepath.Glob(filepath.Join(t.Scratch, "*-node-*-"+m.Port()+"-"+m.ID+".rdb"))
	if err != nil || len(files) != 1 {
		return t.Check(m.Name, false, fmt.Sprintf("%d snapshots in the folder", len(files)), "one snapshot of the node")
	}
	snapshot, err := os.ReadFile(files[0])
	if err != nil {
		return err
	}
	isSnapshot := bytes.HasPrefix(snapshot, []byte("REDIS00")) || bytes.HasPrefix(snapshot, []byte("VALKEY0"))
	if err := t.Check(m.Name, isSnapshot, fmt.Sprintf("a file that begins with %q", show.Text(string(snapshot))),
		"an RDB file"); err != nil {
		return err
	}
	for _, key := range t.Data.Keys() {
		own := v.Owner(wire.SlotOf(key)) == m.Name
		if err := t.Check(m.Name, !own || bytes.Contains(snapshot, []byte(key)), "a snapshot without "+key,
			"a snapshot with all keys of the node"); err != nil {
			return err
		}
	}
	return nil
}
