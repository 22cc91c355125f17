package engine

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"strings"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// aclCommands are the subcommands of ACL. Package acl implements the rules.
var aclCommands = []Command{
	{
		Name: "acl", Arity: -2, Group: "server", Since: "6.0.0",
		Complexity: "Depends on the subcommand", Summary: "Manages users and their permissions",
	},
	{
		Name: "acl|cat", Arity: -2, Flags: NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of commands", Syntax: "[<category>]",
		Summary: "Lists all ACL categories, or the commands in one of them", Run: aclCat,
	},
	{
		Name: "acl|deluser", Arity: -3, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of connections", Syntax: "<username> [<username> ...]",
		Summary: "Deletes users and closes their connections", Run: aclDeluser,
	},
	{
		Name: "acl|dryrun", Arity: -4, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "7.0.0",
		Complexity: "O(1)", Syntax: "<username> <command> [<arg> ...]",
		Summary: "Checks whether a user may run a command, without running it", Run: aclDryrun,
	},
	{
		Name: "acl|genpass", Arity: -2, Flags: NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(1)", Syntax: "[<bits>]",
		Summary: "Returns a random password in hexadecimal, with 256 bits by default", Run: aclGenpass,
	},
	{
		Name: "acl|getuser", Arity: 3, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of rules", Syntax: "<username>",
		Summary: "Returns the flags, password hashes and permissions of a user", Run: aclGetuser,
	},
	{
		Name: "acl|help", Arity: 2, Flags: Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "acl|list", Arity: 2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of users",
		Summary:    "Lists the users in the format of an ACL file", Run: aclList,
	},
	{
		Name: "acl|load", Arity: 2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of users",
		Summary:    "Replaces the users with those in the ACL file, unless it has errors", Run: aclLoad,
	},
	{
		Name: "acl|log", Arity: -2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of entries", Syntax: "[<count> | RESET]",
		Summary: "Lists denied commands and logins, newest first, or clears this log", Run: aclLog,
	},
	{
		Name: "acl|save", Arity: 2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of users", Summary: "Writes the users to the ACL file", Run: aclSave,
	},
	{
		Name: "acl|setuser", Arity: -3, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of rules", Syntax: "<username> <rule> [<rule> ...]",
		Summary: "Creates or changes a user; one invalid rule rejects all changes", Run: aclSetuser,
	},
	{
		Name: "acl|users", Arity: 2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(N) in the number of users", Summary: "Lists the names of all users", Run: aclUsers,
	},
	{
		Name: "acl|whoami", Arity: 2, Flags: NoScript | Loading | Stale, Group: "server", Since: "6.0.0",
		Complexity: "O(1)", Summary: "Returns the user name of this connection", Run: aclWhoami,
	},
}

// absentCommands are Redis commands that this node lacks. ACL rules may name them, so that it accepts ACL files of
// redis-server.
var absentCommands = []acl.Command{
	{Name: "pfdebug", Categories: []string{"write", "hyperloglog", "admin", "slow", "dangerous"}},
	{Name: "pfselftest", Categories: []string{"hyperloglog", "admin", "slow", "dangerous"}},
}

// UsersFile is the ACL file (aclfile).
type UsersFile interface {
	Read() ([]byte, error)
	// Write replaces the whole file atomically.
	Write([]byte) error
}

// DeclareUsers creates the users of the configuration or of the ACL file.
func (e *Engine) DeclareUsers() error {
	path := e.Config.String("aclfile")
	switch {
	case path == "":
		if err := e.users.Declare(e.Config.Users); err != nil {
			return err
		}
	case len(e.Config.Users) > 0:
		return errors.New(
			"there are users both in the configuration and, by aclfile, in a file of their own: keep them in one place")
	default:
		if err := e.loadUsers(path); err != nil {
			return err
		}
	}
	e.usersChanged()
	return nil
}

// loadUsers replaces the users by those of the ACL file. Errors are worded as in Redis.
func (e *Engine) loadUsers(path string) error {
	text, err := e.UsersFile.Read()
	if err != nil {
		if reason := (*fs.PathError)(nil); errors.As(err, &reason) {
			err = reason.Err
		}
		return fmt.Errorf("Error loading ACLs, opening file '%s': %w", path, err)
	}
	return e.users.Load(string(text), path)
}

func aclWhoami(c *Call) { c.Reply.BulkString(c.Session.user.Name) }

func aclUsers(c *Call) {
	all := c.users.All()
	c.Reply.Array(len(all))
	for _, user := range all {
		c.Reply.BulkString(user.Name)
	}
}

func aclList(c *Call) { WriteStrings(c.Reply, c.users.Lines()) }

func aclSetuser(c *Call) {
	name, rules := string(c.Args[2]), make([]string, len(c.Args)-3)
	for i := range rules {
		rules[i] = string(c.Args[i+3])
	}
	if !acl.ValidName(name) {
		c.Error("ERR Usernames can't contain spaces or null characters")
		return
	}
	c.setUser(name, rules)
}

// setUser applies rules to a user and replies.
func (c *Call) setUser(name string, rules []string) {
	user, before := c.users.Find(name), acl.User{}
	if user != nil {
		before = *user
	}
	if err := c.users.Change(name, rules); err != nil {
		c.done(err)
		return
	}
	if user != nil {
		c.keepRights(user, &before)
		c.closeForbiddenSubscribers(user, &before)
		c.usersChanged()
	}
	c.OK()
}

