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
	End        *End        `json:"end,omitempty"`
	Plan       *Plan       `json:"plan,omitempty"`
	Controller *Controller `json:"controller,omitempty"`
}

// Accept starts an operation.
type Accept struct {
	Spec   Spec   `json:"spec"`
	Key    string `json:"key,omitempty"`    // Idempotency-Key
	Digest string `json:"digest,omitempty"` // of the request that came with the key
}

// Ask is a user's request about a running operation: another state, or held slots to be completed.
type Ask struct {
	State   State          `json:"state,omitempty"`
	Release topology.Slots `json:"release"`
	// whether to move the slots back once the operation has ended
	TakeBack *bool  `json:"take_back,omitempty"`
	Advice   string `json:"advice,omitempty"` // why that is impossible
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
}

// Controller is a member of the group.
type Controller struct {
	ID      string `json:"id"`
	Address string `json:"address"` // of its API
	Raft    string `json:"raft"`    // where it listens for other controllers
	Folder  string `json:"folder"`  // id of its data folder: a controller with another folder has lost its votes
	Gone    bool   `json:"gone,omitempty"`
}
