@area:distribution
Feature: What every write command does besides its reply
  The node names the write commands that it has, and each is tried.
  Source: WATCH; CLIENT TRACKING; Redis documentation, "Keyspace notifications" and "How Redis expires keys".

  Rule: A client learns of every change to a key that it watches, caches or listens to

    @id:distribution/everywrite/1 @must @since:7.0 @cmd:watch @cmd:exec @cmd:command
    Scenario: Every command that changes a watched key stops the transaction
      Given a cluster of 1 primary
      Then every write command on node A that changes a key stops the transactions that watch it, except:
        | request                | because                                   |
        | XSETID ...             | it leaves the entries of the stream alone |
        | XCFGSET ...            | it leaves the entries of the stream alone |
        | XADD ... IDMP ...      | a duplicate changes only its counters     |
        | XGROUP CREATE $1 ...   | it changes only consumer groups           |
        | XGROUP SETID ...       | it changes only consumer groups           |
        | XGROUP ...CONSUMER ... | it changes only consumer groups           |
        | XGROUP DESTROY ...     | it changes only consumer groups           |
        | XREADGROUP ...         | it changes only consumer groups           |
        | XACK...                | it changes only consumer groups           |
        | XNACK ...              | it changes only consumer groups           |
        | X...CLAIM ...          | it changes only consumer groups           |

    @id:distribution/everywrite/2 @must @since:7.0 @cmd:client-tracking @cmd:command
    Scenario: Every command that changes a cached key invalidates it
      Given a cluster of 1 primary
      Then every write command on node A that changes a key invalidates it for clients that cache it, except:
        | request                | because                                   |
        | XSETID ...             | it leaves the entries of the stream alone |
        | XCFGSET ...            | it leaves the entries of the stream alone |
        | XADD ... IDMP ...      | a duplicate changes only its counters     |
        | XGROUP CREATE $1 ...   | it changes only consumer groups           |
        | XGROUP SETID ...       | it changes only consumer groups           |
        | XGROUP ...CONSUMER ... | it changes only consumer groups           |
        | XGROUP DESTROY ...     | it changes only consumer groups           |
        | XREADGROUP ...         | it changes only consumer groups           |
        | XACK...                | it changes only consumer groups           |
        | XNACK ...              | it changes only consumer groups           |
        | X...CLAIM ...          | it changes only consumer groups           |

    @id:distribution/everywrite/3 @must @since:7.0 @needs:config @cmd:psubscribe @cmd:command
    Scenario: Every command that changes a key causes an event
      Given a cluster of 1 primary
      And "notify-keyspace-events" is set to "KA" on node A
      Then every write command on node A that changes a key causes an event, except:
        | request           | because                           |
        | FLUSH...          | no event is defined for it        |
        | XACK...           | it changes only pending entries   |
        | XNACK ...         | it changes only pending entries   |
        | XCLAIM ... JUSTID | it changes only pending entries   |
        | XCFGSET ...       | it changes only settings          |
        | XADD ... IDMP ... | a duplicate changes only counters |
        | V...              | vector sets have no events        |

    @id:distribution/everywrite/5 @must @since:7.0 @cmd:info @cmd:command
    Scenario: Every command that changes a key counts as a change since the last save
      Given a cluster of 1 primary
      Then every write command on node A that changes a key counts as a change since the last save

    @id:distribution/everywrite/6 @must @since:7.0 @needs:config @cmd:command
    Scenario: Every command that changes a key reaches the replica and the append-only file
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When every write command that nodes A and A1 know goes to node A
      Then within 5 node timeouts each replica holds the same data as its primary
      And the fields of hashes expire on nodes A and A1 at the same times
      When a client sends "DEBUG LOADAOF" to node A
      Then the reply is simple "OK"
      And within 5 node timeouts each replica holds the same data as its primary
      And the fields of hashes expire on nodes A and A1 at the same times

  Rule: An expired key that still exists is like a missing one

    @id:distribution/everywrite/4 @must @since:7.0 @cmd:debug @cmd:command
    Scenario: Every write command treats an expired key as missing
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "DEBUG SET-ACTIVE-EXPIRE 0" to node A
      Then every write command on node A treats an expired key as missing, except:
        | request        | because                       |
        | SPOP ...       | its reply is random           |
        | XADD ... * ... | its reply depends on the time |
      And "DEBUG SET-ACTIVE-EXPIRE 1" sent to node A gives simple "OK"
      And within 5 node timeouts each replica holds the same data as its primary

    @id:distribution/everywrite/8 @must @since:7.0 @cmd:debug @cmd:sunionstore @cmd:zunionstore @cmd:bitop @cmd:pfmerge @cmd:copy
    Scenario: Commands that combine keys omit an expired key, on the replica too
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                     | reply       |
        | DEBUG SET-ACTIVE-EXPIRE 0   | simple "OK" |
        | SADD {s}1 a                 | integer 1   |
        | SADD {s}2 b                 | integer 1   |
        | ZADD {s}3 1 a               | integer 1   |
        | ZADD {s}4 1 b               | integer 1   |
        | SET {s}5 aaa                | simple "OK" |
        | SET {s}6 b                  | simple "OK" |
        | PFADD {s}7 a                | integer 1   |
        | PFADD {s}8 b                | integer 1   |
        | RPUSH {s}9 1                | integer 1   |
        | PEXPIRE {s}1 1              | integer 1   |
        | PEXPIRE {s}3 1              | integer 1   |
        | PEXPIRE {s}5 1              | integer 1   |
        | PEXPIRE {s}7 1              | integer 1   |
        | PEXPIRE {s}9 1              | integer 1   |
        | DEBUG SLEEP 0.01            | simple "OK" |
        | SUNIONSTORE {s}10 {s}1 {s}2 | integer 1   |
        | ZUNIONSTORE {s}11 2 {s}3 {s}4 | integer 1 |
        | BITOP OR {s}12 {s}5 {s}6    | integer 1   |
        | PFMERGE {s}13 {s}7 {s}8     | simple "OK" |
        | PFCOUNT {s}13               | integer 1   |
        | SORT {s}9 STORE {s}14       | integer 0   |
        | DEBUG SET-ACTIVE-EXPIRE 1   | simple "OK" |
      Then within 5 node timeouts each replica holds the same data as its primary

    @id:distribution/everywrite/16 @must @needs:hexpire @cmd:client-pause @cmd:readonly
    Scenario: Read commands omit an expired field of a hash, on the primary and on its replica
      No field is deleted while writes are paused.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                        | reply             |
        | HSET {k}1 f v g w              | integer 2         |
        | HPEXPIRE {k}1 20 FIELDS 1 f    | array [integer 1] |
        | WAIT 1 5000                    | integer 1         |
        | CLIENT PAUSE 60000 WRITE       | simple "OK"       |
        | XREAD BLOCK 50 STREAMS {k}no $ | null array        |
        | HGET {k}1 f                    | null              |
        | HGETALL {k}1                   | array of 2        |
      And a client sends to node A1:
        | command                  | reply                  |
        | READONLY                 | simple "OK"            |
        | HGET {k}1 f              | null                   |
        | HMGET {k}1 f g           | array [null, bulk "w"] |
        | HEXISTS {k}1 f           | integer 0              |
        | HSTRLEN {k}1 f           | integer 0              |
        | HGETALL {k}1             | array of 2             |
        | HPTTL {k}1 FIELDS 2 f g  | array [integer -2, integer -1] |
      Then "CLIENT UNPAUSE" sent to node A gives simple "OK"

    @id:distribution/everywrite/7 @must @since:7.0 @cmd:client-pause @cmd:readonly
    Scenario: Every read command treats an expired key as missing, on the primary and on its replica
      No key is deleted while writes are paused.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                        | reply       |
        | SET {k}expired x PX 20         | simple "OK" |
        | WAIT 1 5000                    | integer 1   |
        | CLIENT PAUSE 60000 WRITE       | simple "OK" |
        | XREAD BLOCK 50 STREAMS {k}no $ | null array  |
      And a client sends "READONLY" to node A1
      Then each of these reads on node A gives the same for "{k}expired" as for "{k}none":
        | command                                           |
        | GET {k}expired                                    |
        | STRLEN {k}expired                                 |
        | GETRANGE {k}expired 0 -1                          |
        | MGET {k}expired                                   |
        | GETBIT {k}expired 1                               |
        | BITCOUNT {k}expired                               |
        | BITPOS {k}expired 1                               |
        | BITFIELD_RO {k}expired GET u8 0                   |
        | LCS {k}expired {k}expired                         |
        | EXISTS {k}expired                                 |
        | TYPE {k}expired                                   |
        | TTL {k}expired                                    |
        | PTTL {k}expired                                   |
        | EXPIRETIME {k}expired                             |
        | PEXPIRETIME {k}expired                            |
        | OBJECT ENCODING {k}expired                        |
        | OBJECT IDLETIME {k}expired                        |
        | DUMP {k}expired                                   |
        | TOUCH {k}expired                                  |
        | SORT_RO {k}expired                                |
        | LLEN {k}expired                                   |
        | LRANGE {k}expired 0 -1                            |
        | LINDEX {k}expired 0                               |
        | LPOS {k}expired e                                 |
        | SCARD {k}expired                                  |
        | SISMEMBER {k}expired e                            |
        | SMISMEMBER {k}expired e                           |
        | SMEMBERS {k}expired                               |
        | SRANDMEMBER {k}expired                            |
        | SSCAN {k}expired 0                                |
        | SUNION {k}expired                                 |
        | SINTER {k}expired                                 |
        | SDIFF {k}expired                                  |
        | SINTERCARD 1 {k}expired                           |
        | HGET {k}expired e                                 |
        | HMGET {k}expired e                                |
        | HGETALL {k}expired                                |
        | HKEYS {k}expired                                  |
        | HVALS {k}expired                                  |
        | HLEN {k}expired                                   |
        | HEXISTS {k}expired e                              |
        | HSTRLEN {k}expired e                              |
        | HRANDFIELD {k}expired                             |
        | HSCAN {k}expired 0                                |
        | ZCARD {k}expired                                  |
        | ZSCORE {k}expired e                               |
        | ZMSCORE {k}expired e                              |
        | ZRANK {k}expired e                                |
        | ZREVRANK {k}expired e                             |
        | ZRANGE {k}expired 0 -1                            |
        | ZREVRANGE {k}expired 0 -1                         |
        | ZRANGEBYSCORE {k}expired -inf +inf                |
        | ZRANGEBYLEX {k}expired - +                        |
        | ZCOUNT {k}expired -inf +inf                       |
        | ZLEXCOUNT {k}expired - +                          |
        | ZRANDMEMBER {k}expired                            |
        | ZSCAN {k}expired 0                                |
        | ZUNION 1 {k}expired                               |
        | ZINTER 1 {k}expired                               |
        | ZDIFF 1 {k}expired                                |
        | ZINTERCARD 1 {k}expired                           |
        | GEOPOS {k}expired e                               |
        | GEODIST {k}expired e f                            |
        | GEOHASH {k}expired e                              |
        | GEOSEARCH {k}expired FROMLONLAT 1 1 BYRADIUS 1 km |
        | GEORADIUS_RO {k}expired 1 1 1 km                  |
        | XLEN {k}expired                                   |
        | XRANGE {k}expired - +                             |
        | XREVRANGE {k}expired + -                          |
        | XREAD STREAMS {k}expired 0                        |
        | XINFO STREAM {k}expired                           |
      And each of these reads on node A1 gives the same for "{k}expired" as for "{k}none":
        | command                                           |
        | GET {k}expired                                    |
        | STRLEN {k}expired                                 |
        | GETRANGE {k}expired 0 -1                          |
        | MGET {k}expired                                   |
        | GETBIT {k}expired 1                               |
        | BITCOUNT {k}expired                               |
        | BITPOS {k}expired 1                               |
        | BITFIELD_RO {k}expired GET u8 0                   |
        | LCS {k}expired {k}expired                         |
        | EXISTS {k}expired                                 |
        | TYPE {k}expired                                   |
        | TTL {k}expired                                    |
        | PTTL {k}expired                                   |
        | EXPIRETIME {k}expired                             |
        | PEXPIRETIME {k}expired                            |
        | OBJECT ENCODING {k}expired                        |
        | OBJECT IDLETIME {k}expired                        |
        | DUMP {k}expired                                   |
        | TOUCH {k}expired                                  |
        | SORT_RO {k}expired                                |
        | LLEN {k}expired                                   |
        | LRANGE {k}expired 0 -1                            |
        | LINDEX {k}expired 0                               |
        | LPOS {k}expired e                                 |
        | SCARD {k}expired                                  |
        | SISMEMBER {k}expired e                            |
        | SMISMEMBER {k}expired e                           |
        | SMEMBERS {k}expired                               |
        | SRANDMEMBER {k}expired                            |
        | SSCAN {k}expired 0                                |
        | SUNION {k}expired                                 |
        | SINTER {k}expired                                 |
        | SDIFF {k}expired                                  |
        | SINTERCARD 1 {k}expired                           |
        | HGET {k}expired e                                 |
        | HMGET {k}expired e                                |
        | HGETALL {k}expired                                |
        | HKEYS {k}expired                                  |
        | HVALS {k}expired                                  |
        | HLEN {k}expired                                   |
        | HEXISTS {k}expired e                              |
        | HSTRLEN {k}expired e                              |
        | HRANDFIELD {k}expired                             |
        | HSCAN {k}expired 0                                |
        | ZCARD {k}expired                                  |
        | ZSCORE {k}expired e                               |
        | ZMSCORE {k}expired e                              |
        | ZRANK {k}expired e                                |
        | ZREVRANK {k}expired e                             |
        | ZRANGE {k}expired 0 -1                            |
        | ZREVRANGE {k}expired 0 -1                         |
        | ZRANGEBYSCORE {k}expired -inf +inf                |
        | ZRANGEBYLEX {k}expired - +                        |
        | ZCOUNT {k}expired -inf +inf                       |
        | ZLEXCOUNT {k}expired - +                          |
        | ZRANDMEMBER {k}expired                            |
        | ZSCAN {k}expired 0                                |
        | ZUNION 1 {k}expired                               |
        | ZINTER 1 {k}expired                               |
        | ZDIFF 1 {k}expired                                |
        | ZINTERCARD 1 {k}expired                           |
        | GEOPOS {k}expired e                               |
        | GEODIST {k}expired e f                            |
        | GEOHASH {k}expired e                              |
        | GEOSEARCH {k}expired FROMLONLAT 1 1 BYRADIUS 1 km |
        | GEORADIUS_RO {k}expired 1 1 1 km                  |
        | XLEN {k}expired                                   |
        | XRANGE {k}expired - +                             |
        | XREVRANGE {k}expired + -                          |
        | XREAD STREAMS {k}expired 0                        |
        | XINFO STREAM {k}expired                           |
      And "CLIENT UNPAUSE" sent to node A gives simple "OK"

  Rule: Every key and every function is the same after it was saved, loaded, copied or moved

    @id:distribution/everywrite/9 @must @since:7.0 @needs:config @cmd:debug @cmd:copy @cmd:dump @cmd:restore @cmd:bgrewriteaof
    Scenario: Every value survives its copy, its dump, an RDB file and an append-only file of each kind
      Given a cluster of 1 primary where "appendonly" is "yes"
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When node A has the results of every write command, and edge cases of every type
      And a client sends "DEBUG RELOAD" to node A
      Then every key and function on node A is as it was
      When a client sends "DEBUG LOADAOF" to node A
      Then every key and function on node A is as the same writes leave it
      When every key and function on node A is noted
      And each key on node A is replaced by its copy
      Then every key and function on node A is as it was
      When each key on node A is replaced by its restored dump
      Then every key and function on node A is as it was
      When node A loses the keys that an append-only file of commands cannot keep
      And "aof-use-rdb-preamble" is set to "no" on node A
      And a client sends "BGREWRITEAOF" to node A
      Then within 10 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When a client sends "DEBUG LOADAOF" to node A
      Then every key and function on node A is as it was
      When a client sends "FUNCTION FLUSH" to node A
      Then the reply is simple "OK"

    @id:distribution/everywrite/10 @must @since:7.0 @needs:config @needs:stop @needs:restart @cmd:shutdown
    Scenario: Every value survives a restart with an RDB file
      Given a cluster of 1 primary
      And "save" is set to "3600 1" on node A
      When node A has the results of every write command, and edge cases of every type
      And node A is stopped
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And every key and function on node A is as it was
      When a client sends "FUNCTION FLUSH" to node A
      Then the reply is simple "OK"

    @id:distribution/everywrite/11 @must @since:7.0 @cmd:cluster-replicate @cmd:migrate @cmd:client-kill
    Scenario: Every value is the same on a replica, after a resynchronization of each kind, and on another primary
      Given a cluster of 2 primaries with 1 replica each and 1 node without slots
      And every replica is in sync
      When a client sends "CLIENT KILL TYPE replica" to node A
      And node A has the results of every write command, and edge cases of every type
      Then within 10 node timeouts every replica is in sync with its primary
      And every key and function on node A1 is as the same writes leave it
      When a client sends "CLUSTER REPLICATE <A.id>" to node C
      Then the reply is simple "OK"
      And within 15 node timeouts every replica is in sync with its primary
      And every key and function on node C is as it was
      When slots 0-0 are moved from node A to node B
      Then every key on node B is as it was, but may expire a second later
      And within 10 node timeouts every replica is in sync with its primary
      And every key on node B1 is as it was, but may expire a second later
      When a client sends "FUNCTION FLUSH" to node A
      Then the reply is simple "OK"

    @id:distribution/everywrite/12 @must @needs:atomic-moves @cmd:cluster-migration @cmd:cluster-migrateslots
    Scenario: Every value is the same after an atomic migration of its slot
      Given a cluster of 2 primaries with 1 replica each
      And every replica is in sync
      When node A has the results of every write command, and edge cases of every type
      And node A loses the keys that an append-only file of commands cannot keep
      And slots 0-0 are moved atomically from node A to node B
      Then every key on node B is as it was
      And within 10 node timeouts every replica is in sync with its primary
      And every key on node B1 is as it was
      When a client sends "FUNCTION FLUSH" to node A
      Then the reply is simple "OK"

  Rule: A request that is refused, or whose condition is not met, changes nothing

    @id:distribution/everywrite/13 @must @since:7.0 @needs:config @cmd:expire @cmd:set @cmd:zadd
    Scenario: A write command whose condition is not met changes no key, and nobody is told of it
      Given a cluster of 1 primary
      And "notify-keyspace-events" is set to "KA" on node A
      Then no write command on node A changes anything if a condition is not met

    @id:distribution/everywrite/14 @must @since:7.0 @needs:config @cmd:command @cmd:copy
    Scenario: A write command that meets a key of another type changes no key, and nobody is told of it
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "notify-keyspace-events" is set to "KA" on node A
      Then no write command on node A changes anything if a key has another type, except:
        | request | because                                                    |
        | V... | Redis invalidates the key, although it refuses the request |
      And within 5 node timeouts each replica holds the same data as its primary

  Rule: A command does the same in a transaction, a script and a function, and a read command on a replica

    @id:distribution/everywrite/15 @must @since:7.0 @needs:config @cmd:multi @cmd:eval @cmd:fcall @cmd:readonly
    Scenario: Every write command does the same in every way, also for the replica and the append-only file
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      Then every write command on node A does the same in MULTI, a script and a function as alone, except:
        | request           | because                               |
        | SPOP ...          | its effect is random                  |
        | XADD ... IDMP ... | its effect depends on the time        |
        | FLUSH...          | it deletes the keys of the other ways |
      When every key and function on node A is noted
      Then within 10 node timeouts every replica is in sync with its primary
      And every key and function on node A1 is as the same writes leave it
      And every read command on node A1 gives what it gives on node A
      When a client sends "DEBUG LOADAOF" to node A
      Then every key and function on node A is as the same writes leave it
