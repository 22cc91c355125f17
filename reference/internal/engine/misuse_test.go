package engine

import (
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// keysOfAllTypes creates a key of each type, named after it, all in one slot.
var keysOfAllTypes = []string{
	"SET {b}string 10", "RPUSH {b}list a 1", "SADD {b}set a 1", "HSET {b}hash a 1", "ZADD {b}zset 1 a",
	"XADD {b}stream 1-1 a 1", "XGROUP CREATE {b}stream a 0", "XREADGROUP GROUP a a STREAMS {b}stream >",
	"PFADD {b}hll a", "GEOADD {b}geo 1 1 a", "ARSET {b}array 1 a", "VADD {b}vectors VALUES 2 1 1 a",
}

// anyWords are arguments that mean something to many commands.
var anyWords = []string{"", "a", "0", "1", "1", "2", "3", "-1", "1.5", "*", "+", "-", "$", ">", "(1", "[a", "1-1",
	"nan",
	"99999999999999999999", "{b}none", nodeA, nodeB, "return redis.call(unpack(ARGV))"}

var keyword = regexp.MustCompile(`\b[A-Z][A-Z0-9-]+\b`)

// TestMisusedCommands sends every command with any number of arguments, made of its own keywords, other words and keys
// of all types: by itself, in a transaction, and in a script. Nothing may panic, and all replies must be valid RESP.
func TestMisusedCommands(t *testing.T) {
	const draws = 120
	r := rand.New(rand.NewPCG(1, 2))
	var keys []string
	for _, line := range keysOfAllTypes {
		keys = append(keys, regexp.MustCompile(`{b}\w+`).FindString(line))
	}
	for _, name := range slices.Sorted(maps.Keys(table.byName)) {
		for _, cmd := range append([]*Command{table.byName[name]}, table.byName[name].subcommands...) {
			b := view{conf: map[string]string{"proto-max-bulk-len": "1mb", "cluster-databases": "2"}}.bench(t)
			survive(t, b, words("ACL", "SETUSER", "guarded", "on", "nopass", "+@all", "~{b}*", "&a", "db=0"))
			kinds := [][]string{keys, anyWords, anyWords, append(keyword.FindAllString(cmd.Syntax, -1), "a")}
			for i := range draws {
				if i%20 == 0 {
					survive(t, b, words("FLUSHALL"))
					for _, line := range keysOfAllTypes {
						survive(t, b, words(strings.Fields(line)...))
					}
				}
				args := strings.Split(cmd.Name, "|")
				for n := max(cmd.Arity, -cmd.Arity) - 1 + r.IntN(3) + r.IntN(2)*r.IntN(6); len(args) < n; {
					kind := kinds[r.IntN(len(kinds))]
					if len(args) == cmd.Keys.First {
						kind = keys
					}
					args = append(args, kind[r.IntN(len(kind))])
				}
				switch i % 8 {
				case 0:
					if cmd.Name == "client|reply" {
						continue // it leaves a gap in the reply to EXEC, as in Redis
					}
					survive(t, b, words("MULTI"), words(args...), words("EXEC"))
				case 1:
					survive(t, b, words(append([]string{"EVAL", "return redis.call(unpack(ARGV))", "0"}, args...)...))
				case 2:
					survive(t, b, words(append([]string{"COMMAND", "GETKEYSANDFLAGS"}, args...)...),
						words(append([]string{"ACL", "DRYRUN", "guarded"}, args...)...), words("AUTH", "guarded", ""),
						words(append([]string{"EVAL", "return redis.acl_check_cmd(unpack(ARGV))", "0"}, args...)...))
				default:
					survive(t, b, words(args...))
				}
			}
		}
	}
}

// TestPanicOfCommandInScript: unlike a panic of the interpreter, it may have damaged data, so it is not survived.
func TestPanicOfCommandInScript(t *testing.T) {
	b := newBench(t, testSetup{})
	defer func() {
		if problem, _ := recover().(string); !strings.Contains(problem, "dbsize has panicked in a script") {
			t.Errorf("the panic is %q", problem)
		}
	}()
	s := b.client()
	b.DB = nil
	b.do(s, "EVAL", "return redis.pcall('dbsize')", "0")
}
