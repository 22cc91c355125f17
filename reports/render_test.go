package reports

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"unicode/utf8"

	"github.com/clusterspec/clusterspec/reports/sample"
)

func TestJUnitIsValidAndComplete(t *testing.T) {
	for name, r := range map[string]*Report{"sample": sample.Report(), "hostile": sample.Hostile(), "empty": {}} {
		t.Run(name, func(t *testing.T) {
			var buf bytes.Buffer
			if err := WriteJUnit(&buf, r); err != nil {
				t.Fatal(err)
			}
			var doc junitSuites
			if err := xml.Unmarshal(buf.Bytes(), &doc); err != nil {
				t.Fatal(err)
			}
			if len(doc.Suites) != len(r.Targets) {
				t.Errorf("%d suites for %d targets", len(doc.Suites), len(r.Targets))
			}
			counts := r.Counts()
			absent, required := 0, len(r.Missing())
			for _, target := range r.Targets {
				if !target.Joined {
					absent++
				}
			}
			if want := counts[Fail] + counts[Flaky] + required; doc.Failures != want {
				t.Errorf("%d failures, want %d", doc.Failures, want)
			}
			if want := counts[HarnessError] + counts[Inconclusive]; doc.Errors != want {
				t.Errorf("%d errors, want %d", doc.Errors, want)
			}
			if want := counts[Unsupported] + counts[NotRun] + counts[Deviation] +
				absent - required; doc.Skipped != want {
				t.Errorf("%d skipped, want %d", doc.Skipped, want)
			}
			passed := doc.Tests - doc.Failures - doc.Errors - doc.Skipped
			if passed != counts[Pass] {
				t.Errorf("%d read as passed, want %d", passed, counts[Pass])
			}
		})
	}
}

func TestSummaryIsShort(t *testing.T) {
	many := sample.Report()
	for i := range many.Results {
		many.Results[i].Verdict, many.Results[i].Reason = Fail, sample.HostileText
	}
	for name, r := range map[string]*Report{"sample": sample.Report(), "many failures": many,
		"hostile": sample.Hostile(),
		"empty":   {}} {
		t.Run(name, func(t *testing.T) {
			var buf bytes.Buffer
			if err := WriteSummary(&buf, r); err != nil {
				t.Fatal(err)
			}
			lines := strings.Split(strings.TrimSuffix(buf.String(), "\n"), "\n")
			text := slices.DeleteFunc(lines, func(l string) bool { return strings.HasPrefix(l, "|") })
			if len(text) > 15 {
				t.Errorf("%d lines beside the table:\n%s", len(text), buf.String())
			}
			for _, raw := range []string{"<script", "<img", "\x1b", "\r"} {
				if strings.Contains(buf.String(), raw) {
					t.Errorf("the summary holds %q as it came", raw)
				}
			}
		})
	}
}

func TestConsoleKeepsControlCharactersOut(t *testing.T) {
	var buf bytes.Buffer
	tell(NewConsole(&buf, ConsoleOptions{}), sample.Hostile())
	for _, r := range buf.String() {
		if r != '\n' && (r < ' ' || r == 0x7f || r == 0x202e) {
			t.Fatalf("the console shows %q:\n%q", r, buf.String())
		}
	}
	if !strings.Contains(buf.String(), `\x1b[31m\x00`) {
		t.Errorf("the control characters are gone instead of visible:\n%s", buf.String())
	}
}

func TestConsoleLinePerResult(t *testing.T) {
	var buf bytes.Buffer
	c := NewConsole(&buf, ConsoleOptions{})
	r := sample.Hostile()
	c.Event(Event{Case: &r.Cases[0], Result: &r.Results[0], Done: 1, Total: 1})
	if got := strings.Count(buf.String(), "\n"); got != 1 {
		t.Errorf("%d lines for one result:\n%s", got, buf.String())
	}
}

func TestConsoleLimitsResults(t *testing.T) {
	r := sample.Report()
	for i := range r.Results {
		r.Results[i].Verdict = Fail
	}
	var buf bytes.Buffer
	NewConsole(&buf, ConsoleOptions{}).End(r, "")
	text := buf.String()
	if !strings.Contains(text, "and 160 more in the report") || strings.Contains(text, "--id") ||
		strings.Contains(text, FileHTML) {
		t.Errorf("the block is not cut short:\n%s", text)
	}
}

