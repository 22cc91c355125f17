package puppet

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"time"
)

// A puppet also plays the target of MIGRATE. It answers each RESTORE as a test says, and keeps no keys.

// Restore says how a puppet answers one RESTORE.
type Restore struct {
	Reply string        // one line; "": it closes the connection
	After time.Duration // the time before the reply
	Early bool          // it replies when it has read the name of the key, and reads the rest after a pause
	Extra string        // a line that follows the reply after a pause
}

// restorePause is long enough for the source to read a reply by itself.
const restorePause = 50 * time.Millisecond

// target is the state of a puppet that receives keys. Puppet.mutex guards it.
type target struct {
	answers        []Restore // to all RESTOREs, in their order; further ones get OK. nil: not a target
	begun, settled int       // numbers of RESTOREs
}

// AnswerRestore adds the answer to one more RESTORE. From then on the puppet serves no replica.
func (p *Puppet) AnswerRestore(r Restore) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.target.answers = append(p.target.answers, r)
}

// Restores returns how many RESTOREs the puppet has started and finished.
func (p *Puppet) Restores() (begun, settled int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.target.begun, p.target.settled
}

func (p *Puppet) isTarget() bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.target.answers != nil
}

// serveSource answers a connection of MIGRATE.
func (p *Puppet) serveSource(link net.Conn, from io.Reader) {
	for in := bufio.NewReader(from); ; {
		var words, length int
		if _, err := fmt.Fscanf(in, "*%d\r\n$%d\r\n", &words, &length); err != nil {
			return
		}
		name, err := in.ReadString('\n')
		if err != nil {
			return
		}
		if strings.HasPrefix(strings.ToUpper(name), "RESTORE") {
			err = p.restore(link, in, words-1)
		} else if err = skipWords(in, words-1); err == nil {
			err = write(link, []byte("+OK\r\n"))
		}
		if err != nil {
			return
		}
	}
}

// restore reads the arguments of a RESTORE, and answers it.
func (p *Puppet) restore(link net.Conn, in *bufio.Reader, words int) error {
	r := p.beginRestore()
	defer p.settleRestore()
	before := words
	if r.Early {
		before = 1
	}
	if err := skipWords(in, before); err != nil {
		return err
	}
	if r.Reply == "" {
		return net.ErrClosed
	}
	time.Sleep(r.After)
	if err := write(link, []byte(r.Reply+"\r\n")); err != nil {
		return err
	}
	if r.Early || r.Extra != "" {
		time.Sleep(restorePause)
	}
	if r.Extra != "" {
		if err := write(link, []byte(r.Extra+"\r\n")); err != nil {
			return err
		}
	}
	return skipWords(in, words-before)
}

func (p *Puppet) beginRestore() Restore {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	t := &p.target
	if t.begun++; t.begun > len(t.answers) {
		return Restore{Reply: "+OK"}
	}
	return t.answers[t.begun-1]
}

func (p *Puppet) settleRestore() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.target.settled++
}

// skipWords reads bulk strings without keeping them.
func skipWords(in *bufio.Reader, words int) error {
	for range words {
		var length int
		if _, err := fmt.Fscanf(in, "$%d\r\n", &length); err != nil {
			return err
		}
		if _, err := in.Discard(length + len("\r\n")); err != nil {
			return err
		}
	}
	return nil
}
