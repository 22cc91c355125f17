// Package catalog knows all kinds of target. It parses their text forms, and finds those that this machine can run.
package catalog

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/docker"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/compose/target/internal/kvrocks"
	"github.com/clusterspec/clusterspec/compose/target/mixed"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/target/remote"
)

// Form is one text form of a target, for help texts.
type Form struct {
	Text  string // "docker:IMAGE"
	Means string

	prefix string // how specs of this form begin, if it ends with a colon; otherwise the whole spec
	parse  func(spec, rest string, env target.Env) (target.Target, error)
}

// addresses is the prefix for a running cluster. A URL needs none.
const addresses = "addr:"

// Forms lists all text forms.
func Forms() []Form {
	return []Form{
		{"reference", "the reference cluster, inside this process", embedded.Spec, parseEmbedded},
		{"reference:OPTION=VALUE",
			"the reference with node options, such as defect=ask-for-moved, separated by spaces",
			embedded.Spec + ":", parseConfigured},
		{"redis-server", "redis-server on PATH", "redis-server", parseProgram},
		{"valkey-server", "valkey-server on PATH", "valkey-server", parseProgram},
		{kvrocks.Name, "Apache Kvrocks on PATH, with its adapter", kvrocks.Name, parseKvrocks},
		{"exec:COMMAND", "any program; {port} {busport} {dir} {timeout} {name} {conf} {options} are filled in", "exec:",
			parseProgram},
		{"docker:IMAGE",
			"any image that takes redis-server's arguments, then any NAME=VALUE, then any --option value; " +
				"docker:packed is the local redis-server",
			"docker:", parseImage},
		{"addr:HOST:PORT,...",
			"a running cluster; one node is enough. With TLS: addr:rediss://USER:PASSWORD@HOST:PORT",
			addresses, parseAddresses},
		{"mix:TARGET+TARGET...", "one cluster whose nodes alternate between these targets; write a literal + as ++",
			mixed.Prefix, parseMix},
	}
}

// Parse makes a target from its text form. It starts nothing and connects to nothing. Errors never contain a password.
func Parse(spec string, env target.Env) (target.Target, error) {
	if form, found := formOf(spec); found {
		return form.parse(spec, strings.TrimPrefix(spec, form.prefix), env)
	}
	spec = access.Hide(spec)
	if meant := Meant(spec); meant != "" {
		return nil, fmt.Errorf("target %q: unknown form: did you mean %s?", spec, Quoted(meant))
	}
	var known []string
	for _, form := range Forms() {
		known = append(known, form.Text)
	}
	return nil, fmt.Errorf("target %q: unknown form (known: %s)", spec, strings.Join(known, ", "))
}

// formOf returns the form that matches a text.
func formOf(spec string) (Form, bool) {
	isURL := access.IsURL(spec) // a URL is an addr: target without the prefix
	for _, form := range Forms() {
		if isURL && form.prefix == addresses || spec == form.prefix ||
			strings.HasSuffix(form.prefix, ":") && strings.HasPrefix(spec, form.prefix) {
			return form, true
		}
	}
	return Form{}, false
}

func parseEmbedded(string, string, target.Env) (target.Target, error) { return embedded.New(), nil }

func parseConfigured(spec, rest string, _ target.Env) (target.Target, error) {
	return orNil(embedded.With(spec, rest))
}

func parseProgram(spec, rest string, _ target.Env) (target.Target, error) {
	if !strings.HasPrefix(spec, "exec:") {
		rest = spec // the whole text is the program
	}
	return orNil(process.New(spec, rest))
}

func parseKvrocks(spec, _ string, _ target.Env) (target.Target, error) {
	t, err := process.New(spec, kvrocks.Command)
	if err != nil {
		return nil, err
	}
	return target.Adapted(t, kvrocks.Adapter{}), nil
}

func parseImage(spec, rest string, env target.Env) (target.Target, error) {
	return orNil(docker.New(spec, rest, env))
}

func parseAddresses(spec, rest string, env target.Env) (target.Target, error) {
	return orNil(remote.With(spec, rest, env.Access))
}

func parseMix(spec, rest string, env target.Env) (target.Target, error) {
	parts, err := mixed.Split(rest)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", spec, err)
	}
	var kinds []target.Target
	for _, part := range parts {
		kind, err := Parse(part, env)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", spec, err)
		}
		kinds = append(kinds, kind)
	}
	return mixed.New(spec, kinds), nil
}

// orNil avoids a non-nil interface that holds a nil pointer.
func orNil[T target.Target](t T, err error) (target.Target, error) {
	if err != nil {
		return nil, err
	}
	return t, nil
}
