package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reports/declaration"
	"github.com/clusterspec/clusterspec/steps"
)

// SettingsFile is the file in the current folder from which `clusterspec run` reads flags.
const SettingsFile = "clusterspec.yaml"

// misnamedSettings are names that people give SettingsFile by mistake.
var misnamedSettings = []string{"clusterspec.yml", ".clusterspec.yaml", ".clusterspec.yml", "clusterspec.yaml.txt"}

// selecting lists the flags that select scenarios.
var selecting = []string{"id", "tags", "level", "suite", "rung", "up-to", "phase"}

// readSettings reads flags from the settings file and from the declaration, which may apply to a part of the suite
// only. The command line takes precedence. It prints which settings were read.
func (f *runFlags) readSettings(cmd *cobra.Command) error {
	if cmd.Flags().Changed("rerun-failed") {
		return nil // the earlier run has its own flags
	}
	for _, name := range misnamedSettings {
		if _, err := os.Stat(name); err == nil && filepath.Clean(f.known.declarationFile) != name {
			fmt.Fprintf(cmd.OutOrStdout(), "note     %s is ignored; settings are read from %s\n", name, SettingsFile)
		}
	}
	if f.known.declarationFile != SettingsFile {
		if err := f.takeFrom(cmd, SettingsFile); err != nil {
			return err
		}
	}
	if f.known.declarationFile != "" {
		return f.takeFrom(cmd, f.known.declarationFile)
	}
	return nil
}

// takeFrom sets the flags of a file that the command line does not set. It ignores a missing file; reading the
// declaration reports it later.
func (f *runFlags) takeFrom(cmd *cobra.Command, name string) error {
	file, err := declaration.Read(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return &steps.UsageError{Reason: err.Error()}
	}
	isDeclaration, asked := len(file.Deviations)+len(file.Unsupported) > 0, f.known.declarationFile == name
	if file.Target != "" && !isDeclaration && !asked { // without deviations, "target" means the target to run
		file.Settings = append(file.Settings,
			declaration.Setting{Name: "targets", Values: []string{file.Target}, Line: 1})
	}
	var taken []string
	for _, s := range file.Settings {
		flag := cmd.Flags().Lookup(s.Flag())
		if flag == nil || flag.Changed {
			continue
		}
		for _, value := range s.Values {
			if err := cmd.Flags().Set(flag.Name, value); err != nil {
				return &steps.UsageError{Reason: fmt.Sprintf("%s:%d: %s: %v", name, s.Line, s.Name, err)}
			}
		}
		f.fromFile = append(f.fromFile, flag.Name)
		taken = append(taken, s.Name)
	}
	if slices.Contains(taken, "form") || slices.Contains(taken, "adapter") { // not for other targets than the file's
		for _, s := range file.Settings {
			if s.Name == "targets" {
				f.adapters.Owners = s.Values
			}
		}
	}
	if isDeclaration && (slices.Contains(taken, "targets") || slices.Contains(taken, "client")) &&
		f.known.declarationFile == "" {
		f.known.declarationFile = name
		taken = append(taken, "known failures")
	}
	switch {
	case len(taken) > 0:
		fmt.Fprintf(cmd.OutOrStdout(), "read     %s: %s\n", name, strings.Join(taken, ", "))
	case isDeclaration && f.known.declarationFile == "":
		fmt.Fprintf(cmd.OutOrStdout(), "note     %s has known failures; apply them with --declaration %s\n",
			name, name)
	}
	return nil
}

// dropFileSelection removes the file's selection if the command line has its own, and reports whether it did.
func (f *runFlags) dropFileSelection(cmd *cobra.Command) bool {
	byHand := func(flag string) bool { return cmd.Flags().Changed(flag) && !slices.Contains(f.fromFile, flag) }
	byFile := func(flag string) bool { return slices.Contains(f.fromFile, flag) }
	if !slices.ContainsFunc(selecting, byHand) || !slices.ContainsFunc(selecting, byFile) {
		return false
	}
	for flag, drop := range map[string]func(){
		"id":    func() { f.ids = nil },
		"tags":  func() { f.tags = "" },
		"level": func() { f.levels = nil },
		"suite": func() { f.part = "" },
		"rung":  func() { f.rung = "" },
		"up-to": func() { f.upTo = "" },
		"phase": func() { f.phase = 0 },
	} {
		if !byHand(flag) {
			drop()
		}
	}
	return true
}
