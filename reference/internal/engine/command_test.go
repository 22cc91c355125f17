package engine

import (
	"bufio"
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/internal/release"
)

// since72 has the commands that the oracle, redis-server 7.0, lacks or has in an older form.
var since72 = map[string]bool{
	"cluster|myshardid": true, "cluster|slot-stats": true, "client|setinfo": true,
	"client|no-touch": true, "waitaof": true,
	"zrank": true, "zrevrank": true, // WITHSCORE was added
	"cluster|replicate": true, // NO ONE was added
}

// TestTableAgreesWithRedis compares the reply to COMMAND with that of redis-server: name, arity, flags, key positions,
// categories, tips and key specifications without their notes.
func TestTableAgreesWithRedis(t *testing.T) {
	o := redistest.Start(t)
	theirs := describedCommands(parseReply(t, redistest.Connect(t, o).Do("COMMAND")))
	b := newBench(t, testSetup{like: o})
	ours := describedCommands(parseReply(t, []byte(b.do(b.client(), "COMMAND"))))
	all := newBench(t, testSetup{})
	if rows := len(describedCommands(parseReply(t, []byte(all.do(all.client(), "COMMAND"))))); rows != table.rows {
		t.Errorf("COMMAND tells %d rows, the table has %d", rows, table.rows)
	}
	emulates := redistest.Release(o).Has(release.Redis72)
	for _, name := range slices.Sorted(maps.Keys(ours)) {
		switch {
		case !emulates && (since72[name] || isNewer(name)):
			continue
		case emulates && table.byName[name].Group == "module":
			continue // vector sets are a module, which not every build has
		case emulates && slices.Contains([]string{"georadius", "georadiusbymember", "xread", "xreadgroup"}, name):
			theirs[name] = strings.ReplaceAll(theirs[name], " incomplete", "") // added by a security patch of 2026
		}
		if ours[name] != theirs[name] {
			t.Errorf("%s\n here  %s\n redis %s", name, ours[name], theirs[name])
		}
	}
}

// TestCommandSameInBothProtocols: RESP2 and RESP3 differ only in types.
func TestCommandSameInBothProtocols(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	two := describedCommands(parseReply(t, []byte(b.do(s, "COMMAND"))))
	b.do(s, "HELLO", "3")
	three := describedCommands(parseReply(t, []byte(b.do(s, "COMMAND"))))
	if !maps.Equal(two, three) {
		t.Error("COMMAND differs between RESP2 and RESP3")
	}
}

// TestHelpAgreesWithRedis compares the arguments in HELP. The descriptions are our own.
func TestHelpAgreesWithRedis(t *testing.T) {
	o := redistest.Start(t)
	conn := redistest.Connect(t, o)
	b := newBench(t, testSetup{like: o})
	for container, own := range map[string][]string{
		"CLUSTER": {"CANCELSLOTMIGRATIONS", "GETSLOTMIGRATIONS",
			"MIGRATION (IMPORT <start slot> <end slot> [<start slot> <end slot> ...]|STATUS (ID <id>|ALL)|CANCEL (ID " +
				"<id>|ALL))", "MIGRATESLOTS SLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...] NODE " +
				"<node-id>",
			"SYNCSLOTS <word> [<argument> ...]", "MYSHARDID", "FLUSHSLOT <slot> [ASYNC|SYNC]", "SLAVES <node-id>",
			"SLOT-STATS (SLOTSRANGE <start slot> <end slot>|ORDERBY <metric> [LIMIT <limit>] [ASC|DESC])"},
		"PUBSUB": nil, "OBJECT": nil,
	} {
		theirs := parseReply(t, conn.Do(container, "HELP")).([]any)
		ours := parseReply(t, []byte(b.do(b.client(), container, "HELP"))).([]any)
		for _, line := range ours {
			text := line.(string)
			if prose := strings.HasPrefix(text, "    "); !prose && !slices.Contains(own, text) &&
				!slices.Contains(theirs, line) {
				t.Errorf("%s HELP: redis has no line %q", container, text)
			}
		}
		if n, m := len(ours), len(theirs); ours[0] != theirs[0] || ours[n-2] != theirs[m-2] ||
			ours[n-1] != theirs[m-1] {
			t.Errorf("%s HELP: the first or the last two lines differ from redis's", container)
		}
	}
}

// describedCommands converts a reply to COMMAND to one line per command and subcommand.
func describedCommands(reply any) map[string]string {
	lines := make(map[string]string)
	for _, entry := range reply.([]any) {
		e := entry.([]any)
		lines[e[0].(string)] = fmt.Sprint(e[:8], withoutNotes(e[8]))
		maps.Copy(lines, describedCommands(e[9]))
	}
	return lines
}

// withoutNotes removes the notes from key specifications.
func withoutNotes(specs any) any {
	kept := slices.Clone(specs.([]any))
	for i, spec := range kept {
		if s := spec.([]any); s[0] == "notes" {
			kept[i] = s[2:]
		}
	}
	return kept
}

// parseReply parses a reply to strings, numbers and lists; maps and sets become lists.
func parseReply(t *testing.T, reply []byte) any {
	t.Helper()
	r := bufio.NewReader(bytes.NewReader(reply))
	v, err := parseValue(r)
	if err != nil || r.Buffered() > 0 {
		t.Fatalf("reply %.60q: %v, %d bytes left", reply, err, r.Buffered())
	}
	return v
}

func parseValue(r *bufio.Reader) (any, error) {
	raw, err := r.ReadString('\n')
	if err != nil {
		return nil, err
	}
	line := strings.TrimSuffix(raw, "\r\n")
	kind, text := line[0], line[1:]
	switch kind {
	case '+', '-', ':':
		return text, nil
	case '_':
		return nil, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return nil, err
	}
	if kind == '$' || kind == '=' {
		b := make([]byte, n+2)
		for i := range b {
			if b[i], err = r.ReadByte(); err != nil {
				return nil, err
			}
		}
		return string(b[:n]), nil
	}
	if kind == '%' {
		n *= 2
	}
	list := make([]any, n)
	for i := range list {
		if list[i], err = parseValue(r); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// isNewer reports whether a command is newer than Redis 7.2.
func isNewer(name string) bool {
	cmd := table.byName[name]
	return cmd != nil && (strings.HasPrefix(cmd.Since, "7.4") || cmd.Since >= "8")
}
