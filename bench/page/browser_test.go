package page

import (
	"flag"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports/browsertest"
)

func TestMain(m *testing.M) { browsertest.Main(m) }

var screenshots = flag.String("screenshots", "", "folder to keep screenshots of the sample in, for people to look at")

// TestFitsPhone: with everything expanded, the page is no wider than the screen. Wider parts scroll separately, also by
// keyboard.
func TestFitsPhone(t *testing.T) {
	b := browsertest.Find(t)
	said := b.Open(b.Save(pageOf(t, sample())), browsertest.Phone).Ask(`
		const width = () => document.documentElement.clientWidth + " " + document.documentElement.scrollWidth;
		const closed = width();
		for (const d of document.querySelectorAll("details")) d.open = true;
		const stuck = [...document.querySelectorAll(".scroll")].filter((e) => e.scrollWidth > e.clientWidth && e.tabIndex !== 0).length;
		return closed + ", " + width() + ", " + stuck;`)
	if said != "390 390, 390 390, 0" {
		t.Errorf("width and needed width, with all closed and all open, and places that keys don't reach: %s", said)
	}
}

func TestPhoneShowsTheWinner(t *testing.T) {
	b := browsertest.Find(t)
	said := b.Open(b.Save(pageOf(t, sample())), browsertest.Phone).Ask(`
		const head = [...document.querySelectorAll(".overview th")].find((e) => e.textContent === "fastest");
		return String(head.getBoundingClientRect().right <= document.documentElement.clientWidth);`)
	if said != "true" {
		t.Error("the column of the fastest is off the screen")
	}
}

// TestRunsNothingHostile: texts of a target cannot run scripts or add elements.
func TestRunsNothingHostile(t *testing.T) {
	b := browsertest.Find(t)
	text := pageOf(t, hostile())
	if !strings.Contains(text, "script-src 'none'") {
		t.Error("the page's policy lets scripts run")
	}
	said := b.Open(b.Save(text), browsertest.Phone).Ask(
		`return document.querySelectorAll("script, img, iframe, object").length + " strangers, " + document.querySelectorAll("figure.chart").length + " charts";`)
	if said != "0 strangers, 9 charts" {
		t.Error(said)
	}
}

// TestPicturesAreDrawn: lines and markers have their target's colour, which differ, in light and dark mode.
func TestPicturesAreDrawn(t *testing.T) {
	b := browsertest.Find(t)
	said := b.Open(b.Save(pageOf(t, sample())), browsertest.Phone).Ask(`
		const colour = (e, what) => window.getComputedStyle(e)[what];
		const lines = new Set([...document.querySelectorAll("#growth .legend .line")].map((e) => colour(e, "stroke") + colour(e, "strokeDasharray")));
		const nameless = [...document.querySelectorAll("svg[role=img]")].filter((e) => !e.getAttribute("aria-label")).length;
		const uncoloured = [...document.querySelectorAll("svg .line")].filter((e) => colour(e, "stroke") === "none").length;
		return lines.size + " looks, " + nameless + " nameless, " + uncoloured + " uncoloured";`)
	if said != "3 looks, 0 nameless, 0 uncoloured" {
		t.Error(said)
	}
}

// TestColours compares pixels in light and dark mode. With -screenshots it keeps the pictures, also those of a phone.
func TestColours(t *testing.T) {
	b := browsertest.Find(t)
	page := b.Save(pageOf(t, sample()))
	b.ExpectScheme(page)
	b.Keep(page, *screenshots, "bench")
}
