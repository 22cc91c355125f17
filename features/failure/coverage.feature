@area:failure
Feature: Slots without a working owner
  Source: Redis Cluster specification, "Fault tolerance"; cluster-require-full-coverage,
  cluster-allow-reads-when-down.

  Rule: With cluster-require-full-coverage yes, no key is served while any slot has no owner or a failed one

    @id:failure/coverage/1 @must @core @needs:kill
    Scenario: When a primary without replicas is killed, no slot is served
      Given a cluster of 3 primaries
      When node C is killed
      Then within 5 node timeouts nodes A, B report cluster_state "fail"
      When a client sends to node A:
        | command   | reply                                   |
        | GET hello | error "CLUSTERDOWN The cluster is down" |
        | GET foo   | error "CLUSTERDOWN The cluster is down" |

    @id:failure/coverage/2 @must @core @needs:kill @needs:restart
    Scenario: When a killed primary without replicas has restarted, the cluster is up again
      Given a cluster of 3 primaries
      When node C is killed
      And within 5 node timeouts nodes A, B report cluster_state "fail"
      And node C is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And a value written under "foo" on node C can be read there

  Rule: With cluster-require-full-coverage no, slots with a working owner are served

    @id:failure/coverage/3 @must @core @needs:kill @needs:config
    Scenario: With cluster-require-full-coverage no, the slots of running primaries are still served
      Given a cluster of 3 primaries where "cluster-require-full-coverage" is "no"
      When node C is killed
      And within 5 node timeouts nodes A, B mark node C as "fail"
      And a client sends to node A:
        | command     | reply                        |
        | SET hello 1 | simple "OK"                  |
        | GET world   | error "MOVED 9059 <B.addr>"  |
        | GET foo     | error "MOVED 12182 <C.addr>" |
      Then nodes A, B report cluster_state "ok"

    @id:failure/coverage/4 @must @core @needs:kill @needs:config
    Scenario: With cluster-allow-reads-when-down yes, reads are served while the cluster is down
      Given a cluster of 3 primaries where "cluster-allow-reads-when-down" is "yes"
      And key "hello" holds "world"
      When node C is killed
      And within 5 node timeouts nodes A, B report cluster_state "fail"
      And a client sends to node A:
        | command     | reply                                                                |
        | GET hello   | bulk "world"                                                         |
        | SET hello x | error "CLUSTERDOWN The cluster is down and only accepts read commands" |
