package cluster

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/defect"
)

// Publish sends a message to all other nodes or, if shard is set, to the other nodes of our shard
// (docs/protocol/pubsub.md, clusterPropagatePublish). The bytes must not change until the effects are carried out.
func (m *Machine) Publish(channel, payload []byte, shard bool) {
	switch {
	case len(payload) > math.MaxUint16 && m.defects.Has(defect.LongMessagesStay):
		return
	case shard && m.defects.Has(defect.ShardPublishStays):
		return
	case !shard && (m.defects.Has(defect.PublishStaysHere) ||
		m.self.IsReplica() && m.defects.Has(defect.ReplicaPublishStays)):
		return
	}
	t := bus.TypePublish
	if shard {
		t = bus.TypePublishShard
	}
	f := m.newFrame(t)
	f.Channel, f.Payload = channel, payload
	if !shard || m.defects.Has(defect.ShardMessagesToAll) {
		m.broadcast(f)
		if m.defects.Has(defect.PublishesTwice) {
			m.broadcast(f)
		}
		return
	}
	primary := m.self.ShardPrimary()
	if primary == nil {
		return
	}
	m.sendTo(primary, f)
	if m.self.IsReplica() && m.defects.Has(defect.SiblingsUntold) {
		return
	}
	for _, p := range primary.Replicas {
		if !p.Connected() {
			m.crashWith(defect.UnlinkedSpublishCrashes)
		}
		m.sendTo(p, f)
	}
}
