@area:monitoring
Feature: Every count
  What INFO counts, and what it does not, is checked for many requests of all kinds.
  Source: INFO and CONFIG RESETSTAT in the Redis documentation.

  Rule: INFO counts each call, its errors, the keys that it finds and misses, and its changes

    @id:monitoring/everycount/1 @must @since:7.0 @cmd:info
    Scenario: Reads count keys that they find and miss, and writes count changes
      Given a cluster of 1 primary
      Then INFO on node A counts each of these requests:
        | request                                             | counted                      |
        | SET {k}s x                                          | 1 change                     |
        | SET {k}b x                                          | 1 change                     |
        | HSET {k}h f v g w                                   | 2 changes                    |
        | RPUSH {k}l a b c                                    | 3 changes                    |
        | SADD {k}t a b                                       | 2 changes                    |
        | ZADD {k}z 1 a 2 b                                   | 2 changes                    |
        | XADD {k}x 1-1 f v                                   | 1 change                     |
        | GEOADD {k}g 13 38 m                                 | 1 change                     |
        | PFADD {k}p a                                        | 2 changes                    |
        | PFADD {k}p a                                        | nothing else                 |
        | PFADD {k}p b c                                      | 2 changes                    |
        | PFADD {k}p3                                         | 1 change                     |
        | GET {k}s                                            | 1 hit                        |
        | GET {k}n                                            | 1 miss                       |
        | GET {k}h                                            | 1 hit, failed with WRONGTYPE |
        | MGET {k}s {k}n {k}b {k}h                            | 3 hits, 1 miss               |
        | STRLEN {k}n                                         | 1 miss                       |
        | GETRANGE {k}s 0 1                                   | 1 hit                        |
        | SUBSTR {k}n 0 1                                     | 1 miss                       |
        | GETEX {k}s                                          | 1 hit                        |
        | GETEX {k}s EX 100                                   | 1 hit, 1 change              |
        | GETEX {k}s PERSIST                                  | 1 hit, 1 change              |
        | GETDEL {k}n                                         | 1 miss                       |
        | GETSET {k}s x                                       | 1 hit, 1 change              |
        | SET {k}s x GET                                      | 1 hit, 1 change              |
        | SET {k}s x NX                                       | nothing else                 |
        | SETNX {k}s x                                        | nothing else                 |
        | MSETNX {k}s x {k}n y                                | nothing else                 |
        | SETRANGE {k}n 0 ""                                  | nothing else                 |
        | APPEND {k}s x                                       | 1 change                     |
        | INCR {k}c                                           | 1 change                     |
        | LCS {k}s {k}n                                       | 1 hit, 1 miss                |
        | GETBIT {k}b 1                                       | 1 hit                        |
        | GETBIT {k}n 1                                       | 1 miss                       |
        | BITCOUNT {k}n                                       | 1 miss                       |
        | BITPOS {k}b 1                                       | 1 hit                        |
        | BITFIELD {k}b GET u8 0                              | 1 hit                        |
        | BITFIELD {k}b SET u8 0 1                            | 1 change                     |
        | BITFIELD_RO {k}b GET u8 0                           | 1 hit                        |
        | BITOP AND {k}b2 {k}b {k}n                           | 1 hit, 1 miss, 1 change      |
        | BITOP NOT {k}b3 {k}n                                | 1 miss                       |
        | EXISTS {k}s {k}n {k}b                               | 2 hits, 1 miss               |
        | TOUCH {k}s {k}n                                     | 1 hit, 1 miss                |
        | TTL {k}s                                            | 1 hit                        |
        | PTTL {k}n                                           | 1 miss                       |
        | EXPIRETIME {k}s                                     | 1 hit                        |
        | PEXPIRETIME {k}n                                    | 1 miss                       |
        | TYPE {k}s                                           | 1 hit                        |
        | TYPE {k}n                                           | 1 miss                       |
        | DUMP {k}n                                           | 1 miss                       |
        | OBJECT ENCODING {k}s                                | 1 hit                        |
        | OBJECT REFCOUNT {k}n                                | 1 miss                       |
        | MEMORY USAGE {k}s                                   | nothing else                 |
        | COPY {k}s {k}s3                                     | 1 hit, 1 change              |
        | COPY {k}n {k}s3                                     | 1 miss                       |
        | RENAME {k}s3 {k}s4                                  | 1 change                     |
        | RENAME {k}n {k}s4                                   | failed with ERR              |
        | EXPIRE {k}s 1000                                    | 1 change                     |
        | EXPIRE {k}n 1000                                    | nothing else                 |
        | PERSIST {k}s                                        | 1 change                     |
        | DEL {k}s4 {k}n                                      | 1 change                     |
        | UNLINK {k}b2 {k}n                                   | 1 change                     |
        | HGET {k}h none                                      | 1 hit                        |
        | HGET {k}n f                                         | 1 miss                       |
        | HMGET {k}h f none                                   | 1 hit                        |
        | HGETALL {k}h                                        | 1 hit                        |
        | HEXISTS {k}n f                                      | 1 miss                       |
        | HLEN {k}n                                           | 1 miss                       |
        | HSTRLEN {k}h f                                      | 1 hit                        |
        | HKEYS {k}n                                          | 1 miss                       |
        | HVALS {k}h                                          | 1 hit                        |
        | HRANDFIELD {k}h                                     | 1 hit                        |
        | HSCAN {k}n 0                                        | 1 miss                       |
        | HSETNX {k}h f v                                     | nothing else                 |
        | HINCRBY {k}h c 1                                    | 1 change                     |
        | HDEL {k}h f g none                                  | 2 changes                    |
        | LRANGE {k}n 0 -1                                    | 1 miss                       |
        | LLEN {k}l                                           | 1 hit                        |
        | LINDEX {k}n 0                                       | 1 miss                       |
        | LPOS {k}l a                                         | 1 hit                        |
        | LSET {k}l 0 x                                       | 1 change                     |
        | LINSERT {k}l BEFORE none b                          | nothing else                 |
        | LPOP {k}n                                           | nothing else                 |
        | LMPOP 1 {k}l LEFT COUNT 2                           | 2 changes                    |
        | RPOPLPUSH {k}l {k}l2                                | 1 change                     |
        | SORT {k}l2                                          | 1 hit, failed with ERR       |
        | SORT_RO {k}n                                        | 1 miss                       |
        | SMEMBERS {k}n                                       | 1 miss                       |
        | SISMEMBER {k}n a                                    | 1 miss                       |
        | SMISMEMBER {k}t a z                                 | 1 hit                        |
        | SCARD {k}t                                          | 1 hit                        |
        | SINTER {k}t {k}n                                    | 1 hit, 1 miss                |
        | SUNION {k}t {k}n                                    | 1 hit, 1 miss                |
        | SDIFF {k}t {k}n                                     | 1 hit, 1 miss                |
        | SINTERCARD 2 {k}t {k}n                              | 1 hit, 1 miss                |
        | SUNIONSTORE {k}t2 {k}t {k}n                         | 1 hit, 1 miss, 1 change      |
        | SRANDMEMBER {k}t                                    | 1 hit                        |
        | SSCAN {k}t 0                                        | 1 hit                        |
        | SMOVE {k}t {k}t3 a                                  | 2 changes                    |
        | SREM {k}t b none                                    | 1 change                     |
        | ZSCORE {k}z none                                    | 1 hit                        |
        | ZSCORE {k}n a                                       | 1 miss                       |
        | ZMSCORE {k}z a none                                 | 1 hit                        |
        | ZRANGE {k}n 0 -1                                    | 1 miss                       |
        | ZRANGEBYSCORE {k}n 0 1                              | 1 miss                       |
        | ZRANGESTORE {k}z2 {k}z 0 -1                         | 1 hit, 1 change              |
        | ZRANK {k}z a                                        | 1 hit                        |
        | ZCARD {k}n                                          | 1 miss                       |
        | ZCOUNT {k}z 0 1                                     | 1 hit                        |
        | ZLEXCOUNT {k}n - +                                  | 1 miss                       |
        | ZRANDMEMBER {k}n                                    | 1 miss                       |
        | ZUNION 2 {k}z {k}n                                  | 1 hit, 1 miss                |
        | ZINTER 2 {k}z {k}n                                  | 1 hit, 1 miss                |
        | ZDIFF 2 {k}z {k}n                                   | 1 hit, 1 miss                |
        | ZINTERCARD 2 {k}z {k}n                              | 1 hit, 1 miss                |
        | ZUNIONSTORE {k}z3 2 {k}z {k}n                       | 1 hit, 1 miss, 1 change      |
        | ZADD {k}z 1 a                                       | nothing else                 |
        | ZPOPMIN {k}z 2                                      | 2 changes                    |
        | ZSCAN {k}n 0                                        | 1 miss                       |
        | GEOPOS {k}g m                                       | 1 hit                        |
        | GEOHASH {k}n m                                      | 1 miss                       |
        | GEODIST {k}n a b                                    | 1 miss                       |
        | GEOSEARCH {k}g FROMMEMBER m BYRADIUS 1 m            | 1 hit                        |
        | GEORADIUS_RO {k}n 13 38 1 m                         | 1 miss                       |
        | GEOSEARCHSTORE {k}g3 {k}g FROMMEMBER m BYRADIUS 1 m | 1 hit, 1 change              |
        | XRANGE {k}x - +                                     | 1 hit                        |
        | XREVRANGE {k}n + -                                  | 1 miss                       |
        | XLEN {k}x                                           | 1 hit                        |
        | XREAD COUNT 1 STREAMS {k}x {k}n 0 0                 | 2 hits, 2 misses             |
        | XREAD STREAMS {k}x $                                | 2 hits                       |
        | XINFO STREAM {k}x                                   | 1 hit                        |
        | XGROUP CREATE {k}x g 0                              | 1 change                     |
        | XREADGROUP GROUP g c STREAMS {k}x >                 | 2 hits, 2 changes            |
        | XPENDING {k}x g                                     | 1 hit                        |
        | XINFO GROUPS {k}x                                   | 1 hit                        |
        | XACK {k}x g 1-1                                     | 1 hit, 1 change              |
        | XTRIM {k}x MAXLEN 0                                 | 1 change                     |
        | PFCOUNT {k}n                                        | 1 miss                       |
        | PFCOUNT {k}p                                        | 1 hit, 1 change              |
        | PFCOUNT {k}p {k}n                                   | 1 hit, 1 miss                |
        | PFMERGE {k}p2 {k}p                                  | 1 hit, 1 miss, 1 change      |

    @id:monitoring/everycount/2 @must @since:7.0 @needs:no-password @cmd:info
    Scenario: Failed, rejected and unknown calls are counted apart, also those of scripts and transactions
      Given a cluster of 1 primary
      And key "{k}s" holds "x"
      Then INFO on node A counts each of these requests:
        | request                                                   | counted                                         |
        | LPUSH {k}s a                                              | failed with WRONGTYPE                           |
        | INCR {k}s                                                 | failed with ERR                                 |
        | SET {k}s x EX 0                                           | failed with ERR                                 |
        | RENAME {k}n {k}m                                          | failed with ERR                                 |
        | XPENDING {k}n nogroup                                     | 1 miss, failed with NOGROUP                     |
        | CONFIG SET nothing 1                                      | failed with ERR                                 |
        | AUTH nobody x                                             | failed with WRONGPASS                           |
        | EVALSHA ffffffffffffffffffffffffffffffffffffffff 0        | failed with NOSCRIPT                            |
        | GET                                                       | rejected with ERR                               |
        | CONFIG GET                                                | rejected with ERR                               |
        | NOTHING                                                   | unknown with ERR                                |
        | CONFIG NOTHING                                            | unknown with ERR                                |
        | EVAL "return redis.call('GET', KEYS[1])" 1 {k}s           | 1 hit, 1 call of get                            |
        | EVAL "return redis.call('LPUSH', KEYS[1], 'a')" 1 {k}s    | 1 failed call of lpush, failed with WRONGTYPE   |
        | EVAL "redis.pcall('LPUSH', KEYS[1], 'a') return 1" 1 {k}s | 1 failed call of lpush, answered with WRONGTYPE |
        | EVAL "return redis.call('GET')" 0                         | 1 rejected call of get, failed with ERR         |
        | EVAL "return redis.call('NOTHING')" 0                     | failed with ERR                                 |
        | EVAL "return redis.error_reply('MINE x')" 0               | failed with MINE                                |
        | EVAL_RO "return redis.call('SET', KEYS[1], 'a')" 1 {k}s   | 1 rejected call of set, failed with ERR         |
        | MULTI                                                     | nothing else                                    |
        | GET {k}s                                                  | queued                                          |
        | GET {k}n                                                  | queued                                          |
        | EXEC                                                      | 1 hit, 1 miss, 2 calls of get                   |
        | MULTI                                                     | nothing else                                    |
        | GET                                                       | rejected with ERR                               |
        | GET {k}s                                                  | queued                                          |
        | EXEC                                                      | failed with EXECABORT                           |
        | MULTI                                                     | nothing else                                    |
        | LPUSH {k}s a                                              | queued                                          |
        | EXEC                                                      | 1 failed call of lpush, answered with WRONGTYPE |
        | DISCARD                                                   | failed with ERR                                 |
        | SUBSCRIBE a                                               | 1 pubsub_channels                               |
        | SSUBSCRIBE {k}                                            | 1 pubsubshard_channels                          |
        | PSUBSCRIBE a*                                             | 1 pubsub_patterns                               |
        | GET {k}s                                                  | rejected with ERR                               |
        | PING                                                      | nothing else                                    |
        | UNSUBSCRIBE                                               | -1 pubsub_channels                              |
        | SUNSUBSCRIBE                                              | -1 pubsubshard_channels                         |
        | PUNSUBSCRIBE                                              | -1 pubsub_patterns                              |
        | PUBLISH a x                                               | nothing else                                    |
        | SCAN 0                                                    | nothing else                                    |
        | RESET                                                     | nothing else                                    |

    @id:monitoring/everycount/3 @must @since:7.0 @cmd:info @cmd:config-resetstat
    Scenario: INFO shows how many clients wait, listen and cache, and CONFIG RESETSTAT changes only what is counted
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "GET {k}none" sent to node A gives null
      And INFO clients on node A is noted
      And INFO stats on node A is noted
      When clients send to node A:
        | client   | command                         | reply                                            |
        | monitor  | MONITOR                         | simple "OK"                                      |
        | waiter   | BLPOP {k}l 0                    | nothing yet                                      |
        | reader   | XREAD BLOCK 0 STREAMS {k}x $    | nothing yet                                      |
        | cache    | CLIENT TRACKING ON              | simple "OK"                                      |
        | cache    | GET {k}s                        | null                                             |
        | listener | SUBSCRIBE news                  | array [bulk "subscribe", bulk "news", integer 1] |
        | other    | SUBSCRIBE news                  | array [bulk "subscribe", bulk "news", integer 1] |
        | other    | PSUBSCRIBE n*                   | array [bulk "psubscribe", bulk "n*", integer 2]  |
      Then INFO clients on node A has risen by:
        | field             | value |
        | connected_clients | 6     |
        | blocked_clients   | 2     |
        | tracking_clients  | 1     |
      And INFO stats on node A has risen by:
        | field                      | value |
        | pubsub_channels            | 1     |
        | pubsub_patterns            | 1     |
        | tracking_total_keys        | 1     |
        | total_connections_received | 6     |
      When a client sends to node A:
        | command                  | reply                  |
        | RPUSH {k}l a             | integer 1              |
        | SAVE                     | simple "OK"            |
        | SET {k}s x               | simple "OK"            |
        | GET {k}s                 | bulk "x"               |
        | GET                      | an error that begins with "ERR" |
        | CONFIG RESETSTAT         | simple "OK"            |
      Then INFO clients on node A has risen by:
        | field             | value |
        | connected_clients | 6     |
        | blocked_clients   | 1     |
        | tracking_clients  | 1     |
      And INFO stats on node A says:
        | field                      | value |
        | total_connections_received | 0     |
        | total_commands_processed   | from 1 to 9 |
        | total_error_replies        | 0     |
        | keyspace_hits              | 0     |
        | keyspace_misses            | 0     |
        | sync_full                  | 0     |
        | pubsub_channels            | 1     |
        | pubsub_patterns            | 1     |
      And INFO persistence on node A says:
        | field                       | value |
        | rdb_changes_since_last_save | 1     |
        | rdb_saves                   | 0     |
        | rdb_last_bgsave_status      | ok    |
      And INFO replication on node A says:
        | field            | value |
        | connected_slaves | 1     |

    @id:monitoring/everycount/4 @must @cmd:info @cmd:cluster-reset
    Scenario: A replica does not count as a client
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "PING" sent to node A gives simple "PONG"
      And INFO clients on node A is noted
      When a client sends "CLUSTER RESET" to node A1
      Then within 5 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 0     |
      And INFO clients on node A has risen by:
        | field             | value |
        | connected_clients | 0     |
