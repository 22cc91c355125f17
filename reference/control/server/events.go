package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// Event is an entry of the journal in answers.
type Event struct {
	Index     uint64    `json:"index"`
	Time      time.Time `json:"time"`
	By        string    `json:"by,omitempty" doc:"Who requested it, and from where; empty for the controller itself"`
	What      string    `json:"what" enum:"accepted,asked,moved,held,restarted,configured,trouble,ended,planned,controller,warning,node-silent,node-failed,node-returned,node-restarted,node-promoted,node-follows,node-flapping"`
	Operation string    `json:"operation,omitempty"`
	Detail    string    `json:"detail,omitempty"`
}

// eventOf describes an entry. op is nil if its operation was dropped from the journal.
func eventOf(event journal.Event, op *journal.Operation) Event {
	entry := event.Entry
	view := Event{Index: event.Index, Time: entry.Time, By: entry.By, Operation: entry.Operation}
	switch {
	case entry.Accept != nil:
		view.What, view.Operation = "accepted", journal.OperationID(event.Index)
		view.Detail = string(entry.Accept.Spec.Kind)
		if slots := entry.Accept.Spec.Slots(); !slots.Empty() {
			view.Detail += " of slots " + slots.String()
		}
	case entry.Ask != nil:
		view.What, view.Detail = "asked", string(entry.Ask.State)
		if entry.Ask.State == "" {
			view.Detail = "complete"
		}
	case entry.Progress != nil && entry.Progress.Moved != nil:
		moved := entry.Progress.Moved
		view.What, view.Detail = "moved",
			fmt.Sprintf("slots %s from %s to %s", moved.Slots, orNobody(moved.From), moved.To)
		if moved.From == "" && op != nil && op.Kind == journal.Migrate {
			view.Detail = fmt.Sprintf("slots %s already belonged to %s", moved.Slots, moved.To)
		}
	case entry.Progress != nil && entry.Progress.Finished != "":
		view.What, view.Detail = "restarted", entry.Progress.Finished
		if op != nil && len(op.Config) > 0 {
			view.What = "configured"
		}
	case entry.Progress != nil:
		view.What, view.Detail = "held", "slots "+entry.Progress.Held.String()
	case entry.Trouble != nil:
		view.What, view.Detail = "trouble", entry.Trouble.Error
	case entry.Note != nil && entry.Operation == "":
		view.What, view.Detail = incidentIn(entry.Note)
	case entry.Note != nil:
		view.What, view.Detail = "warning", entry.Note.Warning
	case entry.End != nil:
		view.What, view.Detail = "ended", string(entry.End.State)
		if entry.End.Error != "" {
			view.Detail += ": " + entry.End.Error
		}
	case entry.Plan != nil:
		view.What, view.Detail = "planned", entry.Plan.ID
	case entry.Controller != nil:
		view.What, view.Detail = "controller",
			entry.Controller.ID+" at "+cmp.Or(entry.Controller.Address, entry.Controller.Raft)
		if entry.Controller.Gone {
			view.Detail = entry.Controller.ID + " removed"
		}
	}
	return view
}

func orNobody(id string) string {
	if id == "" {
		return "nobody"
	}
	return id
}

// since returns the events after an index, and a channel that is closed at the next change.
func (c *Controller) since(index uint64) ([]Event, <-chan struct{}) {
	var events []Event
	_, changed := c.agreement.operations()
	c.agreement.read(func(j *journal.Journal) {
		for _, event := range j.Recent {
			if event.Index > index {
				events = append(events, eventOf(event, j.Operations[event.Entry.Operation]))
			}
		}
	})
	return events, changed
}

func (c *Controller) auditAPI(api huma.API) {
	get(api, "/audit", "List requests and their results, oldest first", func(_ context.Context, in *struct {
		Operation string `query:"operation" doc:"Only events of this operation"`
	}) (*Body[[]Event], error) {
		all, _ := c.since(0)
		kept := []Event{}
		for _, event := range all {
			asked := event.By != "" || event.What == "ended"
			if in.Operation != "" {
				asked = event.Operation == in.Operation
			}
			if asked {
				kept = append(kept, event)
			}
		}
		return &Body[[]Event]{kept}, nil
	})
}

// events streams the journal. Indexes are the same on every controller, so a client can continue on another one.
func (c *Controller) events(w http.ResponseWriter, r *http.Request) {
	index := uint64(0)
	from := r.Header.Get("Last-Event-ID")
	if from == "" {
		from = r.URL.Query().Get("after")
	}
	if from != "" {
		var err error
		if index, err = strconv.ParseUint(from, 10, 64); err != nil {
			httpguard.WriteProblem(w, http.StatusBadRequest, "Last-Event-ID is not the index of an event")
			return
		}
	}
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-cache")
	stream := http.NewResponseController(w)
	alive := time.NewTicker(15 * time.Second)
	defer alive.Stop()
	for {
		events, changed := c.since(index)
		for _, event := range events {
			data, err := json.Marshal(event)
			if err != nil {
				return
			}
			fmt.Fprintf(w, "id: %d\nevent: %s\ndata: %s\n\n", event.Index, event.What, data)
			index = event.Index
		}
		if stream.Flush() != nil {
			return
		}
		select {
		case <-r.Context().Done():
			return
		case <-changed:
		case <-alive.C:
			fmt.Fprint(w, ": alive\n\n")
		}
	}
}
