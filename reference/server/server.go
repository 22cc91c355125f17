package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/crash"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
)

// busPortOffset is the distance of the default bus port from the client port.
const busPortOffset = 10000

// Options configure a Server.
type Options struct {
	// Config is the node's configuration. It must not be used by others afterwards.
	Config *config.Config
	// Log receives the log, one line per write; nil: none.
	Log io.Writer
	// Portable selects the loop for package net even if there is a faster one.
	Portable bool
	// Links decides which connections to other nodes are cut; nil: none.
	Links Links
	// BeforeServing is called, unless it is nil, when the start can no longer fail, and before any client gets a reply.
	BeforeServing func()

	alone bool // the process runs nothing but this node
}

// Server is a running node. All methods may be called from any goroutine.
type Server struct {
	config    *config.Config
	log       *logger
	start     time.Time // time 0 of the monotonic clock
	loop      loop
	driver    *driver
	pager     *pager
	nodesFile *nodesFile             // nil without cluster mode
	addr      atomic.Pointer[string] // address for clients
	bus       int                    // port of the cluster bus, which does not change
	pause     sync.Mutex
	paused    bool // the loop is blocked until resume or Kill
	killOnce  sync.Once
	killed    chan struct{} // closed by Kill, which also ends a pause
	done      chan struct{}
	err       error // reason for the end; set before done is closed

	killReason error                       // set before killed is closed
	panicked   atomic.Pointer[crash.Panic] // the first panic; nil: none
}

// loop is the event loop of a node.
type loop interface {
	streams
	// run serves until driver.over, then closes all sockets.
	run()
	// do runs f in the loop's goroutine, before a turn. It returns false if the loop has ended.
	do(f func()) bool
}

// Start opens the ports, reads nodes.conf and starts to serve. When it returns, clients can connect.
func Start(o Options) (*Server, error) {
	s := &Server{start: time.Now(), config: o.Config, log: newLogger(o.Log, o.Config), killed: make(chan struct{}),
		done: make(chan struct{}), pager: &pager{options: o.Config}}
	if err := enterDir(s.config); err != nil {
		return nil, err
	}
	s.fitMaxClients(DescriptorsMax())
	security, err := newSecurity(s.config)
	if err != nil {
		return nil, err
	}
	clientListeners, busListeners, err := s.listen()
	if err != nil {
		return nil, err
	}
	listeners := append(clientListeners, busListeners...)
	if s.config.Bool("always-show-logo") { // programs that wait for this line connect next
		s.log.print(node.Notice,
			fmt.Sprintf("clusterspec %s, Port: %d, PID: %d", buildVersion(), s.config.Int("port"), os.Getpid()))
	}
	var n *node.Node
	if !s.protect(func() { n, err = s.open() }) {
		s.nodesFile.close()
		err = loggedError{s.panicked.Load()}
	}
	if err != nil {
		closeAll(listeners)
		s.pager.close()
		return nil, err
	}
	s.log.replica.Store(n.IsReplica())
	s.logStart()
	s.driver = &driver{
		ready: make(chan struct{}), node: n, config: s.config, saveNodes: s.nodesFile.save, log: s.log,
		oom: newOOMScore(s.config, s.log), start: s.start, clock: time.Now, links: o.Links, killing: s.killed,
		alone: o.alone && runtime.GOMAXPROCS(0) > 1, pager: s.pager,
	}
	s.driver.security.Store(security)
	if s.driver.links == nil {
		s.driver.links = wholeNetwork{}
	}
	s.driver.dumper = newDumper(systemDisk{}, s.config, func(run uint64, err error) {
		s.loop.do(func() { n.Dumped(s.driver.now(), run, err) })
	})
	s.background(s.driver.dumper.work)
	s.driver.appender = &appender{disk: systemDisk{}, options: s.config, background: s.background,
		flushed: func(err error) {
			s.loop.do(func() { n.Flushed(s.driver.now(), err) })
		}}
	if o.Portable {
		s.loop = newPortable(s.driver, clientListeners, busListeners)
	} else if s.loop, err = newLoop(s.driver, clientListeners, busListeners); err != nil {
		closeAll(listeners)
		s.driver.dumper.close()
		s.pager.close()
		s.nodesFile.close()
		return nil, err
	}
	clients := newClientPort(s)
	s.config.Apply, s.bus = clients.follow, clients.bus
	s.reachedAt(clients.bind, cmp.Or(clients.port, clients.tlsPort))
	// The first turn saves the nodes.conf of a fresh node before any other node learns of it.
	if !s.protect(func() { s.driver.turn(s.loop) }) {
		s.driver.killed = true
	}
	if s.driver.over() {
		s.serve()
		return nil, s.err
	}
	if o.BeforeServing != nil {
		o.BeforeServing()
	}
	s.findCluster()
	go s.serve()
	return s, nil
}

