@area:failure
Feature: What the append-only file has
  The file has each write once, in a transaction if it belongs to others, and nothing that only concerns replicas.
  Source: aof.c and server.c (propagatePendingCommands) of Redis; redis.set_repl.

  Rule: The append-only file has each write once, and those of one request in a transaction

    @id:failure/appended/1 @must @since:7.0 @needs:append-only @cmd:eval @cmd:wait
    Scenario: The files of a primary and its replica have the writes that are meant for them, and nothing else
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 8 node timeouts INFO persistence on nodes A, A1 says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When a client sends to node A:
        | command | reply |
        | SET {k}0 <255.letters> | simple "OK" |
        | SET {k}1 a | simple "OK" |
        | WAIT 2 1 | anything |
        | INCR {k}2 | integer 1 |
        | EVAL "local r = redis r.call('SET', KEYS[1], 'b') r.set_repl(r.REPL_AOF) r.call('SET', KEYS[1], 'c') r.set_repl(r.REPL_REPLICA) r.call('SET', KEYS[1], 'd')" 1 {k}1 | null |
        | EVAL "redis.set_repl(redis.REPL_AOF) redis.call('SET', KEYS[1], 'd')" 1 {k}1 | null |
      Then within 3 node timeouts the append-only file of node A ends with:
        | command    |
        | SET {k}1 a |
        | INCR {k}2  |
        | MULTI      |
        | SET {k}1 b |
        | SET {k}1 c |
        | EXEC       |
        | SET {k}1 d |
      And within 3 node timeouts the append-only file of node A1 ends with:
        | command    |
        | SET {k}1 a |
        | INCR {k}2  |
        | MULTI      |
        | SET {k}1 b |
        | SET {k}1 d |
        | EXEC       |

    @id:failure/appended/2 @should @since:7.0 @needs:append-only @needs:config @cmd:scan
    Scenario: The expired keys that SCAN comes across are deleted one by one, in the file and on replicas
      A transaction could have keys of different slots.

      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And "lazyfree-lazy-expire" is set to "no" on node A
      And every replica is in sync
      When a client sends to node A:
        | command                   | reply       |
        | DEBUG SET-ACTIVE-EXPIRE 0 | simple "OK" |
        | SET hello x PX 1          | simple "OK" |
        | SET foo x PX 1            | simple "OK" |
        | DEBUG SLEEP 0.01          | simple "OK" |
      And follower feed continues at the end of the stream of node A
      And a client sends to node A:
        | command                   | reply                      |
        | SCAN 0 COUNT 100000       | array [bulk "0", array []] |
        | DEBUG SET-ACTIVE-EXPIRE 1 | simple "OK"                |
      Then within 3 node timeouts follower feed has received the writes, in any order:
        | command   |
        | DEL hello |
        | DEL foo   |
      And within 3 node timeouts the append-only file of node A ends with, in any order:
        | command   |
        | DEL hello |
        | DEL foo   |

  Rule: Nothing comes between the commands of the append-only file while it is loaded

    @id:failure/appended/3 @must @since:7.0 @needs:append-only @needs:stop @needs:restart @cmd:client-pause
    Scenario: Neither an expiry that has passed nor a pause keeps a later command of the file from taking effect
      Given a cluster of 1 primary where "appendonly" is "yes"
      When node A is stopped
      And the append-only file of node A gets these commands appended:
        | command                   |
        | SET {k}1 x PXAT 1000      |
        | SET {k}2 <300000.letters> |
        | SET {k}2 <300000.letters> |
        | SET {k}2 x                |
        | PERSIST {k}1              |
      And node A is restarted
      Then within 5 node timeouts "MGET {k}1 {k}2" sent to node A gives array [bulk "x", bulk "x"]
      When a client sends to node A:
        | command                  | reply                      |
        | CLIENT PAUSE 60000 WRITE | simple "OK"                |
        | DEBUG LOADAOF            | simple "OK"                |
        | CLIENT UNPAUSE           | simple "OK"                |
        | MGET {k}1 {k}2           | array [bulk "x", bulk "x"] |
