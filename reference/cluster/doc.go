// Package cluster implements the cluster protocol of one node: membership, failure detection, slot ownership, and
// elections. It speaks the cluster bus as redis-server 7.2 does and can share a cluster with redis-server 7.0 and
// later.
//
// A Machine is pure. Time and frames are arguments, random numbers come from Config.Rand, and actions are returned as
// Effects. It has no goroutines, no locks and no sockets, and the same inputs always give the same outputs. Comments
// cite the chapters of the protocol ("docs/protocol/claims.md"), its requirements (`clusterspec explain VOTE-2` prints
// one) and, in parentheses, the function of Redis that does the same.
//
// # The driver's duties
//
// The driver owns the sockets and files (reference/node, or the simulator). It calls, from one goroutine:
//
//   - Accepted for every connection to the bus port, Connected for every Dial that succeeded, Closed for every link
//     that ended by itself and for every Dial that failed; a link that it closes because of a Hangup needs no
//     Closed;
//   - Receive for every whole frame, Dropped for every frame that bus.Frame.Parse refused with bus.ErrDropped;
//   - Tick at the time of Deadline; a late call is harmless, an early one does nothing;
//   - Meet, AddSlots, Failover and the like for the commands of clients;
//   - BeforeSleep once after each batch of these calls, before anything is written.
//
// After each call, or at the latest after BeforeSleep, it carries out the Effects in order. If one of them is a Save,
// m.AppendFile(nil) must be on disk before any byte of that turn is sent to a node or a client. A vote that is not on
// disk must not be cast (docs/protocol/elections.md). If the file cannot be written, the node must stop.
//
// A Send may name a link whose Dial is still under way: keep the bytes until it is connected (docs/protocol/bus.md).
// Links need TCP keep-alive and a limit for unacknowledged data (TCP_USER_TIMEOUT): while a peer sends on its own link,
// the machine does not close ours, even if nothing gets through (docs/protocol/failure-detection.md).
//
// # Deliberate errors
//
// The rules are methods of the type protocol, and know nothing of deliberate errors. Those are edits of the rules, in
// defects.edits. The methods of Machine are generated from both: each calls its rule or, on a node with deliberate
// errors, runs an edited copy. After changing a rule, run go generate ./internal/twin.
package cluster
