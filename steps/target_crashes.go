package steps

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/syserr"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// A server under development may crash on a command that is only probed. That is reported, the node is started again,
// and the examination goes on. Scenarios that send the command fail by themselves.

// probedNode is the node on which a target is examined.
type probedNode struct {
	target.Node
	previous []string // the last request that it answered
	crashed  []string // the commands on which it crashed
	crashes  []string // for each of these: the request, the exit status and the end of the log
}

// ask sends a request. If the node does not survive it, the crash is noted and the node is started again.
func (p *probedNode) ask(ctx context.Context, request ...string) (wire.Value, error) {
	reply, err := target.Ask(ctx, p.Addr(), request...)
	if err == nil {
		p.previous = request
		return reply, nil
	}
	if ctx.Err() != nil || p.isAlive(ctx) {
		return reply, err
	}
	diedBefore := syserr.Refused(err) && p.previous != nil
	culprit := request
	if diedBefore {
		culprit = p.previous
	}
	crash := &crashError{p.describeCrash(ctx, culprit)}
	if name := show.CommandName(culprit); !slices.Contains(p.crashed, name) {
		p.crashed, p.crashes = append(p.crashed, name), append(p.crashes, crash.text)
	}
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

// isAlive reports whether the node answers. It asks twice, since a busy machine may delay one reply.
func (p *probedNode) isAlive(ctx context.Context) bool {
	_, err := target.Ask(ctx, p.Addr(), "PING")
	if target.TimedOut(err) {
		_, err = target.Ask(ctx, p.Addr(), "PING")
	}
	return err == nil
}

// describeCrash names the request, how the node has ended, and the end of its log.
func (p *probedNode) describeCrash(ctx context.Context, request []string) string {
	text := "the server stopped answering after " + show.Command(request)
	if process, knows := p.Node.(interface{ ExitStatus() string }); knows {
		// its sockets close before its status is known
		for began := time.Now(); process.ExitStatus() == "" && time.Since(began) < cluster.AskLimit; {
			time.Sleep(cluster.PollInterval)
		}
		if status := process.ExitStatus(); status != "" {
			text = fmt.Sprintf("the server crashed on %s (%s)", show.Command(request), status)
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
	p.previous = nil
	if err := node.Kill(ctx); err != nil {
		return err
	}
	return node.Restart(ctx)
}

// revive starts the node again if it has crashed.
func (p *probedNode) revive(ctx context.Context) error {
	if p.isAlive(ctx) || ctx.Err() != nil {
		return nil
	}
	return p.restart(ctx)
}
