package journal

import "slices"

// Incident is something that a controller has seen happen to a node. It only serves as an event.
type Incident struct {
	What   string `json:"what"`
	Node   string `json:"node"`
	Detail string `json:"detail"`
}

// keepIncidents is how many of the recent events may be incidents. They must not displace the record of requests.
const keepIncidents = 200

// makeRoomForIncident drops the oldest incident if there are enough.
func (j *Journal) makeRoomForIncident() {
	count := 0
	for i, event := range slices.Backward(j.Recent) {
		if event.Entry.Incident == nil {
			continue
		}
		if count++; count == keepIncidents {
			j.Recent = slices.Concat(j.Recent[:i], j.Recent[i+1:])
			return
		}
	}
}
