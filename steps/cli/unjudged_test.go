package cli

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// serverKind is the environment variable that turns this test into a server of some kind. Its port is the first
// argument.
const serverKind = "CLUSTERSPEC_TEST_SERVER"

// engine is the original DOCKER_HOST.
var engine string

func TestMain(m *testing.M) {
	switch kind := os.Getenv(serverKind); kind {
	case "":
	case "run":
		run := Run("test")
		run.SetArgs(os.Args[1:])
		_ = run.Execute()
		return
	case "static":
		serveStatic(os.Args[1], strings.Join(os.Args[2:], ""))
		return
	case "proxy":
		serveProxy(os.Args[1])
		return
	case "tell static":
		tellStatic()
		return
	default:
		serve(kind, os.Args[1])
		return
	}
	engine = os.Getenv("DOCKER_HOST")
	os.Setenv("DOCKER_HOST", "unix:///nowhere/docker.sock") // tests must not depend on an engine
	flag.Parse()
	_ = flag.Set("test.parallel", "8") // tests mostly wait for servers
	os.Exit(m.Run())
}

// runProcess returns `clusterspec run` as a separate process, which can be killed or use the machine's engine.
func runProcess(args ...string) *exec.Cmd {
	run := exec.Command(os.Args[0], args...)
	run.Env = append(os.Environ(), serverKind+"=run")
	return run
}

// serve runs a server with something basic missing.
func serve(kind, port string) {
	own := func(words []string) string { return answer(kind, words) }
	if kind == "one client at a time" {
		accept(port, func(conn net.Conn) { answerAll(conn, own) })
	}
	serveWords(port, own)
}

func readWords(in *bufio.Reader) (words []string, err error) {
	var count int
	if _, err = fmt.Fscanf(in, "*%d\r\n", &count); err != nil {
		return nil, err
	}
	for range count {
		var length int
		if _, err = fmt.Fscanf(in, "$%d\r\n", &length); err != nil {
			return nil, err
		}
		word := make([]byte, length+2)
		if _, err = io.ReadFull(in, word); err != nil {
			return nil, err
		}
		words = append(words, string(word[:length]))
	}
	return words, nil
}

func answer(kind string, words []string) string {
	command := strings.ToUpper(strings.Join(words[:min(2, len(words))], " "))
	switch {
	case kind == "garbage":
		return "HTTP/1.1 400 Bad Request\r\n\r\n"
	case kind == "silent":
		return ""
	case command == "PING", kind == "PING is PONG" && words[0] == "PING":
		return "+PONG\r\n"
	case kind == "PING repeats" && words[0] == "PING":
		return fmt.Sprintf("$%d\r\n%s\r\n", len(words[1]), words[1])
	case kind == "crashes on "+words[0]:
		fmt.Fprintln(os.Stderr, "panic: not written yet")
		os.Exit(2)
	case kind == "yes":
		return "+OK\r\n"
	case kind == "ignores":
		return ""
	case kind == "dies" && strings.HasPrefix(command, "CLUSTER"):
		os.Exit(1)
	case kind == "no cluster mode" && strings.HasPrefix(command, "CLUSTER"):
		return "-ERR This instance has cluster support disabled\r\n"
	case kind == "refuses CONFIG SET" && command == "CLUSTER MYID":
		return "$40\r\n" + strings.Repeat("a", 40) + "\r\n"
	case kind == "refuses CONFIG SET" && command == "INFO SERVER":
		return "$21\r\nredis_version:7.0.0\r\n\r\n"
	}
	return "-ERR unknown command\r\n"
}

// testServer returns the target that runs this test as a server of some kind.
func testServer(kind string) string {
	return fmt.Sprintf("exec:env '%s=%s' %s", serverKind, kind, os.Args[0])
}

// unjudgeableTargets returns targets that cannot be judged, each for another reason.
func unjudgeableTargets(t *testing.T) map[string]string {
	server := func(kind string) string { return testServer(kind) + " {port}" }
	return map[string]string{
		"its name is misspelt":        "exec:./my-sever --port {port}",
		"it is not installed":         "valkey-server-of-tomorrow=exec:no-such-program",
		"it ends at once":             "exec:false {port}",
		"it answers garbage":          server("garbage"),
		"it says yes to all":          server("yes"),
		"it knows no CLUSTER":         server("no CLUSTER"),
		"it is not in cluster mode":   server("no cluster mode"),
		"it refuses CONFIG SET":       server("refuses CONFIG SET"),
		"it ends in the middle":       server("dies"),
		"no container engine answers": "docker:redis:7.4",
		"nobody listens there":        "addr:127.0.0.1:21001",
		"it was there before":         "addr:" + runningNode(t),
		neverAnswers:                  server("silent"),
		ignoresSome:                   server("ignores"),
		servesOne:                     server("one client at a time"),
	}
}

