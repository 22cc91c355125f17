@area:pubsub
Feature: Publish and subscribe
  Messages reach subscribers on all nodes; messages to a shard channel stay within the shard.
  Source: Redis Cluster specification, "Publish/Subscribe".

  Rule: A message published on any node reaches the subscribers on all nodes

    @id:pubsub/cluster/1 @must @core @compat @cmd:publish @cmd:subscribe
    Scenario: A message published on any node reaches the subscribers on all nodes
      Given a cluster of 3 primaries with 1 replica each
      When a client subscribes to channel "news" on node B
      And a client subscribes to channel "news" on node C1
      And a client subscribes to pattern "n*" on node B
      And a client sends "PUBLISH news hello" to node A
      Then the reply is integer 0
      And within 2 node timeouts all subscribers receive "hello" on channel "news"
      When a client sends "PUBLISH news again" to node A1
      Then within 2 node timeouts all subscribers receive "again" on channel "news"
      When a client sends to node C:
        | command         | reply     |
        | PUBLISH news "" | integer 0 |
      Then within 2 node timeouts all subscribers receive "" on channel "news"
      And for 1 node timeout no subscriber has received anything more

    @id:pubsub/cluster/15 @must @cmd:publish @cmd:eval
    Scenario: A long message that a script publishes reaches the other nodes
      Given a cluster of 3 primaries
      When a client subscribes to channel "news" on node B
      And a client sends to node A:
        | command                                                               | reply     |
        | EVAL "return redis.call('PUBLISH', 'news', string.rep('a', 1100000))" 0 | integer 0 |
      Then within 3 node timeouts all subscribers receive "<1100000.letters>" on channel "news"

    @id:pubsub/cluster/2 @must @cmd:publish @cmd:psubscribe
    Scenario: PUBLISH returns the number of subscribers on its own node
      Given a cluster of 3 primaries
      When a client subscribes to channel "news" on node A
      And a client subscribes to pattern "n*" on node A
      And a client subscribes to channel "news" on node B
      And a client sends "PUBLISH news hello" to node A
      Then the reply is integer 2
      And within 2 node timeouts all subscribers receive "hello" on channel "news"

    @id:pubsub/cluster/3 @must @cmd:pubsub
    Scenario: PUBSUB NUMSUB and CHANNELS show only the subscribers of their own node
      Given a cluster of 3 primaries
      When a client subscribes to channel "news" on node B
      And a client sends to node A:
        | command            | reply                           |
        | PUBSUB NUMSUB news | array [bulk "news", integer 0]  |
        | PUBSUB CHANNELS    | array []                        |
      And a client sends to node B:
        | command            | reply                           |
        | PUBSUB NUMSUB news | array [bulk "news", integer 1]  |
        | PUBSUB CHANNELS    | array [bulk "news"]             |

    @id:pubsub/cluster/6 @must @cmd:unsubscribe @cmd:punsubscribe
    Scenario: UNSUBSCRIBE gets a reply even if the client has no subscription
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command          | reply                                              |
        | UNSUBSCRIBE      | array [bulk "unsubscribe", null, integer 0]        |
        | SUBSCRIBE news   | array [bulk "subscribe", bulk "news", integer 1]   |
        | UNSUBSCRIBE news | array [bulk "unsubscribe", bulk "news", integer 0] |
        | PUNSUBSCRIBE     | array [bulk "punsubscribe", null, integer 0]       |
        | GET hello        | null                                               |

    @id:pubsub/cluster/7 @must @cmd:subscribe @cmd:unsubscribe @cmd:pubsub
    Scenario: A client that subscribes to a channel twice counts once, and not after UNSUBSCRIBE
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command        | reply                                            |
        | SUBSCRIBE news | array [bulk "subscribe", bulk "news", integer 1] |
        | SUBSCRIBE news | array [bulk "subscribe", bulk "news", integer 1] |
      And another client sends "PUBSUB NUMSUB news" to node A
      Then the reply is array [bulk "news", integer 1]
      When the first client sends "UNSUBSCRIBE news" to node A
      And another client sends "PUBSUB NUMSUB news" to node A
      Then the reply is array [bulk "news", integer 0]

    @id:pubsub/cluster/8 @must @cmd:subscribe @cmd:psubscribe @cmd:publish
    Scenario: PUBLISH counts a client twice that subscribes to the channel and to a matching pattern
      The client receives each message twice. With RESP2, it can send only a few commands while it is subscribed.

      Given a cluster of 3 primaries
      When another client sends to node A:
        | command          | reply                                                |
        | SUBSCRIBE news   | array [bulk "subscribe", bulk "news", integer 1]     |
        | PSUBSCRIBE n*    | array [bulk "psubscribe", bulk "n*", integer 2]      |
        | SUBSCRIBE sports | array [bulk "subscribe", bulk "sports", integer 3]   |
        | GET hello        | an error that begins with "ERR Can't execute 'get'"  |
        | PING             | array [bulk "pong", bulk ""]                         |
        | UNSUBSCRIBE sports | array [bulk "unsubscribe", bulk "sports", integer 2] |
      Then "PUBLISH news hello" sent to node A gives integer 2
      And "PUBLISH nothing hello" sent to node A gives integer 1
      And "PUBLISH sports hello" sent to node A gives integer 0

    @id:pubsub/cluster/21 @must @compat @cmd:publish @cmd:subscribe @cmd:multi
    Scenario: A long message, and one from a transaction, reach a subscriber on another node
      Given a cluster of 3 primaries
      When a client subscribes to channel "news" on node B
      And a client sends "PUBLISH news <70000.letters>" to node A
      Then within 2 node timeouts the subscriber receives "<70000.letters>" on channel "news"
      When a client sends to node A:
        | command           | reply           |
        | MULTI             | simple "OK"     |
        | PUBLISH news last | simple "QUEUED" |
        | EXEC              | array of 1      |
      Then within 2 node timeouts the subscriber receives "last" on channel "news"

    @id:pubsub/cluster/5 @must @cmd:publish @cmd:multi @cmd:eval
    Scenario: Transactions and scripts publish to all nodes
      Given a cluster of 3 primaries with 1 replica each
      When a client subscribes to channel "news" on node B
      And a client sends to node A:
        | command                                        | reply             |
        | MULTI                                          | simple "OK"       |
        | PUBLISH news first                             | simple "QUEUED"   |
        | EXEC                                           | array [integer 0] |
      Then within 2 node timeouts the subscriber receives "first" on channel "news"
      When a client sends to node A:
        | command                                         | reply     |
        | EVAL "return redis.call('publish','news','second')" 0 | integer 0 |
      Then within 2 node timeouts the subscriber receives "second" on channel "news"
      And for 1 node timeout no subscriber has received anything more

    @id:pubsub/cluster/20 @must @since:7.2 @cmd:client-reply @cmd:subscribe
    Scenario: CLIENT REPLY OFF does not suppress messages
      Given a cluster of 1 primary
      When a client sends the bytes "HELLO 3\r\n" to node A
      Then the answer is a RESP3 map where "proto" is integer 3
      When the client sends the rest, "SUBSCRIBE news\r\n"
      Then the answer is push [bulk "subscribe", bulk "news", integer 1]
      When the client sends the rest, "CLIENT REPLY OFF\r\nSET hello x\r\n"
      Then within 1 node timeout "GET hello" sent to node A gives bulk "x"
      And "PUBLISH news now" sent to node A gives integer 1
      And within 1 node timeout the answer is push [bulk "message", bulk "news", bulk "now"]

    @id:pubsub/cluster/18 @must @cmd:publish @cmd:subscribe
    Scenario: The same text published twice is received twice
      Given a cluster of 3 primaries
      When a client subscribes to channel "news" on node B
      And a client sends to node A:
        | command         | reply     |
        | PUBLISH news x  | integer 0 |
        | PUBLISH news x  | integer 0 |
      Then within 2 node timeouts the subscriber receives "x" on channel "news"
      And within 2 node timeouts the subscriber receives "x" on channel "news"

    @id:pubsub/cluster/19 @must @needs:config @cmd:subscribe @cmd:blpop
    Scenario: The option timeout disconnects clients without requests, but not those that wait for messages or data
      Given a cluster of 1 primary
      When a client subscribes to channel "news" on node A
      And clients send to node A one after the other, and wait:
        | client | command      |
        | first  | BLPOP {q}1 0 |
      And a client sends the bytes "PING\r\n" to node A
      Then the answer is simple "PONG"
      When "timeout" is set to "1" on node A
      Then within 5 node timeouts the connection is closed
      And "PUBLISH news x" sent to node A gives integer 1
      And within 1 node timeout the subscriber receives "x" on channel "news"
      When "timeout" is set to "0" on node A
      Then "RPUSH {q}1 a" sent to node A gives integer 1
      And within 1 node timeout the clients that wait are answered:
        | answer                        | client |
        | array [bulk "{q}1", bulk "a"] | first  |

    @id:pubsub/cluster/16 @must @cmd:publish @cmd:eval
    Scenario: All messages of a script reach a subscriber on another node
      Given a cluster of 3 primaries
      When a client subscribes to channel "news" on node B
      And a client sends to node A:
        | command                                                                                                                  | reply       |
        | EVAL "for i = 1, 2 do redis.call('PUBLISH', 'news', i) end return redis.call('SET', KEYS[1], 3)" 1 hello | simple "OK" |
      Then within 2 node timeouts the subscriber receives "1" on channel "news"
      And within 2 node timeouts the subscriber receives "2" on channel "news"

    @id:pubsub/cluster/17 @must @since:7.2 @cmd:publish @cmd:exec
    Scenario: A client that publishes to its own channel in a transaction gets the message after the reply to EXEC
      Given a cluster of 1 primary
      When a client sends the bytes "HELLO 3\r\n" to node A
      Then the answer is a RESP3 map where "proto" is integer 3
      When the client sends the rest, "SUBSCRIBE news\r\n"
      Then the answer is push [bulk "subscribe", bulk "news", integer 1]
      When the client sends the rest, "MULTI\r\n"
      Then the answer is simple "OK"
      When the client sends the rest, "PUBLISH news hello\r\n"
      Then the answer is simple "QUEUED"
      When the client sends the rest, "EXEC\r\n"
      Then the answer is array [integer 1]
      When the client sends the rest, "\r\n"
      Then the answer is push [bulk "message", bulk "news", bulk "hello"]
      When the client sends the rest, "PING\r\n"
      Then the answer is simple "PONG"
      And no other answer follows

    @id:pubsub/cluster/9 @must @cmd:publish @cmd:eval
    Scenario: A message of 200000 bytes reaches a subscriber on another node
      Given a cluster of 3 primaries
      When a client sends the bytes "SUBSCRIBE news\r\n" to node B
      Then the answer is array [bulk "subscribe", bulk "news", integer 1]
      When a client sends to node A:
        | command                                                                    | reply     |
        | EVAL "return redis.call('PUBLISH','news',string.rep('x',200000))" 0       | integer 0 |
      When the client sends the rest, "\r\n"
      Then within 2 node timeouts the answer is an array that begins with bulk "message"

    @id:pubsub/cluster/10 @must @since:7.0 @cmd:unsubscribe @cmd:reset
    Scenario: UNSUBSCRIBE does not end subscriptions to shard channels, but RESET does
      Given a cluster of 3 primaries
      When a client sends the bytes "SSUBSCRIBE hello\r\n" to node A
      Then the answer is array [bulk "ssubscribe", bulk "hello", integer 1]
      When the client sends the rest, "SUBSCRIBE news\r\n"
      Then the answer is array [bulk "subscribe", bulk "news", integer 1]
      When the client sends the rest, "UNSUBSCRIBE\r\n"
      Then the answer is array [bulk "unsubscribe", bulk "news", integer 0]
      And "SPUBLISH hello x" sent to node A gives integer 1
      When the client sends the rest, "\r\n"
      Then the answer is array [bulk "smessage", bulk "hello", bulk "x"]
      When the client sends the rest, "SUBSCRIBE news\r\n"
      Then the answer is array [bulk "subscribe", bulk "news", integer 1]
      When the client sends the rest, "RESET\r\n"
      Then the answer is simple "RESET"
      And "PUBLISH news x" sent to node A gives integer 0
      And "SPUBLISH hello x" sent to node A gives integer 0

    @id:pubsub/cluster/11 @must @since:7.0 @cmd:unsubscribe @cmd:punsubscribe @cmd:sunsubscribe
    Scenario: Each command to unsubscribe ends only the subscriptions of its own kind
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command          | reply                                                |
        | SUBSCRIBE news   | array [bulk "subscribe", bulk "news", integer 1]     |
        | PSUBSCRIBE n*    | array [bulk "psubscribe", bulk "n*", integer 2]      |
        | SSUBSCRIBE hello | array [bulk "ssubscribe", bulk "hello", integer 1]   |
        | SUNSUBSCRIBE     | array [bulk "sunsubscribe", bulk "hello", integer 0] |
      Then another client sends to node A:
        | command                  | reply                           |
        | PUBSUB NUMSUB news       | array [bulk "news", integer 1]  |
        | PUBSUB NUMPAT            | integer 1                       |
        | PUBSUB SHARDNUMSUB hello | array [bulk "hello", integer 0] |
      When the first client sends to node A:
        | command          | reply                                              |
        | SSUBSCRIBE hello | array [bulk "ssubscribe", bulk "hello", integer 1] |
        | PUNSUBSCRIBE     | array [bulk "punsubscribe", bulk "n*", integer 1]  |
      Then another client sends to node A:
        | command                  | reply                           |
        | PUBSUB NUMSUB news       | array [bulk "news", integer 1]  |
        | PUBSUB NUMPAT            | integer 0                       |
        | PUBSUB SHARDNUMSUB hello | array [bulk "hello", integer 1] |

    @id:pubsub/cluster/12 @must @cmd:psubscribe @cmd:punsubscribe @cmd:unsubscribe @cmd:pubsub
    Scenario: When one subscriber of a channel or a pattern leaves, the others stay
      Given a cluster of 1 primary
      When a client subscribes to channel "news" on node A
      And a client subscribes to pattern "n*" on node A
      And a client subscribes to pattern "n*" on node A
      And another client sends to node A:
        | command          | reply                                              |
        | SUBSCRIBE news   | array [bulk "subscribe", bulk "news", integer 1]   |
        | PSUBSCRIBE n*    | array [bulk "psubscribe", bulk "n*", integer 2]    |
        | PSUBSCRIBE n*    | array [bulk "psubscribe", bulk "n*", integer 2]    |
        | PSUBSCRIBE s*    | array [bulk "psubscribe", bulk "s*", integer 3]    |
        | PSUBSCRIBE t*    | array [bulk "psubscribe", bulk "t*", integer 4]    |
      Then "PUBSUB NUMPAT" sent to node A gives integer 3
      And "PUBSUB NUMSUB news" sent to node A gives array [bulk "news", integer 2]
      When another client sends to node A:
        | command          | reply                                              |
        | UNSUBSCRIBE news | array [bulk "unsubscribe", bulk "news", integer 3] |
        | PUNSUBSCRIBE x*  | array [bulk "punsubscribe", bulk "x*", integer 3]  |
        | PUNSUBSCRIBE t*  | array [bulk "punsubscribe", bulk "t*", integer 2]  |
      Then "PUBSUB NUMPAT" sent to node A gives integer 2
      When another client sends to node A:
        | command          | reply                                              |
        | PUNSUBSCRIBE s*  | array [bulk "punsubscribe", bulk "s*", integer 1]  |
        | PUNSUBSCRIBE n*  | array [bulk "punsubscribe", bulk "n*", integer 0]  |
      Then "PUBSUB NUMPAT" sent to node A gives integer 1
      And "PUBLISH news x" sent to node A gives integer 3
      And "PUBLISH time x" sent to node A gives integer 0
      And within 1 node timeout all subscribers receive "x" on channel "news"

    @id:pubsub/cluster/13 @must @since:7.0 @cmd:ssubscribe @cmd:sunsubscribe @cmd:pubsub @cmd:exec
    Scenario: When one subscriber of a shard channel leaves, the other stays
      Given a cluster of 1 primary
      When a client subscribes to shard channel "hello" on node A
      And another client sends to node A:
        | command            | reply                                                 |
        | SSUBSCRIBE hello   | array [bulk "ssubscribe", bulk "hello", integer 1]    |
        | SSUBSCRIBE hello   | array [bulk "ssubscribe", bulk "hello", integer 1]    |
      Then "PUBSUB SHARDNUMSUB hello" sent to node A gives array [bulk "hello", integer 2]
      When another client sends to node A:
        | command            | reply                                              |
        | SUNSUBSCRIBE hello | array [bulk "sunsubscribe", bulk "hello", integer 0] |
        | PSUBSCRIBE h*      | array [bulk "psubscribe", bulk "h*", integer 1]    |
      And a client sends to node A:
        | command            | reply           |
        | SPUBLISH hello x   | integer 1       |
        | MULTI              | simple "OK"     |
        | SSUBSCRIBE hello   | simple "QUEUED" |
        | EXEC               | array [error "ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client"] |
      Then within 1 node timeout the subscriber receives "x" on channel "hello"

    @id:pubsub/cluster/14 @must @since:6.2 @cmd:reset @cmd:psubscribe @cmd:pubsub
    Scenario: RESET ends subscriptions to channels and patterns, and the client can subscribe again
      Given a cluster of 1 primary
      When another client sends to node A:
        | command           | reply                                             |
        | SUBSCRIBE news    | array [bulk "subscribe", bulk "news", integer 1]  |
        | PSUBSCRIBE n*     | array [bulk "psubscribe", bulk "n*", integer 2]   |
        | RESET             | simple "RESET"                                    |
        | GET hello         | null                                              |
        | PUBLISH news x    | integer 0                                         |
        | PUBSUB NUMPAT     | integer 0                                         |
        | SUBSCRIBE sports  | array [bulk "subscribe", bulk "sports", integer 1] |
      Then "PUBSUB CHANNELS" sent to node A gives array [bulk "sports"]
      And "PUBSUB CHANNELS s*" sent to node A gives array [bulk "sports"]
      And "PUBSUB CHANNELS n*" sent to node A gives array []
      And "PUBSUB CHANNELS s* n*" sent to node A gives an error that begins with "ERR"

  Rule: A shard channel belongs to the slot of its name, and its messages stay within the shard

    @id:pubsub/shard/1 @must @core @compat @since:7.0 @cmd:spublish @cmd:ssubscribe
    Scenario: SPUBLISH reaches subscribers on the primary and on its replica
      Given a cluster of 3 primaries with 1 replica each
      When a client subscribes to shard channel "hello" on node A
      And a client subscribes to shard channel "hello" on node A1
      And a client sends "SPUBLISH hello message" to node A
      Then within 2 node timeouts both subscribers receive "message" on channel "hello"
      When a client sends "SPUBLISH hello back" to node A1
      Then the reply is integer 1
      And within 2 node timeouts both subscribers receive "back" on channel "hello"

    @id:pubsub/shard/2 @must @core @compat @since:7.0 @cmd:spublish @cmd:ssubscribe
    Scenario: SSUBSCRIBE and SPUBLISH get MOVED from a node that does not own the slot
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command               | reply                        |
        | SSUBSCRIBE foo        | error "MOVED 12182 <C.addr>" |
        | SPUBLISH foo message  | error "MOVED 12182 <C.addr>" |
        | SPUBLISH hello nobody | integer 0                    |
        | SPUBLISH a{foo}b it   | error "MOVED 12182 <C.addr>" |

    @id:pubsub/shard/3 @must @compat @since:7.0 @cmd:ssubscribe
    Scenario: SSUBSCRIBE to shard channels of two slots gets CROSSSLOT
      Given a cluster of 3 primaries
      When a client sends "SSUBSCRIBE hello alpha" to node A
      Then the reply is error "CROSSSLOT Keys in request don't hash to the same slot"

    @id:pubsub/shard/4 @must @since:7.0 @cmd:spublish @cmd:multi
    Scenario: SPUBLISH in a transaction reaches the subscriber
      Given a cluster of 3 primaries with 1 replica each
      When a client subscribes to shard channel "hello" on node A
      And a client sends to node A:
        | command                | reply                          |
        | MULTI                  | simple "OK"                    |
        | SET {hello}x 1         | simple "QUEUED"                |
        | SPUBLISH hello message | simple "QUEUED"                |
        | EXEC                   | array [simple "OK", integer 1] |
      Then within 2 node timeouts the subscriber receives "message" on channel "hello"
      And for 1 node timeout no subscriber has received anything more

    @id:pubsub/shard/5 @must @since:7.0 @cmd:spublish @cmd:publish
    Scenario: SPUBLISH does not reach subscribers of a normal channel with the same name
      Given a cluster of 3 primaries
      When a client subscribes to channel "hello" on node A
      And a client sends to node A:
        | command                    | reply                            |
        | SPUBLISH hello nothing     | integer 0                        |
        | PUBSUB SHARDNUMSUB hello   | array [bulk "hello", integer 0]  |
        | PUBSUB NUMSUB hello        | array [bulk "hello", integer 1]  |
        | PUBSUB SHARDCHANNELS       | array []                         |
      Then for 1 node timeout no subscriber has received anything

    @id:pubsub/shard/25 @must @since:7.0 @cmd:spublish @cmd:publish
    Scenario: Messages from another node reach only the subscribers of their own kind of channel
      Given a cluster of 1 primary with 1 replica each
      When a client subscribes to channel "hello" on node A1
      And a client subscribes to shard channel "world" on node A1
      And a client sends "SPUBLISH hello nothing" to node A
      And a client sends "PUBLISH world nothing" to node A
      Then for 1 node timeout no subscriber has received anything

    @id:pubsub/shard/6 @must @since:7.0 @cmd:publish @cmd:ssubscribe
    Scenario: PUBLISH does not reach subscribers of a shard channel with the same name
      Given a cluster of 3 primaries
      When a client subscribes to shard channel "hello" on node A
      And a client sends to node A:
        | command                    | reply                            |
        | PUBLISH hello nothing      | integer 0                        |
        | PUBSUB SHARDNUMSUB hello   | array [bulk "hello", integer 1]  |
        | PUBSUB SHARDCHANNELS       | array [bulk "hello"]             |
      Then for 1 node timeout no subscriber has received anything

    @id:pubsub/shard/7 @must @compat @since:7.0 @cmd:spublish
    Scenario: SPUBLISH does not reach subscribers of another shard
      Given a cluster of 3 primaries with 1 replica each
      When a client subscribes to shard channel "hello" on node A1
      And a client sends to node A1:
        | command                | reply                      |
        | SPUBLISH foo message   | error "MOVED 12182 <C.addr>" |
      And a client sends "SPUBLISH foo message" to node C
      Then the reply is integer 0
      And for 1 node timeout no subscriber has received anything

    @id:pubsub/shard/10 @must @core @since:7.0 @cmd:spublish @cmd:ssubscribe @cmd:cluster-setslot
    Scenario: The source serves the shard channels of a migrating slot
      Given a cluster of 3 primaries
      When a client subscribes to shard channel "hello" on node A
      And slot 866 is migrating from node A to node B
      And a client subscribes to shard channel "hello" on node A
      And a client sends "SPUBLISH hello message" to node A
      Then the reply is integer 2
      And within 2 node timeouts both subscribers receive "message" on channel "hello"

    @id:pubsub/shard/11 @must @core @since:7.0 @needs:config @cmd:spublish
    Scenario: With cluster-allow-pubsubshard-when-down no, SPUBLISH gets CLUSTERDOWN
      Given a cluster of 3 primaries
      When every node is told to delete slot 867
      Then within 3 node timeouts every node reports cluster_state "fail"
      And "SPUBLISH hello message" sent to node A gives integer 0
      When "cluster-allow-pubsubshard-when-down" is set to "no" on node A
      Then "SPUBLISH hello message" sent to node A gives error "CLUSTERDOWN The cluster is down"

    @id:pubsub/shard/14 @must @core @since:7.0 @cmd:spublish @cmd:ssubscribe
    Scenario: SPUBLISH on a replica reaches the primary and the other replica, once each
      Given a cluster of 1 primary with 2 replicas each
      When a client subscribes to shard channel "hello" on node A
      And a client subscribes to shard channel "hello" on node A2
      And a client sends "SPUBLISH hello message" to node A1
      Then within 2 node timeouts both subscribers receive "message" on channel "hello"
      And for 1 node timeout no subscriber has received anything more

    @id:pubsub/shard/16 @must @core @since:7.0 @needs:proxy @cmd:spublish
    Scenario: SPUBLISH sends nothing to the nodes of other shards
      Given a cluster of 3 primaries with 1 replica each
      When a client sends "SPUBLISH hello message" to node A
      Then within 1 node timeout node A has sent node A1 a publishshard
      And for 1 node timeout node A has sent node B no publishshard
      And node A has sent node C1 no publishshard

  Rule: Subscribers of a shard channel are notified when their node no longer serves its slot

    @id:pubsub/shard/8 @must @since:7.0 @cmd:ssubscribe @cmd:cluster-delslots
    Scenario: Subscribers of a shard channel are unsubscribed when its slot loses its owner
      Given a cluster of 3 primaries
      When a client subscribes to shard channel "hello" on node A
      And every node is told to delete slot 866
      Then within 3 node timeouts the subscriber is unsubscribed from shard channel "hello"
      And "PUBSUB SHARDCHANNELS" sent to node A gives array []

    @id:pubsub/shard/21 @must @since:7.0 @cmd:ssubscribe @cmd:cluster-failover
    Scenario: A client can subscribe again on the same connection when its slot is back
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client sends the bytes "SSUBSCRIBE hello\r\n" to node A
      Then the answer is array [bulk "ssubscribe", bulk "hello", integer 1]
      When the client sends the rest, "\r\n"
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 3 node timeouts the answer is array [bulk "sunsubscribe", bulk "hello", integer 0]
      When the client sends the rest, "SSUBSCRIBE hello\r\n"
      Then the answer is array [bulk "ssubscribe", bulk "hello", integer 1]
      When the client sends the rest, "\r\n"
      And a client sends "SPUBLISH hello x" to node A
      Then within 2 node timeouts the answer is array [bulk "smessage", bulk "hello", bulk "x"]

    @id:pubsub/shard/23 @must @since:7.0 @cmd:spublish @cmd:psubscribe
    Scenario: Messages to a shard channel do not reach those who subscribe to a pattern
      Given a cluster of 1 primary
      When a client subscribes to pattern "h*" on node A
      And a client sends "SPUBLISH hello x" to node A
      Then the reply is integer 0
      And for 1 node timeout no subscriber has received anything more

    @id:pubsub/shard/22 @must @since:7.0 @needs:config @cmd:ssubscribe
    Scenario: The option timeout does not disconnect clients that wait for messages on a shard channel
      Given a cluster of 1 primary
      When a client subscribes to shard channel "news" on node A
      And a client sends the bytes "PING\r\n" to node A
      Then the answer is simple "PONG"
      When "timeout" is set to "1" on node A
      Then within 5 node timeouts the connection is closed
      And "SPUBLISH news x" sent to node A gives integer 1

    @id:pubsub/shard/20 @must @since:7.0 @cmd:ssubscribe @cmd:cluster-delslots
    Scenario: A client whose last subscription has ended with its slot can send any command
      Given a cluster of 3 primaries
      When a client sends the bytes "SSUBSCRIBE hello\r\n" to node A
      Then the answer is array [bulk "ssubscribe", bulk "hello", integer 1]
      When the client sends the rest, "\r\n"
      And every node is told to delete slot 866
      Then within 3 node timeouts the answer is array [bulk "sunsubscribe", bulk "hello", integer 0]
      When the client sends the rest, "PING\r\n"
      Then the answer is simple "PONG"

    @id:pubsub/shard/9 @must @core @since:7.0 @cmd:ssubscribe @cmd:cluster-reset
    Scenario: Subscribers of a shard channel are unsubscribed when their node is reset
      Given a cluster of 3 primaries
      When a client subscribes to shard channel "hello" on node A
      And a client sends "CLUSTER RESET" to node A
      Then within 3 node timeouts the subscriber is unsubscribed from shard channel "hello"

    @id:pubsub/shard/12 @must @core @since:7.0 @cmd:ssubscribe @cmd:cluster-setslot
    Scenario: Subscribers of a shard channel are unsubscribed when its slot moves to another shard
      Given a cluster of 3 primaries with 1 replica each
      When a client subscribes to shard channel "hello" on node A
      And a client subscribes to shard channel "hello" on node A
      And a client subscribes to shard channel "hello" on node A1
      And slot 866 is migrating from node A to node B
      And slot 866 is assigned to node B on every node
      Then within 3 node timeouts all subscribers are unsubscribed from shard channel "hello"

    @id:pubsub/shard/24 @must @since:7.0 @cmd:ssubscribe @cmd:cluster-setslot
    Scenario: Subscribers of a shard channel with a long name are unsubscribed when its slot moves
      Given a cluster of 3 primaries
      When a client subscribes to shard channel "{hello}<300.letters>" on node A
      And slot 866 is migrating from node A to node B
      And slot 866 is assigned to node B on every node
      Then within 3 node timeouts the subscriber is unsubscribed from shard channel "{hello}<300.letters>"

    @id:pubsub/shard/13 @must @since:7.0 @cmd:ssubscribe
    Scenario: Subscribers of a shard channel stay subscribed when another slot loses its owner
      Given a cluster of 3 primaries
      When a client subscribes to shard channel "hello" on node A
      And every node is told to delete slot 867
      Then for 1 node timeout no subscriber has received anything
      And "SPUBLISH hello message" sent to node A gives integer 1

    @id:pubsub/shard/15 @must @core @since:7.0 @cmd:ssubscribe @cmd:cluster-failover
    Scenario: Subscribers of a shard channel are unsubscribed when their primary becomes a replica
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      When a client subscribes to shard channel "hello" on node A
      And a client sends "CLUSTER FAILOVER" to node A1
      Then within 5 node timeouts every node lists A as a replica of A1
      And within 3 node timeouts the subscriber is unsubscribed from shard channel "hello"

    @id:pubsub/shard/18 @must @since:7.0 @cmd:ssubscribe @cmd:cluster-replicate
    Scenario: Subscribers of a shard channel are unsubscribed when their replica changes its primary
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      When a client subscribes to shard channel "hello" on node A1
      And a client sends "CLUSTER REPLICATE <B.id>" to node A1
      Then the reply is simple "OK"
      And within 3 node timeouts the subscriber is unsubscribed from shard channel "hello"

    @id:pubsub/shard/19 @must @since:7.0 @cmd:ssubscribe @cmd:client-kill @cmd:multi
    Scenario: CLIENT KILL in a transaction can disconnect a subscriber of a shard channel
      Given a cluster of 3 primaries
      When a client subscribes to shard channel "hello" on node A
      And a client sends to node A:
        | command                 | reply                                       |
        | MULTI                   | simple "OK"                                 |
        | SET alpha 1             | simple "QUEUED"                             |
        | CLIENT KILL TYPE pubsub | simple "QUEUED"                             |
        | SET alpha 2             | simple "QUEUED"                             |
        | EXEC                    | array [simple "OK", integer 1, simple "OK"] |
        | GET alpha               | bulk "2"                                    |
        | PUBSUB SHARDCHANNELS    | array []                                    |

    @id:pubsub/shard/17 @must @since:7.0 @cmd:ssubscribe @cmd:sunsubscribe
    Scenario: A client can subscribe to shard channels of two slots with separate requests
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                        | reply                                                    |
        | SSUBSCRIBE hello               | array [bulk "ssubscribe", bulk "hello", integer 1]       |
        | SSUBSCRIBE alpha               | array [bulk "ssubscribe", bulk "alpha", integer 2]       |
      Then another client sends to node A:
        | command                            | reply                                                                          |
        | PUBSUB SHARDNUMSUB hello alpha foo | array [bulk "hello", integer 1, bulk "alpha", integer 1, bulk "foo", integer 0] |
      And the first client sends to node A:
        | command                        | reply                                                    |
        | SUNSUBSCRIBE hello             | array [bulk "sunsubscribe", bulk "hello", integer 1]     |
        | SUNSUBSCRIBE                   | array [bulk "sunsubscribe", bulk "alpha", integer 0]     |
        | PUBSUB SHARDNUMSUB hello alpha | array [bulk "hello", integer 0, bulk "alpha", integer 0] |

  Rule: A node sends keyspace notifications only to its own clients

    @id:pubsub/events/1 @must @needs:config @cmd:psubscribe @cmd:migrate
    Scenario: A key that migrates causes a "del" event on the source and on its replica
      Given a cluster of 3 primaries with 1 replica each
      And key "hello" holds "x"
      And slot 866 is migrating from node A to node B
      And every replica is in sync
      And "notify-keyspace-events" is set to "KA" on nodes A, A1
      When a client subscribes to pattern "__keyspace@0__:*" on node A
      And a client subscribes to pattern "__keyspace@0__:*" on node A1
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 5000" to node A
      Then within 1 node timeout both subscribers receive "del" on channel "__keyspace@0__:hello"

    @id:pubsub/events/2 @must @needs:config @cmd:psubscribe @cmd:migrate
    Scenario: A key that migrates causes a "restore" event on the target
      Given a cluster of 3 primaries
      And key "hello" holds "x"
      And slot 866 is migrating from node A to node B
      And "notify-keyspace-events" is set to "KA" on nodes A, B
      When a client subscribes to pattern "__keyspace@0__:*" on node B
      And a client sends "MIGRATE <B.ip> <B.port> hello 0 5000" to node A
      Then within 1 node timeout the subscriber receives "restore" on channel "__keyspace@0__:hello"
      And for 1 node timeout no subscriber has received anything more

    @id:pubsub/events/3 @must @needs:config @cmd:psubscribe @cmd:pexpire
    Scenario: A key that expires causes an "expired" event
      Given a cluster of 1 primary
      And "notify-keyspace-events" is set to "Kx" on node A
      When a client subscribes to pattern "__keyspace@0__:*" on node A
      And a client sends "SET hello x PX 50" to node A
      Then within 3 node timeouts the subscriber receives "expired" on channel "__keyspace@0__:hello"

    @id:pubsub/events/4 @must @since:6.2 @needs:config @cmd:psubscribe @cmd:getdel @cmd:unlink @cmd:lpop
    Scenario: Every command that removes a key causes a "del" event
      Given a cluster of 1 primary
      And keys "{k}1", "{k}2" hold "x"
      And a client sends to node A:
        | command      | reply     |
        | RPUSH {k}3 a | integer 1 |
        | SADD {k}4 a  | integer 1 |
      And "notify-keyspace-events" is set to "Kg" on node A
      When a client subscribes to pattern "__keyspace@0__:*" on node A
      And a client sends to node A:
        | command                    | reply     |
        | UNLINK {k}1                | integer 1 |
        | GETDEL {k}2                | bulk "x"  |
        | LPOP {k}3                  | bulk "a"  |
        | SMOVE {k}4 {k}5 a          | integer 1 |
        | SINTERSTORE {k}5 {k}5 {k}6 | integer 0 |
      Then within 1 node timeout the subscriber receives "del" on channel "__keyspace@0__:{k}1"
      And within 1 node timeout the subscriber receives "del" on channel "__keyspace@0__:{k}2"
      And within 1 node timeout the subscriber receives "del" on channel "__keyspace@0__:{k}3"
      And within 1 node timeout the subscriber receives "del" on channel "__keyspace@0__:{k}4"
      And within 1 node timeout the subscriber receives "del" on channel "__keyspace@0__:{k}5"
      And for 1 node timeout no subscriber has received anything more

    @id:pubsub/events/5 @must @since:6.2 @needs:config @cmd:psubscribe @cmd:expire @cmd:getex
    Scenario: EXPIRE and GETEX with a time that has passed cause a "del" event
      Given a cluster of 1 primary
      And key "hello" holds "x"
      And "notify-keyspace-events" is set to "Kgx" on node A
      When a client sends the bytes "PSUBSCRIBE __keyspace@0__:*\r\n" to node A
      Then the answer is array [bulk "psubscribe", bulk "__keyspace@0__:*", integer 1]
      When the client sends the rest, "\r\n"
      And a client sends "EXPIRE hello -1" to node A
      Then within 1 node timeout the answer is array [bulk "pmessage", bulk "__keyspace@0__:*", bulk "__keyspace@0__:hello", bulk "del"]
      When the client sends the rest, "\r\n"
      And a client sends to node A:
        | command            | reply       |
        | SET hello x        | simple "OK" |
        | GETEX hello PXAT 1 | bulk "x"    |
      Then within 1 node timeout the answer is array [bulk "pmessage", bulk "__keyspace@0__:*", bulk "__keyspace@0__:hello", bulk "del"]

    @id:pubsub/events/8 @must @since:7.2 @needs:config @cmd:psubscribe @cmd:exec
    Scenario: A client gets the events of its own transaction after the reply to EXEC
      Given a cluster of 1 primary
      And "notify-keyspace-events" is set to "KA" on node A
      When a client sends the bytes "HELLO 3\r\n" to node A
      Then the answer is a RESP3 map where "proto" is integer 3
      When the client sends the rest, "PSUBSCRIBE __keyspace@0__:*\r\n"
      Then the answer is push [bulk "psubscribe", bulk "__keyspace@0__:*", integer 1]
      When the client sends the rest, "MULTI\r\n"
      Then the answer is simple "OK"
      When the client sends the rest, "SET hello x\r\n"
      Then the answer is simple "QUEUED"
      When the client sends the rest, "EXEC\r\n"
      Then the answer is array [simple "OK"]
      When the client sends the rest, "\r\n"
      Then the answer is push [bulk "pmessage", bulk "__keyspace@0__:*", bulk "__keyspace@0__:hello", bulk "set"]

    @id:pubsub/events/6 @must @since:7.0 @needs:config @cmd:psubscribe @cmd:set @cmd:get
    Scenario: New keys, missing keys and changed times to live cause events of their own
      Given a cluster of 1 primary
      And "notify-keyspace-events" is set to "Kgmn$" on node A
      When a client subscribes to pattern "__keyspace@0__:*" on node A
      And a client sends to node A:
        | command         | reply       |
        | GET {k}1        | null        |
        | SET {k}2 x      | simple "OK" |
        | EXPIRE {k}2 100 | integer 1   |
        | PERSIST {k}2    | integer 1   |
        | DEL {k}1        | integer 0   |
        | PERSIST {k}2    | integer 0   |
        | GET {k}2        | bulk "x"    |
        | OBJECT ENCODING {k}3 | null   |
      Then within 1 node timeout the subscriber receives "keymiss" on channel "__keyspace@0__:{k}1"
      And within 1 node timeout the subscriber receives "new" on channel "__keyspace@0__:{k}2"
      And within 1 node timeout the subscriber receives "set" on channel "__keyspace@0__:{k}2"
      And within 1 node timeout the subscriber receives "expire" on channel "__keyspace@0__:{k}2"
      And within 1 node timeout the subscriber receives "persist" on channel "__keyspace@0__:{k}2"
      And for 1 node timeout no subscriber has received anything more

  Rule: Messages from unknown nodes are not delivered

    @id:pubsub/stranger/1 @must @core @needs:puppet @cmd:subscribe
    Scenario: A published message is delivered from a known node, but not from an unknown one
      Given a cluster of 3 primaries
      And a puppet X joins
      And a puppet Y that no node has met
      When a client subscribes to channel "news" on node A
      And puppet Y publishes "forged" on channel "news" to node A
      Then for 1 node timeout no subscriber has received anything
      When puppet X publishes "true" on channel "news" to node A
      Then within 2 node timeouts the subscriber receives "true" on channel "news"
