package control_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// ctlCommand prepares clusterspec ctl with arguments that are separated by spaces.
func ctlCommand(line string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], strings.Fields("ctl "+line)...)
	cmd.Env = append(os.Environ(), asCommand+"=1")
	return cmd
}

// ctl runs clusterspec ctl, and expects some words in its output, and whether it succeeds.
func ctl(t *testing.T, line string, succeeds bool, words ...string) {
	t.Helper()
	out, err := ctlCommand(line).CombinedOutput()
	if err == nil != succeeds {
		t.Fatalf("ctl %s: %v\n%s", line, err, out)
	}
	for _, want := range words {
		if !strings.Contains(string(out), want) {
			t.Errorf("ctl %s does not say %q:\n%s", line, want, out)
		}
	}
}

// quick are options with which news spreads soon, and a busy machine still causes no failover.
var quick = []string{"--repl-diskless-sync-delay", "0", "--cluster-node-timeout", "4000",
	"--cluster-replica-no-failover", "yes"}

// TestCtlChangesNodes takes a shard through its life: added, filled in spite of a risk, failed over, and removed.
func TestCtlChangesNodes(t *testing.T) {
	t.Parallel()
	old, spare := startCluster(t, 1, 0, quick...)[0], startNodes(t, 2, quick...)
	old.Must("SET {b}key value")
	at := " --address " + startController(t, old).address
	primary, replica := spare[0].Addr(), spare[1].Addr()

	ctl(t, "add "+primary+" --dry-run"+at, true, "dry run: add-node")
	if known := strings.Count(old.Must("CLUSTER NODES"), "connected"); known != 1 {
		t.Fatalf("the cluster has %d nodes after a dry run", known)
	}
	ctl(t, "add "+primary+at, true, "completed")
	ctl(t, "add "+replica+" --replica-of "+primary+at, true, "completed")

	old.Must("ACL SETUSER shop on nopass")
	move := "move 3300 --to " + primary + at
	ctl(t, move+" --dry-run", true, "slots 3300", "risk users:", "without --force")
	ctl(t, "rebalance --dry-run"+at, true, "risk users:")
	ctl(t, move, false, "shop", "with --force")
	ctl(t, move+" --force", true, "completed", "warning:")
	old.Must("ACL DELUSER shop")

	ctl(t, "restart"+at, false, "no replica that can take over")
	ctl(t, "failover "+replica+at, true, "completed")
	ctl(t, "nodes"+at, true, "MEMORY", replica+"  primary")
	ctl(t, "remove "+primary+at, true, "completed")
	ctl(t, "remove "+replica+at, false, "add --drain")
	ctl(t, "remove "+replica+" --drain"+at, true, "completed")
	if value := old.Must("GET {b}key"); value != "value" {
		t.Errorf("the key is %q", value)
	}
}

// TestCtlWithOwnController interrupts a slow move, which must leave no slot open.
func TestCtlWithOwnController(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, 2, 0)
	fill(t, cluster[0], 2000)
	at := " --to " + cluster[1].Addr() + " --cluster " + cluster[0].Addr()
	slow, out := ctlCommand("move 0-8000 --keys-per-second 10"+at), &strings.Builder{}
	slow.Stdout, slow.Stderr = out, out
	if err := slow.Start(); err != nil {
		t.Fatal(err)
	}
	isOpen := func() bool {
		return strings.Contains(cluster[0].Must("CLUSTER NODES")+cluster[1].Must("CLUSTER NODES"), "[")
	}
	until(t, "a slot is open", isOpen)
	_ = slow.Process.Signal(os.Interrupt)
	if err := slow.Wait(); err == nil || !strings.Contains(out.String(), "was cancelled") || isOpen() {
		t.Errorf("%v; a slot is open: %v\n%s", err, isOpen(), out)
	}
	ctl(t, "move 8001 --json"+at, true, `"kind":"migrate"`)
	if nodes := cluster[1].Must("CLUSTER NODES"); !strings.Contains(nodes, " 8001") {
		t.Errorf("with --json it has not waited for the move:\n%s", nodes)
	}
	ctl(t, "nodes --cluster "+forward(t, func() string { return "" }), false, "no node answers")
}

// TestDryRunNeedsANewController asks a controller that would ignore dry_run.
func TestDryRunNeedsANewController(t *testing.T) {
	t.Parallel()
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("it was sent %s %s", r.Method, r.URL)
		}
		_, _ = w.Write([]byte("{}"))
	}))
	defer old.Close()
	ctl(t, "restart --dry-run --address "+old.URL, false, "too old")
}
