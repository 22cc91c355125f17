package server

import (
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// incidentsOf shows a chronicle one state of a node each second: the letter of its run, "-" if it is silent, "!" if it
// has failed, and "0" if no node answers.
func incidentsOf(states string) string {
	var all []string
	told := chronicle{}
	for i, state := range states {
		m := topology.Member{Node: topology.Node{ID: "id"}}
		if state >= 'a' {
			m.Answers, m.Stats.Run = true, string(state)
		} else if state == '!' {
			m.Flags = []string{"fail"}
		}
		seen := &topology.Cluster{Nodes: []topology.Member{m}}
		if state == '0' {
			seen.Nodes = nil
		}
		for _, incident := range told.update(seen, time.Unix(int64(i), 0)) {
			all = append(all, strings.TrimPrefix(incident.what, "node-"))
		}
	}
	return strings.Join(all, " ")
}

func TestIncidents(t *testing.T) {
	flapping := strings.Repeat("a-", 100) + strings.Repeat("!", 1000)
	for states, want := range map[string]string{
		"-aa": "", "a--aa": "silent returned", "abb": "restarted", "a-!-!bb": "silent failed restarted",
		"a00a": "silent returned", "!!a": "returned",
		flapping: strings.Repeat("silent returned ", incidentsAtOnce/2) + "flapping failed",
	} {
		if got := incidentsOf(states); got != want {
			t.Errorf("%.20s: got %q, want %q", states, got, want)
		}
	}
}
