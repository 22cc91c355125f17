package cli

import (
	"fmt"
	"os"

	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
)

// connection holds the flags for connecting to servers.
type connection struct {
	running  access.Flags
	secure   string
	adapters catalog.Adapters
}

func (c *connection) add(flags *pflag.FlagSet) {
	flags.StringVar(&c.secure, "secure", "", "start servers with TLS, a password or both: tls, auth or tls,auth")
	c.running.Add(flags)
	c.adapters.Add(flags)
}

// ways evaluates the flags for the targets of a run.
func (c *connection) ways(targets []string) (w rig.Ways, err error) {
	c.adapters.Owners, w.Adapters = targets, &c.adapters
	if err := c.adapters.Check(); err != nil {
		return w, err
	}
	if c.secure != "" {
		if w.Secure, err = secure.ParseMeans(c.secure); err != nil {
			return w, fmt.Errorf("--secure %s: %w", c.secure, err)
		}
	}
	w.Running, err = c.running.Access()
	return w, err
}

// commandLine is the command line for the result, without passwords.
func commandLine() []string { return append([]string{"clusterspec"}, access.HideArgs(os.Args[1:])...) }
