package docs_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// What the pages tell people to type is typed here, block by block, each page in an empty folder and on a network of
// its own.

// notTyped are commands that are not run, by a part of them, each with the reason.
var notTyped = map[string]string{
	"make ":                                 "CI runs the targets of the Makefile; here they only have to be there",
	"go install ":                           "this version is not published when its tests run",
	"git clone ":                            "likewise",
	"docker run ":                           "compose/check.sh starts the image",
	"bench gate --file gates.yaml --target": "it measures for minutes; `make bench-smoke` does in CI",
	"--bind 0.0.0.0":                        "the page has a cluster on that port already",
	"docker:":                               "there may be no registry",
	"addr:10.0.0.5":                         "a cluster of the reader's",
	"amazonaws.com":                         "likewise",
	"clusterspec check":                     "it ends with 1: all nodes are on this machine",
	"clusterspec control --cluster":         "docs/control.md has a test of its own",
	"defects --mutants":                     "it needs a checkout, and minutes to build",
}

// notTypedAtAll are blocks that are not run, by a part of them.
var notTypedAtAll = map[string]string{
	"kubectl ":       "there is no Kubernetes here",
	"docker compose": "compose/check.sh starts these files",
	"docker cp":      "compose/check.sh starts the image",
}

// typedPages are the pages with commands, and what has to be there before a block can be typed, by a part of the block.
var typedPages = map[string]map[string]string{
	"../README.md":       nil,
	"getting-started.md": nil,
	"managing.md": {
		"OLD=$(": "for port in 7100 7101 7102 7110; do until redis-cli -p $port cluster nodes | grep " +
			"-c connected | grep -q 7; do sleep 0.1; done; done",
		"cluster getkeysinslot": "redis-cli -p 7110 cluster setslot 200 importing $OLD; redis-cli -p 7100 cluster setslot 200 migrating " +
			"$NEW; redis-cli -p 7100 set k19366 1",
		"cluster failover": "redis-cli --cluster fix 127.0.0.1:7100",
	},
	"benchmarks.md": {
		"bench --secure":           "cp -r reports/out/bench first",
		"clusterspec bench worker": "clusterspec cluster start --port 7100 > cluster.log & disown; await 7100",
		"bench gate --file":        "rm -r reports/out/bench; cp -r first reports/out/bench",
		"bench diff":               "rm -rf old new; cp -r first old; cp -r first new",
	},
	"running.md": {"addr:127.0.0.1:7100": "clusterspec cluster start --port 7100 > cluster.log & disown; await 7100"},
	"testing-your-server.md": {
		"explain last": "clusterspec run --target reference:defect=ask-for-moved || test $? = 1",
	},
	"failures.md":  nil,
	"faults.md":    nil,
	"report.md":    nil,
	"ladder.md":    nil,
	"reference.md": nil,
	"defects.md":   {"--oracle": "clusterspec run --target reference --target redis-server"},
}

// slow are commands that take minutes, and how much of them is enough to know that they work. What fails by intention
// may.
const slow = `#!/bin/bash
# clusterspec as the pages call it, with less to do where it would take minutes.
may=0
case "$1 $*" in
"bench bench --secure"*) set -- bench --secure tls --part serving --workload get --pipeline 1 --duration 3s --sweep=false ;;
"bench bench --"*) set -- "$@" --part serving --workload get --pipeline 1 --duration 3s --sweep=false ;;
"bench bench gate"*) may=2 ;; # a gate may fail here, or be about what was not measured
"run "*--rerun-failed*) may=1 ;;
"run "*--client*) set -- "$@" --id library/address/1 ;;
"run "*"--rung 7"*) set -- "$@" --id migration/ask/1 ;;
"run "*addr:*) set -- "$@" --id setup/id/1 ;;
"run "*) [[ "$*" == *--id* ]] || set -- "$@" --id redirection/moved/1 ;;
"init "*) set -- "$@" --id redirection/moved/1 ;;
"repro "*) may=1 ;;
"ladder "*--watch*) timeout --signal INT 5 clusterspec-itself "$@" --up-to 30 | tee watched; grep -q "to change" watched; exit ;;
"ladder "*) set -- "$@" --up-to 30; may=1 ;;
"defects "*)
  may=1 less=(defects ask-for-moved --id redirection/moved/1)
  while [ $# -gt 0 ]; do
    case $1 in
    --all) less+=("$1") ;;
    --out | --oracle | --together) less+=("$1" "$2") ;;
    esac
    shift
  done
  set -- "${less[@]}" ;;
esac
clusterspec-itself "$@" || test $? -le $may
`

