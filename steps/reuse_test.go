package steps

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/compose/target/remote"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// A file can change what the pool does not compare.
func TestANodeWithAnEditedFileIsNotReused(t *testing.T) {
	passesRepeatedly(t, Options{Targets: []target.Target{embedded.New()}}, `@needs:kill @needs:restart @needs:nodes-conf-edit
Scenario: The current epoch is edited
Given 1 node that does not know any other
When node A is killed
And in nodes.conf of node A "currentEpoch 0" is replaced by "currentEpoch 9"
And node A is restarted
Then "PING" sent to node A gives simple "PONG"
`)
}

const loadsFunction = `Scenario: A function is loaded
Given a cluster of 1 primary with 1 replica each
When a client sends to node A:
| command                                                                      | reply      |
| FUNCTION LOAD "#!lua name=lib\nredis.register_function('f', function() end)" | bulk "lib" |
`

func TestWhatOutlastsFLUSHALLDoesNotReachTheNextScenario(t *testing.T) {
	for name, scenario := range map[string]string{
		"function": loadsFunction,
		"user": `Scenario: A named client adds a user
Given a cluster of 1 primary with 1 replica each
When clients send to node A:
| client | command         | reply       |
| admin  | ACL GETUSER joe | null        |
| admin  | acl setuser joe | simple "OK" |
`,
		"option": `@needs:config
Scenario: An option is set
Given a cluster of 1 primary with 1 replica each
When a client sends to node A:
| command                       | reply                                      |
| CONFIG GET slowlog-max-len    | array [bulk "slowlog-max-len", bulk "128"] |
| CONFIG SET slowlog-max-len 10 | simple "OK"                                |
`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			passesRepeatedly(t, Options{Targets: []target.Target{embedded.New()}}, scenario)
		})
	}
}

// The nodes of a running cluster cannot be replaced, and CLUSTER RESET keeps their functions.
func TestAResetRemovesFunctions(t *testing.T) {
	t.Parallel()
	p := cluster.NewPool(cluster.PoolOptions{Target: redisServer(t), NodeTimeout: DefaultNodeTimeout,
		FormLimit: formingFloor}, nil)
	own, err := p.Take(t.Context(), catalogue.Shape{Primaries: 1, Replicas: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	running, err := remote.New("addr", own.Member("A").Addr())
	if err != nil {
		t.Fatal(err)
	}
	passesRepeatedly(t, Options{Targets: []target.Target{running}, Destructive: true}, loadsFunction)
}

// passesRepeatedly runs copies of a scenario one after the other.
func passesRepeatedly(t *testing.T, o Options, scenario string) {
	t.Helper()
	const cases = 8
	feature := "Feature: Reuse\n" + strings.Repeat(scenario, cases)
	o.Features, o.Parallel = catalogue.OwnFeature("reuse.feature", feature, features.FS), 1
	report, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if counts := report.Counts(); counts[reports.Pass] != cases {
		t.Errorf("of %d cases: %v", cases, counts)
	}
}
