package replication

import (
	"fmt"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func (t *topic) replicaSyncActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`every replica is in sync`, t.awaitReplicasInSync).OnAnyShape(),
	}
}

func (t *topic) replicaSyncStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every replica is in sync with its primary`, t.replicasAreInSync),
		step.Define(`each replica holds as many keys as its primary`, t.replicasHoldAsMany).Sends("DBSIZE"),
		step.Define(`a read-only client of each replica reads every key of its primary`, t.replicasHoldTheSame).
			Sends("KEYS *"),
		step.Define(`each replica holds the same data as its primary`, t.replicasHoldTheSameData),
	}
}

func (t *topic) awaitReplicasInSync() error {
	return t.Within(world.SyncTimeouts, t.replicasAreInSync)
}

// replicasAreInSync compares the offset of every replica with its primary's, or the keys if there are no offsets.
func (t *topic) replicasAreInSync() error { return t.EachReplica(t.isInSync) }

func (t *topic) isInSync(replica, primary *cluster.Member) error {
	ahead, err := primary.Info(t.Ctx, "INFO", "replication")
	if err != nil {
		return t.NoAnswer(primary, err)
	}
	behind, err := replica.Info(t.Ctx, "INFO", "replication")
	if err != nil {
		return t.NoAnswer(replica, err)
	}
	hasOffsets := ahead["master_repl_offset"] != "" && behind["slave_repl_offset"] != ""
	if !hasOffsets && behind["role"] != "master" && behind["master_link_status"] != "down" {
		held, err := t.KeysHeld([]*cluster.Member{primary, replica})
		if err != nil {
			return err
		}
		return t.CheckKeys(replica, held[replica], held[primary])
	}
	if t.Cluster.Shared != nil && behind["master_link_status"] == "up" &&
		parse.Number(behind["slave_repl_offset"]) > parse.Number(ahead["master_repl_offset"]) {
		ahead["master_repl_offset"] = behind["slave_repl_offset"] // others have written since
	}
	got := "link " + behind["master_link_status"] + ", offset " + behind["slave_repl_offset"]
	if behind["role"] == "master" {
		got = "it is a primary"
	}
	return t.CheckEqual(replica.Name, got, "link up, offset "+ahead["master_repl_offset"])
}

func (t *topic) replicasHoldAsMany() error {
	return t.EachReplica(func(replica, primary *cluster.Member) error {
		want, err := t.KeyCount(primary)
		if err != nil {
			return err
		}
		got, err := t.KeyCount(replica)
		if err != nil {
			return err
		}
		return verdict.Found(got, t.CheckEqual(replica.Name, fmt.Sprintf("%d keys", got), fmt.Sprintf("%d keys", want)))
	})
}

func (t *topic) replicasHoldTheSame() error {
	return t.EachReplica(func(replica, primary *cluster.Member) error {
		held, err := t.KeysHeld([]*cluster.Member{primary})
		if err != nil {
			return err
		}
		commands := [][]string{{"READONLY"}}
		for _, key := range held[primary] {
			commands = append(commands, []string{"GET", key})
		}
		values, err := t.Client("read-only").Pipeline(replica, commands...)
		for i := 1; i < len(values) && err == nil; i++ {
			key := commands[i][1]
			err = t.CheckEqual(replica.Name, values[i].String()+" from "+key,
				fmt.Sprintf("bulk %q from %s", t.Data.Values[key], key))
		}
		return err
	})
}

// replicasHoldTheSameData compares each replica with its current primary, key by key.
func (t *topic) replicasHoldTheSameData() error {
	keys := 0
	err := t.EachView("every running node", func(v *cluster.View) error {
		line, _ := v.Line(v.Of.Name)
		primary := t.Cluster.Member(t.Cluster.NameOf(line.PrimaryID))
		if primary == nil || primary.Down {
			return nil
		}
		n, err := t.holdTheSame(v.Of, primary)
		keys += n
		return err
	})
	if err != nil {
		return err
	}
	return t.Check("", keys > 0, "no keys on any replica", "keys")
}

// holdTheSame compares a replica with its primary and returns the number of keys.
func (t *topic) holdTheSame(replica, primary *cluster.Member) (int, error) {
	if err := t.isInSync(replica, primary); err != nil {
		return 0, err
	}
	held, err := t.KeysHeld([]*cluster.Member{primary, replica})
	if err != nil {
		return 0, err
	}
	keys := held[primary]
	if err := t.CheckKeys(replica, held[replica], keys); err != nil {
		return 0, err
	}
	want, err := sample.ReadContents(t.Reader(primary), keys)
	if err != nil {
		return 0, err
	}
	got, err := sample.ReadContents(t.Reader(replica), keys)
	if err != nil {
		return 0, err
	}
	return len(keys), t.CheckContents(replica.Name, got, want, 0)
}
