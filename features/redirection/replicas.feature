@area:redirection
Feature: Reading from replicas
  A replica redirects clients to its primary, unless they have sent READONLY and so accept data that may be old.
  Source: Redis Cluster specification, "Scaling reads using replica nodes"; READONLY, READWRITE.

  Rule: A replica refuses write commands without keys, such as FLUSHALL

    @id:redirection/readonly/5 @must @cmd:flushall
    Scenario: A replica refuses FLUSHALL and FLUSHDB
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command  | reply                                                              |
        | FLUSHALL | error "READONLY You can't write against a read only replica."      |
        | FLUSHDB  | error "READONLY You can't write against a read only replica."      |
        | DBSIZE   | integer 1                                                          |

  Rule: A replica answers reads on connections that have sent READONLY, and MOVED on all others

    @id:redirection/readonly/1 @must @core @compat @cmd:readonly @cmd:readwrite
    Scenario: A replica answers reads after READONLY, and MOVED again after READWRITE
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command     | reply                       |
        | GET hello   | error "MOVED 866 <A.addr>"  |
        | READONLY    | simple "OK"                 |
        | GET hello   | bulk "world"                |
        | SET hello x | error "MOVED 866 <A.addr>"  |
        | GET world   | error "MOVED 9059 <B.addr>" |
        | READWRITE   | simple "OK"                 |
        | GET hello   | error "MOVED 866 <A.addr>"  |

    @id:redirection/readonly/2 @must @core @compat @cmd:readonly @cmd:multi
    Scenario: A read-only connection reads in a transaction but cannot write in one
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command     | reply                       |
        | READONLY    | simple "OK"                 |
        | MULTI       | simple "OK"                 |
        | GET hello   | simple "QUEUED"             |
        | ECHO hi     | simple "QUEUED"             |
        | EXEC        | array [bulk "world", bulk "hi"] |
        | MULTI       | simple "OK"                 |
        | SET hello x | error "MOVED 866 <A.addr>"  |
        | EXEC        | error "EXECABORT Transaction discarded because of previous errors." |

    @id:redirection/readonly/13 @must @cmd:readonly @cmd:eval
    Scenario: On a read-only connection, a script reads but cannot write
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command                                               | reply                                       |
        | READONLY                                              | simple "OK"                                 |
        | EVAL "return redis.call('GET', KEYS[1])" 1 hello      | bulk "world"                                |
        | EVAL "return redis.call('SET', KEYS[1], 'x')" 1 hello | an error that begins with "ERR" or "READONLY" |
        | GET hello                                             | bulk "world"                                |

    @id:redirection/readonly/14 @must @core @needs:config @needs:kill @cmd:readonly
    Scenario: A replica whose primary is gone still answers reads
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on node A1
      And "cluster-require-full-coverage" is set to "no" on node A1
      When node A is killed
      Then within 2 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | down  |
      And a read-only client of node A1 reads "world" from key "hello"

    @id:redirection/readonly/3 @must @cmd:readonly
    Scenario: READONLY has no effect on a primary
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command     | reply                       |
        | READONLY    | simple "OK"                 |
        | SET hello 1 | simple "OK"                 |
        | GET hello   | bulk "1"                    |
        | GET world   | error "MOVED 9059 <B.addr>" |

    @id:redirection/readonly/4 @must @since:6.2 @cmd:readonly @cmd:reset
    Scenario: READONLY applies only to its own connection, until RESET
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends to node A1:
        | command     | reply                       |
        | READONLY    | simple "OK"                 |
        | GET hello   | bulk "world"                |
      And another client sends "GET hello" to node A1
      Then the reply is error "MOVED 866 <A.addr>"
      When the first client sends to node A1:
        | command     | reply                       |
        | GET hello   | bulk "world"                |
        | RESET       | simple "RESET"              |
        | GET hello   | error "MOVED 866 <A.addr>"  |

    @id:redirection/readonly/6 @must @since:7.0 @cmd:readonly
    Scenario: After READONLY, a replica redirects only commands that can write
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "1"
      And every replica is in sync
      When a client sends to node A1:
        | command                                 | reply                      |
        | READONLY                                | simple "OK"                |
        | PFCOUNT {hello}2                        | integer 0                  |
        | SORT_RO {hello}2                        | array []                   |
        | SORT {hello}2                           | error "MOVED 866 <A.addr>" |
        | GEORADIUS_RO {hello}2 1 1 1 km          | array []                   |
        | GEORADIUS {hello}2 1 1 1 km             | error "MOVED 866 <A.addr>" |
        | BITFIELD_RO hello GET u8 0              | array [integer 49]         |
        | BITFIELD hello GET u8 0                 | error "MOVED 866 <A.addr>" |
        | TOUCH hello                             | integer 1                  |
        | GETEX hello                             | error "MOVED 866 <A.addr>" |
        | OBJECT ENCODING hello                   | bulk "int"                 |
        | XREAD STREAMS {hello}2 0                | null array                 |
        | XREADGROUP GROUP g c STREAMS {hello}2 > | error "MOVED 866 <A.addr>" |
        | LCS hello {hello}2                      | bulk ""                    |
        | SINTERCARD 1 {hello}2                   | integer 0                  |
        | MEMORY USAGE {hello}2                   | null                       |
        | WATCH hello                             | simple "OK"                |
        | DEL {hello}2                            | error "MOVED 866 <A.addr>" |

  Rule: RESET returns a connection to its initial state

    @id:redirection/reset/1 @must @since:6.2 @cmd:reset
    Scenario: After RESET, a connection has no user, name, watched keys or client-side caching
      Given a cluster of 1 primary with 1 replica each
      When another client sends to node A:
        | command                              | reply                |
        | ACL SETUSER other on >secret ~* +@all | simple "OK"          |
        | AUTH other secret                    | simple "OK"          |
        | CLIENT SETNAME me                    | simple "OK"          |
        | CLIENT TRACKING ON                   | simple "OK"          |
        | WATCH {k}1                           | simple "OK"          |
        | RESET                                | simple "RESET"       |
        | ACL WHOAMI                           | bulk "default"       |
        | CLIENT GETNAME                       | null                 |
        | CLIENT GETREDIR                      | integer -1           |
        | SET {k}1 x                           | simple "OK"          |
        | MULTI                                | simple "OK"          |
        | PING                                 | simple "QUEUED"      |
        | EXEC                                 | array [simple "PONG"] |
        | ACL DELUSER other                    | integer 1            |
