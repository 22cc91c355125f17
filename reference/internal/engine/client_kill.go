package engine

import (
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// sessionFilter has the conditions of CLIENT KILL.
type sessionFilter struct {
	id          uint64 // 0: any
	addr, laddr []byte // nil: any
	typ         clientType
	anyType     bool
	user        *acl.User // nil: any
	skipMe      bool
	born        clock.Millis // mono; latest time of connection; 0: any
}

// parse parses the options of CLIENT KILL, or replies with an error.
func (f *sessionFilter) parse(c *Call) bool {
	for i := 2; i < len(c.Args); i += 2 {
		word := c.Args[i]
		if i+1 == len(c.Args) {
			c.Error(ErrSyntax)
			return false
		}
		value := c.Args[i+1]
		switch {
		case Is(word, "ID"):
			n, ok := resp.ParseInt(value)
			if !ok || n < 1 {
				c.Error("ERR client-id should be greater than 0")
				return false
			}
			f.id = uint64(n)
		case Is(word, "TYPE"):
			typ, ok := c.clientTypeArg(i + 1)
			if !ok {
				return false
			}
			f.typ, f.anyType = typ, false
		case Is(word, "MAXAGE") && !c.Lacks(release.ClientKillMaxAge):
			n, ok := c.IntArgOr(i+1, "ERR maxage is not an integer or out of range")
			if ok && n <= 0 {
				c.Error("ERR maxage should be greater than 0")
			}
			if !ok || n <= 0 {
				return false
			}
			f.born = max(c.Now.Mono-clock.Millis(min(n, math.MaxInt32))*1000, 1)
		case Is(word, "ADDR"):
			f.addr = value
		case Is(word, "LADDR"):
			f.laddr = value
		case Is(word, "USER"):
			if f.user = c.users.Find(string(value)); f.user == nil {
				c.Error(fmt.Sprintf("ERR No such user '%s'", CString(value, math.MaxInt)))
				return false
			}
		case Is(word, "SKIPME") && Is(value, "YES"):
			f.skipMe = true
		case Is(word, "SKIPME") && Is(value, "NO"):
			f.skipMe = false
		default:
			c.Error(ErrSyntax)
			return false
		}
	}
	return true
}

// admits reports whether a session matches.
func (f *sessionFilter) admits(s, me *Session) bool {
	return (f.id == 0 || s.ID == f.id) && (f.addr == nil || s.Addr == string(f.addr)) &&
		(f.laddr == nil || s.Laddr == string(f.laddr)) &&
		(f.anyType || s.typ() == f.typ) && (f.user == nil || s.user == f.user) && !(f.skipMe && s == me) &&
		(f.born == 0 || s.Since.Mono <= f.born)
}

// admitsPrimary reports whether the link to our primary matches. It has no session.
func (f *sessionFilter) admitsPrimary(addr string) bool {
	return f.id == 0 && f.born == 0 && f.laddr == nil && f.user == nil && (f.addr == nil || addr == string(f.addr)) &&
		(f.anyType || f.typ == primarySession)
}

func clientKill(c *Call) {
	byAddr := len(c.Args) == 3
	f := sessionFilter{anyType: true, skipMe: !byAddr}
	if byAddr {
		f.addr = c.Args[2]
	} else if !f.parse(c) {
		return
	}
	killed := 0
	for _, s := range c.allSessions() {
		if s.closing || !f.admits(s, c.Session) {
			continue
		}
		killed++
		if s == c.Session {
			c.Close()
		} else {
			c.crashAtKill(s)
			c.endKeyWait(s) // it takes nothing more from a list
			c.disconnect(s)
		}
	}
	if f.admitsPrimary(c.Host.PrimaryLink().Addr) && c.Host.CutPrimaryLink() {
		killed++
	}
	switch {
	case !byAddr:
		c.Reply.Int(int64(killed))
	case killed == 0:
		c.Error("ERR No such client")
	default:
		c.OK()
	}
}
