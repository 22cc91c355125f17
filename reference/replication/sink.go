package replication

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Sink is a replica's side of a connection to its primary: the handshake (docs/protocol/replication.md), then a full or
// partial synchronization and the stream. Each connection needs a new Sink.
type Sink struct {
	// Out has the data to send to the primary. The caller removes it after each call.
	Out []byte
	// OnDisk is the fsynced offset of our append-only file; -1: no file.
	OnDisk int64

	cfg      SinkConfig
	step     step
	answers  int    // expected +OK replies in stepConfigure
	line     []byte // incomplete line at the start of the input
	snapshot snapshot
	lastIO   clock.Millis
	nextAck  clock.Millis
}

// SinkConfig describes the replica and its data.
type SinkConfig struct {
	// Have and HaveOffset are our replication id and offset. With a zero Have, the Sink asks for a full
	// synchronization.
	Have       ID
	HaveOffset int64
	// ListeningPort is our client port.
	ListeningPort uint16
	// NodeID is our cluster node id, with which a primary of Valkey can promote us at its shutdown; empty in standalone
	// mode.
	NodeID string
	// AnnounceIP is replica-announce-ip; empty: the primary uses the address of the connection.
	AnnounceIP string
	// User and Password are sent with AUTH; without a Password there is none.
	User, Password string
	// TakesSlots is set if the stream shall have the changes of open slots.
	TakesSlots bool
	// TakesOver is set if the other node is our replica, which our PSYNC promotes (FAILOVER).
	TakesOver bool
	// TimeoutMillis is repl-timeout.
	TimeoutMillis clock.Millis
}

// SnapshotHandler is a Handler that is notified of the start of a snapshot.
type SnapshotHandler interface {
	SnapshotBegins()
}

// SpoolHandler is a Handler that says where a snapshot is kept while it arrives. With others it is kept in memory.
type SpoolHandler interface {
	// Spool returns an empty Spool. The handler resets it when it has loaded the snapshot, or dropped the Sink.
	Spool() Spool
}

// Handler receives the data from the primary, in order.
type Handler interface {
	// FullSync announces a snapshot with this replication id and offset.
	FullSync(id ID, offset int64)
	// Snapshot receives the complete RDB file. An error ends the Sink.
	Snapshot(rdb []byte) error
	// Continue reports a partial synchronization from HaveOffset on, with a new replication id, or zero if it is the
	// same.
	Continue(id ID)
	// Stream receives data of the stream, split at any point. An error ends the Sink.
	Stream(b []byte) error
}

// State is the state of a link to a primary.
type State uint8

// The states of a link to a primary.
const (
	// Connecting: there was no reply yet.
	Connecting State = iota
	// Handshaking: connected, before the reply to PSYNC.
	Handshaking
	// Syncing: the snapshot is being received.
	Syncing
	// Connected: the stream is being received.
	Connected
)

// String returns the state as in ROLE.
func (s State) String() string { return [...]string{"connecting", "handshake", "sync", "connected"}[s] }

// ErrTimeout means that nothing was received for SinkConfig.TimeoutMillis.
var ErrTimeout = errors.New("timeout: no data from the primary")

// timeouts are Redis's messages for timeouts by state.
var timeouts = [...]string{
	Handshaking: "Timeout connecting to the MASTER", Syncing: "Timeout receiving bulk data from MASTER",
	Connected: "MASTER timeout: no data nor PING received",
}

// ErrTryLater means that the primary cannot serve replicas at the moment. Try again.
var ErrTryLater = errors.New("the primary is not able to serve a replica right now")

// valkeyVersion is the announced version of Valkey, which determines the RDB version that we get. Without it, a primary
// of Valkey 9 sends an older format, or nothing if that does not support its keys. Redis rejects this option, but
// applies those before it.
const valkeyVersion = "9.1.0"

// ackPeriod is the time between two REPLCONF ACKs.
const ackPeriod clock.Millis = 1000

// maxLineBytes is the longest reply during the handshake, the size of Redis's buffer.
const maxLineBytes = 1024

// step says how to interpret the next input.
type step uint8

const (
	stepPong step = iota
	stepConfigure
	stepPSYNC
	stepSnapshotHead
	stepSnapshot
	stepStream
)

