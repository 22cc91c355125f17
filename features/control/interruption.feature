@area:control
Feature: A controller continues after an interruption
  Each action is in the journal before a node is changed. What was done is always read from the nodes.
  Source: docs/control.md, "What happens when something dies".

  Background:
    Given a cluster of 3 primaries

  Rule: An operation continues after any or all controllers were killed

    @id:control/interruption/1 @must @needs:controller
    Scenario: A migration under writes is completed after the leading controller is killed
      Given a cluster client writes 900 keys of slots 0-299
      And 3 controllers manage the cluster
      When 3 clients write to and read from those slots without pause
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-299", "to": "<B.id>"}], "keys_per_second": 500}
      Then within 20 node timeouts the operation has moved some slots, not all
      When the leading controller is killed
      Then within 60 node timeouts the operation is completed
      When the clients stop
      Then every acknowledged write is stored exactly once
      And no node has an open slot

    @id:control/interruption/2 @must @needs:controller
    Scenario: A migration is completed after all controllers are killed and restarted
      Given a cluster client writes 900 keys of slots 0-299
      And 3 controllers manage the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-299", "to": "<B.id>"}], "keys_per_second": 500}
      Then within 20 node timeouts the operation has moved some slots, not all
      When every controller is killed and started again
      Then within 60 node timeouts the operation is completed
      And no node has an open slot
      And a cluster client reads every one of the keys back

  Rule: A controller leaves alone what others have started

    @id:control/stranger/1 @must @needs:controller
    Scenario: A controller refuses a slot that is already migrating to another node
      Given slot 5 is migrating from node A to node C
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}]}
      Then the controller answers 409 and says "slot 5 is open"
      And CLUSTER NODES on node A shows slot 5 migrating to C

  Rule: An operation that cannot continue says what a person has to do, and continues afterwards

    @id:control/advice/1 @must @needs:controller @needs:config @cmd:config-set
    Scenario: A forced migration fails if the target has no memory left, and can be resumed
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When a client sends "CONFIG SET maxmemory 1" to node B
      And an operator asks for "POST /cluster/migration/start?force=true" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "keys_per_second": 10000}
      Then within 20 node timeouts the operation is failed and says "maxmemory"
      And a cluster client reads every one of the keys back
      When a client sends "CONFIG SET maxmemory 0" to node B
      And an operator asks for "POST /operations/<operation>/resume"
      Then within 20 node timeouts the operation is completed
      And a cluster client reads every one of the keys back
