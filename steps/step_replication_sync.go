package steps

import (
	"fmt"
	"strings"
)

func (w *World) replicaSyncActions() []sentence {
	return []sentence{
		{`every replica is in sync`, w.awaitReplicasInSync},
	}
}

func (w *World) replicaSyncStatements() []sentence {
	return []sentence{
		{`every replica is in sync with its primary`, w.replicasAreInSync},
		{`each replica holds as many keys as its primary`, w.replicasHoldAsMany},
		{`a read-only client of each replica reads every key of its primary`, w.replicasHoldTheSame},
		{`each replica holds the same data as its primary`, w.replicasHoldTheSameData},
	}
}

// syncTimeouts is how many node timeouts replicas may take to catch up while nobody writes.
const syncTimeouts = 10

func (w *World) awaitReplicasInSync() error {
	return w.within(syncTimeouts, w.replicasAreInSync)
}

// replicasAreInSync compares the offset of every replica with its primary's.
func (w *World) replicasAreInSync() error { return w.eachReplica(w.isInSync) }

func (w *World) isInSync(replica, primary *member) error {
	ahead, err := primary.info(w.ctx, "INFO", "replication")
	if err != nil {
		return w.noAnswer(primary, err)
	}
	behind, err := replica.info(w.ctx, "INFO", "replication")
	if err != nil {
		return w.noAnswer(replica, err)
	}
	if w.cluster.shared != nil && behind["master_link_status"] == "up" &&
		number(behind["slave_repl_offset"]) > number(ahead["master_repl_offset"]) {
		ahead["master_repl_offset"] = behind["slave_repl_offset"] // others have written since
	}
	got := "link " + behind["master_link_status"] + ", offset " + behind["slave_repl_offset"]
	if behind["role"] == "master" {
		got = "it is a primary"
	}
	return w.checkEqual(replica.name, got, "link up, offset "+ahead["master_repl_offset"])
}

// eachReplica calls do for each replica and its primary: for nodes that were formed as replicas, and those that have
// become replicas since.
func (w *World) eachReplica(do func(replica, primary *member) error) error {
	found := false
	for _, m := range w.cluster.members {
		name := w.cluster.shape.PrimaryOf(m.name)
		if !m.down {
			v, err := w.view(m)
			if err != nil {
				return err
			}
			if now, is := strings.CutPrefix(v.role(m.name), "replica of "); is {
				name = now
			}
		}
		if primary := w.cluster.member(name); primary != nil {
			found = true
			if err := do(m, primary); err != nil {
				return err
			}
		}
	}
	return w.check("", found, "no node is a replica", "a replica")
}

func (w *World) replicasHoldAsMany() error {
	return w.eachReplica(func(replica, primary *member) error {
		want, err := w.askInt(primary, "DBSIZE")
		if err != nil {
			return err
		}
		got, err := w.askInt(replica, "DBSIZE")
		if err != nil {
			return err
		}
		return w.checkEqual(replica.name, fmt.Sprintf("%d keys", got), fmt.Sprintf("%d keys", want))
	})
}

func (w *World) replicasHoldTheSame() error {
	return w.eachReplica(func(replica, primary *member) error {
		held, err := w.keysHeld([]*member{primary})
		if err != nil {
			return err
		}
		commands := [][]string{{"READONLY"}}
		for _, key := range held[primary] {
			commands = append(commands, []string{"GET", key})
		}
		values, err := w.client("read-only").pipeline(replica, commands...)
		for i := 1; i < len(values) && err == nil; i++ {
			key := commands[i][1]
			err = w.checkEqual(replica.name, values[i].String()+" from "+key,
				fmt.Sprintf("bulk %q from %s", w.data.values[key], key))
		}
		return err
	})
}

// replicasHoldTheSameData compares each replica with its current primary, key by key.
func (w *World) replicasHoldTheSameData() error {
	keys := 0
	err := w.eachView("every running node", func(v *view) error {
		line, _ := v.line(v.of.name)
		primary := w.cluster.member(w.cluster.nameOf(line.PrimaryID))
		if primary == nil || primary.down {
			return nil
		}
		n, err := w.holdTheSame(v.of, primary)
		keys += n
		return err
	})
	if err != nil {
		return err
	}
	return w.check("", keys > 0, "no keys on any replica", "keys")
}

// holdTheSame compares a replica with its primary and returns the number of keys.
func (w *World) holdTheSame(replica, primary *member) (int, error) {
	if err := w.isInSync(replica, primary); err != nil {
		return 0, err
	}
	held, err := w.keysHeld([]*member{primary, replica})
	if err != nil {
		return 0, err
	}
	keys := held[primary]
	if err := w.checkKeys(replica, held[replica], keys); err != nil {
		return 0, err
	}
	want, err := w.contents(nodeReader{w, primary}, keys)
	if err != nil {
		return 0, err
	}
	got, err := w.contents(nodeReader{w, replica}, keys)
	if err != nil {
		return 0, err
	}
	return len(keys), w.checkContents(replica.name, got, want, 0)
}
