package library

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/clients"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

// libraryName matches the name of a client library: "redis-py".
const libraryName = `([a-z]+(?:-[a-z]+)?)`

func (t *topic) clientLibraryActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`an application with `+libraryName+` that knows only node `+step.Node,
			t.startsApplication).
			Formerly(`an application with ` + libraryName + ` that is told of node ` + step.Node + ` alone`),
		step.Define(`an application with `+libraryName+` under a supervisor that knows only node `+step.Node,
			t.startsSupervised).
			Formerly(`an application with ` + libraryName + ` under a supervisor that is told of node ` + step.Node +
				` alone`),
		step.Define(`an application with `+libraryName+` that knows only node `+step.Node+` and reads from replicas`,
			t.startsReader).
			Formerly(`an application with ` + libraryName + ` that is told of node ` + step.Node +
				` alone and reads from replicas`),
		step.Define(`the application writes to and reads from those slots without pause`,
			func() error { return t.applicationWorks(workload.RetryNever) }),
		step.Define(`the application writes to and reads from those slots, and tries again while one is not served`,
			func() error { return t.applicationWorks(workload.RetryUnserved) }),
	}
}

func (t *topic) clientLibraryStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the application writes (\d+) keys`, t.applicationWrites),
		step.Define(`the application writes (\d+) keys of slots (\d+)-(\d+)`, t.applicationWritesSlots),
		step.Define(`the application overwrites each of the keys`, t.applicationOverwrites).
			Formerly(`the application writes every one of the keys anew`),
		step.Define(`the application reads every one of the keys back`, t.applicationReads),
		step.Define(`the application writes and reads (\d+) keys tagged "([^"]*)" in one pipeline, and in one MSET and one MGET`,
			t.applicationBatches),
		step.Define(`every replica has answered reads of the application`, t.replicasServed),
		step.Define(`the application receives what another one publishes`, t.applicationReceives),
	}
}

// libraries has the scenario's applications, which use client libraries.
type libraries struct {
	all   []*application
	round int            // how often all keys were overwritten
	hits  map[string]int // keyspace_hits of each replica when the reader started
}

// application is a client of a library.
type application struct {
	t       *topic
	library string
	seed    *cluster.Member // the only node it was configured with
	client  clients.Client
	open    func() (clients.Client, error) // opens a client with the same settings
}

func (l *libraries) close() {
	for _, a := range l.all {
		a.client.Close()
	}
}

func (t *topic) startsApplication(name, seed string) error {
	return t.openApplication(name, seed, clients.FromPrimaries)
}

func (t *topic) startsReader(name, seed string) (err error) {
	if t.libraries.hits, err = t.replicaHits(); err != nil {
		return err
	}
	return t.openApplication(name, seed, clients.FromReplicas)
}

// startsSupervised starts an application with a supervisor that restarts it after a crash.
func (t *topic) startsSupervised(name, seed string) error {
	l, err := clients.Find(name)
	if err != nil {
		return err
	}
	return t.openLibrary(l.Supervised(), seed, clients.FromPrimaries)
}

func (t *topic) openApplication(name, seed string, reads clients.Reads) error {
	l, err := clients.Find(name)
	if err != nil {
		return err
	}
	return t.openLibrary(l, seed, reads)
}

func (t *topic) openLibrary(l clients.Library, seed string, reads clients.Reads) error {
	m, err := t.Node(seed)
	if err != nil {
		return err
	}
	a := &application{t: t, library: l.Name, seed: m}
	a.open = func() (clients.Client, error) {
		// on a busy machine, interpreters start slowly
		const openLimit = time.Minute
		ctx, cancel := context.WithTimeout(t.Ctx, openLimit)
		defer cancel()
		return l.Open(ctx, m.Host(), m.Port(), reads)
	}
	if a.client, err = a.open(); err != nil {
		if own := a.notOfCluster(err); own != nil {
			return own
		}
		return t.Check(seed, false, err.Error(), l.Name+" connected to the cluster")
	}
	t.libraries.all = append(t.libraries.all, a)
	return nil
}

// application returns the scenario's first application.
func (t *topic) application() (*application, error) {
	if len(t.libraries.all) == 0 {
		return nil, verdict.InvalidStep("there is no application; create one with a Given step")
	}
	return t.libraries.all[0], nil
}

// notOfCluster returns what ends the scenario if the cluster is not the cause of a library's error, and otherwise nil.
func (a *application) notOfCluster(err error) error {
	if a.t.Ctx.Err() != nil {
		return verdict.ErrInterrupted
	}
	if cannot, is := errors.AsType[*target.Unavailable](err); is {
		return &verdict.LackError{Lack: reports.Lack{Of: reports.LackMachine, Name: catalogue.LibraryNeed + a.library},
			Err: &verdict.Unsupported{Reason: cannot.Reason}}
	}
	return nil
}

// do calls the library. Once it has started, its errors count as failures of the cluster.
func (a *application) do(verb string, words ...string) ([]string, error) {
	return a.doUntil(a.t.Ctx, verb, words...)
}

// doUntil is do for a call that is given up when the context ends.
func (a *application) doUntil(ctx context.Context, verb string, words ...string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, cluster.ClientLimit)
	defer cancel()
	values, err := a.client.Do(ctx, verb, words...)
	if err != nil {
		if own := a.notOfCluster(err); own != nil {
			return nil, own
		}
		about := verb
		if len(words) > 0 {
			about += " " + words[0]
		}
		return nil, &verdict.Failure{Want: []string{"the library to do " + about}, Got: err.Error(), At: time.Now()}
	}
	return values, nil
}

