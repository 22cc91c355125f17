package faults

import (
	"net"
	"strings"
	"sync"
	"time"
)

// streamBytes is the size of the buffer for each direction.
const streamBytes = 32 << 10

// stream forwards a connection to a client port in both directions. While its nodes are cut off from each other, it
// holds all data back.
func (p *Proxy) stream(f *front, conn net.Conn) {
	l := p.connect(f, conn, true)
	if l == nil {
		return
	}
	defer p.forget(l)
	var requests commands
	var both sync.WaitGroup
	both.Go(func() {
		p.forward(l, l.near, l.node,
			func(piece []byte) { requests.scan(piece, func(args []string) { p.identify(l, args) }) })
	})
	both.Go(func() { p.forward(l, l.node, l.near, func([]byte) {}) })
	both.Wait()
}

// forward copies one direction until either end closes, then closes both.
func (p *Proxy) forward(l *link, from, to net.Conn, look func(piece []byte)) {
	defer p.end(l)
	buffer := make([]byte, streamBytes)
	for {
		n, err := from.Read(buffer)
		if n > 0 {
			look(buffer[:n])
			if !p.await(l) {
				return
			}
			if err := p.write(to, buffer[:n], l.peer() != ""); err != nil {
				return
			}
		}
		if err != nil {
			return
		}
	}
}

// end closes a link of which one end has closed. If the other end is a node that is cut off, it notices only after the
// partition.
func (p *Proxy) end(l *link) {
	p.await(l)
	l.close()
}

// await waits while the nodes are cut off from each other. It returns false if the link has closed.
func (p *Proxy) await(l *link) bool {
	for {
		p.mutex.Lock()
		held := p.rules.Holds(l.peer(), l.at) || l.isStream && p.rules.HoldsStream(l.peer(), l.at) ||
			p.rules.holdsSync(l.at, int(l.sincePSYNC.Load()))
		changed := p.changed
		p.mutex.Unlock()
		if !held {
			return true
		}
		select {
		case <-changed:
		case <-l.done:
			return false
		}
	}
}

// identify learns from a request which node sent it, and how far a replica has got.
func (p *Proxy) identify(l *link, args []string) {
	const named = 3
	command := strings.ToUpper(args[0])
	if command == "PSYNC" || l.sincePSYNC.Load() > 0 {
		l.sincePSYNC.Add(1)
	}
	switch {
	case command == "REPLCONF" && len(args) == named && strings.EqualFold(args[1], "listening-port"):
		l.learn(p.NodeWithPort(args[2]))
	case command == "MIGRATE" && len(args) == named:
		if to := p.NodeWithPort(args[2]); to != "" {
			p.mutex.Lock()
			p.migrates[to] = l.at
			p.mutex.Unlock()
		}
	case strings.HasPrefix(command, "RESTORE-ASKING") && l.peer() == "":
		p.mutex.Lock()
		who := p.migrates[l.at]
		p.mutex.Unlock()
		l.learn(who)
	}
}

// firstPiece is smaller than the other pieces, so that the shortest replies are cut as well.
const firstPiece = 2

// pieceGap separates two pieces, so that the reader receives each on its own.
const pieceGap = 50 * time.Microsecond

// write forwards data. Between nodes, it is cut into pieces if the rules say so.
func (p *Proxy) write(to net.Conn, bytes []byte, betweenNodes bool) error {
	p.mutex.Lock()
	size := p.rules.pieces
	p.mutex.Unlock()
	if size > 0 && betweenNodes {
		for piece := firstPiece; len(bytes) > piece; piece = size {
			if _, err := to.Write(bytes[:piece]); err != nil {
				return err
			}
			bytes = bytes[piece:]
			time.Sleep(pieceGap)
		}
	}
	_, err := to.Write(bytes)
	return err
}
