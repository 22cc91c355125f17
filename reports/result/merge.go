package result

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// Merge combines runs into one: runs on other targets or machines, or of other scenarios. They must be from the same
// version of the suite, with the same declaration and baseline, and must not overlap: two results for the same case and
// target are an error.
func Merge(parts ...*Report) (*Report, error) {
	if len(parts) == 0 {
		return nil, errors.New("there is nothing to merge")
	}
	whole := *parts[0]
	whole.Targets, whole.Cases, whole.Ladder, whole.Results = nil, nil, nil, nil
	if whole.Declaration != nil {
		own := *whole.Declaration
		whole.Declaration, own.Targets = &own, nil
	}
	targets := map[string]Target{}
	for _, p := range parts {
		switch {
		case p.Suite != whole.Suite:
			return nil, fmt.Errorf("one run is of suite %s, another of suite %s", whole.Suite, p.Suite)
		case !sameDeclaration(p.Declaration, whole.Declaration) || !reflect.DeepEqual(p.Baseline, whole.Baseline):
			return nil, errors.New("the runs had different declarations or baselines")
		}
		if p.Declaration != nil {
			whole.Declaration.Targets = append(whole.Declaration.Targets, p.Declaration.Targets...)
		}
		if !maps.Equal(p.Flags, whole.Flags) {
			whole.Flags = nil
		}
		if p.Host != whole.Host {
			whole.Host = Host{} // there is no common one
		}
		if p.Started.Before(whole.Started) {
			whole.Started = p.Started
		}
		if p.Finished.After(whole.Finished) {
			whole.Finished = p.Finished
		}
		for _, t := range p.Targets {
			known, there := targets[t.Name]
			switch {
			case !there:
				targets[t.Name] = t
				whole.Targets = append(whole.Targets, t)
			case known.Spec != t.Spec || known.Digest != t.Digest || known.Profile != t.Profile ||
				known.Joined != t.Joined:
				return nil, fmt.Errorf("two runs have different targets with the name %q", t.Name)
			}
		}
		next := len(whole.Cases) // a new case follows its predecessor in its own run
		for _, c := range p.Cases {
			at := slices.IndexFunc(whole.Cases, func(known Case) bool { return known.ID == c.ID })
			if at < 0 {
				at = next
				whole.Cases = slices.Insert(whole.Cases, at, c)
			} else if !slices.Equal(whole.Cases[at].Steps, c.Steps) {
				return nil, fmt.Errorf("case %q has other steps in another run", c.ID)
			}
			next = at + 1
		}
		for _, r := range p.Ladder {
			if !slices.Contains(whole.Ladder, r) {
				whole.Ladder = append(whole.Ladder, r)
			}
		}
		whole.Results = append(whole.Results, p.Results...)
	}
	slices.SortFunc(whole.Ladder, func(a, b Rung) int { return cmp.Compare(a.Number, b.Number) })
	return &whole, whole.Validate()
}

// sameDeclaration reports whether two runs had the same declaration, apart from the targets.
func sameDeclaration(a, b *Declaration) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.File == b.File && reflect.DeepEqual(a.Stale, b.Stale)
}
