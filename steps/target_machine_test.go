package steps

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// limited is the reference on a machine that can neither pause a node nor fill its disk. It counts the attempts.
type limited struct {
	target.Target
	specialStarts, pauses, fills atomic.Int32
}

func (l *limited) Start(ctx context.Context, topology target.Topology) (target.Cluster, error) {
	if topology.OwnDisks || topology.Neighbours || topology.BusElsewhere {
		l.specialStarts.Add(1)
	}
	topology.OwnDisks = false
	started, err := l.Target.Start(ctx, topology)
	if err != nil {
		return nil, err
	}
	return limitedCluster{started, l}, nil
}

type limitedCluster struct {
	target.Cluster
	of *limited
}

func (c limitedCluster) Nodes() (nodes []target.Node) {
	for _, n := range c.Cluster.Nodes() {
		nodes = append(nodes, limitedNode{n.(target.AbleNode), c.of})
	}
	return nodes
}

type limitedNode struct {
	target.AbleNode
	of *limited
}

func (n limitedNode) Pause(context.Context) error {
	n.of.pauses.Add(1)
	return &target.Unavailable{Reason: "no freezer; get one"}
}

func (n limitedNode) FillDisk(context.Context) error {
	n.of.fills.Add(1)
	return &target.Unavailable{Reason: "no limit; set one"}
}

// runLimited runs one scenario for each of these tags on a limited machine.
func runLimited(t *testing.T, o Options, tags ...string) (*limited, *reports.Report) {
	t.Helper()
	feature := "Feature: Needs\n"
	for _, tag := range tags {
		feature += tag + "\nScenario: A node answers\nGiven 1 node that does not know any other\n" +
			`Then "PING" sent to node A gives simple "PONG"` + "\n"
	}
	machine := &limited{Target: embedded.New()}
	o.Targets, o.Features = []target.Target{machine}, catalogue.OwnFeature("needs.feature", feature, features.FS)
	report, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return machine, report
}

func TestWhatTheMachineCannotDoIsUnsupported(t *testing.T) {
	tags := []string{"", "@needs:pause", "@needs:pause", "@needs:full-disk"}
	machine, report := runLimited(t, Options{Require: true}, tags...)
	if machine.pauses.Load() != 1 || machine.fills.Load() != 1 {
		t.Errorf("%d attempts to pause and %d to fill a disk", machine.pauses.Load(), machine.fills.Load())
	}
	if lacks := report.Targets[0].Lacks; lacks["pause"] != "" || lacks["full-disk"] != "" {
		t.Errorf("the target gets the blame: %v", lacks)
	}
	var end strings.Builder
	reports.NewConsole(&end, reports.ConsoleOptions{}).End(report, "")
	for _, want := range []string{"2 cases on reference, for pause\n    no freezer; get one\n",
		"1 case on reference, for full-disk\n    no limit; set one\n", "exit 0"} {
		if !strings.Contains(end.String(), want) {
			t.Errorf("the summary lacks %q:\n%s", want, end.String())
		}
	}
	if _, report := runLimited(t, Options{RequireTools: true}, tags...); report.Counts()[reports.Fail] != 3 {
		t.Errorf("with RequireTools: %v", report.Counts())
	}
}

func TestOnlyNeededAbilitiesAreTried(t *testing.T) {
	machine, _ := runLimited(t, Options{}, "@needs:full-disk")
	if machine.specialStarts.Load() != 1 || machine.pauses.Load() != 0 {
		t.Errorf("%d special starts and %d attempts to pause", machine.specialStarts.Load(), machine.pauses.Load())
	}
}
