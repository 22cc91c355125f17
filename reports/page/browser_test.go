package page

import (
	"flag"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports/browsertest"
	"github.com/clusterspec/clusterspec/reports/sample"
)

// These tests open the page in a browser. Without Chromium they are skipped, except in CI, where the variable CI is
// set.

var screenshots = flag.String("screenshots", "",
	"folder to keep screenshots of the sample report in, for people to look at")

func TestMain(m *testing.M) { browsertest.Main(m) }

// probe runs a script after the page's own, and returns the lines that it passed to say. The page's security policy is
// disabled, so that text that is not escaped correctly says "owned"; TestPageScriptRuns covers the policy.
func probe(b browsertest.Browser, text, fragment, script string) string {
	look := browsertest.Desk
	look.Before = `const said = []; const owned = () => said.push("owned");`
	return b.Open(b.Save(text)+fragment, look).Ask(`
const say = (...words) => said.push(words.join(" "));
const turn = () => new Promise((done) => setTimeout(done, 50));
const press = async (key) => { (document.activeElement || document.body).dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true })); await turn(); };
const rows = () => [...document.querySelectorAll("tr.row")].filter((r) => r.offsetParent).length;
` + script + `
return said.join("\n");`)
}

// onPhone opens each address on a phone, and returns the results of the script as lines.
func onPhone(b browsertest.Browser, addresses []string, script string) string {
	var said []string
	for _, address := range addresses {
		said = append(said, b.Open(address, browsertest.Phone).Ask(script))
	}
	return strings.Join(said, "\n")
}

func expectSaid(t *testing.T, got string, want ...string) {
	t.Helper()
	if want := strings.Join(want, "\n"); got != want {
		t.Errorf("the page said\n%s\nwant\n%s", got, want)
	}
}

// TestPageScriptRuns opens the unmodified page. Its policy must allow its own script, which then hides what passed
// everywhere.
func TestPageScriptRuns(t *testing.T) {
	b := browsertest.Find(t)
	hidden := b.Open(b.Save(htmlOf(t, sample.Report())), browsertest.Desk).Ask(
		`return String(document.querySelectorAll("tr.row[hidden]").length);`)
	if hidden != "49" {
		t.Errorf("%s rows are hidden, want 49 of 60: does the script run?", hidden)
	}
}

func TestPageFilters(t *testing.T) {
	b := browsertest.Find(t)
	said := probe(b, htmlOf(t, sample.Report()), "", `
		const form = document.getElementById("filters");
		say("first", rows(), location.hash);
		form.querySelector("[value=all]").click(); await turn();
		say("all", rows(), location.hash);
		form.querySelector("[name=verdict][value=fail]").click(); await turn();
		say("fail", rows(), location.hash);
		form.elements.area.value = "redirect"; form.elements.area.dispatchEvent(new Event("input", { bubbles: true })); await turn();
		say("area", rows(), location.hash);
		location.hash = "#show=all&q=crossslot%20two"; await turn();
		say("search", rows(), form.elements.q.value, form.elements.area.value || "-", form.querySelectorAll("[name=verdict]:checked").length);
		location.hash = "#q=no+such+thing"; await turn();
		say("none", rows(), document.getElementById("nothing").textContent);
		location.hash = "#show=%E0%A4%A"; await turn();
		say("broken", rows());
	`)
	expectSaid(t, said,
		"first 11 ",
		"all 60 #show=all",
		"fail 6 #show=all&verdict=fail",
		"area 3 #show=all&area=redirect&verdict=fail",
		"search 1 crossslot two - 0",
		"none 0 No scenario matches these filters.",
		"broken 11",
	)
}

func TestPageKeys(t *testing.T) {
	b := browsertest.Find(t)
	said := probe(b, htmlOf(t, sample.Report()), "#area=redirect", `
		const open = () => { const page = document.querySelector("article.case.open"); return page ? page.dataset.id : "matrix"; };
		const at = () => open() + " " + (document.getElementById("run").offsetParent ? "and matrix" : "alone") + " " + location.hash;
		await press("j"); await press("j"); await press("k"); await press("j");
		say("focus", document.activeElement.textContent);
		document.activeElement.click(); await turn();
		say("open", at());
		await press("j"); say("next", at());
		await press("k"); await press("k"); say("previous", at());
		say("title", document.title);
		await press("u"); say("back", at());
		say("focus", document.activeElement.textContent);
		await press("a"); say("all", rows(), location.hash);
		await press("/"); say("search", document.activeElement.name);
		await press("j"); say("typing", document.activeElement.name);
	`)
	expectSaid(t, said,
		"focus MOVED comes before the command is queued in a transaction",
		"open redirect/moved/4 alone #case=redirect/moved/4&area=redirect",
		"next redirect/ask/3 alone #case=redirect/ask/3&area=redirect",
		"previous redirect/moved/3 alone #case=redirect/moved/3&area=redirect",
		"title redirect/moved/3 · clusterspec: 6 unexpected results on acme-kv 0.9.2",
		"back matrix and matrix #area=redirect",
		"focus MOVED names the owner after the slot has changed hands",
		"all 11 #show=all&area=redirect",
		"search q",
		"typing q",
	)
}

