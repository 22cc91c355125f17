package journal

import "testing"

func TestIncidentsDoNotDisplaceRequests(t *testing.T) {
	j, entry := New(), Entry{Accept: &Accept{}}
	for index := range uint64(2 * keepEvents) {
		if _, err := j.Apply(index+1, entry); err != nil {
			t.Fatal(err)
		}
		entry = Entry{Note: &Note{Warning: "node-silent"}}
	}
	if len(j.Recent) != 1+keepIncidents || j.Recent[0].Entry.Accept == nil || j.Recent[keepIncidents].Index != j.Index {
		t.Errorf("%d events, from %+v on", len(j.Recent), j.Recent[0])
	}
}
