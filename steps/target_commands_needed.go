package steps

import (
	"regexp"
	"strings"

	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/expect"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// request is a request that a step of a scenario declares.
type request struct {
	words         []string
	expectedError string // the error that the scenario expects, or ""
	raw           bool   // written as bytes; only the command's name is read
}

// revealsSupport reports whether the reply to the request shows if the server has the command.
func (r request) revealsSupport() bool {
	return !r.raw && !verdict.MalformedRequest.MatchString(r.expectedError)
}

// rawCommand matches the name of the first command in quoted bytes.
var rawCommand = regexp.MustCompile(`\*\d+\\r\\n\$\d+\\r\\n(\w+)\\r\\n`)

// requestsOf returns the requests that the steps of a scenario declare.
func requestsOf(s *catalogue.Scenario) (all []request) {
	last := -1 // the request whose reply the next step may check
	for _, text := range s.Steps {
		needs, before := needsOf(text), len(all)
		for _, r := range needs.Requests {
			if parsed, ok := parseRequest(r); ok && (r.Reply == "" || checksReply(r.Reply)) {
				all = append(all, parsed)
			}
		}
		if len(all) > before {
			last = len(all) - 1
		}
		if last >= 0 && needs.Reply != "" {
			all[last].expect(needs.Reply)
		}
		if len(all) == before {
			last = -1
		}
	}
	return all
}

// checksReply reports whether a cell of a table expects a particular reply, and not "anything" or "nothing yet".
func checksReply(cell string) bool {
	_, err := expect.Parse(world.Placeholder.ReplaceAllString(cell, "1"))
	return err == nil && cell != "anything"
}

// parseRequest splits a declared request into words. It fails for bytes without a command, and for a mistake in the
// scenario, which its step reports.
func parseRequest(r step.Request) (parsed request, ok bool) {
	if r.IsRaw {
		m := rawCommand.FindStringSubmatch(r.Text)
		if m == nil {
			return parsed, false
		}
		return request{words: m[1:], raw: true}, true
	}
	words, err := parse.Command(world.Placeholder.ReplaceAllString(r.Text, "1"))
	parsed.words = words
	parsed.expect(r.Reply)
	return parsed, err == nil
}

// expect notes the expected reply if it is an error.
func (r *request) expect(reply string) {
	if strings.HasPrefix(reply, "error") || strings.HasPrefix(reply, "an error") {
		r.expectedError = reply
	}
}
