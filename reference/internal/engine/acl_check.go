package engine

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Permission checks. Package acl implements the rules; the command table lists the arguments with keys and channels.
// Sessions of users without restrictions skip the checks (Session.guarded).

// ChannelArgs describes which arguments of a command are channels, for the permission check.
type ChannelArgs uint8

// The positions of channel arguments.
const (
	noChannels ChannelArgs = iota
	firstChannel
	allChannels
	allChannelPatterns
)

// startUsers creates the default user; DeclareUsers adds the others.
func (e *Engine) startUsers() {
	e.users = acl.NewUsers(table.rules)
	if e.Secret == nil {
		e.Secret = func(secret []byte) {
			for i := range secret {
				secret[i] = byte(e.Rand.Uint32())
			}
		}
	}
}

// configureUsers applies requirepass, which replaces the passwords of the default user (updateRequirePass).
func (e *Engine) configureUsers() {
	e.users.OpenChannels = e.Config.String("acl-pubsub-default") == "allchannels"
	e.users.NoDatabases, e.users.TellsDatabases = e.Lacks(release.ACLDatabases), e.Differs(release.ACLDatabases)
	e.users.TellsSanitizing, e.users.Comments = e.Differs(release.UserInACLErrors), !e.Lacks(release.ACLFileComments)
	e.users.TellsEffect = e.Lacks(release.ACLRulesAsGiven)
	e.aclLog.most = int(e.Config.Int("acllog-max-len"))
	password := e.Config.String("requirepass")
	if password == e.password {
		return
	}
	e.password = password
	rules := []string{"resetpass", ">" + password}
	if password == "" {
		rules = []string{"nopass"}
	}
	if err := e.users.Change(acl.Default, rules); err != nil {
		panic(err)
	}
	if e.Defects.Has(defect.PasswordLogsOut) {
		for _, s := range e.sessions {
			if s.user.Name == acl.Default && s.Replica == nil {
				s.authenticated = s.user.IsOpen()
			}
		}
	}
	e.usersChanged()
}

// guard decides whether requests of a session need permission checks.
func (e *Engine) guard(s *Session) {
	s.locked = !s.authenticated && !e.users.Find(acl.Default).IsOpen()
	s.guarded = s.locked || !s.user.MayAll()
}

// begin assigns the default user to a new session.
func (e *Engine) begin(s *Session) {
	s.user = e.users.Find(acl.Default)
	s.authenticated = s.user.IsOpen()
	e.guard(s)
}

// OpenToAll reports whether the default user needs no password.
func (e *Engine) OpenToAll() bool { return e.users.Find(acl.Default).NeedsNoPassword() }

// authenticate assigns the user to the session if the password is right.
func (c *Call) authenticate(name, password []byte) bool {
	s, user := c.Session, c.users.Find(string(name))
	if user == nil || !user.Admits(password) {
		c.noteDenial(s, acl.Denial{Reason: acl.DeniedLogin, Object: c.Args[0]}, contextOf(s), string(name))
		return false
	}
	s.user, s.authenticated = user, true
	c.guard(s)
	return true
}

// forbids returns the error reply if a guarded session may not run a request, otherwise an empty text. The order of
// checks is that of processCommand.
func (e *Engine) forbids(s *Session, cmd *Command, args [][]byte) string {
	// only after ESTABLISH would the commands that follow be executed
	if s.internal && cmd.Name == "cluster|syncslots" && !Is(args[2], "ESTABLISH") {
		return ""
	}
	if s.locked && !cmd.Flags.Has(NoAuth) {
		return errNoAuth
	}
	if s.queue != nil && cmd.Flags.Has(NoMulti) {
		return e.notInTransaction(cmd)
	}
	reason := e.denial(s, cmd, args, contextOf(s))
	if reason != acl.Allowed && e.Differs(release.UserInACLErrors) {
		return "NOPERM " + denialText72(reason, s.user, cmd)
	}
	switch reason {
	case acl.DeniedDatabase:
		return "NOPERM " + denialText72(reason, s.user, cmd)
	case acl.DeniedCommand:
		return fmt.Sprintf("NOPERM this user has no permissions to run the '%s' command", cmd.Name)
	case acl.DeniedKey:
		return "NOPERM this user has no permissions to access one of the keys used as arguments"
	case acl.DeniedChannel:
		return "NOPERM this user has no permissions to access one of the channels used as arguments"
	}
	return ""
}

