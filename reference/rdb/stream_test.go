package rdb

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// sampleStream returns a stream with two nodes, a deleted entry, two groups, and pending entries of two consumers.
func sampleStream() keyspace.Value {
	s := keyspace.NewStream()
	for i := range uint64(103) {
		s.Add(keyspace.StreamID{Millis: 5 + i/3, Seq: i}, [][]byte{[]byte("name"), strconv.AppendUint(nil, i, 10)})
	}
	s.Delete(keyspace.StreamID{Millis: 5, Seq: 1})
	g := s.AddGroup([]byte("g"), keyspace.StreamID{Millis: 6, Seq: 4}, 4)
	for i, name := range []string{"alice", "bob", "alice"} {
		c := g.Consumer([]byte(name))
		if c == nil {
			c = g.AddConsumer([]byte(name), 1000)
		}
		p := g.Assign(keyspace.StreamID{Millis: 5, Seq: uint64(i)}, c)
		p.DeliveredAt, p.Deliveries, c.Active = 1500, int64(i), c.Seen
	}
	s.AddGroup([]byte("empty"), s.LastID, keyspace.ReadUnknown)
	return keyspace.ObjectValue(s)
}

// showStream returns the whole content of a stream as text.
func showStream(s *keyspace.Stream) string {
	var text strings.Builder
	fmt.Fprint(&text, "stream ", s.Len(), s.LastID, s.DeletedID, s.Added, s.First())
	for id, words := range s.Range(keyspace.StreamID{}, keyspace.StreamIDMax, false) {
		fmt.Fprintf(&text, " %v=%q", id, words)
	}
	for _, g := range s.Groups() {
		fmt.Fprintf(&text, "\ngroup %q %v %d", g.Name, g.LastID, g.Read)
		for p := g.Pending(keyspace.StreamID{}); p != nil; p = g.PendingAfter(p) {
			fmt.Fprintf(&text, " %v for %q at %d, %d times", p.ID, p.Owner.Name, p.DeliveredAt, p.Deliveries)
		}
		for _, c := range g.Consumers() {
			fmt.Fprintf(&text, " consumer %q %d %d", c.Name, c.Seen, c.LenPending())
		}
	}
	return text.String()
}

// streamSamples are commands that create streams with the key "theirs".
var streamSamples = map[string]string{
	"one entry":     "XADD theirs 1-1 f v",
	"no entry":      "XGROUP CREATE theirs g $ MKSTREAM",
	"none any more": "XADD theirs 1-1 f v|XDEL theirs 1-1",
	"numbers": "XADD theirs 5-5 1 2 -7 70000 x 9000000000000|XADD theirs 5-6 1 2 -7 70000 x " +
		"9000000000000|XADD theirs 6-0 1 2",
	"deleted":       "XADD theirs 1-1 f v|XADD theirs 2-1 f v|XADD theirs 2-2 f v|XDEL theirs 2-1",
	"trimmed by id": "XADD theirs 1-1 f v|XADD theirs 2-1 f v|XADD theirs 3-1 f v|XDEL theirs 3-1|XTRIM theirs MINID 3-1",
	"id set":        "XADD theirs 1-1 f v|XSETID theirs 500-3 ENTRIESADDED 70 MAXDELETEDID 2-2",
	"groups": "XADD theirs 1-1 f v|XADD theirs 2-1 f v|XADD theirs 2-2 f v|XGROUP CREATE theirs g 0|XGROUP " +
		"CREATE theirs other $ ENTRIESREAD 3|XREADGROUP GROUP g alice COUNT 1 STREAMS theirs >|XREADGROUP GROUP g " +
		"bob STREAMS theirs >|XREADGROUP GROUP g alice STREAMS theirs 0|XDEL theirs 2-1",
	"idle consumers": "XGROUP CREATE theirs g 0 MKSTREAM|XGROUP CREATECONSUMER theirs g a|XGROUP CREATECONSUMER theirs g b",
}

