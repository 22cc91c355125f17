package figures

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// atomics measures clients while a quarter of all slots moves: atomically if the server supports it, and key by key.
var atomics = group{
	name: "atomic", needsCluster: true,
	figures: []result.Figure{
		{ID: "atomic/keys", Title: "keys moved by an atomic migration", Unit: "keys/s", MoreIsBetter: true},
		{ID: "atomic/pause", Title: "longest write during an atomic migration", Unit: "ns"},
		{ID: "atomic/others", Title: "GET of other keys during an atomic migration, p99", Unit: "ns"},
		{ID: "atomic/setslot-keys", Title: "keys moved by SETSLOT and MIGRATE", Unit: "keys/s", MoreIsBetter: true},
		{ID: "atomic/setslot-pause", Title: "longest write during a migration by SETSLOT", Unit: "ns"},
		{ID: "atomic/setslot-others", Title: "GET of other keys during a migration by SETSLOT, p99", Unit: "ns"},
	},
	trials: 6, estimate: 40 * time.Second,
	open: func(ctx context.Context, spec string) (subject, error) {
		m, err := openMigration(ctx, spec, atomicKeys)
		return &atomicMoves{m, movingKeys()}, err
	},
}

const atomicKeys = 800_000

// atomicSlots are moved back and forth.
var atomicSlots = wire.SlotRange{From: 0, To: wire.Slots/4 - 1}

// writtenKeys is how many keys in these slots are written to.
const writtenKeys = 500

type atomicMoves struct {
	*migration
	moving []string // keys in the slots
}

// movingKeys returns keys in these slots.
func movingKeys() (keys []string) {
	for i := 0; len(keys) < writtenKeys; i++ {
		if key := fmt.Sprint("key:", i); moves(wire.SlotOf(key)) {
			keys = append(keys, key)
		}
	}
	return keys
}

func (a *atomicMoves) trial(ctx context.Context) ([]float64, error) {
	atOnce, err := a.watched(ctx, func(ctx context.Context, from, to int) error {
		return rig.MoveAtOnce(ctx, a.server.Addrs[from], a.server.Addrs[to], atomicSlots)
	})
	if errors.Is(err, rig.ErrNotAtomic) {
		atOnce, err = []float64{unmeasurable, unmeasurable, unmeasurable}, nil
	}
	if err != nil {
		return nil, err
	}
	byKey, err := a.watched(ctx, func(ctx context.Context, from, to int) error {
		mover, err := rig.NewMover(ctx, a.server.Addrs[from], a.server.Addrs[to])
		if err != nil {
			return err
		}
		defer mover.Close()
		for slot := atomicSlots.From; slot <= atomicSlots.To && err == nil; slot++ {
			_, err = mover.Move(ctx, slot)
		}
		return err
	})
	return slices.Concat(atOnce, byKey), err
}

// watched moves the slots while clients are active. It returns the keys moved per second, the longest write to these
// slots, and the p99 of reads from others.
func (a *atomicMoves) watched(
	ctx context.Context, move func(ctx context.Context, from, to int) error,
) ([]float64, error) {
	working, stop := context.WithCancel(ctx)
	defer stop()
	writers, readers := make([]*pacedClient, 2), make([]*pacedClient, 2)
	for i := range writers {
		own := rig.Shape{Primaries: 2}.Slots(i)
		writers[i] = a.startPaced(working, a.from, a.moving, "SET", "1")
		readers[i] = a.startPaced(working, i,
			[]string{keyWhere(func(slot int) bool { return slot >= own.From && slot <= own.To && !moves(slot) })},
			"GET")
	}
	rate, err := a.timed(ctx, move)
	stop()
	var writes, reads []time.Duration
	for i := range writers {
		err = errors.Join(err, writers[i].end(), readers[i].end())
		writes, reads = append(writes, writers[i].took...), append(reads, readers[i].took...)
	}
	if err != nil {
		return nil, err
	}
	if len(writes) == 0 || len(reads) == 0 {
		return nil, errors.New("the migration ended before any client got a reply")
	}
	slices.Sort(reads)
	return []float64{rate, float64(slices.Max(writes)), float64(reads[len(reads)*99/100])}, nil
}

func moves(slot int) bool { return slot >= atomicSlots.From && slot <= atomicSlots.To }

// pacedClient is a client that sends a command for the next key every millisecond, and follows redirections.
type pacedClient struct {
	conns [2]*wire.Conn
	took  []time.Duration // from when a request was due until its reply
	ended chan error
}

func (v *pacedClient) end() error { return <-v.ended }

// startPaced starts a client at the node with this index. Its requests are command, key, rest.
func (a *atomicMoves) startPaced(
	ctx context.Context, at int, keys []string, command string, rest ...string,
) *pacedClient {
	v := &pacedClient{ended: make(chan error, 1)}
	go func() { v.ended <- v.work(ctx, a.server.Addrs, at, keys, command, rest) }()
	return v
}

func (v *pacedClient) work(
	ctx context.Context, addrs []string, at int, keys []string, command string, rest []string,
) error {
	const pace = time.Millisecond
	for i, addr := range addrs {
		conn, err := wire.Dial(ctx, addr)
		if err != nil {
			return err
		}
		defer conn.Close()
		v.conns[i] = conn
	}
	homes := slices.Repeat([]int{at}, len(keys)) // the node where each key was last found
	lasting := context.WithoutCancel(ctx)
	for n, due := 0, time.Now(); ctx.Err() == nil; n, due = (n+1)%len(keys), due.Add(pace) {
		time.Sleep(time.Until(due))
		request := append([]string{command, keys[n]}, rest...)
		for done := false; !done; {
			var err error
			if done, err = v.try(lasting, &homes[n], request); err != nil {
				return err
			}
		}
		v.took = append(v.took, time.Since(due))
	}
	return nil
}

// try sends a request to the key's last known node, and follows one redirection.
func (v *pacedClient) try(ctx context.Context, home *int, request []string) (done bool, err error) {
	reply, err := v.conns[*home].Do(ctx, request...)
	switch code := reply.ErrorCode(); {
	case err != nil || !reply.IsError():
		return true, err
	case code == "MOVED":
		*home = 1 - *home
		return false, nil
	case code == "ASK":
		replies, err := v.conns[1-*home].Pipeline(ctx, []string{"ASKING"}, request)
		return err == nil && !replies[1].IsError(), err
	}
	return true, errors.New(reply.String() + " in reply to " + request[0])
}
