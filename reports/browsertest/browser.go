// Package browsertest opens pages in a headless Chromium, with the screen of a desktop or a phone, in light or dark
// mode. It is for tests.
//
// All tests of a package share one browser, since starting it takes longer than the tests:
//
//	func TestMain(m *testing.M) { browsertest.Main(m) }
package browsertest

import (
	"bytes"
	"context"
	"errors"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// The browser is shared by the tests of a process, and started by the first that needs it.
var (
	start   sync.Once
	browser context.Context
	stop    = func() {}
	failed  error
)

// Main runs the tests of a package, closes their browser, and exits.
func Main(m *testing.M) {
	code := m.Run()
	stop()
	os.Exit(code)
}

// Browser opens pages for one test.
type Browser struct{ t *testing.T }

// Find starts the browser. If there is none, it skips the test.
func Find(t *testing.T) Browser {
	t.Helper()
	path, err := installed()
	needs.Browser.Tried(t, err)
	start.Do(func() {
		options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.NoSandbox,
			chromedp.DisableGPU,
			chromedp.WSURLReadTimeout(3*time.Minute)) // for busy machines
		allocator, end := chromedp.NewExecAllocator(context.Background(), options...)
		browser, _ = chromedp.NewContext(allocator)
		stop, failed = end, chromedp.Do(browser)
	})
	if failed != nil {
		t.Fatalf("starting %s: %v", path, failed)
	}
	return Browser{t}
}

// installed finds a browser that can read the pages. A snap cannot, since it has a temporary folder of its own, and
// Ubuntu's chromium-browser only starts one.
func installed() (string, error) {
	for _, name := range []string{"google-chrome", "google-chrome-stable", "chromium", "chromium-browser",
		"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
		"/Applications/Chromium.app/Contents/MacOS/Chromium"} {
		if path, err := exec.LookPath(name); err == nil && !isSnap(path) {
			return path, nil
		}
	}
	return "", errors.New("there is no Chromium or Chrome, or only as a snap")
}

func isSnap(path string) bool {
	const longestScript = 64 << 10
	if file, err := os.Stat(path); err == nil && file.Size() < longestScript {
		script, _ := os.ReadFile(path)
		return bytes.Contains(script, []byte("/snap/bin/"))
	}
	return strings.HasPrefix(path, "/snap/")
}

// Save writes a page to a temporary file and returns its address.
func (b Browser) Save(text string) string {
	b.t.Helper()
	path := filepath.Join(b.t.TempDir(), "index.html")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		b.t.Fatal(err)
	}
	return "file://" + path
}

// Look says how a page is displayed. Width and height are in CSS pixels.
type Look struct {
	Width, Height int64
	Dark          bool   // prefers-color-scheme: dark
	Before        string // a script to run before the page's own, exempt from the page's policy
}

// Desk and Phone are the screen sizes that pages are made for.
var (
	Desk  = Look{Width: 1280, Height: 1600}
	Phone = Look{Width: 390, Height: 800}
)

// Page is a loaded page. It is closed when its test ends.
type Page struct {
	t   *testing.T
	tab context.Context
}

// Open loads a page.
func (b Browser) Open(address string, look Look) Page {
	b.t.Helper()
	tab, closeTab := chromedp.NewContext(browser)
	b.t.Cleanup(closeTab)
	p := Page{b.t, tab}
	_, err := chromedp.Call(tab, emulation.SetDeviceMetricsOverride,
		emulation.SetDeviceMetricsOverrideParams{Width: look.Width, Height: look.Height, DeviceScaleFactor: 1})
	p.check("choosing the screen", err)
	scheme := "light"
	if look.Dark {
		scheme = "dark"
	}
	_, err = chromedp.Call(tab, emulation.SetEmulatedMedia,
		emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme",
			Value: scheme}}})
	p.check("choosing the colour scheme", err)
	if look.Before != "" {
		_, err = chromedp.Call(tab, page.SetBypassCSP, page.SetBypassCSPParams{Enabled: true})
		p.check("taking the page's policy away", err)
		_, err = chromedp.Call(tab, page.AddScriptToEvaluateOnNewDocument,
			page.AddScriptToEvaluateOnNewDocumentParams{Source: look.Before})
		p.check("preparing the page", err)
	}
	p.check("loading "+address, chromedp.Do(tab, chromedp.Navigate(address)))
	return p
}

func (p Page) check(doing string, err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("%s in the browser: %v", doing, err)
	}
}

// Ask runs the body of an asynchronous function in the page, after the page's own scripts, and returns its result, a
// string.
func (p Page) Ask(body string) string {
	p.t.Helper()
	answer, err := chromedp.Run(p.tab,
		chromedp.Evaluate[string](`(async () => { await new Promise((done) => setTimeout(done, 50)); `+body+` })()`,
			chromedp.EvalAwaitPromise))
	p.check("asking the page", err)
	return answer
}

// At navigates to a fragment of the page, the part of the address after the #.
func (p Page) At(fragment string) Page {
	p.t.Helper()
	if at := p.Ask(`location.hash = ` + strconv.Quote(fragment) + `; return location.hash;`); at != "#"+fragment {
		p.t.Fatalf("the page went to %q, not to #%s", at, fragment)
	}
	return p
}

// ExpectScheme fails the test unless the page's background follows prefers-color-scheme.
func (b Browser) ExpectScheme(address string) {
	b.t.Helper()
	for _, dark := range []bool{false, true} {
		look := Desk
		look.Dark = dark
		corner, err := png.Decode(bytes.NewReader(b.Open(address, look).picture()))
		if err != nil {
			b.t.Fatal(err)
		}
		if red, green, blue, _ := corner.At(2, 2).RGBA(); (red+green+blue < 3*0x8000) != dark {
			b.t.Errorf("the reader prefers a dark page: %v, and the page is dark: %v", dark, !dark)
		}
	}
}

// Keep writes screenshots of the page to a folder: desktop and phone, light and dark. Without a folder it does nothing.
func (b Browser) Keep(address, folder, name string) {
	b.t.Helper()
	if folder == "" {
		return
	}
	for screen, look := range map[string]Look{"desk": Desk, "phone": Phone} {
		for scheme, dark := range map[string]bool{"light": false, "dark": true} {
			look.Dark, look.Height = dark, 3600
			path := filepath.Join(folder, name+"-"+screen+"-"+scheme+".png")
			if err := errors.Join(os.MkdirAll(folder, 0o755),
				os.WriteFile(path, b.Open(address, look).picture(), 0o644)); err != nil {
				b.t.Fatal(err)
			}
		}
	}
}

// picture is a screenshot in PNG format.
func (p Page) picture() []byte {
	p.t.Helper()
	text, err := chromedp.Run(p.tab, chromedp.CaptureScreenshot())
	p.check("taking a picture", err)
	return text
}
