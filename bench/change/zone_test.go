package change

import (
	"slices"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/internal/needs"
)

func TestSizesFollowTheMachine(t *testing.T) {
	for _, c := range []struct {
		cores  int
		memory uint64
		asked  []int
		want   []int
	}{
		{2, 16 << 30, []int{6, 30, 0}, []int{6, 30, 42}},
		{64, 0, []int{0}, []int{300}},
		{64, 2 << 30, []int{0}, []int{15}},
		{1, 16 << 30, []int{6, 30, 0}, []int{6, 30}},
		{1, 16 << 30, []int{90}, []int{90}},
	} {
		o := DefaultOptions()
		o.ZoneShards = c.asked
		var got []int
		for _, z := range o.planZones(result.Environment{Cores: c.cores, MemoryBytes: c.memory}) {
			got = append(got, z.Shards)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestRoundsKeepToTheTime(t *testing.T) {
	o := Options{ZoneTrials: 3, ZoneFor: time.Minute}
	if !o.startsRound(0, time.Hour) || !o.startsRound(2, time.Minute) || o.startsRound(1, time.Hour) ||
		o.startsRound(3, 0) {
		t.Error("with a limit, the wrong rounds start")
	}
	o.ZoneFor = 0
	if !o.startsRound(2, time.Hour) {
		t.Error("without a limit, a round is left out")
	}
}

func TestValidateZone(t *testing.T) {
	for name, spoil := range map[string]func(*Options){
		"no third to lose":   func(o *Options) { o.ZoneShards = []int{2} },
		"too many shards":    func(o *Options) { o.ZoneShards = []int{maxShards + 1} },
		"negative trials":    func(o *Options) { o.ZoneTrials = -1 },
		"nothing to measure": func(o *Options) { o.ZoneOnly, o.ZoneTrials = true, 0 },
	} {
		o := DefaultOptions()
		spoil(&o)
		if o.Validate() == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

// One real cluster recovers, and one whose replicas never take over is kept as a trial that did not.
func TestMeasureZones(t *testing.T) {
	needs.Time(t)
	needs.Program(t, "redis-server")
	o := DefaultOptions()
	o.Targets = []string{"redis-server", "exec:redis-server {options} --cluster-replica-no-failover yes"}
	o.NodeTimeout, o.ZoneShards, o.ZoneTrials = time.Second, []int{3}, 1
	var all []result.Zone
	MeasureZones(t.Context(), o, func(string) {}, func(z result.Zone) { all = append(all, z) })
	if len(all) != 1 || len(all[0].Parties[0].Trials) != 1 || len(all[0].Parties[1].Trials) != 1 {
		t.Fatalf("%+v", all)
	}
	good, stuck := all[0].Parties[0].Trials[0], all[0].Parties[1].Trials[0]
	if !good.Recovered || good.Millis < o.NodeTimeout.Milliseconds() || good.Replaced != 1 || good.Elections < 1 ||
		result.HasProc() && good.CPUNanos <= 0 {
		t.Errorf("with a failover: %+v", good)
	}
	if stuck.Recovered || stuck.Millis < all[0].LimitMillis || stuck.Replaced != 0 || stuck.Elections != 0 {
		t.Errorf("without one: %+v", stuck)
	}
}
