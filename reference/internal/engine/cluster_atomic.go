package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Atomic slot migration (docs/protocol/atomic-migration.md): its events and its end. cluster_atomic_send.go has the
// source's part, cluster_atomic_receive.go the target's, cluster_atomic_valkey.go and cluster_atomic_redis.go the
// commands of Valkey and Redis.

// slotMove is an atomic migration in which we are or were involved.
type slotMove struct {
	migration.Move
	main   *Session // connection to the other node for changes; nil: none
	second *Session // separate connection for the snapshot (Redis only)

	links map[*Session]*nodeLink // those of the two that we have opened

	copying  *slotCopy // on the source: the snapshot being sent; nil: not started, or complete
	kept     []byte    // changes that are applied after the snapshot
	followed bool      // on the source: changes are being sent
	asked    bool      // on the source: the target has almost everything and asks to pause writes
	sent     int64     // bytes of changes that were sent or, on a Redis target, applied
	arrived  int       // on a Valkey target: bytes received since the last turn

	nextKeepalive clock.Millis // when to send the next keepalive (mono)
}

// slotMoves has all atomic migrations.
type slotMoves struct {
	all     []*slotMove // newest first
	active  int
	looked  uint64   // version of the slot table at the last check
	leaving slot.Set // changes to these slots are sent to their targets
	follows bool     // leaving is not empty
	held    slot.Set // writes to these slots are paused
	holds   bool     // held is not empty

	again   *slotMove    // a failed migration of Redis that will be retried; nil: none
	againAt clock.Millis // when (mono)
}

const (
	// movesKept is the number of finished migrations that are kept for status queries.
	movesKept = 1000
	// keepalivePeriod is the time between two keepalives.
	keepalivePeriod = clock.Millis(1000)
	// nearBytes is how much unapplied data a target may have when writes are paused: a few milliseconds of work.
	nearBytes = 64 << 10
	// nearTimeout is how long to wait for that before writes are paused anyway.
	nearTimeout = clock.Millis(1000)
)

// addMove starts a migration.
func (e *Engine) addMove(m *slotMove) {
	m.Begin(e.Now.Wall)
	m.nextKeepalive = e.Now.Mono + keepalivePeriod
	e.moves.all = slices.Insert(e.moves.all, 0, m)
	e.moves.active++
	if len(e.moves.all) > movesKept && e.moves.all[movesKept].State.Over() {
		e.moves.all = e.moves.all[:movesKept]
	}
	e.Host.Notice(fmt.Sprintf("Slot migration %s began: %s", m.Name, rangesText(m.Ranges)))
}

// activeMoves returns the unfinished migrations. It is a copy: they may end during a loop over it.
func (e *Engine) activeMoves() []*slotMove {
	if e.moves.active == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.moves.all), func(m *slotMove) bool { return m.State.Over() })
}

// moveOf returns the migration that a slot is part of, or nil.
func (e *Engine) moveOf(s slot.Slot) *slotMove {
	for _, m := range e.activeMoves() {
		if m.Slots.Has(s) {
			return m
		}
	}
	return nil
}

// applyEvent applies an event to a migration and carries out the actions.
func (e *Engine) applyEvent(m *slotMove, event migration.Event) {
	before := m.copyChannel()
	sendCommand, do, err := m.Happened(e.Now.Wall, event)
	if err != nil {
		e.failMove(m, "Unexpected state machine transition: "+err.Error())
		return
	}
	switch {
	case event == migration.Copied:
		e.sendCommand(before, sendCommand)
	case sendCommand != "":
		e.sendCommand(m.main, sendCommand)
	}
	switch do {
	case migration.Copy:
		e.beginCopy(m)
	case migration.Hold:
		m.asked = true
		e.holdIfReady(m)
	case migration.TakeOver:
		e.takeOver(m)
	case migration.Join:
		e.join(m)
	case migration.Apply:
		e.applyKept(m)
	}
}

// sendCommand sends a command to the other node.
func (e *Engine) sendCommand(to *Session, words ...string) {
	to.Reply.Buf = resp.AppendCommandStrings(to.Reply.Buf, append([]string{"CLUSTER", "SYNCSLOTS"}, words...)...)
	e.sends(to)
}

// failMove ends a migration with an error. See ATOMIC-4.
func (e *Engine) failMove(m *slotMove, trouble string) { e.endMove(m, migration.Failed, trouble) }

// endMove ends a migration. The slot table decides who owns the slots; the target deletes the keys of those it does not
// own.
func (e *Engine) endMove(m *slotMove, as migration.State, trouble string) {
	if m.State.Over() {
		return
	}
	m.End(e.Now.Wall, as, trouble)
	e.moves.active--
	for _, s := range []*Session{m.main, m.second} {
		if s != nil {
			s.move = nil
			e.disconnect(s)
		}
	}
	m.main, m.second, m.links, m.kept = nil, nil, nil, nil
	if m.Side == migration.Puller && as == migration.Failed {
		e.moves.again, e.moves.againAt = m, e.Now.Mono+retryPeriod
	}
	if m.Side.Gives() {
		e.stopSending(m)
	} else {
		e.stopReceiving(m)
	}
	line := fmt.Sprintf("Slot migration %s is over: %s", m.Name, m.State)
	if trouble != "" {
		line += ": " + trouble
	}
	e.Host.Notice(line)
}

