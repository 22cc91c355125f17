package engine

import (
	"strconv"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// topology caches the replies of CLUSTER SLOTS and CLUSTER SHARDS. Clients request them when they connect and after
// redirects, and in a large cluster they are long. A change of the machine's version invalidates them.
type topology struct {
	slots  [protocols]cachedReply
	shards [protocols]cachedReply
}

// protocols is the number of RESP versions. The caches have an entry for each.
const protocols = newestProtocol - oldestProtocol + 1

// cachedReply is a reply with its key.
type cachedReply struct {
	made         bool
	from         topologyKey
	bytes        []byte
	placeholders []placeholder
}

// topologyKey is everything that SLOTS and SHARDS depend on, except for the placeholders.
type topologyKey struct {
	version    uint64 // of the machine
	clientView clientView
	secured    bool // the client uses TLS
	synced     bool // our own offset is not 0: until then SLOTS omits us as a replica
}

// placeholder is a position in SHARDS for fields that change often: a node's replication offset and health.
type placeholder struct {
	at   int
	peer *cluster.Peer
}

// topologyKey returns the key for a reply written now.
func (e core) topologyKey() topologyKey {
	return topologyKey{e.Cluster.Version(), *e.clientView(), e.secured(), e.offset(e.Cluster.Myself()) != 0}
}

// offset returns a node's replication offset. Our own is more recent than the one on the bus.
func (e core) offset(p *cluster.Peer) uint64 {
	if p.IsMyself() && e.Source != nil {
		return uint64(e.Source.Offset())
	}
	return p.Offset
}

// reply returns the cached reply for a RESP version, and writes it first if it is stale.
func (e core) reply(cache *[protocols]cachedReply, proto int, write func(*resp.Writer, *cachedReply)) *cachedReply {
	proto = max(proto, oldestProtocol)
	r := &cache[proto-oldestProtocol]
	if key := e.topologyKey(); !r.made || r.from != key {
		*r = cachedReply{made: true, from: key}
		w := resp.Writer{Proto: proto}
		write(&w, r)
		r.bytes = w.Buf
	}
	return r
}

// secured reports whether the client of the running request uses TLS.
func (e core) secured() bool {
	return e.caller != nil && e.caller.Secured
}

// port returns a node's port for that client.
func (e core) port(p *cluster.Peer) uint16 { return e.Cluster.PortFor(p, e.secured()) }

func (c coreCall) slots(m *cluster.Machine) {
	r := c.reply(&c.topology.slots, c.Reply.Proto, func(w *resp.Writer, _ *cachedReply) { c.writeSlots(w, m) })
	c.Reply.Reserve(len(r.bytes))
	c.Reply.Buf = append(c.Reply.Buf, r.bytes...)
}

// ownedRange is a range of slots with one owner.
type ownedRange struct {
	slot.Range
	owner *cluster.Peer
}

// ownedRanges returns the ranges of slots with one owner, in ascending order.
func (e core) ownedRanges(m *cluster.Machine) []ownedRange {
	var ranges []ownedRange
	for n := range slot.Count {
		s := slot.Slot(n)
		owner := m.Owner(s)
		if owner == nil {
			continue
		}
		if last := len(ranges) - 1; last >= 0 && ranges[last].owner == owner && ranges[last].To == s-1 {
			ranges[last].To = s
		} else {
			ranges = append(ranges, ownedRange{slot.Range{From: s, To: s}, owner})
		}
	}
	return ranges
}

// writeSlots writes CLUSTER SLOTS: each range with its owner and those replicas that have data. See SLOTS-1, SLOTS-2.
func (e core) writeSlots(w *resp.Writer, m *cluster.Machine) {
	ranges := e.ownedRanges(m)
	w.Array(len(ranges))
	for _, r := range ranges {
		nodes := []*cluster.Peer{r.owner}
		for _, p := range r.owner.Replicas {
			if !p.Failed() && e.offset(p) != 0 {
				nodes = append(nodes, p)
			}
		}
		w.Array(2 + len(nodes))
		w.Int(int64(r.From))
		w.Int(int64(r.To))
		for _, p := range nodes {
			e.writeSlotsNode(w, p)
		}
	}
}

// writeSlotsNode writes a node of CLUSTER SLOTS: its endpoint, port and id, and its other addresses as metadata.
func (e core) writeSlotsNode(w *resp.Writer, p *cluster.Peer) {
	view := e.clientView()
	w.Array(4)
	if view.endpoints == endpointUnknown {
		w.Null()
	} else {
		w.BulkString(view.endpoint(p))
	}
	w.Int(int64(e.port(p)))
	w.BulkString(p.ID.String())
	withIP := view.endpoints != endpointIP
	withHostname := view.endpoints != endpointHostname && p.Hostname != ""
	w.Map(CountTrue(withIP, withHostname, e.showsZone(p)))
	if withIP {
		w.BulkString("ip")
		w.BulkString(view.ip(p))
	}
	if withHostname {
		w.BulkString("hostname")
		w.BulkString(p.Hostname)
	}
	if e.showsZone(p) {
		w.BulkString("availability-zone")
		w.BulkString(p.Zone)
	}
}

// showsZone reports whether replies contain a node's availability zone.
func (e core) showsZone(p *cluster.Peer) bool {
	return p.Zone != "" && !e.Lacks(release.ShardIDs)
}

func (c coreCall) shards(m *cluster.Machine) {
	proto := c.Reply.Proto
	r := c.reply(&c.topology.shards, proto, func(w *resp.Writer, r *cachedReply) { c.writeShards(w, r, m) })
	c.Reply.Reserve(len(r.bytes) + len(r.placeholders)*maxHealthBytes)
	b, from := c.Reply.Buf, 0
	for _, h := range r.placeholders {
		b = append(b, r.bytes[from:h.at]...)
		b = c.appendHealth(b, h.peer)
		from = h.at
	}
	c.Reply.Buf = append(b, r.bytes[from:]...)
}

// maxHealthBytes is the largest content of a placeholder.
const maxHealthBytes = len("$18\r\nreplication-offset\r\n:18446744073709551615\r\n$6\r\nhealth\r\n$7\r\nloading\r\n")

// appendHealth writes the content of a placeholder. It is optimised, as each reply has many.
func (e core) appendHealth(b []byte, p *cluster.Peer) []byte {
	offset := e.offset(p)
	b = append(b, "$18\r\nreplication-offset\r\n:"...)
	b = strconv.AppendInt(b, int64(offset), 10)
	switch {
	case p.Failed():
		return append(b, "\r\n$6\r\nhealth\r\n$4\r\nfail\r\n"...)
	case p.IsReplica() && offset == 0:
		return append(b, "\r\n$6\r\nhealth\r\n$7\r\nloading\r\n"...)
	}
	return append(b, "\r\n$6\r\nhealth\r\n$6\r\nonline\r\n"...)
}

// writeShards writes CLUSTER SHARDS. As in Redis 7.2, a shard is the set of nodes with the same shard id. See SHARDS-1.
func (e core) writeShards(w *resp.Writer, r *cachedReply, m *cluster.Machine) {
	var order []bus.NodeID
	members := make(map[bus.NodeID][]*cluster.Peer)
	for _, p := range m.Peers() {
		if p.InHandshake() {
			continue
		}
		if members[p.ShardID] == nil {
			order = append(order, p.ShardID)
		}
		members[p.ShardID] = append(members[p.ShardID], p)
	}
	w.Array(len(order))
	for _, id := range order {
		hasID := e.Differs(release.ShardIDs)
		w.Map(2 + CountTrue(hasID))
		w.BulkString("slots")
		e.writeShardSlots(w, members[id])
		w.BulkString("nodes")
		w.Array(len(members[id]))
		for _, p := range members[id] {
			e.writeShardsNode(w, p)
			r.placeholders = append(r.placeholders, placeholder{len(w.Buf), p})
		}
		if hasID {
			w.BulkString("id")
			w.BulkString(id.String())
		}
	}
}

// writeShardSlots writes the slots of a shard's primary as pairs of first and last.
func (e core) writeShardSlots(w *resp.Writer, members []*cluster.Peer) {
	for _, p := range members {
		if p.SlotCount() == 0 {
			continue
		}
		var ends []slot.Slot
		for r := range p.Slots.Ranges() {
			ends = append(ends, r.From, r.To)
		}
		w.Array(len(ends))
		for _, s := range ends {
			w.Int(int64(s))
		}
		return
	}
	w.Array(0)
}

// writeShardsNode writes a node of CLUSTER SHARDS up to its placeholder.
func (e core) writeShardsNode(w *resp.Writer, p *cluster.Peer) {
	plain, secured := p.Port, p.PlainPort
	if e.Cluster.Secured() {
		plain, secured = secured, plain
	}
	named := p.Hostname != ""
	w.Map(6 + CountTrue(plain != 0, secured != 0, named, e.showsZone(p)))
	w.BulkString("id")
	w.BulkString(p.ID.String())
	if plain != 0 {
		w.BulkString("port")
		w.Int(int64(e.Cluster.PortFor(p, false)))
	}
	if secured != 0 {
		w.BulkString("tls-port")
		w.Int(int64(e.Cluster.PortFor(p, true)))
	}
	w.BulkString("ip")
	w.BulkString(e.clientView().ip(p))
	endpoint := e.clientView().endpoint(p)
	w.BulkString("endpoint")
	w.BulkString(endpoint)
	if named {
		w.BulkString("hostname")
		w.BulkString(p.Hostname)
	}
	if e.showsZone(p) {
		w.BulkString("availability-zone")
		w.BulkString(p.Zone)
	}
	w.BulkString("role")
	if p.IsReplica() {
		w.BulkString("replica")
	} else {
		w.BulkString("master")
	}
}
