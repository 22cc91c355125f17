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
	features string // a folder of the user's own
	tags     string
	ids      []string
	levels   []string
	rung     int
	upTo     int
}

func (f *filter) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.features, "features", "",
		"use the .feature files in this folder instead of the built-in ones")
	flags.StringVar(&f.tags, "tags", "", `select scenarios by tags: "@must && ~@needs:kill"; a comma means or`)
	flags.StringSliceVar(&f.ids, "id", nil,
		"select scenarios by id or id prefix, such as redirection/moved; may be repeated")
	flags.StringSliceVar(&f.levels, "level", nil, "select scenarios by level: must, should or may; may be repeated")
	flags.IntVar(&f.rung, "rung", 0, "select one rung of the ladder, such as 39")
	flags.IntVar(&f.upTo, "up-to", 0, "select all rungs of the ladder up to this one, such as 42")
	flags.SetNormalizeFunc(phaseAsRung)
}

// phaseAsRung makes --phase an alias of --rung.
func phaseAsRung(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if name == "phase" {
		return "rung"
	}
	return pflag.NormalizedName(name)
}

func (f *filter) options() steps.Options {
	options := f.unfiltered()
	options.Tags, options.IDs, options.Phase, options.UpTo = f.tags, f.ids, f.rung, f.upTo
	for _, level := range f.levels {
		options.Levels = append(options.Levels, reports.Level(level))
	}
	return options
}

// unfiltered returns options for the whole suite.
func (f *filter) unfiltered() steps.Options { return steps.Options{Features: f.files()} }

// files returns the user's own features, or the built-in ones.
func (f *filter) files() fs.FS {
	if f.features == "" {
		return features.FS
	}
	return steps.OwnFeatures(f.features, features.FS)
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
	say("rung", f.rung, f.rung != 0)
	say("up-to", f.upTo, f.upTo != 0)
	return strings.Join(parts, " ")
}
