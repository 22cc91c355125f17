package world

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

// Dataset has the keys that the scenario has written, with the values it expects.
type Dataset struct {
	Values   map[string]string         // "" for missing keys
	Contents map[string]sample.Content // instead of values, for keys of all types
}

// Keys returns the keys, sorted.
func (d *Dataset) Keys() []string { return slices.Sorted(maps.Keys(d.Values)) }

// Fill makes count keys, each with its own value.
func (d *Dataset) Fill(count int, key func(i int) string) {
	d.Values = map[string]string{}
	for i := range count {
		d.Values[key(i)] = fmt.Sprintf("value %d", i)
	}
}

// ClusterClient returns a client that knows the slot map.
func (w *World) ClusterClient() (*workload.ClusterClient, error) {
	return w.ClusterClientAsking(w.Cluster.Running()[0])
}

// ClusterClientAsking returns a client with the slot map that one node gives in CLUSTER SLOTS.
func (w *World) ClusterClientAsking(m *cluster.Member) (*workload.ClusterClient, error) {
	c := workload.NewClusterClient(w.Ctx, m.Addr(), w.Tracer())
	if w.Cluster.Shared != nil { // the scenario's slots are mapped to others
		for i, primary := range w.Cluster.Members[:w.Cluster.Shape.Primaries] {
			slots := w.Cluster.Shape.Slots(i)
			c.Learn([]wire.SlotEntry{{From: slots.From, To: slots.To, Nodes: []wire.SlotNode{{ID: primary.ID}}}},
				func(wire.SlotNode) string { return primary.Addr() })
		}
		return c, nil
	}
	entries, err := w.ClusterSlots(m)
	if err != nil {
		return nil, err
	}
	c.Learn(entries, func(n wire.SlotNode) string {
		if named := w.Cluster.Member(w.Cluster.NameOf(n.ID)); named != nil {
			return named.Addr()
		}
		return n.Endpoint + ":" + strconv.Itoa(n.Port)
	})
	return c, nil
}

// Tracer returns a function that records the exchanges of a client that knows nodes by address. It may be called in the
// background, also while a node joins.
func (w *World) Tracer() func(addr string, e wire.Exchange) {
	var members []*cluster.Member
	if w.Cluster != nil {
		members = slices.Concat(w.Cluster.Members, w.Cluster.Newcomers)
	}
	return func(addr string, e wire.Exchange) {
		for _, m := range members {
			if m.Addr() == addr {
				addr = m.Name
			}
		}
		w.Trace.Add(addr, e)
	}
}

// Write writes the dataset to the cluster.
func (w *World) Write(d *Dataset) error {
	c, err := w.ClusterClient()
	if err != nil {
		return err
	}
	w.Writer = c
	keys := d.Keys()
	values, err := c.Pipeline(keys, func(key string) []string { return []string{"SET", key, d.Values[key]} })
	if err != nil {
		return w.ClientFailure(err)
	}
	for i, v := range values {
		if v.Kind != wire.Simple || v.Text != "OK" {
			return w.Check("", false, v.String()+" in answer to SET "+keys[i], `simple "OK"`)
		}
	}
	if c.Ask > 0 {
		return verdict.InvalidStep(
			"keys were written to the target of a migrating slot; write them before the migration")
	}
	return nil
}

// ClientFailure turns an error of a cluster client into a failure of the cluster.
func (w *World) ClientFailure(err error) error {
	if verdict.Of(err) == reports.Fail {
		return err
	}
	if w.Ctx.Err() != nil {
		return verdict.ErrInterrupted
	}
	return verdict.With(verdict.Unanswered(err), w.Check("", false, err.Error(), "an answer"))
}

// KeysHeld returns the keys that each node holds, sorted.
func (w *World) KeysHeld(members []*cluster.Member) (map[*cluster.Member][]string, error) {
	all := map[*cluster.Member][]string{}
	for _, m := range members {
		value, err := w.Client("first").Do(m, "KEYS", "*")
		if err != nil {
			return nil, err
		}
		keys, err := m.Items(value, "KEYS", "*")
		if err != nil {
			return nil, err
		}
		for _, item := range keys {
			all[m] = append(all[m], item.Text)
		}
		slices.Sort(all[m])
	}
	return all, nil
}

// CheckKeys compares two sorted lists of keys and names the first difference.
func (w *World) CheckKeys(m *cluster.Member, got, want []string) error {
	for i := range max(len(got), len(want)) {
		switch {
		case i >= len(want) || i < len(got) && got[i] < want[i]:
			return w.Check(m.Name, false, fmt.Sprintf("the key %q, among %d keys", got[i], len(got)),
				fmt.Sprintf("no key %q, and %d other keys", got[i], len(want)))
		case i >= len(got) || got[i] > want[i]:
			err := w.Check(m.Name, false, fmt.Sprintf("no key %q, and %d other keys", want[i], len(got)),
				fmt.Sprintf("the key %q, among %d keys", want[i], len(want)))
			return w.WrongDataOn(m.Name, verdict.Found(len(got), err))
		}
	}
	return w.Check(m.Name, true, "", "")
}

