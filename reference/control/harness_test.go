package control_test

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reports/browsertest"
)

// asCommand is set in processes where the test binary acts as clusterspec, so that controllers can be killed.
const asCommand = "CLUSTERSPEC_CONTROL_TEST"

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) == "" {
		browsertest.Main(m)
	}
	root := &cobra.Command{Use: "clusterspec", SilenceUsage: true, SilenceErrors: true}
	root.AddCommand(control.Check(checkMemory).Command("test", nil), control.Check(checkMemory).Ctl(nil))
	if err := root.Execute(); err != nil {
		fmt.Fprintln(os.Stderr, "clusterspec:", err)
		os.Exit(1)
	}
}

// patience ends a test that hangs. It is far longer than anything takes on a busy machine.
const patience = 5 * time.Minute

// until polls until a condition holds.
func until(t testing.TB, what string, so func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !so(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within %v: %s", patience, what)
		}
	}
}

// startCluster runs redis-servers as one cluster of primaries and replicas.
func startCluster(t testing.TB, primaries, replicas int, options ...string) []*oracle.Server {
	t.Helper()
	all := startNodes(t, primaries*(1+replicas), options...)
	for i, server := range all[:primaries] {
		server.Must("CLUSTER SET-CONFIG-EPOCH %d", i+1)
		server.Must("CLUSTER ADDSLOTSRANGE %d %d", i*topology.SlotCount/primaries, (i+1)*topology.SlotCount/primaries-1)
	}
	for _, server := range all[1:] {
		all[0].Must("CLUSTER MEET 127.0.0.1 %d", server.Port)
	}
	knowsAll := func() bool {
		for _, server := range all {
			if strings.Count(server.Must("CLUSTER NODES"), "connected") < len(all) {
				return false
			}
		}
		return true
	}
	until(t, "all nodes know each other", knowsAll)
	for i, server := range all[primaries:] {
		primary := all[i%primaries]
		until(t, "a node becomes a replica", func() bool {
			answer, err := server.Do("CLUSTER REPLICATE " + idOf(primary))
			return err == nil && answer == "+OK"
		})
	}
	until(t, "the cluster is ok", func() bool {
		for _, server := range all {
			if !strings.Contains(server.Must("CLUSTER INFO"), "cluster_state:ok") {
				return false
			}
		}
		return true
	})
	return all
}

func startNodes(t testing.TB, count int, options ...string) []*oracle.Server {
	t.Helper()
	var all []*oracle.Server
	for range count {
		// a busy machine must not cause failovers
		all = append(all,
			oracle.Start(t, append([]string{"--cluster-enabled", "yes", "--cluster-node-timeout", "60000"},
				options...)...))
	}
	return all
}

func idOf(server *oracle.Server) string { return server.Must("CLUSTER MYID") }

// controller is a process of `clusterspec control`.
type controller struct {
	t       testing.TB
	args    []string
	address string
	process *exec.Cmd
	said    *lines
	heard   atomic.Value // its Raft address in a group, a string; set once it listens
	alone   atomic.Bool  // set to cut it off from its group
}

// raftAddress is the controller's Raft address; empty until it listens.
func (c *controller) raftAddress() string {
	address, _ := c.heard.Load().(string)
	return address
}

