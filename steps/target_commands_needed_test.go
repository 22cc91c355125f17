package steps

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// lowestRung has texts in scenarios and the lowest rung on which a server supports them. It is independent of
// catalogue/needs.go, which it checks.
var lowestRung = []struct {
	in   *regexp.Regexp
	rung int
}{
	{regexp.MustCompile(`Given a cluster of [2-9] primaries|Given [2-9] nodes that`), 36},
	{regexp.MustCompile(`Given [2-9] nodes that|puppet|\bmeets node\b`), 37},
	{regexp.MustCompile(`CLUSTER SETSLOT \S+ (MIGRATING|IMPORTING)|\bMIGRATE \S+ \d`), 40},
	{regexp.MustCompile(`with [1-9] replicas? each`), 41},
	{regexp.MustCompile(`node \w+ is (killed|paused)|CLUSTER FAILOVER`), 43},
}

func TestLadderFitsNeeds(t *testing.T) {
	p, err := (&Options{Features: features.FS}).plan()
	if err != nil {
		t.Fatal(err)
	}
	on := map[int]int{}
	for _, s := range p.chosen {
		on[s.Phase]++
		text := strings.Join(s.Steps, "\n")
		for _, l := range lowestRung {
			if words := l.in.FindString(text); words != "" && s.Phase < l.rung {
				t.Errorf("%s stands on rung %d and says %q, which a server has from %d on", s.ID, s.Phase, words,
					l.rung)
			}
		}
	}
	for _, rung := range p.ladder.Rungs {
		if on[rung.Number] == 0 {
			t.Errorf("nothing stands on rung %d %s", rung.Number, rung.Name)
		}
	}
	for old := 36; old <= 47; old++ {
		if !p.ladder.Has(old) {
			t.Errorf("rung %d is gone: commands of users name it", old)
		}
	}
}

func TestRequestsOfAScenario(t *testing.T) {
	s := &catalogue.Scenario{}
	s.Steps = []string{
		`When a client sends "CLUSTER ADDSLOTS 1 2" to node A`,
		`When a client sends "CLUSTER MEET <A.ip> 0" to node A`, `Then the reply is error "ERR Invalid"`,
		`Then "GET hello" sent to node A gives null`,
		"When a client sends to node A:\n| command | reply |\n| SET a 1 | simple \"OK\" |\n| NO-SUCH x | an error " +
			"that begins with \"ERR\" |",
		`Then INFO cluster on node A says:`,
		`Then CLUSTER SLOTS on node A has the ranges 0-16383`,
		`Then node A assigns slots 1-3 to A`,
		`Then "RENAME a b" sent to node A gives error "CROSSSLOT Keys in request don't hash to the same slot"`,
		`Then the key counts of the nodes add up to 10000`,
	}
	var got []string
	for _, r := range requestsOf(s) {
		name := show.CommandName(r.words)
		if !r.revealsSupport() {
			name += "!"
		}
		got = append(got, name)
	}
	want := []string{"CLUSTER ADDSLOTS", "CLUSTER MEET!", "GET", "SET", "NO-SUCH!", "INFO", "CLUSTER SLOTS",
		"CLUSTER NODES", "RENAME", "DBSIZE"}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// TestNeedsFollowDeclarations has uses of steps whose words suggest other requests than they send.
func TestNeedsFollowDeclarations(t *testing.T) {
	for text, want := range map[string]string{
		`Then each key is stored on the node that owns its slot, and nowhere else`:                     "KEYS",
		`Then each of the keys lies on the node that owns its slot, and nowhere else`:                  "KEYS",
		`Then every write command on node A that changes a key counts as a change since the last save`: "",
		`Then within 2 node timeouts "TTL a" sent to node A gives integer -2`:                          "TTL",
		`Then every running node lists A as a primary`:                                                 "CLUSTER NODES",
		`Then nodes.conf of node A gives node B no hostname`:                                           "",
		`When a client sends the bytes "*1\r\n$4\r\nPING\r\n" to node A`:                               "PING",
		"When a client sends to node A:\n| command | reply |\n| EVAL \"\nreturn 1\" 0 | integer 1 |":   "EVAL",
		"When clients send to node A:\n| client | command | reply |\n| x | BLPOP a 0 | nothing yet |\n" +
			"| y | LPUSH a 1 | integer 1 |\n| x |  | array of 2 |": "LPUSH",
		`When nothing defines this`: "",
	} {
		s := &catalogue.Scenario{}
		s.Steps = []string{text}
		var got []string
		for _, r := range requestsOf(s) {
			got = append(got, show.CommandName(r.words))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
