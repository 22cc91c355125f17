package check

import (
	"cmp"
	"slices"
	"time"
)

// Severity is the severity of a finding.
type Severity string

// Severities, the worst first.
const (
	Problem Severity = "problem" // something does not work now
	Risk    Severity = "risk"    // a common event, such as the loss of a node, will cause a problem
	Advice  Severity = "advice"  // a possible improvement
)

func (s Severity) rank() int { return slices.Index([]Severity{Problem, Risk, Advice}, s) }

// Finding is a problem or weakness of a cluster.
type Finding struct {
	ID       string   `json:"id"`
	Severity Severity `json:"severity"`
	What     string   `json:"what"`
	Why      string   `json:"why"`
	// Sure explains any uncertainty.
	Sure string `json:"sure,omitempty"`
	// How says in words what to do, and what is at stake.
	How string `json:"how,omitempty"`
	// Do lists the commands that resolve the finding, to be typed as they are and in this order. None loses a key.
	Do    []string `json:"do,omitempty"`
	Nodes []string `json:"nodes,omitempty"`
	Link  string   `json:"link"`

	key       string // identifies the same finding in the next check
	momentary bool   // depends on a momentary value, so it may disappear whatever the rule says
	// explains lists nodes whose further symptoms are not reported, so that one cause is one finding.
	explains []string
	stops    bool // it explains why nodes refuse to serve
}

// Page is the address of the documentation of findings, each under its id.
const Page = "https://github.com/clusterspec/clusterspec/blob/main/docs/check.md"

// rule finds one kind of finding. If transient is set, the finding may disappear by itself while a cluster changes, and
// is reported only if repeated checks confirm it.
type rule struct {
	id        string
	transient bool
	why       string
	find      func(*clusterView) []Finding
}

// rules returns all rules in the order in which findings are shown. Causes come before their symptoms.
func rules() []rule {
	return slices.Concat(nodeRules(), slotRules(), servingRules(), electionRules(), replicaRules(), placeRules(),
		loadRules(), optionRules(), installedRules())
}

// Rules returns the ids of all findings.
func Rules() (ids []string) {
	for _, r := range rules() {
		ids = append(ids, r.id)
	}
	return ids
}

// Options configure a check.
type Options struct {
	// Zones maps hosts or addresses to zones. It takes precedence over the zones that nodes report.
	Zones map[string]string
	// CLI has the connection options of redis-cli for suggested commands: "--tls --cacert ca.crt".
	CLI string
	// Program is the command that runs clusterspec, if that is not its name.
	Program string
	// Accept lists ids of findings to leave out.
	Accept []string
	// Limits has the thresholds; the zero value means DefaultLimits.
	Limits Limits
}

// Limits has the thresholds for findings about numbers.
type Limits struct {
	MemoryShare    float64       // of maxmemory, or of the machine's memory without maxmemory
	ClientShare    float64       // of maxclients
	Uneven         float64       // the fullest shard relative to the mean
	EvenKeys       float64       // fewer keys are never uneven
	EvenBytes      float64       // the same for memory
	EvenOps        float64       // the same for requests per second
	SlotCPU        float64       // share of a processor that one slot has used since the node's start
	BacklogSeconds float64       // how many seconds of writes the backlog must hold
	ReplicaLag     float64       // seconds
	Certificate    time.Duration // before it expires
}

// DefaultLimits returns thresholds at which a healthy cluster has no findings.
func DefaultLimits() Limits {
	return Limits{
		MemoryShare: 0.9, ClientShare: 0.9, Uneven: 2, EvenKeys: 10_000, EvenBytes: 256 << 20,
		EvenOps: 2000, SlotCPU: 0.25,
		BacklogSeconds: 10, ReplicaLag: 10, Certificate: 30 * 24 * time.Hour,
	}
}

// zoneOf returns the zone of a node: from the options, or as the node reports it.
func (o *Options) zoneOf(m *member) string {
	return cmp.Or(o.Zones[m.Addr], o.Zones[m.Host], o.Zones[m.Hostname], m.info("availability_zone"),
		m.option("availability-zone"))
}

// applyRules returns the findings of all rules, the worst first.
func applyRules(p *clusterView) (found []Finding) {
	for _, r := range rules() {
		if slices.Contains(p.options.Accept, r.id) || p.isBlind() && r.id != "node-loading" {
			continue
		}
		for _, f := range r.find(p) {
			f.ID, f.Why, f.Link = r.id, r.why, Page+"#"+r.id
			f.key = r.id + " " + f.key
			for _, id := range f.explains {
				p.byID[id].explained = true
			}
			p.stopped = p.stopped || f.stops
			if slices.Contains(f.Do, unaddressed) {
				f.Do, f.How = nil, f.How+"; for the commands, run this check where the announced addresses work"
			}
			if p.password && len(f.Do) > 0 {
				f.How += "; the commands take the password from REDISCLI_AUTH"
			}
			found = append(found, f)
		}
	}
	slices.SortStableFunc(found, func(a, b Finding) int { return cmp.Compare(a.Severity.rank(), b.Severity.rank()) })
	return found
}

// isTransient reports whether the finding may disappear by itself.
func (f *Finding) isTransient() bool {
	i := slices.IndexFunc(rules(), func(r rule) bool { return r.id == f.ID })
	return f.momentary || i >= 0 && rules()[i].transient
}

// confirms reports whether an earlier finding is this one, or an earlier stage of it: a node that dies is unreachable,
// then suspected, then failed.
func (f *Finding) confirms(later *Finding) bool {
	return f.key == later.key || f.Severity != Advice &&
		slices.ContainsFunc(f.explains, func(id string) bool { return slices.Contains(later.explains, id) })
}

// idsOf returns the ids of nodes.
func idsOf(members ...*member) (all []string) {
	for _, m := range members {
		all = append(all, m.ID)
	}
	return all
}

// addrs returns the addresses of nodes.
func addrs(members ...*member) (all []string) {
	for _, m := range members {
		all = append(all, m.Addr)
	}
	return all
}
