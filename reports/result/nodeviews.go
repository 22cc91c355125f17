package result

import (
	"cmp"
	"slices"
	"strings"
)

// Beliefs is the nodes' view of each other as a grid, from CLUSTER NODES: a row for each node that was asked, and a
// column for each node it may know.
type Beliefs struct {
	Subjects []subject
	Rows     []viewRow
	// Odd is the number of entries that differ from the majority.
	Odd int
}

// subject is a node that others know.
type subject struct {
	// Name is the node's name in the scenario, or the beginning of its id if it has none.
	Name string
	ID   string
}

// viewRow is one node's view. Cells are in the order of the subjects.
type viewRow struct {
	Node  NodeView
	Cells []Belief
}

// Belief is what one node knows about another. The zero value means that it does not know the node.
type Belief struct {
	Known bool
	// Self marks a node's entry about itself.
	Self bool
	// Role is "primary", "replica of B" or "unknown role". Trouble lists problems: "fail?", "fail", "handshake",
	// "noaddr", "link down".
	Role    string
	Trouble []string
	Epoch   string
	// Slots are the slots as in CLUSTER NODES, including open ones, with names in place of node ids.
	Slots []string
	// Odd marks an entry that differs from the majority.
	Odd bool
}

// Fields of a CLUSTER NODES line: eight, then the slots.
const (
	nodesFieldID = iota
	nodesFieldAddr
	nodesFieldFlags
	nodesFieldPrimary
	nodesFieldPingSent
	nodesFieldPongReceived
	nodesFieldEpoch
	nodesFieldLink
	nodesFieldSlots
)

// ShortIDLen is the length of an id that replaces a missing name.
const ShortIDLen = 8

// ReadBeliefs parses the nodes' CLUSTER NODES replies. It skips invalid lines, since the report also shows the reply
// itself.
func ReadBeliefs(nodes []NodeView) Beliefs {
	views := make([][][]string, len(nodes))
	for i, node := range nodes {
		views[i] = nodesLines(node.ClusterNodes)
	}
	var grid Beliefs
	grid.Subjects = subjects(nodes, views)
	name := map[string]string{}
	for _, s := range grid.Subjects {
		name[s.ID] = s.Name
	}
	for i, node := range nodes {
		row := viewRow{Node: node, Cells: make([]Belief, len(grid.Subjects))}
		for _, line := range views[i] {
			at := slices.IndexFunc(grid.Subjects, func(s subject) bool { return s.ID == line[nodesFieldID] })
			row.Cells[at] = parseView(line, name)
		}
		grid.Rows = append(grid.Rows, row)
	}
	grid.markMinority()
	return grid
}

// nodesLines splits a CLUSTER NODES reply into lines of fields.
func nodesLines(text string) [][]string {
	var lines [][]string
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); len(fields) >= nodesFieldSlots {
			lines = append(lines, fields)
		}
	}
	return lines
}

// subjects lists the known nodes: those of the scenario by name, then others by id. A node's id comes from its own
// reply, or, if it did not answer, from its address in the other replies.
func subjects(nodes []NodeView, views [][][]string) []subject {
	var list []subject
	place := map[string]int{}
	for i := range nodes {
		for _, line := range views[i] {
			id := line[nodesFieldID]
			if _, ok := place[id]; !ok {
				place[id] = len(nodes)
				list = append(list, subject{Name: id[:min(ShortIDLen, len(id))], ID: id})
			}
		}
	}
	address := func(line []string) string {
		addr, _, _ := strings.Cut(line[nodesFieldAddr], "@")
		return addr
	}
	claim := func(i int, line []string) {
		id := line[nodesFieldID]
		if place[id] < len(nodes) {
			return
		}
		place[id] = i
		at := slices.IndexFunc(list, func(s subject) bool { return s.ID == id })
		list[at].Name = nodes[i].Name
	}
	for i := range nodes {
		for _, line := range views[i] {
			if strings.Contains(line[nodesFieldFlags], "myself") {
				claim(i, line)
			}
		}
	}
	for i, node := range nodes {
		if node.Alive {
			continue
		}
		for _, view := range views {
			for _, line := range view {
				if address(line) == node.Addr {
					claim(i, line)
				}
			}
		}
	}
	slices.SortStableFunc(list, func(a, b subject) int { return cmp.Compare(place[a.ID], place[b.ID]) })
	return list
}

func parseView(line []string, name map[string]string) Belief {
	b := Belief{Known: true, Role: "unknown role", Epoch: line[nodesFieldEpoch]}
	for flag := range strings.SplitSeq(line[nodesFieldFlags], ",") {
		switch flag {
		case "master":
			b.Role = "primary"
		case "slave":
			b.Role = "replica of " + nameOf(line[nodesFieldPrimary], name)
		case "myself":
			b.Self = true
		case "noflags", "nofailover":
		default:
			b.Trouble = append(b.Trouble, flag)
		}
	}
	if line[nodesFieldLink] == "disconnected" {
		b.Trouble = append(b.Trouble, "link down")
	}
	for _, slots := range line[nodesFieldSlots:] {
		b.Slots = append(b.Slots, slotText(slots, name))
	}
	return b
}

// slotText turns "[866->-07c3…]" into "866 → B" and "[866-<-07c3…]" into "866 ← B". Other ranges get an en dash.
func slotText(text string, name map[string]string) string {
	open := strings.Trim(text, "[]")
	if slot, id, ok := strings.Cut(open, "->-"); ok {
		return slot + " → " + nameOf(id, name)
	}
	if slot, id, ok := strings.Cut(open, "-<-"); ok {
		return slot + " ← " + nameOf(id, name)
	}
	return strings.Replace(open, "-", "–", 1)
}

func nameOf(id string, name map[string]string) string {
	if n := name[id]; n != "" {
		return n
	}
	return id[:min(ShortIDLen, len(id))]
}

// markMinority marks in each column the entries that differ from the majority. It ignores link states and the
// "myself" flag, which may differ. Without a majority it marks the whole column.
func (g *Beliefs) markMinority() {
	for column := range g.Subjects {
		shares := map[string]int{}
		asked := 0
		for _, row := range g.Rows {
			if row.Node.Alive {
				shares[row.Cells[column].comparable()]++
				asked++
			}
		}
		for i := range g.Rows {
			cell := &g.Rows[i].Cells[column]
			if g.Rows[i].Node.Alive && 2*shares[cell.comparable()] <= asked && asked > 1 {
				cell.Odd = true
				g.Odd++
			}
		}
	}
}

// comparable is the part of an entry on which nodes should agree.
func (b Belief) comparable() string {
	if !b.Known {
		return ""
	}
	var words []string
	for _, t := range b.Trouble {
		if t != "link down" {
			words = append(words, t)
		}
	}
	for _, s := range b.Slots {
		if !strings.ContainsAny(s, "→←") {
			words = append(words, s)
		}
	}
	return b.Role + " " + b.Epoch + " " + strings.Join(words, " ")
}
