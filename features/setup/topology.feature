@area:setup
Feature: Cluster information
  Every node describes the whole cluster, and all nodes agree.
  Source: Redis Cluster specification, "Cluster topology"; CLUSTER NODES, CLUSTER SLOTS, CLUSTER SHARDS, CLUSTER INFO.

  Rule: CLUSTER NODES shows the same nodes, roles, slots and config epochs on every node

    @id:setup/nodes/1 @must @core @compat @harmless @cmd:cluster-nodes
    Scenario: CLUSTER NODES shows the same nodes, roles and slots on every node
      Given a cluster of 3 primaries with 1 replica each
      Then within 3 node timeouts every node gives the same ids, addresses, roles and slots in CLUSTER NODES
      And every line of CLUSTER NODES has the form id, address, flags, primary, ping, pong, epoch, link, slots

    @id:setup/nodes/2 @must @compat @harmless @cmd:cluster-nodes
    Scenario: Three primaries have equal shares of the slots
      Given a cluster of 3 primaries
      Then every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

    @id:setup/nodes/6 @must @cmd:cluster-nodes
    Scenario: In CLUSTER NODES, nothing follows the bus port of a node without a host name
      Given a cluster of 3 primaries
      Then CLUSTER NODES on every node writes the address of node A as "<A.addr>@<A.busport>"

    @id:setup/nodes/3 @must @core @cmd:cluster-nodes
    Scenario: CLUSTER NODES shows consecutive slots as one range
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                                      | reply       |
        | CLUSTER ADDSLOTS 3 1 2 9 11 10 13 0 16383    | simple "OK" |
        | CLUSTER DELSLOTS 10                          | simple "OK" |
      Then node A assigns slots 0-3 and 9 and 11 and 13 and 16383 to A

    @id:setup/epoch/1 @must @harmless @cmd:cluster-nodes
    Scenario: Every primary has a different config epoch
      Given a cluster of 3 primaries with 1 replica each
      Then within 5 node timeouts no two primaries have the same config epoch on any node

    @id:setup/nodes/4 @must @core @cmd:cluster-nodes
    Scenario: CLUSTER NODES shows a replica with the config epoch of its primary
      Given a cluster of 3 primaries with 1 replica each
      Then within 3 node timeouts CLUSTER NODES on every node gives node C1 the epoch integer 3
      And CLUSTER INFO on node C1 says:
        | field            | value |
        | cluster_my_epoch | 3     |

    @id:setup/nodes/5 @must @core @cmd:cluster-nodes @needs:kill
    Scenario: CLUSTER NODES shows whether each node is connected, and when it last answered
      Given a cluster of 3 primaries
      Then for 2 node timeouts CLUSTER NODES on node A shows a pong of node C that is at most 2 node timeouts old
      And CLUSTER NODES on node A gives node C the link bulk "connected"
      And within 1 node timeout CLUSTER NODES on node A gives node C the ping-sent integer 0
      When node C is killed
      Then within 2 node timeouts CLUSTER NODES on nodes A, B gives node C the link bulk "disconnected"
      And within 1 node timeout CLUSTER NODES on nodes A, B gives node C the ping-sent integer from 1 to 9999999999999

  Rule: CLUSTER SLOTS has each slot with an owner exactly once, and lists the primary before its replicas

    @id:setup/slots/1 @must @core @compat @cmd:cluster-slots
    Scenario: CLUSTER SLOTS agrees with CLUSTER NODES on every node
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "1"
      And key "world" holds "1"
      And key "foo" holds "1"
      Then within 5 node timeouts CLUSTER SLOTS on every node names each slot once, with the owner that CLUSTER NODES names
      And within 10 node timeouts CLUSTER SLOTS on every node names replica A1 after A, B1 after B, C1 after C

    @id:setup/slots/2 @must @core @cmd:cluster-slots
    Scenario: CLUSTER SLOTS has a separate entry for each range of slots
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                           | reply       |
        | CLUSTER ADDSLOTS 3 1 2 9 11 10 13 | simple "OK" |
      Then CLUSTER SLOTS on node A has the ranges 1-3, 9-11, 13-13

  Rule: CLUSTER SHARDS groups each primary with its replicas, and shows the role, health and offset of each node

    @id:setup/shards/8 @must @since:7.0 @needs:puppet @cmd:cluster-shards
    Scenario: Nodes that announce no shard id, as before 7.2, are in shards of their own
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      When puppet X claims slot 1 with config epoch 99
      And puppet Y claims slot 2 with config epoch 98
      Then within 3 node timeouts "CLUSTER SHARDS" sent to node A gives array of 5
      And for 2 node timeouts the slots in CLUSTER SHARDS on node A add up to 16384

    @id:setup/shards/7 @must @since:7.0 @needs:kill @cmd:cluster-shards
    Scenario: CLUSTER SHARDS shows the slots of a shard whose old primary is down
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node A is killed
      Then within 8 node timeouts every running node lists A1 as a primary
      And within 3 node timeouts the slots in CLUSTER SHARDS on every running node add up to 16384

    @id:setup/shards/1 @must @compat @harmless @since:7.0 @cmd:cluster-shards
    Scenario: CLUSTER SHARDS agrees with CLUSTER NODES on every node
      Given a cluster of 3 primaries with 1 replica each
      Then within 5 node timeouts CLUSTER SHARDS on every node groups A with A1, B with B1, C with C1 and their slots
      And "CLUSTER SHARDS" sent to node A gives array of 3

    @id:setup/shards/5 @must @since:7.0 @cmd:cluster-shards
    Scenario: CLUSTER SHARDS shows a primary without slots as a separate shard
      Given a cluster of 3 primaries and 1 node without slots
      Then within 3 node timeouts "CLUSTER SHARDS" sent to node A gives array of 4

    @id:setup/shards/6 @must @core @since:7.0 @cmd:cluster-shards
    Scenario: CLUSTER SHARDS shows each range of slots
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                   | reply       |
        | CLUSTER ADDSLOTS 3 1 2 16 | simple "OK" |
        | CLUSTER SHARDS            | an array that begins with a map where "slots" is array [integer 1, integer 3, integer 16, integer 16] |

    @id:setup/shards/3 @must @core @since:7.0 @cmd:cluster-shards
    Scenario: CLUSTER SHARDS shows the role, address and replication offset of each node
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      Then within 3 node timeouts CLUSTER SHARDS on every node gives node A1 the role bulk "replica"
      And CLUSTER SHARDS on every node gives node A the role bulk "master"
      And CLUSTER SHARDS on every node gives node A the port integer <A.port>
      And CLUSTER SHARDS on every node gives node A the ip bulk "<A.ip>"
      And CLUSTER SHARDS on every node gives node A the health bulk "online"
      And within 5 node timeouts CLUSTER SHARDS on every node gives node A1 the replication-offset integer from 1 to 1000000000
      And CLUSTER SHARDS on every node gives node A1 the health bulk "online"
      When 100 keys in slot 866 with values from 1000 to 1000 bytes
      Then within 5 node timeouts CLUSTER SHARDS on every node gives node A1 the replication-offset integer from 100000 to 1000000000

    @id:setup/shards/4 @must @core @since:7.0 @cmd:cluster-shards @cmd:cluster-meet
    Scenario: CLUSTER SHARDS shows the slots of a node while another node is joining
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                                | reply       |
        | CLUSTER ADDSLOTSRANGE 0 16383          | simple "OK" |
        | CLUSTER MEET 127.0.0.1 <unused.port>   | simple "OK" |
        | CLUSTER SHARDS                         | an array that begins with a map where "slots" is array [integer 0, integer 16383] |
        | CLUSTER SHARDS                         | array of 1 |

  Rule: CLUSTER INFO says whether the cluster is up, and counts its slots, nodes and primaries with slots

    @id:setup/info/1 @must @compat @harmless @cmd:cluster-info
    Scenario: CLUSTER INFO of a healthy cluster shows state ok and the right counts
      Given a cluster of 3 primaries with 1 replica each
      Then within 3 node timeouts CLUSTER INFO on every node says:
        | field                  | value |
        | cluster_state          | ok    |
        | cluster_slots_assigned | 16384 |
        | cluster_slots_ok       | 16384 |
        | cluster_slots_pfail    | 0     |
        | cluster_slots_fail     | 0     |
        | cluster_known_nodes    | 6     |
        | cluster_size           | 3     |

  Rule: The other subcommands of CLUSTER work too, and unknown ones get an error

    @id:setup/replicas/1 @must @cmd:cluster-replicas
    Scenario: CLUSTER REPLICAS lists the replicas of a primary, and refuses other ids
      Given a cluster of 3 primaries with 2 replicas each
      Then within 3 node timeouts "CLUSTER REPLICAS <A.id>" sent to node B gives array of 2
      And "CLUSTER REPLICAS <A1.id>" sent to node B gives error "ERR The specified node is not a master"
      And "CLUSTER REPLICAS 0123456789012345678901234567890123456789" sent to node B gives error "ERR Unknown node 0123456789012345678901234567890123456789"

    @id:setup/links/1 @should @since:7.0 @cmd:cluster-links
    Scenario: CLUSTER LINKS lists two links for each other node
      Given a cluster of 3 primaries
      Then within 3 node timeouts "CLUSTER LINKS" sent to node A gives array of 4

    @id:setup/replicas/2 @must @cmd:cluster-replicas
    Scenario: CLUSTER REPLICAS and CLUSTER SLAVES return an empty array for a primary without replicas
      Given a cluster of 3 primaries with 1 replica each
      When the other nodes forget node C1
      Then "CLUSTER REPLICAS <C.id>" sent to node A gives array []
      And "CLUSTER SLAVES <C.id>" sent to node A gives array []
      And "CLUSTER SLAVES <A.id>" sent to node A gives array of 1

    @id:setup/replicas/3 @must @core @cmd:cluster-replicas
    Scenario: CLUSTER REPLICAS shows the address, epoch and link of a replica
      Given a cluster of 3 primaries with 1 replica each
      Then within 3 node timeouts CLUSTER REPLICAS on nodes B, C gives node A1 the link bulk "connected"
      And CLUSTER REPLICAS on nodes B, C gives node A1 the epoch integer 1
      And CLUSTER REPLICAS on nodes B, C gives node A1 the address bulk "<A1.ip>:<A1.port>@<A1.busport>"

    @id:setup/links/2 @should @since:7.0 @cmd:cluster-links
    Scenario: CLUSTER LINKS shows the direction and the peer of each link
      Given a cluster of 3 primaries
      Then within 3 node timeouts CLUSTER LINKS on node A shows a link to and a link from nodes B, C

    @id:setup/links/5 @should @since:7.0 @cmd:cluster-links
    Scenario: CLUSTER LINKS shows the age and the buffers of a link, and INFO memory the buffers of all
      Given a cluster of 3 primaries
      Then within 3 node timeouts "CLUSTER LINKS" sent to node A gives an array that begins with a map where "events" is bulk "r"
      And "CLUSTER LINKS" sent to node A gives an array that begins with a map where "send-buffer-used" is integer from 0 to 1000000
      And "CLUSTER LINKS" sent to node A gives an array that begins with a map where "send-buffer-allocated" is integer from 0 to 1000000
      And "CLUSTER LINKS" sent to node A gives an array that begins with a map where "create-time" is integer from 1600000000000 to 9999999999999
      And INFO memory on node A says:
        | field             | value             |
        | mem_cluster_links | from 1 to 9999999 |

    @id:setup/links/6 @should @since:7.0 @needs:pause @cmd:cluster-links
    Scenario: CLUSTER LINKS shows how much a node has not read yet
      Given a cluster of 2 primaries
      When node B is paused
      And a client sends to node A:
        | command | reply |
        | EVAL "local x = string.rep('x', 1000000) for i = 1, 9 do redis.call('PUBLISH', 'news', x) end return 9" 0 | integer 9 |
      Then "CLUSTER LINKS" sent to node A gives an array that begins with a map where "events" is bulk "rw"
      And "CLUSTER LINKS" sent to node A gives an array that begins with a map where "send-buffer-used" is integer from 1000000 to 9999999

    @id:setup/links/3 @should @since:7.0 @needs:kill @cmd:cluster-links
    Scenario: CLUSTER LINKS shows no link from a killed node
      Given a cluster of 3 primaries
      And within 3 node timeouts CLUSTER LINKS on node A shows a link to and a link from nodes B, C
      When node C is killed
      Then within 2 node timeouts CLUSTER LINKS on node A shows no link from node C

    @id:setup/links/4 @should @since:7.0 @needs:config @needs:pause @cmd:cluster-links
    Scenario: A link with more unsent data than cluster-link-sendbuf-limit is closed, and CLUSTER INFO counts it
      Given a cluster of 3 primaries
      And "cluster-link-sendbuf-limit" is set to "100000" on node A
      When node C is paused
      And a client sends to node A:
        | command | reply |
        | EVAL "return redis.call('PUBLISH', 'news', string.rep('x', 30000000))" 0 | integer 0 |
      Then within 2 node timeouts CLUSTER INFO on node A says:
        | field                                     | value       |
        | total_cluster_links_buffer_limit_exceeded | from 1 to 2 |

    @id:setup/shard-id/5 @must @since:7.2 @needs:puppet @cmd:cluster-shards
    Scenario: A new shard id of a primary reaches the replica of its replica
      Given a cluster of 1 primary
      And a puppet X joins
      And a puppet Y joins
      And a puppet Z joins
      And puppet Y becomes a replica of puppet X
      And within 1 node timeout node A lists Y as a replica of X
      And puppet Z becomes a replica of puppet Y
      And within 1 node timeout node A lists Z as a replica of Y
      When puppet X announces a new shard id
      And puppet Y sends node A a ping
      And puppet Z sends node A a ping
      Then within 3 node timeouts "CLUSTER SHARDS" sent to node A gives array of 2

    @id:setup/shard-id/1 @must @since:7.2 @cmd:cluster-myshardid
    Scenario: A primary and its replicas have the same shard id, which no other shard has
      Given a cluster of 3 primaries with 1 replica each
      Then within 3 node timeouts nodes A, A1 are in the same shard
      And within 3 node timeouts nodes B, B1 are in the same shard
      And nodes A, B are not in the same shard
      And nodes A, C are not in the same shard

    @id:setup/shard-id/2 @must @since:7.2 @cmd:cluster-myshardid @cmd:cluster-reset
    Scenario: After a hard reset, a replica has a new shard id
      Given a cluster of 1 primary with 1 replica each
      Then within 3 node timeouts nodes A, A1 are in the same shard
      When a client sends "CLUSTER RESET HARD" to node A1
      Then nodes A, A1 are not in the same shard

    @id:setup/shard-id/4 @must @since:7.2 @cmd:cluster-myshardid @cmd:cluster-replicate
    Scenario: A replica that is moved to another primary joins its shard
      Given a cluster of 2 primaries with 1 replica each
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <B.id>" to node A1
      Then within 3 node timeouts nodes B, B1, A1 are in the same shard

    @id:setup/help/1 @must @core @harmless @cmd:cluster-help
    Scenario: CLUSTER HELP lists the subcommands
      Given a cluster of 3 primaries
      Then "CLUSTER HELP" sent to node A gives an array that begins with simple "CLUSTER <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"

    @id:setup/saveconfig/1 @must @cmd:cluster-saveconfig @needs:nodes-conf
    Scenario: CLUSTER SAVECONFIG writes nodes.conf
      Given a cluster of 3 primaries with 1 replica each
      When a client sends to node A:
        | command            | reply               |
        | CLUSTER SAVECONFIG | simple "OK"         |
        | MULTI              | simple "OK"         |
        | CLUSTER SAVECONFIG | simple "QUEUED"     |
        | EXEC               | array [simple "OK"] |
      Then nodes.conf of node A gives node B1 the address bulk "<B1.ip>:<B1.port>@<B1.busport>"

    @id:setup/saveconfig/2 @must @core @cmd:cluster-saveconfig @needs:wipe
    Scenario: CLUSTER SAVECONFIG returns an error if nodes.conf cannot be written
      Given a cluster of 3 primaries
      When the folder of node A is deleted
      And a client sends "CLUSTER SAVECONFIG" to node A
      Then the reply is an error that begins with "ERR error saving the cluster node config"

    @id:setup/reports/1 @must @cmd:cluster-count-failure-reports
    Scenario: CLUSTER COUNT-FAILURE-REPORTS returns 0 for a healthy node
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                               | reply     |
        | CLUSTER COUNT-FAILURE-REPORTS <B.id>  | integer 0 |
        | CLUSTER COUNT-FAILURE-REPORTS 0123456789012345678901234567890123456789 | error "ERR Unknown node 0123456789012345678901234567890123456789" |

    @id:setup/unknown/1 @must
    Scenario: Unknown CLUSTER subcommands and commands not allowed in cluster mode are refused
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command            | reply                                                       |
        | CLUSTER            | error "ERR wrong number of arguments for 'cluster' command" |
        | CLUSTER SOMETHING  | error "ERR unknown subcommand 'SOMETHING'. Try CLUSTER HELP." |
        | REPLICAOF NO ONE   | error "ERR REPLICAOF not allowed in cluster mode."          |
        | SWAPDB 0 1         | error "ERR SWAPDB is not allowed in cluster mode"           |
        | COPY hello {hello}copy DB 1 | an error that begins with "ERR"                    |
        | MOVE hello 1       | an error that begins with "ERR"                             |

    @id:setup/unknown/2 @must @core
    Scenario: Each CLUSTER command with invalid arguments gets one error and changes nothing
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                               | reply                                    |
        | CLUSTER ADDSLOTS ""                   | error "ERR Invalid or out of range slot" |
        | CLUSTER ADDSLOTS 07                   | error "ERR Invalid or out of range slot" |
        | CLUSTER ADDSLOTS +7                   | error "ERR Invalid or out of range slot" |
        | CLUSTER ADDSLOTS 7a                   | error "ERR Invalid or out of range slot" |
        | CLUSTER ADDSLOTS 65543                | error "ERR Invalid or out of range slot" |
        | CLUSTER ADDSLOTS 18446744073709551623 | error "ERR Invalid or out of range slot" |
        | CLUSTER DELSLOTS 16384                | error "ERR Invalid or out of range slot" |
        | CLUSTER SETSLOT 16384 STABLE          | error "ERR Invalid or out of range slot" |
        | CLUSTER SETSLOT 7 SOMETHING           | an error that begins with "ERR"          |
        | CLUSTER COUNTKEYSINSLOT -1            | error "ERR Invalid slot"                 |
        | CLUSTER COUNTKEYSINSLOT 16384         | error "ERR Invalid slot"                 |
        | CLUSTER COUNTKEYSINSLOT x             | an error that begins with "ERR value is not an integer" |
        | CLUSTER GETKEYSINSLOT -1 1            | error "ERR Invalid slot or number of keys" |
        | CLUSTER GETKEYSINSLOT 16384 1         | error "ERR Invalid slot or number of keys" |
        | CLUSTER GETKEYSINSLOT 0 -1            | error "ERR Invalid slot or number of keys" |
        | CLUSTER GETKEYSINSLOT x 1             | an error that begins with "ERR value is not an integer" |
        | CLUSTER GETKEYSINSLOT 0 x             | an error that begins with "ERR value is not an integer" |
        | CLUSTER MEET 127.0.0.1 x              | an error that begins with "ERR Invalid"  |
        | CLUSTER MEET 127.0.0.1 0              | an error that begins with "ERR"          |
        | CLUSTER MEET 127.0.0.1 65536          | an error that begins with "ERR"          |
        | CLUSTER MEET 127.0.0.1 60000          | an error that begins with "ERR"          |
        | CLUSTER MEET 127.0.0.1 <A.port> x     | an error that begins with "ERR"          |
        | CLUSTER MEET 127.0.0.1 <A.port> 65536 | an error that begins with "ERR"          |
        | CLUSTER MEET 127.0.0.1 <A.port> 1 2   | an error that begins with "ERR"          |
        | CLUSTER REPLICATE NO TWO              | an error that begins with "ERR"          |
        | CLUSTER REPLICATE YES ONE             | an error that begins with "ERR"          |
        | CLUSTER REPLICATE NO ONE ELSE         | an error that begins with "ERR"          |
        | CLUSTER RESET SOMEHOW                 | an error that begins with "ERR"          |
        | CLUSTER RESET SOFT HARD               | an error that begins with "ERR"          |
        | CLUSTER SET-CONFIG-EPOCH x            | an error that begins with "ERR"          |
        | CLUSTER SET-CONFIG-EPOCH -1           | an error that begins with "ERR"          |
        | CLUSTER GETKEYSINSLOT 0 0             | array []                                 |
        | PING                                  | simple "PONG"                            |
      Then every node lists only nodes A, B, C
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

  Rule: CLUSTER SHARDS includes shards with a failed primary

    @id:setup/shards/2 @must @since:7.0 @needs:kill @cmd:cluster-shards
    Scenario: CLUSTER SHARDS shows a killed primary with health "fail" and its slots
      Given a cluster of 3 primaries
      Then CLUSTER SHARDS on every node gives node C the health bulk "online"
      When node C is killed
      Then within 5 node timeouts CLUSTER SHARDS on nodes A, B gives node C the health bulk "fail"
      And CLUSTER SHARDS on nodes A, B gives node A the health bulk "online"
      And nodes A, B assign slots 10923-16383 to C

    @id:setup/shards/9 @must @since:7.0 @needs:kill @cmd:cluster-shards @cmd:cluster-slots
    Scenario: CLUSTER SHARDS and SLOTS show nodes that are only suspected like any other
      Given a cluster of 3 primaries with 1 replica each
      And key "foo" holds "x"
      And within 5 node timeouts CLUSTER SLOTS on every node names replica C1 after C
      When nodes B, C, C1 are killed together
      Then within 5 node timeouts node A marks nodes C, C1 as "fail?"
      And CLUSTER SHARDS on node A gives node C the health bulk "online"
      And CLUSTER SHARDS on node A gives node C1 the health bulk "online"
      And CLUSTER SLOTS on node A gives node C1 the port integer <C1.port>

  Rule: CLUSTER SLOTS leaves out replicas that have failed or have no data yet

    @id:setup/slots/5 @must @since:7.0 @cmd:cluster-slots @cmd:eval
    Scenario: CLUSTER SLOTS and CLUSTER SHARDS can be called from a script
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                            | reply     |
        | EVAL "return #redis.call('CLUSTER', 'SLOTS')" 0    | integer 3 |
        | EVAL "return #redis.call('CLUSTER', 'SHARDS')" 0   | integer 3 |

    @id:setup/slots/4 @must @core @since:7.0 @needs:puppet @cmd:cluster-slots
    Scenario: CLUSTER SLOTS omits a replica that has no data yet
      Given a cluster of 3 primaries
      When a puppet X joins as a replica of node A
      Then every node lists X as a replica of A
      And CLUSTER SLOTS on node B names A alone for slot 0
      And CLUSTER SHARDS on node B gives node X the health bulk "loading"

    @id:setup/slots/3 @must @needs:kill @cmd:cluster-slots
    Scenario: CLUSTER SLOTS omits a failed replica
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "1"
      And key "world" holds "1"
      And key "foo" holds "1"
      And every replica is in sync
      And within 10 node timeouts CLUSTER SLOTS on every node names replica A1 after A, B1 after B, C1 after C
      When node C1 is killed
      And within 5 node timeouts nodes A, B, C mark node C1 as "fail"
      Then CLUSTER SLOTS on node A names C alone for slot 12182
      And CLUSTER SLOTS on node C names C alone for slot 12182
      And "CLUSTER REPLICAS <C.id>" sent to node A gives array of 1

    @id:setup/info/2 @must @core @cmd:cluster-info
    Scenario: Primaries without slots do not count in cluster_size
      Given a cluster of 3 primaries and 2 nodes without slots
      Then within 3 node timeouts CLUSTER INFO on every node says:
        | field               | value |
        | cluster_known_nodes | 5     |
        | cluster_size        | 3     |
