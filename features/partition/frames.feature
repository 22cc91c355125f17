@area:partition
Feature: Lost and late frames
  Frames of one type are lost or late, and all others arrive. This shows what each type is for, and what the cluster
  does without it. Here a proxy of the suite is in every link between nodes.
  Source: Redis Cluster specification, "The cluster bus" and "Failure detection"; DEBUG DROP-CLUSTER-PACKET-FILTER in
  Redis's own tests.

  Rule: Any frame from a node shows that it is alive

    @id:partition/frames/1 @must @core @needs:proxy
    Scenario: A node whose PONGs are lost is not suspected while its PINGs arrive
      Given a cluster of 3 primaries
      When pong frames from node A to node B are lost
      Then for 3 node timeouts node B does not suspect node A

    @id:partition/frames/2 @must @needs:proxy
    Scenario: A node whose PINGs and PONGs to one node are lost is suspected only by that node
      Given a cluster of 3 primaries
      When ping and pong frames from node A to node B are lost
      Then within 4 node timeouts node B marks node A as "fail?"
      And for 2 node timeouts node C does not suspect node A

  Rule: A delay of frames by less than half a node timeout has no effect
    # A node that waits longer for a PONG opens a new link, and loses the PONGs that were on their way on the old one.

    @id:partition/frames/3 @must @needs:proxy
    Scenario: A node whose frames are a quarter of a node timeout late is not suspected
      Given a cluster of 3 primaries
      When all frames from node A to every node take a quarter of a node timeout longer
      Then for 4 node timeouts every node does not suspect node A

    @id:partition/frames/4 @must @core @needs:proxy
    Scenario: A node whose frames are three node timeouts late is marked as failed
      Given a cluster of 3 primaries
      When all frames from node A to every node take 3 node timeouts longer
      Then within 3 node timeouts nodes B, C mark node A as "fail"

  Rule: Nodes understand each other whatever pieces their data arrives in

    @id:partition/pieces/1 @must @core @needs:proxy @cmd:migrate
    Scenario: The bus, MIGRATE and replication work when data arrives in pieces of 97 bytes
      Given a cluster of 3 primaries with 1 replica each
      And 60 keys in slot 866 with values from 10 to 300 bytes
      And every replica is in sync
      And slot 866 is migrating from node A to node B
      When everything between nodes arrives in pieces of 97 bytes
      And node A migrates all keys of slot 866 to node B, 60 at a time
      Then each key is stored on node B with its value, and not on node A
      And within 3 node timeouts the key count of node B1 is 60
      And within 3 node timeouts the key count of node A1 is 0
      And for 3 node timeouts every node does not suspect node A

    @id:partition/pieces/2 @must @needs:proxy @needs:kill @needs:restart
    Scenario: A replica takes over, and the old primary follows it, when data arrives in pieces of 97 bytes
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When everything between nodes arrives in pieces of 97 bytes
      And node C is killed
      Then within 8 node timeouts nodes A, B list C1 as a primary
      When node C is restarted
      Then within 8 node timeouts every node lists C as a replica of C1

    @id:partition/pieces/3 @must @needs:proxy @needs:puppet
    Scenario: A node reads FAIL and UPDATE frames that arrive in pieces of 20 bytes
      Given a cluster of 3 primaries
      And a puppet X joins
      When everything between nodes arrives in pieces of 20 bytes
      And puppet X sends nodes A, C a fail frame about node B
      Then within 1 node timeout nodes A, C mark node B as "fail"
      When puppet X sends node A an update: node C owns slots 10923-16383 with config epoch 99
      Then within 1 node timeout node A gives node C config epoch 99

  Rule: FAIL frames report a failure to all nodes at once; without them, each node learns of it from gossip

    @id:partition/frames/5 @must @needs:proxy @needs:kill
    Scenario: If all FAIL frames are lost, every node still marks a killed replica as failed
      Given a cluster of 3 primaries with 1 replica each
      When fail frames from every node to every node are lost
      And node C1 is killed
      Then within 6 node timeouts every running node marks node C1 as "fail"

    @id:partition/frames/6 @must @needs:proxy @needs:kill
    Scenario: Every node marks a killed primary as failed
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node C is killed
      Then within 5 node timeouts every running node marks node C as "fail"

  Rule: A replica that does not get a majority tries again in a new epoch

    @id:partition/frames/7 @must @core @needs:proxy @needs:kill
    Scenario: A replica whose votes are lost takes over when the network works again
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When auth-ack frames from every node to node A1 are lost
      And node A is killed
      Then within 6 node timeouts node B has sent node A1 an auth-ack
      And for 2 node timeouts node A1 lists A1 as a replica of A
      When all network faults are removed
      Then within 8 node timeouts every running node lists A1 as a primary

    @id:partition/frames/8 @must @needs:proxy @needs:kill
    Scenario: A replica whose requests for votes are lost takes over when the network works again
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When auth-req frames from node A1 to every node are lost
      And node A is killed
      Then within 6 node timeouts node A1 has sent node B an auth-req
      And for 2 node timeouts node A1 lists A1 as a replica of A
      And nodes B, C have sent node A1 no auth-ack
      When all network faults are removed
      Then within 8 node timeouts every running node lists A1 as a primary

    @id:partition/frames/17 @must @needs:proxy @needs:kill
    Scenario: Two replicas with one vote each try again, and one of them takes over
      Given a cluster of 3 primaries with 2 replicas each
      And every replica is in sync
      When auth-req frames from node C1 to node B take 1 node timeout longer
      And auth-req frames from node C2 to node A take 1 node timeout longer
      And node C is killed
      Then within 6 node timeouts node A has sent node C1 an auth-ack
      And within 2 node timeouts node B has sent node C2 an auth-ack
      And for 2 node timeouts nodes C1, C2 are replicas
      And node A has sent node C2 no auth-ack
      And node B has sent node C1 no auth-ack
      When all network faults are removed
      Then within 8 node timeouts exactly one of C1, C2 is a primary on every running node
      And within 5 node timeouts the other of C1, C2 is its replica on every running node

  Rule: A request for votes goes to every primary, and each answers

    @id:partition/frames/9 @must @needs:proxy @needs:kill
    Scenario: A replica requests the votes of all primaries, and only primaries vote
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node A is killed
      Then within 8 node timeouts every running node lists A1 as a primary
      And node A1 has sent node B an auth-req
      And node A1 has sent node C an auth-req
      And nodes B, C have sent node A1 an auth-ack
      And nodes B1, C1 have sent node A1 no auth-ack

  Rule: A plain manual failover needs MFSTART; a forced one does not

    @id:partition/frames/10 @must @needs:proxy
    Scenario: CLUSTER FAILOVER has no effect if MFSTART is lost
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When mfstart frames from node A1 to node A are lost
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 1 node timeout node A1 has sent node A a mfstart
      And for 3 node timeouts node A1 lists A1 as a replica of A

    @id:partition/frames/11 @must @core @needs:proxy
    Scenario: CLUSTER FAILOVER FORCE works even if MFSTART is lost
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When mfstart frames from node A1 to node A are lost
      And a client sends "CLUSTER FAILOVER FORCE" to node A1
      Then within 3 node timeouts every node lists A1 as a primary
      And every node lists nodes A, A1, B, C as connected
      And node A1 has sent node A no mfstart

    @id:partition/frames/18 @must @core @needs:proxy @cmd:cluster-failover
    Scenario: CLUSTER FAILOVER works at the second attempt if MFSTART was lost at the first
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When mfstart frames from node A1 to node A are lost
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 1 node timeout node A1 has sent node A a mfstart
      When all network faults are removed
      And a client sends "CLUSTER FAILOVER" to node A1
      Then the reply is simple "OK"
      And within 2 node timeouts every node lists A1 as a primary

    @id:partition/frames/16 @must @core @slow @needs:proxy @cmd:cluster-failover
    Scenario: If the votes for a manual failover are lost, the primary accepts writes again, and the next one works
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When auth-ack frames from every node to node A1 are lost
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 3 node timeouts node B has sent node A1 an auth-ack
      And node A announces on the bus that it pauses writes
      When a client sends "SET hello 1" to node A and waits
      Then within 8 node timeouts the answer is simple "OK"
      And within 1 node timeout node A announces on the bus that it accepts writes
      When all network faults are removed
      Then for 4 node timeouts every node lists A1 as a replica of A
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 2 node timeouts every node lists A1 as a primary
      And "GET hello" sent to node A1 gives bulk "1"

  Rule: All nodes accept the winner of an election, even if every UPDATE is lost

    @id:partition/frames/12 @must @needs:proxy @needs:kill @needs:restart
    Scenario: If all UPDATE frames are lost, a restarted old primary still becomes a replica
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And node A is killed
      And within 8 node timeouts every running node lists A1 as a primary
      When update frames from every node to every node are lost
      And node A is restarted
      Then within 8 node timeouts every node lists A as a replica of A1

    @id:partition/frames/19 @must @core @needs:proxy @cmd:cluster-failover
    Scenario: A new primary announces its slots without waiting for a PING
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When ping frames from node A1 to every node are lost
      And ping frames from every node to node A1 are lost
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then within 1 node timeout nodes B, C name A1 as the owner of slot 866

  Rule: A frame that was overtaken by a newer one on the other link has no effect

    @id:partition/frames/13 @must @needs:proxy
    Scenario: Late PONGs of the old primary do not undo a manual failover
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When pong frames from node A to every node take half a node timeout longer
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 3 node timeouts every node names A1 as the owner of slot 0
      And for 3 node timeouts nodes A1, B, C name A1 as the owner of slot 0

    @id:partition/frames/23 @must @needs:proxy
    Scenario: Late PONGs of the new primary from before a manual failover do not take its slots away
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When pong frames from node A1 to every node take half a node timeout longer
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 3 node timeouts every node names A1 as the owner of slot 0
      And for 2 node timeouts nodes A1, B, C name A1 as the owner of slot 0

  Rule: Replicas follow the new primary, whichever node reports it first

    @id:partition/frames/21 @must @core @needs:proxy @cmd:cluster-failover
    Scenario: A replica that learns of a failover from its old primary follows the new primary
      Given a cluster of 3 primaries with 2 replicas each
      And every replica is in sync
      When all frames from node A1 to node A2 are lost
      And update frames from every node to node A2 are lost
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 2 node timeouts node A2 lists A as a replica of A1
      When all network faults are removed
      Then within 4 node timeouts every node lists A2 as a replica of A1

    @id:partition/frames/22 @must @core @needs:proxy @cmd:cluster-failover
    Scenario: A node that learns of a failover only from the old primary knows the new owner of the slots
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When all frames from node A1 to node C are lost
      And update frames from every node to node C are lost
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 2 node timeouts node C lists A as a replica of A1
      And node C names A1 as the owner of slot 866

  Rule: A published message that is lost is not sent again

    @id:partition/frames/14 @must @needs:proxy
    Scenario: A node whose PUBLISH frames are lost is not suspected
      Given a cluster of 3 primaries
      When publish frames from node A to node B are lost
      And a client sends "PUBLISH news hello" to node A
      Then within 1 node timeout node A has sent node C a publish
      And within 1 node timeout node A has sent node B a publish
      And for 2 node timeouts every node does not suspect node A

  Rule: Without MEET, neither node gets to know the other

    @id:partition/frames/15 @must @needs:proxy
    Scenario: If MEET is lost, neither node lists the other
      Given 2 nodes that do not know each other
      When meet frames from node A to node B are lost
      And node A meets node B
      Then for 2 node timeouts node B knows only itself
      And within 3 node timeouts node A knows only itself

  Rule: The new owner of an imported slot announces itself at once, without waiting for a PING

    @id:partition/frames/20 @must @core @since:6.2 @needs:proxy @cmd:cluster-setslot
    Scenario: The new owner of an imported slot announces it without waiting for a PING
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When ping frames from node B to every node are lost
      And ping frames from every node to node B are lost
      And a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node B
      Then within 1 node timeout nodes A, C name B as the owner of slot 866
