package commands

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// Steps that check that WATCH, client tracking, keyspace events and the dirty counter see every write command.

// everyKeyChange is the common prefix of the patterns in this file.
const everyKeyChange = `every write command on node ` + step.Node + ` that changes a key `

func (t *topic) keyChangeStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(everyKeyChange+`stops the transactions that watch it, except:`, except(t.everyChangeAborts)),
		step.Define(everyKeyChange+`invalidates it for clients that cache it, except:`,
			except(t.everyChangeInvalidates)),
		step.Define(everyKeyChange+`causes an event, except:`, except(t.everyChangeNotifies)),
		step.Define(everyKeyChange+`counts as a change since the last save`, t.everyChangeCounts),

		step.Define(everyKeyChange+`stops the transactions that watch it`,
			released(t.everyChangeAborts, streamMetadata...)).Deprecated(),
		step.Define(everyKeyChange+`invalidates it for clients that cache it`,
			released(t.everyChangeInvalidates, streamMetadata...)).Deprecated(),
		step.Define(everyKeyChange+`causes an event`, released(t.everyChangeNotifies, "FLUSH...", "XACK...",
			"XCLAIM ... JUSTID", "XNACK ...", "XCFGSET ...", "XADD ... IDMP ...", "V...")).Deprecated(),
	}
}

// streamMetadata has the exemptions of two deprecated steps.
var streamMetadata = []string{"XSETID ...", "XCFGSET ...", "XADD ... IDMP ...", "XGROUP CREATE $1 ...",
	"XGROUP SETID ...", "XGROUP ...CONSUMER ...", "XGROUP DESTROY ...", "XREADGROUP ...", "XACK...", "XNACK ...",
	"X...CLAIM ..."}

func (t *topic) everyChangeAborts(name string, exempt exemptions) error {
	return t.everyChangeIsNoticed(name, "the transaction stops", watchObserver{t}, exempt)
}

func (t *topic) everyChangeInvalidates(name string, exempt exemptions) error {
	return t.everyChangeIsNoticed(name, "an invalidation", &trackingObserver{pushListener{t: t}}, exempt)
}

func (t *topic) everyChangeNotifies(name string, exempt exemptions) error {
	return t.everyChangeIsNoticed(name, "an event", &eventObserver{pushListener{t: t}}, exempt)
}

func (t *topic) everyChangeCounts(name string) error {
	return t.everyChangeIsNoticed(name, "a higher rdb_changes_since_last_save", &dirtyObserver{t: t}, nil)
}

// changeObserver detects changes of keys by one mechanism.
type changeObserver interface {
	// watch starts before a request, and noticed returns the keys that have changed since.
	watch(m *cluster.Member, keys []string) error
	noticed(m *cluster.Member, keys []string) (map[string]bool, error)
}

