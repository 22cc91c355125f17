package steps

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) everyWriteActions() []sentence {
	return []sentence{
		{`every write command that nodes ` + one + ` and ` + one + ` know goes to node ` + one, w.sendEveryWrite},
	}
}

func (w *World) everyWriteStatements() []sentence {
	return []sentence{
		{`the fields of hashes expire on nodes ` + one + ` and ` + one + ` at the same times`, w.fieldExpiriesMatch},
	}
}

// sendEveryWrite sends the sequences whose commands both nodes know: once to keys without an expiry, and once to keys
// with one, since some commands keep it and others remove it. No request may fail.
func (w *World) sendEveryWrite(first, second, to string) error {
	members, err := w.nodes(first + ", " + second + ", " + to)
	if err != nil {
		return err
	}
	known, err := w.knownSequences(members[:2]...)
	if err != nil {
		return err
	}
	tag, err := w.tagOn(members[2])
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
				if err := w.expireAll(members[2], keys, expiring); err != nil {
					return err
				}
				if _, err := w.sendOfSequence(members[2], request, keys); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// expireAll gives the keys of a sequence an expiry if expiring is set and they have none.
func (w *World) expireAll(m *member, keys string, expiring bool) error {
	for i := 1; i <= 3 && expiring; i++ {
		if _, err := w.client("first").do(m, "EXPIRE", keys+itoa(i), "5000", "NX"); err != nil {
			return err
		}
	}
	return nil
}

// fieldExpiriesMatch compares the expiry of all hash fields, if both nodes know HPEXPIRETIME.
func (w *World) fieldExpiriesMatch(first, second string) error {
	members, err := w.nodes(first + ", " + second)
	if err != nil {
		return err
	}
	for _, m := range members {
		if known, err := w.commandsOf(m); err != nil || !known["hpexpiretime"] {
			return err
		}
	}
	held, err := w.keysHeld(members[:1])
	if err != nil {
		return err
	}
	for _, key := range held[members[0]] {
		var times [2]string
		for i, m := range members {
			if times[i], err = w.fieldTimes(m, key); err != nil {
				return err
			}
		}
		found := fmt.Sprintf("key %q: %s", key, times[1])
		if err := w.check(second, times[0] == times[1], found, times[0]); err != nil {
			return err
		}
	}
	return nil
}

// fieldTimes returns the expiry of a hash's fields as text, or "" for any other key.
func (w *World) fieldTimes(m *member, key string) (string, error) {
	reader := nodeReader{w, m}
	fields, err := reader.pipeline([]string{key}, func(key string) []string { return []string{"HKEYS", key} })
	if err != nil || fields[0].Kind != wire.Array || len(fields[0].Items) == 0 {
		return "", err
	}
	names := textsOf(fields[0])
	slices.Sort(names)
	times, err := reader.pipeline([]string{key}, func(key string) []string {
		return append([]string{"HPEXPIRETIME", key, "FIELDS", itoa(len(names))}, names...)
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%q expire at %q", names, textsOf(times[0])), nil
}

// textsOf returns the elements of an array and of its nested arrays.
func textsOf(v wireValue) (all []string) {
	for _, item := range v.Items {
		if item.Kind == wire.Array {
			all = append(all, textsOf(item)...)
		} else {
			all = append(all, item.Text)
		}
	}
	return all
}
