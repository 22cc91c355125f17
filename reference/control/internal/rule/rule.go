// Package rule decides whether a controller may send commands that change a node. It is pure, and asks:
//
//  1. Is this still my cluster? (members.go)
//  2. Does each slot still have its data afterwards, on a node that serves it or can take over? (copies.go,
//     failover.go)
//  3. Does that still hold after the cluster has reacted, and with the settings of the node that serves it then?
//     (reaction.go, last_slot.go, settings.go)
//  4. Could all of that be found out? If not, that is an objection too.
//
// commands.go says what commands change, view.go what is known of the nodes, questions.go what else has to be, and
// foresee.go which steps a request leads to.
package rule

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Step is commands for one node, which is given by its id, or by its address if it is no member.
type Step struct {
	Node     string
	Commands [][]string
	// Source is for a claim: the owner of the slots as it was a moment ago, when it had no key left in them.
	Source *topology.Member

	isForeseen bool // it stands for all slots of a move
}

// Intent is what a step is for.
type Intent struct {
	journal.Spec
	// Changing has the nodes that other operations add or remove, so that only some members know them.
	Changing []string
	// Moving has the moves of other operations that may hand over slots at any moment.
	Moving []journal.Move
}

// Kinds of objections.
const (
	Members        = "members"         // the nodes do not agree on who belongs to the cluster, or one is a stranger
	LastCopy       = "last-copy"       // keys would be lost
	NotReady       = "not-ready"       // a node cannot take the keys or the role that it is to get
	PrimaryDown    = "primary-down"    // a shard would lose a replica while it needs one
	LostWrites     = "lost-writes"     // a failover would lose acknowledged writes
	LostSetting    = "settings"        // a restart or a failover would lose options or users
	Unchecked      = "unchecked"       // something could not be found out
	RecentElection = "recent-election" // a failover has to wait
)

// Objection is a reason against a step. Force overrules it, unless it is firm or names a node in DropKeysOf.
type Objection = journal.Risk

// Stands reports whether an objection holds against what the user has accepted.
func Stands(o Objection, spec journal.Spec) bool {
	if holder := o.DropKeysOf; holder != "" {
		return !slices.Contains(spec.DropKeysOf, holder) && (spec.Mode != journal.Lost || spec.Node != holder)
	}
	return o.Firm || !spec.Force
}

// Refusal is the objections that stand against a step.
type Refusal []Objection

func (r Refusal) Error() string {
	var details []string
	for _, objection := range r {
		details = append(details, objection.Detail)
	}
	return strings.Join(details, "; ")
}

// Only reports whether all objections are of these kinds.
func (r Refusal) Only(kinds ...string) bool {
	return !slices.ContainsFunc(r, func(o Objection) bool { return !slices.Contains(kinds, o.Kind) })
}

// Advice says what would let the step go on.
func (r Refusal) Advice() string {
	var holders []string
	force := false
	for _, objection := range r {
		switch {
		case objection.Firm:
			return "Correct this first"
		case objection.DropKeysOf == "":
			force = true
		case !slices.Contains(holders, objection.DropKeysOf):
			holders = append(holders, objection.DropKeysOf)
		}
	}
	if len(holders) == 0 {
		return "Correct this, or accept it with force"
	}
	advice := "Correct this, or give these keys up with ?drop_keys_of=" + strings.Join(holders, ",")
	if force {
		advice += ", and accept the rest with force"
	}
	return advice
}

// Standing returns the objections that hold against what the user has accepted.
func Standing(objections []Objection, spec journal.Spec) Refusal {
	return slices.DeleteFunc(slices.Clone(objections), func(o Objection) bool { return !Stands(o, spec) })
}

// Check returns all objections to some steps, and what the steps may cause.
func Check(view *View, intent Intent, steps ...Step) ([]Objection, Reaction) {
	c := &check{View: view, intent: intent, outlook: outlook{follows: map[string]string{}, hasSlots: map[string]bool{}}}
	for _, step := range steps {
		for _, change := range changesOf(step.Commands) {
			c.change(step, change)
		}
	}
	if c.mayRebalance {
		c.flattenChains()
		c.migrateReplicas()
	}
	return c.objections, c.Reaction
}

type check struct {
	*View
	outlook
	intent     Intent
	objections []Objection
}

func (c *check) change(step Step, change change) {
	c.sameCluster(change)
	node := c.receiver(step.Node)
	if change.effect == replicates {
		c.replicate(node, c.Node(change.other))
	}
	if node == nil {
		return
	}
	switch change.effect {
	case sets:
		c.configure(node, change.options)
	case restarts:
		c.erase(node)
		c.mayDropKeys(c.withReplicas(node)...)
		c.follows[node.ID], c.mayRebalance = "", true
	case resets:
		c.leave(node)
		c.resync(node, "")
	case promotes:
		c.failover(node, change.other)
	case forgets:
		c.forget(change.other)
	case assigns:
		c.assign(node, change.slots)
	case claims:
		c.claim(node, change)
	case sends:
		c.send(c.memberAt(change.other), change)
		c.mayDropKeys(c.withReplicas(node)...)
	case receives:
		c.send(node, change)
		c.beginImport(node)
	}
	c.handOver(step, change)
}

func (c *check) add(objection Objection) {
	if !slices.Contains(c.objections, objection) {
		c.objections = append(c.objections, objection)
	}
}

// risk adds an objection that force overrules.
func (c *check) risk(kind, format string, args ...any) {
	c.add(Objection{Kind: kind, Detail: fmt.Sprintf(format, args...)})
}

// refuse adds an objection that nothing overrules.
func (c *check) refuse(kind, format string, args ...any) {
	c.add(Objection{Kind: kind, Detail: fmt.Sprintf(format, args...), Firm: true})
}

// lose adds an objection that only the name of the node with the keys overrules.
func (c *check) lose(kind string, holder *topology.Member, format string, args ...any) {
	c.add(Objection{Kind: kind, Detail: fmt.Sprintf(format, args...), DropKeysOf: holder.ID})
}
