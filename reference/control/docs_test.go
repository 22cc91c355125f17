package control_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// TestExamplesInDocs runs every curl and every clusterspec ctl of docs/control.md in order, with values for $NODE and
// the page's other variables. The controller's user has exactly the permissions that the page lists.
func TestExamplesInDocs(t *testing.T) {
	needs.Program(t, "curl")
	page, err := os.ReadFile("../../docs/control.md")
	if err != nil {
		t.Fatal(err)
	}
	// one slot has no owner until the page assigns it
	cluster := startCluster(t, 3, 1, "--cluster-require-full-coverage", "no")
	spare := startNodes(t, 2)
	fill(t, cluster[0], 10000)
	for _, server := range cluster[:3] {
		server.Must("CLUSTER DELSLOTS 16383") // for the page to assign
	}
	for _, line := range regexp.MustCompile("(?m)^ACL SETUSER .*$").FindAllString(string(page), -1) {
		for _, server := range append(slices.Clone(cluster), spare...) {
			server.Must("%s", line)
		}
	}
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("PASSWORD"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := startController(t, cluster[0], "--user", "control", "--password-file", password)
	values := map[string]string{
		"NODE": idOf(cluster[1]), "REPLICA": idOf(cluster[3]), "NEW": spare[0].Addr(), "OTHER": spare[1].Addr(),
	}
	var held operation
	c.must("POST", "/cluster/migration/start",
		fmt.Sprintf(`{"moves": [{"slots": "3000-3009", "to": %q}], "hold": true}`, values["NODE"]), &held)
	until(t, "slots are held", func() bool {
		c.must("GET", "/operations/"+held.ID, "", &held)
		return held.State == "holding"
	})
	values["HELD"] = held.ID

	ran := 0
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		for line := range strings.Lines(block[1]) {
			line = strings.TrimSpace(line)
			isCurl := strings.HasPrefix(line, "curl ")
			if !isCurl && !strings.HasPrefix(line, "clusterspec ctl ") {
				continue
			}
			if id := values["OPERATION"]; id != "" &&
				!regexp.MustCompile(`/(pause|resume|cancel)$|GET|/operations|/migration/5`).MatchString(line) ||
				strings.Contains(line, "rollback") {
				c.ended(id)
			}
			ran++
			answer, err := runExample(t, c, line, values)
			// the operation may complete before the example can pause or cancel it: repeat it more slowly
			for rate := 50; err != nil && strings.Contains(answer, "is completed"); rate = max(1, rate/5) {
				values["OPERATION"] = c.underway(idOf(cluster[0]), values["NODE"], rate).ID
				answer, err = runExample(t, c, line, values)
			}
			if err != nil {
				t.Errorf("%s\n%v: %s", line, err, answer)
			}
		}
	}
	if ran < 20 {
		t.Errorf("only %d examples were found", ran)
	}
	if op := c.ended(values["OPERATION"]); op.State != "completed" {
		t.Errorf("the last operation is %s: %s", op.State, op.LastError)
	}
}

// runExample runs a line of the page in a shell, and keeps the ids in its answer for the following lines.
func runExample(t *testing.T, c *controller, line string, values map[string]string) (string, error) {
	t.Helper()
	script := strings.ReplaceAll(line, "localhost:7070", c.address)
	// slow enough to be paused
	script = strings.ReplaceAll(script, `"keys_per_second": 0`, `"keys_per_second": 500`)
	script = strings.Replace(script, "curl -s", "curl -s --fail-with-body", 1)
	script = strings.Replace(script, "clusterspec ctl", `"$PROGRAM" ctl --address `+c.address, 1)
	command := exec.Command("sh", "-c", script)
	command.Env = append(os.Environ(), asCommand+"=1", "PROGRAM="+os.Args[0])
	for name, value := range values {
		command.Env = append(command.Env, name+"="+value)
	}
	output, err := command.CombinedOutput()
	var answer struct{ ID, Tag string }
	if err != nil || json.Unmarshal(output, &answer) != nil {
		return string(output), err
	}
	switch {
	case strings.HasPrefix(answer.ID, "op-"):
		values["OPERATION"] = answer.ID
	case strings.HasPrefix(answer.ID, "plan-"):
		values["PLAN"], values["TAG"] = answer.ID, answer.Tag
	}
	return string(output), nil
}
