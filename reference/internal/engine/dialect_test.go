package engine

import (
	"fmt"
	"strings"
	"testing"
)

// TestLaterCommandsExist finds a misspelt name, which would leave a command in releases that lack it.
func TestLaterCommandsExist(t *testing.T) {
	for _, commands := range laterCommands {
		for _, name := range commands.names {
			if table.byName[name] == nil {
				t.Errorf("laterCommands: there is no command %s", name)
			}
		}
	}
	for _, change := range tableChanges {
		for _, name := range change.names {
			if table.byName[name] == nil {
				t.Errorf("tableChanges: there is no command %s", name)
			}
		}
	}
}

// TestIntroducedIsComplete: each command newer than 7.2 has an entry with the releases that introduced it.
func TestIntroducedIsComplete(t *testing.T) {
	for _, cmd := range All() {
		if _, known := introduced(cmd.Name); !known && releaseOf(cmd.Since) > 702 {
			t.Errorf("%s, since %s, is not in laterCommands", cmd.Name, cmd.Since)
		}
	}
}

// TestDialects checks commands and versions of emulated releases.
func TestDialects(t *testing.T) {
	for _, c := range []struct{ release, request, want string }{
		{"default", "MSETEX 1 a 1", ":1"},
		{"redis-7.0", "MSETEX 1 a 1", "-ERR unknown command 'MSETEX'"},
		{"redis-8.4", "MSETEX 1 a 1", ":1"},
		{"valkey-9.0", "MSETEX 1 a 1", "-ERR unknown command"},
		{"valkey-9.1", "MSETEX 1 a 1", ":1"},
		{"redis-8.4", "CLUSTER GETSLOTMIGRATIONS", "-ERR unknown subcommand"},
		{"valkey-9.0", "CLUSTER GETSLOTMIGRATIONS", "*0"},
		{"valkey-9.0", "CLUSTER MIGRATION STATUS ALL", "-ERR unknown subcommand"},
		{"redis-7.0", "CLUSTER MYSHARDID", "-ERR unknown subcommand"},
		{"redis-7.2", "CLUSTER MYSHARDID", "$40"},
		{"redis-8.2", "SET a 1 IFEQ 2", "-ERR syntax error"},
		{"redis-8.4", "SET a 1 IFNE 2", "+OK"},
		{"valkey-9.1", "SET a 1 IFNE 2", "-ERR syntax error"},
		{"valkey-8.1", "SET a 1 IFEQ 2", "$-1"},
		{"valkey-8.0", "SCAN 0 TYPE nosuch", "-ERR unknown type name 'nosuch'"},
		{"redis-8.8", "SCAN 0 TYPE nosuch", "*2"},
		{"redis-8.8", "SELECT 1", "-ERR SELECT is not allowed in cluster mode"},
		{"valkey-9.0", "SELECT 1", "-ERR DB index is out of range"},
		{"valkey-8.0", "CLUSTER MEET 127.0.0.1 0", "-ERR Invalid node address"},
		{"valkey-8.1", "CLUSTER MEET 127.0.0.1 0", "-ERR Port number is out of range"},
		{"redis-7.4", "HELLO", "*14\r\n$6\r\nserver\r\n$5\r\nredis\r\n$7\r\nversion\r\n$5\r\n7.4.1"},
		{"valkey-9.1", "HELLO", "*14\r\n$6\r\nserver\r\n$6\r\nvalkey\r\n$7\r\nversion\r\n$5\r\n9.1.0"},
		{"default", "EVAL return(server.SERVER_NAME) 0", "$11\r\nclusterspec"},
		{"valkey-8.0", "EVAL return(server.SERVER_NAME) 0", "$6\r\nvalkey"},
		{"valkey-9.1", "EVAL return(server.VALKEY_VERSION) 0", "$5\r\n9.1.0"},
		{"valkey-9.1", "EVAL return(redis.REDIS_VERSION) 0", "$5\r\n7.2.4"},
		{"valkey-7.2", "EVAL return(redis.VALKEY_VERSION_NUM) 0", ":459271"},
		{"valkey-7.2", "EVAL return(server.SERVER_NAME) 0", "-ERR"},
		{"redis-7.0", "EVAL return(redis.REDIS_VERSION) 0", "$6\r\n7.0.15"},
		{"redis-8.8", "EVAL return(server.SERVER_NAME) 0",
			"-ERR user_script:1: Script attempted to access nonexistent global variable 'server'"},
	} {
		b := newBench(t, testSetup{options: map[string]string{"compatibility": c.release}})
		if got := b.do(b.client(), strings.Fields(c.request)...); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s: %q, want %q", c.release, c.request, got, c.want)
		}
	}
	b := newBench(t, testSetup{options: map[string]string{"compatibility": "valkey-9.1"}})
	self := strings.Fields(b.do(b.client(), "CLUSTER", "MYID"))[1]
	b.do(b.client(), "CLUSTER", "DELSLOTS", "0")
	b.want(b.client(), "-ERR Target node is myself\r\n", "CLUSTER", "SETSLOT", "0", "IMPORTING", self)
	if got := b.do(b.client(), "INFO", "server"); !strings.Contains(got,
		"redis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:9.1.0\r\n") ||
		!strings.Contains(got, "server_mode:cluster") {
		t.Errorf("INFO says %q", got)
	}
}

