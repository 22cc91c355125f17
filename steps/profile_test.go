package steps

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// TestCatalogueProfiles checks that profiles name existing scenarios and replies: a typing error would have no effect
// and stay unnoticed.
func TestCatalogueProfiles(t *testing.T) {
	p, err := (&Options{Features: features.FS}).plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, profile := range p.profiles {
		if profile.Verified != (profile.Checked != "") {
			t.Errorf("%s is verified by no named server, or names one and is not verified", profile.Name)
		}
		for _, d := range profile.Differs {
			kinds := 0
			for _, is := range []bool{d.Absent, d.Otherwise, len(d.Instead) > 0, d.Fault != ""} {
				if is {
					kinds++
				}
			}
			if d.Because == "" || d.Source == "" || kinds != 1 {
				t.Errorf("%s, %v: one reason with its source, and one of absent, otherwise, instead and fault",
					profile.Name, d.IDs)
			}
			if err := (catalogue.Selection{IDs: d.IDs}).UnknownIDs(p.chosen); err != nil || len(d.IDs) == 0 {
				t.Errorf("%s: %v %v", profile.Name, d.IDs, err)
			}
			for usual := range d.Instead {
				if !replyStandsIn(p.chosen, d.IDs, usual) {
					t.Errorf("%s: none of %v has the reply %s", profile.Name, d.IDs, usual)
				}
			}
		}
	}
}

func replyStandsIn(all catalogue.Catalogue, ids []string, reply string) bool {
	escaped := strings.ReplaceAll(reply, "|", `\|`)
	return slices.ContainsFunc(all, func(s *catalogue.Scenario) bool {
		return (catalogue.Selection{IDs: ids}).HasID(s.ID) && strings.Contains(strings.Join(s.Steps, "\n"), escaped)
	})
}

