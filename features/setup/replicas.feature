@area:setup
Feature: Replicas
  A replica has a copy of its primary's data and can take over from it.
  Source: Redis Cluster specification, "Redis Cluster master-replica model"; CLUSTER REPLICATE.

  Rule: A node that is told to replicate a primary becomes its replica in every node's list, and receives its data

    @id:setup/replicate/1 @must @cmd:cluster-replicate
    Scenario: After CLUSTER REPLICATE, an empty node is a replica and receives the data
      Given a cluster of 3 primaries and 1 node without slots
      And key "hello" holds "world"
      When a client sends "CLUSTER REPLICATE <A.id>" to node D
      Then the reply is simple "OK"
      And within 5 node timeouts every node lists D as a replica of A
      And within 10 node timeouts a read-only client of node D reads "world" from key "hello"

    @id:setup/replicate/2 @must @core @cmd:cluster-replicate
    Scenario: A primary that owns slots refuses CLUSTER REPLICATE
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                    | reply                                       |
        | CLUSTER REPLICATE <B.id>   | error "ERR To set a master the node must be empty and without assigned slots." |
        | CLUSTER REPLICATE <B.id>0  | error "ERR Unknown node <B.id>0"            |
        | CLUSTER REPLICATE <A.id>   | error "ERR Can't replicate myself"          |
        | CLUSTER REPLICATE 0123456789012345678901234567890123456789 | error "ERR Unknown node 0123456789012345678901234567890123456789" |
      Then every node lists A as a primary

    @id:setup/replicate/3 @must @core @cmd:cluster-replicate
    Scenario: CLUSTER REPLICATE refuses the id of a replica
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER REPLICATE <A1.id>" to node B1
      Then the reply is error "ERR I can only replicate a master, not a replica."

    @id:setup/replicate/4 @must
    Scenario: A write to a primary reaches its replica
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "SET hello again" to node A
      Then within 2 node timeouts a read-only client of node A1 reads "again" from key "hello"

    @id:setup/replicate/5 @must @core @cmd:cluster-replicate
    Scenario: CLUSTER REPLICATE moves a replica to another primary, and replaces its data
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}2", "world" hold "x"
      And every replica is in sync
      When a client sends "CLUSTER REPLICATE <B.id>" to node A1
      Then the reply is simple "OK"
      And within 5 node timeouts every node lists A1 as a replica of B
      And within 15 node timeouts a read-only client of node A1 reads "x" from key "world"
      And the key count of node A1 is 1

    @id:setup/replicate/6 @must @core @cmd:cluster-replicate
    Scenario: A primary without slots that has keys refuses CLUSTER REPLICATE
      Given a cluster of 3 primaries and 1 node without slots
      And slot 866 is migrating from node A to node D
      When a client sends to node D:
        | command                  | reply       |
        | ASKING                   | simple "OK" |
        | SET hello 1              | simple "OK" |
        | CLUSTER REPLICATE <B.id> | error "ERR To set a master the node must be empty and without assigned slots." |
      Then the key count of node D is 1

  Rule: With NO ONE, CLUSTER REPLICATE turns a replica into an empty primary

    @id:setup/replicate/7 @must @needs:replicate-no-one @needs:restart @cmd:cluster-replicate
    Scenario: CLUSTER REPLICATE NO ONE makes a replica an empty primary in a shard of its own
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And key "hello" holds "1"
      And within 1 node timeout the key count of node A1 is 1
      When a client sends "CLUSTER REPLICATE NO ONE" to node A1
      Then the reply is simple "OK"
      And within 2 node timeouts every node lists A1 as a primary
      And every node names A as the owner of slot 866
      And the key count of node A1 is 0
      And nodes A, A1 are not in the same shard
      When node A1 is restarted
      Then within 3 node timeouts every node lists A1 as a primary

    @id:setup/replicate/8 @must @needs:replicate-no-one @cmd:cluster-replicate
    Scenario: CLUSTER REPLICATE NO ONE changes nothing on a primary
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And key "hello" holds "1"
      When a client sends "CLUSTER REPLICATE NO ONE" to node A
      Then the reply is simple "OK"
      And "GET hello" sent to node A gives bulk "1"
      And for 1 node timeout every node lists A1 as a replica of A

    @id:setup/replicate/9 @must @needs:replicate-no-one @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: CLUSTER REPLICATE NO ONE closes the open slots that a replica knows of
      The replica has the open slot from nodes.conf, and its primary is down.

      Given a cluster of 1 primary with 1 replica each
      When nodes A, A1 are killed together
      And in nodes.conf of node A1 " 0-16383" is replaced by " 0-16383 [866-<-<A.id>]"
      And node A1 is restarted
      Then CLUSTER NODES on node A1 shows slot 866 importing from A
      When a client sends "CLUSTER REPLICATE NO ONE" to node A1
      Then CLUSTER NODES on node A1 shows no open slot
