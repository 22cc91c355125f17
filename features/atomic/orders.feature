@area:atomic
Feature: Starting and cancelling an atomic migration
  Slots migrate from the primary that owns them to another primary, in one migration at a time.
  Source: CLUSTER MIGRATION of Redis 8.4; CLUSTER MIGRATESLOTS of Valkey 9.0.

  Rule: Slots migrate from the one primary that owns them all to another primary

    @id:atomic/refused/1 @must @needs:atomic-moves
    Scenario Outline: An atomic migration of slots <slots> from <from> to <to> is refused: <why>
      Given a cluster of 3 primaries
      Then an atomic move of slots <slots> from node <from> to node <to> is refused
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

      Examples:
        | slots              | from | to | why                               |
        | 0-0                | A    | A  | the target has them               |
        | 5461-5461          | B    | B  | the target has them               |
        | 0-0, 9000-9000     | A    | C  | they belong to two primaries      |
        | 10-5               | A    | B  | the range is backwards            |
        | 16384-16384        | A    | B  | there is no such slot             |
        | 0-9, 5-14          | A    | B  | the ranges overlap                |
        | 0-9, 20-29, 9-9    | A    | B  | the first and the last overlap    |
        | 0-9, 29-29, 20-29  | A    | B  | the later ranges overlap          |

    @id:atomic/refused/4 @must @needs:atomic-moves @cmd:cluster-migrateslots
    Scenario Outline: One request cannot give a slot to two targets in ranges that <where>
      Given a cluster of 3 primaries
      When a client sends "CLUSTER MIGRATESLOTS SLOTSRANGE 0 9 20 29 40 49 NODE <B.id> SLOTSRANGE <ranges> NODE <C.id>" to node A
      Then the reply is an error that begins with "ERR"
      And for 1 node timeout every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

      Examples:
        | ranges      | where                    |
        | 9 10 60 69  | come first               |
        | 60 69 0 0   | are the first and last   |
        | 25 25 60 69 | are the second and first |
        | 60 69 49 50 | come last                |

    @id:atomic/refused/2 @must @needs:atomic-moves
    Scenario: An atomic migration from a replica to a replica is refused
      Given a cluster of 3 primaries with 1 replica each
      Then an atomic move of slots 0-0 from node A1 to node B1 is refused

    @id:atomic/refused/3 @must @needs:atomic-moves
    Scenario: An atomic migration of a slot without an owner is refused
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      And every node is told to delete slot 866
      Then an atomic move of slots 866-866 from node A to node B is refused

  Rule: A slot takes part in one migration at a time

    @id:atomic/once/1 @must @needs:atomic-moves
    Scenario: A second atomic migration of the same slots is refused during the first
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "800000" on node A
      When an atomic move of slots 860-869 from node A to node B begins
      Then an atomic move of slots 860-869 from node A to node B is refused
      And an atomic move of slots 866-866 from node A to node B is refused
      And within 10 node timeouts node A says that the atomic move has succeeded

    @id:atomic/once/4 @should @needs:atomic-moves
    Scenario: Two nodes can migrate slots atomically to each other at the same time
      Given a cluster of 3 primaries
      And a cluster client writes 600 keys of slots 0-9
      And "rdb-key-save-delay" is set to "2000" on node A
      When an atomic move of slots 0-9 from node A to node B begins
      And slots 5461-5470 are moved atomically from node B to node A
      Then within 5 node timeouts every node names A as the owner of slot 5465
      And within 5 node timeouts every node names B as the owner of slot 5
      And each key is stored on the node that owns its slot, and nowhere else

    @id:atomic/once/2 @must @needs:atomic-moves @cmd:cluster-setslot
    Scenario: CLUSTER SETSLOT is refused for a slot in an atomic migration
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "800000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And a client sends to node A:
        | command                               | reply                            |
        | CLUSTER SETSLOT 866 MIGRATING <C.id>  | an error that begins with "ERR"  |
        | CLUSTER SETSLOT 866 NODE <C.id>       | an error that begins with "ERR"  |
      And within 10 node timeouts node A says that the atomic move has succeeded
      And within 3 node timeouts every node names B as the owner of slot 866

    @id:atomic/once/3 @must @needs:atomic-moves @cmd:cluster-setslot
    Scenario: An atomic migration of a migrating slot is refused
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      Then an atomic move of slots 866-866 from node A to node B is refused

  Rule: A cancelled migration leaves the slots with the source and nothing at the target

    @id:atomic/cancel/1 @must @needs:atomic-moves
    Scenario: After an atomic migration is cancelled, the source has every key and the target none
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "500000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      Then for 1 node timeout the key count of node B is 0
      When the atomic move is cancelled
      Then within 2 node timeouts node A says that the atomic move has failed
      And within 2 node timeouts node B says that the atomic move has failed
      And a client sends to node A:
        | command                           | reply                      |
        | SET {hello}1 new                  | simple "OK"                |
        | MGET {hello}1 {hello}2            | array [bulk "new", bulk "x"] |
      And the key count of node A is 5
      And within 2 node timeouts "CLUSTER COUNTKEYSINSLOT 866" sent to node B gives integer 0
      And every node names A as the owner of slot 866

    @id:atomic/cancel/2 @must @needs:atomic-moves
    Scenario: Slots of a cancelled atomic migration can migrate again
      Given a cluster of 3 primaries
      And a cluster client writes 20 keys of slots 860-869
      And "rdb-key-save-delay" is set to "300000" on node A
      When an atomic move of slots 860-869 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      And for 1 node timeout node A says that the atomic move is under way
      When the atomic move is cancelled
      And "rdb-key-save-delay" is set to "0" on node A
      Then within 3 node timeouts node B says that the atomic move has failed
      When slots 860-869 are moved atomically from node A to node B
      Then each key is stored on the node that owns its slot, and nowhere else

    @id:atomic/cancel/4 @must @needs:atomic-moves
    Scenario: No key is lost or duplicated if an atomic migration is cancelled at the source
      Redis retries after a second, so the target may have the slots in the end.

      Given a cluster of 3 primaries
      And a cluster client writes 20 keys of slots 860-869
      And "rdb-key-save-delay" is set to "100000" on node A
      When an atomic move of slots 860-869 from node A to node B begins
      Then within 1 node timeout node A says that the atomic move is under way
      When the atomic move is cancelled at node A
      Then within 10 node timeouts each key is stored on the node that owns its slot, and nowhere else

    @id:atomic/cancel/3 @must @needs:atomic-moves @cmd:flushall
    Scenario: Keys that FLUSHALL deletes during an atomic migration do not appear at the target
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3", "{hello}4", "{hello}5" hold "x"
      And "rdb-key-save-delay" is set to "300000" on node A
      When an atomic move of slots 866-866 from node A to node B begins
      And a client sends "FLUSHALL" to node A
      Then the reply is simple "OK"
      And for 2 node timeouts the key counts of nodes A, B are 0
