package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/internal/exits"
)

// Node is one container of a cluster. It implements all abilities.
type Node struct {
	name    string
	cluster *Cluster
	port    *target.Port
	options map[string]string

	announced, announcedBus int         // ports that its front announces, or 0
	hasFolder               bool        // its folder exists: created, and not wiped since
	isWiped                 atomic.Bool // a file is in the place of its folder

	mutex     sync.Mutex // serializes the abilities
	container testcontainers.Container
	ended     chan struct{} // closed when the engine reports the end of the container; nil before the first start
	how       string        // exit state
	isGone    bool          // we have killed it; the engine may not have noticed yet
	isFrozen  bool          // paused by the engine, which then also has to resume or kill it
	exits     exits.History
}

var (
	_ target.AbleNode     = (*Node)(nil)
	_ target.FileEditor   = (*Node)(nil)
	_ target.ExitReporter = (*Node)(nil)
)

func newNode(c *Cluster, name string, port *target.Port, options map[string]string) *Node {
	own := map[string]string{target.DirOption: c.folder(port)}
	return &Node{name: name, cluster: c, port: port, options: target.Merge(options, own)}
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
		return n.announcedBus
	}
	return n.port.Bus()
}

// announce tells the front, if there is one, the node's address, and gets the ports that the node announces.
func (n *Node) announce(front target.Front) (err error) {
	if front == nil {
		return nil
	}
	if n.announced, err = front.Announce(n.name, n.port.Addr(), n.port.Bus()); err != nil {
		return err
	}
	n.announcedBus = target.FrontBusPort(front, n.announced)
	n.options = target.Merge(n.options, target.FrontOptions(front, n.announced))
	return nil
}

// Exits implements target.ExitReporter.
func (n *Node) Exits() []target.Exit {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.isGone {
		_ = n.request(context.Background(), n.awaitEnd) // an engine that is stuck fails the next request too
	}
	n.noteExit()
	return n.exits.All()
}

// noteExit records the status of the container if the engine has reported its end.
func (n *Node) noteExit() {
	select {
	case <-n.ended:
		n.exits.Ended(n.how)
	default:
	}
}

// Kill implements target.Killer. It does nothing if the node is down.
func (n *Node) Kill(ctx context.Context) error { return n.end(ctx, "killing", "SIGKILL") }

// Stop implements target.Stopper. It does nothing if the node is down.
func (n *Node) Stop(ctx context.Context) error { return n.end(ctx, "stopping", "SIGTERM") }

