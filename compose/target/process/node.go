package process

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/internal/exits"
)

// pollInterval is the interval for checking what the system does not report by itself.
const pollInterval = time.Millisecond

// Node is one process and its place in the cluster, which stays after a kill. It implements all abilities.
type Node struct {
	name    string
	cluster *Cluster
	dir     string
	command *command
	program string
	options map[string]string // redis.conf settings, except for the port
	late    map[string]string // options to be set by CONFIG SET after each start

	topologyArgs []string // placeholders for the topology and their values, if the program is given one

	front        target.Front // nil: clients use the node's own ports
	busElsewhere bool         // its bus port is not BusPortOffset above the client port

	mutex     sync.Mutex // serializes the abilities
	port      *target.Port
	announced int     // client port that its front announces, or 0
	ran       bool    // it has answered once
	waived    bool    // its last start had the waiver of package busguard
	running   Process // nil before the first start
	exits     exits.History
}

var (
	_ target.AbleNode     = (*Node)(nil)
	_ target.FileEditor   = (*Node)(nil)
	_ target.ExitReporter = (*Node)(nil)
)

func newNode(name string, c *Cluster, command *command, program string, options map[string]string) (*Node, error) {
	n := &Node{name: name, cluster: c, command: command, program: program, options: options}
	n.setDir(filepath.Join(c.dir, name))
	return n, c.host.MakeFolder(n.dir)
}

// setDir sets the node's folder.
func (n *Node) setDir(dir string) {
	n.dir, n.options = dir, target.Merge(n.options, map[string]string{target.DirOption: dir})
}

// Name implements target.Node.
func (n *Node) Name() string { return n.name }

// Addr implements target.Node.
func (n *Node) Addr() string {
	if n.announced != 0 {
		return net.JoinHostPort("127.0.0.1", strconv.Itoa(n.announced))
	}
	return n.port.Addr()
}

// BusPort implements target.Node.
func (n *Node) BusPort() int {
	if n.announced != 0 {
		return target.FrontBusPort(n.front, n.announced)
	}
	return n.port.Bus()
}

// PID is the process id, or 0 while the node is down.
func (n *Node) PID() int {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if !n.isRunning() {
		return 0
	}
	return n.running.PID()
}

// ExitStatus says how the process has ended, or returns "" while it runs.
func (n *Node) ExitStatus() string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.running == nil || n.isRunning() {
		return ""
	}
	return n.running.State()
}

// Exits implements target.ExitReporter.
func (n *Node) Exits() []target.Exit {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.noteExit()
	return n.exits.All()
}

// noteExit records the status of the process if it has ended.
func (n *Node) noteExit() {
	if n.running != nil && !n.isRunning() {
		n.exits.Ended(n.running.State())
	}
}

// Kill implements target.Killer. It does nothing if the node is down.
func (n *Node) Kill(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.kill(ctx)
}

// Stop implements target.Stopper. It does nothing if the node is down.
func (n *Node) Stop(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.stop(ctx)
}

// Restart implements target.Restarter.
func (n *Node) Restart(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if err := n.stop(ctx); err != nil {
		return err
	}
	return n.start(ctx)
}

