package steps

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Steps that check what other clients notice of every write command.

// change begins the statements about commands that change a key.
const change = `every write command on node ` + one + ` that changes a key `

func (w *World) keyChangeStatements() []sentence {
	return []sentence{
		{change + `stops the transactions that watch it`, func(name string) error {
			return w.everyChangeIsNoticed(name, "the transaction stops", watchers{w}, ofGroups)
		}},
		{change + `invalidates it for clients that cache it`, func(name string) error {
			return w.everyChangeIsNoticed(name, "an invalidation", &caches{listener{w: w}}, ofGroups)
		}},
		{change + `causes an event`, func(name string) error {
			return w.everyChangeIsNoticed(name, "an event", &events{listener{w: w}}, withoutEvent)
		}},
		{change + `counts as a change since the last save`, func(name string) error {
			return w.everyChangeIsNoticed(name, "a higher rdb_changes_since_last_save", &saves{w: w}, noRequest)
		}},
	}
}

// witness notices changes of keys.
type witness interface {
	// watch starts before a request, and noticed returns the keys that have changed since.
	watch(m *member, keys []string) error
	noticed(m *member, keys []string) (map[string]bool, error)
}

// Requests that change a key, although no client notices it.
var (
	// ofGroups matches changes of a stream that leave its entries alone, such as those of its consumer groups.
	ofGroups = regexp.MustCompile(
		`^(XSETID|XREADGROUP|XACK|XCLAIM|XAUTOCLAIM|XNACK|XCFGSET|XADD \S+ IDMP|` +
			`XGROUP (CREATE \S+ \S+ \S+$|SETID|CREATECONSUMER|DELCONSUMER|DESTROY))`)
	withoutEvent = regexp.MustCompile(`^(FLUSH|XACK|XCLAIM .*JUSTID|XNACK|XCFGSET|XADD \S+ IDMP|VADD|VREM|VSETATTR)`)
	noRequest    = regexp.MustCompile(`^$`)
)

// everyChangeIsNoticed sends the requests of data_writes.txt, and compares the keys that they change with those that the
// witness notices. silent matches the requests that nobody notices.
func (w *World) everyChangeIsNoticed(name, want string, by witness, silent *regexp.Regexp) error {
	return w.eachSequence(name, func(m *member, prefix string, requests []string) error {
		for _, request := range requests {
			keys := []string{prefix + "1", prefix + "2", prefix + "3"}
			changed, noticed, err := w.changes(m, request, prefix, keys, by)
			if err != nil {
				return err
			}
			for i, key := range keys {
				if err := w.check(name, !changed[i] || noticed[key] || silent.MatchString(request),
					fmt.Sprintf("nothing, though %s changes $%d", request, i+1), want); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// changes sends a request, and returns which keys it has changed and which the witness has noticed.
func (w *World) changes(m *member, request, prefix string, keys []string, by witness) (changed []bool,
	noticed map[string]bool, err error) {
	before, err := w.states(m, keys)
	if err == nil {
		err = by.watch(m, keys)
	}
	if err == nil {
		_, err = w.sendOfSequence(m, request, prefix)
	}
	if err != nil {
		return nil, nil, err
	}
	if noticed, err = by.noticed(m, keys); err != nil {
		return nil, nil, err
	}
	after, err := w.states(m, keys)
	for i := range after {
		changed = append(changed, before[i] != after[i])
	}
	return changed, noticed, err
}

// states returns the value and the expiry of each key as text.
func (w *World) states(m *member, keys []string) ([]string, error) {
	var requests [][]string
	for _, key := range keys {
		requests = append(requests, []string{"DUMP", key}, []string{"PEXPIRETIME", key})
	}
	replies, err := w.client("states").pipeline(m, requests...)
	if err != nil {
		return nil, err
	}
	states := make([]string, len(keys))
	for i := range keys {
		states[i] = replies[2*i].Text + " " + replies[2*i+1].Text
	}
	return states, nil
}

// watchers has a client for each key that watches it.
type watchers struct{ w *World }

func (x watchers) watch(m *member, keys []string) error {
	for i, key := range keys {
		if _, err := x.w.client("watcher "+itoa(i)).do(m, "WATCH", key); err != nil {
			return err
		}
	}
	return nil
}

func (x watchers) noticed(m *member, keys []string) (map[string]bool, error) {
	stopped := map[string]bool{}
	transaction := [][]string{{"MULTI"}, {"PING"}, {"EXEC"}}
	for i, key := range keys {
		replies, err := x.w.client("watcher "+itoa(i)).pipeline(m, transaction...)
		if err != nil {
			return nil, err
		}
		stopped[key] = replies[2].Null
	}
	return stopped, nil
}

// caches reads keys with CLIENT TRACKING ON.
type caches struct{ listener }

func (x *caches) watch(m *member, keys []string) error {
	if err := x.start(m, []string{"CLIENT", "TRACKING", "ON"}); err != nil {
		return err
	}
	_, err := x.w.client("listener").do(m, append([]string{"EXISTS"}, keys...)...)
	return err
}

func (x *caches) noticed(m *member, keys []string) (map[string]bool, error) {
	pushes, err := x.pushes(m)
	invalid := map[string]bool{}
	for _, push := range pushes {
		for _, key := range keys { // without keys, the message is about all of them
			invalid[key] = invalid[key] || push.Items[1].Null || slices.Contains(textsOf(push), key)
		}
	}
	return invalid, err
}

// events receives keyspace notifications.
type events struct{ listener }

const keyspace = "__keyspace@0__:"

func (x *events) watch(m *member, _ []string) error {
	return x.start(m, []string{"PSUBSCRIBE", keyspace + "*"})
}

func (x *events) noticed(m *member, _ []string) (map[string]bool, error) {
	pushes, err := x.pushes(m)
	named := map[string]bool{}
	for _, push := range pushes {
		named[strings.TrimPrefix(push.Items[2].Text, keyspace)] = true
	}
	return named, err
}

// saves reads the number of changes since the last save, which is not counted by key.
type saves struct {
	w      *World
	before int
}

func (x *saves) count(m *member) (int, error) {
	fields, err := m.info(x.w.ctx, "INFO", "persistence")
	return number(fields["rdb_changes_since_last_save"]), x.w.silence(m, err)
}

func (x *saves) watch(m *member, _ []string) (err error) {
	x.before, err = x.count(m)
	return err
}

func (x *saves) noticed(m *member, keys []string) (map[string]bool, error) {
	now, err := x.count(m)
	more := map[string]bool{}
	for _, key := range keys {
		more[key] = now > x.before
	}
	return more, err
}
