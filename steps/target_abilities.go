package steps

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/clients"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/topic/controller"
	"github.com/clusterspec/clusterspec/steps/internal/topic/tool"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// abilities maps the names of @needs: tags to functions that check a started node. Each returns what is missing, or "".
func abilities() map[string]func(context.Context, target.Node) string {
	return map[string]func(context.Context, target.Node) string{
		"kill":              requires[target.Killer]("kill a node"),
		"stop":              requires[target.Stopper]("stop a node"),
		"restart":           requires[target.Restarter]("restart a node"),
		"pause":             requires[target.Pauser]("pause a node"),
		"wipe":              requires[target.Wiper]("delete a node's files"),
		"log":               requires[target.LogReader]("read a node's log"),
		"nodes-conf":        requiresNodesConf[target.ConfReader]("read a node's nodes.conf"),
		"nodes-conf-edit":   requiresNodesConf[target.ConfWriter]("write a node's nodes.conf"),
		"config":            configMissing,
		"config-file":       configFileMissing,
		"debug":             debugMissing,
		"no-modules":        modulesLoaded,
		"no-password":       passwordNeeded,
		"no-tls":            tlsNeeded,
		"redis-cli":         tool.RedisCLIMissing,
		"exporter":          tool.ExporterMissing,
		"controller":        controller.ControllerMissing,
		"puppet":            checkedAtStart,
		"outsider":          checkedAtStart,
		"proxy":             checkedAtStart,
		"tls":               checkedAtStart,
		"bus-port":          checkedAtStart,
		"append-only":       checkedAtStart,
		"io-threads":        checkedAtStart,
		"full-disk":         requires[target.DiskFiller]("fill a node's disk"),
		"epochs":            checkedAsPremise,
		"redis-bus":         checkedAsPremise,
		"elections":         checkedAsPremise,
		"key-counts":        checkedAsPremise,
		cluster.AtomicMoves: cluster.AtomicMissing,
		replicateNoOne:      replicateNoOneMissing,
		databases:           databasesMissing,
		twoDatabases:        databasesMissing,
		clusterScan:         commandMissing(clusterScan),
		hexpire:             commandMissing(hexpire),
	}
}

// checkedAtStart stands for the abilities that startupChecks finds by starting nodes.
func checkedAtStart(context.Context, target.Node) string { return "" }

// startupCheck is a topology with a special requirement, and the abilities of a target that can start it.
type startupCheck struct {
	topology  target.Topology
	abilities []string
	secured   bool                                     // the node speaks TLS and has a password
	try       func(context.Context, target.Node) error // uses the ability on the started node; nil: starting is enough
}

func startupChecks() []startupCheck {
	return []startupCheck{
		{topology: target.Topology{Neighbours: true}, abilities: []string{"puppet", "outsider", "proxy"}},
		{topology: target.Topology{OwnDisks: true}, abilities: []string{"full-disk"}, try: tryFullDisk},
		{topology: target.Topology{BusElsewhere: true}, abilities: []string{"bus-port"}},
		{topology: target.Topology{Options: cluster.AppendOnly}, abilities: []string{"append-only"},
			try: tryOption("appendonly", "yes", "append-only file")},
		{topology: target.Topology{Options: cluster.IOThreads}, abilities: []string{"io-threads"},
			try: tryOption("io-threads", "2", "such threads")},
		{secured: true, abilities: []string{"tls"}},
	}
}

// start starts a node with the topology and stops it.
func (t startupCheck) start(ctx context.Context, of target.Target, failures *probeFailures) error {
	if t.secured {
		kit, err := secure.NewKit(secure.Means{TLS: true, Auth: true})
		if err != nil {
			return err
		}
		defer kit.Close()
		of = kit.Target(secure.Bare(of))
	}
	cluster, err := cluster.StartNodes(ctx, of, t.topology)
	if err != nil {
		failures.addAll(t.abilities[0], verdict.BreakdownsIn(err))
		return err
	}
	if t.try != nil {
		err = t.try(ctx, cluster.Nodes()[0])
	}
	if !t.topology.OwnDisks && !target.IsExisting(cluster) { // a full disk may end a node
		failures.inspect(target.Reaching(ctx, of), t.abilities[0], cluster)
	}
	return errors.Join(err, cluster.Close())
}

// missingAtStart runs the startupChecks for the needed abilities, and returns the missing ones with the reason. The
// target has started a plain node before, so a failure here is due to the special requirement.
func (c *candidate) missingAtStart(
	ctx context.Context, options map[string]string, needed map[string]bool,
) map[string]string {
	all := slices.DeleteFunc(startupChecks(), func(check startupCheck) bool {
		return !slices.ContainsFunc(check.abilities, func(name string) bool { return needed[name] })
	})
	errs := make([]error, len(all))
	var trying sync.WaitGroup
	for i, check := range all {
		check.topology.Nodes, check.topology.Options = 1, cluster.MergeOptions(options, check.topology.Options)
		trying.Go(func() {
			errs[i] = check.start(ctx, c.target, c.crashes)
		})
	}
	trying.Wait()
	missing := map[string]string{}
	for i, err := range errs {
		if err == nil {
			continue
		}
		reason, _, _ := strings.Cut(err.Error(), "\n") // the other lines are the log
		if unavailable := (*target.Unavailable)(nil); errors.As(err, &unavailable) {
			reason = unavailable.Reason
		}
		for _, name := range all[i].abilities {
			missing[name] = reason
		}
	}
	return missing
}

