package faults

import (
	"errors"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// busLink forwards a cluster bus link in both directions, frame by frame.
func (p *Proxy) busLink(f *front, conn net.Conn) {
	l := p.connect(f, conn, false)
	if l == nil {
		return
	}
	defer p.forget(l)
	var both sync.WaitGroup
	both.Go(func() { p.readFrames(l, l.near, l.node, true) })
	both.Go(func() { p.readFrames(l, l.node, l.near, false) })
	both.Wait()
}

// readFrames queues the frames of one direction until either end closes. If the bytes are not a frame, it queues the
// rest without parsing it.
func (p *Proxy) readFrames(l *link, from, to net.Conn, inward bool) {
	q, in := newQueue(), bus.NewReader(from)
	var writing sync.WaitGroup
	writing.Go(func() { p.writeFrames(l, q, to) })
	var last error
	for last == nil {
		var raw []byte
		if raw, last = in.Raw(); last != nil {
			break
		}
		if pass, due := p.check(l, raw, inward); pass && !q.push(raw, due) {
			last = io.EOF
		}
	}
	if noFrame := (*bus.NoFrame)(nil); errors.As(last, &noFrame) {
		last = p.readOpaque(l, in.Rest(), q, inward)
	}
	q.close()
	if !errors.Is(last, io.EOF) {
		p.end(l)
	}
	writing.Wait()
	p.end(l)
}

// writeFrames writes queued frames when they are due and the nodes are not cut off from each other.
func (p *Proxy) writeFrames(l *link, q *queue, to net.Conn) {
	defer q.close()
	for {
		next, more := q.first()
		if !more {
			return
		}
		if wait := time.Until(next.due); wait > 0 {
			timer := time.NewTimer(wait)
			select {
			case <-timer.C:
			case <-l.done:
				timer.Stop()
				return
			}
		}
		if !p.await(l) {
			return
		}
		if err := p.write(to, next.bytes, true); err != nil {
			l.close()
			return
		}
		q.done()
	}
}

// check identifies the sender of a frame, applies the rules to it, and logs it.
func (p *Proxy) check(l *link, raw []byte, inward bool) (pass bool, due time.Time) {
	now := time.Now()
	frame, err := bus.Parse(raw)
	if err == nil && inward && !frame.IsLight() {
		if who := p.nodeAt(int(frame.BusPort)); who != "" {
			l.learn(who)
		}
	}
	from, to := l.ends(inward)
	kind := unknownType
	if frame != nil {
		kind = frame.Type.Plain()
	}
	p.mutex.Lock()
	p.knewBusLink = p.knewBusLink || from != "" && to != ""
	drop, delay := p.rules.Frame(from, to, kind)
	watchers := slices.Collect(maps.Keys(p.watchers))
	p.mutex.Unlock()
	if err == nil {
		seen := bus.Seen{At: now, From: from, To: to, Frame: frame, Dropped: drop}
		p.Log.Add(seen)
		for _, watch := range watchers {
			(*watch)(seen)
		}
	}
	return !drop, now.Add(delay)
}

// Watch calls watch with each frame before it is forwarded, until stop is called. Each link calls it from goroutines of
// its own, and waits for it.
func (p *Proxy) Watch(watch func(bus.Seen)) (stop func()) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.watchers[&watch] = true
	return func() {
		p.mutex.Lock()
		defer p.mutex.Unlock()
		delete(p.watchers, &watch)
	}
}
