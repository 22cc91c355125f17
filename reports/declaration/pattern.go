package declaration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
)

// pattern is a deviation as a judge.Pattern.
type pattern struct{ *Deviation }

// Mismatch implements judge.Pattern.
func (p pattern) Mismatch(x *reports.Result) string {
	if !strings.Contains(x.Reason, p.Says) {
		return fmt.Sprintf("its message does not contain %q", p.Says)
	}
	return p.Pin.difference(pinOf(x))
}

// Names implements judge.Pattern. An entry without a class names the failure whose values it quotes. One that says no
// more than that its scenario always fails also covers wrong data, which may be what the scenario is about.
func (p pattern) Names(f *reports.Failure, isFirst bool) bool {
	if p.Pin.class != "" {
		return slices.Contains(classesIn(p.Pin.class), string(f.Class))
	}
	isQuoted := p.Pin.Expected != "" || p.Pin.Got != "" || p.Says != ""
	return isFirst && (isQuoted || (f.Class == reports.ClassWrongData && !p.Sometimes))
}

// classesIn splits the value of the key class.
func classesIn(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

// joinClasses returns the value of the key class that has the classes of some others.
func joinClasses(lists ...string) string {
	classes := classesIn(strings.Join(lists, ","))
	slices.Sort(classes)
	return strings.Join(slices.Compact(classes), ", ")
}

// classes are the valid items of that value.
var classes = []string{string(reports.ClassCrash), string(reports.ClassHang), string(reports.ClassWrongData),
	string(reports.ClassWrongReply), string(reports.ClassTiming)}
