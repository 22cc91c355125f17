package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
)

// Publish sends a message to all other nodes or, if shard is set, to the other nodes of our shard
// (docs/protocol/pubsub.md, clusterPropagatePublish). The bytes must not change until the effects are carried out.
// See PUBSUB-1, PUBSUB-2.
func (m protocol) Publish(channel, payload []byte, shard bool) {
	t := bus.TypePublish
	if shard {
		t = bus.TypePublishShard
	}
	f := m.newFrame(t)
	f.Channel, f.Payload = channel, payload
	if !shard {
		m.broadcast(f)
		return
	}
	primary := m.self.ShardPrimary()
	if primary == nil {
		return
	}
	m.sendTo(primary, f)
	for _, p := range primary.Replicas {
		m.sendTo(p, f)
	}
}