// Set and Get implement workload.KeyValueClient.
func (a *application) Set(key, value string) error {
	_, err := a.do("set", key, value)
	return err
}

func (a *application) Get(key string) (string, error) {
	values, err := a.do("get", key)
	if err != nil {
		return "", err
	}
	return values[0], nil
}

func (a *application) Close() {} // libraries.close does it

func (t *topic) applicationWrites(count int) error {
	t.Data.Fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	return t.applicationWritesAll()
}

func (t *topic) applicationWritesSlots(count, from, to int) error {
	keys := sample.KeysOfSlots(count, wire.SlotRange{From: from, To: to}, ":{}")
	t.Data.Fill(count, func(i int) string { return keys[i] })
	return t.applicationWritesAll()
}

// applicationOverwrites gives each key a new value, so that lost writes show.
func (t *topic) applicationOverwrites() error {
	t.libraries.round++
	for i, key := range t.Data.Keys() {
		t.Data.Values[key] = fmt.Sprintf("value %d of round %d", i, t.libraries.round)
	}
	return t.applicationWritesAll()
}

func (t *topic) applicationWritesAll() error {
	a, err := t.application()
	if err != nil {
		return err
	}
	for _, key := range t.Data.Keys() {
		if err := a.Set(key, t.Data.Values[key]); err != nil {
			return err
		}
	}
	return t.Check("", len(t.Data.Values) > 0, "no keys", "keys")
}

func (t *topic) applicationReads() error {
	a, err := t.application()
	if err != nil {
		return err
	}
	for _, key := range t.Data.Keys() {
		got, err := a.Get(key)
		if err != nil {
			return err
		}
		if err := t.CheckEqual("", key+" is "+got, key+" is "+t.Data.Values[key]); err != nil {
			return err
		}
	}
	return t.Check("", len(t.Data.Values) > 0, "no keys", "keys")
}

func (t *topic) applicationBatches(count int, tag string) error {
	a, err := t.application()
	if err != nil {
		return err
	}
	var keys, values, pairs []string
	for i := range count {
		keys, values = append(keys, fmt.Sprintf("{%s}:%d", tag, i)), append(values, fmt.Sprintf("value %d", i))
		pairs = append(pairs, keys[i], values[i])
	}
	got, err := a.do("pipeline", pairs...)
	if err != nil {
		return err
	}
	if err := t.CheckEqual("", fmt.Sprintf("%q", got), fmt.Sprintf("%q", values)); err != nil {
		return err
	}
	slices.Reverse(values)
	for i := range pairs {
		if i%2 == 1 {
			pairs[i] = values[i/2]
		}
	}
	if _, err := a.do("mset", pairs...); err != nil {
		return err
	}
	got, err = a.do("mget", append(keys, "{"+tag+"}:nobody")...)
	if err != nil {
		return err
	}
	return t.CheckEqual("", fmt.Sprintf("%q", got), fmt.Sprintf("%q", append(values, "")))
}

// applicationReceives publishes until another client receives the message, since it cannot see when that client has
// subscribed. On a busy machine the client may receive several at once.
func (t *topic) applicationReceives() error {
	publisher, err := t.application()
	if err != nil {
		return err
	}
	subscriber := &application{t: t, library: publisher.library, seed: publisher.seed}
	if subscriber.client, err = publisher.open(); err != nil {
		if own := subscriber.notOfCluster(err); own != nil {
			return own
		}
		return t.Check(publisher.seed.Name, false, err.Error(), "a second client connected to the cluster")
	}
	defer subscriber.client.Close()
	type message struct {
		words []string
		err   error
	}
	received := make(chan message, 1)
	ctx, stop := context.WithCancel(t.Ctx)
	var listening sync.WaitGroup
	defer listening.Wait() // a client must not be closed during a call
	defer stop()
	listening.Go(func() {
		words, err := subscriber.doUntil(ctx, "receive", "news")
		received <- message{words, err}
	})
	for {
		if _, err := publisher.do("publish", "news", "hello"); err != nil {
			return err
		}
		select {
		case m := <-received:
			if m.err != nil {
				return m.err
			}
			return t.CheckEqual("", fmt.Sprintf("%q", slices.Compact(m.words)), `["hello"]`)
		case <-time.After(cluster.PollInterval):
		}
	}
}

func (t *topic) applicationWorks(p workload.RetryPolicy) error {
	a, err := t.application()
	if err != nil {
		return err
	}
	t.Traffic = workload.StartTraffic(func() {}, t.Data.Keys(), []workload.KeyValueClient{a}, p)
	return nil
}

// replicaHits returns the keyspace_hits of each replica.
func (t *topic) replicaHits() (map[string]int, error) {
	hits := map[string]int{}
	err := t.EachReplica(func(replica, _ *cluster.Member) error {
		fields, err := replica.Info(t.Ctx, "INFO", "stats")
		if err != nil {
			return t.NoAnswer(replica, err)
		}
		text := fields["keyspace_hits"]
		hits[replica.Name], err = strconv.Atoi(text)
		return t.Check(replica.Name, err == nil, strconv.Quote(text), "a number as keyspace_hits in INFO stats")
	})
	return hits, err
}

func (t *topic) replicasServed() error {
	hits, err := t.replicaHits()
	if err != nil {
		return err
	}
	for name, n := range hits {
		if err := t.Check(name, n > t.libraries.hits[name], strconv.Itoa(n)+" keyspace_hits, as before",
			"more keyspace_hits than "+strconv.Itoa(t.libraries.hits[name])); err != nil {
			return err
		}
	}
	return t.Check("", len(hits) > 0, "no replicas", "replicas")
}
