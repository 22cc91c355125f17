package engine

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/glob"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// introspectionCommands are COMMAND and its subcommands.
var introspectionCommands = []Command{
	{
		Name: "command", Arity: -1, Flags: Loading | Stale | Connection, Group: "server",
		Since: "2.8.13", Complexity: "O(N) in the number of commands",
		Tips: []string{"nondeterministic_output_order"}, Summary: "Describes all commands", Run: commandInfo,
	},
	{
		Name: "command|count", Arity: 2, Flags: Loading | Stale | Connection, Group: "server", Since: "2.8.13",
		Complexity: "O(1)", Summary: "Counts the commands", Run: commandCount,
	},
	{
		Name: "command|docs", Arity: -2, Flags: Loading | Stale | Connection, Group: "server", Since: "7.0.0",
		Complexity: "O(N) in the number of commands", Tips: []string{"nondeterministic_output_order"},
		Syntax: "[<command-name> ...]", Summary: "Returns the documentation of commands", Run: commandDocs,
	},
	{
		Name: "command|getkeys", Arity: -4, Flags: Loading | Stale | Connection, Group: "server", Since: "2.8.13",
		Complexity: "O(N) in the number of arguments", Syntax: "<full-command>",
		Summary: "Finds the keys among the arguments of a command", Run: commandGetkeys,
	},
	{
		Name: "command|getkeysandflags", Arity: -4, Flags: Loading | Stale | Connection,
		Group: "server", Since: "7.0.0",
		Complexity: "O(N) in the number of arguments",
		Syntax:     "<full-command>",
		Summary:    "Finds the keys among the arguments of a command, with their access flags",
		Run:        commandGetkeys,
	},
	{
		Name: "command|help", Arity: 2, Flags: Loading | Stale | Connection, Group: "server", Since: "5.0.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "command|info", Arity: -2, Flags: Loading | Stale | Connection, Group: "server", Since: "2.8.13",
		Complexity: "O(N) in the number of commands", Tips: []string{"nondeterministic_output_order"},
		Syntax: "[<command-name> ...]", Summary: "Describes the given commands, or all", Run: commandInfo,
	},
	{
		Name: "command|list", Arity: -2, Flags: Loading | Stale | Connection, Group: "server", Since: "7.0.0",
		Complexity: "O(N) in the number of commands", Tips: []string{"nondeterministic_output_order"},
		Syntax:  "[FILTERBY <ACLCAT <category>|PATTERN <pattern>|MODULE <name>>]",
		Summary: "Lists the names of all commands, or of those that match a filter", Run: commandList,
	},
}

func commandCount(c *Call) { c.Reply.Int(int64(len(c.names.all))) }

func commandInfo(c *Call) {
	if len(c.Args) <= 2 {
		c.Reply.Array(len(c.names.all))
		for _, cmd := range c.names.all {
			c.writeInfo(c.Reply, cmd)
		}
		return
	}
	c.Reply.Array(len(c.Args) - 2)
	for _, name := range c.Args[2:] {
		if cmd := c.names.fullName(name); cmd != nil {
			c.writeInfo(c.Reply, cmd)
		} else {
			c.Reply.Null()
		}
	}
}

// fullName finds a command or, as "config|get", a subcommand.
func (t *commandTable) fullName(name []byte) *Command {
	lower := make([]byte, len(name))
	for i, b := range name {
		lower[i] = ToLower(b)
	}
	return t.byName[string(lower)]
}

// writeInfo writes the ten elements of COMMAND INFO.
func (e *Engine) writeInfo(w *resp.Writer, cmd *Command) {
	keys := &cmd.Keys
	if e.Defects.Has(defect.InfoWithoutKeys) {
		keys = new(Keys)
	}
	w.Array(10)
	w.BulkString(cmd.Name)
	w.Int(int64(cmd.Arity))
	writeNames(w, cmd.Flags.Names())
	w.Int(int64(keys.First))
	w.Int(int64(keys.Last))
	w.Int(int64(keys.Step))
	categories := cmd.Categories()
	w.Set(len(categories))
	for _, name := range categories {
		w.Simple("@" + name)
	}
	w.Set(len(cmd.Tips))
	for _, tip := range cmd.Tips {
		w.BulkString(tip)
	}
	writeKeySpecs(w, cmd.Keys.specs())
	if cmd.subcommands == nil {
		w.Set(0)
		return
	}
	w.Array(len(cmd.subcommands))
	for _, sub := range cmd.subcommands {
		e.writeInfo(w, sub)
	}
}