// Restart implements target.Restarter. The container and its files stay.
func (n *Node) Restart(ctx context.Context) error {
	if err := n.Stop(ctx); err != nil {
		return err
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.start(ctx)
}

// Pause implements target.Pauser. On a busy machine an engine may give up halfway and leave the container running; then
// it tries again.
func (n *Node) Pause(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.stopDirectly(ctx) {
		return nil
	}
	for {
		err := n.request(ctx, func(ctx context.Context) error {
			_, err := n.client().ContainerPause(ctx, n.id(), client.ContainerPauseOptions{})
			return err
		})
		if err == nil {
			n.isFrozen = true
			n.cluster.engine.hasPaused.Store(true)
			return nil
		}
		if ctx.Err() != nil || !strings.Contains(err.Error(), "unable to freeze") {
			return n.pauseError(ctx, err)
		}
	}
}

// pauseError is an *target.Unavailable if the engine refuses to pause a running container, and has never paused one.
func (n *Node) pauseError(ctx context.Context, err error) error {
	e := n.cluster.engine
	if ctx.Err() != nil || n.isDown() || e.hasPaused.Load() || e.isStuck.Load() || errdefs.IsConflict(err) ||
		client.IsErrConnectionFailed(err) {
		return fmt.Errorf("pausing node %s: %w", n.name, err)
	}
	return &target.Unavailable{Reason: fmt.Sprintf(
		"the container engine cannot pause a container (%v); a rootless engine needs cgroup v2 and systemd for that",
		err)}
}

// Resume implements target.Pauser.
func (n *Node) Resume(ctx context.Context) (err error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.isFrozen {
		err = n.request(ctx, func(ctx context.Context) error {
			_, err := n.client().ContainerUnpause(ctx, n.id(), client.ContainerUnpauseOptions{})
			return err
		})
	} else {
		err = n.continueDirectly(ctx)
	}
	if err != nil {
		return fmt.Errorf("resuming node %s: %w", n.name, err)
	}
	n.isFrozen = false
	return nil
}

// Log implements target.LogReader: the output of all starts of this container.
func (n *Node) Log() (string, error) {
	text, err := n.read(n.container.Logs)
	if err != nil {
		return "", fmt.Errorf("log of node %s: %w", n.name, err)
	}
	return text, nil
}

// read reads a stream of the engine to its end.
func (n *Node) read(open func(context.Context) (io.ReadCloser, error)) (text string, err error) {
	err = n.request(context.Background(), func(ctx context.Context) error {
		sent, err := open(ctx)
		if err != nil {
			return err
		}
		defer sent.Close()
		all, err := io.ReadAll(sent)
		text = string(all)
		return err
	})
	return text, err
}

// create creates and starts the container, and waits for PONG.
func (n *Node) create(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if err := n.shareFolder(); err != nil {
		return err
	}
	if err := n.createContainer(ctx); err != nil {
		return err
	}
	if err := n.copyFiles(ctx); err != nil {
		return err
	}
	return n.start(ctx)
}

// createContainer creates the container. It always waits for the engine's answer: the engine creates the container
// anyway, and one that appeared after Close had looked for leftovers would stay.
func (n *Node) createContainer(ctx context.Context) (err error) {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("creating the container of node %s: %w", n.name, context.Cause(ctx))
	}
	wanted := testcontainers.ContainerRequest{
		Cmd:    slices.Concat(n.cluster.image.command, n.arguments()),
		Labels: map[string]string{ownerLabel: n.cluster.owner(), "org.clusterspec.node": n.name},
	}
	if n == n.cluster.holder && n.cluster.host == nil {
		wanted.ExposedPorts = n.cluster.exposed()
	}
	wanted.HostConfigModifier = n.configure
	err = n.request(context.WithoutCancel(ctx), func(ctx context.Context) (err error) {
		n.container, err = n.cluster.engine.create(ctx, n.cluster.image, wanted)
		return err
	})
	if err != nil {
		return fmt.Errorf("creating the container of node %s: %w", n.name, err)
	}
	return nil
}

// arguments are the server's arguments.
func (n *Node) arguments() []string {
	return target.CommandLine(target.Listening(n.options, n.port.Number))
}

// configure sets the container's network and disks.
func (n *Node) configure(host *container.HostConfig) {
	// The default log driver may not support reading logs back.
	host.LogConfig = container.LogConfig{Type: "json-file"}
	c := n.cluster
	switch {
	case c.anchor != nil:
		host.NetworkMode = c.anchor.network()
	case c.host != nil:
		host.NetworkMode = "host"
	case n == c.holder:
		host.PortBindings = c.published()
	default:
		host.NetworkMode = networkOf(c.holder)
	}
	switch {
	case n == c.holder:
		host.Mounts = c.disks()
	case c.ownDisks:
		host.VolumesFrom = []string{c.holder.id()}
	case c.sharesFiles():
		host.Mounts = []mount.Mount{{Type: mount.TypeBind, Source: c.shared(n.port), Target: sharedFolder}}
	}
	if c.files != "" && n != c.holder && c.seesFiles() {
		host.Mounts = append(host.Mounts,
			mount.Mount{Type: mount.TypeBind, Source: c.files, Target: c.files, ReadOnly: true})
	}
}

// published maps all client and bus ports of the cluster to the same numbers on 127.0.0.1.
func (c *Cluster) published() network.PortMap {
	bindings := make(network.PortMap)
	for _, exposed := range c.exposed() {
		port := network.MustParsePort(exposed)
		bindings[port] = []network.PortBinding{{HostIP: netip.AddrFrom4([4]byte{127, 0, 0, 1}), HostPort: port.Port()}}
	}
	return bindings
}

