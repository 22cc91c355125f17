package steps

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// permission is what the harness may do to a cluster that it did not start. Each level includes those before it.
type permission int

const (
	readOnly    permission = iota // only read
	ownKeys                       // write keys with the harness's prefix, which expire
	destructive                   // flush, reset and reconfigure
)

func (o *Options) permission() permission {
	switch {
	case o.Destructive:
		return destructive
	case o.OwnKeys:
		return ownKeys
	}
	return readOnly
}

// String returns the text for reports.
func (p permission) String() string {
	return [...]string{"look: it was only read", "own keys: only keys of the suite's own were written",
		"destructive: it was allowed to change everything"}[p]
}

// flag names the flag that grants the permission.
func (p permission) flag() string {
	return [...]string{"", "--own-keys (keys below a prefix of its own) allows that", "--destructive allows that"}[p]
}

// anyShape matches the steps that hold on a shared cluster of any size: they refer to nodes, keys and slots by their
// role in the scenario.
var anyShape = regexp.MustCompile(`^(within \d+ node timeouts? )?(` + strings.Join([]string{
	`a cluster of \d+ primar(y|ies)( with \d+ replicas? each)?`,
	`a node that serves every slot`,
	`(a|the first|another) client sends "[^"]*(""[^"]*)*" to node [A-Z]\d?`,
	`(a|the first|another) client sends to node [A-Z]\d?( in one pipeline)?:`,
	`a client sends the bytes ".*" to node [A-Z]\d?`,
	`the answer is .+`,
	`the reply is .+`,
	`"[^"]*" sent to node [A-Z]\d? gives .+`,
	`every node answers each of these itself:`,
	`every replica is in sync`,
	`keys? ` + texts + ` holds? "[^"]*"`,
	`a value written under "[^"]*" on node [A-Z]\d? can be read there`,
	`a read-only client of node [A-Z]\d? reads "[^"]*" from key "[^"]*"`,
	`the client follows the redirection`,
	`the client was redirected once, to node [A-Z]\d?`,
	`a key of slot \d+ is served by node [A-Z]\d?, and every other node says MOVED to [A-Z]\d?`,
	`a cluster client writes \d+ keys( tagged "[^"]*"| of slots \d+-\d+)?`,
	`a cluster client reads every one of the keys back`,
	`a client that knows only node [A-Z]\d? writes \d+ keys and remembers every MOVED`,
	`it was redirected at least once`,
	`CLUSTER KEYSLOT on node [A-Z]\d? agrees with an independent CRC16 for .+`,
	`INFO cluster on node [A-Z]\d? says:`,
	`CLUSTER (SLOTS|SHARDS) on node [A-Z]\d? gives node [A-Z]\d? the .+`,
	`CLUSTER MYID on every node gives 40 lower-case hexadecimal digits`,
	`no two nodes have the same id`,
	`every node marks its own id with "myself" in CLUSTER NODES`,
	`every node gives the same ids, addresses, roles and slots in CLUSTER NODES`,
	`every line of CLUSTER NODES has the form .+`,
	`no two primaries have the same config epoch on any node`,
	`every node lists (nodes? )?[A-Z]\d?(, [A-Z]\d?)* as (connected|a primary|a replica of [A-Z]\d?)`,
	`CLUSTER SLOTS on every node names each slot once, with the owner that CLUSTER NODES names`,
}, "|") + `)$`)

// writers matches those of them that write keys without naming a request.
var writers = regexp.MustCompile(
	`^(within \d+ node timeouts? )?(keys? .* holds? |a value written |a cluster client writes |a client that knows only )`)

// permissionToFit returns the permission that a scenario needs on a shared cluster, and whether it can run on one of
// any shape.
func permissionToFit(s *catalogue.Scenario) (permission, bool) {
	if s.Shape.Nodes() == 0 || s.Shape.Strangers > 0 || s.Shape.Spares > 0 ||
		s.Shape.Demands != (catalogue.Demands{}) || len(s.Needs) > 0 {
		return destructive, false
	}
	needed := readOnly
	for _, step := range s.Steps {
		_, text, _ := strings.Cut(step, " ")
		text, _, _ = strings.Cut(text, "\n")
		if !anyShape.MatchString(text) {
			return destructive, false
		}
		if writers.MatchString(text) {
			needed = ownKeys
		}
		if quoted, isRaw := strings.CutPrefix(text, "a client sends the bytes "); isRaw {
			bytes, err := strconv.Unquote(quoted[:strings.LastIndex(quoted, " to node ")])
			requests, whole := rawRequests([]byte(bytes))
			if err != nil || !whole {
				return destructive, false
			}
			for _, args := range requests {
				needed = max(needed, permissionFor(args))
			}
		}
	}
	for _, r := range requestsOf(s) {
		if !r.raw {
			needed = max(needed, permissionFor(r.words))
		}
	}
	if s.Harmless() && needed == ownKeys { // tagged after a review: the server refuses its writes
		needed = readOnly
	}
	return needed, needed < destructive
}

// neededPermission returns the permission that the scenario needs on a cluster that the harness did not start.
func neededPermission(s *catalogue.Scenario) permission {
	if needed, fits := permissionToFit(s); fits {
		return needed
	}
	if s.Harmless() {
		return readOnly
	}
	return destructive
}

// permissionFor returns the permission that a request needs.
func permissionFor(args []string) permission {
	name := commandName(args)
	command, known := sharedCommands[name]
	switch {
	case strings.HasPrefix(name, "NO-SUCH"):
		return readOnly
	case !known || usesOtherKeys(args):
		return destructive
	case command.writes:
		return ownKeys
	case name == "HELLO" && len(args) > 2: // it may log in as another user
		return destructive
	}
	return readOnly
}

// rawRequests parses bytes as inline or RESP requests. whole is false if they contain anything else.
func rawRequests(b []byte) (requests [][]string, whole bool) {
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
		for range number(count) {
			length, after, _ := strings.Cut(rest, "\r\n")
			size, isBulk := strings.CutPrefix(length, "$")
			n := number(size)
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
