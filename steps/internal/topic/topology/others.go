package topology

import (
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// describeEachOther compares what each node says about itself with what the others say about it: its role, primary,
// address, hostname, nofailover flag and config epoch. Nodes that are not connected are left out.
func (t *topic) describeEachOther() error {
	var views []*cluster.View
	err := t.EachView("every running node", func(v *cluster.View) error {
		views = append(views, v)
		return nil
	})
	if err != nil {
		return err
	}
	return t.othersAgree(views)
}

func (t *topic) othersAgree(views []*cluster.View) error {
	for _, v := range views {
		for _, other := range views {
			if v == other || !v.IsConnectedTo(other) || !other.IsConnectedTo(v) {
				continue
			}
			name, own := other.Of.Name, other.Own()
			listed, _ := v.Line(name)
			got, want := name+" is a "+described(v, listed, own), name+" is a "+described(other, own, listed)
			if listed.HasFlag("master") && listed.ConfigEpoch < own.ConfigEpoch {
				got += fmt.Sprintf(", config epoch %d", listed.ConfigEpoch)
				want += fmt.Sprintf(", config epoch %d", own.ConfigEpoch)
			}
			if err := t.CheckEqual(v.Of.Name, got, want); err != nil {
				return err
			}
		}
	}
	return nil
}

// described formats the fields that two lines about the same node must agree on. A node may not know its own host, or
// may have forgotten the primary of a replica. With TLS, the port depends on the client's connection.
func described(v *cluster.View, l, other wire.NodeLine) string {
	text := v.Role(v.Cluster.NameOf(l.ID)) + " at "
	if l.HasFlag("slave") && (l.PrimaryID == "" || other.PrimaryID == "") {
		text = "replica at "
	}
	if l.Host != "" && other.Host != "" {
		text += l.Host
	}
	if v.Cluster.Kit == nil {
		text += ":" + strconv.Itoa(l.Port)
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