// KeyCount returns DBSIZE of a node, or the number of keys that it lists if its server does not count them.
func (w *World) KeyCount(m *cluster.Member) (int, error) {
	if w.Cluster.Has(cluster.KeyCounts) {
		return w.AskInt(m, "DBSIZE")
	}
	reply, err := m.Ask(w.Ctx, "KEYS", "*")
	if err != nil {
		return 0, err
	}
	keys, err := m.Items(reply, "KEYS", "*")
	return len(keys), err
}

// CheckKeyCount checks the key count of every node of a subject.
func (w *World) CheckKeyCount(subject string, count int) error {
	return w.Each(subject, func(m *cluster.Member) error {
		n, err := w.KeyCount(m)
		if err != nil {
			return err
		}
		err = w.CheckEqual(m.Name, fmt.Sprintf("%d keys", n), fmt.Sprintf("%d keys", count))
		if n < count {
			err = w.WrongDataOn(m.Name, err)
		}
		return verdict.Found(n, err)
	})
}

// ReadBack checks that a cluster client reads the value of each key of the dataset.
func (w *World) ReadBack() error {
	c, err := w.ClusterClient()
	if err != nil {
		return err
	}
	defer c.Close()
	keys := w.Data.Keys()
	values, err := c.Pipeline(keys, func(key string) []string { return []string{"GET", key} })
	if err != nil {
		return w.ClientFailure(err)
	}
	for i, v := range values {
		if err := w.CheckEqual("", v.String()+" from "+keys[i],
			fmt.Sprintf("bulk %q from %s", w.Data.Values[keys[i]], keys[i])); err != nil {
			if !v.IsError() {
				err = w.WrongData(err)
			}
			return verdict.Found(v, err)
		}
	}
	return w.Check("", len(keys) > 0, "no keys", "keys")
}

// nodeReader reads from one node, which may be a replica.
type nodeReader struct {
	w *World
	m *cluster.Member
}

// Reader returns a pipeliner for one node, which may be a replica.
func (w *World) Reader(m *cluster.Member) sample.Pipeliner { return nodeReader{w, m} }

func (n nodeReader) Pipeline(keys []string, command func(string) []string) ([]wire.Value, error) {
	commands := [][]string{{"READONLY"}}
	for _, key := range keys {
		commands = append(commands, command(key))
	}
	values, err := n.w.Client("read-only").Pipeline(n.m, commands...)
	if err != nil {
		return nil, err
	}
	return values[1:], nil
}

// CheckContents reports the first key whose value differs, or whose expiry differs by more than slack milliseconds.
func (w *World) CheckContents(m string, got, want map[string]sample.Content, slack int64) error {
	for _, key := range slices.Sorted(maps.Keys(want)) {
		g, x := got[key], want[key]
		same := g.HasValueOf(x) && max(g.Expires-x.Expires, x.Expires-g.Expires) <= slack
		var found, wanted string
		if !same { // formatting all values would take long
			found, wanted = g.Difference(x)
			found, wanted = fmt.Sprintf("key %q: %s", key, found), fmt.Sprintf("key %q: %s", key, wanted)
		}
		if err := w.Check(m, same, found, wanted); err != nil {
			if g.HasValueOf(x) { // a time to live is counted from when its command arrives
				return err
			}
			return w.WrongDataOn(m, err)
		}
	}
	return nil
}

// CountWrites fills in w.writes, and describes each key that has lost its last acknowledged write.
func (w *World) CountWrites() (lost []string) {
	w.Writes = &reports.Writes{}
	for _, c := range w.Traffic.Clients {
		w.Writes.Acknowledged += c.Writes
	}
	reader, err := w.ClusterClientAsking(w.Cluster.Running()[0])
	if err == nil {
		defer reader.Close()
	}
	for i, key := range w.Traffic.Keys {
		acked := w.Traffic.Acked[i].Load()
		if acked == 0 {
			continue
		}
		w.Writes.Keys++
		if err != nil {
			w.Writes.Unread++
			continue
		}
		value, readErr := reader.Do(key, "GET", key)
		if readErr != nil || value.IsError() {
			reader.Forget()
			w.Writes.Unread++
			continue
		}
		if got, _ := strconv.ParseInt(value.Text, 10, 64); got < acked {
			w.Writes.Lost++
			lost = append(lost, fmt.Sprintf("%s holds %s after %d had been acknowledged", key, value, acked))
		}
	}
	return lost
}
