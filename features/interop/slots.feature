@area:interop
Feature: Interoperability: slot migration
  A migrated key keeps its value and its time to live, whichever servers dump and restore it.
  Source: MIGRATE; Redis Cluster specification, "Live reconfiguration".

  Rule: Values and times to live survive a migration in both directions

    @id:interop/slots/1 @must @cmd:migrate @cmd:ttl
    Scenario Outline: Keys keep their times to live when a slot migrates from <from> to <to> and back
      Given a cluster of 3 primaries with 1 replica each
      And key "<key>" holds "world" and expires in 1000 seconds
      And key "{<key>}forever" holds "x"
      When slots <slot>-<slot> are moved from node <from> to node <to>
      Then within 3 node timeouts every node names <to> as the owner of slot <slot>
      And a client sends to node <to>:
        | command             | reply                          |
        | GET <key>           | bulk "world"                   |
        | PTTL <key>          | integer from 900000 to 1000000 |
        | TTL {<key>}forever  | integer -1                     |
      And within 3 node timeouts the key counts of nodes <to>, <to>1 are 2
      And within 3 node timeouts the key counts of nodes <from>, <from>1 are 0
      When slots <slot>-<slot> are moved from node <to> to node <from>
      Then within 3 node timeouts every node names <from> as the owner of slot <slot>
      And a client sends to node <from>:
        | command             | reply                          |
        | GET <key>           | bulk "world"                   |
        | PTTL <key>          | integer from 900000 to 1000000 |
        | TTL {<key>}forever  | integer -1                     |
      And within 3 node timeouts the key counts of nodes <to>, <to>1 are 0
      And within 3 node timeouts the key counts of nodes <from>, <from>1 are 2
      And no node has an open slot

      Examples:
        | from | to | key   | slot |
        | A    | B  | hello | 866  |
        | B    | C  | world | 9059 |

    @id:interop/slots/2 @must @cmd:migrate
    Scenario: No acknowledged write is lost while slots migrate from B to A
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 1000 keys of slots 5461-5760
      And 4 clients write to and read from those slots without pause
      When slots 5461-5760 are moved from node B to node A
      And the clients stop
      Then every acknowledged write is stored exactly once
      And no client read an older value than one it had seen acknowledged
      And the clients saw ASK or MOVED
      And the keys of slots 5461-5760 are stored on node A and nowhere else
      And within 3 node timeouts every node assigns slots 0-5760 to A, 5761-10922 to B, 10923-16383 to C
      And within 5 node timeouts each replica holds as many keys as its primary
      And no node has an open slot

  Rule: While a slot is open, clients find the keys that have moved by ASK

    @id:interop/slots/3 @must @cmd:migrate @cmd:asking
    Scenario Outline: While a slot migrates from <from> to <to>, clients find the migrated key with ASK
      Given a cluster of 3 primaries
      And key "<key>" holds "stays"
      And key "{<key>}moves" holds "moved"
      And slot <slot> is migrating from node <from> to node <to>
      When node <from> migrates key "{<key>}moves" to node <to>
      And a client sends to node <from>:
        | command                    | reply                          |
        | GET <key>                  | bulk "stays"                   |
        | GET {<key>}moves           | error "ASK <slot> <<to>.addr>" |
        | MGET <key> {<key>}moves    | an error that begins with "TRYAGAIN" |
      And a client sends to node <to>:
        | command                    | reply                              |
        | GET {<key>}moves           | error "MOVED <slot> <<from>.addr>" |
        | ASKING                     | simple "OK"                        |
        | GET {<key>}moves           | bulk "moved"                       |
        | ASKING                     | simple "OK"                        |
        | MGET <key> {<key>}moves    | an error that begins with "TRYAGAIN" |
      Then CLUSTER NODES on node <from> shows slot <slot> migrating to <to>
      And CLUSTER NODES on node <to> shows slot <slot> importing from <from>

      Examples:
        | from | to | key   | slot |
        | A    | B  | hello | 866  |
        | B    | A  | world | 9059 |

  Rule: Values of every type survive a migration

    @id:interop/slots/4 @must @since:7.0 @cmd:migrate
    Scenario Outline: Keys of every type survive a migration from <from> to <to> and back
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 300 keys of every kind of slots <slots>, some of which expire
      When slots <slots> are moved from node <from> to node <to>
      Then within 3 node timeouts every node names <to> as the owner of slot <slot>
      And each key has the value and the expiry it had, and is stored only on the owner of its slot
      And within 5 node timeouts each replica holds the same data as its primary
      When slots <slots> are moved from node <to> to node <from>
      Then within 3 node timeouts every node names <from> as the owner of slot <slot>
      And each key has the value and the expiry it had, and is stored only on the owner of its slot
      And within 5 node timeouts each replica holds the same data as its primary
      And no node has an open slot

      Examples:
        | from | to | slots     | slot |
        | A    | B  | 860-869   | 866  |
        | B    | A  | 9050-9059 | 9059 |

  Rule: redis-cli --cluster fix repairs an interrupted migration without losing or duplicating a key

    @id:interop/slots/5 @must @since:7.0 @needs:redis-cli @needs:kill @needs:restart @cmd:migrate
    Scenario Outline: redis-cli --cluster fix repairs a migration from <from> to <to> after <killed> is killed
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 200 keys of every kind of slots <slot>-<slot>, some of which expire
      And slot <slot> is migrating from node <from> to node <to>
      And node <from> migrates a third of the keys of slot <slot> to node <to>
      And every replica is in sync
      When node <killed> is killed
      Then within 10 node timeouts every running node lists <killed>1 as a primary
      When node <killed> is restarted
      Then within 15 node timeouts every node lists <killed> as a replica of <killed>1
      When redis-cli runs "--cluster fix <C.addr>"
      Then redis-cli succeeds
      And within 5 node timeouts every node gives the same ids, addresses, roles and slots in CLUSTER NODES
      And within 5 node timeouts every node reports cluster_state "ok"
      And no primary has an open slot
      And each key has the value and the expiry it had, and is stored only on the owner of its slot
      And within 10 node timeouts each replica holds the same data as its primary
      And within 5 node timeouts redis-cli --cluster check of every running node finds nothing wrong

      Examples:
        | killed | from | to | slot |
        | A      | A    | B  | 866  |
        | B      | A    | B  | 866  |
        | A      | B    | A  | 9059 |
        | B      | B    | A  | 9059 |
