// Package faultclient asks a cluster that was started with `clusterspec cluster start --faults` for faults.
//
//	faults := &faultclient.Client{URL: "http://127.0.0.1:7080"}
//	faults.Reset(ctx)
//	faults.Kill(ctx, "key:visits")
//	faults.Wait(ctx) // for the failover
//
// A node is named by A, B, C and A1, B1, C1 for their first replicas; by its port; or by key:NAME for the primary of a
// key. docs/faults.md says more about each request.
package faultclient

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// Client reaches the fault service of one cluster. Its methods may be called from any goroutine.
type Client struct {
	URL   string
	Token string // empty if the service has none
}

// Answer says what a request has done.
type Answer struct {
	Done string `json:"done"`
	// Nodes has the names of the nodes that the request has meant.
	Nodes []string `json:"nodes,omitempty"`
	// Injection is the ID of the injection that it has added.
	Injection int `json:"injection,omitempty"`
}

// Error is the answer to a request that was refused or has failed.
type Error struct {
	// Status is 400 if the request can never succeed, and 409 if the cluster is in the way.
	Status int    `json:"status"`
	Detail string `json:"detail"`
}

func (e *Error) Error() string { return e.Detail }

// Kill ends nodes at once.
func (c *Client) Kill(ctx context.Context, nodes ...string) (Answer, error) {
	return c.Post(ctx, "kill", fields{"nodes": nodes})
}

// Pause freezes nodes, with their connections open.
func (c *Client) Pause(ctx context.Context, nodes ...string) (Answer, error) {
	return c.Post(ctx, "pause", fields{"nodes": nodes})
}

// Resume lets paused nodes go on.
func (c *Client) Resume(ctx context.Context, nodes ...string) (Answer, error) {
	return c.Post(ctx, "resume", fields{"nodes": nodes})
}

// Restart starts nodes again, after a shutdown if they run.
func (c *Client) Restart(ctx context.Context, nodes ...string) (Answer, error) {
	return c.Post(ctx, "restart", fields{"nodes": nodes})
}

// Failover makes a replica the primary, or one of a primary's replicas. It returns when the nodes agree.
func (c *Client) Failover(ctx context.Context, node string) (Answer, error) {
	return c.Post(ctx, "failover", fields{"node": node})
}

// Partition cuts nodes off from the others until Heal. Clients still reach them.
func (c *Client) Partition(ctx context.Context, nodes ...string) (Answer, error) {
	return c.Post(ctx, "partition", fields{"nodes": nodes})
}

// Move moves slots with their keys to a primary. They are written as 5, 0-99 or key:NAME.
func (c *Client) Move(ctx context.Context, slots, to string) (Answer, error) {
	return c.Post(ctx, "move", fields{"slots": slots, "to": to})
}

// HoldMove begins a move, and leaves its slots open until Heal. Only a key that is named moves, and draws ASK.
func (c *Client) HoldMove(ctx context.Context, slots, to string) (Answer, error) {
	return c.Post(ctx, "move", fields{"slots": slots, "to": to, "hold": true})
}

// Disconnect closes the connections of clients to nodes.
func (c *Client) Disconnect(ctx context.Context, nodes ...string) (Answer, error) {
	return c.Post(ctx, "disconnect", fields{"nodes": nodes})
}

// Readdress gives nodes other ports for clients.
func (c *Client) Readdress(ctx context.Context, nodes ...string) (Answer, error) {
	return c.Post(ctx, "readdress", fields{"nodes": nodes})
}

// Heal ends partitions and injected faults, and completes held moves.
func (c *Client) Heal(ctx context.Context) (Answer, error) { return c.Post(ctx, "heal", nil) }

// Wait returns when every slot is served again, as after a failover. It fails at once if that cannot happen.
func (c *Client) Wait(ctx context.Context) (Answer, error) { return c.Post(ctx, "wait", nil) }

// Reset brings back the cluster as it started: without keys, faults or findings.
func (c *Client) Reset(ctx context.Context) (Answer, error) { return c.Post(ctx, "reset", nil) }

// Publish tells a cluster in a container under which host and ports its own ports are published.
func (c *Client) Publish(ctx context.Context, host string, ports map[int]int) (Answer, error) {
	return c.Post(ctx, "publish", fields{"host": host, "ports": ports})
}

// Inject adds a fault for matching requests.
func (c *Client) Inject(ctx context.Context, f Fault) (Answer, error) {
	body := fields{"fault": f.Kind, "nodes": f.Nodes, "command": f.Command, "key": f.Key, "to": f.To, "error": f.Error,
		"times": cmp.Or(f.Times, 1)}
	if f.Times == UntilHeal {
		body["times"] = 0
	}
	if f.Delay != 0 {
		body["delay"] = f.Delay.String()
	}
	return c.Post(ctx, "inject", body)
}

// Injections returns those since the last reset, the oldest first.
func (c *Client) Injections(ctx context.Context) (all []Injection, err error) {
	err = c.call(ctx, http.MethodGet, "injections", nil, &all)
	return all, err
}

// Nodes returns the nodes: the first primaries, then the first replica of each, and so on.
func (c *Client) Nodes(ctx context.Context) (all []Node, err error) {
	err = c.call(ctx, http.MethodGet, "nodes", nil, &all)
	return all, err
}

// Addrs returns the addresses of the nodes, as seeds for a cluster client.
func (c *Client) Addrs(ctx context.Context) (addrs []string, err error) {
	nodes, err := c.Nodes(ctx)
	for _, n := range nodes {
		addrs = append(addrs, n.Address)
	}
	return addrs, err
}

// Findings returns what the traffic of the clients has shown since the last reset.
func (c *Client) Findings(ctx context.Context) (found Findings, err error) {
	err = c.call(ctx, http.MethodGet, "findings", nil, &found)
	return found, err
}

type fields = map[string]any

// Post sends any request of docs/faults.md.
func (c *Client) Post(ctx context.Context, path string, body map[string]any) (a Answer, err error) {
	encoded, err := json.Marshal(body)
	if err == nil {
		err = c.call(ctx, http.MethodPost, path, encoded, &a)
	}
	return a, err
}

// requestLimit is for a service that hangs. One that runs gives up sooner.
const requestLimit = 10 * time.Minute

// direct ignores the proxies of the environment, which would get the token.
var direct = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: requestLimit}

func (c *Client) call(ctx context.Context, method, path string, body []byte, into any) error {
	r, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(c.URL, "/")+"/"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if c.Token != "" {
		r.Header.Set("Authorization", "Bearer "+c.Token)
	}
	response, err := direct.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK {
		return json.NewDecoder(response.Body).Decode(into)
	}
	var problem Error
	_ = json.NewDecoder(response.Body).Decode(&problem) // another program may have the port
	return &Error{Status: response.StatusCode, Detail: cmp.Or(problem.Detail, c.URL+" answers "+response.Status)}
}