// denialText72 words the error as releases from 7.2 on do.
func denialText72(reason acl.Reason, user *acl.User, cmd *Command) string {
	switch reason {
	case acl.DeniedDatabase:
		return "No permissions to access database"
	case acl.DeniedKey:
		return "No permissions to access a key"
	case acl.DeniedChannel:
		return "No permissions to access a channel"
	}
	return fmt.Sprintf("User %s has no permissions to run the '%s' command", user.Name, cmd.Name)
}

// forbiddenAtExec checks a queued command again at EXEC, because the rules may have changed, and replies with the
// error.
func (c *Call) forbiddenAtExec() bool {
	reason := "no permission"
	switch c.denial(c.Session, c.Cmd, c.Args, inMulti) {
	case acl.Allowed:
		return false
	case acl.DeniedCommand:
		reason = "no permission to execute the command or subcommand"
	case acl.DeniedKey:
		reason = "no permission to touch the specified keys"
	case acl.DeniedChannel:
		reason = "no permission to access one of the channels used as arguments"
	}
	mark := len(c.Reply.Buf)
	c.Error("NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. " +
		"This command is no longer allowed for the following reason: " + reason)
	c.stats.countError(c.Reply.Buf[mark:])
	return true
}

// forbidsScript is forbids for a command called by a script.
func (e *Engine) forbidsScript(s *Session, cmd *Command, args [][]byte) string {
	const who = "ERR The user executing the script "
	reason := e.denial(s, cmd, args, inLua)
	if reason != acl.Allowed && e.Differs(release.UserInACLErrors) {
		return "ERR ACL failure in script: " + denialText72(reason, s.user, cmd)
	}
	switch reason {
	case acl.DeniedDatabase:
		return who + "can't access the database"
	case acl.DeniedCommand:
		return who + "can't run this command or subcommand"
	case acl.DeniedKey:
		return who + "can't access at least one of the keys mentioned in the command arguments"
	case acl.DeniedChannel:
		return who + "can't publish to the channel mentioned in the command"
	}
	return ""
}

// denial checks a request against the rules of its user, and adds a denial to ACL LOG.
func (e *Engine) denial(s *Session, cmd *Command, args [][]byte, where denialContext) acl.Reason {
	d := s.user.Check(e.distortRights(cmd, e.aclRequest(s.user, e.databaseOf(s), cmd, args)))
	if d.Reason == acl.DeniedCommand || d.Reason == acl.DeniedDatabase && bytes.Equal(d.Object, args[0]) {
		d.Object = []byte(cmd.Name)
	}
	if d.Reason != acl.Allowed {
		e.noteDenial(s, d, where, s.user.Name)
	}
	return d.Reason
}

// aclRequest converts a request for package acl.
func (e *Engine) aclRequest(user *acl.User, database int, cmd *Command, args [][]byte) *acl.Request {
	r := &acl.Request{Command: cmd.index, Free: cmd.Flags.Has(NoAuth)}
	if user.LimitsDatabases() {
		r.Databases = e.databasesOf(cmd, args, database)
	}
	if len(args) > 1 {
		r.Word = args[1]
	}
	var walk keyWalk
	walk.enter(cmd, args)
	for n := 0; ; n++ {
		key, ok := walk.next()
		if !ok {
			break
		}
		if access := cmd.Keys.accessOf(args, n); access&NotAKey == 0 {
			r.Keys = append(r.Keys,
				acl.Key{Name: key, Reads: access&ReturnsValue != 0,
					Writes: access&(UpdatesValue|InsertsValue|DeletesValue) != 0})
		}
	}
	channels := args[1:]
	switch cmd.Channels {
	case noChannels:
		channels = nil
	case firstChannel:
		channels = args[1:2]
	}
	for _, name := range channels {
		isPattern := cmd.Channels == allChannelPatterns && !e.Defects.Has(defect.PatternsWithinRights)
		r.Channels = append(r.Channels, acl.Channel{Name: name, Pattern: isPattern})
	}
	return r
}

