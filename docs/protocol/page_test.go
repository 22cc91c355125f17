package protocol

import (
	"flag"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports/browsertest"
)

var screenshots = flag.String("screenshots", "", "folder for screenshots of the page")

func TestMain(m *testing.M) { browsertest.Main(m) }

func pageText(t *testing.T) string {
	t.Helper()
	var page strings.Builder
	if err := WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	return page.String()
}

// TestPageLinks expects that all links lead to a place in the page.
func TestPageLinks(t *testing.T) {
	html := pageText(t)
	links := regexp.MustCompile(`href="([^"]+)"`).FindAllStringSubmatch(html[strings.Index(html, "<body>"):], -1)
	if len(links) < 100 {
		t.Fatalf("%d links were found", len(links))
	}
	for _, m := range links {
		place, inside := strings.CutPrefix(m[1], "#")
		if !inside || !strings.Contains(html, `id="`+place+`"`) {
			t.Errorf("the page links to %s, which is not in it", m[1])
		}
	}
}

// TestPageHasEvidence expects each requirement once, with its scenarios, deliberate errors and servers.
func TestPageHasEvidence(t *testing.T) {
	html := pageText(t)
	for _, r := range read(t) {
		parts := strings.Split(html, `id="`+r.ID+`"`)
		if len(parts) != 2 {
			t.Fatalf("%s has %d anchors", r.ID, len(parts)-1)
		}
		shown, _, _ := strings.Cut(parts[1], "</details>")
		e := r.Evidence()
		var want []string
		for _, s := range e.Scenarios {
			want = append(want, "<code>"+s.ID+"</code> ")
		}
		for _, d := range e.Defects {
			want = append(want, "<code>"+d.Name+"</code> ")
		}
		for _, releases := range e.Releases {
			want = append(want, releases.Status.String()+"</b>: "+releases.Servers.String())
		}
		for _, text := range want {
			if !strings.Contains(shown, text) {
				t.Errorf("%s lacks %q", r.ID, text)
			}
		}
	}
}

// TestPageOnPhone expects that nothing is wider than the screen, and that the search finds requirements.
func TestPageOnPhone(t *testing.T) {
	needs.Time(t)
	b := browsertest.Find(t)
	address := b.Save(pageText(t))
	page := b.Open(address, browsertest.Phone)
	if got := page.Ask(`
		for (const details of document.querySelectorAll("details")) details.open = true;
		const boxes = [document.documentElement, ...document.querySelectorAll("pre")];
		return boxes.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.textContent.slice(0, 60)).join();
	`); got != "" {
		t.Errorf("too wide: %s", got)
	}
	for words, want := range map[string]string{
		"config epoch collision": "EPOCH-2", "hash-tag-to-last-brace": "SLOT-2", "bus/model/1/2": "CLAIM-11",
		"unicorns": "",
	} {
		if got := page.Ask(`
			const box = document.querySelector("input");
			box.value = ` + strconv.Quote(words) + `;
			box.dispatchEvent(new Event("input"));
			return [...document.querySelectorAll(".requirement")].filter((r) => r.offsetParent).map((r) => r.id).join();
		`); got != want {
			t.Errorf("the search for %q shows %q, want %q", words, got, want)
		}
	}
	b.Keep(address+"#EPOCH-2", *screenshots, "book")
}
