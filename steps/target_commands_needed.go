package steps

import (
	"regexp"
	"strings"

	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// request is a request in the text of a scenario.
type request struct {
	words         []string
	expectedError string // the error that the scenario expects, or ""
	raw           bool   // written as bytes; only the command's name is read
}

// malformedRequest matches expected errors about a malformed request. Servers under development answer such a request
// as if they did not have the command.
var malformedRequest = regexp.MustCompile(
	`(?i)\b(unknown|wrong number|syntax|invalid|not an integer|out of range)\b|begins with "ERR"$`)

// revealsSupport reports whether the reply to the request shows if the server has the command.
func (r request) revealsSupport() bool {
	return !r.raw && !malformedRequest.MatchString(r.expectedError)
}

// Requests appear in steps in quotes, in the first column of a table, or as the command whose reply a step checks.
var (
	quotedRequest = regexp.MustCompile(`(?:sends |^\w+ )"([^"]+)" (?:sent )?to node \S+(?: gives (.*))?`)
	tableRequest  = regexp.MustCompile(
		`(?m)^\| (.+?) \| ((?:an? )?(?:error|simple|bulk|integer|array|null|map|push)\b.*) \|$`)
	checkedCommand = regexp.MustCompile(
		`^\w+ (?:within \d+ node timeouts? |for \d+ node timeouts? )?(CLUSTER (?:NODES|SLOTS|SHARDS|INFO|MYID)|CLUSTER KEYSLOT|INFO)\b`)
	rawRequest         = regexp.MustCompile(`\*\d+\\r\\n\$\d+\\r\\n(\w+)\\r\\n`)
	checksClusterNodes = regexp.MustCompile(
		`\bnodes? [A-Z]\d?(, [A-Z]\d?)* (assigns?|lists?|knows?|marks?|names?) |^\w+ every (node (marks|lists|names|assigns)|line of CLUSTER NODES)`)
)

// implied lists the steps that send a request without naming it.
var implied = []struct {
	sentence *regexp.Regexp
	request  string
}{
	{regexp.MustCompile(`\bcluster client (writes|reads)\b`), "CLUSTER SLOTS"},
	{regexp.MustCompile(`\bkey counts?\b|\bshare of the keys\b|\bas many keys\b`), "DBSIZE"},
	{regexp.MustCompile(`\bCOUNTKEYSINSLOT (of|over)\b`), "CLUSTER COUNTKEYSINSLOT 0"},
	{regexp.MustCompile(`\bGETKEYSINSLOT over\b`), "CLUSTER GETKEYSINSLOT 0 1"},
	{regexp.MustCompile(`\bSCAN of\b`), "SCAN 0"},
	{regexp.MustCompile(`\b(keys lies on the node|reads every key of its primary)\b`), "KEYS *"},
}

// requestsOf returns the requests that the steps of a scenario write out, check or imply.
func requestsOf(s *catalogue.Scenario) []request {
	var all []request
	add := func(text, reply string) {
		if args, err := parse.Command(world.Placeholder.ReplaceAllString(text, "1")); err == nil {
			all = append(all, request{words: args, expectedError: reply})
		}
	}
	errorIn := func(replies ...string) string {
		for _, reply := range replies {
			if strings.HasPrefix(reply, "error") || strings.HasPrefix(reply, "an error") {
				return reply
			}
		}
		return ""
	}
	for i, step := range s.Steps {
		step = withoutClients(step)
		if m := quotedRequest.FindStringSubmatch(step); m != nil {
			next := ""
			if i+1 < len(s.Steps) {
				_, next, _ = strings.Cut(s.Steps[i+1], "the reply is ")
			}
			add(m[1], errorIn(m[2], next))
		}
		for _, row := range tableRequest.FindAllStringSubmatch(step, -1) {
			add(strings.ReplaceAll(row[1], `\|`, "|"), errorIn(row[2]))
		}
		if m := rawRequest.FindStringSubmatch(step); m != nil {
			all = append(all, request{words: []string{m[1]}, raw: true})
		}
		if m := checkedCommand.FindStringSubmatch(step); m != nil {
			add(strings.Replace(m[1], "KEYSLOT", "KEYSLOT key", 1), "")
		}
		if checksClusterNodes.MatchString(step) {
			add("CLUSTER NODES", "")
		}
		for _, i := range implied {
			if i.sentence.MatchString(step) {
				add(i.request, "")
			}
		}
	}
	return all
}

// namedTable matches the step, and namedRow the first column of its rows.
var (
	namedTable = regexp.MustCompile(`^\w+ clients send to node \S+:\n`)
	namedRow   = regexp.MustCompile(`(?m)^\| \w+ `)
)

// withoutClients removes the names of the clients from the text of a step, so that requests are in the first column.
func withoutClients(step string) string {
	if !namedTable.MatchString(step) {
		return step
	}
	return namedRow.ReplaceAllString(step, "")
}
