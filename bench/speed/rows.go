package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/bench/figures"
)

// translateOnly converts a pattern for row names to one for the series and groups of `clusterspec bench`.
func translateOnly(only string) (string, error) {
	pattern, err := regexp.Compile(only)
	if err != nil {
		return "", err
	}
	var names []string
	for name, row := range rowNames() {
		if pattern.MatchString(row) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return "", errors.New("no row matches")
	}
	slices.Sort(names)
	return "^(" + strings.Join(names, "|") + ")$", nil
}

// rowNames maps series and groups of figures to the names that --only matches.
func rowNames() map[string]string {
	rows := map[string]string{
		"tail-set":                  "SET P=16 p99.9, 2 million keys",
		"tail-get":                  "GET P=1 p99.9, at half of redis-server's rate",
		"footprint":                 "memory",
		"moved-replies":             "MOVED",
		"server-time-6":             "CLUSTER SLOTS NODES SHARDS 6 nodes",
		"server-time-200":           "CLUSTER SLOTS NODES SHARDS 200 nodes",
		"server-time-1000":          "CLUSTER SLOTS NODES SHARDS 1000 nodes",
		"server-time-1000-breaking": "CLUSTER SLOTS NODES SHARDS 1000 nodes whose links break",
		"slot-moves":                "MIGRATE of 1000 keys",
		"reads-meanwhile":           "GET p99 during MIGRATE of 1000 keys",
		"migration":                 "redis-cli --cluster reshard",
	}
	for _, pipeline := range []int{1, 16, 100} {
		for prefix, row := range map[string]string{"get": "GET", "set": "SET", "redis-benchmark": "redis-benchmark"} {
			rows[fmt.Sprintf("%s-p%d", prefix, pipeline)] = fmt.Sprintf("%s P=%d", row, pipeline)
		}
	}
	for _, group := range figures.MoreGroups() {
		if strings.HasPrefix(group, "command/") {
			title, _, _ := strings.Cut(figures.TitleOf(group), ", requests ")
			rows[group] = "command " + strings.Replace(title, ", pipeline ", " P=", 1)
		}
	}
	return rows
}
