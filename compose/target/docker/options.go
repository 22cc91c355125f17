package docker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/busguard"
)

// reservedOptions say where a node listens and keeps its files, which the harness has to decide.
var reservedOptions = []string{"bind", "port", "tls-port", target.BusPortOption, target.DirOption}

// parseSettings parses what follows the name of an image: any NAME=VALUE, then any --option value.
func parseSettings(words []string) (variables, options map[string]string, err error) {
	variables, options = map[string]string{}, map[string]string{}
	assignments, words := cutAtOption(words)
	for _, word := range assignments {
		name, value, found := strings.Cut(word, "=")
		if !found || name == "" || strings.HasPrefix(name, "-") {
			return nil, nil, fmt.Errorf("expected NAME=VALUE for an environment variable or --option value for the "+
				"server after the image, not %q", word)
		}
		variables[name] = value
	}
	for len(words) > 0 {
		name := strings.ToLower(strings.TrimPrefix(words[0], "--"))
		values, rest := cutAtOption(words[1:])
		switch _, twice := options[name]; {
		case name == "" || strings.ContainsAny(name, "= ") || len(values) == 0:
			return nil, nil, fmt.Errorf("%q: expected an option and its value as separate words, such as --hz 20",
				words[0])
		case slices.Contains(reservedOptions, name):
			return nil, nil, fmt.Errorf("clusterspec sets --%s for each node: remove it", name)
		case twice || len(values) > 1 && slices.Contains(values, ""):
			return nil, nil, fmt.Errorf("--%s is repeated or has an empty word among its values: put it into a file "+
				"of the image, and name that with --include", name)
		}
		options[name], words = strings.Join(values, " "), rest
	}
	return variables, options, nil
}

// cutAtOption splits words before the first option.
func cutAtOption(words []string) (before, rest []string) {
	if i := slices.IndexFunc(words, func(word string) bool { return strings.HasPrefix(word, "--") }); i >= 0 {
		return words[:i], words[i:]
	}
	return words, nil
}

// nodeOptions returns the options of a node: the user's override the standard ones, and a scenario's both. It adds the
// waiver of package busguard if the server needs it, unless that would open the bus to the network of host h.
func (i *image) nodeOptions(h *host, standard, scenario map[string]string) map[string]string {
	options := target.Merge(standard, i.options, scenario)
	if i.needsWaiver.Load() && busguard.Applies(options) && (h == nil || busguard.IsLoopback(options["bind"])) {
		options[busguard.Option] = busguard.Off
	}
	return options
}

// learnWaiver reports whether the error of a start, which quotes the server's log, is for lack of the waiver. All
// further nodes of the image then get it.
func (i *image) learnWaiver(err error) bool {
	if !busguard.Refused(err.Error()) || !busguard.Applies(i.options) {
		return false
	}
	i.needsWaiver.Store(true)
	return true
}
