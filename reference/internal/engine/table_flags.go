package engine

// Flags are properties of a command. Those in COMMAND have the names and order of Redis.
type Flags uint32

// The flags of a command (CMD_*).
const (
	Write           Flags = 1 << iota // may change keys
	ReadOnly                          // reads keys
	DenyOOM                           // may need more memory
	OfModule                          // of a module in Redis: in no ACL category
	Admin                             // administrative
	PubSub                            // Pub/Sub
	NoScript                          // not allowed in scripts
	Blocking                          // may block the client
	Loading                           // allowed while data is loaded
	Stale                             // allowed on a replica with stale data
	SkipMonitor                       // sends itself to MONITOR
	SkipSlowlog                       // its arguments are secret
	AsksItself                        // implies ASKING (RESTORE-ASKING)
	Fast                              // constant or logarithmic time
	NoAuth                            // allowed before authentication
	NoMandatoryKeys                   // keys are optional
	NoAsyncLoading                    // not allowed during async loading on a replica
	NoMulti                           // not allowed in a transaction
	MovableKeys                       // positions of keys depend on other arguments (Keys.Find)
	AllowBusy                         // allowed while a script is running too long
	MayReplicate                      // writes to the replication stream without being a write; not shown
	Protected                         // needs enable-debug-command; not shown
	ShardChannel                      // its keys are sharded channels; not shown
	NotQueued                         // runs immediately inside MULTI; not shown
	RunsScript                        // runs a script that may write; not shown
	InSubscription                    // allowed for RESP2 clients with subscriptions; not shown
	Peeks                             // does not update the access time of keys; not shown

	// ACL categories that do not follow from other flags or the group (seventh element of COMMAND).
	Keyspace
	Connection
	AdminCategory
	Dangerous
	OfElements // for lists, sets and sorted sets
)

// flagNames has the names in COMMAND, in the order of the constants.
var flagNames = [...]string{
	"write", "readonly", "denyoom", "module", "admin", "pubsub", "noscript", "blocking", "loading", "stale",
	"skip_monitor", "skip_slowlog",
	"asking", "fast", "no_auth", "no_mandatory_keys", "no_async_loading", "no_multi", "movablekeys", "allow_busy",
}

// Has reports whether any of the flags is set.
func (f Flags) Has(x Flags) bool { return f&x != 0 }

// Names returns the flags in COMMAND.
func (f Flags) Names() []string {
	var names []string
	for i, name := range flagNames {
		if f.Has(1 << i) {
			names = append(names, name)
		}
	}
	return names
}

// Categories returns the ACL categories of a command, in Redis's order. Most follow from its flags and group
// (setImplicitACLCategories and commands/*.json).
func (cmd *Command) Categories() []string {
	var names []string
	if cmd.Flags.Has(OfModule) {
		return nil
	}
	for _, category := range categories {
		if category.has(cmd) {
			names = append(names, category.name)
		}
	}
	return names
}

// categories are all ACL categories.
var categories = []struct {
	name string
	has  func(*Command) bool
}{
	{"keyspace", func(cmd *Command) bool { return cmd.Flags.Has(Keyspace) || cmd.belongsTo("generic") }},
	{"read", func(cmd *Command) bool { return cmd.Flags.Has(ReadOnly) && cmd.Group != "scripting" }},
	{"write", func(cmd *Command) bool { return cmd.Flags.Has(Write) }},
	{"set", func(cmd *Command) bool { return cmd.Flags.Has(OfElements) || cmd.belongsTo("set") }},
	{"sortedset", func(cmd *Command) bool { return cmd.Flags.Has(OfElements) || cmd.belongsTo("sorted-set") }},
	{"list", func(cmd *Command) bool { return cmd.Flags.Has(OfElements) || cmd.belongsTo("list") }},
	{"hash", func(cmd *Command) bool { return cmd.belongsTo("hash") }},
	{"string", func(cmd *Command) bool { return cmd.belongsTo("string") }},
	{"array", func(cmd *Command) bool { return cmd.belongsTo("array") }},
	{"bitmap", func(cmd *Command) bool { return cmd.belongsTo("bitmap") }},
	{"hyperloglog", func(cmd *Command) bool { return cmd.belongsTo("hyperloglog") }},
	{"geo", func(cmd *Command) bool { return cmd.belongsTo("geo") }},
	{"stream", func(cmd *Command) bool { return cmd.belongsTo("stream") }},
	{"pubsub", func(cmd *Command) bool { return cmd.Flags.Has(PubSub) }},
	{"admin", func(cmd *Command) bool { return cmd.Flags.Has(Admin | AdminCategory) }},
	{"fast", func(cmd *Command) bool { return cmd.Flags.Has(Fast) }},
	{"slow", func(cmd *Command) bool { return !cmd.Flags.Has(Fast) }},
	{"blocking", func(cmd *Command) bool { return cmd.Flags.Has(Blocking) }},
	{"dangerous", func(cmd *Command) bool { return cmd.Flags.Has(Admin | Dangerous) }},
	{"connection", func(cmd *Command) bool { return cmd.Flags.Has(Connection) || cmd.belongsTo("connection") }},
	{"transaction", func(cmd *Command) bool { return cmd.belongsTo("transactions") }},
	{"scripting", func(cmd *Command) bool { return cmd.belongsTo("scripting") }},
}

// belongsTo reports whether a command is in the category of its group, which a flag can override.
func (cmd *Command) belongsTo(group string) bool {
	return cmd.Group == group && cmd.Run != nil && !cmd.Flags.Has(Keyspace|Connection|AdminCategory|OfElements)
}
