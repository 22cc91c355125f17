@area:redirection
Feature: Commands while a node is not in its normal state
  A node that cannot do everything still does what it can, and names the reason why it refuses the rest. Clients decide
  by the first word of the error whether to try again, to ask another node or to give up.
  Source: processCommand in Redis's server.c; redis.conf, "maxmemory", "min-replicas-to-write", "busy-reply-threshold",
  "replica-serve-stale-data"; Redis documentation, "Redis programmability".

  Rule: While a script runs for too long, the node only accepts what ends it, and commands about the connection

    @id:redirection/conditions/1 @must @since:7.0 @needs:config @cmd:script-kill @cmd:function-kill @cmd:watch
    Scenario: While a script is busy, only commands about the connection and SCRIPT KILL are accepted
      Given a cluster of 1 primary
      And "busy-reply-threshold" is set to "20" on node A
      When clients send to node A:
        | client | command                   | reply                                                                 |
        | writer | MULTI                     | simple "OK"                                                           |
        | writer | SET {k}1 x                | simple "QUEUED"                                                       |
        | reader | WATCH {k}1                | simple "OK"                                                           |
        | busy   | EVAL "while true do end" 0 | nothing yet                                                          |
      Then within 2 node timeouts "PING" sent to node A gives an error that begins with "BUSY"
      When clients send to node A:
        | client | command                   | reply                                                                 |
        | other  | GET {k}1                  | an error that begins with "BUSY"                                      |
        | other  | CLUSTER SLOTS             | an error that begins with "BUSY"                                      |
        | other  | INFO                      | an error that begins with "BUSY"                                      |
        | other  | SUBSCRIBE news            | an error that begins with "BUSY"                                      |
        | other  | READONLY                  | an error that begins with "BUSY"                                      |
        | other  | FUNCTION KILL             | an error that begins with "BUSY"                                      |
        | other  | FUNCTION STATS            | an error that begins with "BUSY"                                      |
        | other  | HELLO 3                   | a RESP3 map where "proto" is integer 3                                |
        | other  | MULTI                     | simple "OK"                                                           |
        | other  | DISCARD                   | simple "OK"                                                           |
        | fresh  | RESET                     | simple "RESET"                                                        |
        | reader | UNWATCH                   | simple "OK"                                                           |
        | reader | WATCH {k}1                | simple "OK"                                                           |
        | writer | EXEC                      | an error that begins with "EXECABORT Transaction discarded because of: BUSY" |
        | other  | SCRIPT KILL               | simple "OK"                                                           |
        | busy   |                           | an error that begins with "ERR Script killed by user"               |
        | other  | SCRIPT KILL               | error "NOTBUSY No scripts in execution right now."                    |
        | other  | FUNCTION KILL             | error "NOTBUSY No scripts in execution right now."                    |
        | writer | EXEC                      | error "ERR EXEC without MULTI"                                        |
        | other  | GET {k}1                  | null                                                                  |

    @id:redirection/conditions/2 @must @since:7.0 @needs:config @needs:kill @cmd:function-kill @cmd:script-kill @cmd:shutdown
    Scenario: FUNCTION KILL ends a busy function, but no script that has written, which only SHUTDOWN NOSAVE ends
      Given a cluster of 1 primary
      And "busy-reply-threshold" is set to "20" on node A
      When clients send to node A:
        | client | command                   | reply                                                                 |
        | busy   | FUNCTION LOAD "#!lua name=lib\nredis.register_function('spin', function() while true do end end)" | bulk "lib" |
        | busy   | FCALL spin 0              | nothing yet                                                           |
      Then within 2 node timeouts "PING" sent to node A gives an error that begins with "BUSY"
      When clients send to node A:
        | client | command                   | reply                                                                 |
        | other  | SCRIPT KILL               | an error that begins with "BUSY"                                      |
        | other  | FUNCTION KILL             | simple "OK"                                                           |
        | busy   |                           | an error that begins with "ERR Script killed by user"               |
        | busy   | EVAL "redis.call('SET', KEYS[1], 'half') while true do end" 1 {k}1 | nothing yet                 |
      Then within 2 node timeouts "PING" sent to node A gives an error that begins with "BUSY"
      When clients send to node A:
        | client | command                   | reply                                                                 |
        | other  | SCRIPT KILL               | an error that begins with "UNKILLABLE"                                |
        | other  | FUNCTION KILL             | an error that begins with "UNKILLABLE"                                |
        | other  | GET {k}1                  | an error that begins with "BUSY"                                      |
        | other  | SHUTDOWN                  | an error that begins with "BUSY"                                      |
        | busy   |                           | nothing yet                                                           |
        | other  | SHUTDOWN NOSAVE           | the end of the connection                                             |
      Then within 2 node timeouts node A does not answer

    @id:redirection/conditions/16 @must @since:7.0 @needs:config @needs:kill @cmd:function-kill @cmd:shutdown
    Scenario: FUNCTION KILL does not end a function that has written
      Given a cluster of 1 primary
      And "busy-reply-threshold" is set to "20" on node A
      When clients send to node A:
        | client | command | reply |
        | busy | FUNCTION LOAD "#!lua name=lib\nredis.register_function('half', function(k) redis.call('SET', k[1], 'x') while true do end end)" | bulk "lib" |
        | busy | FCALL half 1 {k}1 | nothing yet |
      Then within 2 node timeouts "PING" sent to node A gives an error that begins with "BUSY"
      When clients send to node A:
        | client | command         | reply                                  |
        | other  | FUNCTION KILL   | an error that begins with "UNKILLABLE" |
        | other  | SCRIPT KILL     | an error that begins with "UNKILLABLE" |
        | busy   |                 | nothing yet                            |
        | other  | SHUTDOWN NOSAVE | the end of the connection              |
      Then within 2 node timeouts node A does not answer

  Rule: Without memory, a node refuses commands that may need more, and accepts those that read or delete

    @id:redirection/conditions/3 @must @since:7.0 @needs:config @cmd:eval @cmd:fcall @cmd:function-load
    Scenario: Without memory, each command is accepted or refused as documented, in scripts too
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | FUNCTION LOAD "#!lua name=writing\nredis.register_function('write', function(k) return redis.call('SET', k[1], 'x') end)" | bulk "writing" |
        | FUNCTION LOAD "#!lua name=forcing\nredis.register_function{function_name='force', callback=function(k) return redis.call('SET', k[1], 'x') end, flags={'allow-oom'}}" | bulk "forcing" |
        | FUNCTION LOAD "#!lua name=reading\nredis.register_function{function_name='read', callback=function(k) return redis.call('GET', k[1]) end, flags={'no-writes'}}" | bulk "reading" |
        | MSET {k}1 1 {k}2 y | simple "OK" |
        | RPUSH {k}l 1 2 3 4 | integer 4 |
        | SADD {k}s 1 2 | integer 2 |
        | ZADD {k}z 1 a 2 b | integer 2 |
        | HSET {k}h a 1 | integer 1 |
      And "maxmemory" is set to "1" on node A
      And a client sends to node A:
        | command                                                               | reply                                                            |
        | SET {k}1 z                                                            | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | INCR {k}1                                                             | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | LPUSH {k}l x                                                          | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | LMOVE {k}l {k}l LEFT RIGHT                                            | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | HSET {k}h a 2                                                         | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | COPY {k}2 {k}3                                                        | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | XADD {k}x 1-1 a b                                                     | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | PFADD {k}p a                                                          | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | SORT {k}l STORE {k}m                                                  | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | RESTORE {k}r 0 x                                                      | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | GET {k}1                                                              | bulk "1"                                                         |
        | EXPIRE {k}1 100                                                       | integer 1                                                        |
        | GETEX {k}1 PERSIST                                                    | bulk "1"                                                         |
        | RENAME {k}2 {k}4                                                      | simple "OK"                                                      |
        | GETDEL {k}4                                                           | bulk "y"                                                         |
        | LPOP {k}l                                                             | bulk "1"                                                         |
        | LTRIM {k}l 0 0                                                        | simple "OK"                                                      |
        | SREM {k}s 1                                                           | integer 1                                                        |
        | ZPOPMIN {k}z                                                          | array [bulk "a", bulk "1"]                                       |
        | HDEL {k}h a                                                           | integer 1                                                        |
        | PUBLISH news x                                                        | integer 0                                                        |
        | BLPOP {k}none 0.01                                                    | null array                                                       |
        | EVAL "return redis.call('GET', KEYS[1])" 1 {k}1                       | bulk "1"                                                         |
        | EVAL "return redis.pcall('SET', KEYS[1], 'x').err" 1 {k}1             | bulk "OOM command not allowed when used memory > 'maxmemory'."   |
        | EVAL "return redis.call('SET', KEYS[1], 'x')" 1 {k}1                  | an error that begins with "OOM"                                  |
        | EVAL "redis.call('DEL', KEYS[1]) return redis.call('SET', KEYS[1], 'x')" 1 {k}1 | simple "OK"                                            |
        | EVAL "#!lua\nreturn 1" 0                                              | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | EVAL "#!lua flags=no-writes\nreturn 1" 0                              | integer 1                                                        |
        | EVAL "#!lua flags=allow-oom\nreturn redis.call('SET', KEYS[1], 'y')" 1 {k}1 | simple "OK"                                                |
        | FCALL write 1 {k}1                                                    | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | FCALL read 1 {k}1                                                     | bulk "y"                                                         |
        | FCALL force 1 {k}1                                                    | simple "OK"                                                      |
        | FUNCTION LOAD "#!lua name=more\nredis.register_function('more', print)" | error "OOM command not allowed when used memory > 'maxmemory'." |
        | MULTI                                                                 | simple "OK"                                                      |
        | SET {k}1 z                                                            | error "OOM command not allowed when used memory > 'maxmemory'."  |
        | EXEC                                                                  | error "EXECABORT Transaction discarded because of previous errors." |
        | FLUSHALL                                                              | simple "OK"                                                      |

  Rule: With too few replicas, a primary refuses all writes, and nothing else

    @id:redirection/conditions/4 @must @since:7.0 @needs:config @cmd:eval @cmd:fcall @cmd:exec
    Scenario: With too few replicas, each command is accepted or refused as documented, in transactions and scripts too
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | FUNCTION LOAD "#!lua name=any\nredis.register_function('any', function(k) return redis.call('GET', k[1]) end)" | bulk "any" |
        | FUNCTION LOAD "#!lua name=reading\nredis.register_function{function_name='read', callback=function(k) return redis.call('GET', k[1]) end, flags={'no-writes'}}" | bulk "reading" |
        | SET {k}1 1 | simple "OK" |
      And another client sends to node A:
        | command                                                               | reply                                                            |
        | MULTI                                                                 | simple "OK"                                                      |
        | SET {k}1 2                                                            | simple "QUEUED"                                                  |
      And "min-replicas-to-write" is set to "1" on node A
      And another client sends to node A:
        | command                                                               | reply                                                            |
        | EXEC                                                                  | error "EXECABORT Transaction discarded because of: NOREPLICAS Not enough good replicas to write." |
        | EXEC                                                                  | error "ERR EXEC without MULTI"                                   |
      And a client sends to node A:
        | command                                                               | reply                                                            |
        | DEL {k}1                                                              | error "NOREPLICAS Not enough good replicas to write."            |
        | EXPIRE {k}1 100                                                       | error "NOREPLICAS Not enough good replicas to write."            |
        | GETEX {k}1                                                            | error "NOREPLICAS Not enough good replicas to write."            |
        | SORT {k}l                                                             | error "NOREPLICAS Not enough good replicas to write."            |
        | BLPOP {k}l 0                                                          | error "NOREPLICAS Not enough good replicas to write."            |
        | FLUSHALL                                                              | error "NOREPLICAS Not enough good replicas to write."            |
        | FUNCTION DELETE lib                                                   | error "NOREPLICAS Not enough good replicas to write."            |
        | GET {k}1                                                              | bulk "1"                                                         |
        | PING                                                                  | simple "PONG"                                                    |
        | PFCOUNT {k}p                                                          | integer 0                                                        |
        | PUBLISH news x                                                        | integer 0                                                        |
        | XREAD STREAMS {k}x 0                                                  | null array                                                       |
        | SCRIPT LOAD "return 1"                                                | bulk "e0e1f9fabfc9d4800c877a703b823ac0578ff8db"                  |
        | EVAL "return redis.call('GET', KEYS[1])" 1 {k}1                       | bulk "1"                                                         |
        | EVAL "return redis.pcall('DEL', KEYS[1]).err" 1 {k}1                  | bulk "NOREPLICAS Not enough good replicas to write."             |
        | EVAL "#!lua\nreturn 1" 0                                              | error "NOREPLICAS Not enough good replicas to write."            |
        | EVAL "#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])" 1 {k}1 | bulk "1"                                                        |
        | FCALL any 1 {k}1                                                      | error "NOREPLICAS Not enough good replicas to write."            |
        | FCALL read 1 {k}1                                                     | bulk "1"                                                         |
        | MULTI                                                                 | simple "OK"                                                      |
        | GET {k}1                                                              | simple "QUEUED"                                                  |
        | EXEC                                                                  | array [bulk "1"]                                                 |
        | MULTI                                                                 | simple "OK"                                                      |
        | DEL {k}1                                                              | error "NOREPLICAS Not enough good replicas to write."            |
        | EXEC                                                                  | error "EXECABORT Transaction discarded because of previous errors." |
        | EXISTS {k}1                                                           | integer 1                                                        |

  Rule: During a pause of writes, everything that may change data or reach replicas waits, and everything else is answered

    @id:redirection/conditions/5 @must @since:7.0 @cmd:client-pause @cmd:client-unpause @cmd:publish @cmd:pfcount
    Scenario: CLIENT PAUSE WRITE delays what may change data, including scripts, PUBLISH and PFCOUNT
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command | reply |
        | reader | FUNCTION LOAD "#!lua name=any\nredis.register_function('any', function(k) return redis.call('GET', k[1]) end)" | bulk "any" |
        | reader | FUNCTION LOAD "#!lua name=reading\nredis.register_function{function_name='read', callback=function(k) return redis.call('GET', k[1]) end, flags={'no-writes'}}" | bulk "reading" |
        | reader | SET {k}1 1 | simple "OK" |
        | hearer | SUBSCRIBE news | array [bulk "subscribe", bulk "news", integer 1] |
        | exec | MULTI | simple "OK" |
        | exec | INCR {k}2 | simple "QUEUED" |
        | admin | CLIENT PAUSE 60000 WRITE | simple "OK" |
        | incr | INCR {k}1 | nothing yet |
        | exec | EXEC | nothing yet |
        | flush | FLUSHALL | nothing yet |
        | eval | EVAL "return 1" 0 | nothing yet |
        | fcall | FCALL any 1 {k}1 | nothing yet |
        | say | PUBLISH news x | nothing yet |
        | count | PFCOUNT {k}p | nothing yet |
        | pop | BLPOP {k}none 0.01 | nothing yet |
        | hearer | | nothing yet |
        | reader | GET {k}1 | bulk "1" |
        | reader | EXISTS {k}2 | integer 0 |
        | reader | EVAL_RO "return redis.call('GET', KEYS[1])" 1 {k}1 | bulk "1" |
        | reader | EVAL "#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])" 1 {k}1 | bulk "1" |
        | reader | FCALL read 1 {k}1 | bulk "1" |
        | reader | MULTI | simple "OK" |
        | reader | GET {k}1 | simple "QUEUED" |
        | reader | EXEC | array [bulk "1"] |
        | reader | WATCH {k}1 | simple "OK" |
        | reader | XREAD BLOCK 1 STREAMS {k}x $ | null array |
        | reader | MGET {k}1 other | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | reader | SET {k}1 | error "ERR wrong number of arguments for 'set' command" |
        | admin | CLIENT UNPAUSE | simple "OK" |
        | incr |                                                                       | integer 2 |
        | exec |                                                                       | array [integer 1] |
        | flush |                                                                       | simple "OK" |
        | eval |                                                                       | integer 1 |
        | fcall |                                                                       | null |
        | say |                                                                       | integer 1 |
        | count |                                                                       | integer 0 |
        | pop |                                                                       | null array |
        | hearer | | array [bulk "message", bulk "news", bulk "x"] |
        | reader | DBSIZE | integer 0 |

  Rule: Without its primary or its data, a replica only answers what needs no data

    @id:redirection/conditions/6 @must @since:7.0 @needs:config @cmd:readonly @cmd:eval @cmd:exec
    Scenario: With replica-serve-stale-data no, a replica that has lost its primary refuses whatever reads data
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      And "masterauth" is set to "wrong" on node A1
      And "replica-serve-stale-data" is set to "no" on node A1
      When a client sends "CLIENT KILL TYPE master" to node A1
      Then within 5 node timeouts "PING" sent to node A1 gives an error that begins with "MASTERDOWN"
      When a client sends to node A1:
        | command                                                           | reply                                              |
        | GET hello                                                         | error "MOVED 866 <A.addr>"                         |
        | READONLY                                                          | simple "OK"                                        |
        | GET hello                                                         | an error that begins with "MASTERDOWN"             |
        | DBSIZE                                                            | an error that begins with "MASTERDOWN"             |
        | SCAN 0                                                            | an error that begins with "MASTERDOWN"             |
        | EVAL_RO "return redis.call('GET', KEYS[1])" 1 hello               | an error that begins with "MASTERDOWN"             |
        | EVAL "#!lua flags=no-writes\nreturn 1" 0                          | an error that begins with "MASTERDOWN"             |
        | EVAL "#!lua flags=no-writes,allow-stale\nreturn 1" 0              | integer 1                                          |
        | CLUSTER KEYSLOT hello                                             | integer 866                                        |
        | CONFIG GET cluster-enabled                                        | array [bulk "cluster-enabled", bulk "yes"] |
        | PUBLISH news x                                                    | integer 0                                          |
        | WATCH hello                                                       | simple "OK"                                        |
        | MULTI                                                             | simple "OK"                                        |
        | GET hello                                                         | an error that begins with "MASTERDOWN"             |
        | EXEC                                                              | error "EXECABORT Transaction discarded because of previous errors." |
      And "replica-serve-stale-data" is set to "yes" on node A1
      Then "GET hello" sent to node A1 gives bulk "x"

    @id:redirection/conditions/7 @must @since:7.0 @needs:config @cmd:cluster-replicate @cmd:config-set
    Scenario: While a replica loads a snapshot, it refuses whatever reads data
      Given a cluster of 1 primary and 1 node without slots
      And "rdbcompression" is set to "no" on node A
      And "repl-diskless-sync-delay" is set to "0" on node A
      And "loading-process-events-interval-bytes" is set to "1024" on node B
      And "key-load-delay" is set to "20000" on node B
      When a client sends to node A:
        | command                                                                                           | reply       |
        | EVAL "for i = 1, 1000 do redis.call('SET', KEYS[1] .. i, string.rep('x', 1100)) end" 1 {k}         | null        |
      And a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 9 node timeouts "DBSIZE" sent to node B gives an error that begins with "LOADING"
      When a client sends to node B in one pipeline:
        | command                                                           | reply                                              |
        | PING                                                              | an error that begins with "LOADING"                |
        | READONLY                                                          | simple "OK"                                        |
        | GET {k}1                                                          | an error that begins with "LOADING" or "CLUSTERDOWN" |
        | SCAN 0                                                            | an error that begins with "LOADING"                |
        | EVAL_RO "return 1" 0                                              | an error that begins with "LOADING"                |
        | CONFIG GET cluster-enabled                                        | array [bulk "cluster-enabled", bulk "yes"] |
        | PUBLISH news x                                                    | integer 0                                          |
        | MULTI                                                             | simple "OK"                                        |
        | GET {k}1                                                          | an error that begins with "LOADING" or "CLUSTERDOWN" |
        | EXEC                                                              | error "EXECABORT Transaction discarded because of previous errors." |
        | CONFIG SET key-load-delay 0                                       | simple "OK"                                        |
      Then within 9 node timeouts "DBSIZE" sent to node B gives integer 1000

  Rule: While a slot migrates, each command is judged by all of its keys, wherever they stand

    @id:redirection/conditions/8 @must @since:7.0 @cmd:sort @cmd:xread @cmd:watch @cmd:exec
    Scenario: In a migrating slot, a command gets ASK without any of its keys, and TRYAGAIN with some of them
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When another client sends to node A:
        | command                                                           | reply                                                            |
        | MULTI                                                             | simple "OK"                                                      |
        | GET {hello}1                                                      | simple "QUEUED"                                                  |
        | SET {hello}2 y                                                    | simple "QUEUED"                                                  |
      And node A migrates key "{hello}2" to node B
      And another client sends to node A:
        | command                                                           | reply                                                            |
        | EXEC                                                              | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | EXEC                                                              | error "ERR EXEC without MULTI"                                   |
      And a client sends to node A:
        | command                                                           | reply                                                            |
        | SORT {hello}1 STORE {hello}2                                      | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | GEORADIUS {hello}1 0 0 1 m STORE {hello}2                         | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | GEOSEARCHSTORE {hello}2 {hello}1 FROMLONLAT 0 0 BYRADIUS 1 m      | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | ZUNION 2 {hello}1 {hello}2                                        | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | ZINTERSTORE {hello}2 1 {hello}1                                   | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | XREAD BLOCK 0 STREAMS {hello}2 {hello}1 $ $                       | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | BLMPOP 0 2 {hello}2 {hello}1 LEFT                                 | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | BLMOVE {hello}1 {hello}2 LEFT LEFT 0                              | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | MSETNX {hello}1 a {hello}2 b                                      | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | BITOP NOT {hello}2 {hello}1                                       | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | PFCOUNT {hello}1 {hello}2                                         | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | RENAME {hello}1 {hello}2                                          | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | COPY {hello}1 {hello}2                                            | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | DEL {hello}1 {hello}2                                             | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | FCALL_RO none 2 {hello}1 {hello}2                                 | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | WATCH {hello}1 {hello}2                                           | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | WATCH {hello}2                                                    | error "ASK 866 <B.addr>"                                         |
        | SORT {hello}2 STORE {hello}3                                      | error "ASK 866 <B.addr>"                                         |
        | EXISTS {hello}2 {hello}3                                          | error "ASK 866 <B.addr>"                                         |
        | ZUNION 2 {hello}2 {hello}3                                        | error "ASK 866 <B.addr>"                                         |
        | XREAD STREAMS {hello}2 0                                          | error "ASK 866 <B.addr>"                                         |
        | OBJECT ENCODING {hello}2                                          | error "ASK 866 <B.addr>"                                         |
        | DUMP {hello}2                                                     | error "ASK 866 <B.addr>"                                         |
        | RESTORE {hello}2 0 x                                              | error "ASK 866 <B.addr>"                                         |
        | FCALL none 1 {hello}2                                             | error "ASK 866 <B.addr>"                                         |
        | SCAN 0                                                            | array [bulk "0", array [bulk "{hello}1"]]                        |
        | CLUSTER GETKEYSINSLOT 866 9                                       | array [bulk "{hello}1"]                                          |
        | GET {hello}1                                                      | bulk "x"                                                         |
      And a client sends to node B:
        | command                                                           | reply                                                            |
        | ASKING                                                            | simple "OK"                                                      |
        | SORT {hello}2 STORE {hello}1                                      | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | ASKING                                                            | simple "OK"                                                      |
        | XREAD STREAMS {hello}2 {hello}1 0 0                               | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | ASKING                                                            | simple "OK"                                                      |
        | MULTI                                                             | simple "OK"                                                      |
        | GET {hello}2                                                      | simple "QUEUED"                                                  |
        | SET {hello}1 z                                                    | simple "QUEUED"                                                  |
        | EXEC                                                              | error "TRYAGAIN Multiple keys request during rehashing of slot"  |
        | ASKING                                                            | simple "OK"                                                      |
        | GET {hello}2                                                      | bulk "x"                                                         |
        | SPUBLISH hello x                                                  | error "MOVED 866 <A.addr>"                                       |
        | ASKING                                                            | simple "OK"                                                      |
        | SPUBLISH hello x                                                  | integer 0                                                        |

  Rule: A client that waits for a key learns when its node no longer serves the slot, whatever the command

    @id:redirection/conditions/9 @must @since:7.0 @cmd:blmove @cmd:blmpop @cmd:bzmpop @cmd:xread @cmd:wait
    Scenario: When a slot gets another owner, every client that waits for its keys is redirected, and no other
      Given a cluster of 3 primaries
      When clients send to node A:
        | client   | command                                               | reply                                  |
        | blpop    | BLPOP {hello}1 {hello}2 0                             | nothing yet                            |
        | brpop    | BRPOP {hello}1 0                                      | nothing yet                            |
        | blmove   | BLMOVE {hello}1 {hello}2 LEFT LEFT 0                  | nothing yet                            |
        | blmpop   | BLMPOP 0 2 {hello}1 {hello}2 LEFT                     | nothing yet                            |
        | bzpopmax | BZPOPMAX {hello}1 0                                   | nothing yet                            |
        | bzmpop   | BZMPOP 0 1 {hello}1 MIN                               | nothing yet                            |
        | xread    | XREAD BLOCK 0 STREAMS {hello}1 {hello}2 $ $           | nothing yet                            |
        | other    | BLPOP alpha 0                                         | nothing yet                            |
        | wait     | WAIT 1 0                                              | nothing yet                            |
      And slot 866 is migrating from node A to node B
      And slot 866 is assigned to node B on every node
      And clients send to node A:
        | client   | command                                               | reply                                  |
        | blpop    |                                                       | error "MOVED 866 <B.addr>"             |
        | brpop    |                                                       | error "MOVED 866 <B.addr>"             |
        | blmove   |                                                       | error "MOVED 866 <B.addr>"             |
        | blmpop   |                                                       | error "MOVED 866 <B.addr>"             |
        | bzpopmax |                                                       | error "MOVED 866 <B.addr>"             |
        | bzmpop   |                                                       | error "MOVED 866 <B.addr>"             |
        | xread    |                                                       | error "MOVED 866 <B.addr>"             |
        | blpop    | PING                                                  | simple "PONG"                          |
        | blpop    | RPUSH alpha a                                         | integer 1                              |
        | other    |                                                       | array [bulk "alpha", bulk "a"]         |
        | wait     |                                                       | nothing yet                            |

  Rule: While the cluster is down, commands without keys are answered, and others only as far as the settings allow

    @id:redirection/conditions/10 @must @since:7.0 @needs:config @cmd:eval @cmd:exec @cmd:scan
    Scenario: While the cluster is down, each command is accepted or refused as documented, in transactions and scripts too
      Given a cluster of 3 primaries
      And key "hello" holds "x"
      When another client sends to node A:
        | command                                                           | reply                                                            |
        | MULTI                                                             | simple "OK"                                                      |
        | GET hello                                                         | simple "QUEUED"                                                  |
      And every node is told to delete slot 867
      Then within 3 node timeouts every node reports cluster_state "fail"
      When a client sends to node A:
        | command                                                           | reply                                                            |
        | WATCH hello                                                       | error "CLUSTERDOWN The cluster is down"                          |
        | XREAD BLOCK 0 STREAMS hello $                                     | error "CLUSTERDOWN The cluster is down"                          |
        | GET foo                                                           | error "CLUSTERDOWN The cluster is down"                          |
        | EVAL_RO "return 1" 1 hello                                        | error "CLUSTERDOWN The cluster is down"                          |
        | EVAL "return redis.pcall('GET', 'hello')" 0                       | an error that begins with "ERR Script attempted to execute a command while" or "ERR Can not execute a command" |
        | MULTI                                                             | simple "OK"                                                      |
        | GET hello                                                         | error "CLUSTERDOWN The cluster is down"                          |
        | EXEC                                                              | error "EXECABORT Transaction discarded because of previous errors." |
        | SCAN 0                                                            | array [bulk "0", array [bulk "hello"]]                           |
        | RANDOMKEY                                                         | bulk "hello"                                                     |
        | PUBLISH news x                                                    | integer 0                                                        |
        | CLUSTER GETKEYSINSLOT 866 9                                       | array [bulk "hello"]                                             |
        | PING                                                              | simple "PONG"                                                    |
      And "cluster-allow-reads-when-down" is set to "yes" on node A
      And another client sends to node A:
        | command                                                           | reply                                                            |
        | EXEC                                                              | array [bulk "x"]                                                 |
      And a client sends to node A:
        | command | reply |
        | GET foo | error "MOVED 12182 <C.addr>" |
        | GETEX hello | error "CLUSTERDOWN The cluster is down and only accepts read commands" |
        | BLPOP {hello}l 0 | error "CLUSTERDOWN The cluster is down and only accepts read commands" |
        | SORT {hello}l | error "CLUSTERDOWN The cluster is down and only accepts read commands" |
        | WATCH hello | simple "OK" |
        | MULTI | simple "OK" |
        | GET hello | simple "QUEUED" |
        | EXEC | array [bulk "x"] |
        | XREAD STREAMS {hello}x 0 | null array |
        | EVAL_RO "return redis.call('GET', KEYS[1])" 1 hello | bulk "x" |
        | EVAL "return redis.pcall('SET', KEYS[1], 'y')" 1 hello | an error that begins with "ERR Script attempted to execute a write command while" or "ERR Can not execute a write command" |
        | EVAL "#!lua\nreturn 1" 1 hello | error "CLUSTERDOWN The cluster is down and only accepts read commands" |
        | GET hello | bulk "x" |

  Rule: A script learns why its command was refused, in the words that clients get

    @id:redirection/conditions/11 @must @since:7.0 @cmd:eval @cmd:hello
    Scenario: In a script, commands about connections are refused, and so are keys of other nodes
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command | reply |
        | EVAL "return redis.pcall('GET', 'foo')" 0 | an error that begins with "ERR Script attempted to access a non local key" or "ERR Attempted to access a non local key" |
        | EVAL "return redis.pcall('SET', 'foo', 'x')" 1 hello | an error that begins with "ERR Script attempted to access a non local key" or "ERR Attempted to access a non local key" |
        | EVAL "return redis.pcall('SUBSCRIBE', 'news')" 0 | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('MULTI')" 0 | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('WATCH', KEYS[1])" 1 hello | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('AUTH', 'x')" 0 | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('HELLO', '3')" 0 | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('CLIENT', 'PAUSE', '1')" 0 | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('CONFIG', 'SET', 'maxmemory', '1')" 0 | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('DEBUG', 'SLEEP', '0')" 0 | an error that begins with "ERR This" |
        | EVAL "return redis.pcall('EVAL', 'return 1', '0')" 0 | an error that begins with "ERR This" |
        | HELLO 3 | a RESP3 map where "proto" is integer 3 |
        | EVAL "return {redis.call('GET', KEYS[1]), redis.pcall('GET', 'foo')}" 1 hello | array [null, anything] |
        | EVAL "return redis.call('GET', 'foo')" 0 | an error that begins with "ERR Script attempted to access a non local key" or "ERR Attempted to access a non local key" |
        | EVAL "return 1" 1 foo | error "MOVED 12182 <C.addr>" |
        | MULTI | simple "OK" |
        | EVAL "return redis.call('SET', KEYS[1], 'x')" 1 hello | simple "QUEUED" |
        | EVAL "return redis.call('SET', 'foo', 'x')" 1 hello | simple "QUEUED" |
        | GET hello | simple "QUEUED" |
        | EXEC | array [simple "OK", anything, bulk "x"] |

  Rule: After a snapshot could not be saved, a node refuses writes and PING, so that operators notice

    @id:redirection/conditions/12 @must @since:7.0 @needs:full-disk @needs:config @cmd:bgsave @cmd:exec @cmd:eval
    Scenario: After a failed BGSAVE, reads are answered, and writes and PING refused, in transactions and scripts too
      Given a cluster of 1 primary
      And key "{k}1" holds "1"
      And "save" is set to "3600 1000" on node A
      When another client sends to node A:
        | command                                                           | reply                                                            |
        | MULTI                                                             | simple "OK"                                                      |
        | SET {k}1 2                                                        | simple "QUEUED"                                                  |
      And the disk of node A is full
      And a client sends "BGSAVE" to node A
      Then within 5 node timeouts "PING" sent to node A gives an error that begins with "MISCONF"
      When another client sends to node A:
        | command                                                           | reply                                                            |
        | EXEC                                                              | an error that begins with "EXECABORT Transaction discarded because of: MISCONF" |
      And a client sends to node A:
        | command                                                           | reply                                                            |
        | DEL {k}1                                                          | an error that begins with "MISCONF"                              |
        | EXPIRE {k}1 100                                                   | an error that begins with "MISCONF"                              |
        | FLUSHALL                                                          | an error that begins with "MISCONF"                              |
        | EVAL "return redis.pcall('DEL', KEYS[1])" 1 {k}1                  | an error that begins with "MISCONF"                              |
        | EVAL "#!lua\nreturn 1" 0                                          | an error that begins with "MISCONF"                              |
        | EVAL "#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])" 1 {k}1 | bulk "1"                                                   |
        | MULTI                                                             | simple "OK"                                                      |
        | GET {k}1                                                          | simple "QUEUED"                                                  |
        | EXEC                                                              | array [bulk "1"]                                                 |
        | PUBLISH news x                                                    | integer 0                                                        |
        | CONFIG SET stop-writes-on-bgsave-error no                         | simple "OK"                                                      |
        | PING                                                              | simple "PONG"                                                    |
        | DEL {k}1                                                          | integer 1                                                        |
        | CONFIG SET stop-writes-on-bgsave-error yes                        | simple "OK"                                                      |
        | DEL {k}1                                                          | an error that begins with "MISCONF"                              |
      And the disk of node A has free space again

  Rule: COMMAND GETKEYSANDFLAGS tells for each key whether the command reads, changes or deletes it

    @id:redirection/conditions/13 @must @since:7.0 @cmd:command-getkeysandflags @cmd:command-getkeys
    Scenario: COMMAND GETKEYSANDFLAGS shows how a command uses each of its keys
      Given a cluster of 1 primary
      When a client sends to node A:
        | command | reply |
        | HELLO 3 | a RESP3 map where "proto" is integer 3 |
        | COMMAND GETKEYSANDFLAGS GET a | array [array [bulk "a", set [simple "RO", simple "access"]]] |
        | COMMAND GETKEYSANDFLAGS EXISTS a | array [array [bulk "a", set [simple "RO"]]] |
        | COMMAND GETKEYSANDFLAGS SET a x | array [array [bulk "a", set [simple "OW", simple "update"]]] |
        | COMMAND GETKEYSANDFLAGS SET a x GET | array [array [bulk "a", set [simple "RW", simple "access", simple "update"]]] |
        | COMMAND GETKEYSANDFLAGS BITFIELD a GET u8 0 | array [array [bulk "a", set [simple "RO", simple "access"]]] |
        | COMMAND GETKEYSANDFLAGS BITFIELD a SET u8 0 1 | array [array [bulk "a", set [simple "RW", simple "access", simple "update"]]] |
        | COMMAND GETKEYSANDFLAGS APPEND a x | array [array [bulk "a", set [simple "RW", simple "insert"]]] |
        | COMMAND GETKEYSANDFLAGS DEL a | array [array [bulk "a", set [simple "RM", simple "delete"]]] |
        | COMMAND GETKEYSANDFLAGS SORT a STORE b | array [array [bulk "a", set [simple "RO", simple "access"]], array [bulk "b", set [simple "OW", simple "update"]]] |
        | COMMAND GETKEYSANDFLAGS ZUNIONSTORE a 1 b | array [array [bulk "a", set [simple "OW", simple "update"]], array [bulk "b", set [simple "RO", simple "access"]]] |
        | COMMAND GETKEYSANDFLAGS LMOVE a b LEFT LEFT | array [array [bulk "a", set [simple "RW", simple "access", simple "delete"]], array [bulk "b", set [simple "RW", simple "insert"]]] |
        | COMMAND GETKEYSANDFLAGS EVAL_RO x 1 a b | array [array [bulk "a", set [simple "RO", simple "access"]]] |
        | COMMAND GETKEYSANDFLAGS SPUBLISH a b | error "ERR The command has no key arguments" |
        | COMMAND GETKEYS FCALL f 2 a b c | array [bulk "a", bulk "b"] |
        | COMMAND GETKEYS ZMPOP 2 a b MIN | array [bulk "a", bulk "b"] |
        | COMMAND GETKEYS SINTERCARD 2 a b LIMIT 1 | array [bulk "a", bulk "b"] |
        | COMMAND GETKEYS XINFO STREAM a | array [bulk "a"] |

  Rule: When a replica gets another primary, its clients learn that the data is not the same any more

    @id:redirection/conditions/14 @must @since:7.0 @cmd:cluster-replicate @cmd:watch @cmd:xread @cmd:readonly
    Scenario: When a replica changes its primary, clients that wait get an error, and transactions on old data are stopped
      Given a cluster of 2 primaries with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When clients send to node A1:
        | client | command                                  | reply                                  |
        | watch  | READONLY                                 | simple "OK"                            |
        | watch  | WATCH hello                              | simple "OK"                            |
        | other  | READONLY                                 | simple "OK"                            |
        | other  | WATCH {hello}none                        | simple "OK"                            |
        | xread  | READONLY                                 | simple "OK"                            |
        | xread  | XREAD BLOCK 0 STREAMS hello $            | an error that begins with "WRONGTYPE"  |
        | xread  | XREAD BLOCK 0 STREAMS {hello}x $         | nothing yet                            |
      And a client sends "CLUSTER REPLICATE <B.id>" to node A1
      Then within 10 node timeouts INFO replication on node A1 says:
        | field              | value    |
        | master_port        | <B.port> |
        | master_link_status | up       |
      When clients send to node A1:
        | client | command                                  | reply                                  |
        | xread  |                                          | an error that begins with "UNBLOCKED" or "MOVED 866 <A.addr>" |
        | watch  | GET hello                                | error "MOVED 866 <A.addr>"             |
        | watch  | MULTI                                    | simple "OK"                            |
        | watch  | PING                                     | simple "QUEUED"                        |
        | watch  | EXEC                                     | null array                             |
        | other  | MULTI                                    | simple "OK"                            |
        | other  | PING                                     | simple "QUEUED"                        |
        | other  | EXEC                                     | array [simple "PONG"]                  |

  Rule: A replica refuses every write, with or without keys, and accepts whatever does not change data

    @id:redirection/conditions/15 @must @since:7.0 @cmd:readonly @cmd:eval @cmd:function-load @cmd:exec
    Scenario: A replica refuses writes without keys, functions, and writes in scripts and transactions
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When a client sends to node A1:
        | command                                                                 | reply                                                                                               |
        | READONLY                                                                | simple "OK"                                                                                         |
        | FUNCTION LOAD "#!lua name=more\nredis.register_function('more', print)" | error "READONLY You can't write against a read only replica."                                       |
        | EVAL "#!lua\nreturn 1" 0                                                | error "READONLY You can't write against a read only replica."                                       |
        | EVAL "return redis.pcall('FLUSHALL')" 0                                 | error "READONLY You can't write against a read only replica."                                       |
        | EVAL "return redis.pcall('DEL', KEYS[1])" 1 hello                       | an error that begins with "READONLY" or "ERR Attempted to access a non local key"                   |
        | EVAL "return redis.call('DBSIZE')" 0                                    | integer 1                                                                                           |
        | SCRIPT LOAD "return 1"                                                  | bulk "e0e1f9fabfc9d4800c877a703b823ac0578ff8db"                                                     |
        | PUBLISH news x                                                          | integer 0                                                                                           |
        | CLUSTER COUNTKEYSINSLOT 866                                             | integer 1                                                                                           |
        | MULTI                                                                   | simple "OK"                                                                                         |
        | FLUSHALL                                                                | error "READONLY You can't write against a read only replica."                                       |
        | EXEC                                                                    | error "EXECABORT Transaction discarded because of previous errors."                                 |
        | GET hello                                                               | bulk "x"                                                                                            |
