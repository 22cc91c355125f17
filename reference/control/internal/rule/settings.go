package rule

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file asks: does the node that is to serve keys keep them, and let the same clients in?

// Settings are the options and users of a node, as far as it tells them.
type Settings struct {
	journal.Settings
	name, version string
	isKnown       bool
	memory        int64               // in use
	rules         map[string][]string // of each user that is on
	staysPrimary  bool                // without slots
}

// SettingsCommands are what ParseSettings needs.
var SettingsCommands = [][]string{{"INFO"}, {"ACL", "LIST"}, {"CONFIG", "GET", "save"},
	{"CONFIG", "GET", "cluster-allow-replica-migration"}}

// ParseSettings reads a node's replies to SettingsCommands. A refused command has an empty reply.
func ParseSettings(name, info string, users, save, migration []string) Settings {
	stats := topology.ParseStats(info)
	s := Settings{name: name, version: stats.Version, isKnown: info != "", memory: stats.Memory,
		rules: map[string][]string{}, staysPrimary: slices.Contains(migration, "no")}
	s.MaxMemory, s.AppendOnly = stats.MaxMemory, stats.AppendOnly
	_, policy, _ := strings.Cut(info, "maxmemory_policy:")
	s.Policy, _, _ = strings.Cut(policy, "\r")
	if len(save) == 2 {
		s.Snapshots = new(save[1] != "")
	}
	for _, line := range users {
		if words := strings.Fields(line); len(words) > 2 && slices.Contains(words[2:], "on") {
			s.rules[words[1]], s.Users = words[2:], append(s.Users, words[1])
		}
	}
	return s
}

// MissingUsers describes the users of one node who cannot log in to another.
func MissingUsers(from, to Settings) (missing []string) {
	if to.Users == nil {
		return nil
	}
	for _, name := range from.Users {
		had, has, how := from.rules[name], to.rules[name], ""
		switch {
		case has == nil:
			how = "is missing or off"
		case !slices.Contains(has, "nopass") && (lacks(has, had, "nopass") || lacks(has, had, "#")):
			how = "has another password"
		default:
			continue
		}
		missing = append(missing, fmt.Sprintf("the user %.80q of %s %s on %s", name, from.name, how, to.name))
	}
	return missing
}

// lacks reports whether a user's rules lack one of the wanted ones that has a prefix.
func lacks(rules, wanted []string, prefix string) bool {
	return slices.ContainsFunc(wanted,
		func(rule string) bool { return strings.HasPrefix(rule, prefix) && !slices.Contains(rules, rule) })
}

// isRestricted reports whether a user has lost commands, keys or channels.
func isRestricted(has, had []string) bool {
	for prefix, all := range map[string]string{"+": "+@all", "~": "~*", "%": "~*", "&": "&*"} {
		if !slices.Contains(has, all) && lacks(has, had, prefix) {
			return true
		}
	}
	return lacks(had, has, "-")
}

// lostPersistence names the files that one node writes and another does not.
func lostPersistence(from, to journal.Settings) string {
	switch {
	case to.AppendOnly:
	case from.AppendOnly:
		return "append-only file"
	case from.Snapshots != nil && to.Snapshots != nil && *from.Snapshots && !*to.Snapshots:
		return "snapshots"
	}
	return ""
}

// LostSettings describes what a node had before a restart, and lacks now.
func LostSettings(before, after journal.Settings) (lost []string) {
	if after.MaxMemory < before.MaxMemory || before.MaxMemory == 0 && after.MaxMemory > 0 {
		lost = append(lost, fmt.Sprintf("maxmemory %d (now %d)", before.MaxMemory, after.MaxMemory))
	}
	if after.Policy != before.Policy {
		lost = append(lost, fmt.Sprintf("maxmemory-policy %s (now %s)", before.Policy, after.Policy))
	}
	if files := lostPersistence(before, after); files != "" {
		lost = append(lost, "its "+files)
	}
	for _, name := range before.Users {
		if after.Users != nil && !slices.Contains(after.Users, name) {
			lost = append(lost, fmt.Sprintf("the user %.80q", name))
		}
	}
	return lost
}

// succeed compares a replica with the primary that it replaces. A replica ignores its maxmemory until then.
func (c *check) succeed(replica *topology.Member) {
	from, to := c.Settings[replica.Primary], c.Settings[replica.ID]
	if !to.isKnown {
		return
	}
	const slack = 20 // a full cache and its replicas are up to one part in so many above their limit
	need := to.memory - to.memory/slack
	if from.isKnown {
		need = from.memory + from.memory/slack
	}
	if to.MaxMemory > 0 && to.MaxMemory < need && (from.MaxMemory == 0 || to.MaxMemory < from.MaxMemory) {
		objection := Objection{Kind: "memory", Detail: fmt.Sprintf("%s has a maxmemory of %d bytes, and its shard "+
			"uses %d: as the primary it would evict keys or refuse writes", to.name, to.MaxMemory,
			cmp.Or(from.memory, to.memory))}
		if c.intent.Kind == journal.Rolling && to.Policy != "noeviction" {
			objection.DropKeysOf = replica.Primary // force was given before this could be known
		}
		c.add(objection)
	}
	if !from.isKnown {
		return
	}
	if to.MaxMemory > 0 && to.Policy != from.Policy {
		c.risk("memory", "%s has the maxmemory-policy %s, and its primary %s", to.name, to.Policy, from.Policy)
	}
	if files := lostPersistence(from.Settings, to.Settings); files != "" {
		c.risk(LostSetting, "%s writes no %s, unlike its primary %s", to.name, files, from.name)
	}
	for _, missing := range MissingUsers(from, to) {
		c.risk("users", "%s", missing)
	}
	for _, name := range from.Users { // releases list the same rules differently
		if has := to.rules[name]; has != nil && from.version == to.version && isRestricted(has, from.rules[name]) {
			c.risk("users", "the user %.80q of %s lacks permissions on %s", name, from.name, to.name)
		}
	}
}
