package control

import (
	"regexp"
	"strings"
	"unicode"
)

// inCommands has the routes and query parameters that the API's texts propose, with their commands and flags.
var inCommands = strings.NewReplacer(
	"?force=true", "--force", "?drain=true", "--drain", "?lost=true", "--lost", "?drop_keys_of=", "--drop-keys-of ",
	"with force", "with --force",
	"POST /cluster/migration/start", "clusterspec ctl move", "POST /cluster/slots/assign", "clusterspec ctl assign",
	"POST /cluster/plans", "clusterspec ctl rebalance",
	"GET /cluster/nodes", "clusterspec ctl nodes", "GET /operations", "clusterspec ctl operations")

var failoverAdvice = regexp.MustCompile(`fail over to (\S+) with the mode (\w+)`)

// inFlags translates a text of the API for the terminal.
func inFlags(text string) string {
	text = failoverAdvice.ReplaceAllString(text, "run clusterspec ctl failover $1 --mode $2")
	return printable(inCommands.Replace(text))
}

// printable replaces control characters, so that the name of a key cannot control the terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '?'
		}
		return r
	}, text)
}
