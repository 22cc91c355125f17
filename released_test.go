package main

import (
	"context"
	"encoding/json"
	"flag"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/steps"
)

// What was released keeps working. The lists in .ci/released say what that is; package steps checks the sentences.

var release = flag.Bool("release", false, "add what is new to the lists in .ci/released")

func TestReleased(t *testing.T) {
	for list, current := range map[string]func(*testing.T) []string{
		"commands": commandsAndFlags, "scenarios": scenarioIDs, "defects": defectNames, "targets": targetForms,
		"routes": routes, "report": reportFields, "make": makeTargets, "action": actionFields,
	} {
		t.Run(list, func(t *testing.T) {
			now := current(t)
			for _, entry := range released(t, list, now) {
				if !slices.Contains(now, entry) {
					t.Errorf("was released, and is gone or has changed: %s", entry)
				}
			}
		})
	}
}

// released reads a list. With -release, it first adds entries to it; nothing ever removes one.
func released(t *testing.T, list string, added []string) []string {
	t.Helper()
	path := filepath.Join(".ci", "released", list+".txt")
	text := readFile(t, path)
	entries := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	if *release {
		entries = slices.Compact(slices.Sorted(slices.Values(append(entries, added...))))
		if err := os.WriteFile(path, []byte(strings.Join(entries, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if len(entries) == 0 {
		t.Fatalf("%s is empty", path)
	}
	return entries
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func commandsAndFlags(*testing.T) (all []string) {
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		path := cmd.CommandPath()
		all = append(all, path)
		add := func(f *pflag.Flag) {
			all = append(all, path+" --"+f.Name+" "+f.Value.Type())
			if f.Name == "rung" || f.Name == "up-to" { // they take names too
				all = append(all, path+" --"+f.Name+" int")
			}
			if f.Shorthand != "" {
				all = append(all, path+" -"+f.Shorthand+" "+f.Value.Type())
			}
		}
		cmd.Flags().VisitAll(add)
		cmd.PersistentFlags().VisitAll(add)
		cmd.InheritedFlags().VisitAll(add)
		for _, below := range cmd.Commands() {
			visit(below)
		}
	}
	visit(newRoot(nil))
	return all
}

func scenarioIDs(t *testing.T) (all []string) {
	cases, err := steps.List(steps.Options{Features: features.FS})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		all = append(all, c.ID)
	}
	return all
}

func defectNames(*testing.T) (all []string) {
	for _, d := range knownDefects() {
		all = append(all, d.Name)
	}
	return all
}

func targetForms(*testing.T) (all []string) {
	for _, form := range catalog.Forms() {
		all = append(all, form.Text)
	}
	return all
}

// routes lists the controller's routes with their parameters, and the fields of its requests and responses.
func routes(t *testing.T) (all []string) {
	address := startController(t)
	get := func(path string) *http.Response {
		response, err := http.Get("http://" + address + path)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { response.Body.Close() })
		return response
	}
	for _, path := range []string{"/", "/events", "/metrics", "/healthz", "/readyz", "/openapi.json"} {
		if get(path).StatusCode != http.StatusNotFound {
			all = append(all, "GET "+path)
		}
	}
	var api struct {
		Paths      map[string]map[string]struct{ Parameters []struct{ In, Name string } }
		Components struct{ Schemas map[string]any }
	}
	if err := json.NewDecoder(get("/openapi.json").Body).Decode(&api); err != nil {
		t.Fatal(err)
	}
	for path, methods := range api.Paths {
		for method, operation := range methods {
			route := strings.ToUpper(method) + " " + path
			all = append(all, route)
			for _, parameter := range operation.Parameters {
				all = append(all, route+" "+parameter.In+" "+parameter.Name)
			}
		}
	}
	for name, schema := range api.Components.Schemas {
		all = append(all, schemaFields(name, schema)...)
	}
	return all
}

// startController runs a controller without a cluster, and returns the address of its API.
func startController(t *testing.T) string {
	config := server.Config{ID: "1", Dir: t.TempDir(), Listen: "127.0.0.1:0", Seeds: []string{"127.0.0.1:0"},
		Log: slog.New(slog.NewTextHandler(io.Discard, nil))}
	ctx, stop := context.WithCancel(t.Context())
	listening, ended := make(chan string, 1), make(chan error, 1)
	go func() { ended <- server.Run(ctx, config, func(address string) { listening <- address }) }()
	select {
	case address := <-listening:
		t.Cleanup(func() { stop(); <-ended })
		return address
	case err := <-ended:
		stop()
		t.Fatal(err)
		return ""
	}
}

func reportFields(t *testing.T) []string {
	var schema any
	if err := json.Unmarshal([]byte(readFile(t, "reports/schema.json")), &schema); err != nil {
		t.Fatal(err)
	}
	return schemaFields("report", schema)
}

// schemaFields lists the fields of a JSON schema with their types and enumerated values.
func schemaFields(path string, schema any) (all []string) {
	object, _ := schema.(map[string]any)
	for _, keyword := range []string{"type", "$ref", "const", "enum"} {
		values, isList := object[keyword].([]any)
		if !isList && object[keyword] != nil {
			values = []any{object[keyword]}
		}
		for _, value := range values {
			text, _ := json.Marshal(value) // it was unmarshalled
			all = append(all, path+" "+keyword+" "+string(text))
		}
	}
	for _, keyword := range []string{"properties", "$defs"} {
		named, _ := object[keyword].(map[string]any)
		for name, inner := range named {
			all = append(all, schemaFields(path+"."+name, inner)...)
		}
	}
	for _, keyword := range []string{"items", "additionalProperties"} {
		if inner := object[keyword]; inner != nil {
			all = append(all, schemaFields(path+"[]", inner)...)
		}
	}
	return all
}

func makeTargets(t *testing.T) (all []string) {
	for _, match := range regexp.MustCompile(`(?m)^([a-z-]+):`).FindAllStringSubmatch(readFile(t, "Makefile"), -1) {
		all = append(all, match[1])
	}
	return all
}

func actionFields(t *testing.T) (all []string) {
	var action struct{ Inputs, Outputs map[string]any }
	if err := yaml.Unmarshal([]byte(readFile(t, "action.yml")), &action); err != nil {
		t.Fatal(err)
	}
	for name := range maps.Keys(action.Inputs) {
		all = append(all, "input "+name)
	}
	for name := range maps.Keys(action.Outputs) {
		all = append(all, "output "+name)
	}
	return all
}
