package server

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// memoryCluster is nodes with simulated disks, on a simulated network. A node that ends is started again at once.
type memoryCluster struct {
	members []*member
	sent    []func() // what is on its way, in order
	rand    *rand.Rand
}

// member is a node of a memoryCluster. It implements streams.
type member struct {
	*memoryNode
	cluster *memoryCluster
	port    uint16
	options []string
	ends    map[int]*memoryEnd // by the order in which they were opened
	opened  int
	lives   int
}

// memoryEnd is one end of a connection between two members.
type memoryEnd struct {
	owner  *member
	number int
	conn   *node.Conn
	other  *memoryEnd
}

// broken is the panic that ends the history of a cluster.
type broken struct{ error }

func breakOff(format string, args ...any) { panic(broken{fmt.Errorf(format, args...)}) }

// add starts another member.
func (c *memoryCluster) add(log io.Writer) *member {
	m := &member{memoryNode: newMemoryNode(log), cluster: c, port: uint16(7001 + len(c.members)),
		ends: map[int]*memoryEnd{}}
	m.streams, m.seed = m, uint64(m.port)<<32
	c.members = append(c.members, m)
	m.restart()
	return m
}

func loopback(port uint16) netip.AddrPort {
	return netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), port)
}

// restart closes the connections of the last process, and starts the next one.
func (m *member) restart() {
	for _, number := range slices.Sorted(maps.Keys(m.ends)) {
		m.ends[number].close()
	}
	m.lives++
	options := []string{"--cluster-enabled", "yes", "--port", strconv.Itoa(int(m.port)), "--appendonly", "yes",
		"--appendfsync", "always", "--save", "", "--cluster-ping-interval", "200", "--shutdown-timeout", "0",
		"--cluster-allow-replica-migration", "no"}
	if err := m.start(append(options, m.options...)); err != nil {
		breakOff("node %d does not start: %w", m.port, err)
	}
}

func (m *member) open(c *node.Conn) *memoryEnd {
	m.opened++
	e := &memoryEnd{owner: m, number: m.opened, conn: c}
	c.Shell, m.ends[e.number] = e, e
	return e
}

// later passes an input to the node of an end, unless that is closed by then.
func (e *memoryEnd) later(input func(d *driver)) {
	e.owner.cluster.sent = append(e.owner.cluster.sent, func() {
		if e.owner.ends[e.number] == e {
			input(e.owner.driver)
		}
	})
}

func (e *memoryEnd) close() {
	delete(e.owner.ends, e.number)
	if other := e.other; other != nil {
		other.later(func(d *driver) {
			delete(other.owner.ends, other.number)
			d.node.Closed(d.now(), other.conn, "Connection reset by peer")
		})
	}
}

func (m *member) flush(c *node.Conn) {
	e, remote := c.Shell.(*memoryEnd)
	if !remote {
		m.memoryNode.flush(c)
		return
	}
	for e.other != nil && len(c.Out()) > 0 && !m.disk.dead {
		data := slices.Clone(c.Out())
		e.other.later(func(d *driver) { d.node.Receive(d.now(), e.other.conn, data) })
		m.driver.node.Wrote(m.driver.now(), c, len(data))
	}
}

func (m *member) hangup(c *node.Conn) {
	if e, remote := c.Shell.(*memoryEnd); remote {
		e.close()
	}
}

func (m *member) dial(c *node.Conn) {
	e, to, kind := m.open(c), netip.MustParseAddrPort(c.Addr), node.Client
	port := to.Port()
	if c.Kind == node.BusOut {
		port, kind = port-busPortOffset, node.BusIn
	}
	e.later(func(d *driver) {
		other, from := m.cluster.members[port-7001], loopback(50000)
		e.other = other.open(other.driver.node.Accept(other.driver.now(), kind, to, from))
		e.other.other = e
		d.node.Connected(d.now(), c, from, to)
	})
}

// step delivers some of what was sent, and gives every node a turn.
func (c *memoryCluster) step() time.Duration {
	arrives := c.sent[:c.rand.IntN(len(c.sent)+1)]
	c.sent = c.sent[len(arrives):]
	for _, deliver := range arrives {
		deliver()
	}
	pause := 100 * time.Millisecond
	for _, m := range c.members {
		m.rand, m.disk.rand = c.rand, c.rand
		if c.rand.IntN(2) == 0 {
			m.work()
		}
		if m.turn(); m.ended() {
			m.restart()
		}
		if pause = min(pause, m.sleep); len(m.jobs)+len(m.driver.dumper.queue) > 0 {
			pause = 0
		}
	}
	if len(c.sent) > 0 || pause == 0 {
		pause = time.Duration(c.rand.IntN(2)) * time.Millisecond
	}
	for _, m := range c.members {
		m.time = m.time.Add(pause)
	}
	return pause
}

func (c *memoryCluster) pass(millis int) {
	for left := time.Duration(millis) * time.Millisecond; left > 0; {
		left -= c.step()
	}
}

// until advances the time until a condition holds.
func (c *memoryCluster) until(what string, holds func() bool) {
	for tries := 0; !holds(); tries++ {
		if tries == 300 {
			breakOff("waited in vain until %s", what)
		}
		c.pass(min(1+10*tries, 200))
	}
}

// say sends a command. The reply is empty if the node has ended before.
func (m *member) say(words ...string) string {
	m.replies = nil
	m.driver.node.Receive(m.driver.now(), m.conn, resp.AppendCommandStrings(nil, words...))
	life := m.lives
	if m.turn(); m.ended() {
		m.restart()
	}
	for steps := 0; m.lives == life; steps++ {
		if reply, err := oracle.ReadReply(bufio.NewReader(bytes.NewReader(m.replies))); err == nil {
			return reply
		}
		if m.cluster.step(); steps == 100_000 {
			breakOff("node %d does not answer %v", m.port, words)
		}
	}
	return ""
}

// insist repeats a command until it succeeds.
func (m *member) insist(words ...string) (reply string) {
	m.cluster.until(fmt.Sprintf("node %d accepts %.80v", m.port, words), func() bool {
		life := m.lives
		reply = m.say(words...)
		return life == m.lives && (reply == "" || reply[0] != '-')
	})
	return reply
}
