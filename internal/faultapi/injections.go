package faultapi

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reference"
)

// faults lists what inject takes.
var faults = []string{faultclient.LostReply, faultclient.LateReply, faultclient.LostRequest, faultclient.Moved,
	faultclient.Ask, faultclient.TryAgain, faultclient.ClusterDown, faultclient.Loading, faultclient.ErrorReply}

// injection is a fault in the gates, or in a node of the reference.
type injection struct {
	hitter
	fault  string
	nodes  []*node
	times  int
	healed bool
}

type hitter interface {
	Hits() int
	Remove()
}

func (s *service) inject(ctx context.Context, r request) (answer, error) {
	f, err := gateFault(r)
	if err != nil {
		return answer{}, err
	}
	i := &injection{fault: r.fault, times: r.times}
	if i.nodes, err = s.findAll(ctx, r, (*service).find); err != nil {
		return answer{}, err
	}
	if r.to != "" {
		if err := s.redirect(ctx, r, i, &f); err != nil {
			return answer{}, err
		}
	}
	var addrs []string
	for _, n := range i.nodes {
		addrs = append(addrs, n.Addr())
	}
	if i.hitter == nil {
		i.hitter = s.gates.InjectAt(addrs, f)
	}
	s.injections = append(s.injections, i)
	done := answer{Done: "injected " + r.fault, Nodes: namesOf(i.nodes), Injection: len(s.injections)}
	if len(i.nodes) > 0 {
		done.Done += " at " + listOf(i.nodes)
	}
	return done, nil
}

// gateFault checks a request, and returns its fault. That of a redirection has no error yet.
func gateFault(r request) (f gate.Fault, err error) {
	f = gate.Fault{Command: r.command, Key: r.key, Times: r.times}
	redirects := r.fault == faultclient.Moved || r.fault == faultclient.Ask
	switch r.fault {
	case faultclient.LostReply:
		f.LoseReply = true
	case faultclient.LostRequest:
		f.Drop = true
	case faultclient.LateReply:
		if f.Delay, err = time.ParseDuration(r.delay); err != nil || f.Delay <= 0 {
			return f, invalidf("late-reply needs a delay with its unit, such as 2s or 500ms")
		}
	case faultclient.TryAgain:
		f.Error = reference.TryAgain
	case faultclient.ClusterDown:
		f.Error = reference.ClusterDown
	case faultclient.Loading:
		f.Error = reference.Loading
	case faultclient.ErrorReply:
		if f.Error = strings.TrimSpace(r.error); f.Error == "" {
			return f, invalidf("the fault error needs the text of an error")
		}
	case faultclient.Moved, faultclient.Ask:
		if r.key == "" || r.to == "" {
			return f, invalidf("%s needs a key, and the node to which it points (to)", r.fault)
		}
	default:
		return f, invalidf("there is no fault %q; faults are %s", r.fault, strings.Join(faults, ", "))
	}
	switch {
	case r.times < 0:
		return f, invalidf("times must not be negative; 0 means until heal")
	case r.delay != "" && f.Delay == 0, r.error != "" && r.fault != faultclient.ErrorReply, r.to != "" && !redirects:
		return f, invalidf(
			"%s would ignore a field: delay is for late-reply, error for error, and to for moved and ask", r.fault)
	}
	return f, nil
}

// redirect sets the error of MOVED. It leaves ASK to the nodes, since the one that is named has to serve the request.
func (s *service) redirect(ctx context.Context, r request, i *injection, f *gate.Fault) error {
	to, err := s.find(ctx, r.to)
	if err == nil && len(i.nodes) == 0 {
		i.nodes = make([]*node, 1)
		i.nodes[0], err = s.survey(ctx).ownerOf(wire.SlotOf(r.key))
	}
	if err != nil {
		return err
	}
	if r.fault == faultclient.Moved {
		f.Error = fmt.Sprintf("MOVED %d %s", wire.SlotOf(r.key), to.Addr())
		return nil
	}
	at, isReference := i.nodes[0].Node.(referenceNode)
	if !isReference {
		return errors.New("only the reference serves a key that it does not have: for ASK, move key:NAME with hold")
	} else if len(i.nodes) > 1 {
		return invalidf("name one node for ask")
	}
	i.hitter = at.inner.Inject(reference.Fault{Error: reference.Ask(r.key, to.Node.(referenceNode).inner),
		Command: r.command, Key: r.key, Times: r.times})
	return nil
}

func (s *service) endInjections() {
	for _, i := range s.injections {
		if !i.healed {
			i.Remove()
		}
		i.healed = true
	}
}

func (s *service) listInjections() []faultclient.Injection {
	all := []faultclient.Injection{}
	for index, i := range s.injections {
		hits := i.Hits()
		all = append(all, faultclient.Injection{ID: index + 1, Fault: i.fault, Nodes: namesOf(i.nodes), Hits: hits,
			Active: !i.healed && (i.times == 0 || hits < i.times)})
	}
	return all
}
