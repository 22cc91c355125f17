package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/storm"
)

// Simulation says which histories `clusterspec storm --simulate` runs.
type Simulation struct {
	First, Last int    // seeds; Last may be 0: there is no last one
	Defects     string // deliberate errors of all nodes, separated by commas
	Parallel    int
	For         time.Duration // after which no further history starts; 0: unlimited
	StopAtFirst bool          // finding
	// Out gets the result, Progress a line now and then, and Each one for every history.
	Out, Progress, Each io.Writer
}

// simulation is a Simulation that runs.
type simulation struct {
	Simulation
	began, shown time.Time

	mutex     sync.Mutex
	next      int
	histories int
	total     storm.Result
	hours     float64          // of all nodes, in virtual time
	failed    map[string][]int // seeds by the rule that they break
}

// Run runs the histories and prints the result. It returns a text for each rule that was broken, by the first seed that
// breaks it, and whether any history has reached an interesting state.
func (o Simulation) Run(ctx context.Context) (findings map[int]string, reached bool) {
	s := &simulation{Simulation: o, began: time.Now(), shown: time.Now(), next: o.First, failed: map[string][]int{},
		total: storm.Result{Reached: map[string]int{}}}
	var running sync.WaitGroup
	for range o.Parallel {
		running.Go(func() {
			for seed, more := s.take(); more && ctx.Err() == nil; seed, more = s.take() {
				s.add(seed, storm.Play(uint64(seed), o.Defects))
			}
		})
	}
	running.Wait()
	fmt.Fprintf(o.Out, "\n%s\n%d acknowledged writes were audited; %d were lost where the protocol allows it\n\n",
		s.counts(), s.total.Acknowledged, s.total.Lost)
	for _, state := range storm.States() {
		fmt.Fprintf(o.Out, "  %-42s in %d rounds\n", state, s.total.Reached[state])
	}
	findings = map[int]string{}
	for _, rule := range slices.Sorted(maps.Keys(s.failed)) {
		seed := slices.Min(s.failed[rule])
		findings[seed] = s.describe(seed, len(s.failed[rule]))
		fmt.Fprint(o.Out, "\n", findings[seed])
	}
	return findings, len(s.total.Reached) > 0
}

func (s *simulation) take() (seed int, more bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.next++
	return s.next - 1, (s.Last == 0 || s.next-1 <= s.Last) && (s.For == 0 || time.Since(s.began) < s.For) &&
		(!s.StopAtFirst || len(s.failed) == 0)
}

func (s *simulation) add(seed int, r *storm.Result) {
	const interval = 15 * time.Second
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.histories++
	s.hours += r.NodeTime.Hours()
	s.total.Acknowledged += r.Acknowledged
	s.total.Lost += r.Lost
	for state, rounds := range r.Reached {
		s.total.Reached[state] += rounds
	}
	if r.Rule == "" {
		fmt.Fprintf(s.Each, "%7d  P traffic %016x\n", seed, r.Digest)
	} else {
		s.failed[r.Rule] = append(s.failed[r.Rule], seed)
		fmt.Fprintf(s.Progress, "%7d  F traffic %016x, against the rule that %s\n", seed, r.Digest, r.Rule)
	}
	if time.Since(s.shown) >= interval {
		s.shown = time.Now()
		fmt.Fprintln(s.Progress, s.counts())
	}
}

func (s *simulation) counts() string {
	took := time.Since(s.began)
	return fmt.Sprintf("histories: %d, with %.1f node-hours, in %v (%.0f node-hours an hour)", s.histories, s.hours,
		took.Round(100*time.Millisecond), s.hours/took.Hours())
}

// describe shrinks the history of a seed, and tells its story.
func (s *simulation) describe(seed, histories int) string {
	r := storm.Shrink(uint64(seed), s.Defects)
	command := fmt.Sprint("clusterspec storm --simulate --seeds ", seed)
	if s.Defects != "" {
		command += " --target reference:defect=" + s.Defects
	}
	return fmt.Sprintf("seed %d breaks the rule that %s\n  reason    %s\n  seen in   %d of the histories\n"+
		"  repeat    %s\n  shrunk to\n%s\n", seed, r.Rule, r.Text, histories, command, strings.Join(r.Story, "\n"))
}
