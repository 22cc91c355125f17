package topology

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func TestOthersAgree(t *testing.T) {
	c := &cluster.Cluster{Members: []*cluster.Member{{Name: "A", ID: "a"}, {Name: "B", ID: "b"}}}
	line := func(id, flags string, epoch uint64) wire.NodeLine {
		l := wire.NodeLine{ID: id, Host: "::1", Port: 7000, BusPort: 17000, Flags: strings.Split(flags, ","),
			ConfigEpoch: epoch, Connected: true}
		if l.HasFlag("slave") {
			l.PrimaryID = "a"
		}
		return l
	}
	moved := line("b", "slave", 3)
	moved.Port = 7001
	for _, test := range []struct {
		a, b wire.NodeLine // what A says about itself and B
		want string
	}{
		{line("a", "master,myself", 3), line("b", "slave", 3), ""},
		{line("a", "master,myself", 3), line("b", "slave,fail", 3), ""},
		{line("a", "master,myself", 3), line("b", "master", 3), "node A: expected B is a replica at ::1:7000@17000, " +
			"got B is a primary at ::1:7000@17000"},
		{line("a", "master,myself", 3), line("b", "slave,nofailover", 3), "node A: expected B is a replica of A at " +
			"::1:7000@17000, got B is a replica of A at ::1:7000@17000, nofailover"},
		{line("a", "master,myself", 3), moved, "node A: expected B is a replica of A at ::1:7000@17000, got B is a " +
			"replica of A at ::1:7001@17000"},
		{line("a", "master,myself", 4), line("b", "slave", 3), "node B: expected A is a primary at ::1:7000@17000, " +
			"config epoch 4, got A is a primary at ::1:7000@17000, config epoch 3"},
	} {
		views := []*cluster.View{{Of: c.Members[0], Cluster: c, Lines: []wire.NodeLine{test.a, test.b}},
			{Of: c.Members[1], Cluster: c,
				Lines: []wire.NodeLine{line("a", "master", 3), line("b", "slave,myself", 3)}}}
		got := ""
		if err := (&topic{&world.World{}}).othersAgree(views); err != nil {
			got = err.Error()
		}
		if got != test.want {
			t.Errorf("got  %q\nwant %q", got, test.want)
		}
	}
}
