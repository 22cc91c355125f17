package engine

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
)

// databaseKeys is the content of a snapshot: "database key" with the string, or the length of a list.
type databaseKeys struct {
	unread
	database int
	values   map[string]string
}

func (d *databaseKeys) Database(number int) error {
	d.database = number
	return nil
}

func (d *databaseKeys) Key(key []byte, v keyspace.Value) error {
	name, value := fmt.Sprintf("%d %s", d.database, key), string(v.Str)
	if v.Object != nil {
		value = strconv.Itoa(v.Object.Len())
	}
	if _, twice := d.values[name]; twice {
		return fmt.Errorf("%s comes twice", name)
	}
	d.values[name] = value
	return nil
}

// TestSnapshotOfDatabases changes all databases during a snapshot, which contains their state at its start.
func TestSnapshotOfDatabases(t *testing.T) {
	const databases, keys, elements = 3, 200, 2000
	b := newStandalone(t)
	c := b.client()
	want := map[string]string{}
	for n := range databases {
		b.do(c, "SELECT", strconv.Itoa(n))
		for i := range keys {
			b.do(c, "SET", fmt.Sprintf("key:%d", i), "old")
			want[fmt.Sprintf("%d key:%d", n, i)] = "old"
		}
		for range elements {
			b.do(c, "RPUSH", "list", strings.Repeat("long ", 20))
		}
		want[fmt.Sprintf("%d list", n)] = strconv.Itoa(elements)
	}
	w := rdb.NewWriter(rdb.WriterOptions{})
	s := b.newSnapshot(w)
	var file []byte
	for turn := 0; !s.Continue(func() bool { return w.Len() > 500 }); turn++ {
		file = append(file, w.Take()...)
		b.do(c, "SELECT", strconv.Itoa(turn%databases))
		switch {
		case turn == 300:
			b.do(c, "SWAPDB", "0", "2")
		case turn == 600:
			b.do(c, "FLUSHDB")
		default:
			b.do(c, "SET", fmt.Sprintf("key:%d", turn%keys), "new")
			b.do(c, "SET", fmt.Sprintf("new:%d", turn), "new")
			b.do(c, "LPOP", "list")
			b.do(c, "DEL", fmt.Sprintf("key:%d", (turn*7)%keys))
		}
	}
	if left := s.Left(); left != 0 {
		t.Errorf("%d keys are left", left)
	}
	got := databaseKeys{values: map[string]string{}}
	if err := rdb.Read(append(file, w.Finish()...), &got); err != nil {
		t.Fatal(err)
	}
	for name, value := range want {
		if got.values[name] != value {
			t.Errorf("%s is %q, want %q", name, got.values[name], value)
		}
	}
	if len(got.values) != len(want) {
		t.Errorf("%d keys, want %d", len(got.values), len(want))
	}
}
