@area:failure
Feature: Failovers that must not get stuck
  An election that fails leaves a shard down, or its writes paused. Where a scenario gives a node a timeout of a minute,
  waiting for any timeout takes minutes, which no busy machine explains.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: A replica begins a new election at once when a primary has claimed the epoch of its election, or a later one

    @id:failure/overtaken/1 @must @needs:proxy @needs:kill @needs:config
    Scenario Outline: A replica whose election is overtaken by <request> in another shard tries again at once
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-node-timeout" is set to "60000" on node B1
      And auth-req frames from node B1 to every node are lost
      When node B is killed
      And within 8 node timeouts node B1 has sent node A an auth-req
      And within 2 node timeouts node B1 has sent node C an auth-req
      And within 3 node timeouts CLUSTER INFO on every running node says:
        | field                 | value |
        | cluster_current_epoch | 7     |
      And all network faults are removed
      And a client sends "<request>" to node <node>
      Then within 6 node timeouts every running node lists B1 as a primary

      Examples:
        | request                   | node |
        | CLUSTER FAILOVER          | C1   |
        | CLUSTER FAILOVER TAKEOVER | C1   |
        | CLUSTER BUMPEPOCH         | A    |

    @id:failure/overtaken/2 @must @needs:puppet @needs:kill @needs:config
    Scenario: A replica tries again at once when another primary has won the very epoch of its election
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 10
      And puppet Y claims slot 1 with config epoch 11
      And within 1 node timeout every node names Y as the owner of slot 1
      And "cluster-node-timeout" is set to "60000" on node A1
      When node A is killed
      And puppet X sends node A1 a fail frame about node A
      And within 5 node timeouts node A1 has sent puppet X an auth-req
      And within 1 node timeout node A1 has sent puppet Y an auth-req
      And puppet X votes for everybody
      And puppet Y votes for everybody
      And puppet X claims slot 0 with config epoch 12
      Then within 5 node timeouts node A1 gives node A1 config epoch 13

    @id:failure/overtaken/3 @must @since:7.2 @needs:puppet @needs:kill @needs:config
    Scenario: A replica tries again at once if it learns of the other election from the replaced primary
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And a puppet X joins
      And a puppet Y joins
      And a puppet Z joins
      And puppet X claims slot 0 with config epoch 10
      And puppet Y claims slot 1 with config epoch 11
      And puppet Z becomes a replica of puppet X
      And within 1 node timeout every node lists Z as a replica of X
      And within 1 node timeout every node names Y as the owner of slot 1
      And "cluster-node-timeout" is set to "60000" on node A1
      When node A is killed
      And puppet X sends node A1 a fail frame about node A
      And within 5 node timeouts node A1 has sent puppet X an auth-req
      And within 1 node timeout node A1 has sent puppet Y an auth-req
      And puppet Y votes for everybody
      And puppet Z votes for everybody
      And puppet X is replaced by puppet Z with config epoch 12, and says so first
      And puppet Z claims slot 0 with config epoch 12
      Then within 5 node timeouts node A1 gives node A1 config epoch 13

  Rule: A primary that refuses a vote because of an outdated claim sends the replica an UPDATE

    @id:failure/outdated/1 @must @slow @needs:proxy @needs:kill
    Scenario Outline: A replica takes over although it has missed that its primary <change>
      Its first election may be refused, and the second one begins four node timeouts later.

      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And all frames from node A to node A1 are lost
      When <step>
      And within 3 node timeouts nodes B, C give node <winner> config epoch 7
      And node A is killed
      And all network faults are removed
      Then within 15 node timeouts every running node names A1 as the owner of slot 866

      Examples:
        | change           | step                                               | winner |
        | took a new epoch | a client sends "CLUSTER BUMPEPOCH" to node A       | A      |
        | gained a slot    | slots 5461-5461 are moved from node B to node A    | A      |
        | gave a slot away | slots 0-0 are moved from node A to node B          | B      |

  Rule: A manual failover neither waits for an earlier vote about the same primary, nor delays a later one

    @id:failure/again/1 @must @needs:config @cmd:cluster-failover
    Scenario Outline: A shard fails over three times in a row by <request>
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      And "cluster-node-timeout" is set to "60000" on nodes B, C
      When a client sends "<request>" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      When a client sends "<request>" to node A
      Then within 5 node timeouts every node lists A1 as a replica of A
      And within 10 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | up    |
      When a client sends "<request>" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And "GET hello" sent to node A1 gives bulk "x"

      Examples:
        | request                |
        | CLUSTER FAILOVER       |
        | CLUSTER FAILOVER FORCE |

    @id:failure/again/2 @must @needs:config @cmd:cluster-failover
    Scenario: A replica that has won an election before holds a new one for CLUSTER FAILOVER
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-node-timeout" is set to "60000" on node A1
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      When a client sends "CLUSTER FAILOVER" to node A
      Then within 5 node timeouts every node lists A1 as a replica of A
      And within 10 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | up    |
      And for 2 node timeouts node B lists A as a primary
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1

  Rule: Shards that fail together take turns, so that their elections do not split the votes

    @id:failure/turns/1 @must @needs:proxy @needs:puppet @needs:kill @needs:config
    Scenario: Two replicas that know of both failures take over without waiting for an election to time out
      Each would reach another voter first if they asked at once, and needs all three.

      Given a cluster of 5 primaries with 1 replica each
      And a cluster client writes 50 keys
      And every replica is in sync
      And a puppet X joins
      And "cluster-node-timeout" is set to "60000" on every node
      And auth-req frames from node A1 to nodes B1, C, C1, D1, E1, E take a quarter of a node timeout longer
      And auth-req frames from node B1 to nodes A1, D, C1, D1, E1, E take a quarter of a node timeout longer
      When nodes A, B are killed together
      And puppet X sends nodes B1, C, D, E a fail frame about node A
      And puppet X sends nodes A1, C, D, E a fail frame about node B
      And within 2 node timeouts nodes B1, C, D, E mark node A as "fail"
      And within 2 node timeouts nodes A1, C, D, E mark node B as "fail"
      And puppet X sends node A1 a fail frame about node A
      And puppet X sends node B1 a fail frame about node B
      Then within 10 node timeouts node C lists A1 as a primary
      And within 10 node timeouts node C lists B1 as a primary

  Rule: A primary at whose address another node answers has failed

    @id:failure/usurped/1 @must @cmd:cluster-reset
    Scenario: A replica takes over when its primary has been reset, and has a new id
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "CLUSTER RESET HARD" to node A
      Then within 10 node timeouts nodes B, C, A1 name A1 as the owner of slot 866

    @id:failure/usurped/2 @must @needs:kill @needs:wipe @needs:restart @needs:config
    Scenario: A replica takes over when its primary is back at once with an empty disk
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-node-timeout" is set to "60000" on every node
      When node A is killed
      And the folder of node A is deleted
      And node A is restarted
      Then within 10 node timeouts nodes B, C, A1 name A1 as the owner of slot 866

  Rule: A node tells all others at once that it has another role, so that they accept its next request for votes

    @id:failure/news/1 @must @needs:proxy @needs:config @cmd:cluster-failover
    Scenario Outline: Without a ping, the other shards learn both new roles after <request>
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-node-timeout" is set to "60000" on every node
      And ping frames from nodes A, A1 to nodes B, C, B1, C1 are lost
      And ping frames from nodes B, C, B1, C1 to nodes A, A1 are lost
      When a client sends "<request>" to node A1
      Then within 5 node timeouts every node lists A1 as a primary
      And within 5 node timeouts every node lists A as a replica of A1

      Examples:
        | request                   |
        | CLUSTER FAILOVER          |
        | CLUSTER FAILOVER TAKEOVER |

    @id:failure/news/2 @must @needs:proxy @needs:config @cmd:cluster-replicate
    Scenario Outline: Without a ping, the others learn that <who> follows another primary
      Given a cluster of 3 primaries with 1 replica each and 1 node without slots
      And "cluster-node-timeout" is set to "60000" on every node
      And ping frames from every node to every node are lost
      When a client sends "CLUSTER REPLICATE <B.id>" to node <node>
      Then within 5 node timeouts every node lists <node> as a replica of B

      Examples:
        | who              | node |
        | an empty primary | D    |
        | a replica        | A1   |
