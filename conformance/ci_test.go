package conformance_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// tools are the programs of a CI runner besides Go: no redis-cli, no client libraries, no containers.
var tools = []string{
	"awk", "basename", "bash", "cat", "chmod", "cksum", "cp", "cut", "env", "find", "go", "grep", "id", "ls", "make",
	"mkdir", "mount", "rm", "sed", "sh", "sleep", "sort", "tr", "true", "uname", "unshare", "xargs",
}

// machine is a CI runner during a job: a workspace with the user's server, and the files through which steps
// communicate.
type machine struct {
	t         *testing.T
	workspace string
	env       []string
	files     map[string]string // GITHUB_OUTPUT and the like
}

func newMachine(t *testing.T, server string) *machine {
	t.Helper()
	root := t.TempDir()
	m := &machine{t: t, workspace: filepath.Join(root, "workspace"), files: map[string]string{}}
	bin, temp := filepath.Join(root, "bin"), filepath.Join(root, "temp")
	for _, dir := range []string{m.workspace, bin, temp} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, tool := range tools {
		if path, err := exec.LookPath(tool); err == nil {
			if err := os.Symlink(path, filepath.Join(bin, tool)); err != nil {
				t.Fatal(err)
			}
		}
	}
	source, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	m.env = []string{"PATH=" + bin, "RUNNER_TEMP=" + temp, "GITHUB_ACTION_PATH=" + source,
		"GITHUB_WORKSPACE=" + m.workspace}
	for _, name := range []string{"HOME", "GOPATH", "GOCACHE", "GOMODCACHE", "GOPROXY", "TMPDIR"} {
		if value := os.Getenv(name); value != "" {
			m.env = append(m.env, name+"="+value)
		}
	}
	for _, name := range []string{"GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY", "GITHUB_ENV", "GITHUB_PATH"} {
		m.files[name] = filepath.Join(temp, name)
		m.env = append(m.env, name+"="+m.files[name])
		m.write(m.files[name], "", 0o644)
	}
	m.write(filepath.Join(m.workspace, "my-server"), server, 0o755)
	return m
}

func (m *machine) write(file, text string, mode os.FileMode) {
	m.t.Helper()
	if err := os.WriteFile(file, []byte(text), mode); err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) read(file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		m.t.Error(err)
	}
	return string(text)
}

// bash runs a script as a runner does.
func (m *machine) bash(script string, env ...string) error {
	cmd := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = m.workspace, append(append([]string(nil), m.env...), env...)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Run()
	m.t.Logf("%s\n%v", out.String(), err)
	return err
}

// strategy is what GitHub tells a job about its matrix. Other runners of the same workflows do not.
type strategy struct{ index, total string }

type action struct {
	Inputs map[string]struct{ Default string }
	Runs   struct {
		Steps []struct {
			Name, ID, If, Run, Uses string
			Env, With               map[string]string
		}
	}
}

var expression = regexp.MustCompile(`\$\{\{ *([a-zA-Z0-9_.-]+) *\}\}`)

// act runs the steps of the action with these inputs, and returns the name of the artifact.
func (m *machine) act(inputs map[string]string, told strategy) (artifact string, err error) {
	m.t.Helper()
	var a action
	if err := yaml.Unmarshal([]byte(m.read("../action.yml")), &a); err != nil {
		m.t.Fatal(err)
	}
	values := map[string]string{"github.job": "cluster", "strategy.job-index": told.index,
		"strategy.job-total": told.total}
	for name, input := range a.Inputs {
		values["inputs."+name] = input.Default
	}
	for name, value := range inputs {
		if _, known := a.Inputs[name]; !known {
			m.t.Fatalf("the action has no input %q", name)
		}
		values["inputs."+name] = value
	}
	fill := func(text string) string {
		return expression.ReplaceAllStringFunc(text, func(e string) string {
			name := expression.FindStringSubmatch(e)[1]
			value, known := values[name]
			if !known && !strings.HasPrefix(name, "steps.") {
				m.t.Fatalf("the action uses %s, which a runner does not have here", e)
			}
			return value
		})
	}
	for _, step := range a.Runs.Steps {
		if strings.HasPrefix(step.Uses, "actions/upload-artifact@") {
			artifact = fill(step.With["name"])
		}
		if step.Run == "" || err != nil && step.If != "always()" {
			continue
		}
		m.write(m.files["GITHUB_OUTPUT"], "", 0o644)
		var env []string
		for name, value := range step.Env {
			env = append(env, name+"="+fill(value))
		}
		if failed := m.bash(step.Run, env...); failed != nil && err == nil {
			err = failed
		}
		for _, line := range strings.Split(m.read(m.files["GITHUB_OUTPUT"]), "\n") {
			name, value, _ := strings.Cut(line, "=")
			values["steps."+step.ID+".outputs."+name] = value
		}
	}
	if want := values["steps.run.outputs.exit-code"]; (want == "0") != (err == nil) {
		m.t.Errorf("the output exit-code is %q, and the action ended with %v", want, err)
	}
	return artifact, err
}

