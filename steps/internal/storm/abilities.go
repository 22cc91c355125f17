package storm

import (
	"context"
	"fmt"
	"slices"
	"strings"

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

// probes returns scenarios by the ability that they show. In a mix, every kind of node must have it.
func probes(isMix bool) map[string]string {
	cluster, nodes := "a cluster of 1 primary", []string{"A"}
	if isMix {
		cluster, nodes = "a cluster of 3 primaries with 1 replica each", []string{"A", "B", "C", "A1", "B1", "C1"}
	}
	scenario := func(tags string, steps ...string) string {
		return fmt.Sprintf("Feature: A probe\n%s\nScenario: A probe\nGiven %s\nThen %s\n", tags, cluster,
			strings.Join(steps, "\nAnd "))
	}
	answers := func(request, reply string) (steps []string) {
		for _, node := range nodes {
			steps = append(steps, fmt.Sprintf("%q sent to node %s gives %s", request, node, reply))
		}
		return steps
	}
	all := map[string]string{
		canImport:      scenario("", answers("CLUSTER MIGRATION STATUS ALL", "array []")...),
		canMoveAtOnce:  scenario("", answers("CLUSTER GETSLOTMIGRATIONS", "array []")...),
		canSelect:      scenario("@needs:"+canSelect, answers("SELECT 1", `simple "OK"`)...),
		canPauseWrites: scenario("", answers("CLIENT PAUSE 1 WRITE", `simple "OK"`)...),
		canSetTwo:      scenario("", answers("CONFIG SET timeout 0 tcp-keepalive 300", `simple "OK"`)...),
		canDropKeys:    scenario("@since:7.2", answers("PING", `simple "PONG"`)...),
		canScript:      scenario("@since:7.0", answers("EVAL return(1) 0", "integer 1")...),
		// Older replicas count a time to live from when they get it, so that they differ from their primaries.
		// Other servers keep whole seconds only.
		canExpire: scenario("@since:7.0", `"SET hello 1 PXAT 4102444800123" sent to node A gives simple "OK"`,
			`"PEXPIRETIME hello" sent to node A gives integer 4102444800123`),
	}
	for _, o := range slices.Concat(options, appendOptions,
		[]option{saveOption, syncOption, slowOption, patientOption, noElections}) {
		all[o.String()] = scenario("", o.step("every node"))
	}
	if isMix {
		all[canUpgrade] = scenario("@needs:"+canRestart, "node A1 is restarted with the program of node B",
			`"PING" sent to node A1 gives simple "PONG"`)
	}
	for _, part := range loadParts {
		if part.command != "" { // a command that exists refuses the wrong number of arguments
			all[part.words] = scenario("@since:7.0",
				answers(part.command, `an error that begins with "ERR wrong number"`)...)
		}
	}
	cluster = "a cluster of 3 primaries"
	all[redirectsScripts] = scenario("",
		`"EVAL return(1) 1 foo" sent to node A gives an error that begins with "MOVED"`)
	all[canMoveDatabases] = scenario("@needs:"+canSelect+" @needs:"+canMoveAtOnce,
		"audited clients write to 1 key in each of the slots 0", "slots 0-0 are moved atomically from node A to node B")
	return all
}

// probesPerHistory is how many probes with one node take the room of a history.
const probesPerHistory = 6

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
	var names, features []string
	isMix := s.player.Target().Kind == "mix"
	room := cap(s.places)
	if !isMix {
		room *= probesPerHistory
	}
	places := make(chan struct{}, room)
	for name, feature := range probes(isMix) {
		names, features = append(names, name), append(features, feature)
	}
	for i, passed := range atOnce(features, func(feature string) bool {
		places <- struct{}{}
		defer func() { <-places }()
		played, err := s.player.Play(ctx, feature, false)
		return err == nil && played.Result().Verdict == reports.Pass
	}) {
		can[names[i]] = passed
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
