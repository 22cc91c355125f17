@area:control
Feature: A controller uses atomic migration
  Redis since 8.4 and Valkey since 9.0 can migrate whole slots. A controller uses this if both nodes support it, and
  otherwise moves the keys one by one.
  Source: docs/control.md, "Move slots".

  Background:
    Given a cluster of 3 primaries

  Rule: If both nodes support atomic migration, the only redirection that clients see is MOVED

    @id:control/atomic/1 @must @needs:controller @needs:atomic-moves
    Scenario: While a controller migrates slots atomically, clients get MOVED but never ASK
      Given a cluster client writes 900 keys of slots 5361-5560
      And 1 controller manages the cluster
      When 3 clients write to and read from those slots without pause
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5361-5560", "to": "<C.id>"}]}
      Then within 60 node timeouts the operation is completed
      When the clients stop
      Then every acknowledged write is stored exactly once
      And the clients saw MOVED, and neither ASK nor TRYAGAIN
      And the progress of the operation has never decreased

  Rule: A restarted controller finds the migrations that the nodes are still carrying out

    @id:control/atomic/2 @must @needs:controller @needs:atomic-moves
    Scenario: A controller that is killed and restarted completes its atomic migration
      Given a cluster client writes 900 keys of slots 0-299
      And 1 controller manages the cluster
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-299", "to": "<B.id>"}]}
      And every controller is killed and started again
      Then within 60 node timeouts the operation is completed
      And no node has an open slot
      And within 5 node timeouts every node assigns slots 0-299 and 5461-10922 to B
      And a cluster client reads every one of the keys back

  Rule: Slots that the nodes cannot migrate by themselves move key by key

    @id:control/atomic/3 @must @needs:controller @needs:atomic-moves @cmd:acl-setuser
    Scenario: A migration is completed although the target denies the source an atomic one
      Given a cluster client writes 20 keys of slots 0-9
      And 1 controller manages the cluster
      When a client sends "ACL SETUSER default -cluster|syncslots" to node B
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "0-9", "to": "<B.id>"}]}
      Then within 20 node timeouts the operation is completed
      And a cluster client reads every one of the keys back