// exposed lists all client and bus ports of the cluster in the engine's format.
func (c *Cluster) exposed() (ports []string) {
	for _, port := range c.ports {
		ports = append(ports, strconv.Itoa(port.Number)+"/tcp", strconv.Itoa(port.Bus())+"/tcp")
	}
	return ports
}

// start starts the container and waits for PONG. If that fails, it stops the container.
func (n *Node) start(ctx context.Context) error {
	if err := n.request(ctx, n.awaitEnd); err != nil { // the engine must have noticed the end of the last process
		return fmt.Errorf("starting node %s: %w", n.name, err)
	}
	if err := n.makeFolder(ctx); err != nil { // the first start, or the first since Wipe
		return err
	}
	if err := n.request(ctx, func(ctx context.Context) error { return n.container.Start(ctx) }); err != nil {
		return fmt.Errorf("starting node %s: %w", n.name, err)
	}
	n.noteExit()
	n.exits.Started()
	n.watch()
	alive := func() error {
		select {
		case <-n.ended:
			return &target.EndedError{What: "container", How: n.how}
		default:
			return nil
		}
	}
	err := n.cluster.awaitPong(ctx, n.port.Addr(), alive)
	if err == nil {
		n.exits.Ready()
		return nil
	}
	err = errors.Join(err, n.signal(context.WithoutCancel(ctx), "SIGKILL"))
	log, _ := n.Log()
	return fmt.Errorf("node %s did not start: %w\nIts arguments were: %s\n%s", n.name, err,
		access.Of(ctx).HideIn(strings.Join(n.arguments(), " ")), access.Of(ctx).HideIn(target.LogEnds(log)))
}

// watch waits for the end of a container that was just started.
func (n *Node) watch() {
	ended := make(chan struct{})
	n.ended, n.isGone, n.isFrozen = ended, false, false
	wait := n.client().ContainerWait(context.Background(), n.id(),
		client.ContainerWaitOptions{Condition: container.WaitConditionNotRunning})
	go func() {
		select {
		case result := <-wait.Result:
			n.how = fmt.Sprintf("exit code %d", result.StatusCode)
		case err := <-wait.Error:
			n.how = fmt.Sprintf("cannot read its state: %v", err)
		}
		close(ended)
	}()
}

// end sends a signal and waits until the container has stopped.
func (n *Node) end(ctx context.Context, doing, signal string) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if err := n.signal(ctx, signal); err != nil {
		return fmt.Errorf("%s node %s: %w", doing, n.name, err)
	}
	return nil
}

func (n *Node) signal(ctx context.Context, signal string) error {
	if n.isDown() {
		return nil
	}
	if signal == "SIGKILL" {
		n.exits.Killing()
	} else {
		n.exits.Stopping()
	}
	if !n.isFrozen {
		if sent, err := n.endDirectly(ctx, signal); sent {
			n.isGone = err == nil
			return err
		}
	}
	err := n.request(ctx, func(ctx context.Context) error {
		_, err := n.client().ContainerKill(ctx, n.id(), client.ContainerKillOptions{Signal: signal})
		return err
	})
	// A conflict means that it has just ended by itself, as after SHUTDOWN.
	if hasEnded := errdefs.IsConflict(err) && !n.isFrozen; err != nil && !hasEnded {
		return err
	}
	return n.awaitEnd(ctx)
}

func (n *Node) isDown() bool {
	select {
	case <-n.ended:
		return true
	default:
		return n.isGone
	}
}

// awaitEnd waits until the engine reports that the container has stopped. It returns at once if it never ran.
func (n *Node) awaitEnd(ctx context.Context) error {
	if n.ended == nil {
		return nil
	}
	select {
	case <-n.ended:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("waiting for the end of its container: %w", context.Cause(ctx))
	}
}

func (n *Node) request(ctx context.Context, do func(context.Context) error) error {
	return n.cluster.engine.request(ctx, do)
}

func (n *Node) client() client.APIClient { return n.cluster.engine.client }
func (n *Node) id() string               { return n.container.GetContainerID() }
