// Package puppet simulates a node on the cluster bus that claims whatever a test tells it to, true or false. It answers
// pings, logs every frame, and votes if allowed to. It can also play the primary of a replica or the target of
// MIGRATE, and serves no clients.
package puppet

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// maxLinks limits the links of a puppet. A cluster of the suite needs a dozen.
const maxLinks = 256

// writeLimit ends a write to a node that does not read.
const writeLimit = 5 * time.Second

// Puppet is one simulated node. It is safe for concurrent use.
type Puppet struct {
	// Log holds every frame received, and Sent every frame sent. Their From and To are node ids.
	Log, Sent bus.Log

	dials   *tls.Config // TLS for its own connections; nil: plain text
	serves  *tls.Config // TLS for connections to it; nil: plain text
	serving sync.WaitGroup

	mutex    sync.Mutex
	listener net.Listener
	says     bus.Frame           // the header of every frame it sends; its Gossip goes into pings and pongs
	votes    bool                // whether it votes for every candidate
	late     uint64              // how many epochs its votes lag behind
	silent   bool                // whether it ignores all frames
	links    map[net.Conn]bool   // all open links
	own      map[string]net.Conn // links that it opened, by address
	closed   bool

	primary primary
	target  target
}

// New makes a puppet that is a primary without slots, on a free port.
func New(id string) (*Puppet, error) { return NewSecured(id, nil, nil) }

// NewSecured makes one that speaks TLS, with certificates that nodes accept from each other; nil: plain text.
func NewSecured(id string, dials, serves *tls.Config) (*Puppet, error) {
	p := &Puppet{dials: dials, serves: serves, links: map[net.Conn]bool{}, own: map[string]net.Conn{}}
	p.says = bus.Frame{Version: bus.Version, Sender: id, Flags: bus.FlagPrimary | bus.FlagMyself}
	if err := p.listen(); err != nil {
		return nil, err
	}
	return p, nil
}

// listen opens a free port and announces it.
func (p *Puppet) listen() error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	port := uint16(listener.Addr().(*net.TCPAddr).Port)
	if p.serves != nil {
		listener = tls.NewListener(listener, p.serves)
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.listener, p.says.Port, p.says.BusPort = listener, port, port
	p.serving.Go(func() { p.accept(listener) })
	return nil
}

// Move closes its port and all links, and opens another port. It does not notify other nodes.
func (p *Puppet) Move() error {
	p.hangUp()
	return p.listen()
}

// ID is the puppet's node id.
func (p *Puppet) ID() string { return p.says.Sender }

// Port is its bus port, which it also announces as its client port.
func (p *Puppet) Port() int { return int(p.Says().BusPort) }

// Says returns the current header of its frames.
func (p *Puppet) Says() bus.Frame {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	f := p.says
	f.Gossip = slices.Clone(f.Gossip)
	return f
}

// Say changes the header and the gossip of all further frames.
func (p *Puppet) Say(change func(*bus.Frame)) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	change(&p.says)
}

// Claim makes it announce slots with a config epoch.
func (p *Puppet) Claim(slots []wire.SlotRange, epoch uint64) {
	p.Say(func(f *bus.Frame) {
		f.Slots, f.ConfigEpoch = slots, epoch
		f.CurrentEpoch = max(f.CurrentEpoch, epoch)
	})
}

// Follow makes it a replica. Like any replica it announces the slots and the config epoch of its primary.
func (p *Puppet) Follow(primary string, slots []wire.SlotRange, epoch uint64) {
	p.Claim(slots, epoch)
	p.Say(func(f *bus.Frame) { f.Primary, f.Flags = primary, bus.FlagReplica|bus.FlagMyself })
}

// Tell adds gossip about another node, replacing earlier gossip about it.
func (p *Puppet) Tell(g bus.Gossip) {
	p.Forget(g.ID)
	p.Say(func(f *bus.Frame) { f.Gossip = append(f.Gossip, g) })
}

// Forget removes the gossip about a node.
func (p *Puppet) Forget(id string) {
	p.Say(func(f *bus.Frame) {
		f.Gossip = slices.DeleteFunc(slices.Clone(f.Gossip), func(g bus.Gossip) bool { return g.ID == id })
	})
}

// Vote sets whether it votes for candidates, and how many epochs its votes lag behind; 0 for an honest node.
func (p *Puppet) Vote(votes bool, late uint64) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.votes, p.late = votes, late
}

// Silence sets whether it ignores all frames. Send still works.
func (p *Puppet) Silence(silent bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.silent = silent
}

// Peer is a node that a puppet connects to.
type Peer struct {
	ID      string
	BusAddr string // host:port
}

// Send sends a frame with the puppet's header, after change has edited it, on the puppet's own link. Pings, pongs and
// meets include the gossip.
func (p *Puppet) Send(ctx context.Context, to Peer, t bus.Type, change func(*bus.Frame)) error {
	f := p.Says()
	f.Type = t
	if t > bus.Meet {
		f.Gossip, f.Extensions, f.Payload = nil, 0, nil
		f.Message &^= bus.MessageExtends
	}
	if change != nil {
		change(&f)
	}
	p.noteSent(&f, to.ID)
	return p.SendBytes(ctx, to.BusAddr, f.Bytes())
}

