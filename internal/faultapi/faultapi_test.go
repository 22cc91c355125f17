package faultapi

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// running is `clusterspec cluster start --faults`.
type running struct {
	t       *testing.T
	addrs   []string
	service string
	stop    func() string // returns what it has printed at its end
}

func startCluster(t *testing.T, flags ...string) *running {
	ctx, cancel := context.WithCancel(t.Context())
	printed, out := io.Pipe()
	cmd := Cluster(nil, func(spec string) (target.Target, error) { return process.New(spec, spec) })
	cmd.SetErr(io.Discard)
	cmd.SetOut(out)
	cmd.SetArgs(append([]string{"start", "--faults=127.0.0.1:0", "--option", "cluster-node-timeout=1000"}, flags...))
	go func() { out.CloseWithError(cmd.ExecuteContext(ctx)) }()
	lines := bufio.NewReader(printed)
	c := &running{t: t, stop: func() string {
		cancel()
		rest, _ := io.ReadAll(lines)
		return string(rest)
	}}
	t.Cleanup(func() { c.stop() })
	for line := ""; !strings.HasPrefix(line, "Ctrl-C"); {
		var err error
		if line, err = lines.ReadString('\n'); err != nil {
			t.Fatal(err)
		}
		if found := regexp.MustCompile(`^Faults at http://(\S+);`).FindStringSubmatch(line); found != nil {
			c.service = found[1]
		} else if strings.HasPrefix(line, "127.0.0.1:") {
			c.addrs = append(c.addrs, strings.Fields(line)[0])
		}
	}
	return c
}

// onEachServer runs a test on a cluster of the reference, and on one of redis-server.
func onEachServer(t *testing.T, test func(*testing.T, *running), flags ...string) {
	t.Parallel()
	for _, server := range []string{"reference", "redis-server"} {
		t.Run(server, func(t *testing.T) {
			t.Parallel()
			if server != "reference" {
				needs.Program(t, server)
			}
			test(t, startCluster(t, append([]string{"--target", server}, flags...)...))
		})
	}
}

func (c *running) client() *faultclient.Client {
	return &faultclient.Client{URL: "http://" + c.service}
}

// try runs a subcommand, and returns its output or its error.
func (c *running) try(line string) string {
	var out bytes.Buffer
	cmd := Cluster(nil, nil)
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	cmd.SetArgs(append(strings.Fields(line), "--faults", c.service))
	if err := cmd.Execute(); err != nil {
		return "error: " + err.Error()
	}
	return out.String()
}

func (c *running) expect(line, want string) {
	c.t.Helper()
	if got := c.try(line); !regexp.MustCompile(want).MatchString(got) {
		c.t.Errorf("%s: got %q, want %q", line, got, want)
	}
}

func TestFaultsOfNodes(t *testing.T) {
	onEachServer(t, func(_ *testing.T, c *running) {
		c.expect("failover A", "A1 has replaced A")
		c.expect("pause B1", "paused B1")
		c.expect("nodes", `(?m)^A +\S+ +replica of A1\n(.*\n){3}B1 +\S+ +paused`)
		c.expect("resume B1 B --wait", "resumed B1, B was not paused; every slot is served, by A1, B, C")
		c.expect("kill key:cod --wait", "killed C; .* by A1, B, C1")
		c.expect("nodes", `(?m)^C1 +\S+ +primary with 5461 slots`)
		c.expect("restart key:cod --wait", "restarted C;")
		c.expect("nodes", `(?m)^C +\S+ +replica of C1`)
		c.expect("partition B --wait", "cut off B; .* by A1, B1, C1")
		c.expect("heal --wait", "^healed")
		c.expect("nodes", `(?m)^B +\S+ +replica of B1`)
		c.expect("pause key:auk --wait", "paused A1; .* by A, B1, C1")
		c.expect("resume key:auk --json", `"nodes":\["A1"\]`)
		c.expect("kill "+c.addrs[1]+" B1 --wait", "error: killed B, B1, but node B1 is down, and has no replica")
	})
}

