package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file runs controllers for the cluster of a scenario. The harness uses only their HTTP API, so other controllers
// can be tested too: the variable CLUSTERSPEC_CONTROLLER has their command line, with {cluster}, {listen}, {dir}, {id},
// {raft} and {peers} in it.

// Variable is the environment variable with the command line of the controller.
const Variable = "CLUSTERSPEC_CONTROLLER"

const (
	// readyLimit is long, because the machine may be busy; a controller that ends is noticed at once.
	readyLimit = 3 * time.Minute
	// portTries is how often controllers are started with new ports because another process has taken one.
	portTries = 5
)

// startedOperation is an operation and the controller that started it.
type startedOperation struct {
	by *controllerProcess
	id string
}

// controllerProcess is one controller.
type controllerProcess struct {
	args    []string
	env     []string
	dir     string // for its log
	address string
	token   string // that requests to it have
	paused  bool
	cmd     *exec.Cmd
	ended   chan struct{} // closed when the process has ended
	log     *os.File
}

// controllerCommand returns the command line of a controller with its placeholders, or nil if there is none.
func controllerCommand() []string {
	if command := os.Getenv(Variable); command != "" {
		return strings.Fields(command)
	}
	program, err := os.Executable()
	if err != nil || strings.HasSuffix(program, ".test") || strings.HasSuffix(program, ".test.exe") {
		return nil // a Go test cannot run as a controller
	}
	return []string{program, "control", "--cluster", "{cluster}", "--listen", "{listen}", "--dir", "{dir}", "--id",
		"{id}", "--raft", "{raft}", "--peers", "{peers}"}
}

// ControllerMissing says why no controller can be started, or returns "".
func ControllerMissing(context.Context, target.Node) string {
	if controllerCommand() == nil {
		return "this program cannot run as a controller; put the command line of one in " + Variable
	}
	return ""
}

// start starts a group of controllers and waits until all are ready.
func (t *topic) start(count int) error {
	dir, err := os.MkdirTemp("", "clusterspec-control-")
	if err != nil {
		return err
	}
	t.dirs = append(t.dirs, dir)
	return t.startIn(dir, count, func(id string) string { return filepath.Join(dir, id) })
}

// startOnDisk starts a controller whose journal is on its own small disk.
func (t *topic) startOnDisk() error {
	dir, err := os.MkdirTemp("", "clusterspec-control-")
	if err != nil {
		return err
	}
	t.dirs = append(t.dirs, dir)
	mounted := filepath.Join(dir, "disk")
	if err := os.Mkdir(mounted, 0o755); err != nil {
		return err
	}
	if t.disks, err = target.NewDisks([]string{mounted}); err != nil {
		return err
	}
	t.disk = t.disks.Path(mounted)
	return t.startIn(dir, 1, func(string) string { return t.disk })
}

// fillDisk fills the disk, and then the free pages within the journal's file, which may last for a whole operation.
func (t *topic) fillDisk() error {
	const mostPlans = 1000
	err := target.FillDisk(t.disk)
	for plans := 0; err == nil && plans < mostPlans && t.status != http.StatusServiceUnavailable; plans++ {
		err = t.asks(http.MethodPost, "/cluster/plans", "{}")
	}
	return err
}

// startIn starts controllers with their journals in the folders that folder returns, and their logs in dir.
func (t *topic) startIn(dir string, count int, folder func(id string) string) error {
	t.Reusable = false // see catalogue.Demands.Managed
	for try := 1; ; try++ {
		before := len(t.all)
		err := t.startOnce(dir, count, func(id string) string { return filepath.Join(folder(id), strconv.Itoa(try)) })
		var ended *endedEarly
		if err == nil || try == portTries || !errors.As(err, &ended) ||
			!strings.Contains(ended.output, "address already in use") {
			return err
		}
		for _, c := range t.all[before:] {
			c.kill()
		}
		t.all = t.all[:before]
	}
}

// startOnce makes one attempt of startIn, with newly reserved ports.
func (t *topic) startOnce(dir string, count int, folder func(id string) string) error {
	var peers []string
	var ports []*target.Port
	for i := range count {
		port, err := target.ReservePort()
		if err != nil {
			return err
		}
		t.ports, ports = append(t.ports, port), append(ports, port)
		peers = append(peers, fmt.Sprintf("%d=127.0.0.1:%d", i+1, port.Bus()))
	}
	for i, port := range ports {
		id := strconv.Itoa(i + 1)
		_, raft, _ := strings.Cut(peers[i], "=")
		c := &controllerProcess{dir: dir, address: fmt.Sprintf("127.0.0.1:%d", port.Number)}
		values := strings.NewReplacer("{cluster}", t.Cluster.Running()[0].Addr(), "{listen}", c.address, "{dir}",
			folder(id), "{id}", id, "{raft}", raft, "{peers}", strings.Join(peers, ","))
		for _, arg := range controllerCommand() {
			c.args = append(c.args, values.Replace(arg))
		}
		kit := secure.In(t.Ctx)
		c.args, c.env = slices.Concat(c.args, kit.Flags(), t.ControllerFlags, t.flags), kit.Environment()
		t.all = append(t.all, c)
		if err := c.run(); err != nil {
			return err
		}
	}
	return t.awaitReady()
}

