@area:failure
Feature: The link between a replica and its primary
  First a puppet is the primary of a node, and answers as a real primary does at rare moments. Then a client is the
  replica of a node, and compares what it receives.
  Source: replication.c of Redis (syncWithMaster, readSyncBulkPayload, masterTryPartialResynchronization).

  Rule: A replica accepts both forms of a snapshot, and then applies the stream

    @id:failure/link/1 @must @needs:puppet @needs:no-password @cmd:cluster-replicate
    Scenario Outline: A replica loads a snapshot <form>, and then applies the stream
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot <form> in which "hello" is "old"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 8 node timeouts a read-only client of node B reads "old" from key "hello"
      When puppet X sends its replica "SET {hello}2 new"
      Then within 3 node timeouts a read-only client of node B reads "new" from key "{hello}2"
      And within 3 node timeouts the replica of puppet X has acknowledged every byte
      And "ROLE" sent to node B gives array [bulk "slave", bulk "127.0.0.1", integer <X.port>, bulk "connected", integer 1036]
      And the replica of puppet X has sent nothing but acknowledgements
      And the replica of puppet X has sent no "AUTH"

      Examples:
        | form              |
        | with its length   |
        | between two marks |

    @id:failure/link/24 @must @needs:puppet @cmd:cluster-replicate
    Scenario: A replica applies writes that arrive together with the end of the snapshot
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot, and at once with "SET {hello}2 new"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 8 node timeouts a read-only client of node B reads "new" from key "{hello}2"
      And within 3 node timeouts the replica of puppet X has acknowledged every byte

    @id:failure/link/31 @must @needs:puppet @cmd:cluster-replicate
    Scenario: A replica that is behind keeps keys whose expiry has passed, since the next write may remove it
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      And puppet X sends its replica "PEXPIREAT hello 1000"
      And puppet X sends its replica "SET {hello}2 y PXAT 1000"
      And puppet X sends its replica "SET {hello}3 1 PXAT 1000"
      Then within 3 node timeouts the replica of puppet X has acknowledged every byte
      When puppet X sends its replica "PERSIST hello"
      And puppet X sends its replica "PEXPIREAT {hello}2 99999999999999"
      And puppet X sends its replica "INCR {hello}3"
      And puppet X sends its replica "PERSIST {hello}3"
      Then within 3 node timeouts a read-only client of node B reads "2" from key "{hello}3"
      And a read-only client of node B reads "x" from key "hello"
      And a read-only client of node B reads "y" from key "{hello}2"

    @id:failure/link/2 @must @needs:puppet @cmd:cluster-replicate
    Scenario Outline: A replica asks again when its primary answers <answer>
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with "<answer>"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 4 node timeouts the replica of puppet X has asked for a snapshot
      And "PSYNC ? -1" sent to node B gives an error that begins with "NOMASTERLINK"
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      Then within 8 node timeouts the key count of node B is 1

      Examples:
        | answer                                                     |
        | -NOMASTERLINK Can't SYNC while not connected with my master |
        | -LOADING Redis is loading the dataset in memory             |

    @id:failure/link/23 @must @needs:puppet @needs:config @cmd:cluster-replicate
    Scenario: With replica-serve-stale-data no, a replica that waits for its first snapshot answers MASTERDOWN
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And "replica-serve-stale-data" is set to "no" on node B
      When puppet X answers PSYNC with "+FULLRESYNC 1111111111111111111111111111111111111111 0"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 4 node timeouts the replica of puppet X has sent "PSYNC"
      And for 1 node timeout "PING" sent to node B gives an error that begins with "MASTERDOWN"

    @id:failure/link/9 @must @core @needs:puppet @needs:config @cmd:cluster-replicate
    Scenario: A replica logs in, and announces its own address
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And "masteruser" is set to "joe" on node B
      And "masterauth" is set to "secret" on node B
      And "replica-announce-ip" is set to "127.0.0.9" on node B
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 4 node timeouts the replica of puppet X has sent "PSYNC"
      And the replica of puppet X has sent "AUTH joe secret"
      And the replica of puppet X has sent "REPLCONF capa eof"
      And the replica of puppet X has sent "REPLCONF listening-port <B.port>"
      And the replica of puppet X has sent "REPLCONF ip-address 127.0.0.9"
      When "replica-announce-ip" is set to "" on node B
      And "replica-announce-port" is set to "7777" on node B
      And puppet X closes the link to its replica
      Then within 4 node timeouts the replica of puppet X has sent "PSYNC"
      And the replica of puppet X has sent "REPLCONF listening-port 7777"
      And the replica of puppet X has sent no "REPLCONF ip-address"

    @id:failure/link/10 @must @needs:puppet @needs:config @cmd:cluster-replicate
    Scenario Outline: A replica continues the handshake when its primary answers <command> with <reply>
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      And "masterauth" is set to "secret" on node B
      When puppet X answers <command> with "<reply>"
      And puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 5 node timeouts the key count of node B is 1

      Examples:
        | command  | reply                                  |
        | PING     | -NOAUTH Authentication required.       |
        | PING     | -NOPERM this user has no permissions   |
        | REPLCONF | -ERR Unrecognized REPLCONF option: any |

    @id:failure/link/11 @must @needs:puppet @needs:config @cmd:cluster-replicate
    Scenario Outline: A replica does not ask for data when its primary answers <command> with <reply>, and tries again
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      And "masterauth" is set to "secret" on node B
      And "replica-announce-ip" is set to "127.0.0.9" on node B
      When puppet X answers <command> with "<reply>"
      And puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 4 node timeouts the replica of puppet X has sent "<command>"
      And for 1 node timeout the replica of puppet X has sent no "PSYNC"
      And INFO replication on node B says:
        | field                          | value |
        | master_link_down_since_seconds | -1    |
      When puppet X answers <command> with "+OK"
      Then within 5 node timeouts the key count of node B is 1

      Examples:
        | command | reply                                                         |
        | PING    | -MISCONF no                                                   |
        | AUTH    | -WRONGPASS invalid username-password pair or user is disabled |

  Rule: A replica whose link breaks asks for exactly what it lacks

    @id:failure/link/3 @must @needs:puppet @cmd:cluster-replicate
    Scenario: A replica continues where it stopped, also under a new replication id
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      And puppet X sends its replica "SET {hello}2 x"
      Then within 3 node timeouts the replica of puppet X has acknowledged every byte
      When puppet X answers PSYNC with CONTINUE and a new replication id
      And puppet X answers REPLCONF with "-ERR no"
      And puppet X closes the link to its replica
      Then within 5 node timeouts the replica of puppet X has asked to continue
      When puppet X sends its replica "SET {hello}3 x"
      Then within 3 node timeouts the key count of node B is 3
      When puppet X answers PSYNC with CONTINUE
      And puppet X closes the link to its replica
      Then within 5 node timeouts the replica of puppet X has asked to continue
      And INFO replication on node B says:
        | field              | value                                    |
        | master_replid      | 2222222222222222222222222222222222222222 |
        | master_replid2     | 1111111111111111111111111111111111111111 |
        | second_repl_offset | 1035                                     |

    @id:failure/link/4 @must @core @needs:puppet @cmd:cluster-replicate @cmd:exec
    Scenario: A replica whose link breaks within a transaction asks for the whole transaction again
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      And puppet X sends its replica "SET {hello}2 x"
      And puppet X sends its replica "MULTI"
      And puppet X sends its replica "SET {hello}3 x"
      Then within 3 node timeouts the key count of node B is 2
      When puppet X answers PSYNC with CONTINUE
      And puppet X closes the link to its replica
      Then within 5 node timeouts the replica of puppet X has asked to continue and to repeat the last 2 commands
      When puppet X sends its replica "MULTI"
      And puppet X sends its replica "SET {hello}3 x"
      And puppet X sends its replica "SET {hello}4 x"
      Then for 1 node timeout the key count of node B is 2
      When puppet X sends its replica "EXEC"
      Then within 3 node timeouts the key count of node B is 4

    @id:failure/link/21 @must @cmd:client-kill @cmd:psync
    Scenario: A replica connects again at once after CLIENT KILL TYPE master
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "CONFIG RESETSTAT" sent to node A gives simple "OK"
      When a client sends "CLIENT KILL TYPE master" to node A1
      Then the reply is integer 1
      And within 4 node timeouts INFO stats on node A says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 1     |
      And INFO replication on node A1 says:
        | field              | value |
        | second_repl_offset | -1    |

    @id:failure/link/5 @must @core @needs:puppet @cmd:cluster-replicate
    Scenario: A replica whose link breaks within a snapshot keeps its old keys, and asks for a snapshot again
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      And puppet X sends its replica "SET {hello}2 x"
      Then within 3 node timeouts the key count of node B is 2
      When puppet X answers PSYNC with a snapshot that does not end
      And puppet X closes the link to its replica
      Then within 5 node timeouts INFO replication on node B says:
        | field                   | value |
        | master_sync_in_progress | 1     |
      And "ROLE" sent to node B gives array [bulk "slave", bulk "127.0.0.1", integer <X.port>, bulk "sync", integer -1]
      And for 1 node timeout the replica of puppet X has acknowledged nothing
      And the key count of node B is 2
      When puppet X closes the link to its replica
      Then within 5 node timeouts the replica of puppet X has asked for a snapshot

    @id:failure/link/8 @must @needs:puppet @cmd:watch @cmd:exec
    Scenario: A snapshot stops transactions on the replica that watch a key which it replaces
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "old"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 8 node timeouts a read-only client of node B reads "old" from key "hello"
      When a client sends to node B:
        | command     | reply       |
        | READONLY    | simple "OK" |
        | WATCH hello | simple "OK" |
      And another client sends to node B:
        | command           | reply       |
        | READONLY          | simple "OK" |
        | WATCH {hello}none | simple "OK" |
      And puppet X sends its replica "SET {hello}2 x"
      And puppet X answers PSYNC with a snapshot with its length in which "hello" is "new"
      And puppet X closes the link to its replica
      Then within 8 node timeouts a read-only client of node B reads "new" from key "hello"
      And INFO replication on node B says:
        | field                          | value |
        | repl_backlog_first_byte_offset | 1001  |
        | repl_backlog_histlen           | 0     |
      When the first client sends to node B:
        | command   | reply           |
        | MULTI     | simple "OK"     |
        | GET hello | simple "QUEUED" |
        | EXEC      | null array      |
      And another client sends to node B:
        | command         | reply           |
        | MULTI           | simple "OK"     |
        | GET {hello}none | simple "QUEUED" |
        | EXEC            | array [null]    |

  Rule: A primary sends a replica every byte from the offset that it asks for, as long as its backlog has them

    @id:failure/link/6 @must @needs:config @cmd:psync
    Scenario: A replica can continue from every offset in the backlog
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-backlog-size" is set to "200000" on node A
      When a client follows the writes of node A
      And 200 keys in slot 866 with values from 10 to 4000 bytes
      Then the client receives the same writes again from each of 20 places in the backlog
      And node A lets a replica continue only within its backlog
      And INFO replication on node A says:
        | field                 | value               |
        | repl_backlog_size     | 200000              |
        | repl_backlog_histlen  | from 190000 to 260000 |

    @id:failure/link/16 @must @cmd:psync @cmd:cluster-failover
    Scenario: After a manual failover, replicas can continue under the earlier id up to the failover, and no further
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When 20 keys in slot 866 with values from 100 to 200 bytes
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 8 node timeouts every node lists A as a replica of A1
      And within 8 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      When a client sends "SET hello x" to node A1
      Then within 4 node timeouts node A1 lets a replica continue only within its backlog

    @id:failure/link/22 @must @cmd:psync
    Scenario: A client can follow the writes of a replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client follows the writes of node A1
      And a client sends "SET hello x" to node A
      Then within 3 node timeouts the client has received the writes:
        | command     |
        | SET hello x |

    @id:failure/link/12 @must @needs:pause @cmd:psync
    Scenario: A replica that is far behind reads on, without another snapshot
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "CONFIG RESETSTAT" to node A
      And node A1 is paused
      And 100 keys in slot 866 with values from 100000 to 200000 bytes
      And node A1 is resumed
      Then within 8 node timeouts the key count of node A1 is 100
      And INFO stats on node A says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 0     |

  Rule: Programs can follow a primary as a replica does, with or without the stream

    @id:failure/link/13 @must @since:7.0 @cmd:replconf
    Scenario: REPLCONF accepts an address and unknown capabilities, and refuses invalid values
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                            | reply                           |
        | REPLCONF listening-port 7777 ip-address 127.0.0.9  | simple "OK"                     |
        | REPLCONF capa eof capa psync2 capa unheard-of      | simple "OK"                     |
        | REPLCONF listening-port                            | an error that begins with "ERR" |
        | REPLCONF listening-port x                          | an error that begins with "ERR" |
        | REPLCONF ip-address <255.letters>                  | simple "OK"                     |
        | REPLCONF ip-address <256.letters>                  | an error that begins with "ERR" |
        | REPLCONF unheard-of x                              | an error that begins with "ERR Unrecognized REPLCONF option" |
        | REPLCONF rdb-only 0                                | simple "OK"                     |
        | REPLCONF rdb-only 2                                | an error that begins with "ERR" |
        | REPLCONF rdb-only x                                | an error that begins with "ERR" |
        | REPLCONF rdb-filter-only unheard-of                | an error that begins with "ERR" |
        | ROLE                                               | an array that begins with bulk "master" |
      And a client sends the bytes "REPLCONF ACK 5 FACK 5\r\nREPLCONF ACK x\r\nPING\r\n" to node A
      Then the answer is simple "PONG"

    @id:failure/link/14 @must @since:7.0 @needs:config @cmd:sync @cmd:psync @cmd:replconf
    Scenario: A program that asks for a snapshot gets it in the form, and with the parts, that it wants
      Given a cluster of 1 primary
      And "repl-diskless-sync-delay" is set to "0" on node A
      And key "hello" holds "x"
      When a client sends to node A:
        | command                                                                                | reply      |
        | FUNCTION LOAD "#!lua name=lib\nredis.register_function('one', function() return 1 end)" | bulk "lib" |
      Then node A answers "SYNC" with a snapshot with its length that has "hello"
      And node A answers "PSYNC ? -1" with a snapshot with its length that has "hello"
      And node A answers "REPLCONF capa eof; PSYNC ? -1" with a snapshot between two marks that has "hello"
      And node A answers "REPLCONF rdb-only 1; PSYNC ? -1" with only a snapshot with its length that has "hello"
      And node A answers "REPLCONF rdb-only 1 capa eof; PSYNC ? -1" with only a snapshot between two marks that has "hello"
      And node A answers "REPLCONF rdb-only 1; PSYNC ? -1" with only a snapshot with its length that has "register_function"
      And node A answers "REPLCONF rdb-filter-only functions capa eof; PSYNC ? -1" with a snapshot between two marks that has "register_function"
      And node A answers "REPLCONF rdb-filter-only functions capa eof; PSYNC ? -1" with a snapshot between two marks that lacks "hello"
      When a client sends to node A:
        | command                            | reply                                              |
        | REPLCONF rdb-filter-only functions | simple "OK"                                        |
        | PSYNC ? -1                         | error "ERR Filtered replica requires EOF capability" |

    @id:failure/link/15 @must @core @cmd:replconf @cmd:psync @cmd:info
    Scenario: INFO shows the address that a replica has announced
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client follows the writes of node A as "127.0.0.9:7777"
      Then INFO replication on node A says:
        | field            | value                                       |
        | connected_slaves | 2                                           |
        | slave1           | ip=127.0.0.9,port=7777,state=online,offset=... |

    @id:failure/link/17 @must @needs:config @cmd:psync
    Scenario: A primary closes the link of a replica that has acknowledged nothing for repl-timeout
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-timeout" is set to "2" on node A
      When a client follows the writes of node A
      Then INFO replication on node A says:
        | field            | value |
        | connected_slaves | 2     |
      And within 6 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 1     |

    @id:failure/link/25 @must @since:7.0 @needs:config @needs:proxy @cmd:cluster-replicate
    Scenario: A primary does not give up while its snapshot takes longer than repl-timeout to arrive
      Given a cluster of 1 primary and 1 node without slots
      And 20 keys in slot 866 with values from 20000 to 20000 bytes
      And "repl-timeout" is set to "2" on node A
      And everything between nodes arrives in pieces of 97 bytes
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 20 node timeouts the key count of node B is 20
      And INFO stats on node A says:
        | field     | value |
        | sync_full | 1     |

    @id:failure/link/26 @must @since:7.0 @needs:config @needs:proxy @cmd:psync
    Scenario: A replica can catch up although its output buffer limit is below the size of the backlog
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-backlog-size" is set to "9000000" on node A
      And "client-output-buffer-limit" is set to "replica 300000 0 0" on node A
      And "CONFIG RESETSTAT" sent to node A gives simple "OK"
      When replication between node A and node A1 is stalled
      And every link between node A and node A1 breaks
      And 20 keys in slot 866 with values from 100000 to 100000 bytes
      And all network faults are removed
      Then within 10 node timeouts the key count of node A1 is 20
      And INFO stats on node A says:
        | field     | value |
        | sync_full | 0     |

    @id:failure/link/27 @must @since:7.0 @needs:config @needs:kill @cmd:cluster-replicate
    Scenario: A new replica receives every key, even if another one that shares the snapshot fails
      Given a cluster of 1 primary and 2 nodes without slots
      And keys "{k}1", "{k}2", "{k}3", "{k}4", "{k}5" hold "x"
      And "repl-diskless-sync-delay" is set to "1" on node A
      And "rdb-key-save-delay" is set to "400000" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      And a client sends "CLUSTER REPLICATE <A.id>" to node C
      Then within 10 node timeouts INFO replication on nodes B, C says:
        | field                   | value |
        | master_sync_in_progress | 1     |
      When node C is killed
      Then within 15 node timeouts the key count of node B is 5
      And for 1 node timeout the key count of node B is 5

    @id:failure/link/28 @must @since:7.0 @needs:config @cmd:cluster-replicate
    Scenario: A replica that joins while the snapshot for another is written has the writes since its start
      Given a cluster of 1 primary and 2 nodes without slots
      And keys "{k}1", "{k}2", "{k}3", "{k}4" hold "x"
      And "repl-diskless-sync" is set to "no" on node A
      And "rdb-key-save-delay" is set to "400000" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 5 node timeouts INFO persistence on node A says:
        | field                  | value |
        | rdb_bgsave_in_progress | 1     |
      When a client sends "SET {k}5 x" to node A
      And a client sends "CLUSTER REPLICATE <A.id>" to node C
      Then within 15 node timeouts the key counts of nodes B, C are 5

    @id:failure/link/29 @must @needs:config @needs:proxy @cmd:info
    Scenario: A primary closes the link of a replica that has not read more than its output buffer limit
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "client-output-buffer-limit" is set to "replica 3000000 0 0" on node A
      When replication between node A and node A1 is stalled
      And a client sends to node A:
        | command                                                                                  | reply |
        | EVAL "for i = 1, 30 do redis.call('SET', KEYS[1], string.rep('x', 1000000)) end" 1 hello | null  |
      Then within 3 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 0     |

    @id:failure/link/30 @must @core @since:7.0 @needs:config @cmd:config-set
    Scenario: A primary keeps the data in its backlog when repl-backlog-size changes
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And 20 keys in slot 866 with values from 1000 to 1000 bytes
      When "repl-backlog-size" is set to "3000000" on node A
      Then INFO replication on node A says:
        | field                | value                 |
        | repl_backlog_histlen | from 20000 to 3000000 |

    @id:failure/link/18 @must @core @since:7.0 @needs:config @cmd:cluster-replicate
    Scenario: A primary does not wait for more replicas than repl-diskless-sync-max-replicas before it sends a snapshot
      Given a cluster of 1 primary and 1 node without slots
      And key "hello" holds "x"
      And "repl-diskless-sync-delay" is set to "60" on node A
      And "repl-diskless-sync-max-replicas" is set to "1" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 12 node timeouts the key count of node B is 1

    @id:failure/link/19 @must @since:7.0 @needs:config @cmd:cluster-replicate
    Scenario: A replica does not give up while its primary prepares a snapshot for longer than repl-timeout
      Given a cluster of 1 primary and 1 node without slots
      And keys "{k}1", "{k}2", "{k}3", "{k}4", "{k}5" hold "x"
      And "repl-diskless-sync" is set to "no" on node A
      And "save" is set to "3600 1000" on node A
      And "rdb-key-save-delay" is set to "1000000" on node A
      And "repl-timeout" is set to "2" on nodes A, B
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 12 node timeouts the key count of node B is 5
      And INFO stats on node A says:
        | field     | value |
        | sync_full | 1     |
      And within 4 node timeouts INFO persistence on node A says:
        | field                       | value |
        | rdb_changes_since_last_save | 0     |

  Rule: Writes that belong together reach a replica in one transaction

    @id:failure/link/7 @must @since:7.0 @cmd:psync @cmd:eval @cmd:exec
    Scenario: The writes of a script or a transaction reach a replica between MULTI and EXEC, a single write does not
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client follows the writes of node A
      And a client sends to node A:
        | command                                                                                      | reply           |
        | SET {k}1 a                                                                                   | simple "OK"     |
        | EVAL "redis.call('SET',KEYS[1],'b') redis.call('SET',KEYS[2],'b')" 2 {k}1 {k}2               | null            |
        | EVAL "redis.call('SET',KEYS[1],'c') redis.call('GET',KEYS[1])" 1 {k}1                        | null            |
        | MULTI                                                                                        | simple "OK"     |
        | SET {k}1 d                                                                                   | simple "QUEUED" |
        | GET {k}1                                                                                     | simple "QUEUED" |
        | SET {k}2 d                                                                                   | simple "QUEUED" |
        | EXEC                                                                                         | array of 3      |
        | DEL {k}3                                                                                     | integer 0       |
        | MULTI                                                                                        | simple "OK"     |
        | SET {k}1 e                                                                                   | simple "QUEUED" |
        | EXEC                                                                                         | array of 1      |
      Then within 3 node timeouts the client has received the writes:
        | command    |
        | SET {k}1 a |
        | MULTI      |
        | SET {k}1 b |
        | SET {k}2 b |
        | EXEC       |
        | SET {k}1 c |
        | MULTI      |
        | SET {k}1 d |
        | SET {k}2 d |
        | EXEC       |
        | SET {k}1 e |

    @id:failure/link/20 @must @since:7.0 @needs:config @cmd:eval @cmd:psync
    Scenario: A script can keep writes from replicas or from the append-only file
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 8 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When a client follows the writes of node A
      And a client sends to node A:
        | command | reply |
        | EVAL "redis.set_repl(redis.REPL_NONE) redis.call('SET', KEYS[1], 'none') redis.set_repl(redis.REPL_ALL) redis.call('SET', KEYS[2], 'all')" 2 {k}1 {k}2 | null |
        | EVAL "redis.set_repl(redis.REPL_AOF) redis.call('SET', KEYS[1], 'file')" 1 {k}3 | null |
        | EVAL "redis.set_repl(redis.REPL_REPLICA) redis.call('SET', KEYS[1], 'replica')" 1 {k}4 | null |
        | EVAL "local r = redis local function s(i, v) r.call('SET', KEYS[i], v) end s(1, 1) r.set_repl(r.REPL_AOF) s(2, 'x') s(3, 2) r.set_repl(r.REPL_ALL) s(4, 3)" 4 {k}6 {k}9 {k}7 {k}8 | null |
        | SET {k}5 all | simple "OK" |
      Then within 3 node timeouts the client has received the writes:
        | command          |
        | SET {k}2 all     |
        | SET {k}4 replica |
        | MULTI            |
        | SET {k}6 1       |
        | SET {k}8 3       |
        | EXEC             |
        | SET {k}5 all     |
      When a client sends to node A:
        | command                       | reply                                               |
        | DEBUG LOADAOF                 | simple "OK"                                         |
        | MGET {k}1 {k}2 {k}3 {k}4 {k}5 | array [null, bulk "all", bulk "file", null, bulk "all"] |
        | MGET {k}6 {k}7 {k}8 {k}9      | array [bulk "1", bulk "2", bulk "3", bulk "x"] |
        | FLUSHALL                      | simple "OK"                                         |
