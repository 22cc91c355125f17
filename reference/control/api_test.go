package control_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

// TestInvalidRequests expects a problem that names the cause, and no change.
func TestInvalidRequests(t *testing.T) {
	cluster := startCluster(t, 3, 0)
	c := startController(t, cluster[0])
	id := idOf(cluster[1])
	before := cluster[0].Must("CLUSTER SLOTS")
	nobody := forward(t, func() string { return "" })
	for _, wrong := range []struct {
		name, method, path, body string
		status                   int
		says                     string
	}{
		{"broken JSON", "POST", "/cluster/migration/start", `{"moves": [`, 400, "unexpected end of JSON"},
		{"nothing", "POST", "/cluster/migration/start", ``, 400, "body is required"},
		{"no moves", "POST", "/cluster/migration/start", `{"moves": []}`, 422, "moves"},
		{"a misspelt field", "POST", "/cluster/migration/start", `{"move": []}`, 422, "unexpected property"},
		{"an unknown node", "POST", "/cluster/migration/start", `{"moves": [{"slots": "0", "to": "nobody"}]}`, 422,
			"no node nobody"},
		{"a mark before the text", "POST", "/cluster/migration/start",
			"\ufeff" + `{"moves": [{"slots": "0", "to": "nobody"}]}`, 422, "no node nobody"},
		{"a slot out of range", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "16384", "to": %q}]}`, id), 422, "no slot 16384"},
		{"a range backwards", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "9-3", "to": %q}]}`, id), 422, "ends before it begins"},
		{"words for slots", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "all", "to": %q}]}`, id), 422, `"all" is no slot`},
		{"moves that overlap", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "0-10", "to": %q}, {"slots": "10", "to": %q}]}`, id, idOf(cluster[2])),
			422, "slots 10 are in an earlier move"},
		{"a rate below 0", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "0", "to": %q}], "keys_per_second": -1}`, id), 422, "keys_per_second"},
		{"a body above 1 MB", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": %q, "to": "x"}]}`, strings.Repeat("1,", 1<<20)), 413, "too large"},
		{"slots that have an owner", "POST", "/cluster/slots/assign", fmt.Sprintf(`{"slots": "5", "to": %q}`, id), 409,
			"migration/start"},
		{"completing nothing", "POST", "/cluster/migration/complete", `{}`, 422, "operation or a slot"},
		{"completing an unknown operation", "POST", "/cluster/migration/complete", `{"operation": "op-999"}`, 404,
			"op-999"},
		{"a slot that is not on its way", "GET", "/cluster/migration/5", ``, 404, "not on its way"},
		{"no slot at all", "GET", "/cluster/migration/16384", ``, 422, "16383"},
		{"a node that is not there", "GET", "/cluster/nodes/nobody", ``, 404, "nobody"},
		{"removing a node with slots", "DELETE", "/cluster/nodes/" + id, ``, 409, "drain"},
		{"a member that joins again", "POST", "/cluster/nodes", fmt.Sprintf(`{"address": %q}`, cluster[1].Addr()), 409,
			"in the cluster already"},
		{"nobody there", "POST", "/cluster/nodes", fmt.Sprintf(`{"address": %q}`, nobody), 409, "does not answer"},
		{"no address", "POST", "/cluster/nodes", `{"address": "somewhere"}`, 422, "HOST:PORT"},
		{"a failover without replicas", "POST", "/cluster/nodes/" + id + "/failover", ``, 409, "without replicas"},
		{"forming what is formed", "POST", "/cluster/formation", fmt.Sprintf(`{"seeds": [%q]}`, cluster[0].Addr()), 409,
			"knows other nodes"},
		{"restarting without replicas", "POST", "/cluster/rolling", `{"restart": true}`, 409, "no replica"},
		{"a secret for all nodes", "POST", "/cluster/rolling", `{"config": {"requirepass": "hush"}}`, 422, "secret"},
		{"an unknown operation", "POST", "/operations/op-999/cancel", ``, 404, "op-999"},
		{"an unknown plan", "POST", "/cluster/plans/none/apply", ``, 404, "none"},
		{"an unknown way to balance", "POST", "/cluster/plans", `{"balance": "colour"}`, 422, "balance"},
		{"a controller that nobody could join", "POST", "/controllers",
			fmt.Sprintf(`{"id": "2", "address": %q}`, nobody), 409, "--raft"},
		{"the last controller", "DELETE", "/controllers/1", ``, 409, "only controller"},
		{"an unknown path", "GET", "/cluster", ``, 404, "/openapi.json"},
		{"a method that the path does not take", "PUT", "/cluster/info", `{}`, 405, "takes GET"},
		{"writing by reading", "GET", "/cluster/migration/start", ``, 422, "slot"},
		{"a move that is named twice", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "7", "to": %q}, {"slots": "7", "to": %q}]}`, id, id), 422,
			"slots 7 are in an earlier move"},
		{"ids in other scripts", "POST", "/cluster/migration/start", `{"moves": [{"slots": "7", "to": "узел-一-🦊"}]}`,
			422, "узел-一-🦊"},
		{"digits in other scripts", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "٧", "to": %q}]}`, id), 422, "is no slot"},
		{"a rate beyond all numbers", "POST", "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "7", "to": %q}], "keys_per_second": 1e300}`, id), 422, "keys_per_second"},
		{"a slot beyond all numbers", "GET", "/cluster/migration/99999999999999999999999", ``, 422, "slot"},
		{"a weight beyond all sense", "POST", "/cluster/plans",
			fmt.Sprintf(`{"weights": {%q: 1e308, %q: 1e308}}`, id, idOf(cluster[2])), 422, "weights go from 0"},
		{"nobody is to have slots", "POST", "/cluster/plans",
			fmt.Sprintf(`{"weights": {%q: 0, %q: 0, %q: 0}}`, idOf(cluster[0]), id, idOf(cluster[2])), 422,
			"nobody would have the slots"},
		{"a list in place of an object", "POST", "/cluster/plans", `[]`, 422, "object"},
		{"nothing but null", "POST", "/cluster/rolling", `null`, 422, "object"},
		{"a takeover of no known kind", "POST", "/cluster/nodes/" + id + "/failover", `{"mode": "now"}`, 422, "mode"},
	} {
		t.Run(wrong.name, func(t *testing.T) {
			status, body := c.answer(wrong.method, wrong.path, wrong.body)
			var problem struct{ Detail string }
			if err := json.Unmarshal(body, &problem); err != nil || status != wrong.status ||
				!strings.Contains(problem.Detail, wrong.says) {
				t.Errorf("%d %.300s, instead of %d and %q", status, body, wrong.status, wrong.says)
			}
			if strings.Contains(string(body), "hush") {
				t.Error("the answer has the secret")
			}
		})
	}
	var all []operation
	c.must(http.MethodGet, "/operations", "", &all)
	if len(all) > 0 {
		t.Errorf("operations were begun: %+v", all)
	}
	if after := cluster[0].Must("CLUSTER SLOTS"); after != before {
		t.Errorf("the slots have changed: %s", after)
	}
}

