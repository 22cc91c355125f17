@area:failure
Feature: A replica that cannot apply what its primary sends
  A replica holds back the stream while its clients are paused, a script runs or a snapshot loads, and has none while
  its link is down. It says so, and afterwards has each write once.
  Source: replication.c and networking.c of Redis (processInputBuffer); ROLE; INFO; CLIENT PAUSE.

  Rule: A replica holds back the stream while clients are paused or a script runs, and then applies each write once

    @id:failure/held/1 @must @since:7.0 @needs:puppet @cmd:client-pause @cmd:info
    Scenario: A replica applies what it has read in a pause when that ends, and drops half a transaction with its link
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot between two marks in which "hello" is "0"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 8 node timeouts a read-only client of node B reads "0" from key "hello"
      When a client sends "CLIENT PAUSE 60000 WRITE" to node B
      And puppet X sends its replica "INCR hello"
      Then within 3 node timeouts INFO replication on node B says:
        | field                  | value |
        | slave_read_repl_offset | 1025  |
        | slave_repl_offset      | 1000  |
      When a client sends "CLIENT UNPAUSE" to node B
      Then within 3 node timeouts a read-only client of node B reads "1" from key "hello"
      When puppet X sends its replica "MULTI"
      And puppet X sends its replica "INCR hello"
      And puppet X answers PSYNC with CONTINUE
      And puppet X closes the link to its replica
      Then within 5 node timeouts the replica of puppet X has asked to continue and to repeat the last 2 commands
      When puppet X sends its replica "MULTI"
      And puppet X sends its replica "INCR hello"
      And puppet X sends its replica "EXEC"
      And puppet X sends its replica "SET {hello}2 x"
      Then within 3 node timeouts the key count of node B is 2
      And a read-only client of node B reads "2" from key "hello"

    @id:failure/held/12 @must @since:7.0 @needs:config @cmd:client-pause @cmd:client-kill
    Scenario: A paused replica whose link breaks applies a write once, although it receives it twice
      Given a cluster of 1 primary with 1 replica each
      And "repl-diskless-sync-delay" is set to "0" on node A
      And every replica is in sync
      When a client sends "CLIENT PAUSE 60000 WRITE" to node A1
      And a client sends to node A:
        | command                  | reply     |
        | INCR {k}1                | integer 1 |
        | WAIT 1 20                | integer 0 |
        | CLIENT KILL TYPE replica | integer 1 |
      Then within 5 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 1     |
      When a client sends "CLIENT UNPAUSE" to node A1
      And key "{k}2" holds "x"
      Then within 8 node timeouts a read-only client of node A1 reads "x" from key "{k}2"
      And a read-only client of node A1 reads "1" from key "{k}1"

    @id:failure/held/2 @must @since:7.0 @needs:config @cmd:eval_ro @cmd:script-kill
    Scenario: A long script on a replica sees no write that arrives while it runs
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "old"
      And every replica is in sync
      And "busy-reply-threshold" is set to "10" on node A1
      When clients send to node A1:
        | client | command                                                           | reply       |
        | script | READONLY                                                          | simple "OK" |
        | script | EVAL_RO "while redis.call('GET', KEYS[1]) == 'old' do end" 1 hello | nothing yet |
      Then within 3 node timeouts "PING" sent to node A1 gives an error that begins with "BUSY"
      When a client sends to node A:
        | command       | reply       |
        | SET hello new | simple "OK" |
        | WAIT 1 100    | integer 0   |
      And clients send to node A1:
        | client | command     | reply                                                 |
        | admin  | SCRIPT KILL | simple "OK"                                           |
        | script |             | an error that begins with "ERR Script killed by user" |
      Then within 3 node timeouts a read-only client of node A1 reads "new" from key "hello"

    @id:failure/held/3 @must @since:7.0 @needs:puppet @cmd:watch @cmd:exec
    Scenario: A replica acknowledges unasked, and a write to a key that stays expired stops no transaction
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot, and at once with "SET {hello}2 1 PXAT 1000"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      Then within 8 node timeouts the key count of node B is 2
      When a client sends to node B:
        | command        | reply       |
        | READONLY       | simple "OK" |
        | WATCH {hello}2 | simple "OK" |
      And puppet X sends its replica "INCR {hello}2"
      Then the replica of puppet X acknowledges every second
      When a client sends to node B:
        | command      | reply           |
        | MULTI        | simple "OK"     |
        | GET {hello}2 | simple "QUEUED" |
        | EXEC         | array [null]    |
      And puppet X sends its replica "DEL {hello}2"
      Then within 3 node timeouts the key count of node B is 1

  Rule: A replica reports its link as up only while it applies the stream

    @id:failure/held/4 @must @since:7.0 @needs:config @needs:kill @cmd:role @cmd:client-kill
    Scenario: A replica that loads a snapshot is not connected yet, and stops loading even if its primary is gone
      Given a cluster of 1 primary and 2 nodes without slots
      And "rdbcompression" is set to "no" on node A
      And "repl-diskless-sync-delay" is set to "0" on node A
      And 200 keys in slot 866 with values from 1100 to 1100 bytes
      And "loading-process-events-interval-bytes" is set to "1024" on nodes B, C
      And "key-load-delay" is set to "100000" on nodes B, C
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      And a client sends "CLUSTER REPLICATE <A.id>" to node C
      Then within 10 node timeouts INFO persistence on nodes B, C says:
        | field   | value |
        | loading | 1     |
      When a client sends to node B in one pipeline:
        | command                     | reply                                                                 |
        | ROLE                        | array [bulk "slave", anything, integer <A.port>, bulk "sync", integer -1] |
        | CLIENT KILL TYPE master     | integer 0                                                             |
        | CONFIG SET key-load-delay 0 | simple "OK"                                                           |
      Then within 5 node timeouts the key count of node B is 200
      When node A is killed
      And "key-load-delay" is set to "0" on node C
      Then within 5 node timeouts "PING" sent to node C gives simple "PONG"

    @id:failure/held/5 @must @since:7.0 @needs:config @cmd:cluster-replicate @cmd:config-set
    Scenario: A replica that loads a snapshot while it arrives reads faster as soon as key-load-delay is lower
      Given a cluster of 1 primary and 1 node without slots
      And "rdbcompression" is set to "no" on node A
      And "repl-diskless-sync-delay" is set to "0" on node A
      And "repl-diskless-load" is set to "swapdb" on node B
      And "loading-process-events-interval-bytes" is set to "1024" on node B
      And "key-load-delay" is set to "30000" on node B
      When a client sends to node A:
        | command                                                                                 | reply |
        | EVAL "for i = 1, 3000 do redis.call('SET', KEYS[1] .. i, string.rep('x', 99)) end" 1 {k} | null  |
      And a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 10 node timeouts "DBSIZE" sent to node B gives an error that begins with "LOADING"
      When "key-load-delay" is set to "0" on node B
      Then within 5 node timeouts the key count of node B is 3000

    @id:failure/held/6 @must @since:7.0 @needs:config @needs:no-password @cmd:client-kill @cmd:exec @cmd:cluster-failover
    Scenario: A replica that cannot log in has no link and no data, and can still take over and hand back
      Given a cluster of 1 primary and 1 node without slots
      And "masterauth" is set to "wrong" on node B
      And "repl-diskless-sync-delay" is set to "0" on node B
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 5 node timeouts INFO errorstats on node A says:
        | field         | value     |
        | errorstat_ERR | count=... |
      And within 3 node timeouts every node lists B as a replica of A
      And INFO replication on node B says:
        | field                          | value |
        | master_link_status             | down  |
        | master_link_down_since_seconds | -1    |
      When clients send to node B:
        | client | command                 | reply           |
        | admin  | CLIENT KILL TYPE master | integer 0       |
        | reader | MULTI                   | simple "OK"     |
        | reader | DBSIZE                  | simple "QUEUED" |
      And "replica-serve-stale-data" is set to "no" on node B
      And clients send to node B:
        | client | command                   | reply                                                                   |
        | reader | EXEC                      | an error that begins with "EXECABORT Transaction discarded because of: MASTERDOWN" |
        | admin  | CLUSTER FAILOVER TAKEOVER | simple "OK"                                                             |
      Then within 5 node timeouts every node lists A as a replica of B
      And within 8 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      And within 5 node timeouts "SET hello x" sent to node B gives simple "OK"
      When a client sends "CLUSTER FAILOVER" to node A
      Then within 5 node timeouts every node lists B as a replica of A

    @id:failure/held/7 @must @needs:tls @needs:pause @cmd:role @cmd:info
    Scenario: With TLS, a replica announces its TLS port, and is connecting until its primary answers the handshake
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      Then INFO replication on node A says:
        | field  | value                  |
        | slave0 | ...,port=<A1.port>,... |
      When node A is paused
      And a client sends "CLIENT KILL TYPE master" to node A1
      Then within 3 node timeouts "ROLE" sent to node A1 gives array [bulk "slave", anything, integer <A.port>, bulk "connecting", integer -1]
      When node A is resumed

    @id:failure/held/8 @must @since:7.2 @needs:tls @needs:config @needs:kill @cmd:info
    Scenario: A replica announces its plain port if it replicates without TLS, or has no TLS port
      Given a cluster of 1 primary and 2 nodes without slots
      And "repl-diskless-sync-delay" is set to "0" on node A
      And every node also accepts clients in plain text
      And within 5 node timeouts CLUSTER NODES on nodes B, C gives clients by TLS the TLS port of every node, and those in plain text the other
      And "tls-replication" is set to "no" on node B
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 5 node timeouts INFO replication on node A says:
        | field  | value                      |
        | slave0 | ...,port=<B.plainport>,... |
      When a client in plain text sends "CONFIG SET tls-port 0" to node C
      Then the reply is simple "OK"
      When a client in plain text sends "CLUSTER REPLICATE <A.id>" to node C
      Then within 5 node timeouts INFO replication on node A says:
        | field  | value                      |
        | slave1 | ...,port=<C.plainport>,... |
      When node C is killed

  Rule: A replica keeps to itself what its own clients do

    @id:failure/held/9 @must @since:7.0 @needs:config @cmd:flushall @cmd:psync
    Scenario: A write of a client on a writable replica does not enter the stream
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "replica-read-only" is set to "no" on node A1
      When a client follows the writes of node A1
      And "FUNCTION FLUSH" sent to node A1 gives simple "OK"
      And a client sends "SET hello x" to node A
      Then within 3 node timeouts the client has received the writes:
        | command     |
        | SET hello x |

    @id:failure/held/10 @must @core @needs:config @cmd:save @cmd:cluster-replicate
    Scenario: SAVE on a replica succeeds although the replica is told to follow a primary meanwhile
      Given a cluster of 1 primary with 1 replica each
      And keys "{k}1", "{k}2", "{k}3" hold "x"
      And every replica is in sync
      And "rdb-key-save-delay" is set to "100000" on node A1
      When a client sends the bytes "SAVE\r\n" to node A1
      And "CLUSTER REPLICATE <A.id>" sent to node A1 gives simple "OK"
      Then within 3 node timeouts the answer is simple "OK"

  Rule: A replica takes nothing from its primary before it has loaded its own file

    @id:failure/held/11 @must @since:7.0 @needs:config @needs:config-file @needs:kill @needs:stop @needs:restart
    Scenario: A replica that hears of a new primary while it loads its file ends up with the data of that primary
      Given a cluster of 1 primary with 2 replicas each
      And "rdbcompression" is set to "no" on node A2
      And "repl-diskless-sync-delay" is set to "0" on node A1
      And 1000 keys in slot 866 with values from 1100 to 1100 bytes
      And every replica is in sync
      When a client sends to node A2:
        | command                                                                    | reply       |
        | CONFIG SET key-load-delay 1000 loading-process-events-interval-bytes 1024 | simple "OK" |
        | CONFIG REWRITE                                                             | simple "OK" |
        | SAVE                                                                       | simple "OK" |
      And node A2 is stopped
      And node A is killed
      And a client sends to node A1:
        | command                   | reply       |
        | CLUSTER FAILOVER TAKEOVER | simple "OK" |
        | FLUSHALL                  | simple "OK" |
      Then within 5 node timeouts "SET hello x" sent to node A1 gives simple "OK"
      When node A2 is restarted
      Then within 10 node timeouts a read-only client of node A2 reads "x" from key "hello"
      And for 1 node timeout the key count of node A2 is 1
