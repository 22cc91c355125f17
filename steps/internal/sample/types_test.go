package sample

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func bulks(texts ...string) wire.Value {
	v := wire.Value{Kind: wire.Array}
	for _, text := range texts {
		v.Items = append(v.Items, wire.Value{Kind: wire.Bulk, Text: text})
	}
	return v
}

// TestContents compares values whatever the server's formatting: the order of elements matters in lists and sorted
// sets, not in sets and hashes.
func TestContents(t *testing.T) {
	never := wire.Value{Kind: wire.Integer, Text: "-1"}
	for _, c := range []struct {
		kind string
		a, b wire.Value
		same bool
	}{
		{"set", bulks("1", "x"), bulks("x", "1"), true},
		{"set", bulks("1", "x"), bulks("1"), false},
		{"hash", bulks("f", "1", "g", "2"), bulks("g", "2", "f", "1"), true},
		{"hash", bulks("f", "1", "g", "2"), bulks("g", "1", "f", "2"), false},
		{"list", bulks("1", "2"), bulks("2", "1"), false},
		{"stream", bulks("1-1 f v", "1-2 f v"), bulks("1-2 f v", "1-1 f v"), false},
		{"zset", bulks("a", "1", "b", "1"), bulks("b", "1", "a", "1"), false},
		{"zset", bulks("a", "0.10000000000000001"), bulks("a", "0.1"), true}, // before and since Redis 7.2
		{"zset", bulks("a", "0.10000000000000002"), bulks("a", "0.1"), false},
		{"hash", bulks("a", "0.10000000000000001"), bulks("a", "0.1"), false},
		{"string", wire.Value{Kind: wire.Bulk, Text: "x"}, wire.Value{Kind: wire.Bulk, Text: "x"}, true},
		{"string", wire.Value{Kind: wire.Bulk, Text: "x"}, wire.Value{Kind: wire.Bulk}, false},
	} {
		k := TypeNamed(c.kind)
		if same := k.content(c.a, never).HasValueOf(k.content(c.b, never)); same != c.same {
			t.Errorf("%s: %s and %s: the same %v, want %v", c.kind, c.a, c.b, same, c.same)
		}
	}
}

// refusing is a node with one string, which refuses one command.
type refusing string

func (r refusing) Pipeline(keys []string, command func(key string) []string) ([]wire.Value, error) {
	if command(keys[0])[0] == string(r) {
		return []wire.Value{{Kind: wire.Error, Text: "CLUSTERDOWN The cluster is down"}}, nil
	}
	return []wire.Value{{Kind: wire.Bulk, Text: "string"}}, nil
}

func TestRefusalIsNoContent(t *testing.T) {
	for _, command := range []string{"TYPE", "GET", "PEXPIRETIME"} {
		got, err := ReadContents(refusing(command), []string{"auk"})
		if err == nil || !strings.Contains(err.Error(), "CLUSTERDOWN") {
			t.Errorf("with %s refused: %v, %v", command, got, err)
		}
	}
}

// TestRandomWrites expects commands for all types. The key is the first argument, or the third of EVAL.
func TestRandomWrites(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	names := map[string]bool{}
	for i := range 10_000 {
		args := RandomWrite(r, "key", i)
		if at := map[bool]int{false: 1, true: 3}[args[0] == "EVAL"]; len(args) <= at || args[at] != "key" {
			t.Fatalf("%q", args)
		}
		names[args[0]] = true
	}
	for _, name := range []string{"SET", "RPUSH", "SADD", "SPOP", "HSET", "HINCRBYFLOAT", "ZADD", "ZINCRBY", "XADD",
		"XTRIM", "EVAL", "PEXPIRE", "DEL"} {
		if !names[name] {
			t.Errorf("no %s among %d names", name, len(names))
		}
	}
}

func TestDifferenceComesFirst(t *testing.T) {
	want := Content{"set", []string{"a", "b"}, 5000}
	for text, got := range map[string]Content{
		"a set that never expires; a set that expires at 5000":               {"set", []string{"a", "b"}, -1},
		`a set with "c" as element 2 of 2; a set with "b" as element 2 of 2`: {"set", []string{"a", "c"}, 5000},
		`a set without element 2; a set with "b" as element 2 of 2`:          {"set", []string{"a"}, 5000},
		"nothing; a set": {},
	} {
		if own, other := got.Difference(want); own+"; "+other != text {
			t.Errorf("%s; %s, want %s", own, other, text)
		}
	}
}