// NewSink starts the handshake on a new connection.
func NewSink(cfg SinkConfig, now clock.Millis) *Sink {
	s := &Sink{cfg: cfg, lastIO: now, OnDisk: -1}
	s.send("PING")
	return s
}

// State returns the state of the link.
func (s *Sink) State() State {
	switch s.step {
	case stepStream:
		return Connected
	case stepSnapshotHead, stepSnapshot:
		return Syncing
	}
	return Handshaking
}

// Received returns the part of the snapshot that has arrived, possibly with its end mark.
func (s *Sink) Received() []byte {
	if s.step != stepSnapshot {
		return nil
	}
	data, _ := s.snapshot.spool.Bytes() // Receive reports the error at the end
	return data
}

// SetTimeout changes repl-timeout.
func (s *Sink) SetTimeout(millis clock.Millis) { s.cfg.TimeoutMillis = millis }

// LastIO returns when data was last received.
func (s *Sink) LastIO() clock.Millis { return s.lastIO }

// Receive processes data from the primary. After an error, close the connection.
func (s *Sink) Receive(now clock.Millis, data []byte, h Handler) error {
	s.lastIO = now
	for len(data) > 0 {
		switch s.step {
		case stepStream:
			return h.Stream(data)
		case stepSnapshot:
			var complete bool
			if data, complete = s.snapshot.receive(data); !complete {
				continue
			}
			rdb, err := s.snapshot.file()
			if err == nil {
				err = h.Snapshot(rdb)
			}
			if err != nil {
				return fmt.Errorf("loading the snapshot: %w", err)
			}
			s.snapshot = snapshot{}
			s.step, s.nextAck = stepStream, now
		default:
			line, rest, ok := s.nextLine(data)
			data = rest
			if len(s.line) > maxLineBytes {
				return fmt.Errorf("the primary's reply is longer than %d bytes: is it a Redis server?", maxLineBytes)
			}
			if !ok {
				continue
			}
			if err := s.reply(now, line, h); err != nil {
				return err
			}
			s.line = s.line[:0]
		}
	}
	return nil
}

// Tick sends a REPLCONF ACK if one is due. It returns an error after repl-timeout.
func (s *Sink) Tick(now clock.Millis, offset int64) error {
	if now-s.lastIO > s.cfg.TimeoutMillis {
		return fmt.Errorf("%s: %w", timeouts[s.State()], ErrTimeout)
	}
	if s.step == stepStream && now >= s.nextAck {
		s.Acknowledge(offset)
		s.nextAck = now + ackPeriod
	}
	return nil
}

// Acknowledge sends a REPLCONF ACK at once, in reply to GETACK.
func (s *Sink) Acknowledge(offset int64) {
	if s.OnDisk < 0 {
		s.send("REPLCONF", "ACK", strconv.FormatInt(offset, 10))
		return
	}
	s.send("REPLCONF", "ACK", strconv.FormatInt(offset, 10), "FACK", strconv.FormatInt(s.OnDisk, 10))
}

// Deadline returns when to call Tick next.
func (s *Sink) Deadline() clock.Millis {
	timeout := s.lastIO + s.cfg.TimeoutMillis + 1
	if s.step == stepStream {
		return min(timeout, s.nextAck)
	}
	return timeout
}

// nextLine returns the next complete line, which may have started in s.line, without its end. It is valid until s.line
// changes.
func (s *Sink) nextLine(data []byte) (line, rest []byte, ok bool) {
	end := bytes.IndexByte(data, '\n')
	if end < 0 {
		s.line = append(s.line, data...)
		return nil, nil, false
	}
	s.line = append(s.line, data[:end]...)
	return bytes.TrimSuffix(s.line, []byte("\r")), data[end+1:], true
}

// reply processes a line of the handshake. Empty lines are keepalives while the primary prepares a snapshot.
func (s *Sink) reply(now clock.Millis, line []byte, h Handler) error {
	if len(line) == 0 {
		return nil
	}
	switch s.step {
	case stepPong:
		return s.pong(line)
	case stepConfigure:
		return s.configured(line)
	case stepPSYNC:
		return s.synced(now, line, h)
	default:
		if err := s.snapshot.begin(line); err != nil {
			return err
		}
		s.step, s.snapshot.spool = stepSnapshot, new(MemorySpool)
		if h, has := h.(SpoolHandler); has {
			s.snapshot.spool = h.Spool()
		}
		if h, asks := h.(SnapshotHandler); asks {
			h.SnapshotBegins()
		}
		return nil
	}
}

