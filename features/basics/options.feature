@area:basics
Feature: Options
  An option has a default, can be changed while the node runs, and takes effect at once, also for connected clients.
  Source: CONFIG GET, CONFIG SET and CONFIG REWRITE; redis.conf.

  Rule: CONFIG SET accepts only valid values, and CONFIG GET shows what applies

    @id:basics/options/1 @must @since:7.0 @needs:config @cmd:config-get
    Scenario: Options have their documented defaults
      Given a node that serves every slot
      When a client sends to node A:
        | command | reply |
        | CONFIG GET maxmemory | array [bulk "maxmemory", bulk "0"] |
        | CONFIG GET maxmemory-policy | array [bulk "maxmemory-policy", bulk "noeviction"] |
        | CONFIG GET maxclients | array [bulk "maxclients", bulk "10000"] |
        | CONFIG GET timeout | array [bulk "timeout", bulk "0"] |
        | CONFIG GET proto-max-bulk-len | array [bulk "proto-max-bulk-len", bulk "536870912"] |
        | CONFIG GET client-query-buffer-limit | array [bulk "client-query-buffer-limit", bulk "1073741824"] |
        | CONFIG GET client-output-buffer-limit | array [bulk "client-output-buffer-limit", bulk "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60"] |
        | CONFIG GET notify-keyspace-events | array [bulk "notify-keyspace-events", bulk ""] |
        | CONFIG GET slowlog-log-slower-than | array [bulk "slowlog-log-slower-than", bulk "10000"] |
        | CONFIG GET slowlog-max-len | array [bulk "slowlog-max-len", bulk "128"] |
        | CONFIG GET latency-monitor-threshold | array [bulk "latency-monitor-threshold", bulk "0"] |
        | CONFIG GET latency-tracking | array [bulk "latency-tracking", bulk "yes"] |
        | CONFIG GET busy-reply-threshold | array [bulk "busy-reply-threshold", bulk "5000"] |
        | CONFIG GET tracking-table-max-keys | array [bulk "tracking-table-max-keys", bulk "1000000"] |
        | CONFIG GET acllog-max-len | array [bulk "acllog-max-len", bulk "128"] |
        | CONFIG GET acl-pubsub-default | array [bulk "acl-pubsub-default", bulk "resetchannels"] |
        | CONFIG GET appendfsync | array [bulk "appendfsync", bulk "everysec"] |
        | CONFIG GET auto-aof-rewrite-percentage | array [bulk "auto-aof-rewrite-percentage", bulk "100"] |
        | CONFIG GET auto-aof-rewrite-min-size | array [bulk "auto-aof-rewrite-min-size", bulk "67108864"] |
        | CONFIG GET aof-use-rdb-preamble | array [bulk "aof-use-rdb-preamble", bulk "yes"] |
        | CONFIG GET stop-writes-on-bgsave-error | array [bulk "stop-writes-on-bgsave-error", bulk "yes"] |
        | CONFIG GET shutdown-timeout | array [bulk "shutdown-timeout", bulk "10"] |
        | CONFIG GET min-replicas-to-write | array [bulk "min-replicas-to-write", bulk "0"] |
        | CONFIG GET min-replicas-max-lag | array [bulk "min-replicas-max-lag", bulk "10"] |
        | CONFIG GET replica-serve-stale-data | array [bulk "replica-serve-stale-data", bulk "yes"] |
        | CONFIG GET replica-read-only | array [bulk "replica-read-only", bulk "yes"] |
        | CONFIG GET repl-timeout | array [bulk "repl-timeout", bulk "60"] |
        | CONFIG GET repl-ping-replica-period | array [bulk "repl-ping-replica-period", bulk "10"] |
        | CONFIG GET repl-backlog-ttl | array [bulk "repl-backlog-ttl", bulk "3600"] |
        | CONFIG GET cluster-require-full-coverage | array [bulk "cluster-require-full-coverage", bulk "yes"] |
        | CONFIG GET cluster-allow-reads-when-down | array [bulk "cluster-allow-reads-when-down", bulk "no"] |
        | CONFIG GET cluster-allow-pubsubshard-when-down | array [bulk "cluster-allow-pubsubshard-when-down", bulk "yes"] |
        | CONFIG GET cluster-allow-replica-migration | array [bulk "cluster-allow-replica-migration", bulk "yes"] |
        | CONFIG GET cluster-migration-barrier | array [bulk "cluster-migration-barrier", bulk "1"] |
        | CONFIG GET cluster-replica-validity-factor | array [bulk "cluster-replica-validity-factor", bulk "10"] |
        | CONFIG GET cluster-replica-no-failover | array [bulk "cluster-replica-no-failover", bulk "no"] |
        | CONFIG GET cluster-preferred-endpoint-type | array [bulk "cluster-preferred-endpoint-type", bulk "ip"] |

    @id:basics/options/2 @must @since:7.0 @needs:config @needs:no-tls @cmd:config-set @cmd:config-get
    Scenario: CONFIG SET names the option with the wrong value, and changes none of the others
      Given a node that serves every slot
      When a client sends to node A:
        | command | reply |
        | CONFIG SET nothing 1 | error "ERR Unknown option or number of arguments for CONFIG SET - 'nothing'" |
        | CONFIG SET timeout | error "ERR wrong number of arguments for 'config\|set' command" |
        | CONFIG SET timeout 5 maxmemory | error "ERR syntax error" |
        | CONFIG SET timeout 5 nothing 1 | error "ERR Unknown option or number of arguments for CONFIG SET - 'nothing'" |
        | CONFIG SET timeout 5 timeout 6 | error "ERR CONFIG SET failed (possibly related to argument 'timeout') - duplicate parameter" |
        | CONFIG SET timeout 5 maxmemory 1x | error "ERR CONFIG SET failed (possibly related to argument 'maxmemory') - argument must be a memory value" |
        | CONFIG SET timeout 5 databases 3 | error "ERR CONFIG SET failed (possibly related to argument 'databases') - can't set immutable config" |
        | CONFIG SET timeout 5 dbfilename x | error "ERR CONFIG SET failed (possibly related to argument 'dbfilename') - can't set protected config" |
        | CONFIG SET dir /tmp | error "ERR CONFIG SET failed (possibly related to argument 'dir') - can't set protected config" |
        | CONFIG SET cluster-enabled no | error "ERR CONFIG SET failed (possibly related to argument 'cluster-enabled') - can't set immutable config" |
        | CONFIG SET enable-debug-command no | error "ERR CONFIG SET failed (possibly related to argument 'enable-debug-command') - can't set immutable config" |
        | CONFIG SET enable-protected-configs yes | error "ERR CONFIG SET failed (possibly related to argument 'enable-protected-configs') - can't set immutable config" |
        | CONFIG SET timeout 5 replica-read-only 1 | error "ERR CONFIG SET failed (possibly related to argument 'replica-read-only') - argument must be 'yes' or 'no'" |
        | CONFIG SET timeout 5 appendfsync sometimes | error "ERR CONFIG SET failed (possibly related to argument 'appendfsync') - argument(s) must be one of the following: everysec, always, no" |
        | CONFIG SET timeout 5 notify-keyspace-events Kx! | an error that begins with "ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - Invalid event class" |
        | CONFIG SET timeout 5 save "10 1 20" | error "ERR CONFIG SET failed (possibly related to argument 'save') - Invalid save parameters" |
        | CONFIG SET client-output-buffer-limit "other 1 1 1" | an error that begins with "ERR CONFIG SET failed (possibly related to argument 'client-output-buffer-limit') - Invalid client class" |
        | CONFIG SET client-output-buffer-limit "normal 1mb 1mb" | an error that begins with "ERR CONFIG SET failed (possibly related to argument 'client-output-buffer-limit') - Wrong number" |
        | CONFIG SET timeout -1 | error "ERR CONFIG SET failed (possibly related to argument 'timeout') - argument must be between 0 and 2147483647 inclusive" |
        | CONFIG SET timeout 1x | error "ERR CONFIG SET failed (possibly related to argument 'timeout') - argument couldn't be parsed into an integer" |
        | CONFIG SET maxclients 0 | error "ERR CONFIG SET failed (possibly related to argument 'maxclients') - argument must be between 1 and 4294967295 inclusive" |
        | CONFIG SET port 65536 | error "ERR CONFIG SET failed (possibly related to argument 'port') - argument must be between 0 and 65535 inclusive" |
        | CONFIG SET repl-timeout 0 | error "ERR CONFIG SET failed (possibly related to argument 'repl-timeout') - argument must be between 1 and 2147483647 inclusive" |
        | CONFIG SET repl-backlog-size 0 | error "ERR CONFIG SET failed (possibly related to argument 'repl-backlog-size') - argument must be between 1 and 9223372036854775807 inclusive" |
        | CONFIG SET proto-max-bulk-len 1kb | error "ERR CONFIG SET failed (possibly related to argument 'proto-max-bulk-len') - argument must be between 1048576 and 9223372036854775807 inclusive" |
        | CONFIG SET slowlog-log-slower-than -2 | an error that begins with "ERR CONFIG SET failed (possibly related to argument 'slowlog-log-slower-than') - argument must be between -1 and" |
        | CONFIG GET timeout | array [bulk "timeout", bulk "0"] |
        | CONFIG GET save | array [bulk "save", bulk ""] |

    @id:basics/options/3 @must @since:7.0 @needs:config @cmd:config-set @cmd:config-get
    Scenario: CONFIG GET takes patterns and several names, and shows values in their plain form
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | CONFIG SET timeout 5 maxmemory 1gb min-slaves-max-lag 7 | simple "OK" |
        | CONFIG GET timeout maxmemory min-replicas-max-lag | a map where "timeout" is bulk "5" |
        | CONFIG GET timeout maxmemory min-replicas-max-lag | a map where "maxmemory" is bulk "1073741824" |
        | CONFIG GET timeout maxmemory min-replicas-max-lag | a map where "min-replicas-max-lag" is bulk "7" |
        | CONFIG GET timeout TIMEOUT time?ut | array of 2 |
        | CONFIG GET min-*-max-lag | array of 4 |
        | CONFIG GET max*ory none* | array [bulk "maxmemory", bulk "1073741824"] |
        | CONFIG GET none* | array [] |
        | CONFIG SET maxmemory 1g | simple "OK" |
        | CONFIG GET maxmemory | array [bulk "maxmemory", bulk "1000000000"] |
        | CONFIG SET maxmemory 2000MB | simple "OK" |
        | CONFIG GET maxmemory | array [bulk "maxmemory", bulk "2097152000"] |
        | CONFIG SET maxmemory 1500m | simple "OK" |
        | CONFIG GET maxmemory | array [bulk "maxmemory", bulk "1500000000"] |
        | CONFIG SET maxmemory 900000k | simple "OK" |
        | CONFIG GET maxmemory | array [bulk "maxmemory", bulk "900000000"] |
        | CONFIG SET maxmemory-policy Allkeys-LRU | simple "OK" |
        | CONFIG GET maxmemory-policy | array [bulk "maxmemory-policy", bulk "allkeys-lru"] |
        | CONFIG SET notify-keyspace-events KEA | simple "OK" |
        | CONFIG GET notify-keyspace-events | array [bulk "notify-keyspace-events", bulk "AKE"] |
        | CONFIG SET notify-keyspace-events xgE | simple "OK" |
        | CONFIG GET notify-keyspace-events | array [bulk "notify-keyspace-events", bulk "gxE"] |
        | CONFIG SET client-output-buffer-limit "pubsub 1mb 2k 5" | simple "OK" |
        | CONFIG SET client-output-buffer-limit "replica 3mb 0 0" | simple "OK" |
        | CONFIG GET client-output-buffer-limit | array [bulk "client-output-buffer-limit", bulk "normal 0 0 0 slave 3145728 0 0 pubsub 1048576 2000 5"] |
        | CONFIG SET save "100 2 300 4" | simple "OK" |
        | CONFIG GET save | array [bulk "save", bulk "100 2 300 4"] |
        | MULTI | simple "OK" |
        | CONFIG SET timeout 6 | simple "QUEUED" |
        | CONFIG SET timeout 7 maxmemory x | simple "QUEUED" |
        | CONFIG GET timeout | simple "QUEUED" |
        | EXEC | array [simple "OK", error "ERR CONFIG SET failed (possibly related to argument 'maxmemory') - argument must be a memory value", array [bulk "timeout", bulk "6"]] |
        | EVAL "return redis.call('CONFIG', 'SET', 'timeout', '8')" 0 | an error that begins with "ERR This " |
        | HELLO 3 | a RESP3 map where "proto" is integer 3 |
        | CONFIG GET timeout | map {bulk "timeout": bulk "6"} |

  Rule: A new value takes effect at once, also for connected clients

    @id:basics/options/4 @must @since:7.0 @needs:config @cmd:config-set @cmd:object
    Scenario: The limits of encodings apply to later writes
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | CONFIG SET hash-max-listpack-entries 3 hash-max-listpack-value 5 | simple "OK" |
        | HSET {k}h 1 a 2 b 3 12345 | integer 3 |
        | OBJECT ENCODING {k}h | bulk "listpack" |
        | HSET {k}h2 1 123456 | integer 1 |
        | OBJECT ENCODING {k}h2 | bulk "hashtable" |
        | CONFIG SET hash-max-ziplist-entries 2 | simple "OK" |
        | OBJECT ENCODING {k}h | bulk "listpack" |
        | HSET {k}h 4 d | integer 1 |
        | OBJECT ENCODING {k}h | bulk "hashtable" |
        | CONFIG SET hash-max-listpack-entries 512 | simple "OK" |
        | HDEL {k}h 4 3 | integer 2 |
        | OBJECT ENCODING {k}h | bulk "hashtable" |
        | CONFIG SET set-max-intset-entries 2 | simple "OK" |
        | SADD {k}s 1 2 | integer 2 |
        | OBJECT ENCODING {k}s | bulk "intset" |
        | SADD {k}s 2 | integer 0 |
        | OBJECT ENCODING {k}s | bulk "intset" |
        | CONFIG SET zset-max-listpack-entries 2 zset-max-listpack-value 3 | simple "OK" |
        | ZADD {k}z 1 aaa 2 b | integer 2 |
        | OBJECT ENCODING {k}z | bulk "listpack" |
        | ZADD {k}z 3 c | integer 1 |
        | OBJECT ENCODING {k}z | bulk "skiplist" or "btree" |
        | ZADD {k}z2 1 aaaa | integer 1 |
        | OBJECT ENCODING {k}z2 | bulk "skiplist" or "btree" |
        | CONFIG SET stream-node-max-entries 2 | simple "OK" |
        | EVAL "for i = 1, 9 do redis.call('XADD', KEYS[1], i .. '-1', 'f', 'v') end" 1 {k}x | null |
        | XTRIM {k}x MAXLEN ~ 4 | integer 4 |
        | XTRIM {k}x MAXLEN ~ 4 | integer 0 |
        | CONFIG SET hll-sparse-max-bytes 10 | simple "OK" |
        | PFADD {k}p a b c d e | integer 1 |
        | STRLEN {k}p | integer 12304 |

    @id:basics/options/5 @must @since:7.0 @needs:config @cmd:config-set
    Scenario: proto-max-bulk-len limits arguments and strings
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | CONFIG SET proto-max-bulk-len 1mb | simple "OK" |
        | SETRANGE {k} 1048575 x | integer 1048576 |
        | SETRANGE {k} 1048576 x | an error that begins with "ERR string exceeds maximum allowed size" |
        | APPEND {k} x | an error that begins with "ERR string exceeds maximum allowed size" |
        | SETBIT {k} 8388607 1 | integer 0 |
        | SETBIT {k} 8388608 1 | error "ERR bit offset is not an integer or out of range" |
        | STRLEN {k} | integer 1048576 |
      And a client sends the bytes "*2\r\n$4\r\nECHO\r\n$1048577\r\n" to node A
      Then the answer is error "ERR Protocol error: invalid bulk length"
      And the connection is closed
      When a client sends the bytes "*2\r\n$6\r\nSTRLEN\r\n$1048576\r\n" to node A
      Then there is no answer yet
      When a client sends "CONFIG SET proto-max-bulk-len 512mb" to node A
      Then "APPEND {k} x" sent to node A gives integer 1048577

    @id:basics/options/6 @must @since:7.0 @needs:config @cmd:config-set @cmd:subscribe
    Scenario: A client whose output exceeds client-output-buffer-limit is closed
      Given a cluster of 1 primary
      When a client subscribes to channel "news" on node A
      And a client sends to node A:
        | command | reply |
        | CONFIG SET client-output-buffer-limit "pubsub 1mb 0 0" | simple "OK" |
        | EVAL "for i = 1, 500 do redis.call('PUBLISH', 'news', string.rep('x', 1000)) end" 0 | null |
        | PUBSUB NUMSUB news | array [bulk "news", integer 1] |
        | EVAL "for i = 1, 2000 do redis.call('PUBLISH', 'news', string.rep('x', 1000)) end" 0 | null |
      Then within 2 node timeouts "PUBSUB NUMSUB news" sent to node A gives array [bulk "news", integer 0]
      When a client sends the bytes "ECHO before\r\n" to node A
      Then the answer is bulk "before"
      When "client-output-buffer-limit" is set to "normal 1mb 0 0" on node A
      And the client sends the rest, "EVAL \"return string.rep('x', 2000000)\" 0\r\n"
      Then within 2 node timeouts the connection is closed

    @id:basics/options/7 @must @since:7.0 @needs:config @needs:no-tls @needs:no-password @cmd:config-set
    Scenario: A client that comes when there are maxclients is turned away, and connected ones stay
      Given a cluster of 1 primary
      When another client sends "PING" to node A
      And a client sends "CONFIG SET maxclients 1" to node A
      And a client sends the bytes "PING\r\n" to node A
      Then the answer is an error that begins with "ERR max number of clients"
      And the connection is closed
      When another client sends "PING" to node A
      Then the reply is simple "PONG"
      When a client sends "CONFIG SET maxclients 10000" to node A
      And a client sends the bytes "PING\r\n" to node A
      Then the answer is simple "PONG"

    @id:basics/options/8 @must @since:7.0 @needs:config @cmd:config-set @cmd:slowlog-get @cmd:slowlog-len
    Scenario: SLOWLOG has the commands that slowlog-log-slower-than asks for, and slowlog-max-len of them
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | CONFIG SET slowlog-log-slower-than 60000000 | simple "OK" |
        | SLOWLOG RESET | simple "OK" |
        | PING before | bulk "before" |
        | SLOWLOG LEN | integer 0 |
        | CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 3 | simple "OK" |
        | CLIENT SETNAME me | simple "OK" |
        | PING one | bulk "one" |
        | PING two | bulk "two" |
        | SLOWLOG LEN | integer 3 |
        | SLOWLOG GET 1 | array [array [anything, anything, anything, array [bulk "SLOWLOG", bulk "LEN"], anything, bulk "me", ...]] |
        | SLOWLOG GET -1 | array of 3 |
        | SLOWLOG GET -2 | error "ERR count should be greater than or equal to -1" |
        | EVAL "redis.call('SET', KEYS[1], 'x')" 1 {k} | null |
        | CONFIG SET slowlog-log-slower-than -1 | simple "OK" |
        | PING three | bulk "three" |
        | SLOWLOG GET | array [array [anything, anything, anything, array [bulk "EVAL", anything, bulk "1", bulk "{k}"], anything, bulk "me", ...], anything, anything] |

    @id:basics/options/9 @must @since:7.0 @needs:config @cmd:config-set @cmd:latency-latest @cmd:latency-histogram
    Scenario: latency-monitor-threshold and latency-tracking decide what LATENCY shows
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | LATENCY RESET | anything |
        | EVAL "for i = 1, 3000000 do end" 0 | null |
        | LATENCY LATEST | array [] |
        | CONFIG SET latency-monitor-threshold 60000 | simple "OK" |
        | EVAL "for i = 1, 3000000 do end" 0 | null |
        | LATENCY LATEST | array [] |
        | CONFIG SET latency-monitor-threshold 1 | simple "OK" |
        | EVAL "for i = 1, 3000000 do end" 0 | null |
        | LATENCY HISTORY command | array of 1 |
        | LATENCY RESET command | integer 1 |
        | LATENCY HISTORY command | array [] |
        | CONFIG SET latency-monitor-threshold 0 latency-tracking no | simple "OK" |
        | CONFIG RESETSTAT | simple "OK" |
        | GET {k} | null |
        | LATENCY HISTOGRAM get | array [] |
        | CONFIG SET latency-tracking yes latency-tracking-info-percentiles "50 100" | simple "OK" |
        | GET {k} | null |
        | GET {k} | null |
        | LATENCY HISTOGRAM get set | array [bulk "get", array [bulk "calls", integer 2, bulk "histogram_usec", anything]] |
      Then INFO latencystats on node A says:
        | field | value |
        | latency_percentiles_usec_get | p50=...,p100=... |

    @id:basics/options/10 @must @core @since:7.0 @needs:config @cmd:config-set
    Scenario: client-query-buffer-limit closes the connection of a request that is too large
      Given a cluster of 1 primary
      When "client-query-buffer-limit" is set to "1mb" on node A
      And a client sends 900000 bytes "*2\r\n$4\r\nECHO\r\n$3000000\r\n" to node A
      Then there is no answer yet
      When a client sends 1500000 bytes "*2\r\n$4\r\nECHO\r\n$3000000\r\n" to node A
      Then within 2 node timeouts the connection is closed

    @id:basics/options/17 @must @since:7.0 @needs:config @cmd:config-set
    Scenario: maxmemory-clients closes the client that uses most memory
      Given a cluster of 1 primary
      When "maxmemory-clients" is set to "4mb" on node A
      And a client sends 2000000 bytes "*2\r\n$4\r\nECHO\r\n$3000000\r\n" to node A
      Then there is no answer yet
      When a client sends 6000000 bytes "*2\r\n$4\r\nECHO\r\n$90000000\r\n" to node A
      Then within 3 node timeouts the connection is closed
      And "PING" sent to node A gives simple "PONG"

    @id:basics/options/11 @must @since:7.0 @needs:config @cmd:config-set @cmd:psubscribe
    Scenario: notify-keyspace-events selects events by their class
      Given a cluster of 1 primary
      Then each of these commands on node A causes exactly its events:
        | command | events |
        | SET {k}a x | |
        | CONFIG SET notify-keyspace-events A | |
        | SET {k}a x | |
        | CONFIG SET notify-keyspace-events KA | |
        | SET {k}a x | |
        | CONFIG SET notify-keyspace-events E$ | |
        | SET {k}a x EX 100 | set {k}a |
        | DEL {k}a | |
        | RPUSH {k}l x | |
        | SADD {k}s x | |
        | ZADD {k}z 1 x | |
        | HSET {k}h f v | |
        | XADD {k}x * f v | |
        | CONFIG SET notify-keyspace-events Eg | |
        | SET {k}a x EX 100 | expire {k}a |
        | DEL {k}a | del {k}a |
        | RPOP {k}l | del {k}l |
        | CONFIG SET notify-keyspace-events El | |
        | RPUSH {k}l x | rpush {k}l |
        | RPOP {k}l | rpop {k}l |
        | SET {k}a x | |
        | CONFIG SET notify-keyspace-events Es | |
        | SADD {k}s y | sadd {k}s |
        | ZADD {k}z 1 y | |
        | CONFIG SET notify-keyspace-events Ez | |
        | ZADD {k}z 1 z | zadd {k}z |
        | HSET {k}h g v | |
        | CONFIG SET notify-keyspace-events Eh | |
        | HSET {k}h i v | hset {k}h |
        | XADD {k}x * f v | |
        | CONFIG SET notify-keyspace-events Et | |
        | XADD {k}x * f v | xadd {k}x |
        | SADD {k}s z | |
        | CONFIG SET notify-keyspace-events Em | |
        | MGET {k}a {k}none | keymiss {k}none |
        | CONFIG SET notify-keyspace-events EA | |
        | MGET {k}a {k}none | |
        | SET {k}new x | set {k}new |
        | CONFIG SET notify-keyspace-events En$ | |
        | SET {k}new2 x | new {k}new2, set {k}new2 |
        | SET {k}new2 x | set {k}new2 |
        | CONFIG SET notify-keyspace-events "" | |
        | SET {k}a x | |

    @id:basics/options/12 @must @since:7.0 @needs:full-disk @needs:config @cmd:bgsave @cmd:config-set
    Scenario: After a failed save, writes are accepted again without stop-writes-on-bgsave-error or save points
      Given a cluster of 1 primary
      And "save" is set to "3600 1000" on node A
      When the disk of node A is full
      And a client sends "BGSAVE" to node A
      Then within 5 node timeouts "SET {k} x" sent to node A gives an error that begins with "MISCONF"
      When a client sends to node A:
        | command | reply |
        | GET {k}2 | null |
        | PING | an error that begins with "MISCONF" |
        | EVAL "return redis.call('SET', KEYS[1], 'x')" 1 {k} | an error that begins with "MISCONF" |
        | CONFIG SET stop-writes-on-bgsave-error no | simple "OK" |
        | SET {k} y | simple "OK" |
        | PING | simple "PONG" |
        | CONFIG SET stop-writes-on-bgsave-error yes | simple "OK" |
        | SET {k} z | an error that begins with "MISCONF" |
        | CONFIG SET save "" | simple "OK" |
        | SET {k} z | simple "OK" |
      And the disk of node A has free space again
      Then "GET {k}" sent to node A gives bulk "z"

    @id:basics/options/13 @must @since:7.0 @needs:config @cmd:config-set @cmd:info
    Scenario: Save points and the limits for rewrites apply as soon as they are set
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | CONFIG SET save "3600 1 1 5" | simple "OK" |
        | CONFIG SET auto-aof-rewrite-min-size 10kb auto-aof-rewrite-percentage 100 | simple "OK" |
        | MSET {k}1 x {k}2 x {k}3 x {k}4 x {k}5 x | simple "OK" |
      Then within 10 node timeouts INFO persistence on node A says:
        | field | value |
        | rdb_changes_since_last_save | 0 |
        | rdb_last_bgsave_status | ok |
      When a client sends to node A:
        | command | reply |
        | CONFIG SET save "" appendonly yes | simple "OK" |
        | SET {k}1 x | simple "OK" |
      Then within 10 node timeouts INFO persistence on node A says:
        | field | value |
        | aof_enabled | 1 |
        | aof_rewrite_in_progress | 0 |
        | aof_rewrites | 1 |
        | aof_last_bgrewrite_status | ok |
      When a client sends to node A:
        | command | reply |
        | EVAL "for i = 1, 30 do redis.call('SET', KEYS[1], string.rep('x', 1000)) end" 1 {k}1 | null |
      Then within 10 node timeouts INFO persistence on node A says:
        | field | value |
        | aof_rewrites | 2 |

    @id:basics/options/16 @must @since:7.0 @needs:config @needs:stop @needs:restart @cmd:config-set
    Scenario: shutdown-on-sigterm decides whether a node saves its keys when it is stopped
      Given a cluster of 2 primaries
      When a client sends to node A:
        | command | reply |
        | SET hello x | simple "OK" |
        | CONFIG SET shutdown-on-sigterm "save now" | simple "OK" |
        | CONFIG GET shutdown-on-sigterm | array [bulk "shutdown-on-sigterm", bulk "save now"] |
      And a client sends to node B:
        | command | reply |
        | SET foo old | simple "OK" |
        | SAVE | simple "OK" |
        | SET foo new | simple "OK" |
        | CONFIG SET shutdown-on-sigterm nosave save "3600 1" | simple "OK" |
      And node A is stopped
      And node B is stopped
      And node A is restarted
      And node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And "GET hello" sent to node A gives bulk "x"
      And "GET foo" sent to node B gives bulk "old"

  Rule: Each node has its own options, and keeps them when its role changes

    @id:basics/options/14 @must @since:7.0 @needs:config @cmd:config-set @cmd:cluster-failover
    Scenario: The options of a replica apply to it, and to its clients once it is a primary
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "maxmemory" is set to "1" on node A1
      And "repl-backlog-size" is set to "2mb" on node A
      And "repl-backlog-size" is set to "3mb" on node A1
      And INFO replication on node A1 says:
        | field | value |
        | repl_backlog_size | 3145728 |
      And INFO replication on node A says:
        | field | value |
        | repl_backlog_size | 2097152 |
      And "hash-max-listpack-entries" is set to "1" on node A1
      When a client sends to node A:
        | command | reply |
        | CONFIG GET maxmemory | array [bulk "maxmemory", bulk "0"] |
        | HSET {k} a 1 b 2 | integer 2 |
        | OBJECT ENCODING {k} | bulk "listpack" |
        | WAIT 1 5000 | integer 1 |
      And a client sends to node A1:
        | command | reply |
        | READONLY | simple "OK" |
        | OBJECT ENCODING {k} | bulk "hashtable" |
        | HLEN {k} | integer 2 |
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 8 node timeouts every node lists A as a replica of A1
      And within 5 node timeouts INFO replication on node A says:
        | field | value |
        | master_link_status | up |
      When a client sends to node A1:
        | command | reply |
        | SET {k}2 x | an error that begins with "OOM" |
        | HDEL {k} a | integer 1 |
        | CONFIG SET maxmemory 0 min-replicas-to-write 2 | simple "OK" |
        | SET {k}2 x | an error that begins with "NOREPLICAS" |
        | CONFIG SET min-replicas-max-lag 0 | simple "OK" |
        | SET {k}2 x | simple "OK" |
        | CONFIG SET min-replicas-max-lag 10 | simple "OK" |
        | SET {k}2 x | an error that begins with "NOREPLICAS" |
        | CONFIG SET min-replicas-to-write 0 | simple "OK" |
        | SET {k}2 x | simple "OK" |

  Rule: The configuration file sets options, and renames and disables commands

    @id:basics/options/15 @must @since:7.0 @needs:config-file @needs:stop @needs:restart @cmd:config-rewrite
    Scenario: A node starts with the options of its file, and refuses a wrong one
      Given a cluster of 1 primary
      When a client sends "CONFIG REWRITE" to node A
      And node A is stopped
      And in redis.conf of node A "maxmemory" is replaced by the lines:
        | line |
        | # a comment |
        | MaxMemory 1gb |
        | maxmemory-policy "allkeys-lru" |
        | client-output-buffer-limit slave 1mb 0 0 |
        | hash-max-ziplist-entries 7 |
        | timeout 100 |
        | timeout 200 |
        | enable-protected-configs yes |
        | user joe on nopass ~{k}* +@all |
      And in redis.conf of node A "enable-debug-command" is replaced by the lines:
        | line |
        | enable-debug-command no |
        | rename-command GETDEL "" |
        | rename-command GETSET GETDEL |
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And a client sends to node A:
        | command | reply |
        | CONFIG GET maxmemory | array [bulk "maxmemory", bulk "1073741824"] |
        | CONFIG GET maxmemory-policy | array [bulk "maxmemory-policy", bulk "allkeys-lru"] |
        | CONFIG GET client-output-buffer-limit | array [bulk "client-output-buffer-limit", bulk "normal 0 0 0 slave 1048576 0 0 pubsub 33554432 8388608 60"] |
        | CONFIG GET hash-max-listpack-entries | array [bulk "hash-max-listpack-entries", bulk "7"] |
        | CONFIG GET timeout | array [bulk "timeout", bulk "200"] |
        | CONFIG SET dbfilename other.rdb | simple "OK" |
        | DEBUG JMAP | an error that begins with "ERR DEBUG command not allowed." |
        | GETSET {k} x | an error that begins with "ERR unknown command" |
        | GETDEL {k} x | null |
        | EVAL "return redis.call('GETDEL', KEYS[1], 'y')" 1 {k} | bulk "x" |
        | CONFIG REWRITE | simple "OK" |
      And another client sends to node A:
        | command | reply |
        | AUTH joe x | simple "OK" |
        | GETDEL {k} z | bulk "y" |
        | GET hello | an error that begins with "NOPERM" |
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And "GETDEL {k} x" sent to node A gives null
      And "CONFIG GET dbfilename" sent to node A gives array [bulk "dbfilename", bulk "other.rdb"]
      And "CONFIG GET timeout" sent to node A gives array [bulk "timeout", bulk "200"]
      When node A is stopped
      And in redis.conf of node A "timeout" is replaced by the lines:
        | line |
        | timeout never |
      Then node A refuses to start
