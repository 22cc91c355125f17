package usage

import (
	"net"
	"testing"
)

// The kernel's counters equal the bytes sent.
func TestBytesSent(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	ports := map[uint16]bool{uint16(l.Addr().(*net.TCPAddr).Port): true}
	before, err := bytesSent(ports)
	if err != nil {
		t.Skipf("the kernel does not tell: %v", err)
	}
	const there, back = 100_000, 5_000
	go client.Write(make([]byte, there))
	for read, buf := 0, make([]byte, there); read < there; {
		n, err := server.Read(buf)
		if err != nil {
			t.Fatal(err)
		}
		read += n
	}
	server.Write(make([]byte, back))
	for read, buf := 0, make([]byte, back); read < back; {
		n, err := client.Read(buf)
		if err != nil {
			t.Fatal(err)
		}
		read += n
	}
	const handshake = 2 // the kernel counts each side's SYN
	after, err := bytesSent(ports)
	sent, _ := Reading{sent: after}.Since(Reading{sent: before})
	if err != nil || sent < there || sent > there+back+handshake {
		t.Errorf("%d bytes were sent, %v; want %d to %d", sent, err, there, there+back)
	}
}

// A link that was closed takes its bytes along, which must not be subtracted from those of the others.
func TestClosedLinksDoNotCount(t *testing.T) {
	before, after := Reading{sent: map[uint64]uint64{1: 900, 2: 10}}, Reading{sent: map[uint64]uint64{2: 15, 3: 7}}
	if sent, _ := after.Since(before); sent != 12 {
		t.Errorf("%d bytes, want 12", sent)
	}
}
