// Package declaration reads, applies and updates the file in which the authors of a server record its known deviations:
// scenarios that it fails, and features that it lacks.
//
//	file.go     the format of the file, with errors that name the line
//	apply.go    applies the file to the results of a run
//	pin.go      describes how a scenario fails, without what differs from run to run
//	pattern.go  says which failures a deviation covers; probes.go does the same for probes
//	update.go   adds new failures to the file, and leaves everything else in it unchanged
package declaration

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/reports"
)

// File is a declaration.
type File struct {
	// Name is the file's name, for reports and errors.
	Name string
	// Target is a pattern (path.Match) for the name, text form or server of the targets that the file applies to; ""
	// means all.
	Target string
	// Deviations are scenarios that fail, and Unsupported are missing features.
	Deviations  []Deviation
	Unsupported []Feature

	// Settings are flags of `clusterspec run` in the file, as it was made with them.
	Settings []Setting

	text []byte     // the file as read
	root *yaml.Node // the top-level mapping; nil for an empty file
	head string     // first lines of a file that does not exist yet
}

// Entry is common to all entries.
type Entry struct {
	// Line is the line number, from 1.
	Line int
	// Reason is a sentence that says why. It is required.
	Reason string
	// Link is an issue or similar.
	Link string
	// Expires is the day (UTC) from which the entry no longer applies; zero: never.
	Expires time.Time
}

// Deviation is one scenario that is known to fail.
type Deviation struct {
	Entry
	// ID is the full id of the scenario. An entry covers only one, so that it cannot hide another failure.
	ID string
	// Says restricts the entry to failures whose message contains this text; "" means any.
	Says string
	// Pin restricts the entry to one way of failing.
	Pin Pin
	// Sometimes says that the scenario may also pass.
	Sometimes bool
}

// Feature is something that the target lacks: an area of the catalogue, an ability (@needs:) or a command (@cmd:).
type Feature struct {
	Entry
	Kind, Name string
}

// tag is the tag of scenarios that need the feature.
func (f *Feature) tag() string {
	return "@" + map[string]string{"area": "area", "ability": "needs", "command": "cmd"}[f.Kind] + ":" + f.Name
}

func (f *Feature) String() string { return f.Kind + " " + f.Name }

// The valid keys.
var (
	topKeys       = []string{"target", "deviations", "unsupported"}
	deviationKeys = append([]string{"id", "reason", "link", "expires", "says", "sometimes"}, pinKeys...)
	featureKinds  = []string{"area", "ability", "command", probeKind}
	featureKeys   = append([]string{"reason", "link", "expires"}, featureKinds...)
)

// Read reads a declaration from a file.
func Read(name string) (*File, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("reading the declaration: %w", err)
	}
	return Parse(name, text)
}

// Parse parses a declaration. The error lists everything that is wrong, with line numbers.
func Parse(name string, text []byte) (*File, error) {
	f := &File{Name: name, text: text}
	plain, err := plainText(text)
	if err != nil {
		return nil, fmt.Errorf("reading the declaration: %s: %w", name, err)
	}
	var document yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(plain))
	if err := decoder.Decode(&document); err == io.EOF {
		return f, nil
	} else if err != nil {
		return nil, fmt.Errorf("reading the declaration: %s: %w", name, withLikelyCause(plain, err))
	}
	if err := decoder.Decode(new(yaml.Node)); err != io.EOF {
		return nil, fmt.Errorf(
			"reading the declaration: %s: it must be one YAML document, but there is more after a --- line", name)
	}
	r := reader{file: name}
	f.root = document.Content[0]
	if f.root.Kind == yaml.ScalarNode && f.root.Tag == "!!null" {
		f.root = nil
		return f, nil
	}
	r.read(f)
	return f, r.err()
}

// reader collects errors.
type reader struct {
	file   string
	errors []lineError
}

type lineError struct {
	line int
	text string
}

func (r *reader) errorAt(line int, format string, args ...any) {
	r.errors = append(r.errors, lineError{line, fmt.Sprintf(format, args...)})
}

func (r *reader) errorIn(at *yaml.Node, format string, args ...any) {
	r.errorAt(at.Line, format, args...)
}

// err lists the errors in the order of their lines.
func (r *reader) err() error {
	slices.SortFunc(r.errors,
		func(a, b lineError) int { return cmp.Or(a.line-b.line, strings.Compare(a.text, b.text)) })
	var errs []error
	for _, e := range r.errors {
		errs = append(errs, fmt.Errorf("reading the declaration: %s:%d: %s", r.file, e.line, e.text))
	}
	return errors.Join(errs...)
}

func (r *reader) read(f *File) {
	for key, value := range r.fields(f.root, "a declaration", slices.Concat(topKeys, settingKeys)) {
		switch key {
		case "target":
			if value.Kind != yaml.ScalarNode { // a pattern is a single text
				f.Settings = append(f.Settings, r.setting("targets", value))
				continue
			}
			f.Target = r.text(value, key)
			if _, err := path.Match(f.Target, ""); err != nil {
				r.errorIn(value, "target: %q is not a valid pattern: %v", f.Target, err)
			}
		case "deviations":
			for _, item := range r.items(value, key) {
				f.Deviations = append(f.Deviations, r.deviation(item))
			}
		case "unsupported":
			for _, item := range r.items(value, key) {
				f.Unsupported = append(f.Unsupported, r.feature(item))
			}
		default:
			if slices.Contains(settingKeys, key) {
				f.Settings = append(f.Settings, r.setting(key, value))
			}
		}
	}
	slices.SortFunc(f.Settings, func(a, b Setting) int { return a.Line - b.Line })
	seen := map[string]int{}
	once := func(what string, e Entry) {
		if before := seen[what]; before > 0 && strings.TrimSpace(what) != "" {
			r.errorAt(e.Line, "%s is already on line %d", what, before)
		}
		seen[what] = e.Line
	}
	for _, d := range f.Deviations {
		once(d.ID, d.Entry)
	}
	for _, u := range f.Unsupported {
		once(u.String(), u.Entry)
	}
}

