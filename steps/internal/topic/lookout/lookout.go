package lookout

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/invariant"
	"github.com/clusterspec/clusterspec/steps/internal/monitor"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func (t *topic) lookoutActions() []step.Sentence {
	return []step.Sentence{step.Define(`a lookout watches every node`, t.start)}
}

// errNoLookout is the error of a step that comes before the lookout.
var errNoLookout = verdict.InvalidStep(`no lookout watches; begin with "a lookout watches every node"`)

const (
	// looksPerTimeout is how many nodes are checked in a node timeout.
	looksPerTimeout = 12
	// A contradiction counts if it lasts for the node timeout divided by this.
	lastingPart = 4
)

// lookout implements world.Lookout. Only the frames come from other goroutines than that of the steps.
type lookout struct {
	*world.World
	turn     int
	looked   time.Time
	doubted  *cluster.Member // the node that contradicted itself at the last look, or nil
	doubt    string          // how
	since    time.Time       // when it began to
	failures map[[2]string]*failure
	ended    map[string]time.Time // when each node was last killed, stopped or paused
	settled  map[string]state     // of each node, at the last review

	mutex   sync.Mutex
	history *monitor.History // nil unless Redis's frames pass a proxy
}

func (t *topic) start() error {
	switch {
	case t.Cluster == nil:
		return verdict.InvalidStep("there is no cluster; create one with a Given step")
	case t.lookout != nil:
		return verdict.InvalidStep("a lookout watches already")
	}
	l := &lookout{World: t.World, failures: map[[2]string]*failure{}, ended: map[string]time.Time{}}
	if c := t.Cluster; c.Faults != nil && c.Has(cluster.RedisBus) && c.Has(cluster.Elections) {
		names := map[string]string{}
		for _, m := range c.Members {
			names[m.ID] = m.Name
		}
		l.history = monitor.New(names, c.Shape.Primaries, t.NodeTimeout)
		for _, m := range t.Primaries() {
			l.history.HasSlots(m.Name, time.Now())
		}
		t.OnClose(c.Faults.Watch(func(s bus.Seen) { l.withHistory(func(h *monitor.History) { h.Add(s) }) }))
	}
	t.lookout, t.Lookout = l, l
	return l.Review()
}

func (l *lookout) withHistory(do func(*monitor.History)) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.history != nil {
		do(l.history)
	}
}

// judgeFrames returns the breach that judge finds in the frames so far.
func (l *lookout) judgeFrames(judge func(*monitor.History) *monitor.Breach) (err error) {
	l.withHistory(func(h *monitor.History) {
		if b := judge(h); b != nil {
			detail := verdict.Detail{Class: reports.ClassWrongReply, RuleID: b.Rule.ID, Facts: b.Facts, Certain: true}
			if b.IsTimed {
				detail.Class, detail.Certain = reports.ClassTiming, false
			}
			err = &verdict.Violation{Node: b.Node, Text: b.Text, Rule: b.Rule.Text, Detail: detail}
		}
	})
	return err
}

// BeforeFault implements world.Lookout.
func (l *lookout) BeforeFault(kind string, nodes []string) {
	for _, name := range nodes {
		if kind == "restart" {
			l.withHistory(func(h *monitor.History) { h.Restarted(name, time.Now()) })
			clear(l.failures)
		}
		if kind == "resume" {
			l.withHistory(func(h *monitor.History) { h.Resumed(name, time.Now()) })
		}
		if kind == "kill" || kind == "stop" || kind == "pause" {
			l.ended[name] = time.Now()
		}
	}
}

// Review implements world.Lookout.
func (l *lookout) Review() error {
	l.settled = map[string]state{}
	for _, m := range l.Cluster.Running() {
		l.settled[m.Name], _ = l.stateOf(m) // a node that does not answer has no state to keep
	}
	return l.judgeFrames((*monitor.History).Breach)
}

// Look implements world.Lookout. It checks the nodes in turn, but stays with one that contradicts itself.
func (l *lookout) Look() error {
	running := l.Cluster.Running()
	if time.Since(l.looked) < l.NodeTimeout/looksPerTimeout || len(running) == 0 {
		return nil
	}
	defer func() { l.looked = time.Now() }()
	m := l.doubted
	if !slices.Contains(running, m) {
		l.turn++
		m, l.doubt = running[l.turn%len(running)], ""
	}
	if l.turn%len(running) == 0 {
		if err := l.judgeFrames((*monitor.History).Breach); err != nil {
			return err
		}
	}
	l.doubted = nil
	began := time.Now()
	v, err := l.Cluster.View(l.Ctx, m)
	if err != nil {
		return nil // the steps know whether it has to answer
	}
	if err := l.keepsFailures(v, began); err != nil {
		return err
	}
	contradiction := l.contradiction(v)
	switch {
	case contradiction == nil:
		return nil
	case contradiction.Error() != l.doubt: // several changes in a row may each fall between two answers
		l.doubt, l.since = contradiction.Error(), time.Now()
	case began.Sub(l.since) >= l.NodeTimeout/lastingPart:
		return contradiction
	}
	l.doubted = m
	return nil
}

// contradiction returns what is wrong with a node whose view has not changed during the check.
func (l *lookout) contradiction(v *cluster.View) error {
	var broken *verdict.Violation
	if !errors.As(invariant.AtThisMoment(l.Ctx, v), &broken) {
		return nil
	}
	if after, err := l.Cluster.View(l.Ctx, v.Of); err != nil || describe(after) != describe(v) {
		return nil
	}
	return broken
}

// describe returns a view without its times and links.
func describe(v *cluster.View) string {
	var lines []string
	for _, l := range v.Lines {
		l.PingSent, l.PongReceived, l.Connected = 0, 0, false
		lines = append(lines, fmt.Sprint(l))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}
