package declaration

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
)

// Pin says how a scenario fails, without what differs from run to run. An empty field matches anything.
type Pin struct {
	// Step is the step that fails, and Request the command whose reply is wrong, if the step sends several.
	Step, Request string
	// Expected is what the step wanted. Got is what it found, or the message of a failure that has no such parts.
	Expected, Got string

	// class lists the classes that its failures may have, and crash is the cause of a crash.
	class, crash string
}

// pinKeys are the keys of a Pin in the file, in the order of its fields.
var pinKeys = []string{"step", "request", "expected", "got", "class", "crash"}

func (p *Pin) fields() []*string {
	return []*string{&p.Step, &p.Request, &p.Expected, &p.Got, &p.class, &p.crash}
}

// difference says how a failure differs from the pinned one, or returns "".
func (p Pin) difference(now Pin) string {
	if joinClasses(p.class, now.class) == joinClasses(p.class) {
		now.class = oneLine(p.class)
	}
	if p.Got != "" && strings.HasPrefix(now.Expected, oneLine(p.Expected)+" or ") {
		now.Expected = oneLine(p.Expected) // the scenario accepts further replies now, but not the pinned one
	}
	for i, pinned := range p.fields() {
		if is := *now.fields()[i]; *pinned != "" && oneLine(*pinned) != is {
			return fmt.Sprintf("%s is now %s, and not %s", pinKeys[i], singleQuoted(is), singleQuoted(*pinned))
		}
	}
	return ""
}

// common returns what two pins agree on, with the classes of both.
func (p Pin) common(other Pin) Pin {
	p.class = joinClasses(p.class, other.class)
	other.class = p.class
	for i, field := range p.fields() {
		if *field != *other.fields()[i] {
			*field = ""
		}
	}
	return p
}

// lines returns the pin as keys of an entry.
func (p Pin) lines() (all []string) {
	for i, field := range p.fields() {
		if *field != "" {
			all = append(all, pinKeys[i]+": "+singleQuoted(*field))
		}
	}
	return all
}

