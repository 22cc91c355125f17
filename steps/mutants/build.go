package mutants

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

var (
	//go:embed runtime/mutant.go
	runtimeSource []byte
	//go:embed runtime/main.go.txt
	mainSource []byte
)

// mainFolder is the folder of the binary's main package, which exists only in the overlay for the compiler.
const mainFolder = "steps/mutants/program"

// Rules are patterns for the files below reference/ that are mutated.
var Rules = []string{
	"cluster/*.go", "bus/*.go", "nodesconf/*.go", "migration/*.go", "replication/*.go", "slot/*.go",
	"internal/engine/{redirect,redirect_blocked,redirect_reply,redirect_rules}.go",
	"internal/engine/{cluster,cluster_admin,cluster_topology,migrate}.go",
	"internal/engine/{key_expire,key_access,pubsub,multi,blocking,blocking_freeze,blocking_keys,blocking_pause}.go",
	"internal/engine/{replication_replconf,replication_replicas,replication_role,replication_wait}.go",
	"internal/engine/{replication,replication_fullsync,replication_propagate}.go", "node/{migrations,role,upstream}.go",
}

// Build is a binary that contains all mutants.
type Build struct {
	Binary  string   `json:"binary"`
	Mutants []Mutant `json:"mutants"`
	// Refused has the names of mutants that do not compile.
	Refused []string `json:"refused"`

	catchers  []string          // scenarios that caught deliberate errors, for Remember
	noticedBy map[string]string // the scenario that noticed a mutant earlier, by the mutant's name
}

