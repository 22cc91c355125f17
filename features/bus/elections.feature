@area:bus
Feature: Elections
  A replica requests votes when its primary has failed, and takes over when the majority of the primaries have voted
  for it. Here puppets, nodes that the suite simulates on the bus, are the other primaries, so the suite decides who
  votes.
  Source: Redis Cluster specification, "Replica election and promotion".

  Background:
    Given a cluster of 1 primary with 1 replica each
    And every replica is in sync
    And a puppet X joins
    And a puppet Y joins
    And puppet X claims slot 0 with config epoch 10
    And puppet Y claims slot 1 with config epoch 11
    And within 1 node timeout every node names Y as the owner of slot 1

  Rule: A replica takes over when the majority of the primaries with slots have voted for it

    @id:bus/elections/1 @must @core @needs:puppet @needs:kill
    Scenario: A replica that gets no votes tries again, and takes over once it gets them
      When node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet X an auth-req
      And node A1 has asked puppet X for its vote about slots 2-16383 with config epoch 1
      And within 1 node timeout node A1 has sent puppet Y an auth-req
      And for 2 node timeouts nodes A1 are replicas
      When puppet X votes for everybody
      And puppet Y votes for everybody
      Then within 8 node timeouts node A1 lists A1 as a primary
      And node A1 names A1 as the owner of slot 2
      And within 1 node timeout node A1 has sent puppet X a pong

    @id:bus/elections/2 @must @needs:puppet @needs:kill
    Scenario: A replica with one vote of three does not take over
      When puppet X votes for everybody
      And node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet Y an auth-req
      And for 3 node timeouts nodes A1 are replicas

    @id:bus/elections/10 @must @needs:puppet @needs:kill
    Scenario: A replica with two votes of four does not take over
      The failed primary is one of the four.

      Given a puppet Z joins
      And puppet Z claims slot 2 with config epoch 12
      And within 1 node timeout every node names Z as the owner of slot 2
      When puppet X votes for everybody
      And puppet Y votes for everybody
      And node A is killed
      And puppet X sends node A1 a fail frame about node A
      Then within 5 node timeouts node A1 has sent puppet Z an auth-req
      And for 2 node timeouts nodes A1 are replicas

  Rule: When an election is due, a replica sends its offset to the other replicas of its primary

    @id:bus/elections/8 @must @core @needs:puppet @needs:kill
    Scenario: Before an election, a replica sends its offset to the other replicas of its primary
      Given a puppet Z joins as a replica of node A
      When node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet Z its offset as a replica, unrequested

  Rule: A replica does not request votes before its primary has failed

    @id:bus/elections/3 @must @core @needs:puppet @needs:kill
    Scenario: A replica does not request votes while its primary is only suspected
      When node A is killed
      And puppet X says that node A may be failing
      Then within 3 node timeouts node A1 marks node A as "fail?"
      And for 2 node timeouts node A1 has sent puppet X no auth-req

    @id:bus/elections/12 @must @slow @needs:puppet @needs:kill @needs:config
    Scenario: Failed attempts to reach its primary do not make the data of a replica count as new
      Given "cluster-replica-validity-factor" is set to "1" on node A1
      And "repl-ping-replica-period" is set to "1" on node A1
      When node A is killed
      And for 4 node timeouts nodes A1 are replicas
      And puppet X sends node A1 a fail frame about node A
      Then for 2 node timeouts node A1 has sent puppet X no auth-req

  Rule: The config epoch of the winner is the epoch of its election, which is greater than all previous ones

    @id:bus/elections/4 @must @core @needs:puppet @needs:kill
    Scenario: The new primary has the epoch of its election as its config epoch
      When puppet X votes for everybody
      And puppet Y votes for everybody
      And node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 8 node timeouts node A1 gives node A1 config epoch 12

    @id:bus/elections/11 @must @needs:puppet @needs:kill
    Scenario: The new primary does not take an epoch that began during its election
      When puppet X votes for everybody
      And node A is killed
      And puppet X sends node A1 a fail frame about node A
      And within 5 node timeouts node A1 has sent puppet Y an auth-req
      And puppet Y asks node A1 for its vote in the next epoch
      And puppet Y answers the last request for its vote
      Then within 1 node timeout node A1 lists A1 as a primary
      And node A1 gives node A1 config epoch 12

  Rule: Votes of nodes without slots and of earlier elections do not count

    @id:bus/elections/5 @must @core @needs:puppet @needs:kill
    Scenario: The vote of a node without slots does not count
      Given a puppet Z joins
      When puppet X votes for everybody
      And puppet Z votes for everybody
      And node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet Z an auth-req
      And for 3 node timeouts nodes A1 are replicas

    @id:bus/elections/6 @must @core @needs:puppet @needs:kill
    Scenario: A vote from the epoch before the election does not count
      When puppet X votes for everybody in the epoch before
      And puppet Y votes for everybody
      And node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet X an auth-req
      And for 3 node timeouts nodes A1 are replicas

    @id:bus/elections/13 @must @needs:puppet @cmd:cluster-failover @cmd:cluster-replicate
    Scenario: Votes for a manual failover do not count once the replica has another primary
      When a client sends "CLUSTER FAILOVER FORCE" to node A1
      And within 1 node timeout node A1 has sent puppet X an auth-req
      And within 1 node timeout node A1 has sent puppet Y an auth-req
      And a client sends "CLUSTER REPLICATE <X.id>" to node A1
      And puppet X votes for everybody
      And puppet Y votes for everybody
      And puppet X answers the last request for its vote
      And puppet Y answers the last request for its vote
      Then for 2 node timeouts node A1 lists A1 as a replica of X

    @id:bus/elections/7 @must @core @slow @needs:puppet @needs:kill
    Scenario: Votes of the same primary in several elections do not add up
      When puppet X votes for everybody
      And node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet X an auth-req
      And for 6 node timeouts nodes A1 are replicas

    @id:bus/elections/9 @must @needs:puppet @needs:kill
    Scenario: Votes that arrive after the election has timed out do not count
      When node A is killed
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet X an auth-req
      And within 1 node timeout node A1 has sent puppet Y an auth-req
      And for 3 node timeouts nodes A1 are replicas
      When puppet X answers the last request for its vote
      And puppet Y answers the last request for its vote
      Then for 1 node timeout nodes A1 are replicas

    @id:bus/elections/14 @must @slow @needs:puppet @needs:kill
    Scenario: A late vote does not count for the election that is about to begin
      Given a puppet Z joins as a replica of node A
      When node A is killed
      And puppet Z says that its primary has failed, and that its own offset is 1000000000
      And puppet X says that node A may be failing
      And puppet Y says that node A may be failing
      Then within 5 node timeouts node A1 has sent puppet X an auth-req
      And within 1 node timeout node A1 has sent puppet Y an auth-req
      And for 3 node timeouts nodes A1 are replicas
      When puppet Y votes for everybody
      And puppet X answers the last request of node A1 again and again, until it gets the next
      Then for 1 node timeout nodes A1 are replicas
