# The order in which a new server can make the scenarios pass. After a change, `go test ./docs -update` updates
# the table in docs/ladder.md.
#
#   rung    a stable id, used in tags and stored reports; people see the position, from 1
#   means   what works once a server has reached the rung
#   needs   the commands that the core needs from this rung on
#   why     the reason for its position
#   holds   areas and files. A file takes precedence over its area, and a tag @rung:NN on a scenario over both.
#           `AREA on one node` holds the scenarios of an area that need only a single node.
#   brings  server features that the rung introduces (steps/catalogue/needs.go). A scenario that needs one is never on
#           a lower rung.

- rung: 30
  name: a server answers
  means: PING, SET and GET work, byte for byte, and invalid requests get errors
  needs: [PING, ECHO, GET, SET, DEL, EXISTS, INCR, MGET, MSET, EXPIRE, TTL, FLUSHALL]
  why: everything else depends on it
  holds: [basics/commands.feature]

- rung: 31
  name: one node
  means: keys map to slots by CRC16; the node has an id, lists itself, and accepts slots
  needs: [INFO, DBSIZE, SELECT, CONFIG SET, ASKING, READONLY, READWRITE, CLUSTER KEYSLOT, CLUSTER MYID, CLUSTER INFO,
    CLUSTER NODES, CLUSTER SLOTS, CLUSTER SHARDS, CLUSTER ADDSLOTS, CLUSTER ADDSLOTSRANGE, CLUSTER DELSLOTS,
    CLUSTER DELSLOTSRANGE, CLUSTER COUNTKEYSINSLOT, CLUSTER GETKEYSINSLOT, CLUSTER SET-CONFIG-EPOCH, CLUSTER BUMPEPOCH,
    CLUSTER RESET, CLUSTER MEET]
  why: needs only one process
  holds: [basics on one node, setup on one node]

- rung: 36
  name: key slots
  means: every key is on the node that owns its slot, other nodes reply MOVED, and keys of several slots get CROSSSLOT
  needs: [MULTI, EXEC]
  why: needs a slot map, but no cluster bus
  brings: [topology]
  holds: [distribution, redirection/moved.feature, multikey]

- rung: 37
  name: nodes, ids and flags
  means: nodes meet, learn about each other by gossip, and can be forgotten
  needs: [CONFIG GET, CLUSTER FORGET]
  why: the first rung that needs the cluster bus
  brings: [bus]
  holds: [setup/meet.feature, setup/replicas.feature, endpoints]

- rung: 38
  name: CLUSTER commands
  means: slots are assigned and removed, SLOTS and INFO agree on all nodes, and a node can be reset
  needs: [CLUSTER FLUSHSLOTS, CLUSTER HELP, PSYNC]
  why: changes spread over the bus
  holds: [setup, limits]

- rung: 39
  name: redirection
  means: if a slot has no owner, requests for its keys, or for all keys, get CLUSTERDOWN
  why: slot ownership changes at runtime
  holds: [redirection]

- rung: 40
  name: slot migration
  means: ASK, ASKING and TRYAGAIN for open slots, MIGRATE, DUMP and RESTORE, SETSLOT
  needs: [CLUSTER SETSLOT, MIGRATE, RESTORE, RESTORE-ASKING, PEXPIRE, PTTL, DISCARD, SSUBSCRIBE, SPUBLISH]
  why: a slot is on two nodes for a while
  brings: [open slots]
  holds: [migration]

- rung: 41
  name: replicas, nodes.conf and epochs
  means: replicas copy their primary and serve reads after READONLY; nodes keep their identity over restarts; the
    greater config epoch wins
  needs: [CLUSTER REPLICATE, CLUSTER REPLICAS, CLUSTER MYSHARDID, CLUSTER SAVECONFIG, REPLCONF, ROLE, WAIT,
    WATCH]
  why: failover needs replicas and restarts
  brings: [replicas, restarts]
  holds: [setup/restart.feature, bus/claims.feature]

- rung: 42
  name: end to end
  means: cluster clients in five languages work, also in a cluster with nodes of another server
  why: needs a complete cluster, as applications use it
  holds: [clients, interop]

- rung: 43
  name: failover
  means: failures are detected, replicas are elected by persisted votes, and manual failover loses no write
  needs: [CLUSTER FAILOVER, SAVE]
  why: needs failure detection, votes and persistent epochs
  brings: [failures]
  holds: [failure, interop/failover.feature, bus/votes.feature, bus/elections.feature]

- rung: 44
  name: gossip
  means: all message types work, forged and damaged ones are rejected, and split networks recover
  needs: [CLUSTER COUNT-FAILURE-REPORTS]
  why: needs damaged messages and network partitions
  holds: [bus, partition]

- rung: 45
  name: pub/sub
  means: messages reach the whole cluster; shard channel messages stay in their shard, even when the slot moves
  needs: [PUBLISH, SUBSCRIBE, CLUSTER LINKS]
  why: needs only the bus, but is rarely a priority
  holds: [pubsub, interop/pubsub.feature]

- rung: 46
  name: resharding and rebalancing
  means: redis-cli --cluster creates, checks, reshards, rebalances and fixes clusters
  why: the tools use all of the above
  holds: [tools, interop/slots.feature, atomic]

- rung: 47
  name: monitoring
  means: INFO, errorstats and the exporters that read them are correct
  why: reports on all of the above
  holds: [monitoring, clients/exporter.feature]

- rung: 48
  name: control plane
  means: a controller moves slots under load, and continues after it was killed
  why: applies to controllers, not to servers
  holds: [control]

- rung: 49
  name: TLS and users
  means: clients and links are encrypted; certificates, passwords and permissions are checked
  why: repeats the above with security
  brings: [certificates]
  holds: [secure]