// Make builds the binary from a checkout into dir. It leaves out mutants that do not compile, which takes several
// rounds.
func Make(ctx context.Context, checkout, dir string, progress func(string)) (*Build, error) {
	sources, err := ruleFiles(filepath.Join(checkout, "reference"))
	if err != nil {
		return nil, err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	build := &Build{Binary: filepath.Join(dir, "clusterspec-mutants")}
	known, err := recall()
	if err != nil {
		return nil, err
	}
	build.Refused = known.Refused
	skip := map[string]bool{}
	for _, name := range known.Refused {
		skip[name] = true
	}
	const rounds = 30
	for range rounds {
		if build.Mutants, err = writeOverlay(checkout, dir, sources, skip); err != nil {
			return nil, err
		}
		refused, err := compile(ctx, checkout, dir, build)
		if err != nil || len(refused) == 0 {
			return build, err
		}
		progress(fmt.Sprintf("%d mutants, %d do not compile", len(build.Mutants), len(refused)))
		build.Refused = append(build.Refused, refused...)
		for _, name := range refused {
			skip[name] = true
		}
	}
	return nil, fmt.Errorf("building the mutants: the build still fails after %d rounds", rounds)
}

// ruleFiles returns the files that match Rules, without tests and deliberate errors.
func ruleFiles(reference string) ([]string, error) {
	var all []string
	for _, pattern := range Rules {
		folder, names, _ := strings.Cut(strings.TrimSuffix(pattern, "}.go"), "{")
		patterns := []string{pattern}
		if names != "" {
			patterns = nil
			for _, name := range strings.Split(names, ",") {
				patterns = append(patterns, folder+name+".go")
			}
		}
		for _, pattern := range patterns {
			found, err := filepath.Glob(filepath.Join(reference, pattern))
			if err != nil {
				return nil, err
			}
			if len(found) == 0 {
				return nil, fmt.Errorf(
					"%s: no source file has this name: mutants are made from a checkout of clusterspec",
					filepath.Join(reference, pattern))
			}
			for _, file := range found {
				if !strings.HasSuffix(file, "_test.go") && !strings.HasPrefix(filepath.Base(file), "defects") {
					all = append(all, file)
				}
			}
		}
	}
	return all, nil
}

// writeOverlay writes the mutated files, and the overlay that makes the compiler use them instead of the originals.
func writeOverlay(checkout, dir string, sources []string, skip map[string]bool) ([]Mutant, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	replace := map[string]string{}
	put := func(original, name string, text []byte) error {
		copied := filepath.Join(dir, name+".txt") // not .go: dir may be in the checkout, and this is no code of it
		replace[original] = copied
		return os.WriteFile(copied, text, 0o644)
	}
	checkout, err := filepath.Abs(checkout)
	if err != nil {
		return nil, err
	}
	err = errors.Join(put(filepath.Join(checkout, "reference/mutant/mutant.go"), "mutant.go", runtimeSource),
		put(filepath.Join(checkout, mainFolder, "main.go"), "main.go", mainSource))
	if err != nil {
		return nil, err
	}
	constants := map[string]map[string]bool{}
	var all []Mutant
	for _, source := range sources {
		folder := filepath.Dir(source)
		if constants[folder] == nil {
			if constants[folder], err = constantsOf(folder); err != nil {
				return nil, err
			}
		}
		text, err := os.ReadFile(source)
		if err != nil {
			return nil, err
		}
		name := filepath.Base(folder) + "/" + filepath.Base(source)
		mutated, mutants, err := rewrite(name, text, len(all), skip, constants[folder])
		if err != nil {
			return nil, err
		}
		all = append(all, mutants...)
		original, err := filepath.Abs(source)
		if err != nil {
			return nil, err
		}
		if err := put(original, strings.ReplaceAll(name, "/", "_"), mutated); err != nil {
			return nil, err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return nil, err
	}
	return all, os.WriteFile(filepath.Join(dir, "overlay.json"), list, 0o644)
}

func constantsOf(folder string) (map[string]bool, error) {
	names, err := filepath.Glob(filepath.Join(folder, "*.go"))
	if err != nil {
		return nil, err
	}
	var files []*ast.File
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return numericConstants(files), nil
}

// complaint matches an error of the compiler: file, line, message.
var complaint = regexp.MustCompile(`(?m)^(?:.*/)?(?:reference/)?([a-z]+)[/_]([a-z0-9_]+\.go)(?:\.txt)?:(\d+):\d+: (.*)$`)

// compile builds the binary. It returns the mutants on lines with compiler errors.
func compile(ctx context.Context, checkout, dir string, build *Build) (refused []string, err error) {
	cmd := exec.CommandContext(ctx, "go", "build", "-gcflags=github.com/clusterspec/clusterspec/reference/...=-e",
		"-overlay", filepath.Join(dir, "overlay.json"), "-o", build.Binary, "./"+mainFolder)
	cmd.Dir = checkout
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	out, failed := cmd.CombinedOutput()
	if failed == nil {
		return nil, nil
	}
	lines := map[string]bool{}
	for _, m := range complaint.FindAllStringSubmatch(string(out), -1) {
		lines[m[1]+"/"+m[2]+":"+m[3]] = true
	}
	for _, mutant := range build.Mutants {
		if lines[mutant.File+":"+strconv.Itoa(mutant.Line)] {
			refused = append(refused, mutant.Name)
		}
	}
	if len(refused) == 0 {
		return nil, fmt.Errorf("building the mutants: %w\n%s", failed, out)
	}
	return refused, nil
}

// Fingerprint returns a hash of the code that the binary is built from, and of the features.
func Fingerprint(checkout string, features fs.FS) (string, error) {
	sum := sha256.New()
	add := func(tree fs.FS, wanted func(path string) bool) error {
		return fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || !wanted(path) {
				return err
			}
			text, err := fs.ReadFile(tree, path)
			sum.Write(text)
			return err
		})
	}
	isCode := func(path string) bool {
		return strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
	}
	if _, err := ruleFiles(filepath.Join(checkout, "reference")); err != nil {
		return "", err
	}
	err := errors.Join(add(os.DirFS(checkout), isCode), add(features, func(string) bool { return true }))
	return hex.EncodeToString(sum.Sum(nil)), err
}
