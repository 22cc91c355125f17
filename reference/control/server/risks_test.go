//go:build unix

package server

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/control/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

// TestRisks causes the risks that no scenario has. Each operation has none before, and none once the cause is undone.
func TestRisks(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	spare := oracle.Start(t, "--cluster-enabled", "yes")
	from, to, replica := x.servers[source], x.servers[target], x.servers[replicaOf+source]
	sourceID, targetID, replicaID := x.idOf(source), x.idOf(target), x.idOf(replicaOf+source)
	failover := journal.Spec{Kind: journal.Failover, Node: replicaID}
	addReplica := journal.Spec{Kind: journal.AddNode, Address: spare.Addr(), ReplicaOf: sourceID}
	for _, c := range []struct {
		spec        journal.Spec
		on          *oracle.Server
		cause, undo string
		risk        string
	}{
		{journal.Spec{Kind: journal.Remove, Node: replicaID}, from, "CONFIG SET min-replicas-to-write 1",
			"CONFIG SET min-replicas-to-write 0", "writes"},
		{journal.Spec{Kind: journal.Rolling}, from, "CONFIG SET min-replicas-to-write 1",
			"CONFIG SET min-replicas-to-write 0", "writes"},
		{journal.Spec{Kind: journal.Rolling}, to, "ACL SETUSER default -shutdown", "ACL SETUSER default +shutdown",
			"permission"},
		{journal.Spec{Kind: journal.Rolling, Config: map[string]string{"maxmemory": "20mb"}}, to,
			"SETRANGE {c}large 30000000 x", "DEL {c}large", "memory"},
		{failover, from, "ACL SETUSER shop on >one", "ACL DELUSER shop", "users"},
		{failover, replica, "ACL SETUSER default -cluster|failover", "ACL SETUSER default +cluster", "permission"},
		{journal.Spec{Kind: journal.Rolling}, from, "CLUSTER SETSLOT 5 MIGRATING " + targetID,
			"CLUSTER SETSLOT 5 STABLE", "open-slots"},
		{addReplica, spare, "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0", "memory"},
	} {
		hasNone := func() bool { return x.risks(c.spec, x.look()) == "" }
		x.until("there is no risk before "+c.cause, hasNone)
		c.on.Must("%s", c.cause)
		if risks := x.risks(c.spec, x.look()); !strings.HasPrefix(risks, c.risk+": ") {
			t.Errorf("after %s, the risks of %s are %q", c.cause, c.spec.Kind, risks)
		}
		c.on.Must("%s", c.undo)
		x.until("there is no risk after "+c.undo, hasNone)
	}

	from.Must("ACL SETUSER shop on >one")
	to.Must("ACL SETUSER shop on >two")
	if risks := x.risks(x.move(), x.look()); !strings.Contains(risks, "another password") {
		t.Errorf("with two passwords the risks are %q", risks)
	}
	assign := journal.Spec{Kind: journal.Assign, Moves: x.move().Moves}
	if risks := x.risks(assign, x.look()); !strings.HasPrefix(risks, "stray-keys: "+from.Addr()) {
		t.Errorf("the risks of assigning slots with keys are %q", risks)
	}
}

// TestRollingChangeThatDoesNotLast sets an option on nodes without a configuration file.
func TestRollingChangeThatDoesNotLast(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	x.id = x.record(journal.Entry{Accept: &journal.Accept{
		Spec: journal.Spec{Kind: journal.Rolling, Config: map[string]string{"timeout": "600"}}}}).ID
	op := x.ask(journal.Running)
	if op.State != journal.Completed || len(op.Warnings) != servers ||
		!strings.Contains(op.Warnings[0], "next restart") {
		t.Errorf("the operation is %s, and warns %q", op.State, op.Warnings)
	}
}

func TestVersionsThatCannotReadEachOther(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	for _, c := range []struct {
		from, to string
		readable bool
	}{
		{"6.2.14", "7.0.15", true}, {"7.2.6", "7.0.15", false}, {"8.4.0", "7.4.1", true}, {"8.8.0", "8.6.1", false},
		{"7.2.6", "valkey 9.1.0", true}, {"7.4.1", "valkey 9.1.0", false}, {"7.4.1", "valkey 8.1.7", false},
		{"valkey 8.1.7", "7.2.6", true}, {"valkey 9.0.4", "valkey 8.1.7", false}, {"valkey 9.1.0", "8.8.0", false},
	} {
		seen := x.look()
		seen.Node(x.idOf(source)).Stats.Version, seen.Node(x.idOf(target)).Stats.Version = c.from, c.to
		risks := x.risks(x.move(), seen)
		if (risks == "") != c.readable || !c.readable && !strings.HasPrefix(risks, "version") {
			t.Errorf("from %s to %s the risks are %q", c.from, c.to, risks)
		}
	}
}

// risks returns the risks of an operation as lines.
func (x *trial) risks(spec journal.Spec, seen *topology.Cluster) (text string) {
	var found work.Findings
	if x.follow(work.Examine(spec, seen, &found)); found.Err != nil {
		x.t.Fatal(found.Err)
	}
	for _, risk := range found.Risks {
		text += risk.Kind + ": " + risk.Detail + "\n"
	}
	return text
}
