@area:tools
Feature: redis-cli finds and repairs problems
  If several nodes have keys of a slot, fix assigns it to the one with the most keys. If the previous owner has fewer,
  it may lose them (docs/generated/versions.md), so here it keeps more than half.
  Source: redis-cli --cluster help: check, fix.

  Rule: check accepts a healthy cluster, and no other

    @id:tools/check/1 @must @harmless @needs:redis-cli
    Scenario: redis-cli --cluster check finds nothing wrong with a healthy cluster
      Given a cluster of 3 primaries with 1 replica each
      Then redis-cli --cluster check of every running node finds nothing wrong

    @id:tools/check/2 @must @needs:redis-cli @cmd:cluster-delslots
    Scenario: redis-cli --cluster check reports a slot without an owner
      Given a cluster of 3 primaries
      When every node is told to delete slot 866
      Then redis-cli --cluster check finds a problem

  Rule: fix closes open slots, wherever their keys are

    @id:tools/fix/1 @must @since:7.0 @needs:redis-cli @cmd:cluster-setslot
    Scenario: redis-cli --cluster fix repairs a slot of which some keys have migrated
      Given a cluster of 3 primaries
      And a cluster client writes 60 keys of every kind of slots 866-866, some of which expire
      And slot 866 is migrating from node A to node B
      And node A migrates a third of the keys of slot 866 to node B
      When redis-cli runs "--cluster fix <C.addr>"
      Then redis-cli succeeds
      And within 3 node timeouts every node gives the same ids, addresses, roles and slots in CLUSTER NODES
      And no node has an open slot
      And each key has the value and the expiry it had, and is stored only on the owner of its slot
      And redis-cli --cluster check of every running node finds nothing wrong

    @id:tools/fix/2 @must @since:7.0 @needs:redis-cli @cmd:cluster-setslot
    Scenario: redis-cli --cluster fix repairs an importing slot that is no longer migrating at the source
      Given a cluster of 3 primaries
      And a cluster client writes 60 keys of every kind of slots 866-866, some of which expire
      And slot 866 is migrating from node A to node B
      And node A migrates a third of the keys of slot 866 to node B
      And a client sends "CLUSTER SETSLOT 866 STABLE" to node A
      When redis-cli runs "--cluster fix <B.addr>"
      Then redis-cli succeeds
      And within 3 node timeouts every node gives the same ids, addresses, roles and slots in CLUSTER NODES
      And no node has an open slot
      And each key has the value and the expiry it had, and is stored only on the owner of its slot

    @id:tools/fix/3 @must @needs:redis-cli @cmd:cluster-setslot
    Scenario: redis-cli --cluster fix closes a migrating slot that is no longer importing at the target
      Given a cluster of 3 primaries
      And key "hello" holds "stays"
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 866 STABLE" to node B
      And redis-cli runs "--cluster fix <A.addr>"
      Then redis-cli succeeds
      And no node has an open slot
      And within 3 node timeouts every node names A as the owner of slot 866
      And "GET hello" sent to node A gives bulk "stays"

  Rule: fix finds an owner for slots that have none

    @id:tools/fix/4 @must @needs:redis-cli @cmd:cluster-delslots @cmd:cluster-addslots
    Scenario: redis-cli --cluster fix assigns a slot without an owner to the node that has its keys
      Given a cluster of 3 primaries
      And key "hello" holds "kept"
      When every node is told to delete slot 866
      And every node is told to delete slot 9059
      And redis-cli runs "--cluster fix <C.addr>"
      Then redis-cli succeeds
      And within 5 node timeouts every node names A as the owner of slot 866
      And within 5 node timeouts every node reports cluster_state "ok"
      And within 3 node timeouts "GET hello" sent to node A gives bulk "kept"
      And within 5 node timeouts redis-cli --cluster check of every running node finds nothing wrong

    @id:tools/fix/5 @must @since:7.0 @needs:redis-cli @cmd:cluster-setslot
    Scenario: redis-cli --cluster fix closes many migrating slots at once
      Given a cluster of 3 primaries
      And a cluster client writes 200 keys of slots 0-39
      And slots 0-39 are migrating from node A to node B
      When redis-cli runs "--cluster fix <C.addr>"
      Then redis-cli succeeds
      And no node has an open slot
      And a cluster client reads every one of the keys back
      And within 3 node timeouts redis-cli --cluster check of every running node finds nothing wrong

    @id:tools/fix/6 @must @slow @needs:redis-cli @needs:kill
    Scenario: redis-cli --cluster fix assigns the slots of a killed primary to the others
      Given a cluster of 3 primaries and 1 node without slots
      When slots 0-99 are moved from node A to node D
      And node D is killed
      Then within 5 node timeouts nodes A, B, C mark node D as "fail"
      When redis-cli runs "--cluster fix <A.addr> --cluster-fix-with-unreachable-masters"
      Then redis-cli succeeds
      And within 5 node timeouts nodes A, B, C report cluster_state "ok"
