@area:setup
Feature: Routine administration
  Tools repeat their commands, add replicas before there is any data, and tune the timers of a node.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: An administrative command that changes nothing causes no synchronization and no new epoch

    @id:setup/repeated/1 @must
    Scenario Outline: <request> on node <node>, which changes nothing, has no effect
      Given a cluster of 2 primaries with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      And INFO stats on every node is noted
      And CLUSTER INFO on every node is noted
      When a client sends "<request>" to node <node>
      Then the reply is <reply>
      And for 1 node timeout INFO stats on every node has risen by:
        | field     | value |
        | sync_full | 0     |
      And CLUSTER INFO on every node has risen by:
        | field                  | value |
        | cluster_current_epoch  | 0     |
        | cluster_my_epoch       | 0     |
        | cluster_slots_assigned | 0     |
      And every node lists A1 as a replica of A
      And a read-only client of node A1 reads "x" from key "hello"

      Examples:
        | request                                  | node | reply                           |
        | CLUSTER REPLICATE <A.id>                 | A1   | simple "OK"                     |
        | CLUSTER REPLICATE <A1.id>                | A1   | an error that begins with "ERR" |
        | CLUSTER MEET <A.ip> <A.port> <A.busport> | A1   | simple "OK"                     |
        | CLUSTER FORGET <A.id>                    | A1   | an error that begins with "ERR" |
        | CLUSTER SETSLOT 866 NODE <A.id>          | A    | simple "OK"                     |
        | CLUSTER SETSLOT 866 NODE <A.id>          | B    | simple "OK"                     |
        | CLUSTER SETSLOT 866 STABLE               | A    | simple "OK"                     |
        | CLUSTER ADDSLOTS 866                     | A    | an error that begins with "ERR" |
        | CLUSTER RESET                            | A    | an error that begins with "ERR" |

  Rule: A replica is offered to clients as soon as it has the data of its primary, even if there is none

    @id:setup/unwritten/1 @must @since:7.0 @needs:config @cmd:cluster-replicate @cmd:cluster-slots @cmd:cluster-shards
    Scenario Outline: A new replica of a primary without any write is online, with repl-diskless-sync <diskless>
      The primary's periodic PING would count as a write, so it is put off.

      Given a cluster of 2 primaries and 1 node without slots
      And "repl-ping-replica-period" is set to "3600" on node A
      And "repl-timeout" is set to "7200" on every node
      And "repl-diskless-sync" is set to "<diskless>" on node A
      And "repl-diskless-sync-delay" is set to "0" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node C
      Then within 8 node timeouts CLUSTER SHARDS on every node gives node C the health bulk "online"
      And within 3 node timeouts CLUSTER SLOTS on every node names replica C after A

      Examples:
        | diskless |
        | yes      |
        | no       |

  Rule: Whatever takes several steps of a node's timer ends at any value of hz

    @id:setup/timer/1 @must @needs:config @cmd:cluster-replicate @cmd:cluster-failover
    Scenario Outline: With hz <hz>, a node joins, synchronizes and takes over
      Given 2 nodes that do not know each other
      And node A is given slots 0-16383
      And within 5 node timeouts "SET hello x" sent to node A gives simple "OK"
      And "cluster-node-timeout" is set to "15000" on nodes A, B
      And "hz" is set to "<hz>" on nodes A, B
      When node B meets node A
      And within 10 node timeouts nodes A, B list nodes A, B as connected
      And a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 15 node timeouts a read-only client of node B reads "x" from key "hello"
      And within 10 node timeouts nodes A, B list B as a replica of A
      When a client sends "CLUSTER FAILOVER FORCE" to node B
      Then within 10 node timeouts nodes A, B list A as a replica of B

      Examples:
        | hz  |
        | 1   |
        | 500 |

    @id:setup/timer/2 @must @needs:config @needs:atomic-moves
    Scenario Outline: An atomic migration ends with hz <hz> on <nodes>
      Given a cluster of 2 primaries
      And a cluster client writes 20 keys of slots 0-9
      And "cluster-node-timeout" is set to "15000" on every node
      And "hz" is set to "<hz>" on <nodes>
      When an atomic move of slots 0-9 from node A to node B begins
      Then within 15 node timeouts node A says that the atomic move has succeeded
      And within 10 node timeouts each key is stored on the node that owns its slot, and nowhere else

      Examples:
        | hz  | nodes      |
        | 1   | node A     |
        | 1   | node B     |
        | 500 | every node |
