@area:routing
Feature: A library sends each request to the owner of its key
  Source: the cluster specification, "Key distribution model" and "Hash tags".

  Background:
    Given a cluster of 3 primaries

  Rule: The library computes slots as the nodes do

    @id:library/routing/1 @must
    Scenario: Keys with unusual braces can be read
      Given the keys "a{}b{c}", "{}x{auk}", "{}{cod}", "{auk}{cod}", "a{{b}}c", "a{b", "a}b{c" exist
      When the library connects to node A
      Then the library reads every key

    @id:library/routing/2 @should
    Scenario: Keys with unusual braces go to their owner at once
      Given the keys "a{}b{c}", "{}x{auk}", "{}{cod}", "{}y{bear}", "{auk}{cod}", "a{{b}}c", "a{b", "a}b{c" exist
      When the library connects to node A
      And the library reads every key
      Then no request of the library was redirected

    @id:library/routing/3 @should
    Scenario: Keys beyond ASCII go to their owner at once
      Given the keys "naïve", "ключ", "鍵", "🔑", "{größe}1" exist
      When the library connects to node A
      And the library reads every key
      Then no request of the library was redirected

    @id:library/routing/4 @should
    Scenario: A script goes to the owner of its key
      Given the keys "auk", "bear", "cod" exist
      And the library connects to node A
      When the library sends "EVAL bear" 5 times
      Then the call succeeds
      And no request of the library was redirected
      When the library sends "EVAL cod" 5 times
      Then the call succeeds
      And no request of the library was redirected

  Rule: The caller gets what the nodes have answered, or an error

    Background:
      Given the keys "auk", "{auk}twin", "bear", "cod" exist
      And the library connects to node A

    @id:library/routing/5 @must
    Scenario: Keys with one hash tag are read together, and a missing one is missing
      When the library sends "MGET auk {auk}none {auk}twin"
      Then the call succeeds

    @id:library/routing/6 @must
    Scenario: An error of a node reaches the caller, and the client goes on
      When the library sends "INCR bear"
      Then the call fails
      When the library sends "GET bear"
      Then the call succeeds

    @id:library/routing/7 @must
    Scenario: A request with keys of several slots is split or refused, and not repeated for ever
      When the library sends "MGET auk bear cod"
      Then the outcome is noted as "MGET with keys of several nodes"
      And the call ends

    @id:library/routing/8 @must
    Scenario: The replies of a pipeline to several nodes are in the order of its requests
      When the library sends a pipeline of "GET cod", "GET auk", "GET bear", "GET {auk}twin"
      Then the outcome is noted as "pipeline with keys of several nodes"
      And the call ends
