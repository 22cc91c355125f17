package needs

import (
	_ "embed"
	"os"
	"os/exec"
	"sync"

	"github.com/clusterspec/clusterspec/internal/busguard"
)

// GuardedServer is a shell script that stands in for a server with a protected cluster bus.
//
//go:embed guarded.sh
var GuardedServer string

// waivers has the result of BusWaiver for each program.
var waivers sync.Map

// BusWaiver returns the arguments that a Redis or Valkey needs for a cluster bus without TLS, if any. It is for tests
// that write the whole command line of a node, which must listen on loopback only.
func BusWaiver(program string) []string {
	once, _ := waivers.LoadOrStore(program, sync.OnceValue(func() bool { return guardsBus(program) }))
	if once.(func() bool)() {
		return []string{"--" + busguard.Option, busguard.Off}
	}
	return nil
}

// guardsBus starts a node without a port, which ends as soon as it has checked its configuration.
func guardsBus(program string) bool {
	dir, err := os.MkdirTemp("", "")
	if err != nil {
		return false
	}
	defer os.RemoveAll(dir)
	output, _ := exec.Command(program, "--cluster-enabled", "yes", "--port", "0", "--bind", "127.0.0.1", "--dir", dir).
		CombinedOutput()
	return busguard.Refused(string(output))
}
