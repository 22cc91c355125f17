package catalogue

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/steps/clients"
)

// This file derives from a scenario's text what it needs of a server.

// means are the server features that rungs of the ladder introduce (features/ladder.yaml). A scenario needs one if the
// cluster it begins with, a @needs: tag or its text says so.
var means = map[string]struct {
	shape func(Shape) bool
	needs []string
	words *regexp.Regexp
}{
	"topology": {shape: func(s Shape) bool { return s.Nodes() > 1 }},
	"bus": {
		shape: func(s Shape) bool { return s.Strangers > 1 || s.Proxied || s.Neighbours },
		words: regexp.MustCompile(`(?i)\bCLUSTER (MEET|FORGET|LINKS|BUMPEPOCH|DELSLOTS\w*|RESET|FLUSHSLOTS)\b` +
			`|\bCLUSTER COUNT-FAILURE-REPORTS\b|\b(meets|forgets?|puppet|frames?|handshake)\b` +
			`|\bpong\b([^,]|$)`), // not the field of CLUSTER NODES
	},
	"open slots": {
		words: regexp.MustCompile(`\b(SETSLOT|MIGRATE|IMPORTING|MIGRATING)\b|\b(migrat|import|reshard|rebalanc)\w*` +
			`|\b(slot|slots|keys?) .*\bmoved?\b .*\bto [A-Z]\b`),
	},
	"replicas": {
		shape: func(s Shape) bool { return s.Replicas > 0 },
		words: regexp.MustCompile(`\bCLUSTER REPLICATE\b|\breplicates?\b|\bbecomes? a replica\b`),
	},
	"restarts":     {needs: []string{"stop", "restart", "wipe", "nodes-conf", "nodes-conf-edit", "full-disk"}},
	"certificates": {needs: []string{"tls"}},
	"failures": {
		needs: []string{"kill", "pause"},
		words: regexp.MustCompile(`\bCLUSTER FAILOVER\b|\b(is killed|takes over|cut off|fails? over)\b`),
	},
}

// Means returns the means that a scenario needs, sorted.
func (s *Scenario) Means() []string {
	var all []string
	text := strings.Join(s.Steps, "\n")
	shapes := []Shape{s.Shape}
	for _, step := range s.Steps { // a scenario may replace the cluster of its Background
		_, sentence, _ := strings.Cut(step, " ")
		if other, is := ParseShape(sentence); is {
			shapes = append(shapes, other)
		}
	}
	for name, m := range means {
		tagged := slices.ContainsFunc(s.Needs, func(need string) bool { return slices.Contains(m.needs, need) })
		shaped := m.shape != nil && slices.ContainsFunc(shapes, m.shape)
		if tagged || shaped || m.words != nil && s.Shape.Nodes() > 1 && m.words.MatchString(text) {
			all = append(all, name)
		}
	}
	slices.Sort(all)
	return all
}

// saysLibrary matches the step that needs a client library.
var saysLibrary = regexp.MustCompile(`^an application with (\S+) `)

// LibraryNeed is the prefix of needs for client libraries.
const LibraryNeed = "client-"

// needLibrary adds the client library of a step to the scenario's needs and tags.
func (s *Scenario) needLibrary(step string) error {
	m := saysLibrary.FindStringSubmatch(step)
	if m == nil {
		return nil
	}
	if _, err := clients.Find(m[1]); err != nil {
		return err
	}
	s.need(LibraryNeed + m[1])
	return nil
}

// sendsDebug matches a step or a table with a request for DEBUG.
var sendsDebug = regexp.MustCompile(`["|] ?DEBUG [A-Z]`)

// needDebug adds the ability debug if a step sends DEBUG, which is no part of the protocol and off by default.
func (s *Scenario) needDebug(step string) {
	if sendsDebug.MatchString(step) {
		s.need("debug")
	}
}

// need adds an ability to the scenario's needs and tags.
func (s *Scenario) need(ability string) {
	if !slices.Contains(s.Needs, ability) {
		s.Needs, s.Tags = append(s.Needs, ability), append(s.Tags, "@needs:"+ability)
	}
}
