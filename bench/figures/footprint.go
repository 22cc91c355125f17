package figures

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// footprint measures the memory for keys and connections: the server's resident memory with them, minus that without.
var footprint = group{
	name: "footprint",
	figures: []result.Figure{
		{ID: "footprint/key", Title: "resident memory of a key: 1 million, 64-byte values", Unit: "bytes"},
		{ID: "footprint/connection", Title: "resident memory of an idle connection: 2000", Unit: "bytes"},
	},
	trials: 1, estimate: 8 * time.Second,
	open: openMemoryTrial,
}

const (
	footprintKeys        = 1_000_000
	footprintBytes       = 64
	footprintConnections = 2000
)

// memoryTrial is one node.
type memoryTrial struct {
	server *rig.Server
}

func openMemoryTrial(ctx context.Context, spec string) (subject, error) {
	s, err := rig.StartNode(ctx, spec, false)
	if err != nil {
		return nil, err
	}
	return &memoryTrial{s}, nil
}

func (w *memoryTrial) name() string { return w.server.Name }
func (w *memoryTrial) close() error { return w.server.Close() }

func (w *memoryTrial) trial(ctx context.Context) ([]float64, error) {
	pid := w.server.PID(0)
	if pid == 0 {
		return []float64{unmeasurable, unmeasurable}, nil
	}
	bare, err := rig.Resident(pid)
	if err != nil {
		return nil, err
	}
	connected, err := withConnections(ctx, w.server.Addrs[0], func() (int64, error) { return rig.Resident(pid) })
	if err != nil {
		return nil, err
	}
	before, err := rig.Resident(pid)
	if err != nil {
		return nil, err
	}
	if err := fill(ctx, w.server.Addrs, footprintKeys, footprintBytes); err != nil {
		return nil, err
	}
	time.Sleep(settling)
	after, err := rig.Resident(pid)
	perConnection := positive(float64(connected-bare) / footprintConnections)
	return []float64{float64(after-before) / footprintKeys, perConnection}, err
}

// positive returns unmeasurable if the process has freed more memory than it has allocated.
func positive(bytes float64) float64 {
	if bytes <= 0 {
		return unmeasurable
	}
	return bytes
}

// settling is the time for a server to free temporary memory.
const settling = time.Second

// withConnections measures memory while many connections are open that have each sent one request.
func withConnections(ctx context.Context, addr string, resident func() (int64, error)) (int64, error) {
	var conns []net.Conn
	defer func() {
		for _, c := range conns {
			c.Close()
		}
	}()
	way := access.Of(ctx)
	answer := make([]byte, len("+PONG\r\n"))
	for range footprintConnections {
		c, err := way.Dial(ctx, addr)
		if err != nil {
			return 0, fmt.Errorf("connection %d to %s: %w", len(conns)+1, addr, err)
		}
		conns = append(conns, c)
		if err := wire.Login(ctx, c, addr, way); err != nil {
			return 0, err
		}
		if _, err := c.Write([]byte("PING\r\n")); err != nil {
			return 0, err
		}
		if _, err := c.Read(answer); err != nil {
			return 0, err
		}
	}
	return resident()
}
