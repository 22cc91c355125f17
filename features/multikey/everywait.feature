@area:multikey
Feature: Every blocking command, served in every way
  Each write is tried alone, in a transaction, in a script and in a function.
  Source: BLPOP, "Serving order" and "Blocking inside MULTI"; blocked.c.

  Rule: A client that had to wait gets what it would have got by asking after the write

    @id:multikey/everywait/1 @must @since:7.0 @needs:config @cmd:blpop @cmd:brpop @cmd:blmove @cmd:brpoplpush @cmd:blmpop
    Scenario: Clients that wait for a list are served in their order, as if they had asked later
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      Then blocked clients on node A get the same replies as if they polled after each of these:
        | they wait for a | before                 | writes                                        |
        | list            |                        | RPUSH $1 a b c                                |
        | list            |                        | LPUSH $1 a b c d e f g h i j                  |
        | list            |                        | RPUSH $1 a; LPUSH $1 b; RPUSH $1 c            |
        | list            |                        | RPUSH $1 a b; LPOP $1                         |
        | list            |                        | RPUSH $1 a; DEL $1; RPUSH $1 b                |
        | list            |                        | RPUSH $1 a; RENAME $1 $3                      |
        | list            |                        | RPUSH $1 a b; LTRIM $1 1 0; ZADD $1 1 a       |
        | list            |                        | SET $1 x; DEL $1; RPUSH $1 a                  |
        | list            | RPUSH $2 a b c         | SET $1 x; RENAME $2 $1                        |
        | list            | RPUSH $2 a b c         | RENAME $2 $1                                  |
        | list            | RPUSH $2 a b c         | RENAMENX $2 $1                                |
        | list            | RPUSH $2 a b c         | COPY $2 $1                                    |
        | list            | RPUSH $2 a b c         | RESTORE $1 0 <DUMP:$2>                        |
        | list            | RPUSH $2 c b a         | SORT $2 ALPHA STORE $1                        |
        | list            | RPUSH $2 a b c         | LMOVE $2 $1 RIGHT LEFT; LMOVE $2 $1 LEFT LEFT |
        | list            | RPUSH $2 a b c         | RPOPLPUSH $2 $1                               |
        | list            | RPUSH $2 a b c         | BLMOVE $2 $1 LEFT LEFT 0                      |
        | list            | RPUSH $2 a b c         | BRPOPLPUSH $2 $1 0                            |
      And within 5 node timeouts each replica holds the same data as its primary
      When a client sends "DEBUG LOADAOF" to node A
      Then the reply is simple "OK"
      And within 5 node timeouts each replica holds the same data as its primary

    @id:multikey/everywait/2 @must @since:7.0 @needs:config @cmd:bzpopmin @cmd:bzpopmax @cmd:bzmpop
    Scenario: Clients that wait for a sorted set are served in their order, as if they had asked later
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      Then blocked clients on node A get the same replies as if they polled after each of these:
        | they wait for a | before                    | writes                                                |
        | sorted set      |                           | ZADD $1 1 a 2 b 3 c 4 d                               |
        | sorted set      |                           | ZADD $1 1 a 2 b; ZREM $1 a                            |
        | sorted set      |                           | ZADD $1 1 a; DEL $1; ZADD $1 2 b                      |
        | sorted set      |                           | ZADD $1 1 a; RENAME $1 $3                             |
        | sorted set      |                           | ZADD $1 1 a; ZREMRANGEBYRANK $1 0 -1; RPUSH $1 a      |
        | sorted set      |                           | ZINCRBY $1 1.5 a; ZINCRBY $1 -1 b                     |
        | sorted set      |                           | GEOADD $1 1 1 a 2 2 b                                 |
        | sorted set      | ZADD $2 1 a 2 b 3 c       | SET $1 x; RENAME $2 $1                                |
        | sorted set      | ZADD $2 1 a 2 b 3 c       | COPY $2 $1                                            |
        | sorted set      | ZADD $2 1 a 2 b 3 c       | RESTORE $1 0 <DUMP:$2>                                |
        | sorted set      | ZADD $2 1 a 2 b 3 c       | ZUNIONSTORE $1 2 $2 $2 WEIGHTS 2 -5                   |
        | sorted set      | ZADD $2 1 a 2 b 3 c       | ZINTERSTORE $1 1 $2                                   |
        | sorted set      | ZADD $2 1 a 2 b 3 c       | ZDIFFSTORE $1 2 $2 $3                                 |
        | sorted set      | ZADD $2 1 a 2 b 3 c       | ZRANGESTORE $1 $2 1 2 REV                             |
        | sorted set      | GEOADD $2 1 1 a 1 1.001 b | GEOSEARCHSTORE $1 $2 FROMLONLAT 1 1 BYRADIUS 1 km     |
        | sorted set      | GEOADD $2 1 1 a 1 1.001 b | GEORADIUS $2 1 1 1 km STOREDIST $1                    |
      And within 5 node timeouts each replica holds the same data as its primary
      When a client sends "DEBUG LOADAOF" to node A
      Then the reply is simple "OK"
      And within 5 node timeouts each replica holds the same data as its primary

    @id:multikey/everywait/3 @must @since:7.0 @needs:config @cmd:xread @cmd:xreadgroup
    Scenario: Clients that wait for a stream or a group are served in their order, as if they had asked later
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      Then blocked clients on node A get the same replies as if they polled after each of these:
        | they wait for a | before                               | writes                                    |
        | stream          |                                      | XADD $1 1-1 f v                           |
        | stream          |                                      | XADD $1 1-1 f v; XADD $1 6-1 f v          |
        | stream          |                                      | XADD $1 1-1 f v; DEL $1; XADD $1 1-1 g w  |
        | stream          |                                      | XADD $1 1-1 f v; RENAME $1 $3             |
        | stream          |                                      | XGROUP CREATE $1 g 0 MKSTREAM             |
        | stream          | XADD $2 1-1 f v; XADD $2 6-1 f v     | RENAME $2 $1                              |
        | stream          | XADD $2 1-1 f v; XADD $2 6-1 f v     | COPY $2 $1                                |
        | stream          | XADD $2 1-1 f v; XADD $2 6-1 f v     | RESTORE $1 0 <DUMP:$2>                    |
        | group           |                                      | XADD $1 1-1 f v                           |
        | group           |                                      | XADD $1 1-1 f v; XADD $1 1-2 f v          |
        | group           |                                      | XADD $1 1-1 f v; XADD $1 1-2 f v; XADD $1 1-3 f v; XADD $1 1-4 f v |
        | group           |                                      | XADD $1 1-1 f v; XGROUP SETID $1 one 1-1  |
        | group           | XADD $1 1-1 f v; XGROUP SETID $1 one $ | XADD $1 1-2 f v; XTRIM $1 MAXLEN 1      |
      And within 5 node timeouts each replica holds the same data as its primary
      When a client sends "DEBUG LOADAOF" to node A
      Then the reply is simple "OK"
      And within 5 node timeouts each replica holds the same data as its primary

    @id:multikey/everywait/4 @must @since:7.2 @cmd:blpop @cmd:xread @cmd:xreadgroup
    Scenario: Clients that wait get nothing of a transaction that takes its data away, and the first of their keys
      Given a cluster of 1 primary
      Then blocked clients on node A get the same replies as if they polled after each of these:
        | they wait for a | before                     | writes                                    |
        | list            |                            | RPUSH $5 a b; RPUSH $1 c d                |
        | sorted set      |                            | ZADD $1 1 a; ZADD $5 2 b 3 c              |
        | list            |                            | SET $5 x; RPUSH $1 a b c d e f g          |
        | sorted set      |                            | SET $5 x; ZADD $1 1 a 2 b 3 c 4 d 5 e     |
        | stream          |                            | SET $5 x; XADD $1 6-1 f v                 |
        | stream          |                            | XADD $1 1-1 f v; XDEL $1 1-1              |
        | stream          |                            | XADD $1 1-1 f v; XADD $5 2-1 f v          |
        | stream          |                            | XADD $1 MAXLEN 0 1-1 f v; XADD $1 1-2 f v |
        | group           |                            | XADD $1 1-1 f v; XDEL $1 1-1              |
