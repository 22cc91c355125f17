// Package journal is the replicated state of the controllers: entries that each of them applies in the same order, and
// the operations that result. Every action on a node is recorded here before the node is told. The package is pure: the
// same entries give the same state everywhere.
package journal

import (
	"encoding/json"
	"fmt"
	"slices"
)

// Refusal is an entry that conflicts with the state. It changes nothing.
type Refusal struct {
	Status int // HTTP status
	Reason string
}

func (r *Refusal) Error() string { return r.Reason }

func refuse(status int, format string, args ...any) error {
	return &Refusal{Status: status, Reason: fmt.Sprintf(format, args...)}
}

// Journal is the state after all entries up to Index.
type Journal struct {
	Index       uint64                `json:"index"`
	Operations  map[string]*Operation `json:"operations"`
	Order       []string              `json:"order"` // ids of operations, oldest first
	Keys        map[string]Seen       `json:"keys"`
	Plans       []*Plan               `json:"plans"`
	Controllers map[string]Controller `json:"controllers"`
	Recent      []Event               `json:"recent"`
}

// Seen is an Idempotency-Key that was used.
type Seen struct {
	Digest    string `json:"digest"`
	Operation string `json:"operation"`
}

// Event is an entry and its place in the journal.
type Event struct {
	Index uint64 `json:"index"`
	Entry Entry  `json:"entry"`
}

const (
	keepOperations = 500 // ended ones
	keepPlans      = 50
	keepEvents     = 2000
)

// New is the state before the first entry.
func New() *Journal {
	return &Journal{Operations: map[string]*Operation{}, Keys: map[string]Seen{}, Controllers: map[string]Controller{}}
}

// Load reads what Save wrote.
func Load(data []byte) (*Journal, error) {
	state := New()
	if err := json.Unmarshal(data, state); err != nil {
		return nil, fmt.Errorf("the journal's snapshot cannot be read: %w", err)
	}
	return state, nil
}

// Save writes the state for Load.
func (j *Journal) Save() ([]byte, error) { return json.Marshal(j) }

// Apply applies the next entry and returns the operation that it belongs to. A refused entry changes nothing.
func (j *Journal) Apply(index uint64, entry Entry) (*Operation, error) {
	j.Index = index
	op, err := j.apply(index, entry)
	if err != nil {
		return op, err
	}
	if entry.Accept != nil && (op == nil || op.ID != OperationID(index)) {
		return op, nil // a repeated request starts nothing
	}
	if entry.isEvent() {
		j.Recent = append(j.Recent, Event{Index: index, Entry: entry})
		if len(j.Recent) > keepEvents*5/4 {
			j.Recent = slices.Clone(j.Recent[len(j.Recent)-keepEvents:])
		}
	}
	return op, nil
}

func (j *Journal) apply(index uint64, entry Entry) (*Operation, error) {
	switch {
	case entry.Accept != nil:
		return j.accept(index, entry)
	case entry.Plan != nil:
		j.Plans = append(j.Plans, entry.Plan)
		j.Plans = j.Plans[max(0, len(j.Plans)-keepPlans):]
		return nil, nil
	case entry.isIncident():
		j.makeRoomForIncident()
		return nil, nil
	case entry.Controller != nil:
		return nil, j.updateController(*entry.Controller)
	}
	old := j.Operations[entry.Operation]
	if old == nil {
		return nil, refuse(404, "there is no operation %q", entry.Operation)
	}
	if ask := entry.Ask; ask != nil && ask.Alone && old.State == Failed {
		if err := j.conflict(&old.Spec); err != nil {
			return old, err
		}
	}
	op := old.clone()
	if err := op.take(entry); err != nil {
		return old, err
	}
	op.updateReached()
	op.Changed = entry.Time
	j.Operations[op.ID] = op
	return op, nil
}

