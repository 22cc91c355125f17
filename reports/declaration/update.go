package declaration

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
)

// Todo is the reason in entries written by a run, until a person replaces it.
const Todo = "TODO: why"

// Update is a change to a declaration.
type Update struct {
	// Added and Removed name entries as the file does: ids, "ability kill".
	Added, Removed []string
	// Changed are the ids of entries that now pin another way of failing, or fail only sometimes.
	Changed []string
	// Text is the whole new file.
	Text []byte
}

// Empty reports whether nothing changes.
func (u *Update) Empty() bool { return len(u.Added)+len(u.Removed)+len(u.Changed) == 0 }

// Begin sets the first lines, which are comments, of a file that does not exist yet.
func (f *File) Begin(head string) { f.head = head }

// Update adapts the file to the report that it was applied to. It appends new failures with the reason Todo,
// renews the pins of those that have changed, and removes entries whose scenarios pass or are unknown, and features
// that exist after all. Everything else stays as it is, including comments, order and blank lines. So do expired
// entries that still fail: people decide whether to renew them.
func (f *File) Update(r *reports.Report) (*Update, error) {
	u := &Update{}
	t := text{lines: strings.SplitAfter(f.head+string(f.text), "\n"), end: lineEnd(f.text)}
	f.remove(&t, u, r)
	f.renewPins(&t, u, r)
	f.markSometimes(&t, u, r)
	if err := f.add(&t, u, r); err != nil {
		return nil, fmt.Errorf("updating the declaration: %s: %w", f.Name, err)
	}
	u.Text = t.join()
	if err := f.verify(u); err != nil {
		return nil, fmt.Errorf("updating the declaration: nothing was written: %w", err)
	}
	return u, nil
}

// text is a file whose lines can be removed and inserted without renumbering the others.
type text struct {
	lines  []string
	gone   map[int]bool
	behind map[int]string // text inserted after a line; 0 is before the first
	end    string
}

func lineEnd(b []byte) string {
	if bytes.Contains(b, []byte("\r\n")) {
		return "\r\n"
	}
	return "\n"
}

// line returns a line, counted from 1.
func (t *text) line(n int) string { return t.lines[n-1] }

// last is the number of the last line that is not blank.
func (t *text) last() int {
	n := len(t.lines)
	for n > 0 && strings.TrimSpace(t.line(n)) == "" {
		n--
	}
	return n
}

func (t *text) put(behind int, lines string) {
	if t.behind == nil {
		t.behind = map[int]string{}
	}
	t.behind[behind] += strings.ReplaceAll(lines, "\n", t.end)
}

func (t *text) take(from, to int) {
	if t.gone == nil {
		t.gone = map[int]bool{}
	}
	for n := from; n <= to; n++ {
		t.gone[n] = true
	}
}

func (t *text) join() []byte {
	var b strings.Builder
	b.WriteString(t.behind[0])
	for i, line := range t.lines {
		if !t.gone[i+1] {
			b.WriteString(line)
		}
		more := t.behind[i+1]
		if more != "" && b.Len() > 0 && !strings.HasSuffix(b.String(), "\n") {
			b.WriteString(t.end)
		}
		b.WriteString(more)
	}
	return []byte(b.String())
}

