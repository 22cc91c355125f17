@area:uncertain
Feature: A library is honest about requests without a reply
  Repeating a write is the policy of several libraries. It fails only one whose driver promises at most once.
  Source: the protocol specification, "Request-Response model".

  Background:
    Given a cluster of 3 primaries
    And the keys "auk", "{auk}twin" exist

  Rule: A reply that comes late belongs to its own request

    Background:
      Given the library connects to node A with a timeout of 1 second
      And the library reads every key

    @id:library/uncertain/1 @must
    Scenario: A late reply is not taken for that to the next request
      Given the next reply about key "auk" is 2 seconds late
      When the library sends "GET auk"
      And the library is idle for 2 seconds
      And the library repeats "GET {auk}twin" while that fails
      Then the call succeeds

    @id:library/uncertain/5 @must
    Scenario: The rest of a reply that has stalled halfway is not taken for the next one
      Given the next reply about key "auk" stalls halfway for 3 seconds
      When the library sends "GET auk"
      And the outcome is noted as "reply that stalls beyond the timeout"
      And the library is idle for 3 seconds
      And the library repeats "GET {auk}twin" while that fails
      Then the call succeeds

    @id:library/uncertain/2 @must
    Scenario: The reply to a write comes after the timeout
      Given the next reply about key "{auk}count" is 2 seconds late
      When the library sends "INCR {auk}count"
      And the outcome is noted as "INCR with a reply after the timeout"
      And the library repeats "GET auk" while that fails
      Then the call succeeds

  Rule: The library goes on after a connection has broken

    Background:
      Given the library connects to node A
      And the library reads every key

    @id:library/uncertain/3 @must
    Scenario Outline: The reply to <what> is lost
      Given the next reply about key "{auk}count" is lost
      When the library sends <call>
      And the outcome is noted as "<what> whose reply is lost"
      And the library repeats "GET auk" while that fails
      Then the call succeeds

      Examples:
        | what          | call                                       |
        | INCR          | "INCR {auk}count"                          |
        | a pipeline    | a pipeline of "INCR {auk}count", "GET auk" |
        | a transaction | a transaction of "INCR {auk}count"         |

    @id:library/uncertain/4 @must
    Scenario: All idle connections are closed, three times
      When the connections of the library to every node are closed
      And the library repeats "GET auk" while that fails
      And the connections of the library to every node are closed
      And the library repeats "GET auk" while that fails
      And the connections of the library to every node are closed
      And the library repeats "GET auk" while that fails
      Then the number of open connections is noted as "connections after three breaks"
      And the call succeeds
