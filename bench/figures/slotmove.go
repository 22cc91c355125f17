package figures

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// slotMoves measures how fast one slot with many keys moves from a primary to the other and back, 1000 keys at a time:
// the time of MIGRATE alone, and of the whole move. In a cluster with two kinds of node, the two directions show which
// side is slow.
var slotMoves = group{
	name: "slot-moves", optional: true, needsCluster: true, trials: 12, estimate: 10 * time.Second,
	figures: []result.Figure{
		movedFigure("slot/migrate", "keys moved by MIGRATE of 1000 keys"),
		movedFigure("slot/migrate-back", "keys moved back by MIGRATE of 1000 keys"),
		movedFigure("slot/whole", "keys of a slot of 20,000, moved by MIGRATE of 1000"),
		movedFigure("slot/whole-back", "keys of a slot of 20,000, moved back by MIGRATE of 1000"),
	},
	open: func(ctx context.Context, spec string) (subject, error) {
		p, err := openPair(ctx, spec)
		return &slotMove{p}, err
	},
}

func movedFigure(id, title string) result.Figure {
	return result.Figure{ID: id, Title: title, Unit: "keys/s", MoreIsBetter: true}
}

// readsDuringMove measures the time of a GET on the two primaries while keys move between them.
var readsDuringMove = group{
	name: "reads-meanwhile", optional: true, needsCluster: true, trials: 24, estimate: 10 * time.Second,
	figures: []result.Figure{
		{ID: "slot/reads-source", Title: "p99 of GET at the source of MIGRATE of 1000 keys", Unit: "ns"},
		{ID: "slot/reads-target", Title: "p99 of GET at the target of MIGRATE of 1000 keys", Unit: "ns"},
	},
	open: func(ctx context.Context, spec string) (subject, error) {
		p, err := openPair(ctx, spec)
		return &slotReads{pair: p}, err
	},
}

// The moved slot is that of pairTag, the hash tag of all keys. The first primary has it at the start.
const (
	pairTag  = "{bar}"
	pairKeys = 20_000
)

// pair is a cluster of two primaries between which a slot moves back and forth.
type pair struct{ server *rig.Server }

func openPair(ctx context.Context, spec string) (_ pair, err error) {
	s, err := rig.StartCluster(ctx, spec, rig.Shape{Primaries: 2, NodeTimeout: 15 * time.Second})
	if err != nil {
		return pair{}, err
	}
	if err := fillSlot(ctx, s.Addrs[0]); err != nil {
		return pair{}, errors.Join(err, s.Close())
	}
	return pair{s}, nil
}

func (p pair) name() string { return p.server.Name }
func (p pair) close() error { return p.server.Close() }

// fillSlot writes keys in the moved slot. Their values are random digits, so that compression does not help.
func fillSlot(ctx context.Context, addr string) error {
	const batch = 1000
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	r := rand.New(rand.NewPCG(4, 4))
	for at := 0; at < pairKeys; at += batch {
		words := []string{"MSET"}
		for i := range batch {
			words = append(words, fmt.Sprintf("%s:%010d", pairTag, at+i),
				fmt.Sprintf("%016x%016x%016x%016x", r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64()))
		}
		if _, err := rig.DemandOn(ctx, conn, words...); err != nil {
			return err
		}
	}
	return nil
}

// move moves the slot away from one of the two, and returns how long MIGRATE took.
func (p pair) move(ctx context.Context, from int) (migrating time.Duration, err error) {
	mover, err := rig.NewMover(ctx, p.server.Addrs[from], p.server.Addrs[1-from])
	if err != nil {
		return 0, err
	}
	defer mover.Close()
	moved, err := mover.Move(ctx, wire.SlotOf(pairTag))
	if err == nil && moved != pairKeys {
		err = fmt.Errorf("%d keys were moved, not %d", moved, pairKeys)
	}
	return mover.Migrating, err
}

// slotMove measures moves.
type slotMove struct{ pair }

func (m *slotMove) trial(ctx context.Context) ([]float64, error) {
	var alone, whole []float64
	for from := range 2 {
		begun := time.Now()
		migrating, err := m.move(ctx, from)
		if err != nil {
			return nil, err
		}
		alone = append(alone, pairKeys/migrating.Seconds())
		whole = append(whole, pairKeys/time.Since(begun).Seconds())
	}
	return slices.Concat(alone, whole), nil
}

// slotReads measures reads during moves.
type slotReads struct {
	pair
	from int // index of the node with the slot
}

func (s *slotReads) trial(ctx context.Context) ([]float64, error) {
	var readers [2]*reader
	for i := range readers {
		var err error
		if readers[i], err = startReader(ctx, s.server.Addrs[i]); err != nil {
			return nil, err
		}
	}
	_, err := s.move(ctx, s.from)
	source, err2 := readers[s.from].stop()
	target, err3 := readers[1-s.from].stop()
	s.from = 1 - s.from
	return []float64{source, target}, errors.Join(err, err2, err3)
}

// reader keeps reading a key that does not move.
type reader struct {
	end   chan struct{}
	ended chan error
	nanos []time.Duration
}

func startReader(ctx context.Context, addr string) (*reader, error) {
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	r := &reader{end: make(chan struct{}), ended: make(chan error, 1)}
	go func() {
		defer conn.Close()
		for {
			select {
			case <-r.end:
				r.ended <- nil
				return
			default:
			}
			begun := time.Now()
			if _, err := conn.Do(ctx, "GET", "any"); err != nil { // a MOVED reply takes as long
				r.ended <- err
				return
			}
			r.nanos = append(r.nanos, time.Since(begun))
		}
	}()
	return r, nil
}

// stop stops reading and returns the p99.
func (r *reader) stop() (nanos float64, err error) {
	close(r.end)
	if err := <-r.ended; err != nil {
		return 0, err
	}
	if len(r.nanos) == 0 {
		return 0, errors.New("no GET was answered while the slot moved")
	}
	slices.Sort(r.nanos)
	return float64(r.nanos[len(r.nanos)*99/100]), nil
}
