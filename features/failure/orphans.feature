@area:failure
Feature: Replica migration
  Replicas migrate to primaries that have none, and a primary that gives its last slot away becomes a replica of the
  new owner.
  Source: Redis Cluster specification, "Replica migration"; cluster-allow-replica-migration,
  cluster-migration-barrier.

  Rule: A primary that gives its last slot away becomes a replica of the new owner, unless replicas may not migrate

    @id:failure/emptied/1 @must @since:7.0 @cmd:cluster-setslot
    Scenario: A primary that gives its last slot away becomes a replica of the new owner
      Given a cluster of 3 primaries
      And every node is told to delete slots 0-5459
      And slot 5460 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node B
      And a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node A
      Then within 5 node timeouts every node lists A as a replica of B

    @id:failure/emptied/2 @must @core @since:7.0 @needs:config @cmd:cluster-setslot
    Scenario: With cluster-allow-replica-migration no, a primary without slots stays a primary
      Given a cluster of 3 primaries where "cluster-allow-replica-migration" is "no"
      And every node is told to delete slots 0-5459
      And slot 5460 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node B
      And a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node A
      Then within 3 node timeouts every node names B as the owner of slot 5460
      And for 2 node timeouts every node lists A as a primary

    @id:failure/emptied/4 @must @since:7.0 @needs:config @cmd:cluster-setslot
    Scenario: With cluster-allow-replica-migration no, a primary that is told to give its last slot away stays a primary
      Given a cluster of 3 primaries where "cluster-allow-replica-migration" is "no"
      And every node is told to delete slots 0-5459
      And slot 5460 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node A
      And a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node B
      Then within 3 node timeouts every node names B as the owner of slot 5460
      And for 1 node timeout every node lists A as a primary

    @id:failure/emptied/5 @must @since:7.2 @needs:config @cmd:cluster-setslot
    Scenario Outline: A replica that may migrate leaves its emptied primary, which may not, if <first> is told first
      Given a cluster of 3 primaries with 1 replica each
      And "cluster-allow-replica-migration" is set to "no" on node A
      And every node is told to delete slots 0-5459
      And slot 5460 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node <one>
      And a client sends "CLUSTER SETSLOT 5460 NODE <B.id>" to node <other>
      Then within 5 node timeouts every node lists A1 as a replica of B
      And every node lists A as a primary

      Examples:
        | first      | one | other |
        | the target | B   | A     |
        | the source | A   | B     |

    @id:failure/emptied/3 @must @core @needs:config @cmd:cluster-failover
    Scenario: With cluster-allow-replica-migration no, a replaced primary still becomes a replica
      Given a cluster of 1 primary with 1 replica each where "cluster-allow-replica-migration" is "no"
      And every replica is in sync
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1

  Rule: A primary that lost its replicas gets one from a primary with a spare one, unless replicas may not migrate

    @id:failure/orphans/1 @must @core @slow @needs:kill @needs:config
    Scenario: With cluster-allow-replica-migration no, no replica moves to a primary without replicas
      Given a cluster of 3 primaries with 2 replicas each where "cluster-allow-replica-migration" is "no"
      And every replica is in sync
      When nodes A1, A2 are killed together
      Then within 5 node timeouts nodes A, B, C mark nodes A1, A2 as "fail"
      And for 8 node timeouts "CLUSTER REPLICAS <A.id>" sent to node A gives array of 2

    @id:failure/orphans/11 @must @slow @needs:kill
    Scenario: While the cluster is down, no replica moves to another primary
      Given a cluster of 2 primaries with 2 replicas each
      And every replica is in sync
      When every node is told to delete slot 0
      Then within 3 node timeouts every node reports cluster_state "fail"
      When nodes A1, A2 are killed together
      Then within 5 node timeouts nodes A, B mark nodes A1, A2 as "fail"
      And for 6 node timeouts "CLUSTER REPLICAS <A.id>" sent to node A gives array of 2

    @id:failure/orphans/2 @must @core @slow @needs:kill
    Scenario: A spare replica moves to a primary that has lost its replicas
      Given a cluster of 2 primaries with 2 replicas each
      And every replica is in sync
      When nodes A1, A2 are killed together
      Then within 20 node timeouts "CLUSTER REPLICAS <A.id>" sent to node A gives array of 3
      And for 2 node timeouts "CLUSTER REPLICAS <A.id>" sent to node A gives array of 3
      And the one of B1, B2 with the least id is a replica of A
      # Redis 7.0 saves the new primary of a replica only with the next change.
      And "CLUSTER SAVECONFIG" sent to node B1 gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node B2 gives simple "OK"

    @id:failure/orphans/7 @must @core @needs:pause @cmd:cluster-replicate
    Scenario: No replica moves to a primary whose own replica fails for a short time
      Given a cluster of 2 primaries with 1 replica each and 1 node without slots
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <A.id>" to node C
      Then within 5 node timeouts every node lists C as a replica of A
      When node B1 is paused
      Then within 5 node timeouts nodes A, B, A1, C mark node B1 as "fail"
      And for 1 node timeout "CLUSTER REPLICAS <A.id>" sent to node A gives array of 2
      When node B1 is resumed
      Then within 2 node timeouts nodes A, B list node B1 as connected

    @id:failure/orphans/10 @must @slow @cmd:cluster-replicate
    Scenario: No replica moves to a primary whose replica was told to follow another primary
      Given a cluster of 2 primaries with 2 replicas each
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <A.id>" to node B1
      And a client sends "CLUSTER REPLICATE <A.id>" to node B2
      Then within 5 node timeouts every node lists B1 as a replica of A
      And within 5 node timeouts every node lists B2 as a replica of A
      And for 6 node timeouts "CLUSTER REPLICAS <B.id>" sent to node B gives array []

    @id:failure/orphans/12 @must @slow @needs:kill @cmd:cluster-replicate
    Scenario: A spare replica moves to a primary that has lost one replica by command and the other by a failure
      Given a cluster of 2 primaries with 2 replicas each
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <A.id>" to node B1
      Then within 5 node timeouts every node lists B1 as a replica of A
      And within 10 node timeouts every replica is in sync with its primary
      When node B2 is killed
      Then within 20 node timeouts "CLUSTER REPLICAS <B.id>" sent to node B gives array of 2
      And "CLUSTER SAVECONFIG" sent to node A1 gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node A2 gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node B1 gives simple "OK"

    @id:failure/orphans/6 @must @slow @needs:kill @cmd:cluster-replicate
    Scenario: Two primaries that have lost their replicas each get a spare one
      Given a cluster of 3 primaries with 1 replica each and 2 nodes without slots
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <A.id>" to node D
      And a client sends "CLUSTER REPLICATE <A.id>" to node E
      Then within 5 node timeouts every node lists D as a replica of A
      And within 5 node timeouts every node lists E as a replica of A
      And within 10 node timeouts every replica is in sync with its primary
      When nodes B1, C1 are killed together
      Then within 20 node timeouts "CLUSTER REPLICAS <B.id>" sent to node B gives array of 2
      And within 20 node timeouts "CLUSTER REPLICAS <C.id>" sent to node C gives array of 2
      And "CLUSTER SAVECONFIG" sent to node A1 gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node D gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node E gives simple "OK"

    @id:failure/orphans/3 @must @core @slow @needs:kill @needs:config
    Scenario: No replica moves away if fewer than cluster-migration-barrier replicas would remain
      B has three replicas and has to keep two, but one of the three has failed.

      Given a cluster of 2 primaries with 2 replicas each and 1 node without slots where "cluster-migration-barrier" is "2"
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <B.id>" to node C
      Then within 5 node timeouts every node lists C as a replica of B
      When the one of B1, B2, C with the greatest id is killed
      And nodes A1, A2 are killed together
      Then within 5 node timeouts nodes A, B mark nodes A1, A2 as "fail"
      And for 8 node timeouts "CLUSTER REPLICAS <A.id>" sent to node A gives array of 2

    @id:failure/orphans/13 @must @slow @needs:kill @needs:config
    Scenario: With cluster-migration-barrier 0, the only replica of a primary does not move
      Given a cluster of 2 primaries with 1 replica each where "cluster-migration-barrier" is "0"
      And every replica is in sync
      When node B1 is killed
      And within 5 node timeouts node A1 marks node B1 as "fail"
      Then for 7 node timeouts node A1 lists A1 as a replica of A

    @id:failure/orphans/4 @must @core @slow @needs:kill @needs:config @cmd:cluster-replicate
    Scenario: No replica moves to a primary that has failed, has no slots or never had a replica
      B never had a replica, C has failed together with its replica, and G has lost its replica but owns no slots.

      Given a cluster of 3 primaries and 5 nodes without slots where "cluster-require-full-coverage" is "no"
      When a client sends "CLUSTER REPLICATE <A.id>" to node D
      And a client sends "CLUSTER REPLICATE <A.id>" to node E
      And a client sends "CLUSTER REPLICATE <C.id>" to node F
      And a client sends "CLUSTER REPLICATE <G.id>" to node H
      Then within 5 node timeouts every node lists D as a replica of A
      And within 5 node timeouts every node lists E as a replica of A
      And within 5 node timeouts every node lists F as a replica of C
      And within 5 node timeouts every node lists H as a replica of G
      When nodes C, F, H are killed together
      Then within 5 node timeouts nodes A, B mark nodes C, F, H as "fail"
      And for 7 node timeouts "CLUSTER REPLICAS <A.id>" sent to node A gives array of 2

    @id:failure/orphans/5 @must @core @slow @cmd:cluster-setslot
    Scenario: A spare replica moves to a new primary that has received a slot
      Given a cluster of 2 primaries with 2 replicas each and 1 node without slots
      And every replica is in sync
      When slot 0 is migrating from node A to node C
      And slot 0 is assigned to node C on every node
      Then within 20 node timeouts "CLUSTER REPLICAS <C.id>" sent to node C gives array of 1
      And "CLUSTER SAVECONFIG" sent to node A1 gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node A2 gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node B1 gives simple "OK"
      And "CLUSTER SAVECONFIG" sent to node B2 gives simple "OK"

    @id:failure/orphans/8 @must @core @slow @needs:kill @needs:proxy @cmd:cluster-replicate
    Scenario: Of three spare replicas only one moves
      PONGs between the replicas are late, so that none of them learns in time that another one has moved.

      Given a cluster of 2 primaries with 1 replica each and 2 nodes without slots
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <A.id>" to node C
      And a client sends "CLUSTER REPLICATE <A.id>" to node D
      Then within 5 node timeouts every node lists C as a replica of A
      And within 5 node timeouts every node lists D as a replica of A
      And within 10 node timeouts every replica is in sync with its primary
      When pong frames from nodes A1, C, D to nodes A1, C, D take half a node timeout longer
      And node B1 is killed
      Then within 20 node timeouts "CLUSTER REPLICAS <B.id>" sent to node B gives array of 2
      And for 2 node timeouts "CLUSTER REPLICAS <B.id>" sent to node B gives array of 2

    @id:failure/orphans/9 @must @core @slow @needs:kill @cmd:cluster-replicate
    Scenario: A spare replica moves to a primary that has taken over from a killed one
      Given a cluster of 3 primaries with 1 replica each and 1 node without slots
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <B.id>" to node D
      Then within 5 node timeouts every node lists D as a replica of B
      And within 10 node timeouts every replica is in sync with its primary
      When node A is killed
      Then within 8 node timeouts every running node lists A1 as a primary
      And within 20 node timeouts "CLUSTER REPLICAS <A1.id>" sent to node A1 gives array of 1
