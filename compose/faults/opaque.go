package faults

import (
	"bytes"
	"io"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// This file handles bus links whose bytes are not frames of Redis. They can be cut, delayed and torn like others. Since
// nobody knows where a message ends, what a filter would drop is held back until the filter is gone, as TCP would do.

// unknownType matches no filter by type.
const unknownType = bus.Type(0xffff)

// readOpaque queues the bytes of one direction as they come, and returns the error that ended it.
func (p *Proxy) readOpaque(l *link, in io.Reader, q *queue, inward bool) error {
	buffer := make([]byte, streamBytes)
	for {
		n, err := in.Read(buffer)
		if n > 0 {
			p.findDialer(l)
			delay, open := p.awaitFilters(l, inward)
			if !open || !q.push(bytes.Clone(buffer[:n]), time.Now().Add(delay)) {
				return io.EOF
			}
		}
		if err != nil {
			return err
		}
	}
}

// awaitFilters waits while all traffic of a direction is to be lost, and returns its delay.
func (p *Proxy) awaitFilters(l *link, inward bool) (delay time.Duration, open bool) {
	from, to := l.ends(inward)
	for {
		p.mutex.Lock()
		held, delay := p.rules.Frame(from, to, unknownType)
		changed := p.changed
		p.mutex.Unlock()
		if !held {
			return delay, true
		}
		select {
		case <-changed:
		case <-l.done:
			return 0, false
		}
	}
}

// findDialer asks the operating system which node has opened a link, unless that is known.
func (p *Proxy) findDialer(l *link) {
	if l.peer() != "" {
		return
	}
	p.mutex.Lock()
	addrs := map[string]string{}
	for name, f := range p.fronts {
		addrs[name] = f.addr
	}
	p.mutex.Unlock()
	who := p.dialers.Of(l.near, addrs)
	if who != "" {
		l.learn(who)
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	l.isAnonymous = who == ""
	p.knewBusLink = p.knewBusLink || who != ""
}

// CanCutBus reports whether the bus passes through the proxy, and both ends of each link with traffic are known.
func (p *Proxy) CanCutBus() bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for l := range p.links {
		if l.isAnonymous {
			return false
		}
	}
	return p.knewBusLink
}
