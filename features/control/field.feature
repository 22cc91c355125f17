@area:control
Feature: A controller among people, other tools and nodes that partly fail
  Problems that operators of Redis Cluster have met while slots migrated. A controller names the problem, leaves alone
  what others have started, and loses no data.
  Source: docs/control.md, "What happens when something dies".

  Background:
    Given a cluster of 3 primaries

  Rule: Problems that only a person can solve are reported at once, not retried for hours

    @id:control/field/1 @must @needs:controller @cmd:acl-setuser
    Scenario Outline: A migration without permission for <command> fails with NOPERM, and can be resumed
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When a client sends "ACL SETUSER default -<command>" to node <node>
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "keys_per_second": 10000}
      Then the controller answers 409 and says "NOPERM"
      When an operator asks for "POST /cluster/migration/start?force=true" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "keys_per_second": 10000}
      Then within 10 node timeouts the operation is failed and says "NOPERM"
      And no node has an open slot
      When a client sends "ACL SETUSER default +<command>" to node <node>
      And an operator asks for "POST /operations/<operation>/resume"
      Then within 20 node timeouts the operation is completed
      And a cluster client reads every one of the keys back

      Examples:
        | command        | node |
        | migrate        | A    |
        | restore-asking | B    |

    @id:control/field/2 @must @needs:controller @needs:config @cmd:config-set
    Scenario: A migration is refused if the source has too few replicas for min-replicas-to-write
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When a client sends "CONFIG SET min-replicas-to-write 1" to node A
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "keys_per_second": 10000}
      Then the controller answers 409 and says "min-replicas-to-write"
      When a client sends "CONFIG SET min-replicas-to-write 0" to node A
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "keys_per_second": 10000}
      Then within 20 node timeouts the operation is completed
      And a cluster client reads every one of the keys back

  Rule: A key that the target refuses delays only its own slot, and is still served

    @id:control/field/3 @must @needs:controller @needs:config @cmd:config-set
    Scenario: A value that is too large for the target delays only the migration of its own slot
      Given 2 keys in slot 5 with values from 10 to 2000000 bytes
      And 1 controller manages the cluster
      When a client sends "CONFIG SET proto-max-bulk-len 1048576" to node B
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "keys_per_second": 10000}
      Then within 30 node timeouts the operation is failed and says "slot 5: the key"
      And within 5 node timeouts every node assigns slots 0-4 and 6-9 and 5461-10922 to B
      And a cluster client reads every one of the keys back
      When a client sends "CONFIG SET proto-max-bulk-len 536870912" to node B
      And an operator asks for "POST /operations/<operation>/resume"
      Then within 20 node timeouts the operation is completed
      And a cluster client reads every one of the keys back

  Rule: A primary can give its last slot away

    @id:control/field/4 @must @needs:controller
    Scenario: A controller can migrate all slots of a primary
      Given a cluster client writes 100 keys of slots 0-5460
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-3000", "to": "<B.id>"}, {"slots": "3001-5460", "to": "<C.id>"}]}
      Then within 60 node timeouts the operation is completed
      And no node has an open slot
      And a cluster client reads every one of the keys back

  Rule: Held slots stay open on both sides

    @id:control/field/5 @must @needs:controller
    Scenario: A controller opens a held slot again after CLUSTER SETSLOT STABLE at the source
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      When a client sends "CLUSTER SETSLOT 5 STABLE" to node A
      Then within 10 node timeouts CLUSTER NODES on node A shows slot 5 migrating to B
      And a cluster client reads every one of the keys back
      When an operator asks for "POST /cluster/migration/complete" with {"operation": "<operation>"}
      Then within 20 node timeouts the operation is completed

  Rule: A controller finds slots and keys that others migrate in the meantime

    @id:control/field/6 @must @needs:controller @needs:redis-cli
    Scenario: A paused migration can be resumed after redis-cli has migrated some of its slots
      Given a cluster client writes 600 keys of slots 0-299
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-299", "to": "<B.id>"}], "keys_per_second": 300}
      And an operator asks for "POST /operations/<operation>/pause"
      Then within 20 node timeouts no primary has an open slot
      And within 10 node timeouts redis-cli --cluster check of every node finds nothing wrong
      When redis-cli runs "--cluster reshard <A.addr> --cluster-from <A.id> --cluster-to <C.id> --cluster-slots 50 --cluster-yes"
      Then redis-cli succeeds
      When an operator asks for "POST /operations/<operation>/resume"
      Then within 60 node timeouts the operation is completed
      And within 5 node timeouts every node assigns slots 0-299 and 5461-10922 to B
      And a cluster client reads every one of the keys back

    @id:control/field/7 @must @needs:controller
    Scenario: Two independent controllers take turns, and both complete their migrations
      Given a cluster client writes 300 keys of slots 0-99
      And 1 controller manages the cluster
      When 3 clients write to and read from those slots without pause
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-99", "to": "<B.id>"}], "keys_per_second": 300}
      And another controller manages the cluster, independently of the first
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5000-5100", "to": "<C.id>"}]}
      Then within 60 node timeouts every operation is completed
      When the clients stop
      Then every acknowledged write is stored exactly once
      And no node has an open slot

    @id:control/field/14 @must @needs:controller
    Scenario: A controller refuses slots that another controller is migrating to a different node
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      Given another controller manages the cluster, independently of the first
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5-14", "to": "<C.id>"}]}
      Then the controller answers 409 and says "by somebody else"
      And CLUSTER NODES on node A shows slot 5 migrating to B
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}]}
      Then within 20 node timeouts the operation is completed
      And no node has an open slot
      And a cluster client reads every one of the keys back

  Rule: A node that sees another owner is left to learn of the right one from the other nodes

    @id:control/field/8 @must @needs:controller
    Scenario: A migration is completed even if a node has the wrong owner for another slot
      Given 1 controller manages the cluster
      When a client sends "CLUSTER SETSLOT 5 NODE <B.id>" to node C
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "10-19", "to": "<B.id>"}]}
      Then within 20 node timeouts the operation is completed
      And within 20 node timeouts the controller sees that all nodes agree
      And every node assigns slots 0-9 and 20-5460 to A

  Rule: Progress never decreases, even if clients write new keys in the meantime

    @id:control/field/9 @must @needs:controller
    Scenario: The progress of a migration never decreases while clients write
      Given a cluster client writes 300 keys of slots 0-99
      And 1 controller manages the cluster
      When 3 clients write to and read from those slots without pause
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-99", "to": "<B.id>"}], "keys_per_second": 300}
      Then within 60 node timeouts the operation is completed
      And the progress of the operation has never decreased

    @id:control/field/10 @must @needs:controller
    Scenario: A held migration reports how many keys have moved
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      And the operation says that 20 keys have moved
      When an operator asks for "POST /operations/<operation>/cancel"
      Then within 20 node timeouts the operation is cancelled

  Rule: A journal that cannot be written stops the controller, not the cluster

    @id:control/field/11 @must @needs:controller @needs:full-disk
    Scenario: A controller with a full disk is not ready, and continues when there is room again
      Given a cluster client writes 600 keys of slots 0-199
      And a controller on a small disk manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-199", "to": "<B.id>"}], "keys_per_second": 100}
      And the disk of the controller is full
      Then within 30 node timeouts the controller answers "GET /readyz" with 503 and says "no space left"
      And a cluster client reads every one of the keys back
      When the disk of the controller has free space again
      Then within 60 node timeouts the operation is completed
      And no node has an open slot
      And a cluster client reads every one of the keys back

  Rule: A refused request changes nothing

    @id:control/field/12 @must @needs:controller
    Scenario: A controller refuses slots that another operation holds
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5-14", "to": "<B.id>"}]}
      Then the controller answers 409 and says "slots 5-9 are in the hands of operation"
      When an operator asks for "POST /operations/<operation>/cancel"
      Then within 20 node timeouts the operation is cancelled
      And no node has an open slot

  Rule: A controller that hung and was replaced changes nothing when it continues

    @id:control/field/13 @must @needs:controller
    Scenario: A leading controller that hung does not repeat a migration that was rolled back
      Given a cluster client writes 600 keys of slots 0-199
      And 3 controllers manage the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-199", "to": "<B.id>"}], "keys_per_second": 300}
      Then within 20 node timeouts the operation has moved some slots, not all
      When the leading controller is paused
      Then within 60 node timeouts the operation is completed
      When an operator asks for "POST /operations/<operation>/rollback"
      Then within 60 node timeouts the operation is completed
      When the paused controller is resumed
      Then for 3 node timeouts every node assigns slots 0-5460 to A
      And no node has an open slot
      And a cluster client reads every one of the keys back

    @id:control/field/15 @must @needs:controller
    Scenario: A leading controller that hung does not open held slots again after a rollback
      Given a cluster client writes 20 keys of slots 0-9
      And 3 controllers manage the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      When the leading controller is paused
      Then within 20 node timeouts another controller leads
      When an operator asks for "POST /cluster/migration/complete" with {"operation": "<operation>"}
      Then within 20 node timeouts the operation is completed
      When an operator asks for "POST /operations/<operation>/rollback"
      Then within 20 node timeouts the operation is completed
      When the paused controller is resumed
      Then for 3 node timeouts no node has an open slot
      And a cluster client reads every one of the keys back

  Rule: A slot has an owner at every moment, whatever request a node refuses

    @id:control/field/16 @must @needs:controller @cmd:acl-setuser @since:7.0
    Scenario: If the target refuses to become the owner, the migration fails and can be resumed
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      When a client sends "ACL SETUSER default -cluster|setslot" to node B
      And an operator asks for "POST /cluster/migration/complete" with {"operation": "<operation>"}
      Then within 10 node timeouts the operation is failed and says "NOPERM"
      And a cluster client reads every one of the keys back
      When a client sends "ACL SETUSER default +cluster|setslot" to node B
      And an operator asks for "POST /operations/<operation>/resume"
      Then within 20 node timeouts the operation is completed
      And a cluster client reads every one of the keys back

    @id:control/field/17 @must @needs:controller @cmd:acl-setuser @since:7.0
    Scenario: If the target refuses to import the slots, no slot is migrating at the source
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When a client sends "ACL SETUSER default -cluster|setslot" to node B
      And an operator asks for "POST /cluster/migration/start?force=true" with {"moves": [{"slots": "0-9", "to": "<B.id>"}], "keys_per_second": 10000}
      Then within 10 node timeouts the operation is failed and says "NOPERM"
      And CLUSTER NODES on node A shows no open slot
      When a client sends "ACL SETUSER default +cluster|setslot" to node B
      And an operator asks for "POST /operations/<operation>/resume"
      Then within 20 node timeouts the operation is completed

  Rule: A slot gets its new owner after its last key has moved, not before

    @id:control/field/18 @must @needs:controller
    Scenario: A slot with 300 keys gets its new owner after all keys have moved
      Given 300 keys in slot 5 with values from 10 to 20 bytes
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5", "to": "<B.id>"}], "hold": true}
      Then within 20 node timeouts the operation is holding
      And the operation says that 300 keys have moved
      When an operator asks for "POST /cluster/migration/complete" with {"slot": 5}
      Then within 20 node timeouts the operation is completed
      And each key is stored on node B with its value, and not on node A

  Rule: A source that cannot reach the target soon serves its clients again

    @id:control/field/19 @must @needs:controller @needs:proxy
    Scenario: A migration continues after the connection from source to target was interrupted
      Given a cluster client writes 300 keys of slots 0-99
      And 1 controller manages the cluster
      When migration between node A and node B is stalled
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-99", "to": "<B.id>"}], "keys_per_second": 10000}
      Then within 20 node timeouts the operation is running and says "IOERR"
      When all network faults are removed
      Then within 60 node timeouts the operation is completed
      And no node has an open slot
      And a cluster client reads every one of the keys back
