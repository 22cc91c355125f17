package reference

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// WaitAgreed waits until all running nodes have the same view of the cluster: it is up, all nodes are connected, the
// slots have the same owners, every owner is running, and every replica has its primary's data. So after Kill on a
// primary it waits for the failover. Without a deadline in ctx, the timeout is 30 seconds plus one per node. The error
// says where the nodes differ.
func (c *Cluster) WaitAgreed(ctx context.Context) error {
	return c.wait(ctx, "the nodes to agree", c.disagreement)
}

// wait polls until problem returns nil.
func (c *Cluster) wait(ctx context.Context, what string, problem func(context.Context) error) error {
	const interval = 5 * time.Millisecond
	patience := 30*time.Second + time.Duration(len(c.Nodes()))*time.Second
	if _, bounded := ctx.Deadline(); !bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, patience, fmt.Errorf("not within %v", patience))
		defer cancel()
	}
	last := errors.New("no node was queried")
	for {
		began := time.Now()
		now := problem(ctx)
		if now == nil {
			return nil
		}
		timedOut := errors.Is(now, os.ErrDeadlineExceeded) || errors.Is(now, context.DeadlineExceeded)
		if ctx.Err() == nil && !timedOut { // an error due to the timeout says nothing about the cluster
			last = now
		}
		select {
		case <-time.After(max(interval, time.Since(began))): // large clusters get longer pauses between the queries
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w: %w", what, context.Cause(ctx), last)
		}
	}
}

// view is a node's view of the cluster.
type view struct {
	id     string
	up     bool // cluster_state
	synced bool // it is a primary, or a replica with a working link
	lines  map[string]viewLine
}

// viewLine is its view of one node.
type viewLine struct{ flags, primary, link, slots string }

// isPrimary reports whether the node is seen as a primary.
func (l viewLine) isPrimary() bool { return strings.Contains(l.flags, "master") }

// disagreement returns an error unless the nodes agree.
func (c *Cluster) disagreement(ctx context.Context) error {
	views := map[*Node]view{}
	var first *Node
	for _, n := range c.Nodes() {
		if !n.answers() {
			continue
		}
		v, err := n.view(ctx)
		switch {
		case err != nil:
			return err
		case !v.up:
			return fmt.Errorf("node %s says that the cluster is down", n.addr)
		case !v.synced:
			return fmt.Errorf("replica %s does not have its primary's data", n.addr)
		}
		views[n] = v
		if first == nil {
			first = n
		}
	}
	if first == nil {
		return errors.New("no node is running")
	}
	agreed := views[first].summary(views)
	for n, v := range views {
		for m, other := range views {
			line, known := v.lines[other.id]
			switch {
			case !known, strings.Contains(line.flags, "handshake"):
				return fmt.Errorf("node %s does not know %s", n.addr, m.addr)
			case strings.Contains(line.flags, "fail"):
				return fmt.Errorf("node %s has marked %s as failed", n.addr, m.addr)
			case line.link != "connected": // without a link there are no votes
				return fmt.Errorf("node %s has no link to %s", n.addr, m.addr)
			}
		}
		if own := v.summary(views); own != agreed {
			return fmt.Errorf("node %s says\n%sbut node %s says\n%s", n.addr, own, first.addr, agreed)
		}
	}
	return c.ownerThatIsDown(views[first])
}

// ownerThatIsDown returns an error if an owner of slots does not reply.
func (c *Cluster) ownerThatIsDown(v view) error {
	for _, n := range c.Nodes() {
		if line := v.lines[n.lastID()]; !n.answers() && line.isPrimary() && line.slots != "" {
			return fmt.Errorf("the slots %s belong to node %s, which is not running", line.slots, n.addr)
		}
	}
	return nil
}

// summary returns the part of a view on which all nodes must agree: the owners of slots, and the state of the nodes
// that reply.
func (v view) summary(views map[*Node]view) string {
	answering := map[string]bool{}
	for _, other := range views {
		answering[other.id] = true
	}
	var lines []string
	for id, line := range v.lines {
		if answering[id] || line.slots != "" {
			lines = append(lines,
				fmt.Sprintf("  %s primary:%t of:%s slots:%s\n", id, line.isPrimary(), line.primary, line.slots))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// view queries a node's view.
func (n *Node) view(ctx context.Context) (view, error) {
	replies, err := n.pipeline(ctx, []string{"CLUSTER", "INFO"}, []string{"INFO", "replication"},
		[]string{"CLUSTER", "NODES"})
	if err != nil {
		return view{}, err
	}
	info, replication, nodes := fmt.Sprint(replies[0]), fmt.Sprint(replies[1]), fmt.Sprint(replies[2])
	v := view{
		up:     strings.Contains(info, "cluster_state:ok"),
		synced: strings.Contains(replication, "role:master") || strings.Contains(replication, "master_link_status:up"),
		lines:  map[string]viewLine{},
	}
	for text := range strings.Lines(nodes) {
		words := strings.Fields(text)
		const id, flags, primary, link, firstSlot = 0, 2, 3, 7, 8
		if len(words) < firstSlot {
			return v, fmt.Errorf("node %s has a line in CLUSTER NODES that is too short: %q", n.addr, text)
		}
		// skip open slots
		slots := slices.DeleteFunc(words[firstSlot:], func(word string) bool { return word[0] == '[' })
		v.lines[words[id]] = viewLine{words[flags], words[primary], words[link], strings.Join(slots, " ")}
		if strings.Contains(words[flags], "myself") {
			v.id = words[id]
		}
	}
	n.mu.Lock()
	n.id = v.id
	n.mu.Unlock()
	return v, nil
}

// Ready queries the node at an address, in any process. It returns nil if the cluster is up and the node has its data.
func Ready(ctx context.Context, addr string) error { return ReadyBy(ctx, addr, nil) }

// ReadyBy is Ready with TLS, unless secured is nil.
func ReadyBy(ctx context.Context, addr string, secured *tls.Config) error {
	n := &Node{cluster: &Cluster{tls: secured}, addr: addr}
	v, err := n.view(ctx)
	switch {
	case err != nil:
		return err
	case !v.up:
		return fmt.Errorf("node %s says that the cluster is down", addr)
	case !v.synced:
		return fmt.Errorf("replica %s does not have its primary's data", addr)
	}
	return nil
}
