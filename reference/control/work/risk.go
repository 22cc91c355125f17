package work

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Findings are the result of looking at an operation before it starts.
type Findings struct {
	Risks     []journal.Risk
	Unchecked []string // what the nodes would not tell, and other warnings
	Err       error    // a node did not answer
}

// Examine returns the course that looks for the risks of an operation. It changes nothing, and yields only commands.
func Examine(spec journal.Spec, seen *topology.Cluster, found *Findings) Course {
	return course(&journal.Operation{Spec: spec}, "", func(w *worker) error {
		e := &examiner{worker: w, seen: seen, found: found}
		found.Err = e.examine()
		return nil
	})
}

type examiner struct {
	*worker
	seen  *topology.Cluster
	found *Findings
}

func (e *examiner) risk(kind, format string, args ...any) {
	risk := journal.Risk{Kind: kind, Detail: fmt.Sprintf(format, args...)}
	if !slices.Contains(e.found.Risks, risk) {
		e.found.Risks = append(e.found.Risks, risk)
	}
}

func (e *examiner) unchecked(what string, node *topology.Member, reply string) {
	e.warn("the %s of %s could not be checked: %s", what, node.Address, reply)
}

func (e *examiner) warn(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !slices.Contains(e.found.Unchecked, text) {
		e.found.Unchecked = append(e.found.Unchecked, text)
	}
}

func (e *examiner) examine() error {
	switch e.op.Kind {
	case journal.Migrate:
		return e.moves()
	case journal.Assign:
		return e.assignment()
	case journal.AddNode:
		return e.newNode()
	case journal.Remove:
		return errors.Join(e.moves(), e.removal())
	case journal.Failover:
		return e.takeover()
	case journal.Rolling:
		return e.round()
	case journal.Replicate:
		node := e.seen.Node(e.op.Node)
		return errors.Join(e.leaves(node), e.newReplica(node))
	}
	return nil
}

// Commands are tried with an argument that makes them fail.
var (
	trySetSlot  = []string{"CLUSTER", "SETSLOT", rule.Invalid, "STABLE"}
	tryAddSlots = []string{"CLUSTER", "ADDSLOTS", rule.Invalid}
	tryMeet     = []string{"CLUSTER", "MEET", rule.Invalid, "-"}
	tryForget   = []string{"CLUSTER", "FORGET", rule.Invalid}
	tryReset    = []string{"CLUSTER", "RESET", rule.Invalid}
	tryFailover = []string{"CLUSTER", "FAILOVER", rule.Invalid}
	tryReplica  = []string{"CLUSTER", "REPLICATE", rule.Invalid}
	tryConfig   = []string{"CONFIG", "SET", rule.Invalid, "-"}
	tryShutdown = []string{"SHUTDOWN", rule.Invalid}
)

// permitted looks for commands that a node lacks, or denies to the controller's user.
func (e *examiner) permitted(node *topology.Member, tries ...[]string) error {
	if !node.Answers {
		return nil
	}
	replies, err := e.ask(node.ID, node.Address, tries...)
	for i, reply := range replies {
		name := tries[i][0]
		if name == "CLUSTER" || name == "CONFIG" {
			name += " " + tries[i][1]
		}
		if isUnknown(reply.Err) {
			e.risk("permission", "%s is renamed or disabled on %s", name, node.Address)
		} else if isDenied(reply.Err) {
			e.risk("permission", "%s denies %s to the controller's user: %s", node.Address, name, reply.Err)
		}
	}
	return err
}

// permittedOnAll is permitted for all nodes.
func (e *examiner) permittedOnAll(tries ...[]string) error {
	for i := range e.seen.Nodes {
		if err := e.permitted(&e.seen.Nodes[i], tries...); err != nil {
			return err
		}
	}
	return nil
}

// assignment looks for keys that would stay behind on the former owner of unassigned slots.
func (e *examiner) assignment() error {
	for _, move := range e.op.Moves {
		for _, primary := range answering(e.seen) {
			if primary.ID == move.To {
				continue
			}
			keys, used, err := e.countKeys(primary, move.Slots)
			if err != nil {
				return err
			} else if keys > 0 {
				e.risk("stray-keys", "%s has %d keys in slots %s, which clients would no longer reach: assign these "+
					"slots to it", primary.Address, keys, used)
			} else if err := e.hiddenKeys(primary); err != nil {
				return err
			}
		}
		if err := e.permitted(e.seen.Node(move.To), tryAddSlots); err != nil {
			return err
		}
	}
	return nil
}

func (e *examiner) newNode() error {
	node := &topology.Member{Node: topology.Node{ID: e.op.Address, Address: e.op.Address}, Answers: true}
	replies, err := e.sendCommands(node, []string{"INFO"})
	if err != nil {
		return err
	}
	node.Stats = topology.ParseStats(replies[0].Text)
	if err := e.permittedOnAll(tryMeet); err != nil {
		return err
	}
	return e.newReplica(node)
}

