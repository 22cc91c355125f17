package figures

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// work is everything that is counted, not timed. It does not depend on the load of the machine, so gates can rely on
// it.
var work = group{
	name: "work", needsCluster: true,
	figures: []result.Figure{
		{ID: "work/reads-p1", Title: "read system calls of the server for a GET", Unit: "1"},
		{ID: "work/reads-p16", Title: "read system calls of the server for 16 GETs in a pipeline", Unit: "1"},
		{ID: "work/segments-p16", Title: "TCP segments with the replies to 16 GETs in a pipeline", Unit: "1"},
		{ID: "work/bus-frame", Title: "bytes of a bus message without gossip", Unit: "bytes"},
		{ID: "work/slot-trips", Title: "round trips that move a slot of 10 keys", Unit: "1"},
	},
	trials: 3, estimate: 4 * time.Second,
	open: openWork,
}

const (
	workDepth    = 16 // requests in a pipeline
	workBatches  = 1000
	workSlotKeys = 10
	workBytes    = 64 // size of the values
)

// twoPrimaries is a cluster whose first node receives one batch after the other on one connection.
type twoPrimaries struct {
	server *rig.Server
	conn   net.Conn
	socket *net.TCPConn // the TCP connection below conn, which may use TLS
	key    string       // served by the first node
	slot   int          // the next one to move from the first node to the second
}

func openWork(ctx context.Context, spec string) (_ subject, err error) {
	s, err := rig.StartCluster(ctx, spec, rig.Shape{Primaries: 2, NodeTimeout: 15 * time.Second})
	if err != nil {
		return nil, err
	}
	l := &twoPrimaries{server: s, key: keyWhere(func(slot int) bool { return slot < wire.Slots/2 })}
	l.slot = wire.SlotOf(l.key) + 1
	defer func() {
		if err != nil {
			err = errors.Join(err, l.close())
		}
	}()
	if err := rig.Do(ctx, s.Addrs[0], "SET", l.key, strings.Repeat("x", workBytes)); err != nil {
		return nil, err
	}
	way := access.Of(ctx)
	l.conn, err = way.DialThrough(ctx, s.Addrs[0], func(plain net.Conn) net.Conn {
		l.socket = plain.(*net.TCPConn)
		return plain
	})
	if err != nil {
		return nil, err
	}
	return l, wire.Login(ctx, l.conn, s.Addrs[0], way)
}

func (l *twoPrimaries) name() string { return l.server.Name }

func (l *twoPrimaries) close() error {
	if l.conn != nil {
		l.conn.Close()
	}
	return l.server.Close()
}

func (l *twoPrimaries) trial(ctx context.Context) ([]float64, error) {
	// system calls are only visible for a local process, a container engine may relay segments, and such a node cannot
	// reach our listener
	if l.server.PID(0) == 0 {
		trips, err := l.move(ctx)
		return []float64{unmeasurable, unmeasurable, unmeasurable, unmeasurable, trips}, err
	}
	single, _, err := l.count(1)
	if err != nil {
		return nil, err
	}
	batch, segments, err := l.count(workDepth)
	if err != nil {
		return nil, err
	}
	frame, err := l.frame(ctx)
	if err != nil {
		return nil, fmt.Errorf("sending CLUSTER MEET for a fake peer: %w", err)
	}
	trips, err := l.move(ctx)
	return []float64{single, batch, segments, frame, trips}, err
}

// count sends batches, and returns the server's read calls and the received TCP segments for each.
func (l *twoPrimaries) count(depth int) (reads, segments float64, err error) {
	const timeout = 30 * time.Second
	if err := l.conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return 0, 0, err
	}
	request := []byte(strings.Repeat(string(wire.AppendCommand(nil, "GET", l.key)), depth))
	reply := make([]byte, depth*len(fmt.Sprintf("$%d\r\n%s\r\n", workBytes, strings.Repeat("x", workBytes))))
	ask := func() error {
		if _, err := l.conn.Write(request); err != nil {
			return err
		}
		_, err := io.ReadFull(l.conn, reply)
		return err
	}
	if err := ask(); err != nil {
		return 0, 0, err
	}
	readsBefore, segmentsBefore := readCalls(l.server.PID(0)), receivedSegments(l.socket)
	for range workBatches {
		if err := ask(); err != nil {
			return 0, 0, err
		}
	}
	return (readCalls(l.server.PID(0)) - readsBefore) / workBatches,
		(receivedSegments(l.socket) - segmentsBefore) / workBatches, nil
}

// readCalls is how often a process has called read(2) and similar functions, from /proc/PID/io (Linux). It includes
// those for other purposes, so divide it by many requests.
func readCalls(pid int) float64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	if err != nil {
		return unmeasurable
	}
	for line := range strings.Lines(string(text)) {
		if rest, found := strings.CutPrefix(line, "syscr:"); found {
			if n, err := strconv.ParseFloat(strings.TrimSpace(rest), 64); err == nil {
				return n
			}
		}
	}
	return unmeasurable
}

// frame makes the node meet a listener, and returns the length of its first frame, without gossip.
func (l *twoPrimaries) frame(ctx context.Context) (float64, error) {
	const timeout = 10 * time.Second
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	defer listener.Close()
	if err := listener.(*net.TCPListener).SetDeadline(time.Now().Add(timeout)); err != nil {
		return 0, err
	}
	_, port, err := rig.SplitAddr(listener.Addr().String())
	if err != nil {
		return 0, err
	}
	if err := rig.Do(ctx, l.server.Addrs[0], "CLUSTER", "MEET", "127.0.0.1", strconv.Itoa(port),
		strconv.Itoa(port)); err != nil {
		return 0, err
	}
	link, err := listener.Accept()
	if err != nil {
		return 0, err
	}
	defer link.Close()
	if err := link.SetDeadline(time.Now().Add(timeout)); err != nil {
		return 0, err
	}
	if _, serves := secure.In(ctx).Peer(); serves != nil {
		link = tls.Server(link, serves)
	}
	frame, err := bus.NewReader(link).Frame()
	if err != nil {
		return 0, err
	}
	return float64(bus.HeaderBytes + len(frame.Payload)), nil // without gossip, whose amount is random
}

// move moves a slot with some keys, and returns the number of round trips of the client.
func (l *twoPrimaries) move(ctx context.Context) (float64, error) {
	slot := l.slot
	l.slot++
	tag := keyWhere(func(s int) bool { return s == slot })
	for i := range workSlotKeys {
		if err := rig.Do(ctx, l.server.Addrs[0], "SET", fmt.Sprintf("{%s}%d", tag, i), "x"); err != nil {
			return 0, err
		}
	}
	mover, err := rig.NewMover(ctx, l.server.Addrs[0], l.server.Addrs[1])
	if err != nil {
		return 0, err
	}
	defer mover.Close()
	moved, err := mover.Move(ctx, slot)
	if err == nil && moved != workSlotKeys {
		err = fmt.Errorf("moving slot %d moved %d keys of %d", slot, moved, workSlotKeys)
	}
	return float64(mover.Trips), err
}
