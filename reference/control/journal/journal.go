// Package journal has the released names of the controllers' replicated state. The state itself is internal, so that
// its stored format can gain fields.
package journal

import "github.com/clusterspec/clusterspec/reference/control/internal/journal"

// The journal, its entries and its operations.
type (
	Accept     = journal.Accept
	Ask        = journal.Ask
	Controller = journal.Controller
	Doubt      = journal.Doubt
	End        = journal.End
	Entry      = journal.Entry
	Event      = journal.Event
	Founder    = journal.Founder
	Journal    = journal.Journal
	Kind       = journal.Kind
	Move       = journal.Move
	Moved      = journal.Moved
	Note       = journal.Note
	Operation  = journal.Operation
	Plan       = journal.Plan
	Progress   = journal.Progress
	Refusal    = journal.Refusal
	Risk       = journal.Risk
	Run        = journal.Run
	Seen       = journal.Seen
	Spec       = journal.Spec
	State      = journal.State
	Trouble    = journal.Trouble
)

// The kinds, states and modes of operations.
const (
	AddNode    = journal.AddNode
	Assign     = journal.Assign
	Cancelled  = journal.Cancelled
	Cancelling = journal.Cancelling
	Completed  = journal.Completed
	Failed     = journal.Failed
	Failover   = journal.Failover
	Formation  = journal.Formation
	Holding    = journal.Holding
	Lost       = journal.Lost
	Migrate    = journal.Migrate
	Paused     = journal.Paused
	Remove     = journal.Remove
	Replicate  = journal.Replicate
	Rolling    = journal.Rolling
	Running    = journal.Running
)

// New is the state before the first entry.
func New() *Journal { return journal.New() }

// Load reads what Save wrote.
func Load(data []byte) (*Journal, error) { return journal.Load(data) }

// OperationID is the id of the operation that the entry at index starts.
func OperationID(index uint64) string { return journal.OperationID(index) }