func (e *examiner) newReplica(node *topology.Member) error {
	primary := e.seen.Node(e.op.ReplicaOf)
	if primary == nil || !primary.Answers {
		return nil // a primary without slots is examined when it gets some
	}
	// From 9.1 on, Valkey sends each replica a format that it can read, back to that of Redis 7.2. That does not
	// help the reference with types that it lacks.
	adapts := isValkey(primary) && rule.Release(primary.Stats.Version) >= 901
	if !adapts || node.Stats.Reference || formatOf(node.Stats.Version) < lastCommonFormat {
		e.readable(primary, node)
	}
	if limit := node.Stats.MaxMemory; isTooSmall(limit, primary) {
		e.risk("memory", "%s has a maxmemory of %s, and its primary %s uses %s", node.Address, size(limit),
			primary.Address, size(primary.Stats.Memory))
	}
	return errors.Join(e.permitted(node, tryReplica), e.sameUsers(primary, node))
}

func (e *examiner) removal() error {
	node := e.seen.Node(e.op.Node)
	return errors.Join(e.leaves(node), e.permitted(node, tryReset), e.permittedOnAll(tryForget))
}

// leaves examines a node that leaves its shard.
func (e *examiner) leaves(node *topology.Member) error {
	if primary := e.seen.Node(node.Primary); primary != nil && node.Stats.LinkUp && primary.ID != e.op.ReplicaOf {
		return e.enoughReplicas(primary, "without "+node.Address)
	}
	return nil
}

// isTooSmall reports whether a maxmemory is too small for the keys of a primary. A full cache exceeds its own.
func isTooSmall(limit int64, primary *topology.Member) bool {
	own := primary.Stats.MaxMemory
	return limit > 0 && limit < primary.Stats.Memory && (own == 0 || limit < own)
}

// enoughReplicas looks for a primary that refuses writes if it loses a replica.
func (e *examiner) enoughReplicas(primary *topology.Member, when string) error {
	if !primary.Answers || primary.Slots.Empty() {
		return nil
	}
	good, least, err := e.replicasToWrite(primary)
	if least > 0 && least == good {
		e.risk("writes", "%s would refuse writes %s: it needs all of its replicas for min-replicas-to-write",
			primary.Address, when)
	} else if least == untold && good > 0 {
		e.risk(rule.Unchecked, "%s may refuse writes %s: it has a min-replicas-to-write, and does not tell which",
			primary.Address, when)
	}
	return err
}

// replicasToWrite returns how many replicas count for min-replicas-to-write, and that option. INFO tells if it is set.
func (e *examiner) replicasToWrite(primary *topology.Member) (good, least int64, err error) {
	replies, err := e.sendCommands(primary, []string{"INFO", "replication"})
	if err != nil {
		return 0, 0, err
	}
	_, rest, isSet := strings.Cut(replies[0].Text, "min_slaves_good_slaves:")
	if !isSet {
		return 0, 0, nil
	}
	_, _ = fmt.Sscan(rest, &good) // 0 if it is no number
	least, err = e.option(primary, "min-replicas-to-write", untold)
	if least == untold && good <= 1 {
		least = 1
	}
	return good, least, err
}

// takeover warns of what the rule accepts in a failover.
func (e *examiner) takeover() error {
	replica := e.seen.Node(e.op.Node)
	switch primary, limit := e.seen.Node(replica.Primary), replica.Stats.MaxMemory; {
	case replica.IsPrimary():
		e.warn("%s is a primary already, so nothing changes", replica.Address)
		return nil
	case primary == nil || !replica.Answers:
	case !primary.Answers && e.op.Mode != "":
		e.warn("%s does not answer: writes that %s has not received from it are lost, and their settings were not "+
			"compared", e.seen.Name(primary.ID), replica.Address)
	case !primary.Answers:
		e.unchecked("settings", primary, primary.Trouble)
	default:
		if own := primary.Stats.MaxMemory; limit > 0 && (own == 0 || limit < own) {
			e.warn("%s has a maxmemory of %s, less than its primary", replica.Address, size(limit))
		}
		return errors.Join(e.permitted(replica, tryFailover), e.sameUsers(primary, replica))
	}
	return e.permitted(replica, tryFailover)
}

func (e *examiner) round() error {
	if len(e.op.Config) > 0 {
		e.lowerMaxMemory()
		return errors.Join(e.permittedOnAll(tryConfig), e.modules())
	}
	if err := e.permittedOnAll(tryShutdown, tryFailover); err != nil {
		return err
	}
	for _, primary := range answering(e.seen) {
		if err := e.enoughReplicas(primary, "while a replica restarts"); err != nil {
			return err
		}
		if len(primary.Migrating)+len(primary.Importing) > 0 {
			e.risk("open-slots", "%s has open slots: finish their migration first", primary.Address)
		}
		for _, replica := range e.seen.Replicas(primary.ID) {
			if err := e.sameUsers(primary, replica); err != nil {
				return err
			}
		}
	}
	return e.unsavedSettings()
}

