@area:control
Feature: A controller adds, removes and reconfigures nodes
  Each change takes one request, and the controller waits until all nodes agree.
  Source: docs/control.md, "Nodes".

  Rule: Empty nodes form a cluster

    @id:control/nodes/1 @must @needs:controller
    Scenario: A controller forms a cluster of three nodes that do not know each other
      Given 3 nodes that do not know each other
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/formation" with {"seeds": ["<A.addr>", "<B.addr>", "<C.addr>"]}
      Then within 40 node timeouts the operation is completed
      And within 5 node timeouts every node reports cluster_state "ok"
      And within 10 node timeouts every node lists nodes A, B, C as connected

  Rule: A node that joined is known to all others, and one that was removed knows none of them

    @id:control/nodes/2 @must @needs:controller
    Scenario: A controller adds a node to the cluster, and removes the node again
      Given 4 nodes that do not know each other
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/formation" with {"seeds": ["<A.addr>", "<B.addr>", "<C.addr>"]}
      Then within 40 node timeouts the operation is completed
      When an operator asks for "POST /cluster/nodes" with {"address": "<D.addr>"}
      Then within 20 node timeouts the operation is completed
      And within 10 node timeouts every node lists nodes A, B, C, D as connected
      When an operator asks for "DELETE /cluster/nodes/<D.id>"
      Then within 20 node timeouts the operation is completed
      And node D knows only itself
      And nodes A, B, C do not list node D

    @id:control/nodes/3 @must @needs:controller
    Scenario: A controller removes a primary with slots only after migrating them to the others
      Given a cluster of 4 primaries
      And a cluster client writes 200 keys of slots 12288-16383
      And 1 controller manages the cluster
      When an operator asks for "DELETE /cluster/nodes/<D.id>"
      Then the controller answers 409 and says "drain=true"
      When an operator asks for "DELETE /cluster/nodes/<D.id>?drain=true"
      Then within 60 node timeouts the operation is completed
      And node D knows only itself
      And nodes A, B, C do not list node D
      And a cluster client reads every one of the keys back

  Rule: A replica takes over on request

    @id:control/nodes/4 @must @needs:controller
    Scenario: A controller performs a manual failover on request
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And a cluster client writes 100 keys of slots 0-5460
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/nodes/<A1.id>/failover"
      Then within 20 node timeouts the operation is completed
      And every node assigns slots 0-5460 to A1
      And within 5 node timeouts node A is a replica
      And a cluster client reads every one of the keys back

  Rule: Options are changed on one node after the other

    @id:control/nodes/5 @must @needs:controller @needs:config @cmd:config-set
    Scenario: A controller changes an option on all nodes, and reports an unknown option
      Given a cluster of 3 primaries
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/rolling" with {"config": {"maxmemory": "1gb"}}
      Then within 20 node timeouts the operation is completed
      When a client sends "CONFIG GET maxmemory" to node C
      Then the reply is array [bulk "maxmemory", bulk "1073741824"]
      When an operator asks for "POST /cluster/rolling" with {"config": {"no-such-option": "1"}}
      Then within 20 node timeouts the operation is failed and says "no-such-option"

  Rule: A node that has joined can take slots at once

    @id:control/nodes/6 @must @needs:controller @needs:config @cmd:config-set
    Scenario: With the default node timeout, a plan gives slots to a node that has just joined
      Given 4 nodes that do not know each other
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/formation" with {"seeds": ["<A.addr>", "<B.addr>", "<C.addr>"]}
      Then within 40 node timeouts the operation is completed
      When an operator asks for "POST /cluster/rolling" with {"config": {"cluster-node-timeout": "15000"}, "temporary": true}
      Then within 20 node timeouts the operation is completed
      When a client sends "CONFIG SET cluster-node-timeout 15000" to node D
      And a cluster client writes 200 keys
      And an operator asks for "POST /cluster/nodes" with {"address": "<D.addr>"}
      Then within 40 node timeouts the operation is completed
      And node D reports cluster_state "ok"
      When an operator asks for "POST /cluster/plans" with {"balance": "slots"}
      And an operator asks for "POST /cluster/plans/<plan>/apply"
      Then within 60 node timeouts the operation is completed
      When an operator asks for "GET /cluster/nodes/<D.id>"
      Then the controller answers 200 and says ":4096,"
      And a cluster client reads every one of the keys back

    @id:control/nodes/7 @must @needs:controller
    Scenario: A controller adds a replica
      Given 2 nodes that do not know each other
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/slots/assign" with {"slots": "0-16383", "to": "<A.id>"}
      Then within 20 node timeouts the operation is completed
      When an operator asks for "POST /cluster/nodes" with {"address": "<B.addr>", "replica_of": "<A.id>"}
      Then within 40 node timeouts the operation is completed
      And node B is a replica
      And node B reports cluster_state "ok"

  Rule: A rolling change lasts, and a rolling restart keeps all keys

    @id:control/nodes/8 @must @needs:controller @needs:restart @needs:config-file @cmd:config-rewrite @cmd:shutdown
    Scenario: An option that a controller has set is still set after a rolling restart
      Given a cluster of 1 primary with 1 replica each
      And a cluster client writes 100 keys
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/rolling" with {"config": {"maxmemory": "1gb"}}
      Then within 20 node timeouts the operation is completed
      When an operator asks for "POST /cluster/rolling" with {"restart": true}
      And a supervisor restarts the nodes that shut down, until the operation ends
      Then the operation is completed
      And "CONFIG GET maxmemory" sent to node A gives array [bulk "maxmemory", bulk "1073741824"]
      And "CONFIG GET maxmemory" sent to node A1 gives array [bulk "maxmemory", bulk "1073741824"]
      And within 10 node timeouts a cluster client reads every one of the keys back
