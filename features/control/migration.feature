@area:control
Feature: A controller migrates slots
  One operation migrates many slots. It can be watched, held, paused, cancelled and rolled back.
  Source: docs/control.md, "Move slots".

  Background:
    Given a cluster of 3 primaries

  Rule: Slots migrate under load without losing data

    @id:control/migration/1 @must @needs:controller @cmd:migrate @cmd:cluster-setslot
    Scenario: A controller migrates 300 slots under writes without losing a write
      Given a cluster client writes 600 keys of slots 5161-5460
      And 1 controller manages the cluster
      When 3 clients write to and read from those slots without pause
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5161-5460", "to": "<B.id>"}]}
      Then the controller answers 202
      And within 60 node timeouts the operation is completed
      When the clients stop
      Then every acknowledged write is stored exactly once
      And no node has an open slot
      And within 5 node timeouts every node assigns slots 0-5160 to A, 5161-10922 to B, 10923-16383 to C

  Rule: Held slots keep their owner until an operator completes them

    @id:control/migration/2 @must @needs:controller
    Scenario: Held slots are migrating until an operator completes the migration
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      And CLUSTER NODES on node A shows slot 5 migrating to B
      When an operator asks for "POST /cluster/migration/complete" with {"operation": "<operation>"}
      Then within 20 node timeouts the operation is completed
      And no node has an open slot
      And a cluster client reads every one of the keys back

  Rule: A cancelled operation leaves no slot open

    @id:control/migration/3 @must @needs:controller
    Scenario: A migration can be cancelled halfway and then rolled back
      Given a cluster client writes 900 keys of slots 0-299
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-299", "to": "<B.id>"}], "keys_per_second": 300}
      Then within 20 node timeouts the operation has moved some slots, not all
      When an operator asks for "POST /operations/<operation>/cancel"
      Then within 20 node timeouts the operation is cancelled
      And no node has an open slot
      When an operator asks for "POST /operations/<operation>/rollback"
      Then within 60 node timeouts the operation is completed
      And within 5 node timeouts every node assigns slots 0-5460 to A
      And a cluster client reads every one of the keys back
