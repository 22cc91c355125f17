@area:address
Feature: A library finds the nodes
  In all features for libraries, node A has the keys auk (slot 1594) and alder (2252), B has bear, and C has cod.
  Source: the cluster specification, "Client connections and redirection handling"; the documentation of CLUSTER SLOTS.

  Rule: One seed that answers is enough

    @id:library/address/1 @must
    Scenario: The library finds every primary from one
      Given a cluster of 3 primaries
      And the keys "auk", "bear", "cod" exist
      When the library connects to node B
      Then the library reads every key

    @id:library/address/2 @must @needs:kill
    Scenario: The library starts in a cluster that still lists a failed primary
      Given a cluster of 3 primaries with 1 replica each
      And the keys "auk", "bear", "cod" exist
      And every replica is in sync
      When node A is killed
      And within 20 node timeouts every running node lists A1 as a primary
      And within 10 node timeouts every running node reports cluster_state "ok"
      And the library connects to node B1
      Then the library reads every key

    @id:library/address/3 @must @needs:kill
    Scenario: The library starts although its first seed is down
      Given a cluster of 3 primaries and 1 node without slots
      And the keys "auk", "bear", "cod" exist
      When node D is killed
      And the library connects to nodes D, B
      Then the library reads every key

    @id:library/address/9 @must @needs:kill
    Scenario: The library follows a slot after its only seed has died
      Given a cluster of 3 primaries and 1 node without slots
      And the keys "auk", "bear", "cod" exist
      And the library connects to node D
      And the library reads every key
      When slots 1594-1594 are moved from node A to node B
      And node D is killed
      And the library repeats "GET auk" while that fails
      Then the call succeeds

  Rule: An address without a host is on the host of the node that has named it

    Background:
      Given a cluster of 3 primaries
      And the keys "auk", "bear", "cod" exist

    @id:library/address/4 @must @since:7.0 @needs:config
    Scenario: The library reads a slot map with null endpoints
      Given the nodes announce no host
      When the library connects to node B
      Then the library reads every key

    @id:library/address/5 @must @since:7.0 @needs:config
    Scenario: The library follows MOVED with an empty host
      Given the library connects to node A
      And the library reads every key
      When the nodes announce no host
      And slots 1594-1594 are moved from node A to node B
      And the library repeats "GET auk" while that fails
      Then the call succeeds

  Rule: Any address may be unusual or unusable, and may change

    Background:
      Given a cluster of 3 primaries
      And the keys "auk", "bear", "cod" exist

    @id:library/address/6 @must @since:7.0 @needs:config
    Scenario: The library recovers after nodes have announced the host "?"
      Given the library connects to node A
      And the library reads every key
      When the nodes announce the host "?"
      And slots 1594-1594 are moved from node A to node B
      And the library sends "GET auk"
      And the nodes announce their IP addresses
      And the library repeats "GET auk" while that fails
      Then the call succeeds

    @id:library/address/7 @must
    Scenario: The library follows MOVED to an IPv6 address
      Given clients reach the nodes over IPv6
      And the library connects to node A
      And the library reads every key
      When slots 1594-1594 are moved from node A to node B
      And the library sends "GET auk"
      Then the call succeeds

    @id:library/address/10 @must
    Scenario: The library finds a primary at its new address
      Given the library connects to node B
      And the library reads every key
      When node A gets a new address
      And the library repeats "GET auk" while that fails
      Then the outcome is noted as "recovery when a primary has a new address"
      And the call succeeds

    @id:library/address/11 @may
    Scenario: All nodes get new addresses, and only the seed stays
      Given the library connects to a fixed address of node B
      And the library reads every key
      When every node gets a new address
      And the library repeats "GET auk" while that fails
      Then the outcome is noted as "recovery when only the seed keeps its address"

  Rule: The settings of a client hold for every node

    @id:library/address/8 @must @since:6.0
    Scenario: The library logs in at a node that it learns of by a redirection
      Given a cluster of 3 primaries and 1 node without slots
      And the keys "auk", "bear", "cod" exist
      And the library connects to node A with a password
      And the library reads every key
      When slots 1594-1594 are moved from node A to node D
      And the library repeats "GET auk" while that fails
      Then the call succeeds
      And the library has logged in on each connection

    @id:library/address/12 @must
    Scenario: The library uses TLS with every node, also one that it learns of by a redirection
      Given a cluster of 3 primaries and 1 node without slots
      And the keys "auk", "bear", "cod" exist
      And clients reach the nodes by TLS
      And the library connects to node A
      And the library reads every key
      When slots 1594-1594 are moved from node A to node D
      And the library repeats "GET auk" while that fails
      Then the call succeeds

    @id:library/address/13 @should @since:6.0
    Scenario: The application learns that its password is wrong
      Given a cluster of 3 primaries
      When the library tries to connect to node A with a wrong password, and to read "auk"
      Then the call fails, and its error tells of the login
