package result

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Text is the target as an argument of --target, with the name it was given.
func (t Target) Text() string {
	if t.Label == "" {
		return t.Spec
	}
	return t.Label + "=" + t.Spec
}

// RerunCommand returns the command that repeats these cases on the target with this spec, quoted for the shell.
func (r *Report) RerunCommand(spec string, ids ...string) string { return r.rerun(spec, nil, ids) }

// RerunOn is RerunCommand for a column, which may be that of a client library.
func (r *Report) RerunOn(t Target, ids ...string) string { return r.rerun(t.Text(), t.Client, ids) }

func (r *Report) rerun(spec string, client *Client, ids []string) string {
	words := []string{"clusterspec", "run", "--target", text.ShellQuote(spec)}
	if client != nil {
		words = append(words, "--client", text.ShellQuote(client.Text()))
	}
	for _, id := range ids {
		words = append(words, "--id", text.ShellQuote(id))
	}
	if strings.HasPrefix(spec, "addr:") || access.IsURL(spec) {
		for _, flag := range access.FlagsIn(r.Command) {
			words = append(words, text.ShellQuote(flag))
		}
	}
	for _, flag := range slices.Sorted(maps.Keys(r.Flags)) {
		if (flag == "form" || flag == "adapter") && !slices.Contains(r.Adapted(), spec) {
			continue
		}
		words = append(words, "--"+flag+"="+text.ShellQuote(r.Flags[flag]))
	}
	words = append(words, "--seed", strconv.FormatUint(r.Seed, 10))
	return strings.Join(words, " ")
}

// Adapted returns the targets that --adapter or --form were for, as on a command line. If no target is known to have
// had an adapter, these are all.
func (r *Report) Adapted() []string {
	known := slices.ContainsFunc(r.Targets, func(t Target) bool { return len(t.Operations) > 0 })
	var texts []string
	for _, t := range r.Targets {
		if (!known || len(t.Operations) > 0) && !slices.Contains(texts, t.Text()) {
			texts = append(texts, t.Text())
		}
	}
	return texts
}
