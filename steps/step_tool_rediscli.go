package steps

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
)

// Steps that run the redis-cli on the PATH, whatever its version.

func (w *World) redisCLIActions() []sentence {
	return []sentence{
		{`redis-cli runs "([^"]*)"`, w.runsRedisCLI},
		{`a server S that is no cluster node holds (\d+) keys`, w.startStandalone},
	}
}

func (w *World) redisCLIStatements() []sentence {
	return []sentence{
		{`redis-cli succeeds`, func() error { return w.redisCLIEnded(true) }},
		{`redis-cli fails`, func() error { return w.redisCLIEnded(false) }},
		{`redis-cli says "([^"]*)"`, func(text string) error { return w.redisCLIPrinted(text, true) }},
		{`redis-cli does not say "([^"]*)"`, func(text string) error { return w.redisCLIPrinted(text, false) }},
		{`redis-cli --cluster check of ` + who + ` finds nothing wrong`, w.clusterCheckIsClean},
		{`redis-cli --cluster check finds fault with the cluster`, w.clusterCheckFails},
		{`the backup holds the slots of every primary and each of the keys`, w.backupIsComplete},
		{`server S still holds all of its keys`, w.standaloneHasAllKeys},
		{`server S is empty`, w.standaloneIsEmpty},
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

// redisCLIMissing says why redis-cli cannot run, or returns "".
func redisCLIMissing(context.Context, target.Node) string {
	if _, err := exec.LookPath(redisCLI); err != nil {
		return redisCLI + " is not on the PATH of this machine; Debian has it in redis-tools"
	}
	return ""
}

// callRedisCLI runs redis-cli until it ends. It answers all questions with yes, because --cluster-yes does not cover
// all of them.
func (w *World) callRedisCLI(args ...string) (toolRun, error) {
	ctx, cancel := context.WithTimeout(w.ctx, toolLimit)
	defer cancel()
	kit := secure.In(w.ctx)
	flags, environment := kit.Flags(), kit.Environment()
	if kit == nil { // the harness did not secure the cluster; use the connection settings of the run
		settings := access.Of(w.ctx)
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
	case w.ctx.Err() != nil:
		return toolRun{}, errInterrupted
	case ctx.Err() != nil:
		err = fmt.Errorf("it had not ended after %s", toolLimit)
	case err != nil && !errors.As(err, &exited):
		return toolRun{}, err
	}
	run := toolRun{command: redisCLI + " " + strings.Join(args, " "), output: string(printed), failed: err}
	w.trace.add(redisCLI, wire.Exchange{At: began, Request: args, Reply: wireValue{Kind: wire.Bulk, Text: run.tail()}})
	return run, nil
}

// tail returns the end of the output, where redis-cli reports errors.
func (r toolRun) tail() string { return target.Tail(r.output) }

func (w *World) runsRedisCLI(command string) error {
	args, err := w.command(command)
	if err != nil {
		return err
	}
	w.tool, err = w.callRedisCLI(args...)
	return err
}

func (w *World) redisCLIEnded(succeeded bool) error {
	if w.tool.command == "" {
		return invalidStep("redis-cli was not run yet")
	}
	want := w.tool.command + " fails"
	if succeeded {
		want = w.tool.command + " succeeds"
	}
	return w.check("", succeeded == (w.tool.failed == nil), w.tool.outcome(), want)
}

// outcome returns how a call ended, with the end of its output.
func (r toolRun) outcome() string {
	if r.failed == nil {
		return "success, printing:\n" + r.tail()
	}
	return r.failed.Error() + ", printing:\n" + r.tail()
}

func (w *World) redisCLIPrinted(text string, printed bool) error {
	resolved, err := w.resolve(text)
	if err != nil {
		return err
	}
	want := fmt.Sprintf("%q among what redis-cli printed", resolved)
	if !printed {
		want = "no " + want
	}
	return w.check("", printed == strings.Contains(w.tool.output, resolved), w.tool.outcome(), want)
}

func (w *World) clusterCheckIsClean(subject string) error {
	return w.each(subject, func(m *member) error {
		run, err := w.callRedisCLI("--cluster", "check", m.Addr())
		if err != nil {
			return err
		}
		clean := run.failed == nil && !strings.Contains(run.output, "[ERR]") &&
			!strings.Contains(run.output, "[WARNING]")
		return w.check(m.name, clean, run.outcome(), run.command+" without [ERR] and [WARNING]")
	})
}

func (w *World) clusterCheckFails() error {
	run, err := w.callRedisCLI("--cluster", "check", w.cluster.running()[0].Addr())
	if err != nil {
		return err
	}
	return w.check("", run.failed != nil, run.outcome(), run.command+" fails")
}

// backupNode is a node in the nodes.json of redis-cli.
type backupNode struct {
	Name  string   `json:"name"`
	Host  string   `json:"host"`
	Port  int      `json:"port"`
	Slots [][2]int `json:"slots"`
}

// backupIsComplete checks that the backup has nodes.json and, for each primary, an RDB file with all its keys.
func (w *World) backupIsComplete() error {
	text, err := os.ReadFile(filepath.Join(w.scratch, "nodes.json"))
	if err != nil {
		return w.check("", false, err.Error(), "a file nodes.json")
	}
	var nodes []backupNode
	if err := json.Unmarshal(text, &nodes); err != nil {
		return w.check("", false, "nodes.json: "+err.Error(), "JSON")
	}
	v, err := w.view(w.cluster.members[0])
	if err != nil {
		return err
	}
	primaries, err := w.currentPrimaries()
	if err != nil {
		return err
	}
	for _, m := range primaries {
		if err := w.nodeIsBackedUp(m, v, nodes); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) nodeIsBackedUp(m *member, v *view, nodes []backupNode) error {
	slots := ""
	for _, n := range nodes {
		if n.Name == m.id {
			for _, r := range n.Slots {
				slots += wire.SlotRange{From: r[0], To: r[1]}.String()
			}
		}
	}
	if err := w.checkEqual(m.name, "slots "+slots+" in nodes.json",
		"slots "+v.slotsOf(m.name)+" in nodes.json"); err != nil {
		return err
	}
	files, err := filepath.Glob(filepath.Join(w.scratch, "*-node-*-"+m.port()+"-"+m.id+".rdb"))
	if err != nil || len(files) != 1 {
		return w.check(m.name, false, fmt.Sprintf("%d snapshots in the folder", len(files)), "one snapshot of the node")
	}
	snapshot, err := os.ReadFile(files[0])
	if err != nil {
		return err
	}
	isSnapshot := bytes.HasPrefix(snapshot, []byte("REDIS00")) || bytes.HasPrefix(snapshot, []byte("VALKEY0"))
	if err := w.check(m.name, isSnapshot, fmt.Sprintf("a file that begins with %q", truncate(string(snapshot))),
		"an RDB file"); err != nil {
		return err
	}
	for _, key := range w.data.keys() {
		own := v.owner(wire.SlotOf(key)) == m.name
		if err := w.check(m.name, !own || bytes.Contains(snapshot, []byte(key)), "a snapshot without "+key,
			"a snapshot with all keys of the node"); err != nil {
			return err
		}
	}
	return nil
}

// standalone is a server without cluster mode.
type standalone struct {
	target.Cluster
	*member
}

// startStandalone starts and fills a server of the target's kind without cluster mode. Its keys become the dataset that
// cluster clients expect later.
func (w *World) startStandalone(count int) error {
	options := nodeOptions(w.nodeTimeout)
	options["cluster-enabled"] = "no"
	started, err := startNodes(w.ctx, w.pool.target, target.Topology{Nodes: 1, Options: options, Neighbours: true})
	if err != nil {
		return err
	}
	w.standalone = &standalone{started, &member{Node: started.Nodes()[0], name: "S"}}
	if err := w.acceptPlainText(w.ctx, w.standalone.member); err != nil {
		return err
	}
	w.data.fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	var commands [][]string
	for _, key := range w.data.keys() {
		commands = append(commands, []string{"SET", key, w.data.values[key]})
	}
	values, err := w.client("first").pipeline(w.standalone.member, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		err = w.checkEqual("S", values[i].String(), `simple "OK"`)
	}
	return err
}

func (w *World) standaloneHasAllKeys() error {
	held, err := w.keysHeld([]*member{w.standalone.member})
	if err != nil {
		return err
	}
	return w.checkKeys(w.standalone.member, held[w.standalone.member], w.data.keys())
}

func (w *World) standaloneIsEmpty() error {
	n, err := w.askInt(w.standalone.member, "DBSIZE")
	if err != nil {
		return err
	}
	return w.checkEqual("S", fmt.Sprintf("%d keys", n), "0 keys")
}

// closeTools stops the standalone server and deletes the temporary folder.
func (w *World) closeTools() {
	if w.standalone != nil {
		w.standalone.disconnect()
		w.standalone.Close()
	}
	if w.scratch != "" {
		os.RemoveAll(w.scratch)
	}
}
