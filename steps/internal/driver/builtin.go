package driver

import (
	"fmt"
	"os"

	"github.com/clusterspec/clusterspec/steps/internal/driver/minimal"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

// builtInVariable names the driver that a copy of this program is to be. It needs a process of its own, since a library
// may crash or spin, and this works in any program that runs scenarios.
const builtInVariable = "CLUSTERSPEC_DRIVER"

var builtIn = map[string]func() (protocol.Greeting, protocol.Client){
	"go-redis": newGoRedis,
	"minimal":  minimal.New,
}

func init() {
	open := builtIn[os.Getenv(builtInVariable)]
	if open == nil {
		return
	}
	greeting, client := open()
	if err := protocol.Serve(os.Stdin, os.Stdout, greeting, client); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}
