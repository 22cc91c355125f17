package declaration

import (
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/result"
)

// AbsentPremises returns the premises that the declaration rules out for a target, with the reason. The run treats them
// as absent, whatever it has found. A nil File rules out none.
func (f *File) AbsentPremises(t reports.Target) map[string]string {
	if f == nil || !f.Concerns(t) {
		return nil
	}
	absent := map[string]string{}
	for _, u := range f.Unsupported {
		if u.isPremise() {
			absent[u.Name] = u.Reason
		}
	}
	return absent
}

func (f *Feature) isPremise() bool { return f.Kind == "ability" && result.IsPremise(f.Name) }

// premiseOf returns the entry for the absent premise that kept a case from starting.
func (f *File) premiseOf(x *reports.Result, t reports.Target) *Feature {
	for i := range f.Unsupported {
		if u := &f.Unsupported[i]; u.isPremise() && isKeptBy(u.Name, x, t) {
			return u
		}
	}
	return nil
}

// isKeptBy reports whether an absent premise kept a case from starting. Only the reason shows it: the case need not
// have the premise's tag, and with --require it has failed.
func isKeptBy(premise string, x *reports.Result, t reports.Target) bool {
	return len(x.Steps) == 0 && t.Lacks[premise] != "" && x.Reason == t.Lacks[premise]
}
