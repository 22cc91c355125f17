// Package published is the digest of reports/published and features/profiles.yaml that is built into the program.
//
// To update it: go test ./docs/protocol -run Published -update
package published

import (
	_ "embed"
	"encoding/json"
	"sync"
)

// Digest is the content of published.json.
type Digest struct {
	// Dates are the days of the runs, YYYY-MM-DD.
	Dates []string `json:"dates"`
	// Servers are releases, such as "Redis 7.0.15". They include those that have a profile but no published run.
	Servers []string `json:"servers"`
	// Results has a string for each scenario that was in a run, with a letter for each of Servers.
	Results     map[string]string `json:"results"`
	Differences []Difference      `json:"differences"`
	Defects     []Defect          `json:"defects"`
}

// The letters of Digest.Results.
const (
	NotRun      = '-'
	Unsupported = 'U'
	Pass        = 'P'
	Fail        = 'F'
)

// Difference is a bug or another behaviour that the profiles of some servers list.
type Difference struct {
	IDs     []string `json:"ids"` // of scenarios, as for --id
	Bug     bool     `json:"bug,omitempty"`
	Text    string   `json:"text"`
	Servers []int    `json:"servers"` // indexes into Digest.Servers
}

// Defect is a deliberate error with the scenarios that caught it.
type Defect struct {
	Name     string   `json:"name"`
	Does     string   `json:"does"`
	CaughtBy []string `json:"caughtBy"`
}

//go:embed published.json
var file []byte

// Read returns the digest. Callers must not change it.
var Read = sync.OnceValue(func() *Digest {
	var d Digest
	if err := json.Unmarshal(file, &d); err != nil {
		panic(err) // a test reads it too
	}
	return &d
})
