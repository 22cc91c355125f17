package storm

import (
	"reflect"
	"strings"
	"testing"
)

func TestTheSameSeedGivesTheSameRun(t *testing.T) {
	digests := map[uint64]bool{}
	for seed := range uint64(3) {
		one, again := Play(seed, ""), Play(seed, "")
		if one.Rule != "" || one.Acknowledged == 0 {
			t.Errorf("seed %d, with %d writes: %s: %s\n%s", seed, one.Acknowledged, one.Rule, one.Text,
				strings.Join(one.Story, "\n"))
		}
		if !reflect.DeepEqual(one, again) || digests[one.Digest] {
			t.Errorf("seed %d gives the traffic %x, and then %x; others gave %v", seed, one.Digest, again.Digest,
				digests)
		}
		digests[one.Digest] = true
	}
}

// A node with any deliberate error runs the twin of the rules. With one that no history meets, nothing may differ.
func TestTheTwinIsNeutral(t *testing.T) {
	for seed := range uint64(8) {
		if rules, twin := Play(seed, ""), Play(seed, "browsers-answered"); rules.Digest != twin.Digest {
			t.Errorf("seed %d gives other traffic with the twin: an edit changes a rule without its error", seed)
		}
	}
}

func TestFindsAndShrinksDeliberateErrors(t *testing.T) {
	var events []event
	for i, name := range []string{"links-break", "atomic-move", "atomic-move", "atomic-move", "atomic-move",
		"all-restart", "move", "primary-fails"} {
		events = append(events, event{kindNamed(name), uint64(i)})
	}
	for defect, want := range map[string]struct {
		rule   string
		events int
	}{
		"":                       {"", len(events)},
		"import-lost-at-restart": {"an acknowledged write is lost only where the protocol allows it", 2},
		"migrate-keeps-source":   {"a node accepts MIGRATE", 1},
		"never-votes":            {"a replica takes over from a primary that has failed", 1},
	} {
		h := history{cluster: cluster{3, 1, "always", []string{"--defect", defect}}, events: events}
		r := h.play()
		if r.Rule != "" {
			r = h.shrink()
		}
		if r.Rule != want.rule || r.Events != want.events {
			t.Errorf("with the defect %q, %d events break the rule %q: %s\n%s", defect, r.Events, r.Rule, r.Text,
				strings.Join(r.Story, "\n"))
		}
	}
}
