@area:subscription @since:7.0
Feature: A library loses no subscription in silence
  It subscribes again by itself, or tells the application that the subscription has ended.
  Source: the cluster specification, "Publish/Subscribe"; the documentation of SSUBSCRIBE.

  Rule: A subscription follows its slot, or ends

    Background:
      Given a cluster of 3 primaries
      And the library connects to node B

    @id:library/subscription/1 @must
    Scenario: Messages arrive from the shards of all channels
      Then the library listens to the shard channels "auk", "cod"

    @id:library/subscription/2 @must
    Scenario: The slot of a channel moves
      Given the library listens to the shard channel "auk"
      When slots 1594-1594 are moved from node A to node C
      And messages are published while a subscription is silent
      Then the outcome is noted as "subscription whose slot moves"
      And each subscription has got a message, or the library has reported its end

    @id:library/subscription/3 @must
    Scenario: The connection of a subscription breaks
      Given the library listens to the shard channel "auk"
      When the connections of the library to node A are closed
      And messages are published while a subscription is silent
      Then the outcome is noted as "subscription whose connection breaks"
      And each subscription has got a message, or the library has reported its end

    @id:library/subscription/4 @must
    Scenario: The connection breaks while it has channels of two slots
      Given the library listens to the shard channels "auk", "alder"
      When the connections of the library to node A are closed
      And messages are published while a subscription is silent
      Then each subscription has got a message, or the library has reported its end

  Rule: A subscription follows a failover, or ends

    @id:library/subscription/5 @must @needs:kill
    Scenario: The primary of a channel is killed
      Given a cluster of 3 primaries with 1 replica each
      And the library connects to nodes B, C
      And the library listens to the shard channel "auk"
      When node A is killed
      And within 20 node timeouts every running node lists A1 as a primary
      And within 10 node timeouts every running node reports cluster_state "ok"
      And messages are published while a subscription is silent
      Then the outcome is noted as "subscription whose primary is killed"
      And each subscription has got a message, or the library has reported its end
