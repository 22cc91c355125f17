package engine

import (
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Command is a row of the command table. COMMAND, routing, dispatch and the documentation use it.
type Command struct {
	Name       string // "get"; "cluster|nodes" is the subcommand NODES of "cluster"
	Arity      int    // number of arguments including the name; negative: at least
	Flags      Flags
	Keys       Keys
	Channels   ChannelArgs
	Group      string   // as in COMMAND DOCS
	Since      string   // version of Redis
	Complexity string   // in O notation
	Summary    string   // one sentence
	Syntax     string   // arguments of a subcommand, for HELP
	Tips       []string // command tips, for clients that send a command to several nodes (eighth element of COMMAND)
	Reply      string   // description of the reply
	Errors     []Failure

	// Run executes the command after all checks. Containers have none.
	Run func(*Call)
	// FlagsOf returns the flags of a request if they depend on its arguments. It is set for scripts, which may declare
	// flags.
	FlagsOf func(e *Engine, args [][]byte) Flags

	subcommands []*Command
	event       keyEvent
	index       int  // of its counters in Engine.stats
	quick       bool // too fast to be timed separately
}

// Failure is an error reply of a command. docs/generated/cluster-commands.md lists those of CLUSTER, and a test
// triggers each of them, on a node of ours and on redis-server.
type Failure struct {
	Text string // the reply without "-"; <word> is a variable part
	When string // completes a sentence that starts with "when"
}

// takes reports whether n arguments are valid.
func (cmd *Command) takes(n int) bool { return n == cmd.Arity || cmd.Arity < 0 && n >= -cmd.Arity }

// ShownName returns the name in errors: Redis modules use upper case.
func (cmd *Command) ShownName() string {
	if cmd.Flags.Has(OfModule) {
		return strings.ToUpper(cmd.Name)
	}
	return cmd.Name
}

// Call is an execution of a command.
type Call struct {
	*Engine
	Session *Session
	Cmd     *Command
	Args    [][]byte     // the request, including the name; valid during the call
	Reply   *resp.Writer // where the reply goes

	flags         Flags     // of Cmd, or of this request if they differ
	first         []byte    // the key that the request was routed by
	firstSlot     slot.Slot // and its slot
	InTransaction bool      // run by EXEC or a script: it must not block
	InScript      bool      // run by a script
	script        *Call     // the request that runs the script
	anySlot       bool      // a script with undeclared keys, which may be in any slot
	Changes       int       // number of changes (server.dirty)
	Rewritten     bool      // Rewrite was called
	errorCounted  bool      // the error was counted for a command that it ran
	status        Status
	took          clock.Micros // its duration, if there is a Stopwatch
}

// Changed reports n changes to the keyspace. A command with changes is propagated.
func (c *Call) Changed(n int) { c.Changes += n }

// Rewrite propagates args instead of the original request. Further calls add commands.
func (c *Call) Rewrite(args ...[]byte) {
	c.Rewritten = true
	c.propagate(args...)
}

// Close ends the connection after the reply.
func (c *Call) Close() { c.status = Closing }

// OK replies OK.
func (c *Call) OK() { c.Reply.Simple("OK") }

// Error replies with an error; text begins with the code.
func (c *Call) Error(text string) { c.Reply.Error(text) }
