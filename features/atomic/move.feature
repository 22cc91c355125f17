@area:atomic
Feature: Atomic migration of whole slots
  The target receives a snapshot of the slots and then every change, while the source continues to serve them. When
  the target has everything, it takes the slots over.
  Source: CLUSTER MIGRATION of Redis 8.4; CLUSTER MIGRATESLOTS of Valkey 9.0.

  Rule: After a migration the target owns the slots, and has every key with its value and expiry

    @id:atomic/move/1 @must @needs:atomic-moves
    Scenario: In an atomic migration, keys of every type keep their values and times to live
      Given a cluster of 3 primaries
      And a cluster client writes 400 keys of every kind of slots 0-99, some of which expire
      When slots 0-99 are moved atomically from node A to node B
      Then within 3 node timeouts every node counts 5361 slots of A, 5562 of B, 5461 of C
      And each key has the value and the expiry it had, and is stored only on the owner of its slot
      And no node has an open slot

    @id:atomic/move/2 @must @needs:atomic-moves
    Scenario: An atomic migration can include several ranges of slots
      Given a cluster of 3 primaries
      And a cluster client writes 300 keys of slots 0-30
      When slots 0-4, 10-14, 30-30 are moved atomically from node A to node B
      Then within 3 node timeouts every node counts 5450 slots of A, 5473 of B, 5461 of C
      And every node names B as the owner of slot 14
      And every node names A as the owner of slot 15
      And each key is stored on the node that owns its slot, and nowhere else

    @id:atomic/move/3 @must @needs:atomic-moves
    Scenario: An atomic migration can include slots without keys
      Given a cluster of 3 primaries
      When slots 5461-5461 are moved atomically from node B to node C
      Then within 3 node timeouts every node names C as the owner of slot 5461
      And the key count of every node is 0

    @id:atomic/move/4 @must @needs:atomic-moves
    Scenario: Slots can migrate atomically to another node and back
      Given a cluster of 3 primaries
      And a cluster client writes 300 keys of every kind of slots 860-869, some of which expire
      When slots 860-869 are moved atomically from node A to node B
      And within 3 node timeouts every node names B as the owner of slot 866
      And slots 860-869 are moved atomically from node B to node A
      Then within 3 node timeouts every node names A as the owner of slot 866
      And each key has the value and the expiry it had, and is stored only on the owner of its slot

    @id:atomic/move/5 @must @needs:atomic-moves
    Scenario: A node without slots can be the target of an atomic migration
      Given a cluster of 3 primaries and 1 node without slots
      And a cluster client writes 200 keys of slots 0-50
      When slots 0-50 are moved atomically from node A to node D
      Then within 3 node timeouts every node names D as the owner of slot 0
      And the key count of node A is 0
      And the key count of node D is 200

    @id:atomic/move/6 @should @needs:atomic-moves
    Scenario: After an atomic migration, the target has the greatest config epoch
      Given a cluster of 3 primaries
      When slots 0-9 are moved atomically from node A to node B
      Then within 3 node timeouts node B has the greatest config epoch
      And within 3 node timeouts no two primaries have the same config epoch on any node

  Rule: No acknowledged change is lost, and the only redirection that clients see is MOVED

    @id:atomic/changes/1 @must @needs:atomic-moves
    Scenario: During an atomic migration, clients get MOVED but never ASK, and lose no write
      Given a cluster of 3 primaries
      And a cluster client writes 1000 keys of slots 0-199
      And 4 clients write to and read from those slots without pause
      When slots 0-199 are moved atomically from node A to node B
      And the clients stop
      Then every acknowledged write is stored exactly once
      And no client read an older value than one it had seen acknowledged
      And the clients saw MOVED, and neither ASK nor TRYAGAIN
      And no client has waited longer than half a node timeout
      And the keys of slots 0-199 are stored on node B and nowhere else

    @id:atomic/changes/5 @must @needs:atomic-moves @needs:config
    Scenario: No pipelined write is lost in an atomic migration from a source with I/O threads
      Given a cluster of 3 primaries
      And a cluster client writes 4000 keys of slots 0-199
      And "io-threads" is set to "3" on node A
      And "rdb-key-save-delay" is set to "300" on node A
      And 8 clients write to those slots in pipelines without pause
      When slots 0-199 are moved atomically from node A to node B
      And the clients stop
      Then every acknowledged write is stored exactly once

    @id:atomic/changes/2 @must @needs:atomic-moves
    Scenario: Write commands of every kind during an atomic migration reach the target
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5", "{hello}6" hold "10"
      And "rdb-key-save-delay" is set to "300000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      And a client sends to node A:
        | command                           | reply               |
        | INCR {hello}1                     | integer 11          |
        | APPEND {hello}2 x                 | integer 3           |
        | DEL {hello}3                      | integer 1           |
        | RENAME {hello}4 {hello}renamed    | simple "OK"         |
        | PEXPIRE {hello}5 1000000          | integer 1           |
        | RPUSH {hello}list a b c           | integer 3           |
        | LPOP {hello}list                  | bulk "a"            |
        | HSET {hello}hash f 1 g 2          | integer 2           |
        | HINCRBYFLOAT {hello}hash f 0.5    | bulk "1.5"          |
        | SADD {hello}set 1 2 3             | integer 3           |
        | ZADD {hello}zset 1.5 one 2 two    | integer 2           |
        | XADD {hello}stream 5-1 f v        | bulk "5-1"          |
        | SETRANGE {hello}6 3 abc           | integer 6           |
        | MSET {hello}new 1 {hello}newer 2  | simple "OK"         |
        | EVAL "return redis.call('INCRBY', KEYS[1], 5)" 1 {hello}1 | integer 16 |
      Then within 10 node timeouts node A says that the atomic move has succeeded
      And a client sends to node B:
        | command                           | reply                          |
        | GET {hello}1                      | bulk "16"                      |
        | GET {hello}2                      | bulk "10x"                     |
        | EXISTS {hello}3 {hello}4          | integer 0                      |
        | GET {hello}renamed                | bulk "10"                      |
        | PTTL {hello}5                     | integer from 900000 to 1000000 |
        | LRANGE {hello}list 0 -1           | array [bulk "b", bulk "c"]     |
        | HGET {hello}hash f                | bulk "1.5"                     |
        | SCARD {hello}set                  | integer 3                      |
        | ZSCORE {hello}zset one            | bulk "1.5"                     |
        | XLEN {hello}stream                | integer 1                      |
        | GET {hello}6                      | bulk "10\x00abc"               |
        | MGET {hello}new {hello}newer      | array [bulk "1", bulk "2"]     |

    @id:atomic/changes/8 @must @needs:atomic-moves @needs:config @cmd:xreadgroup
    Scenario: An entry that is added and read during an atomic migration keeps its id and stays pending
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3" hold "0"
      And a client sends "XGROUP CREATE {hello}stream readers 0 MKSTREAM" to node A
      And "rdb-key-save-delay" is set to "300000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      And a client sends "XADD {hello}stream * f v" to node A
      And a client sends "XREADGROUP GROUP readers first STREAMS {hello}stream >" to node A
      Then within 10 node timeouts node A says that the atomic move has succeeded
      And "XREADGROUP GROUP readers second STREAMS {hello}stream >" sent to node B gives null array
      And "XGROUP DELCONSUMER {hello}stream readers first" sent to node B gives integer 1

    @id:atomic/changes/3 @must @needs:atomic-moves @cmd:multi
    Scenario: A transaction during an atomic migration reaches the target as a whole
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3" hold "0"
      And "rdb-key-save-delay" is set to "300000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      And a client sends to node A:
        | command         | reply                          |
        | MULTI           | simple "OK"                    |
        | INCR {hello}1   | simple "QUEUED"                |
        | INCR {hello}2   | simple "QUEUED"                |
        | EXEC            | array [integer 1, integer 1]   |
      Then within 10 node timeouts node A says that the atomic move has succeeded
      And "MGET {hello}1 {hello}2 {hello}3" sent to node B gives array [bulk "1", bulk "1", bulk "0"]

    @id:atomic/changes/7 @must @needs:atomic-moves @needs:two-databases
    Scenario: An atomic migration with keys in two databases is refused, or keeps each write in its database
      Given a cluster of 3 primaries
      And a client sends to node A:
        | command       | reply       |
        | SELECT 1      | simple "OK" |
        | SET hello one | simple "OK" |
        | SELECT 0      | simple "OK" |
      And "rdb-key-save-delay" is set to "3000000" on node A
      When a client sends "CLUSTER MIGRATESLOTS SLOTSRANGE 866 866 NODE <B.id>" to node A
      Then for 1 node timeout every node reports cluster_state "ok"
      When a cluster client writes 5 keys of slots 866-866
      Then for 3 node timeouts a cluster client reads every one of the keys back

    @id:atomic/changes/4 @must @needs:atomic-moves
    Scenario: A key that expires during an atomic migration does not exist at the target
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4" hold "x"
      And "rdb-key-save-delay" is set to "500000" on node A
      And a client sends "PEXPIRE {hello}1 500" to node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 10 node timeouts node A says that the atomic move has succeeded
      And "MGET {hello}1 {hello}2" sent to node B gives array [null, bulk "x"]
      And within 2 node timeouts the key count of node B is 3