func singleQuoted(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// notFormed is the pin of a scenario whose cluster did not form. Its message is whatever was seen last.
const notFormed = "the cluster did not form"

// commandName matches the name of the command in a request.
var commandName = regexp.MustCompile(`\b[A-Z][A-Z_-]+( [A-Z][A-Z_-]+\b)?`)

// pinOf describes a failure.
func pinOf(x *reports.Result) Pin {
	f := cmp.Or(x.Failure, &reports.Failure{Message: x.Reason})
	p := Pin{Step: oneLine(firstLine(f.Step))}
	for _, each := range f.All() {
		p.class = joinClasses(p.class, string(each.Class))
		if each.Class == reports.ClassCrash {
			p.crash = cmp.Or(p.crash, steady(each.Value))
		}
	}
	switch message := firstLine(f.Message); {
	case f.RuleID == judge.RuleForms:
		p.Got = notFormed
	case len(f.Expected) == 0:
		p.Got = steady(message)
	default:
		expected := strings.Join(f.Expected, " or ")
		p.Request = commandName.FindString(f.Request)
		p.Expected, p.Got = steady(expected), steady(markOtherRedirect(f.Got, expected))
	}
	return p
}

// pinsOf describes the failures of a scenario on the file's targets.
func (f *File) pinsOf(id string, r *reports.Report) (pins []Pin) {
	for _, x := range r.Results {
		isOwn := x.Verdict == reports.Deviation && x.Declared != nil && !x.Declared.OfRelease
		if x.Case == id && (x.Verdict == reports.Fail || isOwn || failsSometimes(&x)) && f.Concerns(targetOf(r, x)) {
			for _, run := range failedRuns(&x) {
				pins = append(pins, pinOf(&run))
			}
		}
	}
	return pins
}

// commonPin returns what pins have in common. If that is nothing, a scenario that may pass would be free to do
// anything, so it gets the first.
func commonPin(pins []Pin, mayPass bool) Pin {
	if len(pins) == 0 {
		return Pin{}
	}
	common := pins[0]
	for _, p := range pins[1:] {
		common = common.common(p)
	}
	if mayPass && common == (Pin{class: common.class}) {
		return pins[0]
	}
	return common
}

// redirect matches the slot and the address of a redirection.
var redirect = regexp.MustCompile(`\b(MOVED|ASK) (\d+) (\S*:\d+)`)

// markOtherRedirect marks the slot and the address of a redirection if they are not the expected ones, since both would
// be masked.
func markOtherRedirect(got, expected string) string {
	is, want := redirect.FindStringSubmatch(got), redirect.FindStringSubmatch(expected)
	if is == nil || want == nil {
		return got
	}
	slot, address := is[2], is[3]
	if slot != want[2] {
		slot = "<other slot>"
	}
	if address != want[3] {
		address = "<other address>"
	}
	return strings.Replace(got, is[0], is[1]+" "+slot+" "+address, 1)
}

// masks replace what differs between two runs that fail in the same way. They apply in this order.
var masks = []struct {
	varying *regexp.Regexp
	by      string
}{
	{regexp.MustCompile(`(\b(read|write|dial) tcp\S* \S+ )?(\b(read|write|connect): )?` +
		`(connection (reset by peer|refused)|broken pipe|\b(unexpected )?EOF\b)`), "<closed>"},
	{regexp.MustCompile(`(\b(read|write|dial) tcp\S* \S+ )?(i/o timeout|context deadline exceeded)`), "<timeout>"},
	{regexp.MustCompile(`"([^"\\]|\\[^n])*\\n([^"\\]|\\.)+"`), "<lines>"}, // INFO, CLUSTER NODES
	{regexp.MustCompile(`"([^"\\]|\\[^x])*\\x([^"\\]|\\.)+"`), "<bytes>"},
	{regexp.MustCompile(`\{?\bkey:\d+[^\s",;]*`), "key:<n>"}, // with or without a hash tag
	{regexp.MustCompile(`(^|[\s"'(=])([A-Z]:)?([/\\]+[\w.@~-]+){2,}`), "$1<path>"},
	{regexp.MustCompile(`(\b\d+(\.\d+){3}|\[[0-9a-f:]+\]|\blocalhost):\d+(@\d+)?`), "<address>"},
	{regexp.MustCompile(`\b\d+(\.\d+){3}\b`), "<host>"},
	{regexp.MustCompile(`\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\b[0-9a-fA-F]{8,}\b`), "<n>"}, // ids
	{regexp.MustCompile(`\b[A-Z]\d?\b`), "<node>"},
	{regexp.MustCompile(`\b(\d+(\.\d+)?(ns|µs|us|ms|s|m|h))+\b`), "<time>"},
	{regexp.MustCompile(`\d+(\.\d+)*`), "<n>"},
	{regexp.MustCompile(`<node>((,? and |, | )<node>)+`), "<node>"},
	{regexp.MustCompile(`<n>((,? and |, |[ ,-])<n>)+`), "<n>"},
	{regexp.MustCompile(`(<n> [a-z]+?)s\b`), "$1"}, // 1 key, 2 keys
}

var (
	// special matches the integers that mean something else than a count.
	special = regexp.MustCompile(`^integer (0|-1|-2)$`)
	// aggregate matches the beginning of a reply with items, and itemKind the kind of an item.
	aggregate = regexp.MustCompile(`^(array|set|map|push) [\[{][^\]}]`)
	itemKind  = regexp.MustCompile(`error "[A-Z]+|"([^"\\]|\\.)*"|\b(simple|integer|bulk|null|double|boolean)\b`)
)

// steady returns a reply or a message without what differs from run to run.
func steady(text string) string {
	if special.MatchString(text) {
		return text
	}
	if m := aggregate.FindStringSubmatch(text); m != nil {
		return m[1] + " of " + kindsIn(text)
	}
	text = firstLine(text)
	for _, m := range masks {
		text = m.varying.ReplaceAllString(text, m.by)
	}
	return oneLine(text)
}

// kindsIn lists the kinds of items in a reply. Their number and order may vary.
func kindsIn(reply string) string {
	var kinds []string
	for rest := reply; ; {
		at := itemKind.FindStringIndex(rest)
		if at == nil {
			break
		}
		kind := rest[at[0]:at[1]]
		if strings.HasPrefix(kind, "error") {
			at[1] = at[0] + len("error ") // its text is skipped next
		}
		rest = rest[at[1]:]
		if kind[0] != '"' {
			kinds = append(kinds, strings.ReplaceAll(kind, `"`, ""))
		}
	}
	slices.Sort(kinds)
	return cmp.Or(strings.Join(slices.Compact(kinds), ", "), "empty items")
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}
