@area:failure
Feature: What outlives a restart, a snapshot and a new role
  Keys, functions and the replication history are saved and replicated. Users, settings, scripts and counters belong to
  the process.
  Source: rdb.c, aof.c and replication.c of Redis; Redis documentation, "Persistence" and "Replication"; SHUTDOWN.

  Rule: Streams, times to live and functions are the same after a restart, on a new replica and after its takeover

    @id:failure/survival/1 @must @since:7.0 @needs:kill @needs:restart @cmd:debug @cmd:save @cmd:xinfo-stream
    Scenario Outline: Streams with groups, times to live and functions are the same after <what>
      The last entries of the stream are deleted, so its last id is greater than that of any entry.

      Given a cluster of 1 primary and 1 node without slots
      When a client sends to node A:
        | command                                                                                | reply       |
        | SET {k}1 x                                                                             | simple "OK" |
        | PEXPIREAT {k}1 5000000000123                                                           | integer 1   |
        | EVAL "for i = 1, 6 do redis.call('XADD', KEYS[1], '7-' .. i, 'a', i) end" 1 {k}x       | null        |
        | XGROUP CREATE {k}x g 0                                                                 | simple "OK" |
        | XGROUP CREATECONSUMER {k}x g idle                                                      | integer 1   |
        | XREADGROUP GROUP g me COUNT 3 STREAMS {k}x >                                           | array of 1  |
        | XCLAIM {k}x g you 0 7-2 RETRYCOUNT 9 JUSTID                                            | array of 1  |
        | XACK {k}x g 7-1                                                                        | integer 1   |
        | XDEL {k}x 7-5 7-6                                                                      | integer 2   |
        | XGROUP CREATE {k}x late $                                                              | simple "OK" |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "lib" |
        | SAVE                                                                                   | simple "OK" |
      And "aof-use-rdb-preamble" is set to "no" on node A
      And "appendonly" is set to "<append-only>" on node A
      And within 8 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When <event>
      Then within 10 node timeouts "FCALL one 0" sent to node <node> gives integer 1
      And within 10 node timeouts the key count of node <node> is 2
      And within 5 node timeouts every node reports cluster_state "ok"
      And a client sends to node <node>:
        | command                       | reply                                                  |
        | READONLY                      | simple "OK"                                            |
        | PEXPIRETIME {k}1              | integer 5000000000123                                  |
        | XINFO STREAM {k}x             | a map where "length" is integer 4                      |
        | XINFO STREAM {k}x             | a map where "last-generated-id" is bulk "7-6"          |
        | XINFO STREAM {k}x             | a map where "max-deleted-entry-id" is bulk "7-6"       |
        | XINFO STREAM {k}x             | a map where "entries-added" is integer 6               |
        | EVAL_RO "local g = redis.call('XINFO', 'GROUPS', KEYS[1]) return {g[1][4], g[1][8], g[1][10], g[2][8]}" 1 {k}x | array [integer 3, bulk "7-3", integer 3, bulk "7-6"] |
        | XPENDING {k}x g               | array [integer 2, bulk "7-2", bulk "7-3", array [array [bulk "me", bulk "1"], array [bulk "you", bulk "1"]]] |
        | XPENDING {k}x g 7-2 7-2 1 you | array [array [bulk "7-2", bulk "you", anything, integer 9]] |
      And INFO persistence on node <node> says:
        | field                       | value |
        | rdb_changes_since_last_save | 0     |
        | rdb_last_load_keys_loaded   | <loaded> |

      When a client sends to node A:
        | command        | reply       |
        | FLUSHALL       | simple "OK" |
        | FUNCTION FLUSH | simple "OK" |
      Then within 5 node timeouts "SAVE" sent to node A gives simple "OK"

      Examples:
        | what                          | event                                               | node | append-only | loaded |
        | DEBUG RELOAD                  | a client sends "DEBUG RELOAD" to node A             | A    | no          | 2      |
        | a restart                     | node A is restarted                                 | A    | no          | 2      |
        | a full resync                 | a client sends "CLUSTER REPLICATE <A.id>" to node B | B    | no          | 2      |
        | DEBUG LOADAOF                 | a client sends "DEBUG LOADAOF" to node A            | A    | yes         | 0      |

    @id:failure/survival/2 @must @since:7.0 @needs:append-only @needs:config @needs:kill @needs:restart @cmd:function-load
    Scenario: Functions, groups and flushes are the same when the append-only file is loaded after a kill
      Given a cluster of 1 primary
      And "appendfsync" is set to "always" on node A
      When a client sends to node A:
        | command                                                                                  | reply        |
        | FUNCTION LOAD REPLACE "#!lua name=old\nredis.register_function('old', function() return 1 end)" | bulk "old"   |
        | SET {k}1 x                                                                               | simple "OK"  |
        | FLUSHALL                                                                                 | simple "OK"  |
        | FUNCTION FLUSH                                                                           | simple "OK"  |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function('one', function() return 1 end)" | bulk "lib"   |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function('two', function() return 2 end)" | bulk "lib" |
        | XGROUP CREATE {k}x g $ MKSTREAM                                                          | simple "OK"  |
        | XADD {k}x 7-1 a b                                                                        | bulk "7-1"   |
        | XREADGROUP GROUP g me STREAMS {k}x >                                                     | array of 1   |
        | XDEL {k}x 7-1                                                                            | integer 1    |
        | SET {k}2 x PXAT 5000000000123                                                            | simple "OK"  |
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And a client sends to node A:
        | command            | reply                                                           |
        | KEYS *             | array of 2                                                      |
        | PEXPIRETIME {k}2   | integer 5000000000123                                           |
        | XPENDING {k}x g    | array [integer 1, bulk "7-1", bulk "7-1", anything]             |
        | XADD {k}x 7-1 a b  | an error that begins with "ERR The ID specified in XADD is equal or smaller" |
        | FUNCTION LIST      | array of 1                                                      |
        | FCALL two 0        | integer 2                                                       |
        | FUNCTION FLUSH     | simple "OK"                                                     |

    @id:failure/survival/3 @must @needs:hexpire @needs:config @cmd:hpexpireat @cmd:debug
    Scenario: Hash fields keep their times to live in both kinds of file, on a new replica and after its takeover
      Given a cluster of 1 primary and 1 node without slots
      When a client sends to node A:
        | command                                        | reply             |
        | HSET {k}1 a 1 b 2 c 3                          | integer 3         |
        | HPEXPIREAT {k}1 5000000000123 FIELDS 1 a       | array [integer 1] |
        | HPEXPIREAT {k}1 5000000000456 FIELDS 1 b       | array [integer 1] |
        | DEBUG RELOAD                                   | simple "OK"       |
        | HPEXPIRETIME {k}1 FIELDS 3 a b c               | array [integer 5000000000123, integer 5000000000456, integer -1] |
        | HGETALL {k}1                                   | array of 6        |
        | TTL {k}1                                       | integer -1        |
      And "aof-use-rdb-preamble" is set to "no" on node A
      And "appendonly" is set to "yes" on node A
      Then within 8 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When a client sends to node A:
        | command                          | reply       |
        | DEBUG LOADAOF                    | simple "OK" |
        | HPEXPIRETIME {k}1 FIELDS 3 a b c | array [integer 5000000000123, integer 5000000000456, integer -1] |
      And a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 10 node timeouts the key count of node B is 1
      And a client sends to node B:
        | command                          | reply       |
        | READONLY                         | simple "OK" |
        | HPEXPIRETIME {k}1 FIELDS 3 a b c | array [integer 5000000000123, integer 5000000000456, integer -1] |
      And within 5 node timeouts "CLUSTER FAILOVER TAKEOVER" sent to node B gives simple "OK"
      And within 5 node timeouts "HPEXPIRE {k}1 1 FIELDS 1 a" sent to node B gives array [integer 1]
      And within 5 node timeouts "HLEN {k}1" sent to node B gives integer 2
      And "HPEXPIRETIME {k}1 FIELDS 2 b c" sent to node B gives array [integer 5000000000456, integer -1]

  Rule: What a node has only in memory is gone after a restart, and is not replicated

    @id:failure/survival/4 @must @since:7.0 @needs:config @needs:kill @needs:restart @cmd:acl-setuser @cmd:script-exists
    Scenario: Users, settings, scripts, slow log and counters outlive everything but a restart, and stay on their node
      Given a cluster of 1 primary and 1 node without slots
      And a client subscribes to channel "news" on node B
      When a client sends to node B:
        | command                                                                                | reply       |
        | ACL SETUSER app on >secret ~* &* +@all                                                 | simple "OK" |
        | CONFIG SET slowlog-max-len 7 slowlog-log-slower-than 0                                 | simple "OK" |
        | SCRIPT LOAD "return 4711"                                                                 | bulk "a379996efd4e803cfec8bbc57f0a52b304b12e48" |
        | CLUSTER REPLICATE <A.id>                                                               | simple "OK" |
      Then within 10 node timeouts every replica is in sync with its primary
      When a client sends to node A:
        | command                                                | reply             |
        | ACL GETUSER app                                        | null              |
        | SCRIPT EXISTS a379996efd4e803cfec8bbc57f0a52b304b12e48 | array [integer 0] |
        | SET {k}1 x                                             | simple "OK"       |
        | WAIT 1 5000                                            | integer 1         |
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node B
      Then within 5 node timeouts every node lists A as a replica of B
      When a client sends to node B:
        | command                                                | reply                                  |
        | FLUSHALL                                               | simple "OK"                            |
        | DEBUG RELOAD                                           | simple "OK"                            |
        | CONFIG RESETSTAT                                       | simple "OK"                            |
        | CLUSTER RESET HARD                                     | simple "OK"                            |
        | SCRIPT EXISTS a379996efd4e803cfec8bbc57f0a52b304b12e48 | array [integer 1]                      |
        | CONFIG GET slowlog-max-len                             | array [bulk "slowlog-max-len", bulk "7"] |
        | SLOWLOG LEN                                            | integer 7                              |
        | AUTH app secret                                        | simple "OK"                            |
        | PUBLISH news x                                         | integer 1                              |
      Then within 1 node timeout the subscriber receives "x" on channel "news"
      When node B is killed
      And node B is restarted
      Then a client sends to node B:
        | command                                                | reply                                      |
        | SCRIPT EXISTS a379996efd4e803cfec8bbc57f0a52b304b12e48 | array [integer 0]                          |
        | CONFIG GET slowlog-max-len                             | array [bulk "slowlog-max-len", bulk "128"] |
        | SLOWLOG LEN                                            | integer from 0 to 5                                |
        | ACL GETUSER app                                        | null                                       |

  Rule: SHUTDOWN saves if it is told to, or if there are save points

    @id:failure/survival/5 @must @needs:config @needs:kill @needs:restart @cmd:shutdown
    Scenario Outline: SHUTDOWN <how> with save "<points>" leaves the keys of <left> save
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                | reply       |
        | SET {k}1 x             | simple "OK" |
        | SAVE                   | simple "OK" |
        | CONFIG SET save "<points>" | simple "OK" |
        | SET {k}2 x             | simple "OK" |
      And a client sends the bytes "SHUTDOWN <how>\r\n" to node A
      Then within 5 node timeouts the connection is closed
      When node A is restarted
      Then within 5 node timeouts the key count of node A is <keys>

      Examples:
        | how    | points | left    | keys |
        | NOSAVE | 3600 1 | the last | 1   |
        | SAVE   |        | its own | 2    |
        |        | 3600 9 | its own | 2    |
        |        |        | the last | 1   |

  Rule: A primary that restarts with older data gives it to its replicas

    @id:failure/survival/6 @must @since:7.0 @needs:kill @needs:restart @cmd:save @cmd:psync
    Scenario: When a primary restarts from an old RDB file before it is replaced, its replica has the old data too
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                                                                                | reply       |
        | FUNCTION FLUSH                                                                         | simple "OK" |
        | SET {k}1 old                                                                           | simple "OK" |
        | SAVE                                                                                   | simple "OK" |
        | MSET {k}1 new {k}2 new                                                                 | simple "OK" |
        | FUNCTION LOAD "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "lib" |
        | WAIT 1 5000                                                                            | integer 1   |
      And INFO replication on node A is noted
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts every replica is in sync with its primary
      And within 5 node timeouts the key counts of nodes A, A1 are 1
      And a read-only client of node A1 reads "old" from key "{k}1"
      And "FUNCTION LIST" sent to node A1 gives array of 0
      And INFO replication on node A has another master_replid than was noted on node A

  Rule: A new primary has a new replication id, and keeps the previous one up to its takeover

    @id:failure/survival/7 @must @cmd:cluster-failover @cmd:cluster-reset @cmd:info
    Scenario: The replication id changes with a takeover and with a reset of a replica, not with FLUSHALL
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And INFO replication on every node is noted
      When a client sends to node A:
        | command     | reply       |
        | SET {k}1 x   | simple "OK" |
        | DEBUG RELOAD | simple "OK" |
        | FLUSHALL     | simple "OK" |
        | WAIT 1 5000  | integer 1   |
      Then INFO replication on node A1 has as master_replid the master_replid that was noted on node A
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then INFO replication on node A1 has another master_replid than was noted on node A1
      And INFO replication on node A1 has as master_replid2 the master_replid that was noted on node A
      And within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      And INFO replication on nodes A, A1 agrees on master_replid
      And INFO replication on nodes A, A1 agrees on master_replid2
      And INFO replication on nodes A, A1 agrees on second_repl_offset
      When INFO replication on node A is noted
      And a client sends "CLUSTER RESET" to node A
      Then INFO replication on node A has another master_replid than was noted on node A
      And INFO replication on node A says:
        | field            | value  |
        | role             | master |
        | connected_slaves | 0      |

    @id:failure/survival/8 @must @since:7.0 @needs:config @needs:stop @needs:restart @cmd:shutdown
    Scenario: A primary that restarts from its RDB file keeps its offset, and its replication id as the second one
      Given a cluster of 1 primary with 1 replica each
      And "save" is set to "3600 1" on node A
      And 20 keys in slot 866 with values from 1000 to 1000 bytes
      And every replica is in sync
      And INFO replication on node A is noted
      When node A is stopped
      And node A is restarted
      Then within 10 node timeouts INFO replication on node A has as master_replid2 the master_replid that was noted on node A
      And INFO replication on node A has another master_replid than was noted on node A
      And INFO replication on node A says:
        | field              | value                 |
        | master_repl_offset | from 20000 to 999999999 |
        | second_repl_offset | from 20000 to 999999999 |

  Rule: What clients have begun on a replica goes on after its takeover

    @id:failure/survival/9 @must @since:6.2 @cmd:cluster-failover @cmd:watch @cmd:xread @cmd:client-tracking
    Scenario: Transactions, blocked readers and caches of a replica go on after it has taken over
      Given a cluster of 1 primary with 1 replica each
      And keys "{k}1", "{k}2" hold "x"
      And "XADD {k}x 1-1 a b" sent to node A gives bulk "1-1"
      And every replica is in sync
      When a client sends to node A1:
        | command         | reply           |
        | READONLY        | simple "OK"     |
        | WATCH {k}1      | simple "OK"     |
        | MULTI           | simple "OK"     |
        | GET {k}1        | simple "QUEUED" |
      And a client caches what "GET {k}2" gives on node A1
      And a client sends the bytes "READONLY\r\n" to node A1
      Then the answer is simple "OK"
      When the client sends the rest, "XREAD BLOCK 0 STREAMS {k}x $\r\n"
      And another client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      When the first client sends to node A1:
        | command  | reply                         |
        | SET {k}3 x | simple "QUEUED"             |
        | EXEC     | array [bulk "x", simple "OK"] |
      And another client sends to node A1:
        | command           | reply       |
        | SET {k}2 y        | simple "OK" |
        | XADD {k}x 1-2 a b | bulk "1-2"  |
      Then within 1 node timeout the answer is array of 1
      And within 1 node timeout the client is told to forget "{k}2"

    @id:failure/survival/11 @must @since:6.2 @cmd:cluster-failover @cmd:monitor
    Scenario: A client that monitors a replica is shown the writes of the primary, and those of clients after the takeover
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends the bytes "MONITOR\r\n" to node A1
      Then the answer is simple "OK"
      When a client sends "SET {k}1 x" to node A
      Then within 1 node timeout MONITOR shows "SET {k}1 x"
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      And a client sends "SET {k}2 y" to node A1
      Then within 1 node timeout MONITOR shows "SET {k}2 y"

    @id:failure/survival/12 @must @since:7.0 @needs:config @cmd:cluster-failover @cmd:info
    Scenario: A key that expired before a takeover is deleted and counted by the new primary, with an event
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "CONFIG RESETSTAT" sent to node A1 gives simple "OK"
      And "notify-keyspace-events" is set to "Ex" on node A1
      And a client subscribes to channel "__keyevent@0__:expired" on node A1
      When a client sends to node A:
        | command                   | reply       |
        | DEBUG SET-ACTIVE-EXPIRE 0 | simple "OK" |
        | SET {k}1 x                | simple "OK" |
        | SET {k}short x PX 20      | simple "OK" |
        | WAIT 1 5000               | integer 1   |
      Then the key count of node A1 is 2
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then within 5 node timeouts the subscriber receives "{k}short" on channel "__keyevent@0__:expired"
      And within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts the key counts of nodes A, A1 are 1
      And INFO stats on node A1 says:
        | field        | value |
        | expired_keys | 1     |

  Rule: A node that has changed its role restarts with the data of both roles

    @id:failure/survival/13 @must @since:7.0 @needs:append-only @needs:config @needs:kill @needs:restart @cmd:cluster-failover
    Scenario: The append-only file of a replica that took over has the writes of its primary and its own
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "appendfsync" is set to "always" on nodes A, A1
      When a client sends to node A:
        | command | reply |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function('one', function() return 1 end)" | bulk "lib" |
        | SET {k}1 x  | simple "OK" |
        | SET {k}2 x  | simple "OK" |
        | WAIT 1 5000 | integer 1   |
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      And a client sends to node A1:
        | command       | reply       |
        | DEL {k}2      | integer 1   |
        | FCALL one 0   | integer 1   |
        | MSET {k}3 x {k}4 x | simple "OK" |
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts the key count of node A is 3
      When nodes A, A1 are killed together
      And node A1 is restarted
      And node A is restarted
      Then within 5 node timeouts the key counts of nodes A, A1 are 3
      And "FCALL one 0" sent to node A1 gives integer 1

    @id:failure/survival/14 @must @since:7.0 @needs:kill @needs:restart @cmd:save @cmd:psync
    Scenario: A replica that restarts from its RDB file and continues has the functions and groups in the file
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command | reply |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "lib" |
        | XGROUP CREATE {k}x g $ MKSTREAM | simple "OK" |
        | WAIT 1 5000                     | integer 1   |
        | CONFIG RESETSTAT                | simple "OK" |
      And a client sends "SAVE" to node A1
      And node A1 is killed
      And a client sends "XADD {k}x 1-1 a b" to node A
      And node A1 is restarted
      Then within 10 node timeouts every replica is in sync with its primary
      And INFO stats on node A says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 1     |
      And a client sends to node A1:
        | command              | reply       |
        | FCALL one 0          | integer 1   |
        | READONLY             | simple "OK" |
        | XLEN {k}x            | integer 1   |
        | XINFO GROUPS {k}x    | array of 1  |
      And "FUNCTION FLUSH" sent to node A gives simple "OK"

  Rule: CONFIG RESETSTAT resets the counters, and nothing that others depend on

    @id:failure/survival/15 @must @since:7.0 @needs:config @cmd:config-resetstat
    Scenario: CONFIG RESETSTAT resets commands, errors, hits and expired keys, but not the slow log, keys or offset
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command                              | reply                                  |
        | SAVE                                 | simple "OK"                            |
        | CONFIG SET slowlog-log-slower-than 0 | simple "OK"                            |
        | SET {k}1 x                           | simple "OK"                            |
        | GET {k}1                             | bulk "x"                               |
        | GET {k}none                          | null                                   |
        | SET {k}short x PXAT 1                | simple "OK"                            |
        | GET {k}short                         | null                                   |
        | LPUSH {k}1 x                         | an error that begins with "WRONGTYPE"  |
        | WAIT 1 5000                          | integer 1                              |
        | CONFIG SET slowlog-log-slower-than -1 | simple "OK"                           |
        | CONFIG RESETSTAT                     | simple "OK"                            |
        | SET {k}2 x                           | simple "OK"                            |
        | LPUSH {k}1 x                         | an error that begins with "WRONGTYPE"  |
        | SLOWLOG LEN                          | integer from 6 to 128                  |
      Then INFO stats on node A says:
        | field                    | value        |
        | keyspace_hits            | 0            |
        | keyspace_misses          | 0            |
        | expired_keys             | 0            |
        | total_error_replies      | 1            |
        | sync_full                | 0            |
      And INFO commandstats on node A says:
        | field         | value                  |
        | cmdstat_set   | calls=1,...            |
        | cmdstat_lpush | calls=1,...,failed_calls=1... |
      And INFO errorstats on node A says:
        | field               | value   |
        | errorstat_WRONGTYPE | count=1 |
      And INFO persistence on node A says:
        | field                       | value |
        | rdb_saves                   | 0     |
        | rdb_changes_since_last_save | from 2 to 9 |

  Rule: A save that fails changes nothing that was saved before

    @id:failure/survival/10 @must @needs:full-disk @needs:kill @needs:restart @cmd:save
    Scenario: After a SAVE on a full disk, a node restarts with the keys of the previous one
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2" hold "x"
      And "SAVE" sent to node A gives simple "OK"
      When the disk of node A is full
      And a client sends to node A:
        | command                                                             | reply                           |
        | EVAL "redis.call('SET', KEYS[1], string.rep('x', 900000))" 1 {k}3   | null                            |
        | SAVE                                                                | an error that begins with "ERR" |
        | DBSIZE                                                              | integer 3                       |
      And node A is killed
      And the disk of node A has free space again
      And node A is restarted
      Then within 5 node timeouts the key count of node A is 2

    @id:failure/survival/16 @must @since:7.0 @needs:config @needs:kill @needs:restart @cmd:bgsave @cmd:flushall @cmd:debug
    Scenario: A BGSAVE that is interrupted by FLUSHALL or by a kill does not replace the RDB file
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2", "{k}3" hold "x"
      And "save" is set to "3600 1" on node A
      And "rdb-key-save-delay" is set to "50000" on node A
      When a client sends to node A:
        | command  | reply       |
        | BGSAVE   | anything    |
        | FLUSHALL | simple "OK" |
      Then within 5 node timeouts INFO persistence on node A says:
        | field                  | value |
        | rdb_bgsave_in_progress | 0     |
      When a client sends to node A:
        | command             | reply       |
        | DEBUG RELOAD NOSAVE | simple "OK" |
        | DBSIZE              | integer 0   |
        | SET {k}1 x          | simple "OK" |
        | SAVE                | simple "OK" |
        | SET {k}2 x          | simple "OK" |
      And "rdb-key-save-delay" is set to "60000000" on node A
      And a client sends "BGSAVE" to node A
      And node A is killed
      And node A is restarted
      Then within 5 node timeouts the key count of node A is 1

    @id:failure/survival/17 @must @since:7.0 @needs:config @needs:config-file @needs:kill @needs:restart @cmd:config-rewrite
    Scenario: After CONFIG REWRITE, a killed node has its users again, and loads the append-only file that it began
      Given a cluster of 1 primary
      And key "{k}1" holds "x"
      And "appendonly" is set to "yes" on node A
      And "appendfsync" is set to "always" on node A
      And within 8 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When a client sends to node A:
        | command       | reply       |
        | SET {k}1 y    | simple "OK" |
        | DEBUG LOADAOF | simple "OK" |
      Then INFO persistence on node A says:
        | field                       | value |
        | rdb_changes_since_last_save | 0     |
      When a client sends to node A:
        | command                                          | reply       |
        | ACL SETUSER app on >secret ~{k}* resetchannels +get +readonly | simple "OK" |
        | ACL SETUSER off off nopass                       | simple "OK" |
        | CONFIG REWRITE                                   | simple "OK" |
        | ACL SETUSER late on nopass                       | simple "OK" |
        | SET {k}2 x                                       | simple "OK" |
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And a client sends to node A:
        | command          | reply                                 |
        | DBSIZE           | integer 2                             |
        | ACL GETUSER late | null                                  |
        | AUTH off x       | an error that begins with "WRONGPASS" |
        | AUTH app wrong   | an error that begins with "WRONGPASS" |
        | AUTH app secret  | simple "OK"                           |
        | GET {k}2         | bulk "x"                              |
        | GET other        | an error that begins with "NOPERM"    |
        | SET {k}2 y       | an error that begins with "NOPERM"    |

    @id:failure/survival/18 @must @since:7.0 @needs:full-disk @needs:config @cmd:psync @cmd:client-kill
    Scenario: A replica whose disk was full during a full resync has all data once there is room again
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-diskless-sync-delay" is set to "0" on node A
      And key "{k}1" holds "x"
      When the disk of node A1 is full
      And a client sends to node A:
        | command                  | reply       |
        | DEBUG CHANGE-REPL-ID     | simple "OK" |
        | CLIENT KILL TYPE replica | integer 1   |
        | SET {k}2 x               | simple "OK" |
      Then for 1 node timeout the key count of node A is 2
      When the disk of node A1 has free space again
      Then within 15 node timeouts the key count of node A1 is 2
      And within 10 node timeouts every replica is in sync with its primary

    @id:failure/survival/19 @must @needs:wipe @cmd:save @cmd:bgsave
    Scenario: A node whose directory has been removed cannot save, and goes on serving
      Given a cluster of 1 primary
      And key "{k}1" holds "x"
      When the folder of node A is deleted
      And a client sends to node A:
        | command    | reply                           |
        | SAVE       | an error that begins with "ERR" |
        | SET {k}2 x | simple "OK"                     |
        | DBSIZE     | integer 2                       |

    @id:failure/survival/20 @must @core @since:7.0 @needs:config @needs:kill @needs:restart @cmd:config-set
    Scenario: Without CONFIG REWRITE, a killed node ignores the append-only file that it began, and loads its RDB file
      Given a cluster of 1 primary
      And key "{k}1" holds "x"
      And "SAVE" sent to node A gives simple "OK"
      And "appendonly" is set to "yes" on node A
      And "appendfsync" is set to "always" on node A
      And within 8 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When keys "{k}2", "{k}3" hold "x"
      And node A is killed
      And node A is restarted
      Then within 5 node timeouts the key count of node A is 1
      And INFO persistence on node A says:
        | field                       | value |
        | aof_enabled                 | 0     |
        | rdb_changes_since_last_save | 0     |

    @id:failure/survival/21 @must @needs:hexpire @cmd:hpexpire @cmd:debug
    Scenario: Hash fields that had expired before DEBUG RELOAD are deleted after it, and so is a hash without any other
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                       | reply                         |
        | DEBUG SET-ACTIVE-EXPIRE 0     | simple "OK"                   |
        | HSET {k}1 a 1 b 2 c 3         | integer 3                     |
        | HSET {k}2 a 1 b 2             | integer 2                     |
        | HPEXPIRE {k}1 1 FIELDS 1 a    | array [integer 1]             |
        | HPEXPIRE {k}2 1 FIELDS 2 a b  | array [integer 1, integer 1]  |
        | HEXPIRE {k}1 1000 FIELDS 1 b  | array [integer 1]             |
        | DEBUG SLEEP 0.01              | simple "OK"                   |
        | DEBUG RELOAD                  | simple "OK"                   |
        | DEBUG SET-ACTIVE-EXPIRE 1     | simple "OK"                   |
      Then within 3 node timeouts the key count of node A is 1
      And within 3 node timeouts "HLEN {k}1" sent to node A gives integer 2
      And "HMGET {k}1 a b c" sent to node A gives array [null, bulk "2", bulk "3"]

  Rule: A replica answers LOADING until it has loaded the snapshot

    @id:failure/survival/22 @must @since:7.0 @needs:config @cmd:cluster-replicate @cmd:info
    Scenario: While a replica loads a snapshot, it answers LOADING, and afterwards it has every key
      Given a cluster of 1 primary and 1 node without slots
      And 20 keys in slot 866 with values from 2000 to 2000 bytes
      And "loading-process-events-interval-bytes" is set to "1024" on node B
      And "key-load-delay" is set to "300000" on node B
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 10 node timeouts "DBSIZE" sent to node B gives an error that begins with "LOADING"
      And INFO persistence on node B says:
        | field   | value |
        | loading | 1     |
      When "key-load-delay" is set to "0" on node B
      Then within 10 node timeouts the key count of node B is 20

    # Redis does not do this if a module has not declared that it can cope.
    @id:failure/survival/23 @must @since:7.0 @needs:config @needs:no-modules @cmd:psync @cmd:client-kill
    Scenario: With repl-diskless-load swapdb, a replica answers with its old data while it loads the new data
      Given a cluster of 1 primary with 1 replica each
      And keys "{k}1", "{k}2", "{k}3" hold "old"
      And every replica is in sync
      And "repl-backlog-size" is set to "16384" on node A
      And "repl-diskless-sync-delay" is set to "0" on node A
      And "rdbcompression" is set to "no" on node A
      And "repl-diskless-load" is set to "swapdb" on node A1
      And "loading-process-events-interval-bytes" is set to "1024" on node A1
      And "key-load-delay" is set to "300000" on node A1
      When a client sends to node A in one pipeline:
        | command                  | reply       |
        | CLIENT KILL TYPE replica | integer 1   |
        | MSET {k}1 new {k}2 new   | simple "OK" |
        | EVAL "for i = 1, 50 do redis.call('SET', '{k}long' .. i, string.rep('x', 5000)) end" 1 {k} | null |
      Then within 10 node timeouts INFO persistence on node A1 says:
        | field         | value |
        | async_loading | 1     |
      And a read-only client of node A1 reads "old" from key "{k}1"
      When "key-load-delay" is set to "0" on node A1
      Then within 10 node timeouts the key count of node A1 is 53
      And a read-only client of node A1 reads "new" from key "{k}1"

  Rule: An append-only file that is switched on again begins with all keys

    @id:failure/survival/24 @must @since:7.0 @needs:append-only @needs:config @needs:kill @needs:restart @cmd:info
    Scenario: What was written while appendonly was off is there after a kill
      Given a cluster of 1 primary where "appendonly" is "yes"
      And "appendfsync" is set to "always" on node A
      And key "{k}1" holds "x"
      When "appendonly" is set to "no" on node A
      And key "{k}2" holds "x"
      And "appendonly" is set to "yes" on node A
      Then within 8 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When key "{k}3" holds "x"
      And node A is killed
      And node A is restarted
      Then within 5 node timeouts the key count of node A is 3
