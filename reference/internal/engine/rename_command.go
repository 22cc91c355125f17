package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// rename-command renames or disables a command. Clients, scripts and the append-only file use the new name; COMMAND and
// ACL rules use the original one, as in Redis. Commands from our primary, and those in older files, may use either.

// CheckRenames returns an error if a rename-command is invalid.
func CheckRenames(renames [][2]string) error {
	_, err := table.renamed(renames)
	return err
}

// renamed returns a command table with the configured names, and leaves t unchanged.
func (t *commandTable) renamed(renames [][2]string) (*commandTable, error) {
	if len(renames) == 0 {
		return t, nil
	}
	names := make(map[string]*Command, len(t.byName))
	maps.Copy(names, t.byName)
	for _, rename := range renames {
		from, to := strings.ToLower(rename[0]), strings.ToLower(rename[1])
		switch cmd := names[from]; {
		case cmd == nil && isForeign(from): // the command does not exist here
		case cmd == nil || strings.Contains(from, "|"):
			return nil, fmt.Errorf("rename-command %s: there is no such command", rename[0])
		case len(to) > maxNameBytes:
			return nil, fmt.Errorf("rename-command %s: the new name has more than %d letters", rename[0], maxNameBytes)
		case names[to] != nil && to != from:
			return nil, fmt.Errorf("rename-command %s: there is a command %s already", rename[0], rename[1])
		default:
			for _, sub := range cmd.subcommands {
				_, name, _ := strings.Cut(sub.Name, "|")
				delete(names, from+"|"+name)
				if to != "" {
					names[to+"|"+name] = sub
				}
			}
			delete(names, from)
			if to != "" {
				names[to] = cmd
			}
		}
	}
	next := &commandTable{rows: t.rows, byName: names, rules: t.rules}
	for _, cmd := range t.all {
		if next.has(cmd) {
			next.all = append(next.all, cmd)
		}
	}
	next.pack()
	return next, nil
}

// isForeign reports whether some version of redis-server has a command that this server lacks.
func isForeign(name string) bool {
	for _, cmd := range absentCommands {
		if cmd.Name == name {
			return true
		}
	}
	return slices.Contains([]string{"host:", "post", "stralgo", "module", "lolwut", "pfdebug", "pfselftest", "sentinel",
		"swapdb", "move"}, name)
}

// has reports whether a command has any name.
func (t *commandTable) has(cmd *Command) bool {
	if t.byName[cmd.Name] == cmd {
		return true
	}
	for _, other := range t.byName {
		if other == cmd {
			return true
		}
	}
	return false
}

// useNames applies the configured names, which CheckRenames has validated.
func (e *Engine) useNames() {
	names, err := table.renamed(e.Config.Renames)
	if err != nil {
		e.Host.Warn(err.Error())
		names = &table
	}
	e.dialect = dialects[e.Config.String("compatibility")]
	e.names = names.forRelease(e.dialect)
}

// command returns a command by its current name, or else by its original one.
func (e *Engine) command(name []byte) *Command {
	if cmd := e.names.command(name); cmd != nil {
		return cmd
	}
	return table.command(name)
}
