@area:limits
Feature: Invalid and unusual requests
  A node names the error in an invalid request and closes the connection. Other clients do not notice.
  Source: Redis serialization protocol specification; processMultibulkBuffer and processInlineBuffer in networking.c.

  Rule: Bytes that are not a request get an error, and the connection is closed

    @id:limits/request/1 @must
    Scenario Outline: An invalid request gets an error and the connection is closed: <what>
      Given a cluster of 3 primaries
      When a client sends the bytes "<bytes>" to node A
      Then the answer is error "<error>"
      And the connection is closed
      And a value written under "hello" on node A can be read there
      And every node lists nodes A, B, C as connected

      Examples:
        | what                                   | bytes                            | error                                                |
        | An array of more words than there can be | *99999999999\\r\\n             | ERR Protocol error: invalid multibulk length         |
        | A word that is not announced           | *1\\r\\nPING\\r\\n               | ERR Protocol error: expected '$', got 'P'            |
        | A word of less than no length          | *1\\r\\n$-5\\r\\n                | ERR Protocol error: invalid bulk length              |
        | A word that is longer than allowed     | *1\\r\\n$9999999999\\r\\n        | ERR Protocol error: invalid bulk length              |
        | Quotes that do not end                 | SET \\"hello 1\\r\\n             | ERR Protocol error: unbalanced quotes in request     |

    @id:limits/request/2 @must @core
    Scenario: An inline request that is too long gets an error and the connection is closed
      Given a cluster of 3 primaries
      When a client sends 70000 bytes "x" to node A
      Then the answer is error "ERR Protocol error: too big inline request"
      And the connection is closed
      And a value written under "hello" on node A can be read there

    @id:limits/request/3 @must
    Scenario Outline: The connection of an HTTP client is closed after <line>
      Given a cluster of 3 primaries
      When a client sends the bytes "<line>\r\n" to node A
      Then the connection is closed
      And a value written under "hello" on node A can be read there

      Examples:
        | line            |
        | POST / HTTP/1.1 |
        | Host: a.example |

  Rule: Every valid request is accepted, however unusual its form

    @id:limits/request/4 @must
    Scenario Outline: An unusual but valid request is answered: <what>
      Given a cluster of 3 primaries
      When a client sends the bytes "<bytes>" to node A
      Then the answer is <reply>

      Examples:
        | what                           | bytes                                      | reply                        |
        | A line of words                | PING\\r\\n                                 | simple "PONG"                |
        | A line that ends by LF alone   | PING\\n                                    | simple "PONG"                |
        | A line for another node        | GET foo\\r\\n                              | error "MOVED 12182 <C.addr>" |
        | Empty requests and then one    | \\r\\n*0\\r\\n*1\\r\\n$4\\r\\nPING\\r\\n   | simple "PONG"                |

  Rule: An incomplete request is kept until the rest arrives

    @id:limits/request/5 @must
    Scenario: An incomplete request is not executed
      Given a cluster of 3 primaries
      When a client sends the bytes "*3\r\n$3\r\nSET\r\n$5\r\nhello\r\n$9\r\nhalf" to node A
      Then for 1 node timeout there is no answer yet
      And the key count of node A is 0

    @id:limits/request/8 @must
    Scenario: Requests that arrive byte by byte are executed in their order
      Given a cluster of 1 primary
      When a client sends the bytes "*3\r\n$3\r\nSET\r\n$5\r\nhello\r\n$0\r\n\r\nAPPEND hello x\r\n" to node A one by one
      Then the answer is simple "OK"
      And "GET hello" sent to node A gives bulk "x"

    @id:limits/request/6 @must @cmd:quit @cmd:client-reply
    Scenario: QUIT is executed after earlier requests, and CLIENT REPLY SKIP suppresses one reply
      Given a cluster of 3 primaries
      When a client sends the bytes "ECHO first\r\nQUIT\r\nSET hello late\r\n" to node A
      Then the answer is bulk "first"
      And within 1 node timeout the connection is closed
      And "GET hello" sent to node A gives null
      When a client sends the bytes "CLIENT REPLY SKIP\r\nECHO unheard\r\nECHO heard\r\n" to node A
      Then the answer is bulk "heard"

    @id:limits/request/7 @must @cmd:client-reply
    Scenario: After CLIENT REPLY OFF, not even errors and redirections are answered
      Given a cluster of 3 primaries
      When a client sends the bytes "CLIENT REPLY OFF\r\nGET foo\r\nMGET hello alpha\r\nGET\r\nSET hello 1\r\n" to node A
      Then for 1 node timeout there is no answer yet
      And "GET hello" sent to node A gives bulk "1"
      When the client sends the rest, "INCR hello\r\nCLIENT REPLY ON\r\n"
      Then the answer is simple "OK"
      And "GET hello" sent to node A gives bulk "2"

  Rule: A client that presents itself as a replica cannot change anything

    @id:limits/replica/1 @must @core @cmd:psync
    Scenario: PSYNC with an invalid offset is refused
      Given a cluster of 3 primaries
      When a client sends "PSYNC ? abc" to node A
      Then the reply is an error that begins with "ERR"
      And a value written under "hello" on node A can be read there

    @id:limits/replica/2 @must @cmd:psync
    Scenario: A client that has sent PSYNC cannot write
      Given a cluster of 3 primaries
      When a client sends the bytes "PSYNC ? -1\r\nSET hello 1\r\n" to node A
      Then for 1 node timeout the key count of node A is 0
      And a value written under "hello" on node A can be read there
