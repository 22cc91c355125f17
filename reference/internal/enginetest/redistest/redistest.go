// Package redistest talks to redis-server for tests that compare replies byte by byte.
package redistest

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Start starts redis-server in cluster mode with all slots, as the reference for these tests. Its cluster takes
// two seconds to be up, so the tests run in parallel.
func Start(t *testing.T) *oracle.Server {
	t.Helper()
	t.Parallel()
	redis := oracle.Start(t, "--cluster-enabled", "yes", "--enable-debug-command", "yes")
	redis.Must("CLUSTER ADDSLOTSRANGE 0 16383")
	for !strings.Contains(redis.Must("CLUSTER INFO"), "cluster_state:ok") {
		time.Sleep(50 * time.Millisecond)
	}
	return redis
}

// Release returns the release of a server.
func Release(redis *oracle.Server) release.Server {
	return release.OfInfo(redis.Must("INFO server"))
}

// Conn is a client that returns the bytes of replies.
type Conn struct {
	t *testing.T
	net.Conn
	Reader *bufio.Reader
}

// Connect opens a connection for the rest of a test.
func Connect(t *testing.T, redis *oracle.Server) *Conn {
	t.Helper()
	conn := redis.Dial()
	t.Cleanup(func() { conn.Close() }) // at the end of the subtest, before the server stops
	return &Conn{t, conn, bufio.NewReaderSize(conn, 1<<20)}
}

// Send sends a request and reads no reply.
func (c *Conn) Send(args ...string) {
	c.t.Helper()
	if _, err := c.Conn.Write(resp.AppendCommandStrings(nil, args...)); err != nil {
		c.t.Fatal(err)
	}
}

// Do sends a request and reads one reply.
func (c *Conn) Do(args ...string) []byte {
	c.t.Helper()
	c.Send(args...)
	return c.Receive()
}

// HangLimit ends the wait for a redis-server that does not answer. On a busy machine, one reply may take many seconds.
const HangLimit = 5 * time.Minute

// Receive reads a reply or push message.
func (c *Conn) Receive() []byte {
	c.t.Helper()
	c.Conn.SetReadDeadline(time.Now().Add(HangLimit))
	b, err := ReadValue(c.Reader, nil)
	if err != nil {
		c.t.Fatalf("reading from redis-server: %v (after %q)", err, b)
	}
	return b
}

// ReadValue appends a RESP value to dst.
func ReadValue(r *bufio.Reader, dst []byte) ([]byte, error) {
	line, err := r.ReadBytes('\n')
	// Since Redis 7.2 errors of scripts can contain line feeds.
	for err == nil && !bytes.HasSuffix(line, []byte("\r\n")) {
		var more []byte
		more, err = r.ReadBytes('\n')
		line = append(line, more...)
	}
	dst = append(dst, line...)
	if err != nil {
		return dst, err
	}
	if bytes.HasPrefix(line, []byte("$EOF:")) {
		return dst, nil // it is followed by a snapshot of unknown length
	}
	n := 0
	if bytes.IndexByte([]byte("$=*~>%"), line[0]) >= 0 {
		if n, err = strconv.Atoi(string(bytes.TrimSpace(line[1:]))); err != nil {
			return dst, err
		}
	}
	switch line[0] {
	case '$', '=':
		if n < 0 {
			return dst, nil
		}
		at := len(dst)
		dst = append(dst, make([]byte, n+2)...)
		_, err = io.ReadFull(r, dst[at:])
		return dst, err
	case '%':
		n *= 2
	}
	for range n {
		if dst, err = ReadValue(r, dst); err != nil {
			return dst, err
		}
	}
	return dst, nil
}

// SortedLines sorts the elements of a reply.
func SortedLines(reply []byte) []string {
	lines := strings.Split(string(reply), "\r\n")
	slices.Sort(lines)
	return lines
}
