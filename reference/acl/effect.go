package acl

import "strings"

// describeEffect returns rules with the effect of p, however it was given. Redis did so before 7.2. It begins with
// +@all or -@all, adds the categories that fix more than they break, and corrects single commands.
func (p *permissions) describeEffect() string {
	e := effect{wanted: p, left: make(map[int]bool)}
	e.apply(!p.future, "@all")
	for n := range p.commands.names {
		if p.allows(n, nil) != p.future {
			e.left[n] = true
		}
	}
	for category := e.best(); category != ""; category = e.best() {
		e.apply(p.future, "@"+category)
		for _, n := range p.commands.byCategory[category] {
			delete(e.left, n)
		}
	}
	for n, name := range p.commands.names {
		if allowed := p.allows(n, nil); allowed != e.reached.allows(n, nil) {
			e.apply(!allowed, name)
		}
	}
	for n, name := range p.commands.names {
		if !p.allows(n, nil) {
			for _, word := range p.first[n] {
				e.rules = append(e.rules, "+"+name+"|"+strings.ToLower(word))
			}
		}
	}
	return strings.Join(e.rules, " ")
}

// effect is a list of rules that approaches wanted permissions.
type effect struct {
	wanted  *permissions
	reached permissions
	rules   []string
	left    map[int]bool // commands for which no category was found yet, and that +@all or -@all gets wrong
}

// apply adds a rule.
func (e *effect) apply(forbid bool, name string) {
	rule := "+" + name
	if forbid {
		rule = "-" + name
	}
	e.rules = append(e.rules, rule)
	if name == "@all" {
		e.reached = permissions{commands: e.wanted.commands}
		e.reached.setAll(!forbid)
		return
	}
	if err := e.reached.set(rule); err != nil {
		panic(err)
	}
}

// best returns the category with the fewest commands that are not left, and among those the one with the most that are.
// If most of its commands are not left, it does not fit.
func (e *effect) best() (name string) {
	fewest, most := 0, 0
	for _, category := range e.wanted.commands.categories {
		members, fitting := e.wanted.commands.byCategory[category], 0
		for _, n := range members {
			if e.left[n] {
				fitting++
			}
		}
		others := len(members) - fitting
		if fitting > others && (name == "" || others < fewest || others == fewest && fitting > most) {
			name, fewest, most = category, others, fitting
		}
	}
	return name
}
