package engine

import (
	"bytes"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/migration"
)

// The target's part of an atomic migration. The keys are in the keyspace from the start, but hidden from clients, and
// our replicas receive them in the stream. So nothing has to be copied when the slots become ours.

// beginReceiving hides the slots and deletes old keys in them. See ATOMIC-6.
func (e core) beginReceiving(m *slotMove) {
	if m.Side != migration.Watcher {
		e.DropSlots(&m.Slots) // keys left by an earlier owner
	}
	e.databases[0].keys.Hide(&m.Slots)
}

// receiveMove executes a request of the source. There is no reply.
func (e core) receiveMove(s *Session, args [][]byte) Status {
	m := s.move
	m.Heard = e.Now.Wall
	word, ok := wordOfMove(args)
	switch {
	case m.Side.Gives():
		e.receiveAck(m, args)
		return statusOf(s)
	case ok:
		e.applyEvent(m, migration.Event(word))
		return statusOf(s)
	}
	if e.pauses.stopWrites() { // our offset must not grow
		e.park(s)
		return Parked
	}
	for _, arg := range args {
		m.arrived += len(arg)
	}
	e.carryOut(m, args)
	return statusOf(s)
}

// catchUp asks the source to pause writes once little data arrives per turn: the changes that had to wait for the
// snapshot are applied, and the pause will be short.
func (e core) catchUp(m *slotMove) {
	near := m.arrived < nearBytes/2 || e.Now.Wall-m.Changed > nearTimeout
	m.arrived = 0
	if near {
		e.applyEvent(m, migration.Applied)
	}
}

func statusOf(s *Session) Status {
	if s.closing {
		return Closing
	}
	return Done
}

// wordOfMove parses CLUSTER SYNCSLOTS word.
func wordOfMove(args [][]byte) (word string, ok bool) {
	if len(args) < 3 || !Is(args[0], "CLUSTER") || !Is(args[1], "SYNCSLOTS") {
		return "", false
	}
	return string(bytes.ToUpper(args[2])), true
}

// carryOut executes a command of the source and propagates it. An error ends the migration, because the data sets would
// differ. See ATOMIC-11, ATOMIC-14.
func (e core) carryOut(m *slotMove, args [][]byte) {
	e.BeginWork()
	s := &e.arriving
	s.Reply.Buf = s.Reply.Buf[:0]
	r := []Request{{Args: args}}
	e.Prepare(r)
	if r[0].cmd == nil { // renamed or disabled by rename-command
		r[0].cmd, r[0].container = table.lookup(args)
	}
	e.dispatch(s, &r[0])
	switch reply := s.Reply.Buf; {
	case bytes.HasPrefix(reply, []byte("-OOM")):
		e.failMove(m, "Ran out of memory (OOM) during slot import")
	case isError(reply):
		e.failMove(m, fmt.Sprintf("Failed to process command during slot migration: %.64q failed with %.200q", args[0],
			bytes.TrimRight(reply, "\r\n")))
	}
}

// takeOver makes us the owner of the slots. The source learns of it on the bus, and redirects its clients.
func (e core) takeOver(m *slotMove) {
	if e.Cluster.Paused() { // with a new epoch, we would take all slots back from the replica that is replacing us
		e.failMove(m, "A failover occurred during slot import")
		return
	}
	e.Cluster.TakeSlots(e.Now, &m.Slots)
	e.moves.looked = e.Cluster.Version()
	e.endMove(m, m.succeeded(), "")
}

// stopReceiving shows the keys or deletes them, and propagates that. Keys in our own slots are never deleted, and our
// primary's stream and the append-only file have their deletions already.
func (e core) stopReceiving(m *slotMove) {
	succeeded := m.State == migration.Success || m.State == migration.Completed
	decides := !e.replica && !e.outgoing.relayed && e.loading == nil
	if !succeeded && decides {
		foreign := m.Slots
		foreign.Subtract(e.Cluster.Myself().Slots)
		e.DropSlots(&foreign)
	}
	e.databases[0].keys.Show(&m.Slots)
	switch {
	case !decides:
	case succeeded:
		// The append-only file must not say so before nodes.conf does: without a result, a restart goes by the slots.
		e.propagateAfterSave(m.result("SUCCESS"))
	default:
		e.Propagate(m.result("FAILED")...)
	}
}

// result returns the command that tells replicas of the end of a migration.
func (m *slotMove) result(state string) [][]byte {
	if m.Side == migration.Puller {
		return m.stateCommand()
	}
	return bytes.Fields([]byte("CLUSTER SYNCSLOTS FINISH STATE " + state + " NAME " + m.Name))
}
