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

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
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
	sight   *sight            // the latest
	merged  []*topology.View  // the views that it was merged from

	grave chan struct{} // is held from the view for a grave step until that is done

	reading sync.Mutex
	reader  *topology.Reader
}

func newNodes(seeds []string, login Credentials) *nodes {
	return &nodes{login: login, seeds: seeds, clients: map[endpoint]*redis.Client{}, via: map[string]string{},
		sight: &sight{View: rule.View{Cluster: topology.Merge(nil)}}, grave: make(chan struct{}, 1),
		reader: topology.NewReader(maphash.MakeSeed())}
}

// endpoint is a database of a node.
type endpoint struct {
	address  string
	database int
	id       string // that the node at the address must have; empty for any
}

func (n *nodes) client(at endpoint) *redis.Client {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.clients[at] == nil {
		n.clients[at] = redis.NewClient(n.options(at))
	}
	return n.clients[at]
}

func (n *nodes) options(at endpoint) *redis.Options {
	options := &redis.Options{
		Addr: at.address, DB: at.database, Dialer: n.dial,
		Username: n.login.User, Password: n.login.Password, TLSConfig: n.login.TLS,
		Protocol: 2, DisableIdentity: true, MaxRetries: -1, DialerRetries: 1, // operations decide what is retried
		DialTimeout: lookTimeout, ReadTimeout: time.Hour, ContextTimeoutEnabled: true, // each context has a timeout
		PoolSize: 32, MaxIdleConns: 4, ReadBufferSize: buffer, WriteBufferSize: buffer,
		PipelineReadBufferSize: buffer, PipelineWriteBufferSize: buffer,
	}
	if at.id != "" { // another node can only take an address on a new connection
		options.OnConnect = func(ctx context.Context, conn *redis.Conn) error {
			listed, err := conn.ClusterNodes(ctx).Result()
			if err != nil {
				return err
			}
			view, err := topology.ParseView(listed, at.address)
			if err == nil && view.Self != at.id {
				return fmt.Errorf("another node answers at %s: %s", at.address, view.Self)
			}
			return err
		}
	}
	return options
}

func (n *nodes) close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, client := range n.clients {
		client.Close()
	}
}

// endpointOf returns where a member is reached, or the address that is given in its place.
func (n *nodes) endpointOf(node string) endpoint {
	n.mu.Lock()
	defer n.mu.Unlock()
	if via := n.via[node]; via != "" {
		return endpoint{address: via, id: node}
	} else if member := n.sight.Node(node); member != nil {
		return endpoint{address: member.Address, id: node}
	}
	return endpoint{address: node}
}

// transmit sends the commands of a step. Only guard.go calls it.
func (n *nodes) transmit(ctx context.Context, at endpoint, step *work.Step) ([]work.Reply, error) {
	at.database = step.Database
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

// named is a connection whose name tells others, in the node's CLIENT LIST, what this controller does.
type named struct {
	client *redis.Client
	name   string
}

func (n *nodes) newNamed(at endpoint, name string) *named {
	options := n.options(at)
	options.PoolSize, options.ReadTimeout = 1, lookTimeout
	return &named{redis.NewClient(options), name}
}

// show connects if need be, and sets the name.
func (c *named) show(ctx context.Context) error {
	return c.client.Do(ctx, "CLIENT", "SETNAME", c.name).Err()
}

// close takes the name back first, since the node may notice only later that the connection has ended.
func (c *named) close(ctx context.Context) {
	c.name = ""
	_ = c.show(ctx)
	c.client.Close()
}
