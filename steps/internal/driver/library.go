// Package driver starts the programs through which the harness uses client libraries.
//
//	library.go   the text form of --client, and the drivers that ship with the program
//	process.go   a running driver
//	builtin.go   the drivers in Go, goredis/ and minimal/, which run in a copy of this program
//	checkout.go  builds that of go-redis with other sources
//	programs/    the drivers in other languages
//	protocol/    the lines that they exchange
package driver

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/shell"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

//go:embed programs
var programs embed.FS

// program is a driver that an interpreter gets on its command line.
type program struct{ interpreter, flag, file, packages string }

var shipped = map[string]program{
	"redis-py":   {"python3", "-c", "redis_py.py", "python3-redis"},
	"node-redis": {"node", "-e", "node-redis.js", "nodejs node-redis"},
	"redis-rb":   {"ruby", "-e", "redis_rb.rb", "ruby-redis-clustering (before Debian 13: ruby-redis)"},
	"phpredis":   {"php", "-r", "phpredis.php", "php-cli php-redis"},
}

// Names returns the names of the drivers that ship with the program.
func Names() []string {
	return slices.Concat(slices.Sorted(maps.Keys(builtIn)), slices.Sorted(maps.Keys(shipped)))
}

// Library is a client library with its driver.
type Library struct {
	Label, Spec string
	// Options are the user's, for the request Open.
	Options map[string]any
	// Greeting is set by Find.
	Greeting protocol.Greeting

	name    string // of a shipped driver
	command []string
	env     []string
}

var (
	labelled = regexp.MustCompile(`^([\w.+-]+)=(.*)$`)
	own      = regexp.MustCompile(`(?s)^exec(?:\[(.+?)\])?:(.*)$`)
	variable = regexp.MustCompile(`^[A-Za-z_]\w*=`)
)

// Parse reads exec:COMMAND, exec[OPTIONS]:COMMAND, NAME or NAME:OPTIONS. Each may begin with LABEL=, and a name may be
// followed by VARIABLE=VALUE.
func Parse(text string) (*Library, error) {
	l := &Library{Spec: strings.TrimSpace(text)}
	if parts := labelled.FindStringSubmatch(l.Spec); parts != nil {
		l.Label, l.Spec = parts[1], parts[2]
	}
	if err := l.parse(); err != nil {
		return nil, fmt.Errorf("--client %q: %w", text, err)
	}
	return l, nil
}

func (l *Library) parse() error {
	line, parts := l.Spec, own.FindStringSubmatch(l.Spec)
	if parts != nil {
		line = parts[2]
	}
	words, err := shell.Split(line)
	switch {
	case err != nil:
		return err
	case len(words) == 0:
		return errors.New("it names no driver")
	case parts != nil:
		l.command = words
		if parts[1] == "" {
			return nil
		}
		return l.parseOptions(parts[1])
	}
	name, options, hasOptions := strings.Cut(words[0], ":")
	if !slices.Contains(Names(), name) {
		hint := ""
		if closest := near.Word(name, Names()); closest != "" {
			hint = "\nDid you mean: " + closest
		}
		return fmt.Errorf("there is no driver %q: use one of %s, or exec:COMMAND%s", name, strings.Join(Names(), ", "),
			hint)
	}
	l.name, l.env = name, words[1:]
	for _, word := range l.env {
		if !variable.MatchString(word) {
			return fmt.Errorf("%q is no VARIABLE=VALUE", word)
		}
	}
	if hasOptions {
		return l.parseOptions(options)
	}
	return nil
}

// parseOptions takes a value for JSON if it is, and otherwise for a string. A name with dots stands for nested objects.
func (l *Library) parseOptions(options string) error {
	l.Options = map[string]any{}
	for option := range strings.SplitSeq(options, ",") {
		name, text, hasValue := strings.Cut(option, "=")
		path, into := strings.Split(name, "."), l.Options
		if !hasValue || slices.Contains(path, "") {
			return fmt.Errorf("%q is no OPTION=VALUE", option)
		}
		for ; len(path) > 1; path = path[1:] {
			if _, isObject := into[path[0]].(map[string]any); !isObject {
				into[path[0]] = map[string]any{}
			}
			into = into[path[0]].(map[string]any)
		}
		into[path[0]] = text
		if json.Valid([]byte(text)) {
			into[path[0]] = json.RawMessage(text)
		}
	}
	return nil
}

// CheckOptions returns an error for an option that the driver, by its greeting, would not pass on.
func (l *Library) CheckOptions() error {
	accepted := l.Greeting.Accepts
	for _, name := range slices.Sorted(maps.Keys(l.Options)) {
		isIt := func(known string) bool { // JSON sets the fields of Go in any case
			return known == name || l.name == "go-redis" && strings.EqualFold(known, name)
		}
		switch closest := near.Word(name, accepted); {
		case slices.ContainsFunc(accepted, isIt):
		case len(accepted) == 0:
			return fmt.Errorf(`the driver of %s takes no options: its greeting has no "accepts"`, l.Greeting.Library)
		case closest != "":
			return fmt.Errorf("%s has no option %q\nDid you mean: %s", l.Greeting.Library, name, closest)
		default:
			return fmt.Errorf("%s has no option %q; its options are %s", l.Greeting.Library, name,
				strings.Join(accepted, ", "))
		}
	}
	return nil
}

// Find starts the driver once, for its greeting. The error is a *target.Unavailable if this machine lacks the library
// of a shipped driver.
func (l *Library) Find(ctx context.Context) error {
	p, isProgram := shipped[l.name]
	if !isProgram {
		return l.findOwn(ctx)
	}
	script, err := programs.ReadFile("programs/" + p.file)
	if err != nil {
		return err
	}
	if p.interpreter == "node" { // so that any node finds the modules of Debian, after all others
		l.env = append([]string{"NODE_PATH=" + os.Getenv("NODE_PATH") + ":/usr/share/nodejs"}, l.env...)
	}
	var first error
	// That on PATH may belong to a project; that of the system has the packages of Debian.
	for _, interpreter := range []string{p.interpreter, "/usr/bin/" + p.interpreter} {
		l.command = []string{interpreter, p.flag, strings.TrimPrefix(string(script), "<?php")} // only files have this
		if err = l.greet(ctx); err == nil || ctx.Err() != nil {
			return err
		} else if first == nil {
			first = err
		}
	}
	return &target.Unavailable{Reason: fmt.Sprintf("%s cannot load %s; on Debian: apt-get install %s\n%v",
		p.interpreter, l.name, p.packages, first)}
}

func (l *Library) findOwn(ctx context.Context) error {
	if l.name == "" {
		if _, err := exec.LookPath(l.command[0]); err != nil {
			return err
		}
		return l.greet(ctx)
	}
	program, err := os.Executable()
	if checkout := l.checkout(); checkout != "" {
		program, err = l.buildWith(ctx, checkout)
	}
	if err != nil {
		return err
	}
	l.command, l.env = []string{program}, append(l.env, builtInVariable+"="+l.name)
	return l.greet(ctx)
}

func (l *Library) greet(ctx context.Context) error {
	p, err := l.Start(ctx)
	if err != nil {
		return err
	}
	p.Close()
	l.Greeting = p.greeting
	for _, ability := range l.Greeting.Can {
		if !slices.Contains(protocol.Abilities, ability) {
			return fmt.Errorf("the driver names the ability %q; abilities are %s", ability,
				strings.Join(protocol.Abilities, ", "))
		}
	}
	return nil
}