// TestPageDeepLink opens the page at a fragment, with and without scripts: links to a case only need :target.
func TestPageDeepLink(t *testing.T) {
	b := browsertest.Find(t)
	text := htmlOf(t, sample.Report())
	page, still := b.Save(text), b.Save(strings.Replace(text, "<script>"+scriptText+"</script>", "", 1))
	said := onPhone(b,
		[]string{page + "#case=failover/automatic/1", page + "#case=no/such/1", still + "#case=failover/automatic/1",
			still}, `
		const seen = (e) => e.getClientRects().length > 0;
		const pages = [...document.querySelectorAll("article.case")].filter(seen).map((a) => a.dataset.id);
		return [pages.join() || "no case", seen(document.getElementById("run")) ? "matrix" : "no matrix", [...document.querySelectorAll("tr.row")].filter(seen).length, window.scrollY].join(", ");`)
	expectSaid(t, said, "failover/automatic/1, no matrix, 0, 0", "no case, matrix, 11, 0",
		"failover/automatic/1, no matrix, 0, 0", "no case, matrix, 60, 0")
}

// TestPageRunsNothingHostile tests the escaping alone, since the probe disables the policy.
func TestPageRunsNothingHostile(t *testing.T) {
	b := browsertest.Find(t)
	r := sample.Hostile()
	said := probe(b, htmlOf(t, r), "#show=all", `
		say(document.querySelectorAll("img, iframe, object, embed, link[rel=stylesheet]").length, "strangers,", rows(), "row");
		document.querySelector("tr.row a").click(); await turn();
		say(document.querySelectorAll("article.case.open").length, "open");`)
	expectSaid(t, said, "0 strangers, 1 row", "1 open")
}

// samplePlaces are the fragments that together show everything.
var samplePlaces = []string{"show=all", "view=causes", "view=declared", "view=changes", "view=ladder", "view=waits",
	"view=coverage", "view=defects",
	"case=redirect/moved/3", "case=failover/automatic/1", "case=topology/nodes/2", "case=topology/shards/2"}

// TestPageFitsPhone: with everything expanded, no page is wider than the screen. Wider parts scroll separately, also by
// keyboard.
func TestPageFitsPhone(t *testing.T) {
	b := browsertest.Find(t)
	page := b.Open(b.Save(htmlOf(t, sample.Report())), browsertest.Phone)
	for _, place := range samplePlaces {
		if said := page.At(place).Ask(`
			for (const d of document.querySelectorAll("details")) d.open = true;
			const stuck = [...document.querySelectorAll(".scroll")].filter((e) => e.scrollWidth > e.clientWidth && e.tabIndex !== 0).length;
			return document.documentElement.clientWidth + " " + document.documentElement.scrollWidth + " " + stuck;`); said != "390 390 0" {
			t.Errorf("%s: width, needed width and places that keys don't reach: %s", place, said)
		}
	}
}

// TestPageContrast: all visible text has the contrast that WCAG requires for small text, in light and dark mode.
func TestPageContrast(t *testing.T) {
	needs.Time(t)
	b := browsertest.Find(t)
	address := b.Save(htmlOf(t, sample.Report()))
	for _, dark := range []bool{false, true} {
		look := browsertest.Phone
		look.Dark = dark
		page := b.Open(address, look)
		for _, place := range samplePlaces {
			if text := page.At(place).Ask(contrastScript); text != "" {
				t.Errorf("dark %v, %s: too faint: %s", dark, place, text)
			}
		}
	}
}

// contrastScript lists texts whose contrast is below 4.5.
const contrastScript = `
	for (const d of document.querySelectorAll("details")) d.open = true;
	const rgba = (text) => { const n = text.match(/[\d.]+/g).map(Number); return n.length < 4 ? [...n, 1] : n; };
	const over = (top, under) => [0, 1, 2].map((i) => top[i] * top[3] + under[i] * (1 - top[3]));
	const ground = (e) => { const own = e ? rgba(window.getComputedStyle(e).backgroundColor) : [255, 255, 255, 1]; return own[3] === 1 ? own : over(own, ground(e.parentElement)); };
	const light = (c) => { const [r, g, b] = c.map((v) => { v /= 255; return v <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4; }); return 0.2126 * r + 0.7152 * g + 0.0722 * b; };
	const faint = new Set();
	const walker = document.createTreeWalker(document.body, 4);
	while (walker.nextNode()) {
		const e = walker.currentNode.parentElement;
		if (!walker.currentNode.data.trim() || !e.checkVisibility() || e.closest("svg, .sr, script, style, [aria-hidden]")) continue;
		const style = window.getComputedStyle(e), under = ground(e);
		let opacity = 1;
		for (let p = e; p; p = p.parentElement) opacity *= window.getComputedStyle(p).opacity;
		const colour = rgba(style.color);
		const [a, b] = [light(over([colour[0], colour[1], colour[2], colour[3] * opacity], under)), light(under.slice(0, 3))].sort((x, y) => y - x);
		const ratio = (a + 0.05) / (b + 0.05);
		if (ratio < 4.5) faint.add(e.localName + "." + e.className + " in " + e.parentElement.className + " " + ratio.toFixed(2));
	}
	return [...faint].slice(0, 6).join("; ");`

