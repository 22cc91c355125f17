@area:multikey
Feature: Transactions and scripts on one node
  What a client has queued or watched, and what a script sees, whichever node serves the slot.
  Source: MULTI, WATCH, EVAL, SCRIPT FLUSH; multi.c and script.c.

  Rule: Queued commands and watched keys last until EXEC or DISCARD, and no longer

    @id:multikey/state/1 @must @core @cmd:watch @cmd:multi @cmd:exec @cmd:discard
    Scenario: DISCARD and EXEC end a transaction and its watches, and another one can follow
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command    | reply       |
        | SET {t}1 a | simple "OK" |
        | WATCH {t}1 | simple "OK" |
        | MULTI      | simple "OK" |
        | DISCARD    | simple "OK" |
      And another client sends "SET {t}1 b" to node A
      And a client sends to node A:
        | command    | reply            |
        | MULTI      | simple "OK"      |
        | GET {t}1   | simple "QUEUED"  |
        | EXEC       | array [bulk "b"] |
        | WATCH {t}1 | simple "OK"      |
      And another client sends "SET {t}1 b" to node A
      Then a client sends to node A:
        | command    | reply                             |
        | MULTI      | simple "OK"                       |
        | SET {t}2 x | simple "QUEUED"                   |
        | EXEC       | null array                        |
        | GET {t}2   | null                              |
        | EXEC       | error "ERR EXEC without MULTI"    |
        | DISCARD    | error "ERR DISCARD without MULTI" |

    @id:multikey/state/4 @must @cmd:watch @cmd:multi @cmd:exec
    Scenario: A transaction that fails ends its watches, whatever the error is
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command           | reply                                                                             |
        | WATCH {hello}1    | simple "OK"                                                                       |
        | MULTI             | simple "OK"                                                                       |
        | GET foo           | error "MOVED 12182 <C.addr>"                                                      |
        | EXEC              | error "EXECABORT Transaction discarded because of previous errors."               |
        | SET {hello}1 a    | simple "OK"                                                                       |
        | MULTI             | simple "OK"                                                                       |
        | GET {hello}1      | simple "QUEUED"                                                                   |
        | EXEC              | array [bulk "a"]                                                                  |
        | WATCH {hello}1    | simple "OK"                                                                       |
        | MULTI             | simple "OK"                                                                       |
        | SET hello 1       | simple "QUEUED"                                                                   |
        | SET alpha 1       | simple "QUEUED"                                                                   |
        | EXEC              | error "CROSSSLOT Keys in request don't hash to the same slot"                     |
        | MULTI             | simple "OK"                                                                       |
        | PING              | simple "QUEUED"                                                                   |
        | SET hello 1       | simple "QUEUED"                                                                   |
        | SET alpha 1       | simple "QUEUED"                                                                   |
        | EXEC              | error "CROSSSLOT Keys in request don't hash to the same slot"                     |
        | SET {hello}1 b    | simple "OK"                                                                       |
        | MULTI             | simple "OK"                                                                       |
        | GET {hello}1      | simple "QUEUED"                                                                   |
        | EXEC              | array [bulk "b"]                                                                  |
        | WATCH {hello}1    | simple "OK"                                                                       |
        | SET {hello}1 c    | simple "OK"                                                                       |
        | MULTI             | simple "OK"                                                                       |
        | GET {hello}1      | simple "QUEUED"                                                                   |
        | EXEC              | null array                                                                        |
        | SET {hello}1 d    | simple "OK"                                                                       |
        | MULTI             | simple "OK"                                                                       |
        | GET {hello}1      | simple "QUEUED"                                                                   |
        | EXEC              | array [bulk "d"]                                                                  |

    @id:multikey/state/5 @must @cmd:watch @cmd:exec
    Scenario: A watched key that has changed stops the transaction, even if other keys are watched after that
      Given a cluster of 1 primary
      When a client sends to node A:
        | command    | reply       |
        | WATCH {t}1 | simple "OK" |
      And another client sends "SET {t}1 x" to node A
      And the first client sends to node A:
        | command    | reply           |
        | WATCH {t}2 | simple "OK"     |
        | MULTI      | simple "OK"     |
        | PING       | simple "QUEUED" |
        | EXEC       | null array      |

    @id:multikey/state/2 @must @cmd:multi @cmd:watch
    Scenario: MULTI and WATCH are refused in a transaction
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command          | reply                           |
        | MULTI            | simple "OK"                     |
        | SET {t}1 a       | simple "QUEUED"                 |
        | MULTI            | an error that begins with "ERR" |
        | SET {t}2 b       | simple "QUEUED"                 |
        | WATCH {t}1       | an error that begins with "ERR" |
        | DISCARD          | simple "OK"                     |
        | EXISTS {t}1 {t}2 | integer 0                       |

    @id:multikey/state/3 @must @since:7.0 @needs:proxy @cmd:eval @cmd:readonly
    Scenario: A replica with a slow link shows either all writes of a script or none
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "READONLY" to node A1
      And everything between nodes arrives in pieces of 97 bytes
      And a client sends to node A:
        | command                                                                                                                                 | reply     |
        | EVAL "redis.call('SET',KEYS[1],1) redis.call('SET',KEYS[2],string.rep('x',3000000)) return redis.call('INCR',KEYS[3])" 3 {t}1 {t}2 {t}3 | integer 1 |
      Then for 1 node timeout "EVAL_RO return(redis.call('EXISTS',KEYS[1])==redis.call('EXISTS',KEYS[2])) 2 {t}1 {t}3" sent to node A1 gives integer 1
      And all network faults are removed
      And within 10 node timeouts each replica holds the same data as its primary

  Rule: A script sees the data of a single moment, and what it has written is kept even if it fails

    @id:multikey/scripts/9 @must @cmd:eval @cmd:evalsha
    Scenario: The writes of a script are kept if a later command of the script fails
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command                                                                                                           | reply                           |
        | EVAL "redis.call('SET',KEYS[1],'a') redis.call('SADD',KEYS[2],'m') return redis.call('INCR',KEYS[1])" 2 {t}1 {t}2 | an error that begins with "ERR" |
        | GET {t}1                                                                                                          | bulk "a"                        |
        | SCARD {t}2                                                                                                        | integer 1                       |
        | EVAL "local e = redis.pcall('INCR',KEYS[1]) redis.call('SET',KEYS[1],'b') return type(e.err)" 1 {t}1              | bulk "string"                   |
        | GET {t}1                                                                                                          | bulk "b"                        |
      Then within 5 node timeouts each replica holds the same data as its primary

    @id:multikey/scripts/21 @must @cmd:eval @cmd:evalsha
    Scenario: A script has only the keys and arguments of its own call
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                               | reply                                |
        | EVAL "return {#KEYS, #ARGV}" 1 {t}1 a b | array [integer 1, integer 2]       |
        | EVAL "return {#KEYS, #ARGV}" 0          | array [integer 0, integer 0]       |
        | EVAL "return {#KEYS, #ARGV}" 0 a        | array [integer 0, integer 1]       |
        | EVAL "leak = 1" 0                       | an error that begins with "ERR"    |

    @id:multikey/scripts/23 @must @since:6.0 @cmd:eval @cmd:hello
    Scenario: A script gets the replies of RESP2, whichever protocol its client uses
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                | reply                                  |
        | HSET {t}1 f v                                                          | integer 1                              |
        | HELLO 3                                                                | a RESP3 map where "proto" is integer 3 |
        | EVAL "return redis.call('GET', KEYS[1]) == false and 1 or 0" 1 {t}none | integer 1                              |
        | EVAL "return #redis.call('HGETALL', KEYS[1])" 1 {t}1                   | integer 2                              |
        | EVAL "redis.setresp(3) return redis.call('HGETALL', KEYS[1]).map.f" 1 {t}1 | bulk "v"                           |
        | HELLO 2                                                                | a map where "proto" is integer 2       |

    @id:multikey/scripts/25 @must @cmd:script-load @cmd:evalsha @cmd:eval
    Scenario: A loaded script stays, however many others are run with EVAL
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                            | reply                                           |
        | EVAL "return 1" 0                                  | integer 1                                       |
        | SCRIPT LOAD "return 1"                             | bulk "e0e1f9fabfc9d4800c877a703b823ac0578ff8db" |
      And a client runs 600 different scripts on node A
      Then "EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0" sent to node A gives integer 1

    @id:multikey/scripts/26 @must @since:7.0 @cmd:eval
    Scenario: An error text with line breaks that a script returns is one reply
      Given a cluster of 1 primary
      When a client sends to node A in one pipeline:
        | command                                                                     | reply                           |
        | EVAL "return redis.error_reply('bad' .. string.char(13, 10) .. '+again')" 0 | an error that begins with "ERR bad" |
        | PING                                                                        | simple "PONG"                   |

    @id:multikey/functions/22 @must @since:7.0 @cmd:function-load @cmd:fcall
    Scenario: A function with the flag no-cluster is refused in a cluster
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                                                                                  | reply                           |
        | FUNCTION LOAD "#!lua name=alone\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-cluster'}}" | bulk "alone"                    |
        | FCALL one 0                                                                                                                              | an error that begins with "ERR" |

    @id:multikey/scripts/24 @must @since:7.0 @cmd:flushall @cmd:fcall
    Scenario: FLUSHALL keeps functions
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command     | reply       |
        | FUNCTION LOAD "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "lib" |
        | FLUSHALL    | simple "OK" |
        | FCALL one 0 | integer 1   |
        | WAIT 1 5000 | integer 1   |
      Then "FCALL one 0" sent to node A1 gives integer 1

    @id:multikey/scripts/22 @must @cmd:eval
    Scenario: Values of Lua and replies are converted as documented
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                              | reply                                              |
        | EVAL "return 3.99" 0                                                 | integer 3                                          |
        | EVAL "return -3.99" 0                                                | integer -3                                         |
        | EVAL "return '3.99'" 0                                               | bulk "3.99"                                        |
        | EVAL "return {1, 'a', {2}, nil, 4}" 0                                | array [integer 1, bulk "a", array [integer 2]]     |
        | EVAL "return true" 0                                                 | integer 1                                          |
        | EVAL "return false" 0                                                | null                                               |
        | EVAL "return nil" 0                                                  | null                                               |
        | EVAL "return {ok='fine'}" 0                                          | simple "fine"                                      |
        | EVAL "return redis.status_reply('fine')" 0                           | simple "fine"                                      |
        | EVAL "return redis.error_reply('MY no')" 0                           | error "MY no"                                      |
        | EVAL "return redis.call('GET', KEYS[1]) == false" 1 {t}1             | integer 1                                          |
        | EVAL "return redis.call('SET', KEYS[1], 'x').ok" 1 {t}1              | bulk "OK"                                          |
        | EVAL "return redis.call('MGET', KEYS[1], KEYS[2])" 2 {t}1 {t}2       | array [bulk "x", null]                             |
        | EVAL "return type(redis.pcall('INCR', KEYS[1]).err)" 1 {t}1          | bulk "string"                                      |

    @id:multikey/scripts/10 @must @cmd:eval @cmd:pexpire
    Scenario: A key does not expire while a script runs
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command                                                                                                           | reply     |
        | EVAL "redis.call('SET',KEYS[1],'x','PX',10) for i = 1, 6000000 do end return redis.call('EXISTS',KEYS[1])" 1 {t}1 | integer 1 |
        | EXISTS {t}1                                                                                                       | integer 0 |

    @id:multikey/scripts/11 @must @cmd:evalsha @cmd:script-load @cmd:script-flush @cmd:script-exists
    Scenario: EVALSHA runs a loaded script until SCRIPT FLUSH
      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command                                                | reply                                           |
        | SCRIPT LOAD "return 1"                                 | bulk "e0e1f9fabfc9d4800c877a703b823ac0578ff8db" |
        | EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0     | integer 1                                       |
        | EVALSHA E0E1F9FABFC9D4800C877A703B823AC0578FF8DB 0     | integer 1                                       |
        | SCRIPT FLUSH                                           | simple "OK"                                     |
        | SCRIPT EXISTS e0e1f9fabfc9d4800c877a703b823ac0578ff8db | array [integer 0]                               |
        | EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0     | an error that begins with "NOSCRIPT"            |
