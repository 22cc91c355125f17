@area:redirection
Feature: Clients that wait while other things happen
  A client that waits is served or sent on once, and its connection is afterwards as it was before.
  Source: blocked.c of Redis; clusterRedirectBlockedClientIfNeeded in cluster.c.

  Rule: A client that waits is served once, and as if it had asked at that moment

    @id:redirection/waiting/1 @must @since:7.0 @cmd:blpop @cmd:client-reply @cmd:acl-setuser
    Scenario: Clients that name a key twice, have no replies or have a user with rules each take one element
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command                                     | reply       |
        | admin  | ACL SETUSER worker on >secret ~queue +blpop | simple "OK" |
        | user   | AUTH worker secret                          | simple "OK" |
      And clients send to node A one after the other, and wait:
        | client | command             |
        | twice  | BLPOP queue queue 0 |
      And clients send to node A:
        | client | command       | reply       |
        | user   | BLPOP queue 0 | nothing yet |
      Then within 2 node timeouts INFO clients on node A says:
        | field           | value |
        | blocked_clients | 2     |
      When clients send to node A:
        | client | command         | reply                          |
        | admin  | RPUSH queue a   | integer 1                      |
        | twice  |                 | array [bulk "queue", bulk "a"] |
        | admin  | RPUSH queue b c | integer 2                      |
        | user   |                 | array [bulk "queue", bulk "b"] |
        | admin  | LPOP queue                   | bulk "c"                       |
        | twice  | BLPOP queue queue 0          | nothing yet                    |
        | admin  | RPUSH queue d e              | integer 2                      |
        | twice  |                              | array [bulk "queue", bulk "d"] |
        | admin  | LPOP queue                   | bulk "e"                       |
        | quiet  | CLIENT REPLY OFF             | nothing yet                    |
        | quiet  | BLPOP queue 0                | nothing yet                    |
        | admin  | RPUSH queue f                | integer 1                      |
        | quiet  | ECHO unheard                 | nothing yet                    |
        | quiet  | CLIENT REPLY ON              | simple "OK"                    |
        | admin  | ACL DELUSER worker           | integer 1                      |

    @id:redirection/waiting/2 @must @cmd:blpop @cmd:eval
    Scenario: A client that waits takes nothing from a list while a long script runs
      Given a cluster of 1 primary
      When clients send to node A one after the other, and wait:
        | client | command       |
        | waiter | BLPOP queue 0 |
      And a client sends to node A:
        | command | reply |
        | EVAL "redis.call('RPUSH', KEYS[1], 'a') for i = 1, 4e6 do end return redis.call('LSET', KEYS[1], 0, 'b')" 1 queue | simple "OK" |
      Then within 2 node timeouts the clients that wait are answered:
        | answer                         | client |
        | array [bulk "queue", bulk "b"] | waiter |

    @id:redirection/waiting/3 @must @since:7.0 @cmd:xreadgroup @cmd:client-kill
    Scenario: A client that waits in a group is told that the stream is gone, also after another one was killed
      Given a cluster of 1 primary
      And "XGROUP CREATE hello g 0 MKSTREAM" sent to node A gives simple "OK"
      When clients send to node A one after the other, and wait:
        | client | command                                       |
        | killed | XREADGROUP GROUP g one BLOCK 0 STREAMS hello > |
        | other  | XREADGROUP GROUP g two BLOCK 0 STREAMS hello > |
      And clients send to node A:
        | client | command                        | reply                                              |
        | admin  | CLIENT KILL ID <killed.client> | integer 1                                          |
        | killed |                                | the end of the connection                          |
        | admin  | DEL hello                      | integer 1                                          |
        | other  |                                | an error that begins with "NOGROUP" or "UNBLOCKED" |

    @id:redirection/waiting/4 @must @since:7.0 @cmd:blmove @cmd:client-tracking
    Scenario: A client that waits and then changes a key that it caches gets the invalidation after its reply
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command                        | reply                                  |
        | mover  | HELLO 3                        | a RESP3 map where "proto" is integer 3 |
        | mover  | CLIENT TRACKING ON             | simple "OK"                            |
        | mover  | LLEN {k}2                      | integer 0                              |
        | mover  | BLMOVE {k}1 {k}2 LEFT LEFT 0   | nothing yet                            |
        | writer | RPUSH {k}1 a                   | integer 1                              |
        | mover  |                                | bulk "a"                               |
        | mover  |                                | push [bulk "invalidate", array [bulk "{k}2"]] |

    @id:redirection/waiting/5 @should @since:7.0 @needs:config @cmd:blmpop @cmd:slowlog-get
    Scenario: SLOWLOG counts the time in which a client that has waited is served
      No machine takes 100000 elements from a list and writes them in 100 microseconds.

      Given a cluster of 1 primary
      And "slowlog-log-slower-than" is set to "100" on node A
      And "SLOWLOG RESET" sent to node A gives simple "OK"
      When clients send to node A one after the other, and wait:
        | client | command                              |
        | waiter | BLMPOP 0 1 {k}2 LEFT COUNT 100000    |
      And a client sends to node A:
        | command | reply |
        | EVAL "local t = {} for i = 1, 1000 do t[i] = 'x' end for i = 1, 100 do redis.call('RPUSH', KEYS[1], unpack(t)) end" 1 {k}2 | null |
        | EVAL "for _, e in ipairs(redis.call('SLOWLOG', 'GET', '-1')) do if e[4][1] == 'BLMPOP' then return 1 end end" 0 | integer 1 |

    @id:redirection/waiting/10 @must @since:7.2 @cmd:blpop @cmd:info
    Scenario: What a client takes after it has waited counts as a change since the last save
      Given a cluster of 1 primary
      And INFO persistence on node A is noted
      When clients send to node A one after the other, and wait:
        | client | command       |
        | waiter | BLPOP queue 0 |
      And a client sends "RPUSH queue a" to node A
      Then INFO persistence on node A has risen by:
        | field                       | value |
        | rdb_changes_since_last_save | 2     |

    @id:redirection/waiting/11 @must @since:7.0 @cmd:client-reply @cmd:wait @cmd:migrate @cmd:save @cmd:client-unblock
    Scenario: After CLIENT REPLY OFF, requests that have to wait get no reply either
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "old"
      And every replica is in sync
      When clients send to node A:
        | client | command                                      | reply       |
        | quiet  | CLIENT REPLY OFF                             | nothing yet |
        | quiet  | SET hello x                                  | nothing yet |
        | quiet  | WAIT 1 0                                     | nothing yet |
        | quiet  | MIGRATE 127.0.0.1 <unused.port> hello 0 1000 | nothing yet |
        | quiet  | SAVE                                         | nothing yet |
        | quiet  | CLUSTER SAVECONFIG                           | nothing yet |
        | quiet  | DEL hello                                    | nothing yet |
        | quiet  | BLPOP queue 0                                | nothing yet |
      And within 5 node timeouts "EXISTS hello" sent to node A gives integer 0
      And within 5 node timeouts "CLIENT UNBLOCK <quiet.client> ERROR" sent to node A gives integer 1
      Then clients send to node A:
        | client | command         | reply        |
        | quiet  | CLIENT REPLY ON | simple "OK"  |
        | quiet  | ECHO heard      | bulk "heard" |

    @id:redirection/waiting/12 @must @since:7.0 @cmd:blmove @cmd:client-tracking
    Scenario Outline: With <options>, a client that has waited is not told of its own change
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command                      | reply                                  |
        | mover  | HELLO 3                      | a RESP3 map where "proto" is integer 3 |
        | mover  | CLIENT TRACKING ON <options> | simple "OK"                            |
        | mover  | LLEN {k}2                    | integer 0                              |
        | mover  | BLMOVE {k}1 {k}2 LEFT LEFT 0 | nothing yet                            |
        | writer | RPUSH {k}1 a                 | integer 1                              |
        | mover  |                              | bulk "a"                               |
        | mover  | ECHO quiet                   | bulk "quiet"                           |

      Examples:
        | options                  |
        | NOLOOP                   |
        | NOLOOP BCAST PREFIX {k}2 |

  Rule: A client that waits for a key is sent on when its slot is gone, and nothing else changes

    @id:redirection/waiting/6 @must @cmd:blpop @cmd:wait @cmd:subscribe
    Scenario: A subscriber that waits is redirected and then gets messages, while a client in WAIT goes on waiting
      Given a cluster of 2 primaries
      When clients send to node A one after the other, and wait:
        | client | command  |
        | writer | WAIT 1 0 |
      And clients send to node A:
        | client | command        | reply                                            |
        | popper | HELLO 3        | a RESP3 map where "proto" is integer 3           |
        | popper | SUBSCRIBE news | push [bulk "subscribe", bulk "news", integer 1] |
        | popper | BLPOP hello 0  | nothing yet                                      |
      And a client sends to node B:
        | command                              | reply       |
        | CLUSTER SETSLOT 866 IMPORTING <A.id> | simple "OK" |
        | CLUSTER SETSLOT 866 NODE <B.id>      | simple "OK" |
      And clients send to node A:
        | client | command | reply                      |
        | popper |         | error "MOVED 866 <B.addr>" |
      And a client sends "PUBLISH news x" to node B
      And clients send to node A:
        | client | command | reply                                        |
        | popper |         | push [bulk "message", bulk "news", bulk "x"] |
        | writer |         | nothing yet                                  |

    @id:redirection/waiting/7 @must @since:7.2 @cmd:xreadgroup @cmd:cluster-delslots
    Scenario: A client that waits in a group hears of the slot, not of the stream, if both are gone
      Given a cluster of 1 primary
      And "XGROUP CREATE hello g 0 MKSTREAM" sent to node A gives simple "OK"
      When clients send to node A one after the other, and wait:
        | client | command                                       |
        | reader | XREADGROUP GROUP g me BLOCK 0 STREAMS hello > |
      And a client sends to node A in one pipeline:
        | command              | reply       |
        | CLUSTER DELSLOTS 866 | simple "OK" |
        | FLUSHALL             | simple "OK" |
      Then within 2 node timeouts the clients that wait are answered:
        | answer                                  | client |
        | an error that begins with "CLUSTERDOWN" | reader |
      When a client sends "CLUSTER ADDSLOTS 866" to node A

    @id:redirection/waiting/8 @must @needs:tls @cmd:blpop
    Scenario: A client with TLS that waits is redirected to the TLS port, although the nodes have plain ports too
      Given a cluster of 2 primaries
      And every node also accepts clients in plain text
      And within 5 node timeouts CLUSTER NODES on node A gives clients by TLS the TLS port of every node, and those in plain text the other
      When a client sends "BLPOP hello 0" to node A and waits
      Then there is no answer yet
      When slots 866-866 are moved from node A to node B
      Then within 3 node timeouts the answer is error "MOVED 866 <B.addr>"

    @id:redirection/waiting/9 @must @needs:atomic-moves @needs:proxy @cmd:set
    Scenario: A source that has not heard of the end of an atomic migration takes no write for the slot
      Given a cluster of 2 primaries
      And key "hello" holds "old"
      When all frames from node B to node A are lost
      And an atomic move of slots 866-866 from node A to node B begins
      Then within 5 node timeouts node B names B as the owner of slot 866
      When a client sends "SET hello new" to node A and waits
      And all network faults are removed
      Then within 5 node timeouts the answer is error "MOVED 866 <B.addr>"
