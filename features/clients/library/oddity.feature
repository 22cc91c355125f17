@area:oddity
Feature: A library survives unusual and damaged replies
  Each of these has crashed a library, or made it useless. An error is a good answer to a damaged reply.
  Source: the cluster specification, "MOVED Redirection"; the documentation of CLUSTER SLOTS and CLUSTER SHARDS.

  Rule: No topology and no redirection ends the program

    Background:
      Given a cluster of 3 primaries
      And the keys "auk", "bear" exist

    @id:library/oddity/1 @must
    Scenario: The topology has port 0, as that of nodes which only have a port for TLS
      Given the topology that the nodes give has port 0
      When the library tries to connect to node A, and to read "auk"
      Then the outcome is noted as "topology with port 0"

    @id:library/oddity/2 @must
    Scenario Outline: The topology has <damage>
      Given the topology that the nodes give has <damage>
      When the library tries to connect to node A, and to read "auk"
      And the library is idle for 1 second
      Then the outcome is noted as "topology with <damage>"

      Examples:
        | damage             |
        | ranges cut short   |
        | nodes cut short    |
        | slots beyond 16383 |
        | words for ports    |

    @id:library/oddity/3 @must
    Scenario Outline: A redirection has <damage>
      Given the library connects to node A
      And the library reads every key
      And node A refuses key "auk" with "<reply>" once
      When the library sends "GET auk"
      And the outcome is noted as "MOVED with <damage>"
      And the library is idle for 1 second
      And the library repeats "GET bear" while that fails
      Then the call succeeds

      Examples:
        | damage              | reply                    |
        | a word for its slot | MOVED __proto__ <B.addr> |
        | a slot beyond 16383 | MOVED 20000 <B.addr>     |
        | no address          | MOVED 1594               |
        | no port             | MOVED 1594 127.0.0.1     |

  Rule: A slot without an owner gives an error, and the other slots work

    @id:library/oddity/4 @must @needs:config @cmd:readonly
    Scenario: A slot has no owner when the library starts
      Given a cluster of 3 primaries with 1 replica each
      And the keys "bear" exist
      And "cluster-require-full-coverage" is set to "no" on every node
      And every node is told to delete slots 1594-1594
      When the library tries to connect to node B with reads from replicas, and to read "auk"
      Then the call fails

  Rule: A node may name itself, as after a proxy has changed its node

    Background:
      Given a cluster of 3 primaries
      And the keys "auk", "bear" exist
      And the library connects to node A
      And the library reads every key

    @id:library/oddity/5 @must
    Scenario: A node redirects to itself once
      Given node A refuses key "auk" with "MOVED 1594 <A.addr>" once
      When the library sends "GET auk"
      And the outcome is noted as "MOVED to the same node"
      And the library repeats "GET auk" while that fails
      Then the call succeeds

    @id:library/oddity/6 @may
    Scenario: A node redirects to itself on old connections, and serves new ones
      Given node A refuses key "auk" with "MOVED 1594 <A.addr>" on the connections that are open
      When the library sends "GET auk" 3 times
      Then the outcome is noted as "MOVED to the same node on an old connection"
