package cli

import (
	"fmt"
	"path/filepath"
	"slices"
)

// serverNames are the program names with which a program starts a node, for scripts that use them.
var serverNames = []string{"redis-server", "valkey-server"}

// RunAsServer runs a node if the program of the command line is called redis-server or valkey-server, and returns its
// exit code.
func RunAsServer(commandLine []string) (code int, ran bool) {
	name := filepath.Base(commandLine[0])
	if !slices.Contains(serverNames, name) {
		return 0, false
	}
	cmd := Node()
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs(commandLine[1:])
	if err := cmd.Execute(); err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s: %v\n", name, err)
		return 1, true
	}
	return 0, true
}