// TestConsoleGroupsInvariants: a difference that shows after most scenarios is one entry, with its number of cases.
func TestConsoleGroupsInvariants(t *testing.T) {
	r := sample.Report()
	r.Results = r.Results[:40]
	for i := range r.Results {
		r.Results[i].Verdict, r.Results[i].Target = Fail, "young"
		r.Results[i].Reason = ""
		r.Results[i].Failure = &Failure{Rule: "a rule", Message: fmt.Sprintf("invariant: node A%d says 3 and %d", i, i)}
	}
	r.Results[7].Failure.Message = "invariant: two nodes own slot 5"
	r.Results[8].Failure = &Failure{Message: "no answer"}
	var buf bytes.Buffer
	NewConsole(&buf, ConsoleOptions{}).End(r, "")
	text := buf.String()
	if !strings.Contains(text, "unexpected (40)") || !strings.Contains(text, "37 other cases break this invariant") ||
		!strings.Contains(text, "two nodes own") || !strings.Contains(text, "no answer") ||
		strings.Count(text, "because") != 3 || strings.Contains(text, "more in the report") {
		t.Errorf("%s", text)
	}
}

func TestConsoleIsSafeForManyGoroutines(t *testing.T) {
	var buf bytes.Buffer
	c := NewConsole(&buf, ConsoleOptions{})
	r := sample.Report()
	var wg sync.WaitGroup
	for i := range r.Results {
		wg.Go(func() {
			c.Event(Event{Case: r.CaseOf(r.Results[i].Case), Result: &r.Results[i], Done: i + 1, Total: len(r.Results)})
		})
	}
	wg.Wait()
	if got := strings.Count(buf.String(), "\n"); got != len(r.Results) {
		t.Errorf("%d lines for %d results", got, len(r.Results))
	}
}

func TestColorWanted(t *testing.T) {
	terminal, err := os.Open(os.DevNull) // a character device, like a terminal
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	for name, test := range map[string]struct {
		to   *os.File
		env  map[string]string
		want bool
	}{
		"a terminal":         {terminal, nil, true},
		"a file":             {file, nil, false},
		"NO_COLOR":           {terminal, map[string]string{"NO_COLOR": "1"}, false},
		"NO_COLOR, but none": {terminal, map[string]string{"NO_COLOR": ""}, true},
		"a dumb terminal":    {terminal, map[string]string{"TERM": "dumb"}, false},
	} {
		if got := ColorWanted(test.to, func(name string) string { return test.env[name] }); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}

func TestWriteAll(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	for range 2 { // the second run replaces the files of the first
		if err := WriteAll(dir, sample.Report(), nil); err != nil {
			t.Fatal(err)
		}
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil || len(text) == 0 || !utf8.Valid(text) {
			t.Errorf("%s: %d bytes, %v", e.Name(), len(text), err)
		}
	}
	if want := []string{FileHTML, FileJUnit, FileJSON, FileSummary}; !slices.Equal(names, want) {
		t.Errorf("the folder holds %v, want %v", names, want)
	}
	f, err := os.Open(filepath.Join(dir, FileJSON))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := ReadJSON(f); err != nil {
		t.Error(err)
	}
}

func TestWriteAllAfterError(t *testing.T) {
	dir := t.TempDir()
	// a folder cannot be replaced by a file
	if err := os.MkdirAll(filepath.Join(dir, FileJUnit, "x"), 0o755); err != nil {
		t.Fatal(err)
	}
	r := sample.Report()
	r.Results[0].Checks = 0
	err := WriteAll(dir, r, nil)
	if err == nil || !strings.Contains(err.Error(), FileJUnit) ||
		!strings.Contains(err.Error(), "without a single check") {
		t.Errorf("got %v, want both the file and the contradiction named", err)
	}
	for _, name := range []string{FileHTML, FileJSON, FileSummary} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(dir, ".*")); len(left) > 0 {
		t.Errorf("half-written files are left: %v", left)
	}
}