// These take long, because the suite waits for an answer.
const (
	neverAnswers = "it never answers"
	ignoresSome  = "it ignores what it does not know"
	servesOne    = "it serves one client at a time"
)

// runningNode starts a node that the suite treats as an existing cluster.
func runningNode(t *testing.T) string {
	reference, err := catalog.Parse("reference", target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := reference.Start(context.Background(), target.Topology{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cluster.Close() })
	return cluster.Nodes()[0].Addr()
}

// execute runs a command and returns its exit code and output.
func execute(t *testing.T, cmd *cobra.Command, args ...string) (int, string) {
	t.Helper()
	return executeWithin(t, time.Hour, cmd, args...)
}

// executeWithin interrupts the command after a while.
func executeWithin(t *testing.T, patience time.Duration, cmd *cobra.Command, args ...string) (int, string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var out bytes.Buffer
	cmd.SetArgs(args)
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	err := cmd.ExecuteContext(ctx)
	var ended *reports.ExitError
	var usage *steps.UsageError
	switch {
	case err == nil:
		return reports.ExitExpected, out.String()
	case errors.As(err, &ended):
		return ended.Code, out.String()
	case errors.As(err, &usage):
		return reports.ExitUsage, out.String() + err.Error()
	}
	return reports.ExitHarness, out.String() + err.Error()
}

// successPhrases lists phrases that only a successful run may print.
var successPhrases = []string{"as declared", "everything", "No verdict has changed", "nothing to explain",
	"nothing fails", "top is reached"}

// TestUnjudgedIsNeverGood expects that no command succeeds or reads as a success if a target that the user named was
// not judged, whatever the reason.
func TestUnjudgedIsNeverGood(t *testing.T) {
	if _, err := exec.LookPath("env"); err != nil {
		t.Skip(err)
	}
	const some = "distribution/slot"
	good := filepath.Join(t.TempDir(), "good")
	code, out := execute(t, Run("test"), "--target", "reference", "--id", some, "--out", good)
	if code != reports.ExitExpected {
		t.Fatalf("the reference: exit %d\n%s", code, out)
	}
	for way, spec := range unjudgeableTargets(t) {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			bad, beside, fresh := filepath.Join(dir, "bad"), filepath.Join(dir, "beside"),
				filepath.Join(dir, "clusterspec.yaml")
			ids := []string{"--id", some, "--id", "redirection", "--id", "multikey"}
			type call struct {
				cmd  *cobra.Command
				args []string
			}
			judge := func(c call) {
				patience := time.Hour
				if way == neverAnswers {
					patience = 30 * time.Second
				}
				code, out := executeWithin(t, patience, c.cmd, c.args...)
				starts := c.cmd.Name() == "run" || c.cmd.Name() == "init"
				if starts && way == neverAnswers && !strings.Contains(out, "waiting  ") {
					t.Errorf("%s %q does not say what it waits for:\n%s", c.cmd.Name(), c.args, out)
				}
				if code == reports.ExitExpected {
					t.Errorf("%s %q ends with 0:\n%s", c.cmd.Name(), c.args, out)
				}
				for _, word := range successPhrases {
					if strings.Contains(out, word) {
						t.Errorf("%s %q says %q:\n%s", c.cmd.Name(), c.args, word, out)
					}
				}
			}
			var starting sync.WaitGroup // commands that only wait for an answer wait together
			for _, c := range []call{
				{Run("test"), append([]string{"--target", spec, "--out", bad}, ids...)},
				{Run("test"), []string{"--target", "reference", "--target", spec, "--id", some, "--out", beside,
					"--quiet"}},
				{Ladder("test"), []string{"--target", spec, "--up-to", "30"}},
				{Repro("test"), []string{some + "/1", "--target", spec, "--out", filepath.Join(dir, "repro"),
					"--node-timeout", "200"}},
				{Init("test"), []string{"--target", spec, "--id", some, "--declaration", fresh, "--out",
					filepath.Join(dir, "init")}},
			} {
				if slices.Contains([]string{neverAnswers, ignoresSome, servesOne}, way) {
					starting.Go(func() { judge(c) })
				} else {
					judge(c)
				}
			}
			starting.Wait()
			for _, c := range []call{
				{Explain(), []string{"last", "--report", bad}},
				{Explain(), []string{"last", "--report", beside}},
				{Diff(), []string{good, bad}},
				{Diff(), []string{bad, bad}},
				{Diff(), []string{"--markdown", good, bad}},
				{Merge(), []string{good, bad, "--out", filepath.Join(dir, "merged")}},
				{Badge(), []string{"--report", bad, "--out", filepath.Join(dir, "badges")}},
				{Run("test"), []string{"--rerun-failed", bad, "--out", filepath.Join(dir, "again")}},
			} {
				judge(c)
			}
			if _, err := os.Stat(fresh); err == nil {
				t.Error("init has written a declaration of a server that nobody judged")
			}
			summary, _ := os.ReadFile(filepath.Join(beside, reports.FileSummary))
			junit, _ := os.ReadFile(filepath.Join(beside, reports.FileJUnit))
			isRed := strings.Contains(string(junit), "<error") || strings.Contains(string(junit), "<failure")
			if strings.Contains(string(summary), "as declared") || !isRed {
				t.Errorf("it reads as good in a CI:\n%s\n%s", summary, junit)
			}
		})
	}
}

