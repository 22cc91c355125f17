// Package workload has a client that follows redirections, and groups of clients that write and read in the background.
// Their history shows whether a cluster is linearizable.
package workload

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// Traffic is a group of clients that write and read until they are stopped. Each key has one writer, which writes
// increasing numbers, so that stale reads show; all clients read all keys.
type Traffic struct {
	cancel  context.CancelFunc
	stop    atomic.Bool
	Retries RetryPolicy
	running sync.WaitGroup
	Keys    []string
	Acked   []atomic.Int64 // the last acknowledged number of each key
	SentAt  []atomic.Int64 // when that write was sent, in the time of the history
	History history
	Clients []*worker
}

// RetryPolicy says after which errors a client continues.
type RetryPolicy int

const (
	RetryNever RetryPolicy = iota
	// "Hash slot not served": nodes answer it while they know of the old primary's demotion and not yet of the new
	// primary
	RetryUnserved
	RetryAlways // after any error
)

// allows reports whether a client continues after an error.
func (p RetryPolicy) allows(err error) bool {
	return p == RetryAlways || p == RetryUnserved && strings.Contains(err.Error(), "Hash slot not served")
}

// KeyValueClient writes and reads keys on any node of the cluster.
type KeyValueClient interface {
	Set(key, value string) error
	Get(key string) (string, error)
	Close()
}

// worker runs one client.
type worker struct {
	t       *Traffic
	Client  KeyValueClient
	Number  int
	Stale   string // describes the first stale read
	Err     error
	Writes  int
	Longest time.Duration // of a write that was answered
	History []porcupine.Operation
}

// batchWriter writes several keys in one pipeline. Such a client writes all of its keys each time, and reads none.
type batchWriter interface {
	setAll(keys []string, value string) error
}

// StartTraffic starts the clients. cancel aborts their commands.
func StartTraffic(cancel context.CancelFunc, keys []string, clients []KeyValueClient, p RetryPolicy) *Traffic {
	t := &Traffic{cancel: cancel, Keys: keys, Retries: p, Acked: make([]atomic.Int64, len(keys)),
		SentAt: make([]atomic.Int64, len(keys))}
	t.History.begin(len(keys))
	for i, c := range clients {
		t.Clients = append(t.Clients, &worker{t: t, Client: c, Number: i})
	}
	for _, w := range t.Clients { // only now, since every worker reads t.clients
		t.running.Go(w.run)
	}
	return t
}

// lastCommandLimit is how long clients that retry after any error wait for the last reply.
const lastCommandLimit = 2 * time.Second

// End stops each client after its current command. It may be called again.
func (t *Traffic) End() {
	t.stop.Store(true)
	if t.Retries == RetryAlways {
		defer time.AfterFunc(lastCommandLimit, t.cancel).Stop()
	}
	t.running.Wait()
	t.cancel()
	for _, w := range t.Clients {
		w.Client.Close()
	}
}

// turnPause is the pause after each write and read. Without it, a few clients would take all processors and delay the
// nodes on the same machine.
const turnPause = 500 * time.Microsecond

// run writes and reads until the clients are stopped.
func (w *worker) run() {
	n := int64(1)
	for ; !w.t.stop.Load(); n++ {
		if w.Err = w.turn(n); w.Err != nil {
			if !w.t.Retries.allows(w.Err) {
				return
			}
			w.backOff()
		}
		time.Sleep(turnPause)
	}
	if w.Err != nil && w.t.Retries == RetryUnserved { // it was stopped before it could retry
		w.Err = w.turn(n)
	}
}

// turn writes one of its own keys and reads any key.
func (w *worker) turn(n int64) error {
	if c, batches := w.Client.(batchWriter); batches {
		return w.writeAll(c, n)
	}
	own := (w.Number + int(n)*len(w.t.Clients)) % len(w.t.Keys)
	own -= (own - w.Number) % len(w.t.Clients) // the nearest key that this client writes
	if c, is := w.Client.(*ClusterClient); is && c.Careful {
		if err := w.read(own); err != nil {
			return err
		}
	}
	if err := w.write(own, n); err != nil {
		return err
	}
	return w.read(int(n*7+int64(w.Number)) % len(w.t.Keys))
}

// backOff waits before the next try, and opens new connections if the client can.
func (w *worker) backOff() {
	if c, ok := w.Client.(interface{ Forget() }); ok {
		c.Forget()
	}
	time.Sleep(cluster.PollInterval)
}

func (w *worker) write(i int, n int64) error {
	called := w.t.History.now()
	return w.recordWrite(i, n, called, w.Client.Set(w.t.Keys[i], strconv.FormatInt(n, 10)))
}

// writeAll writes all of its own keys in one pipeline.
func (w *worker) writeAll(client batchWriter, n int64) error {
	var keys []string
	for i := w.Number; i < len(w.t.Keys); i += len(w.t.Clients) {
		keys = append(keys, w.t.Keys[i])
	}
	called := w.t.History.now()
	err := client.setAll(keys, strconv.FormatInt(n, 10))
	for i := w.Number; i < len(w.t.Keys); i += len(w.t.Clients) {
		_ = w.recordWrite(i, n, called, err)
	}
	return err
}

// recordWrite records a write that has ended, and returns its error.
func (w *worker) recordWrite(i int, n, called int64, err error) error {
	a := keyOp{key: i, write: true, value: n}
	if err != nil {
		w.History = w.t.History.addUnknown(w.History, w.Number, a, called)
		return err
	}
	w.History = w.t.History.add(w.History, w.Number, a, called, n)
	w.Longest = max(w.Longest, time.Duration(w.t.History.now()-called))
	w.t.Acked[i].Store(n)
	w.t.SentAt[i].Store(called)
	w.Writes++
	return nil
}

// read reads a key and reports a value that is older than the last one acknowledged before.
func (w *worker) read(i int) error {
	least, called := w.t.Acked[i].Load(), w.t.History.now()
	text, err := w.Client.Get(w.t.Keys[i])
	if err != nil {
		return err
	}
	got, _ := strconv.ParseInt(text, 10, 64)
	w.History = w.t.History.add(w.History, w.Number, keyOp{key: i}, called, got)
	if got < least && w.Stale == "" {
		w.Stale = fmt.Sprintf("GET %s gave %q after %d had been acknowledged", w.t.Keys[i], text, least)
	}
	return nil
}
