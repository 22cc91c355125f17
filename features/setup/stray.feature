@area:setup
Feature: Keys in slots that a node does not own
  A node that starts may load keys from its disk whose slots it does not own.
  Source: verifyClusterConfigWithData in Redis's cluster.c.

  Rule: A primary that starts with keys in a slot without an owner takes the slot

    @id:setup/stray/1 @must @needs:kill @needs:restart @cmd:cluster-delslots
    Scenario: A primary that restarts with keys in a slot without an owner takes the slot
      Given a cluster of 3 primaries
      And key "hello" holds "x"
      When a client sends "SAVE" to node A
      And every node is told to delete slot 866
      And node A is killed
      And node A is restarted
      Then within 5 node timeouts every node names A as the owner of slot 866
      And within 8 node timeouts "GET hello" sent to node A gives bulk "x"

  Rule: A primary that starts with keys in another node's slot leaves the slot to its owner

    @id:setup/stray/2 @must @core @needs:kill @needs:restart @cmd:cluster-setslot @cmd:migrate
    Scenario: A node that restarts with keys in an importing slot leaves the slot to its owner
      Given a cluster of 3 primaries
      And keys "hello", "{hello}1" hold "x"
      And slot 866 is migrating from node A to node B
      When node A migrates key "hello" to node B
      And a client sends "SAVE" to node B
      And node B is killed
      And node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And every node names A as the owner of slot 866
      And CLUSTER NODES on node B shows slot 866 importing from A
      And a client sends to node B:
        | command   | reply       |
        | ASKING    | simple "OK" |
        | GET hello | bulk "x"    |

    @id:setup/stray/3 @must @core @needs:kill @needs:restart @cmd:cluster-setslot @cmd:migrate @cmd:cluster-bumpepoch
    Scenario: A node that restarts with old keys of a slot it has lost does not claim the slot
      The node has the greatest epoch by then, so the others would accept its claim to the slot.

      Given a cluster of 3 primaries
      And key "hello" holds "x"
      When a client sends "SAVE" to node A
      And slot 866 is migrating from node A to node B
      And node A migrates key "hello" to node B
      And slot 866 is assigned to node B on every node
      And a client sends "CLUSTER BUMPEPOCH" to node A
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And for 1 node timeout every node names B as the owner of slot 866
      And "GET hello" sent to node B gives bulk "x"

    @id:setup/stray/4 @must @needs:kill @needs:restart @cmd:save
    Scenario: A replica that restarts with keys opens no slot
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And key "hello" holds "x"
      And within 1 node timeout the key count of node A1 is 1
      When a client sends "SAVE" to node A1
      And node A1 is killed
      And node A1 is restarted
      Then CLUSTER NODES on node A1 shows no open slot
      And node A1 lists A1 as a replica of A