func aclDeluser(c *Call) {
	for _, name := range c.Args[2:] {
		if string(name) == acl.Default {
			c.Error("ERR The 'default' user cannot be removed")
			return
		}
	}
	deleted := 0
	for _, name := range c.Args[2:] {
		deleted += CountTrue(c.users.Delete(string(name)))
	}
	if !c.Defects.Has(defect.DeletedUsersStay) {
		c.closeDeletedUsers()
	}
	c.Reply.Int(int64(deleted))
}

func aclGetuser(c *Call) {
	user, w := c.users.Find(string(c.Args[2])), c.Reply
	if user == nil {
		w.Null()
		return
	}
	selectors := user.Selectors()
	w.Map(6 + CountTrue(selectors[0].ShowsDatabases()))
	w.BulkString("flags")
	flags := user.Flags()
	w.Set(len(flags))
	for _, flag := range flags {
		w.BulkString(flag)
	}
	w.BulkString("passwords")
	WriteStrings(w, user.Passwords())
	writeSelector(w, selectors[0])
	w.BulkString("selectors")
	w.Array(len(selectors) - 1)
	for _, s := range selectors[1:] {
		w.Map(3 + CountTrue(s.ShowsDatabases()))
		writeSelector(w, s)
	}
}

// writeSelector writes the fields of a selector.
func writeSelector(w *resp.Writer, s *acl.Selector) {
	for _, field := range [][2]string{{"commands", s.Commands()}, {"keys", s.Keys()}, {"channels", s.Channels()}} {
		w.BulkString(field[0])
		w.BulkString(field[1])
	}
	if s.ShowsDatabases() {
		w.BulkString("databases")
		w.BulkString(s.Databases())
	}
}

func aclDryrun(c *Call) {
	user, request := c.users.Find(string(c.Args[2])), c.Args[3:]
	if user == nil {
		c.Error(fmt.Sprintf("ERR User '%s' not found", CString(c.Args[2], math.MaxInt)))
		return
	}
	cmd, _ := c.names.lookup(request)
	switch {
	case cmd == nil:
		c.Error(fmt.Sprintf("ERR Command '%s' not found", CString(request[0], math.MaxInt)))
		return
	case !cmd.takes(len(request)):
		c.Error(ErrWrongArity(cmd.ShownName()))
		return
	}
	who := "This user"
	if c.Differs(release.UserInACLErrors) {
		who = "User " + user.Name
	}
	switch d := user.Check(c.aclRequest(user, c.databaseOf(c.Session), cmd, request)); d.Reason {
	case acl.DeniedDatabase:
		c.Reply.BulkString(who + " has no permissions to access database " + string(d.Object))
	case acl.DeniedCommand:
		c.Reply.BulkString(who + " has no permissions to run the '" + cmd.Name + "' command")
	case acl.DeniedKey:
		c.Reply.BulkString(who + " has no permissions to access the '" + string(d.Object) + "' key")
	case acl.DeniedChannel:
		c.Reply.BulkString(who + " has no permissions to access the '" + string(d.Object) + "' channel")
	default:
		c.OK()
	}
}

func aclGenpass(c *Call) {
	const bitsMax = 4096
	bits := int64(256)
	if len(c.Args) > 3 {
		c.BadSubcommand()
		return
	}
	if len(c.Args) == 3 {
		var ok bool
		if bits, ok = c.IntArg(2); !ok {
			return
		}
	}
	if bits <= 0 || bits > bitsMax {
		c.Error(fmt.Sprintf(
			"ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to %d",
			bitsMax))
		return
	}
	secret := make([]byte, bitsMax/8)
	c.Secret(secret)
	c.Reply.BulkString(hex.EncodeToString(secret)[:(bits+3)/4])
}

// errNoUsersFile is the error of ACL LOAD and SAVE without aclfile.
const errNoUsersFile = "ERR This Redis instance is not configured to use an ACL file. You may want to specify users " +
	"via the ACL SETUSER command " +
	"and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store users in " +
	"the Redis configuration."

func aclLoad(c *Call) {
	path := c.Config.String("aclfile")
	if path == "" {
		c.Error(errNoUsersFile)
		return
	}
	before := *c.users.Find(acl.Default)
	if err := c.loadUsers(path); err != nil {
		c.done(err)
		return
	}
	if c.Differs(release.ACLLoadKeepsSessions) {
		c.keepKnown(&before)
	}
	c.closeDeletedUsers()
	c.usersChanged()
	c.OK()
}

func aclSave(c *Call) {
	if c.Config.String("aclfile") == "" {
		c.Error(errNoUsersFile)
		return
	}
	if err := c.UsersFile.Write([]byte(strings.Join(c.users.Lines(), "\n") + "\n")); err != nil {
		c.Host.Warn("ACL SAVE failed: " + err.Error())
		c.Error("ERR There was an error trying to save the ACLs. Please check the server logs for more information")
		return
	}
	c.OK()
}

func aclCat(c *Call) {
	switch len(c.Args) {
	case 2:
		hidden := !c.Differs(release.Arrays) // 7.0, which is also the default, has no category for arrays
		c.Reply.Array(len(categories) - CountTrue(hidden))
		for _, category := range categories {
			if hidden && category.name == "array" {
				continue
			}
			c.Reply.BulkString(category.name)
		}
	case 3:
		for _, category := range categories {
			if Is(c.Args[2], category.name) {
				WriteStrings(c.Reply, table.namesWhere(category.has))
				return
			}
		}
		c.Error(fmt.Sprintf("ERR Unknown category '%s'", CString(c.Args[2], ErrorWordBytes)))
	default:
		c.BadSubcommand()
	}
}
