@area:failure
Feature: Settings that change while the cluster runs
  CONFIG SET takes effect on a running node, not only after a restart.
  Source: CONFIG SET; cluster-node-timeout, cluster-require-full-coverage, cluster-allow-reads-when-down,
  cluster-replica-no-failover, min-replicas-to-write in redis.conf.

  Rule: A setting takes effect from the moment it is changed

    @id:failure/settings/1 @must @core @needs:config @needs:kill
    Scenario: A longer cluster-node-timeout takes effect on running nodes
      Given a cluster of 3 primaries
      And "cluster-node-timeout" is set to "60000" on every node
      When node C is killed
      Then for 3 node timeouts nodes A, B do not suspect node C
      And nodes A, B report cluster_state "ok"

    @id:failure/settings/2 @must @core @needs:config
    Scenario: CONFIG SET can allow reads, and then writes, while a slot has no owner
      Given a cluster of 3 primaries
      When every node is told to delete slot 867
      Then within 3 node timeouts every node reports cluster_state "fail"
      And "GET hello" sent to node A gives error "CLUSTERDOWN The cluster is down"
      When "cluster-allow-reads-when-down" is set to "yes" on node A
      Then "GET hello" sent to node A gives null
      And "SET hello 1" sent to node A gives error "CLUSTERDOWN The cluster is down and only accepts read commands"
      When "cluster-require-full-coverage" is set to "no" on node A
      Then within 3 node timeouts node A reports cluster_state "ok"
      And "SET hello 1" sent to node A gives simple "OK"
      And nodes B, C report cluster_state "fail"

    @id:failure/settings/3 @must @core @needs:config @needs:kill
    Scenario: A replica takes over once cluster-replica-no-failover is set back to no
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on node C1
      And within 3 node timeouts every node flags node C1 as "nofailover"
      When node C is killed
      Then within 5 node timeouts nodes A, B, C1 mark node C as "fail"
      And for 1 node timeout node C1 is a replica
      When "cluster-replica-no-failover" is set to "no" on node C1
      Then within 3 node timeouts nodes A, B, C1 do not flag node C1 as "nofailover"
      And within 8 node timeouts nodes A, B, C1 name C1 as the owner of slot 12182
      And within 3 node timeouts every running node describes the others as they describe themselves

    @id:failure/settings/4 @must @needs:config @needs:kill
    Scenario: With min-replicas-to-write, a primary refuses writes after its replica is killed
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "min-replicas-to-write" is set to "1" on node A
      When a client sends to node A:
        | command     | reply               |
        | MULTI       | simple "OK"         |
        | SET hello 1 | simple "QUEUED"     |
        | EXEC        | array [simple "OK"] |
      And node A1 is killed
      Then within 2 node timeouts "SET hello 1" sent to node A gives an error that begins with "NOREPLICAS"
      When a client sends to node A:
        | command                                            | reply                                  |
        | EVAL "return redis.call('set',KEYS[1],3)" 1 hello  | an error that begins with "NOREPLICAS" |
      And a client sends to node A:
        | command   | reply            |
        | GET hello | bulk "1"         |
        | MULTI     | simple "OK"      |
        | GET hello | simple "QUEUED"  |
        | EXEC      | array [bulk "1"] |

    @id:failure/settings/8 @must @needs:config @needs:pause
    Scenario: With min-replicas-max-lag, a primary refuses writes while its replica hangs
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "min-replicas-to-write" is set to "1" on node A
      And "min-replicas-max-lag" is set to "2" on node A
      When node A1 is paused
      Then within 6 node timeouts "SET hello 1" sent to node A gives an error that begins with "NOREPLICAS"
      When node A1 is resumed
      Then within 3 node timeouts "SET hello 1" sent to node A gives simple "OK"

    @id:failure/settings/7 @must @needs:config @cmd:cluster-replicate
    Scenario: With min-replicas-to-write, a replica that has no data yet does not count
      Given a cluster of 1 primary and 1 node without slots
      And "min-replicas-to-write" is set to "1" on node A
      And "repl-diskless-sync-delay" is set to "60" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 5 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 1     |
      And "SET hello 1" sent to node A gives an error that begins with "NOREPLICAS"

    @id:failure/settings/6 @must @core @needs:config
    Scenario: A replica with min-replicas-to-write still accepts the writes of its primary
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "min-replicas-to-write" is set to "1" on nodes A, A1
      When a client sends "SET hello 1" to node A
      Then the reply is simple "OK"
      And within 2 node timeouts a read-only client of node A1 reads "1" from key "hello"

    @id:failure/settings/5 @must @core @needs:config @needs:kill
    Scenario: With replica-serve-stale-data no, a replica without its primary answers MASTERDOWN
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on node C1
      And "replica-serve-stale-data" is set to "no" on node C1
      Then "PING" sent to node C1 gives simple "PONG"
      When node C is killed
      Then within 2 node timeouts "PING" sent to node C1 gives an error that begins with "MASTERDOWN"

    @id:failure/settings/11 @must @since:7.0 @needs:config @needs:no-tls @cmd:config-set
    Scenario: CONFIG SET changes all of its options or none
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                      | reply                                   |
        | CONFIG SET maxmemory 123456789 port <B.port> | an error that begins with "ERR"         |
        | CONFIG GET maxmemory                         | array [bulk "maxmemory", bulk "0"]      |
        | CONFIG GET port                              | array [bulk "port", bulk "<A.port>"]    |

  Rule: CONFIG REWRITE saves the settings for the next start

    @id:failure/settings/9 @must @needs:config @needs:config-file @needs:restart @cmd:config-rewrite
    Scenario: A node has its settings again when it restarts after CONFIG REWRITE
      Given a cluster of 1 primary where "save" is "900 1"
      And "maxmemory-policy" is set to "allkeys-lru" on node A
      And "notify-keyspace-events" is set to "KEA" on node A
      And "client-output-buffer-limit" is set to "replica 300000000 200000000 30" on node A
      And "repl-backlog-size" is set to "3000000" on node A
      And "save" is set to "" on node A
      And "masterauth" is set to "a b#c" on node A
      When a client sends "CONFIG REWRITE" to node A
      Then the reply is simple "OK"
      When node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And a client sends to node A:
        | command                               | reply                                                       |
        | CONFIG GET maxmemory-policy           | array [bulk "maxmemory-policy", bulk "allkeys-lru"]         |
        | CONFIG GET notify-keyspace-events     | array [bulk "notify-keyspace-events", bulk "AKE"]           |
        | CONFIG GET repl-backlog-size          | array [bulk "repl-backlog-size", bulk "3000000"]            |
        | CONFIG GET save                       | array [bulk "save", bulk ""]                                |
        | CONFIG GET masterauth                 | array [bulk "masterauth", bulk "a b#c"]                  |

    @id:failure/settings/10 @must @needs:config-file @needs:restart @cmd:config-rewrite
    Scenario: A replica restarts as a replica after CONFIG REWRITE
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "CONFIG REWRITE" to node A1
      Then the reply is simple "OK"
      When node A1 is restarted
      Then within 10 node timeouts every node lists A1 as a replica of A
      And within 10 node timeouts every replica is in sync with its primary
