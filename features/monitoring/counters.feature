@area:monitoring
Feature: Counters
  Counters show operators that clients ask the wrong nodes, or that a part of the cluster has failed.
  Source: INFO, CLUSTER INFO.

  Rule: A redirection counts as a rejected call of the command and as an error

    @id:monitoring/redirections/1 @must @since:6.2 @cmd:info
    Scenario: INFO counts MOVED as an error and as a rejected call
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command          | reply                        |
        | CONFIG RESETSTAT | simple "OK"                  |
        | GET foo          | error "MOVED 12182 <C.addr>" |
        | GET foo          | error "MOVED 12182 <C.addr>" |
        | GET hello        | null                         |
      Then INFO errorstats on node A says:
        | field           | value   |
        | errorstat_MOVED | count=2 |
      And INFO commandstats on node A says:
        | field       | value                                          |
        | cmdstat_get | calls=1,...,rejected_calls=2,failed_calls=0... |

    @id:monitoring/redirections/3 @must @since:6.2 @cmd:info @cmd:migrate
    Scenario: INFO counts a failed MIGRATE as an error
      Given a cluster of 3 primaries
      And key "hello" holds "world"
      When a client sends to node A:
        | command                                      | reply                             |
        | CONFIG RESETSTAT                             | simple "OK"                       |
        | MIGRATE 127.0.0.1 <unused.port> hello 0 1000 | an error that begins with "IOERR" |
      Then INFO errorstats on node A says:
        | field           | value   |
        | errorstat_IOERR | count=1 |

    @id:monitoring/redirections/2 @must @since:6.2 @cmd:info @cmd:asking
    Scenario: INFO counts ASK, TRYAGAIN and CROSSSLOT as errors
      Given a cluster of 3 primaries
      And key "{hello}1" holds "here"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                   | reply                                                           |
        | CONFIG RESETSTAT          | simple "OK"                                                     |
        | GET {hello}none           | error "ASK 866 <B.addr>"                                        |
        | MGET hello alpha          | error "CROSSSLOT Keys in request don't hash to the same slot"   |
        | MGET hello alpha          | error "CROSSSLOT Keys in request don't hash to the same slot"   |
        | MGET {hello}1 {hello}none | error "TRYAGAIN Multiple keys request during rehashing of slot" |
      Then INFO errorstats on node A says:
        | field               | value   |
        | errorstat_ASK       | count=1 |
        | errorstat_CROSSSLOT | count=2 |
        | errorstat_TRYAGAIN  | count=1 |

  Rule: INFO stats counts how often keys were found, missing and expired

    @id:monitoring/keys/1 @must @cmd:info
    Scenario: INFO stats counts hits, misses and expired keys
      Given a cluster of 1 primary
      When a client sends to node A:
        | command          | reply       |
        | CONFIG RESETSTAT | simple "OK" |
        | SET {k}1 x       | simple "OK" |
        | SET {k}2 x PX 1  | simple "OK" |
        | GET {k}1         | bulk "x"    |
        | MGET {k}1 {k}3   | array [bulk "x", null] |
      Then within 1 node timeout the key count of node A is 1
      When a client sends "GET {k}2" to node A
      Then INFO stats on node A says:
        | field           | value |
        | keyspace_hits   | 2     |
        | keyspace_misses | 2     |
        | expired_keys    | 1     |

    @id:monitoring/idle/1 @must @since:7.2 @cmd:object @cmd:client-no-touch @cmd:touch
    Scenario: OBJECT IDLETIME shows when a key was last used
      TTL and TYPE do not use a key, nor does a client with NO-TOUCH, except by TOUCH.

      Given a cluster of 1 primary
      And keys "{k}1", "{k}2", "{k}3", "{k}4" hold "x"
      Then for 2 node timeouts the key count of node A is 4
      When a client sends to node A:
        | command               | reply               |
        | GET {k}1              | bulk "x"            |
        | TTL {k}2              | integer -1          |
        | TYPE {k}2             | simple "string"     |
        | CLIENT NO-TOUCH ON    | simple "OK"         |
        | GET {k}2              | bulk "x"            |
        | APPEND {k}2 y         | integer 2           |
        | EXPIRE {k}2 100       | integer 1           |
        | OBJECT IDLETIME {k}1  | integer from 0 to 1 |
        | OBJECT IDLETIME {k}2  | integer from 2 to 9 |
        | TOUCH {k}2            | integer 1           |
        | CLIENT NO-TOUCH OFF   | simple "OK"         |
        | APPEND {k}3 y         | integer 2           |
        | SET {k}4 y            | simple "OK"         |
        | OBJECT IDLETIME {k}2  | integer from 0 to 1 |
        | OBJECT IDLETIME {k}3  | integer from 0 to 1 |
        | OBJECT IDLETIME {k}4  | integer from 0 to 1 |

    @id:monitoring/idle/2 @must @needs:config @cmd:object
    Scenario: OBJECT FREQ shows how often a key was used, also before its value was replaced
      Given a cluster of 1 primary
      And "maxmemory-policy" is set to "allkeys-lfu" on node A
      When a client sends to node A:
        | command                                                              | reply                 |
        | SET {k}1 x                                                           | simple "OK"           |
        | SET {k}2 x                                                           | simple "OK"           |
        | EVAL "for i = 1, 3000 do redis.call('GET', KEYS[1]) end" 1 {k}1      | null                  |
        | SET {k}1 y                                                           | simple "OK"           |
        | APPEND {k}1 z                                                        | integer 2             |
        | EXPIRE {k}1 1000                                                     | integer 1             |
        | OBJECT FREQ {k}1                                                     | integer from 12 to 99 |
        | OBJECT FREQ {k}2                                                     | integer from 1 to 6   |

    @id:monitoring/info/6 @must @cmd:config-resetstat @cmd:info
    Scenario: CONFIG RESETSTAT does not reset the number of changes since the last save
      Given a cluster of 1 primary
      When a client sends to node A:
        | command          | reply       |
        | SAVE             | simple "OK" |
        | SET {k}1 x       | simple "OK" |
        | CONFIG RESETSTAT | simple "OK" |
      Then INFO persistence on node A says:
        | field                       | value |
        | rdb_changes_since_last_save | 1     |

    @id:monitoring/slowlog/1 @phase:40 @must @since:7.0 @needs:config @cmd:slowlog-get @cmd:migrate
    Scenario: SLOWLOG does not show the password of MIGRATE
      Given a cluster of 1 primary
      And key "hello" holds "x"
      And "slowlog-log-slower-than" is set to "0" on node A
      When a client sends to node A:
        | command                                     | reply                             |
        | SLOWLOG RESET                               | simple "OK"                       |
        | MIGRATE 127.0.0.1 1 hello 0 100 AUTH secret | an error that begins with "IOERR" |
        | SLOWLOG GET 1 | array [array [anything, anything, anything, array [bulk "MIGRATE", anything, anything, anything, anything, anything, bulk "AUTH", bulk "(redacted)"], anything, anything, ...]] |

    @id:monitoring/slowlog/2 @phase:40 @must @since:7.0 @needs:config @cmd:slowlog-get @cmd:hello @cmd:acl-setuser
    Scenario: SLOWLOG shows no password of any command
      Given a cluster of 1 primary
      And key "hello" holds "x"
      And "slowlog-log-slower-than" is set to "0" on node A
      And "masterauth" is set to "" on node A
      When a client sends to node A:
        | command | reply |
        | AUTH bob secret | an error that begins with "WRONGPASS" |
        | EVAL "return redis.call('SLOWLOG', 'GET', '1')[1][4]" 0 | array [bulk "AUTH", bulk "(redacted)", bulk "(redacted)"] |
        | HELLO 2 SETNAME me AUTH bob secret | an error that begins with "WRONGPASS" |
        | EVAL "return redis.call('SLOWLOG', 'GET', '1')[1][4]" 0 | array [bulk "HELLO", bulk "2", bulk "SETNAME", bulk "me", bulk "AUTH", bulk "(redacted)", bulk "(redacted)"] |
        | MIGRATE 127.0.0.1 1 hello 0 100 AUTH2 bob secret | an error that begins with "IOERR" |
        | EVAL "return redis.call('SLOWLOG', 'GET', '1')[1][4]" 0 | array [bulk "MIGRATE", anything, anything, anything, anything, anything, bulk "AUTH2", bulk "(redacted)", bulk "(redacted)"] |
        | ACL SETUSER bob >secret | simple "OK" |
        | EVAL "return redis.call('SLOWLOG', 'GET', '1')[1][4]" 0 | array [bulk "ACL", bulk "SETUSER", bulk "(redacted)", bulk "(redacted)"] |
        | CONFIG SET masterauth secret slowlog-log-slower-than 0 | simple "OK" |
        | EVAL "return redis.call('SLOWLOG', 'GET', '1')[1][4]" 0 | array [bulk "CONFIG", bulk "SET", bulk "masterauth", bulk "(redacted)", bulk "slowlog-log-slower-than", bulk "0"] |
        | ACL DELUSER bob | integer 1 |

  Rule: INFO says that the node is in cluster mode, and shows its role and its replicas

    @id:monitoring/info/1 @must @cmd:info
    Scenario: INFO replication shows the role, and the address of the primary or replica
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      Then INFO cluster on every node says:
        | field           | value |
        | cluster_enabled | 1     |
      And INFO replication on node A says:
        | field            | value                                      |
        | role             | master                                     |
        | connected_slaves | 1                                          |
        | slave0           | ip=<A1.ip>,port=<A1.port>,state=online,... |
      And INFO replication on node A1 says:
        | field              | value    |
        | role               | slave    |
        | master_host        | <A.ip>   |
        | master_port        | <A.port> |
        | master_link_status | up       |

    @id:monitoring/info/4 @must @needs:config @needs:kill @cmd:info
    Scenario: INFO replication on a replica shows that the link to a killed primary is down
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on node C1
      When a client sends "CLIENT KILL TYPE replica" to node C
      And a client sends "XREAD BLOCK 5000 STREAMS {foo}x $" to node C
      And node C is killed
      Then within 2 node timeouts INFO replication on node C1 says:
        | field                          | value        |
        | role                           | slave        |
        | master_link_status             | down         |
        | master_link_down_since_seconds | from 0 to 4  |
        | master_last_io_seconds_ago     | -1           |
        | master_sync_in_progress        | 0            |
      And within 6 node timeouts INFO replication on node C1 says:
        | field                          | value        |
        | master_link_down_since_seconds | from 3 to 60 |

    @id:monitoring/info/5 @must @needs:config @needs:kill @cmd:role
    Scenario: ROLE on a replica shows that it has no link to a killed primary
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on node C1
      When node C is killed
      Then within 2 node timeouts "ROLE" sent to node C1 gives array [bulk "slave", bulk "<C.ip>", integer <C.port>, bulk "connect", integer -1]

    @id:monitoring/info/2 @must @cmd:info
    Scenario: INFO keyspace and DBSIZE count the node's own keys
      Given a cluster of 3 primaries
      And keys "hello", "{hello}1", "world" hold "x"
      Then INFO keyspace on node A says:
        | field | value                      |
        | db0   | keys=2,expires=0,avg_ttl=0... |
      And the key count of node B is 1

    @id:monitoring/info/3 @must @since:6.0 @cmd:hello @cmd:info
    Scenario: HELLO and INFO show that the node is in cluster mode
      Given a cluster of 3 primaries
      Then "HELLO 2" sent to node A gives a map where "mode" is bulk "cluster"
      And INFO cluster on node A says:
        | field           | value |
        | cluster_enabled | 1     |

  Rule: CLUSTER INFO counts slots by the state of their owners, and frames by type

    @id:monitoring/slots/1 @must @core @needs:kill @cmd:cluster-info
    Scenario: CLUSTER INFO counts the slots of a failed primary as cluster_slots_fail
      Given a cluster of 3 primaries
      When node C is killed
      Then within 5 node timeouts nodes A, B mark node C as "fail"
      And CLUSTER INFO on nodes A, B says:
        | field                  | value |
        | cluster_state          | fail  |
        | cluster_slots_assigned | 16384 |
        | cluster_slots_ok       | 10923 |
        | cluster_slots_pfail    | 0     |
        | cluster_slots_fail     | 5461  |
        | cluster_known_nodes    | 3     |
        | cluster_size           | 3     |

    @id:monitoring/slots/2 @must @needs:kill @cmd:cluster-info @cmd:cluster-count-failure-reports
    Scenario: CLUSTER INFO counts the slots of a suspected primary as cluster_slots_pfail
      Given a cluster of 2 primaries
      When node B is killed
      Then within 5 node timeouts node A marks node B as "fail?"
      And CLUSTER INFO on node A says:
        | field               | value |
        | cluster_slots_ok    | 8192  |
        | cluster_slots_pfail | 8192  |
        | cluster_slots_fail  | 0     |
      And "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 0

    @id:monitoring/messages/1 @should @core @cmd:cluster-info
    Scenario: CLUSTER INFO counts the messages of the bus
      Given a cluster of 3 primaries
      Then within 3 node timeouts CLUSTER INFO on every node says:
        | field                                | value |
        | cluster_stats_messages_ping_sent     | ...   |
        | cluster_stats_messages_pong_received | ...   |
        | cluster_stats_messages_sent          | ...   |
        | cluster_stats_messages_received      | ...   |
      And the messages that CLUSTER INFO on every node counts add up

    @id:monitoring/messages/3 @must @cmd:cluster-info
    Scenario: A PONG is not answered
      Given 2 nodes that do not know each other
      When node A meets node B
      And within 5 node timeouts every node lists nodes A, B as connected
      Then for 1 node timeout CLUSTER INFO on node A says:
        | field                            | value         |
        | cluster_stats_messages_pong_sent | from 0 to 100 |

    @id:monitoring/messages/2 @should @core @since:7.0 @cmd:cluster-info @cmd:publish @cmd:spublish
    Scenario: CLUSTER INFO counts the frames of PUBLISH and SPUBLISH
      Given a cluster of 1 primary with 1 replica each
      And CLUSTER INFO on every node is noted
      When a client sends to node A:
        | command             | reply     |
        | PUBLISH news hello  | integer 0 |
        | SPUBLISH news hello | integer 0 |
        | SPUBLISH news hello | integer 0 |
      Then CLUSTER INFO on node A has risen by:
        | field                                    | value |
        | cluster_stats_messages_publish_sent      | 1     |
        | cluster_stats_messages_publishshard_sent | 2     |
      And within 1 node timeout CLUSTER INFO on node A1 has risen by:
        | field                                        | value |
        | cluster_stats_messages_publish_received      | 1     |
        | cluster_stats_messages_publishshard_received | 2     |
