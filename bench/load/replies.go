package load

// handleReplies handles the replies that have arrived. It returns false if they are invalid or too long, and the
// connection has to be closed.
func (g *Generator) handleReplies(c *conn, now int64) bool {
	for c.inFlight.count > 0 {
		b := *c.inFlight.at(0) // a copy, because a redirection can make the queue grow
		buf := c.in[c.from:c.to]
		replies, used := g.expect.match(b.requests[c.done:], buf)
		if replies > 0 {
			g.answered(&b, &g.at(b.at).OK, replies, now)
		} else {
			var what outcome
			what, used = g.expect.read(b.requests[c.done], buf)
			if what == incomplete && len(buf) < len(c.in) {
				return true
			}
			if what == incomplete || what == garbage {
				g.at(b.at).Wrong++
				g.inFlight--
				c.done++
				return false
			}
			g.handleUnexpected(c, &b, what, buf[:used], now)
			replies = 1
		}
		c.from += used
		c.done += replies
		if c.done == len(b.requests) {
			c.done = 0
			c.inFlight.drop()
			c.busy = c.busy && !b.turn
		}
	}
	if c.from < c.to {
		g.sample.Surplus++ // it would count as the reply to the next request
		return false
	}
	c.from, c.to = 0, 0
	return true
}

// answered counts replies with the latency of their batch.
func (g *Generator) answered(b *batch, count *uint64, replies int, now int64) {
	if b.hidden {
		return
	}
	*count += uint64(replies)
	g.inFlight -= replies
	record(g.at(b.at).Latency, now-b.at, replies)
}

// handleUnexpected handles a reply that differs from the expected bytes, and follows redirections.
func (g *Generator) handleUnexpected(c *conn, b *batch, what outcome, reply []byte, now int64) {
	switch {
	case b.hidden:
		return // a refused ASKING shows in the reply to the next request
	case what == good:
		g.answered(b, &g.at(b.at).OK, 1, now)
	case what == missing:
		g.answered(b, &g.at(b.at).Misses, 1, now)
	case what == wrong:
		g.at(b.at).Wrong++
		g.inFlight--
	default:
		to, isRedirect := parseRedirect(reply, c.node.addr)
		if isRedirect && b.hops < maxHops {
			g.follow(to, batch{requests: b.requests[c.done : c.done+1], at: b.at, hops: b.hops + 1}, now)
			return
		}
		g.at(b.at).countError(errorCode(reply))
		if g.refusal == "" {
			g.refusal = errorText(reply)
		}
		g.inFlight--
	}
}

var askingRequest = []entry{newEntry(asking, 0)}

// follow sends a request to the node that a redirection names. Its latency continues to count.
func (g *Generator) follow(to redirect, b batch, now int64) {
	c := g.connAt(to.addr)
	if to.ask {
		g.at(b.at).Ask++
		c.inFlight.push(batch{requests: askingRequest, at: now, hidden: true})
		c.out = g.render.appendAsking(c.out)
	} else {
		g.at(b.at).Moved++
		g.refreshSlots(now)
	}
	g.resend(c, b)
}

// resend moves a request to another connection.
func (g *Generator) resend(c *conn, b batch) {
	c.inFlight.push(b)
	c.out = g.render.append(c.out, b.requests)
	g.dirty = append(g.dirty, c)
}

// connAt returns the first connection to an address, and opens one if there is none.
func (g *Generator) connAt(addr string) *conn {
	n := g.nodeAt(addr)
	if len(n.conns) == 0 {
		g.addConn(n)
	}
	return n.nextConn()
}

// reroute moves requests from a connection that is down to the nodes that now serve their slots.
func (g *Generator) reroute(c *conn) {
	waiting := c.inFlight
	c.inFlight, c.out, c.busy = queue{}, nil, false
	for i := range waiting.count {
		b := waiting.at(i)
		if b.hidden {
			continue
		}
		for k := range b.requests {
			g.resend(g.owner(b.requests[k], c.node).nextConn(),
				batch{requests: b.requests[k : k+1], at: b.at, hops: b.hops})
		}
	}
}

// connectionLost handles a broken connection. It counts all requests in flight as lost.
func (g *Generator) connectionLost(c *conn, now int64) {
	for i := range c.inFlight.count {
		if b := c.inFlight.at(i); !b.hidden {
			n := g.pending(c, i)
			g.at(b.at).Lost += uint64(n)
			g.inFlight -= n
		}
	}
	c.reset()
	c.retryAt = now + int64(retryInterval)
	g.refreshSlots(now)
}

// countUnanswered counts the requests in flight on a connection as unanswered, with their current age as latency.
func (g *Generator) countUnanswered(c *conn, now int64, count func(*Sample) *uint64) {
	for i := range c.inFlight.count {
		if b := c.inFlight.at(i); !b.hidden {
			g.answered(b, count(g.at(b.at)), g.pending(c, i), now)
		}
	}
	c.reset()
	c.retryAt = now
}

// pending is how many replies to a batch in the queue are still missing.
func (g *Generator) pending(c *conn, i int) int {
	n := len(c.inFlight.at(i).requests)
	if i == 0 {
		n -= c.done
	}
	return n
}
