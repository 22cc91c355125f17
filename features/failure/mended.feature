@area:failure
Feature: Fixed bugs of replication
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: A replica accepts both forms of a snapshot, and then applies the stream

    @id:failure/mended/1 @must @needs:puppet @cmd:cluster-replicate @cmd:eval
    Scenario: A replica runs a script that its primary sends, although it does not own the slot of the key
      Given a cluster of 1 primary and 1 node without slots
      And a puppet X joins
      And puppet X claims slot 866 with config epoch 99
      When puppet X answers PSYNC with a snapshot with its length in which "hello" is "old"
      And a client sends "CLUSTER REPLICATE <X.id>" to node B
      And within 8 node timeouts a read-only client of node B reads "old" from key "hello"
      And puppet X sends its replica "EVAL redis.call('set',KEYS[1],'new') 1 hello"
      Then within 3 node timeouts a read-only client of node B reads "new" from key "hello"

    @id:failure/mended/2 @must @since:7.0 @needs:config @cmd:cluster-replicate @cmd:wait
    Scenario: The offset of a snapshot includes the writes that arrived while the replica waited for it
      Given a cluster of 1 primary and 1 node without slots
      And "repl-diskless-sync" is set to "yes" on node A
      And "repl-diskless-sync-delay" is set to "60" on node A
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      And within 5 node timeouts INFO replication on node A says:
        | field            | value |
        | connected_slaves | 1     |
      And a client sends "SET hello <1000.letters>" to node A
      And "repl-diskless-sync-delay" is set to "0" on node A
      And within 12 node timeouts the key count of node B is 1
      Then a client sends to node A:
        | command     | reply       |
        | SET hello x | simple "OK" |
        | WAIT 1 4000 | integer 1   |

    @id:failure/channels/1 @must @needs:config @needs:hexpire @cmd:cluster-replicate @cmd:hexpire
    Scenario: A replica that asks for its snapshot on a second connection gets keys of the newest format too
      Given a cluster of 1 primary and 1 node without slots
      And "dual-channel-replication-enabled" is set to "yes" on every node
      And "HSET hello field x" sent to node A gives integer 1
      And "HEXPIRE hello 1000 FIELDS 1 field" sent to node A gives array [integer 1]
      When a client sends "CLUSTER REPLICATE <A.id>" to node B
      Then within 10 node timeouts the key count of node B is 1
