package journal

import "slices"

// isIncident reports whether an entry says what has happened to a node. That is a note of no operation, and only serves
// as an event.
func (e *Entry) isIncident() bool { return e.Note != nil && e.Operation == "" }

// keepIncidents is how many of the recent events may be incidents. They must not displace the record of requests.
const keepIncidents = 200

// makeRoomForIncident drops the oldest incident if there are enough.
func (j *Journal) makeRoomForIncident() {
	count := 0
	for i, event := range slices.Backward(j.Recent) {
		if !event.Entry.isIncident() {
			continue
		}
		if count++; count == keepIncidents {
			j.Recent = slices.Concat(j.Recent[:i], j.Recent[i+1:])
			return
		}
	}
}
