package main

import (
	"cmp"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/clusterspec/clusterspec"

// controlPlane is the control plane, which manages any cluster and shares no code with one.
const controlPlane = "reference/control"

// faultServiceShares lists the packages that the reference shares with internal/faultapi.
var faultServiceShares = []string{"internal/gateway", "internal/httpguard"}

// pkg is what `go list` tells of a package of ours.
type pkg struct {
	ImportPath string
	Dir        string
	GoFiles    []string
	Imports    []string
}

// TestWalls holds the import graph against the walls of ARCHITECTURE.md.
func TestWalls(t *testing.T) {
	packages := listPackages(t)
	for _, p := range packages {
		path := strings.TrimPrefix(strings.TrimPrefix(p.ImportPath, module), "/")
		for _, imported := range p.Imports {
			own, isOurs := strings.CutPrefix(imported, module+"/")
			if isOurs && isJudge(path) && within(own, "reference") {
				t.Errorf("%s imports %s: the harness must not import the reference", path, own)
			}
			skipsTests := path == "reference/oracle" && own == "internal/needs"
			if slices.Contains(faultServiceShares, own) {
				if isJudge(path) {
					t.Errorf("%s imports %s: the harness shares no code with the reference", path, own)
				}
				continue
			}
			if isOurs && within(path, "reference") && !within(own, "reference") && !skipsTests {
				t.Errorf("%s imports %s: the reference stands alone", path, own)
			}
			if isOurs && within(path, controlPlane) && !within(own, controlPlane) {
				t.Errorf("%s imports %s: the control plane reaches a cluster by its clients' protocol alone", path, own)
			}
			if wall := cmp.Or(wallInSteps(path, own), wallInEngine(path, own)); isOurs && wall != "" {
				t.Errorf("%s imports %s: %s", path, own, wall)
			}
			if !isOurs && within(path, "reference") && !mayImport(path, imported) {
				t.Errorf("%s imports %s: the reference is standard library only", path, imported)
			}
			if isPure(path) &&
				slices.Contains([]string{"net", "os", "sync", "sync/atomic", "syscall", "context", "os/signal"},
					imported) {
				t.Errorf("%s imports %s: it is pure, and reaches nothing but its arguments", path, imported)
			}
		}
		if isPure(path) {
			noClocksNorGoroutines(t, p)
		}
	}
}

// TestWhatIsImportedStaysSmall: what applications import or run in their tests has neither harness nor controller.
func TestWhatIsImportedStaysSmall(t *testing.T) {
	controller := []string{module + "/" + controlPlane, "go.etcd.io", "github.com/redis"}
	harness := []string{module + "/steps", module + "/bench", module + "/reports", module + "/features",
		"github.com/cucumber"}
	for path, others := range map[string][]string{
		"./reference":                        {module + "/compose", "github.com/testcontainers"},
		"./compose/rediscluster":             {module + "/reference", module + "/compose/wire"},
		"./compose/faultclient":              {module + "/reference", "github.com/testcontainers"},
		"./internal/cmd/clusterspec-cluster": {"github.com/testcontainers"},
	} {
		out, err := exec.Command("go", "list", "-deps", path).Output()
		if err != nil {
			t.Fatalf("listing what %s imports: %v", path, err)
		}
		for imported := range strings.FieldsSeq(string(out)) {
			isInside := func(folder string) bool { return within(imported, folder) }
			if slices.ContainsFunc(slices.Concat(controller, harness, others), isInside) {
				t.Errorf("%s compiles %s", path, imported)
			}
		}
	}
}

// stepsLayers lists the packages of steps/internal. Each may import only those after it.
var stepsLayers = []string{"storm", "topic", "step", "invariant", "world", "workload", "cluster", "driver", "model",
	"monitor", "sample", "expect", "parse", "verdict", "record", "show"}

// wallInSteps says why a package of steps/internal must not import another package, or returns "".
func wallInSteps(path, imported string) string {
	layer := func(path string) int {
		return slices.IndexFunc(stepsLayers, func(name string) bool { return within(path, "steps/internal/"+name) })
	}
	switch {
	case !within(path, "steps/internal"):
	case layer(path) < 0:
		return "it has no place in stepsLayers"
	case imported == "steps":
		return "only the runner knows how scenarios are run"
	case within(path, "steps/internal/topic") && within(imported, "steps/internal/topic"):
		return "what topics share belongs in the world"
	case within(path, "steps/internal/driver") && within(imported, "steps/internal/driver/"):
	case within(imported, "steps/internal") && layer(imported) <= layer(path):
		return "that is a higher layer"
	}
	return ""
}

// wallInEngine says why the engine or a data type must not import a package, or returns "".
func wallInEngine(path, imported string) string {
	const types = "reference/internal/datatype"
	switch {
	case within(imported, types) && !within(path, types) && path != "reference/command":
		return "only package command knows the data types"
	case within(path, types) && within(imported, types+"/"):
		return "what data types share belongs in package datatype"
	case within(path, types) && slices.Contains(clusterPackages, strings.TrimPrefix(imported, "reference/")):
		return "a data type knows nothing of the cluster"
	}
	return ""
}

// clusterPackages are the packages of the reference with the cluster protocol.
var clusterPackages = []string{"cluster", "bus", "nodesconf", "migration", "replication"}

// isJudge names the packages that decide what is right.
func isJudge(path string) bool {
	return within(path, "steps") || within(path, "bench") || within(path, "reports") ||
		within(path, "compose") && path != "compose/target/embedded" && path != "compose/target/catalog"
}

// isPure names the packages that decide what the reference does, and the harness's models of it.
func isPure(path string) bool {
	if within(path, "steps/internal/model") || path == "steps/internal/monitor" || path == "internal/judge" {
		return true
	}
	shell := []string{"reference/server", "reference/cli", "reference/cmd", "reference/ports", "reference/oracle",
		"reference/internal/enginetest", controlPlane + "/server", controlPlane + "/store"}
	return within(path, "reference/") && path != controlPlane &&
		!slices.ContainsFunc(shell, func(folder string) bool { return within(path, folder) })
}

// mayImport lists what the reference may use besides itself.
func mayImport(path, imported string) bool {
	first, _, _ := strings.Cut(imported, "/")
	standard := !strings.Contains(first, ".")
	if within(path, controlPlane) {
		return standard ||
			slices.ContainsFunc(controlLibraries, func(library string) bool { return within(imported, library) })
	}
	return standard || path == "reference/server" && imported == "golang.org/x/sys/unix" ||
		path == "reference/cli" && imported == "github.com/spf13/cobra" ||
		within(path, "reference/internal/datatype") && imported == "github.com/zeebo/xxh3"
}

// controlLibraries are what the control plane is built on. ARCHITECTURE.md says why.
var controlLibraries = []string{
	"go.etcd.io/raft/v3", "go.etcd.io/bbolt", "google.golang.org/protobuf", "github.com/danielgtaylor/huma/v2",
	"github.com/prometheus/client_golang",
	"github.com/redis/go-redis/v9", "github.com/spf13/cobra", "github.com/spf13/pflag",
}

func within(path, folder string) bool {
	if strings.HasSuffix(folder, "/") {
		return strings.HasPrefix(path, folder)
	}
	return path == folder || strings.HasPrefix(path, folder+"/")
}

// noClocksNorGoroutines looks for go statements and for functions of package time that read the clock or start a timer.
func noClocksNorGoroutines(t *testing.T, p pkg) {
	forbidden := []string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTicker", "NewTimer"}
	for _, name := range p.GoFiles {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GoStmt:
				t.Errorf("%s starts a goroutine: the package is pure", files.Position(n.Pos()))
			case *ast.SelectorExpr:
				if x, ok := n.X.(*ast.Ident); ok && x.Name == "time" && slices.Contains(forbidden, n.Sel.Name) {
					t.Errorf("%s uses time.%s: time comes in as an argument", files.Position(n.Pos()), n.Sel.Name)
				}
			}
			return true
		})
	}
}