// UseProgramOf implements target.Upgrader, for programs that get their options in the same way.
func (n *Node) UseProgramOf(other target.Node) bool {
	o, ok := other.(*Node)
	if !ok || o.command.takesOptions() != n.command.takesOptions() ||
		o.command.uses["{conf}"] != n.command.uses["{conf}"] {
		return false
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.command, n.program = o.command, o.program
	return true
}

// Pause implements target.Pauser by SIGSTOP, and waits until the process has stopped.
func (n *Node) Pause(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if err := n.signal("pausing", Process.Pause); err != nil {
		return err
	}
	for !n.running.Paused() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for node %s to pause: %w", n.name, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
	return nil
}

// Resume implements target.Pauser by SIGCONT.
func (n *Node) Resume(context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.signal("resuming", Process.Resume)
}

// Wipe implements target.Wiper.
func (n *Node) Wipe(context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.cluster.host.Remove(n.dir)
}

// FillDisk implements target.DiskFiller.
func (n *Node) FillDisk(context.Context) error { return target.FillDisk(n.dir) }

// FreeDisk implements target.DiskFiller.
func (n *Node) FreeDisk(context.Context) error { return target.FreeDisk(n.dir) }

// Log implements target.LogReader: the output of all starts.
func (n *Node) Log() (string, error) {
	text, err := os.ReadFile(n.logFile())
	return string(text), err
}

func (n *Node) logFile() string  { return filepath.Join(n.cluster.dir, n.name+".log") }
func (n *Node) confFile() string { return filepath.Join(n.cluster.dir, n.name+".conf") }

// startAnywhere reserves a port and starts the node. If another program has taken the port, it tries others.
func (n *Node) startAnywhere(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	const tries = 5
	for try := 1; ; try++ {
		if err := n.reserve(); err != nil {
			return err
		}
		err := n.start(ctx)
		if err == nil || n.isRunning() || n.port.Free() || try == tries {
			return err
		}
		if err := n.port.Release(); err != nil {
			return err
		}
	}
}

// reserve reserves a port before the node starts, so that other nodes can be given its address.
func (n *Node) reserve() (err error) {
	if n.port, err = target.ReservePort(); err != nil {
		return err
	}
	if n.busElsewhere {
		if err := n.port.MoveBus(); err != nil {
			return err
		}
	}
	return n.announce()
}

// sendTopology passes the topology to the program.
func (n *Node) sendTopology(plan target.Plan, own target.Place) error {
	n.topologyArgs = []string{"{nodes}", plan.Nodes(), "{slots}", own.Ranges()}
	for name, form := range n.command.planFiles() {
		file, err := plan.Write(n.cluster.dir, form, n.name)
		if err != nil {
			return err
		}
		n.topologyArgs = append(n.topologyArgs, name, file)
	}
	return nil
}

// startHere starts the node on its reserved port.
func (n *Node) startHere(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.start(ctx)
}

// announce tells the front the node's address, and gets the ports that the node announces.
func (n *Node) announce() (err error) {
	if n.front == nil {
		return nil
	}
	if n.announced, err = n.front.Announce(n.name, n.port.Addr(), n.port.Bus()); err != nil {
		return err
	}
	announced := target.FrontOptions(n.front, n.announced)
	n.options, n.late = target.Merge(n.options, announced), target.Merge(n.late, n.command.late(announced))
	return nil
}

// start starts the process and waits for PONG. If that fails, it ends the process.
func (n *Node) start(ctx context.Context) error {
	options := target.Listening(n.options, n.port.Number)
	if n.busElsewhere {
		options[target.BusPortOption] = strconv.Itoa(n.port.Bus())
	}
	if n.command.uses["{conf}"] && !n.ran { // later, it has what CONFIG REWRITE wrote
		if err := os.WriteFile(n.confFile(), []byte(target.ConfFile(options)), 0o644); err != nil {
			return fmt.Errorf("node %s: %w", n.name, err)
		}
	}
	if err := n.cluster.host.MakeFolder(n.dir); err != nil { // it may have been wiped
		return fmt.Errorf("node %s: %w", n.name, err)
	}
	if err := n.prepareConfigFile(); err != nil {
		return fmt.Errorf("node %s: %w", n.name, err)
	}
	args := append([]string{n.program}, n.command.expand(n, options)...)
	err := n.startIn(ctx, n.dir, args)
	if ended := (*target.EndedError)(nil); errors.As(err, &ended) && !n.ran && n.command.mayNeedWorkDir() {
		os.Remove(n.logFile()) // the output of the failed attempt would appear twice
		if err = n.startIn(ctx, "", args); err == nil {
			n.command.needsWorkDir.Store(true)
		}
	}
	if err == nil {
		n.ran = true
		return nil
	}
	if unavailable := (*target.Unavailable)(nil); errors.As(err, &unavailable) {
		return unavailable
	}
	log, _ := n.Log()
	known := access.Of(ctx)
	return fmt.Errorf("node %s did not start: %w\nIts command line was: %s%s\n%s",
		n.name, err, known.HideIn(strings.Join(args, " ")), n.command.advice(), known.HideIn(target.LogEnds(log)))
}

// startIn starts the process in a folder, or in the harness's working directory if the program is known to need that.
func (n *Node) startIn(ctx context.Context, dir string, args []string) error {
	if n.command.needsWorkDir.Load() {
		dir = ""
	}
	running, err := n.cluster.host.Start(args, dir, n.logFile())
	if err != nil {
		return err
	}
	n.noteExit()
	n.running = running
	n.exits.Started()
	if err := n.awaitReady(ctx); err != nil {
		return errors.Join(err, n.kill(context.WithoutCancel(ctx)))
	}
	n.exits.Ready()
	return nil
}

func (n *Node) awaitReady(ctx context.Context) error {
	alive := func() error {
		if !n.isRunning() {
			return &target.EndedError{What: "process", How: n.running.State()}
		}
		return nil
	}
	if err := target.AwaitPong(ctx, n.port.Addr(), alive); err != nil {
		return err
	}
	if err := alive(); err != nil { // another process answered
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(n.late)) {
		reply, err := target.Ask(ctx, n.port.Addr(), "CONFIG", "SET", name, n.late[name])
		if err != nil {
			return target.Unanswered(err)
		}
		if reply.IsError() && name != target.NodeTimeoutOption { // else its own timeout applies
			return &target.Unavailable{Reason: fmt.Sprintf("CONFIG SET %s %s returned %s; use {options} or {conf} to "+
				"pass the setting on the command line", name, n.late[name], reply.Brief())}
		}
	}
	return nil
}

func (n *Node) isRunning() bool {
	if n.running == nil {
		return false
	}
	select {
	case <-n.running.Done():
		return false
	default:
		return true
	}
}

func (n *Node) kill(ctx context.Context) error {
	if !n.isRunning() {
		return nil
	}
	n.exits.Killing()
	if err := n.running.Kill(); err != nil {
		return fmt.Errorf("killing node %s: %w", n.name, err)
	}
	return n.awaitEnd(ctx)
}

func (n *Node) stop(ctx context.Context) error {
	if !n.isRunning() {
		return nil
	}
	n.exits.Stopping()
	if runtime.GOOS == "windows" { // it has no request to stop
		n.exits.Killing()
	}
	if err := n.running.Terminate(); err != nil {
		return fmt.Errorf("stopping node %s: %w", n.name, err)
	}
	return n.awaitEnd(ctx)
}

// awaitEnd waits until the process has ended and its port is free.
func (n *Node) awaitEnd(ctx context.Context) error {
	const releaseLimit = 5 * time.Second
	select {
	case <-n.running.Done():
	case <-ctx.Done():
		return fmt.Errorf("waiting for the end of node %s: %w", n.name, context.Cause(ctx))
	}
	for deadline := time.Now().Add(releaseLimit); !n.port.Free(); time.Sleep(pollInterval) {
		if time.Now().After(deadline) {
			return fmt.Errorf("node %s has ended, but %s is still in use: a server must stay in the foreground",
				n.name, n.port.Addr())
		}
	}
	return nil
}

func (n *Node) signal(doing string, send func(Process) error) error {
	if !n.isRunning() {
		return fmt.Errorf("%s node %s: it is down", doing, n.name)
	}
	if err := send(n.running); err != nil {
		return fmt.Errorf("%s node %s: %w", doing, n.name, err)
	}
	return nil
}

// close ends the process and releases the port.
func (n *Node) close() error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	err := n.kill(context.Background())
	if n.port != nil {
		err = errors.Join(err, n.port.Release())
	}
	return err
}
