package result

import (
	"slices"
	"testing"
)

// Trials without a recovery are the slowest, not missing.
func TestZoneKeepsTrialsThatDidNotRecover(t *testing.T) {
	stuck := ZoneTrial{Millis: 30_000, Replaced: 1, Elections: 9}
	z := Zone{Shards: 6, Lost: 2, LimitMillis: 30_000, Parties: []ZoneParty{
		{Name: "a", Trials: []ZoneTrial{stuck, {Recovered: true, Millis: 2500, Elections: 2}, stuck}},
		{Name: "b", Troubles: []string{"it did not start"}},
	}}
	want := [][]string{
		{"a", "1 of 3", "over 30.0 s (2.50 s to over 30.0 s)", "9 (2 to 9)", "-", "-"},
		{"b", "0 of 0", "-", "-", "-", "-"},
	}
	if got := z.Rows(); !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("%q", got)
	}
	if notes := z.Notes(); len(notes) != 3 ||
		notes[0] != "a had not recovered after 30s: 1 of 2 primaries were replaced." {
		t.Errorf("%q", notes)
	}
}
