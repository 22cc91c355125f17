@area:clients @compat
Feature: What clients see of planned changes
  Each server makes these changes in its own way: with Redis's commands, or through its adapter. ASK may be used, and
  need not be.
  Source: Redis Cluster specification, "Live reconfiguration", "Clients connections and redirection handling" and
  "Write safety".

  Rule: After a slot has moved, its keys are at the new owner, and every node says so

    @id:clients/moved/1 @must
    Scenario: The old owner of a slot answers MOVED, and the new one has the keys
      Given a cluster of 3 primaries
      And key "hello" holds "1"
      When slots 866-866 are moved from node A to node B
      Then "GET hello" sent to node A gives error "MOVED 866 <B.addr>"
      And "SET hello 2" sent to node A gives error "MOVED 866 <B.addr>"
      And "GET hello" sent to node B gives bulk "1"
      And within 5 node timeouts "GET hello" sent to node C gives error "MOVED 866 <B.addr>"

    @id:clients/moved/2 @must @cmd:cluster-slots
    Scenario: CLUSTER SLOTS and CLUSTER NODES show slots that have moved
      Given a cluster of 3 primaries
      When slots 100-102 are moved from node A to node C
      Then within 5 node timeouts every node assigns slots 0-99 and 103-5460 to A, 5461-10922 to B, 100-102 and 10923-16383 to C
      And CLUSTER SLOTS on every node names each slot once, with the owner that CLUSTER NODES names

    @id:clients/moved/3 @must
    Scenario: A key keeps its time to live when its slot moves
      Given a cluster of 3 primaries
      And key "hello" holds "1" and expires in 1000 seconds
      And key "{hello}2" holds "2"
      And key "{hello}3" holds "3" and expires in 1000 seconds
      And key "{hello}4" holds "4"
      When slots 866-866 are moved from node A to node B
      Then "TTL hello" sent to node B gives integer from 800 to 1001
      And "TTL {hello}2" sent to node B gives integer -1
      And "TTL {hello}3" sent to node B gives integer from 800 to 1001
      And "TTL {hello}4" sent to node B gives integer -1

    @id:clients/moved/4 @must
    Scenario: A key that is deleted at the new owner does not return when the slot moves back
      Given a cluster of 3 primaries
      And keys "hello", "{hello}2" hold "1"
      And slots 866-866 are moved from node A to node B
      And "DEL hello" sent to node B gives integer 1
      And "SET {hello}2 2" sent to node B gives simple "OK"
      When slots 866-866 are moved from node B to node A
      Then "GET hello" sent to node A gives null
      And "GET {hello}2" sent to node A gives bulk "2"

    @id:clients/moved/5 @must
    Scenario: No acknowledged write is lost while slots move
      Given a cluster of 3 primaries
      And a cluster client writes 200 keys of slots 0-19
      And 8 clients read and overwrite those keys without pause
      And within 5 node timeouts every key is written again
      When slots 0-19 are moved from node A to node B
      Then within 5 node timeouts every key is written again
      When the clients stop
      Then no acknowledged write is lost
      And no client read an older value than one it had seen acknowledged
      And the clients saw ASK or MOVED

    @id:clients/moved/6 @must @cmd:readonly
    Scenario: The replica of the new owner serves the keys of a slot that has moved
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "1"
      When slots 866-866 are moved from node A to node B
      Then within 10 node timeouts a read-only client of node B1 reads "1" from key "hello"
      And within 5 node timeouts "GET hello" sent to node A1 gives error "MOVED 866 <B.addr>"

    @id:clients/moved/7 @must @since:7.0 @cmd:ssubscribe
    Scenario: Subscribers of a shard channel are unsubscribed when its slot has moved
      Given a cluster of 3 primaries with 1 replica each
      And a client subscribes to shard channel "hello" on node A
      And a client subscribes to shard channel "hello" on node A
      And a client subscribes to shard channel "hello" on node A1
      When slots 866-866 are moved from node A to node B
      Then within 3 node timeouts all subscribers are unsubscribed from shard channel "hello"

    @id:clients/moved/8 @must @since:7.0 @cmd:ssubscribe @cmd:spublish
    Scenario: Subscribers of a shard channel stay subscribed when another slot has moved
      Given a cluster of 3 primaries
      And a client subscribes to shard channel "hello" on node A
      When slots 867-867 are moved from node A to node B
      And a client sends "SPUBLISH hello message" to node A
      Then within 2 node timeouts the subscriber receives "message" on channel "hello"

    @id:clients/moved/9 @must
    Scenario: Clients that follow ASK and TRYAGAIN find every key while a large slot moves
      Given a cluster of 3 primaries
      And a cluster client writes 400 keys tagged "hello"
      And 8 clients read and overwrite those keys without pause
      And within 10 node timeouts every key is written again
      When slots 866-866 are moved from node A to node B
      And the clients stop
      Then no acknowledged write is lost
      And no client read an older value than one it had seen acknowledged

    @id:clients/moved/10 @must @cmd:multi @cmd:exec
    Scenario: A transaction that began before its slot moved writes nothing on the old owner
      Given a cluster of 3 primaries
      When another client sends to node A:
        | command     | reply           |
        | MULTI       | simple "OK"     |
        | SET hello 1 | simple "QUEUED" |
      And slots 866-866 are moved from node A to node B
      And another client sends "EXEC" to node A
      Then the key count of node A is 0

    @id:clients/moved/11 @must
    Scenario: The last slot moves like any other
      Given a cluster of 3 primaries
      And a cluster client writes 3 keys of slots 16383-16383
      When slots 16383-16383 are moved from node C to node A
      Then within 5 node timeouts every node assigns slots 0-5460 and 16383 to A, 5461-10922 to B, 10923-16382 to C
      And a cluster client reads every one of the keys back

  Rule: After a promotion, the old primary sends clients to the new one, which has every write

    @id:clients/promoted/1 @must
    Scenario: The old primary answers MOVED, and the new one accepts writes
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "1"
      When node A1 is promoted
      Then "SET hello 2" sent to node A gives error "MOVED 866 <A1.addr>"
      And "GET hello" sent to node B gives error "MOVED 866 <A1.addr>"
      And "INCR hello" sent to node A1 gives integer 2

    @id:clients/promoted/2 @must @cmd:cluster-slots @cmd:readonly
    Scenario: The old primary is a replica that clients find and read from
      Given a cluster of 3 primaries with 1 replica each
      And keys "hello", "world", "foo" hold "1"
      And every replica is in sync
      When node A1 is promoted
      And "SET hello 2" sent to node A1 gives simple "OK"
      Then within 10 node timeouts a read-only client of node A reads "2" from key "hello"
      And within 10 node timeouts CLUSTER SLOTS on every node names replica A after A1, B1 after B, C1 after C

    @id:clients/promoted/3 @must
    Scenario: No acknowledged write is lost in a promotion
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 120 keys
      And every replica is in sync
      And 12 clients read and overwrite those keys and retry after any error
      And within 5 node timeouts every key is written again
      When node A1 is promoted
      And node B1 is promoted
      And node C1 is promoted
      Then within 5 node timeouts every key is written again
      When the clients stop
      Then no acknowledged write is lost
      And no client read an older value than one it had seen acknowledged

  Rule: A node that has joined redirects clients until it gets slots

    @id:clients/joined/1 @must @cmd:cluster-slots
    Scenario: A new node knows the owner of every slot
      Given a cluster of 3 primaries and 1 new node
      When node D joins the cluster
      Then "GET hello" sent to node D gives error "MOVED 866 <A.addr>"
      And "SET foo 1" sent to node D gives error "MOVED 12182 <C.addr>"
      And CLUSTER SLOTS on every node names each slot once, with the owner that CLUSTER NODES names

    @id:clients/joined/2 @must
    Scenario: No acknowledged write is lost while a node joins and gets slots
      Given a cluster of 3 primaries and 1 new node
      And a cluster client writes 100 keys of slots 0-4
      And 3 clients read and overwrite those keys without pause
      And within 5 node timeouts every key is written again
      When node D joins the cluster
      And slots 0-4 are moved from node A to node D
      Then within 5 node timeouts every key is written again
      When the clients stop
      Then no acknowledged write is lost
      And within 5 node timeouts every node names D as the owner of slot 4

  Rule: A node that restarts has its place in the cluster again

    @id:clients/restarted/1 @must @needs:restart
    Scenario: A restarted primary serves its slots, and redirects for the others
      Given a cluster of 3 primaries
      When node A is restarted
      Then within 10 node timeouts "SET hello 1" sent to node A gives simple "OK"
      And "GET foo" sent to node A gives error "MOVED 12182 <C.addr>"
      And within 10 node timeouts every node gives the same ids, addresses, roles and slots in CLUSTER NODES

    @id:clients/restarted/2 @must @needs:restart @cmd:readonly
    Scenario: No key is lost when the nodes of a shard restart in turn, each as the replica
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 100 keys of slots 0-999
      When node A1 is restarted
      And every replica is in sync
      And within 10 node timeouts every node reports cluster_state "ok"
      And within 10 node timeouts every node lists nodes A, A1, B, B1, C, C1 as connected
      And node A1 is promoted
      And node A is restarted
      And "SET hello 1" sent to node A1 gives simple "OK"
      Then within 20 node timeouts a read-only client of node A reads "1" from key "hello"
      And a cluster client reads every one of the keys back
