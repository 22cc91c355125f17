package engine

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/resp"
)

func replconf(c *Call) {
	if len(c.Args)%2 == 0 {
		c.Error(ErrSyntax)
		return
	}
	announced := &c.Session.following.announced
	for i := 1; i < len(c.Args); i += 2 {
		option, value := c.Args[i], c.Args[i+1]
		switch {
		case Is(option, "listening-port"):
			if _, ok := c.IntArg(i + 1); !ok {
				return
			}
			announced.ListeningPort = string(value)
		case Is(option, "ip-address"):
			if len(value) >= maxHostBytes {
				c.Error(fmt.Sprintf("ERR REPLCONF ip-address provided by replica instance is too long: %d bytes",
					len(value)))
				return
			}
			announced.IP = string(value)
		case Is(option, "capa"):
			announced.CapaEOF = announced.CapaEOF || Is(value, "eof")
			announced.CapaPSYNC2 = announced.CapaPSYNC2 || Is(value, "psync2")
			announced.SlotsByBus = announced.SlotsByBus || Is(value, "slots-by-bus")
		case Is(option, "rdb-only"):
			n, ok := c.IntArg(i + 1)
			if !ok {
				return
			}
			if n != 0 && n != 1 {
				c.Error("ERR value is out of range, value must between 0 and 1")
				return
			}
			announced.SnapshotOnly = n == 1
		case Is(option, "version"):
			if !announced.SlotsByBus { // our replicas read both, and those of Valkey lack the settings of XADD IDMP
				announced.Reads = familyOf(value)
			}
			announced.TakesSlots = majorOf(value) >= 8 && !announced.SlotsByBus
		case Is(option, "rdb-filter-only"):
			if !c.snapshotParts(value, &announced.Parts) {
				return
			}
		case Is(option, "set-cluster-node-id"):
			switch {
			case c.Cluster == nil:
				c.Error(errClusterDisabled)
				return
			case c.Cluster.Lookup(string(value)) == nil:
				c.Error(fmt.Sprintf("ERR Unknown node %s", CString(value, len(value))))
				return
			}
			announced.NodeID = string(value)
		case Is(option, "ack"):
			if i+3 < len(c.Args) && Is(c.Args[i+2], "fack") {
				c.acknowledgedFile(c.Args[i+3])
			}
			c.acknowledged(value)
			return
		case Is(option, "getack"):
			return // GETACK is only valid from our primary, and the node replies to it
		default:
			c.Error(fmt.Sprintf("ERR Unrecognized REPLCONF option: %s", CString(option, len(option))))
			return
		}
	}
	c.OK()
}

// familyOf returns the family whose snapshots a replica can read. Replicas of Valkey announce their version.
func familyOf(version []byte) rdb.Family {
	if majorOf(version) >= 9 {
		return rdb.Valkey
	}
	return rdb.Redis
}

// majorOf returns the major version, or 0.
func majorOf(version []byte) int {
	major, _, _ := strings.Cut(string(version), ".")
	n, _ := strconv.Atoi(major)
	return n
}

// snapshotParts are the parts of the data set that a replica wants.
type snapshotParts uint8

const (
	allParts snapshotParts = iota
	functionsOnly
	emptySnapshot
)

// snapshotParts parses the value of rdb-filter-only, or replies with an error.
func (c *Call) snapshotParts(value []byte, parts *snapshotParts) bool {
	words, ok := resp.SplitArgs(value)
	if !ok {
		c.Error("ERR Missing rdb-filter-only values")
		return false
	}
	*parts = emptySnapshot
	for _, word := range words {
		if !Is(word, "functions") {
			c.Error("ERR Unsupported rdb-filter-only option: " + string(CString(word, len(word))))
			return false
		}
		*parts = functionsOnly
	}
	return true
}

// maxHostBytes is the longest announced address, as in Redis.
const maxHostBytes = 256

// acknowledgedFile stores the fsynced offset of a replica's append-only file.
func (c *Call) acknowledgedFile(offset []byte) {
	if n, ok := resp.ParseInt(offset); ok && c.Session.Replica != nil {
		c.Session.Replica.FileOffset = max(c.Session.Replica.FileOffset, n)
	}
}

// acknowledged stores the offset of a replica. There is no reply.
func (c *Call) acknowledged(offset []byte) {
	link := c.Session.Replica
	n, ok := resp.ParseInt(offset)
	if link == nil || !ok {
		return
	}
	link.AckAt = c.Now.Mono
	switch {
	case link.waits != 0, link.WantsSnapshot():
		return
	case link.full != nil:
		c.endFullSync(c.Session)
	}
	link.AckOffset = max(link.AckOffset, n)
	c.endWaits()
}
