package verdict

import (
	"errors"
	"regexp"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// A server under development lacks commands. If the harness itself needs a missing command to form a cluster, the
// scenario is unsupported; if a scenario sends it, the scenario fails. Both name the command, so that reports can group
// scenarios by the command they wait for.

// MissingCommand is the error for a command that the server does not have.
type MissingCommand struct {
	Command string // "CLUSTER MEET"
	Node    string
	Reply   string
}

func (a *MissingCommand) Error() string {
	return reports.NotThere(a.Command, "node "+a.Node+" answered "+a.Reply)
}

// IsMissingCommand reports whether an error is, or wraps, a MissingCommand.
func IsMissingCommand(err error) bool {
	var a *MissingCommand
	return errors.As(err, &a)
}

// UnknownCommand matches the errors by which servers reject a command that they do not have. It does not match "Unknown
// node", or a command that is not allowed.
var UnknownCommand = regexp.MustCompile(
	`(?i)\b(unknown|unsupported|unrecognized|undefined|invalid|no such)\b.{0,12}\b(command|subcommand|cmd)\b|` +
		`\b(command|subcommand)\b.*\b(unknown|not (found|known|recognized))\b|\bnot (yet )?(supported|implemented)\b|\bunimplemented\b|` +
		`\bno (handler|implementation)\b|\b(bad|illegal) (command|cmd)\b|\b(know|understand|handle|support|recognize) (the |this )?(command|cmd)\b`)

// IsUnknownCommand reports whether a reply says that the server does not have the command.
func IsUnknownCommand(reply wire.Value) bool {
	return reply.IsError() && UnknownCommand.MatchString(reply.Text)
}

// MissingCommandIn returns the command of a request if the reply says that the server does not have it, otherwise "".
func MissingCommandIn(args []string, reply wire.Value) string {
	if len(args) == 0 || !IsUnknownCommand(reply) {
		return ""
	}
	return show.CommandName(args)
}
