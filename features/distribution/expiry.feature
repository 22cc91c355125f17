@area:distribution
Feature: Keys that expire
  The primary decides when an expired key is deleted; a replica never shows an expired key.
  Source: Redis documentation, "How Redis replication deals with expires on keys"; EXPIRE, TTL.

  Rule: An expired key disappears from its primary and then from the replicas

    @id:distribution/expiry/1 @must @core @cmd:set
    Scenario: An expired key is deleted on the primary and on its replica
      Given a cluster of 3 primaries with 1 replica each
      When a client sends to node A:
        | command                    | reply         |
        | SET hello short PX 100     | simple "OK"   |
        | SET {hello}long x PX 60000 | simple "OK"   |
      Then within 1 node timeout "GET hello" sent to node A gives null
      And within 2 node timeouts the key count of node A is 1
      And within 2 node timeouts the key count of node A1 is 1
      And within 2 node timeouts a read-only client of node A1 reads "x" from key "{hello}long"

    @id:distribution/expiry/2 @must @cmd:expire @cmd:ttl @cmd:persist
    Scenario: EXPIRE, PERSIST and TTL set, remove and return the time to live of a key
      Given a cluster of 3 primaries
      And key "hello" holds "world"
      When a client sends to node A:
        | command              | reply                        |
        | TTL hello            | integer -1                   |
        | TTL {hello}none      | integer -2                   |
        | EXPIRE hello 1000    | integer 1                    |
        | TTL hello            | integer from 999 to 1000     |
        | PTTL hello           | integer from 990000 to 1000000 |
        | EXPIRE {hello}none 1 | integer 0                    |
        | PERSIST hello        | integer 1                    |
        | PERSIST hello        | integer 0                    |
        | TTL hello            | integer -1                   |
        | EXPIRE hello -1      | integer 1                    |
        | EXISTS hello         | integer 0                    |
      And a client sends "TTL foo" to node A
      Then the reply is error "MOVED 12182 <C.addr>"

    @id:distribution/expiry/10 @must @since:7.0 @cmd:expire @cmd:expireat @cmd:pexpireat @cmd:expiretime
    Scenario: EXPIRE and its variants take absolute and relative times, and the conditions NX, XX, GT and LT
      A key without a time to live counts as one that expires later than any other.

      Given a cluster of 1 primary
      And key "k" holds "x"
      When a client sends to node A:
        | command                         | reply                          |
        | PEXPIREAT k 4000000000000 XX    | integer 0                      |
        | PEXPIREAT k 4000000000000 GT    | integer 0                      |
        | PEXPIREAT k 4000000000000 LT    | integer 1                      |
        | PERSIST k                       | integer 1                      |
        | PEXPIREAT k 4000000000000 NX    | integer 1                      |
        | PEXPIREAT k 4000000000001 NX    | integer 0                      |
        | PEXPIREAT k 4000000000000 GT    | integer 0                      |
        | PEXPIREAT k 4000000000000 LT    | integer 0                      |
        | PEXPIREAT k 4000000000001 LT    | integer 0                      |
        | PEXPIREAT k 3999999999999 GT    | integer 0                      |
        | PEXPIREAT k 4000000000001 GT    | integer 1                      |
        | PEXPIREAT k 3999999999000 LT    | integer 1                      |
        | PEXPIREAT k 3999999998000 XX    | integer 1                      |
        | PEXPIRETIME k                   | integer 3999999998000          |
        | EXPIRETIME k                    | integer 3999999998             |
        | EXPIREAT k 4000000000           | integer 1                      |
        | PEXPIRETIME k                   | integer 4000000000000          |
        | PEXPIRE k 100000                | integer 1                      |
        | PTTL k                          | integer from 90000 to 100000   |
        | EXPIRE k 100                    | integer 1                      |
        | TTL k                           | integer from 90 to 100         |
        | EXPIRE k 1 NX XX                | error "ERR NX and XX, GT or LT options at the same time are not compatible" |
        | EXPIRE k 1 NX GT                | error "ERR NX and XX, GT or LT options at the same time are not compatible" |
        | EXPIRE k 1 NX LT                | error "ERR NX and XX, GT or LT options at the same time are not compatible" |
        | EXPIRE k 1 GT LT                | error "ERR GT and LT options at the same time are not compatible" |
        | EXPIRE k 1 SOON                 | error "ERR Unsupported option SOON" |
        | EXPIRE k x                      | error "ERR value is not an integer or out of range" |
        | EXPIRE k 9223372036854775807    | error "ERR invalid expire time in 'expire' command" |
        | EXPIRE k -9223372036854775807   | error "ERR invalid expire time in 'expire' command" |
        | PEXPIRE k 9223372036854775807   | error "ERR invalid expire time in 'pexpire' command" |
        | EXPIREAT k 9223372036854775     | integer 1                      |
        | EXISTS k                        | integer 1                      |
        | EXPIREAT k -9223372036854775    | integer 1                      |
        | EXISTS k                        | integer 0                      |

    @id:distribution/expiry/11 @should @needs:config @cmd:client
    Scenario: In import mode, expired keys stay until the mode ends, and only an importing client sees them
      Given a cluster of 1 primary
      And "import-mode" is set to "yes" on node A
      When a client sends to node A:
        | command                 | reply       |
        | CLIENT IMPORT-SOURCE ON | simple "OK" |
        | SET k x PX 10           | simple "OK" |
        | SET l x                 | simple "OK" |
        | PEXPIREAT l 1           | integer 1   |
      Then for 1 node timeout the key count of node A is 2
      When another client sends to node A:
        | command | reply     |
        | GET k   | null      |
        | DBSIZE  | integer 2 |
      And the first client sends to node A:
        | command | reply    |
        | GET k   | bulk "x" |
      And "import-mode" is set to "no" on node A
      Then within 1 node timeout the key count of node A is 0
      When the first client sends to node A:
        | command          | reply       |
        | SET k x PX 1     | simple "OK" |
        | DEBUG SLEEP 0.01 | simple "OK" |
        | GET k            | null        |

    @id:distribution/expiry/30 @should @needs:config @cmd:client @cmd:blpop @cmd:migrate
    Scenario: In import mode, an expired key is missing for a client that waits, and for every client of a replica
      Given a cluster of 1 primary with 1 replica each
      And "import-mode" is set to "yes" on nodes A, A1
      When a client sends to node A:
        | command          | reply       |
        | RPUSH {k}1 x     | integer 1   |
        | PEXPIREAT {k}1 1 | integer 1   |
        | SET {k}2 x       | simple "OK" |
      Then within 5 node timeouts the key count of node A1 is 2
      When a client sends to node A1:
        | command                 | reply       |
        | READONLY                | simple "OK" |
        | CLIENT IMPORT-SOURCE ON | simple "OK" |
        | LLEN {k}1               | integer 0   |
      And clients send to node A one after the other, and wait:
        | client | command      |
        | waiter | BLPOP {k}1 0 |
      Then "MIGRATE 127.0.0.1 <unused.port> {k}2 0 1000" sent to node A gives an error that begins with "IOERR"
      And the clients that wait are answered:
        | answer  | client |
        | nothing | waiter |
      And "DEL {k}2" sent to node A gives integer 1
      When "import-mode" is set to "no" on nodes A, A1
      Then within 3 node timeouts the key counts of nodes A, A1 are 0

    @id:distribution/expiry/32 @should @needs:config @cmd:object-idletime @cmd:get
    Scenario: With the policy allkeys-lrm, a write makes a key recent, and a read does not
      Given a cluster of 1 primary
      And node A evicts by the policy "allkeys-lrm", if it has it
      When a client sends to node A:
        | command           | reply                     |
        | SET k x           | simple "OK"               |
        | EVAL "return redis.call('RESTORE', KEYS[1], 0, redis.call('DUMP', KEYS[1]), 'REPLACE', 'IDLETIME', 1000)" 1 k | simple "OK" |
        | GET k             | bulk "x"                  |
        | OBJECT IDLETIME k | integer from 999 to 1100  |
        | APPEND k y        | integer 2                 |
        | OBJECT IDLETIME k | integer from 0 to 100     |

    @id:distribution/expiry/31 @must @cmd:debug @cmd:get
    Scenario: A key expires between two requests of one pipeline
      Given a cluster of 1 primary
      When a client sends to node A in one pipeline:
        | command          | reply       |
        | SET k x PX 5     | simple "OK" |
        | DEBUG SLEEP 0.02 | simple "OK" |
        | GET k            | null        |

    @id:distribution/expiry/3 @must @cmd:set
    Scenario: A key keeps its time to live after a manual failover
      Given a cluster of 3 primaries with 1 replica each
      And key "foo" holds "x" and expires in 1000 seconds
      And every replica is in sync
      When a client sends "CLUSTER FAILOVER" to node C1
      Then within 5 node timeouts every node names C1 as the owner of slot 12182
      And within 2 node timeouts "TTL foo" sent to node C1 gives integer from 900 to 1000

    @id:distribution/expiry/5 @must @cmd:set @cmd:cluster-failover
    Scenario: After a manual failover, the new primary deletes expired keys
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "SET {foo}before short PX 2000" to node C
      And a client sends "CLUSTER FAILOVER" to node C1
      Then within 5 node timeouts every node names C1 as the owner of slot 12182
      When a client sends "SET foo short PX 100" to node C1
      Then within 5 node timeouts the key count of node C1 is 0

  Rule: A replica does not show an expired key, even before its primary has deleted it

    @id:distribution/expiry/4 @must @needs:proxy @cmd:readonly
    Scenario: A replica that is cut off from its primary does not show an expired key
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "SET hello short PX 1500" to node A
      And within 1 node timeout the key count of node A1 is 1
      And node A is cut off from node A1
      Then for 2 node timeouts the key count of node A1 is 1
      And a client sends to node A1:
        | command   | reply       |
        | READONLY  | simple "OK" |
        | GET hello | null        |
        | EXISTS hello | integer 0 |
        | TTL hello | integer -2 |
        | TYPE hello | simple "none" |
        | MGET hello | array [null] |
        | OBJECT ENCODING hello | null |
        | DUMP hello | null |
        | GETRANGE hello 0 -1 | bulk "" |
        | KEYS * | array [] |
        | SCAN 0 COUNT 100 | array [bulk "0", array []] |
        | RANDOMKEY | anything |

  Rule: Replicas receive the time at which a key expires, not the time that is left

    @id:distribution/expiry/6 @must @needs:proxy @cmd:expire @cmd:set
    Scenario: A key expires at the same time on a replica that receives the write late
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends to node A:
        | command             | reply       |
        | SET hello x EX 100  | simple "OK" |
        | SET {hello}2 x      | simple "OK" |
        | EXPIRE {hello}2 100 | integer 1   |
        | SETEX {hello}3 100 x | simple "OK" |
        | GETEX {hello}3 EX 100 | bulk "x"   |
        | EVAL "return redis.call('restore',KEYS[2],100000,redis.call('dump',KEYS[1]))" 2 {hello}3 {hello}4 | simple "OK" |
      Then for 1 node timeout the key count of node A1 is 0
      When all network faults are removed
      Then within 2 node timeouts the key count of node A1 is 4
      And a client sends to node A1:
        | command       | reply                   |
        | READONLY      | simple "OK"             |
        | PTTL hello    | integer from 1 to 99000 |
        | PTTL {hello}2 | integer from 1 to 99000 |
        | PTTL {hello}3 | integer from 1 to 99000 |
        | PTTL {hello}4 | integer from 1 to 99000 |

    @id:distribution/expiry/7 @must @needs:proxy @cmd:persist
    Scenario: A key that PERSIST keeps from expiring exists on a replica that receives the writes late
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends to node A in one pipeline:
        | command            | reply       |
        | SET hello 5 PX 500 | simple "OK" |
        | INCR hello         | integer 6   |
        | PERSIST hello      | integer 1   |
      Then for 1 node timeout the key count of node A1 is 0
      When all network faults are removed
      Then within 2 node timeouts a read-only client of node A1 reads "6" from key "hello"

    @id:distribution/expiry/9 @must @needs:proxy @cmd:persist
    Scenario: A replica keeps an expired key although a client asks for it, since PERSIST may have saved it
      Given a cluster of 1 primary with 1 replica each
      And a client sends "SET hello 5 PX 6000" to node A
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends "PERSIST hello" to node A
      Then the reply is integer 1
      When a client sends "READONLY" to node A1
      Then within 9 node timeouts "GET hello" sent to node A1 gives null
      When all network faults are removed
      Then within 2 node timeouts a read-only client of node A1 reads "5" from key "hello"

  Rule: An expired key is gone for every client, even before it is deleted

    @id:distribution/expiry/15 @must @cmd:set @cmd:dbsize
    Scenario: Expired keys are deleted although nobody reads them, among many keys that live longer
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command                                                                                    | reply        |
        | EVAL "for i = 1, 700 do redis.call('SET', '{k}' .. i, i, 'EX', 9000) end" 1 {k}           | null         |
        | EVAL "for i = 701, 1000 do redis.call('SET', '{k}' .. i, i, 'PX', 100) end" 1 {k}         | null         |
        | DBSIZE                                                                                     | integer 1000 |
      Then within 15 node timeouts the key counts of nodes A, A1 are 700

    @id:distribution/expiry/17 @must @needs:hexpire
    Scenario: A hash field whose time has passed is deleted on the replica too
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                      | reply             |
        | HSET {h}1 a 1 b 2            | integer 2         |
        | HPEXPIREAT {h}1 1 FIELDS 1 a | array [integer 2] |
        | HLEN {h}1                    | integer 1         |
      Then within 5 node timeouts each replica holds the same data as its primary

    @id:distribution/expiry/16 @must @since:7.0 @cmd:rename
    Scenario: The fields of a renamed hash expire, and the last one deletes the key
      On a server without expiring fields, HPEXPIRE fails, and the key itself expires.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                                                                                                                                | reply       |
        | HSET {h}1 f v                                                                                                                          | integer 1   |
        | EVAL "if redis.pcall('HPEXPIRE', KEYS[1], 200, 'FIELDS', 1, 'f').err then redis.call('PEXPIRE', KEYS[1], 200) end" 1 {h}1 | null |
        | RENAME {h}1 {h}2                                                                                                                       | simple "OK" |
      Then within 3 node timeouts the key counts of nodes A, A1 are 0

    @id:distribution/expiry/8 @must @since:6.2 @cmd:scan @cmd:keys @cmd:randomkey @cmd:incr @cmd:client-pause
    Scenario: Commands treat an expired key as missing before it is deleted
      No key is deleted while writes are paused. After that, an expired key is hardly ever deleted in the few
      milliseconds before the next command.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                           | reply                      |
        | SET {hello}1 x PX 20              | simple "OK"                |
        | CLIENT PAUSE 60000 WRITE          | simple "OK"                |
        | XREAD BLOCK 50 STREAMS {hello}x $ | null array                 |
        | KEYS *                            | array []                   |
        | SCAN 0 COUNT 100                  | array [bulk "0", array []] |
        | EXISTS {hello}1                   | integer 0                  |
        | CLIENT UNPAUSE                    | simple "OK"                |
        | SET {hello}2 x PX 1               | simple "OK"                |
        | XREAD BLOCK 10 STREAMS {hello}x $ | null array                 |
        | RANDOMKEY                         | null                       |
        | SET {hello}2 x PX 1               | simple "OK"                |
        | XREAD BLOCK 10 STREAMS {hello}x $ | null array                 |
        | RANDOMKEY                         | null                       |
        | SET {hello}3 x PX 1               | simple "OK"                |
        | XREAD BLOCK 10 STREAMS {hello}x $ | null array                 |
        | GET {hello}3                      | null                       |
        | SET {hello}4 x PX 1               | simple "OK"                |
        | XREAD BLOCK 10 STREAMS {hello}x $ | null array                 |
        | GET {hello}4                      | null                       |
        | SET {hello}1 5 PX 1               | simple "OK"                |
        | XREAD BLOCK 10 STREAMS {hello}x $ | null array                 |
        | INCR {hello}1                     | integer 1                  |
        | CLUSTER COUNTKEYSINSLOT 866       | integer 1                  |
        | WAIT 1 5000                       | integer 1                  |
      Then the key count of node A1 is 1
      And a read-only client of node A1 reads "1" from key "{hello}1"

    @id:distribution/expiry/13 @must @since:6.2 @cmd:readonly @cmd:eval @cmd:client-pause
    Scenario: On a replica, scripts also treat an expired key as missing before it is deleted
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                  | reply       |
        | SET hello x PX 300       | simple "OK" |
        | WAIT 1 5000              | integer 1   |
        | CLIENT PAUSE 60000 WRITE | simple "OK" |
      And a client sends to node A1:
        | command                                             | reply       |
        | READONLY                                            | simple "OK" |
        | XREAD BLOCK 400 STREAMS {hello}x $                  | null array  |
        | GET hello                                           | null        |
        | EVAL "return redis.call('GET', KEYS[1])" 1 hello    | null        |
        | EVAL "return redis.call('EXISTS', KEYS[1])" 1 hello | integer 0   |
      Then "CLIENT UNPAUSE" sent to node A gives simple "OK"

    @id:distribution/expiry/14 @must @since:8.0 @cmd:randomkey @cmd:client-pause
    Scenario: RANDOMKEY answers although no expired key can be deleted
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                       | reply       |
        | SET {k}1 x PX 20              | simple "OK" |
        | SET {k}2 x PX 20              | simple "OK" |
        | CLIENT PAUSE 60000 WRITE      | simple "OK" |
        | XREAD BLOCK 50 STREAMS {k}x $ | null array  |
        | RANDOMKEY                     | anything    |
        | CLIENT UNPAUSE                | simple "OK" |

    @id:distribution/expiry/12 @must @cmd:incr @cmd:set @cmd:eval
    Scenario: A command that replaces an expired key also replaces it on the replica
      In a pipeline, nothing but the command itself can delete the key. The script takes longer than the key lives.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A in one pipeline:
        | command                                                        | reply       |
        | SET {hello}1 5 PX 1                                            | simple "OK" |
        | SET {hello}2 old PX 1                                          | simple "OK" |
        | EVAL "for i = 1, 5000000 do end return redis.call('DBSIZE')" 0 | integer 2   |
        | INCR {hello}1                                                  | integer 1   |
        | SET {hello}2 new NX                                            | simple "OK" |
        | WAIT 1 5000                                                    | integer 1   |
      Then a read-only client of node A1 reads "1" from key "{hello}1"
      And a read-only client of node A1 reads "new" from key "{hello}2"

  Rule: A primary that evicts keys tells its replicas, which do not evict keys themselves

    @id:distribution/eviction/1 @must @needs:config @cmd:set
    Scenario: A replica does not evict keys, but deletes those that its primary evicts
      Given a cluster of 1 primary with 1 replica each
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      And every replica is in sync
      And "maxmemory-policy" is set to "allkeys-random" on nodes A, A1
      When "maxmemory" is set to "1" on node A1
      Then for 1 node timeout the key counts of nodes A, A1 are 3
      When "maxmemory" is set to "1" on node A
      Then within 2 node timeouts the key counts of nodes A, A1 are 0

    @id:distribution/eviction/4 @must @since:7.0 @needs:proxy @needs:config @cmd:set
    Scenario: What a slow replica has not read yet does not count as memory in use
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "maxmemory" is set to "20000000" on node A
      When replication between node A and node A1 is stalled
      And a client sends to node A:
        | command                                                                                     | reply       |
        | EVAL "for i = 1, 40 do redis.call('SET', KEYS[1], string.rep('x', 1000000)) end" 1 {hello}1 | null        |
        | SET {hello}2 x                                                                              | simple "OK" |
      And all network faults are removed
      Then within 10 node timeouts every replica is in sync with its primary

    @id:distribution/eviction/5 @must @needs:config @cmd:set
    Scenario: With volatile-ttl, the key that would expire first is evicted
      Given a cluster of 1 primary
      And "maxmemory-policy" is set to "volatile-ttl" on node A
      When a client sends to node A:
        | command                 | reply           |
        | SETRANGE {k}1 7999999 x | integer 8000000 |
        | SETRANGE {k}2 7999999 x | integer 8000000 |
        | EXPIRE {k}1 90000       | integer 1       |
        | EXPIRE {k}2 1000        | integer 1       |
      And maxmemory of node A is set to 4000000 bytes less than it uses
      Then within 3 node timeouts the key count of node A is 1
      And "EXISTS {k}1" sent to node A gives integer 1

    @id:distribution/eviction/6 @must @needs:config @cmd:get
    Scenario: With allkeys-lru, the key that was used last is kept
      Given a cluster of 1 primary
      And "maxmemory-policy" is set to "allkeys-lru" on node A
      When a client sends to node A:
        | command                         | reply           |
        | SETRANGE {k}1 7999999 x         | integer 8000000 |
        | SETRANGE {k}2 7999999 x         | integer 8000000 |
        | XREAD BLOCK 2100 STREAMS {k}x $ | null array      |
        | STRLEN {k}1                     | integer 8000000 |
      And maxmemory of node A is set to 4000000 bytes less than it uses
      Then within 3 node timeouts the key count of node A is 1
      And "EXISTS {k}1" sent to node A gives integer 1

    @id:distribution/eviction/7 @must @needs:config @cmd:hset
    Scenario: Overwriting a value again and again uses no more memory
      Given a cluster of 1 primary
      When "maxmemory" is set to "30000000" on node A
      And a client sends to node A:
        | command                                                                                             | reply       |
        | EVAL "for i = 1, 60000 do redis.call('HSET', KEYS[1], 'f', string.rep('x', 1000 + i % 9)) end" 1 {k}1 | null      |
        | EVAL "for i = 1, 60000 do redis.call('SET', KEYS[1], string.rep('x', 1000 + i % 9)) end" 1 {k}2     | null        |
        | SET {k}3 x                                                                                          | simple "OK" |

    @id:distribution/eviction/2 @must @needs:proxy @needs:config @cmd:cluster-failover
    Scenario: A primary does not evict keys during a manual failover
      Given a cluster of 1 primary with 1 replica each
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      And every replica is in sync
      And "maxmemory-policy" is set to "allkeys-random" on node A
      When replication between node A and node A1 is stalled
      And a client sends "SET {hello}4 x" to node A
      And a client sends "CLUSTER FAILOVER" to node A1
      Then for 1 node timeout node A1 lists A1 as a replica of A
      When "maxmemory" is set to "1" on node A
      Then for 1 node timeout the key count of node A is 4
      When all network faults are removed
      Then within 5 node timeouts every node lists A1 as a primary
      And the key count of node A1 is 4

    @id:distribution/eviction/8 @must @needs:config @cmd:cluster-failover
    Scenario: A replica with maxmemory accepts the writes of its primary, and refuses writes once it has taken over
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "maxmemory" is set to "1" on node A1
      When a client sends to node A:
        | command     | reply       |
        | SET hello x | simple "OK" |
        | WAIT 1 5000 | integer 1   |
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 8 node timeouts every node lists A1 as a primary
      And "SET hello y" sent to node A1 gives an error that begins with "OOM"

    @id:distribution/eviction/3 @must @needs:config @cmd:set @cmd:eval
    Scenario: With volatile-random, only keys that expire are evicted, and then writes get OOM
      Given a cluster of 1 primary with 1 replica each
      And key "{hello}1" holds "x"
      And key "{hello}2" holds "x" and expires in 1000 seconds
      And every replica is in sync
      And "maxmemory-policy" is set to "volatile-random" on node A
      When "maxmemory" is set to "1" on node A
      Then within 2 node timeouts the key counts of nodes A, A1 are 1
      And a client sends to node A:
        | command                                             | reply                           |
        | GET {hello}1                                        | bulk "x"                        |
        | SET {hello}3 x                                      | an error that begins with "OOM" |
        | EVAL "return redis.call('SET',KEYS[1],1)" 1 {hello}3 | an error that begins with "OOM" |
        | DEL {hello}3                                        | integer 0                       |
