# The order in which a new server can make the scenarios pass. docs/ladder.md describes the rungs.
#
#   rung    a stable id, used in flags, tags and reports
#   holds   areas and files. A file takes precedence over its area, and a tag @rung:NN on a scenario over both.
#           `AREA on one node` holds the scenarios of an area that need only a single node.
#   brings  server features that the rung introduces (steps/catalogue/needs.go). A scenario that needs one is never on
#           a lower rung.
- {rung: 30, name: a server answers, holds: [basics/commands.feature]}
- {rung: 31, name: one node, holds: [basics on one node, setup on one node]}
- {rung: 36, name: key slots, brings: [topology], holds: [distribution, redirection/moved.feature, multikey]}
- {rung: 37, name: "nodes, ids and flags", brings: [bus], holds: [setup/meet.feature, setup/replicas.feature, endpoints]}
- {rung: 38, name: CLUSTER commands, holds: [setup, limits]}
- {rung: 39, name: redirection, holds: [redirection]}
- {rung: 40, name: slot migration, brings: [open slots], holds: [migration]}
- {rung: 41, name: "replicas, nodes.conf and epochs", brings: [replicas, restarts], holds: [setup/restart.feature, bus/claims.feature]}
- {rung: 42, name: end to end, holds: [clients, interop]}
- {rung: 43, name: failover, brings: [failures], holds: [failure, interop/failover.feature, bus/votes.feature, bus/elections.feature]}
- {rung: 44, name: gossip, holds: [bus, partition]}
- {rung: 45, name: pub/sub, holds: [pubsub, interop/pubsub.feature]}
- {rung: 46, name: resharding and rebalancing, holds: [tools, interop/slots.feature, atomic]}
- {rung: 47, name: monitoring, holds: [monitoring, clients/exporter.feature]}
- {rung: 48, name: control plane, holds: [control]}
- {rung: 49, name: TLS and users, brings: [certificates], holds: [secure]}
