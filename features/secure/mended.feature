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

    @id:secure/mended/2 @must @since:7.0 @needs:tls @cmd:cluster-slots @cmd:eval
    Scenario Outline: A script of <client> does not change the ports that other clients get
      A node may keep its reply for the next client. Here the script is the first to ask after the ports have changed.

      Given a cluster of 1 primary
      And every node also accepts clients in plain text
      When <client> sends "EVAL return(redis.call('CLUSTER','SLOTS')) 0" to node A
      Then the reply is array of 1
      And CLUSTER SLOTS on node A gives clients by TLS the TLS port of every node, and those in plain text the other
      And CLUSTER NODES on node A gives clients by TLS the TLS port of every node, and those in plain text the other

      Examples:
        | client                 |
        | a client               |
        | a client in plain text |

    @id:secure/mended/3 @must @since:7.0 @needs:tls @cmd:cluster-slots @cmd:cluster-nodes @cmd:eval
    Scenario: A script gets the ports for the connection of its client, whoever has asked before
      Given a cluster of 1 primary
      And every node also accepts clients in plain text
      And within 1 node timeout CLUSTER SLOTS on node A gives clients by TLS the TLS port of every node, and those in plain text the other
      When a client sends to node A:
        | command                                                                        | reply            |
        | EVAL "return redis.call('CLUSTER', 'SLOTS')[1][3][2]" 0                        | integer <A.port> |
        | EVAL "redis.setresp(3) return redis.call('CLUSTER', 'SLOTS')[1][3][2]" 0       | integer <A.port> |
        | EVAL "return string.match(redis.call('CLUSTER', 'NODES'), ':(%d+)@')" 0        | bulk "<A.port>"  |
      And a client in plain text sends "EVAL return(redis.call('CLUSTER','SLOTS')[1][3][2]) 0" to node A
      Then the reply is integer <A.plainport>