func TestAHeldMoveOutlivesItsNodes(t *testing.T) {
	onEachServer(t, func(t *testing.T, c *running) {
		for _, victim := range []string{"B", "C"} { // the target, and the source
			c.expect("reset", "^reset")
			client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: c.addrs})
			defer client.Close()
			client.MSet(t.Context(), "visits", 1, "{visits}stays", 2)
			c.expect("move key:visits B --hold", "migrating to B")
			c.expect("move key:visits A", "error: .*still migrating to B")
			for _, primary := range c.addrs[1:3] {
				node := redis.NewClient(&redis.Options{Addr: primary})
				defer node.Close()
				awaitReplica(t, node)
			}
			c.expect("kill "+victim+" --wait", "^killed")
			c.expect("heal", "^healed")
			c.expect("restart "+victim+" --wait", "^restarted")
			c.expect("nodes", `(?m)^B1? +\S+ +primary with 5463 slots`)
			fresh := redis.NewClusterClient(&redis.ClusterOptions{Addrs: c.addrs})
			defer fresh.Close()
			if got := fresh.MGet(t.Context(), "visits", "{visits}stays"); fmt.Sprint(got.Val()) != "[1 2]" {
				t.Errorf("after the loss of %s: %v", victim, got)
			}
		}
	})
}

// awaitReplica returns when the replica of a primary has all its writes.
func awaitReplica(t *testing.T, primary *redis.Client) {
	offsets := regexp.MustCompile(`(?s),offset=(\d+),.*master_repl_offset:(\d+)`)
	for ; t.Context().Err() == nil; time.Sleep(20 * time.Millisecond) {
		if found := offsets.FindStringSubmatch(primary.Info(t.Context(), "replication").Val()); found == nil {
			t.Fatalf("%v has no replica", primary)
		} else if found[1] == found[2] {
			return
		}
	}
}

func TestInjectionsTellTheirHits(t *testing.T) {
	onEachServer(t, func(t *testing.T, c *running) {
		c.expect("inject loading A B --times 2", "injected loading at A, B")
		c.expect("inject moved --key cod --to A", "injected moved at C")
		c.expect("inject tryagain --key unused", "injected tryagain")
		for _, step := range []struct {
			node      int
			key, want string
		}{
			{2, "{cod}other", "nil"}, {0, "auk", "LOADING"}, {1, "auk", "LOADING"}, {0, "auk", "nil"},
			{2, "cod", "MOVED .* " + c.addrs[0]},
		} {
			node := redis.NewClient(&redis.Options{Addr: c.addrs[step.node], MaxRetries: -1})
			defer node.Close()
			if got := node.Get(t.Context(), step.key).String(); !regexp.MustCompile(step.want).MatchString(got) {
				t.Errorf("%+v: %s", step, got)
			}
		}
		c.expect("injections", `1 +loading +A,B +2 +false\n2 +moved +C +1 +false\n3 +tryagain +all +0 +true`)
	}, "--replicas", "0", "--option", "cluster-node-timeout=15000")
}

func TestFaultsOfRequests(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "--replicas", "0", "--option", "cluster-node-timeout=15000")
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: c.addrs})
	defer client.Close()
	for _, step := range []struct {
		line, says string
		count      int64
	}{
		{"inject lost-request", "injected", 1},
		{"inject lost-reply A --key auk", "injected", 3},
		{"inject ask --key auk --to C --times 0", "injected ask at A", 4},
		{"heal", "healed", 5},
		{"move key:auk B --hold", "migrating to B", 6},
		{"heal", "healed", 7},
		{"move 1000-2000 C", "moved slots 1000-2000 to C", 8},
		{"disconnect C", "disconnected C", 9},
	} {
		c.expect(step.line, step.says)
		if got, err := client.Incr(t.Context(), "auk").Result(); got != step.count {
			t.Fatalf("after %s: %d, %v", step.line, got, err)
		}
	}
	c.expect("readdress C", `C is at 127\.0\.0\.1:\d+`)
	c.expect("findings", `repeated writes +1`)
	if end := c.stop(); !regexp.MustCompile(`without ASKING +0\n +repeated writes +1`).MatchString(end) {
		t.Errorf("at its end it has printed %q", end)
	}
}

