@area:secure
Feature: TLS
  A node with TLS accepts only peers with a certificate of its authority, and gives each client the port for its kind
  of connection.
  Source: tls-port, tls-cluster, tls-auth-clients in redis.conf; TLS.md.

  Rule: Each client gets the ports for its own kind of connection

    @id:secure/ports/1 @must @needs:tls @cmd:get
    Scenario: MOVED has the TLS port for clients with TLS, and the other port for clients without
      Given a cluster of 3 primaries
      And every node also accepts clients in plain text
      And within 5 node timeouts CLUSTER NODES on node B gives clients by TLS the TLS port of every node, and those in plain text the other
      When a client in plain text sends "GET hello" to node B
      Then the reply is error "MOVED 866 <A.ip>:<A.plainport>"
      And "GET hello" sent to node B gives error "MOVED 866 <A.addr>"

    @id:secure/ports/2 @must @needs:tls @cmd:cluster-slots @cmd:cluster-nodes
    Scenario: CLUSTER SLOTS and NODES show the TLS ports to clients with TLS, and the others to the rest
      Given a cluster of 3 primaries
      When every node also accepts clients in plain text
      Then within 5 node timeouts CLUSTER SLOTS on nodes A, B, C gives clients by TLS the TLS port of every node, and those in plain text the other
      And within 5 node timeouts CLUSTER NODES on nodes A, B, C gives clients by TLS the TLS port of every node, and those in plain text the other

    @id:secure/ports/3 @must @since:7.2 @needs:tls @needs:kill @needs:restart @cmd:cluster-nodes
    Scenario: A restarted node still has the TLS port of a node that is down
      Given a cluster of 3 primaries
      When nodes A, B are killed together
      And node B is restarted
      Then CLUSTER NODES on node B gives node A the address bulk "<A.ip>:<A.port>@<A.busport>"

    @id:secure/ports/4 @must @since:7.0 @needs:tls @needs:config @cmd:get
    Scenario: MOVED has the port set with cluster-announce-tls-port
      Given a cluster of 3 primaries
      When "cluster-announce-tls-port" is set to "7777" on node A
      Then within 3 node timeouts "GET hello" sent to node B gives error "MOVED 866 <A.ip>:7777"

    @id:secure/ports/5 @should @needs:tls @needs:config @cmd:get
    Scenario: Clients with and without TLS get the ports announced for them
      Given a cluster of 3 primaries
      And every node also accepts clients in plain text
      When "cluster-announce-client-port" is set to "7777" on node A
      Then "GET hello" sent to node B gives error "MOVED 866 <A.addr>"
      When "cluster-announce-client-tls-port" is set to "8888" on node A
      Then within 3 node timeouts "GET hello" sent to node B gives error "MOVED 866 <A.ip>:8888"
      When a client in plain text sends "GET hello" to node B
      Then the reply is error "MOVED 866 <A.ip>:7777"

    @id:secure/ports/6 @must @since:7.0 @needs:tls @cmd:cluster-shards
    Scenario: CLUSTER SHARDS shows both ports of a node
      Given a cluster of 3 primaries
      Then CLUSTER SHARDS on every node gives node A no plain-port
      When every node also accepts clients in plain text
      Then within 5 node timeouts CLUSTER SHARDS on every node gives node A the tls-port integer <A.port>
      And within 5 node timeouts CLUSTER SHARDS on every node gives node A the plain-port integer <A.plainport>

    @id:secure/ports/7 @must @since:7.2 @needs:tls @needs:kill @needs:restart @cmd:cluster-shards
    Scenario: A restarted node still has both ports of a node that is down
      Given a cluster of 2 primaries
      When every node also accepts clients in plain text
      Then within 5 node timeouts CLUSTER SHARDS on node B gives node A the plain-port integer <A.plainport>
      And "CLUSTER SAVECONFIG" sent to node B gives simple "OK"
      When nodes A, B are killed together
      And node B is restarted
      Then CLUSTER SHARDS on node B gives node A the tls-port integer <A.port>
      And CLUSTER SHARDS on node B gives node A the plain-port integer <A.plainport>

    @id:secure/ports/8 @should @needs:tls @needs:config @needs:kill @needs:restart @needs:nodes-conf @cmd:cluster-slots
    Scenario: Clients with TLS get only the port that is announced for them, also after a restart
      Given a cluster of 2 primaries
      When "cluster-announce-client-port" is set to "7777" on node A
      Then within 3 node timeouts nodes.conf of node B gives node A the client-tcp-port bulk "7777"
      And CLUSTER SLOTS on node B gives node A the port integer <A.port>
      When "cluster-announce-client-tls-port" is set to "8888" on node A
      Then within 3 node timeouts nodes.conf of node B gives node A the client-tls-port bulk "8888"
      When nodes A, B are killed together
      And node B is restarted
      Then CLUSTER SLOTS on node B gives node A the port integer 8888

  Rule: A TLS port accepts only TLS clients and, by default, only those with a certificate of the authority

    @id:secure/clients/1 @must @needs:tls @cmd:ping
    Scenario: A node refuses clients without a valid certificate
      Given a cluster of 1 primary
      Then node A accepts a client with a certificate of the cluster
      And node A rejects a client in plain text
      And node A rejects a client without a certificate
      And node A rejects a client with an expired certificate
      And node A rejects a client with a certificate from an unknown CA

    @id:secure/clients/2 @must @needs:tls @needs:config @cmd:ping
    Scenario: With tls-auth-clients optional, a client needs no certificate, but an invalid one is refused
      Given a cluster of 1 primary
      When "tls-auth-clients" is set to "optional" on node A
      Then node A accepts a client without a certificate
      And node A rejects a client with a certificate from an unknown CA

    @id:secure/clients/3 @must @needs:tls @needs:config @cmd:ping
    Scenario: With tls-auth-clients no, clients with any or no certificate are accepted, but need TLS
      Given a cluster of 1 primary
      When "tls-auth-clients" is set to "no" on node A
      Then node A accepts a client without a certificate
      And node A accepts a client with a certificate from an unknown CA
      And node A rejects a client in plain text

  Rule: The cluster bus accepts only peers with a certificate of the authority, whatever the setting for clients

    @id:secure/bus/1 @must @needs:tls @needs:config
    Scenario: The cluster bus refuses peers without a valid certificate
      Given a cluster of 1 primary
      When "tls-auth-clients" is set to "no" on node A
      Then node A accepts a peer with a certificate of the cluster
      And node A rejects a peer in plain text
      And node A rejects a peer without a certificate
      And node A rejects a peer with an expired certificate
      And node A rejects a peer with a certificate from an unknown CA

  Rule: CONFIG SET replaces certificates while the cluster serves

    @id:secure/certificates/1 @must @needs:tls @needs:config
    Scenario: No acknowledged write is lost while every node gets a new certificate
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 100 keys of slots 0-16383
      And 2 clients write to and read from those slots without pause
      When every node is given a new certificate
      Then every node shows its new certificate
      When every node is given another certificate in the same file
      Then every node shows its new certificate
      And for 2 node timeouts every node reports cluster_state "ok"
      When the clients stop
      Then every acknowledged write is stored exactly once
