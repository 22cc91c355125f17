package storm

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/slot"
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
	seed   uint64
	events []event
}

type event struct {
	kind   kind
	chance uint64 // decides everything within its round
}

// draw returns the history of a seed. defects names deliberate errors for its nodes, or is "".
func draw(seed uint64, defects string) history {
	const events, optionOneIn = 12, 4
	r := rand.New(rand.NewPCG(seed, 0))
	h := history{seed: seed, cluster: cluster{primaries: 3 + r.IntN(3), replicas: []int{0, 1, 1, 1, 2}[r.IntN(5)],
		fsync: []string{"", "everysec", "always"}[r.IntN(3)]}}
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
	for range events {
		h.events = append(h.events, event{kinds[on[r.IntN(len(on))]], r.Uint64()})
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
		result.NodeTime, result.Digest = w.now*time.Duration(len(w.machines)), w.digest.Sum64()
	}()
	w.note("%d primaries with %d replicas each: %q", h.primaries, h.replicas, h.arguments(firstPort))
	w.form()
	for _, e := range h.events {
		result.Events++
		*w.chance, w.choice = *rand.New(rand.NewPCG(e.chance, 2)), rand.New(rand.NewPCG(e.chance, 3))
		w.note("-- %s", e.kind.name)
		w.beginRound()
		w.pass(w.upTo(nodeTimeout))
		w.background()
		e.kind.happen(w)
		w.audit()
	}
	return result
}

// form makes a cluster of the machines, with a client for each primary.
func (w *world) form() {
	for i, m := range w.machines {
		m.start()
		m.id = w.insist(m, "CLUSTER", "MYID").text
		w.insist(m, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		if i < w.primaries {
			first, last := slot.Count*i/w.primaries, slot.Count*(i+1)/w.primaries-1
			w.insist(m, "CLUSTER", "ADDSLOTSRANGE", strconv.Itoa(first), strconv.Itoa(last))
			w.clients = append(w.clients, newClient(w, first, last))
		}
		for _, other := range w.machines[:i] {
			w.insist(m, "CLUSTER", "MEET", "127.0.0.1", strconv.Itoa(other.port))
		}
	}
	for i, m := range w.machines[w.primaries:] {
		w.insist(m, "CLUSTER", "REPLICATE", w.machines[i%w.primaries].id)
	}
	w.demand("the nodes agree", w.disagreement)
	w.demand("replicas have the keys of their primaries", w.lag)
}
