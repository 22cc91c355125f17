@area:setup
Feature: Fixed bugs in forming and showing a cluster
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: CLUSTER NODES shows the same nodes, roles, slots and config epochs on every node

    @id:setup/mended/1 @must @core @cmd:cluster-nodes
    Scenario: CLUSTER NODES does not add the last slot to a range that ends before it
      Given 1 node that does not know any other
      When a client sends "CLUSTER ADDSLOTS 16381 16382" to node A
      Then node A assigns slots 16381-16382 to A

  Rule: A node that all others were told to forget disappears from their lists and stays away

    @id:setup/mended/2 @must @core @since:7.2 @cmd:cluster-forget @cmd:cluster-meet
    Scenario: A node that meets a forgotten node again is not disturbed when it is told to forget that again
      Given a cluster of 2 primaries and 1 node without slots
      When a client sends "CLUSTER FORGET <C.id>" to node A
      And within 5 node timeouts node B does not list node C
      And node A meets node C
      Then for 1 node timeout nodes A, B list nodes A, B as connected