// fields returns the keys and values of a mapping. Unknown keys are errors, because a misspelt key would otherwise have
// no effect.
func (r *reader) fields(n *yaml.Node, what string, known []string) map[string]*yaml.Node {
	if n.Kind != yaml.MappingNode {
		r.errorIn(n, "%s must be written as keys with values: %s", what, strings.Join(known, ", "))
		return nil
	}
	all := map[string]*yaml.Node{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		switch {
		case !slices.Contains(known, key.Value):
			r.errorIn(key, "%q is not a key of %s; %s", key.Value, what, suggestKeys(key.Value, known))
		case all[key.Value] != nil:
			r.errorIn(key, "%q occurs twice", key.Value)
		}
		all[key.Value] = n.Content[i+1]
	}
	return all
}

func (r *reader) items(n *yaml.Node, key string) []*yaml.Node {
	if n.Kind == yaml.ScalarNode && n.Tag == "!!null" {
		return nil
	}
	if n.Kind != yaml.SequenceNode {
		r.errorIn(n, "%s must be a list: each entry begins with a dash", key)
		return nil
	}
	return n.Content
}

func (r *reader) text(n *yaml.Node, key string) string {
	if n.Kind != yaml.ScalarNode {
		r.errorIn(n, "%s must be a string", key)
		return ""
	}
	return strings.TrimSpace(n.Value)
}

func (r *reader) deviation(n *yaml.Node) Deviation {
	var d Deviation
	fields := r.fields(n, "a deviation", deviationKeys)
	d.Entry = r.entry(n, fields)
	for key, into := range map[string]*string{"id": &d.ID, "says": &d.Says} {
		if value := fields[key]; value != nil {
			*into = r.text(value, key)
		}
	}
	for i, into := range d.Pin.fields() {
		if value := fields[pinKeys[i]]; value != nil {
			*into = r.text(value, pinKeys[i])
		}
	}
	for _, class := range classesIn(d.Pin.class) {
		if !slices.Contains(classes, class) {
			r.errorIn(fields["class"], "%q is not a class; there are %s", class, strings.Join(classes, ", "))
		}
	}
	if value := fields["sometimes"]; value != nil && value.Decode(&d.Sometimes) != nil {
		r.errorIn(value, "sometimes must be true or false")
	}
	if d.Sometimes && d.Says == "" && d.Pin == (Pin{}) {
		r.errorIn(n, "the deviation would accept any result: with sometimes, it needs says or one of %s",
			strings.Join(pinKeys, ", "))
	}
	if d.ID == "" && fields != nil {
		r.errorIn(n, "the deviation has no id: give the full id of one scenario, as `clusterspec list` shows it")
	}
	return d
}

func (r *reader) feature(n *yaml.Node) Feature {
	var f Feature
	fields := r.fields(n, "an unsupported feature", featureKeys)
	f.Entry = r.entry(n, fields)
	for _, kind := range featureKinds {
		if value := fields[kind]; value != nil {
			if f.Kind != "" {
				r.errorIn(value, "one entry is about one feature; write %s as an entry of its own", kind)
			}
			f.Kind, f.Name = kind, r.text(value, kind)
		}
	}
	if f.Name == "" && fields != nil {
		r.errorIn(n, "the entry names no feature: it needs one of %s", strings.Join(featureKinds, ", "))
	}
	return f
}

func (r *reader) entry(n *yaml.Node, fields map[string]*yaml.Node) Entry {
	e := Entry{Line: n.Line}
	for key, into := range map[string]*string{"reason": &e.Reason, "link": &e.Link} {
		if value := fields[key]; value != nil {
			*into = r.text(value, key)
		}
	}
	if value := fields["expires"]; value != nil {
		var err error
		if e.Expires, err = time.Parse(time.DateOnly, r.text(value, "expires")); err != nil {
			r.errorIn(value, "expires: %q is not a date; write it as 2027-03-31", value.Value)
		}
	}
	if e.Reason == "" && fields != nil {
		r.errorIn(n, "the entry has no reason: add a line with reason: TEXT")
	}
	return e
}

// declared is the entry in the form of a result.
func (e *Entry) declared() *reports.Declared {
	d := &reports.Declared{Reason: e.Reason, Link: e.Link}
	if !e.Expires.IsZero() {
		d.Expires = e.Expires.Format(time.DateOnly)
	}
	return d
}

// expired returns the message for an expired entry, or "".
func (e *Entry) expired(today time.Time) string {
	if e.Expires.IsZero() || today.UTC().Before(e.Expires) {
		return ""
	}
	return fmt.Sprintf("it expired on %s; renew or remove it", e.Expires.Format(time.DateOnly))
}

// Concerns reports whether the declaration applies to a target.
func (f *File) Concerns(t reports.Target) bool {
	matches := func(text string) bool {
		same, _ := path.Match(f.Target, text)
		return same || text == f.Target
	}
	if t.Client != nil && (matches(t.Client.Spec) || matches(t.Client.Library)) {
		return true
	}
	return f.Target == "" || matches(t.Name) || matches(t.Spec) || matches(cmp.Or(t.Server, t.Name))
}
