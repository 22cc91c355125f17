package reports

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/clusterspec/clusterspec/reports/sample"
)

var update = flag.Bool("update", false, "rewrite the golden files; read the diff before committing it")

func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (run go test with -update to make it)", err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s differs from what is written now; run go test with -update and read the diff\n%s", path,
			sample.FirstDifference(string(want), string(got)))
	}
}

func TestJUnitGolden(t *testing.T) {
	var buf bytes.Buffer
	if err := WriteJUnit(&buf, sample.Few()); err != nil {
		t.Fatal(err)
	}
	golden(t, "junit.xml", buf.Bytes())
}

func TestSummaryGolden(t *testing.T) {
	var buf bytes.Buffer
	if err := WriteSummary(&buf, sample.Few()); err != nil {
		t.Fatal(err)
	}
	golden(t, "summary.md", buf.Bytes())
}

func TestConsoleGolden(t *testing.T) {
	for name, options := range map[string]ConsoleOptions{
		"console.txt":       {},
		"console-color.txt": {Color: true},
		"console-quiet.txt": {Quiet: true},
	} {
		t.Run(name, func(t *testing.T) {
			var buf bytes.Buffer
			tell(NewConsole(&buf, options), sample.Few())
			golden(t, name, buf.Bytes())
		})
	}
}

// tell sends the events of a finished report to a console.
func tell(c *Console, r *Report) {
	for i := range r.Targets {
		c.Event(Event{Target: &r.Targets[i], Total: len(r.Results)})
	}
	for i := range r.Results {
		c.Event(Event{Case: r.CaseOf(r.Results[i].Case), Result: &r.Results[i], Done: i + 1, Total: len(r.Results)})
	}
	c.End(r, "out/2026-03-09")
}
