package catalogue

// Abilities are the values of @needs: tags: what a scenario may need beyond a cluster. Package steps checks whether a
// target has them.
var Abilities = []string{
	"append-only", "atomic-moves", "bus-port", "clusterscan", "config", "config-file", "controller", "debug",
	"exporter", "full-disk", "hexpire", "kill", "log", "nodes-conf", "nodes-conf-edit", "outsider", "pause", "proxy",
	"puppet", "redis-cli", "replicate-no-one", "restart", "stop", "tls", "wipe",
}
