@area:bus
Feature: Claims
  Every PING and PONG states which slots its sender owns, and its config epoch, the version of this claim. The greater
  epoch wins. Here a puppet, a node that the suite simulates on the bus, makes arbitrary claims.
  Source: Redis Cluster specification, "Hash slots configuration propagation" and "UPDATE messages, a closer look".

  Rule: A node that claims a slot with a greater config epoch than the owner's becomes the owner for all nodes

    @id:bus/claims/1 @must @core @needs:puppet
    Scenario: A node that claims a slot with a greater config epoch becomes the owner
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X claims slot 0 with config epoch 99
      Then within 1 node timeout every node names X as the owner of slot 0
      And every node names A as the owner of slot 1
      And every node gives puppet X config epoch 99
      And within 1 node timeout CLUSTER INFO on every node says:
        | field        | value |
        | cluster_size | 4     |

    @id:bus/claims/2 @must @core @needs:puppet
    Scenario: A primary that loses its last slot to a claim becomes a replica of the new owner
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X claims slots 0-5460 with config epoch 99
      Then within 2 node timeouts every node lists A as a replica of X
      And every node lists nodes A, B, C, X as connected

    @id:bus/claims/21 @must @needs:puppet
    Scenario: A primary that never had a slot stays a primary when another node claims a slot
      Given a cluster of 3 primaries and 1 node without slots
      And a puppet X joins
      When puppet X claims slot 0 with config epoch 99
      Then within 1 node timeout every node names X as the owner of slot 0
      And for 2 node timeouts every node lists D as a primary

    @id:bus/claims/16 @must @core @needs:puppet @cmd:cluster-setslot
    Scenario: A node ignores claims to an importing slot until the slot is closed
      A slot that was opened by a command is closed by a command, not by a claim.

      Given a cluster of 3 primaries
      And slot 0 is migrating from node A to node B
      And a puppet X joins
      When puppet X claims slots 0-1 with config epoch 99
      Then within 1 node timeout every node names X as the owner of slot 1
      And for 1 node timeout node B names A as the owner of slot 0
      And node C names X as the owner of slot 0
      When a client sends "CLUSTER SETSLOT 0 STABLE" to node B
      Then within 2 node timeouts node B names X as the owner of slot 0

  Rule: A claim with a lesser epoch changes nothing, and the node that makes it is sent an UPDATE about the owner

    @id:bus/claims/3 @must @core @needs:puppet
    Scenario: A claim with a lesser config epoch is ignored, and answered with an UPDATE
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X claims slot 10923 with config epoch 0
      Then within 1 node timeout every node has sent puppet X an update: node C owns slots 10923-16383 with config epoch 3
      And every node names C as the owner of slot 10923

    @id:bus/claims/32 @should @needs:puppet
    Scenario: A replica that tells of an outdated claim of its primary is sent an UPDATE
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node A
      And a puppet Y joins
      When puppet Y claims slot 0 with config epoch 99
      And within 1 node timeout every node names Y as the owner of slot 0
      And puppet X sends node B a ping
      Then within 1 node timeout node B has sent puppet X an update: node Y owns slot 0 with config epoch 99

    @id:bus/claims/26 @must @core @needs:puppet
    Scenario: An UPDATE names only the slots that the owner still claims
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0-1 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 1
      And puppet X claims slot 0 with config epoch 99
      When puppet Y claims slot 0 with config epoch 50
      Then within 1 node timeout every node has sent puppet Y an update: node X owns slot 0 with config epoch 99

    @id:bus/claims/34 @must @needs:puppet
    Scenario: A late frame from before a primary got a slot does not give that slot up
      Frames on the two links between two nodes can overtake each other. A replica that is told of its primary's
      epoch without the slot does not take that slot over.
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slots 0-1 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 1
      When puppet X claims slot 0 with config epoch 98
      And puppet Y claims slot 0 with config epoch 50
      Then within 1 node timeout every node has sent puppet Y an update: node X owns slots 0-1 with config epoch 99

    @id:bus/claims/29 @must @core @needs:puppet
    Scenario: A claim that is outdated for its last slot only is answered with an UPDATE
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet Y claims slot 0-1 with config epoch 50
      And within 1 node timeout every node names Y as the owner of slot 1
      When puppet X claims slot 1 with config epoch 99
      And puppet Y claims slot 0-1 with config epoch 50
      Then within 1 node timeout every node has sent puppet Y an update: node X owns slot 1 with config epoch 99
      And every node names Y as the owner of slot 0

    @id:bus/claims/4 @must @needs:puppet
    Scenario: A node that has lost a slot does not get it back by repeating its old claim
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 98
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet Y claims slot 0 with config epoch 99
      Then within 1 node timeout every node names Y as the owner of slot 0
      And for 2 node timeouts every node names Y as the owner of slot 0

  Rule: A slot stays with its owner until another node claims it, even if the owner no longer claims it

    @id:bus/claims/5 @must @core @needs:puppet
    Scenario: A slot keeps its owner when the owner no longer claims the slot
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X claims no slots any more
      Then for 1 node timeout nodes B, C name X as the owner of slot 0

    @id:bus/claims/6 @must @needs:puppet
    Scenario: A claim with a lesser config epoch succeeds if the owner no longer claims the slot
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X claims no slots any more
      And puppet Y claims slot 0 with config epoch 50
      Then within 2 node timeouts every node names Y as the owner of slot 0

    @id:bus/claims/31 @must @core @needs:puppet
    Scenario: A failed node keeps its slots until a node with a greater config epoch claims them
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X stops answering
      Then within 5 node timeouts every node marks node X as "fail"
      When puppet Y claims slot 0 with config epoch 50
      Then for 2 node timeouts every node names X as the owner of slot 0

    @id:bus/claims/30 @must @core @needs:puppet
    Scenario: A node that has exchanged one slot for another owns the new one
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X claims slot 1 with config epoch 99
      Then within 1 node timeout every node names X as the owner of slot 1

    @id:bus/claims/28 @must @since:7.0 @needs:puppet
    Scenario: A slot that its owner claims again together with another one is no longer free
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      And puppet X claims no slots any more
      And puppet X claims slot 0-1 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 1
      When puppet Y claims slot 0 with config epoch 50
      Then for 2 node timeouts every node names X as the owner of slot 0

    @id:bus/claims/19 @must @core @since:7.2 @needs:puppet @cmd:cluster-addslots
    Scenario: A slot that its owner no longer claims can be deleted and assigned to another node
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      And puppet X claims no slots any more
      And for 1 node timeout every node names X as the owner of slot 0
      When every node is told to delete slot 0
      And node A is given slots 0-0
      Then within 2 node timeouts every node names A as the owner of slot 0
      When puppet Y claims slot 0 with config epoch 0
      Then for 1 node timeout every node names A as the owner of slot 0

    @id:bus/claims/20 @must @needs:puppet @cmd:cluster-failover
    Scenario: After a takeover, a late claim of the old primary does not get a slot back
      The old primary's last frame may arrive late. For each slot, its claim is older than that of the new primary.

      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slots 0-5460 with config epoch 99
      And within 2 node timeouts every node lists A as a replica of X
      When puppet X claims slots 1-5460 with config epoch 99
      Then for 1 node timeout every node names X as the owner of slot 0
      When puppet X claims slots 0-5460 with config epoch 99
      Then for 1 node timeout every node names X as the owner of slot 0
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node A
      Then within 2 node timeouts every node names A as the owner of slot 1
      When puppet X claims slots 0-5460 with config epoch 99
      Then for 2 node timeouts every node names A as the owner of slot 0

  Rule: A replica claims no slots: those in its header are its primary's

    @id:bus/claims/7 @must @core @needs:puppet
    Scenario: A replica that claims a slot with a greater config epoch does not become the owner
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When puppet X claims slot 0 with config epoch 99
      Then for 1 node timeout every node names A as the owner of slot 0

    @id:bus/claims/25 @must @core @needs:puppet
    Scenario: A primary that becomes a replica has no slots any more
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X becomes a replica of node B
      Then within 1 node timeout "CLUSTER SLOTS" sent to node A gives array of 3

  Rule: An UPDATE from a known node is accepted if its config epoch is greater than the one known for that owner

    @id:bus/claims/8 @must @core @needs:puppet
    Scenario: An UPDATE with a greater config epoch changes the owner of slots
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X sends node A an update: node B owns slots 0-10922 with config epoch 99
      Then within 1 node timeout node A names B as the owner of slot 1
      And node A gives node B config epoch 99

    @id:bus/claims/22 @must @needs:puppet
    Scenario: An UPDATE with a greater config epoch and the same slots changes only the epoch
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X sends node A an update: node B owns slots 5461-10922 with config epoch 99
      Then within 1 node timeout node A gives node B config epoch 99
      And node A names B as the owner of slot 5461

    @id:bus/claims/23 @must @core @needs:puppet
    Scenario: An UPDATE does not change slots whose owner has a greater config epoch
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 99
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X sends every node an update: node B owns slots 0-10922 with config epoch 50
      Then within 1 node timeout nodes A, C name B as the owner of slot 1
      And nodes A, C name X as the owner of slot 0

    @id:bus/claims/9 @must @needs:puppet
    Scenario: An UPDATE without a greater config epoch is ignored
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X sends every node an update: node B owns slots 0-10922 with config epoch 2
      Then for 1 node timeout every node names A as the owner of slot 0

    @id:bus/claims/10 @must @needs:puppet
    Scenario: An UPDATE from an unknown node is ignored
      Given a cluster of 3 primaries
      And a puppet X that no node has met
      When puppet X sends every node an update: node B owns slots 0-10922 with config epoch 99
      Then for 1 node timeout every node names A as the owner of slot 0
      And every node gives node B config epoch 2

    @id:bus/claims/17 @must @needs:puppet
    Scenario: An UPDATE about an unknown node, or about the node that receives it, is ignored
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      When puppet X sends every node an update: node Y owns slots 0-10922 with config epoch 98
      And puppet X sends node B an update: node B owns slots 0-10922 with config epoch 99
      Then for 1 node timeout every node names A as the owner of slot 0

    @id:bus/claims/18 @must @needs:puppet
    Scenario: A claim with a lesser config epoch than before does not lower the epoch of the node
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X claims slot 0 with config epoch 99
      Then within 1 node timeout every node gives puppet X config epoch 99
      When puppet X claims slot 0 with config epoch 5
      Then for 1 node timeout every node gives puppet X config epoch 99

    @id:bus/claims/24 @must @core @needs:puppet
    Scenario: A replica becomes a primary by an UPDATE that names it as an owner
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      And a puppet Y joins
      When puppet X stops answering
      And puppet Y sends every node an update: node X owns slot 0 with config epoch 99
      Then within 1 node timeout every node names X as the owner of slot 0
      And every node lists X as a primary

  Rule: Claims and epochs of unknown nodes are ignored

    @id:bus/claims/11 @must @core @needs:puppet
    Scenario: A claim from an unknown node is ignored, and so is its config epoch
      Given a cluster of 3 primaries
      And a puppet X that no node has met
      When puppet X claims slot 0 with config epoch 99
      Then for 1 node timeout every node names A as the owner of slot 0
      And CLUSTER INFO on every node says:
        | field                 | value |
        | cluster_current_epoch | 3     |

  Rule: A node adopts the greatest current epoch that it receives from a known node

    @id:bus/claims/12 @must @core @needs:puppet
    Scenario: Every node adopts a greater current epoch from a known node
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X claims slot 0 with config epoch 99
      Then within 1 node timeout CLUSTER INFO on every node says:
        | field                 | value |
        | cluster_current_epoch | 99    |

    @id:bus/claims/15 @must @core @needs:puppet
    Scenario: A config epoch can have more than 32 bits
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X claims slot 0 with config epoch 4294967296
      Then within 1 node timeout every node names X as the owner of slot 0
      And every node gives puppet X config epoch 4294967296

  Rule: Of two primaries with the same config epoch, the one with the lesser id takes a new one

    @id:bus/claims/13 @must @core @needs:puppet
    Scenario: Of two primaries with the same config epoch, the one with the lesser id takes a new one
      Given a cluster of 3 primaries
      And a puppet X with the greatest id joins
      When puppet X claims slot 10923 with the config epoch of node C
      Then within 2 node timeouts every node gives node C a config epoch of its own
      And every node gives node C config epoch 4
      And every node gives puppet X config epoch 3
      And CLUSTER INFO on node C says:
        | field                 | value |
        | cluster_my_epoch      | 4     |
        | cluster_current_epoch | 4     |

    @id:bus/claims/14 @must @core @needs:puppet
    Scenario: Of two primaries with the same config epoch, the one with the greater id keeps it
      Given a cluster of 3 primaries
      And a puppet X with the least id joins
      When puppet X claims slot 10923 with the config epoch of node C
      Then for 1 node timeout every node gives node C config epoch 3
      And every node gives puppet X config epoch 3
      And every node names C as the owner of slot 10923

    @id:bus/claims/33 @must @cmd:cluster-meet
    Scenario: Two primaries without slots get different config epochs when they meet
      Given 2 nodes that do not know each other
      When node A meets node B
      Then within 5 node timeouts CLUSTER INFO on every node says:
        | field                 | value |
        | cluster_current_epoch | 1     |

  Rule: A node that loses a slot to a claim deletes its keys in that slot

    @id:bus/dirty/1 @must @core @needs:puppet
    Scenario: A primary that loses a slot to a claim deletes its keys of the slot
      Given a cluster of 3 primaries with 1 replica each
      And keys "hello", "{hello}1", "{hello}2", "alpha" hold "x"
      And every replica is in sync
      And a puppet X joins
      When puppet X claims slot 866 with config epoch 99
      Then within 2 node timeouts every node names X as the owner of slot 866
      And within 2 node timeouts the key count of node A is 1
      And "GET alpha" sent to node A gives bulk "x"

    @id:bus/dirty/6 @must @needs:puppet
    Scenario: A primary that loses several slots to one claim deletes the keys of all of them
      Given a cluster of 3 primaries
      And a cluster client writes 200 keys of slots 0-99
      And key "hello" holds "x"
      And a puppet X joins
      When puppet X claims slots 0-99 with config epoch 99
      Then within 2 node timeouts the key count of node A is 1

    @id:bus/dirty/7 @must @cmd:cluster-setslot
    Scenario: A primary that loses a migrating slot to a claim deletes the keys that it still has
      Given a cluster of 2 primaries
      And key "hello" holds "x"
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node B
      Then within 3 node timeouts node A names B as the owner of slot 866
      And within 1 node timeout the key count of node A is 0
      And "GET hello" sent to node A gives error "MOVED 866 <B.addr>"

    @id:bus/dirty/3 @must @needs:puppet @cmd:client-pause
    Scenario: A primary that loses a slot to a claim while writes are paused deletes its keys too
      Writes are also paused during a manual failover, when the primary may lose a slot too.

      Given a cluster of 3 primaries with 1 replica each
      And keys "hello", "{hello}1", "{hello}2", "alpha" hold "x"
      And every replica is in sync
      And a puppet X joins
      When a client sends "CLIENT PAUSE 3000 WRITE" to node A
      And puppet X claims slot 866 with config epoch 99
      Then within 2 node timeouts every node names X as the owner of slot 866
      And within 5 node timeouts the key count of node A is 1
      And "GET alpha" sent to node A gives bulk "x"

    @id:bus/dirty/2 @must @since:7.2 @needs:puppet
    Scenario: When a primary loses a slot to a claim, its replica also deletes the keys
      Given a cluster of 3 primaries with 1 replica each
      And keys "hello", "{hello}1", "{hello}2", "alpha" hold "x"
      And every replica is in sync
      And a puppet X joins
      When puppet X claims slot 866 with config epoch 99
      Then within 2 node timeouts the key count of node A1 is 1

    @id:bus/dirty/4 @must @since:7.2 @needs:puppet @needs:config
    Scenario: Keys of a slot that was lost to a claim do not come back from the append-only file
      Given a cluster of 3 primaries where "appendonly" is "yes"
      Then within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
      When keys "hello", "{hello}1", "alpha" hold "x"
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      Then within 2 node timeouts the key count of node A is 1
      When a client sends "DEBUG LOADAOF" to node A
      Then the reply is simple "OK"
      And the key count of node A is 1

    @id:bus/dirty/5 @must @since:7.2 @needs:puppet @cmd:watch @cmd:exec
    Scenario: A transaction that watches a key of a slot lost to a claim is not executed
      The transaction writes to another slot, so that only the watched key can make it fail.

      Given a cluster of 3 primaries
      And keys "hello", "alpha" hold "x"
      And a puppet X joins
      When a client sends to node A:
        | command         | reply           |
        | WATCH hello     | simple "OK"     |
        | MULTI           | simple "OK"     |
        | SET alpha wrong | simple "QUEUED" |
      And puppet X claims slot 866 with config epoch 99
      Then within 2 node timeouts the key count of node A is 1
      When the first client sends "EXEC" to node A
      Then the reply is null array
