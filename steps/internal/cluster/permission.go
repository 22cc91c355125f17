package cluster

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// Permission is what the harness may do to a cluster that it did not start. Each level includes those before it.
type Permission int

const (
	ReadOnly    Permission = iota // only read
	OwnKeys                       // write keys with the harness's prefix, which expire
	Destructive                   // flush, reset and reconfigure
)

// String returns the text for reports.
func (p Permission) String() string {
	return [...]string{"look: it was only read", "own keys: only keys of the suite's own were written",
		"destructive: it was allowed to change everything"}[p]
}

// Flag names the flag that grants the permission.
func (p Permission) Flag() string {
	return [...]string{"", "--own-keys (keys below a prefix of its own) allows that", "--destructive allows that"}[p]
}

// PermissionFor returns the permission that a request needs.
func PermissionFor(args []string) Permission {
	name := show.CommandName(args)
	command, known := sharedCommands[name]
	switch {
	case strings.HasPrefix(name, "NO-SUCH"):
		return ReadOnly
	case !known || usesOtherKeys(args):
		return Destructive
	case command.writes:
		return OwnKeys
	case name == "HELLO" && len(args) > 2: // it may log in as another user
		return Destructive
	}
	return ReadOnly
}

// RawRequests parses bytes as inline or RESP requests. whole is false if they contain anything else.
func RawRequests(b []byte) (requests [][]string, whole bool) {
	for len(b) > 0 {
		line, rest, found := strings.Cut(string(b), "\n")
		line = strings.TrimSuffix(line, "\r")
		count, isArray := strings.CutPrefix(line, "*")
		if !found {
			return nil, false
		}
		if !isArray {
			if args := strings.Fields(line); len(args) > 0 {
				requests = append(requests, args)
			}
			b = []byte(rest)
			continue
		}
		var args []string
		for range parse.Number(count) {
			length, after, _ := strings.Cut(rest, "\r\n")
			size, isBulk := strings.CutPrefix(length, "$")
			n := parse.Number(size)
			if !isBulk || n < 0 || len(after) < n+2 || after[n:n+2] != "\r\n" {
				return nil, false
			}
			args, rest = append(args, after[:n]), after[n+2:]
		}
		if len(args) > 0 {
			requests = append(requests, args)
		}
		b = []byte(rest)
	}
	return requests, !slices.ContainsFunc(requests, func(args []string) bool { return len(args) == 0 })
}
