package check

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Schema identifies the format of the JSON. New versions may add fields but never change the meaning of existing ones.
const Schema = "clusterspec.check/1"

// Report is the result of a check.
type Report struct {
	Schema string    `json:"schema"`
	Asked  string    `json:"asked"`
	At     time.Time `json:"at"`
	Millis int64     `json:"took_ms"`

	Versions []string `json:"versions"`
	Nodes    int      `json:"nodes"`
	Answered int      `json:"nodes_that_answered"`
	Served   int      `json:"slots_served"`
	Keys     int64    `json:"keys"`
	Bytes    int64    `json:"memory_bytes"`

	Findings []Finding  `json:"findings"`
	Shards   []Shard    `json:"shards"`
	Busy     []SlotLoad `json:"busiest_slots,omitempty"`
	// Unjudged says what could not be checked, and why.
	Unjudged []string `json:"unjudged,omitempty"`
	Loss     *Loss    `json:"loss,omitempty"`
}

// Shard is a primary with its replicas.
type Shard struct {
	Primary  string   `json:"primary"`
	ID       string   `json:"id"`
	Zone     string   `json:"zone,omitempty"`
	Replicas []string `json:"replicas"`
	Slots    int      `json:"slots"`
	Keys     int64    `json:"keys"`
	Bytes    int64    `json:"memory_bytes"`
	Ops      int64    `json:"ops_per_second"`
}

// pauses are the times between repeated checks, for findings that may disappear by themselves.
var pauses = []time.Duration{500 * time.Millisecond, time.Second}

// Check examines a cluster. It repeats the check only for findings that may disappear by themselves. Connections use
// the access of ctx.
func Check(ctx context.Context, addrs []string, limit time.Duration, o Options) (*Report, error) {
	began := time.Now()
	facts, err := Look(ctx, addrs, limit)
	if err != nil {
		return nil, err
	}
	r := Judge(facts, o)
	for _, pause := range pauses {
		if !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.isTransient() }) {
			break
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(pause):
		}
		before := facts
		if facts, err = collect(ctx, addrs, limit, before); err != nil {
			// a load balancer may have chosen a node that is down
			if facts, _ = collect(ctx, before.reached(), limit, before); facts == nil {
				return nil, err
			}
		}
		again := Judge(facts, o)
		again.Findings = slices.DeleteFunc(again.Findings, func(f Finding) bool {
			return f.isTransient() && facts.overlaps(before) &&
				!slices.ContainsFunc(r.Findings, func(before Finding) bool { return before.confirms(&f) })
		})
		r = again
	}
	r.Millis = time.Since(began).Milliseconds()
	return r, nil
}

// Judge applies the rules to the facts of one check.
func Judge(f *Facts, o Options) *Report {
	if o.Limits == (Limits{}) {
		o.Limits = DefaultLimits()
	}
	p := newClusterView(f, o)
	r := &Report{
		Schema: Schema, Asked: f.Asked, At: f.At, Millis: f.Took.Milliseconds(),
		Nodes: len(p.members), Answered: len(p.running()),
		Findings: applyRules(p), Unjudged: p.unjudged(), Shards: []Shard{},
	}
	if r.Findings == nil {
		r.Findings = []Finding{}
	}
	for _, owner := range p.owners {
		if owner != nil {
			r.Served++
		}
	}
	for _, m := range p.running() {
		if v := m.version(); v != "" && !slices.Contains(r.Versions, v) {
			r.Versions = append(r.Versions, v)
		}
		r.Busy = append(r.Busy, m.facts.Busy...)
	}
	slices.SortFunc(r.Busy, func(a, b SlotLoad) int { return int((b.CPU - a.CPU) / time.Microsecond) })
	r.Busy = r.Busy[:min(len(r.Busy), 5)]
	for _, s := range p.shards {
		m := s.primary
		row := Shard{
			Primary: m.Addr, ID: m.ID, Zone: m.zone, Replicas: append([]string{}, addrs(s.replicas...)...),
			Slots: m.SlotCount(), Keys: m.keys(),
			Bytes: int64(m.number("used_memory")), Ops: int64(m.rates().commands),
		}
		r.Keys += row.Keys
		r.Bytes += row.Bytes
		r.Shards = append(r.Shards, row)
	}
	return r
}

