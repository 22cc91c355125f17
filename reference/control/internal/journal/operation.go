package journal

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Kind is what an operation does.
type Kind string

const (
	Migrate   Kind = "migrate"
	Assign    Kind = "assign"
	AddNode   Kind = "add-node"
	Remove    Kind = "remove-node"
	Failover  Kind = "failover"
	Formation Kind = "formation"
	Rolling   Kind = "rolling"
	Replicate Kind = "replicate"
)

// State is the progress of an operation.
type State string

const (
	Running    State = "running"
	Holding    State = "holding"    // all keys have moved; the slots stay open until migration/complete
	Paused     State = "paused"     // no further slot is opened until resume
	Cancelling State = "cancelling" // open slots are finished, no further one is opened
	Cancelled  State = "cancelled"
	Completed  State = "completed"
	Failed     State = "failed" // a user has to act first, then resume
)

// Ended reports whether the operation does nothing more by itself.
func (s State) Ended() bool { return s == Cancelled || s == Completed || s == Failed }

// Active reports whether a controller has to work on the operation.
func (s State) Active() bool { return s == Running || s == Cancelling || s == Holding }

// Move is slots that are to move to a shard.
type Move struct {
	Slots topology.Slots `json:"slots"`
	From  string         `json:"from,omitempty"` // set in plans only; an operation finds the owner out
	To    string         `json:"to"`
	// Shard lists the node ids of the target's shard when the move was accepted: after a failover another of them is
	// the target.
	Shard []string `json:"shard,omitempty"`
	// Home has the slots of that shard at that time. Older entries lack it.
	Home *topology.Slots `json:"home,omitempty"`
}

// Moved is slots that have a new owner.
type Moved struct {
	Slots topology.Slots `json:"slots"`
	From  string         `json:"from"`
	To    string         `json:"to"`
}

// Lost is the mode that removes a dead node together with its keys. Its slots are left without an owner.
const Lost = "lost"

// Spec is what was asked for. Which fields are used depends on the kind.
type Spec struct {
	Kind          Kind              `json:"kind"`
	Moves         []Move            `json:"moves,omitempty"`
	KeysPerSecond int               `json:"keys_per_second,omitempty"`
	Hold          bool              `json:"hold,omitempty"`
	Node          string            `json:"node,omitempty"`
	Address       string            `json:"address,omitempty"`
	Bus           string            `json:"bus,omitempty"` // cluster bus port
	ReplicaOf     string            `json:"replica_of,omitempty"`
	Mode          string            `json:"mode,omitempty"`
	Members       []Founder         `json:"members,omitempty"`
	Config        map[string]string `json:"config,omitempty"`
	RollbackOf    string            `json:"rollback_of,omitempty"`
	Force         bool              `json:"force,omitempty"`     // go on in spite of risks
	Temporary     bool              `json:"temporary,omitempty"` // do not write Config to configuration files
	// DropKeysOf has the ids of the nodes whose keys the user has given up.
	DropKeysOf []string `json:"drop_keys_of,omitempty"`
	// Cluster has the ids of some members at the time of the request, by which the cluster is recognized.
	Cluster []string `json:"cluster,omitempty"`
	// Rescue marks a failover that replaces a primary that is down. Only another one of its shard is in its way.
	Rescue bool `json:"rescue,omitempty"`
}

// Founder is a node that a new cluster is formed of.
type Founder struct {
	ID        string         `json:"id"`
	Address   string         `json:"address"`
	Bus       string         `json:"bus"`
	Slots     topology.Slots `json:"slots"`
	ReplicaOf string         `json:"replica_of,omitempty"`
	Zone      string         `json:"zone,omitempty"` // availability zone
}

// Run identifies a node's process by its run id.
type Run struct {
	Node string `json:"node"`
	Run  string `json:"run"`
	// Settings are those of a process that is about to be restarted. Older entries lack them.
	Settings *Settings `json:"settings,omitempty"`
}

// Settings are what a node must not lose in a restart. They have no secrets.
type Settings struct {
	MaxMemory  int64    `json:"maxmemory"`
	Policy     string   `json:"maxmemory_policy"`
	AppendOnly bool     `json:"appendonly"`
	Snapshots  *bool    `json:"snapshots,omitempty"` // nil if the node does not tell
	Users      []string `json:"users,omitempty"`     // those that are on; likewise
}

