package cluster

import "github.com/clusterspec/clusterspec/reference/bus"

// Stats counts messages of the bus by type. Messages of unknown types are not counted.
type Stats struct {
	Sent, Received [bus.TypeCount]uint64
	ReceivedBytes  uint64 // includes frames of unknown types
	SentBytes      uint64
	// PubSub and Module are the parts of these sums for such messages: sent and received.
	PubSub, Module [2]uint64
	// LinksOverflowed counts the links that were closed because of cluster-link-sendbuf-limit.
	LinksOverflowed uint64
}

func (s *Stats) received(t bus.Type, wireBytes int) {
	s.ReceivedBytes += uint64(wireBytes)
	s.countPart(t, 1, wireBytes)
	if int(t) < bus.TypeCount {
		s.Received[t]++
	}
}

// countPart counts bytes of a message for clients or modules; way is 0 for sent and 1 for received ones.
func (s *Stats) countPart(t bus.Type, way, wireBytes int) {
	switch t {
	case bus.TypePublish, bus.TypePublishShard:
		s.PubSub[way] += uint64(wireBytes)
	case bus.TypeModule:
		s.Module[way] += uint64(wireBytes)
	}
}

// CountSent counts the bytes of a sent frame, which only the driver knows.
func (m protocol) CountSent(t bus.Type, wireBytes int) {
	m.stats.SentBytes += uint64(wireBytes)
	m.stats.countPart(t, 0, wireBytes)
}

// ResetStats sets all message counters to 0.
func (m protocol) ResetStats() { m.stats = Stats{} }

// Stats returns the message counters.
func (m protocol) Stats() Stats { return m.stats }
