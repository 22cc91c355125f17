package rig

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/bench/fake"
)

// TestServesKeys expects that only a node that refuses keys is given slots.
func TestServesKeys(t *testing.T) {
	for reply, serves := range map[string]bool{
		"$-1\r\n":                               true,
		"-CLUSTERDOWN Hash slot not served\r\n": false,
	} {
		addr := fake.Start(t, func(args []string) string {
			if args[0] == "GET" {
				return reply
			}
			return "-ERR unknown command\r\n"
		})
		if servesKeys(t.Context(), addr) != serves {
			t.Errorf("with GET answered by %q: %t", reply, !serves)
		}
	}
}

// TestRefusalIsShort expects a short error from a server that repeats all arguments in its own.
func TestRefusalIsShort(t *testing.T) {
	addr := fake.Start(t, func(args []string) string {
		return "-ERR '" + strings.Join(args, " ") + "' not supported\r\n"
	})
	err := serveAllSlots(t.Context(), addr)
	if err == nil || len(err.Error()) > 400 || !strings.Contains(err.Error(), "ERR 'CLUSTER ADDSLOTS 0 1") {
		t.Errorf("%v", err)
	}
}
