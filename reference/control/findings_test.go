package control_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/reports/browsertest"
)

// checkMemory is the check of the controllers in these tests. It finds a problem if the first node has maxmemory 1.
func checkMemory(ctx context.Context, nodes []string, login server.Credentials) (found server.Findings, err error) {
	client := redis.NewClient(&redis.Options{Addr: nodes[0], Username: login.User, Password: login.Password,
		TLSConfig: login.TLS})
	defer client.Close()
	options, err := client.ConfigGet(ctx, "maxmemory").Result()
	if options["maxmemory"] == "1" {
		found.Findings = []server.Finding{{ID: "memory-full", Severity: "problem", What: "<b>" + nodes[0] + " is full"}}
	}
	return found, err
}

func TestFindingsAreShown(t *testing.T) {
	t.Parallel()
	node := startCluster(t, 1, 0)[0]
	node.Must("CONFIG SET maxmemory 1")
	c := startController(t, node)
	ctl(t, "info --address "+c.address, true, "state ok", "problem memory-full: <b>"+node.Addr())
	ctlJSON(t, "info --cluster "+node.Addr(), true, "check", "memory-full")
	page := browsertest.Find(t).Open("http://"+c.address+"/", browsertest.Phone)
	page.Ask(onPage + fmt.Sprintf(`await see("The cluster has 1 problem", $("state"));
		await see("<b>", $("findings")); await see(%q + " · ", $("nodes")); return "";`, idOf(node)))
}

// TestPageInAnOutage loses the only primary, so that only a takeover helps.
func TestPageInAnOutage(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	browser := browsertest.Find(t)
	cluster, spare := startCluster(t, 1, 1, quick...), startNodes(t, 1, quick...)[0]
	primary, replica := cluster[0], cluster[1]
	primary.Must("SET key value")
	until(t, "the replica has the key", func() bool { return strings.Contains(replica.Must("INFO"), "keys=1") })
	c := startController(t, primary)
	ctl(t, "add "+spare.Addr()+" --address "+c.address, true, "completed")
	primary.Kill()
	names := strings.NewReplacer("REPLICA", `"`+replica.Addr()+`"`, "SPARE", `"`+spare.Addr()+`"`)
	page := browser.Open("http://"+c.address+"/", browsertest.Phone)
	ask := func(script string) {
		t.Helper()
		if wrong := page.Ask(onPage + names.Replace(script)); wrong != "" {
			t.Fatal(wrong)
		}
	}
	ask(`await see("has 1 key", $("remedies"));
		await click("Remove", REPLICA); await see("Give up the keys of " + REPLICA, $("dialog"));
		if (!$("start").disabled || $("start").textContent !== "Drop the keys of " + REPLICA) return $("dialog").innerText;
		$("preview").querySelector("input").click();
		return $("start").disabled ? "the box does not enable the button" : wide();`)
	ask(`await click("Close"); await click("Take over with " + REPLICA); await see("without an election", $("dialog"));
		if ($("dialog").innerText.includes("No risk")) return $("dialog").innerText;
		await click("Start"); await see("completed", $("operations").firstChild); await see("The cluster is ok");
		await choose("member", SPARE); await choose("of", REPLICA); await click("Replicate"); await click("Start");
		await see("bytes behind"); return "";`)
	if value := replica.Must("GET key"); value != "value" {
		t.Errorf("the key is %q", value)
	}
}
