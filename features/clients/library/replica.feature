@area:replica
Feature: A library reads from replicas
  Source: the cluster specification, "Scaling reads using replica nodes".

  Background:
    Given a cluster of 3 primaries with 1 replica each
    And the keys "auk", "bear" exist
    And every replica is in sync
    And within 10 node timeouts CLUSTER SLOTS on every node names replica A1 after A, B1 after B, C1 after C
    And the library connects to node B with reads from replicas

  Rule: A replica answers reads on a connection that has sent READONLY

    @id:library/replica/1 @must @cmd:readonly
    Scenario: Reads reach the replica
      When the library sends "GET auk" 30 times
      Then the call succeeds
      And the library has sent READONLY before each read from a replica
      And node A1 has answered a read of the library

    @id:library/replica/2 @must @cmd:readonly
    Scenario: A new connection to a replica gets READONLY again
      Given the library sends "GET auk" 30 times
      And node A1 has answered a read of the library
      When the connections of the library to node A1 are closed
      And the library repeats "GET auk" while that fails
      Then the call succeeds
      And the library has sent READONLY before each read from a replica

    @id:library/replica/3 @should @cmd:readonly
    Scenario: Writes go to the primary at once
      When the library sends "INCR {auk}count" 10 times
      Then the call succeeds
      And no request of the library was redirected

  Rule: Reads go on when the replica is gone; while it only refuses, they may fail

    Background:
      Given the library sends "GET auk" 30 times

    @id:library/replica/4 @must @needs:kill @cmd:readonly
    Scenario: The replica is killed
      When node A1 is killed
      And within 20 node timeouts every running node marks node A1 as "fail"
      And the library repeats "GET auk" while that fails
      Then the outcome is noted as "recovery when a replica is killed"
      And the call succeeds

    @id:library/replica/6 @may @needs:kill @needs:restart @cmd:readonly
    Scenario: A replica that returns may get reads again
      When node A1 is killed
      And within 20 node timeouts every running node marks node A1 as "fail"
      And the library repeats "GET auk" while that fails
      And node A1 is restarted
      And within 20 node timeouts every replica is in sync with its primary
      And the library repeats "GET auk" until node A1 answers it
      Then the outcome is noted as "reads at a replica that has returned"

    @id:library/replica/5 @may @cmd:readonly
    Scenario: The replica is loading
      When node A1 refuses key "auk" with "LOADING Redis is loading the dataset in memory"
      And the library sends "GET auk" 10 times
      Then the outcome is noted as "reads while the replica is loading"
