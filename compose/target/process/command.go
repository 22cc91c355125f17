package process

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/busguard"
	"github.com/clusterspec/clusterspec/internal/shell"
)

// command is a command line with its placeholders.
type command struct {
	words []string
	uses  map[string]bool // placeholders that it contains
	plain bool            // it had no placeholder, so {options} was added

	needsWorkDir atomic.Bool // the program only starts in the harness's working directory
	needsWaiver  atomic.Bool // the program has refused to start with an unprotected bus
	inImage      bool        // it runs in a container, after the entry point of the image
}

var placeholder = regexp.MustCompile(`\{[a-z]+\}|\{topology\.[a-z]+\}`)

// known lists all placeholders, in the order of error messages.
var known = []string{
	"{port}", "{busport}", "{dir}", "{timeout}", "{name}", "{conf}", "{options}",
	"{nodes}", "{slots}", "{topology}", "{topology.json}", "{topology.txt}", "{topology.conf}",
	"{cert}", "{key}", "{cacert}", "{password}",
}

func parseCommand(line string) (*command, error) {
	words, err := shell.Split(line)
	if err != nil {
		return nil, err
	}
	if len(words) == 0 {
		return nil, errors.New("the program name is missing")
	}
	c := &command{words: words, uses: make(map[string]bool)}
	for i := range words[1:] {
		words[i+1] = absolute(words[i+1])
	}
	for _, word := range words {
		for _, name := range placeholder.FindAllString(word, -1) {
			if !slices.Contains(known, name) {
				return nil, fmt.Errorf("unknown placeholder %s (known: %s)", name, strings.Join(known, " "))
			}
			if name == "{options}" && word != name {
				return nil, fmt.Errorf("{options} must be a separate argument, not part of %q", word)
			}
			c.uses[name] = true
		}
	}
	if len(c.uses) == 0 {
		c.words = append(c.words, "{options}")
		c.uses["{options}"] = true
		c.plain = true
	}
	return c, nil
}

// absolute replaces a relative path of an existing file by its absolute path: "server.py", "./conf",
// "--config=conf/my.toml". A word without a dot or slash is more likely something else that shares a file's name.
func absolute(word string) string {
	option, path, assigned := strings.Cut(word, "=")
	if !assigned {
		option, path = "", word
	}
	if !strings.ContainsAny(path, "./") || filepath.IsAbs(path) || strings.ContainsAny(path, " {\n") {
		return word
	}
	if _, err := os.Stat(path); err != nil {
		return word
	}
	whole, err := filepath.Abs(path)
	switch {
	case err != nil:
		return word
	case assigned:
		return option + "=" + whole
	}
	return whole
}

// settings returns redis-server's arguments for the options. If CONFIG REWRITE has written them to the configuration
// file in the node's folder, that is enough.
func (c *command) settings(dir string, options map[string]string) []string {
	if !c.rewrites() {
		return target.CommandLine(options)
	}
	file := filepath.Join(dir, target.ConfigFile)
	if written, err := os.Stat(file); err == nil && written.Size() > 0 {
		return []string{file}
	}
	return append([]string{file}, target.CommandLine(options)...)
}

// rewrites reports whether the program takes a configuration file before {options}, as Redis does.
func (c *command) rewrites() bool {
	i := slices.Index(c.words, "{options}")
	return i > 0 && isRedis(c.words[i-1])
}

// mayNeedWorkDir reports whether a program that ended at once may need the harness's working directory.
func (c *command) mayNeedWorkDir() bool {
	return !c.inImage && !isRedis(c.words[0]) && !c.needsWorkDir.Load()
}

// advice is a hint for the user whose program did not start, if it may not understand redis-server's options.
func (c *command) advice() string {
	if !c.plain || isRedis(c.words[0]) {
		return ""
	}
	return "\n" +
		"These are redis-server's options. If your program takes other options, use placeholders: " +
		"'exec:" + c.words[0] + " --port {port} --dir {dir} --node-timeout {timeout}'"
}

