package declaration

import (
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/reports"
)

// probeKind is the kind of entry for a command or an ability on whose probe the server crashes or hangs. Such an entry
// is never stale, since the probes depend on the selection.
const probeKind = "probe"

// expectProbes marks the failed probes of a target that have an entry, or whose command has the same effect in a
// declared scenario.
func (f *File) expectProbes(r *reports.Report, t reports.Target, today time.Time) {
	for i, p := range t.ProbeFailures {
		isEntry := func(u Feature) bool { return u.Kind == probeKind && u.Name == p.Probe && u.expired(today) == "" }
		isSame := func(x reports.Result) bool {
			return x.Target == t.Name && x.Verdict == reports.Deviation && x.Failure != nil &&
				x.Failure.Class == p.Class && slices.ContainsFunc(x.Failure.Exchanges,
				func(e reports.Exchange) bool { return hasCommand(e, p.Probe) })
		}
		if slices.ContainsFunc(f.Unsupported, isEntry) || slices.ContainsFunc(r.Results, isSame) {
			t.ProbeFailures[i].Expected = true
		}
	}
}

// newProbes returns the entries for failed probes that the file lacks.
func (f *File) newProbes(u *Update, r *reports.Report) (entries []newEntry) {
	for _, t := range r.Targets {
		for _, p := range t.FailedProbes() {
			name := probeKind + " " + p.Probe
			if f.Concerns(t) && f.entries()[name] == nil && !slices.Contains(u.Added, name) {
				u.Added = append(u.Added, name)
				entries = append(entries, newEntry{name: probeKind + ": " + p.Probe, seen: firstLine(p.Message)})
			}
		}
	}
	return entries
}
