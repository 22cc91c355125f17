package catalogue

import (
	"cmp"
	"fmt"
	"io/fs"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
)

// Profile describes how a line of server versions differs from the scenarios (features/profiles.yaml): which scenarios
// do not apply, and which replies have another text. Scenarios themselves are the same for all servers.
type Profile struct {
	Name     string       `yaml:"profile"`
	Server   string       `yaml:"server"`  // the name in INFO server
	Version  string       `yaml:"version"` // the first version that it applies to
	Like     string       `yaml:"like"`    // the compatible Redis version, for @since: tags
	Verified bool         `yaml:"verified"`
	Checked  string       `yaml:"checked"` // the server it was run against
	After    string       `yaml:"after"`   // another profile whose differences apply as well
	Differs  []Difference `yaml:"differs"`

	inherited int            // how many of Differs are from After
	list      *knownbug.List // of all servers
	bugs      knownbug.Set   // of this release
}

// Own returns the differences that are not from After.
func (p *Profile) Own() []Difference { return p.Differs[p.inherited:] }

// Difference is one way in which servers differ from scenarios. Exactly one of Absent, Otherwise, Instead and Fault is
// set.
type Difference struct {
	IDs       []string          `yaml:"ids"`
	Because   string            `yaml:"because"`
	Source    string            `yaml:"source"`    // a link to the server's change or manual
	Absent    bool              `yaml:"absent"`    // the servers lack the feature
	Otherwise bool              `yaml:"otherwise"` // they behave differently by design
	Instead   map[string]string `yaml:"instead"`   // their replies by those in the scenario
	Fault     string            `yaml:"fault"`     // the scenario runs, and a failure that is not severe is expected
	Until     string            `yaml:"until"`     // the first version without this difference, for After
}

type Profiles []*Profile

// ReadProfiles reads profiles.yaml and adds the differences of After to each profile. A suite without this file has no
// profiles.
func ReadProfiles(files fs.FS) (Profiles, error) {
	var all Profiles
	if err := readData(files, "profiles.yaml", &all); err != nil {
		return nil, err
	}
	list, err := knownbug.Read(files)
	if err != nil {
		return nil, err
	}
	for i, p := range all {
		p.list, p.bugs = list, list.Of(p.Server, cmp.Or(knownbug.VersionIn(p.Checked), p.Version))
		if p.After == "" {
			continue
		}
		before, err := all[:i].Named(p.After)
		if err != nil {
			return nil, fmt.Errorf("profiles.yaml: %s comes after %q, which does not stand before it", p.Name, p.After)
		}
		remaining := slices.DeleteFunc(slices.Clone(before.Differs), func(d Difference) bool {
			return d.Until != "" && CompareVersions(p.Version, d.Until) >= 0
		})
		p.Differs, p.inherited = slices.Concat(remaining, p.Differs), len(remaining)
	}
	return all, nil
}

// Named returns the profile with a name, or nil for the empty name.
func (all Profiles) Named(name string) (*Profile, error) {
	var known []string
	for _, p := range all {
		if p.Name == name {
			return p, nil
		}
		known = append(known, p.Name)
	}
	if name == "" {
		return nil, nil
	}
	return nil, &UsageError{fmt.Sprintf("there is no profile %q; profiles are %s", name, strings.Join(known, ", "))}
}

// Nearest returns the profile for a server: the latest one of its product that is not later than the server, or else
// the earliest. An unknown product gets the profile of the Redis version that LevelOf gives. The result is nil without
// profiles or if the server does not describe itself.
func (all Profiles) Nearest(d target.Description) *Profile {
	servers, versions := strings.Split(d.Server, "+"), strings.Split(d.Version, "+")
	p := all.nearest(d)
	if p == nil {
		return nil
	}
	own := *p
	own.bugs = p.list.Of(d.Server, d.Version)
	if len(servers) == 1 || len(servers) != len(versions) {
		return &own
	}
	own.Differs = slices.Clone(p.Differs)
	for i, server := range servers {
		own.admit(all.nearest(target.Description{Server: server, Version: versions[i], Level: d.Level}), server)
	}
	return &own
}

