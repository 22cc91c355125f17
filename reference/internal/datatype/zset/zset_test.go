package zset_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/internal/release"
)

// TestScoresReadAsByRedis compares how texts are parsed as scores.
func TestScoresReadAsByRedis(t *testing.T) {
	const texts, seed = 2000, 7
	o := redistest.Start(t)
	conn := redistest.Connect(t, o)
	node := enginetest.Like(t, o)
	client := node.Client()
	r := rand.New(rand.NewPCG(seed, 2))
	pieces := []string{"0", "1", "9", "12", ".", "-", "+", "e", "E5", "e-3", "e400", "e-330", "x", "0x", "0X1", "p",
		"p4", "P-2", "a", "f",
		"inf", "INFINITY", "nan", " ", "_", "(", "00", "123456789012345678901234567890", "\x00", "\t"}
	if server := redistest.Release(o); server.Has(release.Redis80) && !server.Has(release.Redis88) {
		// these releases use a library that refuses blanks, hexadecimal digits and underflow
		pieces = slices.DeleteFunc(pieces, func(piece string) bool {
			return strings.ContainsAny(piece, " \txX") || strings.HasPrefix(piece, "e-")
		})
	}
	for range texts {
		text := ""
		for range 1 + r.IntN(5) {
			text += pieces[r.IntN(len(pieces))]
		}
		for _, request := range [][]string{{"ZADD", "z", text, "m"}, {"ZSCORE", "z", "m"},
			{"ZCOUNT", "z", text, "inf"}} {
			if ours, theirs := node.Do(client, request...), conn.Do(request...); ours != string(theirs) {
				t.Fatalf("seed %d: %q\n here  %q\n redis %q", seed, request, ours, theirs)
			}
		}
	}
}

// TestLaterThanTheOracle compares with replies of Redis 7.2 that differ from those of the oracle, redis-server 7.0.
func TestLaterThanTheOracle(t *testing.T) {
	node := enginetest.New(t)
	s := node.Client()
	node.Do(s, "ZADD", "z", "1", "a", "2.5", "b")
	node.Do(s, "SET", "k", "v")
	for _, tt := range [][2]string{
		{"ZRANK z b", ":1\r\n"},
		{"ZRANK z b WITHSCORE", "*2\r\n:1\r\n$3\r\n2.5\r\n"},
		{"ZREVRANK z a withscore", "*2\r\n:1\r\n$1\r\n1\r\n"},
		{"ZRANK z nosuch WITHSCORE", "*-1\r\n"},
		{"ZRANK nosuch a WITHSCORE", "*-1\r\n"},
		{"ZRANK z a SCORE", "-ERR syntax error\r\n"},
		{"ZRANK z a WITHSCORE x", "-ERR wrong number of arguments for 'zrank' command\r\n"},
		{"ZRANK k a WITHSCORE", "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n"},
		{"BLPOP l 1e30", "-ERR timeout is out of range\r\n"},
		{"BLPOP l 0x7FFFFFFFFFFFFF", "-ERR timeout is out of range\r\n"},
		{"BLPOP l 9223372036854775", "-ERR timeout is out of range\r\n"}, // after adding the current time
		{"BZPOPMIN z inf", "-ERR timeout is out of range\r\n"},
		{"BLPOP l -1e30", "-ERR timeout is negative\r\n"},
	} {
		if got := node.Do(s, strings.Fields(tt[0])...); got != tt[1] {
			t.Errorf("%s: %q, want %q", tt[0], got, tt[1])
		}
	}
}
