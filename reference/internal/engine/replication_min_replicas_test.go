package engine

import "testing"

// TestWritesNeedReplicas: a primary accepts writes while enough replicas send ACKs.
func TestWritesNeedReplicas(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"min-replicas-to-write": "1", "min-replicas-max-lag": "10"}})
	s, replica := b.client(), b.client()
	b.want(s, "-"+errFewReplicas+"\r\n", "SET", "key", "value")
	replica.Replica = &ReplicaLink{AckAt: b.Now.Mono}
	b.Follow(replica, false)
	b.want(s, "-"+errFewReplicas+"\r\n", "SET", "key", "value")
	replica.Replica.Online = true
	b.want(s, "+OK\r\n", "SET", "key", "value")
	b.later(10_000)
	b.want(s, "+OK\r\n", "SET", "key", "value")
	b.later(1)
	b.want(s, "-"+errFewReplicas+"\r\n", "SET", "key", "value")
	b.want(s, "$5\r\nvalue\r\n", "GET", "key")
	replica.Replica.AckAt = b.Now.Mono
	b.want(s, ":1\r\n", "DEL", "key")
}