// writeNames writes flags or categories.
func writeNames(w *resp.Writer, names []string) {
	w.Set(len(names))
	for _, name := range names {
		w.Simple(name)
	}
}

// keySpec is a key specification: where the first key is, and how the others follow.
type keySpec struct {
	access  Access
	word    string // the keys begin after this keyword; empty: at a fixed position
	counted bool   // the position has the number of keys, which follow it
	begin   int    // the position, or where the search for the keyword starts
	hidden  bool   // not_key or unknown position
	// distance of the last key from the first (negative: from the end of the request), and between keys
	last, step int
	half       bool // the keys end in the middle of the remaining arguments
}

// specs returns the key specifications: one for all keys at fixed positions, or one for each if their flags differ, one
// for keys after a number, one for keys after a keyword, and one for each key that clients cannot find.
func (k *Keys) specs() []keySpec {
	var specs []keySpec
	switch len(k.Access) {
	case 0:
	case 1:
		last := k.Last
		if last > 0 {
			last -= k.First
		}
		specs = append(specs, keySpec{access: k.Access[0], begin: k.First, last: last, step: k.Step})
	default:
		for i, access := range k.Access {
			last := 0
			if i == len(k.Access)-1 {
				last = min(k.Last, 0)
			}
			specs = append(specs, keySpec{access: access, begin: k.First + i*k.Step, last: last, step: 1})
		}
	}
	if counted := k.Counted; counted != nil {
		specs = append(specs,
			keySpec{access: counted.Access, counted: true, begin: counted.At, step: max(k.CountedStep, 1)})
	}
	if word := k.Keyword; word != nil {
		specs = append(specs,
			keySpec{access: word.Access, word: word.Word, begin: word.From, last: -1, step: 1, half: word.Half})
	}
	if store := k.Store; store != nil {
		for _, word := range store.Words {
			specs = append(specs, keySpec{access: store.Access, word: word, begin: store.From, step: 1})
		}
	}
	for _, access := range k.Hidden {
		specs = append(specs, keySpec{access: access, hidden: true})
	}
	return specs
}

// writeKeySpecs writes the ninth element of COMMAND INFO.
func writeKeySpecs(w *resp.Writer, specs []keySpec) {
	w.Set(len(specs))
	for _, spec := range specs {
		w.Map(3)
		w.BulkString("flags")
		writeNames(w, spec.access.Names())

		if spec.hidden {
			for _, part := range []string{"begin_search", "find_keys"} {
				w.BulkString(part)
				w.Map(2)
				w.BulkString("type")
				w.BulkString("unknown")
				w.BulkString("spec")
				w.Map(0)
			}
			continue
		}
		w.BulkString("begin_search")
		w.Map(2)
		w.BulkString("type")
		if spec.word == "" {
			w.BulkString("index")
			w.BulkString("spec")
			w.Map(1)
			w.BulkString("index")
		} else {
			w.BulkString("keyword")
			w.BulkString("spec")
			w.Map(2)
			w.BulkString("keyword")
			w.BulkString(spec.word)
			w.BulkString("startfrom")
		}
		w.Int(int64(spec.begin))

		w.BulkString("find_keys")
		w.Map(2)
		w.BulkString("type")
		if spec.counted {
			w.BulkString("keynum")
			w.BulkString("spec")
			w.Map(3)
			w.BulkString("keynumidx")
			w.Int(0)
			w.BulkString("firstkey")
			w.Int(1)
			w.BulkString("keystep")
			w.Int(int64(spec.step))
			continue
		}
		w.BulkString("range")
		w.BulkString("spec")
		w.Map(3)
		w.BulkString("lastkey")
		w.Int(int64(spec.last))
		w.BulkString("keystep")
		w.Int(int64(spec.step))
		w.BulkString("limit")
		w.Int(int64(2 * CountTrue(spec.half)))
	}
}

func commandDocs(c *Call) {
	commands := c.names.all
	if len(c.Args) > 2 {
		commands = nil
		for _, name := range c.Args[2:] {
			if cmd := c.names.fullName(name); cmd != nil {
				commands = append(commands, cmd)
			}
		}
	}
	c.Reply.Map(len(commands))
	for _, cmd := range commands {
		writeDocs(c.Reply, cmd)
	}
}

