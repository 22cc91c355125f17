@area:bus
Feature: Frames and orders in any sequence
  Eight puppets send a primary random claims, updates, gossip, failures and requests for votes, while an administrator
  opens, assigns and deletes slots. After each of them, a model says what the node knows, sends and answers. Other
  values of --seed draw other sequences.
  Source: Redis Cluster specification, "Fault Tolerance" and "Configuration handling, propagation, and failovers".

  Rule: The rules for claims, failures, votes and open slots hold together, in every order of events

    @id:bus/model/1 @must @core @slow @since:7.0 @needs:puppet @needs:config
    Scenario Outline: A primary with <option> <value> follows the rules
      Given a cluster of 1 primary where "<option>" is "<value>"
      Then 400 random bus messages and admin commands change node A as the model predicts

      Examples:
        | option                        | value |
        | cluster-require-full-coverage | no    |
        | cluster-allow-reads-when-down | yes   |
        | cluster-replica-no-failover   | yes   |
