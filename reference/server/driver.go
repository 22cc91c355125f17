package server

import (
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/node"
)

// driver is the part that all event loops share. They differ only in how they transfer data.
type driver struct {
	node      *node.Node
	config    *config.Config
	saveNodes func(content []byte, sync bool) error // writes nodes.conf
	dumper    *dumper
	appender  *appender
	pager     *pager
	log       *logger
	oom       *oomScore
	start     time.Time
	clock     func() time.Time
	ready     chan struct{} // closed when the node has loaded its data
	isReady   bool
	killing   <-chan struct{} // closed by Kill
	killed    bool            // Kill was called: drop everything
	exit      *node.Exit      // set when the node stops
	links     Links
	security  atomic.Pointer[security] // TLS configuration; nil: no TLS
	heldDials []*node.Conn             // see holdDial
	stopping  bool                     // a shutdown is in progress
	stayed    atomic.Bool              // a shutdown was aborted, or has failed
	alone     bool                     // the only node of a process with several processors
	at        clock.Instant            // last result of now
}

// streams transfers the data of Conns.
type streams interface {
	// flush writes c.Out as far as the socket accepts it, and continues when it accepts more.
	flush(c *node.Conn)
	// hangup closes c, after sending c.Out if the node asked for that.
	hangup(c *node.Conn)
	// dial connects c, or waits until its link is healed.
	dial(c *node.Conn)
	// relink applies changes of cut links.
	relink()
}

// now reads both clocks.
func (d *driver) now() clock.Instant {
	t := d.clock()
	d.at = clock.Instant{Mono: clock.Millis(t.Sub(d.start) / time.Millisecond), Wall: clock.Millis(t.UnixMilli())}
	return d.at
}

// over reports whether the loop has to stop.
func (d *driver) over() bool { return d.killed || d.exit != nil }

// sleep blocks, unless the node is killed meanwhile.
func (d *driver) sleep(micros clock.Micros) {
	select {
	case <-time.After(time.Duration(micros) * time.Microsecond):
	case <-d.killing:
	}
}

// appendToFile carries out Effects.Append, and reports whether the turn may go on.
func (d *driver) appendToFile(effects *node.Effects) bool {
	step := effects.Append
	if step == nil {
		return true
	}
	effects.Append = nil // it is done, even if the other effects have to be repeated
	d.exit = d.appendStep(step)
	return d.exit == nil
}

func (d *driver) appendStep(step *command.AppendStep) *node.Exit {
	files := step.Switch
	if files != nil && files.First {
		if exit := d.node.FilesSwitched(d.at, d.appender.change(files)); exit != nil {
			return exit
		}
		files = nil
	}
	written, err := d.appender.write(step.Data, step.Sync)
	if step.Flush {
		d.appender.flush()
	}
	if exit := d.node.Appended(d.at, written, err); exit != nil || err != nil || files == nil {
		return exit
	}
	return d.node.FilesSwitched(d.at, d.appender.change(files))
}

// dump carries out a step of a snapshot, or queues it.
func (d *driver) dump(step command.DumpStep) {
	if step.AtOnce {
		d.node.Dumped(d.at, step.Run, d.dumper.now(step))
		return
	}
	d.dumper.do(step)
}

// turn runs the due work of the node and carries out its Effects, in the order that reference/node requires. It returns
// how long the loop may sleep.
func (d *driver) turn(s streams) time.Duration {
	now := d.now()
	effects := d.node.Turn(now)
	if effects.Sleep > 0 {
		d.sleep(effects.Sleep)
		now = d.now()
	}
	if !d.appendToFile(effects) {
		return 0
	}
	if effects.Save != nil {
		err := d.saveNodes(effects.Save, effects.Sync)
		d.node.Saved(now, err)
		if err != nil {
			// Saving has failed, so only the replies to the failure itself may be sent in this turn.
			d.log.print(node.Warning, err.Error())
			if effects = d.node.Turn(now); !d.appendToFile(effects) {
				return 0
			}
		}
	}
	d.log.replica.Store(d.node.IsReplica())
	d.oom.follow(d.node.IsReplica())
	if stopping := d.node.Stopping(); stopping != d.stopping {
		d.stopping = stopping
		d.stayed.Store(!stopping)
	}
	if !d.node.Loading() {
		d.pager.loaded()
		if !d.isReady {
			d.isReady = true
			close(d.ready)
		}
	}
	for _, line := range effects.Log {
		d.log.print(line.Level, line.Text)
	}
	for _, step := range effects.Dump {
		d.dump(step)
	}
	if effects.Exit != nil && effects.Exit.Code != 0 {
		d.exit = effects.Exit
		return 0
	}
	for _, c := range effects.Write {
		s.flush(c)
	}
	for _, c := range effects.Close {
		s.hangup(c)
	}
	for _, c := range effects.Dial {
		s.dial(c)
	}
	d.exit = effects.Exit
	return max(0, time.Duration(effects.Deadline-now.Mono)*time.Millisecond)
}
