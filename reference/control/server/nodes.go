package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"hash/maphash"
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
	commandTimeout = 20 * time.Second // for a node to carry out commands; longer than a MIGRATE may take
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

	mu      sync.Mutex
	clients map[string]*redis.Client // by address
	via     map[string]string        // by node id: the address where it last answered
	seen    *topology.Cluster
	merged  []*topology.View // the views that seen was merged from

	reading sync.Mutex
	reader  *topology.Reader
}

func newNodes(seeds []string, login Credentials) *nodes {
	return &nodes{login: login, seeds: seeds, clients: map[string]*redis.Client{}, via: map[string]string{},
		seen: topology.Merge(nil), reader: topology.NewReader(maphash.MakeSeed())}
}

// client returns the client for an address.
func (n *nodes) client(address string) *redis.Client {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.clients[address] == nil {
		n.clients[address] = redis.NewClient(&redis.Options{
			Addr: address, Username: n.login.User, Password: n.login.Password, TLSConfig: n.login.TLS,
			Protocol: 2, DisableIdentity: true, MaxRetries: -1, // operations decide what is retried
			DialTimeout: lookTimeout, ReadTimeout: commandTimeout,
			WriteTimeout: lookTimeout, ContextTimeoutEnabled: true,
			PoolSize: 32, MaxIdleConns: 4, ReadBufferSize: buffer, WriteBufferSize: buffer,
			PipelineReadBufferSize: buffer, PipelineWriteBufferSize: buffer,
		})
	}
	return n.clients[address]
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
	address := node
	n.mu.Lock()
	if via := n.via[node]; via != "" {
		address = via
	} else if member := n.seen.Node(node); member != nil {
		address = member.Address
	}
	n.mu.Unlock()
	if !isComplete(address) {
		return nil, fmt.Errorf("the address of %s is unknown", node)
	}
	if len(commands) > 1 && commands[0][0] == "MIGRATE" {
		return n.sendOneByOne(ctx, address, commands)
	}
	return n.send(ctx, address, commands)
}

// sendOneByOne sends each command on its own, over a few connections. A node executes a whole pipeline before it serves
// other clients; separate commands let clients in between, and several connections keep the node busy. After a MIGRATE
// that failed to connect it sends nothing more, since the node serves nobody while it tries.
func (n *nodes) sendOneByOne(ctx context.Context, address string, commands [][]string) ([]work.Reply, error) {
	replies := make([]work.Reply, len(commands))
	failures := make([]error, apartAtOnce)
	var next atomic.Int64
	var broken atomic.Value // the reply that ended the sending, a work.Reply
	var all sync.WaitGroup
	for connection := range failures {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < len(commands); i = int(next.Add(1)) - 1 {
				reply, err := n.send(ctx, address, commands[i:i+1])
				if err != nil {
					failures[connection] = err
					next.Store(int64(len(commands))) // stops the other connections
					return
				}
				replies[i] = reply[0]
				if strings.HasPrefix(reply[0].Err, "IOERR") {
					broken.Store(reply[0])
					next.Store(int64(len(commands)))
				}
			}
		})
	}
	all.Wait()
	if same, some := broken.Load().(work.Reply); some {
		for i := range replies {
			if replies[i].Err == "" && replies[i].Text == "" {
				replies[i] = same
			}
		}
	}
	return replies, errors.Join(failures...)
}

// send sends commands as one pipeline. After an error some of them may have been carried out.
func (n *nodes) send(ctx context.Context, address string, commands [][]string) ([]work.Reply, error) {
	pipeline := n.client(address).Pipeline()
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
		return work.Reply{Err: err.Error()}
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
