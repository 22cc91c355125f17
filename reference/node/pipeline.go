package node

import (
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// pipelineMax is how many requests of a client are parsed before the first of them runs.
const pipelineMax = 64

// pipeline holds a client's requests that are parsed but have not run yet.
type pipeline struct {
	room     [pipelineMax]command.Request // zero beyond requests
	requests []command.Request
	args     [][]byte // the arguments of all requests, one after the other
}

// parse parses up to pipelineMax complete requests at the start of buf. The error concerns what follows them.
func (a *pipeline) parse(p *resp.Parser, buf []byte) (requests []command.Request, err error) {
	a.clear()
	most := pipelineMax
	if !p.Limits.Authenticated {
		most = 1 // it may be the password, after which other limits apply
	}
	for used := 0; used < len(buf) && len(a.requests) < most; {
		first, size := len(a.args), 0
		a.args, size, err = p.AppendNext(a.args, buf[used:])
		if size == 0 {
			break
		}
		a.requests = a.room[:len(a.requests)+1] // filled in place: appending would build a request and copy it
		r := &a.requests[len(a.requests)-1]
		r.Args, r.Bytes = a.args[first:len(a.args):len(a.args)], size
		used += size
	}
	return a.requests, err
}

// clear drops the references to the client's buffer.
func (a *pipeline) clear() {
	const kept = 16 * pipelineMax // arguments for which memory is kept
	if cap(a.args) > kept {
		a.args = nil
	}
	clear(a.args)
	clear(a.requests)
	a.args, a.requests = a.args[:0], a.requests[:0]
}
