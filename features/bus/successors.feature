@area:bus
Feature: A replica and its changing primaries
  Here a puppet, a node that the suite simulates, is the primary of node A. Its snapshot has the offset 1000. The other
  puppets send no data, so node A keeps what it has.
  Source: Redis Cluster specification, "Configuration handling, propagation, and failovers"; CLUSTER FAILOVER.

  Background:
    Given a cluster of 1 primary
    And a puppet X joins
    And a puppet Y joins
    And puppet X answers PSYNC with a snapshot with its length in which "hello" is "x"
    And puppet X claims slots 0-16383 with config epoch 98
    And within 5 node timeouts INFO replication on node A says:
      | field              | value |
      | master_link_status | up    |

  Rule: A replica whose primary has become a replica follows the primary of that one

    @id:bus/successors/1 @must @since:7.0 @needs:puppet
    Scenario: A replica follows its primary into another shard that takes the slots later
      When puppet X becomes a replica of puppet Y
      And within 1 node timeout node A lists X as a replica of Y
      And puppet Y claims slots 0-16383 with config epoch 99
      Then within 2 node timeouts node A lists A as a replica of Y

  Rule: The offset of a replica counts as long as it stays in its shard, and no longer

    @id:bus/successors/2 @must @core @since:7.2 @needs:puppet
    Scenario: A replica keeps its offset in a failover, after others have joined its shard and that has a new id
      Redis follows the successor only when that claims other slots than it is known to have.

      Given a puppet Z joins
      And puppet Y becomes a replica of puppet Z
      And within 1 node timeout node A lists Y as a replica of Z
      And puppet Z becomes a replica of puppet X
      And within 1 node timeout node A lists Z as a replica of X
      And puppet Y becomes a replica of puppet X
      And within 1 node timeout node A lists Y as a replica of X
      And puppet X announces a new shard id
      And within 3 node timeouts "CLUSTER SHARDS" sent to node A gives array of 1
      When puppet X is replaced by puppet Y with config epoch 99, and says so first
      And puppet Y claims slots 0-16382 with config epoch 100
      Then within 2 node timeouts node A lists A as a replica of Y
      When a stranger sends node A a PING on the bus
      Then the PONG has the offset 1000

    @id:bus/successors/3 @should @since:7.2 @needs:puppet
    Scenario: A replica that has followed its primary into another shard has the offset 0 until it has new data
      When puppet X becomes a replica of puppet Y
      And within 1 node timeout node A lists X as a replica of Y
      And puppet Y claims slots 0-16383 with config epoch 99
      Then within 2 node timeouts node A lists A as a replica of Y
      When a stranger sends node A a PING on the bus
      Then the PONG has the offset 0

  Rule: A frame that was overtaken by a newer one on the other link has no effect

    @id:bus/successors/4 @must @core @needs:puppet
    Scenario: A late ping from its time as a replica does not take the slots from the new primary
      Given puppet Y becomes a replica of puppet X
      And within 1 node timeout node A lists Y as a replica of X
      And puppet X stops answering
      And puppet Y becomes a primary without slots
      And puppet Y claims slots 0-16383 with config epoch 99
      And within 2 node timeouts node A lists A as a replica of Y
      When a ping that puppet Y sent as a replica of puppet X arrives late at node A
      Then node A names Y as the owner of slot 866

    @id:bus/successors/7 @must @since:7.2 @needs:puppet
    Scenario: A late ping from its time as a replica does not make the new primary a replica
      Given puppet Y becomes a replica of puppet X
      And within 1 node timeout node A lists Y as a replica of X
      And puppet X stops answering
      And puppet Y becomes a primary without slots
      And puppet Y claims slots 0-16383 with config epoch 99
      And within 2 node timeouts node A lists A as a replica of Y
      When a ping that puppet Y sent as a replica of puppet X arrives late at node A
      Then node A lists Y as a primary

  Rule: In a manual failover, a replica waits for the offset of its own primary

    @id:bus/successors/5 @must @core @needs:puppet @cmd:cluster-failover
    Scenario: The offset of another primary that holds back writes does not count
      When a client sends "CLUSTER FAILOVER" to node A
      Then within 1 node timeout node A has sent puppet X an mfstart
      When puppet Y says that it has paused writes at offset 5
      And puppet X says that it has paused writes at offset 1000
      Then within 2 node timeouts node A has sent puppet X an auth-req

  Rule: A replica answers no request in the stream of its primary

    @id:bus/successors/6 @must @core @needs:puppet @cmd:cluster-slots
    Scenario: A replica reads on after CLUSTER SLOTS in the stream
      When puppet X sends its replica "CLUSTER SLOTS"
      And puppet X sends its replica "SET world x"
      Then within 2 node timeouts the key count of node A is 2
      And the replica of puppet X has sent nothing but acknowledgements
