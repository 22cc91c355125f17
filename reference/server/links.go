package server

import (
	"net/netip"

	"github.com/clusterspec/clusterspec/reference/node"
)

// Links decides which connections between nodes work, so that a cluster in one process can be partitioned. A cut
// connection behaves like an unplugged cable: it stays open, sent data arrives after it is healed, and new connections
// wait for that. The loop asks when a connection is opened, and for all connections after Relink.
type Links interface {
	// MayDial reports whether c.Addr can be reached, and can reply.
	MayDial(c *node.Conn) bool
	// Established reports that c was dialled from local, the address that the other side sees, before any data is sent.
	// It returns false if the link was cut meanwhile.
	Established(c *node.Conn, local netip.AddrPort) bool
	// Ended reports that a connection dialled from local has ended.
	Ended(local netip.AddrPort)
	// Carries reports whether data from the other side of c arrives.
	Carries(c *node.Conn) bool
}

// wholeNetwork is the default: nothing is cut.
type wholeNetwork struct{}

func (wholeNetwork) MayDial(*node.Conn) bool                     { return true }
func (wholeNetwork) Established(*node.Conn, netip.AddrPort) bool { return true }
func (wholeNetwork) Ended(netip.AddrPort)                        {}
func (wholeNetwork) Carries(*node.Conn) bool                     { return true }

// heldDial is the Shell of a Conn that waits for its link to be healed.
type heldDial struct{}

// holdDial reports whether a dial has to wait.
func (d *driver) holdDial(c *node.Conn) bool {
	if d.links.MayDial(c) {
		return false
	}
	c.Shell = heldDial{}
	d.heldDials = append(d.heldDials, c)
	return true
}

// redial starts the dials that were waiting, unless the node has cancelled them.
func (d *driver) redial(s streams) {
	held := d.heldDials
	d.heldDials = nil
	for _, c := range held {
		if c.Shell == any(heldDial{}) {
			s.dial(c)
		}
	}
}

// forgetDialled reports the end of a connection that we dialled.
func (d *driver) forgetDialled(c *node.Conn) {
	if c.Addr != "" && c.Local.IsValid() {
		d.links.Ended(c.Local)
	}
}