// TestClusterLifeCycle forms a cluster, adds nodes, balances, fails over, and removes nodes.
func TestClusterLifeCycle(t *testing.T) {
	t.Parallel()
	nodes := startNodes(t, 6)
	c := startController(t, nodes[0])
	var seeds []string
	for _, node := range nodes[:4] {
		seeds = append(seeds, fmt.Sprintf("%q", node.Addr()))
	}
	do := func(method, path, body string) operation {
		t.Helper()
		var op operation
		c.must(method, path, body, &op)
		if op = c.ended(op.ID); op.State != "completed" {
			t.Fatalf("%s %s: %s: %s; %s", method, path, op.State, op.LastError, op.Advice)
		}
		until(t, "the controller sees that all agree", func() bool {
			var info struct{ Agree bool }
			c.must(http.MethodGet, "/cluster/info", "", &info)
			return info.Agree
		})
		return op
	}
	count := func(node *oracle.Server) int {
		var seen struct {
			Slots int `json:"slot_count"`
		}
		c.must(http.MethodGet, "/cluster/nodes/"+idOf(node), "", &seen)
		return seen.Slots
	}

	do("POST", "/cluster/formation", `{"seeds": [`+strings.Join(seeds, ",")+`], "replicas": 1}`)
	fill(t, nodes[0], 5000)
	do("POST", "/cluster/nodes", fmt.Sprintf(`{"address": %q}`, nodes[4].Addr()))
	do("POST", "/cluster/nodes", fmt.Sprintf(`{"address": %q, "replica_of": %q}`, nodes[5].Addr(), idOf(nodes[4])))
	var plan struct {
		ID, Tag string
		Slots   int
	}
	c.must("POST", "/cluster/plans", `{}`, &plan)
	if plan.Slots != topology.SlotCount/3 {
		t.Errorf("the plan moves %d slots, and a third of them is enough", plan.Slots)
	}
	do("POST", "/cluster/plans/"+plan.ID+"/apply", "")
	if slots := count(nodes[4]); slots != plan.Slots {
		t.Errorf("the new node has %d slots instead of %d", slots, plan.Slots)
	}
	if status, _ := c.answer("POST", "/cluster/plans/"+plan.ID+"/apply", ""); status != http.StatusPreconditionFailed {
		t.Errorf("a plan for a cluster that has changed gets %d", status)
	}
	do("POST", "/cluster/nodes/"+idOf(nodes[5])+"/failover", "")
	if role := nodes[5].Must("ROLE"); !strings.Contains(role, "master") {
		t.Errorf("the replica has not taken over: %s", role)
	}
	round := do("POST", "/cluster/rolling", `{"config": {"maxmemory": "1gb"}}`)
	if _, said := c.ask("GET", "/audit?operation="+round.ID, ""); strings.Contains(string(said), "restarted") ||
		!strings.Contains(string(said), "configured") {
		t.Errorf("a round that sets an option is told as %s", said)
	}
	if memory := nodes[2].Must("CONFIG GET maxmemory"); !strings.Contains(memory, "1073741824") {
		t.Errorf("a node was not reconfigured: %s", memory)
	}
	do("DELETE", "/cluster/nodes/"+idOf(nodes[5])+"?drain=true", "")
	do("DELETE", "/cluster/nodes/"+idOf(nodes[4]), "")
	if known := nodes[0].Must("CLUSTER NODES"); strings.Count(known, "connected") != 4 {
		t.Errorf("the nodes were not forgotten: %s", known)
	}
	if keys := keysOf(t, nodes...) / 2; keys != 5000 {
		t.Errorf("there are %d keys instead of 5000", keys)
	}
}

