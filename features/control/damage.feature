@area:control
Feature: A controller in a damaged cluster keeps the last copy of every key
  People reach for a controller when their cluster is hurt. Whatever they ask for, keys that some node still has are
  only dropped if the request names that node.
  Source: docs/control.md, "Risks".

  Rule: A replica that has not copied its primary does not take over

    @id:control/damage/1 @must @needs:controller @needs:config @cmd:config-set @since:6.0
    Scenario Outline: A failover with the mode <mode> to a replica that never synchronized is refused
      Given a cluster of 3 primaries and 1 node without slots
      And a cluster client writes 40 keys of slots 0-9
      And "masteruser" is set to "nobody" on node D
      And "masterauth" is set to "wrong" on node D
      And 1 controller manages the cluster
      When a client sends "CLUSTER REPLICATE <A.id>" to node D
      Then within 10 node timeouts every node lists D as a replica of A
      When an operator asks for "POST /cluster/nodes/<D.id>/failover?force=true" with {"mode": "<mode>"}
      Then the controller answers 409 and says "<cause>"
      And for 1 node timeout every node lists D as a replica of A
      And a cluster client reads every one of the keys back

      Examples:
        | mode     | cause            |
        | planned  | not synchronized |
        | takeover | has not copied   |

  Rule: The replica of a dead primary keeps its keys, unless the request names it

    @id:control/damage/2 @must @needs:controller @needs:kill @needs:restart @needs:config @cmd:config-set
    Scenario Outline: The last copy of a shard survives a forced request to <purpose>
      Given a cluster of 3 primaries with 1 replica each where "cluster-replica-no-failover" is "yes"
      And a cluster client writes 40 keys of slots 0-9
      And every replica is in sync
      And 1 controller manages the cluster
      When node A is killed
      Then within 10 node timeouts every running node marks node A as "fail"
      When the keys of slots 0-9 that any running node has are noted
      And an operator asks for "<request>" with <body>
      And a supervisor restarts the nodes that shut down, and an operator cancels what is held up for 3 node timeouts, until every operation ends
      Then every noted key still has a copy
      When an operator asks for "POST /cluster/nodes/<A1.id>/failover?force=true" with {"mode": "force"}
      Then within 20 node timeouts the operation is completed
      And within 10 node timeouts a cluster client reads every one of the keys back

      Examples:
        | purpose             | request                                           | body              |
        | restart all nodes   | POST /cluster/rolling?force=true                  | {"restart": true} |
        | remove the replica  | DELETE /cluster/nodes/<A1.id>?force=true          | {}                |
        | give up the primary | DELETE /cluster/nodes/<A.id>?lost=true&force=true | {}                |

    @id:control/damage/3 @must @needs:controller @needs:kill @needs:config @cmd:config-set @since:7.0
    Scenario: Slots whose last copy is on a replica are only assigned with drop_keys_of
      Given a cluster of 3 primaries with 1 replica each where "cluster-replica-no-failover" is "yes"
      And a cluster client writes 40 keys of slots 0-9
      And every replica is in sync
      And 1 controller manages the cluster
      When node A is killed
      Then within 10 node timeouts every running node marks node A as "fail"
      When the keys of slots 0-9 that any running node has are noted
      And a client sends "CLUSTER DELSLOTSRANGE 0 5460" to node B
      And a client sends "CLUSTER DELSLOTSRANGE 0 5460" to node C
      And a client sends "CLUSTER DELSLOTSRANGE 0 5460" to node A1
      And a client sends "CLUSTER DELSLOTSRANGE 0 5460" to node B1
      And a client sends "CLUSTER DELSLOTSRANGE 0 5460" to node C1
      And an operator asks for "POST /cluster/slots/assign?force=true" with {"slots": "0-5460", "to": "<B.id>"}
      Then the controller answers 409 and says "drop_keys_of"
      And every noted key still has a copy
      When an operator asks for "POST /cluster/slots/assign?force=true&drop_keys_of=<A1.id>,<A.id>" with {"slots": "0-5460", "to": "<B.id>"}
      Then within 20 node timeouts the operation is completed
      And within 10 node timeouts every running node names B as the owner of slot 0

    @id:control/damage/4 @must @needs:controller @needs:kill @needs:config @cmd:config-set
    Scenario: The replica with the last copy is removed if drop_keys_of names it
      Given a cluster of 3 primaries with 1 replica each where "cluster-replica-no-failover" is "yes"
      And a cluster client writes 40 keys of slots 0-9
      And every replica is in sync
      And 1 controller manages the cluster
      When node A is killed
      Then within 10 node timeouts every running node marks node A as "fail"
      When an operator asks for "DELETE /cluster/nodes/<A1.id>?force=true&drop_keys_of=<B1.id>"
      Then the controller answers 409 and says "last copy"
      When an operator asks for "DELETE /cluster/nodes/<A1.id>?force=true&drop_keys_of=<A1.id>"
      Then within 20 node timeouts the operation is completed
      And node A1 knows only itself
      And the key count of node A1 is 0

  Rule: A node is its id, never its address

    @id:control/damage/5 @must @needs:controller @needs:kill @needs:wipe @needs:restart
    Scenario: Adding a node does not merge the cluster with another that has the addresses of two dead nodes
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 40 keys of slots 0-9
      And 1 controller manages the cluster
      When the other nodes forget node C1
      And a client sends "CLUSTER RESET HARD" to node C1
      And nodes A1, B1 are killed together
      And the folder of node A1 is deleted
      And the folder of node B1 is deleted
      And node A1 is restarted
      And node B1 is restarted
      And a client sends "CLUSTER SET-CONFIG-EPOCH 1000" to node A1
      And node A1 is given slots 0-16383
      And node A1 meets node B1
      Then within 10 node timeouts node B1 reports cluster_state "ok"
      When an operator asks for "POST /cluster/nodes?force=true" with {"address": "<C1.addr>"}
      And a supervisor restarts the nodes that shut down, and an operator cancels what is held up for 10 node timeouts, until every operation ends
      Then for 2 node timeouts nodes A1, B1 do not list node A
      And the nodes confirm the operation, if it is completed
      And a cluster client reads every one of the keys back

  Rule: A member becomes the replica of another primary on request

    @id:control/damage/6 @must @needs:controller
    Scenario: A primary without slots becomes a replica, and one with slots does not
      Given a cluster of 3 primaries and 1 node without slots
      And a cluster client writes 40 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/nodes/<A.id>/replicate?force=true" with {"replica_of": "<B.id>"}
      Then the controller answers 409
      When an operator asks for "POST /cluster/nodes/<D.id>/replicate" with {"replica_of": "<A.id>"}
      And a supervisor restarts the nodes that shut down, and an operator cancels what is held up for 10 node timeouts, until every operation ends
      Then the operation is completed
      And the nodes confirm the operation, if it is completed
      And no node has held writes for longer than one failover may take
      And the key count of node D is 40
