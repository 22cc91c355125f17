package target

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

type place struct{ name, addr string }

func (p place) Name() string { return p.name }
func (p place) Addr() string { return p.addr }
func (p place) BusPort() int { return 22001 }

var (
	twoNodes = []Node{place{"A", "127.0.0.1:12001"}, place{"A1", "127.0.0.1:12002"}}
	twoParts = []Part{{Slots: []wire.SlotRange{{From: 0, To: 99}, {From: 200, To: 200}}}, {ReplicaOf: "A"}}
)

func TestPlanForms(t *testing.T) {
	plan := NewPlan(twoNodes, twoParts)
	if got := plan.Nodes(); got != "127.0.0.1:12001,127.0.0.1:12002" {
		t.Errorf("nodes: %s", got)
	}
	for form, want := range map[string]string{
		"txt":  "A 127.0.0.1:12001 0-99,200\nA1 127.0.0.1:12002 - A\n",
		"json": `"replicaOf": "A"`,
		"conf": "127.0.0.1:12001@22001 myself,master - 0 0 1 connected 0-99 200\n",
	} {
		file, err := plan.Write(t.TempDir(), form, "A")
		if err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(file)
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s: %q has no %q, %v", form, text, want, err)
		}
	}
	lines, vars, err := wire.ParseNodesConf(plan.nodesConf("A1"))
	if err != nil || len(lines) != 2 || lines[1].PrimaryID != lines[0].ID || vars["currentEpoch"] != 2 {
		t.Errorf("nodes.conf is read as %+v, %v, %v", lines, vars, err)
	}
}

// started is a target whose nodes exist already.
type started struct{ closed bool }

func (s *started) Spec() string                                     { return "exec:started" }
func (s *started) Kind() string                                     { return "exec" }
func (s *started) Start(context.Context, Topology) (Cluster, error) { return s, nil }
func (s *started) Nodes() []Node                                    { return twoNodes }
func (s *started) Close() error                                     { s.closed = true; return nil }

func TestFormedBy(t *testing.T) {
	told := filepath.Join(t.TempDir(), "it's told")
	t.Setenv("TOLD", told)
	inner := &started{}
	c, err := FormedBy(inner,
		`cat > "$TOLD"; echo "$CLUSTERSPEC_NODES" >> "$TOLD"; test -s "$CLUSTERSPEC_TOPOLOGY"`).Start(t.Context(),
		Topology{Nodes: 2, Parts: twoParts})
	if err != nil || !IsGiven(c) || IsExisting(c) {
		t.Fatalf("%v, given: %v", err, c != nil && IsGiven(c))
	}
	text, err := os.ReadFile(told)
	if want := "A 127.0.0.1:12001 0-99,200\nA1 127.0.0.1:12002 - A\n127.0.0.1:12001,127.0.0.1:12002\n"; err != nil ||
		string(text) != want {
		t.Errorf("it was told %q, %v", text, err)
	}
	_, err = FormedBy(inner, "echo no such host; exit 3").Start(t.Context(), Topology{Nodes: 2, Parts: twoParts})
	if err == nil || !strings.Contains(err.Error(), "exit status 3") ||
		!strings.Contains(err.Error(), "no such host") || !inner.closed {
		t.Errorf("a command that fails: %v, closed: %v", err, inner.closed)
	}
	if FormedBy(inner, " ") != Target(inner) {
		t.Error("no command, and another target")
	}
}