func listPackages(t *testing.T) []pkg {
	t.Helper()
	out, err := exec.Command("go", "list", "-json=ImportPath,Dir,GoFiles,Imports", "./...").Output()
	if err != nil {
		t.Fatalf("listing the packages: %v", err)
	}
	var packages []pkg
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p pkg
		if err := d.Decode(&p); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
	if len(packages) < 10 {
		t.Fatalf("go list found %s packages: the walls were not looked at", strconv.Itoa(len(packages)))
	}
	return packages
}

// cleanFiles are the files below reference/ that have the rules of the cluster and nothing else.
var cleanFiles = []string{
	"cluster/*.go", "migration/*.go", "replication/*.go", "bus/*.go", "nodesconf/*.go", "slot/*.go",
	"internal/engine/redirect*.go", "internal/engine/dispatch.go", "internal/engine/key_access.go",
	"internal/engine/cluster*.go", "internal/engine/connection_cluster.go", "internal/engine/migrate.go",
	"internal/engine/replication*.go", "node/sync.go", "node/upstream.go", "node/role.go", "node/cron.go",
	"node/stream.go",
}

// TestRulesHaveNoDefects: their deliberate errors are edits in defects.edits. A rule may pass a defect.Set on, but
// names no defect, and uses nothing that a file defect*.go declares.
func TestRulesHaveNoDefects(t *testing.T) {
	allowed := []string{"Set", "Key"} // a visitor with a defect has a method Key, too
	for _, pattern := range cleanFiles {
		names, _ := filepath.Glob(filepath.Join("reference", pattern))
		if len(names) == 0 {
			t.Errorf("no file matches %s", pattern)
		}
		helpers := defectHelpers(t, filepath.Join("reference", filepath.Dir(pattern)))
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") || strings.HasPrefix(filepath.Base(name), "defect") {
				continue
			}
			ast.Inspect(parseFile(t, name), func(n ast.Node) bool {
				if selector, ok := n.(*ast.SelectorExpr); ok {
					from, _ := selector.X.(*ast.Ident)
					used := selector.Sel.Name
					if (from != nil && from.Name == "defect" || helpers[used]) && !slices.Contains(allowed, used) {
						t.Errorf("%s uses %s: make it an edit in defects.edits", name, used)
					}
				}
				return true
			})
		}
	}
}

