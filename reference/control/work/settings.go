package work

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file looks after the options and users that a move, a failover or a restart can lose.

// settingsOf asks a node for its settings. If it does not tell its users, refused is its reply.
func (w *worker) settingsOf(node *topology.Member) (_ rule.Settings, refused string, err error) {
	replies, err := w.ask(node.ID, node.Address, rule.SettingsCommands...)
	if err != nil {
		return rule.Settings{}, "", err
	}
	return rule.ParseSettings(node.Address, replies[0].Text, replies[1].List, replies[2].List, replies[3].List),
		replies[1].Err, nil
}

// sameUsers looks for users who can log in at one node, but not at the one that is to serve them.
func (e *examiner) sameUsers(from, to *topology.Member) error {
	if !to.Answers {
		return nil
	}
	var both []rule.Settings
	for _, node := range []*topology.Member{from, to} {
		settings, refused, err := e.settingsOf(node)
		if err != nil {
			return err
		} else if refused != "" {
			e.unchecked("users", node, refused)
			return nil
		}
		both = append(both, settings)
	}
	for _, missing := range rule.MissingUsers(both[0], both[1]) {
		e.risk("users", "%s", missing)
	}
	return nil
}

var commandCalls = regexp.MustCompile(`cmdstat_(\S+):calls=(\d+),.*failed_calls=(\d+)`)

// unsavedSettings looks for nodes that were changed at run time, and have not saved that. They do not tell which
// options were set, nor what their files say.
func (e *examiner) unsavedSettings() error {
	var users, options []string
	for i := range e.seen.Nodes {
		node := &e.seen.Nodes[i]
		if !node.Answers {
			continue
		}
		replies, err := e.ask(node.ID, node.Address, []string{"INFO", "commandstats"}, []string{"ACL", "LIST"})
		if err != nil {
			return err
		}
		ran := map[string]bool{}
		for _, calls := range commandCalls.FindAllStringSubmatch(replies[0].Text, -1) {
			ran[calls[1]] = calls[2] != calls[3]
		}
		hasOwnUsers := len(replies[1].List) > 1
		if hasOwnUsers && ran["acl|setuser"] && !ran["acl|save"] && !ran["acl|load"] && !ran["config|rewrite"] {
			users = append(users, node.Address)
		}
		if ran["config|set"] && !ran["config|rewrite"] {
			options = append(options, node.Address)
		}
	}
	if len(users) > 0 {
		e.risk(rule.LostSetting, "a restart undoes ACL SETUSER on %.200s: keep the users with ACL SAVE or CONFIG REWRITE",
			strings.Join(users, ", "))
	}
	if len(options) > 0 {
		e.warn("a restart undoes CONFIG SET on %.200s, unless the configuration files have the same values",
			strings.Join(options, ", "))
	}
	return nil
}

// checkRestarted stops a rolling restart at the first node that has lost settings, while all others still have them.
func (w *worker) checkRestarted(node *topology.Member, before *journal.Settings) error {
	if before == nil {
		return nil
	}
	after, _, err := w.settingsOf(node)
	if err != nil {
		return err
	}
	lost := rule.LostSettings(*before, after.Settings)
	if len(lost) == 0 {
		return nil
	}
	err = fmt.Errorf("%s has restarted without %s", node.Address, strings.Join(lost, ", "))
	if w.op.Force {
		return w.warn("%v", err)
	}
	return needsUser{err, "set this again on that node, put it into the configuration of all nodes, and resume the " +
		"operation; if it is intended, resume with force"}
}

// checkAppendOnly returns an error until a node's append-only file is complete. A node that starts with the option and
// without the file ignores its snapshot.
func (w *worker) checkAppendOnly(node *topology.Member) error {
	replies, err := w.sendCommands(node, []string{"INFO", "persistence"})
	switch {
	case err != nil:
		return err
	case !strings.Contains(replies[0].Text, "aof_enabled:1"):
	case strings.Contains(replies[0].Text, "aof_last_bgrewrite_status:err"):
		return fmt.Errorf("%s has failed to write its append-only file: see its log", node.Address)
	case containsAny(replies[0].Text, "aof_rewrite_in_progress:1", "aof_rewrite_scheduled:1"):
		return waiting(node.Address + " is writing its append-only file")
	}
	return nil
}
