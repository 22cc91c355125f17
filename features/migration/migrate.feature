@area:migration
Feature: MIGRATE
  MIGRATE moves keys from one node to another. At any moment, a key is at the source or at the target.
  Source: MIGRATE; Redis Cluster specification, "Live reconfiguration".

  Background:
    Given a cluster of 3 primaries

  Rule: A migrated key is at the target with its value and time to live, and no longer at the source

    @id:migration/migrate/1 @must @cmd:migrate
    Scenario: MIGRATE moves a key to the target, and the source then answers ASK
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                | reply                    |
        | MIGRATE <B.ip> <B.port> hello 0 5000   | simple "OK"              |
        | GET hello                              | error "ASK 866 <B.addr>" |
      And a client sends to node B:
        | command   | reply        |
        | ASKING    | simple "OK"  |
        | GET hello | bulk "world" |
      Then the key count of node A is 0

    @id:migration/migrate/22 @must @cmd:migrate @cmd:cluster-setslot
    Scenario: MIGRATE moves keys to two targets in turn, also if only the targets have opened the slots
      redis-cli --cluster fix moves keys like this.

      Given keys "hello", "b" hold "x"
      When a client sends "CLUSTER SETSLOT 866 IMPORTING <A.id>" to node B
      And a client sends "CLUSTER SETSLOT 3300 IMPORTING <A.id>" to node C
      And a client sends to node A:
        | command                              | reply       |
        | MIGRATE <B.ip> <B.port> hello 0 5000 | simple "OK" |
        | MIGRATE <C.ip> <C.port> b 0 5000     | simple "OK" |
      Then the key counts of nodes B, C are 1

    @id:migration/migrate/15 @must @since:7.0 @needs:config
    Scenario: Migrated keys do not come back when the source loads its append-only file
      Given a cluster of 2 primaries where "appendonly" is "yes"
      Then within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When keys "hello", "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      And node A migrates keys "hello", "{hello}1" to node B
      And a client sends "DEBUG LOADAOF" to node A
      Then the reply is simple "OK"
      And the key count of node A is 1

    @id:migration/migrate/16 @must @since:7.0 @cmd:migrate
    Scenario: MIGRATE moves a long list, a stream with a group and a hash with expiring fields
      On a server without expiring fields, HEXPIRE fails and the scenario continues without them.

      When a client sends to node A:
        | command                                                                                                                       | reply         |
        | EVAL "for i=1,6000 do redis.call('RPUSH',KEYS[1],i) end return redis.call('LLEN',KEYS[1])" 1 {hello}1                         | integer 6000  |
        | SET {hello}4 x PX 100500                                                                                                      | simple "OK"   |
        | XADD {hello}2 1-1 a b                                                                                                         | bulk "1-1"    |
        | XGROUP CREATE {hello}2 g 0                                                                                                    | simple "OK"   |
        | XREADGROUP GROUP g me STREAMS {hello}2 >                                                                                      | array of 1    |
        | HSET {hello}3 f v                                                                                                             | integer 1     |
        | EVAL "return type(redis.pcall('HEXPIRE',KEYS[1],1000,'FIELDS',1,'f'))" 1 {hello}3                                             | bulk "table"  |
      And slot 866 is migrating from node A to node B
      And a client sends to node A:
        | command                                                                     | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2 {hello}3 {hello}4 | simple "OK" |
      And a client sends to node B:
        | command                                                                                                                       | reply                               |
        | ASKING                                                                                                                        | simple "OK"                         |
        | LINDEX {hello}1 5999                                                                                                          | bulk "6000"                         |
        | ASKING                                                                                                                        | simple "OK"                         |
        | XPENDING {hello}2 g                                                                                                           | an array that begins with integer 1 |
        | ASKING                                                                                                                        | simple "OK"                         |
        | EVAL "local t=redis.pcall('HTTL',KEYS[1],'FIELDS',1,'f') return t.err and 1000 or t[1]" 1 {hello}3                            | integer from 1 to 1000              |
        | ASKING                                                                                                                        | simple "OK"                         |
        | PTTL {hello}4                                                                                                                 | integer from 1 to 100500            |

    @id:migration/migrate/2 @must @core @cmd:migrate
    Scenario: A migrated key keeps its time to live
      Given key "hello" holds "world" and expires in 1000 seconds
      And key "{hello}forever" holds "x"
      And slot 866 is migrating from node A to node B
      When node A migrates keys "hello", "{hello}forever" to node B
      And a client sends to node B:
        | command             | reply                          |
        | ASKING              | simple "OK"                    |
        | PTTL hello          | integer from 900000 to 1000000 |
        | ASKING              | simple "OK"                    |
        | TTL {hello}forever  | integer -1                     |

    @id:migration/migrate/3 @must @cmd:migrate
    Scenario: MIGRATE moves many keys of different sizes at once
      Given 500 keys in slot 866 with values from 0 to 20000 bytes
      And slot 866 is migrating from node A to node B
      When node A migrates all keys of slot 866 to node B, 100 at a time
      Then each key is stored on node B with its value, and not on node A

    @id:migration/migrate/4 @must @cmd:migrate
    Scenario: MIGRATE of a missing key replies NOKEY
      Given slot 866 is migrating from node A to node B
      When a client sends "MIGRATE <B.ip> <B.port> hello 0 5000" to node A
      Then the reply is simple "NOKEY"

    @id:migration/migrate/5 @must @cmd:migrate
    Scenario: MIGRATE with COPY keeps the key at the source
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                     | reply        |
        | MIGRATE <B.ip> <B.port> hello 0 5000 COPY   | simple "OK"  |
        | GET hello                                   | bulk "world" |
      Then the key count of node B is 1

    @id:migration/migrate/14 @must @cmd:migrate
    Scenario: MIGRATE with a timeout of 0 or less does not time out at once
      Given keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                               | reply       |
        | MIGRATE <B.ip> <B.port> {hello}1 0 0  | simple "OK" |
        | MIGRATE <B.ip> <B.port> {hello}2 0 -1 | simple "OK" |
      Then the key count of node B is 2

    @id:migration/migrate/12 @must @core @cmd:migrate @cmd:cluster-setslot
    Scenario: A migrated key can go back to the source before the slot has another owner
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                             | reply       |
        | MIGRATE <B.ip> <B.port> hello 0 200 | simple "OK" |
        | CLUSTER SETSLOT 866 STABLE          | simple "OK" |
      And a client sends "MIGRATE <A.ip> <A.port> hello 0 5000" to node B
      Then the reply is simple "OK"
      And for 1 node timeout "GET hello" sent to node A gives bulk "world"
      And the key count of node B is 0

  Rule: The source keeps a key that the target did not accept, and reports the reason

    @id:migration/migrate/6 @must @cmd:migrate
    Scenario: If the target is unreachable, MIGRATE fails and the source keeps the key
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When a client sends "MIGRATE 127.0.0.1 <unused.port> hello 0 1000" to node A
      Then the reply is an error that begins with "IOERR"
      And a client sends "GET hello" to node A
      And the reply is bulk "world"

    @id:migration/migrate/9 @must @needs:pause @cmd:migrate
    Scenario: If the target does not reply in time, MIGRATE fails and the source keeps the key
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When node B is paused
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 300" to node A
      Then the reply is an error that begins with "IOERR error or timeout reading"
      When node B is resumed
      Then within 10 node timeouts "GET hello" sent to node A gives bulk "world"

    @id:migration/migrate/13 @must @needs:pause @cmd:migrate
    Scenario: If the target stops reading, MIGRATE of many keys fails and the source keeps all of them
      Given 200 keys in slot 866 with values from 100000 to 100000 bytes
      And slot 866 is migrating from node A to node B
      When node B is paused
      Then a MIGRATE of every key of slot 866 from node A to node B fails with an error that begins with "IOERR error or timeout writing"
      When node B is resumed
      Then within 10 node timeouts "CLUSTER COUNTKEYSINSLOT 866" sent to node A gives integer 200

    @id:migration/migrate/18 @must @needs:pause @needs:no-tls @cmd:migrate
    Scenario: The late reply to a MIGRATE that has timed out does not count for the next one
      Given key "hello" holds "old"
      And slot 866 is migrating from node A to node B
      When node B is paused
      And a client sends to node A:
        | command                             | reply                             |
        | MIGRATE <B.ip> <B.port> hello 0 300 | an error that begins with "IOERR" |
        | SET hello new                       | simple "OK"                       |
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 9000" to node A and waits
      Then there is no answer yet
      When node B is resumed
      Then within 3 node timeouts the answer is an error that begins with "ERR Target instance replied with error: BUSYKEY"
      And "GET hello" sent to node A gives bulk "new"

    @id:migration/migrate/19 @must @needs:config @cmd:migrate
    Scenario: MIGRATE does not move a key to a target without memory
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      And "maxmemory" is set to "1" on node B
      When a client sends to node A:
        | command                              | reply                                                                   |
        | MIGRATE <B.ip> <B.port> hello 0 5000 | an error that begins with "ERR Target instance replied with error: OOM" |
        | GET hello                            | bulk "world"                                                            |

    @id:migration/migrate/20 @must @cmd:migrate @cmd:debug
    Scenario: MIGRATE does not move a key that has expired
      When a client sends to node A:
        | command                                                    | reply       |
        | DEBUG SET-ACTIVE-EXPIRE 0                                  | simple "OK" |
        | SET {hello}1 x PX 1                                        | simple "OK" |
        | SET {hello}2 x                                             | simple "OK" |
        | DEBUG SLEEP 0.02                                           | simple "OK" |
      And slot 866 is migrating from node A to node B
      And a client sends to node A:
        | command                                                    | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2   | simple "OK" |
        | DEBUG SET-ACTIVE-EXPIRE 1                                  | simple "OK" |
      Then the key count of node B is 1

    @id:migration/migrate/21 @must @cmd:migrate
    Scenario: MIGRATE of a key that has expired replies NOKEY
      When a client sends to node A:
        | command                              | reply          |
        | DEBUG SET-ACTIVE-EXPIRE 0            | simple "OK"    |
        | SET hello x PX 1                     | simple "OK"    |
        | DEBUG SLEEP 0.02                     | simple "OK"    |
        | MIGRATE <B.ip> <B.port> hello 0 5000 | simple "NOKEY" |
        | DEBUG SET-ACTIVE-EXPIRE 1            | simple "OK"    |

    @id:migration/migrate/23 @must @cmd:migrate @cmd:cluster-getkeysinslot
    Scenario: A key that MIGRATE has found expired is not listed again
      Tools list the keys of a slot and migrate them until there are none.

      When a client sends to node A:
        | command                              | reply          |
        | DEBUG SET-ACTIVE-EXPIRE 0            | simple "OK"    |
        | SET hello x PX 1                     | simple "OK"    |
        | DEBUG SLEEP 0.02                     | simple "OK"    |
        | MIGRATE <B.ip> <B.port> hello 0 5000 | simple "NOKEY" |
        | CLUSTER GETKEYSINSLOT 866 10         | array of 0     |
        | DEBUG SET-ACTIVE-EXPIRE 1            | simple "OK"    |

    @id:migration/migrate/7 @must @core @cmd:migrate
    Scenario: MIGRATE replaces an existing key at the target only with REPLACE
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command         | reply       |
        | ASKING          | simple "OK" |
        | SET hello other | simple "OK" |
      And a client sends to node A:
        | command                                       | reply                    |
        | MIGRATE <B.ip> <B.port> hello 0 5000          | error "ERR Target instance replied with error: BUSYKEY Target key name already exists." |
        | GET hello                                     | bulk "world"             |
        | MIGRATE <B.ip> <B.port> hello 0 5000 REPLACE  | simple "OK"              |
        | GET hello                                     | error "ASK 866 <B.addr>" |
      And a client sends to node B:
        | command   | reply        |
        | ASKING    | simple "OK"  |
        | GET hello | bulk "world" |

    @id:migration/migrate/8 @must @cmd:migrate
    Scenario: Invalid options of MIGRATE are refused, and the key stays at the source
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                           | reply                    |
        | MIGRATE <B.ip> <B.port> hello 0 soon              | error "ERR value is not an integer or out of range" |
        | MIGRATE <B.ip> <B.port> hello none 5000           | error "ERR value is not an integer or out of range" |
        | MIGRATE <B.ip> <B.port> hello 0 5000 AUTH         | error "ERR syntax error" |
        | MIGRATE <B.ip> <B.port> hello 0 5000 AUTH2 user   | error "ERR syntax error" |
        | MIGRATE <B.ip> <B.port> hello 0 5000 SOMEHOW      | error "ERR syntax error" |
        | MIGRATE <B.ip> <B.port> hello 0 5000 KEYS hello   | error "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string" |
        | GET hello                                         | bulk "world"             |

    @id:migration/migrate/10 @must @cmd:migrate
    Scenario: A node that does not own the slot answers MIGRATE with MOVED
      When a client sends to node B:
        | command                                      | reply                      |
        | MIGRATE <C.ip> <C.port> hello 0 5000         | error "MOVED 866 <A.addr>" |
        | MIGRATE <C.ip> <C.port> hello 0 5000 REPLACE | error "MOVED 866 <A.addr>" |

    @id:migration/migrate/11 @must @core @cmd:migrate
    Scenario: If the target refuses the database or the password, the source keeps the key
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                              | reply                                                                  |
        | MIGRATE <B.ip> <B.port> hello 1 5000                 | an error that begins with "ERR Target instance replied with error: ERR" |
        | MIGRATE <B.ip> <B.port> hello 1 5000                 | an error that begins with "ERR Target instance replied with error: ERR" |
        | GET hello                                            | bulk "world"                                                           |
        | MIGRATE <B.ip> <B.port> hello 0 5000 REPLACE AUTH no | an error that begins with "ERR Target instance replied with error: "   |
        | GET hello                                            | bulk "world"                                                           |
        | MIGRATE <B.ip> <B.port> hello 0 5000 REPLACE         | simple "OK"                                                            |
        | GET hello                                            | error "ASK 866 <B.addr>"                                               |

    @id:migration/migrate/17 @must @cmd:migrate
    Scenario: If the target refuses one of several keys, the source and its replica keep that key alone
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      And every replica is in sync
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command            | reply       |
        | ASKING             | simple "OK" |
        | SET {hello}2 other | simple "OK" |
      And a client sends to node A:
        | command                                                          | reply                                                                            |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2 {hello}3 | an error that begins with "ERR Target instance replied with error: BUSYKEY"     |
        | GET {hello}2                                                     | bulk "x"                                                                         |
      Then the key count of node B is 3
      And within 2 node timeouts the key counts of nodes A, A1 are 1

  Rule: RESTORE accepts the payload of DUMP, on the same node or another

    @id:migration/dump/1 @must @cmd:dump @cmd:restore
    Scenario: Values are the same after DUMP on one node and RESTORE on another
      Given key "hello" holds "world"
      And slot 866 is migrating from node A to node B
      Then strings of every encoding that were dumped on node A and restored on node B are the same

    @id:migration/dump/2 @must @core @cmd:restore
    Scenario: RESTORE refuses a damaged payload
      When a client sends to node A:
        | command                       | reply                                                |
        | RESTORE {hello}r 0 damaged    | error "ERR DUMP payload version or checksum are wrong" |
        | GET {hello}r                  | null                                                   |

    @id:migration/dump/3 @must @cmd:restore
    Scenario: RESTORE with an expiry time in the past creates no key, and with REPLACE deletes the old one
      When a client sends to node A:
        | command                                                                                                                       | reply       |
        | SET {hello}1 x                                                                                                                | simple "OK" |
        | EVAL "redis.call('restore',KEYS[2],1000,redis.call('dump',KEYS[1]),'ABSTTL') return redis.call('dbsize')" 2 {hello}1 {hello}2 | integer 1   |
        | SET {hello}2 old                                                                                                              | simple "OK" |
        | EVAL "return redis.call('restore',KEYS[2],1000,redis.call('dump',KEYS[1]),'ABSTTL','REPLACE')" 2 {hello}1 {hello}2            | simple "OK" |
        | EXISTS {hello}2                                                                                                               | integer 0   |

    @id:migration/dump/7 @must @cmd:restore
    Scenario: A key that RESTORE deletes because of an expiry time in the past is gone on the replica too
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}2" hold "x"
      And every replica is in sync
      When a client sends to node A:
        | command                                                                                                            | reply       |
        | EVAL "return redis.call('restore',KEYS[2],1000,redis.call('dump',KEYS[1]),'ABSTTL','REPLACE')" 2 {hello}1 {hello}2 | simple "OK" |
      Then within 2 node timeouts the key counts of nodes A, A1 are 1

    @id:migration/dump/4 @must @cmd:restore @cmd:xadd
    Scenario: A restored stream has its last ID, even if that entry was deleted
      When a client sends to node A:
        | command                                                                                | reply       |
        | XADD {hello}s 5-1 a b                                                                  | bulk "5-1"  |
        | XADD {hello}s 9-1 a b                                                                  | bulk "9-1"  |
        | XDEL {hello}s 9-1                                                                      | integer 1   |
        | EVAL "return redis.call('restore',KEYS[2],0,redis.call('dump',KEYS[1]))" 2 {hello}s {hello}t | simple "OK" |
        | XADD {hello}t 9-1 a b                                                                  | an error that begins with "ERR" |
        | XADD {hello}t 9-2 a b                                                                  | bulk "9-2"  |

    @id:migration/dump/5 @must @cmd:restore @cmd:xpending
    Scenario: A restored stream knows who has received which entries, and how often
      When a client sends to node A:
        | command                                                                                      | reply       |
        | XADD {hello}s 5-1 a b                                                                        | bulk "5-1"  |
        | XGROUP CREATE {hello}s g 0                                                                   | simple "OK" |
        | XREADGROUP GROUP g me STREAMS {hello}s >                                                     | array of 1  |
        | XCLAIM {hello}s g other 0 5-1 RETRYCOUNT 7 JUSTID                                            | array of 1  |
        | EVAL "return redis.call('restore',KEYS[2],0,redis.call('dump',KEYS[1]))" 2 {hello}s {hello}t | simple "OK" |
        | XPENDING {hello}t g - + 9                                                                    | array [array [bulk "5-1", bulk "other", anything, integer 7]] |

    @id:migration/dump/6 @must @cmd:restore @cmd:xadd
    Scenario: A restored stream without entries has its last ID
      When a client sends to node A:
        | command                                                                                      | reply       |
        | XADD {hello}s 5-1 a b                                                                        | bulk "5-1"  |
        | XDEL {hello}s 5-1                                                                            | integer 1   |
        | EVAL "return redis.call('restore',KEYS[2],0,redis.call('dump',KEYS[1]))" 2 {hello}s {hello}t | simple "OK" |
        | XADD {hello}t 5-1 a b                                                                        | an error that begins with "ERR" |
        | XADD {hello}t 5-2 a b                                                                        | bulk "5-2"  |
