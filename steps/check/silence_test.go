package check

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// silenceStories have a primary that does not answer, and that the others have not flagged.
func silenceStories(t *testing.T) {
	c := startCluster(t, t.Context(), server("--busy-reply-threshold 10"), 3)
	c.form("no-replica", "full-coverage", "no-persistence")
	c.all("CONFIG", "SET", "cluster-node-timeout", "600000")
	conn, err := wire.Dial(c.ctx, c.nodes[1].Addr())
	c.must(err)
	defer conn.Close()
	set := func(name, value string) func() {
		return func() {
			_, err := conn.Do(c.ctx, "CONFIG", "SET", name, value)
			c.must(err)
		}
	}
	limit := c.info(1, "maxclients")
	c.tell(
		story{name: "full", cause: set("maxclients", "1"), want: "clients-full", says: "raise maxclients",
			byHand: set("maxclients", limit)},
		story{name: "another password", cause: set("requirepass", "other"), want: "node-unreachable",
			says: "not with this login", byHand: set("requirepass", "")},
		story{name: "blocked", cause: func() { c.must(c.node(1).Pause(c.ctx)) }, want: "node-unreachable",
			says: "slow command", byHand: func() { c.must(c.node(1).Resume(c.ctx)) }},
		story{name: "a script", want: "node-unreachable", says: "script that has not written",
			cause: func() {
				c.must(conn.Send("EVAL", "while true do end", "0"))
				c.until("it is busy", func() bool { return c.try(1, "PING").IsError() })
			},
			byHand: func() { c.do(1, "SCRIPT", "KILL") }},
	)
	c.must(c.node(1).Kill(c.ctx))
	if f := c.await("slots-down").Findings[0]; !strings.Contains(f.What, "crash") {
		t.Errorf("%+v", f)
	}
}
