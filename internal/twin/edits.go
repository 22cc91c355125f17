package main

import (
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The format of defects.edits. Lines that begin with # are comments, and a line with two tabs continues the one before.
//
//	rules protocol of Machine, by defects    the type with the rules, the type that it wraps, and that one's defect.Set
//	import "math/bits"                       a package that only edits use
//	in refuseVote                            the following edits change this method
//		find m.lastVoteEpoch == m.currentEpoch   code that occurs once in it; "find 2/3 ..." is the second of three
//		make @ && !has(VoteTwice)                what it becomes. @ is the code that was found
//
// Layout and comments do not matter for finding code. All edits of a method apply to its clean source. Each has to
// depend on a deliberate error (guard.go).

// edits is the content of such a file.
type edits struct {
	wrappers map[string]wrapper // by the type with the rules
	methods  map[string][]edit
	imports  []string
}

// wrapper describes the type that a type with rules wraps.
type wrapper struct{ name, defects string }

// edit replaces a piece of code.
type edit struct {
	line       int
	find, make string
	nth, of    int // which occurrence, from 1, of how many
}

var (
	rulesLine  = regexp.MustCompile(`^rules (\w+) of (\w+), by ([\w.]+)$`)
	occurrence = regexp.MustCompile(`^(\d+)/(\d+) `)
	hasDefect  = regexp.MustCompile(`(^|[^.\w])has\(`)
)

func parseEdits(text string) (*edits, error) {
	all := &edits{wrappers: map[string]wrapper{}, methods: map[string][]edit{}}
	var method string
	var open *string // the text that a further line continues
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r", ""), "\n") {
		list := all.methods[method]
		word, rest, _ := strings.Cut(line, " ")
		switch rules := rulesLine.FindStringSubmatch(line); {
		case strings.TrimSpace(line) == "" || strings.HasPrefix(strings.TrimSpace(line), "#"):
		case rules != nil:
			all.wrappers[rules[1]] = wrapper{rules[2], rules[3]}
		case word == "import":
			all.imports = append(all.imports, rest)
		case word == "in":
			method, open = rest, nil
		case word == "\tfind" && method != "":
			e := edit{line: i + 1, find: rest, nth: 1, of: 1}
			if numbers := occurrence.FindStringSubmatch(rest); numbers != nil {
				e.find = rest[len(numbers[0]):]
				e.nth, _ = strconv.Atoi(numbers[1]) // digits
				e.of, _ = strconv.Atoi(numbers[2])
			}
			all.methods[method] = append(list, e)
			open = &all.methods[method][len(list)].find
		case word == "\tmake" && len(list) > 0 && list[len(list)-1].make == "":
			open = &list[len(list)-1].make
			*open = rest
		case strings.HasPrefix(line, "\t\t") && open != nil:
			*open += "\n" + line
		default:
			return nil, fmt.Errorf(`%s:%d: expected "in METHOD", or a tab and "find CODE" or "make CODE"`, editsFile, i+1)
		}
	}
	return all, nil
}

// word is a token of Go, with its place in a text.
type word struct {
	text       string
	start, end int
}

// wordsOf splits code into tokens, without comments and line breaks.
func wordsOf(code string) (words []word) {
	file := token.NewFileSet().AddFile("", -1, len(code))
	var s scanner.Scanner
	s.Init(file, []byte(code), nil, 0)
	for at, kind, text := s.Scan(); kind != token.EOF; at, kind, text = s.Scan() {
		if text == "" {
			text = kind.String()
		}
		if text != "\n" {
			words = append(words, word{text, file.Offset(at), file.Offset(at) + len(text)})
		}
	}
	return words
}

// locate returns the place of an edit in the body of a method.
func (e edit) locate(body []word) (place word, err error) {
	wanted := wordsOf(e.find)
	if len(wanted) == 0 || e.make == "" {
		return place, errors.New("an edit needs code to find and code to make")
	}
	var found []word
	for i := 0; i+len(wanted) <= len(body); i++ {
		if slices.EqualFunc(body[i:i+len(wanted)], wanted, func(a, b word) bool { return a.text == b.text }) {
			found = append(found, word{start: body[i].start, end: body[i+len(wanted)-1].end})
		}
	}
	if len(found) != e.of || e.nth < 1 || e.nth > e.of {
		return place, fmt.Errorf("%q occurs %d times, not %d: adapt the edit to the rule", e.find, len(found), e.of)
	}
	return found[e.nth-1], nil
}

// apply returns the body of a method with its edits. set is the expression for the node's deliberate errors.
func apply(body string, list []edit, set string) (string, error) {
	words := wordsOf(body)
	var changes []word
	for _, e := range list {
		place, err := e.locate(words)
		if err == nil && slices.ContainsFunc(changes, func(c word) bool {
			return c.start < place.end && place.start < c.end
		}) {
			err = fmt.Errorf("another edit changes %q too: extend that one", e.find)
		}
		if err != nil {
			return "", fmt.Errorf("%s:%d: %w", editsFile, e.line, err)
		}
		made := hasDefect.ReplaceAllString(e.make, "${1}"+set+".Has(defect.")
		place.text = strings.ReplaceAll(made, "@", body[place.start:place.end])
		changes = append(changes, place)
	}
	slices.SortFunc(changes, func(a, b word) int { return b.start - a.start })
	for _, c := range changes {
		body = body[:c.start] + c.text + body[c.end:]
	}
	return body, nil
}
