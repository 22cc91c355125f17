Feature: History 1-2 of a storm
  # slots 0-1 are moved from node A to node B: node A: expected simple "OK", got error "ERR Target instance replied with error: BUSYKEY Target key name already exists."
  # It failed in 3 of 3 repetitions.
  # clusterspec run --target reference:defect=ask-for-present-key --id storm/1-2 --features=s/1-3 --seed 1

  @id:storm/1-2 @area:storm @must @needs:append-only @needs:config @needs:two-databases
  Scenario: move
    Given a cluster of 3 primaries with 2 replicas each
    And "repl-backlog-size" is set to "16384" on every node
    And "cluster-allow-replica-migration" is set to "no" on every node
    And "aof-use-rdb-preamble" is set to "no" on every node
    And audited clients write to 8 keys in each of the slots 0, 1, 5461, 5462, 10923, 10924
    When slot 0 is migrating from node A to node B
    And node A migrates a third of the keys of slot 0 to node B
    Then for 1 node timeout no audited client gets an unexpected error
    When slots 0-1 are moved from node A to node B
    Then the cluster recovers, and nodes A, B, C are made its primaries
    And an audit finds every write, except those that the protocol allows to be lost
