@area:migration
Feature: The source of a migration is replaced
  Source: MIGRATE; Redis Cluster specification, "Live reconfiguration"; TRIMSLOTS.

  Rule: A MIGRATE that began before its node became a replica deletes nothing after that

    @id:migration/replaced/1 @must @core @needs:puppet @cmd:migrate @cmd:cluster-failover
    Scenario: A node is replaced during a MIGRATE, takes over again, and has the keys of its successor
      Puppets are the targets. The connection to Y is idle by then, and X has acknowledged one of two keys.

      Given a cluster of 1 primary with 1 replica each
      And a puppet X that no node has met
      And a puppet Y that no node has met
      And puppet X answers a RESTORE with "+OK"
      And puppet X answers a RESTORE with "+OK" after a node timeout
      And puppet Y answers a RESTORE with "+OK"
      And keys "{k}1", "{k}2", "{k}3" hold "old"
      And "MIGRATE 127.0.0.1 <Y.port> {k}3 0 60000" sent to node A gives simple "OK"
      And every replica is in sync
      When a client sends the bytes "MIGRATE 127.0.0.1 " to node A
      And the client sends the rest, "<X.port> \"\" 0 60000 KEYS {k}1 {k}2\r\n"
      And within 1 node timeout puppet X has received 2 RESTOREs
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      And within 3 node timeouts "SET {k}2 new" sent to node A1 gives simple "OK"
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 10 node timeouts each replica holds the same data as its primary
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node A
      And within 2 node timeouts puppet X has finished 2 RESTOREs
      Then within 5 node timeouts every node lists A1 as a replica of A
      And within 3 node timeouts "GET {k}2" sent to node A gives bulk "new"

  Rule: A slot that has another owner no longer migrates

    @id:migration/replaced/2 @must @cmd:cluster-setslot
    Scenario: The source answers MOVED, not ASK, when it has only learned on the bus that the migration has ended
      Given a cluster of 2 primaries
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node B
      Then within 3 node timeouts node A names B as the owner of slot 866
      And "GET hello" sent to node A gives error "MOVED 866 <B.addr>"

  Rule: The new owner of a slot keeps the subscribers of its shard channels

    @id:migration/replaced/3 @must @core @since:7.0 @cmd:ssubscribe @cmd:cluster-setslot
    Scenario: A subscriber in a slot that has migrated stays subscribed when the next slot migrates
      Given a cluster of 2 primaries
      And slots 866-866 are moved from node A to node B
      And a client subscribes to shard channel "hello" on node B
      When slots 867-867 are moved from node A to node B
      And a client sends "SPUBLISH hello x" to node B
      Then within 1 node timeout the subscriber receives "x" on channel "hello"

  Rule: The keys of slots that its primary has given away do not come back to a replica

    @id:migration/replaced/4 @must @needs:atomic-moves @needs:puppet @needs:config
    Scenario: A replica writes TRIMSLOTS of its primary to its append-only file
      Given a cluster of 1 primary where "appendonly" is "yes"
      And a puppet X joins
      And puppet X answers PSYNC with a snapshot with its length in which "hello" is "x"
      And puppet X claims slots 0-16383 with config epoch 98
      And within 5 node timeouts INFO replication on node A says:
        | field              | value |
        | master_link_status | up    |
      And within 5 node timeouts INFO persistence on node A says:
        | field                   | value |
        | aof_enabled             | 1     |
        | aof_rewrite_in_progress | 0     |
        | aof_rewrite_scheduled   | 0     |
      When puppet X sends its replica "TRIMSLOTS RANGES 1 866 866"
      Then within 2 node timeouts the key count of node A is 0
      And "DEBUG LOADAOF" sent to node A gives simple "OK"
      And the key count of node A is 0
