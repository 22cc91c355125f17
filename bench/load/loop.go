package load

import (
	"context"
	"time"
)

// Limits of the loop.
const (
	tickInterval  = 10 * time.Millisecond // for timeouts, reconnects and new slot maps
	retryInterval = 50 * time.Millisecond // between attempts to connect
	catchUp       = 512                   // batches to send before checking for replies again
	maxInFlight   = 1 << 22               // requests; further ones wait, while their latency counts
	maxHops       = 16                    // redirections of one request
)

// loop runs until the time is over and the last replies have arrived.
func (g *Generator) loop(ctx context.Context, d time.Duration, s *Sample) {
	defer g.network.account()(s)
	g.begin(d, s)
	for g.running || g.inFlight > 0 {
		now := g.turn()
		if g.running && (now >= g.stopAt || ctx.Err() != nil || g.isExhausted()) {
			g.stopAt = min(now, g.stopAt)
			g.running = g.hasOverdue()
		}
		if now > g.stopAt+int64(g.config.Timeout) {
			break
		}
	}
	g.end()
}

func (g *Generator) begin(d time.Duration, s *Sample) {
	now := g.now()
	g.sample, g.begun, g.heldAt, g.stopAt, g.running, g.inFlight = s, now, now, now+int64(d), true, 0
	if g.schedule != nil {
		return
	}
	for _, c := range g.conns {
		g.takeTurn(c, now)
	}
}

// end counts unanswered requests with their age, and reconnects their connections.
func (g *Generator) end() {
	now := g.now()
	for _, c := range g.conns {
		if c.inFlight.count > 0 {
			g.countUnanswered(c, now, func(s *Sample) *uint64 { return &s.Unanswered })
			g.connect(c)
		}
	}
	for ; g.hasOverdue(); g.schedule.Advance() { // too many were unanswered to send these
		s := g.at(g.begun + g.schedule.Due())
		s.Sent += uint64(g.config.Pipeline)
		s.Unanswered += uint64(g.config.Pipeline)
		record(s.Latency, now-g.begun-g.schedule.Due(), g.config.Pipeline)
	}
	g.sample.Elapsed += time.Duration(now - g.begun)
}

// hasOverdue reports whether a request that was due before the end has not been sent.
func (g *Generator) hasOverdue() bool {
	return g.schedule != nil && g.begun+g.schedule.Due() < g.stopAt
}

// isExhausted reports whether all entries have been sent, if they are used only once. It also returns true after a
// failure, when continuing is pointless.
func (g *Generator) isExhausted() bool {
	if !g.nodes[0].once || g.sample.Failed() > 0 {
		return g.nodes[0].once
	}
	for _, n := range g.nodes {
		if n.cursor < n.circle {
			return false
		}
	}
	return true
}

// turn is one iteration of the loop. It returns the time.
func (g *Generator) turn() int64 {
	limit := maxWait
	if g.schedule != nil && g.running {
		limit = g.issueDue()
	}
	for _, e := range g.network.wait(limit) {
		g.serve(g.conns[e.tag], e)
	}
	g.adoptConnections()
	g.flush()
	now := g.now()
	if now >= g.tickAt {
		g.tick(now)
	}
	return now
}

// issueDue sends what is due, and returns the time until the next request.
func (g *Generator) issueDue() time.Duration {
	now := g.now()
	for range catchUp {
		due := g.begun + g.schedule.Due()
		if due > now || due >= g.stopAt {
			g.flush()
			return time.Duration(due - g.now())
		}
		if g.inFlight >= maxInFlight {
			g.heldAt = now
			break
		}
		n := draw(g.nodes, g.random)
		c := n.nextConn()
		c.unsent = append(c.unsent, max(due, g.heldAt))
		g.enqueue(c, batch{requests: n.take(g.config.Pipeline), at: due})
		g.schedule.Advance()
	}
	g.flush()
	return 0
}

// issue counts a batch as sent, and adds it to a connection's queue.
func (g *Generator) issue(c *conn, b batch) {
	g.at(b.at).Sent += uint64(len(b.requests))
	g.inFlight += len(b.requests)
	c.inFlight.push(b)
}

// enqueue issues a batch that is sent with the next flush.
func (g *Generator) enqueue(c *conn, b batch) {
	g.issue(c, b)
	c.out = g.render.append(c.out, b.requests)
	g.dirty = append(g.dirty, c)
}

// takeTurn sends the next batch of a connection in a closed loop, directly from a buffer that all connections share, so
// that it stays in the processor's cache.
func (g *Generator) takeTurn(c *conn, now int64) {
	if c.state != up || c.busy || !g.running || g.schedule != nil {
		return
	}
	requests := c.node.take(g.config.Pipeline)
	if len(requests) == 0 {
		return
	}
	c.busy = true
	g.issue(c, batch{requests: requests, at: now, turn: true})
	g.scratch = g.render.append(g.scratch[:0], requests)
	rest := g.scratch
	if len(c.out) == 0 {
		n, alive := c.send(rest)
		if !alive {
			g.connectionLost(c, now)
			return
		}
		rest = rest[n:]
	}
	if len(rest) > 0 || c.secured.hasUnsent() {
		c.out = append(c.out, rest...)
		g.dirty = append(g.dirty, c)
	}
}

// flush sends what was enqueued, and records how late that is.
func (g *Generator) flush() {
	for _, c := range g.dirty {
		alive := c.flush()
		now := int64(0)
		for _, due := range c.unsent {
			if now == 0 {
				now = g.now()
			}
			record(g.at(due).Lateness, now-due, 1)
		}
		c.unsent = c.unsent[:0]
		if !alive {
			g.connectionLost(c, g.now())
		}
	}
	g.dirty = g.dirty[:0]
}

// serve handles an event of a connection.
func (g *Generator) serve(c *conn, e event) {
	if c.state != up {
		return // closed since the event was reported
	}
	if e.writable {
		g.dirty = append(g.dirty, c)
	}
	if !e.readable {
		return
	}
	alive := c.receive()
	now := g.now()
	if !alive || !g.handleReplies(c, now) {
		g.connectionLost(c, now)
		return
	}
	g.takeTurn(c, now)
}

// tick handles timeouts, reconnects and new slot maps.
func (g *Generator) tick(now int64) {
	g.tickAt = now + int64(tickInterval)
	if !g.nodes[0].once {
		g.adoptSlots()
	}
	for _, c := range g.conns {
		if c.inFlight.count > 0 && now-c.inFlight.at(0).at > int64(g.config.Timeout) {
			g.countUnanswered(c, now, func(s *Sample) *uint64 { return &s.Timeouts })
		}
		if c.state == down && now >= c.retryAt {
			g.connect(c)
		}
	}
}
