package engine

import (
	"bytes"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/glob"
)

var configCommands = []Command{
	{
		Name: "config", Arity: -2, Group: "server", Since: "2.0.0",
		Complexity: "Depends on the subcommand", Summary: "Shows and changes the configuration",
	},
	{
		Name: "config|get", Arity: -3, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "2.0.0",
		Complexity: "O(N) in the number of options", Syntax: "<pattern> [<pattern> ...]",
		Summary: "Returns the options that match patterns, with their values", Run: configGet,
	},
	{
		Name: "config|help", Arity: 2, Flags: Loading | Stale, Group: "server", Since: "5.0.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "config|resetstat", Arity: 2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "2.0.0",
		Complexity: "O(N) in the number of commands", Summary: "Resets the statistics of INFO", Run: configResetstat,
	},
	{
		Name: "config|rewrite", Arity: 2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "2.8.0",
		Complexity: "O(N) in the number of options",
		Summary:    "Saves the current options to the configuration file", Run: configRewrite,
	},
	{
		Name: "config|set", Arity: -4, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "2.0.0",
		Complexity: "O(N) in the number of options", Tips: []string{"request_policy:all_nodes",
			"response_policy:all_succeeded"},
		Syntax:  "<option> <value> [<option> <value> ...]",
		Summary: "Changes options; one invalid value rejects all changes", Run: configSet,
	},
}

// configGet replies with matching options. An option named exactly is returned with the name as the client wrote it.
func configGet(c *Call) {
	type option struct{ name, value string }
	var found []option
	seen := make(map[string]bool)
	add := func(name, shown, value string) {
		if !seen[name] {
			seen[name] = true
			found = append(found, option{shown, value})
		}
	}
	for _, pattern := range c.Args[2:] {
		if !bytes.ContainsAny(pattern, "[*?") {
			if value, ok := c.Config.Find(string(pattern)); ok {
				add(strings.ToLower(string(pattern)), string(pattern), value)
			}
			continue
		}
		for _, pair := range c.Config.Get(func(name string) bool { return glob.Match(pattern, []byte(name), true) }) {
			add(pair[0], pair[0], pair[1])
		}
	}
	c.Reply.Map(len(found))
	for _, o := range found {
		c.Reply.BulkString(o.name)
		c.Reply.BulkString(o.value)
	}
}

// notWhileLoading are options that cannot change while files are loaded.
var notWhileLoading = []string{"DIR", "APPENDONLY", "REPL-DISKLESS-LOAD"}

func configSet(c *Call) {
	if len(c.Args)%2 == 1 {
		c.Error(ErrSyntax)
		return
	}
	var pairs [][2]string
	for i := 2; i < len(c.Args); i += 2 {
		if (c.loading != nil || c.loadsAside()) &&
			slices.ContainsFunc(notWhileLoading, func(name string) bool { return Is(c.Args[i], name) }) {
			c.Error(errLoading)
			return
		}
		if Is(c.Args[i], "cluster-slot-stats-enabled") && c.beginsSlotMemory(string(c.Args[i+1])) {
			c.Error(errSlotMemory)
			return
		}
		pairs = append(pairs, [2]string{string(c.Args[i]), string(c.Args[i+1])})
	}
	c.done(c.Config.Set(pairs, c.mayProtected()))
}

// mayProtected reports whether the client may change protected options (enable-protected-configs).
func (c *Call) mayProtected() bool {
	switch c.Config.String("enable-protected-configs") {
	case "yes":
		return true
	case "local":
		return c.Session.local()
	}
	return false
}

func configResetstat(c *Call) {
	c.resetStats()
	clear(c.slotCosts)
	c.OK()
}

func configRewrite(c *Call) {
	if c.Process.ConfigFile == "" {
		c.Error("ERR The server is running without a config file")
		return
	}
	c.Config.Users = nil
	if c.Config.String("aclfile") == "" {
		for _, line := range c.users.Lines() {
			c.Config.Users = append(c.Config.Users, strings.Fields(line)[1:])
		}
	}
	if err := c.RewriteConfig(); err != nil {
		c.Host.Warn("CONFIG REWRITE failed: " + err.Error())
		c.Error("ERR Rewriting config file: " + err.Error())
		return
	}
	c.Host.Notice("CONFIG REWRITE executed with success.")
	c.OK()
}
