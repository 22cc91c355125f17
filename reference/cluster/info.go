package cluster

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/bus"
)

// AppendInfo appends the text of CLUSTER INFO (docs/protocol/topology.md). See INFO-1, INFO-2.
func (m protocol) AppendInfo(dst []byte) []byte {
	var assigned, suspected, failed int
	var nodes, voters [2]int // in PFAIL and in FAIL
	for _, p := range m.peers {
		assigned += p.slotCount
		for i, down := range [...]bool{p.Suspected(), p.Failed()} {
			if down {
				nodes[i]++
				voters[i] += min(p.slotCount, 1)
			}
		}
		switch {
		case p.Failed():
			failed += p.slotCount
		case p.Suspected():
			suspected += p.slotCount
		}
	}
	ok := assigned - suspected - failed
	epoch := m.self.ConfigEpoch
	if m.self.Primary != nil {
		epoch = m.self.Primary.ConfigEpoch
	}
	dst = fmt.Appendf(dst, "cluster_state:%s\r\n", m.state())
	dst = fmt.Appendf(dst, "cluster_slots_assigned:%d\r\n", assigned)
	dst = fmt.Appendf(dst, "cluster_slots_ok:%d\r\n", ok)
	dst = fmt.Appendf(dst, "cluster_slots_pfail:%d\r\n", suspected)
	dst = fmt.Appendf(dst, "cluster_slots_fail:%d\r\n", failed)
	if m.options.CountsNodes {
		dst = fmt.Appendf(dst, "cluster_nodes_pfail:%d\r\ncluster_nodes_fail:%d\r\n", nodes[0], nodes[1])
		dst = fmt.Appendf(dst, "cluster_voting_nodes_pfail:%d\r\n", voters[0])
		dst = fmt.Appendf(dst, "cluster_voting_nodes_fail:%d\r\n", voters[1])
	}
	dst = fmt.Appendf(dst, "cluster_known_nodes:%d\r\n", len(m.peers))
	dst = fmt.Appendf(dst, "cluster_size:%d\r\n", m.size)
	dst = fmt.Appendf(dst, "cluster_current_epoch:%d\r\n", m.currentEpoch)
	dst = fmt.Appendf(dst, "cluster_my_epoch:%d\r\n", epoch)
	dst = m.appendCounters(dst, "sent", &m.stats.Sent)
	dst = m.appendCounters(dst, "received", &m.stats.Received)
	if m.options.CountsNodes {
		dst = appendBytes(dst, "", [2]uint64{m.stats.SentBytes, m.stats.ReceivedBytes})
		dst = appendBytes(dst, "pubsub_", m.stats.PubSub)
		dst = appendBytes(dst, "module_", m.stats.Module)
	}
	return fmt.Appendf(dst, "total_cluster_links_buffer_limit_exceeded:%d\r\n", m.stats.LinksOverflowed)
}

// appendBytes appends the numbers of bytes sent and received.
func appendBytes(dst []byte, of string, bytes [2]uint64) []byte {
	return fmt.Appendf(dst, "cluster_stats_%sbytes_sent:%d\r\ncluster_stats_%sbytes_received:%d\r\n", of, bytes[0], of,
		bytes[1])
}

// appendCounters appends the non-zero counters of one direction, and their sum.
func (m protocol) appendCounters(dst []byte, direction string, counters *[bus.TypeCount]uint64) []byte {
	var sum uint64
	for t, n := range counters {
		sum += n
		if n > 0 {
			dst = fmt.Appendf(dst, "cluster_stats_messages_%v_%s:%d\r\n", bus.Type(t), direction, n)
		}
	}
	return fmt.Appendf(dst, "cluster_stats_messages_%s:%d\r\n", direction, sum)
}
