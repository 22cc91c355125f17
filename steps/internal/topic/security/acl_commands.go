package security

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// Steps that check ACL rules against every command that COMMAND lists.

func (t *topic) aclCommandStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the ACL of node `+step.Node+` allows and refuses every command as COMMAND describes it`,
			t.aclMatchesCommands).
			Formerly(`by the rules of users, node ` + step.Node +
				` allows and refuses every command as COMMAND describes it`),
	}
}

// commandSpec is a command's shortest request, with what COMMAND says about it.
type commandSpec struct {
	name          string // "get", or "config|get"
	request       []string
	categories    []string
	noAuth        bool // every user may send it
	hasKeys       bool
	reads, writes bool // the values of its keys
	varies        bool // whether it reads and writes depends on its arguments
}

// commandSpecs returns a request for each command and subcommand that the node knows.
func (t *topic) commandSpecs(m *cluster.Member) (all []*commandSpec, err error) {
	reply, err := t.Ask(m, "COMMAND")
	if err != nil {
		return nil, err
	}
	var add func(rows []wire.Value)
	add = func(rows []wire.Value) {
		for _, row := range rows {
			switch {
			case len(row.Items) < 10:
			case len(row.Items[9].Items) > 0:
				add(row.Items[9].Items)
			default:
				all = append(all, parseCommandSpec(row))
			}
		}
	}
	add(reply.Items)
	const least = 300 // Redis 7.0 has more
	return all, t.Check(m.Name, len(all) >= least, fmt.Sprintf("%d commands", len(all)), fmt.Sprintf("%d", least))
}

// parseCommandSpec reads a row of COMMAND.
func parseCommandSpec(row wire.Value) *commandSpec {
	c := &commandSpec{name: row.Items[0].Text, request: strings.Split(row.Items[0].Text, "|")}
	arity, _ := row.Items[1].Int()
	c.fill(int(max(arity, -arity)))
	c.noAuth = slices.Contains(parse.Texts(row.Items[2]), "no_auth")
	for _, category := range parse.Texts(row.Items[6]) {
		c.categories = append(c.categories, strings.TrimPrefix(category, "@"))
	}
	for _, spec := range row.Items[8].Items {
		c.addKeys(spec)
	}
	if c.name == "xreadgroup" {
		c.request[1] = "GROUP"
	}
	return c
}

// fill makes a request longer. "1" is valid as the number of keys.
func (c *commandSpec) fill(length int) {
	for len(c.request) < length {
		c.request = append(c.request, "1")
	}
}

// addKeys puts keys where a key specification has them. Keys after a keyword are optional, except those of XREAD.
func (c *commandSpec) addKeys(spec wire.Value) {
	flags := fieldOf(spec, "flags")
	if slices.Contains(parse.Texts(flags), "not_key") {
		return
	}
	begin, find := fieldOf(spec, "begin_search"), fieldOf(spec, "find_keys")
	first := intOf(begin, "spec", "index")
	switch fieldOf(begin, "type").Text {
	case "keyword":
		from := intOf(begin, "spec", "startfrom")
		if from < 0 {
			return
		}
		c.fill(from)
		c.request = append(c.request[:from], fieldOf(fieldOf(begin, "spec"), "keyword").Text)
		first = len(c.request)
		c.fill(first + 2)
	case "unknown":
		return
	}
	c.fill(first + 1)
	last, step := first, max(1, intOf(find, "spec", "keystep"))
	switch fieldOf(find, "type").Text {
	case "range":
		last += intOf(find, "spec", "lastkey")
		if limit := intOf(find, "spec", "limit"); last < first && limit > 1 {
			last = first + (len(c.request)-first)/limit - 1
		} else if last < first {
			last += len(c.request) - first
		}
	case "keynum":
		first += intOf(find, "spec", "firstkey")
		last = first
		c.fill(first + 1)
	default:
		return
	}
	for i := first; i <= last; i += step {
		c.request[i], c.hasKeys = "k", true
	}
	for _, flag := range parse.Texts(flags) {
		c.reads = c.reads || flag == "access"
		c.writes = c.writes || flag == "update" || flag == "insert" || flag == "delete"
		c.varies = c.varies || flag == "variable_flags"
	}
}

// fieldOf returns a field of a map.
func fieldOf(v wire.Value, name string) wire.Value {
	field, _ := v.Get(name)
	return field
}

// intOf returns a number in a nested map.
func intOf(v wire.Value, outer, name string) int {
	n, _ := fieldOf(fieldOf(v, outer), name).Int()
	return int(n)
}

// dryRun is a case for ACL DRYRUN: the user's rules, a request, and the expected denial ("nothing", "command" or
// "key").
type dryRun struct {
	rules   string
	request []string
	refused string
}

// aclMatchesCommands gives a user rules about names, categories and keys, and compares what ACL DRYRUN says with
// COMMAND.
func (t *topic) aclMatchesCommands(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	all, err := t.commandSpecs(m)
	if err != nil {
		return err
	}
	for runs := range slices.Chunk(slices.Concat(keyAndCategoryRuns(all), commandNameRuns(all)), 500) {
		if err := t.dryRun(m, runs); err != nil {
			return err
		}
	}
	_, err = t.Succeeds(m, "ACL DELUSER somebody")
	return err
}

// dryRun checks cases in one pipeline.
func (t *topic) dryRun(m *cluster.Member, runs []dryRun) error {
	var requests [][]string
	var of []*dryRun // the case of each request, or nil for ACL SETUSER
	for i := range runs {
		t := &runs[i]
		if i == 0 || t.rules != runs[i-1].rules {
			setting := append([]string{"ACL", "SETUSER", "somebody", "reset"}, strings.Fields(t.rules)...)
			requests, of = append(requests, setting), append(of, nil)
		}
		requests = append(requests, append([]string{"ACL", "DRYRUN", "somebody"}, t.request...))
		of = append(of, t)
	}
	replies, err := t.Client("first").Pipeline(m, requests...)
	if err != nil {
		return err
	}
	for i, reply := range replies {
		if err := t.CheckAccepted(m, requests[i], reply); err != nil {
			return err
		}
		if of[i] == nil {
			continue
		}
		got := "nothing"
		if found := aclDenial.FindStringSubmatch(reply.Text); found != nil {
			got = found[2]
		}
		if err := t.Check(m.Name, got == of[i].refused, got,
			of[i].refused+" of "+show.Command(of[i].request)+" with the rules "+of[i].rules); err != nil {
			return err
		}
	}
	return nil
}

// keyAndCategoryRuns tries every command with rules about keys, and with each category.
func keyAndCategoryRuns(all []*commandSpec) (runs []dryRun) {
	try := func(rules, what string, refuses func(c *commandSpec) bool) {
		for _, c := range all {
			refused := "nothing"
			if refuses(c) {
				refused = what
			}
			if !c.varies || what == "command" {
				runs = append(runs, dryRun{rules, c.request, refused})
			}
		}
	}
	try("+@all &* ~other*", "key", func(c *commandSpec) bool { return c.hasKeys })
	try("+@all &* %R~*", "key", func(c *commandSpec) bool { return c.writes })
	try("+@all &* %W~*", "key", func(c *commandSpec) bool { return c.reads })
	try("+@all &* %R~* %W~other*", "key", func(c *commandSpec) bool { return c.writes })
	categories := map[string]bool{}
	for _, c := range all {
		for _, category := range c.categories {
			categories[category] = true
		}
	}
	for _, category := range slices.Sorted(maps.Keys(categories)) {
		has := func(c *commandSpec) bool { return slices.Contains(c.categories, category) }
		try("~* &* +@"+category, "command", func(c *commandSpec) bool { return !c.noAuth && !has(c) })
		try("~* &* +@all -@"+category, "command", func(c *commandSpec) bool { return !c.noAuth && has(c) })
	}
	return runs
}

// commandNameRuns tries each command, and the one after it in the list, with rules about its name.
func commandNameRuns(all []*commandSpec) (runs []dryRun) {
	refusedIf := func(refused bool, what string) string {
		if refused {
			return what
		}
		return "nothing"
	}
	for i, c := range all {
		next := all[(i+1)%len(all)]
		only, without := "~* &* +"+c.name, "~* &* +@all -"+c.name
		selectors := "(&* ~other +" + c.name + ") (" + without + ")"
		runs = append(runs,
			dryRun{only, c.request, "nothing"},
			dryRun{only, next.request, refusedIf(!next.noAuth, "command")},
			dryRun{without, c.request, refusedIf(!c.noAuth, "command")},
			dryRun{without, next.request, "nothing"},
			dryRun{selectors, c.request, refusedIf(!c.noAuth && c.hasKeys, "key")},
			dryRun{selectors, next.request, "nothing"})
	}
	return runs
}
