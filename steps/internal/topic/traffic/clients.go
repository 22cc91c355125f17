package traffic

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

func (t *topic) backgroundClientActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`(\d+) clients write to and read from those slots without pause`,
			func(count int) error { return t.startClients(count, workload.RetryNever) }),
		step.Define(`(\d+) clients write to those slots in pipelines without pause`,
			t.startPipelines),
		step.Define(`(\d+) clients write to and read from those slots, and try again while one is not served`,
			func(count int) error { return t.startClients(count, workload.RetryUnserved) }),
		step.Define(`(\d+) clients write to and read from (\d+) keys, and retry after any error`,
			t.startPersistentClients).
			Formerly(`(\d+) clients write to and read from (\d+) keys whatever happens`),
		step.Define(`(\d+) clients read and overwrite those keys (without pause|and retry after any error)`,
			t.startCarefulClients).Sends("MGET k0"),
		step.Define(`the clients stop`, t.stopClients),
	}
}

func (t *topic) backgroundClientStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every acknowledged write is stored exactly once`, t.acknowledgedWritesAreThere).
			Formerly(`every write that was acknowledged is there, once`),
		step.Define(`no acknowledged write is lost`, t.noWriteIsLost),
		step.Define(`no client read an older value than one it had seen acknowledged`, t.noStaleReads),
		step.Define(`every key is written again`, t.everyKeyIsWritten).
			Formerly(`every key is written anew`),
		step.Define(`the clients saw ASK or MOVED`, t.clientsWereRedirected),
		step.Define(`the keys of slots (\d+)-(\d+) are stored on node `+step.Node+` and nowhere else`,
			t.keysOfSlotsAreOn).
			Formerly(`the keys of slots (\d+)-(\d+) lie on node ` + step.Node + ` and nowhere else`),
	}
}

// startPersistentClients starts clients that continue after any error, with keys in all slots.
func (t *topic) startPersistentClients(count, keys int) error {
	t.Data.Fill(keys, func(i int) string { return "key:" + strconv.Itoa(i) })
	return t.startClients(count, workload.RetryAlways)
}

func (t *topic) startClients(count int, p workload.RetryPolicy) error {
	return t.startTraffic(count, p, func(c *workload.ClusterClient) workload.KeyValueClient { return c })
}

func (t *topic) startCarefulClients(count int, how string) error {
	p := workload.RetryAlways
	if how == "without pause" {
		p = workload.RetryNever
	}
	pairs := false // only every other client, since those mostly wait after TRYAGAIN while their slot moves
	return t.startTraffic(count, p, func(c *workload.ClusterClient) workload.KeyValueClient {
		c.Careful, c.ReadsPairs, pairs = true, pairs, !pairs
		return c
	})
}

func (t *topic) startPipelines(count int) error {
	return t.startTraffic(count, workload.RetryNever,
		func(c *workload.ClusterClient) workload.KeyValueClient { return workload.BatchClient{ClusterClient: c} })
}

func (t *topic) startTraffic(
	count int, p workload.RetryPolicy, as func(*workload.ClusterClient) workload.KeyValueClient,
) error {
	ctx, cancel := context.WithCancel(t.Ctx)
	var clients []workload.KeyValueClient
	for range count {
		c, err := t.ClusterClient()
		if err != nil {
			cancel()
			return err
		}
		c.Ctx = ctx
		clients = append(clients, as(c))
	}
	t.Traffic = workload.StartTraffic(cancel, t.Data.Keys(), clients, p)
	return nil
}

func (t *topic) stopClients() error {
	t.Traffic.End()
	for _, c := range t.Traffic.Clients {
		if c.Err != nil && t.Traffic.Retries != workload.RetryAlways {
			return t.Check("", false, fmt.Sprintf("client %d: %v", c.Number+1, c.Err),
				"clients that are served throughout")
		}
	}
	for i, key := range t.Traffic.Keys {
		if n := t.Traffic.Acked[i].Load(); n > 0 {
			t.Data.Values[key] = strconv.FormatInt(n, 10)
		}
	}
	return nil
}

func (t *topic) acknowledgedWritesAreThere() error {
	if err := t.ReadBack(); err != nil {
		return err
	}
	primaries, err := t.CurrentPrimaries()
	if err != nil {
		return err
	}
	held, err := t.KeysHeld(primaries)
	if err != nil {
		return err
	}
	var all []string
	for _, keys := range held {
		all = append(all, keys...)
	}
	slices.Sort(all)
	return t.CheckKeys(primaries[0], all, t.Data.Keys())
}

func (t *topic) noWriteIsLost() error {
	lost := t.CountWrites()
	err := t.Check("", len(lost) == 0 && t.Writes.Unread == 0 && t.Writes.Acknowledged > 0,
		fmt.Sprintf("of %d keys %d lost it and %d cannot be read: %s", t.Writes.Keys, len(lost), t.Writes.Unread,
			strings.Join(lost, "; ")),
		"the last acknowledged write in every key")
	if len(lost) > 0 {
		return t.WrongData(err)
	}
	return err
}

func (t *topic) noStaleReads() error {
	writes := 0
	for _, c := range t.Traffic.Clients {
		writes += c.Writes
		if err := t.Check("", c.Stale == "", c.Stale, "no value older than one acknowledged before"); err != nil {
			return t.WrongData(err)
		}
	}
	return t.Check("", writes > 0, "no write", "writes")
}

// everyKeyIsWritten checks that each key has an acknowledged write that was sent after this step began.
func (t *topic) everyKeyIsWritten() error {
	for i, key := range t.Traffic.Keys {
		before := t.StepBegan.Sub(t.Traffic.History.Began) - time.Duration(t.Traffic.SentAt[i].Load())
		if err := t.Check("", before <= 0,
			fmt.Sprintf("none for %s, whose last one was begun %s before", key, before.Round(time.Millisecond)),
			"an acknowledged write of every key since the step began"); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) clientsWereRedirected() error {
	n := 0
	for _, c := range t.Traffic.Clients {
		if own, ok := c.Client.(*workload.ClusterClient); ok {
			n += own.Moved + own.Ask
		}
	}
	return verdict.Found(n, t.Check("", n > 0, "no redirection", "at least one ASK or MOVED"))
}

func (t *topic) keysOfSlotsAreOn(from, to int, name string) error {
	owner, err := t.Node(name)
	if err != nil {
		return err
	}
	held, err := t.KeysHeld(t.Primaries())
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
	for _, m := range t.Primaries() {
		var want []string
		if m == owner {
			want = within(t.Data.Keys())
		}
		if err := t.CheckKeys(m, within(held[m]), want); err != nil {
			return err
		}
	}
	return nil
}