// TestDigestOfRelease compares DEBUG DIGEST with recorded replies of valkey-server 9.1.0 and a release candidate of
// redis-server 8.8.
func TestDigestOfRelease(t *testing.T) {
	for release, want := range map[string][2]string{
		"valkey-9.1": {"6c8f22b3bf510fdcfd6122dd0f908a80e88243bf", "9f0d9cb793268b3d274e0619762a1507b1a70650"},
		"redis-8.8":  {"c07db73128914a41e685572f9d83e5ec946f598d", "08a761a7a0ee098cfddff32aeed8e3a4c253d296"},
	} {
		b := newBench(t, testSetup{options: map[string]string{"compatibility": release, "enable-debug-command": "yes"}})
		s := b.client()
		b.do(s, strings.Fields("ZADD z 0.1 a 1e20 b 1e25 c 1e-9 d 56.4412578701582 e -2.5 f inf g 1e-5 h 3 i")...)
		b.do(s, strings.Fields("HSET h a 1 b 2")...)
		b.do(s, strings.Fields("HEXPIRE h 1000 FIELDS 1 a")...)
		b.want(s, "*1\r\n+e89bcb762c081494af70bf2c48c1cd6476e5fa57\r\n", "DEBUG", "DIGEST-VALUE", "z")
		b.want(s, "*1\r\n+"+want[0]+"\r\n", "DEBUG", "DIGEST-VALUE", "h")
		b.want(s, "+"+want[1]+"\r\n", "DEBUG", "DIGEST")
	}
}

// TestKeysBeforeOwners: some releases report CROSSSLOT before they check the owner of the first key's slot.
func TestKeysBeforeOwners(t *testing.T) {
	for release, want := range map[string]string{"redis-8.2": "-CLUSTERDOWN", "redis-8.4": "-CROSSSLOT",
		"valkey-9.0": "-CROSSSLOT", "valkey-8.1": "-CLUSTERDOWN"} {
		b := newBench(t, testSetup{options: map[string]string{"compatibility": release}})
		s := b.client()
		b.want(s, "+OK\r\n", "CLUSTER", "DELSLOTS", "866")
		if got := b.do(s, "MGET", "hello", "alpha"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %s", release, got, want)
		}
	}
}