// TestTokens checks a token with the role look and one with the role change.
func TestTokens(t *testing.T) {
	cluster := startCluster(t, 1, 0)
	file := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(file, []byte("look   reader-0123456789\nchange writer-0123456789\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := startController(t, cluster[0], "--token-file", file)
	for _, ask := range []struct {
		method, path, token string
		status              int
	}{
		{"GET", "/cluster/info", "", 401},
		{"GET", "/events", "", 401},
		{"GET", "/cluster/info", "reader-0123456780", 401},
		{"GET", "/cluster/info", "reader-0123456789", 200},
		{"POST", "/cluster/plans", "reader-0123456789", 403},
		{"POST", "/cluster/plans", "writer-0123456789", 201},
		{"GET", "/healthz", "", 200},
		{"GET", "/", "", 200},
	} {
		request, err := http.NewRequest(ask.method, "http://"+c.address+ask.path, strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		if ask.token != "" {
			request.Header.Set("Authorization", "Bearer "+ask.token)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != ask.status {
			t.Errorf("%s %s with %q: %d instead of %d", ask.method, ask.path, ask.token, response.StatusCode,
				ask.status)
		}
	}
}

// TestIdempotencyKey repeats a request with its key.
func TestIdempotencyKey(t *testing.T) {
	cluster := startCluster(t, 3, 0)
	c := startController(t, cluster[0])
	start := func(slots string) (int, string) {
		body := fmt.Sprintf(`{"moves": [{"slots": %q, "to": %q}]}`, slots, idOf(cluster[1]))
		request, err := http.NewRequest("POST", "http://"+c.address+"/cluster/migration/start", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Idempotency-Key", "monday")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		return response.StatusCode, response.Header.Get("Location")
	}
	_, first := start("0-9")
	c.ended(strings.TrimPrefix(first, "/operations/"))
	if status, again := start("0-9"); status != http.StatusAccepted || again != first {
		t.Errorf("the same request gives %d %s instead of %s", status, again, first)
	}
	if status, _ := start("0-8"); status != http.StatusUnprocessableEntity {
		t.Errorf("the same key with another request gives %d", status)
	}
	var asked []struct{ What string }
	c.must("GET", "/audit", "", &asked)
	accepted := slices.DeleteFunc(asked, func(event struct{ What string }) bool { return event.What != "accepted" })
	if len(accepted) != 1 {
		t.Errorf("%d operations are said to have begun instead of 1", len(accepted))
	}
}
