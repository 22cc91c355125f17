package load

import (
	"crypto/tls"
	"net"
)

// secured is the TLS state of a connection. crypto/tls reads received bytes from memory, and writes bytes to be sent to
// memory, so that the loop never blocks.
type secured struct {
	*tls.Conn
	transport *transport
}

const (
	recordMax    = 16<<10 + 256 // largest TLS record
	receivedMax  = 64 << 10     // read from the kernel at a time
	sealedAtOnce = 64 << 10
)

// transport is the connection under TLS. During the handshake it is a net.Conn. After that it has a socket, and returns
// wouldBlock where it would block.
type transport struct {
	net.Conn
	socket   socket // nil: not yet
	in       []byte
	out      []byte
	received []byte // shared by all connections, so that it stays in the processor's cache
}

// wouldBlock is a temporary error, after which crypto/tls can continue.
type wouldBlock struct{}

func (wouldBlock) Error() string   { return "nothing has arrived yet" }
func (wouldBlock) Timeout() bool   { return true }
func (wouldBlock) Temporary() bool { return true }

func (b *transport) Read(into []byte) (int, error) {
	if b.socket == nil {
		return b.Conn.Read(into)
	}
	if len(b.in) == 0 {
		return 0, wouldBlock{}
	}
	n := copy(into, b.in)
	b.in = b.in[n:]
	return n, nil
}

func (b *transport) Write(text []byte) (int, error) {
	if b.socket == nil {
		return b.Conn.Write(text)
	}
	b.out = append(b.out, text...)
	return len(text), nil
}

// hasUnsent reports whether there is encrypted data that was not sent.
func (s *secured) hasUnsent() bool { return s != nil && len(s.transport.out) > 0 }

// send encrypts and sends. The next call sends what the socket did not accept; it may have no new data.
func (s *secured) send(b []byte) (taken int, alive bool) {
	if alive := s.drain(); !alive || s.hasUnsent() || len(b) == 0 {
		return 0, alive
	}
	taken = min(len(b), sealedAtOnce)
	if _, err := s.Write(b[:taken]); err != nil {
		return 0, false
	}
	return taken, s.drain()
}

// drain sends encrypted data, as far as there is room.
func (s *secured) drain() (alive bool) {
	for t := s.transport; len(t.out) > 0; {
		n, alive := t.socket.send(t.out)
		if n == 0 || !alive {
			return alive
		}
		t.out = t.out[:copy(t.out, t.out[n:])]
	}
	return true
}

// receive reads once from the socket and decrypts all complete records. It reads no more than fits into the buffer
// after decryption, including the start of an earlier record.
func (s *secured) receive(into []byte) (n int, alive bool) {
	room := min(len(s.transport.received), max(1, len(into)-recordMax))
	got, alive := s.transport.socket.receive(s.transport.received[:room])
	if got == 0 {
		return 0, alive
	}
	s.transport.in = s.transport.received[:got]
	for n < len(into) {
		more, err := s.Read(into[n:])
		n += more
		if err != nil {
			return n, err == error(wouldBlock{})
		}
	}
	return n, true
}
