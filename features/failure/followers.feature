@area:failure
Feature: A primary with replicas of different kinds
  Followers are clients that play replicas. They read and acknowledge only when the scenario says so, and so can be
  slow, silent or stuck.
  Source: replication.c of Redis (syncCommand, replconfCommand, replicationCron); WAIT; WAITAOF; SHUTDOWN.

  Rule: A program gets the snapshot in the form that it can read, and then the stream

    @id:failure/follower/1 @must @since:7.0 @needs:config @cmd:sync @cmd:psync @cmd:replconf
    Scenario: The stream follows a snapshot with its length at once, and one between marks after the first ACK
      Given a cluster of 1 primary
      And "repl-diskless-sync-delay" is set to "0" on node A
      And key "hello" holds "x"
      When follower old sends "SYNC" to node A
      Then follower old receives a snapshot with its length that has "hello"
      When follower new sends "REPLCONF capa eof capa psync2; PSYNC ? -1" to node A
      Then follower new receives a snapshot between two marks that has "hello"
      When follower new sends "REPLCONF ACK x" to node A
      And key "hello" holds "y"
      Then within 3 node timeouts follower old has received the writes:
        | command     |
        | SET hello y |
      And follower new has received the writes:
        | command |
      When follower new sends "REPLCONF ACK <offset>" to node A
      Then within 3 node timeouts follower new has received the writes:
        | command     |
        | SET hello y |

    @id:failure/follower/2 @must @since:7.0 @needs:config @cmd:psync @cmd:replconf
    Scenario: A snapshot without keys stands between marks even without repl-diskless-sync, and the stream follows it
      Given a cluster of 1 primary
      And "repl-diskless-sync" is set to "no" on node A
      And key "hello" holds "x"
      When follower feed sends "REPLCONF capa eof rdb-filter-only ""; PSYNC ? -1" to node A
      Then follower feed receives a snapshot between two marks that lacks "hello"
      And within 3 node timeouts INFO replication on node A says:
        | field  | value              |
        | slave0 | ...state=online... |
      When follower feed sends "REPLCONF ACK <offset>" to node A
      And key "hello" holds "y"
      Then within 3 node timeouts follower feed has received the writes:
        | command     |
        | SET hello y |

    @id:failure/follower/3 @must @since:7.0 @needs:config @cmd:psync @cmd:wait
    Scenario: A replica that waits for a snapshot does not count for WAIT, and its marks go to none that cannot read them
      Given a cluster of 1 primary
      And "repl-diskless-sync-delay" is set to "600" on node A
      And key "hello" holds "x"
      When follower new sends "REPLCONF capa eof; PSYNC ? -1" to node A
      Then within 3 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 1     |
      When a client sends the bytes "WAIT 0 0\r\n" to node A
      Then the answer is integer 0
      When follower old sends "CLIENT REPLY SKIP; CONFIG SET repl-diskless-sync-delay 0; PSYNC ? -1" to node A
      Then follower old receives a snapshot with its length that has "hello"

    @id:failure/follower/4 @should @needs:config @needs:hexpire @cmd:psync @cmd:replconf
    Scenario: A replica that announces version 9 of Valkey gets fields with a time to live in the format of Valkey
      The hash is stored with the type 22, which is followed by the length of the key and the key.

      Given a cluster of 1 primary
      And "repl-diskless-sync-delay" is set to "0" on node A
      When a client sends to node A:
        | command                       | reply             |
        | HSET hello a 1                | integer 1         |
        | HEXPIRE hello 1000 FIELDS 1 a | array [integer 1] |
      And follower valkey sends "REPLCONF version 9.0.0 capa eof; PSYNC ? -1" to node A
      Then follower valkey receives a snapshot between two marks that has "\x16\x05hello"

    @id:failure/follower/5 @should @needs:config @cmd:cluster-replicate @cmd:xadd
    Scenario: A new replica gets the idempotent producers of a stream with the snapshot
      Given a cluster of 1 primary and 1 node without slots
      And "stream-idmp-duration" is set to "1000" on node A
      And "XADD hello IDMP producer 1 * a 1" sent to node A gives anything
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 12 node timeouts the key count of node B is 1
      When a client sends to node B:
        | command            | reply                                  |
        | READONLY           | simple "OK"                            |
        | XINFO STREAM hello | a map where "iids-tracked" is integer 1 |

  Rule: After repl-timeout, a primary closes only the links of replicas whose turn it is

    @id:failure/follower/6 @must @since:7.0 @needs:config @cmd:sync @cmd:psync
    Scenario: A primary keeps replicas that acknowledge, that have used SYNC, or that wait for their snapshot
      The silent replica comes last. So when its link is closed, repl-timeout has passed for all of them.

      Given a cluster of 1 primary with 1 replica each
      And "rdbcompression" is set to "no" on node A
      And "repl-diskless-sync-delay" is set to "0" on node A
      And 3 keys in slot 866 with values from 100000 to 100000 bytes
      And every replica is in sync
      And "CONFIG RESETSTAT" sent to node A gives simple "OK"
      When follower old sends "SYNC" to node A
      Then follower old receives a snapshot with its length that lacks "none of the keys"
      When "rdb-key-save-delay" is set to "30000000" on node A
      And follower slow sends "REPLCONF capa eof; PSYNC ? -1" to node A
      Then follower slow receives the first 50000 bytes of its snapshot
      When "repl-diskless-sync-delay" is set to "600" on node A
      And follower next sends "REPLCONF capa eof; PSYNC ? -1" to node A
      And follower silent continues at the end of the stream of node A
      And "repl-timeout" is set to "2" on node A
      Then within 8 node timeouts the link of follower silent is closed
      And the link of follower old is open
      And the link of follower slow is open
      And the link of follower next is open
      And follower next receives an empty line
      And INFO stats on node A says:
        | field           | value |
        | sync_partial_ok | 1     |
      When follower late continues at the end of the stream of node A
      Then node A counts the lag of follower late from its PSYNC

    @id:failure/follower/7 @must @since:7.0 @needs:config @cmd:psync
    Scenario: A replica may pause while it reads a large snapshot, but not for longer than repl-timeout
      The snapshot is larger than the buffers of a connection. The empty line for the second replica shows that the
      primary has done its periodic work while the first one did not read.

      Given a cluster of 1 primary
      And "rdbcompression" is set to "no" on node A
      And "repl-diskless-sync-delay" is set to "600" on node A
      When a client sends to node A:
        | command                                                                         | reply |
        | EVAL "for i = 1, 48 do redis.call('SETRANGE', KEYS[1] .. i, 250000, 'x') end" 1 {k} | null  |
      And follower slow sends "PSYNC ? -1" to node A
      Then follower slow receives the first 20 bytes of its snapshot
      When follower stuck sends "REPLCONF capa eof; PSYNC ? -1" to node A
      Then follower stuck receives an empty line
      And follower slow receives a snapshot with its length that has "{k}48"
      When follower slow leaves
      And "repl-diskless-sync-delay" is set to "0" on node A
      Then follower stuck receives the first 20 bytes of its snapshot
      When "repl-timeout" is set to "1" on node A
      Then within 8 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 0     |

  Rule: WAIT and WAITAOF each end with the acknowledgement that they wait for

    @id:failure/follower/8 @must @since:7.2 @needs:config @cmd:wait @cmd:waitaof
    Scenario: WAIT and WAITAOF on one connection do not take over each other's conditions
      Given a cluster of 1 primary
      And "appendonly" is set to "yes" on node A
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When follower copy sends "PSYNC ? -1" to node A
      Then follower copy receives a snapshot with its length that lacks "hello"
      When clients send to node A:
        | client | command     | reply       |
        | writer | SET hello 1 | simple "OK" |
        | writer | WAIT 1 0    | nothing yet |
      And follower copy sends "REPLCONF ACK 1 FACK <offset>" to node A
      And clients send to node A:
        | client | command | reply       |
        | writer |         | nothing yet |
      And follower copy sends "REPLCONF ACK <offset>" to node A
      And clients send to node A:
        | client | command       | reply       |
        | writer |               | integer 1   |
        | writer | SET hello 2   | simple "OK" |
        | writer | WAITAOF 1 1 0 | nothing yet |
      And "appendonly" is set to "no" on node A
      And clients send to node A:
        | client | command       | reply                                   |
        | writer |               | an error that begins with "ERR WAITAOF" |
        | writer | SET hello 3   | simple "OK"                             |
        | writer | WAIT 1 0      | nothing yet                             |
        | other  | SET hello 4   | simple "OK"                             |
        | other  | WAITAOF 0 1 0 | nothing yet                             |
      And follower copy sends "REPLCONF ACK <offset> FACK -9999999999999999999" to node A
      And clients send to node A:
        | client | command | reply       |
        | writer |         | integer 1   |
        | other  |         | nothing yet |
      And follower copy sends "REPLCONF ACK <offset> FACK <offset>" to node A
      And clients send to node A:
        | client | command | reply                        |
        | other  |         | array [integer 0, integer 1] |

    @id:failure/follower/9 @must @needs:kill @cmd:wait @cmd:client-pause
    Scenario: An acknowledgement ends WAIT, even while all clients are paused
      Given a cluster of 1 primary
      When follower copy sends "PSYNC ? -1" to node A
      Then follower copy receives a snapshot with its length that lacks "hello"
      When clients send to node A:
        | client | command     | reply       |
        | writer | SET hello 1 | simple "OK" |
        | writer | WAIT 1 0    | nothing yet |
      Then within 2 node timeouts INFO clients on node A says:
        | field           | value |
        | blocked_clients | 1     |
      When a client sends "CLIENT PAUSE 60000" to node A
      And follower copy sends "REPLCONF ACK 999999999999" to node A
      And clients send to node A:
        | client | command | reply     |
        | writer |         | integer 1 |
      And node A is killed

  Rule: A primary that shuts down takes no writes while it waits for its replicas, and no requests while it saves

    @id:failure/follower/10 @must @since:7.0 @needs:config @cmd:shutdown
    Scenario: While SHUTDOWN waits for a replica, reads are answered, and writes wait until it is aborted
      Given a cluster of 1 primary
      And "shutdown-timeout" is set to "600" on node A
      When follower behind sends "PSYNC ? -1" to node A
      Then follower behind receives a snapshot with its length that lacks "hello"
      When key "hello" holds "1"
      And clients send to node A one after the other, and wait:
        | client | command         |
        | admin  | SHUTDOWN NOSAVE |
        | writer | SET hello 2     |
      And clients send to node A:
        | client | command        | reply                                              |
        | reader | GET hello      | bulk "1"                                           |
        | reader | SHUTDOWN ABORT | simple "OK"                                        |
        | admin  |                | an error that begins with "ERR Errors trying to SHUTDOWN" |
        | writer |                | simple "OK"                                        |
      Then INFO clients on node A says:
        | field           | value |
        | blocked_clients | 0     |

    @id:failure/follower/11 @should @since:7.0 @needs:config @needs:kill @cmd:shutdown
    Scenario: While SHUTDOWN saves the last snapshot, not even reads are answered
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2", "{k}3" hold "x"
      And "rdb-key-save-delay" is set to "30000000" on node A
      When a client sends the bytes "SHUTDOWN SAVE\r\n" to node A
      Then within 5 node timeouts node A does not answer
      When node A is killed

  Rule: A node whose history changes closes the links of its replicas, and has a backlog only while it needs one

    @id:failure/follower/12 @must @needs:config @cmd:cluster-reset @cmd:psync @cmd:info
    Scenario: A replica that is reset closes the links of its followers, and keeps the size of its backlog
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "repl-backlog-size" is set to "200000" on node A1
      When follower feed continues at the end of the stream of node A1
      And a client sends "CLUSTER RESET" to node A1
      Then within 3 node timeouts the link of follower feed is closed
      And INFO replication on node A1 says:
        | field             | value  |
        | repl_backlog_size | 200000 |

    @id:failure/follower/13 @must @core @cmd:info
    Scenario: A node that never had a replica has no backlog
      Given 2 nodes that do not know each other
      Then INFO replication on node A says:
        | field                          | value |
        | repl_backlog_active            | 0     |
        | repl_backlog_first_byte_offset | 0     |
