@area:migration
Feature: Blocked clients
  A client must not stay blocked on a key that can no longer appear on its node. Each scenario first checks that the
  client is blocked, because a request that arrives after the slot has gone is answered like any other.
  Source: BLPOP; clusterRedirectBlockedClientIfNeeded in Redis's cluster.c.

  Rule: A client that is blocked on a key is redirected when the slot gets another owner

    @id:migration/blocked/1 @must @cmd:blpop @cmd:cluster-setslot
    Scenario: A blocked client gets MOVED when the slot gets another owner
      Given a cluster of 3 primaries
      When a client sends "BLPOP hello 0" to node A and waits
      And slot 866 is migrating from node A to node B
      Then for 1 node timeout there is no answer yet
      When slot 866 is assigned to node B on every node
      Then within 3 node timeouts the answer is error "MOVED 866 <B.addr>"
      And for 1 node timeout no other answer follows

    @id:migration/blocked/2 @must @cmd:blpop
    Scenario: A blocked client gets CLUSTERDOWN when the slot loses its owner
      Given a cluster of 3 primaries
      When a client sends "BLPOP hello 0" to node A and waits
      Then for 1 node timeout there is no answer yet
      When every node is told to delete slot 866
      Then within 3 node timeouts the answer is an error that begins with "CLUSTERDOWN"

    @id:migration/blocked/17 @must @needs:config @cmd:blpop
    Scenario: A blocked client gets CLUSTERDOWN when the slot loses its owner and the cluster stays up
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      When a client sends "BLPOP hello 0" to node A and waits
      And every node is told to delete slot 866
      Then within 3 node timeouts the answer is error "CLUSTERDOWN Hash slot not served"

    @id:migration/blocked/3 @must @cmd:blpop @needs:kill
    Scenario: A blocked client gets CLUSTERDOWN when the cluster goes down
      Given a cluster of 3 primaries
      When a client sends "BLPOP hello 0" to node A and waits
      Then for 1 node timeout there is no answer yet
      When node C is killed
      Then within 5 node timeouts the answer is error "CLUSTERDOWN The cluster is down"

    @id:migration/blocked/4 @must @cmd:blpop @cmd:cluster-failover
    Scenario: A blocked client gets MOVED when its node becomes a replica
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "BLPOP hello 0" to node A and waits
      Then for 1 node timeout there is no answer yet
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts the answer is error "MOVED 866 <A1.addr>"
      And a value written under "hello" on node A1 can be read there

    @id:migration/blocked/18 @must @since:7.0 @cmd:cluster-failover
    Scenario Outline: Clients in every blocking command get MOVED and stay connected when their node <event>
      Given a cluster of 1 primary with 1 replica each
      And "XGROUP CREATE {hello}s g 0 MKSTREAM" sent to node A gives simple "OK"
      And every replica is in sync
      When clients send to node A one after the other, and wait:
        | client     | command                                         |
        | blpop      | BLPOP hello 0                                   |
        | brpop      | BRPOP hello {hello}2 0                          |
        | brpoplpush | BRPOPLPUSH hello {hello}2 0                     |
        | blmove     | BLMOVE hello {hello}2 LEFT RIGHT 0              |
        | blmpop     | BLMPOP 0 1 hello LEFT                           |
        | bzpopmin   | BZPOPMIN hello 0                                |
        | bzpopmax   | BZPOPMAX hello 600                              |
        | bzmpop     | BZMPOP 0 1 hello MIN                            |
        | xread      | XREAD BLOCK 0 STREAMS {hello}s $                |
        | xreadgroup | XREADGROUP GROUP g me BLOCK 0 STREAMS {hello}s > |
      And a client sends "<request>" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 3 node timeouts the clients that wait are answered:
        | answer                      | client     |
        | error "MOVED 866 <A1.addr>" | blpop      |
        | error "MOVED 866 <A1.addr>" | brpop      |
        | error "MOVED 866 <A1.addr>" | brpoplpush |
        | error "MOVED 866 <A1.addr>" | blmove     |
        | error "MOVED 866 <A1.addr>" | blmpop     |
        | error "MOVED 866 <A1.addr>" | bzpopmin   |
        | error "MOVED 866 <A1.addr>" | bzpopmax   |
        | error "MOVED 866 <A1.addr>" | bzmpop     |
        | error "MOVED 866 <A1.addr>" | xread      |
        | error "MOVED 866 <A1.addr>" | xreadgroup |
      And clients send to node A:
        | client     | command | reply         |
        | blpop      | PING    | simple "PONG" |
        | bzmpop     | PING    | simple "PONG" |
        | xreadgroup | PING    | simple "PONG" |

      Examples:
        | event                           | request                   |
        | hands over to its replica       | CLUSTER FAILOVER          |
        | is replaced without being asked | CLUSTER FAILOVER TAKEOVER |

    @id:migration/blocked/19 @must @since:7.0 @cmd:xread @cmd:readonly @cmd:cluster-replicate
    Scenario: A client blocked on a replica gets MOVED and stays connected when the replica moves to another shard
      Given a cluster of 2 primaries with 1 replica each
      And every replica is in sync
      When clients send to node A1:
        | client | command                       | reply       |
        | reader | READONLY                      | simple "OK" |
        | reader | XREAD BLOCK 0 STREAMS hello $ | nothing yet |
      And within 2 node timeouts INFO clients on node A1 says:
        | field           | value |
        | blocked_clients | 1     |
      And a client sends "CLUSTER REPLICATE <B.id>" to node A1
      Then clients send to node A1:
        | client | command | reply                      |
        | reader |         | error "MOVED 866 <A.addr>" |
        | reader | PING    | simple "PONG"              |

    @id:migration/blocked/20 @must @since:7.0 @cmd:xread @cmd:readonly @cmd:cluster-failover
    Scenario: A client that may read from replicas goes on waiting when its node becomes one
      Given a cluster of 1 primary with 1 replica each
      And key "foo" holds "x"
      And every replica is in sync
      When a client sends the bytes "READONLY\r\n" to node A
      Then the answer is simple "OK"
      When the client sends the rest, "XREAD BLOCK 0 STREAMS hello $\r\n"
      And within 2 node timeouts INFO clients on node A says:
        | field           | value |
        | blocked_clients | 1     |
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      When a client sends "XADD hello 1-1 a b" to node A1
      Then within 3 node timeouts the answer is array of 1

    @id:migration/blocked/5 @must @cmd:blpop
    Scenario: A blocked client is served when its key gets data
      Given a cluster of 3 primaries
      When a client sends "BLPOP hello 0" to node A and waits
      And for 1 node timeout there is no answer yet
      And a client sends "RPUSH hello one" to node A
      Then within 1 node timeout the answer is array [bulk "hello", bulk "one"]

    @id:migration/blocked/6 @must @cmd:cluster-setslot
    Scenario Outline: A client blocked in <command> gets MOVED when the slot gets another owner
      Given a cluster of 3 primaries
      When a client sends "<command> <words>" to node A and waits
      Then for 1 node timeout there is no answer yet
      When slot 866 is migrating from node A to node B
      And slot 866 is assigned to node B on every node
      Then within 3 node timeouts the answer is error "MOVED 866 <B.addr>"

      Examples:
        | command  | words                    |
        | BZPOPMIN | hello 0                  |
        | XREAD    | BLOCK 0 STREAMS hello 0  |

  Rule: What a blocked client takes from a key is removed on the replicas too

    @id:migration/blocked/7 @must @cmd:bzpopmin @cmd:blpop
    Scenario Outline: An element that a blocked <command> receives is also removed on the replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "<command> hello 0" to node A and waits
      Then there is no answer yet
      When a client sends to node A:
        | command         | reply       |
        | <write>         | integer 1   |
        | SET {hello}2 x  | simple "OK" |
        | WAIT 1 5000     | integer 1   |
      Then the answer is array of <words>
      And the key counts of nodes A, A1 are 1

      Examples:
        | command  | write        | words |
        | BLPOP    | RPUSH hello a | 2     |
        | BZPOPMIN | ZADD hello 1 a | 3    |

    @id:migration/blocked/8 @must @cmd:xreadgroup @cmd:xpending
    Scenario: An entry that a blocked XREADGROUP receives is also pending on the replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "XGROUP CREATE hello g 0 MKSTREAM" to node A
      And a client sends "XREADGROUP GROUP g me BLOCK 0 STREAMS hello >" to node A and waits
      Then there is no answer yet
      When a client sends to node A:
        | command            | reply      |
        | XADD hello 1-1 a b | bulk "1-1" |
        | WAIT 1 5000        | integer 1  |
      Then the answer is array of 1
      When a client sends to node A1:
        | command          | reply                               |
        | READONLY         | simple "OK"                         |
        | XPENDING hello g | an array that begins with integer 1 |

  Rule: A blocked client is served whichever command brings the key, and is not affected by other slots

    @id:migration/blocked/9 @must @cmd:blpop @cmd:rename @cmd:migrate
    Scenario: A blocked client is served when RENAME or MIGRATE creates its key
      Given a cluster of 3 primaries
      When a client sends "BLPOP {hello}1 0" to node A and waits
      And a client sends to node A:
        | command                  | reply       |
        | RPUSH {hello}2 one       | integer 1   |
        | RENAME {hello}2 {hello}1 | simple "OK" |
      Then within 1 node timeout the answer is array [bulk "{hello}1", bulk "one"]
      When a client sends "RPUSH {hello}1 two" to node A
      And slot 866 is migrating from node A to node B
      And a client sends the bytes "ASKING\r\n" to node B
      Then the answer is simple "OK"
      When the client sends the rest, "BLPOP {hello}1 0\r\n"
      Then there is no answer yet
      When a client sends "MIGRATE <B.ip> <B.port> {hello}1 0 5000" to node A
      Then within 1 node timeout the answer is array [bulk "{hello}1", bulk "two"]

    @id:migration/blocked/10 @must @cmd:blpop @cmd:cluster-delslots
    Scenario: A client stays blocked when another slot loses its owner
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      When a client sends "BLPOP hello 0" to node A and waits
      Then there is no answer yet
      When every node is told to delete slot 867
      Then for 2 node timeouts there is no answer yet
      When a client sends "RPUSH hello one" to node A
      Then within 1 node timeout the answer is array [bulk "hello", bulk "one"]

    @id:migration/blocked/11 @must @cmd:xreadgroup @cmd:migrate
    Scenario: A blocked XREADGROUP gets an error when its stream is migrated to another node
      Given a cluster of 3 primaries
      And "XGROUP CREATE hello g 0 MKSTREAM" sent to node A gives simple "OK"
      When a client sends "XREADGROUP GROUP g me BLOCK 0 STREAMS hello >" to node A and waits
      Then there is no answer yet
      When slot 866 is migrating from node A to node B
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 5000" to node A
      Then within 3 node timeouts the answer is an error that begins with "UNBLOCKED" or "ASK" or "NOGROUP"

    @id:migration/blocked/12 @must @core @cmd:wait @cmd:cluster-failover
    Scenario: A client blocked in WAIT gets an error when its node becomes a replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends "WAIT 5 0" to node A and waits
      Then for 1 node timeout there is no answer yet
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts the answer is an error that begins with "UNBLOCKED"
      And the connection is closed

    @id:migration/blocked/13 @must @since:6.2 @cmd:blpop @cmd:lmove
    Scenario: A blocked client that has disconnected takes no element from its key
      Given a cluster of 3 primaries
      When a client sends "BLPOP hello 0" to node A and waits
      Then there is no answer yet
      When a client sends "BLPOP {hello}2 0" to node A and waits
      Then there is no answer yet
      When a client sends to node A:
        | command                        | reply      |
        | RPUSH hello one                | integer 1  |
        | LLEN hello                     | integer 1  |
        | LMOVE hello {hello}2 LEFT LEFT | bulk "one" |
      Then within 1 node timeout the answer is array [bulk "{hello}2", bulk "one"]

    @id:migration/blocked/14 @must @since:7.0 @cmd:xread @cmd:readonly
    Scenario: A client blocked on a replica gets MOVED when the slot moves to another shard
      Given a cluster of 2 primaries with 1 replica each
      And every replica is in sync
      When a client sends the bytes "READONLY\r\n" to node A1
      Then the answer is simple "OK"
      When the client sends the rest, "XREAD BLOCK 0 STREAMS hello $\r\n"
      Then for 1 node timeout there is no answer yet
      When slot 866 is assigned to node B on every node
      Then within 3 node timeouts the answer is error "MOVED 866 <B.addr>"

    @id:migration/blocked/16 @must @since:7.0 @cmd:xread @cmd:readonly @cmd:cluster-failover
    Scenario: A client blocked on a replica goes on waiting when the replica takes over
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends the bytes "READONLY\r\n" to node A1
      Then the answer is simple "OK"
      When the client sends the rest, "XREAD BLOCK 0 STREAMS hello $\r\n"
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A1 as a primary
      And for 1 node timeout there is no answer yet
      When a client sends "XADD hello 1-1 a b" to node A1
      Then within 1 node timeout the answer is array of 1

    @id:migration/blocked/15 @must @cmd:blpop @cmd:wait
    Scenario: Clients blocked in BLPOP and in WAIT do not disturb each other
      Given a cluster of 1 primary
      When clients send to node A one after the other, and wait:
        | client | command        |
        | first  | BLPOP hello 0  |
        | second | WAIT 1 3000    |
      And a client sends "RPUSH hello x" to node A
      Then within 1 node timeout the clients that wait are answered:
        | answer                          | client |
        | array [bulk "hello", bulk "x"]  | first  |
      And within 5 node timeouts the clients that wait are answered:
        | answer                          | client |
        | array [bulk "hello", bulk "x"]  | first  |
        | integer 0                       | second |

  Rule: After CLIENT PAUSE with WRITE, writes wait and reads are answered

    @id:migration/pause/1 @must @since:6.2 @cmd:client-pause @cmd:client-unpause
    Scenario: CLIENT PAUSE WRITE delays writes until CLIENT UNPAUSE, but not reads
      Given a cluster of 3 primaries
      And key "hello" holds "1"
      And "CLIENT PAUSE 60000 WRITE" sent to node A gives simple "OK"
      When a client sends "SET hello 2" to node A and waits
      Then there is no answer yet
      And "GET hello" sent to node A gives bulk "1"
      When a client sends "CLIENT UNPAUSE" to node A
      Then within 1 node timeout the answer is simple "OK"

    @id:migration/pause/3 @must @since:6.2 @cmd:client-pause @cmd:asking
    Scenario: A write after ASKING that had to wait for the end of a pause is served
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends "CLIENT PAUSE 1500 WRITE" to node B
      And a client sends the bytes "ASKING\r\n" to node B
      Then the answer is simple "OK"
      When the client sends the rest, "SET hello x\r\n"
      Then there is no answer yet
      And within 3 node timeouts the answer is simple "OK"

    @id:migration/pause/2 @must @needs:no-password @cmd:client-pause
    Scenario: CLIENT PAUSE delays reads and writes, and ends by itself
      Given a cluster of 1 primary
      And key "hello" holds "1"
      When a client sends "CLIENT PAUSE 1500" to node A
      And a client sends the bytes "GET hello\r\nINCR hello\r\n" to node A
      Then there is no answer yet
      And within 3 node timeouts the answer is bulk "1"
      When the client sends the rest, "GET hello\r\n"
      Then the answer is integer 2
      And "GET hello" sent to node A gives bulk "2"
