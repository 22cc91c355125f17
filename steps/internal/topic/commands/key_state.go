package commands

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// keyState holds the replies of the read commands for one key.
type keyState struct {
	text  string
	times []int64 // when the key expires, and then each field of a hash
	// a stream has pending entries that were deleted; the XCLAIM in an append-only file cannot recreate these
	dangling bool
}

// functionsKey is the entry for the function libraries among the key states. No scenario has a key of this name.
const functionsKey = " functions"

// keyStates reads all keys of a node, and its functions.
func (t *topic) keyStates(m *cluster.Member) (map[string]keyState, error) {
	names, err := t.CommandsOf(m)
	if err != nil {
		return nil, err
	}
	held, err := t.KeysHeld([]*cluster.Member{m})
	if err != nil {
		return nil, err
	}
	all, err := t.readKeyStates(m, held[m], names["hpexpiretime"])
	if err != nil {
		return nil, err
	}
	libraries, err := t.Ask(m, "FUNCTION", "LIST", "WITHCODE")
	var texts []string
	for _, library := range libraries.Items {
		texts = append(texts, sortItems(library, 0).String())
	}
	slices.Sort(texts)
	all[functionsKey] = keyState{text: strings.Join(texts, ", ")}
	return all, err
}

// typeReads lists the requests that read a whole value of each type.
var typeReads = map[string][][]string{
	"string": {{"GET"}, {"STRLEN"}},
	"list":   {{"LRANGE", "0", "-1"}, {"LLEN"}, {"LINDEX", "-1"}},
	"set":    {{"SMEMBERS"}, {"SCARD"}},
	"hash":   {{"HGETALL"}, {"HLEN"}},
	"zset":   {{"ZRANGE", "0", "-1", "WITHSCORES"}, {"ZCARD"}, {"ZREVRANGE", "0", "-1"}},
	"stream": {{"XINFO STREAM", "FULL", "COUNT", "0"}, {"XLEN"}},
}

// readsOf returns the requests for a key.
func readsOf(typeName, key string) (all [][]string) {
	for _, read := range typeReads[typeName] {
		all = append(all, slices.Concat(strings.Fields(read[0]), []string{key}, read[1:]))
	}
	if all == nil && sample.TypeNamed(typeName) != nil {
		all = [][]string{sample.TypeNamed(typeName).Read(key)}
	}
	return all
}

// elementReads returns the requests that look up each element by name.
func elementReads(typeName, key string, first wire.Value, fieldsExpire bool) [][]string {
	var elements []string
	for i, item := range first.Items {
		if typeName == "set" || i%2 == 0 {
			elements = append(elements, item.Text)
		}
	}
	if len(elements) == 0 {
		return nil
	}
	slices.Sort(elements)
	switch typeName {
	case "set":
		return [][]string{append([]string{"SMISMEMBER", key}, elements...)}
	case "zset":
		return [][]string{append([]string{"ZMSCORE", key}, elements...)}
	case "hash":
		all := [][]string{append([]string{"HMGET", key}, elements...)}
		if fieldsExpire {
			all = append(all, append([]string{"HPEXPIRETIME", key, "FIELDS", strconv.Itoa(len(elements))}, elements...))
		}
		return all
	}
	return nil
}

// readKeyStates reads the keys in three pipelines: types, values, and elements by their names.
func (t *topic) readKeyStates(m *cluster.Member, keys []string, fieldsExpire bool) (map[string]keyState, error) {
	c := t.Client("key states")
	requests := [][]string{{"READONLY"}}
	for _, key := range keys {
		requests = append(requests, []string{"TYPE", key}, []string{"PEXPIRETIME", key})
	}
	heads, err := c.Pipeline(m, requests...)
	if err != nil {
		return nil, err
	}
	heads = heads[1:]
	requests = [][]string{{"READONLY"}}
	for i, key := range keys {
		requests = append(requests, readsOf(heads[2*i].Text, key)...)
	}
	values, err := c.Pipeline(m, requests...)
	if err != nil {
		return nil, err
	}
	all, byName := map[string]keyState{}, [][]string{{"READONLY"}}
	values = values[1:]
	for i, key := range keys {
		typeName := heads[2*i].Text
		at, _ := heads[2*i+1].Int()
		n := len(readsOf(typeName, key))
		text := typeName
		for _, value := range values[:n] {
			text += " " + normalizedValue(typeName, value).String()
		}
		if n > 0 {
			byName = append(byName, elementReads(typeName, key, values[0], fieldsExpire)...)
		}
		all[key], values = keyState{text, []int64{at}, typeName == "stream" && isDangling(values[0])}, values[n:]
	}
	found, err := c.Pipeline(m, byName...)
	if err != nil {
		return nil, err
	}
	for i, value := range found {
		if i == 0 {
			continue
		}
		p := all[byName[i][1]]
		if byName[i][0] == "HPEXPIRETIME" {
			for _, item := range value.Items {
				at, _ := item.Int()
				p.times = append(p.times, at)
			}
		} else {
			p.text += " " + value.String()
		}
		all[byName[i][1]] = p
	}
	return all, nil
}

