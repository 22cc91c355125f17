@area:secure
Feature: Fixed bugs with TLS
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: Each client gets the ports for its own kind of connection

    @id:secure/mended/1 @must @since:7.0 @needs:tls @cmd:cluster-slots @cmd:eval
    Scenario: CLUSTER SLOTS can be called from the script of a client with TLS
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                         | reply     |
        | EVAL "return #redis.call('CLUSTER', 'SLOTS')" 0 | integer 3 |
