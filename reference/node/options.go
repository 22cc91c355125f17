package node

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// limits are options that are used too often to look them up each time.
type limits struct {
	request      resp.Limits
	idleMillis   clock.Millis // timeout for idle clients; 0: none
	clients      int
	linkOutBytes int // cluster-link-sendbuf-limit; 0: none
	output       config.OutputLimits
}

// configure applies the options, at the start and after each CONFIG SET.
func (n *Node) configure() {
	n.limits = limits{
		request:      parserLimits(n.options),
		idleMillis:   1000 * n.options.Millis("timeout"),
		clients:      int(n.options.Int("maxclients")),
		linkOutBytes: int(n.options.Int("cluster-link-sendbuf-limit")),
		output:       n.options.OutputLimits(),
	}
	n.limitClientMemory()
	n.source.Resize(int(n.options.Int("repl-backlog-size")))
	if n.machine == nil {
		return
	}
	if o := clusterOptions(n.options); o != n.machine.Options() {
		n.machine.SetOptions(o, n.now)
	}
}

// parserLimits returns the limits for requests.
func parserLimits(options *config.Config) resp.Limits {
	l := resp.DefaultLimits()
	l.BulkBytes = int(options.Int("proto-max-bulk-len"))
	l.QueryBytes = int(options.Int("client-query-buffer-limit"))
	if set, _ := defect.Parse(options.String("defect")); set.Has(defect.EndlessLines) {
		l.InlineBytes = l.QueryBytes
	}
	return l
}

// notingByLevel are the events that the cluster machine notes, by loglevel.
var notingByLevel = map[string]cluster.Noting{"debug": cluster.NoteFrames, "verbose": cluster.NoteReports}

// clusterOptions returns the options of the cluster machine.
func clusterOptions(o *config.Config) cluster.Options {
	return cluster.Options{
		NodeTimeout:           o.Millis("cluster-node-timeout"),
		RequireFullCoverage:   o.Bool("cluster-require-full-coverage"),
		AllowReplicaMigration: o.Bool("cluster-allow-replica-migration"),
		ReplicaNoFailover:     o.Bool("cluster-replica-no-failover"),
		MigrationBarrier:      int(o.Int("cluster-migration-barrier")),
		ReplicaValidityFactor: int(o.Int("cluster-replica-validity-factor")),
		ElectionDelay:         command.ElectionDelay(o),
		AnnounceIP:            o.String("cluster-announce-ip"),
		AnnounceHostname:      o.String("cluster-announce-hostname"),
		AnnounceClient: bus.ClientAddress{
			IPv4: o.String("cluster-announce-client-ipv4"), IPv6: o.String("cluster-announce-client-ipv6"),
			Port:    uint16(o.Int("cluster-announce-client-port")),
			TLSPort: uint16(o.Int("cluster-announce-client-tls-port")),
		},
		Zone:              o.String("availability-zone"),
		AnnounceNodename:  o.String("cluster-announce-human-nodename"),
		AnnouncePort:      uint16(o.Int("cluster-announce-port")),
		AnnounceTLSPort:   uint16(o.Int("cluster-announce-tls-port")),
		AnnounceBusPort:   uint16(o.Int("cluster-announce-bus-port")),
		TLS:               o.Bool("tls-cluster"),
		TLSReplication:    o.Bool("tls-replication"),
		ReplicaPingPeriod: 1000 * o.Millis("repl-ping-replica-period"),
		PingInterval:      o.Millis("cluster-ping-interval"),
		BlacklistTTL:      1000 * o.Millis("cluster-blacklist-ttl"),
		StartupDelay:      o.Millis("cluster-startup-delay"),
		VotesAnytime:      command.VotesAnytime(o),
		ShardSlots:        command.ShardSlots(o),
		CountsNodes:       command.CountsNodes(o),
		GossipPercent:     int(o.Int("cluster-message-gossip-perc")),
		LostIsFailed:      command.LostIsFailed(o),
		Seeded:            o.String("cluster-seeds") != "",
		Noting:            notingByLevel[o.String("loglevel")],
	}
}
