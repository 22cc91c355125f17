package change

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// probe keeps writing to each range of slots on connections of its own. The returned function waits for the end of ctx
// and returns the periods in which a range accepted no writes.
func probe(ctx context.Context, s *rig.Server, begun time.Time) func() []result.Outage {
	shape := rig.Shape{Primaries: primaries}
	found := make([][]result.Outage, primaries)
	var watching sync.WaitGroup
	for i := range primaries {
		w := &prober{slots: shape.Slots(i), addrs: s.Addrs, owner: s.Addrs[i], begun: begun}
		watching.Go(func() { found[i] = w.probe(ctx) })
	}
	return func() []result.Outage {
		watching.Wait()
		return slices.Concat(found...)
	}
}

// prober watches one range.
type prober struct {
	slots wire.SlotRange
	addrs []string
	owner string // the node to write to next
	begun time.Time
	conn  *wire.Conn
}

const (
	probeInterval = 5 * time.Millisecond
	probeTimeout  = 250 * time.Millisecond // a slower write counts as an outage
)

func (w *prober) probe(ctx context.Context) (outages []result.Outage) {
	defer w.disconnect()
	var refused error
	key, lastGood, turn := keyIn(w.slots), time.Now(), 0
	for ctx.Err() == nil {
		err := w.write(ctx, key)
		switch now := time.Now(); {
		case err != nil && ctx.Err() == nil:
			refused = err
			turn++
			w.redirect(err, w.addrs[turn%len(w.addrs)])
		case err == nil:
			if refused != nil && now.Sub(lastGood) > probeTimeout {
				outages = append(outages, result.Outage{
					Slots: w.slots.String(), FromMillis: lastGood.Sub(w.begun).Milliseconds(),
					ToMillis: now.Sub(w.begun).Milliseconds(), Because: refused.Error(),
				})
			}
			refused, lastGood = nil, now
		}
		select {
		case <-ctx.Done():
		case <-time.After(probeInterval):
		}
	}
	return outages
}

// keyIn is a key in the last slot of a range, which is never moved.
func keyIn(slots wire.SlotRange) string {
	for i := 0; ; i++ {
		if key := fmt.Sprint("watched:", i); wire.SlotOf(key) == slots.To {
			return key
		}
	}
}

func (w *prober) write(ctx context.Context, key string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if w.conn == nil {
		if w.conn, err = wire.Dial(ctx, w.owner); err != nil {
			w.conn = nil
			return err
		}
	}
	_, err = rig.DemandOn(ctx, w.conn, "SET", key, "x")
	return err
}

// redirect switches to the node that a redirection names, or to another one.
func (w *prober) redirect(answer error, other string) {
	w.disconnect()
	w.owner = other
	if _, rest, moved := strings.Cut(answer.Error(), "MOVED "); moved {
		if words := strings.Fields(rest); len(words) > 1 {
			w.owner = strings.Trim(words[1], `"`)
		}
	}
}

func (w *prober) disconnect() {
	if w.conn != nil {
		w.conn.Close()
		w.conn = nil
	}
}