// defectHelpers returns the names of the functions in the hand-written files of deliberate errors in a folder.
func defectHelpers(t *testing.T, dir string) map[string]bool {
	helpers := map[string]bool{}
	names, _ := filepath.Glob(filepath.Join(dir, "defect*.go"))
	for _, name := range names {
		if file := parseFile(t, name); !ast.IsGenerated(file) {
			for _, declaration := range file.Decls {
				if function, ok := declaration.(*ast.FuncDecl); ok {
					helpers[function.Name.Name] = true
				}
			}
		}
	}
	return helpers
}

func parseFile(t *testing.T, name string) *ast.File {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// TestNoWayAroundTheRule: in the controller, only nodes.go can talk to a node. What it sends comes from guard.go, which
// asks the rule first, or only reads.
func TestNoWayAroundTheRule(t *testing.T) {
	callers := map[string][]string{ // of the functions that send commands
		"transmit": {"guard.go read", "guard.go change"}, "sendApart": {"nodes.go transmit"},
		"sendTo": {"nodes.go transmit", "nodes.go sendApart"}, "Pipeline": {"nodes.go sendTo"},
		"client":  {"nodes.go sendTo", "nodes.go show", "nodes.go close"},
		"clients": {"nodes.go client", "nodes.go close"}, "dial": {"nodes.go options", "server.go Run"},
	}
	found := map[string]bool{}
	for _, p := range listPackages(t) {
		if !within(p.ImportPath, module+"/"+controlPlane) {
			continue
		}
		for _, name := range p.GoFiles {
			file := parseFile(t, filepath.Join(p.Dir, name))
			for _, imported := range file.Imports {
				if strings.Contains(imported.Path.Value, "go-redis") && name != "nodes.go" {
					t.Errorf("%s/%s imports a Redis client", p.ImportPath, name)
				}
			}
			for _, declaration := range file.Decls {
				function, ok := declaration.(*ast.FuncDecl)
				if !ok || file.Name.Name != "server" {
					continue
				}
				ast.Inspect(function, func(n ast.Node) bool {
					if used, ok := n.(*ast.SelectorExpr); ok && callers[used.Sel.Name] != nil {
						found[used.Sel.Name] = true
						if caller := name + " " + function.Name.Name; !slices.Contains(callers[used.Sel.Name], caller) {
							t.Errorf("%s uses %s: send commands with read or change", caller, used.Sel.Name)
						}
					}
					return true
				})
			}
		}
	}
	if len(found) != len(callers) {
		t.Errorf("only these functions were found: %v", found)
	}
}