func (p *Puppet) noteSent(f *bus.Frame, to string) {
	p.Sent.Add(bus.Seen{At: time.Now(), From: p.ID(), To: to, Frame: f})
}

// SendBytes sends any bytes on the puppet's own link. If the node has closed the link, it opens a new one, once.
func (p *Puppet) SendBytes(ctx context.Context, addr string, bytes []byte) error {
	for try := 1; ; try++ {
		link, fresh, err := p.link(ctx, addr)
		if err != nil {
			return err
		}
		link.SetWriteDeadline(time.Now().Add(writeLimit))
		if _, err = link.Write(bytes); err == nil || fresh || try > 1 {
			return err
		}
		p.drop(link)
	}
}

// link returns the puppet's own link to an address; fresh means that it was just opened.
func (p *Puppet) link(ctx context.Context, addr string) (link net.Conn, fresh bool, err error) {
	p.mutex.Lock()
	link = p.own[addr]
	p.mutex.Unlock()
	if link != nil {
		return link, false, nil
	}
	var dialer net.Dialer
	if link, err = dialer.DialContext(ctx, "tcp", addr); err != nil {
		return nil, false, err
	}
	if p.dials != nil {
		link = tls.Client(link, p.dials)
	}
	if !p.keep(link) {
		return nil, false, errors.New("the puppet is closed, or has too many links")
	}
	p.mutex.Lock()
	p.own[addr] = link
	p.mutex.Unlock()
	p.serving.Go(func() { p.serve(link) })
	return link, true, nil
}

// Links is the number of its open links, in both directions.
func (p *Puppet) Links() int {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return len(p.links)
}

func (p *Puppet) accept(listener net.Listener) {
	for {
		link, err := listener.Accept()
		if err != nil {
			return
		}
		if p.keep(link) {
			p.serving.Go(func() { p.serve(link) })
		}
	}
}

// keep registers a link, or closes it if there are too many.
func (p *Puppet) keep(link net.Conn) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.closed || len(p.links) >= maxLinks {
		link.Close()
		return false
	}
	p.links[link] = true
	return true
}

func (p *Puppet) drop(link net.Conn) {
	link.Close()
	p.mutex.Lock()
	defer p.mutex.Unlock()
	delete(p.links, link)
	for addr, own := range p.own {
		if own == link {
			delete(p.own, addr)
		}
	}
}

// serve logs and answers the frames of a link until it closes.
func (p *Puppet) serve(link net.Conn) {
	defer p.drop(link)
	in, first := bus.NewReader(link), true
	for {
		f, err := in.Frame()
		var other *bus.NoFrame
		if errors.As(err, &other) && first {
			if p.isTarget() {
				p.serveSource(link, in.Rest())
			} else {
				p.serveReplica(link, in.Rest())
			}
			return
		}
		first = false
		if err != nil {
			return
		}
		if f.IsLight() {
			continue
		}
		p.Log.Add(bus.Seen{At: time.Now(), From: f.Sender, To: p.ID(), Frame: f})
		p.raiseEpoch(f)
		if err := p.answer(link, f); err != nil {
			return
		}
	}
}

// raiseEpoch raises the current epoch to that of a frame, as every node does.
func (p *Puppet) raiseEpoch(f *bus.Frame) {
	p.Say(func(own *bus.Frame) { own.CurrentEpoch = max(own.CurrentEpoch, f.CurrentEpoch) })
}

func (p *Puppet) answer(link net.Conn, f *bus.Frame) error {
	p.mutex.Lock()
	silent, votes, late := p.silent, p.votes, p.late
	p.mutex.Unlock()
	switch {
	case silent:
	case f.Type == bus.Ping || f.Type == bus.Meet:
		pong := p.Says()
		pong.Type = bus.Pong
		p.noteSent(&pong, f.Sender)
		link.SetWriteDeadline(time.Now().Add(writeLimit))
		_, err := link.Write(pong.Bytes())
		return err
	case f.Type == bus.VoteRequest && votes:
		p.giveVote(f, f.CurrentEpoch-late)
	}
	return nil
}

// VoteLate answers the last request for its vote, and reports whether there was one.
func (p *Puppet) VoteLate() bool {
	for _, seen := range slices.Backward(p.Log.All()) {
		if request := seen.Frame; request.Type == bus.VoteRequest {
			p.giveVote(request, request.CurrentEpoch)
			return true
		}
	}
	return false
}

// giveVote sends a vote. It ignores errors: the candidate may be gone.
func (p *Puppet) giveVote(request *bus.Frame, epoch uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), writeLimit)
	defer cancel()
	addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(int(request.BusPort)))
	p.Send(ctx, Peer{request.Sender, addr}, bus.Vote, func(f *bus.Frame) { f.CurrentEpoch = epoch })
}

// Close closes all links and waits for all goroutines.
func (p *Puppet) Close() {
	p.mutex.Lock()
	p.closed = true
	p.mutex.Unlock()
	p.hangUp()
	p.serving.Wait()
}

// hangUp closes its port and all links.
func (p *Puppet) hangUp() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.listener.Close()
	for link := range p.links {
		link.Close()
	}
}
