@area:basics
Feature: Clients and their connections
  What a client sets for its connection lasts until it ends, and concerns no other client.
  Source: HELLO, CLIENT, AUTH, ACL SETUSER and their pages in the Redis documentation.

  Rule: HELLO selects the protocol, and only reports it if it has no arguments

    @id:basics/hello/1 @must @since:6.2 @cmd:hello
    Scenario: HELLO without a version keeps the protocol
      Given a node that serves every slot
      When a client sends to node A:
        | command   | reply                                  |
        | HELLO     | a map where "proto" is integer 2       |
        | HELLO 3   | a RESP3 map where "proto" is integer 3 |
        | HELLO     | a RESP3 map where "proto" is integer 3 |
        | HELLO 4   | an error that begins with "NOPROTO"    |
        | HELLO     | a RESP3 map where "proto" is integer 3 |
        | HELLO 2   | a map where "proto" is integer 2       |

    @id:basics/hello/2 @must @since:6.2 @cmd:hello @cmd:client-setname @cmd:client-getname
    Scenario: HELLO and CLIENT SETNAME name the connection
      Given a node that serves every slot
      When a client sends to node A:
        | command                     | reply                            |
        | CLIENT GETNAME              | null                             |
        | HELLO 2 SETNAME one         | a map where "proto" is integer 2 |
        | CLIENT GETNAME              | bulk "one"                       |
        | CLIENT SETNAME "two words"  | an error that begins with "ERR"  |
        | CLIENT GETNAME              | bulk "one"                       |
        | CLIENT SETNAME two          | simple "OK"                      |
        | CLIENT GETNAME              | bulk "two"                       |
      And another client sends "CLIENT GETNAME" to node A
      Then the reply is null

    @id:basics/hello/3 @must @since:6.2 @cmd:hello @cmd:reset
    Scenario: A client keeps its protocol if HELLO fails, and returns to RESP2 with RESET
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                      | reply                                  |
        | HSET {k}1 f v                | integer 1                              |
        | HELLO 3 SETNAME "two words"  | an error that begins with "ERR"        |
        | HGETALL {k}1                 | array [bulk "f", bulk "v"]             |
        | HELLO 3 AUTH nobody wrong    | an error that begins with "WRONGPASS"  |
        | HGETALL {k}1                 | array [bulk "f", bulk "v"]             |
        | HELLO 3                      | a RESP3 map where "proto" is integer 3 |
        | HGETALL {k}1                 | a RESP3 map where "f" is bulk "v"      |
        | RESET                        | simple "RESET"                         |
        | HGETALL {k}1                 | array [bulk "f", bulk "v"]             |

  Rule: Passwords and rules apply to connections as documented

    @id:basics/login/6 @must @needs:tls @cmd:auth
    Scenario: A client that has logged in stays so after a wrong password
      Given a cluster of 1 primary
      When a client sends to node A:
        | command     | reply                           |
        | GET hello   | null                            |
        | AUTH wrong  | an error that begins with "WRONGPASS" |
        | GET hello   | null                            |

    @id:basics/login/1 @must @needs:config @cmd:auth
    Scenario: A new password does not log out connected clients
      Given a cluster of 1 primary
      When a client sends to node A in one pipeline:
        | command                       | reply       |
        | CONFIG SET requirepass secret | simple "OK" |
        | GET hello                     | null        |
        | AUTH secret                   | simple "OK" |
        | CONFIG SET requirepass ""     | simple "OK" |

    @id:basics/login/7 @must @since:6.0 @needs:config @needs:no-password @cmd:auth
    Scenario: A new password replaces the old one
      Given a cluster of 1 primary
      And "requirepass" is set to "first" on node A
      And "requirepass" is set to "second" on node A
      When another client sends to node A:
        | command     | reply                                 |
        | AUTH first  | an error that begins with "WRONGPASS" |
        | AUTH second | simple "OK"                           |
        | GET hello   | null                                  |

    @id:basics/login/2 @must @since:7.0 @cmd:acl-setuser
    Scenario: Rules about commands apply in their order, and to subcommands
      Given a cluster of 1 primary
      And "ACL SETUSER joe on nopass ~* +@all -config" sent to node A gives simple "OK"
      When another client sends to node A:
        | command          | reply                              |
        | AUTH joe x       | simple "OK"                        |
        | GET hello        | null                               |
        | CONFIG GET save  | an error that begins with "NOPERM" |
        | CONFIG RESETSTAT | an error that begins with "NOPERM" |
      And a client sends "ACL SETUSER joe +config|get -@write resetkeys ~h*" to node A
      And another client sends to node A:
        | command          | reply                              |
        | CONFIG GET save  | array of 2                         |
        | CONFIG RESETSTAT | an error that begins with "NOPERM" |
        | GET hello        | null                               |
        | GET other        | an error that begins with "NOPERM" |
        | SET hello x      | an error that begins with "NOPERM" |
      Then "ACL DELUSER joe" sent to node A gives integer 1

    @id:basics/login/3 @must @since:7.2 @cmd:acl-setuser @cmd:subscribe
    Scenario: A subscriber is disconnected when its user may not use the channel any more
      Given a cluster of 1 primary
      And "ACL SETUSER joe on nopass allchannels +@all" sent to node A gives simple "OK"
      When a client sends the bytes "AUTH joe x\r\n" to node A
      Then the answer is simple "OK"
      When the client sends the rest, "SUBSCRIBE news\r\n"
      Then the answer is array [bulk "subscribe", bulk "news", integer 1]
      When a client sends "ACL SETUSER joe resetchannels" to node A
      Then within 1 node timeout the connection is closed
      And "ACL DELUSER joe" sent to node A gives integer 1

    @id:basics/login/4 @must @since:6.0 @cmd:auth
    Scenario: A wrong password in a pipeline gets an error, like any other request
      Given a node that serves every slot
      When a client sends to node A in one pipeline:
        | command            | reply                                 |
        | PING               | simple "PONG"                         |
        | AUTH nobody wrong  | an error that begins with "WRONGPASS" |
        | PING               | simple "PONG"                         |

    @id:basics/login/5 @must @since:7.0 @cmd:acl-setuser
    Scenario: One selector of a user must allow both the command and the key
      Given a cluster of 1 primary
      And "ACL SETUSER joe on nopass +get ~{u}cache (+set ~{u}queue)" sent to node A gives simple "OK"
      When another client sends to node A:
        | command        | reply                              |
        | AUTH joe x     | simple "OK"                        |
        | GET {u}cache   | null                               |
        | SET {u}queue x | simple "OK"                        |
        | SET {u}cache x | an error that begins with "NOPERM" |
        | GET {u}queue   | an error that begins with "NOPERM" |
      Then "ACL DELUSER joe" sent to node A gives integer 1

  Rule: CLIENT PAUSE lasts as long as the last call says

    @id:basics/pause/1 @must @since:6.2 @cmd:client-pause @cmd:client-unpause
    Scenario: After CLIENT UNPAUSE, a new pause does not last as long as the old one
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                  | reply       |
        | CLIENT PAUSE 60000 WRITE | simple "OK" |
        | CLIENT UNPAUSE           | simple "OK" |
        | CLIENT PAUSE 100 WRITE   | simple "OK" |
        | SET hello x              | simple "OK" |
