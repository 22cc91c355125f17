package steps

import (
	"fmt"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// describeEachOther compares what each node says about itself with what the others say about it: its role, primary,
// address, hostname, nofailover flag and config epoch. Nodes that are not connected are left out.
func (w *World) describeEachOther() error {
	var views []*view
	err := w.eachView("every running node", func(v *view) error {
		views = append(views, v)
		return nil
	})
	if err != nil {
		return err
	}
	return w.othersAgree(views)
}

func (w *World) othersAgree(views []*view) error {
	for _, v := range views {
		for _, other := range views {
			if v == other || !v.isConnectedTo(other) || !other.isConnectedTo(v) {
				continue
			}
			name, own := other.of.name, other.own()
			listed, _ := v.line(name)
			got, want := name+" is a "+v.described(listed, own), name+" is a "+other.described(own, listed)
			if listed.HasFlag("master") && listed.ConfigEpoch < own.ConfigEpoch {
				got += fmt.Sprintf(", config epoch %d", listed.ConfigEpoch)
				want += fmt.Sprintf(", config epoch %d", own.ConfigEpoch)
			}
			if err := w.checkEqual(v.of.name, got, want); err != nil {
				return err
			}
		}
	}
	return nil
}

// described formats the fields that two lines about the same node must agree on. A node may not know its own host, or
// may have forgotten the primary of a replica. With TLS, the port depends on the client's connection.
func (v *view) described(l, other wire.NodeLine) string {
	text := v.role(v.c.nameOf(l.ID)) + " at "
	if l.HasFlag("slave") && (l.PrimaryID == "" || other.PrimaryID == "") {
		text = "replica at "
	}
	if l.Host != "" && other.Host != "" {
		text += l.Host
	}
	if v.c.kit == nil {
		text += ":" + itoa(l.Port)
	}
	text += fmt.Sprintf("@%d", l.BusPort)
	if l.Hostname != "" {
		text += ", " + l.Hostname
	}
	if l.HasFlag("nofailover") {
		text += ", nofailover"
	}
	return text
}
