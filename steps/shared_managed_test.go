package steps

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/target/remote"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/check"
)

// TestManagedServices judges and checks clusters that restrict commands like MemoryDB and ElastiCache
// (https://docs.aws.amazon.com/memorydb/latest/devguide/restrictedcommands.html), by renaming commands or, like Aiven,
// by the ACL of a user. Scenarios with restricted commands are unsupported, with the service's own error as the reason.
// All others must pass, also if the nodes announce host names or no host.
func TestManagedServices(t *testing.T) {
	needs.Time(t)
	needs.Program(t, "redis-server")
	restricted := "bgrewriteaof bgsave config debug migrate module psync replicaof save shutdown slaveof sync"
	rules := "on >customers ~* &* +@all -acl|setuser -acl|deluser -cluster|addslots -cluster|delslots " +
		"-cluster|setslot -cluster|links"
	for word := range strings.FieldsSeq(restricted) {
		rules += " -" + word
	}
	for name, c := range map[string]struct {
		options string
		way     access.Access
		refusal string
	}{
		"unknown commands": {"--rename-command CONFIG '' --rename-command DEBUG '' --rename-command MIGRATE '' " +
			"--rename-command MODULE ''", access.Access{}, "unknown command"},
		"rules of a user": {"--user customer " + rules, access.Access{User: "customer", Password: "customers"},
			"NOPERM"},
		"host names": {"--rename-command CONFIG '' --cluster-announce-hostname localhost " +
			"--cluster-preferred-endpoint-type hostname", access.Access{}, "unknown command"},
		"one host for all": {"--rename-command CONFIG '' --cluster-preferred-endpoint-type unknown-endpoint",
			access.Access{}, "unknown command"},
	} {
		t.Run(name, func(t *testing.T) {
			server, err := process.New("redis-server", "redis-server {options} "+c.options)
			if err != nil {
				t.Fatal(err)
			}
			ctx := t.Context()
			forming, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			const primaries = 3
			started, err := server.Start(ctx, target.Topology{Nodes: primaries})
			if err != nil {
				t.Fatal(err)
			}
			defer started.Close()
			nodes := started.Nodes()
			for i, n := range nodes { // as the default user, who has no restrictions
				for _, command := range []string{
					fmt.Sprintf("CLUSTER SET-CONFIG-EPOCH %d", i+1),
					fmt.Sprintf("CLUSTER ADDSLOTSRANGE %d %d", i*wire.Slots/primaries,
						(i+1)*wire.Slots/primaries-1),
					// a node that knows another refuses an epoch, so it meets none that comes later
					"CLUSTER MEET " + strings.Replace(nodes[0].Addr(), ":", " ", 1),
				} {
					if reply, err := target.Ask(ctx, n.Addr(), strings.Fields(command)...); err != nil ||
						reply.IsError() {
						t.Fatalf("%s: %s, %v", command, reply, err)
					}
				}
			}
			for _, n := range nodes {
				for said := ""; !strings.Contains(said, "state:ok") ||
					!strings.Contains(said, "cluster_size:3"); time.Sleep(50 * time.Millisecond) {
					reply, err := target.Ask(forming, n.Addr(), "CLUSTER", "INFO")
					if err != nil {
						t.Fatal(err)
					}
					said = reply.Text
				}
			}
			running, err := remote.With("addr:"+nodes[0].Addr(), nodes[0].Addr(), c.way)
			if err != nil {
				t.Fatal(err)
			}
			report, err := Run(ctx,
				Options{Targets: []target.Target{running}, Features: features.FS, OwnKeys: true, Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			passed, refused := 0, 0
			for _, x := range report.Results {
				switch {
				case x.Verdict == reports.Pass:
					passed++
				case x.Verdict != reports.Unsupported:
					t.Errorf("%s: %s, %s", x.Case, x.Verdict, x.Reason)
				case strings.Contains(x.Reason, c.refusal):
					refused++
				}
			}
			t.Logf("%d passed, %d were refused", passed, refused)
			if passed < 150 {
				t.Errorf("%d scenarios were judged; 150 have to be", passed)
			}
			healthy, err := check.Check(access.With(ctx, c.way), []string{nodes[0].Addr()}, 5*time.Second,
				check.Options{Accept: []string{"no-replica"}})
			if err != nil {
				t.Fatal(err)
			}
			if !healthy.Healthy() || !strings.Contains(fmt.Sprint(healthy.Unjudged), c.refusal) {
				t.Errorf("%+v, refused %v", healthy.Findings, healthy.Unjudged)
			}
		})
	}
}
