@area:bus
Feature: Joining on the bus
  A node becomes part of the cluster when it sends MEET, or when a known node mentions it in gossip. Any other node is
  answered, but stays unknown. Here puppets, nodes that the suite simulates on the bus, do all of this.
  Source: Redis Cluster specification, "Nodes handshake".

  Rule: A node that sends MEET is added, and the other nodes learn of it by gossip

    @id:bus/joining/1 @must @needs:puppet
    Scenario: A node that sends a single MEET is added by all nodes
      Given a cluster of 3 primaries
      And a puppet X that no node has met
      When puppet X meets node A
      Then within 5 node timeouts every node lists node X as connected
      And every node lists X as a primary
      And within 2 node timeouts nodes B, C have sent puppet X a ping

  Rule: An unknown node that sends PING is answered and stays unknown

    @id:bus/joining/2 @must @core @needs:puppet
    Scenario: An unknown node that sends PINGs gets PONGs, and is not added
      Given a cluster of 3 primaries
      And a puppet X that no node has met
      When puppet X sends every node a ping
      And puppet X sends every node a ping
      Then within 1 node timeout every node has sent puppet X a pong
      And for 1 node timeout every node does not list node X
      And every node has sent puppet X no ping

  Rule: Gossip about an unknown node is accepted from known nodes, and only from them

    @id:bus/joining/3 @must @needs:puppet
    Scenario: A new node in the gossip of a known node is added
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      When puppet X says that puppet Y is well
      Then within 1 node timeout every node has sent puppet Y a ping
      And within 3 node timeouts every node lists node Y as connected

    @id:bus/joining/20 @must @needs:puppet
    Scenario: A new node is added although the gossip about it says that it has failed
      Given a cluster of 2 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      When puppet X says that puppet Y has failed
      Then within 5 node timeouts every node lists node Y as connected

    @id:bus/joining/4 @must @core @needs:puppet
    Scenario: A new node in the gossip of an unknown node is not added
      Given a cluster of 3 primaries
      And a puppet X that no node has met
      And a puppet Y that no node has met
      When puppet X says that puppet Y is well
      Then for 1 node timeout every node does not list node Y
      And every node does not list node X

    @id:bus/joining/14 @must @core @needs:puppet
    Scenario: A node without an address in gossip is not added
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      When puppet X says that puppet Y has no address
      Then for 2 node timeouts every node does not list node Y
      When puppet X says that puppet Y is well
      Then within 3 node timeouts every node lists node Y as connected

    @id:bus/joining/7 @must @core @needs:puppet
    Scenario: If gossip has the wrong address of a new node, the node at that address is not added
      If the node introduced itself to any node that answers there, two clusters would become one.

      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      And a puppet Z that no node has met
      When puppet X says that puppet Y is at the address of puppet Z
      Then within 3 node timeouts every node has sent puppet Z a ping
      And for 1 node timeout every node does not list node Z
      And every node has sent puppet Z no meet

  Rule: A failed node is tried at the address that other nodes report, and is known again when it answers

    @id:bus/joining/8 @must @core @needs:puppet
    Scenario: A failed node whose address is wrong in gossip is connected again when it answers
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And a puppet Z that no node has met
      When puppet Y stops answering
      Then within 4 node timeouts every node marks node Y as "fail"
      When puppet X says that puppet Y is at the address of puppet Z
      Then within 3 node timeouts every node has sent puppet Z a ping
      And within 3 node timeouts every node flags node Y as "noaddr"
      And for 1 node timeout every node marks node Y as "fail"
      When puppet X stops gossiping about puppet Y
      And puppet Y answers again
      And puppet Y sends every node a ping
      Then within 3 node timeouts every node lists node Y as connected

    @id:bus/joining/15 @must @needs:puppet
    Scenario: Gossip does not change the address of a node that answers
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      When puppet X says that puppet Y is at 127.0.0.2
      Then for 1 node timeout every node lists puppet Y at 127.0.0.1

    @id:bus/joining/16 @must @needs:puppet
    Scenario: Gossip without an address does not change that of a failed node
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      When puppet Y stops answering
      Then within 4 node timeouts every node marks node Y as "fail"
      When puppet X says that puppet Y has no address
      Then for 1 node timeout every node lists puppet Y at 127.0.0.1

    @id:bus/joining/12 @must @needs:puppet
    Scenario: A failed node is looked for at the new IP address that gossip has
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      When puppet Y stops answering
      Then within 4 node timeouts every node marks node Y as "fail"
      When puppet X says that puppet Y is at 127.0.0.2
      Then within 1 node timeout every node lists puppet Y at 127.0.0.2

    @id:bus/joining/18 @must @core @needs:puppet @cmd:cluster-meet
    Scenario: CLUSTER MEET finds a known node at its new address
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X moves to another port
      And a client sends "CLUSTER MEET 127.0.0.1 <X.port> <X.port>" to node A
      Then within 6 node timeouts every node lists node X as connected

  Rule: Gossip does not bring a forgotten node back for a minute

    @id:bus/joining/5 @must @core @needs:puppet
    Scenario: Gossip does not add a forgotten node again
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      When every node forgets puppet Y
      And puppet X says that puppet Y is well
      Then for 2 node timeouts every node does not list node Y
      And every node lists node X as connected

    @id:bus/joining/6 @must @core @needs:puppet @cmd:cluster-forget
    Scenario: Gossip does not add either of two forgotten nodes again
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      And a puppet Z joins
      When every node forgets puppet Y
      And every node forgets puppet Z
      And puppet X says that puppet Y is well
      And puppet X says that puppet Z is well
      Then for 1 node timeout every node does not list node Y
      And every node does not list node Z

    @id:bus/joining/19 @must @core @since:7.2 @needs:puppet @cmd:cluster-forget
    Scenario: A node that was told to forget another one tells the others, for the rest of the minute
      Given a cluster of 1 primary
      And a puppet X joins
      And a puppet Y joins
      And puppet X sends an unknown extension, and then the host name "x.example"
      When a client sends "CLUSTER FORGET <Y.id>" to node A
      Then within 3 node timeouts node A has told puppet X to forget puppet Y for 40 to 60 seconds

    @id:bus/joining/21 @must @since:7.2 @needs:puppet @cmd:cluster-forget @cmd:cluster-meet
    Scenario: A node that is forgotten a second time stays away for a whole minute from then
      Given a cluster of 1 primary
      And a puppet X joins
      And a puppet Y joins
      And puppet X sends an unknown extension, and then the host name "x.example"
      When puppet X tells node A to forget puppet Y for 30 seconds
      Then within 1 node timeout node A does not list node Y
      When a client sends "CLUSTER MEET 127.0.0.1 <Y.port> <Y.port>" to node A
      Then within 3 node timeouts node A lists node Y as connected
      When a client sends "CLUSTER FORGET <Y.id>" to node A
      Then within 3 node timeouts node A has told puppet X to forget puppet Y for 40 to 60 seconds

    @id:bus/joining/17 @must @since:7.0 @needs:puppet
    Scenario: A node closes its links to a forgotten node
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X sends every node a ping
      And every node forgets puppet X
      Then within 1 node timeout puppet X has no links

  Rule: A node continues to serve whatever other nodes report about their roles

    @id:bus/joining/9 @must @needs:puppet
    Scenario: Two nodes that claim to be replicas of each other do not disturb the cluster
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      When puppet X becomes a replica of puppet Y
      And puppet Y becomes a replica of puppet X
      Then for 1 node timeout every node lists nodes A, B, C as connected
      And a value written under "hello" on node A can be read there

    @id:bus/joining/10 @must @needs:puppet
    Scenario: A node that claims to be a replica of an unknown node stays connected
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      When puppet X becomes a replica of puppet Y
      Then for 1 node timeout every node lists nodes A, B, C, X as connected

    @id:bus/joining/11 @must @core @needs:puppet
    Scenario: A primary that becomes a replica of its own replica does not disturb the other nodes
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y joins
      When puppet X claims slots 0-5460 with config epoch 98
      Then within 2 node timeouts every node lists A as a replica of X
      When puppet X becomes a replica of node A
      And puppet Y claims slot 10923 with config epoch 99
      Then within 2 node timeouts nodes B, C name Y as the owner of slot 10923
      And for 1 node timeout every node lists nodes A, B, C, Y as connected

    @id:bus/joining/13 @must @needs:puppet
    Scenario: A node stays a replica when its primary becomes a replica of that node
      Given a cluster of 3 primaries
      And a puppet X joins
      When puppet X claims slots 0-5460 with config epoch 98
      Then within 2 node timeouts every node lists A as a replica of X
      When puppet X becomes a replica of node A
      Then within 2 node timeouts nodes B, C list X as a replica of A
      And node A lists A as a replica of X
