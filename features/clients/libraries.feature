@area:clients
Feature: Client libraries
  The client libraries that applications use, unmodified. Each one is configured with a single node, as in
  applications.
  Source: Redis Cluster specification, "Clients connections and redirection handling", "MOVED Redirection" and "ASK
  redirection".

  Rule: A client that is configured with one node finds all others

    @id:clients/find/1 @must @compat @cmd:cluster-slots @cmd:command
    Scenario Outline: <library> writes and reads keys of all slots
      Given a cluster of 3 primaries with 1 replica each
      And an application with <library> that knows only node B
      When the application writes 300 keys
      Then each key is stored on the node that owns its slot, and nowhere else
      And the application reads every one of the keys back
      And the application writes and reads 20 keys tagged "foo" in one pipeline, and in one MSET and one MGET

      Examples:
        | library    |
        | go-redis   |
        | redis-py   |
        | redis-rb   |
        | phpredis   |
        | node-redis |

    @id:clients/find/2 @must @compat @cmd:cluster-slots @cmd:readonly
    Scenario Outline: <library> reads from replicas
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 200 keys
      And every replica is in sync
      And within 5 node timeouts CLUSTER SLOTS on every node names replica A1 after A, B1 after B, C1 after C
      When an application with <library> that knows only node C and reads from replicas
      Then the application reads every one of the keys back
      And every replica has answered reads of the application

      Examples:
        | library    |
        | go-redis   |
        | redis-py   |
        | redis-rb   |
        | node-redis |

  Rule: Clients of every library receive messages published on any node

    @id:clients/publish/1 @must @compat @cmd:publish @cmd:subscribe
    Scenario Outline: An application with <library> receives what another one publishes
      Given a cluster of 3 primaries with 1 replica each
      And an application with <library> that knows only node A
      Then the application receives what another one publishes

      Examples:
        | library    |
        | go-redis   |
        | redis-py   |
        | redis-rb   |
        | phpredis   |
        | node-redis |

  Rule: Clients work without errors while slots migrate

    @id:clients/move/1 @must @cmd:asking @cmd:cluster-setslot
    Scenario Outline: <library> reads and writes every key of a slot that is migrating
      Given a cluster of 3 primaries
      And an application with <library> that knows only node A
      And the application writes 20 keys of slots 866-866
      And slot 866 is migrating from node A to node B
      When node A migrates a third of the keys of slot 866 to node B
      Then the application reads every one of the keys back
      And the application overwrites each of the keys
      When node A migrates all keys of slot 866 to node B, 10 at a time
      Then the application reads every one of the keys back
      When slot 866 is assigned to node B on every node
      Then the application reads every one of the keys back
      And the application overwrites each of the keys

      Examples:
        | library    |
        | go-redis   |
        | redis-py   |
        | redis-rb   |
        | phpredis   |
        | node-redis |

    @id:clients/move/2 @must @compat @cmd:migrate @cmd:cluster-setslot
    Scenario Outline: <library> loses no write while slots migrate
      Given a cluster of 3 primaries
      And an application with <library> that knows only node C
      And the application writes 200 keys of slots 0-50
      And the application writes to and reads from those slots without pause
      When slots 0-50 are moved from node A to node B
      And the clients stop
      Then every acknowledged write is stored exactly once
      And no client read an older value than one it had seen acknowledged

      Examples:
        | library    |
        | go-redis   |
        | redis-py   |
        | redis-rb   |
        | phpredis   |
        | node-redis |

  Rule: Clients find the replica that took over

    @id:clients/failover/1 @must @compat @cmd:cluster-failover
    Scenario Outline: <library> loses no write in a manual failover
      Given a cluster of 3 primaries with 1 replica each
      And an application with <library> that knows only node A
      And the application writes 100 keys of slots 0-1000
      And every replica is in sync
      And the application writes to and reads from those slots, and tries again while one is not served
      When node A1 is promoted
      Then within 8 node timeouts every node names A1 as the owner of slot 866
      When the clients stop
      Then a cluster client reads every one of the keys back
      And no client read an older value than one it had seen acknowledged

      Examples:
        | library    |
        | go-redis   |
        | redis-py   |
        | redis-rb   |
        | node-redis |

    @id:clients/failover/2 @must @needs:kill @needs:restart
    Scenario Outline: <library> can write every key again after a primary is killed
      Given a cluster of 3 primaries with 1 replica each
      And an application with <library> that knows only node B
      And the application writes 60 keys
      And every replica is in sync
      When node A is killed
      Then within 10 node timeouts the application overwrites each of the keys
      And within 3 node timeouts every running node names A1 as the owner of slot 866
      And the application reads every one of the keys back
      When node A is restarted
      Then within 10 node timeouts every node lists A as a replica of A1
      And the application overwrites each of the keys

      Examples:
        | library    |
        | go-redis   |
        | redis-py   |
        | redis-rb   |
        | node-redis |

    # phpredis 5.3.7 sometimes crashes with a segmentation fault when a primary is replaced, whatever the server. A crash
    # would fail the two outlines above, so it has a scenario of its own, in which it is restarted like a service.
    @id:clients/failover/3 @must @needs:kill @needs:restart
    Scenario: phpredis, restarted if it crashes, can write every key again after a primary is killed
      Given a cluster of 3 primaries with 1 replica each
      And an application with phpredis under a supervisor that knows only node B
      And the application writes 60 keys
      And every replica is in sync
      When node A is killed
      Then within 10 node timeouts the application overwrites each of the keys
      And within 3 node timeouts every running node names A1 as the owner of slot 866
      And within 2 node timeouts the application reads every one of the keys back
      When node A is restarted
      Then within 10 node timeouts every node lists A as a replica of A1
      And within 2 node timeouts the application overwrites each of the keys