// expand returns the program's arguments for one node.
func (c *command) expand(n *Node, options map[string]string) []string {
	replace := strings.NewReplacer(append(n.topologyArgs,
		"{port}", strconv.Itoa(n.port.Number),
		"{busport}", strconv.Itoa(n.port.Bus()),
		"{dir}", n.dir,
		"{timeout}", options[target.NodeTimeoutOption],
		"{name}", n.name,
		"{conf}", n.confFile(),
		"{cert}", options["tls-cert-file"],
		"{key}", options["tls-key-file"],
		"{cacert}", options["tls-ca-cert-file"],
		"{password}", options["requirepass"],
	)...)
	var args []string
	for _, word := range c.words[1:] {
		if word == "{options}" {
			args = append(args, c.settings(n.dir, options)...)
			if c.waives(options) {
				args = append(args, "--"+busguard.Option, busguard.Off)
			}
			continue
		}
		args = append(args, replace.Replace(word))
	}
	return args
}

// takesOptions reports whether the program can be given any of redis-server's options.
func (c *command) takesOptions() bool { return c.uses["{options}"] || c.uses["{conf}"] }

// choosesBus reports whether the program can be given its bus port.
func (c *command) choosesBus() bool {
	return c.uses["{busport}"] || c.takesOptions()
}

// securable returns why a program cannot be started with TLS; nil if it can.
func (c *command) securable() error {
	if c.takesOptions() || c.uses["{cert}"] {
		return nil
	}
	return &target.Unavailable{Reason: "cannot pass certificates to the program: use {options} or {conf}, or {cert} " +
		"{key} {cacert} in its command line"}
}

// isGiven reports whether the program is given the topology.
func (c *command) isGiven() bool {
	return c.uses["{nodes}"] || c.uses["{slots}"] || len(c.planFiles()) > 0
}

// planFiles maps the placeholders for topology files to their format.
func (c *command) planFiles() map[string]string {
	forms := map[string]string{}
	for name := range c.uses {
		if form, is := strings.CutPrefix(name, "{topology"); is {
			forms[name] = strings.Trim(form, ".}")
		}
	}
	return forms
}

// late returns those of a scenario's options that the command line cannot pass.
func (c *command) late(options map[string]string) map[string]string {
	if c.takesOptions() {
		return nil
	}
	late := maps.Clone(options)
	if c.uses["{timeout}"] {
		delete(late, target.NodeTimeoutOption)
	}
	maps.DeleteFunc(late, func(name, _ string) bool {
		return strings.HasPrefix(name, "tls-") ||
			c.uses["{password}"] && (name == "requirepass" || name == "masterauth")
	})
	return late
}

// standardOptions are the options of every node.
func standardOptions(ctx context.Context, program string) map[string]string {
	options := map[string]string{"bind": "127.0.0.1", target.NodeTimeoutOption: target.DefaultNodeTimeoutMillis}
	if needsDebugOption(ctx, program) {
		options[target.DebugOption] = "yes"
	}
	return target.Merge(target.NodeOptions(), options)
}

// serverVersion matches the major version in the output of --version: "Redis server v=7.0.15 sha=...", and "Server
// v=7.2.13" of Valkey 7.2.
var serverVersion = regexp.MustCompile(`(?i)server v=(\d+)\.`)

// needsDebugOption reports whether the program is a Redis or Valkey that needs the option for DEBUG. It does not run
// other programs with --version, as there is no telling what they would do.
func needsDebugOption(ctx context.Context, program string) bool {
	const versionLimit = 5 * time.Second
	if !isRedis(program) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, versionLimit)
	defer cancel()
	printed, err := exec.CommandContext(ctx, program, "--version").Output()
	match := serverVersion.FindSubmatch(printed)
	if err != nil || match == nil {
		return false
	}
	major, err := strconv.Atoi(string(match[1]))
	return err == nil && major >= target.DebugOptionMajor
}

// isRedis reports whether a program is named like Redis's or Valkey's server.
func isRedis(program string) bool {
	name := filepath.Base(program)
	return strings.HasPrefix(name, "redis-server") || strings.HasPrefix(name, "valkey-server")
}