// lostMove handles the end of one of a migration's connections. Once the target may take over, only the slot table
// shows the result. See ATOMIC-9, ATOMIC-10.
func (e *Engine) lostMove(s *Session) {
	m := s.move
	s.move = nil
	switch {
	case m.State.Over():
		return
	case m.Side.Gives() && m.Decided():
		m.main = nil
		return
	case s == m.second && m.copying == nil && m.Side.Gives():
		m.second = nil
		return
	}
	if m.main == s {
		m.main = nil
	}
	other := m.otherSide()
	e.failMove(m, fmt.Sprintf(
		"Connection lost to %s. Check CLUSTER GETSLOTMIGRATIONS on the %s node for more information.", other, other))
}

// tickMoves does the periodic work of migrations, and fails those that time out.
func (e *Engine) tickMoves() {
	e.pullAgain()
	if e.moves.active == 0 {
		return
	}
	e.followOwners()
	silence := 1000 * e.Config.Millis("repl-timeout")
	for _, m := range e.activeMoves() {
		e.sendCopy(m)
		e.holdIfReady(m)
		switch m.State {
		case "streaming-buffer":
			e.applyKept(m)
		case "catching-up":
			e.catchUp(m)
		}
		switch {
		case m.State.Over(), m.Side == migration.Watcher:
		case m.Held != 0 && e.Now.Wall-m.Held > e.Config.Millis("cluster-slot-migration-write-pause-timeout"):
			e.failMove(m, "Unpaused before migration completed (migration may have succeeded with lost writes)")
		case !m.Decided() && e.Now.Wall-m.Heard > silence:
			e.failMove(m, "Timed out after too long with no interaction")
		case e.Now.Mono >= m.nextKeepalive:
			m.nextKeepalive = e.Now.Mono + keepalivePeriod
			if m.Side == migration.Puller {
				m.nextKeepalive = e.Now.Mono + ackPeriod // the source pauses writes depending on our offset
			}
			e.sendKeepalive(m)
		}
	}
}

// movesDeadline returns when tickMoves is due (mono).
func (e *Engine) movesDeadline() clock.Millis {
	first := Never
	if e.moves.again != nil {
		first = max(e.moves.againAt, e.Now.Mono+1)
	}
	for _, m := range e.activeMoves() {
		if m.Side == migration.Watcher { // it waits for our primary
			continue
		}
		first = min(first, m.nextKeepalive, e.copyDeadline(m))
		if m.State == "streaming-buffer" || m.State == "catching-up" {
			first = e.Now.Mono
		}
	}
	return first
}

// followOwners checks the migrations after a change of the slot table.
func (e *Engine) followOwners() {
	if e.Cluster == nil || e.moves.looked == e.Cluster.Version() {
		return
	}
	e.moves.looked = e.Cluster.Version()
	for _, m := range e.activeMoves() {
		owner := ""
		if p := e.Cluster.OwnerOf(&m.Slots); p != nil {
			owner = p.ID.String()
		}
		switch {
		case m.Side == migration.Watcher, owner == m.Source && !e.replica:
		case m.Side.Gives() && owner == m.Target:
			e.endMove(m, m.succeeded(), "")
		case m.Side.Gives():
			e.failMove(m, "Slots are no longer owned by myself")
		default:
			e.failMove(m, "Slots are no longer owned by source node")
		}
	}
}

// succeeded returns the final state as Redis or Valkey calls it.
func (m *slotMove) succeeded() migration.State {
	if m.Side == migration.Giver || m.Side == migration.Puller {
		return migration.Completed
	}
	return migration.Success
}

// failMoves ends all migrations with an error.
func (e *Engine) failMoves(trouble string) {
	for _, m := range e.activeMoves() {
		e.failMove(m, trouble)
	}
}

// rangesText formats slots as Redis and Valkey do: 0-9 20-29.
func rangesText(ranges []slot.Range) string {
	texts := make([]string, len(ranges))
	for i, r := range ranges {
		texts[i] = fmt.Sprintf("%d-%d", r.From, r.To)
	}
	return strings.Join(texts, " ")
}

// parseRanges parses the format of rangesText.
func parseRanges(text string) (ranges []slot.Range, ok bool) {
	for _, word := range strings.Fields(text) {
		from, to, _ := strings.Cut(word, "-")
		first, firstOK := slot.Parse([]byte(from))
		last, lastOK := slot.Parse([]byte(to))
		if !firstOK || !lastOK || first > last {
			return nil, false
		}
		ranges = append(ranges, slot.Range{From: first, To: last})
	}
	return ranges, len(ranges) > 0
}

// abandonMoves ends our part in migrations when we become a replica. The new primary sends the slots again, or deletes
// what we received; until then that stays hidden.
func (e *Engine) abandonMoves() {
	e.moves.again = nil
	e.followOwners()
	for _, m := range e.activeMoves() {
		if m.Side.Gives() {
			e.failMove(m, "A failover occurred during slot migration")
			continue
		}
		for _, s := range []*Session{m.main, m.second} {
			if s != nil {
				s.move = nil
				e.disconnect(s)
			}
		}
		m.main, m.second, m.links, m.kept = nil, nil, nil, nil
		m.Side = migration.Watcher
		m.Begin(e.Now.Wall)
	}
}

// setSlotError returns the error of CLUSTER SETSLOT for a slot in a migration. See ATOMIC-3.
func (m *slotMove) setSlotError() string {
	if m.Side.Gives() {
		return "ERR Slot export in progress."
	}
	return "ERR Slot import in progress."
}
