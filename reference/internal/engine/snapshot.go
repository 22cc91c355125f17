package engine

// saveCommands are SAVE, BGSAVE, LASTSAVE and BGREWRITEAOF.
var saveCommands = []Command{
	{
		Name: "save", Arity: 1, Flags: Admin | NoScript | NoAsyncLoading | NoMulti, Group: "server", Since: "1.0.0",
		Complexity: "O(N) in the number of keys", Summary: "Saves a snapshot to disk and replies when it is complete",
		Run: save,
	},
	{
		Name: "bgsave", Arity: -1, Flags: Admin | NoScript | NoAsyncLoading, Group: "server", Since: "1.0.0",
		Complexity: "O(1)", Summary: "Starts to save a snapshot to disk in the background", Run: bgsave,
	},
	{
		Name: "lastsave", Arity: 1, Flags: Loading | Stale | Fast | AdminCategory | Dangerous,
		Group: "server", Since: "1.0.0",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"},
		Summary: "Returns the Unix time at which the last snapshot was saved", Run: lastsave,
	},
	{
		Name: "bgrewriteaof", Arity: 1, Flags: Admin | NoScript | NoAsyncLoading, Group: "server", Since: "1.0.0",
		Complexity: "O(1)",
		Summary:    "Starts to rewrite the append-only file in the background, to make it shorter", Run: bgrewriteaof,
	},
}

const (
	errSaving       = "ERR Background save already in progress"
	errOtherRewrite = "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE in " +
		"order to schedule a BGSAVE whenever possible."
)

func save(c *Call) {
	if c.saver.saving() {
		c.Error(errSaving)
		return
	}
	c.saver.due = true
	c.saver.asked = append(c.saver.asked, c.Session)
	c.Block(0, nil)
	c.Session.wait.stays = true
}

func bgsave(c *Call) {
	switch {
	case len(c.Args) > 2, len(c.Args) == 2 && !Is(c.Args[1], "SCHEDULE"):
		c.Error(ErrSyntax)
	case c.saver.saving():
		c.Error(errSaving)
	case c.saver.run != nil && len(c.Args) == 1:
		c.Error(errOtherRewrite)
	case c.saver.run != nil:
		c.saver.due = true
		c.Reply.Simple("Background saving scheduled")
	default:
		c.saver.due = true
		c.Reply.Simple("Background saving started")
	}
}

func lastsave(c *Call) { c.Reply.Int(int64(c.saver.lastSave) / 1000) }
