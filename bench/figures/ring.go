package figures

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/pace"
	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// ring loads a server with arbitrary requests. It goes round its connections: it reads the replies of one, sends the
// next batch, and turns to the next connection while the server handles the others. That takes one thread and two
// system calls per batch, and no polling. It cannot measure latency, because replies wait for their turn.
type ring struct {
	files   []*os.File // in blocking mode
	refused bool       // the expected replies are errors
	batches []batch
	next    int // index of the next batch
	buffer  []byte
}

// batch is requests that are sent together.
type batch struct {
	bytes   []byte
	replies int
}

func openRing(ctx context.Context, addr string, connections int, batches []batch) (*ring, error) {
	r := &ring{batches: batches, buffer: make([]byte, 256<<10)}
	for range connections {
		file, err := dialBlocking(ctx, addr)
		if err != nil {
			r.close()
			return nil, err
		}
		r.files = append(r.files, file)
	}
	return r, nil
}

// dialBlocking connects with a blocking socket outside Go's poller.
func dialBlocking(ctx context.Context, addr string) (*os.File, error) {
	way := access.Of(ctx)
	c, err := way.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	plain, isPlain := c.(*net.TCPConn)
	if !isPlain {
		return nil, errors.New("this group of figures does not support TLS; use --part serving")
	}
	if err := wire.Login(ctx, c, addr, way); err != nil {
		return nil, err
	}
	file, err := plain.File()
	if err != nil {
		return nil, err
	}
	file.Fd() // switches to blocking mode
	return file, nil
}

func (r *ring) close() {
	for _, file := range r.files {
		file.Close()
	}
}

// Run implements duet.Loader. It only supports closed loops, so the pacer must be nil.
func (r *ring) Run(ctx context.Context, d time.Duration, _ pace.Pacer, s *load.Sample) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	begun := time.Now()
	pending := make([]int, len(r.files)) // replies, by connection
	for i := range r.files {
		r.send(i, pending, s)
	}
	for time.Since(begun) < d && ctx.Err() == nil {
		for i := range r.files {
			r.receive(i, pending[i], s)
			r.send(i, pending, s)
		}
	}
	for i := range r.files {
		r.receive(i, pending[i], s)
	}
	s.Elapsed = time.Since(begun)
}

func (r *ring) send(i int, pending []int, s *load.Sample) {
	b := r.batches[r.next]
	r.next = (r.next + 1) % len(r.batches)
	pending[i] = b.replies
	s.Sent += uint64(b.replies)
	if _, err := r.files[i].Write(b.bytes); err != nil {
		pending[i] = 0
		s.Lost += uint64(b.replies)
	}
}

// receive reads a number of replies.
func (r *ring) receive(i, replies int, s *load.Sample) {
	c := counter{left: replies, refused: r.refused}
	for held := 0; c.left > 0; {
		n, err := r.files[i].Read(r.buffer[held:])
		if err == nil {
			held, err = c.take(r.buffer[:held+n])
		}
		if err != nil {
			s.Errors = map[string]uint64{err.Error(): uint64(replies)}
			return
		}
	}
	s.OK += uint64(replies)
}

// counter counts the values in a RESP2 stream.
type counter struct {
	left    int  // values still to come
	skip    int  // bytes still to come of a value
	refused bool // count errors only
}

// take parses b, moves an incomplete line to its front, and returns the length of that.
func (c *counter) take(b []byte) (rest int, err error) {
	whole := b
	for c.left > 0 {
		if c.skip > 0 {
			n := min(c.skip, len(b))
			if b, c.skip = b[n:], c.skip-n; c.skip > 0 {
				return 0, nil
			}
			c.left--
			continue
		}
		end := bytes.IndexByte(b, '\n')
		if end < 0 {
			return copy(whole, b), nil
		}
		line := b[:end-1]
		b = b[end+1:]
		if isError := line[0] == '-'; isError != c.refused {
			return 0, fmt.Errorf("unexpected reply %q", line)
		}
		switch line[0] {
		case '$', '*':
			n, err := strconv.Atoi(string(line[1:]))
			switch {
			case err != nil:
				return 0, fmt.Errorf("unexpected reply %q", line)
			case line[0] == '*':
				c.left += max(n, 0) - 1
			case n < 0:
				c.left--
			default:
				c.skip = n + 2
			}
		default:
			c.left--
		}
	}
	return 0, nil
}