// accept starts an operation, unless its key was used before or a running operation has the same slots or nodes.
func (j *Journal) accept(index uint64, entry Entry) (*Operation, error) {
	accept := entry.Accept
	if accept.Key != "" {
		if seen, used := j.Keys[accept.Key]; used {
			if seen.Digest != accept.Digest {
				return nil, refuse(422, "the Idempotency-Key %q was used for another request", accept.Key)
			}
			return j.Operations[seen.Operation], nil
		}
	}
	if err := j.conflict(&accept.Spec); err != nil {
		return nil, err
	}
	op := &Operation{ID: OperationID(index), State: Running, Spec: accept.Spec, By: entry.By, Created: entry.Time,
		Changed: entry.Time, Warnings: accept.Warnings}
	j.Operations[op.ID] = op
	j.Order = append(j.Order, op.ID)
	if back := j.Operations[op.RollbackOf]; back != nil && back.TakeBack {
		back = back.clone()
		back.TakeBack = false
		j.Operations[back.ID] = back
	}
	if accept.Key != "" {
		j.Keys[accept.Key] = Seen{Digest: accept.Digest, Operation: op.ID}
	}
	j.forgetOld()
	return op, nil
}

// OperationID is the id of the operation that the entry at index starts.
func OperationID(index uint64) string { return fmt.Sprintf("op-%d", index) }

// conflict returns a refusal if an active operation is in the way of spec.
func (j *Journal) conflict(spec *Spec) error {
	slots := spec.Slots()
	for _, id := range j.Order {
		other := j.Operations[id]
		if other.State.Ended() {
			continue
		}
		if spec.Rescue && other.Rescue && spec.ReplicaOf == other.ReplicaOf && spec.Node != other.Node {
			return refuse(409, "operation %s is already replacing node %s: wait for it or cancel it", id, spec.ReplicaOf)
		} else if spec.Rescue {
			continue
		}
		if common := slots.And(other.Slots()); !common.Empty() {
			return refuse(409, "slots %s are in the hands of operation %s: wait for it or cancel it", common, id)
		}
		for _, node := range spec.nodes() {
			if slices.Contains(other.nodes(), node) {
				return refuse(409, "operation %s is already changing node %s: wait for it or cancel it", id, node)
			}
		}
		if spec.movesTo(&other.Spec) || other.movesTo(spec) {
			return refuse(409,
				"operation %s (%s) conflicts with this one: slots would move to a node that is being removed", id,
				other.Kind)
		}
		if spec.isExclusive() || other.isExclusive() {
			return refuse(409,
				"operation %s (%s) is in progress and cannot run together with %s: wait for it or cancel it", id,
				other.Kind, spec.Kind)
		}
	}
	return nil
}

// movesTo reports whether slots move to a node that other removes.
func (s *Spec) movesTo(other *Spec) bool {
	return other.Kind == Remove && slices.ContainsFunc(s.Moves, func(m Move) bool { return m.To == other.Node })
}

// nodes lists the nodes that no other operation may change meanwhile. Targets of moves are not among them: several
// moves may share one.
func (s *Spec) nodes() []string {
	var nodes []string
	for _, id := range []string{s.Node, s.Address} {
		if id != "" {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// isExclusive reports whether no other operation may run at the same time.
func (s *Spec) isExclusive() bool { return s.Kind == Formation || s.Kind == Rolling }

func (j *Journal) forgetOld() {
	ended := 0
	for _, id := range j.Order {
		if j.Operations[id].State.Ended() {
			ended++
		}
	}
	j.Order = slices.DeleteFunc(j.Order, func(id string) bool {
		if ended <= keepOperations || !j.Operations[id].State.Ended() {
			return false
		}
		ended--
		delete(j.Operations, id)
		return true
	})
	for key, seen := range j.Keys {
		if j.Operations[seen.Operation] == nil {
			delete(j.Keys, key)
		}
	}
}

// updateController records a controller that is new, has moved, or is removed.
func (j *Journal) updateController(c Controller) error {
	if c.Gone {
		delete(j.Controllers, c.ID)
		return nil
	}
	if known := j.Controllers[c.ID]; known.Folder != "" && known.Folder != c.Folder {
		return refuse(409,
			"controller %s is known with another folder, which has the record of its votes",
			c.ID)
	}
	j.Controllers[c.ID] = c
	return nil
}

// FindPlan finds a plan by its id; nil if there is none.
func (j *Journal) FindPlan(id string) *Plan {
	for _, plan := range j.Plans {
		if plan.ID == id {
			return plan
		}
	}
	return nil
}
