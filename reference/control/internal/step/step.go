// Package step has what package work asks of its caller, and the answers.
package step

import (
	"iter"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Course is the steps of an operation, or of a part of it.
type Course = iter.Seq[*Step]

// Step is one thing to do. One of the first fields is the request; the others are the result.
type Step struct {
	Look bool   // query all nodes; the result is Seen
	Node string // send Commands to this node: an id, or an address while it is no member
	// sent in one pipeline; the result is Replies. The caller adds the credentials to MIGRATE
	Commands [][]string
	Record   *journal.Entry // commit this to the journal
	Wait     time.Duration  // wait, but no longer than until the operation's state changes
	Lanes    []Course       // run all of these, concurrently if possible
	Alone    Course         // run this while no other lane or operation runs such a course

	// How Commands are sent.
	Database int
	// Apart sends them in pipelines of this length, in any order, and no further one after an error reply.
	Apart   int
	Timeout time.Duration    // for each pipeline
	Before  time.Time        // unless zero: fail instead of sending them after this time
	Source  *topology.Member // of the slots that they claim, as just seen

	Seen      *topology.Cluster
	Replies   []Reply
	Operation *journal.Operation // the journal's state after the step
	Now       time.Time          // after the step
	Took      time.Duration
	Err       error
}

// Reply is what a node answered to one command.
type Reply struct {
	Err    string // an error reply, such as "ERR Unknown node"
	Text   string
	Number int64
	List   []string
}
