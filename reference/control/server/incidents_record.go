package server

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// note is the form of an incident in the journal.
func (i incident) note() *journal.Note { return &journal.Note{Warning: i.what + ": " + i.detail} }

// incidentIn is the reverse of note.
func incidentIn(note *journal.Note) (what, detail string) {
	what, detail, _ = strings.Cut(note.Warning, ": ")
	return what, detail
}

// recorder writes incidents to the journal while this controller leads. Otherwise it keeps them for a while, since the
// leader may have failed together with the node.
type recorder struct {
	agreement *agreement
	told      chronicle
	pending   []journal.Entry
}

func (r *recorder) record(ctx context.Context, seen *topology.Cluster) {
	const keepFor = 30 * time.Second
	now := time.Now().UTC()
	r.pending = slices.DeleteFunc(r.pending, func(entry journal.Entry) bool {
		return now.Sub(entry.Time) > keepFor || r.isRecorded(entry, observePause(seen)+2*lookTimeout)
	})
	for _, incident := range r.told.update(seen, now) {
		r.pending = append(r.pending, journal.Entry{Time: now, Note: incident.note()})
	}
	for len(r.pending) > 0 && r.agreement.leads() {
		if _, err := r.agreement.commit(ctx, r.pending[0]); err != nil {
			return // the next view tries again
		}
		r.pending = r.pending[1:]
	}
}

// isRecorded reports whether the journal has an incident, which another controller may have seen a little earlier.
func (r *recorder) isRecorded(entry journal.Entry, earlier time.Duration) (found bool) {
	r.agreement.read(func(j *journal.Journal) {
		found = slices.ContainsFunc(j.Recent, func(event journal.Event) bool {
			other := event.Entry
			return other.Note != nil && other.Note.Warning == entry.Note.Warning && entry.Time.Sub(other.Time) < earlier
		})
	})
	return found
}
