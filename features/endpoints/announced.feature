@area:endpoints
Feature: Announced addresses and ports
  A node behind a proxy or in a container announces the address and ports at which others reach it.
  Source: cluster-announce-port, cluster-announce-bus-port in redis.conf; updateClusterAnnouncedPort in cluster.c.

  Rule: All nodes use the client port that a node announces, from the moment it is set

    @id:endpoints/port/1 @must @core @needs:config @cmd:cluster-nodes @cmd:cluster-slots
    Scenario: Other nodes use the client port that a node sets with cluster-announce-port
      Given a cluster of 3 primaries
      When "cluster-announce-port" is set to "7777" on node A
      Then within 3 node timeouts CLUSTER NODES on nodes B, C gives node A the address bulk "<A.ip>:7777@<A.busport>"
      And within 1 node timeout CLUSTER SLOTS on nodes B, C gives node A the port integer 7777
      And "GET hello" sent to node B gives error "MOVED 866 <A.ip>:7777"

    @id:endpoints/port/2 @must @since:7.0 @needs:config @cmd:cluster-nodes @cmd:cluster-shards
    Scenario: A node shows its own cluster-announce-port at once
      Given a cluster of 3 primaries
      When "cluster-announce-port" is set to "7777" on node A
      Then CLUSTER NODES on node A gives node A the address bulk "<A.ip>:7777@<A.busport>"
      And CLUSTER SHARDS on node A gives node A the port integer 7777

    @id:endpoints/port/3 @must @needs:config @cmd:cluster-nodes
    Scenario: After cluster-announce-port is set to 0, other nodes use the real port again
      Given a cluster of 3 primaries
      And "cluster-announce-port" is set to "7777" on node A
      And within 3 node timeouts CLUSTER NODES on nodes B, C gives node A the address bulk "<A.ip>:7777@<A.busport>"
      When "cluster-announce-port" is set to "0" on node A
      Then within 3 node timeouts CLUSTER NODES on nodes B, C gives node A the address bulk "<A.ip>:<A.port>@<A.busport>"

    @id:endpoints/port/7 @must @core @needs:config @needs:restart @cmd:cluster-nodes
    Scenario: A restarted node does not announce a port that is no longer configured
      Given a cluster of 3 primaries
      And "cluster-announce-port" is set to "7777" on node A
      And within 3 node timeouts CLUSTER NODES on nodes B, C gives node A the address bulk "<A.ip>:7777@<A.busport>"
      When node A is restarted
      Then CLUSTER NODES on node A gives node A the address bulk "<A.ip>:<A.port>@<A.busport>"
      And within 3 node timeouts CLUSTER NODES on nodes B, C gives node A the address bulk "<A.ip>:<A.port>@<A.busport>"

    @id:endpoints/port/4 @must @core @needs:config @cmd:info
    Scenario: INFO on a replica shows the announced port of its primary
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When "cluster-announce-port" is set to "7777" on node A
      Then within 3 node timeouts INFO replication on node A1 says:
        | field       | value |
        | master_port | 7777  |

    @id:endpoints/port/5 @must @core @since:7.0 @needs:config @cmd:cluster-nodes
    Scenario: CLUSTER NODES shows the bus port set with cluster-announce-bus-port
      Given a cluster of 3 primaries
      When "cluster-announce-bus-port" is set to "17777" on node A
      Then CLUSTER NODES on node A gives node A the address bulk "<A.ip>:<A.port>@17777"

    @id:endpoints/port/8 @must @since:7.0 @needs:config @cmd:cluster-nodes
    Scenario: Other nodes use the bus port set with cluster-announce-bus-port
      Given a cluster of 3 primaries
      When "cluster-announce-bus-port" is set to "17777" on node A
      Then within 3 node timeouts CLUSTER NODES on nodes B, C gives node A the address bulk "<A.ip>:<A.port>@17777"

    @id:endpoints/port/6 @must @since:7.0 @needs:config @cmd:cluster-nodes
    Scenario: When a node changes its port, other nodes redirect clients to the new port
      Given a cluster of 3 primaries
      When "port" is set to "<unused.port>" on node A
      Then within 3 node timeouts CLUSTER SLOTS on nodes B, C gives node A the port integer <unused.port>
      And "GET hello" sent to node B gives error "MOVED 866 <A.ip>:<unused.port>"

  Rule: All nodes use the address that a node announces, from the moment it is set

    @id:endpoints/ip/1 @must @core @needs:config @cmd:cluster-nodes
    Scenario: Other nodes redirect clients to the address set with cluster-announce-ip
      Given a cluster of 3 primaries
      When "cluster-announce-ip" is set to "127.0.0.2" on node A
      Then CLUSTER NODES on node A gives node A the address bulk "127.0.0.2:<A.port>@<A.busport>"
      And within 2 node timeouts "GET hello" sent to node B gives error "MOVED 866 127.0.0.2:<A.port>"
      When "cluster-announce-ip" is set to "127.0.0.3" on node A
      Then within 3 node timeouts "GET hello" sent to node B gives error "MOVED 866 127.0.0.3:<A.port>"
      When "cluster-announce-ip" is set to "" on node A
      Then within 3 node timeouts CLUSTER NODES on node A gives node A the address bulk "<A.ip>:<A.port>@<A.busport>"
      And within 3 node timeouts "GET hello" sent to node B gives error "MOVED 866 <A.addr>"

    @id:endpoints/client/1 @should @needs:config @cmd:get
    Scenario: Clients get the address set with cluster-announce-client-ipv4
      Given a cluster of 3 primaries
      When "cluster-announce-client-ipv4" is set to "127.0.0.9" on node A
      Then within 3 node timeouts "GET hello" sent to node B gives error "MOVED 866 127.0.0.9:<A.port>"
      And every node lists nodes A, B, C as connected

    @id:endpoints/client/2 @should @needs:config @needs:no-tls @cmd:get
    Scenario: Clients get the port set with cluster-announce-client-port
      Given a cluster of 3 primaries
      When "cluster-announce-client-port" is set to "7777" on node A
      Then within 3 node timeouts "GET hello" sent to node B gives error "MOVED 866 <A.ip>:7777"
      And every node lists nodes A, B, C as connected
