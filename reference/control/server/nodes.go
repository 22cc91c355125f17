package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"hash/maphash"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

const (
	lookTimeout    = 2 * time.Second  // for a node to answer queries
	commandTimeout = 20 * time.Second // for a node to carry out commands, unless their step has a timeout
	apartAtOnce    = 2                // commands in flight to one node, each on its own connection
	buffer         = 8 << 10          // bytes per connection and direction; each node has at least one
)

// Credentials are the controller's user and password on the nodes. They never appear in the journal, events or answers.
type Credentials struct {
	User, Password string
	TLS            *tls.Config
}

// nodes talks to the nodes of the cluster.
type nodes struct {
	login Credentials
	seeds []string
	dial  func(ctx context.Context, network, address string) (net.Conn, error) // nil: the usual way

	mu      sync.Mutex
	clients map[endpoint]*redis.Client
	via     map[string]string // by node id: the address where it last answered
	seen    *topology.Cluster
	merged  []*topology.View // the views that seen was merged from

	reading sync.Mutex
	reader  *topology.Reader
}

func newNodes(seeds []string, login Credentials) *nodes {
	return &nodes{login: login, seeds: seeds, clients: map[endpoint]*redis.Client{}, via: map[string]string{},
		seen: topology.Merge(nil), reader: topology.NewReader(maphash.MakeSeed())}
}

// endpoint is a database of a node.
type endpoint struct {
	address  string
	database int
}

func (n *nodes) client(at endpoint) *redis.Client {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.clients[at] == nil {
		n.clients[at] = redis.NewClient(&redis.Options{
			Addr: at.address, DB: at.database, Dialer: n.dial,
			Username: n.login.User, Password: n.login.Password, TLSConfig: n.login.TLS,
			Protocol: 2, DisableIdentity: true, MaxRetries: -1, DialerRetries: 1, // operations decide what is retried
			DialTimeout: lookTimeout, ReadTimeout: time.Hour, ContextTimeoutEnabled: true, // each context has a timeout
			PoolSize: 32, MaxIdleConns: 4, ReadBufferSize: buffer, WriteBufferSize: buffer,
			PipelineReadBufferSize: buffer, PipelineWriteBufferSize: buffer,
		})
	}
	return n.clients[at]
}

func (n *nodes) close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, client := range n.clients {
		client.Close()
	}
}

// last is the cluster as last seen.
func (n *nodes) last() *topology.Cluster {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.seen
}

// sendCommands sends commands to a node of the cluster, given by id or address.
func (n *nodes) sendCommands(ctx context.Context, node string, commands [][]string) ([]work.Reply, error) {
	return n.do(ctx, &work.Step{Node: node, Commands: commands})
}

// do sends the commands of a step.
func (n *nodes) do(ctx context.Context, step *work.Step) ([]work.Reply, error) {
	at := endpoint{address: step.Node, database: step.Database}
	n.mu.Lock()
	if via := n.via[step.Node]; via != "" {
		at.address = via
	} else if member := n.seen.Node(step.Node); member != nil {
		at.address = member.Address
	}
	n.mu.Unlock()
	timeout := cmp.Or(step.Timeout, commandTimeout)
	switch {
	case !isComplete(at.address):
		return nil, fmt.Errorf("the address of %s is unknown", step.Node)
	case !step.Before.IsZero() && time.Now().After(step.Before):
		return nil, errors.New("the controller was too slow to send this safely")
	case step.Apart > 0 && len(step.Commands) > step.Apart:
		return n.sendApart(ctx, at, timeout, step.Commands, step.Apart)
	}
	return n.sendTo(ctx, at, timeout, step.Commands)
}

// sendApart sends short pipelines over a few connections. A node executes a whole pipeline before it serves other
// clients; short ones let clients in between, and several connections keep the node busy.
func (n *nodes) sendApart(
	ctx context.Context, at endpoint, timeout time.Duration, commands [][]string, length int,
) ([]work.Reply, error) {
	replies := slices.Repeat([]work.Reply{{Err: work.NotSent}}, len(commands))
	failures := make([]error, apartAtOnce)
	var sent atomic.Int64
	var all sync.WaitGroup
	for connection := range failures {
		all.Go(func() {
			for end := int(sent.Add(int64(length))); end <= len(commands); end = int(sent.Add(int64(length))) {
				some, err := n.sendTo(ctx, at, timeout, commands[end-length:end])
				copy(replies[end-length:], some)
				if err != nil || slices.ContainsFunc(some, func(r work.Reply) bool { return r.Err != "" }) {
					failures[connection] = err
					sent.Store(int64(len(commands))) // stops all connections
				}
			}
		})
	}
	all.Wait()
	return replies, cmp.Or(failures...)
}

// send sends commands to the node at an address.
func (n *nodes) send(ctx context.Context, address string, commands [][]string) ([]work.Reply, error) {
	return n.sendTo(ctx, endpoint{address: address}, commandTimeout, commands)
}

// sendTo sends commands as one pipeline. After an error some of them may have been carried out.
func (n *nodes) sendTo(
	ctx context.Context, at endpoint, timeout time.Duration, commands [][]string,
) ([]work.Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	pipeline := n.client(at).Pipeline()
	for _, command := range commands {
		pipeline.Do(ctx, n.arguments(command)...)
	}
	results, err := pipeline.Exec(ctx)
	replies := make([]work.Reply, len(commands))
	for i, result := range results {
		value, failure := result.(*redis.Cmd).Result()
		if failure != nil && !isReply(failure) {
			return nil, failure
		}
		replies[i] = reply(value, failure)
	}
	if err != nil && !isReply(err) {
		return nil, err
	}
	if err != nil && !errors.Is(err, redis.Nil) &&
		!slices.ContainsFunc(replies, func(r work.Reply) bool { return r.Err != "" }) {
		// The node has refused the login or the database, so nothing was sent.
		return slices.Repeat([]work.Reply{{Err: err.Error()}}, len(commands)), nil
	}
	return replies, nil
}

// isReply reports whether an error is a reply of the node, not a network error.
func isReply(err error) bool {
	var answered redis.Error
	return errors.As(err, &answered)
}

// arguments adds the credentials to a MIGRATE, for the source to authenticate at the target.
func (n *nodes) arguments(command []string) []any {
	all := make([]any, 0, len(command)+3)
	for _, word := range command {
		if word == "KEYS" && command[0] == "MIGRATE" && n.login.Password != "" && len(all) < 8 {
			if n.login.User != "" {
				all = append(all, "AUTH2", n.login.User, n.login.Password)
			} else {
				all = append(all, "AUTH", n.login.Password)
			}
		}
		all = append(all, word)
	}
	return all
}

func reply(value any, err error) work.Reply {
	if err != nil && !errors.Is(err, redis.Nil) {
		// The reply to an unknown command repeats its arguments, and those of MIGRATE have the password.
		text, _, _ := strings.Cut(err.Error(), ", with args beginning with")
		return work.Reply{Err: text}
	}
	switch value := value.(type) {
	case string:
		return work.Reply{Text: value}
	case int64:
		return work.Reply{Number: value, Text: strconv.FormatInt(value, 10)}
	case []any:
		list := make([]string, len(value))
		for i, item := range value {
			list[i] = fmt.Sprint(item)
		}
		return work.Reply{List: list}
	}
	return work.Reply{}
}
