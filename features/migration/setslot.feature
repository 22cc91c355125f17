@area:migration
Feature: SETSLOT
  Source: CLUSTER SETSLOT; Redis Cluster specification, "Live reconfiguration".

  Rule: Only the owner can set a slot to migrating, and only another primary can import it

    @id:migration/setslot/1 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT refuses invalid slots, nodes and actions
      Given a cluster of 3 primaries with 1 replica each
      When a client sends to node A:
        | command                                                                | reply                                                                               |
        | CLUSTER SETSLOT 9059 MIGRATING <B.id>                                  | error "ERR I'm not the owner of hash slot 9059"                                     |
        | CLUSTER SETSLOT 866 IMPORTING <B.id>                                   | error "ERR I'm already the owner of hash slot 866"                                  |
        | CLUSTER SETSLOT 866 MIGRATING 0123456789012345678901234567890123456789 | error "ERR I don't know about node 0123456789012345678901234567890123456789"        |
        | CLUSTER SETSLOT 866 NODE 0123456789012345678901234567890123456789      | error "ERR Unknown node 0123456789012345678901234567890123456789"                   |
        | CLUSTER SETSLOT 866 MIGRATING <B1.id>                                  | error "ERR Target node is not a master"                                             |
        | CLUSTER SETSLOT 16384 STABLE                                           | error "ERR Invalid or out of range slot"                                            |
        | CLUSTER SETSLOT 866 SOMEHOW                                            | error "ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP" |
      And a client sends "CLUSTER SETSLOT 866 MIGRATING <B.id>" to node A1
      And the reply is error "ERR Please use SETSLOT only with masters."
      And a client sends "CLUSTER SETSLOT 866 STABLE" to node A1
      Then the reply is error "ERR Please use SETSLOT only with masters."

    @id:migration/setslot/18 @must @cmd:cluster-setslot
    Scenario: A slot cannot be imported from a replica or an unknown node
      Given a cluster of 3 primaries with 1 replica each
      When a client sends to node A:
        | command                                     | reply                                            |
        | CLUSTER SETSLOT 9059 IMPORTING <B1.id>      | error "ERR Target node is not a master"          |
        | CLUSTER SETSLOT 9059 IMPORTING <40.letters> | error "ERR I don't know about node <40.letters>" |
      Then CLUSTER NODES on node A shows no open slot

    @id:migration/setslot/2 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT NODE is refused by an owner that still has keys of the slot
      Given a cluster of 3 primaries
      And key "hello" holds "1"
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node A
      Then the reply is error "ERR Can't assign hashslot 866 to a different node while I still hold keys for this hash slot."
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

  Rule: SETSLOT NODE at the target assigns it the slot with a new config epoch, and all nodes learn of it

    @id:migration/setslot/3 @must @core @cmd:cluster-setslot
    Scenario: After CLUSTER SETSLOT NODE at the target, every node knows the new owner of the slot
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node B
      Then the reply is simple "OK"
      And within 5 node timeouts every node names B as the owner of slot 866
      And node B has the greatest config epoch
      And a key of slot 866 is served by node B, and every other node says MOVED to B

    @id:migration/setslot/4 @must @core @cmd:cluster-setslot @cmd:migrate
    Scenario: A slot with keys moves to another node with CLUSTER SETSLOT and MIGRATE
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      And slot 866 is migrating from node A to node B
      When node A migrates keys "{hello}1", "{hello}2", "{hello}3" to node B
      And slot 866 is assigned to node B on every node
      Then within 3 node timeouts every node names B as the owner of slot 866
      And a client sends to node B:
        | command                     | reply                               |
        | MGET {hello}1 {hello}2 {hello}3 | array [bulk "x", bulk "x", bulk "x"] |
      And the key count of node A is 0
      And CLUSTER NODES on node A shows no open slot
      And CLUSTER NODES on node B shows no open slot

    @id:migration/setslot/14 @must @cmd:cluster-setslot @cmd:migrate
    Scenario: The first and the last slot can move to another node
      Given a cluster of 3 primaries
      When slots 0-0 are moved from node A to node C
      And slots 16383-16383 are moved from node C to node A
      Then within 3 node timeouts every node names C as the owner of slot 0
      And within 3 node timeouts every node names A as the owner of slot 16383
      And a key of slot 0 is served by node C, and every other node says MOVED to C
      And a key of slot 16383 is served by node A, and every other node says MOVED to A

    @id:migration/setslot/5 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT NODE changes no config epoch on nodes that do not import the slot
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When slot 866 is assigned to node B on every node
      Then within 3 node timeouts every node names B as the owner of slot 866
      And every node gives node A config epoch 1
      And every node gives node C config epoch 3

    @id:migration/setslot/6 @must @core @cmd:cluster-setslot @cmd:cluster-addslots
    Scenario: CLUSTER ADDSLOTS closes an importing slot
      Given 2 nodes that do not know each other
      And node A meets node B
      And within 5 node timeouts node A lists nodes A, B as connected
      When a client sends to node A:
        | command                          | reply       |
        | cluster setslot 7 importing <B.id> | simple "OK" |
        | CLUSTER ADDSLOTS 7               | simple "OK" |
      Then CLUSTER NODES on node A shows no open slot

    @id:migration/setslot/12 @must @cmd:cluster-setslot @cmd:cluster-delslots
    Scenario: CLUSTER DELSLOTS closes an importing slot
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER DELSLOTS 866" to node B
      Then the reply is simple "OK"
      And CLUSTER NODES on node B shows no open slot

    @id:migration/setslot/8 @must @core @cmd:cluster-setslot
    Scenario: With CLUSTER SETSLOT NODE, a primary that loses its last slot becomes a replica
      The new owner has not claimed the slot yet, so the old one has to notice by itself.

      Given a cluster of 3 primaries and 1 node without slots
      And slot 866 is migrating from node A to node D
      And slot 866 is assigned to node D on every node
      When a client sends "CLUSTER SETSLOT 866 NODE <A.id>" to node D
      Then the reply is simple "OK"
      And node D lists D as a replica of A

    @id:migration/setslot/7 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT NODE does not change a config epoch that is already the greatest
      Given a cluster of 3 primaries
      And slots 0-1 are migrating from node A to node B
      When a client sends to node B:
        | command                         | reply       |
        | CLUSTER SETSLOT 0 NODE <B.id>   | simple "OK" |
        | CLUSTER SETSLOT 1 NODE <B.id>   | simple "OK" |
      Then within 3 node timeouts every node names B as the owner of slot 1
      And every node gives node B config epoch 4

    @id:migration/setslot/17 @must @needs:puppet @cmd:cluster-setslot
    Scenario: After an election that nobody has won, the target of a migration takes an epoch above the current one
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node A
      And slot 866 is migrating from node A to node C
      When puppet X asks node C for its vote in the next epoch
      Then within 1 node timeout CLUSTER INFO on node C says:
        | field                 | value |
        | cluster_current_epoch | 4     |
      When slot 866 is assigned to node C on every node
      Then node C gives node C config epoch 5

    @id:migration/setslot/9 @must @cmd:cluster-setslot
    Scenario: A primary without slots stays a primary when it is told the new owner of a slot
      Given a cluster of 3 primaries and 1 node without slots
      And slot 866 is migrating from node A to node B
      And slot 866 is assigned to node B on every node
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node D
      Then the reply is simple "OK"
      And for 1 node timeout every node lists D as a primary

    @id:migration/setslot/13 @must @cmd:cluster-setslot
    Scenario: A primary that gives one of its slots away stays a primary
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node A
      Then the reply is simple "OK"
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node B
      Then within 2 node timeouts every node names B as the owner of slot 866
      And every node lists A as a primary

    @id:migration/setslot/16 @must @core @since:7.0 @cmd:cluster-setslot
    Scenario: A slot cannot be assigned to a replica
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER SETSLOT 866 NODE <B1.id>" to node A
      Then the reply is an error that begins with "ERR"
      And every node names A as the owner of slot 866

    @id:migration/setslot/15 @must @cmd:cluster-setslot
    Scenario: A replica refuses CLUSTER SETSLOT
      Given a cluster of 1 primary with 1 replica each
      Then "CLUSTER SETSLOT 0 STABLE" sent to node A1 gives an error that begins with "ERR Please use SETSLOT only with"

    @id:migration/setslot/10 @must @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT NODE changes no config epoch when the owner gets its own slot
      Given a cluster of 3 primaries
      When a client sends "CLUSTER SETSLOT 866 NODE <A.id>" to node A
      Then the reply is simple "OK"
      And CLUSTER INFO on node A says:
        | field            | value |
        | cluster_my_epoch | 1     |

    @id:migration/setslot/11 @must @cmd:cluster-setslot @cmd:migrate
    Scenario: The target of a migration accepts that the slot stays with the source, although it has keys
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command                         | reply       |
        | ASKING                          | simple "OK" |
        | SET hello 1                     | simple "OK" |
        | CLUSTER SETSLOT 866 NODE <A.id> | simple "OK" |
      Then node B names A as the owner of slot 866

  Rule: SETSLOT NODE does not close an open slot while the source has keys of it

    @id:migration/taken/1 @must @core @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT NODE does not close a migrating slot of which a key has moved
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      And node A migrates key "{hello}1" to node B
      When a client sends "CLUSTER SETSLOT 866 NODE <A.id>" to node A
      Then the reply is simple "OK"
      And CLUSTER NODES on node A shows slot 866 migrating to B
      And "GET {hello}1" sent to node A gives error "ASK 866 <B.addr>"
