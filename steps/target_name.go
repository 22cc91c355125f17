package steps

import (
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
)

// nameOf returns a short name: "redis-server 7.0.15", "docker:redis:7.4", "reference".
func nameOf(t target.Target, d reports.Target) string {
	if t.Kind() != "exec" {
		return t.Spec()
	}
	return strings.TrimSpace(programOf(strings.TrimPrefix(t.Spec(), "exec:")) + " " + d.Version)
}

// serverOf returns the name of a target's server. One that reports its version without a name has that of its program.
func serverOf(t target.Target, d target.Description) string {
	if d.Server == "" && d.Version != "" && t.Kind() == "exec" {
		return programOf(strings.TrimPrefix(t.Spec(), "exec:"))
	}
	return d.Server
}

// runners matches interpreters and wrappers, whose argument is the real program.
var runners = regexp.MustCompile(
	`^(env|nohup|nice|sh|bash|java|node|deno|bun|php|ruby|perl|lua|python[0-9.]*|pypy[0-9.]*)$`)

// wordsOfLine matches the words of a command line, quoted or not.
var wordsOfLine = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)

// programOf returns the program of a command line: "server.py" for "env MODE=1 python3 -u ./server.py --port {port}".
func programOf(line string) string {
	words := wordsOfLine.FindAllString(line, -1)
	name := path.Base(words[0])
	for _, word := range words[1:] {
		if !runners.MatchString(name) {
			break
		}
		if word = strings.Trim(word, `'"`); !strings.HasPrefix(word, "-") && !strings.ContainsAny(word, "={") {
			name = path.Base(word)
		}
	}
	return name
}

// uniqueNames numbers targets with the same name.
func uniqueNames(candidates []*candidate) {
	seen := map[string]int{}
	for _, c := range candidates {
		seen[c.report.Name]++
		if n := seen[c.report.Name]; n > 1 {
			c.report.Name += " #" + strconv.Itoa(n)
		}
	}
}
