// Package busguard knows the rule by which Redis 8.12 starts no cluster node without TLS on the bus, unless an option
// waives that protection. Older servers abort on the option, and development builds all have the same version. So a
// server gets the waiver only after it has refused to start without it.
package busguard

import (
	"net/netip"
	"strings"
)

// Option waives the protection if it has the value Off.
const (
	Option = "cluster-bus-port-protected-mode"
	Off    = "no"
)

// Refused reports whether the output of a server that did not start blames Option. A warning that names it does not.
func Refused(output string) bool {
	_, reason, _ := strings.Cut(output, "FATAL CONFIG FILE ERROR")
	return strings.Contains(reason, Option)
}

// Applies reports whether a node with these options has a bus without TLS, and no value for Option.
func Applies(options map[string]string) bool {
	_, isSet := options[Option]
	return !isSet && options["tls-cluster"] != "yes"
}

// IsLoopback reports whether a value of the option bind has addresses, and only those of the loopback interface.
func IsLoopback(bind string) bool {
	addresses := strings.Fields(bind)
	for _, address := range addresses {
		address = strings.TrimPrefix(address, "-") // marks it as optional
		if ip, _ := netip.ParseAddr(address); !ip.IsLoopback() && address != "localhost" {
			return false
		}
	}
	return len(addresses) > 0
}
