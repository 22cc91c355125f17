package library

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

func (t *topic) goRedisStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`go-redis's cluster client runs a pipeline over all nodes, a transaction with one tag and an MSET with one tag`, t.goRedis),
	}
}

// goRedis uses the cluster through the client library go-redis.
func (t *topic) goRedis() error {
	var addrs []string
	for _, m := range t.Cluster.Members {
		addrs = append(addrs, m.Addr())
	}
	settings := access.Of(t.Ctx)
	rdb := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: addrs, TLSConfig: settings.TLS, Username: settings.User, Password: string(settings.Password),
		Protocol: 2, DisableIdentity: true,
	})
	defer rdb.Close()
	ctx, cancel := t.CommandContext()
	defer cancel()
	return errors.Join(t.goRedisPipeline(ctx, rdb), t.goRedisTransaction(ctx, rdb), t.goRedisMSet(ctx, rdb))
}

func (t *topic) goRedisPipeline(ctx context.Context, rdb *redis.ClusterClient) error {
	const keys = 300
	pipe := rdb.Pipeline()
	for i := range keys {
		pipe.Set(ctx, fmt.Sprintf("piped:%d", i), i, time.Minute)
	}
	for i := range keys {
		pipe.Get(ctx, fmt.Sprintf("piped:%d", i))
	}
	replies, err := pipe.Exec(ctx)
	if err != nil {
		return t.CheckEqual("", err.Error(), "a pipeline without errors")
	}
	for i := range keys {
		got := replies[keys+i].(*redis.StringCmd).Val()
		if err := t.CheckEqual("", fmt.Sprintf("piped:%d is %s", i, got),
			fmt.Sprintf("piped:%d is %d", i, i)); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) goRedisTransaction(ctx context.Context, rdb *redis.ClusterClient) error {
	var sum *redis.IntCmd
	_, err := rdb.TxPipelined(ctx, func(tx redis.Pipeliner) error {
		tx.Set(ctx, "{tag}n", 41, time.Minute)
		sum = tx.Incr(ctx, "{tag}n")
		return nil
	})
	return t.CheckEqual("", fmt.Sprintf("%d, %v", sum.Val(), err), "42, <nil>")
}

func (t *topic) goRedisMSet(ctx context.Context, rdb *redis.ClusterClient) error {
	err := rdb.MSet(ctx, "{tag}a", "1", "{tag}b", "2").Err()
	got, readErr := rdb.MGet(ctx, "{tag}a", "{tag}b").Result()
	return t.CheckEqual("", fmt.Sprint(got, err, readErr), "[1 2] <nil> <nil>")
}
