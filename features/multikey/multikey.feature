@area:multikey
Feature: Commands with several keys
  A command can use several keys if they are in one slot. Hash tags put them there.
  Source: Redis Cluster specification, "Implemented subset" and "Hash tags".

  Background:
    Given a cluster of 3 primaries

  Rule: One command can use several keys with the same hash tag

    @id:multikey/tags/1 @must @compat @cmd:mset @cmd:mget @cmd:del
    Scenario: MSET, MGET, EXISTS, RENAME and DEL accept several keys with the same hash tag
      When a client sends to node A:
        | command                        | reply                              |
        | MSET {hello}a 1 {hello}b 2     | simple "OK"                        |
        | MGET {hello}a {hello}b {hello}c | array [bulk "1", bulk "2", null]  |
        | EXISTS {hello}a {hello}b {hello}c | integer 2                       |
        | RENAME {hello}a {hello}d       | simple "OK"                        |
        | DEL {hello}b {hello}c {hello}d | integer 2                          |
        | UNLINK {hello}b                | integer 0                          |

    @id:multikey/tags/2 @must @core @compat @cmd:mget
    Scenario: A command with several keys in one slot of another node gets MOVED
      When a client sends "MGET {foo}a {foo}b" to node A
      Then the reply is error "MOVED 12182 <C.addr>"

    @id:multikey/tags/3 @must @compat
    Scenario Outline: <command> gets MOVED, because its keys are in one slot of another node
      When a client sends "<command>" to node A
      Then the reply is error "MOVED 12182 <C.addr>"

      Examples:
        | command                |
        | MSET {foo}a 1 {foo}b 2 |
        | DEL {foo}a {foo}b      |
        | TOUCH {foo}a {foo}b    |
        | RENAME {foo}a {foo}b   |
        | COPY {foo}a {foo}b     |

  Rule: A command with keys of different slots gets CROSSSLOT, even if one node owns all of them

    @id:multikey/crossslot/1 @must @compat
    Scenario Outline: <command> gets CROSSSLOT, because the keys are in two slots
      When a client sends "<command>" to node A
      Then the reply is error "CROSSSLOT Keys in request don't hash to the same slot"
      And the key counts of all nodes are 0

      Examples:
        | command              |
        | MGET hello alpha     |
        | MSET hello 1 alpha 2 |
        | MSETNX hello 1 alpha 2 |
        | DEL hello alpha      |
        | UNLINK hello alpha   |
        | EXISTS hello alpha   |
        | TOUCH hello alpha    |
        | RENAME hello alpha   |
        | COPY hello alpha     |
        | MGET foo world       |
        | ZUNIONSTORE {hello}z 2 hello alpha |
        | SINTERSTORE hello alpha |
        | BITOP AND hello alpha |
        | SMOVE hello alpha x  |

    @id:multikey/sort/1 @must @cmd:sort
    Scenario: SORT refuses BY and GET with patterns
      When a client sends to node A:
        | command                           | reply                                                        |
        | RPUSH hello 2 1                   | integer 2                                                    |
        | SORT hello                        | array [bulk "1", bulk "2"]                                   |
        | SORT hello BY weight_*            | an error that begins with "ERR BY option of SORT denied in"       |
        | SORT hello GET name_*             | an error that begins with "ERR GET option of SORT denied in"      |

    @id:multikey/crossslot/2 @must @core @compat @cmd:mget
    Scenario: A command with the same key twice does not get CROSSSLOT
      When a client sends "MGET hello hello" to node A
      Then the reply is array [null, null]

    @id:multikey/crossslot/3 @must @core @compat
    Scenario: A command gets CROSSSLOT even if only the last key is in another slot
      When a client sends to node A:
        | command                               | reply                                                         |
        | MGET {hello}1 {hello}2 {hello}3 alpha | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | MSET {hello}1 x {hello}2 x alpha x    | error "CROSSSLOT Keys in request don't hash to the same slot" |
      Then the key counts of all nodes are 0

    @id:multikey/crossslot/4 @must @since:7.0
    Scenario: A command gets CROSSSLOT wherever the key of another slot stands
      When a client sends to node A:
        | command                                                | reply                                                         |
        | SORT hello STORE alpha                                 | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SORT hello LIMIT 0 1 DESC STORE alpha                  | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GEORADIUS hello 1 1 1 km STORE alpha                   | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GEORADIUSBYMEMBER hello m 1 km STOREDIST alpha         | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GEOSEARCHSTORE hello alpha FROMLONLAT 1 1 BYBOX 1 1 km | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZRANGESTORE hello alpha 0 -1                           | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZDIFFSTORE {hello}1 2 {hello}2 alpha                   | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZINTERSTORE alpha 2 {hello}1 {hello}2                  | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZINTERCARD 2 hello alpha                               | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZUNION 2 hello alpha                                   | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SUNIONSTORE {hello}1 {hello}2 alpha                    | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | PFMERGE {hello}1 {hello}2 alpha                        | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | PFCOUNT hello alpha                                    | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BITOP NOT hello alpha                                  | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | LCS hello alpha                                        | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | LMOVE hello alpha LEFT RIGHT                           | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BLMOVE hello alpha LEFT RIGHT 1                        | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BRPOPLPUSH hello alpha 1                               | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BLPOP hello alpha 1                                    | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BLMPOP 1 2 hello alpha LEFT                            | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BZMPOP 1 2 hello alpha MIN                             | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | XREAD BLOCK 1 STREAMS hello alpha $ $                  | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | XREADGROUP GROUP g me STREAMS hello alpha > >          | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SINTER hello alpha                                     | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SUNION hello alpha                                     | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SDIFF hello alpha                                      | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SINTERCARD 2 hello alpha                               | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SDIFFSTORE {hello}1 hello alpha                        | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | RENAMENX hello alpha                                   | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | RPOPLPUSH hello alpha                                  | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BRPOP {hello}1 hello alpha 1                           | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | LMPOP 2 hello alpha LEFT                               | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZINTER 2 hello alpha                                   | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZDIFF 2 hello alpha                                    | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZMPOP 2 hello alpha MIN                                | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BZPOPMIN hello alpha 1                                 | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | BZPOPMAX hello alpha 1                                 | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | ZUNIONSTORE hello 1 alpha                              | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GEORADIUS hello 1 1 1 km STOREDIST alpha               | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | EVAL_RO "return 1" 2 hello alpha                       | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | EVALSHA 0000000000000000000000000000000000000000 2 hello alpha | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | MIGRATE 127.0.0.1 1 "" 0 9 KEYS hello alpha            | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | EVAL "return 1" 2 hello alpha                          | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | WATCH hello alpha                                      | error "CROSSSLOT Keys in request don't hash to the same slot" |

  Rule: A transaction runs on the node that has its keys, if all of them are in one slot

    @id:multikey/multi/1 @must @core @compat @cmd:multi @cmd:exec
    Scenario: A transaction with keys of one hash tag is executed
      When a client sends to node A:
        | command          | reply                          |
        | MULTI            | simple "OK"                    |
        | SET {hello}a 1   | simple "QUEUED"                |
        | INCR {hello}a    | simple "QUEUED"                |
        | EXEC             | array [simple "OK", integer 2] |

    @id:multikey/multi/2 @must @core @compat @cmd:multi @cmd:exec
    Scenario: A redirection while queueing discards the transaction
      When a client sends to node A:
        | command          | reply                        |
        | MULTI            | simple "OK"                  |
        | SET {hello}a 1   | simple "QUEUED"              |
        | SET foo 1        | error "MOVED 12182 <C.addr>" |
        | EXEC             | error "EXECABORT Transaction discarded because of previous errors." |
        | GET {hello}a     | null                         |

    @id:multikey/multi/3 @must @core @compat @cmd:multi @cmd:exec
    Scenario: A transaction with keys in two slots of one node gets CROSSSLOT
      When a client sends to node A:
        | command          | reply           |
        | MULTI            | simple "OK"     |
        | SET hello 1      | simple "QUEUED" |
        | SET alpha 1      | simple "QUEUED" |
        | EXEC             | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GET hello        | null            |

    @id:multikey/multi/4 @must @cmd:watch @cmd:multi @cmd:exec
    Scenario: A watched key that changes stops the transaction
      When a client sends to node A:
        | command     | reply           |
        | WATCH hello | simple "OK"     |
        | MULTI       | simple "OK"     |
        | SET hello mine | simple "QUEUED" |
      And another client sends "SET hello other" to node A
      And the first client sends to node A:
        | command     | reply           |
        | EXEC        | null array      |
        | GET hello   | bulk "other"    |

    @id:multikey/multi/14 @must @cmd:watch @cmd:multi @cmd:exec
    Scenario: A watched key that expires stops the transaction
      When a client sends to node A:
        | command          | reply       |
        | SET hello 1 PX 300 | simple "OK" |
        | WATCH hello      | simple "OK" |
      Then within 1 node timeout "EXISTS hello" sent to node A gives integer 0
      When the first client sends to node A:
        | command | reply           |
        | MULTI   | simple "OK"     |
        | PING    | simple "QUEUED" |
        | EXEC    | null array      |

    @id:multikey/multi/5 @must @cmd:multi @cmd:discard
    Scenario: DISCARD discards the queued commands
      When a client sends to node A:
        | command     | reply           |
        | MULTI       | simple "OK"     |
        | SET hello 1 | simple "QUEUED" |
        | DISCARD     | simple "OK"     |
        | GET hello   | null            |
        | EXEC        | error "ERR EXEC without MULTI" |
        | DISCARD     | error "ERR DISCARD without MULTI" |

    @id:multikey/multi/6 @must @cmd:watch @cmd:multi @cmd:migrate
    Scenario: A watched key that is moved to another node stops the transaction
      Given keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command           | reply           |
        | WATCH {hello}1    | simple "OK"     |
        | MULTI             | simple "OK"     |
        | SET {hello}2 mine | simple "QUEUED" |
      And another client sends "MIGRATE <B.ip> <B.port> {hello}1 0 5000" to node A
      And the first client sends to node A:
        | command      | reply      |
        | EXEC         | null array |
        | GET {hello}2 | bulk "x"   |

    @id:multikey/multi/7 @must @core @cmd:exec @cmd:cluster-setslot
    Scenario: EXEC gets MOVED if the slot has another owner since MULTI
      When another client sends to node A:
        | command     | reply           |
        | MULTI       | simple "OK"     |
        | SET hello 1 | simple "QUEUED" |
      And slot 866 is migrating from node A to node B
      And slot 866 is assigned to node B on every node
      And another client sends to node A:
        | command     | reply                          |
        | EXEC        | error "MOVED 866 <B.addr>"     |
        | EXEC        | error "ERR EXEC without MULTI" |
      Then the key counts of all nodes are 0

    @id:multikey/multi/8 @must @cmd:multi @cmd:exec
    Scenario: CROSSSLOT or a wrong number of arguments while queueing discards the transaction
      When a client sends to node A:
        | command          | reply                                                         |
        | MULTI            | simple "OK"                                                   |
        | SET {hello}a 1   | simple "QUEUED"                                               |
        | MGET hello alpha | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | EXEC             | error "EXECABORT Transaction discarded because of previous errors." |
        | MULTI            | simple "OK"                                                   |
        | SET {hello}a 1   | simple "QUEUED"                                               |
        | GET              | error "ERR wrong number of arguments for 'get' command"       |
        | EXEC             | error "EXECABORT Transaction discarded because of previous errors." |
        | GET {hello}a     | null                                                          |

    @id:multikey/multi/9 @must @cmd:watch @cmd:exec
    Scenario: A key is watched only until the next EXEC
      When a client sends to node A:
        | command     | reply               |
        | WATCH hello | simple "OK"         |
        | MULTI       | simple "OK"         |
        | SET hello 1 | simple "QUEUED"     |
        | EXEC        | array [simple "OK"] |
      And another client sends "SET hello 2" to node A
      And the first client sends to node A:
        | command     | reply               |
        | MULTI       | simple "OK"         |
        | SET hello 3 | simple "QUEUED"     |
        | EXEC        | array [simple "OK"] |

    @id:multikey/multi/10 @must @cmd:watch @cmd:exec
    Scenario: A change to the second of two watched keys stops the transaction
      When a client sends to node A:
        | command                 | reply           |
        | WATCH {hello}1 {hello}2 | simple "OK"     |
        | MULTI                   | simple "OK"     |
        | SET {hello}1 mine       | simple "QUEUED" |
      And another client sends "SET {hello}2 other" to node A
      And the first client sends to node A:
        | command      | reply      |
        | EXEC         | null array |
        | GET {hello}1 | null       |

    @id:multikey/multi/15 @must @cmd:watch @cmd:exec @cmd:flushall
    Scenario: FLUSHALL or PERSIST on a watched key stops the transaction
      Given keys "{hello}1", "{hello}2" hold "x"
      When a client sends to node A:
        | command                          | reply           |
        | WATCH {hello}1 {hello}2 {hello}3 | simple "OK"     |
        | MULTI                            | simple "OK"     |
        | SET {hello}3 mine                | simple "QUEUED" |
      And another client sends "FLUSHALL" to node A
      And the first client sends to node A:
        | command      | reply      |
        | EXEC         | null array |
        | GET {hello}3 | null       |
      When another client sends "SET hello 1 EX 100" to node A
      And the first client sends to node A:
        | command     | reply           |
        | WATCH hello | simple "OK"     |
        | MULTI       | simple "OK"     |
        | PING        | simple "QUEUED" |
      And another client sends "PERSIST hello" to node A
      And the first client sends "EXEC" to node A
      Then the reply is null array

    @id:multikey/multi/16 @must @since:6.2 @cmd:watch @cmd:unwatch @cmd:exec @cmd:reset
    Scenario: A client's own write to a watched key stops the transaction, unless UNWATCH follows
      When a client sends to node A:
        | command       | reply                                                                                        |
        | WATCH hello   | simple "OK"                                                                                  |
        | SET hello 1   | simple "OK"                                                                                  |
        | MULTI         | simple "OK"                                                                                  |
        | SET hello 2   | simple "QUEUED"                                                                              |
        | EXEC          | null array                                                                                   |
        | WATCH hello   | simple "OK"                                                                                  |
        | SET hello 3   | simple "OK"                                                                                  |
        | UNWATCH       | simple "OK"                                                                                  |
        | MULTI         | simple "OK"                                                                                  |
        | LPUSH hello x | simple "QUEUED"                                                                              |
        | INCR hello    | simple "QUEUED"                                                                              |
        | EXEC          | array [error "WRONGTYPE Operation against a key holding the wrong kind of value", integer 4] |
        | MULTI         | simple "OK"                                                                                  |
        | SET hello 5   | simple "QUEUED"                                                                              |
        | RESET         | simple "RESET"                                                                               |
        | GET hello     | bulk "4"                                                                                     |

    @id:multikey/multi/17 @must @cmd:exec @cmd:blpop @cmd:xread
    Scenario: Blocking commands in a transaction do not block
      When a client sends to node A:
        | command                       | reply                                       |
        | MULTI                         | simple "OK"                                 |
        | BLPOP hello 0                 | simple "QUEUED"                             |
        | XREAD BLOCK 0 STREAMS hello $ | simple "QUEUED"                             |
        | SET hello 1                   | simple "QUEUED"                             |
        | EXEC                          | array [null array, null array, simple "OK"] |

    @id:multikey/multi/18 @must @since:6.2 @cmd:watch @cmd:exec @cmd:eval @cmd:rename @cmd:copy
    Scenario: A script, RENAME or COPY that changes a watched key stops the transaction
      When a client sends to node A:
        | command     | reply           |
        | WATCH hello | simple "OK"     |
        | MULTI       | simple "OK"     |
        | PING        | simple "QUEUED" |
      And another client sends to node A:
        | command                                        | reply     |
        | EVAL "return redis.call('INCR',KEYS[1])" 1 hello | integer 1 |
      And the first client sends to node A:
        | command        | reply           |
        | EXEC           | null array      |
        | WATCH {hello}2 | simple "OK"     |
        | MULTI          | simple "OK"     |
        | PING           | simple "QUEUED" |
      And another client sends "RENAME hello {hello}2" to node A
      And the first client sends to node A:
        | command        | reply           |
        | EXEC           | null array      |
        | WATCH {hello}3 | simple "OK"     |
        | MULTI          | simple "OK"     |
        | PING           | simple "QUEUED" |
      And another client sends "COPY {hello}2 {hello}3" to node A
      And the first client sends "EXEC" to node A
      Then the reply is null array

    @id:multikey/multi/19 @must @since:6.2 @cmd:watch @cmd:exec
    Scenario: A watched key that expires stops a transaction that only uses another slot
      When a client sends to node A:
        | command                          | reply           |
        | DEBUG SET-ACTIVE-EXPIRE 0        | simple "OK"     |
        | SET hello 1 PX 400               | simple "OK"     |
        | WATCH hello                      | simple "OK"     |
        | XREAD BLOCK 500 STREAMS {hello}x $ | null array    |
        | MULTI                            | simple "OK"     |
        | SET bar mine                     | simple "QUEUED" |
        | EXEC                             | null array      |
        | GET bar                          | null            |
        | DEBUG SET-ACTIVE-EXPIRE 1        | simple "OK"     |

    @id:multikey/multi/11 @must @core @cmd:migrate @cmd:exec
    Scenario: EXEC gets ASK if a key of a migrating slot has moved to the target since MULTI
      Given keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command      | reply           |
        | MULTI        | simple "OK"     |
        | GET {hello}1 | simple "QUEUED" |
      And another client sends "MIGRATE <B.ip> <B.port> {hello}1 0 5000" to node A
      And the first client sends to node A:
        | command | reply                          |
        | EXEC    | error "ASK 866 <B.addr>"       |
        | EXEC    | error "ERR EXEC without MULTI" |

    @id:multikey/multi/12 @must @core @cmd:readonly @cmd:exec @cmd:cluster-failover
    Scenario: EXEC gets MOVED if the primary has become a replica since MULTI
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command     | reply           |
        | READONLY    | simple "OK"     |
        | MULTI       | simple "OK"     |
        | SET hello 1 | simple "QUEUED" |
      And another client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      When the first client sends "EXEC" to node A
      Then the reply is error "MOVED 866 <A1.addr>"
      And the key counts of all nodes are 0

    @id:multikey/client/1 @must @core @compat @cmd:multi @cmd:mset
    Scenario: A cluster client of go-redis runs a pipeline, a transaction and MSET
      Then go-redis's cluster client runs a pipeline over all nodes, a transaction with one tag and an MSET with one tag

    @id:multikey/multi/20 @must @cmd:exec @cmd:randomkey @cmd:scan
    Scenario: RANDOMKEY and SCAN in a transaction return keys of any slot
      Given a cluster of 3 primaries
      And key "hello" holds "x"
      When a client sends to node A:
        | command   | reply                                           |
        | MULTI     | simple "OK"                                     |
        | GET alpha | simple "QUEUED"                                 |
        | RANDOMKEY | simple "QUEUED"                                 |
        | SCAN 0    | simple "QUEUED"                                 |
        | EXEC      | array [null, bulk "hello", array [bulk "0", array [bulk "hello"]]] |

    @id:multikey/multi/21 @must @cmd:multi @cmd:exec
    Scenario: Two clients can have a transaction at the same time
      Given a cluster of 1 primary
      When a client sends to node A:
        | command    | reply               |
        | MULTI      | simple "OK"         |
        | SET {k}0 x | simple "QUEUED"     |
        | EXEC       | array [simple "OK"] |
        | MULTI      | simple "OK"         |
        | SET {k}1 a | simple "QUEUED"     |
      And another client sends to node A:
        | command    | reply           |
        | MULTI      | simple "OK"     |
        | SET {k}2 b | simple "QUEUED" |
      And the first client sends to node A:
        | command    | reply                         |
        | GET {k}1   | simple "QUEUED"               |
        | EXEC       | array [simple "OK", bulk "a"] |
      And another client sends to node A:
        | command    | reply                         |
        | GET {k}2   | simple "QUEUED"               |
        | EXEC       | array [simple "OK", bulk "b"] |

    @id:multikey/multi/22 @must @since:7.0 @cmd:watch @cmd:flushall @cmd:debug
    Scenario: Deleting a watched key that was missing or had expired does not stop the transaction, creating it does
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                   | reply       |
        | DEBUG SET-ACTIVE-EXPIRE 0 | simple "OK" |
        | SET {k}1 x PX 1           | simple "OK" |
        | DEBUG SLEEP 0.01          | simple "OK" |
        | WATCH {k}1 {k}2           | simple "OK" |
      And another client sends to node A:
        | command  | reply       |
        | GET {k}1 | null        |
        | FLUSHALL | simple "OK" |
      And the first client sends to node A:
        | command          | reply                 |
        | MULTI            | simple "OK"           |
        | PING             | simple "QUEUED"       |
        | EXEC             | array [simple "PONG"] |
        | SET {k}1 x PX 1  | simple "OK"           |
        | DEBUG SLEEP 0.01 | simple "OK"           |
        | WATCH {k}1       | simple "OK"           |
        | MULTI            | simple "OK"           |
        | PING             | simple "QUEUED"       |
        | EXEC             | array [simple "PONG"] |
        | WATCH {k}1       | simple "OK"           |
      And another client sends to node A:
        | command    | reply       |
        | FLUSHALL   | simple "OK" |
        | SET {k}1 y | simple "OK" |
      And the first client sends to node A:
        | command          | reply           |
        | MULTI            | simple "OK"     |
        | PING             | simple "QUEUED" |
        | EXEC             | null array      |
        | SET {k}1 x PX 1  | simple "OK"     |
        | DEBUG SLEEP 0.01 | simple "OK"     |
        | WATCH {k}1       | simple "OK"     |
      And another client sends to node A:
        | command    | reply       |
        | GET {k}1   | null        |
        | SET {k}1 y | simple "OK" |
      And the first client sends to node A:
        | command                   | reply           |
        | MULTI                     | simple "OK"     |
        | PING                      | simple "QUEUED" |
        | EXEC                      | null array      |
        | DEBUG SET-ACTIVE-EXPIRE 1 | simple "OK"     |

    @id:multikey/multi/23 @must @cmd:watch @cmd:unwatch
    Scenario: Of two clients that watch a key, only the one that still watches it is stopped
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2" hold "x"
      When a client sends to node A:
        | command         | reply       |
        | WATCH {k}1 {k}1 | simple "OK" |
      And another client sends to node A:
        | command         | reply       |
        | WATCH {k}1 {k}2 | simple "OK" |
        | UNWATCH         | simple "OK" |
        | WATCH {k}2      | simple "OK" |
        | SET {k}1 y      | simple "OK" |
        | MULTI           | simple "OK" |
        | GET {k}1        | simple "QUEUED" |
        | EXEC            | array [bulk "y"] |
      And the first client sends to node A:
        | command  | reply           |
        | MULTI    | simple "OK"     |
        | GET {k}1 | simple "QUEUED" |
        | EXEC     | null array      |

    @id:multikey/multi/13 @must @core @cmd:exec @cmd:cluster-delslots
    Scenario: EXEC gets CLUSTERDOWN if the cluster has gone down since MULTI
      When another client sends to node A:
        | command     | reply           |
        | MULTI       | simple "OK"     |
        | SET hello 1 | simple "QUEUED" |
      And every node is told to delete slot 867
      Then within 3 node timeouts node A reports cluster_state "fail"
      When another client sends to node A:
        | command     | reply                                   |
        | EXEC        | error "CLUSTERDOWN The cluster is down" |
        | EXEC        | error "ERR EXEC without MULTI"          |
      Then the key counts of all nodes are 0

    @id:multikey/multi/25 @must @needs:config @cmd:discard
    Scenario: DISCARD works without memory
      Given a cluster of 1 primary
      And "maxmemory" is set to "1" on node A
      When a client sends to node A:
        | command     | reply                            |
        | MULTI       | simple "OK"                      |
        | SET hello x | an error that begins with "OOM"  |
        | DISCARD     | simple "OK"                      |
        | GET hello   | null                             |

    @id:multikey/multi/27 @must @cmd:watch @cmd:exec
    Scenario: A change stops the transactions of all clients that watch the key
      Given a cluster of 1 primary
      When the first client sends to node A:
        | command     | reply           |
        | WATCH hello | simple "OK"     |
        | MULTI       | simple "OK"     |
        | GET hello   | simple "QUEUED" |
      And a client sends the bytes "WATCH hello\r\n" to node A
      Then the answer is simple "OK"
      When another client sends to node A:
        | command     | reply           |
        | WATCH hello | simple "OK"     |
        | MULTI       | simple "OK"     |
        | GET hello   | simple "QUEUED" |
      And key "hello" holds "x"
      When the first client sends "EXEC" to node A
      Then the reply is null array
      When another client sends "EXEC" to node A
      Then the reply is null array
      When the client sends the rest, "MULTI\r\n"
      Then the answer is simple "OK"
      When the client sends the rest, "EXEC\r\n"
      Then the answer is null array

    @id:multikey/multi/26 @must @since:7.0 @needs:config @cmd:multi @cmd:script-kill
    Scenario: A transaction that begins while a script runs for too long is not executed in part
      Given a cluster of 1 primary
      And "busy-reply-threshold" is set to "20" on node A
      When a client sends the bytes "EVAL \"while true do end\" 0\r\n" to node A
      Then within 1 node timeout "PING" sent to node A gives an error that begins with "BUSY"
      When a client sends to node A:
        | command       | reply                                 |
        | MULTI         | simple "OK"                           |
        | SET hello x   | an error that begins with "BUSY"      |
      And another client sends "SCRIPT KILL" to node A
      Then within 1 node timeout the answer is an error that begins with "ERR"
      When a client sends to node A:
        | command               | reply                                 |
        | SET {hello}2 x        | simple "QUEUED"                       |
        | EXEC                  | an error that begins with "EXECABORT" |
        | EXISTS hello {hello}2 | integer 0                             |

    @id:multikey/multi/24 @must @needs:config @cmd:exec
    Scenario: A transaction that needs memory is refused if there is none left at EXEC
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                | reply                                                 |
        | MULTI                  | simple "OK"                                           |
        | SET hello x            | simple "QUEUED"                                       |
      And "maxmemory" is set to "1" on node A
      And a client sends "EXEC" to node A
      Then the reply is an error that begins with "EXECABORT" or "OOM"
      And "EXISTS hello" sent to node A gives integer 0

  Rule: A script or function runs on the node that has the keys passed to it, if all of them are in one slot

    @id:multikey/scripts/1 @must @cmd:eval
    Scenario: EVAL is redirected, or gets CROSSSLOT, according to the keys that are passed to the script
      When a client sends to node A:
        | command                                        | reply                        |
        | EVAL "return redis.call('set',KEYS[1],ARGV[1])" 1 hello x | simple "OK"       |
        | EVAL "return redis.call('get',KEYS[1])" 1 hello | bulk "x"                    |
        | EVAL "return redis.call('get',KEYS[1])" 1 foo  | error "MOVED 12182 <C.addr>" |
        | EVAL "return 1" 2 hello alpha                  | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | EVAL "return 1" 0                              | integer 1                    |

    @id:multikey/scripts/2 @must @cmd:eval @cmd:readonly
    Scenario: After READONLY, a replica runs scripts that only read
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command                                            | reply                       |
        | EVAL "return redis.call('get',KEYS[1])" 1 hello    | error "MOVED 866 <A.addr>"  |
        | READONLY                                           | simple "OK"                 |
        | EVAL "return redis.call('get',KEYS[1])" 1 hello    | bulk "world"                |
        | EVAL "return redis.call('get',KEYS[1])" 1 world    | error "MOVED 9059 <B.addr>" |

    @id:multikey/scripts/3 @must @since:7.0 @cmd:eval_ro @cmd:readonly
    Scenario: After READONLY, a replica runs EVAL_RO, which cannot write
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command                                              | reply                           |
        | EVAL_RO "return redis.call('get',KEYS[1])" 1 hello   | error "MOVED 866 <A.addr>"      |
        | READONLY                                             | simple "OK"                     |
        | EVAL_RO "return redis.call('get',KEYS[1])" 1 hello   | bulk "world"                    |
        | EVAL_RO "return redis.call('del',KEYS[1])" 1 hello   | an error that begins with "ERR" |
        | EVAL_RO "return redis.call('get',KEYS[1])" 1 hello   | bulk "world"                    |
      When a client sends to node A:
        | command                                                      | reply                           |
        | EVAL_RO "return redis.call('set',KEYS[1],'x')" 1 hello       | an error that begins with "ERR" |
        | GET hello                                                    | bulk "world"                    |

    @id:multikey/scripts/4 @must @cmd:eval
    Scenario: A script cannot use an undeclared key in a slot of another node
      When a client sends to node A:
        | command                                       | reply                           |
        | EVAL "return redis.call('get','foo')" 0       | an error that begins with "ERR" |
        | EVAL "return redis.call('set','hello','x')" 1 hello | simple "OK"               |
        | GET hello                                     | bulk "x"                        |

    @id:multikey/scripts/8 @must @cmd:eval @cmd:cluster-countkeysinslot
    Scenario: An undeclared key that a script writes is stored in the slot of that key
      When a client sends to node A:
        | command                                                 | reply        |
        | EVAL "return redis.call('set','alpha',KEYS[1])" 1 hello | simple "OK"  |
        | GET alpha                                               | bulk "hello" |
        | EVAL "return redis.call('get','alpha')" 1 hello         | bulk "hello" |
        | CLUSTER COUNTKEYSINSLOT 866                             | integer 0    |
        | DEL alpha                                               | integer 1    |
      Then the key count of node A is 0

    @id:multikey/scripts/5 @must @since:7.0 @cmd:eval
    Scenario: A script with a shebang needs allow-cross-slot-keys to use keys of two slots
      When a client sends to node A:
        | command                                                                                           | reply     |
        | EVAL "#!lua\nredis.call('get','alpha') return redis.call('get','hello')" 0                        | an error that begins with "ERR" |
        | EVAL "#!lua flags=allow-cross-slot-keys\nredis.call('get','alpha') return redis.call('get','hello')" 0 | null |
        | EVAL "#!lua flags=no-cluster\nreturn 1" 0                                                         | an error that begins with "ERR" |

    @id:multikey/scripts/20 @must @cmd:eval
    Scenario: A script that uses keys of two slots does not affect later scripts
      When a client sends to node A:
        | command                                              | reply                           |
        | EVAL "return redis.call('mget','hello','alpha')" 0   | an error that begins with "ERR" |
        | EVAL "return redis.call('set',KEYS[1],'x')" 1 hello  | simple "OK"                     |
        | EVAL "return redis.call('get',KEYS[1])" 1 alpha      | null                            |
      And another client sends "EVAL return(redis.call('get',KEYS[1])) 1 hello" to node A
      Then the reply is bulk "x"

    @id:multikey/scripts/6 @must @since:7.0 @cmd:evalsha @cmd:fcall
    Scenario: EVALSHA and FCALL are redirected even if the script or function does not exist
      When a client sends to node A:
        | command                                              | reply                              |
        | EVALSHA 0123456789012345678901234567890123456789 1 hello | an error that begins with "NOSCRIPT" |
        | EVALSHA 0123456789012345678901234567890123456789 1 foo   | error "MOVED 12182 <C.addr>"         |
        | FCALL nobody 1 hello                                 | error "ERR Function not found"       |
        | FCALL nobody 1 foo                                   | error "MOVED 12182 <C.addr>"         |
        | FCALL nobody 2 hello alpha                           | error "CROSSSLOT Keys in request don't hash to the same slot" |

    @id:multikey/scripts/7 @must @since:7.0 @cmd:eval @cmd:readonly
    Scenario: A replica redirects a script with a shebang but without the flag no-writes
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command                                                                           | reply                      |
        | READONLY                                                                          | simple "OK"                |
        | EVAL "#!lua\nreturn redis.call('get',KEYS[1])" 1 hello                            | error "MOVED 866 <A.addr>" |
        | EVAL "#!lua flags=no-writes\nreturn redis.call('get',KEYS[1])" 1 hello            | bulk "world"               |

    @id:multikey/functions/1 @must @since:7.0 @cmd:function-load @cmd:fcall @cmd:readonly
    Scenario: A function that is loaded on a primary can be called on its replica
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A:
        | command            | reply        |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function{function_name='read', callback=function(keys) return redis.call('get',keys[1]) end, flags={'no-writes'}}" | bulk "lib" |
        | FCALL read 1 hello | bulk "world" |
        | WAIT 1 5000        | integer 1    |
      And a client sends to node A1:
        | command            | reply                      |
        | FCALL read 1 hello | error "MOVED 866 <A.addr>" |
        | READONLY           | simple "OK"                |
        | FCALL read 1 hello | bulk "world"               |
      And a client sends "FUNCTION DELETE lib" to node A
      Then the reply is simple "OK"

    @id:multikey/functions/20 @must @since:7.0 @cmd:function-load @cmd:fcall
    Scenario: A library can write to the log while it is loaded
      When a client sends to node A:
        | command      | reply       |
        | FUNCTION LOAD REPLACE "#!lua name=loud\nredis.log(redis.LOG_NOTICE, 'loading') redis.register_function('loud', function() return 1 end)" | bulk "loud" |
        | FCALL loud 0 | integer 1   |

    @id:multikey/functions/2 @must @since:7.0 @cmd:function-delete
    Scenario: A function that is deleted on a primary is also deleted on its replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command     | reply      |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "lib" |
        | WAIT 1 5000 | integer 1  |
      And a client sends "FCALL one 0" to node A1
      Then the reply is integer 1
      When a client sends to node A:
        | command             | reply       |
        | FUNCTION DELETE lib | simple "OK" |
        | WAIT 1 5000         | integer 1   |
      And a client sends "FCALL one 0" to node A1
      Then the reply is error "ERR Function not found"

    @id:multikey/functions/21 @must @since:7.0 @cmd:function-load @cmd:fcall
    Scenario: A library stays as it is when it cannot be replaced
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                                                                                             | reply                           |
        | FUNCTION LOAD "#!lua name=one\nredis.register_function{function_name='a', callback=function() return 1 end, flags={'no-writes'}}"                   | bulk "one"                      |
        | FUNCTION LOAD "#!lua name=two\nredis.register_function{function_name='b', callback=function() return 2 end, flags={'no-writes'}}"                   | bulk "two"                      |
        | FUNCTION LOAD REPLACE "#!lua name=one\nredis.register_function{function_name='b', callback=function() return 3 end, flags={'no-writes'}}"           | an error that begins with "ERR" |
        | FCALL a 0                                                                                                                                           | integer 1                       |
        | FCALL b 0                                                                                                                                           | integer 2                       |

  Rule: A transaction on a replica may read, and never blocks

    @id:multikey/replica/1 @must @cmd:readonly @cmd:blpop
    Scenario: After READONLY, a replica answers XREAD BLOCK and redirects BLPOP
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command         | reply     |
        | RPUSH hello one | integer 1 |
        | XADD {hello}s 1-1 f v | bulk "1-1" |
        | WAIT 1 5000     | integer 1 |
      And a client sends to node A1:
        | command           | reply                      |
        | BLPOP hello 0     | error "MOVED 866 <A.addr>" |
        | READONLY          | simple "OK"                |
        | BLPOP hello 0     | error "MOVED 866 <A.addr>" |
        | LRANGE hello 0 -1 | array [bulk "one"]         |
        | XREAD BLOCK 10 STREAMS {hello}s 1-1 | null array |

    @id:multikey/replica/2 @must @cmd:readonly @cmd:xread
    Scenario: XREAD BLOCK on a replica returns an entry that is added on the primary
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends the bytes "READONLY\r\n" to node A1
      Then the answer is simple "OK"
      When the client sends the rest, "XREAD BLOCK 0 STREAMS hello $\r\n"
      Then for 2 node timeouts there is no answer yet
      When a client sends "XADD hello 1-1 f v" to node A
      Then within 1 node timeout the answer is array [array [bulk "hello", array [array [bulk "1-1", array [bulk "f", bulk "v"]]]]]

    @id:multikey/replica/3 @must @core @cmd:readonly @cmd:watch @cmd:exec
    Scenario: A write on the primary stops a transaction on a replica that watches the key
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When another client sends to node A1:
        | command     | reply           |
        | READONLY    | simple "OK"     |
        | WATCH hello | simple "OK"     |
        | MULTI       | simple "OK"     |
        | GET hello   | simple "QUEUED" |
      And a client sends to node A:
        | command     | reply       |
        | SET hello y | simple "OK" |
        | WAIT 1 5000 | integer 1   |
      And another client sends "EXEC" to node A1
      Then the reply is null array

  Rule: A client blocked on several keys of one slot is served by the first one that gets data

    @id:multikey/blocked/1 @must @cmd:blpop
    Scenario: A client that is blocked on two keys is served when the second one gets data
      When a client sends "BLPOP {hello}1 {hello}2 0" to node A and waits
      Then there is no answer yet
      When a client sends "RPUSH {hello}2 one" to node A
      Then within 1 node timeout the answer is array [bulk "{hello}2", bulk "one"]
      And "BLPOP hello alpha 0" sent to node A gives error "CROSSSLOT Keys in request don't hash to the same slot"

    @id:multikey/blocked/2 @must @since:7.0 @cmd:bzmpop
    Scenario: A client blocked in BZMPOP with MIN is not served by a key named MIN
      When a client sends "BZMPOP 0 1 {MIN}1 MIN" to node A and waits
      And a client sends "ZADD MIN 1 a" to node A
      Then for 1 node timeout there is no answer yet
      When a client sends "ZADD {MIN}1 1 a" to node A
      Then within 1 node timeout the answer is array of 2
