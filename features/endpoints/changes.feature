@area:endpoints
Feature: Settings that change while a node runs
  A node may keep its replies about the cluster ready, and saves nodes.conf only when something has changed. Each
  setting that it announces has to reach both.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: A node shows a change of its own address, ports or names in each of its replies

    @id:endpoints/own/1 @must @since:7.0 @needs:config @cmd:cluster-slots @cmd:cluster-shards @cmd:cluster-nodes
    Scenario Outline: A node shows its new port after <option> has changed
      Given a cluster of 1 primary
      And CLUSTER SLOTS on node A gives node A the port integer <A.port>
      And CLUSTER SHARDS on node A gives node A the port integer <A.port>
      When "<option>" is set to "<unused.port>" on node A
      Then within 1 node timeout CLUSTER SLOTS on node A gives node A the port integer <unused.port>
      And CLUSTER SHARDS on node A gives node A the port integer <unused.port>

      Examples:
        | option                |
        | port                  |
        | cluster-announce-port |

      @needs:no-tls
      Examples:
        | option                       |
        | cluster-announce-client-port |

    @id:endpoints/own/2 @must @since:7.0 @needs:tls @needs:config @cmd:cluster-slots @cmd:cluster-shards
    Scenario Outline: A node shows its new port for TLS after <option> has changed
      Given a cluster of 1 primary
      And CLUSTER SLOTS on node A gives node A the port integer <A.port>
      And CLUSTER SHARDS on node A gives node A the tls-port integer <A.port>
      When "<option>" is set to "<unused.port>" on node A
      Then within 1 node timeout CLUSTER SLOTS on node A gives node A the port integer <unused.port>
      And CLUSTER SHARDS on node A gives node A the tls-port integer <unused.port>

      Examples:
        | option                           |
        | tls-port                         |
        | cluster-announce-tls-port        |
        | cluster-announce-client-tls-port |

    @id:endpoints/own/3 @must @since:7.0 @needs:config @cmd:cluster-slots @cmd:cluster-shards
    Scenario Outline: A node shows each new value of <option>
      Given a cluster of 1 primary
      And CLUSTER SLOTS on node A gives node A the port integer <A.port>
      When "<option>" is set to "<first>" on node A
      Then within 1 node timeout CLUSTER SLOTS on node A gives node A the <field> bulk "<first>"
      And CLUSTER SHARDS on node A gives node A the <field> bulk "<first>"
      When "<option>" is set to "<second>" on node A
      Then within 1 node timeout CLUSTER SLOTS on node A gives node A the <field> bulk "<second>"
      And CLUSTER SHARDS on node A gives node A the <field> bulk "<second>"

      Examples:
        | option                       | field    | first     | second    |
        | cluster-announce-ip          | endpoint | 127.0.0.2 | 127.0.0.3 |
        | cluster-announce-client-ipv4 | endpoint | 127.0.0.2 | 127.0.0.3 |
        | cluster-announce-hostname    | hostname | a.example | b.example |

  Rule: A node saves what it or another node announces as soon as that changes

    @id:endpoints/saved/1 @must @needs:config @needs:nodes-conf
    Scenario Outline: <whose> nodes.conf follows cluster-replica-no-failover of a replica
      The cluster is quiet first, so that nothing else makes a node save.

      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And for 1 node timeout every node reports cluster_state "ok"
      When "cluster-replica-no-failover" is set to "yes" on node A1
      Then within 3 node timeouts nodes.conf of node <node> gives node A1 the flags bulk "<flags>,nofailover"
      When "cluster-replica-no-failover" is set to "no" on node A1
      Then within 3 node timeouts nodes.conf of node <node> gives node A1 the flags bulk "<flags>"

      Examples:
        | whose         | node | flags        |
        | Its own       | A1   | myself,slave |
        | The primary's | A    | slave        |

    @id:endpoints/saved/2 @must @since:7.2 @needs:config @needs:nodes-conf
    Scenario Outline: Every nodes.conf follows <option> of a node
      Given a cluster of 2 primaries
      When "<option>" is set to "<first>" on node A
      Then within 3 node timeouts nodes.conf of every node gives node A the <field> bulk "<saved first>"
      When "<option>" is set to "<second>" on node A
      Then within 3 node timeouts nodes.conf of every node gives node A the <field> bulk "<saved second>"

      Examples:
        | option                          | field           | first     | second    | saved first                    | saved second                   |
        | cluster-announce-hostname       | hostname        | a.example | b.example | a.example                      | b.example                      |
        | cluster-announce-human-nodename | nodename        | rack-3    | rack-4    | rack-3                         | rack-4                         |
        | cluster-announce-client-port    | client-tcp-port | 7777      | 7778      | 7777                           | 7778                           |
        | cluster-announce-port           | address         | 7777      | 7778      | <A.ip>:7777@<A.busport>        | <A.ip>:7778@<A.busport>        |
        | cluster-announce-ip             | address         | 127.0.0.2 | 127.0.0.3 | 127.0.0.2:<A.port>@<A.busport> | 127.0.0.3:<A.port>@<A.busport> |
