package engine

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// startOracle starts redis-server in cluster mode with all slots, as the reference for these tests. Its cluster takes
// two seconds to be up, so the tests run in parallel.
func startOracle(t *testing.T) *oracle.Server {
	t.Helper()
	t.Parallel()
	redis := oracle.Start(t, "--cluster-enabled", "yes", "--enable-debug-command", "yes")
	redis.Must("CLUSTER ADDSLOTSRANGE 0 16383")
	for !strings.Contains(redis.Must("CLUSTER INFO"), "cluster_state:ok") {
		time.Sleep(50 * time.Millisecond)
	}
	return redis
}

func releaseOfServer(redis *oracle.Server) release.Server {
	return release.OfInfo(redis.Must("INFO server"))
}

// rawConn is a client that returns the bytes of replies.
type rawConn struct {
	t    *testing.T
	conn net.Conn
	r    *bufio.Reader
}

func connect(t *testing.T, redis *oracle.Server) *rawConn {
	t.Helper()
	conn := redis.Dial()
	t.Cleanup(func() { conn.Close() }) // at the end of the subtest, before the server stops
	return &rawConn{t, conn, bufio.NewReaderSize(conn, 1<<20)}
}

// send sends a request and reads no reply.
func (c *rawConn) send(args ...string) {
	c.t.Helper()
	if _, err := c.conn.Write(resp.AppendCommandStrings(nil, args...)); err != nil {
		c.t.Fatal(err)
	}
}

// do sends a request and reads one reply.
func (c *rawConn) do(args ...string) []byte {
	c.t.Helper()
	c.send(args...)
	return c.read()
}

// hangLimit ends the wait for a redis-server that does not answer. On a busy machine, one reply may take many seconds.
const hangLimit = 5 * time.Minute

// read reads a reply or push message.
func (c *rawConn) read() []byte {
	c.t.Helper()
	c.conn.SetReadDeadline(time.Now().Add(hangLimit))
	b, err := readValue(c.r, nil)
	if err != nil {
		c.t.Fatalf("reading from redis-server: %v (after %q)", err, b)
	}
	return b
}

// readValue appends a RESP value to dst.
func readValue(r *bufio.Reader, dst []byte) ([]byte, error) {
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
		if dst, err = readValue(r, dst); err != nil {
			return dst, err
		}
	}
	return dst, nil
}
