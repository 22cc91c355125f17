package server

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/node"
)

// Virtual runs a node with the driver of a Server, but with its disk in memory and without goroutines. Its caller
// provides time, chance and the network, so the same calls always have the same effects.
type Virtual struct {
	clock   func() time.Time
	network VirtualNetwork
	disk    *memoryDisk
	driver  *driver  // of the last process; nil before the first
	jobs    []func() // what a Server does in the background
}

// VirtualNetwork carries out steps 3 to 5 of the Effects of package node.
type VirtualNetwork interface {
	Write(c *node.Conn, data []byte) // data is only valid during the call
	Close(c *node.Conn)
	Dial(c *node.Conn)
}

// NewVirtual returns a machine with an empty disk, on which no node runs yet.
func NewVirtual(clock func() time.Time, chance *rand.Rand, network VirtualNetwork) *Virtual {
	v := &Virtual{clock: clock, network: network, disk: newMemoryDisk()}
	v.disk.rand = chance
	return v
}

// Start starts a node with the arguments of `clusterspec node`, in place of one that runs.
func (v *Virtual) Start(args []string) error {
	options, err := config.Parse(append([]string{"--dir", memoryDir}, args...), nil)
	if err != nil {
		return err
	}
	v.disk.restart()
	v.jobs = nil
	v.driver, err = startInMemory(v.disk, options, io.Discard, v.disk.rand.Uint64(), v.clock,
		func(job func()) { v.jobs = append(v.jobs, job) })
	return err
}

// memoryDir is the folder of a node on a memoryDisk.
const memoryDir = "/data"

// startInMemory starts a node whose driver leaves all background work to the caller.
func startInMemory(
	disk *memoryDisk, options *config.Config, out io.Writer, seed uint64, now func() time.Time, background func(func()),
) (*driver, error) {
	const nodesConf = memoryDir + "/nodes.conf"
	log, port, began := newLogger(out, options), uint16(options.Int("port")), now()
	saved, _ := disk.read(nodesConf) // there is none at the first start
	life, err := startNode(disk, options, log, node.Config{Options: options, Port: port, BusPort: port + busPortOffset,
		NodesConf: saved, Seed: seed, Now: clock.Instant{Wall: clock.Millis(began.UnixMilli())},
		Process: command.Process{RunID: fmt.Sprintf("%040x", seed)}})
	if err != nil {
		return nil, err
	}
	d := &driver{node: life, config: options, log: log, start: began, clock: now, ready: make(chan struct{}),
		links: wholeNetwork{}, dumper: newDumper(disk, options, nil)}
	d.saveNodes = func(content []byte, _ bool) error { return putFile(disk, nodesConf, content) }
	d.appender = &appender{disk: disk, options: options, background: background,
		flushed: func(err error) { life.Flushed(d.now(), err) }}
	return d, nil
}

// Node returns the node, and the time for its inputs.
func (v *Virtual) Node() (*node.Node, clock.Instant) { return v.driver.node, v.driver.now() }

// Turn does one piece of the background work, and runs a turn of the node. It returns when the next one is due.
func (v *Virtual) Turn() time.Duration {
	d := v.driver
	if len(v.jobs) > 0 {
		job := v.jobs[0]
		v.jobs = v.jobs[1:]
		job()
	} else if len(d.dumper.queue) > 0 {
		step, _ := d.dumper.next()
		if err, told := d.dumper.carryOut(step); told {
			d.node.Dumped(d.now(), step.Run, err)
		}
	}
	sleep := d.turn(virtualStreams{v})
	if len(v.jobs)+len(d.dumper.queue) > 0 {
		return 0
	}
	return sleep
}

// Ended reports whether no node runs. The error says why it has stopped by itself, unless that was a shutdown.
func (v *Virtual) Ended() (bool, error) {
	switch {
	case v.driver == nil || v.disk.dead:
		return true, nil
	case v.driver.exit != nil && v.driver.exit.Code != 0:
		return true, errors.New(v.driver.exit.Message)
	}
	return v.driver.exit != nil, nil
}

// Kill ends the node at once.
func (v *Virtual) Kill() { v.disk.dead = true }

// KillAt ends the node in the middle of the nth change of its disk from now.
func (v *Virtual) KillAt(n int) { v.disk.left = n }

// CutPower ends the node, and drops some of what it has written without fsync.
func (v *Virtual) CutPower() { v.disk.cutPower() }

// virtualStreams implements streams.
type virtualStreams struct{ *Virtual }

func (v virtualStreams) flush(c *node.Conn) {
	for len(c.Out()) > 0 && !v.disk.dead {
		v.network.Write(c, c.Out())
		v.driver.node.Wrote(v.driver.now(), c, len(c.Out()))
	}
}

func (v virtualStreams) hangup(c *node.Conn) { v.network.Close(c) }
func (v virtualStreams) dial(c *node.Conn)   { v.network.Dial(c) }
func (v virtualStreams) relink()             {}
