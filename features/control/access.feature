@area:control
Feature: Who may use a controller, and who belongs to its group
  Source: docs/control.md, "Three controllers".

  Background:
    Given a cluster of 3 primaries

  Rule: The role look may read, the role change may do everything, and others nothing

    @id:control/access/1 @must @needs:controller
    Scenario: Only an operator with the token for change can move a slot
      Given a controller with a token for each role manages the cluster
      When the operator has no token
      And an operator asks for "GET /cluster/nodes"
      Then the controller answers 401
      When the operator has the token for "look"
      And an operator asks for "GET /cluster/nodes"
      Then the controller answers 200
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5", "to": "<B.id>"}]}
      Then the controller answers 403
      And every node assigns slots 0-5460 to A
      When the operator has the token for "change"
      And an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5", "to": "<B.id>"}]}
      Then within 20 node timeouts the operation is completed
      And the controller answers "GET /audit" with 200 and says "migrate"

  Rule: The group goes on when one of its controllers is removed

    @id:control/access/2 @must @needs:controller
    Scenario: A controller that was added and never started can be removed again
      Given 3 controllers manage the cluster
      When an operator asks for "POST /controllers" with {"id": "4", "address": "127.0.0.1:1"}
      Then within 10 node timeouts the controller answers "GET /controllers" with 200 and says "127.0.0.1:1"
      When an operator asks for "DELETE /controllers/4"
      Then the controller answers 200
      When an operator asks for "POST /cluster/migration/start" with {"moves": [{"slots": "5", "to": "<B.id>"}]}
      Then within 20 node timeouts the operation is completed
