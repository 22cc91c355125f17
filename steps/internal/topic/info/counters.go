package info

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that check what the counters of INFO count.

func (t *topic) infoCounterStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`INFO on node `+step.Node+` counts each of these requests:`, t.countsRequests).Sends("INFO"),
	}
}

// counters are the fields of INFO that are compared, besides those of commands and errors.
var counters = strings.Fields(`keyspace_hits keyspace_misses rdb_changes_since_last_save total_commands_processed
	total_error_replies unexpected_error_replies expired_keys evicted_keys rejected_connections
	total_connections_received connected_clients blocked_clients tracking_clients tracking_total_keys
	tracking_total_prefixes pubsub_channels pubsub_patterns pubsubshard_channels`)

// counterNames maps the short names in tables to fields of INFO.
var counterNames = map[string]string{
	"hit": "keyspace_hits", "hits": "keyspace_hits", "miss": "keyspace_misses", "misses": "keyspace_misses",
	"change": "rdb_changes_since_last_save", "changes": "rdb_changes_since_last_save",
}

// countsRequests sends the requests of the first column on one connection. The second column lists all counters that
// each request changes, besides its own call: "2 hits, 1 miss", "failed with ERR", "rejected with ERR", "queued", "1
// call of get", "1 tracking_clients".
func (t *topic) countsRequests(name string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	commands, err := t.CommandsOf(m)
	if err != nil {
		return err
	}
	if _, err := t.Client("first").Do(m, "PING"); err != nil { // connect before counting
		return err
	}
	before, err := t.countsOf(m)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := t.Command(row.Cells[0].Value)
		if err != nil {
			return err
		}
		if _, err := t.Client("first").Do(m, args...); err != nil {
			return err
		}
		after, err := t.countsOf(m)
		if err != nil {
			return err
		}
		want, err := expectedCounts(commandIn(commands, args), row.Cells[1].Value)
		if err != nil {
			return err
		}
		want["total_commands_processed"]++ // the INFO before
		if err := verdict.InRow(args, t.CheckEqual(name, differences(before, after), countsText(want))); err != nil {
			return err
		}
		before = after
	}
	return nil
}

// commandIn returns the name of a request's command or subcommand, or "" if it is unknown.
func commandIn(commands map[string]bool, args []string) string {
	name := strings.ToLower(args[0])
	if len(args) > 1 && commands[name+"|"+strings.ToLower(args[1])] {
		return name + "|" + strings.ToLower(args[1])
	}
	return name
}

var (
	countedError = regexp.MustCompile(`^(failed|rejected|unknown|answered) with (\S+)$`)
	countedCall  = regexp.MustCompile(`^(\d+) (failed |rejected )?calls? of (\S+)$`)
	countedField = regexp.MustCompile(`^(-?\d+) (\S+)$`)
)

// expectedCounts parses the second column.
func expectedCounts(command, text string) (map[string]int, error) {
	want := map[string]int{}
	call := func(command, how string, times int) {
		if how != "" {
			want[command+" "+how+"_calls"] += times
		}
		if how != "rejected" {
			want[command+" calls"] += times
			want["total_commands_processed"] += times
		}
	}
	own := ""
	for _, part := range strings.Split(text, ", ") {
		if found := countedError.FindStringSubmatch(part); found != nil {
			want["errorstat_"+found[2]]++
			want["total_error_replies"]++
			if found[1] != "answered" {
				own = found[1]
			}
		} else if found := countedCall.FindStringSubmatch(part); found != nil {
			call(found[3], strings.TrimSpace(found[2]), parse.Number(found[1]))
		} else if found := countedField.FindStringSubmatch(part); found != nil {
			want[cmp.Or(counterNames[found[2]], found[2])] += parse.Number(found[1])
		} else if part == "queued" {
			own = part
		} else if part != "nothing else" {
			return nil, verdict.InvalidStep("%q is not a counter of INFO", part)
		}
	}
	if own != "queued" && own != "unknown" {
		call(command, own, 1)
	}
	return want, nil
}

// countsOf returns the counters of INFO. It leaves out the calls of INFO.
func (t *topic) countsOf(m *cluster.Member) (map[string]int, error) {
	info, err := m.Info(t.Ctx, "INFO", "clients", "stats", "persistence", "commandstats", "errorstats")
	if err != nil {
		return nil, t.NoAnswer(m, err)
	}
	counts := map[string]int{}
	for field, value := range info {
		if command, is := strings.CutPrefix(field, "cmdstat_"); is && command != "info" {
			for _, part := range strings.Split(value, ",") {
				if what, n, _ := strings.Cut(part, "="); strings.HasSuffix(what, "calls") {
					counts[command+" "+what] = parse.Number(n)
				}
			}
		} else if strings.HasPrefix(field, "errorstat_") {
			counts[field] = parse.Number(strings.TrimPrefix(value, "count="))
		} else if slices.Contains(counters, field) {
			counts[field] = parse.Number(value)
		}
	}
	return counts, nil
}

// differences formats the counters that have changed.
func differences(before, after map[string]int) string {
	changed := map[string]int{}
	for _, counts := range []map[string]int{before, after} {
		for field := range counts {
			changed[field] = after[field] - before[field]
		}
	}
	return countsText(changed)
}

func countsText(counts map[string]int) string {
	var all []string
	for _, field := range slices.Sorted(maps.Keys(counts)) {
		if counts[field] != 0 {
			all = append(all, field+" "+strconv.Itoa(counts[field]))
		}
	}
	return strings.Join(all, ", ")
}
