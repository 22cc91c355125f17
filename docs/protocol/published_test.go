package protocol_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/docs/protocol/internal/published"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

var update = flag.Bool("update", false, "rewrite published.json")

const (
	publishedDir = "../../reports/published/"
	digestFile   = "internal/published/published.json"
)

// TestPublishedIsCurrent compares the built-in digest with the published results and the profiles.
func TestPublishedIsCurrent(t *testing.T) {
	profiles, err := catalogue.ReadProfiles(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	bugs, err := knownbug.Read(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	var runs []*reports.Report
	for _, name := range []string{"versions", "conformance"} {
		runs = append(runs, readPublished(t, name+"/report.json.gz", reports.ReadJSON))
	}
	text := encode(t, digestOf(runs, profiles, bugs, readPublished(t, "defects.json", reports.ReadDefectsJSON)))
	if *update {
		if err := os.WriteFile(digestFile, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if kept, err := os.ReadFile(digestFile); err != nil || string(kept) != text {
		t.Errorf("%s does not match reports/published and features/*.yaml: "+
			"run go test ./docs/protocol -run Published -update", digestFile)
	}
}

// TestDigestKeepsTheWorstResult also expects that it leaves out servers that are not releases.
func TestDigestKeepsTheWorstResult(t *testing.T) {
	run := &reports.Report{Targets: []reports.Target{
		{Name: "a", Server: "redis", Version: "7.0.15", Joined: true},
		{Name: "b", Server: "redis", Version: "7.0.15", Joined: true},
		{Name: "reference", Server: "clusterspec", Version: "v1", Joined: true},
		{Name: "unstable", Server: "redis", Version: "255.255.255", Joined: true},
	}, Results: []reports.Result{
		{Case: "flaky", Target: "a", Verdict: reports.Deviation},
		{Case: "flaky", Target: "b", Verdict: reports.Pass},
		{Case: "good", Target: "a", Verdict: reports.Pass},
		{Case: "good", Target: "b", Verdict: reports.Unsupported},
		{Case: "good", Target: "unstable", Verdict: reports.Fail},
		{Case: "new", Target: "a", Verdict: reports.Unsupported, Lacking: &reports.Lack{Of: reports.LackVersion}},
		{Case: "tool", Target: "a", Verdict: reports.Unsupported, Lacking: &reports.Lack{Of: reports.LackMachine}},
	}}
	profiles := catalogue.Profiles{{Name: "a", Server: "redis", Version: "7.0"}, {Server: "valkey", Version: "8.0"}}
	d := digestOf([]*reports.Report{run}, profiles, nil, &reports.DefectTable{})
	got, want := fmt.Sprint(d.Servers, d.Results), "[Redis 7.0.15 Valkey 8.0] map[flaky:F- good:P- new:U-]"
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func readPublished[T any](t *testing.T, name string, read func(io.Reader) (T, error)) T {
	t.Helper()
	file, err := os.Open(publishedDir + name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	content, err := read(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func digestOf(
	runs []*reports.Report, profiles catalogue.Profiles, bugs *knownbug.List, defects *reports.DefectTable,
) *published.Digest {
	d := &published.Digest{Results: map[string]string{}}
	releases := releasesOf(runs, profiles)
	for i, r := range releases {
		d.Servers = append(d.Servers, knownbug.ProductName(r.Server)+" "+r.Version)
		differences := slices.Clone(profiles.Nearest(r).Differs)
		for _, b := range bugs.Of(r.Server, r.Version) {
			differences = append(differences, catalogue.Difference{IDs: b.IDs(), Fault: b.Title})
		}
		addDifferences(d, i, differences)
	}
	for _, run := range runs {
		d.Dates = append(d.Dates, run.Started.UTC().Format(time.DateOnly))
		addResults(d, run, releases)
	}
	slices.Sort(d.Dates)
	d.Dates = slices.Compact(d.Dates)
	for _, row := range defects.Defects {
		d.Defects = append(d.Defects, published.Defect{Name: row.Name, Does: row.Does, CaughtBy: row.CaughtBy})
	}
	return d
}

// products are the servers that count as releases, in the order in which they are shown.
var products = []string{"redis", "valkey", "keydb"}

// releasesOf returns the released servers of the runs, and one for each profile that none of them has.
func releasesOf(runs []*reports.Report, profiles catalogue.Profiles) (all []target.Description) {
	for _, run := range runs {
		for _, t := range run.Targets {
			if t.Joined && t.Version != knownbug.Unreleased && slices.Contains(products, t.Server) {
				all = append(all, target.Description{Server: t.Server, Version: t.Version})
			}
		}
	}
	for _, p := range profiles {
		if !slices.ContainsFunc(all, func(r target.Description) bool { return profiles.Nearest(r).Name == p.Name }) {
			all = append(all, target.Description{Server: p.Server, Version: p.Version})
		}
	}
	slices.SortFunc(all, func(a, b target.Description) int {
		return cmp.Or(slices.Index(products, a.Server)-slices.Index(products, b.Server),
			catalogue.CompareVersions(a.Version, b.Version))
	})
	return slices.Compact(all)
}

// addDifferences leaves out absent features, which the results show as unsupported.
func addDifferences(d *published.Digest, server int, differences []catalogue.Difference) {
	for _, listed := range differences {
		if listed.Absent {
			continue
		}
		text := cmp.Or(listed.Fault, listed.Because)
		at := slices.IndexFunc(d.Differences,
			func(known published.Difference) bool {
				return known.Text == text && slices.Equal(known.IDs, listed.IDs)
			})
		if at < 0 {
			at = len(d.Differences)
			d.Differences = append(d.Differences,
				published.Difference{IDs: listed.IDs, Bug: listed.Fault != "", Text: text})
		}
		d.Differences[at].Servers = slices.Compact(append(d.Differences[at].Servers, server))
	}
}

// addResults merges a run into the digest. If a release ran more than once, the later letter of precedence counts.
func addResults(d *published.Digest, run *reports.Report, releases []target.Description) {
	precedence := []byte{published.NotRun, published.Unsupported, published.Pass, published.Fail}
	columns := map[string]int{}
	for _, t := range run.Targets {
		columns[t.Name] = slices.Index(releases, target.Description{Server: t.Server, Version: t.Version})
	}
	for _, x := range run.Results {
		letters := []byte(cmp.Or(d.Results[x.Case], strings.Repeat(string(published.NotRun), len(releases))))
		at, letter := columns[x.Target], letterOf(x)
		if at >= 0 && slices.Index(precedence, letter) > slices.Index(precedence, letters[at]) {
			letters[at] = letter
			d.Results[x.Case] = string(letters)
		}
	}
}

// letterOf counts a scenario as not run if the machine or the way of starting the server kept it from running.
func letterOf(x reports.Result) byte {
	switch x.Verdict {
	case reports.Pass:
		return published.Pass
	case reports.Fail, reports.Deviation, reports.Flaky:
		return published.Fail
	case reports.Unsupported:
		if x.Lacking == nil || x.Lacking.Of == reports.LackVersion || x.Lacking.Of == reports.LackServer {
			return published.Unsupported
		}
	}
	return published.NotRun
}

// encode writes JSON with a line for each entry, for short diffs.
func encode(t *testing.T, d *published.Digest) string {
	line := func(value any) string {
		text, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	var results, differences, defects []string
	for _, id := range slices.Sorted(maps.Keys(d.Results)) {
		results = append(results, line(id)+":"+line(d.Results[id]))
	}
	for _, difference := range d.Differences {
		differences = append(differences, line(difference))
	}
	for _, defect := range d.Defects {
		defects = append(defects, line(defect))
	}
	return fmt.Sprintf(`{"dates":%s,
"servers":%s,
"results":{
%s
},
"differences":[
%s
],
"defects":[
%s
]}
`, line(d.Dates), line(d.Servers), strings.Join(results, ",\n"), strings.Join(differences, ",\n"),
		strings.Join(defects, ",\n"))
}
