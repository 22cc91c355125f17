package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// event is a line of `go test -json`.
type event struct {
	Action, Package, Test, Output string
	Key, Value                    string // of an attribute
}

// test is a test or subtest that has not ended. Without a name, it is the package itself.
type test struct {
	pkg, name string
	output    []string
	missing   string
	isLong    bool
}

// summary prints a line for each package and the output of the tests that fail, as `go test` does, and counts.
type summary struct {
	out     io.Writer
	running []*test

	passed, skipped, long int
	failed                []string
	missing               map[string]int // skipped tests, by what they need
	otherSkips            []string
}

func newSummary(out io.Writer) *summary { return &summary{out: out, missing: map[string]int{}} }

func (s *summary) read(events io.Reader) error {
	for lines := json.NewDecoder(events); ; {
		var e event
		if err := lines.Decode(&e); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		s.take(e)
	}
}

func (s *summary) take(e event) {
	if e.Package == "" { // the compiler's
		fmt.Fprint(s.out, e.Output)
		return
	}
	t := s.find(e.Package, e.Test)
	switch e.Action {
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			t.output = append(t.output, e.Output)
		}
	case "attr":
		if e.Key == needs.Missing {
			t.missing = e.Value
		}
		t.isLong = t.isLong || e.Key == needs.Long
	case "pass", "fail", "skip":
		s.running = slices.DeleteFunc(s.running, func(other *test) bool { return other == t })
		if t.name == "" {
			s.endPackage(t, e.Action)
		} else {
			s.endTest(t, e.Action)
		}
	}
}

func (s *summary) find(pkg, name string) *test {
	if i := slices.IndexFunc(s.running, func(t *test) bool { return t.pkg == pkg && t.name == name }); i >= 0 {
		return s.running[i]
	}
	s.running = append(s.running, &test{pkg: pkg, name: name})
	return s.running[len(s.running)-1]
}

func (s *summary) endTest(t *test, result string) {
	switch {
	case result == "pass":
		s.passed++
	case result == "fail":
		s.failed = append(s.failed, t.pkg+" "+t.name)
		fmt.Fprint(s.out, strings.Join(t.output, ""))
	case t.missing != "":
		s.skipped++
		s.missing[t.missing]++
	case t.isLong:
		s.skipped++
		s.long++
	default:
		s.skipped++
		reason := slices.DeleteFunc(t.output, func(line string) bool { return strings.Contains(line, "--- SKIP") })
		s.otherSkips = append(s.otherSkips, t.name+": "+strings.TrimSpace(last(reason)))
	}
}

func (s *summary) endPackage(p *test, result string) {
	switch result {
	case "pass":
		line, _, _ := strings.Cut(last(p.output), "\tcoverage:") // which is of all packages together
		fmt.Fprintln(s.out, strings.TrimSpace(line))
	case "fail":
		for _, t := range slices.Clone(s.running) {
			if t.pkg == p.pkg { // cut off by a panic or the timeout
				s.take(event{Action: "fail", Package: t.pkg, Test: t.name})
			}
		}
		if !slices.ContainsFunc(s.failed, func(name string) bool { return strings.HasPrefix(name, p.pkg+" ") }) {
			s.failed = append(s.failed, p.pkg)
		}
		fmt.Fprint(s.out, strings.Join(p.output, ""))
	}
}

func last(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return lines[len(lines)-1]
}

func (s *summary) print() {
	var missing []string
	for _, thing := range slices.Sorted(maps.Keys(s.missing)) {
		missing = append(missing, fmt.Sprintf("%s (%d skipped)", thing, s.missing[thing]))
	}
	if s.long > 0 {
		fmt.Fprintf(s.out, "\nSkipped, since they take long: %d tests, which `make test-all` runs\n", s.long)
	}
	s.list("Skipped, since they do not apply here:", s.otherSkips)
	s.list("Skipped, since this machine lacks:", missing)
	s.list("Failed:", s.failed)
	fmt.Fprintf(s.out, "\n%d passed, %d failed, %d skipped\n", s.passed, len(s.failed), s.skipped)
}

func (s *summary) list(title string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintf(s.out, "\n%s\n  %s\n", title, strings.Join(lines, "\n  "))
	}
}
