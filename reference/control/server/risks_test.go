//go:build unix

package server

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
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
	for _, slot := range tags {
		from.Must("CLUSTER DELSLOTS %d", slot) // from 8.4 on, Redis counts no keys in them now
	}
	if risks := x.risks(assign, x.look()); !strings.HasPrefix(risks, "stray-keys: "+from.Addr()+" has 420 keys") {
		t.Errorf("the risks of assigning slots that their owner has given up are %q", risks)
	}
}

// TestRisksThatNodesHide has nodes that refuse CONFIG, have a module, or are full caches.
func TestRisksThatNodesHide(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	from, spare := x.servers[source], oracle.Start(t, "--cluster-enabled", "yes", "--maxmemory", "1kb")
	from.Must("CONFIG SET maxmemory 1kb")
	addReplica := journal.Spec{Kind: journal.AddNode, Address: spare.Addr(), ReplicaOf: x.idOf(source)}
	if risks := x.risks(addReplica, x.look()); risks != "" {
		t.Errorf("a replica with the maxmemory of its full primary has the risks %q", risks)
	}

	from.Must("CONFIG SET maxmemory 0 min-replicas-to-write 1")
	from.Must("ACL SETUSER default -config|get")
	remove := journal.Spec{Kind: journal.Remove, Node: x.idOf(replicaOf + source)}
	x.until("the removal is a risk", func() bool { return strings.HasPrefix(x.risks(remove, x.look()), "writes: ") })

	x.after = func(step *work.Step) {
		if last := len(step.Commands) - 1; last >= 0 && step.Commands[last][0] == "MODULE" {
			step.Replies[0].Text = "config_file:redis.conf\r\n"
			step.Replies[last].List = []string{"[name search ver 1 path /modules/search.so args []]"}
		}
	}
	for temporary, want := range map[bool]bool{false: true, true: false} {
		configure := journal.Spec{Kind: journal.Rolling, Config: map[string]string{"hz": "9"}, Temporary: temporary}
		if risks := x.risks(configure, x.look()); strings.HasPrefix(risks, "modules: ") != want {
			t.Errorf("with a module, and temporary %v, the risks are %q", temporary, risks)
		}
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
		{"8.10.0", "8.8.0", false}, {"8.10.0", "8.10.1", true}, {"8.12.0", "8.10.1", false},
		{"8.14.0", "8.12.0", false}, {"valkey 9.2.0", "valkey 9.1.0", false},
	} {
		seen := x.look()
		seen.Node(x.idOf(source)).Stats.Version, seen.Node(x.idOf(target)).Stats.Version = c.from, c.to
		risks := x.risks(x.move(), seen)
		if (risks == "") != c.readable || !c.readable && !strings.Contains(risks, "read the RDB format") {
			t.Errorf("from %s to %s the risks are %q", c.from, c.to, risks)
		}
	}
}

func TestNewerVersionsAreARiskForTheReference(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	replicate := journal.Spec{Kind: journal.Replicate, Node: x.idOf(target), ReplicaOf: x.idOf(source)}
	for version, want := range map[string]bool{
		"7.0.15": false, "8.8.0": false, "valkey 8.1.7": false, "valkey 9.1.0": false,
		"8.10.0": true, "8.12.0": true, "255.255.255": true, "valkey 9.2.0": true,
	} {
		seen := x.look()
		from, to := &seen.Node(x.idOf(source)).Stats, &seen.Node(x.idOf(target)).Stats
		from.Version, to.Version, to.Reference = version, "7.2.0", true
		for _, spec := range []journal.Spec{x.move(), replicate} {
			if risks := x.risks(spec, seen); strings.Contains(risks, "read the RDB format") != want {
				t.Errorf("%s from %s has the risks %q", spec.Kind, version, risks)
			}
		}
	}
}

// risks returns the risks of an operation as lines.
func (x *trial) risks(spec journal.Spec, seen *topology.Cluster) (text string) {
	var found work.Findings
	x.follow(work.Examine(spec, seen, &found))
	if found.Err != nil {
		x.t.Fatal(found.Err)
	}
	for _, risk := range found.Risks {
		text += risk.Kind + ": " + risk.Detail + "\n"
	}
	return text
}

// TestAppendOnlyIsAwaited has a node that cannot begin its append-only file while it writes a snapshot.
func TestAppendOnlyIsAwaited(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	slow, hasWaited := x.servers[source], false
	slow.Must("CONFIG SET rdb-key-save-delay 1000000")
	slow.Must("BGSAVE")
	slow.Must("CONFIG SET rdb-key-save-delay 0")
	x.after = func(*work.Step) {
		if !hasWaited && x.operation().LastError == slow.Addr()+" is writing its append-only file" {
			hasWaited = true
			slow.Must("FLUSHALL") // which ends the snapshot
		}
	}
	x.id = x.record(journal.Entry{Accept: &journal.Accept{
		Spec: journal.Spec{Kind: journal.Rolling, Config: map[string]string{"appendonly": "yes"}}}}).ID
	if op := x.ask(journal.Running); op.State != journal.Completed || !hasWaited {
		t.Errorf("the operation is %s; it has waited: %v", op.State, hasWaited)
	}
	for _, s := range x.servers {
		if info := s.Must("INFO persistence"); !strings.Contains(info, "progress:0\r\naof_rewrite_scheduled:0") {
			t.Errorf("%s has not written its file:\n%s", s.Addr(), info)
		}
	}
}
