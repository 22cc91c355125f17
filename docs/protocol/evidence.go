package protocol

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/docs/protocol/internal/published"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Evidence is what the suite and its published results say about a requirement.
type Evidence struct {
	Scenarios []Scenario
	// Defects are the deliberate errors that the scenarios caught. A run stops at the first scenarios that catch an
	// error, so there may be more.
	Defects []Defect
	// Dates are the days of the published runs.
	Dates []string
	// Releases has every server once, ordered by status.
	Releases    []Releases
	Differences []Difference
}

// Defect is a deliberate error of the reference or its controller.
type Defect struct{ Name, Does string }

// Releases are servers with the same results for a requirement.
type Releases struct {
	Status  Status
	Servers Servers
	// Results counts the scenarios: "4 passed, 1 not run (bus/claims/33)".
	Results string
}

// Difference is a bug or another behaviour of servers in the scenarios of a requirement (features/profiles.yaml).
type Difference struct {
	Servers Servers
	Text    string
}

// Status says whether a server keeps a requirement.
type Status int

// The statuses, in the order in which they are shown.
const (
	Kept        Status = iota // all scenarios passed
	KeptInPart                // some passed, and the others are unsupported or were not run
	Differs                   // none failed, but the profile expects another behaviour
	KnownBug                  // none failed, but the profile lists a bug
	Broken                    // a scenario failed
	Unsupported               // none ran, and the server lacks what some need
	NotRun                    // there is no result
)

func (s Status) String() string {
	return [...]string{"kept", "kept as far as tested", "differs", "known bug", "broken", "unsupported", "not run"}[s]
}

// Servers are names of releases, such as "Redis 7.0.15", ordered by product and version.
type Servers []string

// String names each product once: "Redis 7.0.15, 7.2.6; Valkey 8.0.9".
func (all Servers) String() string {
	var b strings.Builder
	last := ""
	for _, server := range all {
		product, version, _ := strings.Cut(server, " ")
		if product == last {
			b.WriteString(", " + version)
		} else {
			b.WriteString("; " + server)
		}
		last = product
	}
	return strings.TrimPrefix(b.String(), "; ")
}

// Evidence returns the scenarios of the requirement, the deliberate errors that they catch, and their results on
// released servers. It needs no files.
func (r Requirement) Evidence() Evidence { return evidenceOf(r.Scenarios(), published.Read()) }

func evidenceOf(scenarios []Scenario, digest *published.Digest) Evidence {
	e := Evidence{Scenarios: scenarios, Dates: digest.Dates}
	selectsOne := func(id string) bool {
		return slices.ContainsFunc(scenarios, func(s Scenario) bool { return selects(id, s.ID) })
	}
	for _, d := range digest.Defects {
		if slices.ContainsFunc(d.CaughtBy, selectsOne) {
			e.Defects = append(e.Defects, Defect{d.Name, d.Does})
		}
	}
	if len(scenarios) > 0 && selects("library", scenarios[0].ID) { // no server keeps or breaks it
		return e
	}
	byProfile := make([]Status, len(digest.Servers)) // Kept if the profile lists nothing
	for _, d := range digest.Differences {
		if !slices.ContainsFunc(d.IDs, selectsOne) {
			continue
		}
		status, shown := Differs, Difference{Text: d.Text}
		if d.Bug {
			status = KnownBug
		}
		for _, server := range d.Servers {
			byProfile[server] = max(byProfile[server], status)
			shown.Servers = append(shown.Servers, digest.Servers[server])
		}
		e.Differences = append(e.Differences, shown)
	}
	for i, server := range digest.Servers {
		t := tallyOf(scenarios, digest, i)
		e.addRelease(server, t.status(byProfile[i]), t.String())
	}
	slices.SortStableFunc(e.Releases, func(a, b Releases) int { return int(a.Status - b.Status) })
	return e
}

func (e *Evidence) addRelease(server string, status Status, results string) {
	at := slices.IndexFunc(e.Releases, func(r Releases) bool { return r.Status == status && r.Results == results })
	if at < 0 {
		at = len(e.Releases)
		e.Releases = append(e.Releases, Releases{Status: status, Results: results})
	}
	e.Releases[at].Servers = append(e.Releases[at].Servers, server)
}

// tally has the ids of scenarios by their published result on one server.
type tally map[byte][]string

func tallyOf(scenarios []Scenario, digest *published.Digest, server int) tally {
	t := tally{}
	for _, s := range scenarios {
		result := byte(published.NotRun)
		if letters, ran := digest.Results[s.ID]; ran {
			result = letters[server]
		}
		t[result] = append(t[result], s.ID)
	}
	return t
}

// status lets the profile overrule passes: a bug may not show in every run, and a profile may expect other replies.
func (t tally) status(byProfile Status) Status {
	switch {
	case t[published.Fail] != nil:
		return Broken
	case t[published.Pass] == nil && t[published.Unsupported] == nil:
		return NotRun
	case byProfile != Kept:
		return byProfile
	case t[published.Pass] == nil:
		return Unsupported
	case len(t) > 1:
		return KeptInPart
	}
	return Kept
}

// maxNamed is how many scenarios with the same result are named.
const maxNamed = 3

// String counts the results. Unless all are the same, it names the scenarios that did not pass.
func (t tally) String() string {
	words := map[byte]string{published.Pass: "passed", published.Fail: "failed",
		published.Unsupported: "unsupported", published.NotRun: "not run"}
	var parts []string
	for _, result := range []byte{published.Pass, published.Fail, published.Unsupported, published.NotRun} {
		ids := t[result]
		if ids == nil {
			continue
		}
		part := fmt.Sprintf("%d %s", len(ids), words[result])
		if result != published.Pass && len(t) > 1 {
			if len(ids) > maxNamed {
				ids = append(ids[:maxNamed:maxNamed], fmt.Sprintf("%d more", len(ids)-maxNamed))
			}
			part += " (" + text.List(ids) + ")"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}
