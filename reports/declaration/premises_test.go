package declaration

import (
	"maps"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
)

func TestPremiseIsRuledOutAndNotStale(t *testing.T) {
	f, err := Parse("d.yaml", []byte("target: my-server*\nunsupported:\n"+
		"  - ability: elections\n    reason: by design\n  - ability: kill\n    reason: later\n"))
	if err != nil {
		t.Fatal(err)
	}
	r := run(map[string]reports.Verdict{"a/x/1": fail, "a/x/2": pass})
	if got := f.AbsentPremises(r.Targets[0]); !maps.Equal(got, map[string]string{"elections": "by design"}) {
		t.Errorf("ruled out: %v", got)
	}
	if got := f.AbsentPremises(reports.Target{Name: "other"}); len(got) > 0 {
		t.Errorf("ruled out for another target: %v", got)
	}
	required := &r.Results[0] // as with --require
	required.Steps, required.Reason = nil, "it has no elections"
	r.Targets[0].Lacks["elections"] = required.Reason
	f.Apply(r, suite(), today)
	if required.Verdict != unsupported || required.Declared == nil || len(r.Declaration.Stale) > 0 {
		t.Errorf("%s, declared %v, stale %v", required.Verdict, required.Declared, r.Declaration.Stale)
	}
}
