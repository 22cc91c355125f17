package storm

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strconv"
	"time"
)

// Result is the run of one history.
type Result struct {
	// Rule is the rule that the cluster has broken, and Text says how. Both are "" if it has broken none.
	Rule, Text string
	// Story has the cluster and what happened to it, line by line.
	Story  []string
	Events int
	// NodeTime is the virtual time, multiplied by the number of nodes.
	NodeTime           time.Duration
	Acknowledged, Lost int
	Reached            map[string]int
	// Digest is a hash of every byte that was sent, and of its time.
	Digest uint64
}

// cluster is the shape of a cluster and the options of its nodes.
type cluster struct {
	primaries, replicas int
	fsync               string // of the append-only file; "": the nodes save snapshots instead
	options             []string
}

func (c *cluster) arguments(port int) []string {
	files := []string{"--appendonly", "yes", "--appendfsync", c.fsync, "--save", ""}
	if c.fsync == "" {
		files = []string{"--save", "3600 1"}
	}
	return slices.Concat(files, c.options, []string{"--port", strconv.Itoa(port), "--cluster-enabled", "yes",
		"--cluster-node-timeout", fmt.Sprint(nodeTimeout.Milliseconds()), "--enable-debug-command", "yes"})
}

// history is a cluster and its events.
type history struct {
	cluster
	seed               uint64
	isFormedAmidFaults bool
	events             []event
}

type event struct {
	kind   kind
	chance uint64 // decides everything within its round
}

// draw returns the history of a seed. defects names deliberate errors for its nodes, or is "".
func draw(seed uint64, defects string) history {
	const events, optionOneIn, largeOneIn, largeEvents = 12, 4, 16, 2
	r := rand.New(rand.NewPCG(seed, 0))
	h := history{seed: seed, cluster: cluster{primaries: 3 + r.IntN(3), replicas: []int{0, 1, 1, 1, 2}[r.IntN(5)],
		fsync: []string{"", "everysec", "always"}[r.IntN(3)]}}
	count := events
	if r.IntN(largeOneIn) == 0 { // its traffic grows with the square of its nodes
		h.primaries, h.replicas, count = 6+r.IntN(7), 1, largeEvents
	}
	h.isFormedAmidFaults = r.IntN(2) == 0
	for _, option := range [][]string{
		{"--repl-backlog-size", "16384"}, {"--repl-diskless-sync", "no"}, {"--repl-diskless-load", "swapdb"},
		{"--cluster-require-full-coverage", "no"}, {"--aof-use-rdb-preamble", "no"},
		{"--auto-aof-rewrite-min-size", "4096"},
	} {
		if r.IntN(optionOneIn) == 0 {
			h.options = append(h.options, option...)
		}
	}
	if defects != "" {
		h.options = append(h.options, "--defect", defects)
	}
	on := r.Perm(len(kinds))[:2+r.IntN(4)] // a few kinds meet each other more often than many would
	for range count {
		h.events = append(h.events, event{kinds[on[r.IntN(len(on))]], r.Uint64()})
	}
	if count == largeEvents {
		h.events[0].kind = kindNamed("shards-fail")
	}
	return h
}

// Play plays the history of a seed. defects names deliberate errors for its nodes, or is "".
func Play(seed uint64, defects string) *Result { return draw(seed, defects).play() }

// Shrink removes events from a history that fails, for as long as it breaks the same rule, and returns the last run.
func Shrink(seed uint64, defects string) *Result { return draw(seed, defects).shrink() }

func (h history) shrink() *Result {
	failed := h.play()
	for i := failed.Events - 2; i >= 0; i-- {
		shorter := h
		shorter.events = slices.Delete(slices.Clone(h.events[:failed.Events]), i, i+1)
		if result := shorter.play(); result.Rule == failed.Rule {
			h, failed, i = shorter, result, min(i, result.Events-1)
		}
	}
	return failed
}

func (h history) play() (result *Result) {
	result = &Result{Reached: map[string]int{}}
	w := newWorld(h.cluster, h.seed, result)
	defer func() {
		switch problem := recover().(type) {
		case nil:
		case failure:
			result.Rule, result.Text = problem.rule, problem.text
		default:
			result.Rule, result.Text = "nothing panics", fmt.Sprintf("%v\n%s", problem, debug.Stack())
		}
		result.NodeTime, result.Digest = w.Now*time.Duration(len(w.machines)), w.digest.Sum64()
	}()
	w.note("%d primaries with %d replicas each: %q", h.primaries, h.replicas, h.arguments(firstPort))
	w.choice = rand.New(rand.NewPCG(h.seed, 4))
	w.form(h.isFormedAmidFaults)
	for _, e := range h.events {
		result.Events++
		*w.Chance, w.choice = *rand.New(rand.NewPCG(e.chance, 2)), rand.New(rand.NewPCG(e.chance, 3))
		w.note("-- %s", e.kind.name)
		w.beginRound()
		w.Pass(w.UpTo(nodeTimeout))
		w.background()
		e.kind.happen(w)
		w.audit()
	}
	return result
}
