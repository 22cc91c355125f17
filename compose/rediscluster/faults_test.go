package rediscluster_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/compose/faultclient"
)

// application is a test's client, and the faults of its cluster.
type application struct {
	*testing.T
	*redis.ClusterClient
	faults *faultclient.Client
}

func (a application) done(answer faultclient.Answer, err error) faultclient.Answer {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
	return answer
}

// count increments a key, again if that fails, and expects a value.
func (a application) count(want int64) {
	a.Helper()
	got, err := a.Incr(a.T.Context(), "visits").Result()
	for deadline := time.Now().Add(time.Minute); err != nil && time.Now().Before(deadline); {
		time.Sleep(50 * time.Millisecond)
		a.ReloadState(a.T.Context())
		got, err = a.Incr(a.T.Context(), "visits").Result()
	}
	if got != want {
		a.Errorf("got %d, %v; want %d", got, err, want)
	}
}

// Each of these leaves its faults behind.
var testsWithFaults = map[string]func(application){
	"kill": func(a application) {
		if killed := a.done(a.faults.Kill(a.T.Context(), "key:visits")); killed.Nodes[0] != "C" {
			a.Error(killed)
		}
		a.done(a.faults.Wait(a.T.Context()))
		a.count(1)
	},
	"failover and pause": func(a application) {
		a.count(1)
		a.done(a.faults.Failover(a.T.Context(), "key:visits"))
		a.count(2)
		a.done(a.faults.Pause(a.T.Context(), "A"))
	},
	"partition": func(a application) {
		a.done(a.faults.Partition(a.T.Context(), "C"))
		if served := a.done(a.faults.Wait(a.T.Context())); served.Nodes[2] != "C1" {
			a.Error(served)
		}
		a.count(1)
	},
	"held move": func(a application) {
		a.count(1)
		a.done(a.faults.HoldMove(a.T.Context(), "key:visits", "A"))
		a.count(2)
	},
	"lost reply": func(a application) {
		a.done(a.faults.Inject(a.T.Context(), faultclient.Fault{Kind: faultclient.LostReply, Key: "visits"}))
		a.count(2)
		if found, err := a.faults.Findings(a.T.Context()); found.RepeatedWrites.Count != 1 {
			a.Error(found, err)
		}
	},
	"new address": func(a application) {
		a.count(1)
		a.done(a.faults.Readdress(a.T.Context(), "C"))
		a.count(2)
	},
}

// runInRandomOrder runs the tests on one cluster, with a reset before each.
func runInRandomOrder(t *testing.T, faults *faultclient.Client) {
	var names []string
	for name := range testsWithFaults {
		names = append(names, name)
	}
	rand.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	t.Log("the order:", names)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			a := application{T: t, faults: faults}
			a.done(faults.Reset(t.Context()))
			addrs, err := faults.Addrs(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			a.ClusterClient = redis.NewClusterClient(&redis.ClusterOptions{Addrs: addrs})
			defer a.Close()
			testsWithFaults[name](a)
		})
	}
}
