@area:bus
Feature: Votes
  A replica that wants to replace its failed primary requests the votes of the other primaries. Here the replicas are
  puppets, nodes that the suite simulates on the bus, so they can make requests that no correct replica would make.
  Source: Redis Cluster specification, "Replica election and promotion".

  Rule: A primary votes once per epoch

    @id:bus/votes/1 @must @core @needs:puppet
    Scenario: A primary votes for only one of two replicas in the same epoch
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      And a puppet Y joins as a replica of node C
      When puppet X asks node A for its vote in the next epoch although its primary is up
      Then within 1 node timeout node A has given puppet X 1 vote
      When puppet Y asks node A for its vote in the same epoch although its primary is up
      Then for 1 node timeout node A has given puppet Y 0 votes
      When puppet Y asks node A for its vote in the next epoch although its primary is up
      Then within 1 node timeout node A has given puppet Y 1 vote

    @id:bus/votes/2 @must @needs:puppet
    Scenario: A primary votes only once for a replica that asks twice in the same epoch
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When puppet X asks node A for its vote in the next epoch although its primary is up
      Then within 1 node timeout node A has given puppet X 1 vote
      When puppet X asks node A for its vote in the same epoch although its primary is up
      Then for 1 node timeout node A has given puppet X 1 vote

    @id:bus/votes/12 @must @core @needs:puppet @needs:nodes-conf @cmd:cluster-reset
    Scenario: After a hard reset, a node does not remember its last vote
      Its epochs start again at 0, so it may vote in any epoch.

      Given a cluster of 3 primaries and 1 node without slots
      And a puppet X joins as a replica of node B
      When puppet X asks node A for its vote in the next epoch although its primary is up
      Then within 1 node timeout node A has given puppet X 1 vote
      When a client sends "CLUSTER RESET HARD" to node A
      Then node A has another id than before
      # After every scenario the last vote in nodes.conf is compared with the current epoch.

  Rule: A primary does not vote in an epoch before its current one, nor against a primary that is up

    @id:bus/votes/3 @must @core @needs:puppet
    Scenario: A primary does not vote in an old epoch
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When puppet X asks node A for its vote in an old epoch although its primary is up
      Then for 1 node timeout node A has given puppet X 0 votes

    @id:bus/votes/4 @must @core @needs:puppet
    Scenario: A primary does not vote for a replica whose primary is up
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When puppet X asks node A for its vote in the next epoch
      Then for 1 node timeout node A has given puppet X 0 votes
      When puppet X asks node A for its vote in the same epoch although its primary is up
      Then within 1 node timeout node A has given puppet X 1 vote

    @id:bus/votes/11 @must @needs:puppet @needs:kill
    Scenario: A primary votes for a replica whose primary has failed
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When node B is killed
      And within 5 node timeouts nodes A, C mark node B as "fail"
      And puppet X asks node A for its vote in the next epoch
      Then within 1 node timeout node A has given puppet X 1 vote

  Rule: A primary does not vote for two replicas of the same primary within two node timeouts

    @id:bus/votes/5 @must @core @needs:puppet @needs:kill
    Scenario: A primary votes for a second replica of the same primary only after two node timeouts
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      And a puppet Y joins as a replica of node B
      And node B is killed
      And within 5 node timeouts node A marks node B as "fail"
      When puppet X asks node A for its vote in the next epoch
      Then within 1 node timeout node A has given puppet X 1 vote
      When puppet Y asks node A for its vote in the next epoch
      Then for 1 node timeout node A has given puppet Y 0 votes
      When puppet Y asks node A for its vote in the next epoch
      Then for 1 node timeout node A has given puppet Y 0 votes
      When puppet Y asks node A for its vote in the next epoch
      Then within 1 node timeout node A has given puppet Y 1 vote

  Rule: A manual failover neither waits for an earlier vote about the same primary, nor delays a later one

    @id:bus/votes/14 @must @needs:puppet @needs:config
    Scenario Outline: A primary votes in <second> election right after <first> one about the same primary
      With the long node timeout, a pause between the votes would last two minutes.

      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      And a puppet Y joins as a replica of node B
      And "cluster-node-timeout" is set to "60000" on node A
      When puppet X sends node A <news before>
      And puppet X asks node A for its vote in <first request>
      Then within 2 node timeouts node A has given puppet X 1 vote
      When puppet <replica> sends node A <news between>
      And puppet <replica> asks node A for its vote in <second request>
      Then within 2 node timeouts node A has given puppet <replica> <votes>

      Examples:
        | first        | second       | replica | votes   | news before               | news between              | first request                             | second request                            |
        | a manual     | a manual     | Y       | 1 vote  | a ping                    | a ping                    | the next epoch although its primary is up | the next epoch although its primary is up |
        | its manual   | a manual     | X       | 2 votes | a ping                    | a ping                    | the next epoch although its primary is up | the next epoch although its primary is up |
        | an automatic | a manual     | Y       | 1 vote  | a fail frame about node B | a ping                    | the next epoch                            | the next epoch although its primary is up |
        | a manual     | an automatic | Y       | 1 vote  | a ping                    | a fail frame about node B | the next epoch although its primary is up | the next epoch                            |

  Rule: Only primaries with slots vote

    @id:bus/votes/6 @must @core @needs:puppet
    Scenario: A replica does not vote
      Given a cluster of 3 primaries with 1 replica each
      And a puppet X joins as a replica of node B
      When puppet X asks node A1 for its vote in the next epoch although its primary is up
      Then for 1 node timeout node A1 has given puppet X 0 votes

    @id:bus/votes/7 @must @needs:puppet
    Scenario: A primary without slots does not vote
      Given a cluster of 3 primaries and 1 node without slots
      And a puppet X joins as a replica of node B
      When puppet X asks node D for its vote in the next epoch although its primary is up
      Then for 1 node timeout node D has given puppet X 0 votes

  Rule: A primary votes only for replicas of known primaries

    @id:bus/votes/8 @must @needs:puppet
    Scenario: A primary does not vote for another primary
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X asks node A for its vote in the next epoch although its primary is up
      Then for 1 node timeout node A has given puppet X 0 votes

    @id:bus/votes/13 @must @needs:puppet
    Scenario: A primary does not vote for an unknown node, and keeps its epoch
      Given a cluster of 3 primaries
      And a puppet Z that no node has met
      And puppet Z becomes a replica of node C
      And CLUSTER INFO on node A is noted
      When puppet Z asks node A for its vote in the next epoch although its primary is up
      Then for 1 node timeout node A has given puppet Z 0 votes
      And CLUSTER INFO on node A has risen by:
        | field                 | value |
        | cluster_current_epoch | 0     |

  Rule: A primary does not vote for a replica whose claim is older than what it knows about the slots

    @id:bus/votes/9 @must @core @needs:puppet
    Scenario: A primary does not vote for a replica whose claim to the slots is outdated, and still has its vote
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      And a puppet Y joins as a replica of node C
      When puppet X claims slots 10923-16383 with config epoch 2
      And puppet X asks node A for its vote in the next epoch although its primary is up
      Then for 1 node timeout node A has given puppet X 0 votes
      And within 1 node timeout node A has sent puppet X an update about node C
      When puppet Y asks node A for its vote in the same epoch although its primary is up
      Then within 1 node timeout node A has given puppet Y 1 vote

  Rule: A primary that refuses a vote because of an outdated claim sends the replica an UPDATE

    @id:bus/votes/15 @must @needs:puppet
    Scenario: A replica that asks with an earlier config epoch of its own primary is told the present one
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When puppet X claims slots 5461-10922 with config epoch 1
      And puppet X asks node A for its vote in the next epoch although its primary is up
      Then within 2 node timeouts node A has sent puppet X an update: node B owns slots 5461-10922 with config epoch 2
      And node A has given puppet X 0 votes

  Rule: A vote is saved to disk before it is sent

    @id:bus/votes/10 @must @core @needs:puppet @needs:kill @needs:restart
    Scenario: A primary that was killed and restarted does not vote twice in the same epoch
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      And a puppet Y joins as a replica of node C
      When puppet X asks node A for its vote in the next epoch although its primary is up
      Then within 1 node timeout node A has given puppet X 1 vote
      When node A is killed
      And node A is restarted
      Then within 5 node timeouts node A lists nodes B, C, X, Y as connected
      When puppet Y asks node A for its vote in the same epoch although its primary is up
      Then for 1 node timeout node A has given puppet Y 0 votes

  Rule: A primary pauses writes only for its own replicas

    @id:bus/handover/1 @must @core @needs:puppet @cmd:cluster-failover
    Scenario: A primary pauses writes for a manual failover only if its own replica asks
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When puppet X asks node A for a manual failover
      And a client sends "SET hello 1" to node A and waits
      Then within 1 node timeout the answer is simple "OK"
      When puppet X asks node B for a manual failover
      And a client sends "SET world 1" to node B and waits
      Then for 1 node timeout there is no answer yet