// myServer is what the pages call my-server: a command line of its own, and a file that may name its slots.
var myServer = `#!/bin/bash
while [ $# -gt 0 ]; do
  case $1 in
  --port) port=$2 ;;
  --dir) dir=$2 ;;
  --node-timeout) timeout=$2 ;;
  --map) map=$2 ;;
  *) more+=("$1" "$2") ;;
  esac
  shift 2
done
if [ -n "$map" ]; then
  while read -r _ addr slots _; do
    self=; [ $addr = 127.0.0.1:$port ] && self=myself,
    echo "$(echo $addr | sha1sum | cut -c-40) $addr@$((${addr#*:} + 10000)) ${self}master - 0 0 1 connected ${slots#-}"
  done < $map > nodes.conf
  echo "vars currentEpoch 1 lastVoteEpoch 0" >> nodes.conf
fi
exec redis-server --port $port --dir "${dir:-.}" --cluster-node-timeout "${timeout:-2000}" --cluster-enabled yes \
  --bind 127.0.0.1 --save '' ` + strings.Join(needs.BusWaiver("redis-server"), " ") + ` "${more[@]}"
`

// joinScript is what the pages call join.sh: it gives the nodes their slots.
const joinScript = `#!/bin/bash
while read -r _ addr slots _; do redis-cli -p ${addr#*:} cluster addslotsrange ${slots/-/ } || exit 1; done
`

// session begins a shell in which a page is typed. A server is left to run in a terminal of its own: in the background.
const session = `
ip link set lo up
await() { for i in $(seq 600); do redis-cli -p $1 cluster info 2>/dev/null | grep -q cluster_state:ok && return; sleep 0.1; done; echo "nothing at $1"; return 1; }
set -e
`

func TestCommandsAsTyped(t *testing.T) {
	needs.Program(t, "redis-server")
	needs.Program(t, "redis-cli")
	_, err := exec.LookPath("ip")
	needs.Package("iproute2").Tried(t, err)
	needs.UserNamespaces.Tried(t,
		exec.Command("unshare", "--map-root-user", "--net", "ip", "link", "set", "lo", "up").Run())
	bin := t.TempDir()
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", filepath.Join(bin, "clusterspec-itself"), "..")
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as everywhere else, so that nothing is compiled anew for it
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	writeProgram(t, filepath.Join(bin, "clusterspec"), slow)
	for page, before := range typedPages {
		t.Run(page, func(t *testing.T) {
			if page != "../README.md" && page != "getting-started.md" {
				needs.Time(t)
			}
			t.Parallel()
			dir := t.TempDir()
			writeProgram(t, filepath.Join(dir, "my-server"), myServer)
			writeProgram(t, filepath.Join(dir, "join.sh"), joinScript)
			script := session
			for _, block := range blocksOf(t, page) {
				if block.language == "yaml" && strings.HasPrefix(block.text, "name:") {
					write(t, filepath.Join(dir, "plan.yaml"), shortPlan(block.text))
				}
				if block.language == "yaml" && strings.HasPrefix(block.text, "gates:") {
					write(t, filepath.Join(dir, "gates.yaml"), block.text)
				}
				if block.language == "sh" {
					script += typed(block.text, before)
				}
			}
			ctx, cancel := context.WithCancel(t.Context())
			// how long it takes is the machine's business; what hangs is to be told before the test is ended
			if end, limited := t.Deadline(); limited {
				ctx, cancel = context.WithDeadline(t.Context(), end.Add(-20*time.Second))
			}
			defer cancel()
			cmd := exec.CommandContext(ctx, "unshare", "--map-root-user", "--net", "--pid", "--fork", "--kill-child",
				"bash", "-c", script)
			// containers are on another network
			cmd.Dir, cmd.Env = dir,
				append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "DOCKER_HOST=unix:///nowhere")
			var out bytes.Buffer
			cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &out, &out, time.Second
			if err := cmd.Run(); err != nil {
				t.Errorf("%v; the last block is the one that failed:\n%s", err, out.String())
			}
		})
	}
}

