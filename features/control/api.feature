@area:control
Feature: The HTTP API of a controller
  A controller manages a cluster and has an HTTP API. It refuses an invalid request with the cause, and changes
  nothing.
  Source: docs/control.md, "The API".

  Background:
    Given a cluster of 3 primaries
    And 1 controller manages the cluster

  Rule: The API shows the state of the cluster

    @id:control/info/1 @must @needs:controller
    Scenario: The controller's API shows the nodes and slots, and that all nodes agree
      When an operator asks for "GET /cluster/info"
      Then the controller answers 200 and says "16384"
      And within 5 node timeouts the controller sees that all nodes agree
      When an operator asks for "GET /cluster/nodes/<B.id>"
      Then the controller answers 200 and says "<B.addr>"
      When an operator asks for "GET /cluster/slots"
      Then the controller answers 200 and says "<C.id>"

  Rule: An invalid request gets a 4xx that names the cause, and changes nothing

    @id:control/refusal/1 @must @needs:controller
    Scenario Outline: The controller refuses an invalid request: <what>
      When an operator asks for "POST <path>" with <body>
      Then the controller answers <status> and says "<cause>"
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C
      And no primary has an open slot

      Examples:
        | what                             | path                    | body                                                                              | status | cause           |
        | A node that nobody knows         | /cluster/migration/start | {"moves": [{"slots": "0-10", "to": "nobody"}]}                                   | 422    | nobody          |
        | A slot that does not exist       | /cluster/migration/start | {"moves": [{"slots": "16384", "to": "<B.id>"}]}                                  | 422    | 16384           |
        | Moves that overlap               | /cluster/migration/start | {"moves": [{"slots": "0-9", "to": "<B.id>"}, {"slots": "9", "to": "<C.id>"}]}    | 422    | slots 9         |
        | JSON that ends too early         | /cluster/migration/start | {"moves": [                                                                      | 400    | JSON            |
        | Assigning a slot that has an owner | /cluster/slots/assign  | {"slots": "5", "to": "<B.id>"}                                                   | 409    | slot 5 belongs  |