// everyChangeIsNoticed checks that the observer notices every key that writes.txt changes.
func (t *topic) everyChangeIsNoticed(name, want string, by changeObserver, exempt exemptions) error {
	return t.eachSequence(name, func(m *cluster.Member, prefix string, requests []string) error {
		for _, request := range requests {
			keys := []string{prefix + "1", prefix + "2", prefix + "3"}
			changed, noticed, err := t.observeWrite(m, request, prefix, keys, by)
			if err != nil {
				return err
			}
			for i, key := range keys {
				if err := t.Check(name, !changed[i] || noticed[key] || exempt.cover(request),
					fmt.Sprintf("nothing, though %s changes $%d", request, i+1), want); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// observeWrite sends a request, and returns which keys it changed and which the observer noticed.
func (t *topic) observeWrite(
	m *cluster.Member, request, prefix string, keys []string, by changeObserver,
) (changed []bool,
	noticed map[string]bool, err error) {
	before, err := t.dumpKeys(m, keys)
	if err == nil {
		err = by.watch(m, keys)
	}
	if err == nil {
		_, err = t.sendOfSequence(m, request, prefix)
	}
	if err != nil {
		return nil, nil, err
	}
	if noticed, err = by.noticed(m, keys); err != nil {
		return nil, nil, err
	}
	after, err := t.dumpKeys(m, keys)
	for i := range after {
		changed = append(changed, before[i] != after[i])
	}
	return changed, noticed, err
}

// dumpKeys returns the value and the expiry of each key as text.
func (t *topic) dumpKeys(m *cluster.Member, keys []string) ([]string, error) {
	var requests [][]string
	for _, key := range keys {
		requests = append(requests, []string{"DUMP", key}, []string{"PEXPIRETIME", key})
	}
	replies, err := t.Client("states").Pipeline(m, requests...)
	if err != nil {
		return nil, err
	}
	states := make([]string, len(keys))
	for i := range keys {
		states[i] = replies[2*i].Text + " " + replies[2*i+1].Text
	}
	return states, nil
}

// watchObserver watches each key with WATCH, on a client of its own.
type watchObserver struct{ t *topic }

func (x watchObserver) watch(m *cluster.Member, keys []string) error {
	for i, key := range keys {
		if _, err := x.t.Client("watcher "+strconv.Itoa(i)).Do(m, "WATCH", key); err != nil {
			return err
		}
	}
	return nil
}

func (x watchObserver) noticed(m *cluster.Member, keys []string) (map[string]bool, error) {
	stopped := map[string]bool{}
	transaction := [][]string{{"MULTI"}, {"PING"}, {"EXEC"}}
	for i, key := range keys {
		replies, err := x.t.Client("watcher "+strconv.Itoa(i)).Pipeline(m, transaction...)
		if err != nil {
			return nil, err
		}
		stopped[key] = replies[2].Null
	}
	return stopped, nil
}

// trackingObserver reads keys with CLIENT TRACKING ON.
type trackingObserver struct{ pushListener }

func (x *trackingObserver) watch(m *cluster.Member, keys []string) error {
	if err := x.start(m, []string{"CLIENT", "TRACKING", "ON"}); err != nil {
		return err
	}
	_, err := x.t.Client("listener").Do(m, append([]string{"EXISTS"}, keys...)...)
	return err
}

func (x *trackingObserver) noticed(m *cluster.Member, keys []string) (map[string]bool, error) {
	pushes, err := x.pushes(m)
	invalid := map[string]bool{}
	for _, push := range pushes {
		for _, key := range keys { // without keys, the message is about all of them
			invalid[key] = invalid[key] || push.Items[1].Null || slices.Contains(parse.Texts(push), key)
		}
	}
	return invalid, err
}

// eventObserver receives keyspace notifications.
type eventObserver struct{ pushListener }

const keyspacePrefix = "__keyspace@0__:"

func (x *eventObserver) watch(m *cluster.Member, _ []string) error {
	return x.start(m, []string{"PSUBSCRIBE", keyspacePrefix + "*"})
}

func (x *eventObserver) noticed(m *cluster.Member, _ []string) (map[string]bool, error) {
	pushes, err := x.pushes(m)
	named := map[string]bool{}
	for _, push := range pushes {
		named[strings.TrimPrefix(push.Items[2].Text, keyspacePrefix)] = true
	}
	return named, err
}

// dirtyObserver reads rdb_changes_since_last_save, which counts the changes of all keys together.
type dirtyObserver struct {
	t      *topic
	before int
}

func (x *dirtyObserver) count(m *cluster.Member) (int, error) {
	fields, err := m.Info(x.t.Ctx, "INFO", "persistence")
	return parse.Number(fields["rdb_changes_since_last_save"]), x.t.NoAnswer(m, err)
}

func (x *dirtyObserver) watch(m *cluster.Member, _ []string) (err error) {
	x.before, err = x.count(m)
	return err
}

func (x *dirtyObserver) noticed(m *cluster.Member, keys []string) (map[string]bool, error) {
	now, err := x.count(m)
	more := map[string]bool{}
	for _, key := range keys {
		more[key] = now > x.before
	}
	return more, err
}
