package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/declaration"
)

// TestSettingsAreFlags checks that every key of the file is a flag.
func TestSettingsAreFlags(t *testing.T) {
	flags := Run("test").Flags()
	for _, key := range declaration.SettingKeys() {
		if name := (declaration.Setting{Name: key}).Flag(); flags.Lookup(name) == nil {
			t.Errorf("the key %s is no flag", key)
		}
	}
}

const ownFeature = `Feature: My own
  Scenario: what is set is there
    Given a cluster of 3 primaries
    When a client sends "SET foo 1" to node C
    Then the reply is simple "OK"
  @smoke
  Scenario: others are named
    Given a cluster of 3 primaries
    When a client sends "SET foo 1" to node A
    Then the reply is error "MOVED 12182 <C.addr>"
`

// TestFolderOfAUser expects that a folder with features and a settings file needs no flags, and that flags take
// precedence.
func TestFolderOfAUser(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for name, text := range map[string]string{
		"mine/keys.feature": "\ufeff" + ownFeature,
		SettingsFile:        "targets: {mine: reference}\nfeatures: mine\ntags: '@smoke'\nquiet: true\n",
	} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	ran := func(args ...string) []string {
		code, out := execute(t, Run("test"), args...)
		report, err := readReport("reports/out")
		if err != nil || code != reports.ExitExpected ||
			!strings.Contains(out, "read     clusterspec.yaml: targets, features") {
			t.Fatalf("%q: exit %d, %v\n%s", args, code, err, out)
		}
		var all []string
		for _, x := range report.Results {
			all = append(all, x.Target+" "+x.Case)
		}
		return all
	}
	if got := strings.Join(ran(), ", "); got != "mine keys/2" {
		t.Errorf("by the file: %s", got)
	}
	if got := strings.Join(ran("--id", "keys/1"), ", "); got != "mine keys/1" {
		t.Errorf("by an id that the file's tags leave out: %s", got)
	}
	before, err := os.ReadFile("reports/out/report.json")
	if err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"--tags", "@smke"}, {"--tags", "@smoke && ~@smoke"}, {"--id", "keys/3"},
		{"--level", "mst"}} {
		if code, out := execute(t, Run("test"), args...); code != reports.ExitUsage && code != reports.ExitNothing {
			t.Errorf("%q: exit %d\n%s", args, code, out)
		}
	}
	if after, err := os.ReadFile("reports/out/report.json"); err != nil || string(after) != string(before) {
		t.Error("a selection of nothing has written over the last report")
	}
}

// TestRunAfterInit expects no unexpected results directly after init.
func TestRunAfterInit(t *testing.T) {
	t.Chdir(t.TempDir())
	const server = "reference:defect=ask-for-moved"
	if code, out := execute(t, Init("test"), "--target", server, "--id",
		"redirection/moved"); code != reports.ExitExpected {
		t.Fatalf("exit %d\n%s", code, out)
	}
	for _, args := range [][]string{{"--target", server, "--declaration", SettingsFile}, nil} {
		if code, out := execute(t, Run("test"), args...); code != reports.ExitExpected {
			t.Errorf("%q: exit %d\n%s", args, code, out)
		}
	}
}

// TestInitKeepsItsSelection expects that a later run has the scenarios that init had, however they were selected.
func TestInitKeepsItsSelection(t *testing.T) {
	for _, selection := range [][]string{{"--level", "must"}, {"--tags", "@core"}, {"--suite", "compat"},
		{"--rung", "2"}} {
		t.Chdir(t.TempDir())
		selection = append(selection, "--id", "basics/keyslot,basics/ping,redirection/moved,setup/id")
		cases := func(cmd *cobra.Command, args ...string) (ids []string) {
			if code, out := execute(t, cmd, append(args, "--out", "out")...); code != reports.ExitExpected {
				t.Fatalf("%q: exit %d\n%s", args, code, out)
			}
			report, err := readReport("out")
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range report.Cases {
				ids = append(ids, c.ID)
			}
			return ids
		}
		selection = append(selection, "--target", "reference")
		want := cases(Run("test"), selection...)
		if first, later := cases(Init("test"), selection...), cases(Run("test")); !slices.Equal(first, want) ||
			!slices.Equal(later, want) {
			t.Errorf("%q: run has %v, init %v, and the run after it %v", selection, want, first, later)
		}
	}
}

