@area:partition
Feature: Split networks
  A cluster whose network is split continues to serve where the majority of the primaries is, and stops elsewhere.
  Here a proxy of the suite is in every link between nodes and cuts it. Clients reach all nodes all the time.
  Source: Redis Cluster specification, "Availability" and "Failure detection".

  Rule: Nodes that reach the majority of the primaries continue to serve; the others stop

    @id:partition/split/1 @must @core @needs:proxy
    Scenario: A primary that is cut off stops serving, and its replica takes over
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node A is cut off from the others
      Then within 4 node timeouts node A reports cluster_state "fail"
      And within 8 node timeouts nodes B, C list A1 as a primary
      And within 2 node timeouts nodes B, C, A1, B1, C1 report cluster_state "ok"
      And "GET hello" sent to node A gives an error that begins with "CLUSTERDOWN"
      And "SET hello 1" sent to node A1 gives simple "OK"

    @id:partition/split/2 @must @needs:proxy
    Scenario: A primary that was cut off returns as a replica of the new primary
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And node A is cut off from the others
      And within 8 node timeouts nodes B, C list A1 as a primary
      And "SET hello 1" sent to node A1 gives simple "OK"
      When all network faults are removed
      Then within 8 node timeouts every node lists A as a replica of A1
      And within 8 node timeouts every node reports cluster_state "ok"
      And within 8 node timeouts every node names A1 as the owner of slot 866
      And within 15 node timeouts the key count of node A is 1

    @id:partition/split/3 @must @core @needs:proxy
    Scenario: A replica that is cut off together with its primary does not take over
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When nodes A, A1 are cut off from the others
      Then within 4 node timeouts nodes A, A1 report cluster_state "fail"
      And within 4 node timeouts nodes B, C report cluster_state "fail"
      And for 2 node timeouts node A1 lists A1 as a replica of A
      When a client sends to node A1:
        | command   | reply                                   |
        | READONLY  | simple "OK"                             |
        | GET hello | error "CLUSTERDOWN The cluster is down" |
      When all network faults are removed
      Then within 8 node timeouts every node reports cluster_state "ok"

  Rule: If neither side has the majority, no node is marked as failed and none is elected

    @id:partition/split/4 @must @needs:proxy
    Scenario: When four primaries are split in half, the cluster is down and no node is marked as failed
      Given a cluster of 4 primaries
      When nodes A, B are cut off from the others
      Then within 4 node timeouts every node reports cluster_state "fail"
      And nodes A, B mark nodes C, D as "fail?"
      And nodes C, D mark nodes A, B as "fail?"
      And for 2 node timeouts nodes A, B mark nodes C, D as "fail?"
      When all network faults are removed
      Then within 8 node timeouts every node reports cluster_state "ok"
      And every node lists nodes A, B, C, D as connected

  Rule: A node that only one other node cannot reach is suspected by that one alone

    @id:partition/split/5 @must @core @needs:proxy
    Scenario: Two primaries that cannot reach each other suspect each other, and the cluster stays up
      Given a cluster of 3 primaries
      When node A is cut off from node B
      Then within 3 node timeouts node A marks node B as "fail?"
      And within 3 node timeouts node B marks node A as "fail?"
      And for 3 node timeouts node C lists nodes A, B, C as connected
      And every node reports cluster_state "ok"
      And node A has sent node C no fail frame about node B
      When all network faults are removed
      Then within 3 node timeouts every node lists nodes A, B, C as connected

    @id:partition/split/6 @must @needs:proxy
    Scenario: A replica does not request votes if only this replica cannot reach the primary
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node A is cut off from node A1
      Then within 3 node timeouts node A1 marks node A as "fail?"
      And for 3 node timeouts node A1 lists A1 as a replica of A
      And no running node has asked for votes
      When all network faults are removed
      Then within 10 node timeouts every replica is in sync with its primary

  Rule: A broken link is opened again, and does not make a node suspected

    @id:partition/split/7 @must @needs:proxy
    Scenario: Two nodes whose links break connect again, and are not suspected
      Given a cluster of 3 primaries
      When every link between node A and node B breaks
      Then within 1 node timeout every node lists nodes A, B, C as connected
      And for 2 node timeouts every node does not suspect node A

    @id:partition/split/8 @must @core @needs:proxy
    Scenario: A replica whose links to its primary break connects again and receives every write
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When every link between node A and node A1 breaks
      And a client sends "SET hello 1" to node A
      Then within 10 node timeouts every replica is in sync with its primary
      And the key count of node A1 is 1

  Rule: The source keeps a key that a disconnected target did not accept

    @id:partition/split/9 @must @needs:proxy
    Scenario: MIGRATE to a node that is cut off fails, and the source keeps the key
      Given a cluster of 3 primaries
      And a client sends "SET hello 1" to node A
      When node A is cut off from node B
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 500" to node A
      Then the reply is an error that begins with "IOERR"
      And "GET hello" sent to node A gives bulk "1"
      And the key count of node B is 0