// indent is the width of a line's indentation.
func indent(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

// value returns the nodes of a top-level key and its value, or nil.
func (f *File) value(key string) (k, v *yaml.Node) {
	if f.root == nil {
		return nil, nil
	}
	for i := 0; i+1 < len(f.root.Content); i += 2 {
		if f.root.Content[i].Value == key {
			return f.root.Content[i], f.root.Content[i+1]
		}
	}
	return nil, nil
}

// extent returns the first and last line of an entry in a block list. Following blank lines and comments belong to it
// only if they are indented deeper than its dash.
func (f *File) extent(t *text, list *yaml.Node, i int) (from, to int) {
	from = list.Content[i].Line
	for from > 1 && !strings.HasPrefix(strings.TrimLeft(t.line(from), " "), "-") {
		from--
	}
	dash := indent(t.line(from))
	to = from
	for n := from + 1; n <= len(t.lines); n++ {
		line := strings.TrimRight(t.line(n), "\r\n")
		if strings.TrimSpace(line) == "" {
			continue
		}
		if indent(line) <= dash {
			break
		}
		to = n
	}
	return from, to
}

// remove removes the entries that no longer fit.
func (f *File) remove(t *text, u *Update, r *reports.Report) {
	goes := func(name string, passes bool) bool {
		return passes ||
			slices.ContainsFunc(r.Declaration.Stale, func(s reports.StaleEntry) bool { return s.Entry == name })
	}
	take := func(key string, i int, name string) {
		if _, list := f.value(key); list.Style&yaml.FlowStyle == 0 {
			t.take(f.extent(t, list, i))
			u.Removed = append(u.Removed, name)
		}
	}
	for i, d := range f.Deviations {
		if goes(d.ID, !d.Sometimes && f.passes(d.ID, r)) {
			take("deviations", i, d.ID)
		}
	}
	for i := range f.Unsupported {
		if name := f.Unsupported[i].String(); goes(name, false) {
			take("unsupported", i, name)
		}
	}
}

// renewPins rewrites the keys of pins that no longer fit. Keys that somebody has removed do not come back, except
// the class of a severe failure. A scenario that fails only sometimes may still fail in the old way, so its pin
// keeps what both ways have in common.
func (f *File) renewPins(t *text, u *Update, r *reports.Report) {
	_, list := f.value("deviations")
	for i, d := range f.Deviations {
		pins := f.pinsOf(d.ID, r)
		if d.Sometimes {
			pins = append(pins, d.Pin)
		}
		now, entry := commonPin(pins, d.Sometimes), list.Content[i]
		lacksClass := d.Pin.class == "" && f.hasUnnamedFailure(&d, r)
		if now == (Pin{}) || (d.Pin.difference(now) == "" && !lacksClass) || entry.Style&yaml.FlowStyle != 0 {
			continue
		}
		for k := 0; k+1 < len(entry.Content); k += 2 {
			key := entry.Content[k]
			field := slices.Index(pinKeys, key.Value)
			if field < 0 || *d.Pin.fields()[field] == *now.fields()[field] {
				continue
			}
			last := key.Line
			for last < len(t.lines) && indent(t.line(last+1)) >= key.Column {
				last++
			}
			t.take(key.Line, last)
			before := t.line(key.Line)[:key.Column-1] // may have the entry's dash
			if value := *now.fields()[field]; value != "" {
				t.put(key.Line, before+key.Value+": "+singleQuoted(value)+"\n")
			} else if strings.TrimSpace(before) != "" {
				t.put(key.Line, strings.TrimRight(before, " ")+"\n")
			}
		}
		if lacksClass {
			_, last := f.extent(t, list, i)
			t.put(last, strings.Repeat(" ", entry.Column-1)+"class: "+singleQuoted(now.class)+"\n")
		}
		u.Changed = append(u.Changed, d.ID)
	}
}

// hasUnnamedFailure reports whether the scenario of an entry has a severe failure that the entry does not cover.
func (f *File) hasUnnamedFailure(d *Deviation, r *reports.Report) bool {
	return slices.ContainsFunc(r.Results, func(x reports.Result) bool {
		return x.Case == d.ID && f.Concerns(targetOf(r, x)) && !x.IsKnownFault() && judge.IsSevere(&x) &&
			d.otherWay(&x) != ""
	})
}

// sometimesLine is the line of an entry whose scenario has both passed and failed.
const sometimesLine = "sometimes: true"

// markSometimes adds sometimesLine to pinned entries whose scenarios have turned out to need it.
func (f *File) markSometimes(t *text, u *Update, r *reports.Report) {
	_, list := f.value("deviations")
	for i, d := range f.Deviations {
		entry := list.Content[i]
		isSaid := slices.ContainsFunc(entry.Content, func(n *yaml.Node) bool { return n.Value == "sometimes" })
		isMixed := func(x reports.Result) bool {
			return x.Case == d.ID && failsSometimes(&x) && f.Concerns(targetOf(r, x))
		}
		if isSaid || d.Pin == (Pin{}) || entry.Style&yaml.FlowStyle != 0 || !slices.ContainsFunc(r.Results, isMixed) {
			continue
		}
		_, last := f.extent(t, list, i)
		t.put(last, strings.Repeat(" ", entry.Column-1)+sometimesLine+"\n")
		if !slices.Contains(u.Changed, d.ID) {
			u.Changed = append(u.Changed, d.ID)
		}
	}
}

// passes reports whether a scenario passed on at least one target of the declaration, and failed on none.
func (f *File) passes(id string, r *reports.Report) bool {
	passed := false
	for _, x := range r.Results {
		if x.Case != id || !f.Concerns(targetOf(r, x)) {
			continue
		}
		if x.Verdict != reports.Pass {
			return false
		}
		passed = true
	}
	return passed
}

func targetOf(r *reports.Report, x reports.Result) reports.Target {
	at := slices.IndexFunc(r.Targets, func(t reports.Target) bool { return t.Name == x.Target })
	return r.Targets[at]
}

// add adds failures that are not declared. A missing command, or a missing ability that counts as a failure, becomes a
// feature; everything else a deviation.
func (f *File) add(t *text, u *Update, r *reports.Report) error {
	var deviations, features []newEntry
	for _, x := range r.Results {
		target := targetOf(r, x)
		sometimes := failsSometimes(&x)
		isDeclarable := x.Verdict == reports.Fail || x.Verdict == reports.Unsupported || sometimes
		if !isDeclarable || x.Declared != nil || !f.Concerns(target) {
			continue
		}
		if command := (reports.Lack{Name: x.WaitsFor()}).Word(); command != "" {
			if name := "command " + command; !slices.Contains(u.Added, name) {
				u.Added = append(u.Added, name)
				features = append(features, newEntry{name: "command: " + command, seen: x.Reason})
			}
		} else if x.Verdict == reports.Unsupported && !(f.head != "" && lacksAbility(x)) {
			continue
		} else if lacking := missingAbility(r, x, target); lacking != "" {
			if name := "ability " + lacking; !slices.Contains(u.Added, name) {
				u.Added = append(u.Added, name)
				features = append(features, newEntry{name: "ability: " + lacking, seen: target.Lacks[lacking]})
			}
		} else if !slices.Contains(u.Added, x.Case) {
			u.Added = append(u.Added, x.Case)
			deviations = append(deviations, newEntry{name: "id: " + x.Case, seen: x.Reason, sometimes: sometimes,
				pin: commonPin(f.pinsOf(x.Case, r), sometimes)})
		}
	}
	features = append(features, f.newProbes(u, r)...)
	return errors.Join(f.addTo(t, "deviations", deviations), f.addTo(t, "unsupported", features))
}

// lacksAbility reports whether the target is why a case did not start. A new declaration lists these abilities, so that
// it also holds with --require.
func lacksAbility(x reports.Result) bool {
	return x.Lacking != nil && x.Lacking.Of == reports.LackTarget && len(x.Steps) == 0
}

// missingAbility is the missing ability that kept a case from starting, or "".
func missingAbility(r *reports.Report, x reports.Result, t reports.Target) string {
	if lacksAbility(x) && t.Lacks[x.Lacking.Name] != "" {
		return x.Lacking.Name
	}
	if len(x.Steps) > 0 {
		return ""
	}
	for _, premise := range t.AbsentPremises() {
		if isKeptBy(premise, &x, t) {
			return premise
		}
	}
	for _, c := range r.Cases {
		for _, need := range c.Needs {
			if c.ID == x.Case && t.Lacks[need] != "" {
				return need
			}
		}
	}
	return ""
}

// newEntry is an entry that a run adds.
type newEntry struct {
	name string // its first line
	seen string // the message, for a comment
	pin  Pin

	sometimes bool
}

// addTo appends entries to a list, and creates the list if necessary.
func (f *File) addTo(t *text, key string, entries []newEntry) error {
	if len(entries) == 0 {
		return nil
	}
	block := func(in string) string {
		var b strings.Builder
		for _, e := range entries {
			fmt.Fprintf(&b, "%s- %s\n%s  reason: %q\n%s  # %s\n", in, e.name, in, Todo, in, oneLine(e.seen))
			if e.sometimes {
				fmt.Fprintf(&b, "%s  %s\n", in, sometimesLine)
			}
			for _, line := range e.pin.lines() {
				fmt.Fprintf(&b, "%s  %s\n", in, line)
			}
		}
		return b.String()
	}
	const in = "  "
	k, v := f.value(key)
	switch {
	case k == nil && f.root != nil && f.root.Style&yaml.FlowStyle != 0:
		return fmt.Errorf("line %d: the file is written in braces; to update it, write each key on a line of its own",
			f.root.Line)
	case k == nil:
		blank := ""
		if t.last() > 0 {
			blank = "\n"
		}
		t.put(t.last(), blank+key+":\n"+block(in))
	case v.Kind == yaml.ScalarNode && v.Value == "":
		t.put(k.Line, block(in))
	case len(v.Content) == 0:
		return fmt.Errorf("line %d: %s is written as an empty value; to update it, remove the value after the colon",
			v.Line, key)
	case v.Style&yaml.FlowStyle != 0:
		return fmt.Errorf(
			"line %d: %s is written in brackets; to update it, begin each entry on a new line with a dash",
			v.Line, key)
	default:
		from, to := f.extent(t, v, len(v.Content)-1)
		t.put(to, block(strings.Repeat(" ", indent(t.line(from)))))
	}
	return nil
}

// oneLine makes a text fit into a line of YAML.
func oneLine(text string) string {
	const long = 200
	line := []rune(strings.Join(strings.FieldsFunc(text, func(r rune) bool {
		return r <= ' ' || !unicode.IsGraphic(r)
	}), " "))
	if len(line) > long {
		line = append(line[:long], '…')
	}
	return string(line)
}

// verify parses the new text, and checks that the other entries are unchanged.
func (f *File) verify(u *Update) error {
	after, err := Parse(f.Name, u.Text)
	if err != nil {
		return err
	}
	kept := func(all map[string]any) map[string]any {
		for _, name := range slices.Concat(u.Added, u.Removed, u.Changed) {
			delete(all, name)
		}
		return all
	}
	if before, now := kept(f.entries()), kept(after.entries()); !reflect.DeepEqual(before, now) ||
		f.Target != after.Target {
		return fmt.Errorf("the update would change other entries of %s; edit it by hand", f.Name)
	}
	return nil
}

// entries returns all entries by name, without their line numbers.
func (f *File) entries() map[string]any {
	all := map[string]any{}
	for _, d := range f.Deviations {
		d.Line = 0
		all[d.ID] = d
	}
	for _, u := range f.Unsupported {
		u.Line = 0
		all[u.String()] = u
	}
	return all
}

// Write replaces the file atomically. If the file has changed since it was read, it is an error.
func (f *File) Write(u *Update) error {
	name, err := filepath.EvalSymlinks(f.Name)
	if errors.Is(err, os.ErrNotExist) {
		name, err = f.Name, nil
	}
	if err != nil {
		return fmt.Errorf("updating the declaration: %w", err)
	}
	mode := os.FileMode(0o644)
	now, err := os.ReadFile(name)
	switch {
	case err != nil && !errors.Is(err, os.ErrNotExist):
		return fmt.Errorf("updating the declaration: %w", err)
	case !bytes.Equal(now, f.text):
		return fmt.Errorf("updating the declaration: %s was changed during the run, and is not overwritten", f.Name)
	case err == nil:
		if info, err := os.Stat(name); err == nil {
			mode = info.Mode().Perm()
		}
	}
	beside := name + ".new"
	if err := os.WriteFile(beside, u.Text, mode); err != nil {
		return fmt.Errorf("updating the declaration: %w", err)
	}
	if err := os.Rename(beside, name); err != nil {
		return errors.Join(fmt.Errorf("updating the declaration: %w", err), os.Remove(beside))
	}
	return nil
}