// TestGateAfterInit expects the load of init in the file, and a red gate if a declared scenario fails in another way.
func TestGateAfterInit(t *testing.T) {
	t.Chdir(t.TempDir())
	code, out := execute(t, Init("test"), "--target", "reference:defect=ask-for-moved", "--id", "redirection/moved/1")
	text, _ := os.ReadFile(SettingsFile)
	if code != reports.ExitExpected || !strings.Contains(string(text), "\nparallel: 2 ") {
		t.Fatalf("exit %d\n%s\n%s", code, out, text)
	}
	other := strings.Replace(string(text), `got: 'error "ASK`, `got: 'error "WRONG`, 1)
	if err := os.WriteFile(SettingsFile, []byte(other), 0o644); err != nil {
		t.Fatal(err)
	}
	if code, out := execute(t, Run("test")); code != reports.ExitUnexpected || !strings.Contains(out, "another way") {
		t.Errorf("exit %d\n%s\n%s", code, out, other)
	}
}

// TestInitOfDriverThatPassesNothing expects no declaration and no success.
func TestInitOfDriverThatPassesNothing(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	t.Chdir(t.TempDir())
	const driver = `echo '{"library": "mine", "version": "1", "can": []}'
while read -r line; do echo "$line" | sed 's/.*"id": *\([0-9]*\).*/{"id": \1, "error": "broken"}/'; done`
	if err := os.WriteFile("driver", []byte(driver), 0o644); err != nil {
		t.Fatal(err)
	}
	code, out := execute(t, Init("test"), "--client", "exec:sh driver", "--id", "library/routing/1")
	if _, err := os.Stat(SettingsFile); err == nil || code == reports.ExitExpected ||
		!strings.Contains(out, "no scenario has passed") {
		t.Errorf("exit %d, the file: %v\n%s", code, err, out)
	}
}

// TestInitOfYoungServer expects a declaration of a server that has one command, although nearly all scenarios wait for
// others.
func TestInitOfYoungServer(t *testing.T) {
	t.Chdir(t.TempDir())
	server := testServer("PING repeats") + " {port}"
	if code, out := execute(t, Init("test"), "--target", server, "--id", "basics"); code != reports.ExitExpected {
		t.Fatalf("exit %d\n%s", code, out)
	}
	text, err := os.ReadFile(SettingsFile)
	if err != nil || !strings.Contains(string(text), "command: cluster-keyslot") {
		t.Errorf("%v\n%s", err, text)
	}
	if code, out := execute(t, Run("test")); code != reports.ExitExpected {
		t.Errorf("the run after it: exit %d\n%s", code, out)
	}
}

// TestInitWithoutNodesConf expects a green run after init, also with --require, if the server writes no nodes.conf.
func TestInitWithoutNodesConf(t *testing.T) {
	t.Chdir(t.TempDir())
	if code, out := execute(t, Init("test"), "--target", testServer("PING repeats")+" {port}", "--id", "basics/ping",
		"--id", "setup/nodesconf/17"); code != reports.ExitExpected {
		t.Fatalf("exit %d\n%s", code, out)
	}
	for _, args := range [][]string{nil, {"--require"}, {"--id", "basics/ping"}} {
		if code, out := execute(t, Run("test"), args...); code != reports.ExitExpected {
			t.Errorf("%q: exit %d\n%s", args, code, out)
		}
	}
}

// TestCrashWhileProbing expects the command, the exit status and the log, and that the run goes on.
func TestCrashWhileProbing(t *testing.T) {
	for _, command := range []string{"INCR", "COMMAND", "INFO"} {
		_, out := execute(t, Run("test"), "--no-report", "--target", testServer("crashes on "+command)+" {port}",
			"--id", "basics/ping", "--id", "basics/incr")
		for _, want := range []string{"joined ", `crashed on "` + command, "exit status 2", "panic: not written yet"} {
			if !strings.Contains(out, want) {
				t.Errorf("%s: no %q in\n%s", command, want, out)
			}
		}
	}
}

// TestInterruptedInit expects no declaration and no success.
func TestInterruptedInit(t *testing.T) {
	t.Chdir(t.TempDir())
	code, out := executeWithin(t, time.Second, Init("test"), "--target", "reference", "--suite", "core")
	if _, err := os.Stat(SettingsFile); err == nil || code == reports.ExitExpected {
		t.Errorf("exit %d, the file: %v\n%s", code, err, out)
	}
}

func TestMisnamedSettings(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("clusterspec.yml", []byte("quiet: true\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, out := execute(t, Run("test"), "--id", "none"); !strings.Contains(out, "clusterspec.yml is ignored") {
		t.Error(out)
	}
}
