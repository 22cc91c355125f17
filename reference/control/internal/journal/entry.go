package journal

import (
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Entry is one decision or result. Exactly one of the pointers is set.
type Entry struct {
	Time      time.Time `json:"time"`
	By        string    `json:"by,omitempty"`        // who asked, and from where; empty for the controller itself
	Operation string    `json:"operation,omitempty"` // id of the operation it belongs to; empty where it starts one

	Accept     *Accept     `json:"accept,omitempty"`
	Ask        *Ask        `json:"ask,omitempty"`
	Progress   *Progress   `json:"progress,omitempty"`
	Trouble    *Trouble    `json:"trouble,omitempty"`
	Note       *Note       `json:"note,omitempty"`
	End        *End        `json:"end,omitempty"`
	Plan       *Plan       `json:"plan,omitempty"`
	Controller *Controller `json:"controller,omitempty"`
}

// isEvent reports whether users are told of the entry. Counters and bookkeeping only show in the operation.
func (e *Entry) isEvent() bool {
	if p := e.Progress; p != nil {
		return p.Moved != nil || !p.Held.Empty() || p.Finished != ""
	}
	return e.Note == nil || e.Note.Warning != ""
}

// Accept starts an operation.
type Accept struct {
	Spec   Spec   `json:"spec"`
	Key    string `json:"key,omitempty"`    // Idempotency-Key
	Digest string `json:"digest,omitempty"` // of the request that came with the key
	// Warnings are the risks that the user has accepted, and what could not be checked.
	Warnings []string `json:"warnings,omitempty"`
}

// Ask is a user's request about a running operation: another state, or held slots to be completed.
type Ask struct {
	State   State          `json:"state,omitempty"`
	Release topology.Slots `json:"release"`
	// whether to move the slots back once the operation has ended
	TakeBack *bool  `json:"take_back,omitempty"`
	Advice   string `json:"advice,omitempty"` // why that is impossible
	Force    bool   `json:"force,omitempty"`  // go on in spite of risks
	// DropKeysOf has further ids for Spec.DropKeysOf, separated by commas.
	DropKeysOf string `json:"drop_keys_of,omitempty"`
	// Alone refuses to take up a failed operation while another one is in its way. Older entries lack it.
	Alone bool `json:"alone,omitempty"`
}

// Progress is what was done since the last entry.
type Progress struct {
	Moved    *Moved         `json:"moved,omitempty"`
	Held     topology.Slots `json:"held"`
	Finished string         `json:"finished,omitempty"` // a node that a rolling change is done with
	Stopping *Run           `json:"stopping,omitempty"` // a node that is about to be restarted
	Keys     int64          `json:"keys,omitempty"`
	Busy     time.Duration  `json:"busy,omitempty"`
	Left     *int64         `json:"left,omitempty"`    // keys still to be moved, counted again
	Origins  []Moved        `json:"origins,omitempty"` // owners of slots that are about to move
}

// Trouble is the error that holds an operation up while it retries.
type Trouble struct {
	Error string `json:"error"`
	// Waiting says that it is no failure, and may take any time.
	Waiting bool `json:"waiting,omitempty"`
}

// Note is something that an operation has found out on its way. Unlike Progress, it is no success.
type Note struct {
	Warning string `json:"warning,omitempty"`
	// Alarm says that a user has to act on the warning: the operation does its work, and then fails with it.
	Alarm bool   `json:"alarm,omitempty"`
	Doubt *Doubt `json:"doubt,omitempty"` // replaces that of the same slot and database; one without keys removes it
	Run   *Run   `json:"run,omitempty"`   // the process of a node that keys move from or to
}

// Doubt is keys of a MIGRATE that the target did not confirm. They stayed at the source, but may have arrived too.
type Doubt struct {
	Slot     int      `json:"slot"`
	Database int      `json:"database"`
	Keys     [][]byte `json:"keys"`
}

// End ends an operation.
type End struct {
	State  State  `json:"state"`
	Error  string `json:"error,omitempty"`
	Advice string `json:"advice,omitempty"`
}

// Plan is a list of proposed moves, valid for one state of the cluster.
type Plan struct {
	ID      string    `json:"id"`
	Tag     string    `json:"tag"`
	Created time.Time `json:"created"`
	Moves   []Move    `json:"moves"`
	Remove  string    `json:"remove,omitempty"` // the node that is drained
	Risks   []Risk    `json:"risks,omitempty"`  // when it was made
}

// Risk is something that would make an operation fail or do harm.
type Risk struct {
	Kind   string `json:"kind" enum:"memory,large-key,version,database,stray-keys,permission,writes,functions,users,open-slots,modules,members,last-copy,not-ready,primary-down,unchecked,lost-writes,settings"`
	Detail string `json:"detail"`
	// DropKeysOf is set if keys would be lost.
	DropKeysOf string `json:"drop_keys_of,omitempty" doc:"Id of the node whose keys would be lost; force does not accept that, only drop_keys_of with this id"`
	Firm       bool   `json:"firm,omitempty" doc:"Nothing accepts it: it has to be corrected"`
}

// Controller is a member of the group.
type Controller struct {
	ID      string `json:"id"`
	Address string `json:"address"` // of its API
	Raft    string `json:"raft"`    // where it listens for other controllers
	Folder  string `json:"folder"`  // id of its data folder: a controller with another folder has lost its votes
	Gone    bool   `json:"gone,omitempty"`
}
