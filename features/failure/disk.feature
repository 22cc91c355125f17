@area:failure
Feature: Missing files and full disks
  A vote or a new epoch must be in nodes.conf before the node sends it. A node that cannot write this file stops.
  Source: Redis Cluster specification, "Replica election and promotion"; clusterSaveConfigOrDie in Redis's cluster.c;
  CLUSTER SAVECONFIG; Redis 7.2 release notes, "nodes.conf is saved atomically".

  Rule: A node that cannot save its vote does not vote

    @id:failure/disk/1 @must @needs:wipe @needs:puppet
    Scenario: A node whose directory has been removed gives no vote, and stops
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      When the folder of node A is deleted
      And puppet X asks node A for its vote in the next epoch although its primary is up
      Then for 1 node timeout node A has given puppet X 0 votes
      And within 1 node timeout node A does not answer

  Rule: A node without nodes.conf starts as a new node

    @id:failure/disk/2 @must @needs:wipe @needs:kill @needs:restart
    Scenario: A replica that has lost its files restarts as a new node with another id
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node A1 is killed
      And the folder of node A1 is deleted
      And node A1 is restarted
      Then node A1 has another id than before
      And for 2 node timeouts CLUSTER INFO on node A1 says:
        | field               | value |
        | cluster_known_nodes | 1     |
      And nodes A, B, C report cluster_state "ok"

  Rule: A node with a full disk does not give a vote that it could forget

    @id:failure/disk/3 @must @needs:full-disk @needs:puppet @needs:restart
    Scenario: A node whose disk was full does not vote twice in one epoch
      Given a cluster of 3 primaries
      And a puppet X joins as a replica of node B
      And a puppet Y joins as a replica of node C
      When the disk of node A is full
      And puppet X asks node A for its vote in the next epoch although its primary is up
      Then within 1 node timeout node A has given puppet X its vote or has ended
      When the disk of node A has free space again
      And node A is restarted
      Then within 5 node timeouts node A lists nodes B, C, X, Y as connected
      When puppet Y asks node A for its vote in the same epoch although its primary is up
      Then for 1 node timeout node A has given puppets X and Y 1 vote at most

  Rule: A node that can no longer save nodes.conf stops, and the last saved file stays intact

    @id:failure/disk/4 @must @since:7.2 @needs:full-disk @needs:nodes-conf @needs:restart @cmd:cluster-bumpepoch
    Scenario: A node that cannot save a new epoch on a full disk stops, and restarts from nodes.conf
      Given a cluster of 3 primaries
      When the disk of node A is full
      And a client sends "CLUSTER BUMPEPOCH" to node B
      Then within 3 node timeouts node A does not answer
      And nodes.conf of node A names all 3 nodes, marks one as "myself" and ends with currentEpoch and lastVoteEpoch
      When the disk of node A has free space again
      And node A is restarted
      Then node A has the id it had before
      And within 10 node timeouts every node reports cluster_state "ok"
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

    @id:failure/disk/5 @must @since:7.2 @needs:full-disk @needs:nodes-conf @cmd:cluster-saveconfig
    Scenario: CLUSTER SAVECONFIG returns an error while the disk is full, and nodes.conf stays intact
      Given a cluster of 3 primaries
      When the disk of node A is full
      And a client sends "CLUSTER SAVECONFIG" to node A
      Then the reply is an error that begins with "ERR error saving the cluster node config"
      And nodes.conf of node A names all 3 nodes, marks one as "myself" and ends with currentEpoch and lastVoteEpoch
      When the disk of node A has free space again
      And a client sends "CLUSTER SAVECONFIG" to node A
      Then the reply is simple "OK"

  Rule: A replica does not request votes in an epoch that it could not save

    @id:failure/disk/6 @must @since:7.2 @needs:full-disk @needs:kill @needs:restart
    Scenario: A replica with a full disk does not take over from its failed primary
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When the disk of node A1 is full
      And node A is killed
      Then within 10 node timeouts node A1 does not answer
      And within 10 node timeouts nodes B, C report cluster_state "fail"
      And for 3 node timeouts nodes B, C list A1 as a replica of A
      When node A is restarted
      Then within 10 node timeouts nodes A, B, C report cluster_state "ok"

  Rule: A node with save points refuses writes after a failed save, until one succeeds

    @id:failure/disk/8 @must @needs:full-disk @needs:config @cmd:bgsave @cmd:save
    Scenario: After a failed BGSAVE, a successful SAVE allows writes again
      Given a cluster of 1 primary
      And key "hello" holds "x"
      And "save" is set to "3600 1000" on node A
      When the disk of node A is full
      And a client sends "BGSAVE" to node A
      Then within 5 node timeouts "SET hello y" sent to node A gives an error that begins with "MISCONF"
      When the disk of node A has free space again
      And a client sends to node A:
        | command     | reply       |
        | SAVE        | simple "OK" |
        | SET hello z | simple "OK" |
      Then INFO persistence on node A says:
        | field                  | value |
        | rdb_last_bgsave_status | ok    |

  Rule: After a full disk, a node writes its append-only file on where it stopped

    @id:failure/disk/7 @must @needs:append-only @needs:full-disk @needs:kill @needs:restart
    Scenario: After a full disk, the append-only file has every write once
      Given a cluster of 1 primary
      And key "{k}0" holds "x"
      When the disk of node A is full
      And a client sends to node A:
        | command                                                                                | reply     |
        | EVAL "redis.call('SET', KEYS[1], string.rep('x', 50000)) redis.call('INCR', KEYS[2])" 2 {k}1 {k}2 | null |
      Then within 5 node timeouts "SET {k}3 x" sent to node A gives an error that begins with "MISCONF"
      When the disk of node A has free space again
      Then within 10 node timeouts "SET {k}3 x" sent to node A gives simple "OK"
      And for 2 node timeouts "GET {k}3" sent to node A gives bulk "x"
      When node A is killed
      And node A is restarted
      Then within 10 node timeouts "GET {k}3" sent to node A gives bulk "x"
      And "GET {k}2" sent to node A gives bulk "1"
      And "STRLEN {k}1" sent to node A gives integer 50000
