package catalogue

import (
	"maps"
	"slices"
)

// Abilities are the values of @needs: tags: what a scenario may need beyond a cluster. Package steps checks whether a
// target has them.
var Abilities = slices.Sorted(maps.Keys(abilityMeanings))

// AbilityMeaning returns what an ability requires, in Markdown.
func AbilityMeaning(name string) string { return abilityMeanings[name] }

var abilityMeanings = map[string]string{
	"append-only":      "nodes start with `appendonly yes`, and load the file when they restart",
	"atomic-moves":     "atomic slot migration, as in Redis 8.4 and Valkey 9",
	"bus-port":         "bus ports that are not 10000 above the client ports (`cluster-port`)",
	"clusterscan":      "CLUSTERSCAN, as in Valkey 9.1",
	"config":           "CONFIG GET",
	"config-file":      "nodes start with a configuration file",
	"controller":       "the suite can start `clusterspec control`",
	"databases":        "several databases in a cluster (`cluster-databases`), as in Valkey 9",
	"debug":            "DEBUG is allowed; a step that sends it adds this tag by itself",
	"elections":        "nodes notice failures and elect replicas by themselves; a [premise](../running.md#premises)",
	"epochs":           "each primary has a config epoch of its own; a [premise](../running.md#premises)",
	"exporter":         "prometheus-redis-exporter is on the PATH of this machine",
	"full-disk":        "each node can have a small disk of its own, which the suite fills",
	"hexpire":          "HEXPIRE and the other commands for expiring hash fields, as in Redis 7.4 and Valkey 9",
	"io-threads":       "nodes start with `io-threads 2`",
	"key-counts":       "DBSIZE counts keys as they are written; a [premise](../running.md#premises)",
	"kill":             "nodes can be killed",
	"log":              "the logs of nodes can be read",
	"no-modules":       "no module is loaded, since one can turn features of the server off",
	"no-password":      "clients need no password, since the scenario sets one, or sees every request",
	"no-tls":           "clients need no TLS, since the scenario is about the plain port or a connection's first bytes",
	"nodes-conf":       "the server writes nodes.conf in Redis's format, and it can be read",
	"nodes-conf-edit":  "nodes.conf can be replaced while its node is down",
	"outsider":         "nodes can exchange data with a server outside the cluster",
	"pause":            "nodes can be paused and resumed",
	"proxy":            "nodes can announce the ports of the suite's proxy",
	"puppet":           "nodes can connect to a puppet",
	"redis-bus":        "the cluster bus has Redis's format; a [premise](../running.md#premises)",
	"redis-cli":        "redis-cli is on the PATH of this machine",
	"replicate-no-one": "CLUSTER REPLICATE NO ONE, as in Valkey 9",
	"restart":          "nodes can be started again, with their files",
	"stop":             "nodes can be shut down",
	"tls":              "nodes start with certificates and a password; the scenario gets such a cluster",
	"two-databases":    "nodes start with `cluster-databases 2`",
	"wipe":             "the files of a node can be deleted",
}
