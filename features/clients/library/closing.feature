@area:closing @since:7.0
Feature: A library ends subscriptions and connections when it is told to
  Source: the documentation of SUNSUBSCRIBE.

  Background:
    Given a cluster of 3 primaries
    And the keys "auk", "bear", "cod" exist
    And the library connects to node B

  Rule: What was ended is gone, and the rest stays

    @id:library/closing/1 @must
    Scenario: One of two subscriptions on a node is ended
      Given the library listens to the shard channels "auk", "alder"
      When the library stops listening to the shard channel "auk"
      And messages are published while a subscription is silent
      Then each subscription has got a message, or the library has reported its end

    @id:library/closing/2 @should
    Scenario: A client with subscriptions is closed
      Given the library listens to the shard channels "auk", "cod"
      When the library is closed
      Then the library has no connection left

    @id:library/closing/3 @should
    Scenario: A client that has used every node is closed
      Given the library reads every key
      When the library is closed
      Then the library has no connection left
