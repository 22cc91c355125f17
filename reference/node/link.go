package node

import (
	"errors"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/defect"
)

// acceptLink accepts a cluster bus link.
func (n *Node) acceptLink(c *Conn) {
	if n.machine == nil {
		n.hangUp(c)
		return
	}
	c.link = n.machine.Accepted(n.now, hostOf(c.Remote), hostOf(c.Local))
	n.links[c.link] = c
	n.carryOut()
}

// dialLink opens a cluster bus link.
func (n *Node) dialLink(e cluster.Dial) {
	c := &Conn{Kind: BusOut, Addr: joinHostPort(e.IP, strconv.Itoa(int(e.Port))), link: e.Link}
	n.links[e.Link] = c
	n.dial(c)
}

// receiveLink handles received frames, directly from data unless a frame had begun before.
func (n *Node) receiveLink(c *Conn, data []byte) {
	if skipped := min(c.skip, len(data)); skipped > 0 {
		c.skip -= skipped
		data = data[skipped:]
	}
	if c.in.len() > 0 {
		c.in.add(data)
		c.in.drop(n.receiveFrames(c, c.in.bytes()))
		return
	}
	if used := n.receiveFrames(c, data); used < len(data) {
		if n.engine.Defects.Has(defect.SplitMessagesEndLink) {
			n.dropLink(c)
			return
		}
		c.in.add(data[used:])
	}
}

// receiveFrames passes the complete frames at the start of buf to the machine, and returns their length
// (docs/protocol/bus.md).
func (n *Node) receiveFrames(c *Conn, buf []byte) (used int) {
	for !c.gone() {
		size, err := bus.Length(buf[used:])
		if err != nil {
			n.log(Warning, "closing the bus link with %s: %v", hostOf(c.Remote), err)
			n.dropLink(c)
			break
		}
		if size > len(buf)-used && n.skipFrame(buf[used:], size) {
			c.skip = size - (len(buf) - used)
			break
		}
		if size == 0 || size > len(buf)-used {
			return used
		}
		n.receiveFrame(c, buf[used:used+size])
		used += size
	}
	return len(buf)
}

// skipFrame reports whether an incomplete frame need not be stored, and counts it as dropped: it is longer than its
// type allows, or a long one without gossip from an unknown node. Redis stores such frames until they are complete.
func (n *Node) skipFrame(head []byte, size int) bool {
	if len(head) < bus.HeaderBytes {
		return false
	}
	o := bus.Peek(head)
	if size <= o.Longest && (o.Type.HasGossip() || n.machine.Peer(o.Sender) != nil) {
		return false
	}
	n.machine.Dropped(o.Type, size)
	return true
}

func (n *Node) receiveFrame(c *Conn, b []byte) {
	err := n.frame.Parse(b)
	switch {
	case errors.Is(err, bus.ErrDropped):
		n.log(Warning, "from %s: %v", hostOf(c.Remote), err)
		n.machine.Dropped(n.frame.Type, len(b))
		if n.frame.Type.HasGossip() && n.engine.Defects.Has(defect.BadPingCrashes) {
			n.exit(1, defect.BadPingCrashes.Crash())
		}
	case err != nil:
		n.log(Warning, "closing the bus link with %s: %v", hostOf(c.Remote), err)
		n.dropLink(c)
	default:
		n.machine.Receive(n.now, c.link, &n.frame, len(b))
		n.carryOut()
	}
}

// send encodes and queues a frame. It encodes a broadcast only once.
func (n *Node) send(e cluster.Send) {
	c := n.links[e.Link]
	if c == nil {
		return
	}
	if e.Frame != n.encodedOf {
		n.encoded, n.encodedOf = e.Frame.Append(n.encoded[:0]), e.Frame
	}
	c.out = append(c.out, n.encoded...)
	n.machine.CountSent(e.Frame.Type, len(n.encoded))
	n.write(c)
}

// dropFullLinks closes links on which more than cluster-link-sendbuf-limit is unsent. Like Redis, it checks this only
// when the cluster cron is due, after the socket had its chance to take the data
// (clusterNodeCronFreeLinkOnBufferLimitReached).
func (n *Node) dropFullLinks() {
	if n.limits.linkOutBytes == 0 {
		return
	}
	var full []*Conn
	for _, c := range n.conns {
		if c.link != 0 && len(c.Out()) > n.limits.linkOutBytes {
			full = append(full, c)
		}
	}
	for _, c := range full {
		if c.gone() { // closed with the previous link
			continue
		}
		n.log(Warning, "dropping the bus link with %s: it has left %d bytes unread", hostOf(c.Remote), len(c.Out()))
		n.hangUp(c)
		n.machine.Overflowed(n.now, c.link)
		n.carryOut()
	}
}

// dropLink closes a link and tells the machine.
func (n *Node) dropLink(c *Conn) {
	n.hangUp(c)
	n.machine.Closed(n.now, c.link)
	n.carryOut()
}
