package engine

import (
	"bytes"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// redirect replies to a request that this node does not serve.
func (e *Engine) redirect(c *Call, to destination) Status {
	text := verdictErrors[to.verdict]
	if to.verdict != moved && to.verdict != ask {
		return e.rejectEarly(c, text)
	}
	if to.verdict == moved && e.Defects.Has(defect.AskForMoved) {
		text = verdictErrors[ask]
	}
	if to.verdict == moved && e.Defects.Has(defect.MovedToMyself) {
		to.peer = e.Cluster.Myself()
	}
	if to.verdict == moved && e.Defects.Has(defect.MovedBehindErr) {
		text = "ERR " + text
	}
	if e.Defects.Has(defect.RedirectsUnsilenced) {
		c.Reply = &c.Session.Reply
	}
	mark := len(c.Reply.Buf)
	e.appendRedirect(c.Reply, text, to)
	if c.Reply.Proto == newestProtocol && e.Defects.Has(defect.BulkRedirects) {
		text = string(bytes.Trim(c.Reply.Buf[mark:], "-\r\n"))
		c.Reply.Buf = fmt.Appendf(c.Reply.Buf[:mark], "!%d\r\n%s\r\n", len(text), text)
	}
	return e.countRejected(c, mark)
}

// rejectEarly replies with an error instead of running the request.
func (e *Engine) rejectEarly(c *Call, text string) Status {
	mark := len(c.Reply.Buf)
	c.Reply.Error(text)
	return e.countRejected(c, mark)
}

// countRejected updates the statistics after such an error. An open transaction can no longer succeed.
func (e *Engine) countRejected(c *Call, mark int) Status {
	if s := c.Session; c.Cmd.Name == "exec" {
		if !e.Defects.Has(defect.MovedExecStaysOpen) {
			e.discard(s)
		}
	} else if s.queue != nil && !e.Defects.Has(defect.MovedKeepsMulti) &&
		!(e.Defects.Has(defect.AskKeepsMulti) && bytes.HasPrefix(c.Reply.Buf[mark:], []byte("-ASK"))) {
		s.queue.broken = true
	}
	e.stats.of(c.Cmd).rejected++
	switch reply := c.Reply.Buf[mark:]; {
	case e.Defects.Has(defect.RedirectionsUncounted):
	case e.Defects.Has(defect.RedirectionsCountedApart):
		e.stats.countError(bytes.Replace(reply, []byte(" "), []byte("_"), 1))
	default:
		e.stats.countError(reply)
	}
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
func (e *Engine) appendRedirect(w *resp.Writer, word string, to destination) {
	b := append(w.Buf, '-')
	b = append(b, word...)
	b = appendNumber(b, uint16(to.slot))
	b = append(b, ' ')
	view := e.clientView()
	if to.verdict == ask && e.Defects.Has(defect.AskNamesIP) {
		view.endpoints = endpointIP
	}
	if view.endpoints == endpointUnknown && e.Defects.Has(defect.UnknownEndpointNamed) {
		view.endpoints = endpointIP
	}
	b = append(b, view.endpoint(to.peer)...)
	if to.verdict != moved || !e.Defects.Has(defect.MovedWithoutPort) {
		b = append(b, ':')
		b = appendNumber(b, e.port(to.peer))
	}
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
