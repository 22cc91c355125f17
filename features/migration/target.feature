@area:migration
Feature: The connection to the target of MIGRATE
  Here a puppet, a node that the suite simulates, is the target of MIGRATE, so the suite decides when it answers and
  when it closes the connection.
  Source: MIGRATE; migrateCommand in Redis' cluster.c.

  Background:
    Given a cluster of 1 primary
    And a puppet X that no node has met
    And keys "{k}1", "{k}2" hold "x"

  Rule: MIGRATE tries once more if its connection ends before the first key is acknowledged, and otherwise fails at once

    @id:migration/target/1 @must @core @needs:puppet @cmd:migrate
    Scenario: MIGRATE sends a key again on a new connection
      Given puppet X closes the connection at a RESTORE
      When a client sends to node A:
        | command                                 | reply       |
        | MIGRATE 127.0.0.1 <X.port> {k}1 0 60000 | simple "OK" |
        | EXISTS {k}1                             | integer 0   |
      Then puppet X has received 2 RESTOREs

    @id:migration/target/2 @must @needs:puppet @cmd:migrate
    Scenario: MIGRATE does not try a third time
      Given puppet X closes the connection at a RESTORE
      And puppet X closes the connection at a RESTORE
      When a client sends to node A:
        | command                                 | reply                             |
        | MIGRATE 127.0.0.1 <X.port> {k}1 0 60000 | an error that begins with "IOERR" |
        | EXISTS {k}1                             | integer 1                         |

    @id:migration/target/3 @must @needs:puppet @cmd:migrate
    Scenario: If the connection ends after the first of two keys, the source keeps only the second
      Given puppet X answers a RESTORE with "+OK"
      And puppet X closes the connection at a RESTORE
      When a client sends to node A:
        | command                                              | reply                             |
        | MIGRATE 127.0.0.1 <X.port> "" 0 60000 KEYS {k}1 {k}2 | an error that begins with "IOERR" |
        | EXISTS {k}1                                          | integer 0                         |
        | EXISTS {k}2                                          | integer 1                         |

  Rule: MIGRATE ends when all its keys have a reply, and its timeout only limits the time between two replies

    @id:migration/target/4 @must @needs:puppet @cmd:migrate
    Scenario: MIGRATE takes longer than its timeout while the target keeps answering
      Given keys "{k}3", "{k}4", "{k}5", "{k}6", "{k}7", "{k}8", "{k}9" hold "x"
      And puppet X takes 130 ms for each of 9 RESTOREs
      When a client sends to node A:
        | command                                                                                | reply       |
        | MIGRATE 127.0.0.1 <X.port> "" 0 1000 KEYS {k}1 {k}2 {k}3 {k}4 {k}5 {k}6 {k}7 {k}8 {k}9 | simple "OK" |

    @id:migration/target/5 @must @core @needs:puppet @cmd:migrate
    Scenario: Two clients migrate keys to the same target at the same time
      Given puppet X takes 100 ms for each of 2 RESTOREs
      When a client sends "MIGRATE 127.0.0.1 <X.port> {k}1 0 60000" to node A and waits
      And within 1 node timeout puppet X has received 1 RESTORE
      And a client sends "MIGRATE 127.0.0.1 <X.port> {k}2 0 60000" to node A
      Then the reply is simple "OK"
      And within 1 node timeout the answer is simple "OK"
      And "EXISTS {k}1 {k}2" sent to node A gives integer 0

    @id:migration/target/6 @must @needs:puppet @needs:config @cmd:migrate
    Scenario Outline: The reply to a large key arrives while the source is still sending, and <what> follows
      The value is larger than the buffers of the connection.

      Given "rdbcompression" is set to "no" on node A
      And puppet X answers a RESTORE with "+OK" before it has read the value
      When a client sends to node A:
        | command                                                 | reply           |
        | SETRANGE {k}1 7999999 x                                 | integer 8000000 |
        | MIGRATE 127.0.0.1 <X.port> "" 0 60000 KEYS {k}1 <other> | simple "OK"     |
        | EXISTS {k}1 <other>                                     | integer 0       |
      Then within 2 node timeouts puppet X has finished <sent>

      Examples:
        | what          | other | sent       |
        | another key   | {k}2  | 2 RESTOREs |
        | a missing key | {k}3  | 1 RESTORE  |
        | nothing       |       | 1 RESTORE  |

  Rule: A node continues to serve whatever the target of MIGRATE sends

    @id:migration/target/7 @must @core @needs:puppet @cmd:migrate
    Scenario: The target sends an error after MIGRATE has ended
      Given puppet X answers a RESTORE with "+OK", and later sends "-ERR shutting down"
      When a client sends "MIGRATE 127.0.0.1 <X.port> {k}1 0 60000" to node A
      Then the reply is simple "OK"
      And within 1 node timeout puppet X has finished 1 RESTORE
      And "GET {k}2" sent to node A gives bulk "x"

    @id:migration/target/8 @must @needs:puppet @cmd:migrate
    Scenario: MIGRATE does not wait for its timeout after a reply that is neither a status nor an error
      Redis takes such a reply for an acknowledgement. It may as well count as an error.

      Given puppet X answers a RESTORE with ":1"
      When a client sends "MIGRATE 127.0.0.1 <X.port> {k}1 0 60000" to node A and waits
      Then within 2 node timeouts the answer is anything
