package replication

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// follower is a client that receives the replication stream of a node, as a replica does. It has no data of its own, so
// it begins at the end of the stream. The node needs a backlog, and so must have had a replica.
type follower struct {
	of     *cluster.Member
	conn   *wire.Conn
	id     string // replication id
	first  int64  // offset of the first byte of stream
	stream []byte // what has arrived after the answer to PSYNC
}

// openLink sends requests on a new connection. The last one, SYNC or PSYNC, makes it a replication link, and its reply
// stays unread.
func (t *topic) openLink(m *cluster.Member, requests ...[]string) (*follower, error) {
	ctx, cancel := t.CommandContext()
	defer cancel()
	conn, err := wire.Dial(ctx, m.Addr())
	if err != nil {
		return nil, t.NoAnswer(m, err)
	}
	conn.Trace(func(e wire.Exchange) { t.Trace.Add(m.Name, e) })
	f := &follower{of: m, conn: conn}
	last := len(requests) - 1
	for _, request := range requests[:last] {
		reply, err := conn.Do(ctx, request...)
		if err == nil && reply.IsError() {
			err = f.refused(request, reply)
		}
		if err != nil {
			conn.Close()
			return nil, t.NoAnswer(m, err)
		}
	}
	if err := conn.Send(requests[last]...); err != nil {
		conn.Close()
		return nil, t.NoAnswer(m, err)
	}
	return f, nil
}

// refused returns the failure for an error reply in the replication handshake.
func (f *follower) refused(request []string, reply wire.Value) error {
	return &verdict.Failure{Node: f.of.Name, Want: []string{"no error in answer to " + request[0]}, Got: reply.String(),
		Absent: f.of.Wording.MissingCommandIn(request, reply)}
}

// read reads until enough has arrived.
func (f *follower) read(ctx context.Context, enough func() bool) error {
	for !enough() {
		more, err := f.conn.ReceiveRaw(ctx)
		if err != nil {
			return err
		}
		f.stream = append(f.stream, more...)
	}
	return nil
}

// line returns the next non-empty line of the stream. A primary sends empty lines while it prepares a snapshot.
func (f *follower) line(ctx context.Context) (string, error) {
	for {
		if err := f.read(ctx, func() bool { return bytes.IndexByte(f.stream, '\n') >= 0 }); err != nil {
			return "", err
		}
		line, rest, _ := bytes.Cut(f.stream, []byte("\n"))
		f.stream = rest
		if text := strings.TrimSpace(string(line)); text != "" {
			return text, nil
		}
	}
}

// poll reads for one cluster.PollInterval, and reports whether the link is still open.
func (f *follower) poll(ctx context.Context) (open bool) {
	ctx, cancel := context.WithTimeout(ctx, cluster.PollInterval)
	defer cancel()
	return !cluster.IsReset(f.read(ctx, func() bool { return false }))
}

// writes returns the complete commands in the stream that change something.
func (f *follower) writes() ([]string, error) {
	all, err := commandsIn(f.stream)
	return slices.DeleteFunc(all, func(text string) bool {
		return text == "PING" || strings.HasPrefix(text, "REPLCONF ")
	}), err
}

// psync sends an optional REPLCONF and PSYNC with an offset, and returns the reply.
func (t *topic) psync(m *cluster.Member, id string, next int64, announced ...string) (*follower, string, error) {
	requests := [][]string{{"PSYNC", id, strconv.FormatInt(next, 10)}}
	if len(announced) > 0 {
		requests = append([][]string{append([]string{"REPLCONF"}, announced...)}, requests...)
	}
	f, err := t.openLink(m, requests...)
	if err != nil {
		return nil, "", err
	}
	f.id, f.first = id, next
	ctx, cancel := t.CommandContext()
	defer cancel()
	answer, err := f.line(ctx)
	if text, isError := strings.CutPrefix(answer, "-"); isError {
		err = f.refused([]string{"PSYNC"}, wire.Value{Kind: wire.Error, Text: text})
	}
	if err != nil {
		f.conn.Close()
		return nil, "", t.NoAnswer(m, err)
	}
	return f, answer, nil
}

// snapshot is the RDB transfer that follows SYNC or PSYNC.
type snapshot struct {
	announced bool // +FULLRESYNC came first
	marked    bool // it is enclosed in EOF marks; otherwise its length came first
	file      []byte
	ended     bool // the node has closed the connection after it
}

// snapshot reads a whole snapshot from the stream. With awaitEnd it also waits until the connection is closed.
func (f *follower) snapshot(ctx context.Context, awaitEnd bool) (s snapshot, err error) {
	head := ""
	for !strings.HasPrefix(head, "$") {
		if head, err = f.line(ctx); err != nil {
			return s, err
		}
		if strings.HasPrefix(head, "-") {
			return s, fmt.Errorf("the node answers %q", head)
		}
		s.announced = s.announced || strings.HasPrefix(head, "+FULLRESYNC ")
	}
	mark := ""
	length := 0
	if mark, s.marked = strings.CutPrefix(head, "$EOF:"); !s.marked {
		if length, err = strconv.Atoi(head[1:]); err != nil || length < 0 {
			return s, fmt.Errorf("the snapshot begins with %q", head)
		}
	}
	err = f.read(ctx, func() bool {
		return !s.marked && len(f.stream) >= length || s.marked && bytes.Contains(f.stream, []byte(mark))
	})
	if err != nil {
		return s, fmt.Errorf("after %d bytes of the snapshot: %w", len(f.stream), err)
	}
	if s.marked {
		s.file, f.stream, _ = bytes.Cut(f.stream, []byte(mark))
	} else {
		s.file, f.stream = f.stream[:length], f.stream[length:]
	}
	if !bytes.HasPrefix(s.file, []byte("REDIS")) && !bytes.HasPrefix(s.file, []byte("VALKEY")) {
		return s, fmt.Errorf("the snapshot is not an RDB file: it begins with %q", s.file[:min(9, len(s.file))])
	}
	if awaitEnd {
		s.ended = cluster.IsReset(f.read(ctx, func() bool { return false }))
	}
	return s, nil
}
