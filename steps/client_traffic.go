package steps

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

// traffic is a group of clients that write and read until they are stopped. Each key has one writer, which writes
// increasing numbers, so that stale reads show; all clients read all keys.
type traffic struct {
	cancel  context.CancelFunc
	stop    atomic.Bool
	retries retryPolicy
	running sync.WaitGroup
	keys    []string
	acked   []atomic.Int64 // the last acknowledged number of each key
	sentAt  []atomic.Int64 // when that write was sent, in the time of the history
	history history
	clients []*worker
}

// retryPolicy says after which errors a client continues.
type retryPolicy int

const (
	retryNever retryPolicy = iota
	// "Hash slot not served": nodes answer it while they know of the old primary's demotion and not yet of the new
	// primary
	retryUnserved
	retryAlways // after any error
)

// allows reports whether a client continues after an error.
func (p retryPolicy) allows(err error) bool {
	return p == retryAlways || p == retryUnserved && strings.Contains(err.Error(), "Hash slot not served")
}

// keyValueClient writes and reads keys on any node of the cluster.
type keyValueClient interface {
	set(key, value string) error
	get(key string) (string, error)
	close()
}

// worker runs one client.
type worker struct {
	t       *traffic
	client  keyValueClient
	number  int
	stale   string // describes the first stale read
	err     error
	writes  int
	longest time.Duration // of a write that was answered
	history []porcupine.Operation
}

// batchWriter writes several keys in one pipeline. Such a client writes all of its keys each time, and reads none.
type batchWriter interface {
	setAll(keys []string, value string) error
}

// startTraffic starts the clients. cancel aborts their commands.
func startTraffic(cancel context.CancelFunc, keys []string, clients []keyValueClient, p retryPolicy) *traffic {
	t := &traffic{cancel: cancel, keys: keys, retries: p, acked: make([]atomic.Int64, len(keys)),
		sentAt: make([]atomic.Int64, len(keys))}
	t.history.begin(len(keys))
	for i, c := range clients {
		t.clients = append(t.clients, &worker{t: t, client: c, number: i})
	}
	for _, w := range t.clients { // only now, since every worker reads t.clients
		t.running.Go(w.run)
	}
	return t
}

// lastCommandLimit is how long clients that retry after any error wait for the last reply.
const lastCommandLimit = 2 * time.Second

// end stops each client after its current command. It may be called again.
func (t *traffic) end() {
	t.stop.Store(true)
	if t.retries == retryAlways {
		defer time.AfterFunc(lastCommandLimit, t.cancel).Stop()
	}
	t.running.Wait()
	t.cancel()
	for _, w := range t.clients {
		w.client.close()
	}
}

// turnPause is the pause after each write and read. Without it, a few clients would take all processors and delay the
// nodes on the same machine.
const turnPause = 500 * time.Microsecond

// run writes and reads until the clients are stopped.
func (w *worker) run() {
	n := int64(1)
	for ; !w.t.stop.Load(); n++ {
		if w.err = w.turn(n); w.err != nil {
			if !w.t.retries.allows(w.err) {
				return
			}
			w.backOff()
		}
		time.Sleep(turnPause)
	}
	if w.err != nil && w.t.retries == retryUnserved { // it was stopped before it could retry
		w.err = w.turn(n)
	}
}

// turn writes one of its own keys and reads any key.
func (w *worker) turn(n int64) error {
	if c, batches := w.client.(batchWriter); batches {
		return w.writeAll(c, n)
	}
	own := (w.number + int(n)*len(w.t.clients)) % len(w.t.keys)
	own -= (own - w.number) % len(w.t.clients) // the nearest key that this client writes
	if err := w.write(own, n); err != nil {
		return err
	}
	return w.read(int(n*7+int64(w.number)) % len(w.t.keys))
}

// backOff waits before the next try, and opens new connections if the client can.
func (w *worker) backOff() {
	if c, ok := w.client.(interface{ forget() }); ok {
		c.forget()
	}
	time.Sleep(pollInterval)
}

func (w *worker) write(i int, n int64) error {
	called := w.t.history.now()
	return w.recordWrite(i, n, called, w.client.set(w.t.keys[i], strconv.FormatInt(n, 10)))
}

// writeAll writes all of its own keys in one pipeline.
func (w *worker) writeAll(client batchWriter, n int64) error {
	var keys []string
	for i := w.number; i < len(w.t.keys); i += len(w.t.clients) {
		keys = append(keys, w.t.keys[i])
	}
	called := w.t.history.now()
	err := client.setAll(keys, strconv.FormatInt(n, 10))
	for i := w.number; i < len(w.t.keys); i += len(w.t.clients) {
		_ = w.recordWrite(i, n, called, err)
	}
	return err
}

// recordWrite records a write that has ended, and returns its error.
func (w *worker) recordWrite(i int, n, called int64, err error) error {
	a := keyOp{key: i, write: true, value: n}
	if err != nil {
		w.history = w.t.history.addUnknown(w.history, w.number, a, called)
		return err
	}
	w.history = w.t.history.add(w.history, w.number, a, called, n)
	w.longest = max(w.longest, time.Duration(w.t.history.now()-called))
	w.t.acked[i].Store(n)
	w.t.sentAt[i].Store(called)
	w.writes++
	return nil
}

// read reads a key and reports a value that is older than the last one acknowledged before.
func (w *worker) read(i int) error {
	least, called := w.t.acked[i].Load(), w.t.history.now()
	text, err := w.client.get(w.t.keys[i])
	if err != nil {
		return err
	}
	got, _ := strconv.ParseInt(text, 10, 64)
	w.history = w.t.history.add(w.history, w.number, keyOp{key: i}, called, got)
	if got < least && w.stale == "" {
		w.stale = fmt.Sprintf("GET %s gave %q after %d had been acknowledged", w.t.keys[i], text, least)
	}
	return nil
}