// serverScript is the user's server: the reference with another command line, and optionally a defect.
func serverScript(program, more string) string {
	return "#!/bin/sh\nexec " + program + " node --port $2 --dir $4 --cluster-node-timeout $6 --cluster-enabled yes " +
		"--bind 127.0.0.1 --protected-mode no --save '' --appendonly no --cluster-config-file nodes.conf " + more + "\n"
}

// buildReference builds the user's server.
func buildReference(t *testing.T) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "reference")
	build := exec.Command("go", "build", "-o", program, "../reference/cmd/clusterspec-reference")
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as everywhere else, so that nothing is compiled anew for it
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}

const userTarget = "exec:./my-server --port {port} --dir {dir} --node-timeout {timeout}"

// On a machine that only has Go, the action succeeds for a correct server and fails for a defective one. It keeps the
// report in both cases, and does not affect later steps.
func TestAction(t *testing.T) {
	needs.Time(t)
	program := buildReference(t)
	m := newMachine(t, serverScript(program, ""))
	inputs := map[string]string{"target": userTarget, "report": "build/reports/cluster",
		"args": "--id redirection/moved/1\n--id tools/check/1\n"}
	artifact, err := m.act(inputs, strategy{index: "1", total: "3"})
	if err != nil {
		t.Error("it is red for a server that works: ", err)
	}
	if artifact != "cluster-cluster-1" {
		t.Errorf("the artifact is called %q: that is no name, or another job of the matrix has it", artifact)
	}
	if summary := m.read(m.files["GITHUB_STEP_SUMMARY"]); !strings.Contains(summary, "all results are as declared") {
		t.Errorf("the summary of the job: %q", summary)
	}
	if left := m.read(m.files["GITHUB_ENV"]) + m.read(m.files["GITHUB_PATH"]); left != "" {
		t.Errorf("later steps have another environment: %q", left)
	}
	if left, err := filepath.Glob(filepath.Join(filepath.Dir(m.workspace), "temp", "*-go")); err != nil ||
		len(left) > 0 {
		t.Errorf("Go has left %s behind, %v", left, err)
	}
	m.write(filepath.Join(m.workspace, "my-server"), serverScript(program, "--defect ask-for-moved"), 0o755)
	one, err := m.act(inputs, strategy{})
	if err == nil {
		t.Error("it is green for a server that answers ASK where MOVED is due")
	}
	if summary := m.read(m.files["GITHUB_STEP_SUMMARY"]); !strings.Contains(summary, "1 unexpected result") {
		t.Errorf("the summary of the job: %q", summary)
	}
	inputs["target"] = "reference\nexec:./my-sever --port {port}"
	other, err := m.act(inputs, strategy{})
	if one == other {
		t.Errorf("two jobs of a runner that does not tell them apart keep their report as %q", one)
	}
	if err == nil {
		t.Error("it is green although one of two servers is not there")
	}
}

// The GitLab job in the manual does the same. It installs this checkout.
func TestGitLabJob(t *testing.T) {
	needs.Time(t)
	page, err := os.ReadFile("../docs/testing-your-server.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, found := strings.Cut(string(page), "### GitLab\n\n```yaml\n")
	text, _, ends := strings.Cut(text, "```")
	var jobs map[string]struct{ Script []string }
	if err := yaml.Unmarshal([]byte(text), &jobs); err != nil || !found || !ends || len(jobs) != 1 {
		t.Fatalf("%d jobs in %q: %v", len(jobs), text, err)
	}
	program := buildReference(t)
	for more, green := range map[string]bool{"": true, "--defect ask-for-moved": false} {
		m := newMachine(t, "")
		m.write(filepath.Join(m.workspace, "Makefile"), "my-server:\n\tcp server.sh my-server && chmod +x my-server\n",
			0o644)
		m.write(filepath.Join(m.workspace, "server.sh"), serverScript(program, more), 0o644)
		m.write(filepath.Join(m.workspace, "clusterspec.yaml"), "id: [redirection/moved/1]\n", 0o644)
		if err := os.Remove(filepath.Join(m.workspace, "my-server")); err != nil {
			t.Fatal(err)
		}
		bin := filepath.Join(filepath.Dir(m.workspace), "bin")
		for _, job := range jobs {
			var lines []string
			for _, line := range job.Script {
				if strings.HasPrefix(line, "go install github.com/clusterspec/clusterspec@") {
					// with the flags of the action and of make, so that nothing is compiled anew for it
					line = `(cd "$GITHUB_ACTION_PATH" && GOBIN=` + bin + ` go install -trimpath -buildvcs=false .)`
				}
				lines = append(lines, line)
			}
			if err := m.bash(strings.Join(lines, "\n")); (err == nil) != green {
				t.Errorf("my-server %s: the job ended with %v", more, err)
			}
		}
	}
}
