package cluster

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/bus"
)

// Note is an event for the log. The checkers of the simulator read them as well.
type Note struct {
	Kind   NoteKind
	Peer   bus.NodeID // the node concerned; zero: ourselves
	Name   string     // its cluster-announce-human-nodename, or else its address
	Epoch  uint64     // the epoch concerned; 0 for kinds without one
	Detail string     // a reason or a number; empty for most kinds
}

// NoteKind is the kind of event.
type NoteKind uint8

// The kinds of Note.
const (
	PeerMet           NoteKind = iota // a handshake is complete
	PeerLearned                       // gossip added a node
	PeerForgotten                     // a node was removed
	HandshakeTimedOut                 // a handshake got no reply in time
	AddressChanged                    // a node has a new address
	AddressLost                       // another node replies at a node's address
	OwnAddress                        // our own address was detected
	PeerSuspected                     // PFAIL was set
	PeerReported                      // a primary reports a node as PFAIL or FAIL; Detail has the primary
	PeerFailed                        // FAIL was set
	PeerBack                          // FAIL was cleared
	StateChanged                      // the cluster is up, or down
	ClusterDown                       // Detail has the reason why it is down
	EpochBumped                       // our configEpoch has a new value
	VoteGranted                       // we voted for a replica
	VoteRefused                       // we refused to vote; Detail has the reason
	ElectionScheduled                 // we will request votes
	ElectionHastened                  // we need not wait any longer, as the best replica
	ElectionStarted                   // we requested votes
	ElectionReset                     // we gave up an election for another one
	ElectionWon                       // we have the votes of a majority
	ElectionExpired                   // there were too few votes in time
	ElectionRefused                   // we must not request votes; Detail has the reason
	BecamePrimary                     // our role changed
	BecameReplica                     // our role or our primary changed
	PrimaryReplaced                   // our primary became a replica, and we follow its primary
	OrphanAdopted                     // we move to a primary without replicas
	ShardFailedOver                   // a replica has replaced the primary of another shard
	SourceFailedOver                  // likewise, and slots are imported from that shard
	TargetFailedOver                  // likewise, and slots migrate to that shard
	OpenSlotsMoved                    // Detail has how many slots these were
	ManualStarted                     // CLUSTER FAILOVER was accepted
	ManualPaused                      // our replica takes over, and our writes are paused
	ManualReady                       // we have all data of our primary and may take over
	ManualTimedOut                    // a manual failover timed out
	FrameSent                         // Detail has its type
	UpdateSent                        // we sent a node the newer owner of slots that it claims
	SlotsLost                         // another node took slots of ours; their keys are deleted
	LastSlotLost                      // another node took our last slot, and we stay a primary
	WasReset                          // CLUSTER RESET
)

// notePhrases are the log lines. They have the words of Redis's and Valkey's log that scripts and tests wait for.
var notePhrases = [...]string{
	PeerMet:           "Handshake with node {node} completed",
	PeerLearned:       "Gossip added node {node}",
	PeerForgotten:     "Forgot node {node}",
	HandshakeTimedOut: "Handshake timed out with node {node}",
	AddressChanged:    "Address updated for node {node}: {detail}",
	AddressLost:       "PONG contains mismatching sender ID: another node replies at the address of {node}",
	OwnAddress:        "IP address for this node updated to {detail}",
	PeerSuspected:     "NODE {node} possibly failing",
	PeerReported:      "Node {detail} reported node {node} as not reachable",
	PeerFailed:        "Marking node {node} as failing",
	PeerBack:          "Clear FAIL state for node {node}: it is reachable again",
	StateChanged:      "Cluster state changed: {detail}",
	ClusterDown:       "Cluster is currently down: {detail}",
	EpochBumped:       "configEpoch set to {epoch}: {detail}",
	VoteGranted:       "Failover auth granted to {node} for epoch {epoch}",
	VoteRefused:       "Failover auth denied to {node} for epoch {epoch}: {detail}",
	ElectionScheduled: "Start of election delayed for {detail}",
	ElectionHastened:  "{detail} and can initiate the election immediately",
	ElectionStarted:   "Starting a failover election for epoch {epoch}",
	ElectionReset:     "Failover election in progress for epoch {epoch}, but {detail}. Resetting the election",
	ElectionWon:       "Failover election won for epoch {epoch}: {detail}",
	ElectionExpired:   "Failover attempt expired in epoch {epoch}: {detail}",
	ElectionRefused:   "Currently unable to failover: {detail}",
	BecamePrimary:     "This node is now a primary with configEpoch {epoch}",
	BecameReplica:     "Reconfiguring myself as a replica of {node}",
	PrimaryReplaced:   "I'm a sub-replica! Reconfiguring myself as a replica of {detail}",
	OrphanAdopted:     "Migrating to orphaned primary {node}",
	ShardFailedOver:   "A failover occurred in shard {detail}",
	SourceFailedOver:  "Failover occurred in migration source. Update importing source for {detail}",
	TargetFailedOver:  "Failover occurred in migration target. {detail}",
	OpenSlotsMoved:    "{detail}",
	ManualStarted:     "{detail} accepted, to replace {node}",
	ManualPaused:      "Manual failover requested by replica {node}",
	ManualReady:       "All data of the primary processed, manual failover can start",
	ManualTimedOut:    "Manual failover timed out",
	FrameSent:         "Sending {detail} packet to node {node} on its link",
	UpdateSent:        "Node {node} has old slots configuration, sending an UPDATE message about {detail}",
	SlotsLost:         "Deleting keys in dirty slot {detail}, which {node} owns now",
	LastSlotLost:      "My last slot was migrated to node {node}. I am now an empty primary",
	WasReset:          "Cluster reset",
}

// String returns the log line of a kind, with placeholders.
func (k NoteKind) String() string { return notePhrases[k] }

// String returns the note as a log line.
func (n Note) String() string {
	return strings.NewReplacer("{node}", titled(n.Peer, n.Name), "{epoch}", strconv.FormatUint(n.Epoch, 10),
		"{detail}", n.Detail).Replace(n.Kind.String())
}

func (m protocol) note(kind NoteKind, p *Peer, epoch uint64, detail string) {
	n := Note{Kind: kind, Epoch: epoch, Detail: detail}
	if p != nil {
		n.Peer, n.Name = p.ID, p.name()
	}
	m.emit(n)
}

// titled returns a node as log lines show it: its id and its human-readable name.
func titled(id bus.NodeID, name string) string { return id.String() + " (" + name + ")" }

// title is titled for a known node.
func (p *Peer) title() string { return titled(p.ID, p.name()) }

// name is the node's human-readable name: cluster-announce-human-nodename, or else its address.
func (p *Peer) name() string {
	if p.Nodename != "" {
		return p.Nodename
	}
	if strings.Contains(p.IP, ":") {
		return fmt.Sprintf("[%s]:%d", p.IP, p.Port)
	}
	return fmt.Sprintf("%s:%d", p.IP, p.Port)
}
