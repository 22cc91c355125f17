@area:distribution
Feature: Where keys are stored
  A key is stored by the owner of its slot and by the replicas of this owner, and nowhere else.
  Source: Redis Cluster specification, "Key distribution model".

  Rule: The owner of a slot stores its keys, and no other primary has them

    @id:distribution/keys/1 @must @cmd:set @cmd:dbsize
    Scenario: Each key that a cluster client writes is only on the owner of its slot
      Given a cluster of 3 primaries
      When a cluster client writes 2000 keys
      Then each key is stored on the node that owns its slot, and nowhere else
      And a cluster client reads every one of the keys back
      And the key counts of the nodes add up to 2000

    @id:distribution/keys/2 @must @core
    Scenario: The keys are spread over the primaries in proportion to their slots
      Given a cluster of 3 primaries
      When a cluster client writes 2000 keys
      Then each node's share of the keys is what its share of the slots predicts, within 4 standard deviations

    @id:distribution/keys/3 @must @core @cmd:cluster-countkeysinslot @cmd:cluster-getkeysinslot
    Scenario: COUNTKEYSINSLOT and GETKEYSINSLOT over all slots find each key once
      Given a cluster of 3 primaries
      When a cluster client writes 2000 keys
      Then COUNTKEYSINSLOT over all slots of each node adds up to its key count
      And GETKEYSINSLOT over all slots lists each of the keys once

    @id:distribution/keys/6 @must @compat @cmd:scan
    Scenario: SCAN of all primaries finds every key
      Given a cluster of 3 primaries
      When a cluster client writes 2000 keys
      Then SCAN of every primary finds each of the keys

    @id:distribution/keys/12 @should @needs:clusterscan @cmd:clusterscan
    Scenario: CLUSTERSCAN goes from node to node and finds every key
      Given a cluster of 3 primaries
      When a cluster client writes 1000 keys
      Then CLUSTERSCAN finds each of the keys

    @id:distribution/keys/11 @must @cmd:cluster-countkeysinslot @cmd:cluster-getkeysinslot @cmd:cluster-failover
    Scenario: After a full synchronization and a failover, the new primary knows the keys of each slot
      Given a cluster of 3 primaries and 1 node without slots
      And keys "hello", "{hello}2", "{hello}3" hold "x"
      When a client sends "CLUSTER REPLICATE <A.id>" to node D
      Then within 3 node timeouts every node lists D as a replica of A
      And within 10 node timeouts every replica is in sync with its primary
      When a client sends "CLUSTER FAILOVER" to node D
      Then within 5 node timeouts every node names D as the owner of slot 866
      And a client sends to node D:
        | command                      | reply      |
        | CLUSTER COUNTKEYSINSLOT 866  | integer 3  |
        | DEL hello                    | integer 1  |
        | CLUSTER GETKEYSINSLOT 866 10 | array of 2 |
        | CLUSTER COUNTKEYSINSLOT 866  | integer 2  |

    @id:distribution/keys/10 @must @cmd:scan
    Scenario: SCAN finds all remaining keys while the keys of other slots are deleted
      Given a cluster of 3 primaries
      When a cluster client writes 1000 keys of slots 0-49
      Then SCAN of node A finds each of the keys, though those of slots 10-39 are deleted meanwhile

    @id:distribution/keys/4 @must @core @cmd:cluster-getkeysinslot
    Scenario: GETKEYSINSLOT returns at most as many keys as requested
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      When a client sends to node A:
        | command                            | reply                                     |
        | CLUSTER COUNTKEYSINSLOT 866        | integer 3                                 |
        | CLUSTER GETKEYSINSLOT 866 2        | array of 2                                |
        | CLUSTER GETKEYSINSLOT 866 10       | array of 3                                |
        | CLUSTER GETKEYSINSLOT 866 2147483647 | array of 3                              |
        | CLUSTER GETKEYSINSLOT 867 10       | array of 0                                |
        | CLUSTER COUNTKEYSINSLOT 16384      | error "ERR Invalid slot"                  |
        | CLUSTER COUNTKEYSINSLOT x          | error "ERR value is not an integer or out of range" |
        | CLUSTER GETKEYSINSLOT 16384 1      | error "ERR Invalid slot or number of keys" |
        | CLUSTER GETKEYSINSLOT 1 -1         | error "ERR Invalid slot or number of keys" |

    @id:distribution/keys/5 @must @cmd:cluster-countkeysinslot @cmd:flushall
    Scenario: COUNTKEYSINSLOT is right after SET, RENAME, DEL and FLUSHALL, on the replica too
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      And every replica is in sync
      When a client sends to node A:
        | command                     | reply       |
        | SET {hello}1 again          | simple "OK" |
        | RENAME {hello}2 {hello}4    | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 3   |
        | RENAME {hello}4 {hello}1    | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 2   |
        | SET {hello}4 x              | simple "OK" |
        | DEL {hello}3                | integer 1   |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 2   |
      Then within 1 node timeout "CLUSTER COUNTKEYSINSLOT 866" sent to node A1 gives integer 2
      When a client sends to node A:
        | command                     | reply       |
        | FLUSHALL ASYNC              | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 0   |
        | SET {hello}1 x              | simple "OK" |
        | FLUSHALL                    | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 0   |
        | CLUSTER GETKEYSINSLOT 866 9 | array []    |
      Then within 1 node timeout "CLUSTER COUNTKEYSINSLOT 866" sent to node A1 gives integer 0

  Rule: Keys with the same hash tag are in the same slot

    @id:distribution/tags/1 @must
    Scenario: 100 keys with the same hash tag are in one slot on one node
      Given a cluster of 3 primaries
      When a cluster client writes 100 keys tagged "user:7"
      Then COUNTKEYSINSLOT of the slot of "{user:7}" on its owner is 100
      And each key is stored on the node that owns its slot, and nowhere else

  Rule: A replica has exactly the keys of its primary

    @id:distribution/replicas/1 @must
    Scenario: Each replica has all keys of its primary
      Given a cluster of 3 primaries with 1 replica each
      When a cluster client writes 3000 keys
      Then within 5 node timeouts each replica holds as many keys as its primary
      And a read-only client of each replica reads every key of its primary

    @id:distribution/replicas/2 @must @since:7.0 @cmd:cluster-replicate @cmd:function-load
    Scenario: A new replica receives keys of every type, their times to live and the functions
      Given a cluster of 1 primary and 1 node without slots
      And a cluster client writes 200 keys of every kind of slots 0-16383, some of which expire
      When a client sends to node A:
        | command | reply      |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "lib" |
      And a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 10 node timeouts each replica holds the same data as its primary
      And "FCALL one 0" sent to node B gives integer 1
      When a client sends "FUNCTION DELETE lib" to node A
      Then the reply is simple "OK"

    @id:distribution/replicas/5 @must @since:7.0 @cmd:xreadgroup @cmd:xinfo-consumers
    Scenario: A replica knows a consumer that has only read with NOACK
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command                                      | reply       |
        | XGROUP CREATE {x}1 g 0 MKSTREAM              | simple "OK" |
        | XADD {x}1 1-1 a b                            | bulk "1-1"  |
        | XREADGROUP GROUP g me NOACK STREAMS {x}1 >   | array of 1  |
        | WAIT 1 5000                                  | integer 1   |
      And a client sends to node A1:
        | command                | reply       |
        | READONLY               | simple "OK" |
        | XINFO CONSUMERS {x}1 g | array of 1  |

    @id:distribution/replicas/4 @must @since:7.0 @needs:config @cmd:cluster-replicate
    Scenario: Writes during a full synchronization reach the new replica
      Given a cluster of 1 primary and 1 node without slots
      And a client sends to node A:
        | command                                                                               | reply      |
        | EVAL "for i=1,12 do redis.call('SET','{k}'..i,i) end return redis.call('DBSIZE')" 1 {k} | integer 12 |
        | EVAL "for i = 1, 9000 do redis.call('ZADD', KEYS[1], i, 'member:' .. i) end" 1 {k}zset  | null       |
      And "rdb-key-save-delay" is set to "200000" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      And a client sends to node A:
        | command                                                                                     | reply       |
        | XREAD BLOCK 900 STREAMS {k}none $                                                           | null array  |
        | EVAL "return redis.call('SET',KEYS[1],string.rep('x',300000))" 1 {k}long                    | simple "OK" |
        | SET {k}1 changed                                                                            | simple "OK" |
        | DEL {k}2                                                                                    | integer 1   |
        | ZINCRBY {k}zset 0.5 member:7                                                                | bulk "7.5"  |
      Then within 10 node timeouts INFO replication on node B says:
        | field              | value |
        | master_link_status | up    |
      And within 5 node timeouts each replica holds the same data as its primary

    @id:distribution/replicas/6 @must @since:6.2 @cmd:bzpopmin @cmd:xtrim @cmd:xclaim @cmd:eval
    Scenario: A replica has the same data after commands that decide on the primary what they change
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                                                                                            | reply       |
        | ZADD {k}2 1 a                                                                                      | integer 1   |
        | BZPOPMIN {k}1 {k}2 1                                                                               | array of 3  |
        | EVAL "for i = 1, 250 do redis.call('XADD', KEYS[1], i, 'a', 'b') end" 1 {k}s                       | null        |
        | XTRIM {k}s MAXLEN ~ 10 LIMIT 100                                                                   | integer 100 |
        | XGROUP CREATE {k}s g 0                                                                             | simple "OK" |
        | XREADGROUP GROUP g me COUNT 1 STREAMS {k}s >                                                       | array of 1  |
        | XCLAIM {k}s g other 0 101-0 IDLE 100000 JUSTID                                                     | array of 1  |
        | EVAL "redis.call('SET', KEYS[1], 1) for i = 1, 30000000 do end redis.call('SET', KEYS[2], 2)" 2 {k}3 {k}4 | null |
        | WAIT 1 5000                                                                                        | integer 1   |
      Then a client sends to node A1:
        | command                            | reply       |
        | READONLY                           | simple "OK" |
        | EXISTS {k}2 {k}3 {k}4              | integer 2   |
        | XLEN {k}s                          | integer 150 |
        | XPENDING {k}s g IDLE 90000 - + 10  | array of 1  |

    @id:distribution/replicas/7 @must @cmd:bitfield
    Scenario: A replica has the key that BITFIELD creates, even if every operation overflows
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command                                  | reply        |
        | BITFIELD {k}1 OVERFLOW FAIL SET u8 0 300 | array [null] |
      Then within 2 node timeouts each replica holds as many keys as its primary

    @id:distribution/replicas/3 @must @since:7.0 @needs:config
    Scenario: Every kind of write reaches the replica and the append-only file
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      Then within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When a client sends to node A:
        | command                                                              | reply |
        | MSET {w}1 a {w}2 b {w}3 10                                           | simple "OK" |
        | MSETNX {w}4 d {w}5 e                                                 | integer 1 |
        | APPEND {w}1 bc                                                       | integer 3 |
        | SETRANGE {w}2 3 x                                                    | integer 4 |
        | INCRBYFLOAT {w}3 0.1                                                 | bulk "10.1" |
        | SETBIT {w}bits 7 1                                                   | integer 0 |
        | BITFIELD {w}bits SET u8 8 200                                        | array [integer 0] |
        | BITOP OR {w}or {w}bits {w}1                                          | integer 3 |
        | RENAME {w}4 {w}6                                                     | simple "OK" |
        | RENAMENX {w}5 {w}7                                                   | integer 1 |
        | COPY {w}6 {w}8                                                       | integer 1 |
        | GETDEL {w}7                                                          | bulk "e" |
        | SET {w}9 x EX 1000                                                   | simple "OK" |
        | GETEX {w}9 PERSIST                                                   | bulk "x" |
        | PEXPIREAT {w}8 99999999999999                                        | integer 1 |
        | DEL {w}1 {w}2                                                        | integer 2 |
        | UNLINK {w}6 {w}none                                                  | integer 1 |
        | PFADD {w}p1 a b c                                                    | integer 1 |
        | PFADD {w}p2 c d                                                      | integer 1 |
        | PFMERGE {w}p3 {w}p1 {w}p2                                            | simple "OK" |
        | RPUSH {w}l1 a b c d e f                                              | integer 6 |
        | LSET {w}l1 0 z                                                       | simple "OK" |
        | LINSERT {w}l1 BEFORE b y                                             | integer 7 |
        | LREM {w}l1 1 c                                                       | integer 1 |
        | LTRIM {w}l1 0 4                                                      | simple "OK" |
        | LMOVE {w}l1 {w}l2 LEFT RIGHT                                         | bulk "z" |
        | RPOPLPUSH {w}l1 {w}l2                                                | bulk "e" |
        | LMPOP 2 {w}none {w}l1 LEFT COUNT 2                                   | array [bulk "{w}l1", array [bulk "y", bulk "b"]] |
        | BLPOP {w}l1 1                                                        | array [bulk "{w}l1", bulk "d"] |
        | BLMOVE {w}l2 {w}l1 LEFT LEFT 1                                       | bulk "e" |
        | RPUSH {w}l3 3 1 2                                                    | integer 3 |
        | SORT {w}l3 STORE {w}l4                                               | integer 3 |
        | SADD {w}s1 a b c d e f g h                                           | integer 8 |
        | SADD {w}s2 a b x                                                     | integer 3 |
        | SMOVE {w}s2 {w}s3 x                                                  | integer 1 |
        | SDIFFSTORE {w}s4 {w}s1 {w}s2                                         | integer 6 |
        | SINTERSTORE {w}s5 {w}s2 {w}s2                                        | integer 2 |
        | SUNIONSTORE {w}s6 {w}s1 {w}s2                                        | integer 8 |
        | SPOP {w}s1 3                                                         | array of 3 |
        | HSET {w}h a 1 b 2 c x                                                | integer 3 |
        | HINCRBY {w}h a 5                                                     | integer 6 |
        | HINCRBYFLOAT {w}h b 0.5                                              | bulk "2.5" |
        | HSETNX {w}h d 4                                                      | integer 1 |
        | HDEL {w}h c none                                                     | integer 1 |
        | ZADD {w}z1 1 a 2 b 3 c 4 d 5 e                                       | integer 5 |
        | ZADD {w}z1 GT INCR 5 a                                               | bulk "6" |
        | ZPOPMIN {w}z1                                                        | array [bulk "b", bulk "2"] |
        | BZPOPMAX {w}z1 1                                                     | array [bulk "{w}z1", bulk "a", bulk "6"] |
        | ZMPOP 1 {w}z1 MIN                                                    | array [bulk "{w}z1", array [array [bulk "c", bulk "3"]]] |
        | ZADD {w}z2 1 a 2 b 3 c 4 d 5 e                                       | integer 5 |
        | ZUNIONSTORE {w}z3 2 {w}z1 {w}z2                                      | integer 5 |
        | ZINTERSTORE {w}z4 2 {w}z1 {w}z2                                      | integer 2 |
        | ZDIFFSTORE {w}z5 2 {w}z2 {w}z1                                       | integer 3 |
        | ZRANGESTORE {w}z6 {w}z2 1 2                                          | integer 2 |
        | ZREMRANGEBYSCORE {w}z2 1 1                                           | integer 1 |
        | ZREMRANGEBYLEX {w}z5 - [a                                            | integer 1 |
        | GEOADD {w}g1 13.361389 38.115556 Palermo 15.087269 37.502669 Catania | integer 2 |
        | GEOSEARCHSTORE {w}g2 {w}g1 FROMMEMBER Palermo BYRADIUS 10 km         | integer 1 |
        | GEORADIUS {w}g1 15 37 200 km STOREDIST {w}g3                         | integer 2 |
        | XADD {w}x 1-1 a b                                                    | bulk "1-1" |
        | XADD {w}x 1-2 a b                                                    | bulk "1-2" |
        | XADD {w}x 1-3 a b                                                    | bulk "1-3" |
        | XGROUP CREATE {w}x g 0                                               | simple "OK" |
        | XGROUP CREATECONSUMER {w}x g idle                                    | integer 1 |
        | XREADGROUP GROUP g me COUNT 2 STREAMS {w}x >                         | array [array [bulk "{w}x", array [array [bulk "1-1", array [bulk "a", bulk "b"]], array [bulk "1-2", array [bulk "a", bulk "b"]]]]] |
        | XACK {w}x g 1-1                                                      | integer 1 |
        | XCLAIM {w}x g you 0 1-2 JUSTID                                       | array [bulk "1-2"] |
        | XDEL {w}x 1-1                                                        | integer 1 |
        | XTRIM {w}x MAXLEN 1                                                  | integer 1 |
        | XSETID {w}x 5-5                                                      | simple "OK" |
        | XGROUP SETID {w}x g 1-3                                              | simple "OK" |
        | EVAL "redis.call('set',KEYS[1],'a') redis.call('incr',KEYS[2]) return redis.call('del',KEYS[3])" 3 {w}e1 {w}e2 {w}9 | integer 1 |
        | MULTI                                                                | simple "OK" |
        | SET {w}m1 1                                                          | simple "QUEUED" |
        | DEL {w}e1                                                            | simple "QUEUED" |
        | RPUSH {w}m2 a b                                                      | simple "QUEUED" |
        | EXEC                                                                 | array [simple "OK", integer 1, integer 2] |
      Then within 5 node timeouts each replica holds the same data as its primary
      When a client sends "DEBUG LOADAOF" to node A
      Then the reply is simple "OK"
      And within 5 node timeouts each replica holds the same data as its primary

  Rule: After a restart, a node has all its keys, unchanged

    @id:distribution/keys/7 @must @since:7.0 @needs:kill @needs:restart @cmd:save
    Scenario: After SAVE and a restart, a node has all its keys, unchanged
      Given a cluster of 1 primary
      And a cluster client writes 200 keys of every kind of slots 0-16383, some of which expire
      When a client sends "SAVE" to node A
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And each key has the value and the expiry it had, and is stored only on the owner of its slot

    @id:distribution/keys/13 @must @needs:append-only @needs:kill @needs:restart @needs:config @cmd:exec
    Scenario: A transaction without an end in the append-only file is omitted, and later writes are kept
      EXEC is missing, which takes 14 bytes there.

      Given a cluster of 1 primary
      And "appendfsync" is set to "always" on node A
      When a client sends to node A:
        | command    | reply                            |
        | SET {k}1 x | simple "OK"                      |
        | MULTI      | simple "OK"                      |
        | SET {k}2 x | simple "QUEUED"                  |
        | SET {k}3 x | simple "QUEUED"                  |
        | EXEC       | array [simple "OK", simple "OK"] |
      And node A is killed
      And the append-only file of node A is truncated by 14 bytes
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And the key count of node A is 1
      When "appendfsync" is set to "always" on node A
      And a client sends "SET {k}4 x" to node A
      And node A is killed
      And node A is restarted
      Then within 1 node timeout the key count of node A is 2

    @id:distribution/keys/14 @must @needs:append-only @needs:kill @needs:restart @needs:config @cmd:exec
    Scenario: If the append-only file ends within a command of a transaction, later writes are kept too
      Given a cluster of 1 primary
      And "appendfsync" is set to "always" on node A
      When a client sends to node A:
        | command    | reply                            |
        | SET {k}1 x | simple "OK"                      |
        | MULTI      | simple "OK"                      |
        | SET {k}2 x | simple "QUEUED"                  |
        | SET {k}3 x | simple "QUEUED"                  |
        | EXEC       | array [simple "OK", simple "OK"] |
      And node A is killed
      And the append-only file of node A is truncated by 5 bytes
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And the key count of node A is 1
      When "appendfsync" is set to "always" on node A
      And a client sends "SET {k}4 x" to node A
      And node A is killed
      And node A is restarted
      Then within 1 node timeout the key count of node A is 2

    @id:distribution/keys/8 @must @since:7.0 @needs:config @cmd:eval
    Scenario: Keys of two slots from one script are right after the append-only file is loaded
      Given a cluster of 1 primary where "appendonly" is "yes"
      Then within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When a cluster client writes 200 keys of every kind of slots 0-16383, some of which expire
      And a client sends to node A:
        | command                                                                   | reply       |
        | EVAL "redis.call('set','hello','x') return redis.call('set','foo','y')" 0 | simple "OK" |
        | DEBUG LOADAOF                                                             | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 12182                                             | integer 1   |
        | DEL hello                                                                 | integer 1   |
        | DEL foo                                                                   | integer 1   |
      Then each key has the value and the expiry it had, and is stored only on the owner of its slot
