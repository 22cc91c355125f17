package verdict

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func TestLearntWording(t *testing.T) {
	const list = "ERR CLUSTER takes INFO, NODES or SLOTS"
	for _, c := range []struct{ container, madeUp, request, reply, want string }{
		{"CLUSTER", list, "cluster myid", list, "CLUSTER MYID"},
		{"CLUSTER", list, "CLUSTER MYID", "ERR not now", ""},
		{"CLUSTER", list, "CONFIG GET a", list, ""},
		{"CLUSTER", list, "CLUSTER NODES x", list, ""}, // it has this one
		{"CLUSTER", "ERR wrong number of arguments for 'cluster NAME'", "CLUSTER MEET a 1",
			"ERR wrong number of arguments for 'cluster meet'", "CLUSTER MEET"},
		{"", "ERR what is NAME (ARG ARG)?", "ECHO a", "ERR what is ECHO (a)?", "ECHO"},
		{"", "ERR what is NAME (ARG ARG)?", "EVAL a 0", "ERR what is ECHO (a)?", ""},
		{"", "ERR NAME?", "CLUSTER MEET a 1", "ERR cluster?", "CLUSTER MEET"},
		{"", "CLUSTERDOWN not yet", "GET a", "CLUSTERDOWN not yet", ""},
		{"", "ERR NAME?", "GET a", "ERR unknown command", "GET"},
	} {
		w := &Wording{}
		w.Has("CLUSTER NODES")
		text := strings.NewReplacer("NAME", madeUpName, "ARG", madeUpArgument).Replace(c.madeUp)
		w.Learn(c.container, wire.Value{Kind: '-', Text: text})
		if got := w.MissingCommandIn(strings.Fields(c.request), wire.Value{Kind: '-', Text: c.reply}); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
