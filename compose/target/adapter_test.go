package target

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// fourNodes is a target whose nodes only have names and addresses.
type fourNodes struct{ started }

func (f *fourNodes) Start(context.Context, Topology) (Cluster, error) { return f, nil }

func (f *fourNodes) Nodes() (all []Node) {
	for i := range 4 {
		all = append(all, namedNode(i))
	}
	return all
}

type namedNode int

func (n namedNode) Name() string { return Name(int(n)) }
func (n namedNode) Addr() string { return "127.0.0.1:1200" + string(rune('0'+n)) }
func (n namedNode) BusPort() int { return 22000 + int(n) }

func TestAdapterProgramIsToldEachChange(t *testing.T) {
	told := filepath.Join(t.TempDir(), "told")
	t.Setenv("TOLD", told)
	adapter := AdapterProgram(`f() { if [ "$1" = can ]; then echo form move promote add; ` +
		`else { echo "$CLUSTERSPEC_VERSION: $*"; cat; } >>"$TOLD"; fi; }; f`)
	parts := []Part{{Slots: []wire.SlotRange{{From: 0, To: 99}}}, {Slots: []wire.SlotRange{{From: 100, To: 199}}},
		{ReplicaOf: "A"}}
	c, err := Adapted(&fourNodes{}, adapter).Start(t.Context(), Topology{Nodes: 4, Parts: parts})
	if err != nil || !IsGiven(c) {
		t.Fatalf("%v, or the cluster is not given", err)
	}
	o, n := OperatorOf(c), c.Nodes()
	for _, err := range []error{
		o.Move(t.Context(), wire.SlotRange{From: 50, To: 59}, n[0], n[1]),
		o.Promote(t.Context(), n[0], n[2]),
		o.Add(t.Context(), n[3]),
		o.Move(t.Context(), wire.SlotRange{From: 50, To: 59}, n[1], n[0]), // A has won an election
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	text, _ := os.ReadFile(told)
	const want = `1: form
A :0 0-99
B :1 100-199
C :2 - A
2: move 50 59 :0 :1
A :0 0-49,60-99
B :1 50-59,100-199
C :2 - A
3: promote :0 :2
A :0 - C
B :1 50-59,100-199
C :2 0-49,60-99
4: add :3
A :0 - C
B :1 50-59,100-199
C :2 0-49,60-99
D :3 -
5: move 50 59 :1 :0
A :0 0-99
B :1 100-199
C :2 - A
D :3 -
`
	if got := strings.ReplaceAll(string(text), "127.0.0.1:1200", ":"); got != want {
		t.Errorf("it was told:\n%s", got)
	}
}

func TestOperatorFollowsChangesWithoutIt(t *testing.T) {
	n := (&fourNodes{}).Nodes()
	o := &Operator{plan: NewPlan(n[:3], []Part{{Slots: []wire.SlotRange{{From: 0, To: 99}}}, {}, {ReplicaOf: "A"}})}
	o.NotePromoted(n[2])
	o.NoteAdded(n[3])
	o.NoteMoved(wire.SlotRange{From: 0, To: 9}, n[3])
	const want = "A :0 - C\nB :1 -\nC :2 10-99\nD :3 0-9\n"
	if got := strings.ReplaceAll(o.plan.lines(), "127.0.0.1:1200", ":"); got != want {
		t.Errorf("the plan is\n%s", got)
	}
}

func TestAdapterProgramThatDoesNotSayWhatItCan(t *testing.T) {
	for _, command := range []string{"true", "echo form, move #", "false"} {
		_, err := Adapted(&started{}, AdapterProgram(command)).Start(t.Context(), Topology{Nodes: 2, Parts: twoParts})
		if err == nil || !strings.Contains(err.Error(), " can") {
			t.Errorf("%s: %v", command, err)
		}
	}
}

func TestAdapterThatDoesNotForm(t *testing.T) {
	c, err := Adapted(&started{}, AdapterProgram("echo move #")).Start(t.Context(), Topology{Nodes: 2, Parts: twoParts})
	if err != nil || IsGiven(c) || !OperatorOf(c).Can(Move) || OperatorOf(c).Can(Promote) {
		t.Errorf("%v, or wrong operations", err)
	}
}
