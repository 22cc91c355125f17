@area:failure
Feature: Failure detection
  Nodes ping each other. A node that does not answer is suspected, and marked as failed when the majority of the
  primaries suspect it.
  Source: Redis Cluster specification, "Heartbeat and gossip messages" and "Failure detection".

  Rule: All nodes mark a primary as failed when the majority of the primaries cannot reach it

    @id:failure/detection/1 @must @core @needs:kill
    Scenario: A killed primary is marked as failed
      Given a cluster of 3 primaries
      When node C is killed
      Then within 5 node timeouts nodes A, B mark node C as "fail"

    @id:failure/detection/2 @must @core @needs:kill
    Scenario: A killed replica is marked as failed, and the cluster stays up
      Given a cluster of 3 primaries with 1 replica each
      When node C1 is killed
      Then within 5 node timeouts nodes A, B, C, A1, B1 mark node C1 as "fail"
      And every running node reports cluster_state "ok"
      And a value written under "foo" on node C can be read there

    @id:failure/detection/3 @must @core @needs:kill @needs:restart
    Scenario: A killed replica that has restarted is no longer marked as failed
      Given a cluster of 3 primaries with 1 replica each
      When node C1 is killed
      And within 5 node timeouts nodes A, B, C, A1, B1 mark node C1 as "fail"
      And node C1 is restarted
      Then within 5 node timeouts every node lists nodes A, B, C, A1, B1, C1 as connected and none as failed

    @id:failure/detection/4 @must @needs:pause
    Scenario: A primary that hangs is marked as failed, and the cluster is up again when it resumes
      Given a cluster of 3 primaries
      When node C is paused
      Then within 5 node timeouts nodes A, B mark node C as "fail"
      When node C is resumed
      Then within 10 node timeouts every node reports cluster_state "ok"

    @id:failure/detection/8 @must @needs:kill @needs:restart
    Scenario: A restarted node notices that another one is down
      Given a cluster of 3 primaries
      When nodes A, B are killed together
      And node B is restarted
      Then within 6 node timeouts nodes B, C mark node A as "fail"

  Rule: A minority of the primaries cannot mark a node as failed

    @id:failure/minority/1 @must @core @needs:kill
    Scenario: One primary of three cannot mark the other two as failed
      Given a cluster of 3 primaries with 1 replica each
      When nodes B, C are killed together
      Then within 5 node timeouts node A marks nodes B, C as "fail?"
      And for 4 node timeouts nodes B1, C1 stay replicas
      And within 5 node timeouts node A reports cluster_state "fail"
      And a client sends "SET hello 1" to node A
      And the reply is error "CLUSTERDOWN The cluster is down"

    @id:failure/minority/2 @must @core @needs:kill @needs:config
    Scenario: Two primaries of four cannot mark a third one as failed after the fourth has failed
      Failed primaries still count: two of four are not a majority, however long the others have been down.

      Given a cluster of 4 primaries where "cluster-require-full-coverage" is "no"
      When node D is killed
      Then within 5 node timeouts nodes A, B, C mark node D as "fail"
      And nodes A, B, C report cluster_state "ok"
      When node C is killed
      Then within 5 node timeouts nodes A, B report cluster_state "fail"
      And for 2 node timeouts nodes A, B mark node C as "fail?"

  Rule: The failure of replicas does not stop the cluster, and a single primary may mark them as failed

    @id:failure/detection/5 @must @needs:kill
    Scenario: When all replicas are killed, they are marked as failed and the cluster stays up
      Given a cluster of 3 primaries with 1 replica each
      When nodes A1, B1, C1 are killed together
      Then within 5 node timeouts nodes A, B, C mark nodes A1, B1, C1 as "fail"
      And nodes A, B, C report cluster_state "ok"
      And a value written under "foo" on node C can be read there

    @id:failure/detection/12 @must @core @needs:kill
    Scenario: A single primary can mark its only replica as failed
      Given a cluster of 1 primary with 1 replica each
      When node A1 is killed
      Then within 5 node timeouts node A marks node A1 as "fail"

    @id:failure/detection/6 @must @needs:kill
    Scenario: A single primary can mark its replica as failed
      Given a cluster of 1 primary with 2 replicas each
      When node A1 is killed
      Then within 5 node timeouts nodes A, A2 mark node A1 as "fail"
      And nodes A, A2 report cluster_state "ok"

  Rule: A primary needs a majority from its start

    @id:failure/detection/13 @must @needs:kill @needs:restart @needs:proxy
    Scenario: A primary that has just restarted does not declare a node failed that only a minority suspects
      A primary waits two seconds before it serves. With a shorter node timeout, it can suspect a node meanwhile.

      Given a cluster of 5 primaries
      When all frames from node B to nodes A, C are lost
      And node A is killed
      And node A is restarted
      Then within 3 node timeouts nodes A, C mark node B as "fail?"
      And for 2 node timeouts nodes D, E do not flag node B as "fail"

  Rule: Primaries without slots do not count

    @id:failure/detection/7 @must @core @needs:kill
    Scenario: Primaries without slots cannot declare the only primary with slots failed
      Given a cluster of 1 primary and 2 nodes without slots
      When node A is killed
      Then within 3 node timeouts nodes B, C mark node A as "fail?"
      And for 3 node timeouts nodes B, C mark node A as "fail?"
