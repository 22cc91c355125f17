// Package target defines what can be tested, in small interfaces. A Target starts clusters, and a Cluster has nodes.
// Further abilities of a node, such as being killed or paused, are interfaces of their own, found by type assertion.
// The @needs: tags of scenarios name them.
//
// The kinds of target are in sub-packages: embedded (the reference, in this process), process (any program), docker
// (any image), remote (a cluster that runs already) and mixed (nodes of several kinds in one cluster). Package catalog
// parses the text forms of all of them.
//
// The context given to Start only limits the start: a started cluster lives until Close. If Start fails, it leaves
// nothing behind.
package target

import (
	"context"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
)

// Target is something that can be tested. It may start several clusters concurrently.
type Target interface {
	// Spec is the target as the user wrote it.
	Spec() string
	// Kind is reference, exec, docker, addr or mix.
	Kind() string
	// Start starts the nodes and returns when all of them answer. An *Unavailable error means that the machine or the
	// target lacks something; any other error is a failure.
	Start(ctx context.Context, t Topology) (Cluster, error)
}

// Topology is the cluster that a scenario asks for.
type Topology struct {
	// Nodes is the number of nodes. A cluster that runs already must have at least as many.
	Nodes int
	// Options are redis.conf settings for all nodes, such as {"cluster-node-timeout": "1000"}.
	Options map[string]string
	// Dir is the scratch folder of the cluster, which Close removes with its content. If empty, one is created.
	Dir string
	// Neighbours says that the nodes must be able to connect to 127.0.0.1 of this machine, where a part of the harness
	// listens. A target whose nodes cannot is *Unavailable.
	Neighbours bool
	// Front, if set, is a proxy for the nodes: they announce its ports instead of their own, and Addr is the announced
	// address. It implies Neighbours. A target whose nodes cannot announce other ports is *Unavailable.
	Front Front
	// Files is a folder that the nodes must be able to read under the same path; empty: none.
	Files string
	// OwnDisks gives each node a small disk of its own, which a DiskFiller can fill. A target that cannot is
	// *Unavailable.
	OwnDisks bool
	// BusElsewhere sets bus ports that are not BusPortOffset above the client ports (cluster-port). A target that
	// cannot is *Unavailable.
	BusElsewhere bool
	// Parts are the roles of the first nodes, for targets that are given the topology. The others stand alone.
	Parts []Part
	// Names are the names of the nodes, for a target made of others; empty: A, B, and so on.
	Names []string
}

// Name is the name of the node at an index.
func (t Topology) Name(index int) string {
	if len(t.Names) > 0 {
		return t.Names[index]
	}
	return Name(index)
}

// MeetsNeighbours reports whether the nodes have to reach 127.0.0.1 of this machine.
func (t Topology) MeetsNeighbours() bool { return t.Neighbours || t.Front != nil }

// Front receives all connections to the nodes of a cluster, from clients and other nodes.
type Front interface {
	// Announce takes a node's real address and returns the client port on 127.0.0.1 that the node announces. The
	// announced bus port is BusPortOffset higher, or what the front's method BusPort returns. It is called again if the
	// node moves.
	Announce(node, addr string, busPort int) (port int, err error)
}

// Cluster is a running cluster. Unless it is Existing, its nodes are in cluster mode, empty, and do not know each
// other.
type Cluster interface {
	Nodes() []Node
	// Close stops the nodes and removes all processes, containers, files and port reservations. It may be called again.
	Close() error
}

// Node is one node of a cluster.
type Node interface {
	// Name is "A", "B", ... in the order of Nodes, unless the topology sets names.
	Name() string
	// Addr is the host:port that clients on this machine and the other nodes use.
	Addr() string
	// BusPort is the port of the cluster bus on the same host.
	BusPort() int
}

// Killer can kill the node so that it cannot save anything (SIGKILL).
type Killer interface {
	Kill(ctx context.Context) error
}

// Stopper can shut the node down (SIGTERM) and waits until it has ended.
type Stopper interface {
	Stop(ctx context.Context) error
}

// Restarter starts the node again with the same files and ports, and waits until it answers. It stops a running node
// first.
type Restarter interface {
	Restart(ctx context.Context) error
}

// Upgrader can start with the program and the command line of another node from now on. It reports whether that is
// possible for this other node.
type Upgrader interface {
	UseProgramOf(other Node) bool
}

