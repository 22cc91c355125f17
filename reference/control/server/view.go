package server

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// viewFor adds to a sight what the rule has to know for some steps only.
func (n *nodes) viewFor(ctx context.Context, s *sight, intent rule.Intent, steps ...rule.Step) *rule.View {
	view := s.View
	view.At = map[string]rule.Answer{}
	for _, step := range steps {
		for _, address := range rule.Addresses(step) {
			view.At[address] = n.askView(ctx, address)
		}
		if replica := s.Node(step.Node); replica != nil && replica.Primary != "" && rule.IsFailover(step.Commands) {
			view.Copies = maps.Clone(view.Copies)
			n.addElections(ctx, &view, replica)
			own := view.Copies[replica.ID]
			own.IsBehind = n.staysBehind(ctx, replica, s.Node(replica.Primary))
			view.Copies[replica.ID] = own
		}
	}
	n.answer(ctx, &view, rule.Ask(&view, intent, steps...))
	return &view
}

// answer adds the answers to the rule's questions. It leaves out what a node does not tell.
func (n *nodes) answer(ctx context.Context, view *rule.View, questions rule.Questions) {
	view.Counts, view.Settings = map[string]rule.Count{}, map[string]rule.Settings{}
	for id, slots := range questions.Counts {
		if count, isKnown := n.count(ctx, id, slots); isKnown {
			view.Counts[id] = count
		}
	}
	for _, id := range questions.Settings {
		if r, err := n.ask(ctx, id, rule.SettingsCommands...); err == nil {
			view.Settings[id] = rule.ParseSettings(view.Name(id), r[0].Text, r[1].List, r[2].List, r[3].List)
		}
	}
}

// count counts a node's keys in some slots and in all others. One transaction has both, since clients write.
func (n *nodes) count(ctx context.Context, id string, slots topology.Slots) (count rule.Count, isKnown bool) {
	info, err := n.ask(ctx, id, []string{"INFO", "keyspace"})
	if err != nil {
		return count, false
	}
	commands := [][]string{{"MULTI"}, {"INFO", "keyspace"}, {"CLUSTER", "INFO"}}
	for slot := range slots.All() {
		commands = append(commands, []string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(slot)})
	}
	commands = append(commands, []string{"EXEC"})
	for _, database := range topology.Databases(info[0].Text) {
		replies, err := n.read(ctx, &work.Step{Node: id, Database: database, Commands: commands})
		if err != nil {
			return count, false
		}
		results := replies[len(replies)-1].List
		if len(results) != len(commands)-2 || strings.Contains(results[1], "active_trim_running:1") {
			return count, false // Redis counts the keys of slots that have just left until it has deleted them
		}
		var all int64
		_, line, _ := strings.Cut(results[0], fmt.Sprintf("db%d:keys=", database))
		_, _ = fmt.Sscanf(line, "%d", &all) // 0 if there are none
		count.Outside += all
		for _, result := range results[2:] {
			keys, _ := strconv.ParseInt(result, 10, 64)
			count.Inside, count.Outside = count.Inside+keys, count.Outside-keys
		}
	}
	return count, true
}

// staysBehind reports whether a linked replica fails to get the writes that its primary had. A link counts as up for a
// minute after it has stalled, and only time tells it from one that lags a little.
func (n *nodes) staysBehind(ctx context.Context, replica, primary *topology.Member) bool {
	const patience, again = 2 * time.Second, 10 * time.Millisecond
	if primary == nil || !replica.Stats.LinkUp {
		return false
	}
	end := time.Now().Add(patience)
	for offset := replica.Stats.Offset; offset < primary.Stats.Offset; time.Sleep(again) {
		replies, err := n.ask(ctx, replica.ID, []string{"INFO", "replication"})
		if err != nil || time.Now().After(end) {
			return true
		}
		offset = topology.ParseStats(replies[0].Text).Offset
	}
	return false
}

var connectionAge = regexp.MustCompile(` age=(\d+) `)

// addElections adds the node timeout to a view, and what a shard's replicas tell of their last election: none was won
// since they connected to their primary.
func (n *nodes) addElections(ctx context.Context, view *rule.View, replica *topology.Member) {
	const usualTimeout = 15 * time.Second
	view.NodeTimeout = usualTimeout
	for _, candidate := range view.Replicas(replica.Primary) {
		own := view.Copies[candidate.ID]
		if own.Elections == 0 {
			continue
		}
		replies, err := n.ask(ctx, candidate.ID, []string{"CLIENT", "LIST", "TYPE", "master"},
			[]string{"CONFIG", "GET", "cluster-node-timeout"})
		if err != nil {
			continue // then the controller's own observation has to do
		}
		if age := connectionAge.FindStringSubmatch(replies[0].Text); age != nil {
			seconds, _ := strconv.Atoi(age[1])
			own.Quiet = max(own.Quiet, time.Duration(seconds-1)*time.Second) // the age may be rounded up
			view.Copies[candidate.ID] = own
		}
		if option := replies[1].List; len(option) == 2 {
			view.NodeTimeout, _ = time.ParseDuration(option[1] + "ms")
		}
	}
}
