@area:setup
Feature: Resetting nodes, and setting epochs by hand
  Source: CLUSTER RESET, CLUSTER SET-CONFIG-EPOCH, CLUSTER BUMPEPOCH, CLUSTER FLUSHSLOTS.

  Rule: A node that is reset forgets the others and its slots, and after a hard reset it has a new id

    @id:setup/reset/1 @must @core @cmd:cluster-reset
    Scenario: After a soft reset, a node keeps its id and epochs and knows only itself
      Given a cluster of 3 primaries and 1 node without slots
      When a client sends "CLUSTER RESET" to node D
      Then the reply is simple "OK"
      And node D has the id it had before
      And CLUSTER INFO on node D says:
        | field                  | value |
        | cluster_slots_assigned | 0     |
        | cluster_known_nodes    | 1     |
        | cluster_my_epoch       | 4     |
        | cluster_current_epoch  | 4     |
      And nodes A, B, C report cluster_state "ok"

    @id:setup/reset/2 @must @core @cmd:cluster-reset
    Scenario: After a hard reset, a node has a new id, no slots and epoch 0
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                  | reply       |
        | CLUSTER ADDSLOTS 1 2 3   | simple "OK" |
        | CLUSTER SET-CONFIG-EPOCH 7 | simple "OK" |
        | CLUSTER RESET HARD       | simple "OK" |
      Then node A has another id than before
      And CLUSTER INFO on node A says:
        | field                  | value |
        | cluster_slots_assigned | 0     |
        | cluster_known_nodes    | 1     |
        | cluster_my_epoch       | 0     |
        | cluster_current_epoch  | 0     |

    @id:setup/reset/3 @must @cmd:cluster-reset
    Scenario: A primary with keys refuses CLUSTER RESET
      Given a cluster of 3 primaries
      And key "hello" holds "world"
      When a client sends to node A:
        | command               | reply                    |
        | CLUSTER RESET         | error "ERR CLUSTER RESET can't be called with master nodes containing keys" |
        | CLUSTER RESET SOMEHOW | error "ERR syntax error" |
        | GET hello             | bulk "world"             |
      Then every node lists nodes A, B, C as connected

    @id:setup/reset/4 @must @core @cmd:cluster-reset
    Scenario: After a hard reset, a replica is an empty primary
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends "CLUSTER RESET HARD" to node A1
      Then the reply is simple "OK"
      And the key count of node A1 is 0
      And "ROLE" sent to node A1 gives array of 3
      And CLUSTER INFO on node A1 says:
        | field               | value |
        | cluster_known_nodes | 1     |
      And "GET hello" sent to node A gives bulk "world"

    @id:setup/reset/5 @must @cmd:cluster-reset
    Scenario: After a soft reset, a replica is an empty primary with the same id
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "world"
      And every replica is in sync
      When a client sends "CLUSTER RESET SOFT" to node A1
      Then the reply is simple "OK"
      And node A1 has the id it had before
      And the key count of node A1 is 0
      And "GET hello" sent to node A1 gives error "CLUSTERDOWN Hash slot not served"
      And node A1 knows only itself

    @id:setup/reset/9 @must @since:7.2 @cmd:cluster-reset
    Scenario: After a soft reset, a replica is no longer in the shard of its primary
      Given a cluster of 1 primary with 1 replica each
      And nodes A, A1 are in the same shard
      When a client sends "CLUSTER RESET SOFT" to node A1
      Then node A1 has the id it had before
      And nodes A, A1 are not in the same shard

    @id:setup/reset/6 @must @core @since:7.2 @cmd:cluster-reset @cmd:cluster-forget
    Scenario: After CLUSTER RESET, a node accepts nodes again that it was told to forget
      Given 3 nodes that do not know each other
      And node A meets node B
      And node C meets node B
      And within 5 node timeouts every node lists nodes A, B, C as connected
      When a client sends to node A in one pipeline:
        | command               | reply       |
        | CLUSTER FORGET <C.id> | simple "OK" |
        | CLUSTER RESET         | simple "OK" |
      And node A meets node B
      Then within 5 node timeouts every node lists nodes A, B, C as connected

    @id:setup/reset/7 @must @core @cmd:cluster-reset
    Scenario: A cluster of one node is down after CLUSTER RESET
      Given a node that serves every slot
      When a client sends "CLUSTER RESET" to node A
      Then within 1 node timeout node A reports cluster_state "fail"

  Rule: SET-CONFIG-EPOCH works once, on a node that does not know any other

    @id:setup/epoch/2 @must @core @cmd:cluster-set-config-epoch
    Scenario: CLUSTER SET-CONFIG-EPOCH works only once, and refuses invalid epochs
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                     | reply                                                 |
        | CLUSTER SET-CONFIG-EPOCH x  | error "ERR value is not an integer or out of range"   |
        | CLUSTER SET-CONFIG-EPOCH -1 | error "ERR Invalid config epoch specified: -1"        |
        | CLUSTER SET-CONFIG-EPOCH 5  | simple "OK"                                           |
        | CLUSTER SET-CONFIG-EPOCH 6  | error "ERR Node config epoch is already non-zero"     |
      Then CLUSTER INFO on node A says:
        | field                 | value |
        | cluster_my_epoch      | 5     |
        | cluster_current_epoch | 5     |

    @id:setup/epoch/5 @must @core @cmd:cluster-set-config-epoch
    Scenario: A node accepts CLUSTER SET-CONFIG-EPOCH 0, and another epoch after it
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                    | reply       |
        | CLUSTER SET-CONFIG-EPOCH 0 | simple "OK" |
        | CLUSTER SET-CONFIG-EPOCH 7 | simple "OK" |

    @id:setup/epoch/3 @must @cmd:cluster-set-config-epoch
    Scenario: CLUSTER SET-CONFIG-EPOCH is refused by a node that knows other nodes
      Given a cluster of 3 primaries
      When a client sends "CLUSTER SET-CONFIG-EPOCH 9" to node A
      Then the reply is error "ERR The user can assign a config epoch only when the node does not know any other node."

    @id:setup/epoch/4 @must @core @cmd:cluster-bumpepoch
    Scenario: CLUSTER BUMPEPOCH gives the node the greatest config epoch, and does not change it again
      Given a cluster of 3 primaries
      When a client sends "CLUSTER BUMPEPOCH" to node A
      Then the reply is simple "BUMPED 4"
      And within 3 node timeouts node A has the greatest config epoch
      And within 3 node timeouts every node gives node A config epoch 4
      And "CLUSTER BUMPEPOCH" sent to node A gives simple "STILL 4"

    @id:setup/epoch/6 @must @needs:puppet @cmd:cluster-bumpepoch
    Scenario: After an election that nobody has won, CLUSTER BUMPEPOCH takes an epoch above the current one
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node A
      When puppet X asks node C for its vote in the next epoch
      Then within 1 node timeout CLUSTER INFO on node C says:
        | field                 | value |
        | cluster_current_epoch | 4     |
      And "CLUSTER BUMPEPOCH" sent to node C gives simple "BUMPED 5"

  Rule: FLUSHSLOTS removes all slots from a node without keys

    @id:setup/flushslots/1 @must @core @cmd:cluster-flushslots
    Scenario: CLUSTER FLUSHSLOTS is refused while the node has keys, and then removes all slots
      Given a cluster of 3 primaries
      And key "hello" holds "world"
      When a client sends to node A:
        | command            | reply                                                           |
        | CLUSTER FLUSHSLOTS | error "ERR DB must be empty to perform CLUSTER FLUSHSLOTS."     |
        | DEL hello          | integer 1                                                       |
        | CLUSTER FLUSHSLOTS | simple "OK"                                                     |
        | GET hello          | error "CLUSTERDOWN Hash slot not served"                        |
      Then within 1 node timeout node A reports cluster_state "fail"

    @id:setup/reset/8 @must @core @cmd:cluster-reset @cmd:cluster-delslots
    Scenario: A primary with keys refuses CLUSTER RESET even if it has no slots
      Given a node that serves every slot
      And key "hello" holds "world"
      And every node is told to delete slots 0-16383
      When a client sends to node A:
        | command       | reply                                                                       |
        | CLUSTER RESET | error "ERR CLUSTER RESET can't be called with master nodes containing keys" |
        | DBSIZE        | integer 1                                                                   |
