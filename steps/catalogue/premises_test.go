package catalogue

import (
	"strings"
	"testing"
)

func TestPremisesFollowFromSteps(t *testing.T) {
	const takeover = "every running node lists A1 as a primary"
	for steps, want := range map[string]string{
		"a stranger asks node B to meet 2 nodes":                                               "redis-bus",
		"a puppet P joins":                                                                     "redis-bus",
		"ping frames from node A to node B are lost":                                           "redis-bus",
		"all frames from node A to node B are lost":                                            "",
		"node A has the greatest config epoch":                                                 "epochs",
		`node B marks node A as "fail?"`:                                                       "elections",
		"node A is killed; " + takeover:                                                        "elections",
		`node A is paused; node B reports cluster_state "fail"`:                                "elections",
		`node B reports cluster_state "fail"`:                                                  "",
		"node A is killed; node A is restarted; every node lists A as a primary":               "",
		`node A is killed; a client sends "CLUSTER FAILOVER TAKEOVER" to node A1; ` + takeover: "",
		"the key count of node A is 1":                                                         "",
		`a client sends "SET a 1 PX 1" to node A; the key count of node A is 0`:                "key-counts",
	} {
		s := &Scenario{}
		s.Steps = strings.Split(steps, "; ")
		if got := strings.Join(s.Premises(), " "); got != want {
			t.Errorf("%s: %q, not %q", steps, got, want)
		}
	}
}
