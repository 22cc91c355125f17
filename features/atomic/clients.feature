@area:atomic
Feature: What clients see of an atomic migration
  Until the takeover, only the source serves the slots. After it, the source answers MOVED, also to clients that were
  blocked before.
  Source: CLUSTER MIGRATION of Redis 8.4; CLUSTER MIGRATESLOTS of Valkey 9.0.

  Rule: Until the takeover the source serves the slots as usual

    @id:atomic/source/1 @must @needs:atomic-moves
    Scenario: During an atomic migration, the source serves existing and missing keys without ASK
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "1000000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      And a client sends to node A:
        | command                     | reply                          |
        | GET {hello}1                | bulk "x"                       |
        | GET {hello}none             | null                           |
        | MGET {hello}1 {hello}none   | array [bulk "x", null]         |
        | SET {hello}new 1            | simple "OK"                    |
        | MSET {hello}a 1 {hello}b 2  | simple "OK"                    |
        | DEL {hello}1 {hello}none    | integer 1                      |
      Then within 1 node timeout node A says that the atomic move is under way
      And "GET {hello}new" sent to node C gives error "MOVED 866 <A.addr>"

    @id:atomic/source/2 @must @needs:atomic-moves
    Scenario: During an atomic migration, the source owns the slots and no slot is open
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "1000000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then for 1 node timeout every node names A as the owner of slot 866
      And no node has an open slot
      And node A says that the atomic move is under way

    @id:atomic/source/3 @must @needs:atomic-moves @needs:pause
    Scenario: If the target hangs during an atomic migration, the source still serves the slots
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "300000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      When node B is paused
      And a client sends to node A:
        | command                | reply                        |
        | SET {hello}1 new       | simple "OK"                  |
        | MGET {hello}1 {hello}2 | array [bulk "new", bulk "x"] |
      And node B is resumed
      Then within 10 node timeouts node A says that the atomic move has succeeded
      And "MGET {hello}1 {hello}2" sent to node B gives array [bulk "new", bulk "x"]

  Rule: Until the takeover the target shows none of the keys

    @id:atomic/target/1 @must @needs:atomic-moves
    Scenario: During an atomic migration, the target does not show the keys of the slots
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "800000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then for 1 node timeout the key count of node B is 0
      And node A says that the atomic move is under way
      And a client sends to node B:
        | command                    | reply                          |
        | KEYS *                     | array []                       |
        | SCAN 0 COUNT 1000          | array [bulk "0", array []]     |
        | RANDOMKEY                  | null                           |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 0                     |
        | CLUSTER GETKEYSINSLOT 866 9 | array []                      |
        | GET {hello}1               | error "MOVED 866 <A.addr>"     |
        | ASKING                     | simple "OK"                    |
        | GET {hello}1               | error "MOVED 866 <A.addr>"     |
      And within 10 node timeouts node A says that the atomic move has succeeded
      And the key count of node B is 5

    @id:atomic/target/2 @must @needs:atomic-moves
    Scenario: During an atomic migration, the target still shows its own keys
      Small keys would wait in a buffer of the source until the end.

      Given a cluster of 3 primaries
      And key "world" holds "mine"
      And 5 keys in slot 866 with values from 70000 to 80000 bytes
      And "rdb-key-save-delay" is set to "800000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then for 1 node timeout the key count of node B is 1
      And a client sends to node B:
        | command           | reply                                  |
        | KEYS *            | array [bulk "world"]                   |
        | SCAN 0 COUNT 1000 | array [bulk "0", array [bulk "world"]] |
        | RANDOMKEY         | bulk "world"                           |
        | GET world         | bulk "mine"                            |

  Rule: At the takeover, blocked clients get MOVED, shard subscribers are unsubscribed, and open transactions fail

    @id:atomic/waiting/1 @must @needs:atomic-moves @cmd:blpop
    Scenario: After an atomic migration, a client blocked on a key gets MOVED
      Given a cluster of 3 primaries
      When a client sends "BLPOP hello 0" to node A and waits
      And slots 866-866 are moved atomically from node A to node B
      Then within 3 node timeouts the answer is error "MOVED 866 <B.addr>"

    @id:atomic/waiting/2 @must @needs:atomic-moves @cmd:multi
    Scenario: A transaction that began before an atomic migration is not executed after it
      Given a cluster of 3 primaries
      And key "hello" holds "1"
      When a client sends to node A:
        | command     | reply           |
        | MULTI       | simple "OK"     |
        | INCR hello  | simple "QUEUED" |
      And slots 866-866 are moved atomically from node A to node B
      Then "EXEC" sent to node A gives an error that begins with "MOVED" or "EXECABORT"
      And "GET hello" sent to node B gives bulk "1"

    @id:atomic/waiting/3 @must @since:7.0 @needs:atomic-moves @cmd:ssubscribe
    Scenario: After an atomic migration, subscribers of shard channels are unsubscribed
      Given a cluster of 3 primaries
      And a client subscribes to shard channel "hello" on node A
      When slots 866-866 are moved atomically from node A to node B
      Then within 3 node timeouts the subscriber is unsubscribed from shard channel "hello"

    @id:atomic/waiting/4 @must @needs:atomic-moves @cmd:watch
    Scenario: A watched key that has migrated atomically and back stops the transaction
      Given a cluster of 3 primaries
      And key "hello" holds "1"
      And key "{hello}stays" holds "1"
      When a client sends to node A:
        | command     | reply           |
        | WATCH hello | simple "OK"     |
      And slots 866-866 are moved atomically from node A to node B
      And slots 866-866 are moved atomically from node B to node A
      And a client sends to node A:
        | command     | reply           |
        | MULTI       | simple "OK"     |
        | INCR hello  | simple "QUEUED" |
        | EXEC        | null array      |

    @id:atomic/waiting/5 @must @needs:atomic-moves @cmd:xreadgroup
    Scenario: After an atomic migration, a client blocked in XREADGROUP gets MOVED
      Given a cluster of 3 primaries
      And "XGROUP CREATE hello g 0 MKSTREAM" sent to node A gives simple "OK"
      When a client sends "XREADGROUP GROUP g me BLOCK 0 STREAMS hello >" to node A and waits
      And slots 866-866 are moved atomically from node A to node B
      Then within 3 node timeouts the answer is error "MOVED 866 <B.addr>"

  Rule: A change on the source during the migration applies on the target

    @id:atomic/changes/6 @must @needs:atomic-moves @needs:proxy @cmd:persist
    Scenario: Keys whose time to live is removed during an atomic migration are on the target
      The first time to live passes before the target learns that it was removed.

      Given a cluster of 3 primaries
      When a client sends to node A:
        | command              | reply       |
        | SET {hello}1 x       | simple "OK" |
        | SET {hello}2 x       | simple "OK" |
        | SET {hello}3 x       | simple "OK" |
        | SET {hello}4 x       | simple "OK" |
        | PEXPIRE {hello}1 3000 | integer 1  |
        | PEXPIRE {hello}2 3000 | integer 1  |
        | PEXPIRE {hello}3 3000 | integer 1  |
        | PEXPIRE {hello}4 3000 | integer 1  |
      And "rdb-key-save-delay" is set to "1000000" on node A
      And an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When migration between node A and node B is stalled
      And a client sends to node A:
        | command           | reply     |
        | PERSIST {hello}1  | integer 1 |
        | PERSIST {hello}2  | integer 1 |
        | PERSIST {hello}3  | integer 1 |
        | PERSIST {hello}4  | integer 1 |
      Then for 3 node timeouts the key count of node C is 0
      When all network faults are removed
      Then within 12 node timeouts node A says that the atomic move has succeeded
      And the key count of node B is 4
