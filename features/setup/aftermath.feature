@area:setup
Feature: What is left of a node's configuration after it has changed and the node is killed
  Source: CLUSTER RESET, CLUSTER FLUSHSLOTS, CLUSTER SET-CONFIG-EPOCH; clusterReset and clusterSaveConfig in Redis's
  cluster.c.

  Rule: Slots, epochs and a reset that were answered with OK are the same after a kill

    @id:setup/aftermath/1 @must @since:7.0 @needs:kill @needs:restart @cmd:cluster-addslotsrange @cmd:cluster-flushslots
    Scenario: A node that is killed after each change of its slots and epoch restarts with the last one
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                    | reply       |
        | CLUSTER SET-CONFIG-EPOCH 7 | simple "OK" |
        | CLUSTER ADDSLOTSRANGE 0 9  | simple "OK" |
      And node A is killed
      And node A is restarted
      Then node A assigns slots 0-9 to A
      When a client sends "CLUSTER DELSLOTS 5" to node A
      And node A is killed
      And node A is restarted
      Then node A assigns slots 0-4 and 6-9 to A
      When a client sends "CLUSTER FLUSHSLOTS" to node A
      And node A is killed
      And node A is restarted
      Then CLUSTER INFO on node A says:
        | field                  | value |
        | cluster_slots_assigned | 0     |
        | cluster_my_epoch       | 7     |
        | cluster_current_epoch  | 7     |
      When a client sends "CLUSTER RESET HARD" to node A
      And node A is killed
      And node A is restarted
      Then node A has another id than before
      And CLUSTER INFO on node A says:
        | field                  | value |
        | cluster_my_epoch       | 0     |
        | cluster_current_epoch  | 0     |

    @id:setup/aftermath/6 @must @since:7.0 @needs:append-only @needs:config @needs:restart @cmd:cluster-reset
    Scenario: A replica that was reset and has joined again is still a replica after a restart
      It restarts before its full synchronization, which would replace its append-only file.

      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      And "repl-diskless-sync-delay" is set to "3" on node A
      When the other nodes forget node A1
      And "CLUSTER RESET HARD" sent to node A1 gives simple "OK"
      And node A1 meets node A
      And node A1 is told to replicate node A as soon as it knows it
      And node A1 is restarted
      Then INFO replication on node A1 says:
        | field | value |
        | role  | slave |

  Rule: A reset closes open slots, and leaves settings and the node's own epoch

    @id:setup/aftermath/2 @must @since:7.0 @needs:config @needs:kill @needs:restart @cmd:cluster-reset @cmd:cluster-setslot
    Scenario: After a soft reset and a kill, a node knows only itself, has no open slot, and still has its host name
      Given a cluster of 1 primary and 1 node without slots
      And "cluster-announce-hostname" is set to "b.example" on node B
      When a client sends to node B:
        | command                            | reply       |
        | CLUSTER SETSLOT 5 IMPORTING <A.id> | simple "OK" |
        | CLUSTER RESET SOFT                 | simple "OK" |
      And the other nodes forget node B
      Then CLUSTER NODES on node B shows no open slot
      And CLUSTER NODES on node B gives node B the hostname bulk "b.example"
      When node B is killed
      And node B is restarted
      Then node B has the id it had before
      And CLUSTER NODES on node B shows no open slot
      And for 1 node timeout node B knows only itself
      And CLUSTER INFO on node B says:
        | field                 | value |
        | cluster_my_epoch      | 2     |
        | cluster_current_epoch | 2     |

    @id:setup/aftermath/3 @must @since:7.0 @cmd:cluster-reset @cmd:function-list
    Scenario: After a reset, a replica has neither the keys nor the functions of its primary
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      When a client sends to node A:
        | command                                                                                  | reply        |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}" | bulk "lib" |
        | WAIT 1 5000 | integer 1 |
      And a client sends "CLUSTER RESET" to node A1
      Then the key count of node A1 is 0
      And "FCALL one 0" sent to node A1 gives error "ERR Function not found"
      And "GET hello" sent to node A gives bulk "x"
      And "FCALL one 0" sent to node A gives integer 1

  Rule: Clients that wait are told when their node has no slots any more

    @id:setup/aftermath/4 @must @since:7.0 @cmd:cluster-flushslots @cmd:cluster-reset @cmd:blpop
    Scenario: FLUSHSLOTS and RESET on a primary end the wait of clients, and keep its functions
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                                         | reply      |
        | FUNCTION LOAD REPLACE "#!lua name=lib\nredis.register_function('one', function() return 1 end)" | bulk "lib" |
      And a client sends "BLPOP {k}1 0" to node A and waits
      And a client sends "CLUSTER FLUSHSLOTS" to node A
      Then within 3 node timeouts the answer is an error that begins with "CLUSTERDOWN"
      When a client sends "CLUSTER ADDSLOTSRANGE 0 16383" to node A
      Then within 5 node timeouts "GET {k}1" sent to node A gives null
      When a client sends "BLPOP {k}1 0" to node A and waits
      And a client sends "CLUSTER RESET" to node A
      Then within 3 node timeouts the answer is an error that begins with "CLUSTERDOWN"
      And "FCALL one 0" sent to node A gives integer 1

  Rule: What a lost slot has held counts no longer

    @id:setup/aftermath/5 @must @since:7.2 @needs:puppet @cmd:info
    Scenario: INFO keyspace does not count the keys of a lost slot, nor their times to live, on primary and replica
      Given a cluster of 1 primary with 1 replica each
      And a puppet X joins
      And keys "{hello}1", "foo", "{foo}2" hold "x"
      And key "hello" holds "x" and expires in 1000 seconds
      And key "{foo}3" holds "x" and expires in 1000 seconds
      And every replica is in sync
      When puppet X claims slot 866 with config epoch 99
      Then within 3 node timeouts INFO keyspace on nodes A, A1 says:
        | field | value                |
        | db0   | keys=3,expires=1,... |
