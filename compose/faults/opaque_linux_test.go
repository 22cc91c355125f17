package faults

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"
)

// dialVariable makes this test binary a node that dials the address in it.
const dialVariable = "CLUSTERSPEC_TEST_DIAL"

func TestMain(m *testing.M) {
	if addr := os.Getenv(dialVariable); addr != "" {
		if err := relay(addr); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// relay prints the address on which it listens, and connects its standard input and output to a bus port.
func relay(addr string) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer listener.Close()
	fmt.Println(listener.Addr())
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return err
	}
	go io.Copy(os.Stdout, conn)
	_, err = io.Copy(conn, os.Stdin)
	return err
}

// startRelay starts node B as a process with a link to an address, and returns its input and the lines of its output.
func startRelay(t *testing.T, p *Proxy, addr string) (io.Writer, <-chan string) {
	node := exec.Command(os.Args[0])
	node.Env = append(os.Environ(), dialVariable+"="+addr)
	in, _ := node.StdinPipe()
	out, _ := node.StdoutPipe()
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { in.Close(); node.Wait() })
	lines := make(chan string, 1)
	go func() {
		defer close(lines)
		for scanner := bufio.NewScanner(out); scanner.Scan(); {
			lines <- scanner.Text()
		}
	}()
	if _, err := p.Announce("B", <-lines, 0); err != nil {
		t.Fatal(err)
	}
	return in, lines
}

func busAddrOf(p *Proxy, n *backend) string { return "127.0.0.1:" + strconv.Itoa(p.BusPort(n.port)) }

func TestBytesOfAnotherFormatAreHeld(t *testing.T) {
	p, nodes := startProxy(t, "A")
	in, echoes := startRelay(t, p, busAddrOf(p, nodes["A"]))
	fmt.Fprintln(in, "hi") // shorter than the head of a frame
	if echo := <-echoes; echo != "hi" || !p.CanCutBus() {
		t.Fatalf("echo %q; the proxy can cut the link: %t", echo, p.CanCutBus())
	}
	for name, fault := range map[string]func(*Rules){
		"cut":  func(r *Rules) { r.Cut([]string{"A"}, []string{"B"}) },
		"lost": func(r *Rules) { r.Add(Filter{From: []string{"A"}, To: []string{"B"}, Drop: true}) },
	} {
		p.Change(fault)
		fmt.Fprintln(in, name)
		select {
		case echo := <-echoes:
			t.Fatalf("%q has passed", echo)
		case <-time.After(50 * time.Millisecond):
		}
		p.Change((*Rules).Heal)
		if echo := <-echoes; echo != name {
			t.Errorf("after the fault: %q, not %q", echo, name)
		}
	}
}

func TestLinkOfNoNodeCannotBeCut(t *testing.T) {
	p, nodes := startProxy(t, "A")
	in, echoes := startRelay(t, p, busAddrOf(p, nodes["A"]))
	fmt.Fprintln(in, "known")
	<-echoes
	conn, err := net.Dial("tcp", busAddrOf(p, nodes["A"]))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintln(conn, "unknown")
	if echo, err := bufio.NewReader(conn).ReadString('\n'); echo != "unknown\n" || p.CanCutBus() {
		t.Errorf("echo %q, %v; the proxy can cut the bus: %t", echo, err, p.CanCutBus())
	}
}
