@area:bus
Feature: The rank of a replica
  The replica with the newest data requests votes first. Here puppets, nodes that the suite simulates on the bus, are
  the other replicas, so the suite decides who has which data.
  Source: Redis Cluster specification, "Replica rank"; myselfIsBestRankedReplica in Valkey's cluster_legacy.c.

  Rule: A replica does not wait for replicas with older data

    @id:bus/ranks/1 @must @core @needs:puppet @needs:kill
    Scenario: The replica with the newest data of four requests votes without waiting for the others
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      And a puppet X joins as a replica of node A
      And a puppet Y joins as a replica of node A
      And a puppet Z joins as a replica of node A
      When node A is killed
      And puppet X sends node A1 a fail frame about node A
      Then within 3 node timeouts node A1 has sent puppet X an auth-req

  Rule: A replica that may not have the newest data leaves it to the voters whether its primary has failed

    @id:bus/ranks/2 @must @needs:puppet @needs:kill
    Scenario: A replica does not force its election if another one has newer data
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      And a puppet X joins as a replica of node A
      When node A is killed
      And puppet X says that its primary has failed, and that its own offset is 1000000000
      And puppet X sends node A1 a fail frame about node A
      Then within 5 node timeouts node A1 has asked puppet X for its vote without the flag that forces it

    @id:bus/ranks/3 @must @core @needs:puppet @needs:config
    Scenario: A replica without any data does not force its election
      Given a cluster of 1 primary
      And "cluster-replica-validity-factor" is set to "0" on node A
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slots 0-16383 with config epoch 98
      And within 2 node timeouts node A lists A as a replica of X
      When puppet X stops answering
      And puppet Y sends node A a fail frame about node X
      Then within 5 node timeouts node A has asked puppet Y for its vote without the flag that forces it