// build creates a sample on the server.
func (s *server) build(commands string) {
	s.do("DEL", "theirs")
	for command := range strings.SplitSeq(commands, "|") {
		words := strings.Fields(command)
		if words[0] == "XREADGROUP" { // its reply is an array, which do cannot read
			words = []string{"EVAL", "return #redis.call('" + strings.Join(words, "','") + "')", "1", "theirs"}
		}
		if reply := s.do(words...); strings.HasPrefix(reply, "ERR") {
			s.t.Fatalf("%s: %s", command, reply)
		}
	}
}

// TestStreamsAgainstRedis reads the payloads of redis-server's streams and writes the same bytes. Since 7.2 it uses
// newer types than necessary, so there the stream must come back the same from the server.
func TestStreamsAgainstRedis(t *testing.T) {
	redis := startRedis(t, t.TempDir(), "--rdbcompression", "no", "--sanitize-dump-payload", "yes",
		"--enable-debug-command", "yes")
	many := "XADD theirs 1-1 f v"
	for i := range 350 {
		many += fmt.Sprintf("|XADD theirs %d-%d f %s", 2+i*i, i%3, strings.Repeat("x", 1+i/2))
	}
	samples := map[string]string{"many": many, "many, trimmed": many + "|XTRIM theirs MAXLEN 170"}
	for name, commands := range streamSamples {
		samples[name] = commands
	}
	for name, commands := range samples {
		redis.build(commands)
		theirs := []byte(redis.do("DUMP", "theirs"))
		v, err := ParseDump(theirs)
		if err != nil {
			t.Errorf("%s: their payload: %v", name, err)
			continue
		}
		if name == "trimmed by id" && redis.mayCheckMore() &&
			redis.do("RESTORE", "ours", "0", string(theirs), "REPLACE") != "OK" {
			continue // Redis 8.8 refuses its own payload, which has a node without entries
		}
		ours := AppendDump(nil, v)
		sameDigest(t, redis, name, v)
		if redis.Has(release.Redis72|release.Valkey72) && ours[0] != theirs[0] {
			if back, err := ParseDump([]byte(redis.do("DUMP", "ours"))); err != nil {
				t.Errorf("%s: their payload of our stream: %v", name, err)
			} else if show(back) != show(v) {
				t.Errorf("%s: %s comes back as %s", name, show(v), show(back))
			}
		} else if !bytes.Equal(ours[:len(ours)-footerBytes], theirs[:len(theirs)-footerBytes]) {
			t.Errorf("%s: written as %x, theirs %x", name, ours, theirs)
		}
	}
}

// TestStreamsOfOtherVersions reads the types of Redis 5 and 7.2.
func TestStreamsOfOtherVersions(t *testing.T) {
	const entry = "01 10 0000000000000001 0000000000000002" + // a node, and its first ID
		"1d 1d000000 0a00 0101 0001 0101 816602 0001 0201 0001 0001 817602 0401 ff"
	for body, want := range map[string]string{
		// the group and its pending entry
		"0f" + entry + "01 01 02  01 0167 01 02  01 0000000000000001 0000000000000002 e803000000000000 03" +
			"01 0163 d007000000000000 01 0000000000000001 0000000000000002": `stream 1 {1 2} {0 0} 1 {1 2} {1 2}=["f" "v"]
group "g" {1 2} 1 {1 2} for "c" at 1000, 3 times consumer "c" 2000 1`,
		"15" + entry + "01 01 02 01 02 00 00 07  01 0167 01 02 06  00 01 0163 d007000000000000 b80b000000000000 00": `stream 1 {1 2} {0 0} 7 {1 2} {1 2}=["f" "v"]
group "g" {1 2} 6 consumer "c" 2000 0`,
	} {
		v, err := ParseDump(sealed(unhex(t, body)))
		if err != nil {
			t.Errorf("%s: %v", body, err)
			continue
		}
		if got := show(v); got != want {
			t.Errorf("%s is read as %s, want %s", body, got, want)
		}
		wantActive := map[string]int{"0f": 2000, "15": 3000}[body[:2]]
		if c := v.Object.(*keyspace.Stream).Groups()[0].Consumers()[0]; int(c.Active) != wantActive {
			t.Errorf("the consumer was active at %d, want %d", c.Active, wantActive)
		}
	}
}
