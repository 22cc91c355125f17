package access_test

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/access/accesstest"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/needs"
)

func TestParse(t *testing.T) {
	secured := access.Access{TLS: &tls.Config{}, User: "flag", Password: "flagged"}
	for _, test := range []struct {
		text           string
		otherwise      access.Access
		addrs          string
		tls            bool
		user, password string
	}{
		{"127.0.0.1:7000", access.Access{}, "127.0.0.1:7000", false, "", ""},
		{"127.0.0.1:7000, [::1]:7001", secured, "127.0.0.1:7000 [::1]:7001", true, "flag", "flagged"},
		{"redis://localhost", access.Access{}, "localhost:6379", false, "", ""},
		{"redis://localhost:7000/", access.Access{}, "localhost:7000", false, "", ""},
		{"valkeys://localhost:7000/0", access.Access{}, "localhost:7000", true, "", ""},
		{"rediss://ann:pass@localhost:7000", access.Access{}, "localhost:7000", true, "ann", "pass"},
		{"rediss://pass@localhost:7000", access.Access{}, "localhost:7000", true, "", "pass"}, // as redis-cli has it
		{"rediss://:pass@localhost:7000", access.Access{}, "localhost:7000", true, "", "pass"},
		{"rediss://ann:@localhost:7000", secured, "localhost:7000", true, "ann", "flagged"},
		{"rediss://ann:p%40%2C%3A/w@localhost:7000", access.Access{}, "localhost:7000", true, "ann", "p@,:/w"},
		{"redis://ann:a@b@localhost:7000,localhost:7001", access.Access{}, "localhost:7000 localhost:7001", false,
			"ann", "a@b"},
		{"redis://ann:a@localhost:7000,redis://ann:a@localhost:7001", access.Access{}, "localhost:7000 localhost:7001",
			false, "ann", "a"},
	} {
		addrs, a, err := access.Parse(test.text, test.otherwise)
		if err != nil || strings.Join(addrs, " ") != test.addrs || (a.TLS != nil) != test.tls || a.User != test.user ||
			string(a.Password) != test.password {
			t.Errorf("%s: %v %+v, %v", test.text, addrs, a, err)
		}
	}
}

func TestParseErrorsHidePasswords(t *testing.T) {
	const secret = "hunter2"
	for text, want := range map[string]string{
		"":                                    "not host:port",
		"localhost":                           "not host:port",
		"localhost:0":                         "not host:port",
		"redis://":                            "not host:port",
		"http://u:hunter2@localhost:7000":     "must begin with redis://",
		"redis://u:hunter2@localhost:7000/3":  "only has database 0",
		"redis://u:hunter2@localhost:port":    "not host:port",
		"redis://u:hunter2%zz@localhost:7000": "written as %25",
		"redis://u:hunter2@localhost:7000,redis://u:other@localhost:7001": "same scheme, user and password",
	} {
		_, _, err := access.Parse(text, access.Access{})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secret) {
			t.Errorf("%s: %v; want %q", text, err, want)
		}
	}
	if _, _, err := access.Parse("redis://localhost:7000", access.Access{TLS: &tls.Config{}}); err == nil ||
		!strings.Contains(err.Error(), "remove --tls") {
		t.Error(err)
	}
}