// lines collects the output of a process.
type lines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lines) add(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text.WriteString(line + "\n")
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// startController runs one controller with a data folder of its own.
func startController(t testing.TB, node *oracle.Server, args ...string) *controller {
	t.Helper()
	return startControllerAt(t, node.Addr(), args...)
}

// startControllerAt is startController for a node's address.
func startControllerAt(t testing.TB, node string, args ...string) *controller {
	t.Helper()
	c := newController(t, node, args...)
	c.start()
	return c
}

// newController prepares a controller that is killed when the test ends.
func newController(t testing.TB, node string, args ...string) *controller {
	c := &controller{t: t,
		args: append([]string{"control", "--cluster", node, "--dir", filepath.Join(t.TempDir(), "journal"), "--listen",
			"127.0.0.1:0"}, args...)}
	t.Cleanup(func() {
		c.kill()
		if t.Failed() {
			t.Logf("%v said:\n%s", c.args, c.said)
		}
	})
	return c
}

// start starts or restarts the process and waits until it is ready.
func (c *controller) start() {
	c.t.Helper()
	c.launch()
	until(c.t, "the controller is ready", func() bool {
		status, _ := c.ask(http.MethodGet, "/readyz", "")
		return status == http.StatusOK
	})
}

// launch starts the process and waits until it listens.
func (c *controller) launch() {
	c.t.Helper()
	c.process = exec.Command(os.Args[0], c.args...)
	c.process.Env = append(os.Environ(), asCommand+"=1")
	output, err := c.process.StdoutPipe()
	if err != nil {
		c.t.Fatal(err)
	}
	c.process.Stderr = c.process.Stdout
	if err := c.process.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.said = &lines{}
	listening := make(chan string, 1)
	go func() {
		defer close(listening)
		for scanner := bufio.NewScanner(output); scanner.Scan(); {
			line := scanner.Text()
			c.said.add(line)
			if address, found := strings.CutPrefix(line, "other controllers: "); found {
				c.heard.Store(address)
			}
			if _, address, found := strings.Cut(line, "://"); found && strings.HasPrefix(line, "controller ") {
				listening <- address
			}
		}
	}()
	c.address = <-listening
	if c.address == "" {
		c.t.Fatalf("the controller does not listen: %s", c.said)
	}
}

// kill sends SIGKILL.
func (c *controller) kill() {
	if c.process == nil || c.process.Process == nil {
		return // not started
	}
	_ = c.process.Process.Kill() // fails if it has ended already
	_ = c.process.Wait()
}

// startGroup runs three controllers as one group. Their Raft messages pass through the test, which can cut one of them
// off.
func startGroup(t testing.TB, node *oracle.Server) []*controller {
	t.Helper()
	group := make([]*controller, 3)
	for i := range group {
		group[i] = newController(t, node.Addr(), "--id", fmt.Sprint(i+1), "--raft", "127.0.0.1:0")
	}
	var peers []string
	for i := range group {
		way := httptest.NewServer(&httputil.ReverseProxy{
			ErrorLog: log.New(io.Discard, "", 0),
			Rewrite: func(r *httputil.ProxyRequest) {
				from, _ := strconv.Atoi(r.In.Header.Get("Controller-From"))
				to := group[i].raftAddress()
				if to == "" || group[i].alone.Load() || from > 0 && group[from-1].alone.Load() {
					to = "127.0.0.1:0" // nothing listens there
				}
				r.SetURL(&url.URL{Scheme: "http", Host: to})
			},
		})
		t.Cleanup(way.Close)
		peers = append(peers, fmt.Sprintf("%d=%s", i+1, way.Listener.Addr()))
	}
	var all sync.WaitGroup
	for _, c := range group {
		c.args = append(c.args, "--peers", strings.Join(peers, ","))
		all.Go(c.start)
	}
	all.Wait()
	return group
}

// ask sends a request and returns the status and the body; status 0 without an answer.
func (c *controller) ask(method, path, body string) (int, []byte) {
	return c.askWith("", method, path, body)
}

// askWith is ask with an Idempotency-Key.
func (c *controller) askWith(key, method, path, body string) (int, []byte) {
	request, err := http.NewRequest(method, "http://"+c.address+path, bytes.NewReader([]byte(body)))
	if err != nil {
		c.t.Error(err)
		return 0, nil
	}
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	client := http.Client{Timeout: patience}
	response, err := client.Do(request)
	if err != nil {
		return 0, nil
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, nil
	}
	return response.StatusCode, data
}

// answer repeats a request until the controllers have a leader to answer it. All tries have the same Idempotency-Key,
// so it takes effect once.
func (c *controller) answer(method, path, body string) (status int, data []byte) {
	c.t.Helper()
	key := rand.Text()
	until(c.t, method+" "+path+" is answered", func() bool {
		status, data = c.askWith(key, method, path, body)
		return status != 0 && status != http.StatusServiceUnavailable
	})
	return status, data
}

// must sends a request that has to succeed, and decodes the answer.
func (c *controller) must(method, path, body string, into any) {
	c.t.Helper()
	status, data := c.answer(method, path, body)
	if status < 200 || status > 299 {
		c.t.Fatalf("%s %s: %d %s", method, path, status, data)
	}
	if into != nil {
		if err := json.Unmarshal(data, into); err != nil {
			c.t.Fatalf("%s %s: %v in %s", method, path, err, data)
		}
	}
}

// operation is the part of an operation that tests look at.
type operation struct {
	ID           string
	State        string
	SlotsMoved   int     `json:"slots_moved"`
	KeysMigrated int64   `json:"keys_migrated"`
	TotalKeys    int64   `json:"total_keys"`
	LastError    string  `json:"last_error"`
	Advice       string  `json:"advice"`
	Progress     float64 `json:"progress"`
}

// ended waits until an operation ends.
func (c *controller) ended(id string) operation {
	c.t.Helper()
	var op operation
	until(c.t, "operation "+id+" ends", func() bool {
		status, data := c.ask(http.MethodGet, "/operations/"+id, "")
		if status == http.StatusOK {
			if err := json.Unmarshal(data, &op); err != nil {
				c.t.Fatal(err)
			}
		}
		return op.State == "completed" || op.State == "cancelled" || op.State == "failed"
	})
	return op
}

// underway starts moving slots 0 to 1000 and returns the operation once some of them have moved. If a busy machine only
// lets it see the end, it moves the slots back and repeats more slowly.
func (c *controller) underway(from, to string, keysPerSecond int) operation {
	c.t.Helper()
	move := func(to string, keysPerSecond int) (op operation) {
		c.must(http.MethodPost, "/cluster/migration/start",
			fmt.Sprintf(`{"moves": [{"slots": "0-1000", "to": %q}], "keys_per_second": %d}`, to, keysPerSecond), &op)
		return op
	}
	for ; ; keysPerSecond = max(1, keysPerSecond/4) {
		op := move(to, keysPerSecond)
		until(c.t, "some slots have moved", func() bool {
			c.must(http.MethodGet, "/operations/"+op.ID, "", &op)
			return op.SlotsMoved > 0
		})
		if op.State == "running" {
			return op
		}
		c.ended(op.ID)
		c.ended(move(from, 0).ID)
	}
}
