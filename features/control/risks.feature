@area:control
Feature: A controller looks at the risks of an operation before it starts
  It refuses what would fail or do harm, and names the cause. With force it goes on.
  Source: docs/control.md, "Risks".

  Background:
    Given a cluster of 3 primaries

  Rule: A request, its dry run and its plan name the same risk, and nothing changes

    @id:control/risk/1 @must @needs:controller @needs:config @cmd:config-set @cmd:acl-setuser @since:7.0
    Scenario Outline: A migration is refused if the target <lacks>
      Given 40 keys in slot 5 with values from 200000 to 200000 bytes
      And 1 controller manages the cluster
      When a client sends to node <node>:
        | command   | reply   |
        | <command> | <reply> |
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5", "to": "<B.id>"}]}
      Then the controller answers 409 and says "<cause>"
      When an operator asks for "POST /cluster/migration/start?dry_run=true" with {"moves": [{"slots": "5", "to": "<B.id>"}]}
      Then the controller answers 200 and says "<cause>"
      When an operator asks for "POST /cluster/plans" with {"weights": {"<A.id>": 0, "<C.id>": 0}}
      Then the controller answers 201 and says "<cause>"
      When an operator asks for "POST /cluster/plans/<plan>/apply"
      Then the controller answers 409 and says "<cause>"
      And no node has an open slot
      And each key is stored on node A with its value, and not on node B

      Examples:
        | lacks                 | node | command                                                                       | reply       | cause                 |
        | would evict keys      | B    | CONFIG SET maxmemory 8mb maxmemory-policy allkeys-lru                         | simple "OK" | maxmemory             |
        | would run full        | B    | CONFIG SET maxmemory 8mb maxmemory-policy noeviction                          | simple "OK" | maxmemory             |
        | has too few replicas  | B    | CONFIG SET min-replicas-to-write 1                                            | simple "OK" | min-replicas-to-write |
        | lacks a user          | A    | ACL SETUSER shop on >secret ~* +@all                                          | simple "OK" | the user              |
        | lacks a function      | A    | FUNCTION LOAD "#!lua name=shop\nredis.register_function('f', function() end)" | bulk "shop" | the function library  |

    @id:control/risk/2 @must @needs:controller @needs:config-file @needs:stop @needs:restart @cmd:config-rewrite
    Scenario: A migration key by key is refused if MIGRATE is renamed
      When a client sends "CONFIG REWRITE" to node A
      And node A is stopped
      And in redis.conf of node A "timeout" is replaced by the lines:
        | line                          |
        | rename-command MIGRATE hidden |
      And node A is restarted
      And 1 controller manages the cluster
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5", "to": "<B.id>"}], "hold": true}
      Then the controller answers 409 and says "MIGRATE is renamed or disabled on <A.addr>"
      And no node has an open slot

  Rule: With force the operation goes on, and keeps the risk as a warning

    @id:control/risk/3 @must @needs:controller @cmd:acl-setuser
    Scenario: A forced migration is completed although the target lacks a user
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When a client sends "ACL SETUSER shop on >secret ~* +@all" to node A
      And an operator asks for "POST /cluster/migration/start?force=true" with {"moves": [{"slots": "0-9", "to": "<B.id>"}]}
      Then within 20 node timeouts the operation is completed and says "shop"
      And a cluster client reads every one of the keys back

  Rule: The keys of all databases move, or none

    @id:control/risk/4 @must @needs:controller @needs:databases @needs:config-file @needs:stop @needs:restart @cmd:config-rewrite
    Scenario Outline: A slot with a key in database 1 moves <how>, but only to a node that has this database
      When a client sends "CONFIG REWRITE" to node A
      And a client sends "CONFIG REWRITE" to node B
      And node A is stopped
      And node B is stopped
      And in redis.conf of node A "cluster-databases" is replaced by the lines:
        | line                |
        | cluster-databases 2 |
      And in redis.conf of node B "cluster-databases" is replaced by the lines:
        | line                |
        | cluster-databases 2 |
      And node A is restarted
      And node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      When a client sends to node A:
        | command        | reply       |
        | SET hello zero | simple "OK" |
        | SELECT 1       | simple "OK" |
        | SET hello one  | simple "OK" |
      And 1 controller manages the cluster
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "866", "to": "<C.id>"}], "keys_per_second": <rate>}
      Then the controller answers 409 and says "cannot select database 1"
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "866", "to": "<B.id>"}], "keys_per_second": <rate>}
      Then within 20 node timeouts the operation is completed
      And a client sends to node B:
        | command   | reply       |
        | GET hello | bulk "zero" |
        | SELECT 1  | simple "OK" |
        | GET hello | bulk "one"  |

      Examples:
        | how            | rate |
        | at a set speed | 1000 |
        | at full speed  | 0    |
