package process

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/shell"
)

func TestParseCommandRefuses(t *testing.T) {
	for line, want := range map[string]string{
		"":                         "program name is missing",
		"   ":                      "program name is missing",
		"server --port {prot}":     "unknown placeholder {prot} (known: {port}",
		"server --all={options}":   "separate argument",
		"server 'never closed":     "not closed",
		`server "never closed\"`:   "not closed",
		"server {port} {nodename}": "unknown placeholder {nodename}",
	} {
		if _, err := parseCommand(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", line, err, want)
		}
	}
}

func TestServerVersion(t *testing.T) {
	for printed, want := range map[string]string{
		"Redis server v=7.0.15 sha=00000000:0 malloc=jemalloc-5.3.0 bits=64": "7",
		"Server v=7.2.13 sha=00000000:0 malloc=libc bits=64":                 "7",
		"Valkey server v=8.0.9 sha=00000000:0 malloc=libc bits=64":           "8",
	} {
		if match := serverVersion.FindStringSubmatch(printed); match == nil || match[1] != want {
			t.Errorf("%q: got %q, want major version %s", printed, match, want)
		}
	}
}

func TestSplitWords(t *testing.T) {
	for line, want := range map[string][]string{
		`a  b	c`:              {"a", "b", "c"},
		`a "b c" 'd e'`:       {"a", "b c", "d e"},
		`a '' ""`:             {"a", "", ""},
		`--x="y z"w`:          {"--x=y zw"},
		`"a \" \\ \n" '\"'`:   {`a " \ \n`, `\"`},
		`C:\servers\s.exe -p`: {`C:\servers\s.exe`, "-p"},
	} {
		got, err := shell.Split(line)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: got %q, %v, want %q", line, got, err, want)
		}
	}
}

func TestExpand(t *testing.T) {
	n := &Node{name: "B", cluster: &Cluster{dir: "/scratch"}, dir: "/scratch/B", port: &target.Port{Number: 12000}}
	options := map[string]string{"cluster-node-timeout": "900", "save": "",
		"client-output-buffer-limit": "normal 0 0 0"}
	for line, want := range map[string][]string{
		"s --listen=127.0.0.1:{port} {busport}": {"--listen=127.0.0.1:12000", "22000"},
		"s {dir}/x {name} {timeout} {conf}":     {"/scratch/B/x", "B", "900", "/scratch/B.conf"},
		`s '{"port":{port}}'`:                   {`{"port":12000}`},
		"s": {
			"--client-output-buffer-limit", "normal", "0", "0", "0", "--cluster-node-timeout", "900", "--save", "",
		},
		"/opt/redis-server-7 --port {port} {options}": {
			"--port", "12000",
			"--client-output-buffer-limit", "normal", "0", "0", "0", "--cluster-node-timeout", "900", "--save", "",
		},
		"redis-server {options}": {
			"/scratch/B/redis.conf",
			"--client-output-buffer-limit", "normal", "0", "0", "0", "--cluster-node-timeout", "900", "--save", "",
		},
	} {
		c, err := parseCommand(line)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.expand(n, options); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func FuzzParseCommand(f *testing.F) {
	f.Add("redis-server --port {port}")
	f.Add(`sh -c "a 'b' \" {dir}"`)
	f.Add("{options} {")
	f.Fuzz(func(t *testing.T, line string) {
		c, err := parseCommand(line)
		if err == nil && (len(c.words) == 0 || len(c.uses) == 0) {
			t.Errorf("%q was accepted as %q using %v", line, c.words, c.uses)
		}
	})
}
