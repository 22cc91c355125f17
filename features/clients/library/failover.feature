@area:failover
Feature: A library recovers without a new client
  Times count from when all nodes know the new primary. They are policy; only a library that never recovers fails.
  Source: the cluster specification, "Client connections and redirection handling".

  Rule: The library finds the replica that has taken over

    Background:
      Given a cluster of 3 primaries with 1 replica each
      And the keys "auk", "bear", "cod" exist
      And every replica is in sync

    @id:library/failover/1 @must @needs:kill
    Scenario: A primary is killed
      Given the library connects to nodes B, C
      And the library reads every key
      When node A is killed
      And within 20 node timeouts every running node lists A1 as a primary
      And within 10 node timeouts every running node reports cluster_state "ok"
      And the library repeats "GET auk" while that fails
      Then the outcome is noted as "recovery when a primary is killed"
      And the number of topology requests is noted as "topology requests until then"
      And the call succeeds

    @id:library/failover/2 @must @needs:pause
    Scenario: A primary freezes, and its connections stay open
      Given the library connects to nodes B, C with a timeout of 1 second
      And the library reads every key
      When node A is paused
      And within 20 node timeouts every running node lists A1 as a primary
      And within 10 node timeouts every running node reports cluster_state "ok"
      And the library repeats "GET auk" while that fails
      Then the outcome is noted as "recovery when a primary freezes"
      And the call succeeds

    @id:library/failover/4 @must @needs:kill
    Scenario: A primary is killed, and the application only sends pipelines
      Given the library connects to nodes B, C
      And the library sends a pipeline of "GET auk", "INCR {auk}count"
      When node A is killed
      And within 20 node timeouts every running node lists A1 as a primary
      And within 10 node timeouts every running node reports cluster_state "ok"
      And the library repeats a pipeline of "GET auk", "INCR {auk}count" while that fails
      Then the outcome is noted as "recovery with pipelines alone"
      And the call succeeds

    @id:library/failover/3 @must
    Scenario Outline: A planned failover, when the application only sends <what>
      Given the library connects to nodes B, C
      And the library sends <call>
      When node A1 is promoted
      And the library repeats <call> while that fails
      Then the call succeeds

      Examples:
        | what         | call                               |
        | writes       | "INCR {auk}count"                  |
        | scripts      | "EVAL auk"                         |
        | transactions | a transaction of "INCR {auk}count" |

  Rule: The library goes on when nodes return or leave

    @id:library/failover/5 @must @needs:kill @needs:restart
    Scenario: The whole cluster is down, and returns
      Given a cluster of 3 primaries
      And the library connects to nodes A, B
      And the library sends "INCR {auk}count"
      When nodes A, B, C are killed together
      And the library sends "INCR {auk}count"
      And every node is restarted
      And within 20 node timeouts every node reports cluster_state "ok"
      And the library repeats "INCR {auk}count" while that fails
      Then the outcome is noted as "recovery when the whole cluster returns"
      And the call succeeds

    @id:library/failover/6 @must @needs:kill
    Scenario: A primary gives its slot away and leaves, before the library has noticed
      Given a cluster of 3 primaries and 1 node without slots
      And the keys "auk", "bear" exist
      And slots 1594-1594 are moved from node A to node D
      And the library connects to node B
      And the library reads every key
      When within 10 node timeouts every node names D as the owner of slot 1594
      And slots 1594-1594 are moved from node D to node A
      And node D is killed
      And the other nodes forget node D
      And the library repeats "GET auk" while that fails
      Then the outcome is noted as "recovery when a primary has left"
      And the call succeeds

    @id:library/failover/7 @must @needs:kill @needs:config
    Scenario: The shards that are up can be used while one is down
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      And the keys "auk", "bear", "cod" exist
      And the library connects to nodes A, B with a timeout of 1 second
      And the library reads every key
      When node C is killed
      And the library sends "GET cod"
      And the outcome is noted as "a read while its shard is down"
      And the library repeats "GET auk" while that fails
      Then the call succeeds
