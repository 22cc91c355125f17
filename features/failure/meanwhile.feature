@area:failure
Feature: What goes on during a failover, a synchronization or a shutdown
  Source: cluster.c (manual failover), replication.c, server.c (prepareForShutdown) and CLIENT PAUSE of Redis.

  Rule: A manual failover takes place whatever clients ask for during its pause

    @id:failure/meanwhile/1 @must @since:7.0 @needs:proxy @cmd:cluster-failover @cmd:wait @cmd:publish
    Scenario: WAIT, PUBLISH, scripts and expired keys during the pause do not stop a manual failover
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends to node A:
        | command           | reply       |
        | SET {k}1 x PX 30  | simple "OK" |
        | SET {k}2 x        | simple "OK" |
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 1 node timeout node A1 has sent node A a mfstart
      When clients send to node A one after the other, and wait:
        | client  | command                                             |
        | publish | PUBLISH news x                                      |
        | script  | EVAL "return redis.call('SET', KEYS[1], 'y')" 1 {k}2 |
        | write   | SET {k}2 z                                          |
      And a client sends to node A:
        | command                                             | reply     |
        | WAIT 1 40                                           | integer 0 |
        | EXISTS {k}1 {k}2                                    | integer 1 |
        | EVAL_RO "return redis.call('GET', KEYS[1])" 1 {k}2  | bulk "x"  |
      And all network faults are removed
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 2 node timeouts the clients that wait are answered:
        | answer                            | client  |
        | integer 0                         | publish |
        | an error that begins with "MOVED" | script  |
        | an error that begins with "MOVED" | write   |
      And within 5 node timeouts each replica holds the same data as its primary
      And "MGET {k}1 {k}2" sent to node A1 gives array [null, bulk "x"]

  Rule: Replicas that synchronize together have everything

    @id:failure/meanwhile/2 @must @since:7.0 @needs:config @cmd:psync
    Scenario: Two replicas that synchronize at the same time while clients write have all data
      Given a cluster of 1 primary with 2 replicas each
      And every replica is in sync
      And 3 clients write to and read from 30 keys, and retry after any error
      And within 3 node timeouts every key is written again
      When a client sends to node A:
        | command                  | reply       |
        | DEBUG CHANGE-REPL-ID     | simple "OK" |
        | CLIENT KILL TYPE replica | integer 2   |
      Then within 10 node timeouts every key is written again
      And within 10 node timeouts every replica is in sync with its primary
      When the clients stop
      Then within 5 node timeouts each replica holds the same data as its primary
      And no acknowledged write is lost

  Rule: A shutdown while a child saves loses nothing

    @id:failure/meanwhile/3 @must @since:7.0 @needs:config @needs:stop @needs:restart @cmd:bgsave @cmd:shutdown
    Scenario: A node that is stopped during a BGSAVE saves what came after it
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2", "{k}3" hold "x"
      And "save" is set to "3600 1" on node A
      And "rdb-key-save-delay" is set to "9000000" on node A
      And "BGSAVE" sent to node A gives anything
      And "rdb-key-save-delay" is set to "0" on node A
      And key "{k}4" holds "x"
      When node A is stopped
      And node A is restarted
      Then within 5 node timeouts the key count of node A is 4

    @id:failure/meanwhile/4 @must @since:7.0 @needs:append-only @needs:config @needs:stop @needs:restart @cmd:bgrewriteaof
    Scenario: A node that is stopped during BGREWRITEAOF has its writes in the append-only file
      Given a cluster of 1 primary where "appendonly" is "yes"
      And keys "{k}1", "{k}2", "{k}3" hold "x"
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_rewrite_in_progress | 0     |
      And "rdb-key-save-delay" is set to "9000000" on node A
      And "BGREWRITEAOF" sent to node A gives anything
      And "rdb-key-save-delay" is set to "0" on node A
      And key "{k}4" holds "x"
      When node A is stopped
      And node A is restarted
      Then within 5 node timeouts the key count of node A is 4
