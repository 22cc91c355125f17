package config

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestEveryOptionStarts parses a line with every option of any redis-server or valkey-server.
func TestEveryOptionStarts(t *testing.T) {
	table, err := os.ReadFile("testdata/options.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(table)), "\n")[1:]
	if len(lines) < 280 {
		t.Fatalf("%d options are in the table", len(lines))
	}
	for _, line := range lines {
		_, line, _ = strings.Cut(line, " ")
		c, err := parseText(line + "\n")
		if err != nil {
			t.Error(err)
			continue
		}
		name, _, _ := strings.Cut(line, " ")
		if _, ok := c.Find(name); !ok {
			t.Errorf("CONFIG GET %s: there is no such option", name)
		}
	}
}

// TestLinesOfOldFiles parses lines that some version of redis-server accepts.
func TestLinesOfOldFiles(t *testing.T) {
	for text, want := range map[string]string{
		"save":                                       "save=",
		"save 900 1\nsave":                           "save=900 1",
		"save 900 1 300 10\nsave 60 10000":           "save=900 1 300 10 60 10000",
		"save 900 1\nsave \"\"\nsave 60 5":           "save=60 5",
		"lua-time-limit 0":                           "busy-reply-threshold=0",
		"lua-time-limit -1":                          "busy-reply-threshold=0",
		"timeout 3600s":                              "timeout=3600",
		"maxmemory 1GB":                              "maxmemory=1073741824",
		"maxmemory-clients 5%":                       "maxmemory-clients=5%",
		"slave-read-only no":                         "replica-read-only=no",
		"primaryauth 'a b'":                          "masterauth=a b",
		"\ufeffport 7000\r\nlogfile \"\"\r\n":        "port=7000",
		"supervised upstart":                         "supervised=upstart",
		"loglevel nothing":                           "loglevel=nothing",
		"latency-tracking-info-percentiles 50 99.90": "latency-tracking-info-percentiles=50 99.9",
		"latency-tracking-info-percentiles \"\"":     "latency-tracking-info-percentiles=",
		"client-output-buffer-limit slave 1mb 0 0 pubsub 2k 0 0": "client-output-buffer-limit=normal 0 0 0 slave 1048576 0 0 pubsub 2000 0 0",
	} {
		c, err := parseText(text + "\n")
		name, value, _ := strings.Cut(want, "=")
		if err != nil || c.String(name) != value {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// TestLinesThatAskForMore: the error for a missing feature or an unknown option says what to do.
func TestLinesThatAskForMore(t *testing.T) {
	for line, want := range map[string]string{
		"loadmodule /usr/lib/search.so":   "remove the line",
		"graph.threads 4":                 "option of a module",
		"requirepass secret # of staging": "comments have lines of their own",
		"rename-command CONFIG":           `or "" to remove it`,
		"port":                            "has no value",
		"save 900":                        "Invalid save parameters",
		"user":                            "names no user",
	} {
		if _, err := parseText(line + "\n"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}

func TestIncludeOfAPattern(t *testing.T) {
	files := map[string]string{"main": "include conf.d/*.conf\ninclude none/*.conf\ntimeout 9\n",
		"conf.d/a.conf": "maxclients 7\ntimeout 3\n", "conf.d/b.conf": "maxclients 8\n"}
	c, err := Files{
		Read: func(path string) ([]byte, error) {
			if text, ok := files[path]; ok {
				return []byte(text), nil
			}
			return nil, fmt.Errorf("no file %s", path)
		},
		Match: func(pattern string) []string {
			if pattern == "conf.d/*.conf" {
				return []string{"conf.d/a.conf", "conf.d/b.conf"}
			}
			return nil
		},
	}.Parse([]string{"main"})
	if err != nil || c.String("maxclients") != "8" || c.String("timeout") != "9" {
		t.Fatalf("%v, maxclients %s, timeout %s", err, c.String("maxclients"), c.String("timeout"))
	}
}

// TestHiddenOptions: CONFIG GET shows them by name, or after they were set.
func TestHiddenOptions(t *testing.T) {
	shown := func(c *Config) bool {
		return len(c.Get(func(name string) bool { return name == "prefetch-batch-max-size" })) == 1
	}
	c := New()
	if _, ok := c.Find("Prefetch-batch-max-size"); !ok || shown(c) {
		t.Error("want it by its name alone")
	}
	if err := c.Set([][2]string{{"prefetch-batch-max-size", "8"}}, false); err != nil || !shown(c) {
		t.Errorf("set: %v; want it among all", err)
	}
}

// TestOptionsOfEmulatedRelease: a node that emulates a release lists only options that servers have, so that each can
// be set as there.
func TestOptionsOfEmulatedRelease(t *testing.T) {
	c, err := Parse(strings.Fields("--compatibility redis-7.0 --cluster-startup-delay 1 --maxclients 8"), noFiles)
	if err != nil {
		t.Fatal(err)
	}
	listed := func(wanted string) bool {
		return len(c.Get(func(name string) bool { return name == wanted })) == 1
	}
	if listed("compatibility") || listed("cluster-startup-delay") || !listed("maxclients") {
		t.Errorf("compatibility %v, cluster-startup-delay %v, maxclients %v: want the last one only",
			listed("compatibility"), listed("cluster-startup-delay"), listed("maxclients"))
	}
	if release, ok := c.Find("compatibility"); !ok || release != "redis-7.0" {
		t.Errorf("compatibility is %q by its name, want redis-7.0", release)
	}
}

// TestCommandLineErrors: errors quote the arguments in the format that scripts for redis-server look for.
func TestCommandLineErrors(t *testing.T) {
	for line, want := range map[string]string{
		"--port":                                "'port':|wrong number of arguments",
		"--port 6379 6380":                      `'port "6379" "6380"':|wrong number of arguments`,
		"--port --loglevel verbose":             `'port "--loglevel" "verbose"':|wrong number of arguments`,
		"--port --bla --loglevel verbose":       `'port "--bla"':|argument couldn't be parsed into an integer`,
		"--shutdown-on-sigint":                  "'shutdown-on-sigint':|argument(s) must be one of the following",
		"--replicaof --127.0.0.1 --abc":         `'replicaof "--127.0.0.1"':|wrong number of arguments`,
		"loglevel verbose":                      "loglevel",
		"--port 1 loglevel":                     `'port "1" "loglevel"':|wrong number of arguments`,
		"--logfile --my--file --loglevel --bla": `'loglevel "--bla"':|argument(s) must be one of the following`,
	} {
		if _, err := Parse(strings.Fields(line), noFiles); err == nil ||
			!containsAll(err.Error(), strings.Split(want, "|")) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
	file := func(string) ([]byte, error) { return nil, nil }
	c, err := Parse([]string{"my.conf", "loglevel", "verbose", "--shutdown-on-sigint", "nosave", "force", "now"}, file)
	if err != nil {
		t.Fatal(err)
	}
	if got := c.String("loglevel") + ", " + c.String("shutdown-on-sigint"); got != "verbose, nosave now force" {
		t.Errorf("got %s", got)
	}
}

func containsAll(text string, parts []string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
}

// TestOptionInOneWord: an argument may contain an option and its value, which may be quoted.
func TestOptionInOneWord(t *testing.T) {
	options, err := Parse([]string{"--maxmemory '700mb'", "--maxmemory-policy volatile-lru", "--save 900 1"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"maxmemory": "734003200", "maxmemory-policy": "volatile-lru",
		"save": "900 1"} {
		if got := options.String(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}

// TestOptionsOfRedis2: files that began as the one of Redis 2.0 to 2.4 still have these lines.
func TestOptionsOfRedis2(t *testing.T) {
	for _, line := range []string{"vm-enabled no", "really-use-vm yes", "vm-swap-file swap", "vm-max-memory 1gb",
		"vm-page-size 64", "vm-pages 1000", "vm-max-threads 0", "shareobjects no", "shareobjectspoolsize 9"} {
		if _, err := parseText(line + "\n"); err != nil {
			t.Error(err)
		}
	}
}
