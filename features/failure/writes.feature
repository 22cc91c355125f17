@area:failure
Feature: Acknowledged writes
  Replication is asynchronous: a primary acknowledges a write before its replicas have it. Without a failover no write
  is lost; after one, the report says how many were.
  Source: Redis Cluster specification, "Write safety".

  Rule: Clients can write again after a failover

    @id:failure/writes/1 @must @core @needs:kill
    Scenario: After a primary is killed under reads and writes, clients can write every key again
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And 3 clients write to and read from 30 keys, and retry after any error
      When node A is killed
      Then within 8 node timeouts every running node lists A1 as a primary
      And within 5 node timeouts every key is written again
      When the clients stop
      Then every running node reports cluster_state "ok"

    @id:failure/writes/15 @must @since:7.0 @needs:kill @needs:restart @cmd:wait
    Scenario: A failover loses no write that WAIT has found on the replica, and applies none twice
      Given a cluster of 3 primaries with 1 replica each
      And audited clients write to 8 keys in each of the slots 0, 5461 with expiries
      When node A is killed
      Then within 20 node timeouts node B lists A1 as a primary
      And within 20 node timeouts every audited client is served
      When node A is restarted
      Then the cluster recovers, and nodes A1, B, C are made its primaries
      And an audit finds every write, except those that the protocol allows to be lost

    @id:failure/writes/16 @must @since:7.0 @needs:kill @needs:restart @cmd:cluster-setslot
    Scenario: A slot whose source fails over while it migrates is served again once its move is completed
      Given a cluster of 3 primaries with 1 replica each
      And audited clients write to 8 keys in each of the slots 0, 10923
      And slot 0 is migrating from node A to node B
      And node A migrates a third of the keys of slot 0 to node B
      When node A is killed
      Then within 20 node timeouts node C lists A1 as a primary
      And for 1 node timeout no audited client gets an unexpected error
      When the interrupted move of slot 0 to the shard of node B is completed
      And node A is restarted
      Then the cluster recovers, and nodes A1, B, C are made its primaries
      And an audit finds every write, except those that the protocol allows to be lost

    @id:failure/writes/17 @must @since:7.0 @needs:kill @needs:restart @needs:proxy @cmd:cluster-setslot
    Scenario: A target that was replaced while it imported a slot takes nothing back when it returns
      Given a cluster of 3 primaries with 1 replica each
      And audited clients write to 8 keys in each of the slots 0, 5461
      And slot 0 is migrating from node A to node B
      When node B is killed
      Then within 20 node timeouts every running node lists B1 as a primary
      When the interrupted move of slot 0 to the shard of node B1 is completed
      And node B is cut off from nodes A1, B1, C, C1
      And node B is restarted
      Then for 1 node timeout node A names B1 as the owner of slot 0
      When all network faults are removed
      Then the cluster recovers
      And every node lists B as a replica of B1
      And an audit finds every write, except those that the protocol allows to be lost

  Rule: Without a failover, no acknowledged write is lost

    @id:failure/writes/2 @must @core @needs:pause
    Scenario: No acknowledged write is lost when a primary hangs for half a node timeout
      Given a cluster of 3 primaries
      And 3 clients write to and read from 30 keys, and retry after any error
      And within 3 node timeouts every key is written again
      When node A is paused for half a node timeout
      Then within 3 node timeouts every key is written again
      When the clients stop
      Then no acknowledged write is lost

    @id:failure/writes/3 @must @needs:proxy
    Scenario: No acknowledged write is lost when a primary is cut off from its replica
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And 3 clients write to and read from 30 keys, and retry after any error
      When node A is cut off from node A1
      Then for 2 node timeouts node A1 lists A1 as a replica of A
      And within 3 node timeouts every key is written again
      When all network faults are removed
      And the clients stop
      Then within 15 node timeouts every replica is in sync with its primary
      And no acknowledged write is lost

  Rule: In a manual failover, the primary accepts no write that its successor does not have

    @id:failure/writes/4 @must @core @needs:proxy @cmd:cluster-failover
    Scenario: No acknowledged write is lost when the old primary learns late of a manual failover
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And 3 clients write to and read from 30 keys, and retry after any error
      And within 3 node timeouts every key is written again
      When all frames from every node to node A take half a node timeout longer
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A1 as a primary
      And within 5 node timeouts every key is written again
      When the clients stop
      Then no acknowledged write is lost
      And no client read an older value than one it had seen acknowledged

  Rule: WAIT counts exactly the replicas that have the client's last write

    @id:failure/writes/5 @must @needs:pause @cmd:wait
    Scenario: WAIT does not count a replica that hangs
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command     | reply       |
        | SET hello 1 | simple "OK" |
        | WAIT 1 5000 | integer 1   |
      And node A1 is paused
      And a client sends to node A:
        | command     | reply       |
        | SET hello 2 | simple "OK" |
        | WAIT 1 200  | integer 0   |
      And node A1 is resumed
      Then within 10 node timeouts every replica is in sync with its primary

    @id:failure/writes/7 @must @needs:proxy @cmd:wait @cmd:psync
    Scenario: WAIT does not count a reconnected replica before it has the latest write
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When every link between node A and node A1 breaks
      Then within 10 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | up    |
      And "WAIT 1 5000" sent to node A gives integer 1
      When replication between node A and node A1 is stalled
      And a client sends to node A:
        | command     | reply       |
        | SET hello y | simple "OK" |
        | WAIT 1 300  | integer 0   |

    @id:failure/writes/10 @must @needs:pause @cmd:wait @cmd:eval @cmd:exec
    Scenario: WAIT also waits for what scripts and transactions have written
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When node A1 is paused
      And a client sends to node A:
        | command                                      | reply       |
        | EVAL "redis.call('SET', KEYS[1], 1)" 1 hello | null        |
        | WAIT 1 200                                   | integer 0   |
      And another client sends to node A:
        | command     | reply               |
        | MULTI       | simple "OK"         |
        | SET hello 2 | simple "QUEUED"     |
        | EXEC        | array [simple "OK"] |
        | WAIT 1 200  | integer 0           |
      And node A1 is resumed
      Then "WAIT 1 5000" sent to node A gives integer 1

    @id:failure/writes/6 @must @cmd:wait
    Scenario: A replica refuses WAIT
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "WAIT 1 100" to node A1
      Then the reply is an error that begins with "ERR WAIT cannot be used with replica instances"

    @id:failure/writes/8 @must @since:7.2 @needs:config @cmd:waitaof
    Scenario: WAITAOF waits until the write is in the append-only files of the primary and of replicas
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on nodes A, A1 says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When a client sends to node A:
        | command          | reply                        |
        | SET hello x      | simple "OK"                  |
        | WAITAOF 1 1 5000 | array [integer 1, integer 1] |
      And "appendonly" is set to "no" on node A1
      And a client sends to node A:
        | command          | reply                        |
        | SET hello y      | simple "OK"                  |
        | WAITAOF 1 1 1500 | array [integer 1, integer 0] |
      And a client sends the bytes "SET hello z\r\n" to node A
      Then the answer is simple "OK"
      When the client sends the rest, "WAITAOF 1 1 0\r\n"
      Then for 1 node timeout there is no answer yet
      When "appendonly" is set to "no" on node A
      Then within 1 node timeout the answer is an error that begins with "ERR WAITAOF"
      And "WAITAOF 1 0 0" sent to node A gives an error that begins with "ERR WAITAOF"
      And "WAITAOF 0 0 0" sent to node A1 gives an error that begins with "ERR WAITAOF"

    @id:failure/writes/11 @must @since:7.2 @needs:config @cmd:waitaof
    Scenario: WAITAOF does not count nodes that have written but not synced their append-only file
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on nodes A, A1 says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When "appendfsync" is set to "no" on nodes A, A1
      And a client sends to node A:
        | command          | reply                        |
        | SET hello x      | simple "OK"                  |
        | WAITAOF 1 1 1500 | array [integer 0, integer 0] |
      And "appendfsync" is set to "everysec" on nodes A, A1
      And a client sends to node A:
        | command          | reply                       |
        | SET hello y      | simple "OK"                 |
        | WAITAOF 0 1 5000 | array [anything, integer 1] |

    @id:failure/writes/12 @must @since:7.2 @needs:config @cmd:waitaof
    Scenario: WAITAOF does not wait again after reads
      Given a cluster of 1 primary with 1 replica each where "appendonly" is "yes"
      And every replica is in sync
      And within 5 node timeouts INFO persistence on nodes A, A1 says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When a client sends to node A:
        | command          | reply                       |
        | SET hello x      | simple "OK"                 |
        | WAITAOF 0 1 5000 | array [anything, integer 1] |
        | GET hello        | bulk "x"                    |
        | WAITAOF 0 1 5000 | array [anything, integer 1] |
        | GET hello        | bulk "x"                    |
        | WAITAOF 0 1 5000 | array [anything, integer 1] |

    @id:failure/writes/14 @must @since:7.2 @needs:config @cmd:waitaof @cmd:bgrewriteaof
    Scenario: WAITAOF returns after the append-only file was rewritten, without further writes
      Given a cluster of 1 primary where "appendonly" is "yes"
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When a client sends to node A:
        | command          | reply                        |
        | SET hello x      | simple "OK"                  |
        | SET hello y      | simple "OK"                  |
        | BGREWRITEAOF     | anything                     |
        | WAITAOF 1 0 6000 | array [integer 1, integer 0] |

    @id:failure/writes/13 @must @cmd:wait @cmd:client-pause
    Scenario: WAIT does not count a replica that has received the write but is not applying it
      CLIENT PAUSE on a replica also pauses what it receives from its primary.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "CLIENT PAUSE 3000" to node A1
      And a client sends to node A:
        | command     | reply       |
        | SET hello x | simple "OK" |
        | WAIT 1 1500 | integer 0   |
        | WAIT 1 9000 | integer 1   |

    @id:failure/writes/9 @must @core @cmd:wait @cmd:exec
    Scenario: WAIT refuses invalid arguments, does not block in a transaction, and asks the replicas for their offset
      Replicas acknowledge once per second, and at once if the primary asks.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends to node A:
        | command      | reply                           |
        | WAIT x 0     | an error that begins with "ERR" |
        | WAIT 1 x     | an error that begins with "ERR" |
        | WAIT 1 -1    | an error that begins with "ERR" |
        | MULTI        | simple "OK"                     |
        | WAIT 5 0     | simple "QUEUED"                 |
        | EXEC         | array of 1                      |
        | SET hello 1  | simple "OK" |
        | WAIT 1 500   | integer 1   |
        | SET hello 2  | simple "OK" |
        | WAIT 1 500   | integer 1   |
        | SET hello 3  | simple "OK" |
        | WAIT 1 500   | integer 1   |
        | SET hello 4  | simple "OK" |
        | WAIT 1 500   | integer 1   |
        | SET hello 5  | simple "OK" |
        | WAIT 1 500   | integer 1   |
        | SET hello 6  | simple "OK" |
        | WAIT 1 500   | integer 1   |
        | SET hello 7  | simple "OK" |
        | WAIT 1 500   | integer 1   |
        | WAIT 0 0     | integer 1   |
