@area:secure
Feature: Passwords and users
  Replicas log in at their primary, and MIGRATE logs in at the target, like any other client.
  Source: masterauth, requirepass in redis.conf; the command MIGRATE, AUTH and AUTH2; ACL.

  Rule: A replica logs in at its primary with masterauth

    @id:secure/replica/1 @must @needs:tls @needs:config @cmd:info
    Scenario: A replica with a wrong password stays disconnected until the password is right
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When "masterauth" is set to "wrong" on node A1
      And a client sends "CLIENT KILL TYPE master" to node A1
      Then for 1 node timeout INFO replication on node A1 says:
        | field              | value |
        | master_link_status | down  |
      When a client sends "SET hello world" to node A
      And a client sends "CONFIG SET masterauth <A.password>" to node A1
      Then within 20 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | up    |

    @id:secure/replica/2 @must @since:6.0 @needs:tls @needs:config @cmd:acl-setuser @cmd:info
    Scenario: A replica logs in to its primary as the user set with masteruser
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "ACL SETUSER copier on >secret +psync +replconf +ping" sent to node A gives simple "OK"
      When "masteruser" is set to "copier" on node A1
      And a client sends "CLIENT KILL TYPE master" to node A1
      Then within 10 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | down  |
      When a client sends "CONFIG SET masterauth secret" to node A1
      Then within 20 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | up    |
      When "masteruser" is set to "" on node A1
      And a client sends "CONFIG SET masterauth <A.password>" to node A1
      Then "ACL DELUSER copier" sent to node A gives integer 1
      And within 20 node timeouts INFO replication on node A1 says:
        | field              | value |
        | master_link_status | up    |

  Rule: MIGRATE logs in at the target with AUTH or AUTH2, and moves nothing if the login fails

    @id:secure/migrate/1 @must @since:6.0 @needs:tls @cmd:migrate
    Scenario: MIGRATE moves a key only with the right password for the target
      Given a cluster of 3 primaries
      And key "hello" holds "world"
      And key "{hello}2" holds "x"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                         | reply                                                                              |
        | MIGRATE <B.ip> <B.port> hello 0 5000 AUTH wrong                 | an error that begins with "ERR Target instance replied with error: WRONGPASS" |
        | MIGRATE <B.ip> <B.port> hello 0 5000 AUTH2 nobody x             | an error that begins with "ERR Target instance replied with error: WRONGPASS" |
        | GET hello                                                       | bulk "world"                                                                       |
        | MIGRATE <B.ip> <B.port> {hello}2 0 5000 COPY AUTH <B.password>  | simple "OK"                                                                        |
        | MIGRATE <B.ip> <B.port> {hello}2 0 5000 COPY REPLACE AUTH wrong | an error that begins with "ERR Target instance replied with error: WRONGPASS" |
        | MIGRATE <B.ip> <B.port> {hello}2 0 5000 AUTH <B.password>       | an error that begins with "ERR Target instance replied with error: BUSYKEY"        |
        | GET {hello}2                                                    | bulk "x"                                                                           |
        | MIGRATE <B.ip> <B.port> hello 0 5000 AUTH2 default <B.password> | simple "OK"                                                                        |
        | GET hello                                                       | error "ASK 866 <B.addr>"                                                           |

    @id:secure/migrate/2 @must @since:6.0 @cmd:migrate @cmd:acl-setuser
    Scenario: With AUTH2, MIGRATE logs in as the named user
      Given a cluster of 3 primaries
      And key "hello" holds "world"
      And "ACL SETUSER mover on >secret ~* +@all" sent to node B gives simple "OK"
      And slot 866 is migrating from node A to node B
      When a client sends to node A:
        | command                                                 | reply                    |
        | MIGRATE <B.ip> <B.port> hello 0 5000 AUTH2 mover secret | simple "OK"              |
        | GET hello                                               | error "ASK 866 <B.addr>" |
      Then "ACL DELUSER mover" sent to node B gives integer 1

  Rule: What nodes send each other after logging in does not need the permissions of the default user

    @id:secure/internal/1 @must @since:7.0 @needs:config @cmd:acl-setuser @cmd:cluster-failover @cmd:wait
    Scenario: Replication and a failover work although the default user may not write or replicate
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "ACL SETUSER copier on >secret ~* +@all" sent to node A gives simple "OK"
      And "ACL SETUSER copier on >secret ~* +@all" sent to node A1 gives simple "OK"
      And "masteruser" is set to "copier" on every node
      And "masterauth" is set to "secret" on every node
      And "ACL SETUSER default -@write -psync -sync -replconf" sent to node A gives simple "OK"
      And "ACL SETUSER default -@write -psync -sync -replconf" sent to node A1 gives simple "OK"
      When a client sends "CLUSTER FAILOVER" to node A1
      And within 5 node timeouts every node lists A as a replica of A1
      And another client sends "AUTH copier secret" to node A1
      And another client sends "SET hello x" to node A1
      Then within 10 node timeouts a read-only client of node A reads "x" from key "hello"

    @id:secure/internal/2 @must @needs:atomic-moves @needs:config @cmd:acl-setuser
    Scenario: An atomic migration works although the default user may not write or take part in one
      Given a cluster of 3 primaries
      And a cluster client writes 20 keys of slots 0-9
      And "ACL SETUSER copier on >secret ~* +@all" sent to node A gives simple "OK"
      And "ACL SETUSER copier on >secret ~* +@all" sent to node B gives simple "OK"
      And "masteruser" is set to "copier" on nodes A, B
      And "masterauth" is set to "secret" on nodes A, B
      And "ACL SETUSER default -@write -cluster|syncslots" sent to node A gives simple "OK"
      And "ACL SETUSER default -@write -cluster|syncslots" sent to node B gives simple "OK"
      When slots 0-9 are moved atomically from node A to node B
      Then each key is stored on the node that owns its slot, and nowhere else

  Rule: Permissions are checked before the owner of the slot: NOPERM takes precedence over MOVED

    @id:secure/permission/1 @must @since:6.0 @cmd:acl-setuser
    Scenario: A user without permission for a key gets NOPERM, not MOVED
      Given a cluster of 3 primaries
      And "ACL SETUSER reader on >secret ~hello +get" sent to node B gives simple "OK"
      When another client sends "AUTH reader secret" to node B
      And another client sends "GET foo" to node B
      Then the reply is an error that begins with "NOPERM"
      When another client sends "GET hello" to node B
      Then the reply is error "MOVED 866 <A.addr>"
      And "ACL DELUSER reader" sent to node B gives integer 1

    @id:secure/permission/2 @must @since:7.0 @cmd:acl-setuser @cmd:exec
    Scenario: Permissions are checked for every key and channel, also in scripts and transactions
      Given a cluster of 1 primary with 1 replica each
      And "ACL SETUSER app on >secret ~{u}own* %R~{u}read* &news +@all" sent to node A gives simple "OK"
      When another client sends to node A:
        | command                                             | reply                              |
        | AUTH app secret                                     | simple "OK"                        |
        | SET {u}own1 x                                       | simple "OK"                        |
        | GET {u}read1                                        | null                               |
        | SET {u}read1 x                                      | an error that begins with "NOPERM" |
        | COPY {u}own1 {u}read1                               | an error that begins with "NOPERM" |
        | COPY {u}read1 {u}own2                               | integer 0                          |
        | MGET {u}own1 {u}other                               | an error that begins with "NOPERM" |
        | DEL {u}own1 {u}other                                | an error that begins with "NOPERM" |
        | EVAL "return redis.call('SET','{u}other','x')" 0    | an error that begins with "ERR" or "NOPERM" |
        | EVAL "return redis.call('GET',KEYS[1])" 1 {u}own1   | bulk "x"                           |
        | SPUBLISH news x                                     | integer 0                          |
        | SPUBLISH other x                                    | an error that begins with "NOPERM" |
        | SSUBSCRIBE other                                    | an error that begins with "NOPERM" |
        | SUBSCRIBE other                                     | an error that begins with "NOPERM" |
        | MULTI                                               | simple "OK"                        |
        | SET {u}own1 y                                       | simple "QUEUED"                    |
        | GET {u}own1                                         | simple "QUEUED"                    |
      And a client sends "ACL SETUSER app -set" to node A
      And another client sends "EXEC" to node A
      Then the reply is an array that begins with an error that begins with "NOPERM"
      And "GET {u}own1" sent to node A gives bulk "x"
      And "EXISTS {u}other {u}read1" sent to node A gives integer 0
      And "ACL DELUSER app" sent to node A gives integer 1

    @id:secure/permission/4 @must @since:7.0 @cmd:acl-setuser @cmd:psubscribe
    Scenario: A user may subscribe only to the patterns that are permitted word for word
      Given a cluster of 1 primary with 1 replica each
      And "ACL SETUSER listener on >secret resetchannels &news:? &own:* +psubscribe +subscribe" sent to node A gives simple "OK"
      When another client sends to node A:
        | command              | reply                                               |
        | AUTH listener secret | simple "OK"                                         |
        | PSUBSCRIBE news:*    | an error that begins with "NOPERM"                  |
        | PSUBSCRIBE *         | an error that begins with "NOPERM"                  |
        | SUBSCRIBE news:10    | an error that begins with "NOPERM"                  |
        | PSUBSCRIBE news:?    | array [bulk "psubscribe", bulk "news:?", integer 1] |
        | SUBSCRIBE own:1      | array [bulk "subscribe", bulk "own:1", integer 2]   |
      Then "ACL DELUSER listener" sent to node A gives integer 1

    @id:secure/permission/5 @must @since:7.0 @cmd:acl-setuser @cmd:set @cmd:getset @cmd:getdel
    Scenario: A user who may only write a key cannot read it with a write command
      Given a cluster of 1 primary with 1 replica each
      And keys "{u}1", "{u}2" hold "1"
      And "ACL SETUSER writer on >secret %W~{u}* +@all" sent to node A gives simple "OK"
      When another client sends to node A:
        | command            | reply                              |
        | AUTH writer secret | simple "OK"                        |
        | SET {u}1 2         | simple "OK"                        |
        | GET {u}1           | an error that begins with "NOPERM" |
        | SET {u}1 3 GET     | an error that begins with "NOPERM" |
        | GETSET {u}1 3      | an error that begins with "NOPERM" |
        | GETDEL {u}1        | an error that begins with "NOPERM" |
        | INCR {u}1          | an error that begins with "NOPERM" |
        | SORT_RO {u}1       | an error that begins with "NOPERM" |
        | COPY {u}1 {u}3     | an error that begins with "NOPERM" |
        | DEL {u}2           | integer 1                          |
      Then "GET {u}1" sent to node A gives bulk "2"
      And "ACL DELUSER writer" sent to node A gives integer 1

    @id:secure/permission/6 @must @since:7.0 @cmd:acl-setuser @cmd:ssubscribe
    Scenario Outline: A client that may no longer receive from its <channel> is disconnected
      Given a cluster of 1 primary with 1 replica each
      And "ACL SETUSER listener on >secret resetchannels &news +@all" sent to node A gives simple "OK"
      When a client sends the bytes "AUTH listener secret\r\n" to node A
      Then the answer is simple "OK"
      When the client sends the rest, "<command> news\r\n"
      Then the answer is an array that begins with bulk "<answer>"
      When a client sends "ACL SETUSER listener resetchannels &other" to node A
      Then within 2 node timeouts the connection is closed
      And "ACL DELUSER listener" sent to node A gives integer 1

      Examples:
        | channel       | command    | answer     |
        | channel       | SUBSCRIBE  | subscribe  |
        | pattern       | PSUBSCRIBE | psubscribe |
        | shard channel | SSUBSCRIBE | ssubscribe |

    @id:secure/permission/3 @must @since:6.0 @cmd:acl-deluser
    Scenario: ACL DELUSER closes the connections of the deleted user
      Given a cluster of 1 primary with 1 replica each
      And "ACL SETUSER app on >secret ~* +@all" sent to node A gives simple "OK"
      When a client sends the bytes "AUTH app secret\r\n" to node A
      Then the answer is simple "OK"
      When a client sends "ACL DELUSER app" to node A
      Then within 2 node timeouts the connection is closed
