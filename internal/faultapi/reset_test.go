package faultapi

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/compose/faultclient"
)

var resets = flag.Int("resets", 4, "how many random sequences of faults TestResetUndoesEverything tries")

// randomFault returns a subcommand that does not wait for an election.
func randomFault(r *rand.Rand) string {
	node := func() string { return []string{"A", "B", "C", "A1", "B1", "C1", "key:auk", "key:cod"}[r.IntN(8)] }
	all := []string{"kill " + node(), "pause " + node(), "resume " + node(), "restart " + node(), "failover " + node(),
		"partition " + node() + " " + node(), "move 0-20 " + node(), "move key:cod " + node() + " --hold", "heal",
		"disconnect " + node(), "readdress " + node(), "inject late-reply --delay 1h --times 0",
		"inject ask --key auk --times 0 --to " + node(), "inject moved --key auk --times 0 --to " + node(),
		"inject " + faults[r.IntN(len(faults))] + " --times 0"}
	return all[r.IntN(len(all))]
}

// vandalism is what a test may do to a node itself.
var vandalism = []string{"CONFIG SET maxmemory 1", "ACL SETUSER default -get", "CLUSTER FLUSHSLOTS", "SHUTDOWN NOSAVE",
	"CLIENT PAUSE 3600000 WRITE", "CONFIG SET requirepass secret", "CONFIG SET appendonly yes", "SAVE"}

func TestResetUndoesEverything(t *testing.T) {
	onEachServer(t, func(t *testing.T, c *running) {
		first := c.try("nodes")
		for seed := range uint64(*resets) {
			r := rand.New(rand.NewPCG(seed, 0))
			c.useAsNew(t)
			var done []string
			for range 2 + r.IntN(6) {
				line := randomFault(r)
				done = append(done, line+": "+strings.TrimSpace(c.try(line)))
			}
			done = append(done, c.vandalize(t, r))
			waiting := make(chan string)
			go func() { waiting <- c.try("wait") }()
			c.expect("reset", "^reset")
			<-waiting
			found, err := c.client().Findings(t.Context())
			injected, _ := c.client().Injections(t.Context())
			now := c.try("nodes")
			if now != first || err != nil || found != (faultclient.Findings{}) || len(injected) > 0 {
				t.Errorf("nodes:\n%sfindings: %+v, %v\ninjections: %v", now, found, err, injected)
			}
			if t.Failed() {
				t.Fatalf("after these:\n%s", strings.Join(done, "\n"))
			}
		}
		c.useAsNew(t)
	}, "--option", "cluster-node-timeout=2000")
}

// useAsNew expects an empty cluster that serves keys of all shards at the first attempt, and leaves them there.
func (c *running) useAsNew(t *testing.T) {
	t.Helper()
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: c.addrs, MaxRedirects: -1, ReadTimeout: -1})
	defer client.Close()
	for _, key := range []string{"auk", "bear", "cod"} {
		count, err := client.Incr(t.Context(), key).Result()
		if read := client.Get(t.Context(), key); count != 1 || read.Val() != "1" {
			t.Errorf("%s is %d, %v; %v", key, count, err, read)
		}
	}
}

func (c *running) vandalize(t *testing.T, r *rand.Rand) string {
	var words []any
	for word := range strings.FieldsSeq(vandalism[r.IntN(len(vandalism))]) {
		words = append(words, word)
	}
	node := redis.NewClient(&redis.Options{Addr: c.addrs[r.IntN(len(c.addrs))], MaxRetries: -1, DialerRetries: 1})
	defer node.Close()
	return fmt.Sprint(node, node.Do(t.Context(), words...))
}
