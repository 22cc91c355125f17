package engine

import (
	"github.com/clusterspec/clusterspec/reference/resp"
)

// redirect replies to a request that this node does not serve.
func (e core) redirect(c *Call, to destination) Status {
	text := verdictErrors[to.verdict]
	if to.verdict != moved && to.verdict != ask {
		return e.rejectEarly(c, text)
	}
	mark := len(c.Reply.Buf)
	e.appendRedirect(c.Reply, text, to)
	return e.countRejected(c, mark)
}

// rejectEarly replies with an error instead of running the request.
func (e core) rejectEarly(c *Call, text string) Status {
	mark := len(c.Reply.Buf)
	c.Reply.Error(text)
	return e.countRejected(c, mark)
}

// countRejected updates the statistics after such an error. An open transaction can no longer succeed. See INFO-4.
func (e core) countRejected(c *Call, mark int) Status {
	if s := c.Session; c.Cmd.Name == "exec" {
		e.discard(s)
	} else if s.queue != nil {
		s.queue.broken = true
	}
	e.stats.of(c.Cmd).rejected++
	e.stats.countError(c.Reply.Buf[mark:])
	return Done
}

// verdictErrors are the error replies by verdict. Slot and endpoint follow for moved and ask.
var verdictErrors = [...]string{
	moved:                "MOVED ",
	ask:                  "ASK ",
	tryAgain:             "TRYAGAIN Multiple keys request during rehashing of slot",
	crossSlot:            "CROSSSLOT Keys in request don't hash to the same slot",
	slotUnserved:         "CLUSTERDOWN Hash slot not served",
	clusterDown:          "CLUSTERDOWN The cluster is down",
	clusterDownForWrites: "CLUSTERDOWN The cluster is down and only accepts read commands",
}

// Redirections are the errors that any command with keys, and EXEC, can get from a node that does not serve them.
func Redirections() []Failure {
	return []Failure{
		{verdictErrors[moved] + "<slot> <endpoint>:<port>",
			"another node owns the slot; a replica also redirects to its own primary, except reads after READONLY"},
		{verdictErrors[ask] + "<slot> <endpoint>:<port>",
			"the slot is migrating to another node and none of the keys is here; the other node accepts the command " +
				"after ASKING"},
		{verdictErrors[tryAgain], "the slot is migrating and only some of the keys are here"},
		{verdictErrors[crossSlot], "the keys are in different slots"},
		{verdictErrors[slotUnserved], "no node owns the slot"},
		{verdictErrors[clusterDown],
			"slots are not assigned while cluster-require-full-coverage is yes, or most primaries are not reachable"},
		{verdictErrors[clusterDownForWrites],
			"the same, but cluster-allow-reads-when-down is yes and the command writes"},
	}
}

// appendRedirect writes MOVED or ASK with slot, endpoint and client port. It does not allocate, because a client with
// an old slot table gets one for every request.
func (e core) appendRedirect(w *resp.Writer, word string, to destination) {
	b := append(w.Buf, '-')
	b = append(b, word...)
	b = appendNumber(b, uint16(to.slot))
	b = append(b, ' ')
	view := e.clientView()
	b = append(b, view.endpoint(to.peer)...)
	b = append(b, ':')
	b = appendNumber(b, e.port(to.peer))
	w.Buf = append(b, '\r', '\n')
}

// appendNumber is strconv.AppendUint for short numbers, and twice as fast.
func appendNumber(b []byte, n uint16) []byte {
	if n >= 10000 {
		b = append(b, '0'+byte(n/10000))
	}
	if n >= 1000 {
		b = append(b, '0'+byte(n/1000%10))
	}
	if n >= 100 {
		b = append(b, '0'+byte(n/100%10))
	}
	if n >= 10 {
		b = append(b, '0'+byte(n/10%10))
	}
	return append(b, '0'+byte(n%10))
}