// Slots are all slots that the operation moves or assigns.
func (s *Spec) Slots() topology.Slots {
	var all topology.Slots
	for _, move := range s.Moves {
		all = all.Or(move.Slots)
	}
	for _, member := range s.Members {
		all = all.Or(member.Slots)
	}
	return all
}

// Operation is something that takes time, and its progress. It is never changed in place: each entry makes a new one,
// so that readers need no lock.
type Operation struct {
	ID    string `json:"id"`
	State State  `json:"state"`
	Spec
	By      string     `json:"by,omitempty"`
	Created time.Time  `json:"created"`
	Changed time.Time  `json:"changed"`
	Ended   *time.Time `json:"ended,omitempty"`

	Done     topology.Slots `json:"slots_done"`
	Held     topology.Slots `json:"slots_held"`
	Released topology.Slots `json:"slots_released"` // held slots that a user completed
	Moved    []Moved        `json:"moved,omitempty"`
	Origins  []Moved        `json:"origins,omitempty"`    // who owned its slots before
	Finished []string       `json:"nodes_done,omitempty"` // of a rolling change
	Stopping *Run           `json:"stopping,omitempty"`   // the node that is being restarted

	TakeBack bool `json:"take_back,omitempty"` // move the slots back once it has ended

	KeysMigrated int64         `json:"keys_migrated"`
	KeysLeft     int64         `json:"keys_left"`
	Busy         time.Duration `json:"busy"` // how long keys have been moving
	// progress from 0 to 1; it never falls, although clients may add keys
	Reached float64 `json:"reached"`

	LastError string     `json:"last_error,omitempty"`
	Since     *time.Time `json:"trouble_since,omitempty"` // time of the first error since something last succeeded
	Advice    string     `json:"advice,omitempty"`

	Warnings []string          `json:"warnings,omitempty"`
	Alarm    string            `json:"alarm,omitempty"` // the warnings that it has yet to fail with
	Doubts   []Doubt           `json:"doubts,omitempty"`
	Runs     map[string]string `json:"runs,omitempty"` // run ids of the nodes that keys move from or to
}

// keepWarnings limits the warnings of an operation. Alarms are kept beyond it.
const keepWarnings = 100

// updateReached computes the progress. Both slots and keys take time, so the smaller of the two fractions counts.
func (o *Operation) updateReached() {
	reached := 0.0
	if slots := o.Slots(); !slots.Empty() {
		reached = float64(o.Done.Count()) / float64(slots.Count())
	}
	if total := o.KeysMigrated + o.KeysLeft; total > 0 {
		reached = min(reached, float64(o.KeysMigrated)/float64(total))
	}
	if o.State == Completed {
		reached = 1
	}
	o.Reached = max(o.Reached, reached)
}

// clone copies everything that may change.
func (o *Operation) clone() *Operation {
	c := *o
	c.Moved = slices.Clone(o.Moved)
	c.Origins = slices.Clip(o.Origins)
	c.Finished = slices.Clone(o.Finished)
	c.Config = maps.Clone(o.Config)
	c.Warnings = slices.Clip(o.Warnings)
	return &c
}

// Known are the slots whose former owner is recorded.
func (o *Operation) Known() topology.Slots {
	var known topology.Slots
	for _, origin := range o.Origins {
		known = known.Or(origin.Slots)
	}
	return known
}

// addMoved adds slots that have moved, and joins them with others of the same way. For slots that were found at the
// target already, the recorded origin says where they came from.
func (o *Operation) addMoved(moved Moved) {
	if moved.From == "" {
		for _, origin := range o.Origins {
			if slots := moved.Slots.And(origin.Slots); !slots.Empty() {
				o.addMoved(Moved{Slots: slots, From: origin.From, To: moved.To})
				moved.Slots = moved.Slots.Without(slots)
			}
		}
		if moved.Slots.Empty() {
			return
		}
	}
	for i := range o.Moved {
		if o.Moved[i].From == moved.From && o.Moved[i].To == moved.To {
			o.Moved[i].Slots = o.Moved[i].Slots.Or(moved.Slots)
			return
		}
	}
	o.Moved = append(o.Moved, moved)
}

