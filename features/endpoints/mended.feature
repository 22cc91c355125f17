@area:endpoints
Feature: Fixed bugs in the names of nodes
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: A node can have a human-readable name, which is saved and sent to all nodes

    @id:endpoints/mended/1 @must @core @since:7.2 @needs:config @needs:nodes-conf
    Scenario: A name of more than 40 bytes is saved whole
      Given 1 node that does not know any other
      When "cluster-announce-human-nodename" is set to "<64.letters>" on node A
      And a client sends "CLUSTER SAVECONFIG" to node A
      Then nodes.conf of node A gives node A the nodename bulk "<64.letters>"

  Rule: Every node knows the host name that a node announces

    @id:endpoints/mended/2 @must @since:7.0 @cmd:cluster-nodes @cmd:eval
    Scenario: CLUSTER NODES has no comma after the address of a node without a host name
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                                                | reply |
        | EVAL "return string.match(redis.call('CLUSTER', 'NODES'), '@%d+, ')" 0 | null  |