func TestBadRequests(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "--replicas", "0")
	for line, want := range map[string]string{
		"kill A X": `there is no node "X"`, "move 5-1 A": `the slots "5-1"`, "move 16384 A": "up to 16383",
		"failover A": "no running replica", "inject lost": "faults are lost-reply",
		"inject late-reply":  "needs a delay",
		"inject ask --key k": "needs a key, and the node", "inject tryagain --times -1": "must not be negative",
		"kill key:": "name of a key is missing", "inject loading --delay 1s": "would ignore",
		"move 0 A --hold": "has these slots already", "publish localhost 1=2": "the ports lack",
	} {
		c.expect(line, "^error: .*"+want)
	}
	c.expect("nodes", `^A +\S+ +primary`)
}

func (c *running) post(header http.Header, host, body string) int {
	r, _ := http.NewRequest(http.MethodPost, "http://"+c.service+"/disconnect", strings.NewReader(body))
	r.Header, r.Host = header, host
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		c.t.Fatal(err)
	}
	response.Body.Close()
	return response.StatusCode
}

func TestGuards(t *testing.T) {
	const body, token = `{"node": "A"}`, "0123456789abcdef"
	open := startCluster(t, "--replicas", "0")
	cmd := Cluster(nil, nil)
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs([]string{"start", "--faults=0.0.0.0:0"})
	if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), tokenVariable) {
		t.Errorf("at every address without a token: %v", err)
	}
	t.Setenv(tokenVariable, token)
	closed := startCluster(t, "--replicas", "0")
	for name, status := range map[string][2]int{
		"plain":          {open.post(http.Header{}, "", body), 200},
		"unknown field":  {open.post(http.Header{}, "", `{"nod": "A"}`), 400},
		"foreign host":   {open.post(http.Header{}, "rebound.test", body), 403},
		"foreign origin": {open.post(http.Header{"Origin": {"http://page.test"}}, "", body), 403},
		"number":         {open.post(http.Header{}, "", `{"node": `+open.addrs[0][len("127.0.0.1:"):]+`}`), 200},
		"no token":       {closed.post(http.Header{}, "", body), 401},
		"token":          {closed.post(http.Header{"Authorization": {"Bearer " + token}}, "cluster", body), 200},
	} {
		if status[0] != status[1] {
			t.Errorf("%s: %d, want %d", name, status[0], status[1])
		}
	}
	closed.expect("disconnect A", "disconnected A")
}

// TestExample runs the application of docs/faults.md. compose/check-faults.sh runs it in containers.
func TestExample(t *testing.T) {
	t.Parallel()
	const file = "../../docs/examples/failover/app.py"
	var source []byte
	examples, _ := filepath.Glob("../../docs/examples/*/*.py")
	for _, example := range examples {
		text, _ := os.ReadFile(example)
		source = append(source, text...)
	}
	page, _ := os.ReadFile("../../docs/faults.md")
	for _, block := range regexp.MustCompile("(?s)```python\n(.*?)```").FindAllSubmatch(page, -1) {
		if !bytes.Contains(source, block[1]) {
			t.Errorf("no example has these lines of the page:\n%s", block[1])
		}
	}
	needs.Package("python3-redis").Tried(t, exec.Command("/usr/bin/python3", "-c", "import redis").Run())
	c := startCluster(t)
	_, port, _ := net.SplitHostPort(c.addrs[1])
	_, service, _ := net.SplitHostPort(c.service)
	app := exec.CommandContext(t.Context(), "/usr/bin/python3", file)
	app.Env = append(os.Environ(), "CLUSTER_PORT="+port, "FAULTS_PORT="+service)
	if out, err := app.CombinedOutput(); err != nil || !bytes.Contains(out, []byte("1, then 2")) {
		t.Errorf("%v\n%s", err, out)
	}
}
