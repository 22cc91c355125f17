@area:migration
Feature: Fixed bugs of migration
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: The source serves the keys that it has, and answers ASK for those that it does not have

    @id:migration/mended/1 @must @cmd:get @cmd:debug
    Scenario: A source with a replica answers ASK for an expired key that is not deleted yet
      Given a cluster of 2 primaries with 1 replica each
      And every replica is in sync
      And a client sends to node A:
        | command                   | reply       |
        | DEBUG SET-ACTIVE-EXPIRE 0 | simple "OK" |
        | SET hello x PX 1          | simple "OK" |
        | DEBUG SLEEP 0.02          | simple "OK" |
      When slot 866 is migrating from node A to node B
      Then a client sends to node A:
        | command                   | reply                    |
        | GET hello                 | error "ASK 866 <B.addr>" |
        | DEBUG SET-ACTIVE-EXPIRE 1 | simple "OK"              |
