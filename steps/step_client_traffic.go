package steps

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) backgroundClientActions() []sentence {
	return []sentence{
		{`(\d+) clients write to and read from those slots without pause`,
			func(count int) error { return w.startClients(count, retryNever) }},
		{`(\d+) clients write to those slots in pipelines without pause`,
			w.startPipelines},
		{`(\d+) clients write to and read from those slots, and try again while one is not served`,
			func(count int) error { return w.startClients(count, retryUnserved) }},
		{`(\d+) clients write to and read from (\d+) keys whatever happens`, w.startPersistentClients},
		{`the clients stop`, w.stopClients},
	}
}

func (w *World) backgroundClientStatements() []sentence {
	return []sentence{
		{`every write that was acknowledged is there, once`, w.acknowledgedWritesAreThere},
		{`no acknowledged write is lost`, w.noWriteIsLost},
		{`no client read an older value than one it had seen acknowledged`, w.noStaleReads},
		{`every key is written anew`, w.everyKeyIsWritten},
		{`the clients saw ASK or MOVED`, w.clientsWereRedirected},
		{`the keys of slots (\d+)-(\d+) lie on node ` + one + ` and nowhere else`, w.keysOfSlotsAreOn},
	}
}

// startPersistentClients starts clients that continue after any error, with keys in all slots.
func (w *World) startPersistentClients(count, keys int) error {
	w.data.fill(keys, func(i int) string { return "key:" + itoa(i) })
	return w.startClients(count, retryAlways)
}

func (w *World) startClients(count int, p retryPolicy) error {
	return w.startTraffic(count, p, func(c *clusterClient) keyValueClient { return c })
}

func (w *World) startPipelines(count int) error {
	return w.startTraffic(count, retryNever, func(c *clusterClient) keyValueClient { return batchClient{c} })
}

func (w *World) startTraffic(count int, p retryPolicy, as func(*clusterClient) keyValueClient) error {
	ctx, cancel := context.WithCancel(w.ctx)
	var clients []keyValueClient
	for range count {
		c, err := w.clusterClient()
		if err != nil {
			cancel()
			return err
		}
		c.ctx = ctx
		clients = append(clients, as(c))
	}
	w.traffic = startTraffic(cancel, w.data.keys(), clients, p)
	return nil
}

func (w *World) stopClients() error {
	w.traffic.end()
	for _, c := range w.traffic.clients {
		if c.err != nil && w.traffic.retries != retryAlways {
			return w.check("", false, fmt.Sprintf("client %d: %v", c.number+1, c.err),
				"clients that are served throughout")
		}
	}
	for i, key := range w.traffic.keys {
		if n := w.traffic.acked[i].Load(); n > 0 {
			w.data.values[key] = strconv.FormatInt(n, 10)
		}
	}
	return nil
}

func (w *World) acknowledgedWritesAreThere() error {
	if err := w.readsAllBack(); err != nil {
		return err
	}
	primaries, err := w.currentPrimaries()
	if err != nil {
		return err
	}
	held, err := w.keysHeld(primaries)
	if err != nil {
		return err
	}
	var all []string
	for _, keys := range held {
		all = append(all, keys...)
	}
	slices.Sort(all)
	return w.checkKeys(primaries[0], all, w.data.keys())
}

func (w *World) noWriteIsLost() error {
	lost := w.countWrites()
	return w.check("", len(lost) == 0 && w.writes.Unread == 0 && w.writes.Acknowledged > 0,
		fmt.Sprintf("of %d keys %d lost it and %d cannot be read: %s", w.writes.Keys, len(lost), w.writes.Unread,
			strings.Join(lost, "; ")),
		"the last acknowledged write in every key")
}

func (w *World) noStaleReads() error {
	writes := 0
	for _, c := range w.traffic.clients {
		writes += c.writes
		if err := w.check("", c.stale == "", c.stale, "no value older than one acknowledged before"); err != nil {
			return err
		}
	}
	return w.check("", writes > 0, "no write", "writes")
}

// everyKeyIsWritten checks that each key has an acknowledged write that was sent after this step began.
func (w *World) everyKeyIsWritten() error {
	for i, key := range w.traffic.keys {
		before := w.stepBegan.Sub(w.traffic.history.began) - time.Duration(w.traffic.sentAt[i].Load())
		if err := w.check("", before <= 0,
			fmt.Sprintf("none for %s, whose last one was begun %s before", key, before.Round(time.Millisecond)),
			"an acknowledged write of every key since the step began"); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) clientsWereRedirected() error {
	n := 0
	for _, c := range w.traffic.clients {
		if own, ok := c.client.(*clusterClient); ok {
			n += own.moved + own.ask
		}
	}
	return w.check("", n > 0, "no redirection", "at least one ASK or MOVED")
}

func (w *World) keysOfSlotsAreOn(from, to int, name string) error {
	owner, err := w.node(name)
	if err != nil {
		return err
	}
	held, err := w.keysHeld(w.primaries())
	if err != nil {
		return err
	}
	within := func(keys []string) (some []string) {
		for _, key := range keys {
			if slot := wire.SlotOf(key); from <= slot && slot <= to {
				some = append(some, key)
			}
		}
		return some
	}
	for _, m := range w.primaries() {
		var want []string
		if m == owner {
			want = within(w.data.keys())
		}
		if err := w.checkKeys(m, within(held[m]), want); err != nil {
			return err
		}
	}
	return nil
}
