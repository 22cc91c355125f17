@area:setup
Feature: What a node remembers after a restart
  A node saves its own identity and what it knows about the cluster in nodes.conf.
  Source: Redis Cluster specification, "Cluster topology"; Redis documentation, "Scaling with Redis Cluster",
  nodes.conf.

  Rule: A restarted node has the same id, role, slots, open slots and epochs as before

    @id:setup/restart/17 @must @needs:config @needs:restart
    Scenario: A node restarts in a cluster with a replica that never takes over
      Given a cluster of 3 primaries with 1 replica each
      When "cluster-replica-no-failover" is set to "yes" on node A1
      Then for 2 node timeouts every node reports cluster_state "ok"
      When a client sends "CLUSTER SAVECONFIG" to node B
      And node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"

    @id:setup/restart/18 @must @core @needs:nodes-conf-edit @needs:kill @needs:restart
    Scenario: A node that restarts at a new IP address announces the new one
      Given a cluster of 3 primaries
      When node A is killed
      And in nodes.conf of node A "<A.ip>:<A.port>" is replaced by "127.0.0.9:<A.port>"
      And node A is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And for 2 node timeouts "GET hello" sent to node B gives error "MOVED 866 <A.addr>"

    @id:setup/restart/1 @must @core @needs:restart
    Scenario: After a restart of all nodes, ids, roles and slots are the same as before
      Given a cluster of 3 primaries with 1 replica each
      When every node is restarted
      Then every node has the id it had before
      And within 10 node timeouts every node reports cluster_state "ok"
      And within 10 node timeouts every node gives the same ids, addresses, roles and slots in CLUSTER NODES
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C
      And every node lists A1 as a replica of A

    @id:setup/restart/2 @must @core @needs:kill @needs:restart
    Scenario: A killed primary without replicas owns its slots again after a restart
      Given a cluster of 3 primaries
      When node B is killed
      And node B is restarted
      Then node B has the id it had before
      And within 10 node timeouts every node reports cluster_state "ok"
      And every node assigns slots 0-5460 to A, 5461-10922 to B, 10923-16383 to C

    @id:setup/restart/19 @must @needs:kill @needs:restart @cmd:cluster-addslots
    Scenario: Nodes that own every second slot have the same slots after a restart
      Their lines in nodes.conf and CLUSTER NODES have more than 40,000 bytes.

      Given 2 nodes that do not know each other
      And node A is given the even slots
      And node B is given the odd slots
      And node A meets node B
      And within 5 node timeouts every node counts 8192 slots of A, 8192 of B
      When nodes A, B are killed together
      And node A is restarted
      Then node A counts 8192 slots of A, 8192 of B
      When node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And a key of slot 16382 is served by node A, and every other node says MOVED to A
      And a key of slot 16383 is served by node B, and every other node says MOVED to B

    @id:setup/restart/3 @must @core @needs:kill @needs:restart @cmd:cluster-setslot
    Scenario: A migrating slot is still migrating after a restart
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      And slot 867 is migrating from node A to node C
      When node A is killed
      And node A is restarted
      Then within 5 node timeouts CLUSTER NODES on node A shows slot 866 migrating to B
      And CLUSTER NODES on node A shows slot 867 migrating to C

    @id:setup/restart/4 @must @core @needs:kill @needs:restart @cmd:cluster-bumpepoch
    Scenario: A config epoch from CLUSTER BUMPEPOCH is kept after a restart
      Given a cluster of 3 primaries
      When a client sends "CLUSTER BUMPEPOCH" to node A
      Then the reply is simple "BUMPED 4"
      When node A is killed
      And node A is restarted
      Then CLUSTER INFO on node A says:
        | field                 | value |
        | cluster_my_epoch      | 4     |
        | cluster_current_epoch | 4     |

    @id:setup/restart/5 @must @needs:kill @needs:restart @cmd:cluster-setslot
    Scenario: An importing slot is still importing after a restart
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      And slot 11000 is migrating from node C to node B
      When node B is killed
      And node B is restarted
      Then within 5 node timeouts CLUSTER NODES on node B shows slot 866 importing from A
      And CLUSTER NODES on node B shows slot 11000 importing from C

    @id:setup/restart/6 @must @needs:restart @cmd:cluster-forget
    Scenario: A node that was told to forget another does not list it again after a restart
      Given a cluster of 3 primaries and 1 node without slots
      When the other nodes forget node D
      And node A is restarted
      Then for 2 node timeouts node A does not list node D

    @id:setup/restart/7 @must @core @needs:kill @needs:restart
    Scenario: A restarted replica follows the same primary and receives the writes it has missed
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When node A1 is killed
      And a client sends "SET hello meanwhile" to node A
      And node A1 is restarted
      Then node A1 lists A1 as a replica of A
      And within 15 node timeouts a read-only client of node A1 reads "meanwhile" from key "hello"

    @id:setup/restart/8 @must @core @needs:proxy @needs:restart
    Scenario: After a restart of all nodes, nodes with other bus ports than the default reconnect
      The proxy in front of each node has another bus port, so a node that assumes the default cannot reach the others.

      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When every node is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And within 5 node timeouts every node lists nodes A, B, C, A1, B1, C1 as connected

    @id:setup/restart/9 @must @needs:kill @needs:restart @cmd:save
    Scenario: After SAVE and a restart, a primary has the same keys and times to live
      Given a cluster of 3 primaries
      And key "hello" holds "world" and expires in 1000 seconds
      And key "{hello}2" holds "x"
      When a client sends "SAVE" to node A
      And node A is killed
      And node A is restarted
      Then within 10 node timeouts "GET hello" sent to node A gives bulk "world"
      And "TTL hello" sent to node A gives integer from 900 to 1000
      And "TTL {hello}2" sent to node A gives integer -1
      And "CLUSTER COUNTKEYSINSLOT 866" sent to node A gives integer 2

  Rule: A node remembers what it has answered with OK, even if it is killed right afterwards

    @id:setup/restart/10 @must @core @needs:kill @needs:restart @cmd:cluster-replicate
    Scenario: A node that is killed right after CLUSTER REPLICATE restarts as a replica
      Given a cluster of 3 primaries and 1 node without slots
      When a client sends "CLUSTER REPLICATE <A.id>" to node D
      And node D is killed
      And node D is restarted
      Then node D lists D as a replica of A

    @id:setup/restart/11 @must @core @needs:kill @needs:restart @cmd:cluster-failover
    Scenario: A replica that is killed right after CLUSTER FAILOVER TAKEOVER restarts as a primary
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      And node A1 is killed
      And node A1 is restarted
      Then node A1 lists A1 as a primary
      And node A1 names A1 as the owner of slot 866
      And within 10 node timeouts every node names A1 as the owner of slot 866

    @id:setup/restart/12 @must @core @needs:kill @needs:restart @cmd:cluster-bumpepoch @cmd:cluster-failover
    Scenario: A replica that has restarted takes over with a new config epoch
      In nodes.conf, the line of a replica has the config epoch of its primary, here the greatest one. No other node is
      left to resolve a collision.

      Given a cluster of 3 primaries with 1 replica each
      When a client sends "CLUSTER BUMPEPOCH" to node A
      Then within 2 node timeouts node A1 gives node A config epoch 7
      When nodes A, B, C, A1, B1, C1 are killed together
      And node A1 is restarted
      And a client sends "CLUSTER FAILOVER TAKEOVER" to node A1
      Then the reply is simple "OK"
      And CLUSTER INFO on node A1 says:
        | field            | value |
        | cluster_my_epoch | 8     |

    @id:setup/restart/16 @must @needs:kill @needs:restart @needs:puppet
    Scenario: A node that is killed after it has learned a config epoch still knows it
      Given a cluster of 3 primaries
      And a puppet X joins
      And puppet X claims slot 0 with config epoch 98
      And within 1 node timeout every node names X as the owner of slot 0
      When puppet X claims slot 0 with config epoch 99
      Then within 1 node timeout every node gives puppet X config epoch 99
      When puppet X stops answering
      And node A is killed
      And node A is restarted
      Then node A gives puppet X config epoch 99

    @id:setup/restart/20 @must @needs:kill @needs:restart
    Scenario: A new node that is killed before it has met any other keeps its id
      Given 1 node that does not know any other
      When node A is killed
      And node A is restarted
      Then node A has the id it had before

    @id:setup/restart/14 @must @needs:kill @needs:restart @cmd:cluster-meet
    Scenario: A node that is killed after it has joined still knows the other one
      Given 2 nodes that do not know each other
      And node A meets node B
      And within 5 node timeouts every node lists nodes A, B as connected
      When node A is killed
      And node A is restarted
      Then within 5 node timeouts every node lists nodes A, B as connected

    @id:setup/restart/15 @must @needs:kill @needs:restart
    Scenario: A restarted node still has the address of a node that is down
      Given a cluster of 3 primaries
      When nodes A, B are killed together
      And node B is restarted
      Then CLUSTER NODES on node B gives node A the address bulk "<A.ip>:<A.port>@<A.busport>"

    @id:setup/restart/13 @must @core @since:7.2 @needs:restart @cmd:cluster-myshardid
    Scenario: After a restart, a node has the same shard id as before
      Given a cluster of 3 primaries with 1 replica each
      Then within 3 node timeouts nodes A, A1 are in the same shard
      When node A is restarted
      Then node A is in the same shard as before
      And within 3 node timeouts nodes A, A1 are in the same shard

  Rule: nodes.conf has a line for every node, and the epochs

    @id:setup/nodesconf/1 @must @core @needs:nodes-conf
    Scenario: nodes.conf has a line for every node and the epochs
      Given a cluster of 3 primaries with 1 replica each
      Then nodes.conf of every node names all 6 nodes, marks one as "myself" and ends with currentEpoch and lastVoteEpoch

    @id:setup/nodesconf/5 @must @core @needs:nodes-conf @cmd:cluster-meet @cmd:cluster-saveconfig
    Scenario: nodes.conf omits a node that has not answered CLUSTER MEET yet
      Given 1 node that does not know any other
      When a client sends to node A in one pipeline:
        | command                              | reply       |
        | CLUSTER MEET 127.0.0.1 <unused.port> | simple "OK" |
        | CLUSTER SAVECONFIG                   | simple "OK" |
      Then nodes.conf of node A names all 1 nodes, marks one as "myself" and ends with currentEpoch and lastVoteEpoch

    @id:setup/nodesconf/9 @must @core @needs:config @needs:nodes-conf
    Scenario: nodes.conf has the new port of another node
      Given a cluster of 3 primaries
      When "cluster-announce-port" is set to "7777" on node A
      Then within 3 node timeouts nodes.conf of nodes B, C gives node A the address bulk "<A.ip>:7777@<A.busport>"

  Rule: A node accepts a nodes.conf with missing or unexpected shard ids

    @id:setup/nodesconf/6 @must @core @since:7.0 @needs:kill @needs:restart @needs:nodes-conf-edit @cmd:cluster-shards
    Scenario: A node starts with a nodes.conf from Redis 7.0, which has no shard ids
      The other nodes are down, so the node knows only what is in the file.

      Given a cluster of 3 primaries
      When nodes A, B, C are killed together
      And nodes.conf of node A is that of an older version
      And node A is restarted
      Then node A has the id it had before
      And "CLUSTER SHARDS" sent to node A gives array of 3

    @id:setup/nodesconf/7 @must @core @since:7.2 @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A replica with a wrong shard id in nodes.conf joins the shard of its primary
      Given a cluster of 3 primaries with 1 replica each
      When node A1 is killed
      And nodes.conf of node A1 puts it into a shard of its own
      And node A1 is restarted
      Then within 5 node timeouts every node lists A1 as a replica of A
      And within 5 node timeouts nodes A, A1 are in the same shard

    @id:setup/nodesconf/8 @must @since:7.2 @needs:kill @needs:restart @needs:nodes-conf-edit @cmd:cluster-replicate
    Scenario: A node that is already in the shard of a primary can become its replica and take over
      An operator has written the shards in advance.

      Given a cluster of 3 primaries and 1 node without slots
      When node D is killed
      And nodes.conf of node D puts it into the shard of node A
      And node D is restarted
      Then within 5 node timeouts every node lists nodes A, B, C, D as connected
      When a client sends "CLUSTER REPLICATE <A.id>" to node D
      Then within 3 node timeouts every node lists D as a replica of A
      And within 10 node timeouts every replica is in sync with its primary
      When node A is killed
      Then within 8 node timeouts every running node lists D as a primary

  Rule: A restarted node knows the names, addresses and ports that the others have announced

    @id:setup/nodesconf/20 @must @core @since:7.2 @needs:config @needs:kill @needs:restart @needs:nodes-conf
    Scenario: A restarted node still has the human-readable name of a node that is down
      Given a cluster of 2 primaries
      When "cluster-announce-human-nodename" is set to "rack-3" on node A
      Then within 3 node timeouts nodes.conf of node B gives node A the nodename bulk "rack-3"
      When nodes A, B are killed together
      And node B is restarted
      Then "CLUSTER SAVECONFIG" sent to node B gives simple "OK"
      And nodes.conf of node B gives node A the nodename bulk "rack-3"

    @id:setup/nodesconf/21 @should @needs:config @needs:kill @needs:restart @cmd:cluster-slots
    Scenario: A restarted node still has the address for clients of a node that is down
      Given a cluster of 2 primaries
      When "cluster-announce-client-ipv4" is set to "127.0.0.9" on node A
      Then within 3 node timeouts CLUSTER SLOTS on node B gives node A the endpoint bulk "127.0.0.9"
      And "CLUSTER SAVECONFIG" sent to node B gives simple "OK"
      When nodes A, B are killed together
      And node B is restarted
      Then CLUSTER SLOTS on node B gives node A the endpoint bulk "127.0.0.9"

    @id:setup/nodesconf/22 @must @since:7.2 @needs:kill @needs:restart @needs:nodes-conf-edit @needs:no-tls
    Scenario: If a line of nodes.conf has tcp-port, the port in its address is the one for TLS
      Given a cluster of 2 primaries
      When nodes A, B are killed together
      And in nodes.conf of node A "<B.port>@<B.busport>,,tls-port=0" is replaced by "7777@<B.busport>,,tcp-port=<B.port>"
      And node A is restarted
      Then CLUSTER SLOTS on node A gives node B the port integer <B.port>

  Rule: A node does not start with a nodes.conf that it cannot read

    @id:setup/nodesconf/2 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A node with a damaged nodes.conf refuses to start
      Given a cluster of 3 primaries and 1 node without slots
      When node D is killed
      And nodes.conf of node D is damaged
      Then node D refuses to start

    @id:setup/nodesconf/10 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario Outline: A node refuses to start with <what> in nodes.conf
      Given 1 node that does not know any other
      When node A is killed
      And in nodes.conf of node A "<text>" is replaced by "<other>"
      Then node A refuses to start

      Examples:
        | what                             | text            | other                      |
        | no line of its own               | myself,         |                            |
        | an id that is too long           | <A.id>          | <A.id>0                    |
        | a slot that does not exist       | connected       | connected 16384            |
        | an open slot without an end      | connected       | connected [5->-1           |
        | a variable without a value       | lastVoteEpoch 0 | lastVoteEpoch              |
        | a line that is too short         | 0 connected     | 0                          |
        | an open slot that does not exist | connected       | connected [16384->-<A.id>] |
        | an open slot without a node      | connected       | connected [5->-]           |
        | an open slot of a wrong id       | connected       | connected [5->-abc]        |
        | a range from no slot             | connected       | connected 16384-5          |
        | a range to no slot               | connected       | connected 5-16384          |
        | a range to a negative slot       | connected       | connected 5--5             |
        | a quote that does not end        | connected       | connected '                |
        | a wrong id as the primary        | master -        | master abc                 |
        | an address without a colon       | :               |                            |
        | an id with a wrong character     | <A.id>          | <39.letters>_              |
        | an open slot without a bracket   | connected       | connected [5->-<A.id>      |
        | an open slot without an arrow    | connected       | connected [5-              |

    @id:setup/nodesconf/17 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario Outline: A node refuses to start with <what> in nodes.conf
      Given 1 node that does not know any other
      When node A is killed
      And in nodes.conf of node A "<text>" is replaced by "<other>"
      Then node A refuses to start, perhaps by a failed assertion

      Examples:
        | what                             | text    | other          |
        | an unknown flag                  | myself, | myself,odd,    |
        | a flag with a letter of no ASCII | myself, | myself,maſter, |
        | the flag myself twice            | myself, | myself,myself, |

    @id:setup/nodesconf/18 @must @core @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A node refuses to start with an unknown flag of another node in nodes.conf
      Given a cluster of 2 primaries
      When nodes A, B are killed together
      And in nodes.conf of node A " master " is replaced by " master,odd "
      Then node A refuses to start, perhaps by a failed assertion

    @id:setup/nodesconf/14 @must @core @needs:kill @needs:restart @cmd:cluster-setslot
    Scenario: A slot that was closed by SETSLOT STABLE stays closed after a restart
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                              | reply       |
        | CLUSTER SETSLOT 866 MIGRATING <B.id> | simple "OK" |
        | CLUSTER SETSLOT 866 STABLE           | simple "OK" |
      And node A is killed
      And node A is restarted
      Then CLUSTER NODES on node A shows no open slot

    @id:setup/nodesconf/13 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A node that starts has no lesser current epoch than the config epochs in nodes.conf
      Given a cluster of 1 primary
      When node A is killed
      And in nodes.conf of node A "currentEpoch 1" is replaced by "currentEpoch 0"
      And node A is restarted
      Then CLUSTER INFO on node A says:
        | field                 | value |
        | cluster_current_epoch | 1     |

    @id:setup/nodesconf/11 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A node continues with the current epoch in nodes.conf
      Given 1 node that does not know any other
      When node A is killed
      And in nodes.conf of node A "currentEpoch 0" is replaced by "currentEpoch 9"
      And node A is restarted
      Then CLUSTER INFO on node A says:
        | field                 | value |
        | cluster_current_epoch | 9     |

    @id:setup/nodesconf/12 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A node knows the IPv6 addresses in nodes.conf after a restart
      Given a cluster of 3 primaries
      When nodes A, B, C are killed together
      And in nodes.conf of node A "<B.addr>@" is replaced by "::1:<B.port>@"
      And node A is restarted
      Then CLUSTER NODES on node A gives node B the address bulk "[::1]:<B.port>@<B.busport>"

    @id:setup/nodesconf/15 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario Outline: A node knows the slots of another that has the flag <flag> in nodes.conf
      Given a cluster of 2 primaries
      When nodes A, B are killed together
      And in nodes.conf of node A " master " is replaced by " master,<flag> "
      And node A is restarted
      Then node A flags node B as "<flag>"
      And node A names B as the owner of slot 16383

      Examples:
        | flag       |
        | fail       |
        | noaddr     |
        | nofailover |

    @id:setup/nodesconf/19 @must @needs:kill @needs:restart @needs:nodes-conf-edit @cmd:cluster-nodes
    Scenario: A node whose role is not in nodes.conf is shown with noflags
      Given a cluster of 2 primaries
      When nodes A, B are killed together
      And in nodes.conf of node A " master " is replaced by " noflags "
      And node A is restarted
      Then CLUSTER NODES on node A writes the flags of node B as "noflags"
      And node A names B as the owner of slot 16383
      When node A is killed

    @id:setup/nodesconf/3 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A node with an empty nodes.conf starts with a new id
      Given a cluster of 3 primaries and 1 node without slots
      When node D is killed
      And nodes.conf of node D is emptied
      And node D is restarted
      Then node D has another id than before
      And nodes A, B, C report cluster_state "ok"

    @id:setup/nodesconf/4 @must @needs:kill @needs:restart @needs:nodes-conf-edit
    Scenario: A node starts with a nodes.conf that ends in zero bytes after a power failure
      Given a cluster of 3 primaries and 1 node without slots
      When node D is killed
      And nodes.conf of node D is followed by zeros
      And node D is restarted
      Then node D has the id it had before
      And within 5 node timeouts every node lists nodes A, B, C, D as connected

    @id:setup/nodesconf/16 @should @needs:config-file @needs:kill @needs:restart @cmd:cluster-saveconfig
    Scenario: A second server starts with the nodes.conf of another only after that one has ended
      Given 2 nodes that do not know each other
      When a client sends "CLUSTER SAVECONFIG" to node A
      And a client sends "CONFIG REWRITE" to node B
      And node B is killed
      And in redis.conf of node B "dir" is replaced by the lines:
        | line          |
        | dir "<A.dir>" |
      Then node B refuses to start
      When node A is killed
      And node B is restarted
      Then "CLUSTER MYID" sent to node B gives bulk "<A.id>"
      And node B is killed