// take applies an entry to a copy of the operation.
func (o *Operation) take(entry Entry) error {
	switch {
	case entry.Ask != nil:
		return o.applyAsk(entry.Ask)
	case o.State.Ended():
		return refuse(409, "operation %s is %s already", o.ID, o.State)
	case entry.Progress != nil:
		o.proceed(entry.Progress)
	case entry.Trouble != nil:
		o.LastError = entry.Trouble.Error
		if entry.Trouble.Waiting {
			o.Since = nil
		} else if o.Since == nil {
			o.Since = &entry.Time
		}
	case entry.Note != nil:
		o.note(entry.Note)
	case entry.End != nil:
		o.State, o.Advice = entry.End.State, entry.End.Advice
		if entry.End.Error != "" {
			o.LastError = entry.End.Error
		}
		if entry.End.Error == o.Alarm {
			o.Alarm = ""
		}
		if o.State.Ended() {
			o.Ended = &entry.Time
		}
		if o.State == Completed {
			o.LastError, o.Since = "", nil
		}
	default:
		return errors.New("an entry says nothing")
	}
	return nil
}

func (o *Operation) note(n *Note) {
	if n.Warning != "" && !slices.Contains(o.Warnings, n.Warning) {
		switch {
		case n.Alarm:
			o.Alarm = strings.TrimPrefix(o.Alarm+"; "+n.Warning, "; ")
			o.Warnings = append(o.Warnings, n.Warning)
		case len(o.Warnings) < keepWarnings:
			o.Warnings = append(o.Warnings, n.Warning)
		case len(o.Warnings) == keepWarnings:
			o.Warnings = append(o.Warnings, "further warnings are only in the events")
		}
	}
	if d := n.Doubt; d != nil {
		o.Doubts = slices.DeleteFunc(slices.Clone(o.Doubts),
			func(old Doubt) bool { return old.Slot == d.Slot && old.Database == d.Database })
		if len(d.Keys) > 0 {
			o.Doubts = append(o.Doubts, *d)
		}
	}
	if n.Run != nil {
		runs := map[string]string{}
		maps.Copy(runs, o.Runs)
		runs[n.Run.Node] = n.Run.Run
		o.Runs = runs
	}
}

// applyAsk changes the state as a user asks, if the current state allows it.
func (o *Operation) applyAsk(ask *Ask) error {
	allowed := map[State][]State{
		Running:    {Paused, Failed},
		Paused:     {Running},
		Cancelling: {Running, Paused, Holding, Failed},
	}
	o.Force = o.Force || ask.Force
	if ask.DropKeysOf != "" {
		o.DropKeysOf = slices.Concat(o.DropKeysOf, strings.Split(ask.DropKeysOf, ","))
	}
	if ask.State != "" {
		if ask.State == o.State {
			return nil
		}
		if !slices.Contains(allowed[ask.State], o.State) {
			return refuse(409, "operation %s is %s", o.ID, o.State)
		}
		o.State = ask.State
		o.Ended, o.Advice, o.Since = nil, "", nil
	}
	if ask.TakeBack != nil {
		o.TakeBack, o.Advice = *ask.TakeBack, ask.Advice
	}
	if !ask.Release.Empty() {
		if o.State.Ended() {
			return refuse(409, "operation %s is %s already", o.ID, o.State)
		}
		o.Released = o.Released.Or(ask.Release)
		if o.State == Holding {
			o.State = Running
		}
	}
	return nil
}

func (o *Operation) proceed(p *Progress) {
	o.Origins = append(o.Origins, p.Origins...)
	if p.Moved != nil {
		o.addMoved(*p.Moved)
		o.Done = o.Done.Or(p.Moved.Slots)
		o.Held = o.Held.Without(p.Moved.Slots)
	}
	o.Held = o.Held.Or(p.Held)
	if p.Finished != "" {
		o.Finished = append(o.Finished, p.Finished)
		o.Stopping = nil
	}
	if p.Stopping != nil {
		o.Stopping = p.Stopping
	}
	o.KeysMigrated += p.Keys
	o.KeysLeft = max(0, o.KeysLeft-p.Keys)
	o.Busy += p.Busy
	if p.Left != nil {
		o.KeysLeft = *p.Left
	} else {
		o.Since, o.LastError = nil, ""
	}
}