// TestPageCharts: arrows are within the lanes of their chart, and agree with the text next to them.
func TestPageCharts(t *testing.T) {
	needs.Time(t)
	b := browsertest.Find(t)
	page := b.Save(htmlOf(t, sample.Report()))
	said := onPhone(b, []string{page + "#case=redirect/moved/3", page + "#case=failover/automatic/1"}, `
		for (const d of document.querySelectorAll("details")) d.open = true;
		let charts = 0, outside = 0, wordless = 0;
		for (const chart of document.querySelectorAll("article.open .seq")) {
			charts++;
			for (const svg of chart.querySelectorAll("svg")) {
				const box = svg.querySelector("path").getBBox();
				if (box.x < 0 || box.x + box.width > svg.viewBox.baseVal.width || box.y < 0 || box.y + box.height > 20) outside++;
				if (!svg.nextElementSibling.textContent.trim()) wordless++;
			}
		}
		return charts + " charts, " + outside + " outside, " + wordless + " wordless";`)
	expectSaid(t, said, "3 charts, 0 outside, 0 wordless", "3 charts, 0 outside, 0 wordless")
}

// TestPageViews: the views can be opened by link, key and address, with and without scripts.
func TestPageViews(t *testing.T) {
	needs.Time(t)
	b := browsertest.Find(t)
	text := htmlOf(t, sample.Report())
	said := probe(b, text, "#view=ladder&area=redirect", `
		const shown = () => [...document.querySelectorAll("section.view")].filter((v) => v.offsetParent).map((v) => v.id).join();
		say(shown(), document.querySelector("nav.views [aria-current]").textContent);
		document.querySelector('nav.views a[href="#view=causes"]').click(); await turn();
		say(shown(), location.hash);
		await press("j"); say("focus", document.activeElement.textContent);
		document.activeElement.click(); await turn(); say("open", location.hash);
		await press("u"); say("back", shown(), document.activeElement.textContent);
		await press("1"); say("key", shown(), rows());
	`)
	expectSaid(t, said,
		"view=ladder Ladder",
		"view=causes #view=causes&area=redirect",
		"focus MOVED names the owner after the slot has changed hands",
		"open #case=redirect/moved/3&view=causes&area=redirect",
		"back view=causes MOVED names the owner after the slot has changed hands",
		"key view=scenarios 3",
	)
	still := b.Save(strings.Replace(text, "<script>"+scriptText+"</script>", "", 1))
	said = onPhone(b, []string{still, still + "#view=waits", still + "#case=redirect/moved/3"},
		`return [...document.querySelectorAll("section.view")].filter((v) => v.offsetParent).map((v) => v.id).join() || "none";`)
	expectSaid(t, said, "view=scenarios", "view=waits", "none")
}

// TestPageColours compares pixels in light and dark mode. With -screenshots it keeps the pictures, also those of a
// phone.
func TestPageColours(t *testing.T) {
	needs.Time(t)
	b := browsertest.Find(t)
	page := b.Save(htmlOf(t, sample.Report()))
	b.ExpectScheme(page)
	for _, at := range []string{"show=all", "case=redirect/moved/3", "case=failover/automatic/1", "view=causes",
		"view=changes", "view=ladder", "view=waits", "view=coverage", "view=defects"} {
		b.Keep(page+"#"+at, *screenshots, strings.NewReplacer("/", "-", "=", "-").Replace(at))
	}
}

// TestCaseShowsRequirement expects the text of the requirement on a phone, which has no tooltips.
func TestCaseShowsRequirement(t *testing.T) {
	b := browsertest.Find(t)
	address := b.Save(htmlOf(t, sample.Claims())) + "#case=bus/claims/6"
	const want = "Proves CLAIM-3 (MUST): A slot stays with its owner until another node claims it"
	if got := onPhone(b, []string{address}, `return document.body.innerText;`); !strings.Contains(got, want) {
		t.Errorf("the page lacks %q:\n%s", want, got)
	}
	b.Keep(address, *screenshots, "requirement")
}
