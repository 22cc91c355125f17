package puppet

import (
	"cmp"
	"errors"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// A puppet also plays the primary of a node that replicates it: it answers the handshake, sends a snapshot or whatever
// else a test wants as the answer to PSYNC, and then the stream that the test writes. Port takes both kinds of
// connections.

// Answer is a puppet's reply to PSYNC.
type Answer struct {
	// Pieces are sent one after the other, with a pause, so that the replica reads each on its own.
	Pieces []string
	// ID and Offset are the replica's replication id and offset after the answer. Without an ID it gets no data.
	ID     string
	Offset int64
	// Continues marks a partial resynchronization; Offset is ignored.
	Continues bool
}

// pieceGap is the pause between two pieces.
const pieceGap = 20 * time.Millisecond

// primary is the state of a puppet that is replicated. Puppet.mutex guards it.
type primary struct {
	answer   *Answer           // to further PSYNCs; nil: the connection is closed
	replies  map[string]string // to other commands, by their names in upper case; missing: PONG or OK
	id       string            // replication id
	offset   int64             // of the last byte of the stream
	parts    []int             // lengths of the parts of the stream
	replica  net.Conn          // whose PSYNC was answered; nil: none
	online   bool              // the replica has acknowledged something, and so reads the stream
	acked    int64             // the last offset that it has acknowledged
	requests []string          // see Replication
	asked    Place
}

// errNoReplica is returned by Stream if no replica is online.
var errNoReplica = errors.New("no node replicates the puppet, or it has not acknowledged the data yet")

// AnswerPSYNC sets the answer to further PSYNCs.
func (p *Puppet) AnswerPSYNC(a Answer) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.primary.answer = &a
}

// Reply sets the reply to a command of the handshake, such as PING or AUTH.
func (p *Puppet) Reply(command, line string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.primary.replies == nil {
		p.primary.replies = map[string]string{}
	}
	p.primary.replies[command] = line
}

// Stream sends the replica a part of the stream.
func (p *Puppet) Stream(part []byte) error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.primary.replica == nil || !p.primary.online {
		return errNoReplica
	}
	p.primary.offset += int64(len(part))
	p.primary.parts = append(p.primary.parts, len(part))
	return write(p.primary.replica, part)
}

// HangUp closes the connection of the replica.
func (p *Puppet) HangUp() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.primary.replica != nil {
		p.primary.replica.Close()
	}
	p.primary.replica, p.primary.online, p.primary.requests, p.primary.asked = nil, false, nil, Place{}
}

// Replication is the state of a puppet's replica.
type Replication struct {
	ID       string   // the puppet's replication id
	Offset   int64    // of the last byte of the stream
	Online   bool     // the replica has acknowledged something since the last PSYNC
	Acked    int64    // the last offset that it has acknowledged
	Requests []string // since HangUp, without REPLCONF ACK
	Asked    Place    // of the last PSYNC since then
}

// Place is the position in the stream that a PSYNC asks for.
type Place struct {
	Asked bool
	Fresh bool // not in the puppet's stream, so that the replica needs a snapshot
	Again int  // how many parts of the stream it wants again; -1: it does not begin with a whole part
}

// Replication returns the current state of the replica.
func (p *Puppet) Replication() Replication {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	r := &p.primary
	return Replication{r.id, r.offset, r.online, r.acked, slices.Clone(r.requests), r.asked}
}

// place finds the id and the first offset of a PSYNC in the stream.
func (r *primary) place(id string, next int64) Place {
	at := Place{Asked: true, Fresh: id != r.id, Again: -1}
	for again, end := 0, r.offset; !at.Fresh; again++ {
		if end+1 == next {
			at.Again = again
		}
		if again == len(r.parts) {
			break
		}
		end -= int64(r.parts[len(r.parts)-1-again])
	}
	return at
}

// serveReplica answers a connection that does not speak the protocol of the bus.
func (p *Puppet) serveReplica(link net.Conn, in io.Reader) {
	var parser wire.Parser
	var unread []byte
	chunk := make([]byte, 4096)
	for {
		request, n, complete, err := parser.Next(unread)
		unread = unread[n:]
		if err != nil {
			return
		}
		if !complete {
			if n, err = in.Read(chunk); err != nil {
				return
			}
			unread = append(unread, chunk[:n]...)
			continue
		}
		var words []string
		for _, word := range request.Items {
			words = append(words, word.Text)
		}
		if len(words) == 0 {
			continue
		}
		if err := p.answerReplica(link, words); err != nil {
			return
		}
	}
}

func (p *Puppet) answerReplica(link net.Conn, words []string) error {
	text := strings.Join(words, " ")
	if offset, isAck := strings.CutPrefix(strings.ToUpper(text), "REPLCONF ACK "); isAck {
		p.acknowledged(link, offset)
		return nil
	}
	p.mutex.Lock()
	p.primary.requests = append(p.primary.requests, text)
	answer, name := p.primary.answer, strings.ToUpper(words[0])
	reply := cmp.Or(p.primary.replies[name], "+OK")
	p.mutex.Unlock()
	if answer == nil {
		return errNoReplica
	}
	if name != "PSYNC" || len(words) < 3 {
		return write(link, []byte(reply+"\r\n"))
	}
	p.begin(link, answer, words)
	for i, piece := range answer.Pieces {
		if i > 0 {
			time.Sleep(pieceGap)
		}
		if err := write(link, []byte(piece)); err != nil {
			return err
		}
	}
	return nil
}

// begin records the position that PSYNC asks for, and the replica's position after the answer.
func (p *Puppet) begin(link net.Conn, answer *Answer, words []string) {
	next, _ := strconv.ParseInt(words[2], 10, 64)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	r := &p.primary
	r.asked = r.place(words[1], next)
	if answer.ID == "" {
		return
	}
	r.id, r.replica, r.online, r.parts = answer.ID, link, false, nil
	r.offset = answer.Offset
	if answer.Continues {
		r.offset = next - 1
	}
}

func (p *Puppet) acknowledged(link net.Conn, text string) {
	number, _, _ := strings.Cut(text, " ") // Valkey and Redis 7.2 add the offset of the append-only file
	offset, err := strconv.ParseInt(number, 10, 64)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if err == nil && link == p.primary.replica {
		p.primary.acked, p.primary.online = offset, true
	}
}

func write(link net.Conn, b []byte) error {
	link.SetWriteDeadline(time.Now().Add(writeLimit))
	_, err := link.Write(b)
	return err
}
