@area:redirection
Feature: A library follows redirections
  Source: the cluster specification, "MOVED Redirection" and "ASK redirection".

  Background:
    Given a cluster of 3 primaries
    And the keys "auk", "{auk}twin", "alder", "bear" exist
    And the library connects to node A
    And the library reads every key

  Rule: MOVED names the new owner of a slot

    Background:
      Given slots 1594-1594 are moved from node A to node B

    @id:library/redirection/1 @must
    Scenario: The library follows MOVED
      When the library sends "INCR {auk}count"
      Then the call succeeds
      And no write of the call was executed twice

    @id:library/redirection/2 @should
    Scenario: The library remembers the new owner
      When the library repeats "GET auk" while that is redirected
      Then no request of the library was redirected

    @id:library/redirection/6 @must
    Scenario: Pipelines alone find the new owner
      When the library sends a pipeline of "GET auk", "GET {auk}twin"
      And the outcome is noted as "MOVED in a pipeline"
      And the library repeats a pipeline of "GET auk", "GET {auk}twin" while that fails
      Then the call succeeds

    @id:library/redirection/7 @must
    Scenario: The part of a pipeline that was executed is not sent again
      When the library sends a pipeline of "INCR {alder}count", "GET auk"
      Then no write of the call was executed twice

  Rule: ASK holds for one request, which follows ASKING

    Background:
      Given slot 1594 is migrating from node A to node B
      And node A migrates key "auk" to node B

    @id:library/redirection/3 @must
    Scenario: The library follows ASK
      When the library sends "GET auk"
      Then the library has sent ASKING wherever it followed ASK
      And the call succeeds

    @id:library/redirection/4 @must
    Scenario: ASK does not change the owner of the slot
      When the library sends "GET auk"
      And the library sends "GET {auk}twin" 3 times
      Then no request of the library was redirected
      And the call succeeds

    @id:library/redirection/5 @must
    Scenario: In a pipeline, each request that follows ASK has its own ASKING
      When the library sends a pipeline of "GET auk", "GET {auk}twin", "GET {auk}none", "INCR {auk}count"
      Then the outcome is noted as "ASK in a pipeline"
      And the library has sent ASKING wherever it followed ASK
      And no write of the call was executed twice

    @id:library/redirection/11 @may
    Scenario: The library may ask for the topology while a slot migrates
      When the library sends "GET auk" 100 times
      Then the number of topology requests is noted as "topology requests for 100 ASK"

  Rule: The library pauses between attempts, and goes on when the refusals end

    @id:library/redirection/8 @must
    Scenario: Two nodes send a request to each other
      Given node A refuses key "auk" with "MOVED 1594 <B.addr>"
      When the library sends "GET auk"
      And the outcome is noted as "MOVED in a circle"
      And no node refuses any more
      And the library repeats "GET auk" while that fails
      Then the call succeeds

    @id:library/redirection/9 @must
    Scenario: A node answers TRYAGAIN for half a second
      Given node A refuses key "auk" with "TRYAGAIN Multiple keys request during rehashing of slot" for half a second
      When the library sends "MGET auk {auk}twin"
      And the outcome is noted as "TRYAGAIN for half a second"
      And the library repeats "MGET auk {auk}twin" while that fails
      Then the call succeeds

    @id:library/redirection/10 @must
    Scenario: A node answers CLUSTERDOWN for half a second
      Given node A refuses key "auk" with "CLUSTERDOWN The cluster is down" for half a second
      When the library sends "GET auk"
      And the outcome is noted as "CLUSTERDOWN for half a second"
      And the number of topology requests is noted as "topology requests for that"
      And the library repeats "GET auk" while that fails
      Then the call succeeds
