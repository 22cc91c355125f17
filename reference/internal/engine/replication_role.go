package engine

import (
	"fmt"
	"net/netip"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/replication"
)

// See REPL-6.
func role(c *Call) {
	if link, ok := c.primaryLink(); ok {
		roleOfReplica(c, link)
		return
	}
	c.Reply.Array(3)
	c.Reply.BulkString("master")
	c.Reply.Int(c.Source.Offset())
	c.Reply.Array(len(c.replicas))
	for _, s := range c.replicas {
		c.Reply.Array(3)
		c.Reply.BulkString(s.replicaIP())
		c.Reply.BulkString(s.Replica.ListeningPort)
		c.Reply.BulkString(strconv.FormatInt(s.Replica.AckOffset, 10))
	}
}

// primaryLink returns the link to our primary, if we are a replica. After REPLICAOF in the same transaction it returns
// the new one, though the role changes only at the end of the turn.
func (e *Engine) primaryLink() (link PrimaryLink, ok bool) {
	if e.replica {
		return e.Host.PrimaryLink(), true
	}
	host, port := e.Config.ReplicaOf()
	if e.Cluster != nil || host == "" {
		return PrimaryLink{}, false
	}
	return PrimaryLink{Addr: fmt.Sprintf("%s:%d", host, port), State: "connect", DownSince: -1}, true
}

func roleOfReplica(c *Call, link PrimaryLink) {
	host, port, _ := cutPort(link.Addr)
	number, _ := strconv.Atoi(port) // 0 while the address is unknown
	offset := int64(-1)
	if link.State == replication.Connected.String() {
		offset = c.Source.Offset()
	}
	c.Reply.Array(5)
	c.Reply.BulkString("slave")
	c.Reply.BulkString(host)
	c.Reply.Int(int64(number))
	c.Reply.BulkString(link.State)
	c.Reply.Int(offset)
}

// replicaIP returns the announced address of a replica, or else that of its connection.
func (s *Session) replicaIP() string {
	if s.Replica.IP != "" {
		return s.Replica.IP
	}
	addr, err := netip.ParseAddrPort(s.Addr)
	if err != nil {
		return s.Addr
	}
	return addr.Addr().Unmap().String()
}

// replicaName returns the name of a replica in logs (replicationGetSlaveName).
func (s *Session) replicaName() string {
	announced := &s.following.announced
	if announced.ListeningPort == "" {
		return s.Addr
	}
	if announced.IP != "" {
		return announced.IP + ":" + announced.ListeningPort
	}
	host, _, _ := cutPort(s.Addr)
	return host + ":" + announced.ListeningPort
}
