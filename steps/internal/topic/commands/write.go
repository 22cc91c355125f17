package commands

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) everyWriteActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`every write command that nodes `+step.Node+` and `+step.Node+` know goes to node `+step.Node,
			t.sendEveryWrite),
	}
}

func (t *topic) everyWriteStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the fields of hashes expire on nodes `+step.Node+` and `+step.Node+` at the same times`,
			t.fieldExpiriesMatch),
	}
}

// sendEveryWrite sends the sequences whose commands both nodes know: once to keys without an expiry, and once to keys
// with one, since some commands keep it and others remove it. No request may fail.
func (t *topic) sendEveryWrite(first, second, to string) error {
	members, err := t.Nodes(first + ", " + second + ", " + to)
	if err != nil {
		return err
	}
	known, err := t.knownSequences(members[:2]...)
	if err != nil {
		return err
	}
	tag, err := t.TagOn(members[2])
	if err != nil {
		return err
	}
	for n, s := range known {
		for _, expiring := range []bool{false, true} {
			keys := fmt.Sprintf("{%s}%d:", tag, n)
			if expiring {
				keys += "expiring:"
			}
			for _, request := range s.requests {
				if err := t.expireAll(members[2], keys, expiring); err != nil {
					return err
				}
				if _, err := t.sendOfSequence(members[2], request, keys); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// expireAll gives the keys of a sequence an expiry if expiring is set and they have none.
func (t *topic) expireAll(m *cluster.Member, keys string, expiring bool) error {
	for i := 1; i <= 3 && expiring; i++ {
		if _, err := t.Client("first").Do(m, "EXPIRE", keys+strconv.Itoa(i), "5000", "NX"); err != nil {
			return err
		}
	}
	return nil
}

// fieldExpiriesMatch compares the expiry of all hash fields, if both nodes know HPEXPIRETIME.
func (t *topic) fieldExpiriesMatch(first, second string) error {
	members, err := t.Nodes(first + ", " + second)
	if err != nil {
		return err
	}
	for _, m := range members {
		if known, err := t.CommandsOf(m); err != nil || !known["hpexpiretime"] {
			return err
		}
	}
	held, err := t.KeysHeld(members[:1])
	if err != nil {
		return err
	}
	for _, key := range held[members[0]] {
		var times [2]string
		for i, m := range members {
			if times[i], err = t.fieldTimes(m, key); err != nil {
				return err
			}
		}
		found := fmt.Sprintf("key %q: %s", key, times[1])
		if err := t.Check(second, times[0] == times[1], found, times[0]); err != nil {
			return t.WrongDataOn(second, verdict.Found(key, err))
		}
	}
	return nil
}

// fieldTimes returns the expiry of a hash's fields as text, or "" for any other key.
func (t *topic) fieldTimes(m *cluster.Member, key string) (string, error) {
	reader := t.Reader(m)
	fields, err := reader.Pipeline([]string{key}, func(key string) []string { return []string{"HKEYS", key} })
	if err != nil || fields[0].Kind != wire.Array || len(fields[0].Items) == 0 {
		return "", err
	}
	names := parse.Texts(fields[0])
	slices.Sort(names)
	times, err := reader.Pipeline([]string{key}, func(key string) []string {
		return append([]string{"HPEXPIRETIME", key, "FIELDS", strconv.Itoa(len(names))}, names...)
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%q expire at %q", names, parse.Texts(times[0])), nil
}