// pong sends all further requests at once. A NOAUTH error is fine, because AUTH follows.
func (s *Sink) pong(line []byte) error {
	if line[0] == '-' && !hasAnyPrefix(line, "-NOAUTH", "-NOPERM", "-ERR operation not permitted") {
		return fmt.Errorf("the primary answered PING with %q", line)
	}
	if s.cfg.Password != "" {
		if s.cfg.User != "" {
			s.ask("AUTH", s.cfg.User, s.cfg.Password)
		} else {
			s.ask("AUTH", s.cfg.Password)
		}
	}
	s.ask("REPLCONF", "listening-port", strconv.Itoa(int(s.cfg.ListeningPort)))
	if s.cfg.AnnounceIP != "" {
		s.ask("REPLCONF", "ip-address", s.cfg.AnnounceIP)
	}
	// The version comes last, because not all servers support it.
	about := []string{"REPLCONF", "capa", "eof", "capa", "psync2"}
	if !s.cfg.TakesSlots {
		about = append(about, "capa", "slots-by-bus")
	}
	about = append(about, "version", valkeyVersion)
	if s.cfg.NodeID != "" {
		about = append(about, "set-cluster-node-id", s.cfg.NodeID)
	}
	s.ask(about...)
	s.step = stepConfigure
	return nil
}

// configured processes the reply to AUTH, which must succeed, or to REPLCONF, which may fail on older primaries. After
// the last one it sends PSYNC.
func (s *Sink) configured(line []byte) error {
	first := s.answers == s.requestCount()
	if first && s.cfg.Password != "" && line[0] == '-' {
		return fmt.Errorf("Unable to AUTH to MASTER: %s (see masteruser and masterauth)", line) //lint:ignore ST1005 Redis's text, which scripts wait for
	}
	if s.answers--; s.answers > 0 {
		return nil
	}
	if s.cfg.Have.IsZero() {
		s.send("PSYNC", "?", "-1")
	} else {
		words := []string{"PSYNC", s.cfg.Have.String(), strconv.FormatInt(s.cfg.HaveOffset+1, 10)}
		if s.cfg.TakesOver {
			words = append(words, "FAILOVER")
		}
		s.send(words...)
	}
	s.step = stepPSYNC
	return nil
}

// synced processes the reply to PSYNC.
func (s *Sink) synced(now clock.Millis, line []byte, h Handler) error {
	words := bytes.Fields(line)
	switch {
	case len(words) == 3 && string(words[0]) == "+FULLRESYNC":
		id, ok := ParseID(words[1])
		offset, isInt := resp.ParseInt(words[2])
		if !ok || !isInt || offset < 0 {
			return fmt.Errorf("the primary answered PSYNC with %q: not an id and an offset", line)
		}
		h.FullSync(id, offset)
		s.step = stepSnapshotHead
	case len(words) >= 1 && string(words[0]) == "+CONTINUE":
		var id ID
		if len(words) > 1 {
			var ok bool
			if id, ok = ParseID(words[1]); !ok {
				return fmt.Errorf("the primary answered PSYNC with %q: not an id", line)
			}
		}
		h.Continue(id)
		s.step, s.nextAck = stepStream, now
	case hasAnyPrefix(line, "-NOMASTERLINK", "-LOADING"):
		return fmt.Errorf("%w: %q", ErrTryLater, line)
	default:
		return fmt.Errorf("the primary answered PSYNC with %q", line)
	}
	return nil
}

// requestCount returns the number of requests that pong sends.
func (s *Sink) requestCount() int {
	n := 2
	if s.cfg.Password != "" {
		n++
	}
	if s.cfg.AnnounceIP != "" {
		n++
	}
	return n
}

func (s *Sink) ask(words ...string) {
	s.send(words...)
	s.answers++
}

func (s *Sink) send(words ...string) { s.Out = resp.AppendCommandStrings(s.Out, words...) }

func hasAnyPrefix(line []byte, prefixes ...string) bool {
	for _, p := range prefixes {
		if len(line) >= len(p) && string(line[:len(p)]) == p {
			return true
		}
	}
	return false
}
