package catalog

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/internal/kvrocks"
)

// Adapters are the flags that say how a user's servers are operated.
type Adapters struct {
	// Form is a command that only forms clusters, and Adapter a whole adapter. Either may begin with the name of a
	// target and "=".
	Form, Adapter string
	// Owners are the targets that they were written for, as on the command line.
	Owners []string
}

// Add defines the flags.
func (a *Adapters) Add(flags *pflag.FlagSet) {
	flags.StringVar(&a.Adapter, "adapter", "",
		"program that operates a server without Redis's CLUSTER commands; NAME=PROGRAM: for that target (docs/adapters.md)")
	flags.StringVar(&a.Form, "form", "", "like --adapter, for a command that only forms the cluster")
}

// Check returns an error if the flags contradict each other, or do not say which target is meant.
func (a Adapters) Check() error {
	if a.Form != "" && a.Adapter != "" {
		return fmt.Errorf("give --adapter or --form, not both: an adapter forms clusters too")
	}
	if _, owners := a.resolve(); a.Adapter != "" && len(owners) != 1 {
		return fmt.Errorf("an adapter belongs to one target that clusterspec starts: use --target 'mine=TARGET' " +
			"--adapter 'mine=PROGRAM'")
	}
	return nil
}

// Apply returns the target with its adapter, or unchanged if the adapter belongs to another.
func (a Adapters) Apply(t target.Target) target.Target {
	command, owners := a.resolve()
	switch {
	case !slices.Contains(owners, t.Spec()):
		return t
	case a.Adapter == "":
		return target.FormedBy(t, command)
	case command == kvrocks.Name:
		return target.Adapted(t, kvrocks.Adapter{})
	}
	return target.Adapted(t, target.AdapterProgram(command))
}

// resolve returns the command, and the text forms of the targets that it is for: the one that it names, or else the
// only one that is started, or else the user's own programs and images.
func (a Adapters) resolve() (command string, owners []string) {
	command = a.Adapter + a.Form
	var started []string
	for _, text := range a.Owners {
		name, spec, _ := SplitName(text) // parsing the target reports errors
		form, _ := formOf(spec)
		if rest, isNamed := strings.CutPrefix(command, name+"="); isNamed && name != "" {
			return rest, []string{spec}
		}
		if form.prefix != addresses {
			started = append(started, spec)
		}
		image, _, _ := strings.Cut(spec, " ")
		if form.prefix == "exec:" || form.prefix == "docker:" && image != PackedImage {
			owners = append(owners, spec)
		}
	}
	if len(a.Owners) == 1 {
		return command, started
	}
	return command, owners
}