// admit adds the differences of another kind of node to the profile of a mixed cluster. Either kind may answer, so the
// scenarios run, and failures where this kind differs are expected.
func (p *Profile) admit(other *Profile, server string) {
	if other == nil {
		return
	}
	same := other.Name == p.Name // but for the faults, which nearest leaves out
	if !same {
		p.Name += "+" + other.Name
	}
	for _, d := range other.Differs {
		if d.Fault == "" {
			if same {
				continue
			}
			d.Fault = fmt.Sprintf("nodes of %s differ here", server)
		}
		p.Differs = append(p.Differs, Difference{IDs: d.IDs, Because: d.Because, Source: d.Source, Fault: d.Fault})
	}
}

// leastLevel is the oldest Redis like which an unknown product is tested.
const leastLevel = "7.0"

// LevelOf returns the Redis version like which a server is tested, or "". Other products often report an old one to
// please clients, whatever commands they have. So that does not excuse them: probing shows what they lack.
func (all Profiles) LevelOf(d target.Description) string {
	isMix := strings.Contains(d.Server, "+")
	if d.Level == "" || len(all) == 0 || isMix || all.knows(d.Server) || CompareVersions(d.Level, leastLevel) >= 0 {
		return d.Level
	}
	return leastLevel
}

// knows reports whether a product has profiles.
func (all Profiles) knows(server string) bool {
	return slices.ContainsFunc(all, func(p *Profile) bool { return p.Server == server })
}

func (all Profiles) nearest(d target.Description) *Profile {
	server, version := d.Server, d.Version
	isKnown := all.knows(server)
	if !isKnown {
		server, version = "redis", all.LevelOf(d)
	}
	var found *Profile
	for _, p := range all {
		if p.Server == server && version != "" && (found == nil || isNearer(p.Version, found.Version, version)) {
			found = p
		}
	}
	if isKnown || found == nil {
		return found
	}
	// A compatible server shares the design decisions of Redis, but not its bugs.
	like := *found
	like.Differs = slices.DeleteFunc(slices.Clone(found.Differs), func(d Difference) bool { return d.Fault != "" })
	return &like
}

// isNearer reports whether the profile of version a suits a server better than that of b.
func isNearer(a, b, server string) bool {
	if CompareVersions(b, server) > 0 {
		return CompareVersions(a, b) < 0
	}
	return CompareVersions(a, server) <= 0 && CompareVersions(a, b) > 0
}

// For returns why a scenario does not apply, or "", and the replies that differ.
func (p *Profile) For(id string) (reason string, instead map[string]string) {
	instead = map[string]string{}
	for d := range p.about(id) {
		switch {
		case d.Absent:
			reason = fmt.Sprintf("%s (profile %s)", d.Because, p.Name)
		case d.Otherwise:
			reason = fmt.Sprintf("it differs here, because: %s (profile %s)", d.Because, p.Name)
		}
		maps.Copy(instead, d.Instead)
	}
	return reason, instead
}

// about iterates over the differences for a scenario.
func (p *Profile) about(id string) iter.Seq[Difference] {
	return func(yield func(Difference) bool) {
		if p == nil {
			return
		}
		for _, d := range p.Differs {
			if (Selection{IDs: d.IDs}).HasID(id) && !yield(d) {
				return
			}
		}
	}
}

// Excuse turns a failure into a deviation if it has the symptom of a known bug, or if a Fault of the profile covers it.
// The known bugs are those of the release given to Nearest, or else of the one that the profile was checked against.
func (p *Profile) Excuse(x *reports.Result) {
	if p == nil {
		return
	}
	p.bugs.Apply(x)
	for d := range p.about(x.Case) {
		if d.Fault == "" || x.Verdict != reports.Fail {
			continue
		}
		if decision := judge.Decide(x, judge.Excuse{Kind: judge.Difference}); decision.IsExcused() {
			reason := fmt.Sprintf("%s: %s (profile %s)", d.Fault, d.Because, p.Name)
			x.Verdict, x.KnownBug = decision.Verdict, nil
			x.Declared = &reports.Declared{Reason: reason, Link: d.Source, OfRelease: true}
		}
	}
}

// Beyond says that a server is later than the one its profile was checked against, or returns "".
func (p *Profile) Beyond(d target.Description) string {
	if p == nil || p.Server != d.Server || p.Checked == "" {
		return ""
	}
	checked := knownbug.VersionIn(p.Checked)
	if CompareVersions(d.Version, checked) <= 0 || knownbug.Line(d.Version) == knownbug.Line(checked) {
		return ""
	}
	return fmt.Sprintf("%s %s is later than the last version checked: it is tested like %s",
		d.Server, d.Version, p.Checked)
}
