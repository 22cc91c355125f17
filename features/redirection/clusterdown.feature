@area:redirection
Feature: CLUSTERDOWN
  No node serves a slot without an owner. By default, a cluster with such a slot serves no keys at all.
  Source: Redis Cluster specification, "Hash slot not served"; cluster-require-full-coverage.

  Rule: With cluster-require-full-coverage yes, no key is served while any slot has no owner

    @id:redirection/clusterdown/1 @must @cmd:cluster-delslots
    Scenario: While a slot has no owner, keys of every slot get CLUSTERDOWN
      Given a cluster of 3 primaries
      When every node is told to delete slot 866
      Then within 3 node timeouts every node reports cluster_state "fail"
      When a client sends to node A:
        | command                     | reply                                    |
        | GET hello                   | error "CLUSTERDOWN Hash slot not served" |
        | GET {alpha}other            | error "CLUSTERDOWN The cluster is down"  |
        | EVAL "return 1" 0           | integer 1                                |
        | DBSIZE                      | integer 0                                |
        | GET foo                     | error "CLUSTERDOWN The cluster is down"  |
        | MGET foo alpha              | error "CROSSSLOT Keys in request don't hash to the same slot" |

    @id:redirection/clusterdown/5 @must @cmd:blpop @cmd:cluster-delslots
    Scenario Outline: A client that waits for a key gets CLUSTERDOWN when another slot loses its owner, reads allowed: <reads>
      Given a cluster of 3 primaries
      And "cluster-allow-reads-when-down" is set to "<reads>" on node A
      When a client sends "BLPOP hello 0" to node A and waits
      And every node is told to delete slot 0
      Then within 5 node timeouts the answer is an error that begins with "CLUSTERDOWN The cluster is down"

      Examples:
        | reads |
        | no    |
        | yes   |

  Rule: With cluster-require-full-coverage no, the other slots are served

    @id:redirection/clusterdown/2 @must @core @cmd:cluster-delslots @needs:config
    Scenario: With cluster-require-full-coverage no, only the slot without an owner gets CLUSTERDOWN
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      When every node is told to delete slot 866
      And a client sends to node A:
        | command                     | reply                                    |
        | GET hello                   | error "CLUSTERDOWN Hash slot not served" |
        | SET {alpha}other 1          | simple "OK"                              |
        | GET foo                     | error "MOVED 12182 <C.addr>"             |
      Then every node reports cluster_state "ok"

  Rule: A slot without an owner is reported before any other error about the keys

    @id:redirection/clusterdown/3 @must @core @cmd:mget @needs:config
    Scenario: A command whose first key is in a slot without an owner gets CLUSTERDOWN, not CROSSSLOT
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      When every node is told to delete slot 866
      And a client sends to node A:
        | command          | reply                                                            |
        | MGET hello alpha | error "CLUSTERDOWN Hash slot not served"                         |
        | MGET alpha hello | error "CROSSSLOT Keys in request don't hash to the same slot"    |

  Rule: A node that serves reads while the cluster is down refuses writes, including those of scripts

    @id:redirection/clusterdown/4 @must @since:7.0 @needs:config @cmd:eval
    Scenario: With cluster-allow-reads-when-down yes, scripts can read but not write, and replicas serve reads
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "x"
      And every replica is in sync
      And "cluster-allow-reads-when-down" is set to "yes" on nodes A, A1
      When every node is told to delete slot 867
      Then within 3 node timeouts nodes A, A1 report cluster_state "fail"
      And a read-only client of node A1 reads "x" from key "hello"
      When a client sends to node A:
        | command                                             | reply                           |
        | EVAL "return redis.call('get',KEYS[1])" 1 hello     | bulk "x"                        |
        | EVAL "return redis.call('set',KEYS[1],'y')" 1 hello | an error that begins with "ERR" |
        | GET hello                                           | bulk "x"                        |
