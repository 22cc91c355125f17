package cli

import (
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps"
)

// addSecure defines --secure.
func addSecure(flags *pflag.FlagSet, mode *string) {
	flags.StringVar(mode, "secure", "", "start clusters with TLS, a password or both: tls, auth or tls,auth")
}

// startSecured makes all targets start secured clusters according to --secure. The caller closes the kit, which is nil
// without that flag.
func startSecured(mode string, targets []target.Target) (*secure.Kit, error) {
	if mode == "" {
		return nil, nil
	}
	parsed, err := secure.ParseMeans(mode)
	if err != nil {
		return nil, &steps.UsageError{Reason: "--secure " + mode + ": " + err.Error()}
	}
	kit, err := secure.NewKit(parsed)
	if err != nil {
		return nil, err
	}
	for i, t := range targets {
		targets[i] = kit.Target(t)
	}
	return kit, nil
}
