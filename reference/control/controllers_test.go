package control_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestAddAndRemoveControllers adds a controller that does not run, which must not block the group, and one that does.
func TestAddAndRemoveControllers(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, 1, 0)
	first := newController(t, cluster[0].Addr(), "--id", "1", "--raft", "127.0.0.1:0")
	third := newController(t, cluster[0].Addr(), "--id", "3", "--raft", "127.0.0.1:0", "--join")
	ways := map[int]string{1: forward(t, first.raftAddress), 3: forward(t, third.raftAddress)}
	first.args = append(first.args, "--peers", "1="+ways[1])
	third.args = append(third.args, "--peers", fmt.Sprintf("1=%s,3=%s", ways[1], ways[3]))
	first.start()
	type member struct {
		ID    string
		Joins bool
	}
	var members []member
	nobody := forward(t, func() string { return "" })
	first.must("POST", "/controllers", fmt.Sprintf(`{"id": "2", "address": %q}`, nobody), &members)
	if len(members) != 2 || !members[1].Joins {
		t.Errorf("one that is not there: %+v", members)
	}
	first.must("POST", "/cluster/plans", `{}`, nil)
	if status, answer := first.answer("DELETE", "/controllers/1", ""); status != http.StatusConflict {
		t.Errorf("the only one that is there may go: %d %s", status, answer)
	}
	first.must("DELETE", "/controllers/2", "", nil)

	first.must("POST", "/controllers", fmt.Sprintf(`{"id": "3", "address": %q}`, ways[3]), nil)
	third.start()
	until(t, "the new one has a vote", func() bool {
		members = nil // decoding keeps fields that an answer leaves out
		third.must("GET", "/controllers", "", &members)
		return len(members) == 2 && members[1] == member{ID: "3"}
	})
	third.must("POST", "/cluster/plans", `{}`, nil)

	// The leader leaves, and then the other one is a group by itself.
	until(t, "the leader is removed", func() bool {
		status, _ := third.answer("DELETE", "/controllers/1", "")
		return status == http.StatusOK || status == http.StatusNotFound
	})
	until(t, "it knows that", func() bool {
		_, answer := first.ask("GET", "/readyz", "")
		return strings.Contains(string(answer), "was removed")
	})
	first.kill()
	third.must("POST", "/cluster/plans", `{}`, nil)

	for _, header := range [][2]string{{"Host", "elsewhere.example"}, {"Origin", "http://elsewhere.example"}} {
		request, _ := http.NewRequest("POST", "http://"+third.raftAddress()+"/raft", nil)
		request.Header.Set("Controller-From", "9")
		request.Header.Set(header[0], header[1])
		if header[0] == "Host" {
			request.Host = header[1]
		}
		response, err := (&http.Transport{}).RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != http.StatusForbidden {
			t.Errorf("the Raft port answers %s to a request with %q", response.Status, header)
		}
	}
}

// TestRefusalsAreShown gives two controllers different tokens.
func TestRefusalsAreShown(t *testing.T) {
	t.Parallel()
	var pair []*controller
	var peers []string
	for _, id := range []string{"1", "2"} {
		tokens := filepath.Join(t.TempDir(), "tokens")
		if err := os.WriteFile(tokens, []byte("the-token-of-number-"+id), 0o600); err != nil {
			t.Fatal(err)
		}
		c := newController(t, forward(t, func() string { return "" }),
			"--id", id, "--raft", "127.0.0.1:0", "--token-file", tokens)
		pair, peers = append(pair, c), append(peers, id+"="+forward(t, c.raftAddress))
	}
	for _, c := range pair {
		c.args = append(c.args, "--peers", strings.Join(peers, ","))
		c.launch()
	}
	until(t, "the log and /readyz have the cause", func() bool {
		_, answer := pair[0].ask("GET", "/readyz", "")
		return strings.Contains(string(answer), "401") && strings.Contains(pair[0].said.String(), "the group's token")
	})
}

// TestLeaderAddressIsKnown asks each controller of a group for the leader as soon as it is ready.
func TestLeaderAddressIsKnown(t *testing.T) {
	cluster := startCluster(t, 1, 0)
	group := startGroup(t, cluster[0])
	for _, c := range group {
		var members []struct {
			Address string
			Leader  bool
		}
		until(t, "somebody leads", func() bool {
			c.must(http.MethodGet, "/controllers", "", &members)
			return slices.ContainsFunc(members, func(m struct {
				Address string
				Leader  bool
			}) bool {
				return m.Leader
			})
		})
		for i, member := range members {
			if member.Leader && member.Address != group[i].address {
				t.Errorf("the leader %d is said to be at %q, and is at %s", i+1, member.Address, group[i].address)
			}
		}
	}
}
