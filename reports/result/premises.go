package result

import "slices"

// premises are the abilities that are parts of Redis's design. A server can be correct for its clients without them.
var premises = []string{"nodes-conf", "epochs", "redis-bus", "elections", "key-counts", "puppet"}

// IsPremise reports whether an ability is a part of Redis's design, which a declaration can rule out.
func IsPremise(ability string) bool { return slices.Contains(premises, ability) }

// AbsentPremises returns the premises that do not hold for the target. Lacks has the reasons.
func (t Target) AbsentPremises() []string {
	return slices.DeleteFunc(slices.Clone(premises), func(name string) bool { return t.Lacks[name] == "" })
}
