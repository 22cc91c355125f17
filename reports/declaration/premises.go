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

// premiseOf returns the entry for the absent premise that kept a case from starting. The case need not have its tag.
func (f *File) premiseOf(x *reports.Result) *Feature {
	for i := range f.Unsupported {
		if u := &f.Unsupported[i]; u.isPremise() && lacksAbility(*x) && x.Lacking.Name == u.Name {
			return u
		}
	}
	return nil
}
