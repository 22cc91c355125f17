@area:bus
Feature: Which replica migrates, and where to
  Here puppets, nodes that the suite simulates on the bus, are some of the primaries and replicas, so the suite decides
  about their ids and their order. A replica migrates after five seconds.
  Source: Redis Cluster specification, "Replica migration algorithm".

  Rule: Only a replica of a primary with the most replicas migrates, and only to one that has slots and should have one

    @id:bus/spares/1 @must @core @slow @needs:puppet @cmd:cluster-replicate
    Scenario: A spare replica passes over a primary without slots and one that never had a replica
      X was a replica, and has no slots. Y got its slot before there were any replicas, and Z after that.

      Given a cluster of 1 primary and 2 nodes without slots
      And a puppet X joins
      And a puppet Y joins
      And a puppet Z joins
      And puppet Y claims slot 0 with config epoch 98
      And within 1 node timeout every node names Y as the owner of slot 0
      And puppet X becomes a replica of node A
      And within 1 node timeout every node lists X as a replica of A
      And puppet X becomes a primary without slots
      And a client sends "CLUSTER REPLICATE <A.id>" to node B
      And a client sends "CLUSTER REPLICATE <A.id>" to node C
      And within 5 node timeouts every node lists B as a replica of A
      And within 5 node timeouts every node lists C as a replica of A
      When puppet Z claims slot 1 with config epoch 200
      Then within 10 node timeouts the one of B, C with the least id is a replica of Z

    @id:bus/spares/2 @must @slow @needs:puppet @needs:config
    Scenario: A replica with the least id stays if another primary has more replicas than its own
      Given a cluster of 1 primary with 1 replica each and 1 node without slots where "cluster-migration-barrier" is "0"
      And a puppet X with the greatest id joins
      And a puppet Y with the greatest id joins
      And a puppet Z joins
      And puppet X becomes a replica of node B
      And puppet Y becomes a replica of node B
      When puppet Z claims slot 0 with config epoch 99
      Then within 1 node timeout every node names Z as the owner of slot 0
      And for 6 node timeouts node A1 lists A1 as a replica of A
