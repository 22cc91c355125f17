package engine

// moduleCommands are MODULE. There are no modules, but clients and dashboards ask for them.
var moduleCommands = []Command{
	{
		Name: "module", Arity: -2, Group: "server", Since: "4.0.0",
		Complexity: "Depends on the subcommand", Summary: "Manages modules; this server supports none",
	},
	{
		Name: "module|help", Arity: 2, Flags: Loading | Stale, Group: "server", Since: "5.0.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "module|list", Arity: 2, Flags: Admin | NoScript, Group: "server", Since: "4.0.0",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output_order"},
		Summary: "Lists the modules", Run: (*Call).describeModules,
	},
	{
		Name: "module|load", Arity: -3, Flags: Admin | NoScript | NoAsyncLoading, Group: "server", Since: "4.0.0",
		Complexity: "O(1)", Syntax: "<path> [<arg> ...]",
		Summary: "Returns an error: this server supports no modules", Run: refuseModule,
	},
	{
		Name: "module|loadex", Arity: -3, Flags: Admin | NoScript | NoAsyncLoading, Group: "server", Since: "7.0.0",
		Complexity: "O(1)", Syntax: "<path> [[CONFIG NAME VALUE] [CONFIG NAME VALUE]] [ARGS ...]",
		Summary: "Returns an error: this server supports no modules", Run: refuseModule,
	},
	{
		Name: "module|unload", Arity: 3, Flags: Admin | NoScript | NoAsyncLoading, Group: "server", Since: "4.0.0",
		Complexity: "O(1)", Syntax: "<name>",
		Summary: "Returns an error: this server supports no modules", Run: refuseModule,
	},
}

func refuseModule(c *Call) {
	allowed := c.Config.String("enable-module-command")
	switch {
	case allowed == "no", allowed == "local" && !c.Session.local():
		c.Error("ERR MODULE command not allowed. If the enable-module-command option is set to \"local\", you can " +
			"run it from a local connection, " +
			"otherwise you need to set this option in the configuration file, and then restart the server.")
	case Is(c.Args[1], "UNLOAD"):
		c.Error("ERR Error unloading module: no such module with that name")
	default:
		c.Host.Warn("MODULE " + string(c.Args[1]) + ": this server has no modules")
		c.Error("ERR Error loading the extension. Please check the server logs.")
	}
}
