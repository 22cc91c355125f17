@area:migration
Feature: Migrating slots while clients work
  Source: Redis Cluster specification, "Live reconfiguration".

  Rule: Clients that follow redirections lose no acknowledged write while slots migrate

    @id:migration/live/1 @must @core @cmd:migrate @cmd:cluster-setslot
    Scenario: No acknowledged write is lost while slots migrate under reads and writes
      Given a cluster of 3 primaries
      And a cluster client writes 1500 keys of slots 0-400
      And 4 clients write to and read from those slots without pause
      When slots 0-400 are moved from node A to node B
      And the clients stop
      Then every acknowledged write is stored exactly once
      And no client read an older value than one it had seen acknowledged
      And the clients saw ASK or MOVED
      And every node assigns slots 401-5460 to A, 0-400 and 5461-10922 to B, 10923-16383 to C
      And the keys of slots 0-400 are stored on node B and nowhere else
      And no node has an open slot

    @id:migration/live/2 @must @core @cmd:migrate
    Scenario: No key is lost when slots migrate to another node and back
      Given a cluster of 3 primaries
      And a cluster client writes 500 keys of slots 0-100
      When slots 0-100 are moved from node A to node B
      And slots 0-100 are moved from node B to node A
      Then every acknowledged write is stored exactly once
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

  Rule: If a node is killed during a migration, every key is still on one of the two sides

    @id:migration/kill/1 @must @core @needs:kill @needs:restart @cmd:migrate
    Scenario: If the target is killed, MIGRATE fails and the source keeps all keys
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      And 200 keys in slot 866 with values from 0 to 2000 bytes
      And slot 866 is migrating from node A to node B
      When node B is killed
      Then a MIGRATE of every key of slot 866 from node A to node B fails with an error that begins with "IOERR"
      And each key is stored on node A with its value
