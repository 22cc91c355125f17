package steps

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
)

// A server under development lacks commands. If the harness itself needs a missing command to form a cluster, the
// scenario is unsupported; if a scenario sends it, the scenario fails. Both name the command, so that reports can group
// scenarios by the command they wait for.

// missingCommand is the error for a command that the server does not have.
type missingCommand struct {
	Command string // "CLUSTER MEET"
	Node    string
	Reply   string
}

func (a *missingCommand) Error() string {
	return reports.NotThere(a.Command, "node "+a.Node+" answered "+a.Reply)
}

func isMissingCommand(err error) bool {
	var a *missingCommand
	return errors.As(err, &a)
}

// unknownCommand matches the errors by which servers reject a command that they do not have. It does not match "Unknown
// node", or a command that is not allowed.
var unknownCommand = regexp.MustCompile(
	`(?i)\b(unknown|unsupported|unrecognized|undefined|invalid|no such)\b.{0,12}\b(command|subcommand|cmd)\b|` +
		`\b(command|subcommand)\b.*\b(unknown|not (found|known|recognized))\b|\bnot (yet )?(supported|implemented)\b|\bunimplemented\b|` +
		`\bno (handler|implementation)\b|\b(bad|illegal) (command|cmd)\b|\b(know|understand|handle|support|recognize) (the |this )?(command|cmd)\b`)

func isUnknownCommand(reply wireValue) bool {
	return reply.IsError() && unknownCommand.MatchString(reply.Text)
}

// containers lists the commands that have subcommands.
var containers = []string{"ACL", "CLIENT", "CLUSTER", "COMMAND", "CONFIG", "DEBUG", "FUNCTION", "LATENCY", "MEMORY",
	"OBJECT", "PUBSUB", "SCRIPT", "SLOWLOG", "XGROUP", "XINFO"}

// commandName returns the command of a request with its subcommand: "GET", "CLUSTER MEET".
func commandName(args []string) string {
	name := strings.ToUpper(args[0])
	if len(args) > 1 && slices.Contains(containers, name) {
		name += " " + strings.ToUpper(args[1])
	}
	return name
}

// missingCommandIn returns the command of a request if the reply says that the server does not have it, otherwise "".
func missingCommandIn(args []string, reply wireValue) string {
	if len(args) == 0 || !isUnknownCommand(reply) {
		return ""
	}
	return commandName(args)
}
