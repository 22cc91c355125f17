@area:transaction
Feature: A library keeps a transaction whole
  Source: the cluster specification, "Multi-keys operations"; the documentation of MULTI, WATCH and ASKING.

  Background:
    Given a cluster of 3 primaries
    And the keys "auk", "bear" exist
    And the library connects to node B
    And the library reads every key

  Rule: A transaction runs on one node, wherever its slot is

    @id:library/transaction/1 @must
    Scenario: A transaction runs on the owner of its keys
      When the library sends a transaction of "INCR {auk}count", "SET {auk}last 1"
      Then the call succeeds
      And the transaction was executed as a whole or not at all

    @id:library/transaction/2 @must
    Scenario: Transactions alone find the new owner of a slot
      Given slots 1594-1594 are moved from node A to node C
      When the library sends a transaction of "INCR {auk}count", "SET {auk}last 1"
      And the outcome is noted as "MOVED in a transaction"
      And the library repeats a transaction of "INCR {auk}count", "SET {auk}last 1" while that fails
      Then the call succeeds
      And the transaction was executed as a whole or not at all

    @id:library/transaction/3 @must
    Scenario: A transaction gets ASK, and is not sent on without ASKING before MULTI
      Given slot 1594 is migrating from node A to node C
      When the library sends a transaction of "INCR {auk}count"
      Then the outcome is noted as "ASK in a transaction"
      And the library has sent ASKING wherever it followed ASK
      And no write of the call was executed twice

    @id:library/transaction/7 @must
    Scenario: The slot moves between QUEUED and EXEC
      Given the next EXEC is refused with "MOVED 1594 <C.addr>"
      When the library sends a transaction of "INCR {auk}count", "SET {auk}last 1"
      Then the outcome is noted as "MOVED at EXEC"
      And no write of the call was executed twice
      When the library repeats a transaction of "INCR {auk}count", "SET {auk}last 1" while that fails
      Then the call succeeds
      And the transaction was executed as a whole or not at all

    @id:library/transaction/4 @must
    Scenario: A transaction with keys of two nodes is not split
      When the library sends a transaction of "INCR {auk}count", "INCR {bear}count"
      Then the transaction was executed as a whole or not at all
      And the call fails

    @id:library/transaction/8 @must @needs:config
    Scenario: A command is refused while it is queued
      Given "min-replicas-to-write" is set to "1" on every node
      When the library sends a transaction of "INCR {auk}count", "GET auk"
      Then the call fails, and it is noted as "EXECABORT tells its cause" whether its error has "good replicas"

  Rule: WATCH holds on one connection only

    @id:library/transaction/5 @must
    Scenario: A transaction is not sent on a new connection without its WATCH
      Given the connection breaks before the next "MULTI"
      When the library sends a transaction of "INCR {auk}count" that watches "auk"
      Then the outcome is noted as "connection breaks after WATCH"
      And no transaction was executed on a connection without WATCH

    @id:library/transaction/6 @must
    Scenario: A transaction is not sent to the new owner without its WATCH
      Given node A refuses key "{auk}count" with "MOVED 1594 <C.addr>" for half a second
      When the library sends a transaction of "INCR {auk}count" that watches "auk"
      Then no transaction was executed on a connection without WATCH