// writeDocs writes the name and documentation of a command.
func writeDocs(w *resp.Writer, cmd *Command) {
	arguments, successor := syntaxes[cmd.Name], successors[cmd.Name]
	isInternal := slices.Contains(internalCommands, cmd.Name)
	w.BulkString(cmd.Name)
	w.Map(3 + CountTrue(cmd.Complexity != "", isInternal || successor.since != "", successor.since != "",
		successor.since != "", arguments != nil, cmd.subcommands != nil))
	for _, field := range [][2]string{{"summary", cmd.Summary}, {"since", cmd.Since}, {"group", cmd.Group},
		{"complexity", cmd.Complexity}} {
		if field[1] != "" {
			w.BulkString(field[0])
			w.BulkString(field[1])
		}
	}
	switch {
	case isInternal:
		w.BulkString("doc_flags")
		writeNames(w, []string{"syscmd"})
	case successor.since != "":
		w.BulkString("doc_flags")
		writeNames(w, []string{"deprecated"})
		w.BulkString("deprecated_since")
		w.BulkString(successor.since)
		w.BulkString("replaced_by")
		w.BulkString(successor.text)
	}
	if arguments != nil {
		w.BulkString("arguments")
		writeArguments(w, arguments)
	}
	if cmd.subcommands != nil {
		w.BulkString("subcommands")
		w.Map(len(cmd.subcommands))
		for _, sub := range cmd.subcommands {
			writeDocs(w, sub)
		}
	}
}

// commandGetkeys is COMMAND GETKEYS, and GETKEYSANDFLAGS, which adds the flags of each key.
func commandGetkeys(c *Call) {
	request := c.Args[2:]
	cmd, _ := c.names.lookup(request)
	switch {
	case cmd == nil:
		c.Error("ERR Invalid command specified")
		return
	case !cmd.Keys.any() || cmd.Flags.Has(ShardChannel):
		c.Error("ERR The command has no key arguments")
		return
	case !cmd.takes(len(request)):
		c.CrashWith(defect.GetkeysCrashes)
		c.Error("ERR Invalid number of arguments specified for command")
		return
	}
	var walk keyWalk
	var found [][]byte
	walk.enter(cmd, request)
	for key, ok := walk.next(); ok; key, ok = walk.next() {
		found = append(found, key)
	}
	if found == nil && !cmd.Flags.Has(NoMandatoryKeys) {
		c.Error("ERR Invalid arguments specified for command")
		return
	}
	if found == nil && c.Defects.Has(defect.KeylessEvalRefused) {
		c.Error("ERR Invalid arguments specified for command")
		return
	}
	found = c.distortGetKeys(cmd, request, found)
	if cmd.Name == "migrate" && c.Defects.Has(defect.GetKeysOmitsMigrateKeys) {
		found = request[3:4]
	}
	if c.Defects.Has(defect.GetKeysReturnsFirst) {
		found = found[:min(len(found), 1)]
	}
	withFlags := c.Cmd.Name == "command|getkeysandflags"
	c.Reply.Array(len(found))
	for n, key := range found {
		if withFlags {
			c.Reply.Array(2)
		}
		c.Reply.Bulk(key)
		if withFlags {
			writeNames(c.Reply, cmd.Keys.accessOf(request, n).Names())
		}
	}
}

func commandList(c *Call) {
	admits := func(*Command) bool { return true }
	switch {
	case len(c.Args) == 2:
	case len(c.Args) != 5 || !Is(c.Args[2], "FILTERBY"):
		c.Error(ErrSyntax)
		return
	case Is(c.Args[3], "MODULE"):
		admits = func(*Command) bool { return false } // there are no modules
	case Is(c.Args[3], "ACLCAT"):
		admits = func(cmd *Command) bool { return cmd.isIn(string(c.Args[4])) }
	case Is(c.Args[3], "PATTERN"):
		admits = func(cmd *Command) bool { return glob.Match(c.Args[4], []byte(cmd.Name), true) }
	default:
		c.Error(ErrSyntax)
		return
	}
	WriteStrings(c.Reply, table.namesWhere(admits))
}

// isIn reports whether a command is in an ACL category, given without @ in any case.
func (cmd *Command) isIn(category string) bool {
	return slices.ContainsFunc(cmd.Categories(), func(name string) bool { return strings.EqualFold(category, name) })
}

// namesWhere returns the names of the commands and subcommands that match.
func (t *commandTable) namesWhere(admits func(*Command) bool) (names []string) {
	for _, cmd := range t.all {
		for _, one := range append([]*Command{cmd}, cmd.subcommands...) {
			if admits(one) {
				names = append(names, one.Name)
			}
		}
	}
	return names
}
