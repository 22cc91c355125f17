package load

// batch is a number of requests that are sent together, or a single one that was redirected.
type batch struct {
	requests []entry
	at       int64 // when it was due or, in a closed loop, sent; nanoseconds on the generator's clock
	hops     uint8 // number of redirections so far
	turn     bool  // closed loop: the next batch follows when it is answered
	hidden   bool  // our own ASKING, which is not part of the workload
}

type connState uint8

const (
	down connState = iota
	connecting
	up
)

// conn is one connection of the generator. Its batches are queued in the order they were sent.
type conn struct {
	tag    int32 // index in Generator.conns
	node   *node
	state  connState
	socket socket // nil unless it is up

	in       []byte // in[from:to] is received but not parsed
	from, to int
	out      []byte // out[sent:] is not sent yet
	sent     int

	inFlight queue
	done     int  // replies received for the first batch
	busy     bool // a closed-loop batch is in flight

	secured *secured // nil: plain text
	attempt int      // number of the current attempt to connect; results of earlier ones are ignored

	unsent  []int64 // for each batch added to out since the last flush, when it could have been sent
	retryAt int64   // when to reconnect
}

// Receive buffers have room for at least one whole reply and the start of the next.
const (
	minInputBytes = 64 << 10
	replyOverhead = 64
)

func newConn(tag int32, n *node, w Workload) *conn {
	reply := max(1, w.KeysPerRequest) * (w.ValueBytes + replyOverhead)
	return &conn{tag: tag, node: n, in: make([]byte, max(minInputBytes, 2*reply))}
}

// flush sends what the socket accepts, and waits for room for the rest. It returns false if the connection is broken.
func (c *conn) flush() bool {
	if c.state != up {
		return true
	}
	for c.sent < len(c.out) || c.secured.hasUnsent() {
		n, alive := c.send(c.out[c.sent:])
		c.sent += n
		if !alive {
			return false
		}
		if n == 0 && (c.sent < len(c.out) || c.secured.hasUnsent()) {
			return c.socket.wantRoom(true)
		}
	}
	c.out, c.sent = c.out[:0], 0
	return c.socket.wantRoom(false)
}

// send passes bytes to the socket, which may accept only some.
func (c *conn) send(b []byte) (n int, alive bool) {
	if c.secured != nil {
		return c.secured.send(b)
	}
	return c.socket.send(b)
}

// receive reads once. It returns false if the connection is broken.
func (c *conn) receive() (alive bool) {
	if c.from > 0 && c.to > len(c.in)/2 {
		c.to = copy(c.in, c.in[c.from:c.to])
		c.from = 0
	}
	var n int
	if c.secured != nil {
		n, alive = c.secured.receive(c.in[c.to:])
	} else {
		n, alive = c.socket.receive(c.in[c.to:])
	}
	c.to += n
	return alive
}

// reset closes the socket and resets the connection's state.
func (c *conn) reset() {
	if c.socket != nil {
		c.socket.close()
	}
	c.socket, c.state, c.busy, c.secured = nil, down, false, nil
	c.from, c.to, c.done, c.sent = 0, 0, 0, 0
	c.out, c.unsent = c.out[:0], c.unsent[:0]
	c.inFlight.clear()
}

// queue is a ring buffer of batches.
type queue struct {
	ring        []batch // the length is a power of two
	head, count int
}

func (q *queue) push(b batch) {
	if q.count == len(q.ring) {
		bigger := make([]batch, max(4, 2*len(q.ring)))
		for i := range q.count {
			bigger[i] = *q.at(i)
		}
		q.ring, q.head = bigger, 0
	}
	q.count++
	*q.at(q.count - 1) = b
}

func (q *queue) at(i int) *batch { return &q.ring[(q.head+i)&(len(q.ring)-1)] }

func (q *queue) drop() {
	q.head = (q.head + 1) & (len(q.ring) - 1)
	q.count--
}

func (q *queue) clear() { q.head, q.count = 0, 0 }