// reservedDescriptors is the number of file descriptors for listeners, files and bus links (CONFIG_MIN_RESERVED_FDS).
const reservedDescriptors = 32

// fitMaxClients lowers maxclients to the limit of file descriptors (adjustOpenFilesLimit), so that further clients get
// an error instead of no reply. 0: unknown limit.
func (s *Server) fitMaxClients(descriptors int64) {
	wanted := s.config.Int("maxclients")
	if descriptors == 0 || wanted+reservedDescriptors <= descriptors {
		return
	}
	fits := max(descriptors-reservedDescriptors, 1)
	s.log.print(node.Warning,
		fmt.Sprintf("maxclients is lowered from %d to %d: this process may have %d files open (ulimit -n)", wanted,
			fits, descriptors))
	if err := s.config.SetAtStart("maxclients", strconv.FormatInt(fits, 10)); err != nil {
		s.log.print(node.Warning, fmt.Sprintf("lowering maxclients: %v", err))
	}
}

// listen opens the client port and, in cluster mode, the bus port.
func (s *Server) listen() (client, bus []net.Listener, err error) {
	backlog := int(s.config.Int("tcp-backlog"))
	port, tlsPort := int(s.config.Int("port")), int(s.config.Int("tls-port"))
	path := inDir(s.config, s.config.String("unixsocket"))
	switch {
	case breaksBusGuard(s.config):
		return nil, nil, errors.New(busGuard + " allows no cluster bus without TLS: set it to no, or tls-cluster to yes")
	case port == 0 && tlsPort == 0 && s.config.Bool("cluster-enabled"):
		return nil, nil, errors.New("port and tls-port are 0: a node of a cluster needs a port for clients")
	case s.mainPort() == 0 && s.config.Bool("cluster-enabled") && s.config.Int("cluster-port") == 0:
		return nil, nil,
			errors.New("set cluster-port: the bus port is 10000 above the port that tls-cluster chooses, port or " +
				"tls-port, which is 0")
	case (port == 0 && tlsPort == 0 || s.config.String("bind") == "") && path == "":
		return nil, nil,
			errors.New("port is 0, or bind has no address, and there is no unixsocket: the node would not listen " +
				"anywhere")
	case port != 0 || tlsPort != 0:
		if client, err = listenForClients(s.config.String("bind"), port, tlsPort, backlog); err != nil {
			return nil, nil, fmt.Errorf("opening the client port: %w", err)
		}
	}
	if path != "" {
		l, err := listenUnix(path, s.config.String("unixsocketgroup"), os.FileMode(s.config.Int("unixsocketperm")),
			backlog)
		if err != nil {
			closeAll(client)
			return nil, nil, fmt.Errorf("opening the unix socket: %w", err)
		}
		client = append(client, l)
	}
	if !s.config.Bool("cluster-enabled") {
		return client, nil, nil
	}
	if bus, err = listen(s.config.String("bind"), s.busPort(), backlog); err != nil {
		closeAll(client)
		return nil, nil, fmt.Errorf("opening the cluster bus port: %w", err)
	}
	return client, bus, nil
}

