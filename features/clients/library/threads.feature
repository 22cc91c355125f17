@area:threads
Feature: Threads share one client during a fault
  Calls may fail meanwhile. None may get the answer of another, or end the program.
  Source: the protocol specification, "Request-Response model".

  Background:
    Given a cluster of 3 primaries with 1 replica each
    And the keys "auk", "{auk}twin", "alder", "bear", "cod" exist
    And every replica is in sync

  Rule: Each thread gets its own answer, and the client goes on afterwards

    @id:library/threads/1 @must @needs:kill @cmd:readonly
    Scenario: A primary is replaced while threads read
      Given the library connects to nodes B, C with reads from replicas
      And the library reads every key
      When node A is killed
      And 8 threads read every key through the library for 4 seconds
      And within 20 node timeouts every running node lists A1 as a primary
      And within 10 node timeouts every running node reports cluster_state "ok"
      And the library repeats "GET bear" while that fails
      Then the call succeeds

    @id:library/threads/2 @must
    Scenario: Connections break while threads read
      Given the library connects to node A
      When 8 threads read every key through the library for 2 seconds, while their connections break again and again
      And the library repeats "GET auk" while that fails
      Then the call succeeds
