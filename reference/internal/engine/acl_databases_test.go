package engine

import (
	"strings"
	"testing"
)

// TestDatabasesOfUsers compares permissions per database with recorded replies of valkey-server 9.1.0.
func TestDatabasesOfUsers(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"compatibility": "valkey-9.1", "databases": "16"}})
	b.Cluster = nil
	s := b.asUser("a", "+@all", "~*", "db=0,1")
	const denied = "-NOPERM No permissions to access database\r\n"
	for _, c := range []struct{ request, want string }{
		{"SELECT 1", "+OK\r\n"}, {"SELECT 2", denied}, {"SELECT 99", "-ERR DB index is out of range\r\n"},
		{"SET x 1", "+OK\r\n"}, {"MOVE x 2", denied}, {"COPY x y DB 3", denied}, {"COPY x y", ":1\r\n"},
		{"SWAPDB 0 3", denied}, {"FLUSHALL", denied}, {"FLUSHDB", "+OK\r\n"}, {"PING", "+PONG\r\n"},
		{"MULTI", "+OK\r\n"}, {"SELECT 0", "+QUEUED\r\n"}, {"SET x 2", "+QUEUED\r\n"}, {"SELECT 2", denied},
		{"EXEC", "-EXECABORT Transaction discarded because of previous errors.\r\n"},
		{"ACL SETUSER a db=3", "+OK\r\n"}, {"GET x", denied}, {"DBSIZE", denied}, {"KEYS *", denied},
		{"SCAN 0", denied}, {"EVAL return(1) 0", denied}, {"SELECT 3", "+OK\r\n"}, {"GET x", "$-1\r\n"},
		{"ACL DRYRUN a SELECT 2", "$46\r\nUser a has no permissions to access database 2\r\n"},
	} {
		b.want(s, c.want, strings.Fields(c.request)...)
	}
	b.want(b.client(), "*2\r\n$61\r\nuser a on nopass sanitize-payload ~* resetchannels db=3 +@all"+
		"\r\n$58\r\nuser default on nopass sanitize-payload ~* &* alldbs +@all\r\n", "ACL", "LIST")
	if got := b.do(b.client(), "ACL", "LOG"); !strings.Contains(got, "$8\r\ndatabase\r\n") {
		t.Errorf("the log says %q", got)
	}
}

// TestDenialsOfRelease: since 7.2, permission errors name the user.
func TestDenialsOfRelease(t *testing.T) {
	for release, want := range map[string][3]string{
		"redis-7.0": {"-NOPERM this user has no permissions to run the 'set' command",
			"-NOPERM this user has no permissions to access one of the keys",
			"-ERR The user executing the script can't run"},
		"redis-7.2": {"-NOPERM User u has no permissions to run the 'set' command",
			"-NOPERM No permissions to access a key", "-ERR ACL failure in script: User u has no permissions to run"},
	} {
		b := newBench(t, testSetup{options: map[string]string{"compatibility": release}})
		s := b.asUser("u", "+get", "+eval", "~a")
		for i, request := range [][]string{{"SET", "a", "1"}, {"GET", "b"},
			{"EVAL", "redis.call('SET', 'a', '1')", "0"}} {
			if got := b.do(s, request...); !strings.HasPrefix(got, want[i]) {
				t.Errorf("%s: %q: %q, want %q", release, request, got, want[i])
			}
		}
	}
}
