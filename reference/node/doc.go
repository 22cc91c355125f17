// Package node is a complete cluster node without sockets. It joins the cluster machine, the keyspace, the commands,
// replication and migration. It is pure: bytes and time come in through methods, and what has to be done is returned as
// Effects.
//
// # The driver
//
// A driver (reference/server, or a simulator) owns the sockets, timers and files. It calls these methods from one
// goroutine:
//
//   - Accept for every accepted connection (Kind Client or BusIn), and Connected for every successful dial;
//   - Receive with the bytes received on a Conn, which are only read during the call;
//   - Wrote when bytes of Conn.Out were written, and Closed when a connection ended or a dial failed;
//   - Turn after each batch of these calls, and no later than the Deadline of the last Effects.
//
// It then carries out the Effects that Turn returned, in this order:
//
//  0. If Effects.Sleep is set, block for that time.
//  1. If Effects.Append is set, append its Data to the append-only file, fsync the whole file if Sync is set, and call
//     Appended with the result. If that succeeded and there is a Switch, make it and call FilesSwitched; a Switch with
//     First comes before the data. If one of the two methods returns an Exit, do that and nothing else: with
//     appendfsync always, nothing may be sent that can still be lost. If Flush is set, start an fsync in the background
//     in any case, and call Flushed when it is done. Then set Effects.Append to nil. This comes before nodes.conf, so
//     that a node that restarts as the owner of a slot has the keys that came with it.
//  2. If Effects.Save is set, write nodes.conf (atomically, and with fsync if Sync is set) before sending anything, and
//     call Saved with the result. If that failed, drop the rest of these Effects, call Turn again, and carry out what
//     that returns: it ends the node if the cluster machine asked for the save, as an unsaved vote must not be cast.
//     Then carry out the steps of Effects.Dump that are AtOnce.
//  3. Write Conn.Out of every Conn in Effects.Write, in order for each Conn. Write later what the socket does not
//     accept.
//  4. Close every Conn in Effects.Close; one with CloseAfterWrite only when its Out is empty. Abandon a Conn that is
//     still connecting.
//  5. Dial every Conn in Effects.Dial at its Addr, and answer each with Connected or Closed.
//  6. Carry out the rest of Effects.Dump in order, without waiting for the disk. The steps of one run write a file that
//     replaces the snapshot when its last step is on disk. Call Dumped when a step is done, unless it is a Drop.
//  7. If Effects.Exit is set, stop.
//
// Bytes are only written after the Turn that follows them, so steps 1 and 2 come before every reply and every frame.
//
// # Files
//
// The inputs are in node.go. client.go passes requests to the command engine, and link.go frames to the cluster
// machine, whose requests machine.go carries out. upstream.go (the link), sync.go (the snapshot) and stream.go (the
// commands) are the replica's side of replication; the primary's side is in the engine. loading.go loads a snapshot and
// replay.go an append-only file, both through pager.go. migrations.go carries out MIGRATE, and role.go changes between
// primary and replica. turn.go collects what has to be done.
package node