// typed is a block as it goes into the session.
func typed(text string, before map[string]string) string {
	script := ""
	for part, prepare := range before {
		if strings.Contains(text, part) {
			script += prepare + "\n"
		}
	}
	if isIn(notTypedAtAll, text) {
		return ""
	}
	for line := range strings.Lines(text) {
		if isIn(notTyped, line) {
			continue
		}
		command, _, _ := strings.Cut(strings.TrimSpace(line), " #")
		script += "echo '$' " + quote(command) + "\n"
		if server.MatchString(command) && !strings.Contains(command, "--port") {
			script += strings.TrimSpace(command) + " > server.log & disown\n"
			continue
		}
		if port := serverAt.FindStringSubmatch(command); port != nil {
			script += strings.TrimSpace(command) + " > server-" + port[1] +
				".log & disown\nfor i in $(seq 600); do redis-cli -p " + port[1] +
				" ping > /dev/null 2>&1 && break; sleep 0.1; done\n"
			if strings.Contains(command, "cluster start") {
				script += "await " + port[1] + "\n"
			}
			continue
		}
		if strings.Contains(line, "must end with exit code 1") {
			command = "{ " + command + " && exit 9; test $? = 1; }"
			script += command + "\n"
			continue
		}
		script += line
	}
	return script
}

func isIn(parts map[string]string, text string) bool {
	for part := range parts {
		if strings.Contains(text, part) {
			return true
		}
	}
	return false
}

// server finds commands that go on until they are ended, and serverAt those whose port is known.
var (
	server   = regexp.MustCompile(`^clusterspec (cluster start|node)\b`)
	serverAt = regexp.MustCompile(`^clusterspec (?:cluster start|node) .*--port (\d+)`)
)

// shortPlan is a plan with less to do.
func shortPlan(text string) string {
	return regexp.MustCompile(`(?m)^(rate|duration|keys): +\S+`).ReplaceAllStringFunc(text, func(line string) string {
		name, _, _ := strings.Cut(line, ":")
		return name + ": " + map[string]string{"rate": "500", "duration": "2s", "keys": "1000"}[name]
	})
}

type block struct{ language, text string }

var fenced = regexp.MustCompile("(?ms)^ *```([a-z]+)\n(.*?)^ *```$")

func blocksOf(t *testing.T, page string) (all []block) {
	for _, m := range fenced.FindAllStringSubmatch(read(t, page), -1) {
		all = append(all, block{m[1], m[2]})
	}
	return all
}

// TestMakeTargetsOfThePages looks in the Makefile for what the pages tell people to make.
func TestMakeTargetsOfThePages(t *testing.T) {
	pages, err := filepath.Glob("*.md")
	if err != nil {
		t.Fatal(err)
	}
	makefile := read(t, "../Makefile")
	for _, page := range append(pages, "../README.md") {
		for _, block := range blocksOf(t, page) {
			for _, m := range regexp.MustCompile(`(?m)^make ([a-z-]+(?: [a-z-]+)*)`).FindAllStringSubmatch(block.text,
				-1) {
				for _, name := range strings.Fields(m[1]) {
					if !regexp.MustCompile(`(?m)^` + name + `:`).MatchString(makefile) {
						t.Errorf("%s: there is no target %s", page, name)
					}
				}
			}
		}
	}
}

func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func writeProgram(t *testing.T, path, text string) {
	t.Helper()
	write(t, path, text)
	if err := os.Chmod(path, 0o755); err != nil {
		t.Fatal(err)
	}
}
