@area:migration
Feature: MIGRATE of several keys
  Each key moves or stays independently of the others.
  Source: MIGRATE, option KEYS.

  Rule: Of several keys, each one moves or stays independently, with its own value and time to live

    @id:migration/several/1 @must @core @cmd:migrate
    Scenario: MIGRATE of several keys skips missing keys and moves the others
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}3", "{hello}5" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                                                  | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}0 {hello}1 {hello}2 {hello}3 {hello}4 {hello}5 | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 866                                                              | integer 0   |
      And a client sends to node B:
        | command                          | reply                                 |
        | ASKING                           | simple "OK"                           |
        | EXISTS {hello}1                  | integer 1                             |
        | ASKING                           | simple "OK"                           |
        | EXISTS {hello}3                  | integer 1                             |
        | ASKING                           | simple "OK"                           |
        | EXISTS {hello}5                  | integer 1                             |
        | CLUSTER COUNTKEYSINSLOT 866      | integer 3                             |

    @id:migration/several/2 @must @core @cmd:migrate
    Scenario: If the target already has the second of three keys, MIGRATE moves only the other two
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command             | reply       |
        | ASKING              | simple "OK" |
        | SET {hello}2 theirs | simple "OK" |
      And a client sends to node A:
        | command                                                              | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2 {hello}3    | an error that begins with "ERR Target instance replied with error: BUSYKEY" |
        | EXISTS {hello}1                                                      | error "ASK 866 <B.addr>" |
        | GET {hello}2                                                         | bulk "x"    |
        | EXISTS {hello}3                                                      | error "ASK 866 <B.addr>" |
      And a client sends to node B:
        | command                     | reply         |
        | ASKING                      | simple "OK"   |
        | GET {hello}2                | bulk "theirs" |
        | ASKING                      | simple "OK"   |
        | GET {hello}3                | bulk "x"      |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 3     |

    @id:migration/several/3 @must @core @cmd:migrate
    Scenario: MIGRATE of several keys keeps the value and time to live of each key
      Given a cluster of 3 primaries
      And key "{hello}1" holds "one"
      And key "{hello}3" holds "three" and expires in 1000 seconds
      And key "{hello}4" holds "four"
      And key "{hello}5" holds "five" and expires in 5000 seconds
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                                              | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2 {hello}3 {hello}4 {hello}5  | simple "OK" |
      And a client sends to node B:
        | command        | reply                            |
        | ASKING         | simple "OK"                      |
        | PTTL {hello}1  | integer -1                       |
        | ASKING         | simple "OK"                      |
        | PTTL {hello}3  | integer from 900000 to 1000000   |
        | ASKING         | simple "OK"                      |
        | PTTL {hello}4  | integer -1                       |
        | ASKING         | simple "OK"                      |
        | PTTL {hello}5  | integer from 4900000 to 5000000  |
        | ASKING         | simple "OK"                      |
        | GET {hello}5   | bulk "five"                      |

    @id:migration/several/4 @must @cmd:migrate
    Scenario: MIGRATE of several missing keys replies NOKEY
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                 | reply          |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2 | simple "NOKEY" |

    @id:migration/several/5 @must @cmd:migrate
    Scenario: MIGRATE accepts COPY and REPLACE with several keys
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                                 | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 COPY KEYS {hello}1 {hello}2           | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 866                                             | integer 2   |
        | MIGRATE <B.ip> <B.port> "" 0 5000 REPLACE KEYS {hello}1 {hello}2        | simple "OK" |
        | CLUSTER COUNTKEYSINSLOT 866                                             | integer 0   |
      And a client sends to node B:
        | command                     | reply     |
        | CLUSTER COUNTKEYSINSLOT 866 | integer 2 |

    @id:migration/several/6 @must @cmd:migrate
    Scenario: Migrated keys are also deleted on the replica of the source and added on that of the target
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}3" hold "x"
      And every replica is in sync
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                           | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2 {hello}3 | simple "OK" |
      Then within 2 node timeouts the key count of node A1 is 0
      And within 2 node timeouts the key count of node B1 is 2

    @id:migration/several/7 @must @cmd:migrate
    Scenario: MIGRATE with REPLACE also replaces the time to live of the key at the target
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command                     | reply       |
        | ASKING                      | simple "OK" |
        | SET {hello}1 theirs EX 1000 | simple "OK" |
      And a client sends to node A:
        | command                                                          | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 REPLACE KEYS {hello}1 {hello}2 | simple "OK" |
      And a client sends to node B:
        | command      | reply       |
        | ASKING       | simple "OK" |
        | TTL {hello}1 | integer -1  |
        | ASKING       | simple "OK" |
        | GET {hello}1 | bulk "x"    |

    @id:migration/again/1 @must @core @needs:kill @needs:restart @cmd:migrate
    Scenario: MIGRATE works again after the target has restarted
      The source may have kept its connection to the target, and must not mistake a closed connection for a reply.

      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      And "MIGRATE <B.ip> <B.port> {hello}1 0 5000" sent to node A gives simple "OK"
      When node B is killed
      And node B is restarted
      Then within 10 node timeouts every node reports cluster_state "ok"
      And "MIGRATE <B.ip> <B.port> {hello}2 0 5000" sent to node A gives simple "OK"

    @id:migration/again/2 @must @needs:pause @cmd:migrate
    Scenario: MIGRATE fails if the target has stopped responding since the last MIGRATE
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      And "MIGRATE <B.ip> <B.port> {hello}1 0 5000" sent to node A gives simple "OK"
      When node B is paused
      And a client sends "MIGRATE <B.ip> <B.port> {hello}2 0 300" to node A and waits
      Then within 3 node timeouts the answer is an error that begins with "IOERR"
      When node B is resumed
      Then within 10 node timeouts every node reports cluster_state "ok"

    @id:migration/several/8 @must @cmd:migrate
    Scenario: If the target already has the first of three keys, MIGRATE moves only the other two
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2", "{hello}3" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command             | reply       |
        | ASKING              | simple "OK" |
        | SET {hello}1 theirs | simple "OK" |
      And a client sends to node A:
        | command                                                           | reply                                                                       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 {hello}2 {hello}3 | an error that begins with "ERR Target instance replied with error: BUSYKEY" |
        | GET {hello}1                                                      | bulk "x"                                                                    |
        | CLUSTER COUNTKEYSINSLOT 866                                       | integer 1                                                                   |
      And a client sends "CLUSTER COUNTKEYSINSLOT 866" to node B
      Then the reply is integer 3

    @id:migration/several/9 @must @cmd:migrate
    Scenario: MIGRATE with COPY deletes no keys on the replica of the source
      Given a cluster of 3 primaries with 1 replica each
      And keys "{hello}1", "{hello}2" hold "x"
      And every replica is in sync
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                       | reply       |
        | MIGRATE <B.ip> <B.port> "" 0 5000 COPY KEYS {hello}1 {hello}2 | simple "OK" |
        | SET alpha x                                                   | simple "OK" |
        | WAIT 1 5000                                                   | integer 1   |
      Then the key counts of nodes A, A1 are 3

    @id:migration/several/10 @must @cmd:migrate
    Scenario: MIGRATE gets MOVED or CROSSSLOT according to the keys after KEYS
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                               | reply                                                         |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS foo            | error "MOVED 12182 <C.addr>"                                  |
        | MIGRATE <B.ip> <B.port> "" 0 5000 KEYS {hello}1 alpha | error "CROSSSLOT Keys in request don't hash to the same slot" |

  Rule: A write to a key that is being migrated waits until it is decided which node has the key

    @id:migration/frozen/1 @must @needs:proxy @cmd:migrate
    Scenario: A write to a key that is being migrated waits, and then gets ASK
      Given a cluster of 3 primaries
      And key "hello" holds "old"
      And slot 866 is migrating from node A to node B
      When migration between node A and node B is stalled
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 10000" to node A and waits
      Then there is no answer yet
      And the key count of node B is 0
      And there is no answer yet
      When a client sends "SET hello new" to node A and waits
      Then there is no answer yet
      When all network faults are removed
      Then within 2 node timeouts the answer is error "ASK 866 <B.addr>"
      And the key count of node A is 0
      And the key count of node B is 1

    @id:migration/frozen/2 @must @core @needs:proxy @cmd:migrate @cmd:exec
    Scenario: EXEC waits if a key of the transaction is being migrated, and then gets ASK
      Given a cluster of 3 primaries
      And key "hello" holds "old"
      And slot 866 is migrating from node A to node B
      When another client sends to node A:
        | command       | reply           |
        | MULTI         | simple "OK"     |
        | SET hello new | simple "QUEUED" |
      And migration between node A and node B is stalled
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 10000" to node A and waits
      Then there is no answer yet
      And the key count of node B is 0
      When another client sends "EXEC" to node A without waiting
      Then there is no answer yet
      When all network faults are removed
      Then within 2 node timeouts another client receives error "ASK 866 <B.addr>"
      And the key count of node A is 0
      And the key count of node B is 1

  Rule: For each key, the source decides separately whether it is missing

    @id:migration/missing/1 @must @cmd:get
    Scenario: The source answers ASK or TRYAGAIN if a key of the command has expired
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends "PEXPIRE {hello}1 1" to node A
      Then within 1 node timeout "GET {hello}1" sent to node A gives error "ASK 866 <B.addr>"
      And "MGET {hello}1 {hello}2" sent to node A gives an error that begins with "TRYAGAIN"
      And "GET {hello}2" sent to node A gives bulk "x"

    @id:migration/missing/9 @must @cmd:pexpire
    Scenario: An expired key of a migrating slot is deleted although nobody reads it
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends "PEXPIRE {hello}1 100" to node A
      Then within 5 node timeouts the key count of node A is 1

    @id:migration/missing/2 @must @cmd:asking @cmd:mget
    Scenario: The target serves a command with the same missing key twice
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends to node B:
        | command                   | reply              |
        | ASKING                    | simple "OK"        |
        | MGET {hello}1 {hello}1    | array [null, null] |
        | ASKING                    | simple "OK"        |
        | MGET {hello}1 {hello}2    | an error that begins with "TRYAGAIN" |

    @id:migration/missing/3 @must @since:6.2 @cmd:get @cmd:mget @cmd:client-pause
    Scenario: The source treats an expired key as missing even while writes are paused
      Given a cluster of 3 primaries
      And keys "{hello}1", "{hello}2" hold "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                        | reply                                |
        | PEXPIRE {hello}1 20            | integer 1                            |
        | CLIENT PAUSE 60000 WRITE       | simple "OK"                          |
        | XREAD BLOCK 50 STREAMS alpha $ | null array                           |
        | GET {hello}1                   | error "ASK 866 <B.addr>"             |
        | MGET {hello}1 {hello}2         | an error that begins with "TRYAGAIN" |
        | CLIENT UNPAUSE                 | simple "OK"                          |

  Rule: An open slot is closed by SETSLOT, when its node becomes a replica, or when the other node is forgotten

    @id:migration/closed/1 @must @core @cmd:cluster-failover @cmd:cluster-setslot
    Scenario: A migrating slot is closed when the source becomes a replica
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And CLUSTER NODES on node A shows no open slot
      And a client sends "CLUSTER SETSLOT 866 STABLE" to node B

    @id:migration/closed/5 @must @needs:proxy @cmd:cluster-setslot @cmd:cluster-replicate
    Scenario: A replica that synchronizes while its primary takes a slot does not keep the slot open
      The primary may wait for its other replica before it takes the slot.

      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      And slot 866 is migrating from node A to node B
      When replication between node B and node B1 is stalled
      And a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node B and waits
      And a client sends "CLUSTER REPLICATE <B.id>" to node C1
      Then within 5 node timeouts INFO replication on node B says:
        | field            | value |
        | connected_slaves | 2     |
      When all network faults are removed
      Then within 5 node timeouts every node names B as the owner of slot 866
      When a client sends "CLUSTER SETSLOT 866 NODE <B.id>" to node A
      Then within 10 node timeouts every replica is in sync with its primary
      And CLUSTER NODES on node C1 shows no open slot

    @id:migration/closed/6 @must @needs:config @needs:debug @cmd:cluster-setslot
    Scenario: A slot that is closed while the only replica gets a snapshot is not open on that replica
      Given a cluster of 3 primaries with 1 replica each
      And keys "hello", "{hello}2", "{hello}3" hold "x"
      And every replica is in sync
      And slot 866 is migrating from node A to node B
      And "rdb-key-save-delay" is set to "1000000" on node A
      When a client sends to node A:
        | command                  | reply       |
        | DEBUG CHANGE-REPL-ID     | simple "OK" |
        | CLIENT KILL TYPE replica | integer 1   |
      Then within 5 node timeouts INFO replication on node A1 says:
        | field                   | value |
        | master_sync_in_progress | 1     |
      When a client sends "CLUSTER SETSLOT 866 STABLE" to node A
      And a client sends "CLUSTER SETSLOT 866 STABLE" to node B
      Then within 10 node timeouts every replica is in sync with its primary
      And CLUSTER NODES on node A1 shows no open slot

    @id:migration/closed/2 @must @cmd:cluster-delslots
    Scenario: A migrating slot is still migrating after CLUSTER DELSLOTS and ADDSLOTS
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      And a client sends "CLUSTER SETSLOT 866 STABLE" to node B
      When a client sends to node A:
        | command                | reply       |
        | CLUSTER DELSLOTS 866   | simple "OK" |
        | CLUSTER ADDSLOTS 866   | simple "OK" |
      Then "GET hello" sent to node A gives error "ASK 866 <B.addr>"

    @id:migration/closed/4 @must @cmd:cluster-delslots
    Scenario: DELSLOTS closes a slot that the node was importing
      Given a cluster of 3 primaries
      And slot 866 is migrating from node A to node B
      When a client sends "CLUSTER DELSLOTS 866" to node B
      Then the reply is simple "OK"
      And CLUSTER NODES on node B shows no open slot
      And within 3 node timeouts node B names A as the owner of slot 866

    @id:migration/closed/3 @must @core @needs:restart @cmd:cluster-setslot @cmd:cluster-forget
    Scenario: A migrating slot is closed when the target is forgotten
      Given a cluster of 3 primaries and 1 node without slots
      And slot 866 is migrating from node A to node D
      When the other nodes forget node D
      Then CLUSTER NODES on node A shows no open slot
      When node A is restarted
      Then within 10 node timeouts "SET hello 1" sent to node A gives simple "OK"
