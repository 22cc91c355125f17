@area:pubsub
Feature: Fixed bugs of Pub/Sub
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: A shard channel belongs to the slot of its name, and its messages stay within the shard

    @id:pubsub/mended/1 @must @core @since:7.0 @needs:kill @cmd:spublish
    Scenario: SPUBLISH works while a replica of the shard is down
      Given a cluster of 1 primary with 1 replica each
      When node A1 is killed
      And within 2 node timeouts "CLUSTER LINKS" sent to node A gives array []
      Then "SPUBLISH hello message" sent to node A gives integer 0

    @id:pubsub/mended/2 @must @since:7.4 @cmd:spublish @cmd:multi
    Scenario: A replica runs a transaction with SPUBLISH
      Given a cluster of 3 primaries with 1 replica each
      When a client sends to node A1:
        | command                | reply             |
        | MULTI                  | simple "OK"       |
        | SPUBLISH hello message | simple "QUEUED"   |
        | EXEC                   | array [integer 0] |
