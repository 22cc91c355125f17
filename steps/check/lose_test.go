package check

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// TestLose predicts losses in a cluster of three primaries, of which the last has no replica.
func TestLose(t *testing.T) {
	a, b, c := strings.Repeat("a", 40), strings.Repeat("b", 40), strings.Repeat("c", 40)
	view, err := wire.ParseNodes(a + " 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460\n" +
		b + " 10.0.0.2:6379@16379 master - 0 0 2 connected 5461-10922\n" +
		c + " 10.0.0.3:6379@16379 master - 0 0 3 connected 10923-16383\n" +
		strings.Repeat("d", 40) + " 10.0.0.2:6380@16380 slave " + a + " 0 0 1 connected\n" +
		strings.Repeat("e", 40) + " 10.0.0.3:6380@16380 slave " + b + " 0 0 2 connected\n")
	if err != nil {
		t.Fatal(err)
	}
	facts := &Facts{Nodes: []Node{{Addr: "10.0.0.1:6379", ID: a, View: view}}}
	options := Options{Zones: map[string]string{"10.0.0.1": "x", "10.0.0.2": "x"}}
	after := func(d time.Duration) Simulate {
		return func([][]bool, time.Duration) ([]time.Duration, error) {
			return []time.Duration{d, d, d}, nil
		}
	}
	for _, test := range []struct {
		of       string
		simulate Simulate
		left     int
		shards   []Gap
	}{
		{"host:10.0.0.1", after(5 * time.Second), 2,
			[]Gap{{Primary: "10.0.0.1:6379", Slots: 5461, By: "10.0.0.2:6380", Millis: 5000}}},
		{"host:10.0.0.1", nil, 2, []Gap{{Primary: "10.0.0.1:6379", Slots: 5461, By: "10.0.0.2:6380"}}},
		{"host:10.0.0.1", after(-1), 2,
			[]Gap{{Primary: "10.0.0.1:6379", Slots: 5461, Why: "no replica took over in the simulation"}}},
		{"node:10.0.0.3:6379", after(time.Second), 2,
			[]Gap{{Primary: "10.0.0.3:6379", Slots: 5461, Why: "it has no replica"}}},
		{"node:10.0.0.3:6380", after(time.Second), 3, []Gap{}},
		{"zone:x", after(time.Second), 1, []Gap{
			{Primary: "10.0.0.1:6379", Slots: 5461, Why: "its replicas are lost too"},
			{Primary: "10.0.0.2:6379", Slots: 5462, Why: "1 of 3 primaries are left, but a failover needs 2"},
		}},
	} {
		l, err := Lose(facts, options, test.of, test.simulate)
		if err != nil || l.Left != test.left || !reflect.DeepEqual(l.Shards, test.shards) {
			t.Errorf("%s: %+v, %v", test.of, l, err)
		}
	}
	for of, want := range map[string]string{
		"rack:5":        "--lose rack:5: expected host:ADDRESS, zone:NAME or node:HOST:PORT",
		"host:10.0.0.9": "--lose host:10.0.0.9: no node matches; found 10.0.0.1, 10.0.0.2 and 10.0.0.3",
	} {
		if _, err := Lose(facts, options, of, nil); err == nil || err.Error() != want {
			t.Errorf("%s: %v", of, err)
		}
	}
}

func TestNotesOfALossAreInEveryFormat(t *testing.T) {
	r := &Report{Loss: &Loss{notes: []string{"refuses writes"}}}
	var all strings.Builder
	err := errors.Join(r.WriteText(&all, false), r.WriteJSON(&all), r.WriteHTML(&all))
	if err != nil || strings.Count(all.String(), "refuses writes") != 3 {
		t.Errorf("%v\n%s", err, &all)
	}
}
