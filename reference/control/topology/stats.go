package topology

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ParseStats reads the replies to INFO and CLUSTER INFO, in this order. Missing fields are zero.
func ParseStats(info string) Stats {
	var stats Stats
	for line := range strings.Lines(info) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		number := func() int64 {
			n, _ := strconv.ParseInt(value, 10, 64)
			return n
		}
		switch name {
		case "used_memory":
			stats.Memory = number()
		case "maxmemory":
			stats.MaxMemory = number()
		case "instantaneous_ops_per_sec":
			stats.Commands = number()
		case "master_repl_offset", "slave_repl_offset":
			stats.Offset = max(stats.Offset, number())
		case "master_link_status":
			stats.LinkUp = value == "up"
		case "redis_version":
			if stats.Version == "" {
				stats.Version = value
			}
		case "valkey_version":
			stats.Version = "valkey " + value
		case "loading":
			if value == "1" {
				stats.State = "loading"
			}
		case "cluster_state":
			stats.State = cmp.Or(stats.State, value)
		case "run_id":
			stats.Run = value
		case "server_name":
			stats.Reference = value == "clusterspec"
		case "evicted_keys":
			stats.Evicted = number()
		case "connected_slaves":
			stats.Replicas = number()
		case "number_of_libraries":
			stats.Libraries = number()
		case "aof_enabled":
			stats.AppendOnly = value == "1"
		default:
			_, keys := parseDatabase(line)
			stats.Keys += keys
		}
	}
	return stats
}

// Databases returns the numbers of the databases that have keys, from an INFO reply with the section keyspace.
func Databases(info string) (numbers []int) {
	for line := range strings.Lines(info) {
		if number, keys := parseDatabase(line); keys > 0 {
			numbers = append(numbers, number)
		}
	}
	return numbers
}

// parseDatabase reads a line such as "db0:keys=12,expires=0". Other lines have no keys.
func parseDatabase(line string) (number int, keys int64) {
	if strings.HasPrefix(line, "db") {
		_, _ = fmt.Sscanf(line, "db%d:keys=%d", &number, &keys)
	}
	return number, keys
}

// Silent is the last known cluster while no node answers, with the reasons.
func (c *Cluster) Silent(troubles []string) *Cluster {
	silent := *c
	silent.Nodes = slices.Clone(c.Nodes)
	silent.Views = map[string]*View{}
	silent.Disagree = troubles
	for i := range silent.Nodes {
		silent.Nodes[i].Answers = false
		silent.Nodes[i].Trouble = "does not answer"
	}
	return &silent
}

// Refresh returns the same cluster with new figures.
func (c *Cluster) Refresh(answers []Answer) *Cluster {
	fresh := *c
	fresh.Nodes = slices.Clone(c.Nodes)
	for _, answer := range answers {
		if member := fresh.Node(answer.View.Self); member != nil {
			member.Stats = answer.Stats
		}
	}
	return &fresh
}
