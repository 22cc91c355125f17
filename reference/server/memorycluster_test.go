package server

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/netip"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/virtual"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// memoryCluster is nodes with simulated disks, on a virtual network. A node that ends is started again at once.
type memoryCluster struct {
	*virtual.Network
	members []*member
}

// member is a node of a memoryCluster. It implements streams and virtual.Process.
type member struct {
	*memoryNode
	*virtual.Host
	cluster *memoryCluster
	options []string
	lives   int
}

// broken is the panic that ends the history of a cluster.
type broken struct{ error }

func breakOff(format string, args ...any) { panic(broken{fmt.Errorf(format, args...)}) }

// add starts another member.
func (c *memoryCluster) add(log io.Writer) *member {
	m := &member{memoryNode: newMemoryNode(log), cluster: c}
	m.Host = c.Add(7001+len(c.members), m)
	m.streams, m.seed = m, uint64(m.Port)<<32
	c.members = append(c.members, m)
	m.restart()
	return m
}

// restart closes the connections of the last process, and starts the next one.
func (m *member) restart() {
	m.cluster.TakeDown(m.Host)
	m.Up = true
	m.lives++
	options := []string{"--cluster-enabled", "yes", "--port", strconv.Itoa(m.Port), "--appendonly", "yes",
		"--appendfsync", "always", "--save", "", "--cluster-ping-interval", "200", "--shutdown-timeout", "0",
		"--cluster-allow-replica-migration", "no"}
	if err := m.start(append(options, m.options...)); err != nil {
		breakOff("node %d does not start: %w", m.Port, err)
	}
}

func (m *member) flush(c *node.Conn) {
	e, remote := c.Shell.(*virtual.End)
	if !remote {
		m.memoryNode.flush(c)
		return
	}
	for len(c.Out()) > 0 && !m.disk.dead {
		e.Send(c.Out())
		m.driver.node.Wrote(m.driver.now(), c, len(c.Out()))
	}
}

func (m *member) hangup(c *node.Conn) {
	if e, remote := c.Shell.(*virtual.End); remote {
		e.Close()
	}
}

func (m *member) dial(c *node.Conn) { c.Shell = m.cluster.Dial(m.Host, c, c.Addr) }

func (m *member) Accept(e *virtual.End, isBus bool, local, remote netip.AddrPort) any {
	kind := node.Client
	if isBus {
		kind = node.BusIn
	}
	c := m.driver.node.Accept(m.driver.now(), kind, local, remote)
	c.Shell = e
	return c
}

func (m *member) Connected(e *virtual.End, local, remote netip.AddrPort) {
	m.driver.node.Connected(m.driver.now(), e.Conn.(*node.Conn), local, remote)
}

func (m *member) Receive(e *virtual.End, data []byte) {
	m.driver.node.Receive(m.driver.now(), e.Conn.(*node.Conn), data)
}

func (m *member) Closed(e *virtual.End) {
	m.driver.node.Closed(m.driver.now(), e.Conn.(*node.Conn), "Connection reset by peer")
}

// step gives every node a turn, and delivers what arrives until the next one is due.
func (c *memoryCluster) step() time.Duration {
	pause := 100 * time.Millisecond
	for _, m := range c.members {
		m.rand, m.disk.rand = c.Chance, c.Chance
		if c.Chance.IntN(2) == 0 {
			m.work()
		}
		m.turn()
		if m.ended() {
			m.restart()
		}
		pause = min(pause, m.sleep)
		if len(m.jobs)+len(m.driver.dumper.queue) > 0 {
			pause = 0
		}
	}
	if _, isOnItsWay := c.Next(); isOnItsWay || pause == 0 {
		pause = time.Duration(c.Chance.IntN(2)) * time.Millisecond
	}
	for _, m := range c.members {
		m.time = m.time.Add(pause)
	}
	c.Pass(pause)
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
	m.turn()
	if m.ended() {
		m.restart()
	}
	for steps := 0; m.lives == life; steps++ {
		if reply, err := oracle.ReadReply(bufio.NewReader(bytes.NewReader(m.replies))); err == nil {
			return reply
		}
		m.cluster.step()
		if steps == 100_000 {
			breakOff("node %d does not answer %v", m.Port, words)
		}
	}
	return ""
}

// insist repeats a command until it succeeds.
func (m *member) insist(words ...string) (reply string) {
	m.cluster.until(fmt.Sprintf("node %d accepts %.80v", m.Port, words), func() bool {
		life := m.lives
		reply = m.say(words...)
		return life == m.lives && (reply == "" || reply[0] != '-')
	})
	return reply
}
