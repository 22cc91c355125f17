@area:pubsub
Feature: Kinds of connections
  What a connection has asked for decides what it receives, what it may send, and who can end it. Other connections do
  not notice.
  Source: CLIENT KILL, CLIENT LIST, CLIENT TRACKING, MONITOR, HELLO; redis.conf, "maxclients", "maxmemory-clients",
  "client-output-buffer-limit".

  Rule: CLIENT KILL ends exactly the connections to which all of its filters apply

    @id:pubsub/connections/1 @must @since:6.2 @cmd:client-kill @cmd:acl-setuser
    Scenario: CLIENT KILL finds connections by id, address, user and type, and by all of them together
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command                                                         | reply                                            |
        | admin  | ACL SETUSER joe on nopass ~* &* +@all                           | simple "OK"                                      |
        | joe    | AUTH joe x                                                      | simple "OK"                                      |
        | joe2   | AUTH joe x                                                      | simple "OK"                                      |
        | joe2   | SUBSCRIBE news                                                  | array [bulk "subscribe", bulk "news", integer 1] |
        | hearer | SUBSCRIBE news                                                  | array [bulk "subscribe", bulk "news", integer 1] |
        | waiter | BLPOP {k}l 0                                                    | nothing yet                                      |
        | plain  | PING                                                            | simple "PONG"                                    |
        | admin  | CLIENT KILL ID <plain.client> TYPE pubsub                       | integer 0                                        |
        | admin  | CLIENT KILL ID <plain.client> ADDR <joe.addr>                   | integer 0                                        |
        | admin  | CLIENT KILL ADDR <plain.addr> USER joe                          | integer 0                                        |
        | admin  | CLIENT KILL ADDR <plain.addr> LADDR <plain.addr>                | integer 0                                        |
        | admin  | CLIENT KILL TYPE replica                                        | integer 0                                        |
        | admin  | CLIENT KILL ID <admin.client>                                   | integer 0                                        |
        | admin  | CLIENT KILL ID 0                                                | an error that begins with "ERR"                  |
        | admin  | CLIENT KILL USER nobody                                         | an error that begins with "ERR"                  |
        | admin  | CLIENT KILL TYPE nothing                                        | an error that begins with "ERR"                  |
        | admin  | CLIENT KILL 127.0.0.1:1                                         | error "ERR No such client"                       |
        | plain  | PING                                                            | simple "PONG"                                    |
        | admin  | CLIENT KILL TYPE pubsub USER joe                                | integer 1                                        |
        | joe2   |                                                                 | the end of the connection                        |
        | admin  | PUBLISH news x                                                  | integer 1                                        |
        | hearer |                                                                 | array [bulk "message", bulk "news", bulk "x"]    |
        | admin  | CLIENT KILL ADDR <waiter.addr> LADDR <A.addr> TYPE normal       | integer 1                                        |
        | waiter |                                                                 | the end of the connection                        |
        | admin  | RPUSH {k}l a                                                    | integer 1                                        |
        | admin  | LLEN {k}l                                                       | integer 1                                        |
        | admin  | CLIENT KILL TYPE pubsub                                         | integer 1                                        |
        | hearer |                                                                 | the end of the connection                        |
        | admin  | CLIENT KILL <plain.addr>                                        | simple "OK"                                      |
        | plain  |                                                                 | the end of the connection                        |
        | joe    | CLIENT KILL USER joe SKIPME no                                  | integer 1                                        |
        | joe    |                                                                 | the end of the connection                        |
        | admin  | ACL DELUSER joe                                                 | integer 1                                        |

  Rule: CLIENT LIST shows what each connection is doing

    @id:pubsub/connections/2 @must @since:7.0 @cmd:client-list @cmd:client-no-evict @cmd:client-setname @cmd:monitor
    Scenario: CLIENT LIST shows the state of every kind of connection
      Given a cluster of 1 primary
      When clients send to node A:
        | client  | command                                     | reply                                              |
        | plain   | CLIENT SETNAME me                           | simple "OK"                                        |
        | newer   | HELLO 3                                     | a RESP3 map where "proto" is integer 3             |
        | newer   | SUBSCRIBE news sports                       | push [bulk "subscribe", bulk "news", integer 1]    |
        | newer   |                                             | push [bulk "subscribe", bulk "sports", integer 2]  |
        | newer   | SSUBSCRIBE shard                            | push [bulk "ssubscribe", bulk "shard", integer 1]  |
        | older   | PSUBSCRIBE n*                               | array [bulk "psubscribe", bulk "n*", integer 1]    |
        | multi   | MULTI                                       | simple "OK"                                        |
        | multi   | GET {k}1                                    | simple "QUEUED"                                    |
        | multi   | GET {k}2                                    | simple "QUEUED"                                    |
        | waiter  | BLPOP {k}1 0                                | nothing yet                                        |
        | caches  | CLIENT TRACKING ON REDIRECT <newer.client>  | simple "OK"                                        |
        | bcast   | CLIENT TRACKING ON BCAST                    | simple "OK"                                        |
        | stays   | CLIENT NO-EVICT ON                          | simple "OK"                                        |
        | reads   | READONLY                                    | simple "OK"                                        |
        | watcher | WATCH {k}3                                  | simple "OK"                                        |
        | plain   | SET {k}3 x                                  | simple "OK"                                        |
        | monitor | MONITOR                                     | simple "OK"                                        |
      Then CLIENT LIST on node A shows:
        | client  | flags | name | cmd            | sub | psub | multi | resp | redir          | user    | addr           | laddr    |
        | plain   | N     | me   | set            | 0   | 0    | -1    | 2    | -1             | default | <plain.addr>   | <A.addr> |
        | newer   | P     |      | ssubscribe     | 2   | 0    | -1    | 3    | -1             | default | <newer.addr>   | <A.addr> |
        | older   | P     |      | psubscribe     | 0   | 1    | -1    | 2    | -1             | default | <older.addr>   | <A.addr> |
        | multi   | x     |      | get            | 0   | 0    | 2     | 2    | -1             | default | <multi.addr>   | <A.addr> |
        | waiter  | b     |      | blpop          | 0   | 0    | -1    | 2    | -1             | default | <waiter.addr>  | <A.addr> |
        | caches  | t     |      | client...      | 0   | 0    | -1    | 2    | <newer.client> | default | <caches.addr>  | <A.addr> |
        | bcast   | tB    |      | client...      | 0   | 0    | -1    | 2    | 0              | default | <bcast.addr>   | <A.addr> |
        | stays   | e     |      | client...      | 0   | 0    | -1    | 2    | -1             | default | <stays.addr>   | <A.addr> |
        | reads   | r     |      | readonly       | 0   | 0    | -1    | 2    | -1             | default | <reads.addr>   | <A.addr> |
        | watcher | d     |      | watch          | 0   | 0    | ...   | 2    | -1             | default | <watcher.addr> | <A.addr> |
        | monitor | O     |      | monitor        | 0   | 0    | -1    | 2    | -1             | default | <monitor.addr> | <A.addr> |
      And INFO clients on node A says:
        | field            | value |
        | blocked_clients  | 1     |
        | tracking_clients | 2     |
      When clients send to node A:
        | client  | command                                     | reply                                              |
        | plain   | RPUSH {k}1 a                                | integer 1                                          |
        | waiter  |                                             | array [bulk "{k}1", bulk "a"]                      |
        | multi   | DISCARD                                     | simple "OK"                                        |
        | older   | PUNSUBSCRIBE                                | array [bulk "punsubscribe", bulk "n*", integer 0]  |
        | caches  | CLIENT TRACKING OFF                         | simple "OK"                                        |
        | stays   | CLIENT NO-EVICT OFF                         | simple "OK"                                        |
        | reads   | READWRITE                                   | simple "OK"                                        |
        | watcher | UNWATCH                                     | simple "OK"                                        |
      Then CLIENT LIST on node A shows:
        | client  | flags | psub | redir |
        | waiter  | N     | 0    | -1    |
        | multi   | N     | 0    | -1    |
        | older   | N     | 0    | -1    |
        | caches  | N     | 0    | -1    |
        | stays   | N     | 0    | -1    |
        | reads   | N     | 0    | -1    |
        | watcher | N     | 0    | -1    |

  Rule: MONITOR shows every command that the node runs, but no password

    @id:pubsub/connections/3 @must @since:7.0 @cmd:monitor @cmd:reset
    Scenario: MONITOR shows commands of clients, transactions and scripts in their order, without those that were refused
      Given a cluster of 3 primaries
      When clients send to node A:
        | client  | command                                                       | reply                                                            |
        | plain   | PING                                                          | simple "PONG"                                                    |
        | other   | PING                                                          | simple "PONG"                                                    |
        | monitor | MONITOR                                                       | simple "OK"                                                      |
        | plain   | GET foo                                                       | error "MOVED 12182 <C.addr>"                                     |
        | plain   | SET hello                                                     | an error that begins with "ERR"                                  |
        | plain   | CONFIG GET port                                               | array of 2                                                       |
        | plain   | AUTH joe secret                                               | an error that begins with "WRONGPASS"                            |
        | plain   | SET hello x                                                   | simple "OK"                                                      |
        | plain   | INCR hello                                                    | an error that begins with "ERR"                                  |
        | other   | EVAL "return redis.call('GET', KEYS[1])" 1 hello              | bulk "x"                                                         |
        | plain   | MULTI                                                         | simple "OK"                                                      |
        | plain   | DEL hello                                                     | simple "QUEUED"                                                  |
        | other   | GET hello                                                     | bulk "x"                                                         |
        | plain   | EXEC                                                          | array [integer 1]                                                |
        | monitor |                                                               | the command "AUTH (redacted) (redacted)" of plain                |
        | monitor |                                                               | the command "SET hello x" of plain                               |
        | monitor |                                                               | the command "INCR hello" of plain                                |
        | monitor |                                                               | the command "EVAL "return redis.call('GET', KEYS[1])" 1 hello" of other |
        | monitor |                                                               | the command "GET hello" of script                                |
        | monitor |                                                               | the command "MULTI" of plain                                     |
        | monitor |                                                               | the command "GET hello" of other                                 |
        | monitor |                                                               | the command "DEL hello" of plain                                 |
        | monitor |                                                               | the command "EXEC" of plain                                      |
        | monitor | RESET                                                         | simple "RESET"                                                   |
        | plain   | GET hello                                                     | null                                                             |
        | monitor | RESET                                                         | simple "RESET"                                                   |

  Rule: The options of CLIENT TRACKING that contradict each other are refused, and the others stay until they are changed

    @id:pubsub/connections/4 @must @since:6.2 @cmd:client-tracking @cmd:client-trackinginfo @cmd:client-caching
    Scenario: CLIENT TRACKING refuses contradictions, and CLIENT TRACKINGINFO shows the options
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | CLIENT TRACKINGINFO | array [bulk "flags", array [bulk "off"], bulk "redirect", integer -1, bulk "prefixes", array []] |
        | CLIENT CACHING YES | an error that begins with "ERR" |
        | CLIENT TRACKING ON PREFIX a | an error that begins with "ERR" |
        | CLIENT TRACKING ON OPTIN OPTOUT | an error that begins with "ERR" |
        | CLIENT TRACKING ON BCAST OPTIN | an error that begins with "ERR" |
        | CLIENT TRACKING ON BCAST PREFIX a PREFIX ab | an error that begins with "ERR" |
        | CLIENT TRACKING ON REDIRECT 999999 | an error that begins with "ERR" |
        | CLIENT GETREDIR | integer -1 |
        | CLIENT TRACKING ON BCAST PREFIX a PREFIX b NOLOOP | simple "OK" |
        | CLIENT TRACKING ON BCAST PREFIX ab | an error that begins with "ERR" |
        | CLIENT TRACKING ON | an error that begins with "ERR" |
        | CLIENT TRACKING ON BCAST PREFIX c | simple "OK" |
        | CLIENT TRACKINGINFO | array [bulk "flags", array [bulk "on", bulk "bcast"], bulk "redirect", integer 0, bulk "prefixes", array [bulk "a", bulk "b", bulk "c"]] |
        | CLIENT CACHING YES | an error that begins with "ERR" |
        | CLIENT TRACKING OFF | simple "OK" |
        | CLIENT TRACKING ON OPTIN | simple "OK" |
        | CLIENT TRACKING ON OPTOUT | an error that begins with "ERR" |
        | CLIENT CACHING NO | an error that begins with "ERR" |
        | CLIENT CACHING YES | simple "OK" |
        | CLIENT TRACKINGINFO | array [bulk "flags", array [bulk "on", bulk "optin", bulk "caching-yes"], bulk "redirect", integer 0, bulk "prefixes", array []] |
        | GET {k}1 | null |
        | CLIENT TRACKINGINFO | array [bulk "flags", array [bulk "on", bulk "optin"], bulk "redirect", integer 0, bulk "prefixes", array []] |

    @id:pubsub/connections/5 @must @since:7.0 @cmd:client-tracking @cmd:subscribe
    Scenario: Invalidations go to the connection that was chosen, by prefix, and not for the client's own changes with NOLOOP
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command                                                       | reply                                                                 |
        | hearer | SUBSCRIBE __redis__:invalidate                                | array [bulk "subscribe", bulk "__redis__:invalidate", integer 1]      |
        | reader | CLIENT TRACKING ON REDIRECT <hearer.client>                   | simple "OK"                                                           |
        | reader | MGET {k}1 {k}2                                                | array [null, null]                                                    |
        | bcast  | HELLO 3                                                       | a RESP3 map where "proto" is integer 3                                |
        | bcast  | CLIENT TRACKING ON BCAST PREFIX {k}2 PREFIX {k}3 NOLOOP       | simple "OK"                                                           |
        | writer | SET {k}1 x                                                    | simple "OK"                                                           |
        | hearer |                                                               | array [bulk "message", bulk "__redis__:invalidate", array [bulk "{k}1"]] |
        | writer | SET {k}1 y                                                    | simple "OK"                                                           |
        | bcast  | SET {k}3 own                                                  | simple "OK"                                                           |
        | writer | MULTI                                                         | simple "OK"                                                           |
        | writer | SET {k}2 x                                                    | simple "QUEUED"                                                       |
        | writer | SET {k}2 y                                                    | simple "QUEUED"                                                       |
        | writer | EXEC                                                          | array [simple "OK", simple "OK"]                                      |
        | hearer |                                                               | array [bulk "message", bulk "__redis__:invalidate", array [bulk "{k}2"]] |
        | bcast  |                                                               | push [bulk "invalidate", array [bulk "{k}2"]]                         |
        | writer | FLUSHALL                                                      | simple "OK"                                                           |
        | hearer |                                                               | array [bulk "message", bulk "__redis__:invalidate", null]             |
        | bcast  |                                                               | push [bulk "invalidate", null]                                        |
        | reader | GET {k}1                                                      | null                                                                  |
        | reader | CLIENT TRACKING OFF                                           | simple "OK"                                                           |
        | writer | SET {k}1 x                                                    | simple "OK"                                                           |
        | hearer | PING                                                          | array [bulk "pong", bulk ""]                                          |

  Rule: Subscriptions and cached keys outlast a change of the node's role

    @id:pubsub/connections/6 @must @since:7.0 @cmd:client-tracking @cmd:subscribe @cmd:monitor @cmd:cluster-failover
    Scenario: After a manual failover, clients of the old primary still get messages and invalidations
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When clients send to node A:
        | client | command                                                       | reply                                                                 |
        | hearer | SUBSCRIBE news                                                | array [bulk "subscribe", bulk "news", integer 1]                      |
        | reader | HELLO 3                                                       | a RESP3 map where "proto" is integer 3                                |
        | reader | CLIENT TRACKING ON                                            | simple "OK"                                                           |
        | reader | READONLY                                                      | simple "OK"                                                           |
        | reader | GET hello                                                     | bulk "x"                                                              |
        | watch  | WATCH hello                                                   | simple "OK"                                                           |
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      When a client sends to node A1:
        | command                                                       | reply                                                                 |
        | SET hello y                                                   | simple "OK"                                                           |
        | PUBLISH news z                                                | integer 0                                                             |
      And clients send to node A:
        | client | command                                                       | reply                                                                 |
        | reader |                                                               | push [bulk "invalidate", array [bulk "hello"]]                        |
        | hearer |                                                               | array [bulk "message", bulk "news", bulk "z"]                         |
        | reader | GET hello                                                     | bulk "y"                                                              |
        | watch  | MULTI                                                         | simple "OK"                                                           |
        | watch  | PING                                                          | simple "QUEUED"                                                       |
        | watch  | EXEC                                                          | null array                                                            |

  Rule: Limits for connections end those that exceed them, and no others

    @id:pubsub/connections/7 @must @since:7.0 @needs:config @cmd:client-no-evict @cmd:subscribe
    Scenario: Limits for memory and number of clients concern only the clients that exceed them
      Given a cluster of 1 primary
      And "client-output-buffer-limit" is set to "pubsub 100000 0 0" on node A
      When clients send to node A:
        | client | command                                                       | reply                                                                 |
        | hearer | SUBSCRIBE news                                                | array [bulk "subscribe", bulk "news", integer 1]                      |
        | slow   | SUBSCRIBE all                                                 | array [bulk "subscribe", bulk "all", integer 1]                       |
        | plain  | EVAL "local x = string.rep('x', 9000) for i = 1, 100 do redis.call('PUBLISH', 'all', x) end" 0 | null                                 |
        | slow   |                                                               | the end of the connection                                             |
        | plain  | PUBLISH news x                                                | integer 1                                                             |
        | hearer |                                                               | array [bulk "message", bulk "news", bulk "x"]                         |
        | plain  | EVAL "return redis.call('ECHO', string.rep('a', 200000))" 0   | bulk "<200000.letters>"                                               |
        | small  | MULTI                                                         | simple "OK"                                                           |
        | small  | SET {k}1 <500000.letters>                                     | simple "QUEUED"                                                       |
        | large  | MULTI                                                         | simple "OK"                                                           |
        | large  | SET {k}1 <8000000.letters>                                    | simple "QUEUED"                                                       |
      And "maxmemory-clients" is set to "6000000" on node A
      And clients send to node A:
        | client | command                                                       | reply                                                                 |
        | large  |                                                               | the end of the connection                                             |
        | small  | EXEC                                                          | array [simple "OK"]                                                   |
      And "maxclients" is set to "1" on node A
      Then node A rejects another client
      When clients send to node A:
        | client | command                                                       | reply                                                                 |
        | plain  | PING                                                          | simple "PONG"                                                         |
      And INFO stats on node A says:
        | field                | value       |
        | rejected_connections | from 1 to 9 |
        | evicted_clients      | 1           |

  Rule: With RESP3, replies have the type of their content, and messages do not hinder other commands

    @id:pubsub/connections/8 @must @since:7.0 @cmd:hello @cmd:subscribe @cmd:exec
    Scenario: With RESP3, each command replies with the documented types
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                              | reply                                                                      |
        | HELLO 3                              | a RESP3 map where "proto" is integer 3                                     |
        | ZADD {k}z 1.5 a 2 b inf c            | integer 3                                                                  |
        | ZADD {k}z INCR 1 a                   | double 2.5                                                                 |
        | ZADD {k}z NX INCR 1 a                | null                                                                       |
        | ZINCRBY {k}z 1 a                     | double 3.5                                                                 |
        | ZMSCORE {k}z a none                  | array [double 3.5, null]                                                   |
        | ZRANGE {k}z 0 -1                     | array [bulk "b", bulk "a", bulk "c"]                                       |
        | ZRANGEBYSCORE {k}z 0 9 WITHSCORES    | array [array [bulk "b", double 2], array [bulk "a", double 3.5]]           |
        | ZREVRANGE {k}z 0 0 WITHSCORES        | array [array [bulk "c", double inf]]                                       |
        | ZRANDMEMBER {k}z -1 WITHSCORES       | array [array [anything, anything]]                                         |
        | ZUNION 1 {k}z WITHSCORES             | array [array [bulk "b", double 2], array [bulk "a", double 3.5], array [bulk "c", double inf]] |
        | ZDIFF 1 {k}z                         | array [bulk "b", bulk "a", bulk "c"]                                       |
        | ZSCAN {k}z 0                         | array [bulk "0", array [bulk "b", bulk "2", bulk "a", bulk "3.5", bulk "c", bulk "inf"]] |
        | ZPOPMIN {k}z                         | array [bulk "b", double 2]                                                 |
        | ZPOPMAX {k}z 1                       | array [array [bulk "c", double inf]]                                       |
        | BZPOPMIN {k}z 0                      | array [bulk "{k}z", bulk "a", double 3.5]                                  |
        | BZPOPMIN {k}z 0.01                   | null                                                                       |
        | HSET {k}h a 1                        | integer 1                                                                  |
        | HGETALL {k}none                      | map {}                                                                     |
        | HRANDFIELD {k}h 1 WITHVALUES         | array [array [bulk "a", bulk "1"]]                                         |
        | HINCRBYFLOAT {k}h a 0.5              | bulk "1.5"                                                                 |
        | HSCAN {k}h 0                         | array [bulk "0", array [bulk "a", bulk "1.5"]]                             |
        | SADD {k}s a                          | integer 1                                                                  |
        | SINTER {k}s                          | set [bulk "a"]                                                             |
        | SUNION {k}s {k}none                  | set [bulk "a"]                                                             |
        | SDIFF {k}s {k}s                      | set []                                                                     |
        | SRANDMEMBER {k}s 1                   | array [bulk "a"]                                                           |
        | SISMEMBER {k}s a                     | integer 1                                                                  |
        | SPOP {k}s 1                          | set [bulk "a"]                                                             |
        | XADD {k}x 1-1 f v                    | bulk "1-1"                                                                 |
        | XREAD STREAMS {k}x 0                 | map {bulk "{k}x": array [array [bulk "1-1", array [bulk "f", bulk "v"]]]}  |
        | XREAD STREAMS {k}x 9                 | null                                                                       |
        | XRANGE {k}x - +                      | array [array [bulk "1-1", array [bulk "f", bulk "v"]]]                     |
        | GEOADD {k}g 1 1 m                    | integer 1                                                                  |
        | GEODIST {k}g m m                     | bulk "0.0000"                                                              |
        | GEOPOS {k}g none                     | array [null]                                                               |
        | LCS {k}a {k}b IDX                    | map {bulk "matches": array [], bulk "len": integer 0}                      |
        | LPOP {k}none 1                       | null                                                                       |
        | CONFIG GET cluster-enabled           | map {bulk "cluster-enabled": bulk "yes"}                                   |
        | PUBSUB NUMSUB news                   | array [bulk "news", integer 0]                                             |
        | MULTI                                | simple "OK"                                                                |
        | HGETALL {k}h                         | simple "QUEUED"                                                            |
        | GET {k}none                          | simple "QUEUED"                                                            |
        | EXEC                                 | array [map {bulk "a": bulk "1.5"}, null]                                   |
        | EVAL "return {false, true}" 0        | array [null, integer 1]                                                    |
        | SUBSCRIBE news                       | push [bulk "subscribe", bulk "news", integer 1]                            |
        | PING                                 | simple "PONG"                                                              |
        | HGETALL {k}h                         | map {bulk "a": bulk "1.5"}                                                 |
        | UNSUBSCRIBE                          | push [bulk "unsubscribe", bulk "news", integer 0]                          |

  Rule: A connection gets each message once, and none after it was killed

    @id:pubsub/connections/20 @must @cmd:client-kill @cmd:publish @cmd:exec
    Scenario: A subscriber that is killed counts no longer, and a client that kills itself in a transaction is closed
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command                                 | reply                                            |
        | hearer | SUBSCRIBE news                          | array [bulk "subscribe", bulk "news", integer 1] |
        | admin  | MULTI                                   | simple "OK"                                      |
        | admin  | CLIENT KILL ID <hearer.client>          | simple "QUEUED"                                  |
        | admin  | PUBLISH news x                          | simple "QUEUED"                                  |
        | admin  | CLIENT KILL ID <admin.client> SKIPME no | simple "QUEUED"                                  |
        | admin  | EXEC                                    | array [integer 1, integer 0, integer 1]          |
        | admin  |                                         | the end of the connection                        |
        | hearer |                                         | the end of the connection                        |
