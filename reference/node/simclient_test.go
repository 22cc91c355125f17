package node

import (
	"iter"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/internal/virtual"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// proc is a program in virtual time. It is written with blocking calls, and the network resumes it when its condition
// holds.
type proc struct {
	net   *network
	next  func() (func() bool, bool)
	ready func() bool // the condition for resuming it
	over  bool
	wait  func(ready func() bool)
}

// spawn starts a program.
func (n *network) spawn(body func(p *proc)) *proc {
	p := &proc{net: n, ready: func() bool { return true }}
	next, _ := iter.Pull(func(yield func(func() bool) bool) {
		p.wait = func(ready func() bool) { yield(ready) }
		body(p)
	})
	p.next = next
	n.procs = append(n.procs, p)
	n.After(0, func() {})
	return p
}

// resumeProcs resumes the programs whose conditions hold.
func (n *network) resumeProcs() {
	for i := 0; i < len(n.procs); i++ {
		for p := n.procs[i]; !p.over && p.ready(); {
			ready, more := p.next()
			if !more {
				p.over = true
				break
			}
			p.ready = ready
		}
	}
}

// sleep waits for a duration.
func (p *proc) sleep(d clock.Millis) {
	over := false
	p.net.After(duration(d), func() { over = true })
	p.wait(func() bool { return over })
}

// wire is a client's connection to a node.
type wire struct {
	end    *virtual.End
	in     []byte
	broken bool
}

// connect connects to an address; nil if nothing listens there.
func (p *proc) connect(addr string) *wire {
	to := p.net.at(addr)
	if to == nil {
		return nil
	}
	w := &wire{end: p.net.Connect(to.Port)}
	w.end.Received = func(b []byte) { w.in = append(w.in, b...) }
	w.end.Lost = func() { w.broken = true }
	return w
}

// do sends a request and returns the reply. ok is false if the connection broke or the reply timed out.
func (p *proc) do(w *wire, args ...string) (reply string, ok bool) {
	const patienceMillis = 3000
	if w.broken {
		return "", false
	}
	w.end.Send(resp.AppendCommandStrings(nil, args...))
	late := false
	p.net.After(duration(patienceMillis), func() { late = true })
	size := 0
	p.wait(func() bool {
		size = replySize(w.in)
		return size > 0 || w.broken || late
	})
	if size == 0 {
		w.end.Close()
		w.broken = true
		return "", false
	}
	reply = string(w.in[:size])
	w.in = w.in[size:]
	return reply, true
}

// replySize is the length of the reply at the start of b; 0 if it is incomplete.
func replySize(b []byte) int {
	line, n := resp.ReplyLine(b)
	if n == 0 {
		return 0
	}
	count, _ := strconv.Atoi(string(line[1:]))
	switch line[0] {
	case '$':
		if count >= 0 {
			n += count + 2
		}
		if n > len(b) {
			return 0
		}
	case '*':
		for range count {
			item := replySize(b[n:])
			if item == 0 {
				return 0
			}
			n += item
		}
	}
	return n
}

// bulk is the content of a bulk reply.
func bulk(reply string) string {
	_, rest, _ := strings.Cut(reply, "\r\n")
	return strings.TrimSuffix(rest, "\r\n")
}

// bulks are the elements of an array of bulk strings.
func bulks(reply string) (items []string) {
	b := []byte(reply)
	_, n := resp.ReplyLine(b)
	for b = b[n:]; len(b) > 0; {
		size := replySize(b)
		items = append(items, bulk(string(b[:size])))
		b = b[size:]
	}
	return items
}

// client is a Redis Cluster client: it asks the node that it believes to own the slot, and follows redirections.
type client struct {
	p     *proc
	addrs []string // seed nodes
	owner map[slot.Slot]string
	wires map[string]*wire
}

func (p *proc) client() *client {
	c := &client{p: p, owner: map[slot.Slot]string{}, wires: map[string]*wire{}}
	for _, r := range p.net.hosts {
		c.addrs = append(c.addrs, r.addr())
	}
	return c
}

// wire returns the connection to an address, which may be reused; nil if nothing listens there.
func (c *client) wire(addr string) *wire {
	if w := c.wires[addr]; w != nil && !w.broken {
		return w
	}
	w := c.p.connect(addr)
	c.wires[addr] = w
	return w
}

// do runs a command for a key, and repeats it within limit if the reply is lost.
func (c *client) do(limit clock.Millis, key string, args ...string) (reply string, ok bool) {
	n := c.p.net
	s := slot.OfString(key)
	for end := n.now().Mono + limit; n.now().Mono < end; {
		addr := c.owner[s]
		if addr == "" {
			addr = c.addrs[n.Chance.IntN(len(c.addrs))]
		}
		reply, ok := c.ask(addr, false, args)
		for ok && strings.HasPrefix(reply, "-ASK ") {
			reply, ok = c.ask(strings.Fields(reply)[2], true, args)
		}
		switch {
		case !ok:
			delete(c.owner, s)
			c.p.sleep(20)
		case strings.HasPrefix(reply, "-MOVED "):
			c.owner[s] = strings.Fields(reply)[2]
		case strings.HasPrefix(reply, "-CLUSTERDOWN "), strings.HasPrefix(reply, "-TRYAGAIN "),
			strings.HasPrefix(reply, "-UNBLOCKED "):
			c.p.sleep(20)
		default:
			return reply, true
		}
	}
	return "", false
}

// ask sends a command to one node.
func (c *client) ask(addr string, asking bool, args []string) (reply string, ok bool) {
	w := c.wire(addr)
	if w == nil {
		return "", false
	}
	if asking {
		if reply, ok := c.p.do(w, "ASKING"); !ok || reply != "+OK\r\n" {
			return "", false
		}
	}
	return c.p.do(w, args...)
}
