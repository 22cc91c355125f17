package verdict

import (
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// TestUnknownCommandErrors has errors for missing commands, of Redis and of other servers, and errors that mean
// something else.
func TestUnknownCommandErrors(t *testing.T) {
	for text, unknown := range map[string]bool{
		"ERR unknown command 'FOO', with args beginning with: ":                               true,
		"ERR unknown subcommand 'MEET'. Try CLUSTER HELP.":                                    true,
		"ERR Unknown subcommand or wrong number of arguments for 'SHARDS'. Try CLUSTER HELP.": true,
		"Err unknown command 'cluster'":                                                       true,
		"ERR command not found":                                                               true,
		"ERR unsupported command `cluster meet`":                                              true,
		"ERR CLUSTER MEET is not implemented yet":                                             true,
		"Error: no handler for CLUSTER":                                                       true,
		"ERR I do not understand the command CLUSTER":                                         true,
		"ERR I don't know about node 0123":                                                    false,
		"ERR Unknown node 0123":                                                               false,
		"ERR wrong number of arguments for 'get' command":                                     false,
		"ERR SELECT is not allowed in cluster mode":                                           false,
		"ERR Invalid or out of range slot":                                                    false,
		"MOVED 12182 127.0.0.1:7002":                                                          false,
		"ERR REPLICAOF not allowed in cluster mode.":                                          false,
		"ERR syntax error":                                                                    false,
		"CLUSTERDOWN Hash slot not served":                                                    false,
		"ERR This instance has cluster support disabled":                                      false,
		"NOAUTH Authentication required.":                                                     false,
		"ERR value is not an integer or out of range":                                         false,
		"ERR The specified node is not a master":                                              false,
		"ERR Slot 7 is already busy":                                                          false,
		"ERR invalid expire time in 'set' command":                                            false,
	} {
		if got := IsUnknownCommand(wire.Value{Kind: '-', Text: text}); got != unknown {
			t.Errorf("%q: unknown command: %v", text, got)
		}
	}
}
