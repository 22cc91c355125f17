package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// installedRules are about what applications need on every node, and the cluster does not distribute.
func installedRules() []rule {
	return []rule{
		{"functions-differ", false, "FCALL fails or runs other code, depending on the slot of its keys.",
			functionsDiffer},
		{"users-differ", false, "A client that is redirected, or follows a failover, is refused or has other rights.",
			usersDiffer},
		{"commands-differ", false, "A command works for some keys only, or until the next failover.", commandsDiffer},
	}
}

func functionsDiffer(p *clusterView) []Finding {
	serving := only(p.primaries(), func(m *member) bool { return m.SlotCount() > 0 }) // replicas get them from these
	return differences(serving, "library", func(i installed) map[string]string { return i.libraries }).finding(
		"load the right version on every primary with FUNCTION LOAD REPLACE")
}

func usersDiffer(p *clusterView) []Finding {
	return differences(p.running(), "user", func(i installed) map[string]string { return i.users }).finding(
		"decide which rules are right, and set them on every node with ACL SETUSER and in its files")
}

func commandsDiffer(p *clusterView) []Finding {
	running := p.running()
	d := differences(running, "module", func(i installed) map[string]string { return i.modules })
	mixed := slices.ContainsFunc(running, func(m *member) bool { return m.version() != running[0].version() })
	if mixed { // versions-differ says so
		return nil
	}
	if len(d.texts) == 0 {
		d = differences(running, "command", func(i installed) map[string]string { return i.commands })
	}
	return d.finding("give all nodes the same loadmodule and rename-command lines, and restart them" + restartStake)
}

// difference is what some nodes lack, or have in another form than most.
type difference struct {
	texts []string
	nodes []*member
}

// differences compares one kind of thing on the nodes that list it.
func differences(members []*member, kind string, of func(installed) map[string]string) (d difference) {
	members = only(members, func(m *member) bool { return of(m.facts.installed) != nil })
	all := map[string]string{}
	for _, m := range members {
		maps.Copy(all, of(m.facts.installed))
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		form := func(m *member) string { return of(m.facts.installed)[name] }
		votes, common := map[string]int{}, all[name]
		for _, m := range members {
			if votes[form(m)]++; form(m) != "" && votes[form(m)] > votes[common] {
				common = form(m)
			}
		}
		odd, how := only(members, func(m *member) bool { return form(m) == "" }), "missing"
		if len(odd) == 0 {
			odd, how = only(members, func(m *member) bool { return form(m) != common }), "different"
		}
		if len(odd) > 0 {
			d.texts = append(d.texts, fmt.Sprintf("the %s %q is %s on %s", kind, name, how, names(odd)))
			d.nodes = unique(append(d.nodes, odd...))
		}
	}
	return d
}

func (d difference) finding(how string) []Finding {
	const shown = 4
	if len(d.texts) == 0 {
		return nil
	}
	if more := len(d.texts) - shown; more > 0 {
		d.texts = append(d.texts[:shown], count(more, "more difference"))
	}
	return []Finding{{Severity: Risk, Nodes: addrs(d.nodes...), What: strings.Join(d.texts, "; "), How: how}}
}