// logStart logs the configuration.
func (s *Server) logStart() {
	mode := "standalone"
	if s.config.Bool("cluster-enabled") {
		mode = "cluster"
	}
	s.log.print(node.Notice,
		fmt.Sprintf("Running mode=%s, port=%d.", mode, cmp.Or(s.config.Int("port"), s.config.Int("tls-port"))))
	s.log.print(node.Notice, "Server initialized")
	for _, name := range s.config.Moot() {
		s.log.print(node.Notice, fmt.Sprintf("The option %s has no effect in this server", name))
	}
}

// mainPort returns the client port of the same kind as the bus, with or without TLS.
func (s *Server) mainPort() int {
	if s.config.Bool("tls-cluster") {
		return int(s.config.Int("tls-port"))
	}
	return int(s.config.Int("port"))
}

// busPort returns cluster-port, or else the main port plus 10000.
func (s *Server) busPort() int {
	if port := int(s.config.Int("cluster-port")); port != 0 {
		return port
	}
	return s.mainPort() + busPortOffset
}

// open reads nodes.conf and creates the node.
func (s *Server) open() (*node.Node, error) {
	cfg := node.Config{
		Options:       s.config,
		Port:          uint16(s.config.Int("port")),
		BusPort:       uint16(s.busPort()),
		TLSPort:       uint16(s.config.Int("tls-port")),
		Seed:          randomSeed(),
		Process:       describeProcess(s.config),
		RewriteConfig: func() error { return rewriteConfig(s.config) },
		UsersFile:     usersFile(inDir(s.config, s.config.String("aclfile"))),
		Secret:        func(secret []byte) { rand.Read(secret) }, // never fails (crypto/rand)
		Memory:        pages,
		Pager:         s.pager,
		Stopwatch:     stopwatch(),
		Now:           clock.Instant{Wall: clock.Millis(s.start.UnixMilli())},
	}
	if s.config.Bool("cluster-enabled") {
		path := filepath.Join(s.config.String("dir"), s.config.String("cluster-config-file"))
		file, err := openNodesFile(path)
		if err != nil {
			return nil, err
		}
		if cfg.NodesConf, err = file.read(); err != nil {
			file.close()
			return nil, err
		}
		file.defects, _ = defect.Parse(s.config.String("defect")) // the option is valid
		s.nodesFile = file
	}
	removeLeftovers(s.config)
	n, err := startNode(s.pager, s.config, s.log, cfg)
	if err != nil {
		if errors.As(err, new(*nodesconf.SyntaxError)) && s.nodesFile.defects.Has(defect.DamagedFileCrashes) {
			s.log.print(node.Warning, defect.DamagedFileCrashes.Crash())
		}
		s.nodesFile.close()
		return nil, err
	}
	return n, nil
}

// startNode creates the node and loads its data from the append-only file or else the RDB file.
func startNode(d disk, options *config.Config, log *logger, cfg node.Config) (n *node.Node, err error) {
	cfg.AppendOnly = func(load bool) (*aof.Folder, error) { return openAppendOnly(d, options, log, load) }
	cfg.ReadDump = func() ([]byte, error) { return readDump(d, options) }
	if options.Bool("appendonly") {
		return node.New(cfg)
	}
	if cfg.Dump, err = readDump(d, options); err != nil {
		return nil, err
	}
	if n, err = node.New(cfg); err != nil && cfg.Dump != nil {
		err = fmt.Errorf("%w (%s)", err, dumpPath(options))
	}
	return n, err
}

// loggedError is an error that was logged already.
type loggedError struct{ error }

func (e loggedError) Unwrap() error { return e.error }

