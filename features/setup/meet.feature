@area:setup
Feature: Joining nodes
  At first, each node knows only itself. CLUSTER MEET introduces two nodes to each other, and gossip does the rest.
  Source: Redis Cluster specification, "Nodes handshake" and "Cluster topology".

  Rule: After a node was told to meet another, both list each other and all nodes that either of them knows

    @id:setup/meet/1 @must @core @cmd:cluster-meet
    Scenario: After CLUSTER MEET, both nodes list each other
      Given 2 nodes that do not know each other
      When a client sends "CLUSTER MEET <B.ip> <B.port> <B.busport>" to node A
      Then the reply is simple "OK"
      And within 5 node timeouts node A lists nodes A, B as connected
      And within 5 node timeouts node B lists nodes A, B as connected

    @id:setup/meet/2 @must @core @cmd:cluster-meet
    Scenario: Nodes that have not met each other learn of each other by gossip
      Given 3 nodes that do not know each other
      When node B meets node A
      And within 5 node timeouts node A lists nodes A, B as connected
      And node C meets node A
      Then within 5 node timeouts every node lists nodes A, B, C as connected

    @id:setup/meet/10 @must @core @cmd:cluster-meet
    Scenario: A node that is told to meet two others at once adds both
      Given 3 nodes that do not know each other
      When a client sends to node A in one pipeline:
        | command                                  | reply       |
        | CLUSTER MEET <B.ip> <B.port> <B.busport> | simple "OK" |
        | CLUSTER MEET <C.ip> <C.port> <C.busport> | simple "OK" |
      Then within 5 node timeouts every node lists nodes A, B, C as connected

    @id:setup/meet/13 @must @needs:kill @cmd:cluster-meet @cmd:cluster-replicate
    Scenario: A new node can join while the only primary is down
      Given 3 nodes that do not know each other
      And node A meets node B
      And within 5 node timeouts nodes A, B list nodes A, B as connected
      And node A is given slots 0-16383
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 5 node timeouts node A lists B as a replica of A
      When node A is killed
      And node C meets node B
      Then within 5 node timeouts nodes B, C list nodes B, C as connected
      And within 5 node timeouts node C lists B as a replica of A

    @id:setup/meet/16 @must @needs:proxy @cmd:cluster-meet
    Scenario: A node that has given up its side of a handshake still learns of the node that knows it
      Given 2 nodes that do not know each other
      When pong frames from node A to node B are lost
      And node A meets node B
      Then within 3 node timeouts node A lists nodes A, B as connected
      And within 3 node timeouts node B knows only itself
      When all network faults are removed
      Then within 8 node timeouts every node lists nodes A, B as connected

    @id:setup/meet/12 @must @cmd:cluster-meet @cmd:cluster-reset
    Scenario: A node that was reset can join again at once under its new id
      Given 2 nodes that do not know each other
      And node A meets node B
      And within 5 node timeouts every node lists nodes A, B as connected
      When a client sends "CLUSTER RESET HARD" to node B
      Then node B has another id than before
      When node A meets node B
      Then within 5 node timeouts node B lists node A as connected

    @id:setup/meet/3 @must @core @cmd:cluster-meet
    Scenario: CLUSTER MEET refuses an invalid address
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                         | reply                                                 |
        | CLUSTER MEET localhost.example 7000 | error "ERR Invalid node address specified: localhost.example:7000" |
        | CLUSTER MEET 127.0.0.1 0        | error "ERR Invalid node address specified: 127.0.0.1:0" |
        | CLUSTER MEET 127.0.0.1          | error "ERR wrong number of arguments for 'cluster\|meet' command" |
      Then node A knows only itself

    @id:setup/meet/9 @must @core @cmd:cluster-meet
    Scenario: CLUSTER MEET refuses a port whose bus port would be too great
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                      | reply                           |
        | CLUSTER MEET 127.0.0.1 60000 | an error that begins with "ERR" |
        | CLUSTER MEET 127.0.0.1 65536 | an error that begins with "ERR" |
      Then node A knows only itself

    @id:setup/meet/11 @must @cmd:cluster-meet
    Scenario: CLUSTER MEET accepts the greatest bus port, and refuses an address with a zone
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                      | reply                           |
        | CLUSTER MEET ::1%lo 7000     | an error that begins with "ERR" |
        | CLUSTER MEET 127.0.0.1 55536 | an error that begins with "ERR" |
        | CLUSTER MEET 127.0.0.1 55535 | simple "OK"                     |
      Then within 5 node timeouts node A knows only itself

    @id:setup/meet/4 @must @core @cmd:cluster-meet
    Scenario: CLUSTER MEET with an address where no node listens adds no node permanently
      Given 1 node that does not know any other
      When a client sends to node A in one pipeline:
        | command                              | reply       |
        | CLUSTER MEET 127.0.0.1 <unused.port> | simple "OK" |
        | CLUSTER MEET 127.0.0.1 <unused.port> | simple "OK" |
      Then CLUSTER INFO on node A says:
        | field               | value |
        | cluster_known_nodes | 2     |
      And within 5 node timeouts node A knows only itself

    @id:setup/meet/5 @must @cmd:cluster-meet
    Scenario: Repeated CLUSTER MEET between two nodes adds each node only once
      Given 2 nodes that do not know each other
      When node A meets node B
      And node A meets node B
      And node B meets node A
      And node A meets node B
      Then within 5 node timeouts every node lists only nodes A, B
      And within 5 node timeouts every node lists nodes A, B as connected

    @id:setup/meet/15 @should @needs:config @cmd:cluster-meet
    Scenario: A handshake ends as soon as it has reached a known node
      Given a cluster of 2 primaries where "cluster-node-timeout" is "600000"
      When node A meets node B
      Then within 3 node timeouts node A lists only nodes A, B

    @id:setup/meet/6 @must @cmd:cluster-meet
    Scenario: CLUSTER MEET with the node's own address adds no node
      Given 1 node that does not know any other
      When a client sends "CLUSTER MEET <A.ip> <A.port> <A.busport>" to node A
      Then within 5 node timeouts node A knows only itself

    @id:setup/meet/7 @must @cmd:cluster-meet
    Scenario: CLUSTER MEET without a bus port uses the client port plus 10000
      Given 2 nodes that do not know each other
      When a client sends "CLUSTER MEET <B.ip> <B.port>" to node A
      Then the reply is simple "OK"
      And within 5 node timeouts every node lists nodes A, B as connected

  Rule: The bus of a node can have any port, which the node announces

    @id:setup/meet/8 @must @core @since:7.0 @needs:bus-port @needs:restart @cmd:cluster-meet
    Scenario: Nodes with other bus ports than the default join, and find each other after a restart
      Given 3 nodes that do not know each other
      When a client sends "CLUSTER MEET <B.ip> <B.port> <B.busport>" to node A
      Then within 5 node timeouts nodes A, B list nodes A, B as connected
      When a client sends "CLUSTER MEET <B.ip> <B.port> <B.busport>" to node C
      Then within 5 node timeouts every node lists nodes A, B, C as connected
      And CLUSTER NODES on every node gives node A the address bulk "<A.ip>:<A.port>@<A.busport>"
      When every node is restarted
      Then within 5 node timeouts every node lists nodes A, B, C as connected

    @id:setup/meet/14 @should @slow @since:7.0 @needs:config-file @needs:kill @needs:restart
    Scenario: A node does not start if its bus port is in use
      Given 2 nodes that do not know each other
      When a client sends "CONFIG REWRITE" to node B
      And node B is killed
      And in redis.conf of node B "cluster-port" is replaced by the lines:
        | line                     |
        | cluster-port <A.busport> |
      Then node B refuses to start

  Rule: A node has a unique id of 40 hexadecimal digits, which it keeps for its whole life

    @id:setup/id/1 @must @core @harmless @cmd:cluster-myid
    Scenario: Every node has a unique id of 40 hexadecimal digits
      Given a cluster of 3 primaries with 1 replica each
      Then CLUSTER MYID on every node gives 40 lower-case hexadecimal digits
      And no two nodes have the same id
      And every node marks its own id with "myself" in CLUSTER NODES

    @id:setup/id/2 @must @needs:kill @needs:restart
    Scenario: A new node that is killed has the same id after a restart
      Given 1 node that does not know any other
      When node A is killed
      And node A is restarted
      Then node A has the id it had before

  Rule: A node that all others were told to forget disappears from their lists and stays away

    @id:setup/forget/1 @must @cmd:cluster-forget
    Scenario: A node that all other nodes were told to forget stays out of their lists
      Given a cluster of 3 primaries with 1 replica each
      When the other nodes forget node C1
      Then nodes A, B, C, A1, B1 do not list node C1
      And for 2 node timeouts nodes A, B, C, A1, B1 do not list node C1

    @id:setup/forget/2 @must @core @cmd:cluster-forget
    Scenario: CLUSTER FORGET refuses the node's own id and unknown ids
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                | reply                                                       |
        | CLUSTER FORGET <A.id>  | error "ERR I tried hard but I can't forget myself..."       |
        | CLUSTER FORGET <B.id>0 | error "ERR Unknown node <B.id>0"                            |
        | CLUSTER FORGET 0123456789012345678901234567890123456789 | error "ERR Unknown node 0123456789012345678901234567890123456789" |
      Then every node lists nodes A, B, C as connected

    @id:setup/forget/3 @must @core @cmd:cluster-forget
    Scenario: CLUSTER FORGET on a replica refuses the id of its primary
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER FORGET <A.id>" to node A1
      Then the reply is error "ERR Can't forget my master!"

    @id:setup/forget/4 @must @core @cmd:cluster-forget @cmd:cluster-meet
    Scenario: Nodes that have forgotten each other can join again with CLUSTER MEET
      Given 2 nodes that do not know each other
      And node A meets node B
      And within 5 node timeouts every node lists nodes A, B as connected
      When a client sends "CLUSTER FORGET <B.id>" to node A
      And a client sends "CLUSTER FORGET <A.id>" to node B
      Then within 1 node timeout nodes A, B know only itself
      When node A meets node B
      Then within 5 node timeouts every node lists nodes A, B as connected

    @id:setup/forget/12 @must @core @cmd:cluster-forget @cmd:cluster-meet
    Scenario: A node that was forgotten and has joined again can be forgotten again
      Given 2 nodes that do not know each other
      And node A meets node B
      And within 5 node timeouts every node lists nodes A, B as connected
      And a client sends "CLUSTER FORGET <B.id>" to node A
      And a client sends "CLUSTER FORGET <A.id>" to node B
      And within 1 node timeout nodes A, B know only itself
      And node A meets node B
      And within 5 node timeouts every node lists nodes A, B as connected
      When a client sends "CLUSTER FORGET <B.id>" to node A
      And a client sends "CLUSTER FORGET <A.id>" to node B
      Then within 1 node timeout nodes A, B know only itself

    @id:setup/forget/14 @must @since:7.2 @cmd:cluster-forget
    Scenario: CLUSTER FORGET of a node that was just forgotten has no effect
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER FORGET <C1.id>" to node A
      Then the reply is simple "OK"
      When a client sends "CLUSTER FORGET <C1.id>" to node A
      Then the reply is simple "OK"

    @id:setup/forget/5 @must @since:7.2 @cmd:cluster-forget
    Scenario: CLUSTER FORGET on one node removes the forgotten node from the other nodes too
      Given a cluster of 3 primaries and 1 node without slots
      When a client sends "CLUSTER FORGET <D.id>" to node A
      Then within 5 node timeouts nodes B, C do not list node D

    @id:setup/forget/6 @must @core @cmd:cluster-forget
    Scenario: After CLUSTER FORGET of a primary, its slots have no owner
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER FORGET <C.id>" to node A
      Then the reply is simple "OK"
      And "GET foo" sent to node A gives error "CLUSTERDOWN Hash slot not served"

    @id:setup/forget/11 @must @core @cmd:cluster-forget
    Scenario: After CLUSTER FORGET of a primary with slots, the cluster is down for the node
      Given a cluster of 3 primaries
      When a client sends "CLUSTER FORGET <C.id>" to node A
      Then the reply is simple "OK"
      And within 2 node timeouts node A reports cluster_state "fail"

    @id:setup/forget/9 @must @since:7.2 @cmd:cluster-forget
    Scenario: A replica keeps its primary when another node is told to forget the primary
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER FORGET <A.id>" to node B
      Then the reply is simple "OK"
      And for 2 node timeouts node A1 lists A1 as a replica of A

    @id:setup/forget/10 @must @core @since:7.2 @needs:puppet @cmd:cluster-forget
    Scenario: A forgotten node is not added again by gossip from a node that still lists it
      Given a cluster of 3 primaries and 1 node without slots
      And a puppet X joins
      And puppet X says that node D is well
      When a client sends "CLUSTER FORGET <D.id>" to node A
      Then within 5 node timeouts nodes A, B, C do not list node D
      And for 2 node timeouts nodes A, B, C do not list node D

    @id:setup/forget/8 @must @core @cmd:cluster-forget @cmd:cluster-replicas
    Scenario: After CLUSTER FORGET of a replica, its primary has no replica
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER FORGET <A1.id>" to node A
      Then the reply is simple "OK"
      And "CLUSTER REPLICAS <A.id>" sent to node A gives array []

    @id:setup/forget/13 @must @cmd:cluster-forget @cmd:cluster-setslot
    Scenario: A node that forgets the source of an importing slot no longer imports it
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER FORGET <A.id>" to node B
      Then the reply is simple "OK"
      And CLUSTER NODES on node B shows no open slot

    @id:setup/forget/7 @must @since:7.2 @cmd:cluster-forget
    Scenario: After CLUSTER FORGET on one of five primaries, no node adds the forgotten node again
      Given a cluster of 5 primaries and 1 node without slots
      When a client sends "CLUSTER FORGET <F.id>" to node A
      Then within 5 node timeouts nodes B, C, D, E do not list node F
      And for 2 node timeouts nodes A, B, C, D, E do not list node F

  Rule: If another node answers at the address of a known one, the known node is shown as noaddr

    @id:setup/noaddr/1 @must @cmd:cluster-reset
    Scenario: After a hard reset of a node, the other nodes flag its old id as noaddr
      Given a cluster of 3 primaries and 1 node without slots
      When a client sends "CLUSTER RESET HARD" to node D
      Then node D has another id than before
      And within 5 node timeouts nodes A, B, C flag node D as "noaddr"
      And CLUSTER NODES on nodes A, B, C gives node D the address bulk ":0@0"
      And CLUSTER NODES on nodes A, B, C gives node D the link bulk "disconnected"
      And nodes A, B, C report cluster_state "ok"
