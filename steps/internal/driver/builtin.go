package driver

import (
	"os"

	"github.com/clusterspec/clusterspec/steps/internal/driver/goredis"
	"github.com/clusterspec/clusterspec/steps/internal/driver/minimal"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

// builtInVariable names the driver that a copy of this program is to be. It needs a process of its own, since a library
// may crash or spin, and this works in any program that runs scenarios.
const builtInVariable = "CLUSTERSPEC_DRIVER"

var builtIn = map[string]func() (protocol.Greeting, protocol.Client){
	"go-redis": goredis.New,
	"minimal":  minimal.New,
}

func init() {
	if open := builtIn[os.Getenv(builtInVariable)]; open != nil {
		protocol.Main(open())
	}
}
