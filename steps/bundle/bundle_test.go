package bundle

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

func redisServer(t *testing.T) target.Target {
	t.Helper()
	needs.Program(t, "redis-server")
	server, err := process.New("redis-server", "redis-server")
	if err != nil {
		t.Fatal(err)
	}
	return server
}

// TestBundleOfAScenario checks the files of a real scenario's bundle, and the syntax of its scripts.
func TestBundleOfAScenario(t *testing.T) {
	var b Bundle
	once := func(watch bool) (*reports.Report, *steps.Recording) {
		var recorded *steps.Recording
		report, err := steps.Run(t.Context(), steps.Options{
			Targets: []target.Target{redisServer(t)}, Features: features.FS, IDs: []string{"redirection/moved/3"},
			Seed: 7, Watch: watch,
			Record: func(r *steps.Recording) { recorded = r },
		})
		if err != nil || recorded == nil {
			t.Fatal(err, recorded)
		}
		return report, recorded
	}
	b.Report, b.Recording = once(false)
	watched, recording := once(true)
	b.Watched, b.Result = recording, &watched.Results[0]
	dir := t.TempDir()
	if err := b.Write(dir); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"README.md":                "**Digest**: sha256:",
		"explain.txt":              "redirection/moved/3 · MUST",
		"wire.log":                 "client -> ",
		"bus.log":                  "pong",
		"client.sh":                "# reply: error",
		"reproduce.sh":             "clusterspec run --target redis-server --id redirection/moved/3 --seed 7",
		"reproduce_test.go":        `IDs: []string{"redirection/moved/3"}, Seed: 7`,
		"report.json":              `"schema": "clusterspec.report/1"`,
		"nodes/A/nodes.before.txt": "myself,master",
		"nodes/B/nodes.after.conf": "vars currentEpoch",
		"nodes/C/nodes.at.txt":     "10923-16383",
		"nodes/A/log.txt":          "Ready to accept connections",
	} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s: no %q, %v, in\n%s", name, want, err, text)
		}
	}
	for _, script := range []string{"client.sh", "reproduce.sh"} {
		if out, err := exec.Command("sh", "-n", filepath.Join(dir, script)).CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", script, err, out)
		}
	}
	file := filepath.Join(t.TempDir(), "bundle.zip")
	if err := Zip(dir, file); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(file); err != nil || info.Size() < 1000 {
		t.Error(info, err)
	}
}

// TestClientScript expects that all bytes pass through the shell and redis-cli unchanged, and that ids and addresses
// are replaced.
func TestClientScript(t *testing.T) {
	needs.Program(t, "redis-cli")
	c, err := redisServer(t).Start(t.Context(), target.Topology{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	addr := c.Nodes()[0].Addr()
	id, err := target.Ask(t.Context(), addr, "CLUSTER", "MYID")
	if err != nil {
		t.Fatal(err)
	}
	odd := "a\"b\\c $HOME `id` 'q' \r\n\x00\xff é EOF"
	var all strings.Builder
	for i := range 256 {
		all.WriteByte(byte(i))
	}
	b := &Bundle{
		Report: &reports.Report{Targets: []reports.Target{{Name: "t"}},
			Cases: []reports.Case{{ID: "a/x/1", Steps: []string{"When it's\nsent"}}}, Results: []reports.Result{{}}},
		Recording: &steps.Recording{Began: time.Now(),
			Nodes: []steps.NodeRecord{{Name: "A", ID: strings.Repeat("0", 40), Addr: "127.0.0.1:1"}}},
	}
	sent := []string{odd, all.String(), "", "EOF", strings.Repeat("0", 40), "to 127.0.0.1:1"}
	for _, text := range sent {
		b.Recording.Wire = append(b.Recording.Wire,
			steps.RecordedExchange{Node: "A", Exchange: wire.Exchange{Request: []string{"ECHO", text}}})
	}
	script := exec.Command("sh", "-c", b.clientScript())
	script.Env = append(os.Environ(), "A="+addr)
	out, err := script.Output()
	if err != nil {
		t.Fatal(err)
	}
	sent[4], sent[5] = id.Text, "to "+addr
	if want := strings.Join(sent, "\n") + "\n"; string(out) != want {
		t.Errorf("got\n%q\nwant\n%q", out, want)
	}
}

func TestForeignTextStaysText(t *testing.T) {
	const foreign = "1.0 <marquee>\x1b[31m\necho was-run #"
	b := &Bundle{
		Report: &reports.Report{Targets: []reports.Target{{Name: foreign, Server: foreign}},
			Cases:   []reports.Case{{ID: "a/x/1", Title: foreign, Steps: []string{foreign}}},
			Results: []reports.Result{{Reason: foreign}}},
		Recording: &steps.Recording{Faults: []reports.Fault{{Text: foreign}},
			Dialogue: []record.DriverLine{{Text: foreign}},
			Wire:     []steps.RecordedExchange{{Exchange: wire.Exchange{Err: errors.New(foreign)}}}},
		Unwatched: foreign,
	}
	for name, written := range map[string]string{"README.md": b.readme(), "wire.log": b.wireLog(),
		"bus.log": b.busLog(), "driver.log": b.driverLog()} {
		if !strings.Contains(written, "was-run") || strings.Contains(written, "\x1b") ||
			strings.Contains(written, "\necho") {
			t.Errorf("%s is %q", name, written)
		}
	}
	if readme := b.readme(); strings.Contains(readme, "<marquee>") {
		t.Errorf("README.md has HTML:\n%s", readme)
	}
	script := exec.Command("sh", "-c", b.clientScript())
	script.Stdin = strings.NewReader("\n")
	out, err := script.CombinedOutput()
	if want := "1.0 <marquee>\\x1b[31m\necho was-run #, then press enter: "; err != nil || string(out) != want {
		t.Errorf("client.sh prints %q, not just the fault: %v", out, err)
	}
}

func TestGoTestKeepsTheFlags(t *testing.T) {
	b := &Bundle{Report: &reports.Report{Targets: []reports.Target{{Spec: "reference"}},
		Cases: []reports.Case{{ID: "a/x/1"}}, Flags: map[string]string{"patience": "20s", "node-timeout": "900",
			"adapter": "./a \"b\"", "secure": "tls"}}}
	written := b.goTest()
	for _, want := range []string{"Patience: 20000 * time.Millisecond", "NodeTimeout: 900 * time.Millisecond", `"time"`,
		`Adapter: "./a \"b\""`, "also had --secure"} {
		if !strings.Contains(written, want) {
			t.Errorf("%s is missing in\n%s", want, written)
		}
	}
}