// requires returns a check that the node implements the interface A.
func requires[A any](what string) func(context.Context, target.Node) string {
	return func(_ context.Context, n target.Node) string {
		if _, ok := n.(A); !ok {
			return "the target cannot " + what
		}
		return ""
	}
}

// requiresNodesConf is like requires, and also checks that the server writes the file, in Redis's format. Other errors
// of reading it are left to the scenarios, which report them.
func requiresNodesConf[A any](what string) func(context.Context, target.Node) string {
	return func(ctx context.Context, n target.Node) string {
		if reader, ok := n.(target.ConfReader); ok {
			text, err := reader.NodesConf()
			if errors.Is(err, fs.ErrNotExist) {
				return "the server writes no nodes.conf into its folder"
			}
			if reason := foreignNodesConf(text); reason != "" {
				return reason
			}
		}
		return requires[A](what)(ctx, n)
	}
}

// configMissing checks that CONFIG GET returns an option that every cluster node has.
func configMissing(ctx context.Context, n target.Node) string {
	reply, err := target.Ask(ctx, n.Addr(), "CONFIG", "GET", target.NodeTimeoutOption)
	if err != nil {
		return "CONFIG GET was not answered: " + err.Error()
	}
	if _, known := reply.Get(target.NodeTimeoutOption); !known || reply.Kind != wire.Array && reply.Kind != wire.Map {
		return fmt.Sprintf("CONFIG GET %s was answered by %s", target.NodeTimeoutOption, reply.Brief())
	}
	return ""
}

// tryOption returns a check that a node has an option that it was started with, and so the thing that this turns on.
func tryOption(name, want, thing string) func(context.Context, target.Node) error {
	return func(ctx context.Context, n target.Node) error {
		reply, err := target.Ask(ctx, n.Addr(), "CONFIG", "GET", name)
		if value, known := reply.Get(name); err != nil || !known || value.Text != want {
			return fmt.Errorf("the node was started with %s %s, and has no %s", name, want, thing)
		}
		return nil
	}
}

// tryFullDisk fills the disk of a node and frees it again. Other errors than a lack are left to the scenarios, which
// report them.
func tryFullDisk(ctx context.Context, n target.Node) error {
	filler, can := n.(target.DiskFiller)
	if !can {
		return nil
	}
	err := filler.FillDisk(ctx)
	if err == nil {
		return filler.FreeDisk(ctx)
	}
	if unavailable := (*target.Unavailable)(nil); errors.As(err, &unavailable) {
		return unavailable
	}
	return nil
}

// tryPause pauses a node and resumes it, and says why this machine cannot, or "". Other errors of pausing are left to
// the scenarios, which report them.
func tryPause(ctx context.Context, n target.Node) (reason string, err error) {
	pauser, can := n.(target.Pauser)
	if !can {
		return "", nil
	}
	if err = pauser.Pause(ctx); err == nil {
		return "", pauser.Resume(ctx)
	}
	if unavailable := (*target.Unavailable)(nil); errors.As(err, &unavailable) {
		return unavailable.Reason, nil
	}
	return "", nil
}

// debugMissing checks that the server has DEBUG and allows it. It does not send DEBUG, since others may use the server.
func debugMissing(ctx context.Context, n target.Node) string {
	if !hasCommand(ctx, n, "debug") {
		return "the server has no DEBUG"
	}
	if target.ForbidsDebug(ctx, n) {
		return "the node was started without " + target.DebugOption + " yes"
	}
	return ""
}

// modulesLoaded checks that the server has loaded no module from a file. Those that are built in do not count.
func modulesLoaded(ctx context.Context, n target.Node) string {
	if !hasCommand(ctx, n, "module") {
		return ""
	}
	modules, _ := target.Ask(ctx, n.Addr(), "MODULE", "LIST")
	for _, module := range modules.Items {
		if path, _ := module.Get("path"); strings.HasSuffix(path.Text, ".so") {
			return "the server has loaded the module " + path.Text
		}
	}
	return ""
}

func passwordNeeded(ctx context.Context, _ target.Node) string {
	if access.Of(ctx).Password != "" {
		return "clients need a password"
	}
	return ""
}

func tlsNeeded(ctx context.Context, _ target.Node) string {
	if access.Of(ctx).TLS != nil {
		return "clients need TLS"
	}
	return ""
}