func TestSecretsAreHidden(t *testing.T) {
	for text, want := range map[string]string{
		"addr:rediss://ann:pass@h:7000":                   "addr:rediss://ann:@h:7000",
		"addr:rediss://pass@h:7000":                       "addr:rediss://h:7000",
		"addr:rediss://:pass@h:7000":                      "addr:rediss://h:7000",
		"addr:redis://ann:p@ss:w@h:7000,h:7001":           "addr:redis://ann:@h:7000,h:7001",
		"redis://ann:pass@h:1,redis://ann:pass@h:2":       "redis://ann:@h:1,redis://ann:@h:2",
		"two: redis://ann:pass@h:1 and redis://ann:x@h:2": "two: redis://ann:@h:1 and redis://ann:@h:2",
		"mail ann@example.org, redis://h:1":               "mail ann@example.org, redis://h:1",
		"two lines:\nredis://ann:pass@h:1\nand more\n":    "two lines:\nredis://ann:@h:1\nand more\n",
	} {
		if got := access.Hide(text); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	args := []string{"clusterspec", "run", "--tls", "--pass", "pass", "--cacert=ca.crt", "--user", "ann", "--target",
		"addr:redis://a:pass@h:1", "--seed", "3"}
	if got := strings.Join(access.HideArgs(args),
		" "); got != "clusterspec run --tls --askpass --cacert=ca.crt --user ann --target addr:redis://a:@h:1 --seed "+
		"3" {
		t.Error(got)
	}
	if got := strings.Join(access.HideArgs([]string{"--pass=pass", "x"}), " "); got != "--askpass x" {
		t.Error(got)
	}
	if got := access.FlagsIn(args); !slices.Equal(got,
		[]string{"--tls", "--askpass", "--cacert=ca.crt", "--user", "ann"}) {
		t.Error(got)
	}
	a := access.Access{User: "ann", Password: "pass"}
	encoded, err := json.Marshal(a.Password)
	if text := fmt.Sprintf("%v %+v %#v %s %v", a, a, a, encoded, err); strings.Contains(text, "pass\"") ||
		strings.Contains(text, ":pass") {
		t.Error(text)
	}
}

// flags parses flags as from a command line.
func flags(t *testing.T, args ...string) (access.Access, error) {
	t.Helper()
	var f access.Flags
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.Add(set)
	if err := set.Parse(args); err != nil {
		t.Fatal(err)
	}
	return f.Access()
}

func TestFlags(t *testing.T) {
	ca := accesstest.NewAuthority(t)
	cert, key := ca.Issue("client", time.Now().Add(time.Hour))
	a, err := flags(t, "--cacert", ca.File, "--cert", cert, "--key", key, "--sni", "name", "--user", "ann", "--pass",
		"flagged")
	if err != nil || a.TLS == nil || len(a.TLS.Certificates) != 1 || a.TLS.ServerName != "name" || a.User != "ann" ||
		a.Password != "flagged" {
		t.Errorf("%+v, %v", a, err)
	}
	t.Setenv("REDISCLI_AUTH", "variable")
	if a, err := flags(t); err != nil || a.TLS != nil || a.Password != "variable" {
		t.Errorf("%+v, %v", a, err)
	}
	if a, err := flags(t, "--pass", "flagged"); err != nil || a.Password != "flagged" {
		t.Errorf("%+v, %v", a, err)
	}
	typed := filepath.Join(t.TempDir(), "typed")
	if err := os.WriteFile(typed, []byte("asked\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	stdin := os.Stdin
	defer func() { os.Stdin = stdin }()
	if os.Stdin, err = os.Open(typed); err != nil {
		t.Fatal(err)
	}
	defer os.Stdin.Close()
	if a, err := flags(t, "--askpass"); err != nil || a.Password != "asked" {
		t.Errorf("%+v, %v", a, err)
	}
	for want, args := range map[string][]string{
		"must be given together": {"--cert", cert},
		"no such file":           {"--cacert", "/nowhere/ca.crt"},
		"no PEM certificate":     {"--cacert", key},
		"cannot combine":         {"--askpass", "--pass", "x"},
		"private key":            {"--cert", cert, "--key", cert},
	} {
		if _, err := flags(t, args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v; want %q", args, err, want)
		}
	}
}

// start starts redis-server with further options, and waits until it answers over a.
func start(t *testing.T, a access.Access, options string) (context.Context, string) {
	t.Helper()
	needs.Program(t, "redis-server")
	server, err := process.New("redis-server", "redis-server --cluster-enabled yes --save '' --dir {dir} "+
		"--bind 127.0.0.1 -::1 "+strings.Join(needs.BusWaiver("redis-server"), " ")+" "+options)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(access.With(t.Context(), a), time.Minute)
	t.Cleanup(cancel)
	c, err := server.Start(ctx, target.Topology{Nodes: 1})
	if err != nil {
		t.Fatal("starting redis-server, which has to support TLS: ", err)
	}
	t.Cleanup(func() { c.Close() })
	return t.Context(), c.Nodes()[0].Addr()
}

// TestTrouble connects to real servers in every wrong way, and expects the flag that helps.
func TestTrouble(t *testing.T) {
	ca, other := accesstest.NewAuthority(t), accesstest.NewAuthority(t)
	cert, key := ca.Issue("server", time.Now().Add(time.Hour))
	old, oldKey := ca.Issue("old", time.Now().Add(-time.Hour))
	with := func(args ...string) access.Access {
		t.Helper()
		a, err := flags(t, args...)
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	byTLS := func(cert, key, more string) string {
		return fmt.Sprintf(
			"--port 0 --tls-port {port} --cluster-port {busport} --tls-cert-file %s --tls-key-file %s "+
				"--tls-ca-cert-file %s %s", cert, key, ca.File, more)
	}
	good := with("--cacert", ca.File, "--pass", "good")
	ctx, secured := start(t, good, byTLS(cert, key, "--tls-auth-clients no --requirepass good"))
	_, plain := start(t, with("--pass", "good"), "--port {port} --requirepass good")
	_, ended := start(t, with("--insecure"), byTLS(old, oldKey, "--tls-auth-clients no"))
	_, strict := start(t, with("--cacert", ca.File, "--cert", cert, "--key", key), byTLS(cert, key, ""))
	foreign, foreignKey := other.Issue("foreign", time.Now().Add(time.Hour))
	for _, test := range []struct {
		addr string
		way  access.Access
		want string // "" if it connects
	}{
		{secured, good, ""},
		{plain, with("--pass", "good"), ""},
		{ended, with("--insecure"), ""},
		{ended, with("--insecure", "--pass", "needless"), ""}, // redis-cli accepts this too
		{secured, with("--cacert", ca.File, "--pass", "wrong"),
			"rejected the password of the default user (WRONGPASS)"},
		{secured, with("--cacert", ca.File, "--user", "ann", "--pass", "good"),
			"rejected the password of user ann"},
		{secured, with("--tls", "--pass", "good"), "add --cacert FILE"},
		{secured, with("--cacert", other.File, "--pass", "good"), "add --cacert FILE"},
		{secured, with(), "add --tls"},
		{secured, with("--pass", "good"), "add --tls"},
		{plain, good, "remove --tls"},
		{ended, with("--cacert", ca.File), "renew it"},
		{strict, with("--cacert", ca.File), "add --cert FILE --key FILE"},
		{strict, with("--cacert", ca.File, "--pass", "x"), "add --cert FILE --key FILE"},
		{strict, with("--cacert", ca.File, "--cert", foreign, "--key", foreignKey),
			"rejected the client certificate"},
	} {
		reply, err := target.Ask(access.With(ctx, test.way), test.addr, "PING")
		if test.want == "" && (err != nil || reply.Text != "PONG") ||
			test.want != "" && (err == nil || !strings.Contains(err.Error(), test.want)) {
			t.Errorf("got %s, %v; want %q", reply, err, test.want)
		}
	}
	if reply, err := target.Ask(ctx, plain, "PING"); err != nil ||
		!strings.Contains(target.Refusal(plain, reply).Error(), "REDISCLI_AUTH") {
		t.Errorf("%s, %v", reply, err)
	}
}

// TestTracesShowNoPassword reads the option that contains the password.
func TestTracesShowNoPassword(t *testing.T) {
	way := access.Access{Password: "open sesame"}
	ctx, addr := start(t, way, "--port {port} --requirepass 'open sesame'")
	conn, err := wire.Dial(access.With(ctx, way), addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	var traced []string
	conn.Trace(func(e wire.Exchange) { traced = append(traced, strings.Join(e.Request, " ")+" "+e.Reply.String()) })
	reply, err := conn.Do(ctx, "CONFIG", "GET", "requirepass")
	if got, _ := reply.Get("requirepass"); err != nil || got.Text != "open sesame" {
		t.Errorf("the judge has to see what the server says: %s, %v", reply, err)
	}
	if _, err := conn.Do(ctx, "AUTH", "open sesame"); err != nil {
		t.Error(err)
	}
	if all := strings.Join(traced, "\n"); len(traced) != 2 || strings.Contains(all, "sesame") {
		t.Error(all)
	}
}
