@area:migration
Feature: Open slots
  While a slot migrates, the source serves the keys that it still has and answers ASK for the others. The target
  serves only clients that send ASKING first.
  Source: Redis Cluster specification, "Live reconfiguration", "ASK Redirection" and "Multi-keys operations".

  Background:
    Given a cluster of 3 primaries
    And keys "{hello}1", "{hello}2" hold "here"
    And slot 866 is migrating from node A to node B

  Rule: The source serves the keys that it has, and answers ASK for those that it does not have

    @id:migration/ask/1 @must @core
    Scenario: The source serves keys that it has, and answers ASK for missing keys
      When a client sends to node A:
        | command          | reply                      |
        | GET {hello}1     | bulk "here"                |
        | SET {hello}2 now | simple "OK"                |
        | GET {hello}none  | error "ASK 866 <B.addr>"   |
        | SET {hello}new 1 | error "ASK 866 <B.addr>"   |
        | DEL {hello}none  | error "ASK 866 <B.addr>"   |
      Then the key count of node B is 0

    @id:migration/ask/7 @must @core @cmd:readonly
    Scenario: The source answers ASK for missing keys after READONLY too
      When a client sends to node A:
        | command         | reply                    |
        | READONLY        | simple "OK"              |
        | GET {hello}1    | bulk "here"              |
        | GET {hello}none | error "ASK 866 <B.addr>" |
        | READWRITE       | simple "OK"              |

    @id:migration/ask/8 @must @cmd:eval
    Scenario: A script cannot create a key again that has moved to the target
      Given node A migrates keys "{hello}1" to node B
      When a client sends to node A:
        | command                                                                                    | reply       |
        | EVAL "return redis.pcall('SET', '{hello}1', 'again').err and redis.call('DBSIZE')" 1 {hello}2 | integer 1 |
      Then the key count of node B is 1

    @id:migration/ask/2 @must @core
    Scenario: The source answers ASK for an expired key
      When a client sends to node A:
        | command                | reply                    |
        | PEXPIRE {hello}1 1     | integer 1                |
      Then within 2 node timeouts "GET {hello}1" sent to node A gives error "ASK 866 <B.addr>"

    @id:migration/ask/9 @should @cmd:info
    Scenario: Looking for the keys of an open slot does not count as a hit or a miss
      Given a cluster of 2 primaries
      And key "hello" holds "x"
      And slot 866 is migrating from node A to node B
      And INFO stats on node A is noted
      When a client sends to node A:
        | command      | reply                    |
        | GET hello    | bulk "x"                 |
        | GET {hello}2 | error "ASK 866 <B.addr>" |
      Then INFO stats on node A has risen by:
        | field           | value |
        | keyspace_hits   | 1     |
        | keyspace_misses | 0     |

    @id:migration/ask/3 @must @core
    Scenario: A node that is neither source nor target answers MOVED with the address of the source
      When a client sends to node C:
        | command         | reply                      |
        | GET {hello}1    | error "MOVED 866 <A.addr>" |
        | GET {hello}none | error "MOVED 866 <A.addr>" |

    @id:migration/ask/5 @must @cmd:eval @cmd:blpop
    Scenario: The source answers ASK to scripts and blocking commands if their key is missing
      When a client sends to node A:
        | command                                                    | reply                                                               |
        | EVAL "return redis.call('get',KEYS[1])" 1 {hello}1         | bulk "here"                                                         |
        | EVAL "return redis.call('get',KEYS[1])" 1 {hello}none      | error "ASK 866 <B.addr>"                                            |
        | EVAL "return 1" 2 {hello}1 {hello}none                     | error "TRYAGAIN Multiple keys request during rehashing of slot"     |
        | BLPOP {hello}none 0                                        | error "ASK 866 <B.addr>"                                            |

    @id:migration/ask/6 @must @core @cmd:multi
    Scenario: ASK while queueing discards the transaction
      When a client sends to node A:
        | command                                                    | reply                                                               |
        | MULTI                                                      | simple "OK"                                                         |
        | SET {hello}1 there                                         | simple "QUEUED"                                                     |
        | GET {hello}none                                            | error "ASK 866 <B.addr>"                                            |
        | EXEC                                                       | error "EXECABORT Transaction discarded because of previous errors." |
        | GET {hello}1                                               | bulk "here"                                                         |

  Rule: The target serves an importing slot only for the next command after ASKING

    @id:migration/asking/1 @must @core @cmd:asking
    Scenario: ASKING applies only to the next command
      When a client sends to node B:
        | command           | reply                      |
        | GET {hello}none   | error "MOVED 866 <A.addr>" |
        | ASKING            | simple "OK"                |
        | SET {hello}new 1  | simple "OK"                |
        | GET {hello}new    | error "MOVED 866 <A.addr>" |
        | ASKING            | simple "OK"                |
        | GET {hello}new    | bulk "1"                   |

    @id:migration/asking/10 @must @cmd:mget
    Scenario: Without ASKING, the target answers a command with several keys with MOVED
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command                | reply                      |
        | ASKING                 | simple "OK"                |
        | SET {hello}1 x         | simple "OK"                |
        | MGET {hello}1 {hello}2 | error "MOVED 866 <A.addr>" |
        | MGET {hello}3 {hello}4 | error "MOVED 866 <A.addr>" |

    @id:migration/asking/11 @must @cmd:mget
    Scenario: After ASKING, the target answers a command with several keys if it has all of them
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command                | reply                      |
        | ASKING                 | simple "OK"                |
        | SET {hello}1 x         | simple "OK"                |
        | ASKING                 | simple "OK"                |
        | SET {hello}2 y         | simple "OK"                |
        | ASKING                 | simple "OK"                |
        | MGET {hello}1 {hello}2 | array [bulk "x", bulk "y"] |

    @id:migration/asking/12 @must @core @cmd:restore-asking
    Scenario: RESTORE-ASKING creates a key only on the node that imports the slot
      When a client sends the bytes "*4\r\n$14\r\nRESTORE-ASKING\r\n$5\r\nhello\r\n$1\r\n0\r\n$1\r\nx\r\n" to node C
      Then the answer is error "MOVED 866 <A.addr>"
      When a client sends the bytes "*4\r\n$14\r\nRESTORE-ASKING\r\n$5\r\nhello\r\n$1\r\n0\r\n$1\r\nx\r\n" to node B
      Then the answer is error "ERR DUMP payload version or checksum are wrong"

    @id:migration/asking/2 @must @core @cmd:asking
    Scenario: ASKING is used up by the next command, even if that command has no key
      When a client sends to node B:
        | command          | reply                      |
        | ASKING           | simple "OK"                |
        | PING             | simple "PONG"              |
        | GET {hello}none  | error "MOVED 866 <A.addr>" |

    @id:migration/asking/3 @must @core @cmd:asking @cmd:multi
    Scenario: ASKING before MULTI applies until EXEC or DISCARD
      When a client sends to node B:
        | command          | reply                        |
        | ASKING           | simple "OK"                  |
        | MULTI            | simple "OK"                  |
        | SET {hello}new 1 | simple "QUEUED"              |
        | GET {hello}new   | simple "QUEUED"              |
        | EXEC             | array [simple "OK", bulk "1"] |
        | GET {hello}new   | error "MOVED 866 <A.addr>"   |
        | ASKING           | simple "OK"                  |
        | MULTI            | simple "OK"                  |
        | GET {hello}new   | simple "QUEUED"              |
        | DISCARD          | simple "OK"                  |
        | GET {hello}new   | error "MOVED 866 <A.addr>"   |

    @id:migration/asking/4 @must @cmd:asking
    Scenario: ASKING has no effect on slots that are not importing
      When a client sends to node B:
        | command | reply                        |
        | ASKING  | simple "OK"                  |
        | GET foo | error "MOVED 12182 <C.addr>" |

    @id:migration/asking/5 @must @cmd:asking
    Scenario: ASKING applies only to its own connection
      When a client sends "ASKING" to node B
      And another client sends "GET {hello}none" to node B
      Then the reply is error "MOVED 866 <A.addr>"
      When the first client sends "SET {hello}new 1" to node B
      Then the reply is simple "OK"

    @id:migration/asking/6 @must @cmd:asking
    Scenario: ASKING is used up by the next command, even if that command fails
      When a client sends to node B:
        | command          | reply                                                   |
        | ASKING           | simple "OK"                                             |
        | GET              | error "ERR wrong number of arguments for 'get' command" |
        | GET {hello}none  | error "MOVED 866 <A.addr>"                              |

    @id:migration/asking/7 @must @cmd:asking
    Scenario: ASKING and the next command can be sent in one pipeline
      When a client sends to node B in one pipeline:
        | command          | reply                      |
        | ASKING           | simple "OK"                |
        | SET {hello}new 1 | simple "OK"                |
        | GET {hello}new   | error "MOVED 866 <A.addr>" |
        | ASKING           | simple "OK"                |
        | GET {hello}new   | bulk "1"                   |

    @id:migration/ask/4 @must
    Scenario: A client that follows ASK can write and read a new key at the target
      When a client sends "SET {hello}new 1" to node A
      And the client follows the redirection
      Then the reply is simple "OK"
      And the key count of node B is 1
      When a client sends "GET {hello}new" to node A
      And the client follows the redirection
      Then the reply is bulk "1"

    @id:migration/asking/8 @must @cmd:asking @cmd:eval
    Scenario: ASKING before EVAL applies to all commands of the script
      When a client sends to node B:
        | command                                                          | reply                      |
        | ASKING                                                           | simple "OK"                |
        | EVAL "redis.call('set',KEYS[1],1) return redis.call('incr',KEYS[1])" 1 {hello}new | integer 2 |
        | EVAL "return redis.call('get',KEYS[1])" 1 {hello}new             | error "MOVED 866 <A.addr>" |

    @id:migration/asking/9 @must @cmd:asking @cmd:blpop
    Scenario: After ASKING, a client can block on a missing key at the target
      When a client sends the bytes "ASKING\r\nBLPOP {hello}new 0\r\n" to node B
      Then the answer is simple "OK"
      And for 1 node timeout no other answer follows
      When a client sends to node B:
        | command             | reply       |
        | ASKING              | simple "OK" |
        | RPUSH {hello}new it | integer 1   |
      Then the key count of node B is 0

  Rule: A command with some keys at the source and others at the target gets TRYAGAIN

    @id:migration/tryagain/1 @must @core @cmd:mget
    Scenario: The source answers TRYAGAIN if it has only some keys of a command
      When a client sends to node A:
        | command                   | reply                                                           |
        | MGET {hello}1 {hello}2    | array [bulk "here", bulk "here"]                                |
        | MGET {hello}1 {hello}none | error "TRYAGAIN Multiple keys request during rehashing of slot" |
        | MGET {hello}x {hello}y    | error "ASK 866 <B.addr>"                                        |

    @id:migration/tryagain/2 @must @core @cmd:asking @cmd:mset
    Scenario: The target answers TRYAGAIN if it does not have all keys of a command
      When a client sends to node B:
        | command                   | reply                                                           |
        | ASKING                    | simple "OK"                                                     |
        | MSET {hello}a 1 {hello}b 2 | error "TRYAGAIN Multiple keys request during rehashing of slot" |
        | ASKING                    | simple "OK"                                                     |
        | SET {hello}a 1            | simple "OK"                                                     |
        | ASKING                    | simple "OK"                                                     |
        | MGET {hello}a             | array [bulk "1"]                                                |
        | ASKING                    | simple "OK"                                                     |
        | MGET {hello}a {hello}b    | error "TRYAGAIN Multiple keys request during rehashing of slot" |
        | MGET {hello}a {hello}b    | error "MOVED 866 <A.addr>"                                      |

    @id:migration/tryagain/3 @must @core @cmd:asking @cmd:mget
    Scenario: A command with the same missing key twice does not get TRYAGAIN
      When a client sends to node B:
        | command                       | reply              |
        | ASKING                        | simple "OK"        |
        | MGET {hello}none {hello}none  | array [null, null] |
      And a client sends "MGET {hello}none {hello}none" to node A
      Then the reply is error "ASK 866 <B.addr>"

  Rule: An open slot is shown in the node's own line of CLUSTER NODES, and SETSLOT STABLE closes it

    @id:migration/open/1 @must @cmd:cluster-nodes
    Scenario: CLUSTER NODES shows a migrating slot on the source and an importing slot on the target
      Then CLUSTER NODES on node A shows slot 866 migrating to B
      And CLUSTER NODES on node B shows slot 866 importing from A
      And CLUSTER NODES on node C shows no open slot

    @id:migration/open/2 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT STABLE on both sides ends the migration, and the source keeps its keys
      Then CLUSTER NODES on node A shows slot 866 migrating to B
      When a client sends "CLUSTER SETSLOT 866 STABLE" to node A
      And a client sends "CLUSTER SETSLOT 866 STABLE" to node B
      And a client sends to node A:
        | command         | reply       |
        | GET {hello}1    | bulk "here" |
        | GET {hello}none | null        |
      Then CLUSTER NODES on node A shows no open slot
      And CLUSTER NODES on node B shows no open slot

    @id:migration/open/3 @must @core @cmd:cluster-setslot @cmd:cluster-nodes
    Scenario: A node can have several migrating and importing slots at the same time
      When slot 0 is migrating from node A to node B
      And slot 16383 is migrating from node C to node A
      And slot 9059 is migrating from node B to node A
      Then CLUSTER NODES on node A shows slot 866 migrating to B
      And CLUSTER NODES on node A shows slot 0 migrating to B
      And CLUSTER NODES on node A shows slot 16383 importing from C
      And CLUSTER NODES on node A shows slot 9059 importing from B
      And CLUSTER NODES on node C shows slot 16383 migrating to A
      And "GET {hello}none" sent to node A gives error "ASK 866 <B.addr>"

    @id:migration/open/4 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT MIGRATING can change the target of a migrating slot
      When a client sends to node A:
        | command                               | reply                    |
        | GET {hello}none                       | error "ASK 866 <B.addr>" |
        | CLUSTER SETSLOT 866 MIGRATING <C.id>  | simple "OK"              |
        | GET {hello}none                       | error "ASK 866 <C.addr>" |
      Then CLUSTER NODES on node A shows slot 866 migrating to C

    @id:migration/open/5 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT NODE closes only the slot that it names
      When slot 0 is migrating from node A to node B
      And slot 0 is assigned to node B on every node
      Then CLUSTER NODES on node A shows slot 866 migrating to B
      And CLUSTER NODES on node B shows slot 866 importing from A