// TestClusterScanFindsAllKeys iterates like a client that only knows the cursor.
func TestClusterScanFindsAllKeys(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	for _, key := range strings.Fields("a b c d e f g {hello}1 {hello}2 {hello}3") {
		b.do(s, "SET", key, "v")
	}
	scan := func(options ...string) (found int) {
		cursor := "0"
		for range 100 {
			reply := strings.Split(b.do(s, append([]string{"CLUSTERSCAN", cursor}, options...)...), "\r\n")
			if reply[0] != "*2" {
				t.Fatalf("CLUSTERSCAN %s %v: %q", cursor, options, reply)
			}
			found += (len(reply) - 5) / 2
			if cursor = reply[2]; cursor == "0" {
				return found
			}
		}
		t.Fatalf("%v: no end", options)
		return 0
	}
	for options, want := range map[string]int{
		"": 10, "COUNT 1": 10, "SLOT 866": 3, "SLOT 866 COUNT 1": 3, "TYPE list": 0,
		"MATCH {hello}*": 3, "MATCH {hello}1": 1, "MATCH a": 1, "MATCH {hello}* SLOT 1": 0,
	} {
		if got := scan(strings.Fields(options)...); got != want {
			t.Errorf("CLUSTERSCAN %s found %d keys, want %d", options, got, want)
		}
	}
	for cursor, want := range map[string]string{"1": "-ERR Invalid cursor", "0-{a}": "-ERR Invalid cursor",
		"0-{a}-0 SLOT 1": "-ERR Cursor slot mismatch"} {
		if got := b.do(s, append([]string{"CLUSTERSCAN"}, strings.Fields(cursor)...)...); !strings.HasPrefix(got,
			want) {
			t.Errorf("CLUSTERSCAN %s: %q, want %q", cursor, got, want)
		}
	}
}

// TestEncodingsOfRelease: since 7.2, small lists and sets are listpacks.
func TestEncodingsOfRelease(t *testing.T) {
	for release, want := range map[string][4]string{"redis-7.0": {"quicklist", "quicklist", "hashtable", "hashtable"},
		"redis-7.2": {"listpack", "quicklist", "listpack", "hashtable"}} {
		b := newBench(t, testSetup{options: map[string]string{"compatibility": release}})
		s, long := b.client(), strings.Repeat("x", 9000)
		b.do(s, "RPUSH", "0", "a", "1")
		b.do(s, "RPUSH", "1", long)
		b.do(s, "SADD", "2", "a", "1")
		b.do(s, "SADD", "3", "a", long)
		for i, encoding := range want {
			b.want(s, fmt.Sprintf("$%d\r\n%s\r\n", len(encoding), encoding), "OBJECT", "ENCODING", fmt.Sprint(i))
		}
	}
}

// TestEncodingsOfShrunkValues: since 7.2, a set does not return to a listpack, and a list does if half the limit is
// enough.
func TestEncodingsOfShrunkValues(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"compatibility": "redis-7.2"}})
	s, long := b.client(), strings.Repeat("x", 5000)
	for _, c := range []struct{ request, encoding string }{
		{"SADD s a 1 " + long, "hashtable"}, {"SREM s " + long, "hashtable"}, {"COPY s c", "hashtable"},
		{"SUNIONSTORE s s", "listpack"}, {"SADD s " + long, "hashtable"}, {"SPOP s 2", "hashtable"},
		{"DEL s", ""}, {"SADD s 1 2 3 4 5 6 " + long, "hashtable"}, {"SREM s " + long, "hashtable"},
		{"SPOP s 5", "listpack"},
		{"RPUSH l a " + long, "listpack"}, {"RPUSH l " + long, "quicklist"}, {"LPOP l", "quicklist"},
		{"RPOP l", "quicklist"}, {"LSET l 0 b", "listpack"}, {"RPUSH l " + long, "listpack"},
	} {
		words := strings.Fields(c.request)
		b.do(s, words...)
		want := fmt.Sprintf("$%d\r\n%s\r\n", len(c.encoding), c.encoding)
		if c.encoding == "" {
			want = "$-1\r\n"
		}
		b.want(s, want, "OBJECT", "ENCODING", words[1])
	}
}

// TestFlagsOfRelease: since 7.2, CLUSTER SLOTS and the like are allowed while a node loads data; other releases allow
// more.
func TestFlagsOfRelease(t *testing.T) {
	for release, want := range map[string]string{"redis-7.0": "", "redis-7.2": "cluster|shards cluster|slots",
		"valkey-8.0": "cluster|info cluster|myid cluster|myshardid cluster|nodes cluster|shards cluster|slots"} {
		b := newBench(t, testSetup{options: map[string]string{"compatibility": release}})
		var served []string
		for _, sub := range b.names.command([]byte("cluster")).subcommands {
			if sub.Flags.Has(Loading) && !table.byName[sub.Name].Flags.Has(Loading) {
				served = append(served, sub.Name)
			}
		}
		if got := strings.Join(served, " "); got != want {
			t.Errorf("%s: while it loads it also serves %q, want %q", release, got, want)
		}
	}
}
