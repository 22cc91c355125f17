package engine

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

// asUser opens a session of a user without a password and with these rules.
func (b *bench) asUser(name string, rules ...string) *Session {
	b.t.Helper()
	s := b.client()
	if got := b.do(b.client(),
		append([]string{"ACL", "SETUSER", name, "on", "nopass"}, rules...)...); got != "+OK\r\n" {
		b.t.Fatal(got)
	}
	if got := b.do(s, "AUTH", name, "x"); got != "+OK\r\n" {
		b.t.Fatal(got)
	}
	return s
}

// TestSessionsEndWithTheirUser: the sessions of a deleted user are closed, and those with subscriptions that are no
// longer allowed.
func TestSessionsEndWithTheirUser(t *testing.T) {
	b := newBench(t, testSetup{})
	admin := b.client()
	gone, own := b.asUser("gone", "+@all"), b.asUser("gone", "+@all")
	if got := b.Execute(own, words("ACL", "DELUSER", "gone")); got != Closing {
		t.Errorf("who deletes itself goes on: %v", got)
	}
	if !slices.Equal(b.host.disconnected, []*Session{gone}) {
		t.Errorf("%d sessions were ended", len(b.host.disconnected))
	}

	for _, subscribe := range []string{"SUBSCRIBE", "SSUBSCRIBE", "PSUBSCRIBE"} {
		b.host.disconnected = nil
		listener, other := b.asUser("u", "+@all", "resetchannels", "&a", "&b"), b.asUser("u")
		b.do(listener, subscribe, "a")
		for _, step := range []struct {
			rules string
			ended int
		}{{"&c", 0}, {"resetchannels &a", 0}, {"-get", 0}, {"resetchannels &b", 1}} {
			b.do(admin, append([]string{"ACL", "SETUSER", "u"}, strings.Fields(step.rules)...)...)
			if got := b.host.disconnected; len(got) != step.ended || slices.Contains(got, other) {
				t.Errorf("%s, then %s: %d sessions were ended, want %d", subscribe, step.rules, len(got), step.ended)
			}
		}
	}
}

// TestWaitingClientsAreCheckedAgain: a blocked client whose user lost the permission takes nothing.
func TestWaitingClientsAreCheckedAgain(t *testing.T) {
	for release, want := range map[string]string{"default": "-NOPERM", "redis-7.2": "-NOPERM", "redis-7.0": "*2"} {
		b := newBench(t, testSetup{options: map[string]string{"compatibility": release}})
		admin, s := b.client(), b.asUser("u", "+@all", "~*")
		b.execute(s, "BLPOP", "l", "0")
		b.do(admin, "ACL", "SETUSER", "u", "resetkeys")
		b.do(admin, "RPUSH", "l", "x")
		if got := string(s.Reply.Buf); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %s", release, got, want)
		}
	}
}

// TestOnlyLimitedUsersAreChecked: the default user does not pay for permission checks.
func TestOnlyLimitedUsersAreChecked(t *testing.T) {
	b := newBench(t, testSetup{})
	standard, limited := b.client(), b.asUser("u", "+get")
	if standard.guarded || !limited.guarded {
		t.Fatalf("default user: %v, limited one: %v", standard.guarded, limited.guarded)
	}
	b.do(standard, "ACL", "SETUSER", "u", "allkeys", "allchannels", "allcommands")
	b.do(standard, "ACL", "SETUSER", "default", "-debug")
	if !standard.guarded || limited.guarded {
		t.Errorf("after the change, default user: %v, the other: %v", standard.guarded, limited.guarded)
	}
}

func TestAclLog(t *testing.T) {
	b := newBench(t, testSetup{})
	admin, s := b.client(), b.asUser("u", "+get", "+publish", "+multi", "+eval", "~a", "resetchannels")
	for _, request := range []string{"SET a 1", "GET b", "GET b", "PUBLISH c x", "AUTH nobody x", "MULTI", "GET b"} {
		b.do(s, strings.Fields(request)...)
		b.Now.Wall += 1000
	}
	entries := parseReply(t, []byte(b.do(admin, "ACL", "LOG"))).([]any)
	var got []string
	for _, entry := range entries {
		fields := make(map[string]any)
		for pairs := entry.([]any); len(pairs) > 0; pairs = pairs[2:] {
			fields[pairs[0].(string)] = pairs[1]
		}
		if !strings.Contains(fields["client-info"].(string), " user=u ") || len(fields) != 10 {
			t.Errorf("%v", fields)
		}
		var line []string
		for _, name := range []string{"entry-id", "count", "reason", "context", "object", "username", "age-seconds"} {
			line = append(line, fields[name].(string))
		}
		got = append(got, strings.Join(line, " "))
	}
	want := []string{"4 1 key multi b u 1", "3 1 auth toplevel AUTH nobody 3", "2 1 channel toplevel c u 4",
		"1 2 key toplevel b u 5", "0 1 command toplevel set u 7"}
	if !slices.Equal(got, want) {
		t.Errorf("\n got %q\nwant %q", got, want)
	}
	b.do(admin, "CONFIG", "SET", "acllog-max-len", "2")
	for _, left := range []int{5, 2} {
		if n := len(parseReply(t, []byte(b.do(admin, "ACL", "LOG"))).([]any)); n != left {
			t.Errorf("%d entries are left, want %d", n, left)
		}
		b.do(b.client(), "AUTH", "another", "x") // the lower limit applies from the next new entry on
	}
	b.do(admin, "CONFIG", "SET", "acllog-max-len", "0")
	b.do(b.client(), "AUTH", "third", "x")
	if got := b.do(admin, "ACL", "LOG"); got != "*0\r\n" {
		t.Errorf("without a log, it has %q", got)
	}
}

// aclFile is an ACL file in memory; nil: reading and writing fail.
type aclFile struct{ text []byte }

func (f *aclFile) Read() ([]byte, error) {
	if f.text == nil {
		return nil, errors.New("no such file")
	}
	return f.text, nil
}

func (f *aclFile) Write(text []byte) error {
	if f.text == nil {
		return errors.New("no room")
	}
	f.text = text
	return nil
}

func TestUsersFile(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"aclfile": "users.acl"}})
	file := &aclFile{[]byte("user u on nopass +@all")}
	b.UsersFile = file
	if err := b.DeclareUsers(); err != nil {
		t.Fatal(err)
	}
	admin, u, v := b.client(), b.asUser("u"), b.asUser("v")
	b.do(admin, "ACL", "SETUSER", "u", "~a")
	if got := b.do(admin, "ACL", "SAVE"); got != "+OK\r\n" ||
		string(file.text) != "user default on nopass ~* &* +@all\nuser u on nopass ~a resetchannels +@all\nuser v on "+
			"nopass resetchannels -@all\n" {
		t.Errorf("%s%s", got, file.text)
	}
	file.text = []byte("user u on nopass +get\n")
	if got := b.do(admin, "ACL", "LOAD"); got != "+OK\r\n" || !slices.Equal(b.host.disconnected, []*Session{u, v}) {
		t.Errorf("%s%d sessions were ended", got, len(b.host.disconnected))
	}
	file.text = nil
	for request, want := range map[string]string{"LOAD": "-ERR Error loading ACLs, opening file 'users.acl': no such file\r\n",
		"SAVE": "-ERR There was an error trying to save the ACLs."} {
		if got := b.do(admin, "ACL", request); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s", request, got)
		}
	}
	b.Config.Users = [][]string{{"u"}}
	if err := b.DeclareUsers(); err == nil {
		t.Error("users in two places are no error")
	}
}
