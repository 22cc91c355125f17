package engine

import (
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Connections that we open to another node for an atomic migration. First we send requests and get a one-line reply for
// each. After that the other node sends commands, which get no reply.

// nodeLink is such a connection.
type nodeLink struct {
	requests [][]string // requests without a reply; only the first one was sent
	agreed   migration.Event
	parser   resp.Parser
}

// callNode opens a connection to a node. After the replies to all requests, the event agreed is applied.
func (e *Engine) callNode(m *slotMove, to *cluster.Peer, agreed migration.Event, requests ...[]string) *Session {
	s := &Session{move: m}
	if m.links == nil {
		m.links = make(map[*Session]*nodeLink)
	}
	m.links[s] = &nodeLink{requests: requests, agreed: agreed, parser: resp.Parser{Limits: resp.DefaultLimits()}}
	e.host.Connect(s, to.IP, e.Cluster.ClientPort(to, e.Config.Bool("tls-replication")))
	return s
}

// Called reports that the connection for a session from CallingHost.Connect is established.
func (e *Engine) Called(s *Session) {
	m := s.move
	if m == nil {
		return
	}
	e.ask(s, m.links[s])
	if s == m.main {
		e.applyEvent(m, migration.Called)
	}
}

// ask sends the next request. They are not pipelined, as a Redis source sends the last reply before it has finished
// with the earlier ones.
func (e *Engine) ask(s *Session, l *nodeLink) {
	s.Reply.Buf = resp.AppendCommandStrings(s.Reply.Buf, l.requests[0]...)
	e.sends(s)
}

// Answered processes received data, and returns how many bytes are done.
func (e *Engine) Answered(s *Session, data []byte) (used int) {
	for used < len(data) {
		m := s.move
		if m == nil {
			return len(data) // the migration is over
		}
		m.Heard = e.Now.Wall
		l, n := m.links[s], 0
		switch {
		case len(l.requests) > 0:
			n = e.answered(s, l, data[used:])
		case m.Side == migration.Puller && s == m.main:
			m.kept = append(m.kept, data[used:]...)
			if limit := e.Config.OutputLimits().Replica.HardBytes; limit > 0 && int64(len(m.kept)) > limit {
				e.failMove(m, "More changes came during the copy than client-output-buffer-limit replica allows")
				return len(data)
			}
			e.applyKept(m)
			return len(data)
		default:
			n = e.handleCommand(s, l, data[used:])
		}
		if n == 0 {
			break
		}
		used += n
	}
	return used
}

// answered processes one line.
func (e *Engine) answered(s *Session, l *nodeLink, data []byte) (used int) {
	const longest = 64 << 10
	line, used := resp.ReplyLine(data)
	switch {
	case used == 0 && len(data) > longest:
		e.failMove(s.move, "Response to establish job is larger than buffer limit")
	case used == 0, len(line) == 0: // an empty line is a keepalive
	case line[0] == '-':
		e.failMove(s.move, "Received error during handshake to "+s.move.otherSide()+": "+string(line))
	default:
		if l.requests = l.requests[1:]; len(l.requests) > 0 {
			e.ask(s, l)
		} else {
			e.applyEvent(s.move, l.agreed)
		}
	}
	return used
}

// handleCommand processes one command.
func (e *Engine) handleCommand(s *Session, l *nodeLink, data []byte) (used int) {
	m := s.move
	args, used, err := l.parser.Next(data)
	switch {
	case err != nil:
		e.failMove(m, "What came from the "+m.otherSide()+" is no command: "+err.Error())
		return len(data)
	case used == 0 || len(args) == 0:
		return used
	}
	word, ok := wordOfMove(args)
	switch {
	case ok && word == "CONF": // size hints for the next slot
	case ok:
		e.applyEvent(m, migration.Event(word))
	case m.Side.Gives():
		e.failMove(m, "The target sent a command of its own")
	case e.pauses.stopWrites(): // our offset must not grow
		e.failMove(m, "Writes are paused")
	default:
		e.carryOut(m, args)
	}
	return used
}

// otherSide names the role of the other node.
func (m *slotMove) otherSide() string {
	if m.Side.Gives() {
		return "target"
	}
	return "source"
}

// HungUp reports that such a connection has ended or could not be established.
func (e *Engine) HungUp(s *Session, reason string) {
	m := s.move
	if m == nil {
		return
	}
	if len(m.links[s].requests) > 0 {
		s.move = nil
		e.failMove(m, "Unable to connect to "+m.otherSide()+" node: "+reason)
		return
	}
	e.lostMove(s)
}

// credentials are the requests to authenticate at another node: as at our primary, if a password is set.
func (e *Engine) credentials() [][]string {
	user, password := e.Config.String("masteruser"), e.Config.String("masterauth")
	switch {
	case password == "":
		return nil
	case user == "":
		return [][]string{{"AUTH", password}}
	}
	return [][]string{{"AUTH", user, password}}
}

// internalUser is the user as which Redis nodes authenticate to each other, with a secret from the cluster bus.
const internalUser = "internal connection"

// internalCredentials authenticate at a Redis node. Without a secret on the bus, no node asks for it.
func (e *Engine) internalCredentials(at *cluster.Peer) [][]string {
	if secret := e.Cluster.SecretFor(at); secret != "" {
		return [][]string{{"AUTH", internalUser, secret}}
	}
	return e.credentials()
}

// sendKeepalive sends a keepalive.
func (e *Engine) sendKeepalive(m *slotMove) {
	switch {
	case m.main == nil, m.links[m.main] != nil && len(m.links[m.main].requests) > 0, m.State == "waiting-for-ack":
	case m.Side == migration.Puller:
		e.acknowledge(m)
	case m.Side != migration.Giver:
		e.sendCommand(m.main, "ACK")
	}
}
