@area:bus
Feature: Fixed bugs of the cluster bus
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: A failed node is tried at the address that other nodes report, and is known again when it answers

    @id:bus/mended/1 @must @needs:puppet @cmd:cluster-nodes @cmd:eval
    Scenario: A failed node gets the client port that gossip has together with its new IP address
      Given a cluster of 1 primary
      And a puppet X joins
      And a puppet Y joins
      When puppet Y stops answering
      And puppet X sends node A a fail frame about node Y
      And within 1 node timeout node A marks node Y as "fail"
      And puppet X says that puppet Y is at 127.0.0.2
      Then within 1 node timeout "EVAL return(redis.call('CLUSTER','NODES'):match('127.0.0.2:%d+')) 0" sent to node A gives bulk "127.0.0.2:<Y.port>"

  Rule: The config epoch of the winner is the epoch of its election, which is greater than all previous ones

    @id:bus/mended/2 @must @core @needs:puppet @cmd:cluster-failover @cmd:cluster-bumpepoch
    Scenario: The winner of an election keeps a greater config epoch that it has taken meanwhile
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      And within 1 node timeout every node names X as the owner of slot 0
      When a client sends "CLUSTER FAILOVER FORCE" to node A1
      And within 1 node timeout node A1 has sent puppet X an auth-req
      And "CLUSTER BUMPEPOCH" sent to node A1 gives simple "BUMPED 12"
      And puppet X answers the last request for its vote
      Then within 1 node timeout node A1 lists A1 as a primary
      And node A1 gives node A1 config epoch 12
