@area:bus
Feature: Frames
  Source: Redis Cluster specification, "The cluster bus" and "Heartbeat packet content"; clusterMsg in Redis'
  cluster.h.

  Rule: A node answers a PING with a PONG on the same link, whoever sent it

    @id:bus/frames/1 @must @core
    Scenario: A PING from an unknown node is answered with a PONG
      Given a cluster of 3 primaries
      When a stranger sends node B a PING on the bus
      Then the PONG names node B, its slots, its ports and its epochs
      And every node lists nodes A, B, C as connected

    @id:bus/frames/9 @must
    Scenario: A node whose cluster is down says so in its PONG
      Given a cluster of 3 primaries
      When every node is told to delete slot 0
      Then within 3 node timeouts every node reports cluster_state "fail"
      When a stranger sends node B a PING on the bus
      Then the PONG names node B, its slots, its ports and its epochs

  Rule: A node ignores an extension that it does not know, and reads what follows it

    @id:bus/frames/8 @must @core @since:7.0 @needs:puppet
    Scenario: A node skips an unknown extension and reads the next one
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X sends an unknown extension, and then the host name "x.example"
      And puppet X claims slot 0 with config epoch 99
      Then within 1 node timeout every node names X as the owner of slot 0
      And every node knows puppet X by the host name "x.example"

    @id:bus/frames/10 @must @since:7.0 @needs:puppet
    Scenario: A node reads a frame that ends with an unknown extension without data
      Given a cluster of 1 primary
      And a puppet X joins
      When puppet X says that its host name is "x.example", and adds an extension without data
      Then within 1 node timeout every node knows puppet X by the host name "x.example"

  Rule: A node reads a published message of any length

    @id:bus/frames/11 @must @core @needs:puppet
    Scenario: A message of one byte on a channel of one byte is delivered
      Given a cluster of 1 primary
      And a puppet X joins
      And a client subscribes to channel "c" on node A
      When puppet X publishes "m" on channel "c" to node A
      Then within 1 node timeout the subscriber receives "m" on channel "c"

  Rule: Only a PING waits for a PONG

    @id:bus/frames/12 @must @core @needs:config @cmd:cluster-setslot @cmd:cluster-nodes
    Scenario: A node that has announced a new slot by a PONG waits for no answer to that
      With this node timeout, no link is opened again in the meantime.

      Given a cluster of 2 primaries
      And "cluster-node-timeout" is set to "60000" on every node
      When slots 0-0 are moved from node A to node B
      Then within 2 node timeouts CLUSTER NODES on node B gives node A the ping-sent integer 0

  Rule: Gossip leaves out nodes whose address the sender has lost

    @id:bus/frames/13 @must @core @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: Of two suspected nodes, the one without an address is not in the gossip
      Given a cluster of 3 primaries
      When nodes A, B, C are killed together
      And in nodes.conf of node A " master " is replaced by " master,fail?,noaddr "
      And in nodes.conf of node A " master " is replaced by " master,fail? "
      And node A is restarted
      And a stranger sends node A a PING on the bus
      Then the PONG has no gossip about the node that node A has no address of
      When node A is killed

  Rule: A node closes a link on which it receives another protocol, and ignores a frame of another version

    @id:bus/frames/2 @must
    Scenario: A node closes a link on which it receives another protocol
      Given a cluster of 3 primaries
      When a stranger sends node B bytes that are not a frame
      Then the link is closed
      And every node lists nodes A, B, C as connected

    @id:bus/frames/3 @must
    Scenario: A node ignores a PING of an unknown protocol version, and keeps the link open
      Given a cluster of 3 primaries
      When a stranger sends node B a PING of an unknown version on the bus
      Then the link is still open and a PING on it is answered

  Rule: A node ignores a frame whose length does not match its type and counts, and keeps the link

    @id:bus/frames/4 @must @core
    Scenario Outline: A node ignores a <frame>, and keeps the link open
      Given a cluster of 3 primaries
      When a stranger sends node B a <frame>
      Then the link is still open and a PING on it is answered
      And every node lists nodes A, B, C as connected

      Examples:
        | frame                                                           |
        | ping that counts three gossip entries and has none               |
        | fail frame that names half a node                               |
        | update frame that ends in its slots                             |
        | publish frame that says its channel is longer than all of it    |
        | vote request that carries what it should not                    |
        | frame that is of an unknown type                                |
        | ping that ends in the head of an extension                      |
        | ping that ends in the text of an extension                      |
        | ping that carries an extension without a length                 |
        | ping that ends in the length of an extension                    |
        | publish frame that ends in its lengths                          |

  Rule: A node closes a link on which it receives a frame whose length is less than that of a header

    @id:bus/frames/5 @must @core
    Scenario Outline: A node closes the link after a <frame>
      Given a cluster of 3 primaries
      When a stranger sends node B a <frame>
      Then the link is closed
      And every node lists nodes A, B, C as connected

      Examples:
        | frame                                        |
        | ping that says it is shorter than its header |
        | ping that says it has no length              |

  Rule: Unknown nodes can neither fill a node's list of nodes nor keep other nodes from reaching it

    @id:bus/frames/6 @must @core
    Scenario: A node that is asked to meet 200 nodes that do not exist does not keep them
      Given a cluster of 3 primaries
      When a stranger asks node B to meet 200 nodes that do not exist
      Then within 5 node timeouts every node lists only nodes A, B, C
      And every node lists nodes A, B, C as connected
      And every node reports cluster_state "ok"

    @id:bus/frames/7 @must
    Scenario: A node with 300 idle links on its bus port still answers other nodes
      Given a cluster of 3 primaries
      When a stranger opens 300 links to node B and sends nothing
      And a stranger sends node B a PING on the bus
      Then the PONG names node B, its slots, its ports and its epochs
      And for 2 node timeouts every node lists nodes A, B, C as connected

  Rule: A node sends newer forms of frames only to peers that have shown that they read them

    @id:bus/older/1 @must @needs:puppet @cmd:publish @cmd:cluster-forget
    Scenario: A peer that announces nothing gets pings without extensions, and messages with the full header
      Redis 6 drops any other frame, and would take the sender for failed.

      Given a cluster of 3 primaries with 1 replica each
      And a puppet X joins
      And a puppet Y joins
      When every node forgets puppet Y
      And a client sends "PUBLISH news x" to node A
      Then within 2 node timeouts node A has sent puppet X a publish
      And for 2 node timeouts every node has sent puppet X only frames that Redis 6 reads
