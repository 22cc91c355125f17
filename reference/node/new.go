package node

import (
	"cmp"
	"fmt"
	"math/rand/v2"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// Config has everything that a Node needs to start.
type Config struct {
	Options *config.Config
	// NodesConf is the content of nodes.conf; nil if there is none.
	NodesConf []byte
	// Dump is the RDB file to load; nil if there is none. The node keeps it until it is loaded.
	Dump []byte
	// ReadDump reads the RDB file from disk, for DEBUG RELOAD NOSAVE; nil: there is no disk.
	ReadDump func() ([]byte, error)
	// AppendOnly opens the append-only file, and reads its data if load is set, which replace the Dump if appendonly is
	// yes. It returns nil if there is no such file. AppendOnly is nil if there is no disk.
	AppendOnly func(load bool) (*aof.Folder, error)
	// Port and BusPort are the ports on which the driver listens.
	Port, BusPort uint16
	// TLSPort is the port for TLS clients; 0: none.
	TLSPort uint16
	// Process is what INFO reports about the process.
	Process command.Process
	// Stopwatch is the clock for the duration of commands; nil: durations are unknown.
	Stopwatch func() clock.Micros
	// RewriteConfig implements CONFIG REWRITE; nil: there is no configuration file.
	RewriteConfig func() error
	// UsersFile is the ACL file, which is needed if the option aclfile is set.
	UsersFile command.UsersFile
	// Secret fills a buffer with secure random bytes, for ACL GENPASS; nil: they depend on Seed.
	Secret func([]byte)

	// Memory allocates memory for values; nil: the heap. Close frees it.
	Memory keyspace.Memory
	// Pager keeps large files out of memory; nil: they are in memory as a whole.
	Pager Pager
	// Seed determines all randomness: ids, jitter, samples.
	Seed uint64
	// Now is the start time.
	Now clock.Instant
}

// New makes a node. If nodes.conf or the snapshot is invalid, it returns an error and overwrites nothing. Errors deeper
// inside a snapshot are found later, and end the node.
func New(cfg Config) (*Node, error) {
	defects, err := defect.Parse(cfg.Options.String("defect"))
	if err != nil {
		return nil, fmt.Errorf("starting the node: %w", err)
	}
	n := &Node{
		now: cfg.Now, options: cfg.Options, pager: cmp.Or[Pager](cfg.Pager, inMemory{}),
		rand:    rand.New(rand.NewPCG(cfg.Seed, 1)),
		clients: make(map[*command.Session]*Conn), links: make(map[cluster.LinkID]*Conn),
	}
	n.source = replication.NewSource(replication.NewID(n.rand), int(cfg.Options.Int("repl-backlog-size")))
	n.upstream.start(n, cfg.Port, cfg.TLSPort)
	n.cron.start(cfg.Now)
	if cfg.Options.Bool("cluster-enabled") {
		if err := n.startMachine(cfg, defects); err != nil {
			return nil, err
		}
	}
	n.engine = &command.Engine{
		Now: cfg.Now, DB: keyspace.NewIn(cfg.Memory, cfg.Seed), Cluster: n.machine, Source: n.source,
		Config: cfg.Options, Host: host{n},
		Rand: rand.New(rand.NewPCG(cfg.Seed, 2)), Defects: defects, Process: cfg.Process,
		RewriteConfig: cfg.RewriteConfig, Stopwatch: cfg.Stopwatch,
		UsersFile: cfg.UsersFile, Secret: cfg.Secret, ReadDump: cfg.ReadDump, NewSpool: n.pager.NewSpool,
	}
	n.engine.Start()
	n.executor = engine.ExecutorOf(n.engine)
	if err := n.engine.DeclareUsers(); err != nil {
		return nil, fmt.Errorf("reading the users: %w", err)
	}
	n.configure()
	cfg.Options.Subscribe(func(string) { n.configure() })
	if err := n.load(cfg); err != nil {
		return nil, err
	}
	if n.machine != nil {
		n.carryOut()
		n.syncRole()
	}
	if err := n.obeyReplicaOf(); err != nil {
		return nil, err
	}
	if n.loading == nil {
		n.log(Notice, readyLine)
	}
	return n, nil
}

// load starts loading the append-only file or the snapshot.
func (n *Node) load(cfg Config) error {
	var folder *aof.Folder
	load := cfg.Options.Bool("appendonly")
	if cfg.AppendOnly != nil {
		var err error
		if folder, err = cfg.AppendOnly(load); err != nil {
			return err
		}
		n.engine.ReloadFileInParts = func(done func(error)) { n.reload(cfg.AppendOnly, done) }
	}
	if folder != nil {
		n.engine.KnowFile(folder.Manifest)
	}
	if folder != nil && load {
		if err := n.startReplay(folder); err != nil {
			return fmt.Errorf("reading the append-only file: %w", err)
		}
		return nil
	}
	if cfg.Dump != nil {
		if err := n.startLoading(cfg.Dump); err != nil {
			return fmt.Errorf("reading the snapshot: %w", err)
		}
	}
	return nil
}

// startMachine makes the cluster machine from nodes.conf.
func (n *Node) startMachine(cfg Config, defects defect.Set) error {
	var file *nodesconf.File
	if cfg.NodesConf != nil {
		var err error
		if file, err = parseNodesConf(cfg.NodesConf, defects); err != nil {
			return fmt.Errorf("reading nodes.conf: %w", err)
		}
	}
	m, err := cluster.New(cluster.Config{
		File: file, Port: cfg.Port, BusPort: cfg.BusPort, TLSPort: cfg.TLSPort,
		Options: clusterOptions(cfg.Options), Data: data{n},
		Rand: rand.New(rand.NewPCG(cfg.Seed, 3)), Defects: defects,
	}, cfg.Now)
	if err != nil {
		return fmt.Errorf("starting the node: %w", err)
	}
	n.machine = m
	return nil
}
