@area:endpoints
Feature: Host names
  A node can announce a host name in addition to its address, and tell clients to use names instead of addresses.
  Source: cluster-announce-hostname, cluster-preferred-endpoint-type in redis.conf; CLUSTER SLOTS, "metadata".

  Rule: Every node knows the host name that a node announces

    @id:endpoints/hostname/6 @must @since:7.0 @needs:config @needs:restart @cmd:cluster-nodes
    Scenario: A node that restarts without its host name no longer announces it
      Given a cluster of 3 primaries
      When "cluster-announce-hostname" is set to "a.example" on node A
      Then within 3 node timeouts CLUSTER NODES on every node gives node A the hostname bulk "a.example"
      When node A is restarted
      Then within 5 node timeouts CLUSTER NODES on every node gives node A no hostname

    @id:endpoints/hostname/1 @must @core @since:7.0 @needs:config @cmd:cluster-nodes @cmd:cluster-slots @cmd:cluster-shards
    Scenario: Every node shows the host names set with cluster-announce-hostname
      Given a cluster of 3 primaries with 1 replica each
      When "cluster-announce-hostname" is set to "a.example" on node A
      And "cluster-announce-hostname" is set to "a1.example" on node A1
      Then within 3 node timeouts CLUSTER NODES on every node gives node A the hostname bulk "a.example"
      And within 3 node timeouts CLUSTER NODES on every node gives node A1 the hostname bulk "a1.example"
      And CLUSTER SLOTS on every node gives node A the hostname bulk "a.example"
      And CLUSTER SLOTS on every node gives node A the endpoint bulk "<A.ip>"
      And CLUSTER SHARDS on every node gives node A1 the hostname bulk "a1.example"
      And CLUSTER NODES on every node gives node B no hostname
      And CLUSTER SLOTS on every node gives node B no hostname
      And CLUSTER SHARDS on every node gives node B no hostname

    @id:endpoints/hostname/2 @must @core @since:7.0 @needs:config @cmd:cluster-nodes
    Scenario: Every node learns when a host name changes or is removed
      Given a cluster of 3 primaries
      And "cluster-announce-hostname" is set to "a.example" on node A
      And within 3 node timeouts CLUSTER NODES on every node gives node A the hostname bulk "a.example"
      When "cluster-announce-hostname" is set to "a-name-that-is-longer-than-an-address.in-text.other.example" on node A
      Then within 3 node timeouts CLUSTER NODES on every node gives node A the hostname bulk "a-name-that-is-longer-than-an-address.in-text.other.example"
      When "cluster-announce-hostname" is set to "" on node A
      Then within 3 node timeouts CLUSTER NODES on every node gives node A no hostname

    @id:endpoints/hostname/3 @must @since:7.0 @needs:config @cmd:config-set
    Scenario: Invalid host names are refused
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                             | reply                           |
        | CONFIG SET cluster-announce-hostname "a b.example"  | an error that begins with "ERR" |
        | CONFIG SET cluster-announce-hostname a_b.example    | an error that begins with "ERR" |
        | CONFIG SET cluster-announce-hostname a,b            | an error that begins with "ERR" |
      Then CLUSTER NODES on node A gives node A no hostname

    @id:endpoints/hostname/4 @must @core @since:7.0 @needs:config @needs:kill @needs:restart
    Scenario: A restarted node still knows the host name of a node that is down
      Given a cluster of 3 primaries
      And "cluster-announce-hostname" is set to "a.example" on node A
      And within 3 node timeouts CLUSTER NODES on every node gives node A the hostname bulk "a.example"
      When a client sends "CLUSTER SAVECONFIG" to node B
      And node A is killed
      And node B is restarted
      Then CLUSTER NODES on node B gives node A the hostname bulk "a.example"

    @id:endpoints/hostname/5 @must @core @since:7.0 @needs:config @cmd:cluster-nodes
    Scenario: Host names of any length arrive whole
      On the bus, they are padded with NULs to a multiple of 8 bytes, with at least one.

      Given a cluster of 3 primaries
      When "cluster-announce-hostname" is set to "a.xyzab" on node A
      And "cluster-announce-hostname" is set to "b.xyzabc" on node B
      And "cluster-announce-hostname" is set to "c.xyzabcd" on node C
      Then within 3 node timeouts CLUSTER NODES on every node gives node A the hostname bulk "a.xyzab"
      And within 3 node timeouts CLUSTER NODES on every node gives node B the hostname bulk "b.xyzabc"
      And within 3 node timeouts CLUSTER NODES on every node gives node C the hostname bulk "c.xyzabcd"

  Rule: A node that prefers host names sends clients to them, and to "?" where none is known

    @id:endpoints/preferred/1 @must @since:7.0 @needs:config @cmd:cluster-slots
    Scenario: With cluster-preferred-endpoint-type hostname, MOVED has the host name of the owner
      Given a cluster of 3 primaries
      And "cluster-announce-hostname" is set to "a.example" on node A
      And within 3 node timeouts CLUSTER NODES on every node gives node A the hostname bulk "a.example"
      When "cluster-preferred-endpoint-type" is set to "hostname" on node B
      Then "GET hello" sent to node B gives error "MOVED 866 a.example:<A.port>"
      And "GET foo" sent to node B gives error "MOVED 12182 ?:<C.port>"
      And CLUSTER SLOTS on node B gives node A the endpoint bulk "a.example"
      And CLUSTER SLOTS on node B gives node A the ip bulk "<A.ip>"
      And CLUSTER SLOTS on node B gives node A no hostname
      And CLUSTER SLOTS on node B gives node C the endpoint bulk "?"
      And CLUSTER SHARDS on node B gives node A the endpoint bulk "a.example"
      And "GET hello" sent to node C gives error "MOVED 866 <A.addr>"

    @id:endpoints/preferred/2 @must @core @since:7.0 @needs:config @cmd:asking
    Scenario: With cluster-preferred-endpoint-type hostname, ASK has the host name of the target
      Given a cluster of 3 primaries
      And "cluster-announce-hostname" is set to "b.example" on node B
      And within 3 node timeouts CLUSTER NODES on every node gives node B the hostname bulk "b.example"
      And slot 866 is migrating from node A to node B
      When "cluster-preferred-endpoint-type" is set to "hostname" on node A
      Then "GET hello" sent to node A gives error "ASK 866 b.example:<B.port>"

  Rule: A node with an unknown endpoint tells clients to use the host that they are connected to

    @id:endpoints/unknown/1 @must @core @since:7.0 @needs:config @cmd:cluster-slots @cmd:cluster-shards
    Scenario: With cluster-preferred-endpoint-type unknown-endpoint, MOVED has no host
      Given a cluster of 3 primaries
      When "cluster-preferred-endpoint-type" is set to "unknown-endpoint" on node B
      Then "GET hello" sent to node B gives error "MOVED 866 :<A.port>"
      And CLUSTER SLOTS on node B gives node A the endpoint null
      And CLUSTER SLOTS on node B gives node A the ip bulk "<A.ip>"
      And CLUSTER SLOTS on node C gives node A the endpoint bulk "<A.ip>"

  Rule: A node can have a human-readable name, which is saved and sent to all nodes

    @id:endpoints/nodename/1 @must @since:7.2 @needs:config @needs:nodes-conf
    Scenario: Every node saves the name set with cluster-announce-human-nodename
      Given a cluster of 3 primaries
      When "cluster-announce-human-nodename" is set to "rack-3" on node A
      Then within 3 node timeouts nodes.conf of every node gives node A the nodename bulk "rack-3"
      And CLUSTER NODES on every node gives node A no hostname

    @id:endpoints/zone/1 @should @since:7.0 @needs:config @needs:nodes-conf @needs:kill @needs:restart @needs:no-tls
    Scenario: Every node saves the client port and the zone that a node announces
      Given a cluster of 3 primaries
      And "cluster-announce-client-port" is set to "7777" on node A
      And within 3 node timeouts CLUSTER NODES on every node gives node A the address bulk "<A.ip>:7777@<A.busport>"
      When "availability-zone" is set to "north-1" on node A
      Then within 3 node timeouts nodes.conf of every node gives node A the availability-zone bulk "north-1"
      And CLUSTER SLOTS on every node gives node A the availability-zone bulk "north-1"
      And CLUSTER SHARDS on every node gives node A the availability-zone bulk "north-1"
      And CLUSTER SLOTS on every node gives node B no availability-zone
      When nodes A, B are killed together
      And node B is restarted
      Then CLUSTER NODES on node B gives node A the address bulk "<A.ip>:7777@<A.busport>"
      And "CLUSTER SAVECONFIG" sent to node B gives simple "OK"
      And nodes.conf of node B gives node A the availability-zone bulk "north-1"