func TestCatalogueNearestProfile(t *testing.T) {
	known, err := catalogue.ReadProfiles(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	for said, want := range map[target.Description]string{
		{Server: "redis", Version: "6.2.21", Level: "6.2.21"}:   "redis-6.2",
		{Server: "redis", Version: "5.0.7", Level: "5.0.7"}:     "redis-6.0",
		{Server: "redis", Version: "7.1.0", Level: "7.1.0"}:     "redis-7.0",
		{Server: "redis", Version: "7.4.1", Level: "7.4.1"}:     "redis-7.4",
		{Server: "redis", Version: "8.2.1", Level: "8.2.1"}:     "redis-8.x",
		{Server: "redis", Version: "8.4.0", Level: "8.4.0"}:     "redis-8.4",
		{Server: "valkey", Version: "7.2.8", Level: "7.2.4"}:    "valkey-7.2",
		{Server: "valkey", Version: "8.0.5", Level: "7.2.4"}:    "valkey-8",
		{Server: "valkey", Version: "8.1.3", Level: "7.2.4"}:    "valkey-8.1",
		{Server: "valkey", Version: "9.0.4", Level: "7.2.4"}:    "valkey-9",
		{Server: "valkey", Version: "10.0.0", Level: "7.2.4"}:   "valkey-9.1",
		{Server: "newcomer", Version: "0.3.1", Level: "7.2.11"}: "redis-7.2",
		{Server: "newcomer", Version: "0.3.1"}:                  "",

		{Server: "clusterspec+valkey", Version: "1.2.0+9.1.0", Level: "7.2.0"}: "redis-7.2+valkey-9.1",
		{Server: "redis+redis", Version: "7.2.6+7.2.7", Level: "7.2.6"}:        "redis-7.2",
	} {
		got := ""
		if p := known.Nearest(said); p != nil {
			got = p.Name
		}
		if got != want {
			t.Errorf("%+v is judged by %q, not by %q", said, got, want)
		}
	}
}

// TestCatalogueDifferenceEnds checks that a later profile does not have a difference that ended before it.
func TestCatalogueDifferenceEnds(t *testing.T) {
	known, err := catalogue.ReadProfiles(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	for name, lacks := range map[string]bool{"valkey-9": true, "valkey-9.1": false} {
		p, err := known.Named(name)
		if err != nil {
			t.Fatal(err)
		}
		if reason, _ := p.For("endpoints/zone/1"); (reason != "") != lacks {
			t.Errorf("%s: endpoints/zone/1 does not apply, because %q", name, reason)
		}
	}
}

// TestCatalogueProfileOfMix checks the profile of a cluster with two kinds of nodes. Either kind may answer, so a reply
// that differs in one of them is still required, and a failure counts as a known deviation.
func TestCatalogueProfileOfMix(t *testing.T) {
	known, err := catalogue.ReadProfiles(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	p := known.Nearest(target.Description{Server: "clusterspec+valkey", Version: "1.2.0+9.1.0", Level: "7.2.0"})
	for _, id := range []string{"failure/manual/5", "redirection/moved/7"} {
		r := reports.Result{Case: id, Verdict: reports.Fail}
		absent, instead := p.For(id)
		p.Excuse(&r)
		if absent != "" || len(instead) > 0 || r.Verdict != reports.Deviation {
			t.Errorf("%s: %s, absent %q, %v", id, r.Verdict, absent, instead)
		}
	}
	r := reports.Result{Case: "redirection/moved/1", Verdict: reports.Fail}
	p.Excuse(&r)
	if r.Verdict != reports.Fail {
		t.Errorf("%s is excused", r.Case)
	}

	// Both kinds have the profile of 7.0 here, and one of them its faults.
	p = known.Nearest(target.Description{Server: "redis+clusterspec", Version: "7.0.15+1.2.0", Level: "7.0.15"})
	r = electedWithoutData()
	p.Excuse(&r)
	if r.Verdict != reports.Deviation {
		t.Errorf("%s: %s, want %s", r.Case, r.Verdict, reports.Deviation)
	}
}

// electedWithoutData is a result with a known bug of Redis.
func electedWithoutData() reports.Result {
	return reports.Result{Case: "failure/blank/2", Verdict: reports.Fail, Failure: &reports.Failure{
		Step: "Then for 3 node timeouts node B1 is a replica", Class: reports.ClassWrongReply, Value: "primary"}}
}

// TestKnownBugsNameTheirSteps checks that each symptom has a step of its scenarios, and says which one if there are
// several alike.
func TestKnownBugsNameTheirSteps(t *testing.T) {
	cases, err := List(Options{Features: features.FS})
	if err != nil {
		t.Fatal(err)
	}
	list, err := knownbug.Read(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range list.Bugs {
		if b.Title == "" || b.Because == "" || b.Source == "" {
			t.Errorf("%s needs a title, a cause and a source", b.Name)
		}
		for _, id := range b.IDs() {
			if !slices.ContainsFunc(cases, func(c reports.Case) bool { return strings.HasPrefix(c.ID+"/", id+"/") }) {
				t.Errorf("%s: there is no scenario %s", b.Name, id)
			}
		}
		for _, s := range b.Scenarios {
			for _, c := range cases {
				if !s.IsIn(c.ID) || s.Step == "" {
					continue
				}
				alike := countSteps(c, s.Step)
				isAmbiguous := alike > 1 && s.Occurrence == 0 && s.Request == "" && !strings.Contains(s.Step, "*")
				if alike < max(1, s.Occurrence) || isAmbiguous {
					t.Errorf("%s: %s has the step %q %d times", b.Name, c.ID, s.Step, alike)
				}
			}
		}
	}
}

func countSteps(c reports.Case, pattern string) (n int) {
	for _, step := range c.Steps {
		if judge.Matches(pattern, keyword.ReplaceAllString(text.FirstLine(step), "")) {
			n++
		}
	}
	return n
}

// TestCatalogueFaultsOfRedis expects that a server compatible with Redis 7.2 is not excused for the faults of Redis
// 7.2.
func TestCatalogueFaultsOfRedis(t *testing.T) {
	known, err := catalogue.ReadProfiles(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	for server, want := range map[string]reports.Verdict{"redis": reports.Deviation, "acme": reports.Fail} {
		r := electedWithoutData()
		known.Nearest(target.Description{Server: server, Version: "7.2.0", Level: "7.2.0"}).Excuse(&r)
		if r.Verdict != want {
			t.Errorf("%s: %s, want %s", server, r.Verdict, want)
		}
	}
}

// TestProfileDiffers checks that a profile excludes scenarios with a reason, replaces expected replies, and does not
// affect other scenarios.
func TestProfileDiffers(t *testing.T) {
	p := &catalogue.Profile{Name: "old", Like: "6.2", Differs: []catalogue.Difference{
		{IDs: []string{"a/b"}, Because: "it came later", Absent: true},
		{IDs: []string{"a/c/1", "a/b/2"}, Because: "it says so", Instead: map[string]string{`error "x"`: `error "y"`}},
	}}
	if absent, instead := p.For("a/b/2"); absent != "it came later (profile old)" ||
		instead[`error "x"`] != `error "y"` {
		t.Errorf("%q, %v", absent, instead)
	}
	if absent, instead := p.For("a/c/2"); absent != "" || len(instead) != 0 {
		t.Errorf("%q, %v", absent, instead)
	}
	e := &candidate{profile: p}
	s := &catalogue.Scenario{Case: reports.Case{ID: "a/b/1"}}
	if verdict, reason := e.cannotRun(s, &Options{Require: true}); verdict != reports.Unsupported || reason == "" {
		t.Errorf("%s: %s", verdict, reason)
	}
	w := &world.World{Options: world.Options{OtherReplies: map[string]string{`error "x"`: `error "y"`}}}
	m := &cluster.Member{Name: "A"}
	if err := w.CheckReply(m, wire.Value{Kind: '-', Text: "y"}, `error "x"`); err != nil {
		t.Error(err)
	}
	if err := w.CheckReply(m, wire.Value{Kind: '-', Text: "x"}, `error "x"`); err == nil {
		t.Error("the usual reply was taken from a server that gives another")
	}
}

func TestSelectionByRung(t *testing.T) {
	for _, c := range []struct {
		rung, upTo string
		holds      func(phase int) bool
	}{
		{"39", "", func(p int) bool { return p == 39 }},
		{"", "5", func(p int) bool { return p <= 38 }},
	} {
		cases, err := List(Options{Features: features.FS, Rung: c.rung, TopRung: c.upTo})
		if err != nil || len(cases) == 0 {
			t.Fatalf("%+v: %d cases, %v", c, len(cases), err)
		}
		for _, k := range cases {
			if !c.holds(k.Phase) {
				t.Errorf("%s is on %d, and %q up to %q was asked for", k.ID, k.Phase, c.rung, c.upTo)
			}
		}
	}
	_, err := List(Options{Features: features.FS, Rung: "17"})
	if err == nil || !strings.Contains(err.Error(), "3 key slots; 4 nodes, ids and flags; 5") {
		t.Errorf("a phase that is not there: %v", err)
	}
}

// TestCatalogueLaterServers expects that a server later than all profiles gets the last one of its product, and that
// the report says so.
func TestCatalogueLaterServers(t *testing.T) {
	known, err := catalogue.ReadProfiles(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	for said, isBeyond := range map[target.Description]bool{
		{Server: "redis", Version: "7.0.15"}:       false,
		{Server: "redis", Version: "7.0.99"}:       false,
		{Server: "valkey", Version: "9.0.4"}:       false,
		{Server: "valkey", Version: "9.1.7"}:       false,
		{Server: "valkey", Version: "9.2.0"}:       true,
		{Server: "valkey", Version: "255.255.255"}: true,
		{Server: "redis", Version: "9.0.0"}:        true,
	} {
		if got := known.Nearest(said).Beyond(said); (got != "") != isBeyond {
			t.Errorf("%s %s: %q", said.Server, said.Version, got)
		}
	}
}

// TestProfileExcusesFaults expects a deviation with its reason for a known bug, and for nothing else.
func TestProfileExcusesFaults(t *testing.T) {
	p := &catalogue.Profile{Name: "late",
		Differs: []catalogue.Difference{{IDs: []string{"a/b/1"}, Because: "it loses keys", Source: "link",
			Fault: "Late 1 to 3"}}}
	for _, c := range []struct {
		id         string
		had, wants reports.Verdict
	}{
		{"a/b/1", reports.Fail, reports.Deviation}, {"a/b/1", reports.Pass, reports.Pass},
		{"a/b/1", reports.HarnessError, reports.HarnessError}, {"a/b/2", reports.Fail, reports.Fail},
	} {
		x := reports.Result{Case: c.id, Verdict: c.had}
		p.Excuse(&x)
		if x.Verdict != c.wants || (x.Declared != nil) != (c.had != c.wants) {
			t.Errorf("%s, %s: %s, %+v", c.id, c.had, x.Verdict, x.Declared)
		}
	}
	if absent, _ := p.For("a/b/1"); absent != "" {
		t.Errorf("a fault keeps the scenario from running: %s", absent)
	}
}
