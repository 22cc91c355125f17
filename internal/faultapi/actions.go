package faultapi

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/forming"
)

// action is a route and a subcommand.
type action struct {
	name, args, help string
	fields           string // of its body
	do               func(*service, context.Context, request) (answer, error)
}

var actions = []action{
	{"kill", "NODE...", "End nodes at once, like SIGKILL", "node nodes wait",
		onEach("killed", (*service).find, (*service).kill)},
	{"pause", "NODE...", "Freeze nodes: their connections stay open", "node nodes wait",
		onEach("paused", (*service).find, (*service).pause)},
	{"resume", "NODE...", "Let paused nodes continue", "node nodes wait", (*service).resume},
	{"restart", "NODE...", "Start nodes again; running ones are shut down first", "node nodes wait",
		onEach("restarted", func(s *service, ctx context.Context, text string) (*node, error) {
			return s.findStopped(ctx, text, false)
		}, (*service).restart)},
	{"failover", "NODE", "Make a replica the primary; for a primary, one of its replicas", "node nodes wait",
		(*service).failover},
	{"partition", "NODE...", "Cut nodes off from all others; clients still reach them", "node nodes wait",
		(*service).partition},
	{"move", "SLOTS NODE", "Move a slot, a range or key:NAME to a primary", "slots to hold wait", (*service).move},
	{"inject", "FAULT [NODE...]", "Lose or delay replies, or refuse requests",
		"fault node nodes command key times delay to error", (*service).inject},
	{"disconnect", "NODE...", "Close the connections of clients", "node nodes",
		onEach("disconnected", (*service).find, (*service).disconnect)},
	{"readdress", "NODE...", "Give nodes new ports for clients", "node nodes", (*service).readdress},
	{"heal", "", "End partitions, injected faults and held moves", "wait", (*service).heal},
	{"wait", "", "Wait until every slot is served again, as after a failover", "", (*service).wait},
	{"reset", "", "Bring back the cluster as it started, without keys, faults or findings", "wait", (*service).reset},
	{"publish", "HOST PORT=PUBLISHED...", "Tell a cluster in a container how its ports are published", "host ports",
		(*service).publish},
}

// act carries out an action, and then waits if the request says so.
func (s *service) act(ctx context.Context, a action, r request) (answer, error) {
	done, err := a.do(s, ctx, r)
	if err != nil || !r.wait || a.name == "reset" {
		return done, err
	}
	served, err := s.wait(ctx, r)
	if err != nil {
		return done, fmt.Errorf("%s, but %w", done.Done, err)
	}
	done.Done += "; " + served.Done
	return done, nil
}

func (s *service) wait(ctx context.Context, _ request) (answer, error) {
	v, err := s.await(ctx, survey.isServed)
	if err != nil {
		return answer{}, err
	}
	primaries := v.ownersBy(v.majority()[0])
	slices.SortFunc(primaries, func(a, b *node) int { return strings.Compare(a.name, b.name) })
	return answer{Done: "every slot is served, by " + listOf(primaries), Nodes: namesOf(primaries)}, nil
}

func onEach(
	done string, find finder, do func(*service, context.Context, *node) error,
) func(*service, context.Context, request) (answer, error) {
	return func(s *service, ctx context.Context, r request) (answer, error) {
		nodes, err := s.named(ctx, r, find)
		if err != nil {
			return answer{}, err
		}
		for _, n := range nodes {
			if err := do(s, ctx, n); err != nil {
				return answer{}, err
			}
		}
		return answer{Done: done + " " + listOf(nodes), Nodes: namesOf(nodes)}, nil
	}
}

// noteStop remembers the slots of a running node that is about to be stopped, and returns its role.
func (s *service) noteStop(ctx context.Context, n *node) string {
	v := s.survey(ctx)
	if own := v.own(n); own.ID != "" {
		n.stopped, n.before = time.Now(), own
	}
	return v.roleOf(n)
}

func (s *service) kill(ctx context.Context, n *node) error {
	killer, err := able[target.Killer](n, "kill")
	if err != nil {
		return err
	}
	s.noteStop(ctx, n)
	n.paused = false
	return killer.Kill(ctx)
}

func (s *service) pause(ctx context.Context, n *node) error {
	pauser, err := able[target.Pauser](n, "pause")
	if err != nil || n.paused {
		return err
	}
	if s.noteStop(ctx, n) == faultclient.Down {
		return fmt.Errorf("node %s is down", n.name)
	}
	err = pauser.Pause(ctx)
	n.paused = err == nil
	return err
}

// resume accepts nodes that are not paused, so that a test can end by resuming all.
func (s *service) resume(ctx context.Context, r request) (answer, error) {
	nodes, err := s.named(ctx, r, func(s *service, ctx context.Context, text string) (*node, error) {
		return s.findStopped(ctx, text, true)
	})
	var done []string
	for i := 0; i < len(nodes) && err == nil; i++ {
		if n := nodes[i]; n.paused {
			done, err = append(done, "resumed "+n.name), n.resume(ctx)
		} else {
			done = append(done, n.name+" was not paused")
		}
	}
	return answer{Done: strings.Join(done, ", "), Nodes: namesOf(nodes)}, err
}

func (n *node) resume(ctx context.Context) error {
	if n.paused {
		if err := n.Node.(target.Pauser).Resume(ctx); err != nil {
			return err
		}
	}
	n.paused, n.before = false, wire.NodeLine{}
	return nil
}

// restart returns when clients can connect again.
func (s *service) restart(ctx context.Context, n *node) error {
	restarter, err := able[target.Restarter](n, "restart")
	if err == nil {
		err = n.resume(ctx)
	}
	if err == nil {
		err = restarter.Restart(ctx)
	}
	if err != nil {
		return err
	}
	s.skipSyncDelay(ctx, n)
	return s.gates.Await(ctx, n.Addr())
}

// skipSyncDelay spares a replica the five seconds that Redis waits for further ones, unless the user has set them.
func (s *service) skipSyncDelay(ctx context.Context, n *node) {
	if _, isSet := s.options.Cluster.Config["repl-diskless-sync-delay"]; !isSet {
		forming.SkipSyncDelay(ctx, n)
	}
}

func (s *service) disconnect(_ context.Context, n *node) error {
	s.gates.Disconnect(n.Addr())
	return nil
}

func (s *service) partition(ctx context.Context, r request) (answer, error) {
	nodes, err := s.named(ctx, r, (*service).find)
	if err != nil {
		return answer{}, err
	}
	var apart []int
	for _, n := range nodes {
		apart = append(apart, n.index)
	}
	if err := s.servers.partition(apart); err != nil {
		return answer{}, err
	}
	for _, n := range nodes {
		n.side += fmt.Sprint(apart)
	}
	return answer{Done: "cut off " + listOf(nodes), Nodes: namesOf(nodes)}, nil
}

func (s *service) heal(ctx context.Context, _ request) (answer, error) {
	s.servers.heal()
	for _, n := range s.nodes {
		n.side = ""
	}
	s.endInjections()
	if err := s.completeMoves(ctx); err != nil {
		return answer{}, fmt.Errorf("partitions and injected faults have ended, but a move stays open: %w; "+
			"restart or resume the nodes and heal again, or reset", err)
	}
	return answer{Done: "healed"}, nil
}
