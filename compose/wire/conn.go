package wire

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
)

// Exchange is a request and its reply, for traces and reports.
type Exchange struct {
	At      time.Time // when the request was sent, or a message without one was received
	Node    string    // the dialled address
	Request []string  // nil for what Receive returned
	Reply   Value     // has no Kind if there was none: after Send, or if Err is set
	Err     error     // connection error
}

// Conn is one connection to a node. One goroutine may call Send while another calls Receive; Do and Pipeline use both
// and need the connection to themselves.
//
// Errors are connection errors only. Error replies are Values. After an error in the middle of a request or reply,
// every later call returns the same error: dial again.
type Conn struct {
	addr  string
	conn  net.Conn
	way   access.Access
	lens  Lens // nil: none
	trace func(Exchange)

	reading sync.Mutex
	parser  Parser
	buffer  []byte  // received, not yet parsed
	room    []byte  // start of buffer's memory, to be reused once everything is parsed
	pushes  []Value // RESP3 pushes that arrived while Do waited for its reply

	state  sync.Mutex
	broken error
}

// readChunkBytes is the least room for one read from the socket.
const readChunkBytes = 8 << 10

// Dial connects to host:port as the context says (access.With), and authenticates if that has a password. It sends
// nothing else.
func Dial(ctx context.Context, addr string) (*Conn, error) {
	way := access.Of(ctx)
	conn, err := way.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	c := &Conn{addr: addr, conn: conn, way: way, lens: lensOf(ctx)}
	if err := c.Login(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return c, nil
}

// Login authenticates, as Dial does; RESET undoes it. Traces do not show it. As in redis-cli, a server without a
// password is not an error.
func (c *Conn) Login(ctx context.Context) error {
	command := c.way.Login()
	if command == nil {
		return nil
	}
	err := c.write(ctx, AppendCommand(nil, command...))
	var reply Value
	if err == nil {
		reply, err = c.next(ctx)
	}
	if err != nil {
		return fmt.Errorf("logging in at %s: %w", c.addr, c.way.Explain(ctx, c.addr, err))
	}
	if !reply.IsError() || strings.Contains(reply.Text, "without any password configured") ||
		strings.Contains(reply.Text, "no password is set") {
		return nil
	}
	return c.way.Refused(c.addr, reply.Text)
}

// Login authenticates on a connection that the caller continues to use.
func Login(ctx context.Context, conn net.Conn, addr string, way access.Access) error {
	return (&Conn{addr: addr, conn: conn, way: way}).Login(ctx)
}

// Addr is the address that was dialled.
func (c *Conn) Addr() string { return c.addr }

// LocalAddr is the address the node sees.
func (c *Conn) LocalAddr() string { return c.conn.LocalAddr().String() }

// CertificateEnds is the earliest expiry among the server's certificates; zero without TLS.
func (c *Conn) CertificateEnds() (first time.Time) {
	secured, isTLS := c.conn.(*tls.Conn)
	if !isTLS {
		return first
	}
	for _, certificate := range secured.ConnectionState().PeerCertificates {
		if first.IsZero() || certificate.NotAfter.Before(first) {
			first = certificate.NotAfter
		}
	}
	return first
}

// Explain explains an error of this connection if the cause is known. See access.Access.Explain.
func (c *Conn) Explain(ctx context.Context, err error) error { return c.way.Explain(ctx, c.addr, err) }

// Trace calls f for every further exchange. Set it before the connection is used. f must not use the connection.
func (c *Conn) Trace(f func(Exchange)) { c.trace = f }

// Do sends one command and returns its reply. It keeps RESP3 pushes that arrive first for Receive, unless they are the
// reply: SUBSCRIBE and similar commands are answered by a push.
func (c *Conn) Do(ctx context.Context, args ...string) (Value, error) {
	replies, err := c.Pipeline(ctx, args)
	if err != nil {
		return Value{}, err
	}
	return replies[0], nil
}

// explainError adds the likely cause to a connection error.
func explainError(err error) error {
	switch {
	case errors.Is(err, io.EOF):
		return fmt.Errorf("the server closed the connection: %w", err)
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("no answer in time: %w", err)
	}
	return err
}

// Pipeline sends all commands in one write and returns their replies in order.
func (c *Conn) Pipeline(ctx context.Context, commands ...[]string) ([]Value, error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	at := time.Now()
	var request []byte
	unseen := make([][][]string, len(commands)) // what the lens adds after each command
	for i, args := range commands {
		sent := args
		if c.lens != nil {
			var err error
			if sent, unseen[i], err = c.lens.Request(args); err != nil {
				return nil, err
			}
		}
		request = AppendCommand(request, sent...)
		for _, more := range unseen[i] {
			request = AppendCommand(request, more...)
		}
	}
	err := c.write(ctx, request)
	replies := make([]Value, 0, len(commands))
	for i, args := range commands {
		var reply Value
		if err == nil {
			reply, err = c.reply(ctx, args)
		}
		for _, more := range unseen[i] {
			if err == nil {
				_, err = c.reply(ctx, more)
			}
		}
		c.record(Exchange{At: at, Node: c.addr, Request: args, Reply: reply, Err: err})
		if err != nil {
			return nil, c.failStream(fmt.Errorf("%s: %w", describe(args), explainError(err)))
		}
		replies = append(replies, reply)
	}
	return replies, nil
}

// Send sends one command without waiting. Receive returns its reply.
func (c *Conn) Send(args ...string) error {
	at, sent := time.Now(), args
	if c.lens != nil {
		var err error
		if sent, _, err = c.lens.Request(args); err != nil {
			return err
		}
	}
	err := c.write(context.Background(), AppendCommand(nil, sent...))
	c.record(Exchange{At: at, Node: c.addr, Request: args, Err: err})
	return err
}

// SendRaw sends bytes as they are, for requests that no client would send.
func (c *Conn) SendRaw(b []byte) error {
	if c.lens != nil {
		var err error
		if b, err = c.lens.Raw(b); err != nil {
			return err
		}
	}
	return c.write(context.Background(), b)
}

// Receive returns the next reply or push. If ctx ends first, nothing is lost, not even part of a reply: call it again.
func (c *Conn) Receive(ctx context.Context) (Value, error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	if len(c.pushes) > 0 {
		v := c.pushes[0]
		c.pushes = c.pushes[1:]
		return v, nil
	}
	v, err := c.next(ctx)
	c.record(Exchange{At: time.Now(), Node: c.addr, Reply: v, Err: err})
	if err != nil {
		return Value{}, fmt.Errorf("receiving from %s: %w", c.addr, err)
	}
	return v, nil
}

// ReceiveRaw returns at least one byte as received, for replies that may not be RESP. It must not follow a Receive that
// was interrupted within a reply.
func (c *Conn) ReceiveRaw(ctx context.Context) ([]byte, error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	if len(c.buffer) == 0 {
		if err := c.fill(ctx); err != nil {
			return nil, fmt.Errorf("receiving from %s: %w", c.addr, err)
		}
	}
	b := c.buffer
	c.buffer, c.room = nil, nil
	return b, nil
}

// Close closes the connection. Pending calls return at once.
func (c *Conn) Close() error { return c.conn.Close() }

// AppendCommand appends a command as an array of bulk strings, the only form that clients send.
func AppendCommand(dst []byte, args ...string) []byte {
	const framing = len("$123456\r\n\r\n") // of all but very long arguments
	size := framing
	for _, arg := range args {
		size += framing + len(arg)
	}
	dst = append(slices.Grow(dst, size), '*')
	dst = strconv.AppendInt(dst, int64(len(args)), 10)
	for _, arg := range args {
		dst = append(dst, "\r\n$"...)
		dst = strconv.AppendInt(dst, int64(len(arg)), 10)
		dst = append(append(dst, "\r\n"...), arg...)
	}
	return append(dst, "\r\n"...)
}

// reply returns the reply to a command, and sets other pushes aside.
func (c *Conn) reply(ctx context.Context, args []string) (Value, error) {
	for {
		v, err := c.next(ctx)
		if err != nil || v.Kind != Push || confirms(v, args) {
			return v, err
		}
		c.record(Exchange{At: time.Now(), Node: c.addr, Reply: v})
		c.pushes = append(c.pushes, v)
	}
}

// subscriptions are the commands that RESP3 answers by a push which begins with the command's name.
var subscriptions = []string{"subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe"}

func confirms(push Value, args []string) bool {
	if len(args) == 0 || len(push.Items) == 0 {
		return false
	}
	name := strings.ToLower(args[0])
	return push.Items[0].Text == name && slices.Contains(subscriptions, name)
}

// next reads until one value is complete.
func (c *Conn) next(ctx context.Context) (Value, error) {
	for {
		v, n, ok, err := c.parser.Next(c.buffer)
		c.buffer = c.buffer[n:]
		if ok && c.lens != nil {
			v = c.lens.Reply(v)
		}
		if ok || err != nil {
			return v, err
		}
		if err := c.fill(ctx); err != nil {
			return Value{}, err
		}
	}
}

// fill reads once from the socket.
func (c *Conn) fill(ctx context.Context) error {
	if err := c.failure(); err != nil {
		return err
	}
	if len(c.buffer) == 0 {
		c.buffer = c.room
	}
	if cap(c.buffer)-len(c.buffer) < readChunkBytes {
		grown := make([]byte, len(c.buffer), 2*(len(c.buffer)+readChunkBytes))
		copy(grown, c.buffer)
		c.buffer, c.room = grown, grown[:0]
	}
	room := c.buffer[len(c.buffer):cap(c.buffer)]
	n, err := withDeadline(ctx, c.conn.SetReadDeadline, func() (int, error) { return c.conn.Read(room) })
	c.buffer = c.buffer[:len(c.buffer)+n]
	if n > 0 {
		return nil // an error that came with data will come again
	}
	return err
}

func (c *Conn) write(ctx context.Context, b []byte) error {
	if err := c.failure(); err != nil {
		return err
	}
	_, err := withDeadline(ctx, c.conn.SetWriteDeadline, func() (int, error) { return c.conn.Write(b) })
	if err != nil {
		return c.failStream(fmt.Errorf("sending to %s: %w", c.addr, err))
	}
	return nil
}

// withDeadline runs a blocking operation that ends with ctx, by deadline or by cancellation.
func withDeadline(ctx context.Context, setDeadline func(time.Time) error, operation func() (int, error)) (int, error) {
	if err := context.Cause(ctx); err != nil {
		return 0, err
	}
	deadline, _ := ctx.Deadline()
	if err := setDeadline(deadline); err != nil {
		return 0, err
	}
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		setDeadline(time.Unix(1, 0))
		close(interrupted)
	})
	n, err := operation()
	if !stop() {
		<-interrupted // otherwise the callback could change the deadline of the next operation
	}
	var timeout net.Error
	if errors.As(err, &timeout) && timeout.Timeout() {
		if cause := context.Cause(ctx); cause != nil {
			return n, cause
		}
		return n, context.DeadlineExceeded // the socket's timer fired just before the context's
	}
	return n, err
}

// record traces an exchange, with the connection's password hidden: replies such as that of CONFIG GET contain it.
func (c *Conn) record(e Exchange) {
	if c.trace == nil {
		return
	}
	if c.way.Password != "" {
		e.Request, e.Reply = slices.Clone(e.Request), e.Reply.With(c.way.HideIn)
		for i, word := range e.Request {
			e.Request[i] = c.way.HideIn(word)
		}
	}
	c.trace(e)
}

func (c *Conn) failure() error {
	c.state.Lock()
	defer c.state.Unlock()
	return c.broken
}

// failStream makes the first error that desynchronized the stream the result of all later calls.
func (c *Conn) failStream(err error) error {
	c.state.Lock()
	defer c.state.Unlock()
	if c.broken == nil {
		c.broken = err
	}
	return err
}

// describe names a command in an error without its payload.
func describe(args []string) string {
	const shownWords, shownBytes = 3, 60
	text := strings.Join(args[:min(len(args), shownWords)], " ")
	if len(text) > shownBytes {
		text = text[:shownBytes]
	}
	return strconv.Quote(text)
}