// databaseOf returns the database of the session's next request; in a transaction, that of the last queued SELECT.
func (e *Engine) databaseOf(s *Session) int {
	if s.queue != nil {
		for _, r := range slices.Backward(s.queue.requests) {
			if r.cmd.Name != "select" {
				continue
			}
			if n, ok := resp.ParseInt(r.args[1]); ok {
				return int(n)
			}
		}
	}
	return s.database
}

// databasesOf returns the databases that a request uses: those that its arguments name, otherwise the current one.
// Invalid numbers are left to the command.
func (e *Engine) databasesOf(cmd *Command, args [][]byte, current int) (used []acl.Database) {
	name := func(places ...int) []acl.Database {
		for _, i := range places {
			n, ok := resp.ParseInt(args[i])
			if !ok || !e.hasDatabase(n) {
				return nil
			}
			used = append(used, acl.Database{Number: int(n), Word: args[i], Place: i})
		}
		return used
	}
	switch cmd.Name {
	case "select":
		return name(1)
	case "swapdb":
		return name(1, 2)
	case "move":
		return name(2)
	case "copy":
		if len(args) > 4 && Is(args[3], "DB") {
			return name(4)
		}
		return nil
	case "flushall", "cluster|migrateslots", "cluster|cancelslotmigrations":
		for n := range e.databaseCount() {
			used = append(used, acl.Database{Number: int(n), Word: args[0]})
		}
		return used
	}
	if cmd.Keys.any() || cmd.isIn("keyspace") || cmd.isIn("read") || cmd.isIn("write") {
		return []acl.Database{{Number: current, Word: args[0]}}
	}
	return nil
}

// usersChanged updates all sessions after a change of users.
func (e *Engine) usersChanged() {
	for _, s := range e.sessions {
		e.guard(s)
	}
}

// closeDeletedUsers closes the sessions of deleted users.
func (e *Engine) closeDeletedUsers() {
	for _, s := range e.allSessions() {
		if e.users.Find(s.user.Name) != s.user {
			s.user, s.authenticated = e.users.Find(acl.Default), false
			e.closeSession(s)
		}
	}
}

// keepKnown keeps sessions whose user still exists after ACL LOAD, as later releases do, unless they are subscribed to
// channels that are no longer allowed. before is the previous default user.
func (e *Engine) keepKnown(before *acl.User) {
	for _, s := range e.allSessions() {
		old, next := s.user, e.users.Find(s.user.Name)
		if next == nil {
			continue // closeDeletedUsers closes it
		}
		s.user = next
		if next == old {
			old = before
		}
		if !s.closing && !next.KeepsChannels(old) && !s.subscriptionsAllowed() {
			e.closeSession(s)
		}
	}
}

// closeForbiddenSubscribers closes the sessions of a user with subscriptions that are no longer allowed. before is the
// previous state of the user.
func (e *Engine) closeForbiddenSubscribers(user, before *acl.User) {
	if user.KeepsChannels(before) {
		return
	}
	for _, s := range e.allSessions() {
		if s.user == user && !s.closing && !s.subscriptionsAllowed() {
			e.closeSession(s)
		}
	}
}

// subscriptionsAllowed reports whether all subscriptions of a session are allowed.
func (s *Session) subscriptionsAllowed() bool {
	for _, pattern := range s.subscriptions.patterns {
		if !s.user.MayListen(acl.Channel{Name: []byte(pattern), Pattern: true}) {
			return false
		}
	}
	for _, names := range []map[string]struct{}{s.subscriptions.channels, s.subscriptions.shard} {
		for name := range names {
			if !s.user.MayListen(acl.Channel{Name: []byte(name)}) {
				return false
			}
		}
	}
	return true
}

// closeSession closes a session; the one that runs a request, after its reply.
func (e *Engine) closeSession(s *Session) {
	if s == e.caller {
		s.closing = true
		return
	}
	e.disconnect(s)
}
