@area:control
Feature: A migration continues after one of its nodes has failed
  A replica that takes over does not always know which slots are open, and a node that imports a slot ignores what
  others say about its owner.
  Source: docs/control.md, "What happens when something dies".

  Rule: The migration ends by itself, and all nodes serve their own slots again

    @id:control/failover/1 @must @needs:controller @needs:kill
    Scenario Outline: A held migration is completed after its <end> is killed
      Given a cluster of 3 primaries with 1 replica each
      And a cluster client writes 100 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      And every replica is in sync
      When node <killed> is killed
      Then within 20 node timeouts CLUSTER NODES on node <source> shows slot 5 migrating to <target>
      And within 20 node timeouts every running node reports cluster_state "ok"
      When an operator asks for "POST /cluster/migration/complete" with {"operation": "<operation>"}
      Then within 20 node timeouts the operation is completed
      And no primary has an open slot
      And a cluster client reads every one of the keys back

      Examples:
        | end    | killed | source | target |
        | source | A      | A1     | B      |
        | target | B      | A      | B1     |

  Rule: Cancelling ends even if the target is gone

    @id:control/failover/2 @must @needs:controller @needs:kill
    Scenario: A paused migration is cancelled after its target was killed
      Given a cluster of 3 primaries
      And a cluster client writes 600 keys of slots 0-999
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-999", "to": "<B.id>"}], "keys_per_second": 100}
      Then within 20 node timeouts the operation has moved some slots, not all
      When an operator asks for "POST /operations/<operation>/pause"
      Then within 20 node timeouts no primary has an open slot
      When node B is killed
      And an operator asks for "POST /operations/<operation>/cancel"
      Then within 10 node timeouts the operation is cancelled
