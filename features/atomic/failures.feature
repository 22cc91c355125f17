@area:atomic
Feature: Node failures during an atomic migration
  Whichever node fails, each slot has one owner, which has all of its keys.
  Source: CLUSTER MIGRATION of Redis 8.4; CLUSTER MIGRATESLOTS of Valkey 9.0.

  Rule: If the target stops before the takeover, the slots stay with the source

    @id:atomic/target-fails/1 @must @needs:atomic-moves @needs:kill
    Scenario: If the target is killed, an atomic migration fails and the source still serves the slots
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "1000000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When node B is killed
      Then within 10 node timeouts node A says that the atomic move has failed
      And a client sends to node A:
        | command                | reply                        |
        | SET {hello}1 new       | simple "OK"                  |
        | MGET {hello}1 {hello}2 | array [bulk "new", bulk "x"] |
      And the key count of node A is 5

    @id:atomic/target-fails/2 @must @needs:atomic-moves @needs:kill @needs:restart
    Scenario: After a restart, the target has no keys of an interrupted atomic migration
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And key "world" holds "mine"
      And "rdb-key-save-delay" is set to "1000000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When a client sends "SAVE" to node B
      And node B is killed
      And node B is restarted
      Then within 5 node timeouts every node reports cluster_state "ok"
      And within 2 node timeouts the key count of node B is 1
      And "CLUSTER COUNTKEYSINSLOT 866" sent to node B gives integer 0
      And CLUSTER NODES on node B shows no open slot
      And the key count of node A is 5

    @id:atomic/target-fails/3 @must @needs:atomic-moves @needs:kill
    Scenario: After a failover of the target, the new primary has no keys of the atomic migration
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And key "world" holds "mine"
      And "rdb-key-save-delay" is set to "1000000" on node A
      And every replica is in sync
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When node B is killed
      Then within 10 node timeouts every running node lists B1 as a primary
      And within 3 node timeouts the key count of node B1 is 1
      And "CLUSTER COUNTKEYSINSLOT 866" sent to node B1 gives integer 0
      And every running node names A as the owner of slot 866
      And the key count of node A is 5

    @id:atomic/target-fails/4 @must @needs:atomic-moves @needs:kill
    Scenario: After a failover of the target, the slots can be moved to its successor
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "1000000" on node A
      And every replica is in sync
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When node B is killed
      Then within 10 node timeouts every running node lists B1 as a primary
      And within 10 node timeouts node A says that the atomic move has failed
      When "rdb-key-save-delay" is set to "0" on node A
      And slots 866-866 are moved atomically from node A to node B1
      Then the key count of node B1 is 5

    @id:atomic/target-fails/5 @must @needs:atomic-moves @needs:pause
    Scenario: After a failed atomic migration, the slot can be moved key by key, and the target shows its keys
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "1000000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      When the atomic move is cancelled
      Then within 10 node timeouts node A says that the atomic move has failed
      And within 5 node timeouts "CLUSTER SETSLOT 866 IMPORTING <A.id>" sent to node B gives simple "OK"
      And within 5 node timeouts "CLUSTER SETSLOT 866 MIGRATING <B.id>" sent to node A gives simple "OK"
      When node A migrates keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" to node B
      And slot 866 is assigned to node B on every node
      Then the key count of node B is 5
      And "CLUSTER COUNTKEYSINSLOT 866" sent to node B gives integer 5

  Rule: A target without enough room for the keys ends up with all of them or none

    @id:atomic/limits/1 @must @needs:atomic-moves
    Scenario: No key is lost or duplicated if the target of an atomic migration reaches maxmemory
      Given a cluster of 3 primaries
      And a cluster client writes 50 keys of slots 860-869
      And "maxmemory" is set to "1" on node B
      When an atomic move of slots 860-869 from node A to node B begins
      Then within 10 node timeouts the atomic move has ended
      When "maxmemory" is set to "0" on node B
      Then within 10 node timeouts each key is stored on the node that owns its slot, and nowhere else

  Rule: If the source stops or fails over to its replica, each key is in exactly one place

    @id:atomic/source-fails/1 @must @needs:atomic-moves @needs:kill
    Scenario: No key is lost or duplicated if the source is killed during an atomic migration
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 50 keys of every kind of slots 860-869, some of which expire
      And "rdb-key-save-delay" is set to "100000" on node A
      And every replica is in sync
      When an atomic move of slots 860-869 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When node A is killed
      Then within 10 node timeouts every running node lists A1 as a primary
      And within 10 node timeouts every running node reports cluster_state "ok"
      And within 10 node timeouts each key has the value and the expiry it had, and is stored only on the owner of its slot

    @id:atomic/source-fails/2 @must @needs:atomic-moves @cmd:cluster-failover
    Scenario: No key is lost or duplicated in a manual failover of the source of an atomic migration
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 50 keys of every kind of slots 860-869, some of which expire
      And "rdb-key-save-delay" is set to "100000" on node A
      And every replica is in sync
      When an atomic move of slots 860-869 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 10 node timeouts every node lists A1 as a primary
      And within 10 node timeouts each key has the value and the expiry it had, and is stored only on the owner of its slot

  Rule: The replicas of both sides have the same keys as their primaries, and hide the same keys

    @id:atomic/replicas/1 @must @needs:atomic-moves
    Scenario: After an atomic migration under writes, each replica has the same data as its primary
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 2000 keys of slots 98-99
      And 3 clients write to and read from those slots without pause
      When slots 0-99 are moved atomically from node A to node B
      And the clients stop
      Then every acknowledged write is stored exactly once
      And within 5 node timeouts each replica holds the same data as its primary
      And within 5 node timeouts the key counts of nodes A, A1 are 0

    @id:atomic/replicas/2 @must @needs:atomic-moves
    Scenario: During an atomic migration, the replica of the target does not show the keys either
      Small keys would wait in a buffer of the source until the end.

      Given a cluster of 3 primaries with 1 replica each
      And 5 keys in slot 866 with values from 70000 to 80000 bytes
      And "rdb-key-save-delay" is set to "800000" on node A
      And every replica is in sync
      When an atomic move of slots 866-866 from node A to node B begins
      Then for 1 node timeout the key counts of nodes B, B1 are 0
      And node A says that the atomic move is under way
      And within 10 node timeouts node A says that the atomic move has succeeded
      And within 3 node timeouts the key counts of nodes B, B1 are 5

    @id:atomic/replicas/3 @must @needs:atomic-moves @needs:kill
    Scenario: After an atomic migration and a failover of the target, the new primary has every key
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 200 keys of every kind of slots 0-99, some of which expire
      And every replica is in sync
      When slots 0-99 are moved atomically from node A to node B
      Then within 5 node timeouts each replica holds the same data as its primary
      When node B is killed
      Then within 10 node timeouts every running node names B1 as the owner of slot 0
      And within 5 node timeouts each key has the value and the expiry it had, and is stored only on the owner of its slot

    @id:atomic/replicas/4 @must @needs:atomic-moves
    Scenario: A replica that is added to the target during an atomic migration receives every key
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 30 keys of slots 860-869
      And "rdb-key-save-delay" is set to "200000" on node A
      And every replica is in sync
      When an atomic move of slots 860-869 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When a client sends "CLUSTER REPLICATE <B.id>" to node C1
      Then within 15 node timeouts node A says that the atomic move has succeeded
      And within 10 node timeouts the key counts of nodes B, B1, C1 are 30

    @id:atomic/replicas/5 @must @needs:atomic-moves @needs:two-databases @cmd:wait
    Scenario: After an atomic migration of another database, the writes of the target reach its replica in their own
      A server may refuse the migration.

      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And key "world" holds "old"
      And a client sends to node A:
        | command       | reply       |
        | SELECT 1      | simple "OK" |
        | SET hello one | simple "OK" |
        | SELECT 0      | simple "OK" |
      When a client sends "CLUSTER MIGRATESLOTS SLOTSRANGE 866 866 NODE <B.id>" to node A
      Then for 1 node timeout every node reports cluster_state "ok"
      When a client sends to node B:
        | command       | reply       |
        | SET world new | simple "OK" |
        | WAIT 1 5000   | integer 1   |
      Then a client sends to node B1:
        | command   | reply       |
        | READONLY  | simple "OK" |
        | GET world | bulk "new"  |

  Rule: After a restart the new owner has the keys of its slots

    @id:atomic/restart/1 @must @needs:atomic-moves @needs:stop @needs:restart
    Scenario: After an atomic migration and a restart, the target has every key
      Given a cluster of 3 primaries
      And a cluster client writes 300 keys of slots 0-99
      When slots 0-99 are moved atomically from node A to node B
      And a client sends "SAVE" to node B
      And node B is killed
      And node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And each key is stored on the node that owns its slot, and nowhere else

    @id:atomic/restart/2 @must @needs:atomic-moves @needs:append-only @needs:restart
    Scenario: The target of a completed import has its keys after a restart from the append-only file
      Given a cluster of 3 primaries
      And a cluster client writes 20 keys of slots 0-9
      When a client sends "CLUSTER MIGRATION IMPORT 0 9" to node B
      Then within 10 node timeouts every node names B as the owner of slot 9
      When node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And a cluster client reads every one of the keys back

    @id:atomic/restart/3 @must @needs:atomic-moves @needs:append-only @needs:restart
    Scenario: After an atomic migration, every node has the right keys after a restart from the append-only file
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 20 keys of slots 0-9
      When slots 0-9 are moved atomically from node A to node B
      And every replica is in sync
      And every node is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And each key is stored on the node that owns its slot, and nowhere else
      And within 10 node timeouts each replica holds the same data as its primary

    @id:atomic/restart/4 @must @needs:atomic-moves @needs:append-only @needs:restart @needs:config
    Scenario Outline: The target has its keys after a restart, although it rewrote its file as <form> during the import
      Given a cluster of 3 primaries
      And 5 keys in slot 866 with values from 70000 to 80000 bytes
      And "aof-use-rdb-preamble" is set to "<preamble>" on node B
      And "rdb-key-save-delay" is set to "800000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      And within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      And a client sends "BGREWRITEAOF" to node B
      And within 10 node timeouts node A says that the atomic move has succeeded
      And within 3 node timeouts every node names B as the owner of slot 866
      And node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And each key is stored on node B with its value

      Examples:
        | form       | preamble |
        | a snapshot | yes      |
        | commands   | no       |

  Rule: The target keeps its own function libraries

    @id:atomic/functions/1 @must @since:7.0 @needs:atomic-moves @cmd:function-load
    Scenario: The target keeps its function libraries after an atomic migration
      Given a cluster of 3 primaries
      And key "hello" holds "1"
      When a client sends to node B:
        | command | reply |
        | FUNCTION LOAD "#!lua name=kept\nredis.register_function('kept', function() return 'kept' end)" | bulk "kept" |
      And slots 866-866 are moved atomically from node A to node B
      Then "FCALL kept 1 hello" sent to node B gives bulk "kept"
      And "FUNCTION FLUSH" sent to node B gives simple "OK"