// lowerMaxMemory looks for primaries that use more memory than they are to get.
func (e *examiner) lowerMaxMemory() {
	for name, value := range e.op.Config {
		if limit := parseMemory(value); strings.EqualFold(name, "maxmemory") && limit > 0 {
			for _, primary := range answering(e.seen) {
				if isTooSmall(limit, primary) {
					e.risk("memory", "%s uses %s, and would evict keys or refuse writes with a maxmemory of %s",
						primary.Address, size(primary.Stats.Memory), size(limit))
				}
			}
		}
	}
}

// moduleFile finds a module that was loaded from a file, in MODULE LIST.
var moduleFile = regexp.MustCompile(` path (\S*[/.]\S*) `)

// modules looks for nodes that may not start after CONFIG REWRITE. It writes their modules into the file, and a server
// that gets one on its command line as well, as in the official image of Redis 8, stops at the second.
func (e *examiner) modules() error {
	for i := range e.seen.Nodes {
		node := &e.seen.Nodes[i]
		if !node.Answers || e.op.Temporary {
			continue
		}
		replies, err := e.ask(node.ID, node.Address, []string{"INFO", "server"}, []string{"INFO", "modules"},
			[]string{"MODULE", "LIST"})
		if err != nil {
			return err
		}
		const advice = "CONFIG REWRITE adds them to its configuration file, and if its command line has them too, " +
			"it does not start again. With temporary, the file stays as it is"
		switch loaded := moduleFile.FindStringSubmatch(strings.Join(replies[2].List, " ")); {
		case strings.Contains(replies[0].Text, "config_file:\r\n"):
		case loaded != nil:
			e.risk("modules", "%s has modules such as %.80s: "+advice, node.Address, loaded[1])
		case replies[2].Err != "" && strings.Contains(replies[1].Text, "module:name="):
			e.risk(rule.Unchecked, "%s has modules, and does not tell whether they are built in: "+advice, node.Address)
		}
	}
	return nil
}

// parseMemory reads an amount such as "2gb"; 0 if it is none.
func parseMemory(text string) int64 {
	text = strings.ToLower(text)
	digits := strings.TrimRight(text, "kmgb")
	number, _ := strconv.ParseInt(digits, 10, 64)
	units := map[string]int64{"": 1, "b": 1, "k": 1e3, "kb": 1 << 10, "m": 1e6, "mb": 1 << 20, "g": 1e9, "gb": 1 << 30}
	return number * units[text[len(digits):]]
}

// readable looks for a node that cannot read the payloads and snapshots of another. The reference writes what each
// peer can read, and reads the types of Redis 8.8 and Valkey 9.1 in any format.
func (e *examiner) readable(from, to *topology.Member) {
	written, read := formatOf(from.Stats.Version), formatOf(to.Stats.Version)
	if to.Stats.Reference && !from.Stats.Reference && written > referenceFormat && written != valkeyFormat {
		e.risk("version", "%s (the reference) can read the RDB format of %s (%s) only in part: it refuses the types "+
			"that are newer than Redis 8.8 and Valkey 9.1", to.Address, from.Address, from.Stats.Version)
	}
	if from.Stats.Reference || to.Stats.Reference || written == 0 || read == 0 {
		return
	}
	if written > read || read >= valkeyFormat && written > lastCommonFormat && written < valkeyFormat {
		e.risk("version", "%s (%s) cannot read the RDB format of %s (%s)", to.Address, to.Stats.Version, from.Address,
			from.Stats.Version)
	} else if newer := rule.Release(from.Stats.Version); newer > lastKnown(from) &&
		(isValkey(from) != isValkey(to) || newer > rule.Release(to.Stats.Version)) {
		e.risk(rule.Unchecked, "%s (%s) may not read the RDB format of %s (%s), a release that this controller "+
			"does not know", to.Address, to.Stats.Version, from.Address, from.Stats.Version)
	}
}

// lastKnown returns the last release of a node's project, Redis or Valkey, whose format is known.
func lastKnown(n *topology.Member) int {
	if isValkey(n) {
		return 902
	}
	return 812
}

const (
	lastCommonFormat = 11 // the last RDB version that Redis and Valkey share
	referenceFormat  = 14 // the last of Redis's own that the reference knows in full
	valkeyFormat     = 80 // the first of Valkey's own
)

// formatOf returns the RDB version of a release, as Stats.Version has it; 0 if it is unknown.
func formatOf(version string) int {
	valkey := strings.HasPrefix(version, "valkey ")
	switch release := rule.Release(version); {
	case release == 0:
		return 0
	case valkey && release >= 902:
		return 81
	case valkey && release >= 900:
		return valkeyFormat
	case valkey:
		return lastCommonFormat
	case release >= 811: // 8.12 and its previews
		return 17
	case release >= 809: // 8.10 and its previews
		return 15
	case release >= 808:
		return 14
	case release >= 806:
		return 13
	case release >= 704:
		return 12
	case release >= 702:
		return lastCommonFormat
	case release >= 700:
		return 10
	}
	return 9
}
