// Package nodesconf reads and writes nodes.conf, in which a node stores its view of the cluster.
//
// A file has one line per node, in the format of CLUSTER NODES, and one line of variables:
//
//	<id> <ip>:<port>@<bus port>,[<hostname>],<name>=<value>,... <flags> <primary id or -> <ping> <pong> <epoch> <link> [<slots>]
//	vars currentEpoch <n> lastVoteEpoch <n>
//
// Slots have the form "5" or "10-20". The line of the node itself also has "[93->-<id>]" for migrating slots and
// "[77-<-<id>]" for importing ones. Redis 7.0 writes only the hostname after the ports, if there is one; 7.2 added the
// name=value pairs, and Valkey 8 further names. [Parse] accepts all of these. [File.Append] writes the format of 7.2,
// which 7.0 reads too, taking the pairs for a part of the hostname.
//
// Parse accepts the same files as Redis. So it is lenient in places: as with atoi, "12x" is 12 and "x" is 0. It is
// stricter where Redis would read or write out of bounds.
package nodesconf

import (
	"bytes"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// File is the content of a nodes.conf.
type File struct {
	Nodes         []Node
	CurrentEpoch  uint64 // after Parse, at least the ConfigEpoch of every primary
	LastVoteEpoch uint64
}

// Node is a line: a node, as the owner of the file sees it.
type Node struct {
	ID       bus.NodeID
	IP       string // empty: unknown; at most 45 bytes
	Port     uint16 // client port: the TLS port if tls-cluster is on
	BusPort  uint16
	Hostname string
	Nodename string

	// TLSPort or TCPPort is the other client port, depending on Port; 0: none. The flags say which of them the file
	// contains. A file of 7.0 has neither: only the configuration shows what Port is.
	TLSPort, TCPPort       uint16
	HasTLSPort, HasTCPPort bool

	ShardID bus.NodeID // zero: unknown
	Client  bus.ClientAddress
	Zone    string // availability zone
	Extra   []Pair // unknown properties, kept unchanged

	Flags        bus.Flags
	Primary      bus.NodeID   // of a replica; zero: none
	PingSent     clock.Millis // wall; Redis reads all values except 0 as the current time
	PongReceived clock.Millis // wall; likewise
	ConfigEpoch  uint64       // for a replica, that of its primary
	Connected    bool         // ignored by Redis

	Slots     slot.Set
	Migrating []Open // ascending; only for the node itself
	Importing []Open // ascending; likewise
}

// Open is a migrating or importing slot.
type Open struct {
	Slot slot.Slot
	Node bus.NodeID
}

// Pair is a name=value property.
type Pair struct{ Name, Value string }

// Myself returns the owner of the file, or nil for the empty file of a new node.
func (f *File) Myself() *Node {
	for i := range f.Nodes {
		if f.Nodes[i].Flags.Has(bus.FlagMyself) {
			return &f.Nodes[i]
		}
	}
	return nil
}

// Append appends the file in the format of 7.2, without nodes in handshake, whose ids are random. A replica gets its
// primary's shard id, because 7.2 rejects a file in which they differ.
func (f *File) Append(dst []byte) []byte {
	shards := f.shardIDs()
	for i := range f.Nodes {
		n := &f.Nodes[i]
		if n.Flags.Has(bus.FlagHandshake) && !n.Flags.Has(bus.FlagMyself) {
			continue
		}
		dst = appendFileLine(dst, n, shards[n.Primary])
	}
	return AppendVars(dst, f.CurrentEpoch, f.LastVoteEpoch)
}

// AppendFileLine appends a node's line in the format of 7.2. A file consists of such lines and AppendVars.
func AppendFileLine(dst []byte, n *Node) []byte { return appendFileLine(dst, n, bus.NodeID{}) }

// appendFileLine is AppendFileLine with the shard id of the node's primary, if that is known.
func appendFileLine(dst []byte, n *Node, shard bus.NodeID) []byte {
	if shard.IsZero() {
		shard = n.ShardID
	}
	dst = append(dst, n.ID[:]...)
	dst = append(dst, ' ')
	dst = appendFileAddress(dst, n, shard)
	dst = AppendState(dst, n.state())
	return AppendLineTail(dst, n)
}

// AppendVars appends the last line of a file.
func AppendVars(dst []byte, currentEpoch, lastVoteEpoch uint64) []byte {
	dst = append(dst, "vars currentEpoch "...)
	dst = strconv.AppendUint(dst, currentEpoch, 10)
	dst = append(dst, " lastVoteEpoch "...)
	dst = strconv.AppendUint(dst, lastVoteEpoch, 10)
	return append(dst, '\n')
}

// shardIDs returns the shard ids by node.
func (f *File) shardIDs() map[bus.NodeID]bus.NodeID {
	shards := make(map[bus.NodeID]bus.NodeID, len(f.Nodes))
	for i := range f.Nodes {
		if n := &f.Nodes[i]; !n.ShardID.IsZero() {
			shards[n.ID] = n.ShardID
		}
	}
	return shards
}

// AppendLine appends a node's line for CLUSTER NODES. After the bus port, it has only the hostname.
func AppendLine(dst []byte, n *Node) []byte {
	dst = AppendLineHead(dst, n)
	dst = AppendState(dst, n.state())
	return AppendLineTail(dst, n)
}

// AppendLineHead, AppendState and AppendLineTail write the parts of AppendLine, for callers that cache the parts that
// rarely change.
func AppendLineHead(dst []byte, n *Node) []byte {
	dst = append(dst, n.ID[:]...)
	dst = append(dst, ' ')
	dst = appendAddress(dst, n.IP, n)
	if n.Hostname != "" {
		dst = append(dst, ',')
		dst = append(dst, n.Hostname...)
	}
	return dst
}

// State has the fields of Node that change often: the middle of a line.
type State struct {
	Flags                  bus.Flags
	Primary                bus.NodeID
	PingSent, PongReceived clock.Millis
	ConfigEpoch            uint64
	Connected              bool
}

func (n *Node) state() State {
	return State{n.Flags, n.Primary, n.PingSent, n.PongReceived, n.ConfigEpoch, n.Connected}
}

// AppendState writes the fields between address and slots.
func AppendState(dst []byte, s State) []byte {
	dst = append(dst, ' ')
	dst = s.Flags.AppendNames(dst)
	if s.Primary.IsZero() {
		dst = append(dst, " - "...)
	} else {
		dst = append(dst, ' ')
		dst = append(dst, s.Primary[:]...)
		dst = append(dst, ' ')
	}
	dst = strconv.AppendInt(dst, int64(s.PingSent), 10)
	dst = append(dst, ' ')
	dst = strconv.AppendInt(dst, int64(s.PongReceived), 10)
	dst = append(dst, ' ')
	dst = strconv.AppendUint(dst, s.ConfigEpoch, 10)
	if s.Connected {
		return append(dst, " connected"...)
	}
	return append(dst, " disconnected"...)
}

// AppendLineTail writes the slots and the end of the line.
func AppendLineTail(dst []byte, n *Node) []byte {
	for run := range n.Slots.Ranges() {
		dst = append(dst, ' ')
		dst = strconv.AppendUint(dst, uint64(run.From), 10)
		if run.To > run.From {
			dst = append(dst, '-')
			dst = strconv.AppendUint(dst, uint64(run.To), 10)
		}
	}
	dst = appendOpen(dst, n.Migrating, n.Importing)
	return append(dst, '\n')
}

// appendOpen merges the open slots in ascending order. As in Redis, a slot that is both is shown as migrating.
func appendOpen(dst []byte, migrating, importing []Open) []byte {
	for len(migrating) > 0 || len(importing) > 0 {
		if len(importing) == 0 || len(migrating) > 0 && migrating[0].Slot <= importing[0].Slot {
			if len(importing) > 0 && migrating[0].Slot == importing[0].Slot {
				importing = importing[1:]
			}
			dst = appendOpenSlot(dst, migrating[0], "->-")
			migrating = migrating[1:]
			continue
		}
		dst = appendOpenSlot(dst, importing[0], "-<-")
		importing = importing[1:]
	}
	return dst
}

func appendOpenSlot(dst []byte, o Open, direction string) []byte {
	dst = append(dst, " ["...)
	dst = strconv.AppendUint(dst, uint64(o.Slot), 10)
	dst = append(dst, direction...)
	dst = append(dst, o.Node[:]...)
	return append(dst, ']')
}

// Compare compares open slots in the order of a line.
func (o Open) Compare(p Open) int {
	if o.Slot != p.Slot {
		return int(o.Slot) - int(p.Slot)
	}
	return bytes.Compare(o.Node[:], p.Node[:])
}
