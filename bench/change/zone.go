package change

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
)

// The plan for losing a zone: the sizes of the clusters, and the order of the trials.

const (
	// zones is the number of zones, over which the primaries are spread evenly.
	zones = 3
	// maxShards makes a cluster of 1000 nodes, the most that Redis is meant for.
	maxShards = 500
	// recoveryLimit is how long to wait, in node timeouts: enough for the failure and three lost elections.
	recoveryLimit = 15
)

func (o Options) validateZone() error {
	if o.ZoneTrials < 0 || o.ZoneOnly && (o.ZoneTrials == 0 || len(o.ZoneShards) == 0) {
		return fmt.Errorf("%d trials of losing a zone at %d sizes: choose at least 1", o.ZoneTrials, len(o.ZoneShards))
	}
	for _, shards := range o.ZoneShards {
		if shards != 0 && (shards < zones || shards > maxShards) {
			return fmt.Errorf("losing a zone of %d shards: choose %d to %d, or 0 for as many as the machine holds",
				shards, zones, maxShards)
		}
	}
	return nil
}

func (o Options) estimateZone() (total time.Duration) {
	const forming, formingShard = 4 * time.Second, 150 * time.Millisecond
	for _, z := range o.planZones(result.NewEnvironment()) {
		total += forming + time.Duration(z.Shards)*formingShard + recoveryLimit/3*o.NodeTimeout
	}
	return time.Duration(o.ZoneTrials) * total
}

// planZones returns a zone without trials for each size. The machine's own size is left out if another is as large.
func (o Options) planZones(e result.Environment) (plan []result.Zone) {
	if o.ZoneTrials == 0 {
		return nil
	}
	for _, asked := range o.ZoneShards {
		shards := cmp.Or(asked, shardsHeld(e.Cores, e.MemoryBytes, o.NodeTimeout))
		if asked == 0 && shards <= slices.Max(o.ZoneShards) {
			continue
		}
		plan = append(plan, result.Zone{
			Shards: shards, Lost: shards / zones, Largest: asked == 0, NodeTimeoutMillis: o.NodeTimeout.Milliseconds(),
			LimitMillis: recoveryLimit * o.NodeTimeout.Milliseconds(),
		})
	}
	return plan
}

// shardsHeld is the largest cluster that takes at most half of the cores while it is idle, and half of the memory, if
// that is known. Each node pings each other one twice per node timeout.
func shardsHeld(cores int, memoryBytes uint64, nodeTimeout time.Duration) int {
	const (
		timerCost = 5 * time.Millisecond  // of a node, per second
		pingCost  = 80 * time.Microsecond // with its pong, on both nodes
		nodeBytes = 32 << 20
	)
	fits := func(shards int) bool {
		nodes := float64(2 * shards)
		busy := nodes*timerCost.Seconds() + nodes*nodes*pingCost.Seconds()/(nodeTimeout/2).Seconds()
		return busy <= float64(cores)/2 && (memoryBytes == 0 || nodes*nodeBytes <= float64(memoryBytes)/2)
	}
	shards := zones
	for shards+zones <= maxShards && fits(shards+zones) {
		shards += zones
	}
	return shards
}

// MeasureZones lets clusters of each size lose a zone, and passes each size to done. In each round every target has one
// trial, in random order. If ctx ends, it passes on the trials so far.
func MeasureZones(ctx context.Context, o Options, starting func(name string), done func(result.Zone)) {
	dice, begun := rand.New(rand.NewPCG(o.Seed, 0)), time.Now()
	for _, z := range o.planZones(result.NewEnvironment()) {
		if ctx.Err() != nil {
			return
		}
		for _, spec := range o.Targets {
			z.Parties = append(z.Parties, result.ZoneParty{Name: spec})
		}
		var longest time.Duration
		for round := 0; ctx.Err() == nil && o.startsRound(round, time.Since(begun)+longest); round++ {
			roundBegun := time.Now()
			starting(fmt.Sprintf("%s: round %d of %d", z.Title(), round+1, o.ZoneTrials))
			// Pings have a period, so the moment of the kill matters.
			pause := time.Duration(dice.Int64N(int64(o.NodeTimeout / 2)))
			for _, i := range dice.Perm(len(o.Targets)) {
				addTrial(ctx, &z, &z.Parties[i], o.Targets[i], pause)
			}
			longest = max(longest, time.Since(roundBegun))
		}
		done(z)
	}
}

// startsRound reports whether to start a round that is expected to end so long after the first one began.
func (o Options) startsRound(round int, end time.Duration) bool {
	return round < o.ZoneTrials && (round == 0 || o.ZoneFor <= 0 || end <= o.ZoneFor)
}

func addTrial(ctx context.Context, z *result.Zone, p *result.ZoneParty, spec string, pause time.Duration) {
	if slices.Contains(p.Troubles, errNoFailover.Error()) {
		return
	}
	name, trial, err := loseZone(ctx, z, spec, pause)
	p.Name = cmp.Or(name, p.Name)
	switch {
	case ctx.Err() != nil: // the result says that it was interrupted
	case errors.Is(err, errNoFailover):
		p.Troubles = append(p.Troubles, errNoFailover.Error())
	case err != nil:
		p.Troubles = append(p.Troubles, err.Error())
	default:
		p.Trials = append(p.Trials, trial)
	}
}
