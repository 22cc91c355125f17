package storm

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// line is a line of CLUSTER NODES.
type line struct {
	id, flags, primary, link string
	epoch                    int
	slots                    []string // ranges, and open slots in brackets
}

func (l line) is(flag string) bool { return slices.Contains(strings.Split(l.flags, ","), flag) }

func (l line) owns(slot int) bool {
	return slices.ContainsFunc(l.slots, func(text string) bool {
		first, last, isRange := strings.Cut(text, "-")
		if !isRange {
			last = first
		}
		from, err := strconv.Atoi(first)
		to, _ := strconv.Atoi(last)
		return err == nil && from <= slot && slot <= to
	})
}

// view asks a node for CLUSTER NODES. The lines are sorted, and there are none if it does not answer.
func (w *world) view(m *machine) []line { return parseNodes(w.ask(m, "CLUSTER", "NODES").text) }

func parseNodes(nodes string) (lines []line) {
	const slotsAt = 8
	for text := range strings.Lines(nodes) {
		if f := strings.Fields(text); len(f) >= slotsAt {
			epoch, _ := strconv.Atoi(f[6])
			lines = append(lines, line{f[0], f[2], f[3], f[7], epoch, f[slotsAt:]})
		}
	}
	slices.SortFunc(lines, func(a, b line) int { return strings.Compare(a.id, b.id) })
	return lines
}

// own returns what a node says of itself.
func (w *world) own(m *machine) (own line) {
	for _, l := range w.view(m) {
		if l.is("myself") {
			own = l
		}
	}
	return own
}

func (w *world) withID(id string) *machine {
	if i := slices.IndexFunc(w.machines, func(m *machine) bool { return m.id == id }); i >= 0 {
		return w.machines[i]
	}
	return nil
}

// ownerOf returns the running node that claims a slot with the greatest epoch, or nil.
func (w *world) ownerOf(slot int) (owner *machine) {
	greatest := -1
	for _, m := range w.machines {
		if m.Up && !m.Paused && !m.isReplica {
			if own := w.own(m); own.owns(slot) && own.epoch > greatest {
				owner, greatest = m, own.epoch
			}
		}
	}
	return owner
}

// disagreement says why the cluster is not healthy, or returns "".
func (w *world) disagreement() string {
	agreed := ""
	for _, m := range w.machines {
		if state := w.ask(m, "CLUSTER", "INFO").field("cluster_state"); state != "ok" {
			return fmt.Sprintf("node %s has the cluster_state %q", m.name, state)
		}
		lines, text := w.view(m), ""
		epochs := map[int]bool{}
		for _, l := range lines {
			other, primary := w.withID(l.id), w.withID(l.primary)
			switch {
			case other == nil || len(lines) != len(w.machines):
				return fmt.Sprintf("node %s lists %d nodes, or an unknown one", m.name, len(lines))
			case l.is("fail") || l.is("fail?") || l.link != "connected":
				return fmt.Sprintf("node %s lists %s as %s and %s", m.name, other.name, l.flags, l.link)
			case primary != nil && primary.isReplica:
				return fmt.Sprintf("node %s lists %s as a replica of the replica %s", m.name, other.name, primary.name)
			case primary != nil:
				text += fmt.Sprintf(" %s follows %s;", other.name, primary.name)
			case len(l.slots) > 0 && epochs[l.epoch]:
				return fmt.Sprintf("node %s lists two primaries with the config epoch %d", m.name, l.epoch)
			case len(l.slots) > 0:
				epochs[l.epoch] = true
				text += fmt.Sprintf(" %s has %v in epoch %d;", other.name, l.slots, l.epoch)
			}
		}
		if agreed != "" && text != agreed {
			return fmt.Sprintf("node %s says%s and node A%s", m.name, text, agreed)
		}
		agreed = text
	}
	return ""
}

// lag says which replica or file lacks something that its primary has, or returns "".
func (w *world) lag() string {
	for _, m := range w.machines {
		info := w.ask(m, "INFO", "replication", "persistence")
		if info.field("aof_rewrite_in_progress")+info.field("aof_rewrite_scheduled") != "00" {
			return "node " + m.name + " rewrites its append-only file"
		}
		primary := w.withID(w.own(m).primary)
		if primary == nil {
			continue
		}
		offset := w.ask(primary, "INFO", "replication").field("master_repl_offset")
		if link := info.field("master_link_status"); link != "up" || info.field("master_repl_offset") != offset {
			return fmt.Sprintf("the link of replica %s is %s, or its offset is not that of %s", m.name, link,
				primary.name)
		}
		if w.ask(m, "DEBUG", "DIGEST").text != w.ask(primary, "DEBUG", "DIGEST").text {
			return fmt.Sprintf("replica %s has other keys than its primary %s", m.name, primary.name)
		}
	}
	return ""
}
