@area:failure
Feature: Failover
  A replica of a failed primary requests the votes of the other primaries, and takes over the slots.
  Source: Redis Cluster specification, "Replica election and promotion".

  Rule: A replica takes over the slots of its failed primary

    @id:failure/failover/1 @must @core @needs:kill
    Scenario: A replica takes over from its killed primary, and accepts writes
      Given a cluster of 3 primaries with 1 replica each
      And key "foo" holds "before"
      And every replica is in sync
      When node C is killed
      Then within 5 node timeouts "SET {foo}after 1" sent to node C1 gives simple "OK"
      And a client sends "GET foo" to node C1
      And the reply is bulk "before"
      And within 3 node timeouts every running node names C1 as the owner of slot 12182
      And within 3 node timeouts every running node reports cluster_state "ok"

    @id:failure/failover/12 @must @needs:kill @cmd:cluster-delslots
    Scenario: A primary that knows no owner of one of the slots still votes for the replica
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "CLUSTER DELSLOTS 866" to node B
      Then the reply is simple "OK"
      When node A is killed
      Then within 8 node timeouts every running node names A1 as the owner of slot 866

    @id:failure/failover/2 @must @core @needs:kill
    Scenario: After a failover, the other nodes redirect clients to the new primary
      Given a cluster of 3 primaries with 1 replica each
      When node C is killed
      Then within 8 node timeouts "GET foo" sent to node A gives error "MOVED 12182 <C1.addr>"
      And within 2 node timeouts "GET foo" sent to node B gives error "MOVED 12182 <C1.addr>"
      And CLUSTER SLOTS on node A names C1 first for slot 12182

    @id:failure/failover/13 @must @core @needs:proxy @needs:kill @cmd:cluster-failover
    Scenario: A replica that has not synchronized with its new primary yet takes over if that fails too
      Given a cluster of 3 primaries with 2 replicas each
      And key "hello" holds "world"
      And every replica is in sync
      When replication between node A1 and node A2 is stalled
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 10 node timeouts every node lists A2 as a replica of A1
      When nodes A, A1 are killed together
      Then within 15 node timeouts every running node lists A2 as a primary
      And within 5 node timeouts "GET hello" sent to node A2 gives bulk "world"

    @id:failure/failover/15 @must @core @needs:kill @cmd:cluster-addslots
    Scenario: The slots of a failed primary cannot be assigned with CLUSTER ADDSLOTS
      Given a cluster of 3 primaries
      When node C is killed
      Then within 5 node timeouts nodes A, B mark node C as "fail"
      And "CLUSTER ADDSLOTS 12182" sent to node A gives error "ERR Slot 12182 is already busy"

    @id:failure/failover/14 @must @core @needs:proxy @needs:kill
    Scenario: A replica takes over although another replica that has failed had more data
      Given a cluster of 3 primaries with 2 replicas each
      And key "hello" holds "old"
      And every replica is in sync
      When replication between node A and node A2 is stalled
      And a client sends to node A:
        | command       | reply       |
        | SET hello new | simple "OK" |
        | WAIT 1 5000   | integer 1   |
      Then for 2 node timeouts "GET hello" sent to node A gives bulk "new"
      When nodes A, A1 are killed together
      Then within 15 node timeouts every running node lists A2 as a primary

    @id:failure/failover/3 @must @needs:kill
    Scenario: After a failover, the new primary has the greatest config epoch
      Given a cluster of 3 primaries with 1 replica each
      When node C is killed
      And within 8 node timeouts every running node names C1 as the owner of slot 12182
      Then within 2 node timeouts node C1 has the greatest config epoch
      And no two primaries that own slots have the same config epoch

    @id:failure/failover/4 @must @needs:kill @needs:restart
    Scenario: After a failover, the old primary returns as a replica and has the new data
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node C is killed
      And within 8 node timeouts every running node names C1 as the owner of slot 12182
      And a client sends "SET foo after" to node C1
      And node C is restarted
      Then within 10 node timeouts every node lists C as a replica of C1
      And within 15 node timeouts a read-only client of node C reads "after" from key "foo"

    @id:failure/failover/5 @must @core @needs:pause
    Scenario: After a failover, a primary that only hung becomes a replica of the new primary
      Given a cluster of 3 primaries with 1 replica each
      When node C is paused
      And within 8 node timeouts nodes A, B, C1 name C1 as the owner of slot 12182
      And node C is resumed
      Then within 10 node timeouts every node lists C as a replica of C1
      And within 3 node timeouts every node names C1 as the owner of slot 12182

    @id:failure/failover/6 @must @needs:kill @cmd:wait
    Scenario: After a failover, a write that WAIT has confirmed is still there
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends to node C:
        | command     | reply       |
        | SET foo kept | simple "OK" |
        | WAIT 1 5000 | integer 1   |
      And node C is killed
      Then within 8 node timeouts "GET foo" sent to node C1 gives bulk "kept"

    @id:failure/failover/7 @must @core @needs:kill
    Scenario: One of two replicas takes over, and the other becomes a replica of the new primary
      If both request votes at the same moment, each may get one. Then they retry after 4 node timeouts and a new delay,
      so this takes up to 5 node timeouts longer than with a single replica.

      Given a cluster of 3 primaries with 2 replicas each
      And every replica is in sync
      When node C is killed
      Then within 13 node timeouts exactly one of C1, C2 is a primary on every running node
      And within 5 node timeouts the other of C1, C2 is its replica on every running node

    @id:failure/failover/8 @must @needs:kill @needs:restart
    Scenario: After a failover, the old primary takes over when the new primary is killed
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node C is killed
      Then within 8 node timeouts every running node names C1 as the owner of slot 12182
      When node C is restarted
      Then within 10 node timeouts every node lists C as a replica of C1
      When a client sends "SET foo second" to node C1
      And within 15 node timeouts a read-only client of node C reads "second" from key "foo"
      And within 5 node timeouts every node reports cluster_state "ok"
      And node C1 is killed
      Then within 8 node timeouts every running node names C as the owner of slot 12182
      And within 3 node timeouts "GET foo" sent to node C gives bulk "second"

    @id:failure/failover/9 @must @needs:kill
    Scenario: When a primary and one of its two replicas are killed, the other replica takes over
      Given a cluster of 3 primaries with 2 replicas each
      And key "foo" holds "kept"
      And every replica is in sync
      When nodes C, C1 are killed together
      Then within 10 node timeouts every running node names C2 as the owner of slot 12182
      And within 3 node timeouts "GET foo" sent to node C2 gives bulk "kept"
      And within 3 node timeouts every running node reports cluster_state "ok"

    @id:failure/failover/10 @must @core @needs:kill @needs:proxy
    Scenario: Of two replicas the one with the newer data takes over
      Given a cluster of 3 primaries with 2 replicas each
      And every replica is in sync
      When node C is cut off from node C1
      And 100 keys in slot 12182 with values from 10 to 100 bytes
      And within 3 node timeouts the key count of node C2 is 100
      And node C is killed
      Then within 10 node timeouts every running node names C2 as the owner of slot 12182
      And each key is stored on node C2 with its value
      And node C1 has sent node A no auth-req

    @id:failure/failover/11 @must @core @needs:kill @cmd:cluster-replicate
    Scenario: A replica does not take over from a failed primary without slots
      Given a cluster of 3 primaries and 2 nodes without slots
      When a client sends "CLUSTER REPLICATE <D.id>" to node E
      Then within 5 node timeouts every node lists E as a replica of D
      And within 10 node timeouts INFO replication on node E says:
        | field              | value |
        | master_link_status | up    |
      When node D is killed
      Then within 5 node timeouts nodes A, B, C, E mark node D as "fail"
      And for 2 node timeouts node E is a replica

  Rule: CLUSTER FAILOVER replaces a primary on request; a plain one loses no acknowledged write

    @id:failure/manual/1 @must @core @cmd:cluster-failover
    Scenario: After a manual failover, the old primary is a replica and no write is lost
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "SET foo handed" to node C
      And a client sends "CLUSTER FAILOVER" to node C1
      Then the reply is simple "OK"
      And within 5 node timeouts every node names C1 as the owner of slot 12182
      And within 5 node timeouts every node lists C as a replica of C1
      And "GET foo" sent to node C1 gives bulk "handed"
      And "SET foo late" sent to node C gives error "MOVED 12182 <C1.addr>"

    @id:failure/manual/2 @must @cmd:cluster-failover
    Scenario: A primary refuses CLUSTER FAILOVER
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER FAILOVER" to node A
      Then the reply is error "ERR You should send CLUSTER FAILOVER to a replica"

    @id:failure/manual/3 @must @core @cmd:cluster-failover @needs:kill
    Scenario: CLUSTER FAILOVER FORCE replaces a killed primary
      Given a cluster of 3 primaries with 1 replica each
      And key "foo" holds "before"
      And every replica is in sync
      When node C is killed
      And a client sends "CLUSTER FAILOVER FORCE" to node C1
      Then the reply is simple "OK"
      And within 5 node timeouts every running node names C1 as the owner of slot 12182
      And "GET foo" sent to node C1 gives bulk "before"

    @id:failure/manual/4 @must @core @cmd:cluster-failover @needs:kill
    Scenario: CLUSTER FAILOVER TAKEOVER works without the majority of the primaries
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When nodes B, C are killed together
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node C1
      Then the reply is simple "OK"
      And within 5 node timeouts nodes A, A1, B1, C1 name C1 as the owner of slot 12182
      And node C1 has the greatest config epoch

    @id:failure/manual/16 @must @core @needs:kill @cmd:cluster-failover
    Scenario: CLUSTER FAILOVER TAKEOVER takes a config epoch greater than those of all known nodes
      The replica's primary has the least config epoch, and no other node is left to resolve a collision.

      Given a cluster of 3 primaries with 1 replica each
      When nodes A, B, C, B1, C1 are killed together
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then the reply is simple "OK"
      And CLUSTER INFO on node A1 says:
        | field                 | value |
        | cluster_current_epoch | 7     |
        | cluster_my_epoch      | 7     |

    @id:failure/manual/5 @must @cmd:cluster-failover
    Scenario: Invalid options of CLUSTER FAILOVER are refused
      Given a cluster of 3 primaries with 1 replica each
      When a client sends to node C1:
        | command                         | reply                    |
        | CLUSTER FAILOVER SOMEHOW        | error "ERR syntax error" |
        | CLUSTER FAILOVER FORCE TAKEOVER | an error that begins with "ERR" |
      Then every node lists C1 as a replica of C

    @id:failure/manual/6 @must @cmd:cluster-failover @needs:kill
    Scenario: CLUSTER FAILOVER without FORCE is refused when the primary has failed
      Given a cluster of 3 primaries with 1 replica each
      And "cluster-replica-no-failover" is set to "yes" on every node
      When node C is killed
      Then within 5 node timeouts nodes A, B, C1 mark node C as "fail"
      And "CLUSTER FAILOVER" sent to node C1 gives error "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE"
      And node C1 lists C1 as a replica of C

    @id:failure/manual/15 @must @cmd:cluster-failover @needs:kill
    Scenario: CLUSTER FAILOVER without FORCE is refused as soon as the replica has lost its primary
      Given a cluster of 3 primaries with 1 replica each
      When node C is killed
      Then within 1 node timeout "CLUSTER FAILOVER" sent to node C1 gives error "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE"

    @id:failure/manual/7 @must @cmd:cluster-failover @needs:kill
    Scenario: CLUSTER FAILOVER TAKEOVER restores a cluster that has lost the majority of its primaries
      Given a cluster of 3 primaries with 1 replica each
      And key "foo" holds "kept"
      And every replica is in sync
      When nodes B, C are killed together
      Then within 5 node timeouts node A reports cluster_state "fail"
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node B1
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node C1
      Then within 8 node timeouts every running node reports cluster_state "ok"
      And within 3 node timeouts every running node names B1 as the owner of slot 9059
      And "GET foo" sent to node C1 gives bulk "kept"
      And within 3 node timeouts no two primaries that own slots have the same config epoch

    @id:failure/manual/8 @must @cmd:cluster-failover
    Scenario: After two manual failovers, the first primary is the primary again
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "CLUSTER FAILOVER" to node C1
      Then within 5 node timeouts every node lists C as a replica of C1
      And within 15 node timeouts INFO replication on node C says:
        | field              | value |
        | master_link_status | up    |
      When a client sends "CLUSTER FAILOVER" to node C
      Then within 5 node timeouts every node lists C1 as a replica of C
      And within 3 node timeouts every node names C as the owner of slot 12182

    @id:failure/manual/17 @must @cmd:cluster-failover
    Scenario: A second CLUSTER FAILOVER during the first does not delay it
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "CLUSTER FAILOVER" to node A1
      And another client sends "CLUSTER FAILOVER FORCE" to node A1
      Then within 3 node timeouts every node lists A as a replica of A1
      And for 2 node timeouts every node lists A as a replica of A1

    @id:failure/manual/20 @must @needs:pause @needs:config @cmd:cluster-failover
    Scenario: A plain CLUSTER FAILOVER is refused while the primary is marked as failed
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on node A1
      When node A is paused
      Then within 5 node timeouts node A1 marks node A as "fail"
      And "CLUSTER FAILOVER" sent to node A1 gives error "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE"

    @id:failure/manual/18 @should @needs:config @cmd:cluster-failover
    Scenario: With cluster-slot-stats-enabled yes, a manual failover under load loses no write
      Given a cluster of 1 primary with 1 replica each where "cluster-slot-stats-enabled" is "yes"
      And every replica is in sync
      And 3 clients write to and read from 30 keys, and retry after any error
      And within 3 node timeouts every key is written again
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A1 as a primary
      And within 5 node timeouts every key is written again
      When the clients stop
      Then no acknowledged write is lost

    @id:failure/manual/19 @must @needs:config @cmd:cluster-failover
    Scenario: CLUSTER FAILOVER does not take longer with a long cluster-node-timeout
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-node-timeout" is set to "60000" on every node
      When a client sends "CLUSTER FAILOVER" to node A1
      Then the reply is simple "OK"
      And within 3 node timeouts every node names A1 as the owner of slot 0

    @id:failure/manual/9 @must @core @cmd:cluster-failover
    Scenario: After a manual failover, the old primary can take over with CLUSTER FAILOVER TAKEOVER
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "CLUSTER FAILOVER" to node C1
      Then within 5 node timeouts every node lists C as a replica of C1
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node C
      Then within 5 node timeouts every node names C as the owner of slot 12182
      And within 5 node timeouts every node lists C1 as a replica of C
      And node C has the greatest config epoch

    @id:failure/manual/10 @must @since:7.0 @cmd:cluster-failover @cmd:cluster-shards @cmd:cluster-slots @cmd:role
    Scenario: After a manual failover, CLUSTER SHARDS, SLOTS, REPLICAS and ROLE show the new roles
      Given a cluster of 1 primary with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      And CLUSTER SHARDS on every node gives node A the role bulk "master"
      And CLUSTER SLOTS on node A names A first for slot 866
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And CLUSTER SHARDS on every node gives node A1 the role bulk "master"
      And CLUSTER SHARDS on every node gives node A the role bulk "replica"
      And CLUSTER SLOTS on node A names A1 first for slot 866
      And "CLUSTER REPLICAS <A1.id>" sent to node A gives array of 1
      And "CLUSTER REPLICAS <A.id>" sent to node A1 gives error "ERR The specified node is not a master"
      And within 5 node timeouts "ROLE" sent to node A gives array [bulk "slave", bulk "<A1.ip>", integer <A1.port>, bulk "connected", anything]
      And within 5 node timeouts "ROLE" sent to node A1 gives array [bulk "master", anything, array [array [bulk "<A.ip>", bulk "<A.port>", anything]]]

    @id:failure/manual/11 @must @core @needs:config @cmd:cluster-failover
    Scenario: CLUSTER FAILOVER works on a replica with cluster-replica-no-failover yes
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on node A1
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A1 as a primary

    @id:failure/manual/12 @must @slow @needs:proxy @needs:pause @cmd:cluster-failover
    Scenario: If the replica hangs during a manual failover, the primary accepts writes again
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When replication between node A and node A1 is stalled
      And a client sends "SET hello 1" to node A
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 1 node timeout node A1 has sent node A a mfstart
      When node A1 is paused
      And a client sends "SET hello 2" to node A and waits
      Then there is no answer yet
      And within 10 node timeouts the answer is simple "OK"
      When node A1 is resumed
      And all network faults are removed
      Then within 10 node timeouts every replica is in sync with its primary
      And every node lists A1 as a replica of A

    @id:failure/manual/13 @must @core @slow @needs:proxy @needs:config @cmd:cluster-failover
    Scenario: CLUSTER FAILOVER FORCE works on a replica whose data is too old for an election
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "cluster-replica-validity-factor" is set to "1" on node A1
      And "repl-ping-replica-period" is set to "1" on node A1
      When replication between node A and node A1 is stalled
      Then for 4 node timeouts node A1 is a replica
      When a client sends "CLUSTER FAILOVER FORCE" to node A1
      Then within 3 node timeouts every node lists A1 as a primary

    @id:failure/manual/14 @must @core @needs:kill @cmd:cluster-failover
    Scenario: CLUSTER FAILOVER FORCE has no effect without the majority of the primaries
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When nodes B, C are killed together
      And a client sends "CLUSTER FAILOVER FORCE" to node C1
      Then the reply is simple "OK"
      And for 2 node timeouts node C1 is a replica

  Rule: A replica needs the votes of the majority of the primaries

    @id:failure/votes/1 @must @core @needs:kill @needs:pause
    Scenario: A replica that can only get one vote of three does not take over
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node C1 is paused
      And node C is killed
      And within 5 node timeouts nodes A, B mark node C as "fail"
      And node B is killed
      And node C1 is resumed
      Then for 4 node timeouts node C1 is a replica

    @id:failure/votes/2 @must @needs:kill @needs:proxy @needs:config
    Scenario: When two primaries of five are killed, their replicas take over with different epochs, and without a timeout
      The replicas begin together, and their requests are slow, so they may ask in the same epoch. With their long node
      timeout, an election that has to time out costs four minutes.

      Given a cluster of 5 primaries with 1 replica each
      And key "hello" holds "x"
      And key "world" holds "x"
      And every replica is in sync
      And "cluster-replica-no-failover" is set to "yes" on nodes A1, C1
      And "cluster-node-timeout" is set to "60000" on nodes A1, C1
      And auth-req frames from nodes A1, C1 to every node take half a node timeout longer
      When nodes A, C are killed together
      And within 5 node timeouts every running node marks nodes A, C as "fail"
      And "cluster-replica-no-failover" is set to "no" on nodes A1, C1
      Then within 6 node timeouts every running node lists A1 as a primary
      And within 4 node timeouts every running node lists C1 as a primary
      And within 3 node timeouts no two primaries that own slots have the same config epoch
      And within 3 node timeouts nodes B, D, E report cluster_state "ok"

    @id:failure/votes/5 @must @core @needs:kill @needs:pause @needs:restart @cmd:cluster-failover
    Scenario: A replica that has asked for votes still knows the epoch after a restart
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When nodes B1, C1 are killed together
      And node A is paused
      And node B is paused
      And node C is paused
      And a client sends "CLUSTER FAILOVER FORCE" to node A1
      Then within 2 node timeouts CLUSTER INFO on node A1 says:
        | field                 | value       |
        | cluster_current_epoch | from 7 to 9 |
      When node A1 is killed
      And node A1 is restarted
      Then CLUSTER INFO on node A1 says:
        | field                 | value       |
        | cluster_current_epoch | from 7 to 9 |
      When node A is resumed
      And node B is resumed
      And node C is resumed

    @id:failure/votes/6 @must @core @needs:proxy @needs:kill
    Scenario: A replica that got too few votes takes over with its next request
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When all frames from node A1 to node B are lost
      And node A is killed
      Then within 10 node timeouts CLUSTER INFO on node A1 says:
        | field                 | value       |
        | cluster_current_epoch | from 7 to 9 |
      When all network faults are removed
      Then within 15 node timeouts node A1 lists A1 as a primary

  Rule: A replica with cluster-replica-no-failover yes does not take over

    @id:failure/votes/3 @must @core @needs:kill @needs:config
    Scenario: With cluster-replica-no-failover yes, a replica does not take over
      Given a cluster of 3 primaries with 1 replica each where "cluster-replica-no-failover" is "yes"
      When node C is killed
      And within 5 node timeouts nodes A, B mark node C as "fail"
      Then for 3 node timeouts node C1 is a replica
      And every running node reports cluster_state "fail"

    @id:failure/votes/4 @must @needs:config
    Scenario: A replica with cluster-replica-no-failover yes is flagged as nofailover on every node
      Given a cluster of 3 primaries with 1 replica each
      When "cluster-replica-no-failover" is set to "yes" on node C1
      Then within 3 node timeouts every node flags node C1 as "nofailover"

    @id:failure/votes/7 @must @needs:config @needs:restart
    Scenario: A replica that restarts without cluster-replica-no-failover loses the flag nofailover
      Given a cluster of 1 primary with 1 replica each
      When "cluster-replica-no-failover" is set to "yes" on node A1
      And within 3 node timeouts every node flags node A1 as "nofailover"
      And a client sends "CLUSTER SAVECONFIG" to node A1
      And node A1 is restarted
      Then within 3 node timeouts every node does not flag node A1 as "nofailover"

  Rule: A replica that was disconnected from its primary for too long does not take over

    @id:failure/validity/2 @must @core @slow @needs:kill @needs:config @needs:proxy
    Scenario: A replica that was disconnected from its primary for a short time takes over
      The write counts as a sign of life. Without it, the last one can be ten seconds old.

      Given a cluster of 3 primaries with 1 replica each
      And "cluster-replica-validity-factor" is set to "1" on node C1
      And key "foo" holds "bar"
      And every replica is in sync
      When node C is cut off from node C1
      Then for 1 node timeout node C1 lists C1 as a replica of C
      When node C is killed
      Then within 8 node timeouts nodes A, B, C1 name C1 as the owner of slot 12182

    @id:failure/validity/1 @must @core @slow @needs:kill @needs:config @needs:proxy
    Scenario: A replica that was disconnected for too long takes over only with validity factor 0
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And "cluster-replica-validity-factor" is set to "1" on node C1
      And "repl-ping-replica-period" is set to "1" on node C1
      When node C is cut off from node C1
      And a client sends "SET foo unseen" to node C
      And for 4 node timeouts node C1 lists C1 as a replica of C
      And node C is killed
      Then within 5 node timeouts nodes A, B mark node C as "fail"
      And for 3 node timeouts node C1 is a replica
      When "cluster-replica-validity-factor" is set to "0" on node C1
      Then within 8 node timeouts nodes A, B, C1 name C1 as the owner of slot 12182
