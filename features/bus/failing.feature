@area:bus
Feature: Failure reports
  A node that does not answer is suspected (PFAIL, "fail?"). It is marked as failed (FAIL) when the majority of the
  primaries suspect it. Here puppets, nodes that the suite simulates on the bus, report failures.
  Source: Redis Cluster specification, "Failure detection".

  Rule: Whatever gossip says, a node does not mark another as failed while it can reach it

    @id:bus/failing/1 @must @needs:puppet
    Scenario: A reachable node is not marked as failed when one primary reports it
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      When puppet X says that node B may be failing
      Then for 2 node timeouts nodes A, C list node B as connected

    @id:bus/failing/2 @must @needs:puppet
    Scenario: A reachable node is not marked as failed when the majority of the primaries report it
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 10
      And puppet Y claims slot 1 with config epoch 11
      When puppet X says that node A has failed
      And puppet Y says that node A has failed
      Then for 2 node timeouts node B lists node A as connected

  Rule: A suspected node is marked as failed when the majority of the primaries with slots have reported it

    @id:bus/failing/3 @must @core @needs:puppet @needs:kill
    Scenario: A suspected node is marked as failed when the majority of the primaries report it
      Given a cluster of 2 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      When node B is killed
      Then within 3 node timeouts node A marks node B as "fail?"
      And for 2 node timeouts node A marks node B as "fail?"
      When puppet X says that node B may be failing
      Then within 1 node timeout node A marks node B as "fail"
      And within 1 node timeout node A has sent puppet X a fail frame about node B

    @id:bus/failing/21 @must @needs:puppet @needs:kill
    Scenario: Replicas are told of a failure too
      Given a cluster of 2 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      And a puppet Z joins as a replica of node A
      When node B is killed
      And within 3 node timeouts node A marks node B as "fail?"
      And puppet X says that node B may be failing
      Then within 2 node timeouts node A has sent puppet Z a fail frame about node B

    @id:bus/failing/4 @must @core @needs:puppet @needs:kill
    Scenario: A failure report from a replica does not count
      Given a cluster of 2 primaries
      And a puppet X joins as a replica of node A
      When node B is killed
      And puppet X says that node B may be failing
      Then within 3 node timeouts node A marks node B as "fail?"
      And for 2 node timeouts node A marks node B as "fail?"

    @id:bus/failing/5 @must @core @needs:puppet @needs:kill
    Scenario: A failure report that was withdrawn does not count
      Given a cluster of 2 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 10
      And puppet Y claims slot 1 with config epoch 11
      When node B is killed
      And puppet X says that node B may be failing
      Then within 3 node timeouts node A marks node B as "fail?"
      When puppet X says that node B is well
      And for 1 node timeout node A marks node B as "fail?"
      And puppet Y says that node B may be failing
      Then for 2 node timeouts node A marks node B as "fail?"

    @id:bus/failing/6 @must @core @needs:puppet @needs:kill
    Scenario: A failure report that is older than two node timeouts does not count
      Given a cluster of 2 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 10
      And puppet Y claims slot 1 with config epoch 11
      And puppet X says that node B may be failing
      And for 1 node timeout node A lists node B as connected
      And puppet X stops gossiping about node B
      When for 3 node timeouts node A lists node B as connected
      And node B is killed
      And puppet Y says that node B may be failing
      Then within 3 node timeouts node A marks node B as "fail?"
      And for 2 node timeouts node A marks node B as "fail?"

  Rule: A node that suspects another reports it in its PINGs and PONGs, and counts the nodes that report the same

    @id:bus/failing/7 @must @core @needs:puppet @needs:kill
    Scenario: Every PING and PONG reports a suspected node, however many nodes the cluster has
      Given a cluster of 2 primaries with 3 replicas each
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      When node B is killed
      Then within 3 node timeouts node A marks node B as "fail?"
      And within 3 node timeouts node A has told puppet X that node B may be failing
      And for 3 node timeouts node A has told puppet X with every ping and pong since that node B may be failing

    @id:bus/failing/20 @must @core @since:6.2 @needs:puppet @needs:pause
    Scenario: A replica that learns of a failure from the majority tells all other nodes
      Given a cluster of 1 primary with 1 replica each
      And a puppet X joins
      And a puppet Y joins
      And a puppet Z joins
      And puppet X claims slot 0 with config epoch 10
      And puppet Y claims slot 1 with config epoch 11
      And within 1 node timeout every node names Y as the owner of slot 1
      When node A is paused
      And puppet Z stops answering
      And puppet X says that puppet Z may be failing
      And puppet Y says that puppet Z may be failing
      Then within 5 node timeouts node A1 has sent puppet X a fail frame about node Z
      When node A is resumed

    @id:bus/failing/19 @must @needs:puppet @needs:kill
    Scenario: A node that joins later is told which nodes have failed
      Given a cluster of 3 primaries
      When node C is killed
      Then within 5 node timeouts nodes A, B mark node C as "fail"
      When a puppet X joins
      Then within 10 node timeouts nodes A, B have told puppet X that node C has failed

    @id:bus/failing/13 @must @core @needs:puppet @needs:pause @cmd:cluster-count-failure-reports
    Scenario: CLUSTER COUNT-FAILURE-REPORTS counts the nodes that currently report a failure
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      When puppet X says that node B may be failing
      Then within 1 node timeout "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 1
      # A report counts for as long as it is repeated, and for two node timeouts after that.
      And for 3 node timeouts "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 1
      And "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node B gives integer 0
      When puppet X says that node B may be failing
      And puppet X stops gossiping about node B
      Then for 1 node timeout "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 1
      When node C is paused for half a node timeout
      Then "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 1
      And within 2 node timeouts "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 0
      When puppet X says that node B may be failing
      Then within 1 node timeout "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 1
      When puppet X says that node B is well
      Then within 1 node timeout "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 0

    @id:bus/failing/16 @must @core @needs:puppet @cmd:cluster-count-failure-reports @cmd:cluster-forget
    Scenario: A failure report from a forgotten node no longer counts
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      When puppet X says that node B may be failing
      Then within 1 node timeout "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 1
      When every node forgets puppet X
      Then "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 0

    @id:bus/failing/23 @must @needs:puppet @needs:config @cmd:cluster-count-failure-reports
    Scenario Outline: A node takes its failure report back although it <change> meanwhile
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 10
      And "cluster-node-timeout" is set to "60000" on node A
      When puppet X says that node B may be failing
      And within 1 node timeout "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 1
      And puppet X claims no slots any more
      And <step>
      And puppet X says that node B is well
      Then within 3 node timeouts "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 0

      Examples:
        | change               | step                                          |
        | has become a replica | puppet X becomes a replica of node C          |
        | has lost its slots   | a client sends "CLUSTER DELSLOTS 0" to node A |

  Rule: A FAIL from a known node is accepted without counting reports, and one from an unknown node is ignored

    @id:bus/failing/8 @must @core @needs:puppet
    Scenario: A FAIL from a replica marks a reachable node as failed until it is connected again
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node A
      When puppet X sends nodes A, C a fail frame about node B
      Then within 1 node timeout nodes A, C mark node B as "fail"
      And within 6 node timeouts nodes A, C list node B as connected

    @id:bus/failing/9 @must @core @needs:puppet
    Scenario: A FAIL from an unknown node is ignored
      Given a cluster of 3 primaries
      And a puppet X that no node has met
      When puppet X sends nodes A, C a fail frame about node B
      Then for 1 node timeout nodes A, C list node B as connected

    @id:bus/failing/18 @must @needs:puppet
    Scenario: A node that joins and reports a failure does not disturb the others
      Given a cluster of 3 primaries
      And a puppet X that no node has met
      When puppet X says that node B has failed
      And puppet X meets node A
      Then within 5 node timeouts every node lists node X as connected
      And for 1 node timeout every node lists nodes A, B, C as connected

    @id:bus/failing/17 @must @needs:puppet
    Scenario: A FAIL about an unknown node is ignored
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      When puppet X sends every node a fail frame about node Y
      Then for 1 node timeout every node lists node X as connected
      And every node does not list node Y

    @id:bus/failing/10 @must @core @needs:puppet
    Scenario: A node ignores a FAIL about itself
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X sends node B a fail frame about node B
      Then for 1 node timeout every node lists nodes A, B, C as connected

  Rule: A primary that fails again stays marked as failed for as long as the first time

    @id:bus/failing/14 @must @core @needs:puppet
    Scenario: A second FAIL marks a reachable primary as failed for as long as the first
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X sends nodes A, C a fail frame about node B
      Then within 1 node timeout nodes A, C mark node B as "fail"
      And within 6 node timeouts nodes A, C list node B as connected
      When puppet X sends nodes A, C a fail frame about node B
      Then within 1 node timeout nodes A, C mark node B as "fail"
      And for 1 node timeout nodes A, C mark node B as "fail"

  Rule: A node is suspected when it has been silent for a node timeout, and not before

    @id:bus/failing/11 @must @core @needs:puppet
    Scenario: A node that stops answering is marked as failed, but not before a node timeout
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X stops answering
      Then for 1 node timeout every node does not suspect puppet X
      And within 3 node timeouts every node marks node X as "fail"
      When puppet X answers again
      Then within 2 node timeouts every node lists node X as connected

    @id:bus/failing/22 @must @core @needs:puppet
    Scenario: A node waits a whole node timeout for the answer to its ping
      Given a cluster of 1 primary
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X stops answering
      Then for 2 node timeouts node A suspects no node before its ping is a node timeout old
      And within 2 node timeouts node A marks node X as "fail?"

  Rule: Every node is pinged before it can become suspected

    # A node pings every node whose last PONG is older than half a node timeout. Gossip about a PONG counts too, so the
    # node's own pings may be further apart when there are other nodes. Here there is only the puppet.
    @id:bus/failing/12 @must @needs:puppet
    Scenario: A node is pinged at least once per node timeout
      Given a cluster of 1 primary
      When a puppet X joins
      Then for 3 node timeouts no running node leaves puppet X without a ping for a whole node timeout

    @id:bus/failing/15 @must @core @needs:puppet
    Scenario: A node is still pinged when gossip dates its last PONG in the future
      Given a cluster of 1 primary
      And a puppet X joins
      And a puppet Y joins
      When puppet X says that puppet Y has answered a minute from now
      Then for 3 node timeouts no running node leaves puppet Y without a ping for a whole node timeout
