package reference_test

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/reference"
)

// TestInjectedAskIsAnswered follows it with reads, writes and a transaction. The key stays with its owner.
func TestInjectedAskIsAnswered(t *testing.T) {
	for _, protocol := range []int{2, 3} {
		c := reference.StartCluster(t, reference.Options{Config: map[string]string{"requirepass": "secret"}})
		client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: c.Addrs(), Protocol: protocol,
			Password: "secret"})
		defer client.Close()
		ctx, owner, other := t.Context(), c.Nodes()[0], c.Nodes()[1]
		must(t, client.HSet(ctx, "auk", "count", 1).Err())
		fault := owner.Inject(reference.Fault{Error: reference.Ask("auk", other), Key: "auk"})
		if got, err := client.HGetAll(ctx, "auk").Result(); got["count"] != "1" || fault.Hits() != 1 {
			t.Errorf("RESP%d: %v, %v after %d ASK", protocol, got, err, fault.Hits())
		}
		must(t, client.HIncrBy(ctx, "auk", "count", 1).Err())
		replies, err := client.TxPipelined(ctx, func(p redis.Pipeliner) error {
			p.HIncrBy(ctx, "auk", "count", 1)
			return p.HIncrBy(ctx, "auk", "count", 1).Err()
		})
		if err != nil || replies[1].(*redis.IntCmd).Val() != 4 {
			t.Errorf("RESP%d: %v, %v", protocol, replies, err)
		}
		fault.Remove()
		if got := client.HGet(ctx, "auk", "count").Val(); got != "4" {
			t.Errorf("RESP%d: the owner has %q", protocol, got)
		}
		direct := redis.NewClient(&redis.Options{Addr: other.Addr(), Password: "secret"})
		defer direct.Close()
		replies, _ = direct.Pipelined(ctx, func(p redis.Pipeliner) error {
			p.Do(ctx, "ASKING")
			return p.HLen(ctx, "auk").Err()
		})
		if !redis.HasErrorPrefix(replies[1].Err(), "MOVED") {
			t.Errorf("RESP%d: after Remove, the other node answers %v", protocol, replies[1])
		}
	}
}