// isDangling reports whether a stream has pending entries that were deleted, by the reply to XINFO STREAM FULL.
func isDangling(stream wire.Value) bool {
	entries, _ := stream.Get("entries")
	groups, _ := stream.Get("groups")
	exists := map[string]bool{}
	for _, entry := range entries.Items {
		exists[entry.Items[0].Text] = true
	}
	for _, group := range groups.Items {
		pending, _ := group.Get("pending")
		if slices.ContainsFunc(pending.Items, func(p wire.Value) bool { return !exists[p.Items[0].Text] }) {
			return true
		}
	}
	return false
}

// normalizedValue removes the order and the fields in which two nodes with the same data may differ.
func normalizedValue(typeName string, v wire.Value) wire.Value {
	switch typeName {
	case "set":
		return sortItems(v, 1)
	case "hash":
		return sortItems(v, 2)
	case "stream":
		return withoutLocalFields(v)
	}
	return v
}

// sortItems sorts groups of items by their text. With 0 it sorts the items of a map and of all values in it.
func sortItems(v wire.Value, group int) wire.Value {
	if v.Kind != wire.Array || len(v.Items) == 0 {
		return v
	}
	if group == 0 {
		var items []wire.Value
		for _, item := range v.Items {
			items = append(items, sortItems(item, 0))
		}
		slices.SortFunc(items, func(a, b wire.Value) int { return strings.Compare(a.String(), b.String()) })
		v.Items = items
		return v
	}
	groups := slices.Collect(slices.Chunk(v.Items, group))
	slices.SortFunc(groups, func(a, b []wire.Value) int { return strings.Compare(a[0].Text, b[0].Text) })
	v.Items = slices.Concat(groups...)
	return v
}

// nodeLocalFields lists the fields of XINFO STREAM that may differ between nodes with the same data.
var nodeLocalFields = []string{"radix-tree-keys", "radix-tree-nodes", "seen-time", "active-time",
	"iids-added", "iids-duplicates"}

func withoutLocalFields(v wire.Value) wire.Value {
	var items []wire.Value
	for i := 0; i < len(v.Items); i++ {
		if v.Items[i].Kind == wire.Bulk && slices.Contains(nodeLocalFields, v.Items[i].Text) {
			i++
			continue
		}
		items = append(items, withoutLocalFields(v.Items[i]))
	}
	v.Items = items
	return v
}

func (t *topic) checkKeyStates(name string, got, want map[string]keyState, slack int64) error {
	for _, key := range slices.Sorted(maps.Keys(want)) {
		g, x := got[key], want[key]
		found, wanted := show.FromDifference(g.text, x.text), show.FromDifference(x.text, g.text)
		if err := t.Check(name, g.text == x.text, show.Text(fmt.Sprintf("key %q: %s", key, found)),
			show.Text(fmt.Sprintf("key %q: %s", key, wanted))); err != nil {
			return t.WrongDataOn(name, err)
		}
		same := slices.EqualFunc(g.times, x.times, func(a, b int64) bool { return max(a-b, b-a) <= slack })
		if err := t.Check(name, same, fmt.Sprintf("key %q expires at %d", key, g.times),
			fmt.Sprintf("key %q expires at %d", key, x.times)); err != nil {
			return t.WrongDataOn(name, verdict.Found(key, err))
		}
	}
	return t.CheckEqual(name, fmt.Sprintf("%d keys", len(got)), fmt.Sprintf("%d keys", len(want)))
}
