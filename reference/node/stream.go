package node

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// Stream applies the primary's commands.
func (u *upstream) Stream(b []byte) error {
	if u.slow != nil {
		u.slow.stream = append(u.slow.stream, b...)
		return nil
	}
	if u.n.engine.HoldsPrimary() {
		u.held = append(u.held, b...)
		return nil
	}
	if err := u.catchUp(); err != nil {
		return err
	}
	return u.stream.receive(b)
}

// catchUp applies what was received while clients were paused. See REPL-21.
func (u *upstream) catchUp() error {
	held := u.held
	u.held = nil
	if len(held) == 0 {
		return nil
	}
	return u.stream.receive(held)
}

// stream applies our primary's commands and passes them on to our replicas. It applies a transaction only when it is
// complete: after a broken link, the node must not have half of it, nor an offset within it.
type stream struct {
	n           *Node
	in          queue
	parser      resp.Parser
	transaction int // length of the unfinished transaction at the start of pending
	again       resp.Parser
	refused     error // why a command failed
}

// errRefused means that a command of our primary failed here. The following ones would apply to different data.
var errRefused = errors.New("our primary sent a command that cannot be carried out here")

// refuse records a failed command. If clients may write to this replica, its data may differ, so it continues, as Redis
// does.
func (s *stream) refuse(command, reply string) {
	aboutData := !strings.EqualFold(command, "select") && !strings.HasPrefix(reply, "-ERR unknown")
	if aboutData && !s.n.options.Bool("replica-read-only") {
		s.n.log(Warning, "== CRITICAL == a command of our primary, %.64q, failed with %.200q", command, reply)
		return
	}
	if s.refused == nil {
		s.refused = fmt.Errorf("%w: %.64q failed with %.200q", errRefused, command, reply)
	}
}

func (s *stream) start(n *Node) {
	s.n = n
	s.clear()
}

// clear drops incomplete data. A primary's commands have no size limits.
func (s *stream) clear() {
	s.in.clear()
	s.transaction, s.refused = 0, nil
	l := resp.DefaultLimits()
	l.BulkBytes, l.QueryBytes = math.MaxInt, math.MaxInt
	s.parser, s.again = resp.Parser{Limits: l}, resp.Parser{Limits: l}
}

// receive applies complete commands, directly from b unless one had begun before.
func (s *stream) receive(b []byte) error {
	if s.in.len() > 0 {
		s.in.add(b)
		used, err := s.apply(s.in.bytes())
		s.in.drop(used)
		return err
	}
	used, err := s.apply(b)
	s.in.add(b[used:])
	return err
}

// apply runs the complete commands and transactions at the start of buf.
func (s *stream) apply(buf []byte) (used int, err error) {
	for {
		args, size, err := s.parser.Next(buf[used+s.transaction:])
		if err != nil {
			return used, fmt.Errorf("reading the primary's stream: %w", err)
		}
		if size == 0 {
			return used, nil
		}
		switch {
		case s.transaction == 0 && isWord(args, "multi"):
			s.transaction = size
		case s.transaction == 0:
			if err := s.run(args, buf[used:used+size]); err != nil {
				return used, err
			}
			used += size
		default:
			s.transaction += size
			if isWord(args, "exec") {
				if err := s.runTransaction(buf[used : used+s.transaction]); err != nil {
					return used, err
				}
				used += s.transaction
				s.transaction = 0
			}
		}
	}
}

// run applies one command and passes it on. The offset in the reply to REPLCONF GETACK does not include that command.
func (s coreStream) run(args [][]byte, raw []byte) error {
	if isWord(args, "replconf") {
		if len(args) > 1 && bytes.EqualFold(args[1], []byte("getack")) {
			s.n.upstream.sink.OnDisk = s.n.engine.OffsetOnDisk()
			s.n.upstream.sink.Acknowledge(s.n.source.Offset())
		}
	} else if len(args) > 0 {
		before := s.n.engine.StreamDatabase()
		if err := s.carryOut(args); err != nil {
			return err
		}
		if isChange(args) {
			s.n.engine.RecordFrom(before, raw)
		}
	}
	s.n.engine.Relay(raw)
	return nil
}

// runTransaction applies the commands between MULTI and EXEC, and passes them on. See REPL-13.
func (s *stream) runTransaction(raw []byte) error {
	before := s.n.engine.StreamDatabase()
	for at := 0; at < len(raw); {
		args, size, _ := s.again.Next(raw[at:]) // it was parsed successfully before
		if !isWord(args, "multi") && !isWord(args, "exec") && len(args) > 0 {
			if err := s.carryOut(args); err != nil {
				return err
			}
		}
		at += size
	}
	s.n.engine.RecordFrom(before, raw)
	s.n.engine.Relay(raw)
	return nil
}

// carryOut applies one command, unless it does not concern replicas.
func (s *stream) carryOut(args [][]byte) error {
	if isAboutSlots(args) {
		s.n.engine.FollowSetSlot(args)
		return nil
	}
	if successor, ok := failoverTarget(args); ok {
		return s.n.upstream.takeOver(successor)
	}
	s.n.engine.Apply(args)
	return s.refused
}

// isChange reports whether a command belongs into the append-only file, which selects databases by itself.
func isChange(args [][]byte) bool {
	_, left := failoverTarget(args)
	return !left && !isWord(args, "ping") && !isWord(args, "select") && !isAboutSlots(args)
}

// isAboutSlots reports whether a command only concerns slot ownership and migration. Valkey sends these to replicas
// from version 8 on.
func isAboutSlots(args [][]byte) bool {
	return len(args) > 2 && isWord(args, "cluster") && isWord(args[1:], "setslot")
}

// isWord reports whether a command has this name.
func isWord(args [][]byte, name string) bool {
	return len(args) > 0 && len(args[0]) == len(name) && bytes.EqualFold(args[0], []byte(name))
}
