package figures

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// loadConnections is the number of clients unless a load has its own.
const loadConnections = 50

// closedLoop is a load on servers that take turns, in the slices of package duet.
type closedLoop struct {
	// start starts and prepares the server of a target, and returns a function that stops it.
	start func(ctx context.Context, spec string) (*rig.Server, func() error, error)
	// open connects to a server. The seed, and so the requests, are the same for all.
	open func(ctx context.Context, s *rig.Server, seed uint64) (*ring, error)
}

// loadMetrics are the figures of a closed loop.
var loadMetrics = []duet.Metric{duet.Throughput, duet.CPU}

func loadFigures(id, title string) []result.Figure {
	return []result.Figure{
		{ID: id, Title: title + ", requests per second", Unit: "requests/s", MoreIsBetter: true},
		{ID: id + "-cpu", Title: title + ", processor time of the server", Unit: "ns"},
	}
}

// measureLoad starts a server for each target and loads them in turn. The first one is two parties.
func (g group) measureLoad(ctx context.Context, o Options) (_ []result.Figure, err error) {
	var names []string
	var parties []duet.Party
	for _, spec := range o.Targets {
		server, stop, err := g.load.start(ctx, spec)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, stop()) }()
		again := 1
		if len(parties) == 0 {
			again = 2
		}
		for range again {
			ring, err := g.load.open(server.Within(ctx), server, o.Seed)
			if err != nil {
				return nil, fmt.Errorf("loading %s: %w", server.Name, err)
			}
			defer ring.close()
			names = append(names, server.Name)
			parties = append(parties, duet.Party{Loader: ring, CPU: server.CPU()})
		}
	}
	for i, name := range partyNames(names) {
		parties[i].Name = name
	}
	rounds := max(stats.MinPairs, duet.RoundsIn(o.duration(), len(parties)))
	played := duet.Play(ctx, duet.Plan{Rounds: rounds, Seed: o.Seed}, parties)
	if len(played[0].Rounds[duet.Throughput]) == 0 {
		return nil, nil // ended before there was a result
	}
	figures := slices.Clone(g.figures)
	for i := range figures {
		figures[i].Parties = nil
		for _, p := range played {
			if p.Total.Failed() > 0 {
				err = errors.Join(err, fmt.Errorf("%s failed %d of %d requests: %v", p.Name, p.Total.Failed(),
					p.Total.Sent, p.Total.Errors))
			}
			figures[i].Parties = append(figures[i].Parties, measured(p, loadMetrics[i]))
		}
		figures[i].Conclude(len(figures[i].Parties[0].Trials) >= stats.MinPairs, o.Seed)
	}
	return figures, err
}

// measured returns the values of a metric in each round. 0 means that it could not be measured.
func measured(p duet.Series, m duet.Metric) result.Measured {
	found := result.Measured{Name: p.Name}
	for _, v := range p.Rounds[m] {
		if v == 0 {
			v = unmeasurable
		}
		found.Add(v)
	}
	return found
}

// partyNames makes names for the parties. The second one is the base again.
func partyNames(names []string) []string {
	distinct, seen := slices.Clone(names), make(map[string]int)
	for i, name := range names {
		if i == 1 {
			distinct[i] += result.TwinSuffix
		} else if seen[name]++; seen[name] > 1 {
			distinct[i] += fmt.Sprintf(" #%d", seen[name])
		}
	}
	return distinct
}
