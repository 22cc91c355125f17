// Package knownbug has the bugs of released servers, as features/known-bugs.yaml lists them, and offers those of one
// release to package judge as excuses.
package knownbug

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports/result"
)

// File is the name of the list in a suite.
const File = "known-bugs.yaml"

// List is the content of File.
type List struct {
	// Checked has the versions of each server on which the list was verified, in ascending order.
	Checked map[string][]string `yaml:"checked"`
	Bugs    []*Bug              `yaml:"bugs"`
}

// Bug is a bug of some releases.
type Bug struct {
	Name     string     `yaml:"bug"`
	Title    string     `yaml:"title"`
	Because  string     `yaml:"because"` // its cause, and when it shows
	Source   string     `yaml:"source"`
	Releases []Releases `yaml:"releases"`
	// Scenarios are its symptoms in the suite, and Storm those in a storm.
	Scenarios []Sighting      `yaml:"scenarios"`
	Storm     []judge.Symptom `yaml:"storm"`
}

// Sighting is a symptom of a bug in some scenarios.
type Sighting struct {
	IDs           []string `yaml:"ids"` // as for --id
	judge.Symptom `yaml:",inline"`
	// Sometimes means that the symptom depends on a race, so that a pass says nothing.
	Sometimes bool `yaml:"sometimes"`
}

// IsIn reports whether the symptom is one of a scenario.
func (s *Sighting) IsIn(id string) bool {
	return slices.ContainsFunc(s.IDs, func(prefix string) bool { return strings.HasPrefix(id+"/", prefix+"/") })
}

// IDs returns the scenarios in which the bug shows.
func (b *Bug) IDs() (ids []string) {
	for _, s := range b.Scenarios {
		for _, id := range s.IDs {
			if !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// Read reads the list of a suite. A suite without the file has no known bugs.
func Read(files fs.FS) (*List, error) {
	list := &List{}
	text, err := fs.ReadFile(files, File)
	if errors.Is(err, fs.ErrNotExist) {
		return list, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the features: %w", err)
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(list); err != nil && err != io.EOF {
		return nil, fmt.Errorf("%s: %w", File, err)
	}
	for i, b := range list.Bugs {
		if err := b.validate(); err != nil {
			return nil, fmt.Errorf("%s: bug %d: %w", File, i+1, err)
		}
	}
	return list, nil
}

// validate refuses an entry that would excuse more than one symptom.
func (b *Bug) validate() error {
	if b == nil || b.Name == "" || len(b.Releases) == 0 || len(b.IDs()) == 0 {
		return errors.New("it needs a name, releases and scenarios")
	}
	symptoms := slices.Clone(b.Storm)
	for _, s := range b.Scenarios {
		symptoms = append(symptoms, s.Symptom)
	}
	for _, s := range symptoms {
		hasValue := len(s.Got)+len(s.When) > 0 || s.Class == result.ClassHang
		if s.Class == "" || s.Step+s.Rule == "" || !hasValue {
			return fmt.Errorf("each symptom of %s needs a class, a step or a rule, and got or when", b.Name)
		}
	}
	return nil
}

// Unreleased is the version that a build of a development branch reports.
const Unreleased = "255.255.255"

// Of returns the bugs of a server. A development build counts as the last release that was checked. Servers and
// versions of a mixed cluster are joined by "+".
func (l *List) Of(server, version string) (set Set) {
	servers, versions := strings.Split(server, "+"), strings.Split(version, "+")
	if l == nil || version == "" {
		return nil
	}
	// A build of the reference may have a "+" in its version, as in v1.2.0+dirty.
	versions = slices.DeleteFunc(versions, func(v string) bool { return v == "dirty" })
	for i, server := range servers[:min(len(servers), len(versions))] {
		set = append(set, l.ofRelease(server, versions[i])...)
	}
	return set
}

func (l *List) ofRelease(server, version string) (set Set) {
	checked := l.Checked[server]
	isAssumed := !slices.ContainsFunc(checked,
		func(c string) bool { return Line(c) == Line(version) && CompareVersions(c, version) >= 0 })
	if version == Unreleased && len(checked) > 0 {
		version = checked[len(checked)-1]
	}
	for _, b := range l.Bugs {
		i := slices.IndexFunc(b.Releases, func(r Releases) bool { return r.Server == server && r.Has(version) })
		if i >= 0 {
			set = append(set, Known{Bug: b, InRelease: result.KnownBug{Name: b.Name, Assumed: isAssumed,
				Release: ProductName(server) + " " + Line(version), FixedIn: b.Releases[i].nextFix(version)}})
		}
	}
	return set
}