// EndedError means that a node ended while it started: it does not accept its files or its arguments.
type EndedError struct {
	What string // "process" or "container"
	How  string // exit status or signal
}

func (e *EndedError) Error() string { return "the " + e.What + " has ended: " + e.How }

// Pauser can freeze the node: its connections stay open, but nothing answers. The error of Pause is an *Unavailable if
// this machine cannot do that.
type Pauser interface {
	Pause(ctx context.Context) error
	Resume(ctx context.Context) error
}

// Wiper can remove the node's folder. A node that is down then starts empty. A running one can no longer write, as with
// a failed disk; if a target cannot do this, it returns an error.
type Wiper interface {
	Wipe(ctx context.Context) error
}

// DiskFiller can fill the disk of a node that has its own, and free it again. The node may be up or down. The error
// of FillDisk is an *Unavailable if this machine does not limit the disk.
type DiskFiller interface {
	FillDisk(ctx context.Context) error
	FreeDisk(ctx context.Context) error
}

// LogReader returns the node's log since the cluster was started.
type LogReader interface {
	Log() (string, error)
}

// ConfReader returns the node's nodes.conf as it is on disk.
type ConfReader interface {
	NodesConf() (string, error)
}

// ConfWriter replaces the node's nodes.conf for its next start. The node has to be down.
type ConfWriter interface {
	WriteNodesConf(text string) error
}

// UsersFile is the name of the ACL file. A node only writes it by ACL SAVE, so it can be replaced while the node runs.
const UsersFile = "users.acl"

// FileEditor reads and replaces files in the node's folder. To write one other than UsersFile, the node has to be down.
// The error for a file that does not exist is fs.ErrNotExist.
type FileEditor interface {
	ReadFile(name string) ([]byte, error)
	WriteFile(name string, content []byte) error
}

// AbleNode is a node that implements all optional abilities.
type AbleNode interface {
	Node
	Killer
	Stopper
	Restarter
	Pauser
	Wiper
	DiskFiller
	LogReader
	ConfReader
	ConfWriter
}

// Describer is implemented by targets that know their server and version.
type Describer interface {
	Describe(ctx context.Context) (Description, error)
}

// Digester is implemented by targets that know the digest of their program, while the nodes report the version.
type Digester interface {
	Digest() (string, error)
}

// Prober is implemented by targets that can check whether this machine can run them, without starting a cluster. The
// error is an *Unavailable if it cannot. Probing may download what is missing.
type Prober interface {
	Probe(ctx context.Context) error
}

// Description identifies the server under test in a report.
type Description struct {
	Server  string // "redis", "valkey", or what the server calls itself
	Version string // the server's own
	Level   string // the Redis version it claims to be compatible with; for a mix, the lowest
	Digest  string // of a container's image
}

// Existing is implemented by clusters that may have existed before the run. They must not be flushed, reset or
// reconfigured without permission.
type Existing interface {
	Existing() bool
}

// IsExisting reports whether the cluster existed before the run.
func IsExisting(c Cluster) bool {
	e, ok := c.(Existing)
	return ok && e.Existing()
}

// Accessed is implemented by targets whose nodes need TLS or a password.
type Accessed interface {
	Access() access.Access
}

// Reaching returns a context with the target's TLS settings and password.
func Reaching(ctx context.Context, t Target) context.Context {
	if a, ok := t.(Accessed); ok {
		return access.With(ctx, a.Access())
	}
	return access.With(ctx, access.Access{})
}

// Env is what targets need to know about the run.
type Env struct {
	// Access says how to connect to clusters that run already, unless a URL overrides it.
	Access access.Access

	// PullTimeout is how long the download of an image may make no progress; 0 means DefaultPullTimeout.
	PullTimeout time.Duration
}

// DefaultPullTimeout is long enough for the engine to retry a connection that has stalled.
const DefaultPullTimeout = 2 * time.Minute

// Unavailable means that the machine cannot run a target, or that the target cannot do what a scenario needs. The
// scenario's verdict is then unsupported.
type Unavailable struct {
	Reason string // shown to the user; includes the remedy
}

func (u *Unavailable) Error() string { return "unavailable: " + u.Reason }

// Name is the default name of the node at an index: A to Z, then A1 to Z1, A2...
func Name(index int) string {
	const letters = 26
	name := string(rune('A' + index%letters))
	if round := index / letters; round > 0 {
		name += fmt.Sprint(round)
	}
	return name
}
