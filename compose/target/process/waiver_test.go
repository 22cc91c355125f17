package process

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/busguard"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// guarded returns the target of a redis-server that protects its bus, and a function that counts its refusals.
func guarded(t *testing.T, arguments string) (_ *Target, refusals func() int) {
	t.Helper()
	needs.Program(t, "redis-server")
	program := filepath.Join(t.TempDir(), "redis-server")
	text := fmt.Sprintf("#!/bin/sh\n[ \"$1\" != --version ] || exit\nREFUSALS=%q WAIVER=%q\n%s",
		program+".refusals", waiver(), needs.GuardedServer)
	if err := os.WriteFile(program, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	return targetOf(t, "'"+program+"' "+arguments), func() int {
		lines, _ := os.ReadFile(program + ".refusals")
		return len(lines)
	}
}

// waiver is what the redis-server of this machine needs in a command line without {options} and {conf}.
func waiver() string { return strings.Join(needs.BusWaiver("redis-server"), " ") }

func targetOf(t *testing.T, line string) *Target {
	t.Helper()
	server, err := New("exec:"+line, line)
	if err != nil {
		t.Fatal(err)
	}
	return server
}

// firstOf starts a cluster, and returns its first node.
func firstOf(t *testing.T, server *Target, nodes int) *Node {
	t.Helper()
	c, err := server.Start(t.Context(), target.Topology{Nodes: nodes})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c.Nodes()[0].(*Node)
}

func TestWaiverIsLearnedOnce(t *testing.T) {
	for _, arguments := range []string{"", "{conf}", "{options} --bind 127.0.0.1 -::1"} {
		server, refusals := guarded(t, arguments)
		n := firstOf(t, server, 1)
		firstOf(t, server, 3)
		if err := n.Restart(t.Context()); err != nil {
			t.Fatal(err)
		}
		if log, err := n.Log(); err != nil || busguard.Refused(log) || refusals() != 1 {
			t.Errorf("%q: %d refusals, and the log %q, %v", arguments, refusals(), log, err)
		}
	}
}

func TestWaiverFollowsTheProgram(t *testing.T) {
	for _, arguments := range []string{"{options}", "{conf}"} {
		server, _ := guarded(t, arguments)
		newer, older := firstOf(t, server, 3), firstOf(t, targetOf(t, "redis-server "+arguments), 1)
		n := firstOf(t, server, 1)
		rewritten := target.ConfFile(target.Listening(n.options, n.port.Number)) + waiverLine
		if err := n.replaceFile(target.ConfigFile, []byte(rewritten)); err != nil {
			t.Fatal(err)
		}
		for _, other := range []*Node{older, newer, older} {
			if !n.UseProgramOf(other) {
				t.Fatal("the node keeps its program")
			}
			if err := n.Restart(t.Context()); err != nil {
				t.Fatalf("%s: %v", arguments, err)
			}
		}
	}
}

func TestProtectionStays(t *testing.T) {
	file := filepath.Join(t.TempDir(), "own.conf")
	if err := os.WriteFile(file, []byte(busguard.Option+" yes\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for arguments, options := range map[string]map[string]string{
		"--" + busguard.Option + " yes":       nil,
		file:                                  nil,
		"{options}":                           {busguard.Option: "yes"},
		"{conf}":                              {"bind": "127.0.0.1 -192.0.2.1"},
		"{conf} --bind 127.0.0.1 -192.0.2.1":  nil,
		"--port {port} --cluster-enabled yes": nil,
	} {
		server, refusals := guarded(t, arguments)
		c, err := server.Start(t.Context(), target.Topology{Nodes: 1, Options: options})
		if err == nil {
			c.Close()
		}
		if err == nil || !busguard.Refused(err.Error()) || refusals() != 1 {
			t.Errorf("%s with %v: %d refusals, %v", arguments, options, refusals(), err)
		}
	}
}
