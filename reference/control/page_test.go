package control_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports/browsertest"
)

// onPage has what a user does on the page, for the scripts of these tests.
const onPage = `const $ = id => document.getElementById(id);
	const until = async (what, find) => {
		for (let i = 0; i < 1000; i++) {
			const found = find();
			if (found) return found;
			await new Promise(again => setTimeout(again, 50));
		}
		throw new Error("the page does not show " + what + ":\n" + document.body.innerText);
	};
	const see = (text, within = document.body) => until(text, () => within.innerText.includes(text));
	const click = async (label, near = "") => (await until(label, () => [...document.querySelectorAll("button")].find(b =>
		b.checkVisibility() && !b.disabled && b.textContent === label &&
		(b.closest("li")?.firstChild.textContent ?? "").includes(near)))).click();
	const choose = async (id, text) => $(id).value = (await until(text, () => [...$(id).options].find(o => o.text.includes(text)))).value;
	const wide = () => [...document.querySelectorAll("body *")].filter(e => e.getBoundingClientRect().right > innerWidth + 1).map(e => e.tagName + " " + e.textContent.slice(0, 40)).join("; ");
`

// TestPageInABrowser completes held slots on the page, in a desktop and a phone layout.
func TestPageInABrowser(t *testing.T) {
	t.Parallel()
	browser := browsertest.Find(t)
	cluster := startCluster(t, 3, 0)
	c := startController(t, cluster[0])
	var op operation
	c.must("POST", "/cluster/migration/start",
		fmt.Sprintf(`{"moves": [{"slots": "0-9", "to": %q}], "hold": true}`, idOf(cluster[1])), &op)
	for _, screen := range []browsertest.Look{{Width: 1400, Height: 1200}, browsertest.Phone} {
		wide := browser.Open("http://"+c.address+"/", screen).Ask(onPage + fmt.Sprintf(`
			for (const text of ["The cluster is ok", "migrate %s", "holding", %q, "migrate of slots 0-9",
				"Controller 1 at %s is the leader", "MB", "commands/s"]) await see(text);
			return wide();`, op.ID, cluster[2].Addr(), c.address))
		if wide != "" {
			t.Errorf("wider than %d pixels: %s", screen.Width, wide)
		}
	}
	page := browser.Open("http://"+c.address+"/", browsertest.Phone)
	page.Ask(onPage + `await click("Complete"); return "";`)
	if op = c.ended(op.ID); op.State != "completed" {
		t.Errorf("%+v", op)
	}

	// Only this node misses an owner, so all slots are assigned and all nodes answer.
	cluster[2].Must("CLUSTER DELSLOTS 16383")
	page.Ask(onPage + fmt.Sprintf(`await see("Some slots are not served", $("state"));
		await see("%s reports cluster_state fail", $("troubles")); return "";`, cluster[2].Addr()))
	c.kill()
	page.Ask(onPage + `await see("The controller does not answer", $("state")); return "";`)
}

// TestPageChangesNodes takes a shard through its life, as TestCtlChangesNodes does.
func TestPageChangesNodes(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	browser := browsertest.Find(t)
	old, spare := startCluster(t, 1, 0, quick...)[0], startNodes(t, 2, quick...)
	old.Must("SET {b}key value")
	c := startController(t, old)
	page := browser.Open("http://"+c.address+"/", browsertest.Desk)
	names := strings.NewReplacer("PRIMARY", `"`+spare[0].Addr()+`"`, "REPLICA", `"`+spare[1].Addr()+`"`)
	started := 0
	operate := func(kind, script string) {
		t.Helper()
		page.Ask(onPage + names.Replace(script) + `; await until("no dialog", () => !$("dialog").open); return "";`)
		var all []struct{ ID, Kind string }
		started++
		until(t, kind+" starts", func() bool { c.must("GET", "/operations", "", &all); return len(all) == started })
		if op := c.ended(all[0].ID); all[0].Kind != kind || op.State != "completed" {
			t.Fatalf("%s, instead of %s: %+v", all[0].Kind, kind, op)
		}
	}
	operate("add-node", `$("address").value = PRIMARY; await click("Add"); await click("Start")`)
	operate("add-node", `$("address").value = REPLICA; await choose("role", PRIMARY);
		await click("Add"); await click("Start"); await see("bytes behind")`)
	old.Must("ACL SETUSER <b>shop on nopass")
	operate("migrate", `$("slots").value = "3300"; await choose("to", PRIMARY); await click("Move");
		await see("<b>shop", $("dialog")); await click("Start anyway"); await see("<b>shop", $("operations"))`)
	old.Must("ACL DELUSER <b>shop")
	operate("failover", `await click("Restart all nodes"); await see("no replica that can take over", $("dialog"));
		await click("Close"); await click("Fail over", REPLICA); await click("Start")`)
	operate("remove-node", `await until("the new roles", () => /primary/.test([...$("nodes").children].find(
		li => li.firstChild.textContent.includes(REPLICA)).firstChild.textContent));
		await click("Remove", PRIMARY); await click("Start")`)
	operate("remove-node", `await click("Remove", REPLICA); await see("3300", $("dialog")); await click("Start")`)
	if value := old.Must("GET {b}key"); value != "value" {
		t.Errorf("the key is %q", value)
	}
}
