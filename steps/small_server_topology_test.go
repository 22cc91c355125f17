package steps

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// This file has the CLUSTER commands of smallServer.

// known returns the nodes that a node lists.
func (n *smallNode) known() []*smallNode {
	return slices.DeleteFunc(slices.Clone(n.c.nodes),
		func(o *smallNode) bool { return o != n && !(n.joined && o.joined) })
}

func (n *smallNode) ranges() (all []wire.SlotRange) {
	for slot, owner := range &n.c.owners {
		if last := len(all) - 1; owner == n && last >= 0 && all[last].To == slot-1 {
			all[last].To = slot
		} else if owner == n {
			all = append(all, wire.SlotRange{From: slot, To: slot})
		}
	}
	return all
}

func (n *smallNode) aboutTopology(name string, args []string) string {
	describe := map[string]func() string{"CLUSTER NODES": n.nodeLines, "CLUSTER SLOTS": n.slotMap,
		"CLUSTER INFO": n.clusterInfo}[name]
	switch {
	case name == "CLUSTER KEYSLOT" && len(args) == 3:
		return integerReply(wire.SlotOf(args[2]))
	case name == "CLUSTER MYID":
		return bulkReply(n.id())
	case describe == nil:
		return ""
	case !n.joined && n.c.unconfigured != "":
		return "-" + n.c.unconfigured + "\r\n"
	}
	return describe()
}

func (n *smallNode) nodeLines() string {
	text := ""
	for _, o := range n.known() {
		role := "master -"
		if o.primary != nil {
			role = "slave " + o.primary.id()
		}
		if o == n {
			role = "myself," + role
		}
		address := fmt.Sprintf(cmp.Or(n.c.address, "%s:%d@%[2]d"), "127.0.0.1", o.port())
		text += fmt.Sprintf("%s %s %s 0 0 %d connected", o.id(), address, role, o.epoch)
		for _, r := range o.ranges() {
			text += " " + r.String()
			if n.c.longRanges && r.From == r.To {
				text += "-" + r.String()
			}
		}
		text += cmp.Or(n.c.lineEnd, "\n")
	}
	return bulkReply(text)
}

func (n *smallNode) slotMap() string {
	var entries []string
	for _, o := range n.known() {
		shard := []string{o.inSlotMap()}
		for _, replica := range n.known() {
			if replica.primary == o {
				shard = append(shard, replica.inSlotMap())
			}
		}
		for _, r := range o.ranges() {
			entry := append([]string{integerReply(r.From), integerReply(r.To)}, shard...)
			entries = append(entries, arrayReply(entry...))
		}
	}
	return arrayReply(entries...)
}

func (n *smallNode) inSlotMap() string {
	if n.c.noSlotIDs {
		return arrayReply("+127.0.0.1\r\n", integerReply(n.port()))
	}
	return arrayReply(bulkReply("127.0.0.1"), integerReply(n.port()), bulkReply(n.id()))
}

func (n *smallNode) clusterInfo() string {
	slots, size := 0, 0
	for _, o := range n.known() {
		ranges := o.ranges()
		slots, size = slots+wire.NodeLine{Slots: ranges}.SlotCount(), size+min(1, len(ranges))
	}
	return bulkReply(fmt.Sprintf("cluster_state:ok\r\ncluster_slots_assigned:%d\r\ncluster_slots_ok:%[1]d\r\n"+
		"cluster_slots_pfail:0\r\ncluster_slots_fail:0\r\ncluster_known_nodes:%d\r\ncluster_size:%d\r\n"+
		"cluster_current_epoch:9\r\ncluster_my_epoch:%d\r\n",
		slots, len(n.known()), size, cmp.Or(n.c.infoEpoch, n.epoch)))
}

// operate has Redis's commands for what the adapter cannot do.
func (n *smallNode) operate(name string, args []string) string {
	if slices.Contains(n.c.operations, target.Form) {
		return ""
	}
	switch last := args[len(args)-1]; name {
	case "CLUSTER SET-CONFIG-EPOCH":
		n.epoch, _ = strconv.Atoi(last)
	case "CLUSTER ADDSLOTS":
		for _, word := range args[2:] {
			slot, _ := strconv.Atoi(word)
			n.c.owners[slot%wire.Slots] = n
		}
	case "CLUSTER MEET":
		n.meet(strings.Join(args[2:], ":"))
	case "CLUSTER REPLICATE":
		n.primary = n.c.find(func(o *smallNode) bool { return o.id() == last })
	case "CLUSTER FAILOVER":
		if n.primary == nil {
			return "-ERR this is no replica\r\n"
		}
		for slot, owner := range &n.c.owners {
			if owner == n.primary {
				n.c.owners[slot] = n
			}
		}
		n.primary.primary, n.primary = n, nil
	default:
		return ""
	}
	return ok
}

// meet greets a stranger on its port for clients, which is also that of the bus.
func (n *smallNode) meet(addr string) {
	if other := n.c.find(func(o *smallNode) bool { return o.Addr() == addr }); other != nil {
		n.joined, other.joined = true, true
	} else if conn, err := net.Dial("tcp", addr); err == nil {
		io.WriteString(conn, arrayReply(bulkReply("CLUSTER"), bulkReply("GOSSIP")))
		conn.Close()
	}
}