// rates returns the current rates of a node.
func (m *member) rates() rates {
	if !m.answers() {
		return rates{}
	}
	return m.facts.rates
}

// keys returns the number of keys on the node.
func (m *member) keys() int64 { return m.keyspace("keys") }

// expiring returns the number of keys with an expiry.
func (m *member) expiring() int64 { return m.keyspace("expires") }

func (m *member) keyspace(field string) (sum int64) {
	if !m.answers() {
		return 0
	}
	for _, n := range databases(m.facts.Info, field) {
		sum += n
	}
	return sum
}

// unjudged lists the commands that nodes refused, once for equal errors.
func (p *clusterView) unjudged() (all []string) {
	skipped := map[string]string{
		"CONFIG GET":    "options were not checked",
		"INFO":          "versions, replication, memory and load were not checked",
		"CLUSTER INFO":  "cluster_state was not checked",
		countKeysInSlot: "keys in slots of other nodes were not looked for",
		"FUNCTION LIST": "functions were not compared",
		"ACL LIST":      "users were not compared",
		"MODULE LIST":   "modules were not compared",
	}
	for _, m := range p.running() {
		for command, reply := range m.facts.Refused {
			if text := skipped[command]; text != "" {
				if line := fmt.Sprintf("%s: %s returned %q", text, command, reply); !slices.Contains(all, line) {
					all = append(all, line)
				}
			}
		}
	}
	slices.Sort(all)
	for _, addr := range p.strangers {
		all = append(all, addr+" was not checked: it is not in the cluster of "+p.Asked)
	}
	if p.isBlind() {
		all = append(all, "the cluster was not checked: give the address of a node that is not loading")
	}
	if hosts := p.hosts(); len(p.members) > 1 && len(hosts) == 1 {
		line := "all nodes are on one host, " + hosts[0] + ": the effect of losing a host was not checked"
		if isLoopback(hosts[0]) {
			line = "all nodes are on this machine: the effect of losing a host was not checked"
		}
		all = append(all, line)
	}
	return all
}

// Healthy reports whether there is no problem and no risk, and the loss of --lose, if any, recovers.
func (r *Report) Healthy() bool {
	return !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Severity != Advice }) &&
		(r.Loss == nil || r.Loss.Served())
}

// WriteJSON writes the report.
func (r *Report) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	if r.Loss == nil {
		return encoder.Encode(r)
	}
	return encoder.Encode(struct {
		*Report
		LossNotes []string `json:"loss_notes,omitempty"`
	}{r, r.Loss.notes})
}

// summary describes the cluster in one line.
func (r *Report) summary() string {
	if r.Nodes == 0 {
		return "no view of the cluster"
	}
	parts := []string{strings.Join(r.Versions, ", "), count(r.Nodes, "node"), count(len(r.Shards), "shard")}
	if r.Served < wire.Slots {
		parts = append(parts, fmt.Sprintf("%d of %d slots", r.Served, wire.Slots))
	}
	parts = append(parts, count(int(r.Keys), "key"), size(float64(r.Bytes)))
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

// headline counts the findings by severity.
func (r *Report) headline() string {
	if len(r.Findings) == 0 && !r.Healthy() {
		return "no findings, but the cluster would not recover from this loss"
	}
	if len(r.Findings) == 0 {
		return "healthy: no findings"
	}
	var parts []string
	for _, severity := range []Severity{Problem, Risk, Advice} {
		n := 0
		for _, f := range r.Findings {
			if f.Severity == severity {
				n++
			}
		}
		switch {
		case n == 0:
		case severity == Advice:
			parts = append(parts, count(n, "suggestion"))
		default:
			parts = append(parts, count(n, string(severity)))
		}
	}
	if r.Healthy() {
		return "healthy: " + list(parts)
	}
	return list(parts)
}