// configFileMissing checks that the node has a configuration file, which CONFIG REWRITE needs.
func configFileMissing(ctx context.Context, n target.Node) string {
	if known, says := n.(interface{ WhyNoConfigFile() string }); says {
		return known.WhyNoConfigFile()
	}
	reply, err := target.Ask(ctx, n.Addr(), "INFO", "server")
	if err != nil {
		return "INFO server was not answered: " + err.Error()
	}
	if wire.ParseInfo(reply.Text)["config_file"] == "" {
		return "the node was not started with a configuration file; exec: does that with {conf}"
	}
	return ""
}

// missingInTarget returns the missing abilities that are due to the target, not to this machine.
func (c *candidate) missingInTarget() map[string]string {
	own := maps.Clone(c.missing)
	maps.DeleteFunc(own, func(name, _ string) bool { return c.isOfMachine(name) })
	return own
}

// isOfMachine reports whether it is due to this machine if the target lacks an ability.
func (c *candidate) isOfMachine(ability string) bool {
	return reports.OfMachine(ability) || ability == "pause" && c.pauseRefused
}

// Abilities that a release introduced. Their absence in an older server is not a fault.
const (
	replicateNoOne = "replicate-no-one"
	clusterScan    = "clusterscan"
	hexpire        = "hexpire"
	databases      = "databases"
	twoDatabases   = "two-databases"
)

var abilitySince = map[string]string{cluster.AtomicMoves: cluster.AtomicSince, replicateNoOne: "Valkey 9.0",
	clusterScan: "Valkey 9.1", databases: "Valkey 9.0", twoDatabases: "Valkey 9.0",
	hexpire: "7.4"}

// replicateNoOneMissing looks at the arity of CLUSTER REPLICATE, since the command itself would change a replica.
func replicateNoOneMissing(ctx context.Context, n target.Node) string {
	reply, err := target.Ask(ctx, n.Addr(), "COMMAND", "INFO", "cluster|replicate")
	if err == nil && len(reply.Items) == 1 && len(reply.Items[0].Items) > 1 {
		if arity, ok := reply.Items[0].Items[1].Int(); ok && arity < 0 {
			return ""
		}
	}
	return "the server has no CLUSTER REPLICATE NO ONE (" + abilitySince[replicateNoOne] + ")"
}

func databasesMissing(ctx context.Context, n target.Node) string {
	if reply, err := target.Ask(ctx, n.Addr(), "CONFIG", "GET", "cluster-databases"); err == nil &&
		len(reply.Items) > 0 {
		return ""
	}
	return "the server has no option cluster-databases (" + abilitySince[databases] + ")"
}

// commandMissing checks that the server has the command that an ability is named after.
func commandMissing(name string) func(context.Context, target.Node) string {
	return func(ctx context.Context, n target.Node) string {
		if hasCommand(ctx, n, name) {
			return ""
		}
		return "the server has no " + strings.ToUpper(name) + " (" + abilitySince[name] + ")"
	}
}

func hasCommand(ctx context.Context, n target.Node, name string) bool {
	reply, err := target.Ask(ctx, n.Addr(), "COMMAND", "INFO", name)
	return err == nil && len(reply.Items) == 1 && len(reply.Items[0].Items) > 0
}

// missingAbilities returns the abilities that a node lacks, with the reason.
func missingAbilities(ctx context.Context, n *probedNode) (map[string]string, error) {
	// The checks send these. Trying them first names the one on which the server crashes.
	for _, request := range [][]string{
		{"CONFIG", "GET", target.NodeTimeoutOption}, {"COMMAND", "INFO", "debug"}, {"INFO", "server"},
	} {
		_, err := n.ask(ctx, request...)
		if lost := (*lostNodeError)(nil); errors.As(err, &lost) {
			return nil, err
		}
	}
	missing := map[string]string{}
	for name, lacks := range abilities() {
		began := time.Now()
		reason := lacks(ctx, n.Node)
		if reason != "" && time.Since(began) >= cluster.AskLimit { // a stall must not switch scenarios off
			reason = lacks(ctx, n.Node)
		}
		if reason == "" {
			continue
		}
		missing[name] = reason
		if err := n.revive(ctx, name); err != nil {
			return nil, err
		}
	}
	return missing, nil
}

// missingLibrary says why a library that a scenario needs is not available, or returns "".
func missingLibrary(need string) string {
	name, isLibrary := strings.CutPrefix(need, catalogue.LibraryNeed)
	if !isLibrary {
		return ""
	}
	l, err := clients.Find(name)
	if err != nil {
		return err.Error()
	}
	return l.Missing()
}

// lookForLibraries checks in parallel whether the libraries of all scenarios are installed.
func lookForLibraries(chosen catalogue.Catalogue) {
	needed := map[string]bool{}
	for _, s := range chosen {
		for _, need := range s.Needs {
			needed[need] = true
		}
	}
	var looking sync.WaitGroup
	for need := range needed {
		looking.Go(func() { missingLibrary(need) })
	}
	looking.Wait()
}
