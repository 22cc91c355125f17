package storm

import (
	"context"
	"slices"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// Player runs scenarios on the target. Package steps has one.
type Player interface {
	Target() reports.Target
	Lacks(ability string) string
	KnownFault(id string) *reports.Declared
	Play(ctx context.Context, feature string, recorded bool) (*record.Played, error)
}

// Sample is a feature that needs what histories need, for examining a target.
const Sample = `Feature: What a storm needs
  @needs:append-only @needs:pause @needs:io-threads @needs:tls @needs:nodes-conf @needs:debug
  Scenario: A cluster with replicas
    Given a cluster of 3 primaries with 1 replica each
    Then every node reports cluster_state "ok"

  @needs:proxy
  Scenario: A cluster with a bus
    Given a cluster of 3 primaries
    Then every node reports cluster_state "ok"
`

// The abilities of @needs: tags that histories use.
const (
	canKill       = "kill"
	canStop       = "stop"
	canRestart    = "restart"
	canPause      = "pause"
	canWipe       = "wipe"
	canProxy      = "proxy"
	canAppend     = "append-only"
	canConfigure  = "config"
	canControl    = "controller"
	canMoveAtOnce = "atomic-moves"
	canSelect     = "two-databases"
	canElect      = "elections"
	canReadBus    = "redis-bus"
	canReadConf   = "nodes-conf"
	canDebug      = "debug"
	canThread     = "io-threads"
	canSecure     = "tls"
	canCount      = "epochs"
)

// Abilities that no tag names. Options are abilities too, by their text.
const (
	canImport       = "CLUSTER MIGRATION IMPORT"
	canExpire       = "absolute expiry times"
	canScript       = "scripts"
	canPauseWrites  = "CLIENT PAUSE WRITE"
	canSetTwo       = "CONFIG SET with several options"
	canDropKeys     = "deletion of the keys of a lost slot from the append-only file, as since 7.2"
	canUpgrade      = "a program that another can replace, as in mix:OLD+NEW"
	announcesRoles  = "a pong to all nodes after each change of role"
	electsAnew      = "a new election for each manual failover"
	takesTurns      = "elections of several shards that do not collide"
	resetsOnce      = "an append-only file without CLUSTER RESET"
	rewritesImports = "the keys of an atomic move in an append-only file of commands that is rewritten meanwhile"
	// The reference refuses this.
	canMoveDatabases = "atomic moves with keys in two databases"
)

// abilities has what a target can do.
type abilities map[string]bool

func (can abilities) all(names ...string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !can[name] })
}

// examine finds out what the target can do.
func (s *search) examine(ctx context.Context) abilities {
	can := abilities{}
	for _, name := range []string{canKill, canStop, canRestart, canPause, canWipe, canProxy, canAppend, canConfigure,
		canControl, canElect, canReadBus, canReadConf, canDebug, canThread, canSecure} {
		can[name] = s.player.Lacks(name) == ""
	}
	s.examineAdapter(can)
	for _, k := range kinds {
		can[failsAlways(k)] = k.knownAs != "" && s.player.KnownFault(k.knownAs) != nil && len(s.Events) == 0
	}
	s.probed = s.probeAll(ctx)
	for _, p := range s.probed {
		can[p.ability] = p.verdict == reports.Pass
	}
	can[canMoveAtOnce] = can[canMoveAtOnce] || can[canImport]
	can[canPauseWrites] = can[canPauseWrites] && s.player.KnownFault("bus/dirty/3") == nil // it would crash every time
	can[announcesRoles] = s.player.KnownFault("failure/news/1/1") == nil
	can[electsAnew] = s.player.KnownFault("failure/again/2") == nil
	can[takesTurns] = s.player.KnownFault("failure/votes/2") == nil
	can[resetsOnce] = s.player.KnownFault("setup/aftermath/6") == nil
	can[rewritesImports] = s.player.KnownFault("atomic/restart/4/2") == nil
	s.examineLoad(can)
	return can
}
