package steps

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// TestEveryAbilityIsChecked compares the abilities that tags can name with those that the suite can check.
func TestEveryAbilityIsChecked(t *testing.T) {
	if known := slices.Sorted(maps.Keys(abilities())); !slices.Equal(known, catalogue.Abilities) {
		t.Errorf("checked: %v\ntags name: %v", known, catalogue.Abilities)
	}
}

// DEBUG is no part of the protocol: scenarios that send it do not fail on a server that forbids or lacks it.
func TestDebugIsAnAbility(t *testing.T) {
	needs.Program(t, "redis-server")
	for options, reason := range map[string]string{
		"--enable-debug-command no": "without enable-debug-command yes",
		"--rename-command DEBUG ''": "has no DEBUG",
	} {
		line := "redis-server {options} " + options
		server, err := process.New("exec:"+line, line)
		if err != nil {
			t.Fatal(err)
		}
		report, err := Run(t.Context(), Options{Targets: []target.Target{server}, Features: features.FS,
			IDs: []string{"migration/migrate/21"}})
		if err != nil {
			t.Fatal(err)
		}
		if r := report.Results[0]; r.Verdict != reports.Unsupported || !strings.Contains(r.Reason, reason) {
			t.Errorf("%s: %s: %s", options, r.Verdict, r.Reason)
		}
	}
}
