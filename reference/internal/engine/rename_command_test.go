package engine

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/config"
)

// TestRenamedCommands: clients can only use new names, ACL rules and COMMAND use original ones, and our primary can
// send either.
func TestRenamedCommands(t *testing.T) {
	options := config.New()
	options.Renames = [][2]string{{"CONFIG", ""}, {"set", "b840fc02d524045429941cc15f59e41cb7be6c52"}, {"GET", "GET"},
		{"client", "klient"}, {"swapdb", ""}}
	if err := CheckRenames(options.Renames); err != nil {
		t.Fatal(err)
	}
	b := newBench(t, testSetup{})
	b.Config.Renames = options.Renames
	b.useNames()
	s := b.client()
	const secret = "b840fc02d524045429941cc15f59e41cb7be6c52"
	for _, tt := range [][2]string{
		{"CONFIG GET port", "-ERR unknown command 'CONFIG'"}, {"SET k v", "-ERR unknown command 'SET'"},
		{"CLIENT ID", "-ERR unknown command 'CLIENT'"},
		{secret + " k v", "+OK"}, {"GET k", "$1\r\nv"}, {"klient ID", ":"},
		{"COMMAND INFO set", "*1\r\n$-1"}, {"COMMAND INFO klient", "*1\r\n*10\r\n$6\r\nclient"},
		{"ACL SETUSER u +set -config ~*", "+OK"}, {"ACL DRYRUN u " + secret + " k v", "+OK"},
	} {
		if got := b.do(s, strings.Fields(tt[0])...); !strings.HasPrefix(got, tt[1]) {
			t.Errorf("%s: %q, want %q", tt[0], got, tt[1])
		}
	}
	for _, name := range []string{"set", "b840fc02d524045429941cc15f59e41cb7be6c52"} {
		b.Apply([][]byte{[]byte(name), []byte(name), []byte("v")})
		if got := b.do(s, "GET", name); got != "$1\r\nv\r\n" {
			t.Errorf("%s from our primary: then GET answers %q", name, got)
		}
	}
	for _, renames := range [][][2]string{{{"no-such", ""}}, {{"get", "set"}}, {{"config|get", ""}},
		{{"get", strings.Repeat("x", 200)}}} {
		if err := CheckRenames(renames); err == nil {
			t.Errorf("%v is accepted", renames)
		}
	}
}
