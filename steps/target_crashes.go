package steps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/syserr"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// A server under development may crash on a command that is only probed. That fails the run unless it is declared,
// but the node is started again, and the examination goes on.

// probeFailures collects the crashes and hangs while a target is examined, one for each probe.
type probeFailures struct {
	mutex sync.Mutex
	all   []reports.ProbeFailure
}

// add notes a failure while a command or an ability was tried.
func (p *probeFailures) add(probe string, class reports.Class, message string) {
	if p.has(probe) {
		return
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.all = append(p.all, reports.ProbeFailure{Probe: reports.Lack{Name: probe}.Word(), Class: class, Message: message})
}

func (p *probeFailures) has(probe string) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	word := reports.Lack{Name: probe}.Word()
	return slices.ContainsFunc(p.all, func(f reports.ProbeFailure) bool { return f.Probe == word })
}

// inspect notes the breakdowns of nodes that were started for a probe.
func (p *probeFailures) inspect(ctx context.Context, probe string, started target.Cluster) {
	p.addAll(probe, cluster.BreakdownsOf(ctx, started))
}

func (p *probeFailures) addAll(probe string, breakdowns []error) {
	for _, err := range breakdowns {
		f := verdict.Describe(err)
		p.add(probe, f.Class, fmt.Sprintf("in the probe of %s, %s", probe, cmp.Or(f.Crash, f.Message)))
	}
}

// String returns the messages, each with a line break.
func (p *probeFailures) String() (text string) {
	for _, f := range p.all {
		text += f.Message + "\n"
	}
	return text
}

// probedNode is the node on which a target is examined.
type probedNode struct {
	target.Node
	previous     []string // the last request that it answered
	failures     *probeFailures
	wasRestarted bool
}

// ask sends a request. If the node does not survive it, the crash is noted and the node is started again.
func (p *probedNode) ask(ctx context.Context, request ...string) (wire.Value, error) {
	reply, err := target.Ask(ctx, p.Addr(), request...)
	if err == nil {
		p.previous = request
		return reply, nil
	}
	class := p.breakdown(ctx)
	if class == "" {
		return reply, err
	}
	diedBefore := syserr.Refused(err) && p.previous != nil
	culprit := request
	if diedBefore {
		culprit = p.previous
	}
	crash := &crashError{p.describeCrash(ctx, show.Command(culprit))}
	p.failures.add(show.CommandName(culprit), class, crash.text)
	if err := p.restart(ctx); err != nil {
		return reply, &lostNodeError{crash, err}
	}
	if diedBefore {
		return p.ask(ctx, request...)
	}
	return reply, crash
}

// crashError describes the end of a probed node.
type crashError struct{ text string }

func (c *crashError) Error() string { return c.text }

// lostNodeError says that a node has crashed and cannot be started again.
type lostNodeError struct{ crash, restart error }

func (l *lostNodeError) Error() string {
	return fmt.Sprintf("%v\nIt could not be started again: %v", l.crash, l.restart)
}

// breakdown says whether the node has crashed or hangs, or returns "" if it answers. It asks several times, since a
// busy machine may delay a reply.
func (p *probedNode) breakdown(ctx context.Context) reports.Class {
	const tries = 3
	for range tries {
		switch _, err := target.Ask(ctx, p.Addr(), "PING"); {
		case err == nil, ctx.Err() != nil:
			return ""
		case !target.TimedOut(err):
			return reports.ClassCrash
		}
	}
	return reports.ClassHang
}

// describeCrash names the request, how the node has ended, and the end of its log.
func (p *probedNode) describeCrash(ctx context.Context, request string) string {
	text := "the server stopped answering after " + request
	if process, knows := p.Node.(interface{ ExitStatus() string }); knows {
		// its sockets close before its status is known
		for began := time.Now(); process.ExitStatus() == "" && time.Since(began) < cluster.AskLimit; {
			time.Sleep(cluster.PollInterval)
		}
		if status := process.ExitStatus(); status != "" {
			text = fmt.Sprintf("the server crashed on %s (%s)", request, status)
		}
	}
	if reader, reads := p.Node.(target.LogReader); reads {
		if log, err := reader.Log(); err == nil && strings.TrimSpace(log) != "" {
			text += "\n" + access.Of(ctx).HideIn(target.LogEnds(log))
		}
	}
	return text
}

// restart starts the node again. It is killed first, because one that hangs may ignore a request to stop.
func (p *probedNode) restart(ctx context.Context) error {
	node, can := p.Node.(interface {
		target.Killer
		target.Restarter
	})
	if !can {
		return errors.New("the target cannot restart a node")
	}
	p.previous, p.wasRestarted = nil, true
	if err := node.Kill(ctx); err != nil {
		return err
	}
	return node.Restart(ctx)
}

// revive notes a failure and starts the node again if it has not survived a probe.
func (p *probedNode) revive(ctx context.Context, probe string) error {
	class := p.breakdown(ctx)
	if class == "" {
		return nil
	}
	p.failures.add(probe, class, p.describeCrash(ctx, "the probe of "+probe))
	return p.restart(ctx)
}
