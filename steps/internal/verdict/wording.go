package verdict

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// Wording is how one server refuses commands that it does not have, if UnknownCommand does not match that. It is learnt
// from the replies to made-up commands, and not changed once scenarios run. With a nil Wording, only UnknownCommand
// applies.
type Wording struct {
	refusals []refusal
	present  map[string]bool // commands that the server has accepted
}

// refusal is the reply to a made-up command, in lower case.
type refusal struct {
	container  string // "CLUSTER" for its subcommands, "" for commands
	head, tail string // the text before and after the arguments
	quotes     bool   // it repeats arguments; otherwise head is the whole text
}

// The name and the argument of made-up commands.
const (
	madeUpName     = "clusterspecnosuch"
	madeUpArgument = "clusterspecword"
)

// MadeUpRequests returns requests for a subcommand of a container that no server has, or for such a command if the
// container is "". Some servers answer differently without arguments. That is only tried where it matters most, since
// servers under development crash on requests that are shorter than they expect.
func MadeUpRequests(container string) [][]string {
	bare := append(strings.Fields(container), madeUpName)
	requests := [][]string{slices.Concat(bare, []string{madeUpArgument, madeUpArgument})}
	if container == "" || container == "CLUSTER" {
		requests = append(requests, bare)
	}
	return requests
}

// aboutState matches errors that say nothing about the command, because the node would refuse others too.
var aboutState = regexp.MustCompile(
	`^(MOVED|ASK|TRYAGAIN|CROSSSLOT|CLUSTERDOWN|MASTERDOWN|LOADING|BUSY|NOAUTH|NOPERM|DENIED)\b|support disabled`)

// Learn notes the reply to one of the MadeUpRequests of a container.
func (w *Wording) Learn(container string, reply wire.Value) {
	if !reply.IsError() || IsUnknownCommand(reply) || aboutState.MatchString(reply.Text) {
		return
	}
	r, text := refusal{container: container}, strings.ToLower(reply.Text)
	if r.head, _, r.quotes = strings.Cut(text, madeUpArgument); r.quotes {
		r.tail = text[strings.LastIndex(text, madeUpArgument)+len(madeUpArgument):]
	}
	w.refusals = append(w.refusals, r)
}

// Has notes that the server has a command. If it later refuses a form of it in the words for a missing command, as
// with "syntax error", the command does not count as missing.
func (w *Wording) Has(command string) {
	if w.present == nil {
		w.present = map[string]bool{}
	}
	w.present[command] = true
}

// IsPresent reports whether the server is known to have a command.
func (w *Wording) IsPresent(command string) bool { return w != nil && w.present[command] }

// MissingCommandIn returns the command of a well-formed request if the reply says that the server does not have it,
// otherwise "".
func (w *Wording) MissingCommandIn(args []string, reply wire.Value) string {
	if command := MissingCommandIn(args, reply); command != "" || w == nil || len(args) == 0 || !reply.IsError() {
		return command
	}
	command := show.CommandName(args)
	if w.IsPresent(command) || !slices.ContainsFunc(w.refusals, func(r refusal) bool { return r.fits(args, reply) }) {
		return ""
	}
	return command
}

// fits reports whether a reply is this refusal, with the request's name in place of the made-up one.
func (r refusal) fits(args []string, reply wire.Value) bool {
	name := args[0]
	if r.container != "" {
		if len(args) < 2 || !strings.EqualFold(name, r.container) {
			return false
		}
		name = args[1]
	}
	named := strings.NewReplacer(madeUpName, strings.ToLower(name)).Replace
	text := strings.ToLower(reply.Text)
	if !r.quotes {
		return text == named(r.head)
	}
	return strings.HasPrefix(text, named(r.head)) && strings.HasSuffix(text, named(r.tail))
}

// MalformedRequest matches expected errors about a malformed request. Many servers answer such a request as if they did
// not have the command.
var MalformedRequest = regexp.MustCompile(
	`(?i)\b(unknown|wrong number|syntax|invalid|not an integer|out of range)\b|begins with "ERR"$`)

type wordingKey struct{}

// WithWording returns a context for the scenarios on a server with this wording.
func WithWording(ctx context.Context, w *Wording) context.Context {
	return context.WithValue(ctx, wordingKey{}, w)
}

// WordingIn returns the wording of a context, or nil.
func WordingIn(ctx context.Context) *Wording {
	w, _ := ctx.Value(wordingKey{}).(*Wording)
	return w
}