// TestMissingImage expects that a missing image is not judged, with or without an engine.
func TestMissingImage(t *testing.T) {
	registry := httptest.NewServer(http.NotFoundHandler())
	defer registry.Close()
	dir := t.TempDir()
	run := runProcess("--target", "docker:"+registry.Listener.Addr().String()+"/no/such-image:1", "--id",
		"distribution/slot/1", "--out", dir)
	run.Env = append(run.Env, "DOCKER_HOST="+engine)
	if out, _ := run.CombinedOutput(); !strings.Contains(string(out), "could not be tested") {
		t.Errorf("%s", out)
	}
	for _, cmd := range []*cobra.Command{Explain(), Badge()} {
		args := map[string][]string{"explain": {"last", "--report", dir},
			"badge": {"--report", dir, "--out", filepath.Join(dir, "badges")}}[cmd.Name()]
		if code, out := execute(t, cmd, args...); code == reports.ExitExpected {
			t.Errorf("%s ends with 0:\n%s", cmd.Name(), out)
		}
	}
}

// TestKilledRun expects that an earlier report is not taken for the result of a killed run.
func TestKilledRun(t *testing.T) {
	dir := t.TempDir()
	good, out := filepath.Join(dir, "good"), filepath.Join(dir, "out")
	for _, folder := range []string{good, out} {
		if code, text := execute(t, Run("test"), "--target", "reference", "--id", "distribution/slot/1", "--out",
			folder); code != reports.ExitExpected {
			t.Fatalf("exit %d\n%s", code, text)
		}
	}
	run := runProcess("--target", "exec:sleep 60 {port}", "--out", out)
	said, err := run.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(said).ReadString('\n') // that it waits for the server
	if err != nil || !strings.Contains(line, "waiting") {
		t.Errorf("%q, %v", line, err)
	}
	if err := run.Process.Kill(); err != nil {
		t.Error(err)
	}
	_ = run.Wait()
	for _, c := range []struct {
		cmd  *cobra.Command
		args []string
	}{
		{Explain(), []string{"last", "--report", out}},
		{Diff(), []string{good, out}},
		{Merge(), []string{good, out, "--out", filepath.Join(dir, "merged")}},
		{Badge(), []string{"--report", out, "--out", filepath.Join(dir, "badges")}},
		{Run("test"), []string{"--rerun-failed", out}},
		{Repro("test"), []string{"distribution/slot/1", "--report", out}},
	} {
		if code, text := execute(t, c.cmd, c.args...); code == reports.ExitExpected ||
			!strings.Contains(text, "was killed") {
			t.Errorf("%s %q: exit %d\n%s", c.cmd.Name(), c.args, code, text)
		}
	}
}
