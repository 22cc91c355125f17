package cli

import (
	"fmt"
	"io/fs"
	"strings"

	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// filter has the flags that select scenarios.
type filter struct {
	features string   // a folder of the user's own
	clients  []string // libraries to judge, which have features of their own
	tags     string
	ids      []string
	levels   []string
	part     string // --suite
	rung     string
	upTo     string
	phase    int
}

func (f *filter) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.features, "features", "",
		"use the .feature files in this folder instead of the built-in ones")
	addClients(flags, &f.clients)
	f.addSelection(flags)
}

// addSelection defines the flags that select among the scenarios.
func (f *filter) addSelection(flags *pflag.FlagSet) {
	flags.StringVar(&f.tags, "tags", "", `select scenarios by tags: "@must && ~@needs:kill"; a comma means or`)
	flags.StringSliceVar(&f.ids, "id", nil,
		"select scenarios by id or id prefix, such as redirection/moved; may be repeated")
	flags.StringSliceVar(&f.levels, "level", nil, "select scenarios by level: must, should or may; may be repeated")
	addSuite(flags, &f.part)
	flags.StringVar(&f.rung, "rung", "", "select one rung of the ladder, such as 6 or redirection")
	flags.StringVar(&f.upTo, "up-to", "", "select all rungs of the ladder up to this one")
	flags.IntVar(&f.phase, "phase", 0, "select by the numbers that rungs had in the first release, 30 to 49; prefer --rung")
}

func addClients(flags *pflag.FlagSet, clients *[]string) {
	flags.StringArrayVar(clients, "client", nil, "judge a client library instead of a server: "+
		strings.Join(steps.ClientNames(), ", ")+", or NAME=exec:DRIVER (docs/drivers.md)")
}

func addSuite(flags *pflag.FlagSet, part *string) {
	flags.StringVar(part, "suite", "",
		"select compat (what cluster clients rely on), core (the cluster protocol), commands (all else in a cluster), "+
			"control (the controller) or all")
}

func (f *filter) options() steps.Options {
	options := f.unfiltered()
	options.Tags, options.IDs, options.Part = f.tags, f.ids, f.part
	options.Rung, options.TopRung, options.Phase = f.rung, f.upTo, f.phase
	for _, level := range f.levels {
		options.Levels = append(options.Levels, reports.Level(level))
	}
	return options
}

// unfiltered returns options for the whole suite.
func (f *filter) unfiltered() steps.Options {
	return steps.Options{Features: f.files(), Clients: f.clients}
}

// files returns the user's own features, or the built-in ones.
func (f *filter) files() fs.FS {
	builtIn := features.FS
	if len(f.clients) > 0 {
		builtIn = features.Libraries
	}
	if f.features == "" {
		return builtIn
	}
	return steps.OwnFeatures(f.features, builtIn)
}

// words returns the flags as text.
func (f *filter) words() string {
	var parts []string
	say := func(flag string, value any, given bool) {
		if given {
			parts = append(parts, fmt.Sprintf("--%s %v", flag, value))
		}
	}
	say("features", f.features, f.features != "")
	say("tags", "'"+f.tags+"'", f.tags != "")
	say("id", strings.Join(f.ids, ","), len(f.ids) > 0)
	say("level", strings.Join(f.levels, ","), len(f.levels) > 0)
	say("suite", f.part, f.part != "")
	say("rung", f.rung, f.rung != "")
	say("up-to", f.upTo, f.upTo != "")
	say("phase", f.phase, f.phase != 0)
	return strings.Join(parts, " ")
}