func (s *Server) serve() {
	s.protect(s.loop.run)
	s.driver.dumper.close()
	s.driver.appender.close()
	s.protect(s.driver.node.Close)
	s.pager.close()
	s.nodesFile.close()
	if path := s.config.String("unixsocket"); path != "" && s.driver.exit != nil {
		os.Remove(inDir(s.config, path))
	}
	if exit := s.driver.exit; exit != nil {
		s.log.print(node.Warning, exit.Message)
		if exit.Code != 0 {
			s.err = loggedError{errors.New(exit.Message)}
		}
	}
	if err := s.panicked.Load(); err != nil {
		s.err = loggedError{err}
	} else if s.driver.killed {
		<-s.killed
		s.err = s.killReason
	}
	close(s.done)
}

// Addr returns the address for clients on this machine.
func (s *Server) Addr() string { return *s.addr.Load() }

// reachedAt updates Addr, which any goroutine may call, while only the loop may read the options.
func (s *Server) reachedAt(bind string, port int) {
	addr := net.JoinHostPort(localHost(bind), strconv.Itoa(port))
	s.addr.Store(&addr)
}

// Ready waits until the node has loaded its data, or returns why it will not.
func (s *Server) Ready(ctx context.Context) error {
	select {
	case <-s.driver.ready:
		return nil
	case <-s.done:
		return errors.New("the node has ended")
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// BusPort returns the port of the cluster bus.
func (s *Server) BusPort() int { return s.bus }

// Wait blocks until the node has stopped. The error is nil after an intended stop.
func (s *Server) Wait() error {
	<-s.done
	return s.err
}

// Stop shuts the node down like SIGTERM: a primary waits for its replicas, and a snapshot is saved if there are save
// points, unless shutdown-on-sigterm says otherwise. It returns when the ports are closed.
func (s *Server) Stop(ctx context.Context) error {
	s.loop.do(func() { s.driver.node.StopAs(s.driver.now(), shutdownHow(s.config.String("shutdown-on-sigterm"))) })
	select {
	case <-s.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("stopping node %s: %w", s.Addr(), context.Cause(ctx))
	}
}

// Kill stops the node like SIGKILL, without saving anything. It returns when the ports are closed.
func (s *Server) Kill() { s.kill(nil) }

// kill stops the node at once; Wait returns reason.
func (s *Server) kill(reason error) {
	s.pause.Lock()
	s.killOnce.Do(func() {
		s.killReason = reason
		close(s.killed)
	})
	s.paused = false
	s.pause.Unlock()
	s.loop.do(func() { s.driver.killed = true })
	<-s.done
}

// Pause stops the node like SIGSTOP: connections stay open, but nothing is processed until resume is called.
func (s *Server) Pause() (resume func()) {
	s.pause.Lock()
	defer s.pause.Unlock()
	standing, resumed := make(chan struct{}), make(chan struct{})
	running := s.loop.do(func() {
		close(standing)
		select {
		case <-resumed:
		case <-s.killed:
		}
	})
	if running {
		select {
		case <-standing:
			s.paused = true
		case <-s.done:
		}
	}
	return func() {
		s.pause.Lock()
		defer s.pause.Unlock()
		s.paused = false
		close(resumed)
	}
}

// Relink applies changes of Options.Links. It returns when they are in effect.
func (s *Server) Relink() { s.between(s.loop.relink) }

// Do calls f with the node between two turns. It returns false if the node has stopped. f must not call the Server.
func (s *Server) Do(f func(*node.Node)) bool { return s.between(func() { f(s.driver.node) }) }

// between calls f between two turns, unless the node has stopped.
func (s *Server) between(f func()) bool {
	s.pause.Lock()
	defer s.pause.Unlock() // a paused loop must not continue before f has returned
	if s.paused {
		f()
		return true
	}
	called := make(chan struct{})
	if !s.loop.do(func() { f(); close(called) }) {
		return false
	}
	select {
	case <-called:
		return true
	case <-s.done:
		return false
	}
}

// Ended reports whether the node has stopped.
func (s *Server) Ended() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

func randomSeed() uint64 {
	var b [8]byte
	rand.Read(b[:]) // never fails (crypto/rand)
	return binary.LittleEndian.Uint64(b[:])
}

func closeAll(listeners []net.Listener) {
	for _, l := range listeners {
		l.Close()
	}
}
