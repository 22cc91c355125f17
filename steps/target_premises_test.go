package steps

import (
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// habits are the ways in which a fake has another design than Redis. The zero value has none.
type habits struct {
	nodesConf     string   // its file, if that has a format of its own
	without       []string // subcommands of CLUSTER
	greeting      string   // what it sends to a node that it meets, if not Redis's signature
	countsNothing bool     // DBSIZE is 0
}

// greet sends the first message of a bus to the node with a client port.
func greet(host, port, first string) {
	number, _ := strconv.Atoi(port)
	if conn, err := net.Dial("tcp", net.JoinHostPort(host, strconv.Itoa(number+target.BusPortOffset))); err == nil {
		io.WriteString(conn, first)
		conn.Close()
	}
}

const premiseSuite = `@area:a
Feature: Premises
  Source: none
  Rule: a check applies where its premise holds
    Background:
      Given a cluster of 3 primaries
    @id:a/write/1 @must
    Scenario: a write is counted
      When a client sends "SET hello 1" to node A
      Then the key count of node A is 1
    @id:a/epochs/1 @must
    Scenario: epochs differ
      Then no two primaries that own slots have the same config epoch
    @id:a/suspects/1 @must
    Scenario: nobody is suspected
      Then every node does not suspect node A
`

func TestChecksApplyWhereTheirPremiseHolds(t *testing.T) {
	const sameEpochs = "same-config-epochs"
	for name, test := range map[string]struct {
		server   *fake
		declared map[string]string
		absent   []string
		verdicts []string
	}{
		"like Redis": {server: &fake{}},
		"its own file": {server: &fake{habits: habits{nodesConf: "version 1\n"}},
			absent: []string{"nodes-conf"}},
		"a file that is damaged later": {server: &fake{lie: "conf-that-is-broken"},
			verdicts: []string{"write/1 fail"}},
		"no key counts": {server: &fake{habits: habits{countsNothing: true}},
			absent: []string{"key-counts"}},
		"its own bus, and no epochs": {
			server: &fake{lie: sameEpochs, habits: habits{without: []string{"SET-CONFIG-EPOCH"}, greeting: "HELLO"}},
			absent: []string{"epochs", "redis-bus"}, verdicts: []string{"epochs/1 unsupported"}},
		"its own bus, and no elections": {
			server: &fake{habits: habits{without: []string{"FAILOVER"}, greeting: "HELLO"}},
			absent: []string{"redis-bus", "elections"}, verdicts: []string{"suspects/1 unsupported"}},
		"the bus of Redis, and not yet its commands": {
			server: &fake{lie: sameEpochs,
				habits: habits{without: []string{"SET-CONFIG-EPOCH", "FAILOVER"}, greeting: busSignature}},
			verdicts: []string{"write/1 fail"}},
		"a bus behind TLS": {
			server: &fake{habits: habits{without: []string{"FAILOVER"}, greeting: "\x16\x03\x01\x01"}},
			absent: []string{"elections"}, verdicts: []string{"suspects/1 unsupported"}},
		"declared without epochs": {server: &fake{lie: sameEpochs}, declared: map[string]string{"epochs": "by design"},
			absent: []string{"epochs"}, verdicts: []string{"epochs/1 unsupported"}},
	} {
		t.Run(name, func(t *testing.T) {
			report, err := Run(t.Context(), Options{
				Targets: []target.Target{test.server}, Features: featureFile(premiseSuite), Parallel: 1, Once: true,
				NodeTimeout:    100 * time.Millisecond,
				AbsentPremises: func(reports.Target) map[string]string { return test.declared },
			})
			if err != nil {
				t.Fatal(err)
			}
			if got := report.Targets[0].AbsentPremises(); !slices.Equal(got, test.absent) {
				t.Errorf("absent: %v, not %v", got, test.absent)
			}
			if got := verdicts(report); !slices.Equal(got, test.verdicts) {
				t.Errorf("verdicts: %v, not %v", got, test.verdicts)
			}
			for _, x := range report.Results {
				if x.Verdict == reports.Unsupported && x.Reason != report.Targets[0].Lacks[x.Lacking.Name] {
					t.Errorf("%s lacks %v: %s", x.Case, x.Lacking, x.Reason)
				}
			}
		})
	}
}

func TestOnlyAnotherKindOfFileIsForeign(t *testing.T) {
	id := strings.Repeat("a", 40)
	for text, isForeign := range map[string]bool{
		"":                           false,
		"\n" + id + " :0@0 nonsense": false,
		"A :0@0 myself,master - 0":   false,
		"vars currentEpoch":          false,
		"version 1\nid " + id:        true,
		`{"nodes": []}`:              true,
	} {
		if reason := foreignNodesConf(text); (reason != "") != isForeign {
			t.Errorf("%q: %q", text, reason)
		}
	}
}

func TestBusOfRedisIsRecognizedThroughTLS(t *testing.T) {
	kit, err := secure.NewKit(secure.Means{TLS: true})
	if err != nil {
		t.Fatal(err)
	}
	defer kit.Close()
	server, err := catalog.Parse("reference", target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	c := &candidate{target: kit.Target(server)}
	g, err := c.busGreeting(target.Reaching(t.Context(), c.target), cluster.NodeOptions(time.Second))
	if err != nil || !g.isOfRedis() {
		t.Errorf("%q, %v", g.first, err)
	}
}
