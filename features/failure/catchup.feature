@area:failure
Feature: Nodes with outdated data
  A node that was disconnected, or is slow, must not act on outdated information.
  Source: Redis Cluster specification, "Manual failover" and "Availability"; clusterUpdateState in Redis's cluster.c.

  Rule: In a manual failover, a replica that is behind takes over only when it has every write

    @id:failure/behind/1 @must @needs:proxy @cmd:cluster-failover
    Scenario: In a manual failover, a replica that is megabytes behind takes over with every write
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When replication between node C and node C1 is stalled
      And 100 keys in slot 12182 with values from 100000 to 200000 bytes
      And a client sends "CLUSTER FAILOVER" to node C1
      Then the reply is simple "OK"
      And for 1 node timeout node C1 lists C1 as a replica of C
      When all network faults are removed
      Then within 8 node timeouts every node names C1 as the owner of slot 12182
      And each key is stored on node C1 with its value

    @id:failure/behind/2 @must @needs:proxy @needs:config @cmd:cluster-failover
    Scenario: During a manual failover, the primary answers reads and delays writes
      Until the replica has every write, the primary postpones all that would change its offset: writes, the deletion
      of expired keys, and pings to its replicas. The postponed writes are redirected to the new primary, or find no
      owner if an older frame of the replica arrived last.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-ping-replica-period" is set to "1" on node A
      When replication between node A and node A1 is stalled
      And a client sends to node A:
        | command                   | reply       |
        | SET hello acknowledged    | simple "OK" |
        | SET {hello}short 1 PX 500 | simple "OK" |
      And a client sends "CLUSTER FAILOVER" to node A1
      Then for 1 node timeout node A1 lists A1 as a replica of A
      When a client sends the bytes "EVAL 'return redis.call(\"set\",KEYS[1],\"late\")' 1 hello\r\n" to node A
      Then there is no answer yet
      And "GET hello" sent to node A gives bulk "acknowledged"
      And "GET {hello}short" sent to node A gives null
      When all network faults are removed
      Then within 5 node timeouts every node lists A1 as a primary
      And within 2 node timeouts the answer is an error that begins with "MOVED 866" or "CLUSTERDOWN"
      And within 2 node timeouts "SET hello late" sent to node A gives error "MOVED 866 <A1.addr>"
      And "GET hello" sent to node A1 gives bulk "acknowledged"
      And within 2 node timeouts the key count of node A1 is 1

    @id:failure/behind/4 @must @since:7.0 @needs:proxy @cmd:cluster-failover @cmd:client-unpause
    Scenario: CLIENT UNPAUSE does not let the primary accept writes during a manual failover
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends "SET hello acknowledged" to node A
      And a client sends "CLUSTER FAILOVER" to node A1
      Then for 1 node timeout node A1 lists A1 as a replica of A
      When a client sends "CLIENT UNPAUSE" to node A
      And a client sends the bytes "SET hello late\r\n" to node A
      Then for 1 node timeout there is no answer yet
      When all network faults are removed
      Then within 5 node timeouts every node lists A1 as a primary
      And "GET hello" sent to node A1 gives bulk "acknowledged"

    @id:failure/behind/5 @must @since:7.0 @needs:proxy @cmd:cluster-failover @cmd:wait
    Scenario: WAIT on the primary does not keep its replica from taking over
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends "SET hello acknowledged" to node A
      And a client sends "CLUSTER FAILOVER" to node A1
      Then for 1 node timeout node A1 lists A1 as a replica of A
      When a client sends "WAIT 2 100" to node A
      And all network faults are removed
      Then within 5 node timeouts every node lists A1 as a primary

    @id:failure/behind/6 @must @since:7.0 @cmd:cluster-failover @cmd:client-pause
    Scenario: CLIENT PAUSE lasts longer than a manual failover
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "CLIENT PAUSE 60000 WRITE" to node A
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 8 node timeouts every node lists A as a replica of A1
      When a client sends "PUBLISH news x" to node A and waits
      Then for 1 node timeout there is no answer yet
      When a client sends "CLIENT UNPAUSE" to node A
      Then the answer is integer 0

    @id:failure/behind/3 @must @core @needs:proxy @cmd:cluster-failover @cmd:exec
    Scenario: During a manual failover, a transaction with writes is delayed
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends "SET hello acknowledged" to node A
      And a client sends the bytes "MULTI\r\nSET hello late\r\n" to node A
      Then the answer is simple "OK"
      When a client sends "CLUSTER FAILOVER" to node A1
      Then for 1 node timeout node A1 lists A1 as a replica of A
      When the client sends the rest, "EXEC\r\n"
      Then for 1 node timeout "GET hello" sent to node A gives bulk "acknowledged"
      When all network faults are removed
      Then within 5 node timeouts every node lists A1 as a primary
      And "GET hello" sent to node A1 gives bulk "acknowledged"

  Rule: A replica that has not yet received its primary's data does not take over

    @id:failure/blank/1 @must @core @needs:proxy @needs:kill
    Scenario: A new replica without data does not take over when its primary is killed
      Given a cluster of 3 primaries and 1 node without slots
      And key "hello" holds "world"
      When replication between node A and node D is stalled
      And a client sends "CLUSTER REPLICATE <A.id>" to node D
      Then within 5 node timeouts every node lists D as a replica of A
      When node A is killed
      Then within 5 node timeouts nodes B, C, D mark node A as "fail"
      And for 3 node timeouts node D is a replica

    @id:failure/blank/2 @must @needs:proxy @needs:kill
    Scenario: A replica from another shard does not take over before it has its new primary's data
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When replication between node A and node B1 is stalled
      And a client sends "CLUSTER REPLICATE <A.id>" to node B1
      Then within 5 node timeouts every node lists B1 as a replica of A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B1
      And nodes A, A1 are killed together
      Then within 5 node timeouts nodes B, C, B1 mark node A as "fail"
      And for 3 node timeouts node B1 is a replica

    @id:failure/blank/3 @must @needs:puppet
    Scenario: Replicas that follow their primary into another shard do not take over with their old data
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      And a puppet X joins
      When puppet X claims slots 0-5460 with config epoch 99
      Then within 2 node timeouts every node lists A1 as a replica of X
      When puppet X stops answering
      Then within 4 node timeouts nodes B, C, A1 mark node X as "fail"
      And for 3 node timeouts nodes A, A1 are replicas

  Rule: A node drops the writes that its new primary does not have

    @id:failure/diverged/1 @must @core @needs:proxy @cmd:cluster-failover @cmd:psync
    Scenario: After CLUSTER FAILOVER TAKEOVER, writes that the new primary has not received are dropped
      The other replica has such a write too, and drops it like the old primary. The new primary writes the same number of
      bytes, so the offsets do not show the difference.

      Given a cluster of 1 primary with 2 replicas each
      And key "hello" holds "shared"
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends "SET {hello}old as-long-as-SELECT-and-1" to node A
      Then within 2 node timeouts the key count of node A2 is 2
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      When a client sends "SET {hello}new 1" to node A1
      And all network faults are removed
      Then within 15 node timeouts a read-only client of node A reads "1" from key "{hello}new"
      And within 15 node timeouts a read-only client of node A2 reads "1" from key "{hello}new"
      And the key counts of nodes A, A1, A2 are 2

  Rule: A primary that starts, or reaches the majority again, waits before it serves

    @id:failure/rejoin/1 @must @core @needs:proxy @needs:config
    Scenario: A primary that reaches the majority again waits before it serves keys
      A primary waits for its node timeout, but at most five seconds. This one gets the longest node timeout, which
      leaves the other nodes enough time.

      Given a cluster of 3 primaries
      When node A is cut off from the others
      Then within 5 node timeouts node A reports cluster_state "fail"
      When "cluster-node-timeout" is set to "5000" on node A
      And all network faults are removed
      Then for 1 node timeout node A reports cluster_state "fail"
      And "SET hello 1" sent to node A gives an error that begins with "CLUSTERDOWN"
      And within 10 node timeouts every node reports cluster_state "ok"
      And "SET hello 1" sent to node A gives simple "OK"

    @id:failure/rejoin/3 @should @needs:proxy @needs:config
    Scenario: A replica that reaches the majority again does not wait
      Given a cluster of 3 primaries with 1 replica each
      When node A1 is cut off from the others
      Then within 5 node timeouts node A1 reports cluster_state "fail"
      When "cluster-node-timeout" is set to "5000" on node A1
      And all network faults are removed
      And within 10 node timeouts node A1 lists nodes A, B, C as connected
      Then within 1 node timeout node A1 reports cluster_state "ok"

    @id:failure/rejoin/2 @must @core @needs:kill @needs:restart
    Scenario: A restarted primary answers CLUSTERDOWN before it serves keys again
      Given a cluster of 3 primaries
      When node A is killed
      And node A is restarted
      Then "SET hello 1" sent to node A gives an error that begins with "CLUSTERDOWN"
      And within 10 node timeouts "SET hello 1" sent to node A gives simple "OK"

  Rule: A failed primary with slots that answers again stays marked as failed for two node timeouts

    @id:failure/forgiven/1 @must @core @needs:pause
    Scenario: A failed primary that answers again stays marked as failed for a while
      Given a cluster of 3 primaries
      When node A is paused
      And within 5 node timeouts nodes B, C mark node A as "fail"
      And node A is resumed
      Then for 1 node timeout nodes B, C mark node A as "fail"
      And within 8 node timeouts every node reports cluster_state "ok"

    @id:failure/forgiven/2 @must @core @needs:pause
    Scenario: A failed replica or primary without slots is connected again as soon as it answers
      Given a cluster of 3 primaries with 1 replica each and 1 node without slots
      When node A1 is paused
      And node D is paused
      Then within 5 node timeouts nodes A, B, C mark nodes A1, D as "fail"
      When node A1 is resumed
      And node D is resumed
      Then within 1 node timeout nodes A, B, C list nodes A1, D as connected

    @id:failure/forgiven/3 @must @core @needs:pause @needs:restart
    Scenario: A node that has restarted also keeps a failed primary marked as failed for a while
      Given a cluster of 3 primaries
      When node A is paused
      And within 5 node timeouts nodes B, C mark node A as "fail"
      And node B is restarted
      And node A is resumed
      Then for 1 node timeout node B marks node A as "fail"
      And within 8 node timeouts every node reports cluster_state "ok"

  Rule: After a failover, the old primary and the other replicas continue from their offsets without a new snapshot

    @id:failure/resync/1 @must @cmd:cluster-failover @cmd:psync
    Scenario: After a manual failover, the replicas of the new primary need no full synchronization
      Given a cluster of 3 primaries with 2 replicas each
      And key "foo" holds "x"
      And every replica is in sync
      When a client sends to node C1:
        | command          | reply       |
        | CONFIG RESETSTAT | simple "OK" |
        | CLUSTER FAILOVER | simple "OK" |
      Then within 5 node timeouts every node lists C as a replica of C1
      And within 10 node timeouts INFO stats on node C1 says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 2     |

    @id:failure/resync/24 @must @needs:proxy @needs:kill @cmd:cluster-failover @cmd:psync
    Scenario: A replica that was behind at a failover gets the missing writes from the backlog of the new primary
      Given a cluster of 1 primary with 2 replicas each
      And key "hello" holds "x"
      And every replica is in sync
      When replication between node A and node A2 is stalled
      And a client sends "SET hello missed" to node A
      Then within 2 node timeouts a read-only client of node A1 reads "missed" from key "hello"
      When node A is killed
      And a client sends to node A1:
        | command                   | reply       |
        | CONFIG RESETSTAT          | simple "OK" |
        | CLUSTER FAILOVER TAKEOVER | simple "OK" |
      Then within 10 node timeouts a read-only client of node A2 reads "missed" from key "hello"
      And within 5 node timeouts INFO stats on node A1 says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 1     |

    @id:failure/resync/2 @must @slow @needs:config @cmd:psync
    Scenario: A replica stays connected while nothing is written
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-ping-replica-period" is set to "1" on nodes A, A1
      And "SET hello x" sent to node A gives simple "OK"
      And "WAIT 1 5000" sent to node A gives integer 1
      And "repl-timeout" is set to "3" on node A1
      When a client sends "CONFIG RESETSTAT" to node A
      Then for 5 node timeouts INFO stats on node A says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 0     |

    @id:failure/resync/25 @should @needs:kill @needs:config @cmd:info
    Scenario: The offset of a primary does not grow by pings while it has no replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-ping-replica-period" is set to "1" on node A
      When node A1 is killed
      And within 2 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 0     |
      And INFO replication on node A is noted
      Then for 2 node timeouts INFO replication on node A has risen by:
        | field              | value |
        | master_repl_offset | 0     |

    @id:failure/resync/3 @must @needs:proxy @needs:config @cmd:psync
    Scenario: A replica that has missed more writes than the backlog holds receives all data again
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-backlog-size" is set to "16384" on node A
      When replication between node A and node A1 is stalled
      And every link between node A and node A1 breaks
      And 200 keys in slot 866 with values from 1000 to 2000 bytes
      And all network faults are removed
      Then within 15 node timeouts the key count of node A1 is 200
      And within 5 node timeouts each replica holds the same data as its primary

    @id:failure/resync/4 @must @cmd:cluster-failover @cmd:psync @cmd:client-kill
    Scenario: Replicas that lose their links after a manual failover need no full synchronization
      Given a cluster of 1 primary with 2 replicas each
      And every replica is in sync
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 5 node timeouts every node lists A2 as a replica of A1
      And within 10 node timeouts INFO replication on nodes A, A2 says:
        | field              | value |
        | master_link_status | up    |
      When a client sends to node A1:
        | command                  | reply       |
        | SET hello x              | simple "OK" |
        | WAIT 2 5000              | integer 2   |
        | CONFIG RESETSTAT         | simple "OK" |
        | CLIENT KILL TYPE replica | integer 2   |
      Then within 10 node timeouts INFO stats on node A1 says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 2     |

    @id:failure/resync/5 @must @needs:kill @needs:restart @cmd:save @cmd:psync
    Scenario: A replica that restarts from its RDB file needs no full synchronization
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When a client sends "SAVE" to node A1
      And a client sends "CONFIG RESETSTAT" to node A
      And node A1 is killed
      And node A1 is restarted
      Then within 10 node timeouts INFO stats on node A says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 1     |

    @id:failure/resync/19 @must @core @needs:kill @needs:restart @cmd:save @cmd:cluster-nodes
    Scenario: A replica that restarts with keys has no open slot
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When a client sends "SAVE" to node A1
      And node A1 is killed
      And node A1 is restarted
      Then within 10 node timeouts every node lists A1 as a replica of A
      And for 1 node timeout CLUSTER NODES on node A1 shows no open slot

    @id:failure/resync/14 @must @needs:kill @needs:restart @cmd:save @cmd:persist
    Scenario: A replica that restarts has a key whose time to live was removed meanwhile
      In its RDB file the key has expired.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command            | reply       |
        | SET hello x PX 900 | simple "OK" |
        | WAIT 1 5000        | integer 1   |
      And a client sends "SAVE" to node A1
      And node A1 is killed
      And a client sends to node A:
        | command                         | reply      |
        | PERSIST hello                   | integer 1  |
        | XREAD BLOCK 900 STREAMS {x}no $ | null array |
      And node A1 is restarted
      Then within 10 node timeouts every replica is in sync with its primary
      And a read-only client of node A1 reads "x" from key "hello"

    @id:failure/resync/15 @must @since:7.0 @needs:kill @needs:restart @cmd:save @cmd:incr
    Scenario: A key that expired while its primary was down is gone on the replica too
      The primary omits the key when it loads its RDB file, and its replica continues without a full synchronization.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command            | reply       |
        | SET hello 5 PX 600 | simple "OK" |
        | WAIT 1 5000        | integer 1   |
        | SAVE               | simple "OK" |
      And node A is killed
      And a client sends to node A1:
        | command                         | reply       |
        | READONLY                        | simple "OK" |
        | XREAD BLOCK 700 STREAMS {x}no $ | null array  |
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And within 10 node timeouts every replica is in sync with its primary
      And a client sends to node A:
        | command     | reply     |
        | INCR hello  | integer 1 |
        | WAIT 1 5000 | integer 1 |
      And a read-only client of node A1 reads "1" from key "hello"

    @id:failure/resync/17 @must @needs:config @cmd:cluster-replicate @cmd:incr
    Scenario: A write before a delayed full synchronization is applied once
      Given a cluster of 1 primary and 1 node without slots
      And "repl-diskless-sync-delay" is set to "2" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 5 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 1     |
      When a client sends to node A:
        | command    | reply     |
        | INCR hello | integer 1 |
        | INCR hello | integer 2 |
      Then within 10 node timeouts a read-only client of node B reads "2" from key "hello"
      And for 1 node timeout a read-only client of node B reads "2" from key "hello"

    @id:failure/resync/21 @must @since:7.0 @needs:config @cmd:psync @cmd:client-kill
    Scenario: Writes during a full resync are applied once
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-diskless-sync-delay" is set to "0" on node A
      And "rdb-key-save-delay" is set to "2000" on node A
      When a client sends to node A:
        | command                                                                                                                | reply       |
        | EVAL "for i = 1, 400 do redis.call('RPUSH', '{k}l' .. i, 'a') redis.call('APPEND', '{k}s' .. i, 'a') end" 1 {k}        | null        |
        | WAIT 1 5000                                                                                                            | integer 1   |
        | DEBUG CHANGE-REPL-ID                                                                                                   | simple "OK" |
        | CLIENT KILL TYPE replica                                                                                               | integer 1   |
      Then within 5 node timeouts INFO replication on node A1 says:
        | field                   | value |
        | master_sync_in_progress | 1     |
      When a client sends to node A:
        | command                                                                                                                | reply       |
        | EVAL "for i = 1, 400 do redis.call('RPUSH', '{k}l' .. i, 'b') redis.call('APPEND', '{k}s' .. i, 'b') end" 1 {k}        | null        |
      Then within 10 node timeouts each replica holds the same data as its primary

    @id:failure/resync/12 @must @needs:append-only @needs:kill @needs:restart @cmd:bgrewriteaof @cmd:psync
    Scenario: A replica that restarts from its append-only file applies no write twice
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And a client sends "BGREWRITEAOF" to node A1
      And within 5 node timeouts INFO persistence on node A1 says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When a client sends to node A:
        | command     | reply     |
        | INCR hello  | integer 1 |
        | INCR hello  | integer 2 |
        | WAIT 1 5000 | integer 1 |
      And node A1 is killed
      And node A1 is restarted
      Then within 10 node timeouts every replica is in sync with its primary
      And a read-only client of node A1 reads "2" from key "hello"

    @id:failure/resync/16 @must @needs:append-only @needs:kill @needs:restart @cmd:pexpire
    Scenario: A key whose time to live was extended exists after a restart from the append-only file
      Its first time to live has passed when the file is loaded.

      Given a cluster of 1 primary with 1 replica each
      When a client sends to node A:
        | command              | reply       |
        | SET hello x          | simple "OK" |
        | PEXPIRE hello 400    | integer 1   |
        | PEXPIRE hello 100000 | integer 1   |
        | WAIT 1 5000          | integer 1   |
      And node A is killed
      And a client sends to node A1:
        | command                         | reply       |
        | READONLY                        | simple "OK" |
        | XREAD BLOCK 500 STREAMS {x}no $ | null array  |
      And node A is restarted
      Then within 10 node timeouts "GET hello" sent to node A gives bulk "x"

    @id:failure/resync/13 @must @needs:append-only @needs:kill @needs:restart @cmd:cluster-replicate
    Scenario: The append-only file of a new replica has the keys that came with the snapshot
      Given a cluster of 1 primary and 1 node without slots
      And keys "hello", "{hello}2" hold "x"
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 10 node timeouts the key count of node B is 2
      And within 5 node timeouts INFO persistence on node B says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When nodes A, B are killed together
      And node B is restarted
      Then within 3 node timeouts the key count of node B is 2

    @id:failure/resync/20 @must @needs:append-only @needs:kill @needs:restart @cmd:exec @cmd:eval
    Scenario: The append-only file of a replica has transactions and scripts of its primary
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "appendfsync" is set to "always" on node A1
      When a client sends to node A:
        | command                                                                                   | reply                            |
        | MULTI                                                                                     | simple "OK"                      |
        | SET {k}1 x                                                                                | simple "QUEUED"                  |
        | SET {k}2 x                                                                                | simple "QUEUED"                  |
        | EXEC                                                                                      | array [simple "OK", simple "OK"] |
        | EVAL "redis.call('SET', KEYS[1], 1) redis.call('SET', KEYS[2], 1)" 2 {k}3 {k}4            | null                             |
        | SET {k}5 x                                                                                | simple "OK"                      |
        | WAIT 1 5000                                                                               | integer 1                        |
      And nodes A, A1 are killed together
      And node A1 is restarted
      Then within 3 node timeouts the key count of node A1 is 5

    @id:failure/resync/18 @must @core @needs:config @cmd:wait
    Scenario: A replica saves its own RDB file at its save points
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When "save" is set to "1 1" on node A1
      And a client sends to node A:
        | command     | reply       |
        | SET hello x | simple "OK" |
        | WAIT 1 5000 | integer 1   |
      Then within 10 node timeouts INFO persistence on node A1 says:
        | field                       | value |
        | rdb_changes_since_last_save | 0     |

  Rule: A replica drops functions that its primary does not have

    @id:failure/resync/6 @must @since:7.0 @cmd:cluster-replicate
    Scenario: A new replica deletes functions that its primary does not have
      Given a cluster of 1 primary and 1 node without slots
      When a client sends to node B:
        | command | reply |
        | FUNCTION LOAD "#!lua name=old\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "old" |
        | CLUSTER REPLICATE <A.id> | simple "OK" |
      Then within 10 node timeouts "FUNCTION LIST" sent to node B gives array of 0

  Rule: A replica that reconnects has every write, and keeps its old keys until it has all new ones

    @id:failure/resync/7 @must @needs:proxy @needs:config @cmd:psync
    Scenario: Replicas that return after repl-backlog-ttl receive the writes that they have missed
      The primary has stopped counting its writes. Two replicas return, so that the second finds a backlog again.

      Given a cluster of 1 primary with 2 replicas each
      And key "hello" holds "x"
      And every replica is in sync
      And "repl-diskless-sync-delay" is set to "0" on node A
      And "repl-backlog-ttl" is set to "1" on node A
      When replication between node A and node A1 is stalled
      And replication between node A and node A2 is stalled
      And every link between node A and node A1 breaks
      And every link between node A and node A2 breaks
      Then within 5 node timeouts INFO replication on node A says:
        | field               | value |
        | repl_backlog_active | 0     |
      When a client sends "SET hello missed" to node A
      And all network faults are removed
      Then within 10 node timeouts a read-only client of node A1 reads "missed" from key "hello"
      And within 10 node timeouts a read-only client of node A2 reads "missed" from key "hello"

    @id:failure/resync/11 @must @needs:config @cmd:wait
    Scenario: A replica goes on counting what it receives after repl-backlog-ttl
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When "repl-backlog-ttl" is set to "1" on node A1
      Then for 3 node timeouts INFO replication on node A1 says:
        | field               | value |
        | repl_backlog_active | 1     |
      When a client sends to node A:
        | command     | reply       |
        | SET hello x | simple "OK" |
        | WAIT 1 5000 | integer 1   |

    @id:failure/resync/10 @must @needs:proxy @needs:config @cmd:psync
    Scenario: A replica whose link breaks in the middle of a write receives the whole write again
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-backlog-size" is set to "5000000" on node A
      When a client sends "CONFIG RESETSTAT" to node A
      And everything between nodes arrives in pieces of 97 bytes
      And 2 keys in slot 866 with values from 500000 to 500000 bytes
      And every link between node A and node A1 breaks
      And all network faults are removed
      Then within 10 node timeouts the key count of node A1 is 2
      And INFO stats on node A says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 1     |

    @id:failure/resync/8 @must @since:7.0 @needs:config @needs:kill @cmd:psync @cmd:client-kill
    Scenario: If the primary is killed during a full resync, its replica still has the old keys
      Given a cluster of 1 primary with 1 replica each
      And keys "hello", "{hello}2" hold "x"
      And every replica is in sync
      And "repl-diskless-sync-delay" is set to "0" on node A
      And "rdb-key-save-delay" is set to "60000000" on node A
      When a client sends to node A:
        | command                  | reply       |
        | DEBUG CHANGE-REPL-ID     | simple "OK" |
        | CLIENT KILL TYPE replica | integer 1   |
      Then within 5 node timeouts INFO replication on node A1 says:
        | field                   | value |
        | master_sync_in_progress | 1     |
      When node A is killed
      Then the key count of node A1 is 2

    @id:failure/resync/23 @must @since:7.0 @needs:config @needs:stop @needs:restart @cmd:psync
    Scenario: After a primary has restarted from its RDB file, its replica needs no full synchronization
      Given a cluster of 1 primary with 1 replica each
      And "save" is set to "3600 1" on node A
      And key "hello" holds "x"
      And every replica is in sync
      When node A is stopped
      And node A is restarted
      Then within 10 node timeouts INFO stats on node A says:
        | field           | value |
        | sync_full       | 0     |
        | sync_partial_ok | 1     |

    @id:failure/resync/22 @must @needs:config @needs:pause @cmd:cluster-failover
    Scenario: A replica that takes over keeps its backlog, however long it has been a replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-backlog-ttl" is set to "5" on node A1
      When a client sends "XREAD BLOCK 6000 STREAMS {k}x $" to node A
      And node A is paused
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then for 1 node timeout INFO replication on node A1 says:
        | field               | value |
        | repl_backlog_active | 1     |
      When node A is resumed
      Then within 10 node timeouts every node lists A as a replica of A1

  Rule: A replica closes the link to a primary that has sent nothing for repl-timeout

    @id:failure/resync/9 @must @core @needs:proxy @needs:config
    Scenario: A replica notices that its primary has stopped sending
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And "repl-timeout" is set to "1" on node A1
      Then within 3 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | down  |

  Rule: A primary that is shut down waits until its replicas have every write, and saves its keys

    @id:failure/shutdown/1 @must @since:7.0 @needs:proxy @needs:stop @cmd:shutdown
    Scenario: A primary that is stopped first sends its replica all writes
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And everything between nodes arrives in pieces of 97 bytes
      When a client sends to node A:
        | command                                                                        | reply       |
        | EVAL "return redis.call('SET', KEYS[1], string.rep('x', 300000))" 1 {hello}1   | simple "OK" |
        | SET {hello}2 x                                                                 | simple "OK" |
      And node A is stopped
      Then the key count of node A1 is 2

    @id:failure/shutdown/6 @must @since:7.0 @needs:stop @cmd:shutdown
    Scenario: No acknowledged write is lost when a primary is stopped under load and its replica takes over
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And 3 clients write to and read from 30 keys, and retry after any error
      And within 3 node timeouts every key is written again
      When node A is stopped
      Then within 8 node timeouts every running node lists A1 as a primary
      And within 5 node timeouts every key is written again
      When the clients stop
      Then no acknowledged write is lost

    @id:failure/shutdown/7 @must @since:7.0 @needs:pause @cmd:shutdown
    Scenario: After SHUTDOWN ABORT, writes that had to wait are executed
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When node A1 is paused
      And a client sends "SET hello x" to node A
      And a client sends the bytes "SHUTDOWN\r\n" to node A
      Then within 1 node timeout INFO server on node A says:
        | field                | value   |
        | shutdown_in_milliseconds | from 1 to 10000 |
      When clients send to node A one after the other, and wait:
        | client | command     |
        | writer | SET hello y |
      And a client sends "SHUTDOWN ABORT" to node A
      Then the reply is simple "OK"
      And within 1 node timeout the clients that wait are answered:
        | answer      | client |
        | simple "OK" | writer |
      When node A1 is resumed
      Then within 10 node timeouts every replica is in sync with its primary

    @id:failure/shutdown/8 @must @since:7.0 @needs:append-only @needs:restart @cmd:info
    Scenario: INFO shows how much the append-only file has grown since its last rewrite, also after a restart
      Given a cluster of 1 primary
      And 20 keys in slot 866 with values from 1000 to 1000 bytes
      When node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And INFO persistence on node A says:
        | field            | value               |
        | aof_base_size    | from 0 to 1000      |
        | aof_current_size | from 20000 to 40000 |

    @id:failure/shutdown/2 @must @needs:config @needs:stop @needs:restart @cmd:shutdown
    Scenario: A node with save points that is stopped has its keys after the next start
      Given a cluster of 1 primary
      And "save" is set to "3600 1" on node A
      And key "hello" holds "x"
      When node A is stopped
      And node A is restarted
      Then within 10 node timeouts "GET hello" sent to node A gives bulk "x"

    @id:failure/shutdown/9 @must @needs:config @needs:stop @needs:restart @cmd:set
    Scenario: When a node starts, only the keys in its RDB file that have expired are gone
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "save" is set to "3600 1" on node A
      When a client sends to node A:
        | command                                                                          | reply |
        | EVAL "for i = 1, 100 do redis.call('SET', '{k}' .. i, i) end" 1 {k}              | null  |
        | EVAL "for i = 1, 100, 10 do redis.call('PEXPIRE', '{k}' .. i, 700) end" 1 {k}    | null  |
        | EVAL "for i = 1, 100 do redis.call('RPUSH', KEYS[1], string.rep('x', 1000)) end" 1 {k}long | null |
        | EXPIRE {k}long 1000                                                              | integer 1 |
      And node A is stopped
      And a client sends "DEBUG SLEEP 0.8" to node A1
      And node A is restarted
      Then within 10 node timeouts the key count of node A is 91
      And within 10 node timeouts "TTL {k}long" sent to node A gives integer from 1 to 1000

    @id:failure/shutdown/3 @must @needs:config @needs:kill @needs:restart @cmd:flushall
    Scenario: Keys that FLUSHALL has deleted do not return from the RDB file
      Given a cluster of 1 primary
      And "save" is set to "3600 1" on node A
      And keys "hello", "{hello}2" hold "x"
      When a client sends to node A:
        | command  | reply       |
        | SAVE     | simple "OK" |
        | FLUSHALL | simple "OK" |
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And the key count of node A is 0

    @id:failure/shutdown/4 @must @since:7.0 @needs:config @cmd:bgsave
    Scenario: Writes during BGSAVE count as changes since that save
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2", "{k}3" hold "x"
      And "rdb-key-save-delay" is set to "200000" on node A
      When a client sends to node A:
        | command    | reply       |
        | BGSAVE     | anything    |
        | SET {k}4 x | simple "OK" |
        | SET {k}5 x | simple "OK" |
      Then within 5 node timeouts INFO persistence on node A says:
        | field                       | value |
        | rdb_bgsave_in_progress      | 0     |
        | rdb_changes_since_last_save | 2     |

    @id:failure/shutdown/5 @must @needs:append-only @needs:kill @needs:restart @needs:config @cmd:bgrewriteaof @cmd:incr
    Scenario: After an interrupted and a complete rewrite of the append-only file, each write is applied once
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2", "{k}3" hold "1"
      And "appendfsync" is set to "always" on node A
      And "rdb-key-save-delay" is set to "60000000" on node A
      When a client sends to node A:
        | command      | reply     |
        | BGREWRITEAOF | anything  |
        | INCR {k}1    | integer 2 |
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      When "appendfsync" is set to "always" on node A
      And a client sends to node A:
        | command      | reply     |
        | INCR {k}1    | integer 3 |
        | BGREWRITEAOF | anything  |
      Then within 10 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When "INCR {k}1" sent to node A gives integer 4
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts "GET {k}1" sent to node A gives bulk "4"