// run starts the process and writes its output to a log.
func (c *controllerProcess) run() error {
	log, err := os.CreateTemp(c.dir, "log-")
	if err != nil {
		return err
	}
	c.log = log
	c.cmd = exec.Command(c.args[0], c.args[1:]...)
	c.cmd.Stdout, c.cmd.Stderr, c.cmd.Env = log, log, append(os.Environ(), c.env...)
	if err := c.cmd.Start(); err != nil {
		c.cmd = nil
		return err
	}
	ended := make(chan struct{})
	c.ended = ended
	go func(cmd *exec.Cmd) {
		_ = cmd.Wait() // an error is expected: scenarios kill it
		close(ended)
	}(c.cmd)
	return nil
}

// endedEarly says that a controller ended before it was ready.
type endedEarly struct{ command, output string }

func (e *endedEarly) Error() string {
	return fmt.Sprintf("the controller %s ended before it was ready: %s", e.command, target.Tail(e.output))
}

// output returns what the process has printed.
func (c *controllerProcess) output() string {
	output, _ := os.ReadFile(c.log.Name()) // "" if it cannot be read
	return string(output)
}

func (c *controllerProcess) kill() {
	if c.cmd != nil {
		_ = c.cmd.Process.Kill() // fails if it has ended
		<-c.ended
		c.log.Close()
		c.cmd = nil
	}
}

// awaitReady waits until all running controllers are ready.
func (t *topic) awaitReady() error {
	for _, c := range t.all {
		for end := time.Now().Add(readyLimit); c.cmd != nil; {
			status, answer, err := c.ask(t.Ctx, http.MethodGet, "/readyz", "")
			if err == nil && status == http.StatusOK {
				break
			}
			if time.Now().After(end) {
				return fmt.Errorf("the controller %s is not ready after %v: %s %v; its output: %s",
					strings.Join(c.args, " "), readyLimit, answer, err, target.Tail(c.output()))
			}
			select {
			case <-t.Ctx.Done():
				return verdict.ErrInterrupted
			case <-c.ended:
				return &endedEarly{strings.Join(c.args, " "), c.output()}
			case <-time.After(cluster.PollInterval):
			}
		}
	}
	return nil
}

// ask sends a request to one controller.
func (c *controllerProcess) ask(ctx context.Context, method, path, body string) (int, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, cluster.SetupLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, "http://"+c.address+path, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	return response.StatusCode, answer, err
}

// running returns the last running controller. It is often not the leader, so requests test forwarding too.
func (t *topic) running() (*controllerProcess, error) {
	for i := len(t.all) - 1; i >= 0; i-- {
		if t.all[i].cmd != nil && !t.all[i].paused {
			return t.all[i], nil
		}
	}
	return nil, verdict.InvalidStep("no controller is running; start one with \"1 controller manages the cluster\"")
}

// leader returns the leading controller, and waits for an election if necessary.
func (t *topic) leader() (*controllerProcess, error) {
	if _, err := t.running(); err != nil {
		return nil, err
	}
	for end := time.Now().Add(readyLimit); ; {
		c, err := t.currentLeader()
		if c != nil || time.Now().After(end) {
			return c, err
		}
		select {
		case <-t.Ctx.Done():
			return nil, err
		case <-time.After(cluster.PollInterval):
		}
	}
}

// currentLeader asks a controller for the leader. If there is none, the error contains the response.
func (t *topic) currentLeader() (*controllerProcess, error) {
	c, err := t.running()
	if err != nil {
		return nil, err
	}
	_, data, err := c.ask(t.Ctx, http.MethodGet, "/controllers", "")
	if err != nil {
		return nil, err
	}
	var members []struct {
		Address string
		Leader  bool
	}
	if err := json.Unmarshal(data, &members); err != nil {
		return nil, t.Check("", false, string(data), "a list of controllers")
	}
	for _, member := range members {
		for _, c := range t.all {
			if member.Leader && c.address == member.Address && c.cmd != nil {
				return c, nil
			}
		}
	}
	return nil, errors.New("no controller leads: " + string(data))
}

// close stops the controllers and removes their folders.
func (t *topic) close() {
	for _, c := range t.all {
		c.kill()
	}
	for _, port := range t.ports {
		port.Release()
	}
	_ = t.disks.Close() // on failure, the process that mounts them ends with this one
	for _, dir := range t.dirs {
		_ = os.RemoveAll(dir) // leftovers are in the temporary folder
	}
}
