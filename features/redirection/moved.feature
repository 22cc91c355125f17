@area:redirection
Feature: MOVED
  A node serves the slots that it owns. For any other slot it names the owner, and clients should remember it.
  Source: Redis Cluster specification, "MOVED Redirection".

  Rule: A node that does not own the slot of a command's keys answers MOVED with the slot and the owner's address

    @id:redirection/moved/1 @must @core @compat @cmd:get
    Scenario: A read at the wrong node is redirected to the owner of the slot
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command   | reply                          |
        | GET hello | null                           |
        | GET world | error "MOVED 9059 <B.addr>"    |
        | GET foo   | error "MOVED 12182 <C.addr>"   |

    @id:redirection/moved/2 @must @core @compat @cmd:set
    Scenario: A write at the wrong node is redirected and writes nothing
      Given a cluster of 3 primaries
      When a client sends "SET foo bar" to node A
      Then the reply is error "MOVED 12182 <C.addr>"
      And the key counts of all nodes are 0

    @id:redirection/moved/12 @must @compat
    Scenario: MOVED has every digit of the slot
      Given a cluster of 3 primaries
      Then a key of slot 10 is served by node A, and every other node says MOVED to A
      And a key of slot 100 is served by node A, and every other node says MOVED to A
      And a key of slot 1000 is served by node A, and every other node says MOVED to A
      And a key of slot 10000 is served by node B, and every other node says MOVED to B

    @id:redirection/moved/3 @must @core @compat
    Scenario: A client that follows MOVED reaches the owner of the slot
      Given a cluster of 3 primaries
      When a client sends "SET foo bar" to node B
      And the client follows the redirection
      Then the reply is simple "OK"
      And the client was redirected once, to node C
      And a client sends "GET foo" to node C
      And the reply is bulk "bar"

    @id:redirection/moved/4 @must @core @compat
    Scenario Outline: Slot <slot> is served only by node <owner>, and the other nodes answer MOVED
      Given a cluster of 3 primaries
      Then a key of slot <slot> is served by node <owner>, and every other node says MOVED to <owner>

      Examples:
        | slot  | owner |
        | 0     | A     |
        | 5460  | A     |
        | 5461  | B     |
        | 10922 | B     |
        | 10923 | C     |
        | 16383 | C     |

    @id:redirection/moved/5 @must
    Scenario: MOVED in a pipeline affects only the request that is redirected
      Given a cluster of 3 primaries
      When a client sends to node A in one pipeline:
        | command     | reply                        |
        | SET hello 1 | simple "OK"                  |
        | SET world 1 | error "MOVED 9059 <B.addr>"  |
        | INCR hello  | integer 2                    |
        | GET foo     | error "MOVED 12182 <C.addr>" |
        | PING        | simple "PONG"                |

    @id:redirection/moved/6 @must @harmless
    Scenario: A command with the wrong number of arguments gets an error, not MOVED
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command       | reply                                                      |
        | GET           | error "ERR wrong number of arguments for 'get' command"    |
        | GET foo bar   | error "ERR wrong number of arguments for 'get' command"    |

    @id:redirection/moved/7 @must
    Scenario: Commands without a key are answered by every node
      Given a cluster of 3 primaries
      Then every node answers each of these itself:
        | command          | reply         |
        | PING             | simple "PONG" |
        | DBSIZE           | integer 0     |
        | SELECT 0         | simple "OK"   |
        | SELECT 1         | error "ERR SELECT is not allowed in cluster mode" |

    @id:redirection/moved/8 @must @cmd:object-encoding @cmd:watch @cmd:bitop
    Scenario: A command is redirected even if its key is not the first argument
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                   | reply                        |
        | OBJECT ENCODING foo       | error "MOVED 12182 <C.addr>" |
        | WATCH foo                 | error "MOVED 12182 <C.addr>" |
        | BITOP NOT {foo}b foo      | error "MOVED 12182 <C.addr>" |
        | ZUNIONSTORE {foo}z 1 foo  | error "MOVED 12182 <C.addr>" |

    @id:redirection/moved/10 @must @cmd:xread @cmd:sort @cmd:georadius
    Scenario: Keys after STREAMS, STORE and STOREDIST count for MOVED and CROSSSLOT
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                  | reply                        |
        | XREAD COUNT 1 STREAMS foo 0              | error "MOVED 12182 <C.addr>" |
        | XREAD STREAMS hello alpha 0 0            | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | SORT hello LIMIT 0 5 STORE alpha         | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GEORADIUS hello 15 37 200 km STORE alpha | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GEORADIUS hello 15 37 200 km STOREDIST alpha | error "CROSSSLOT Keys in request don't hash to the same slot" |
        | GEORADIUSBYMEMBER hello a 200 km STOREDIST alpha | error "CROSSSLOT Keys in request don't hash to the same slot" |

    @id:redirection/moved/11 @must @core @compat @cmd:get
    Scenario: An empty key is redirected to the owner of slot 0, and stored there
      Given a cluster of 3 primaries
      When a client sends to node B:
        | command  | reply                    |
        | GET ""   | error "MOVED 0 <A.addr>" |
        | SET "" 1 | error "MOVED 0 <A.addr>" |
      And a client sends to node A:
        | command  | reply       |
        | SET "" 1 | simple "OK" |
        | GET ""   | bulk "1"    |
        | INCR ""  | integer 2   |
        | DEL ""   | integer 1   |

    @id:redirection/moved/9 @must @since:6.0 @cmd:hello
    Scenario: MOVED has the same text with RESP3
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command   | reply                               |
        | HELLO 3   | a map where "proto" is integer 3    |
        | GET foo   | error "MOVED 12182 <C.addr>"        |
        | GET hello | null                                |

  Rule: A client that selects RESP3 with HELLO gets the maps, nulls and pushes of RESP3

    @id:redirection/resp3/1 @must @since:7.0 @cmd:hello @cmd:cluster-shards @cmd:subscribe
    Scenario: With RESP3, CLUSTER SHARDS returns maps and SUBSCRIBE returns a push
      Given a cluster of 1 primary
      When a client sends to node A:
        | command        | reply                                                                                 |
        | HELLO 3        | a RESP3 map where "proto" is integer 3                                                |
        | CLUSTER SHARDS | an array that begins with a RESP3 map where "slots" is array [integer 0, integer 16383] |
        | SUBSCRIBE news | push [bulk "subscribe", bulk "news", integer 1]                                       |
        | GET hello      | null                                                                                  |
        | HELLO 2        | a map where "proto" is integer 2                                                      |

    @id:redirection/resp3/2 @must @since:6.0 @cmd:hello @cmd:exec
    Scenario: With RESP3, EXEC returns the reply of HGETALL as a map
      Given a cluster of 1 primary
      When a client sends to node A:
        | command        | reply                                  |
        | HELLO 3        | a RESP3 map where "proto" is integer 3 |
        | HSET h f v     | integer 1                              |
        | MULTI          | simple "OK"                            |
        | HGETALL h      | simple "QUEUED"                        |
        | EXEC           | an array that begins with a RESP3 map where "f" is bulk "v" |
        | HELLO 2        | a map where "proto" is integer 2       |

    @id:redirection/resp3/3 @must @since:6.0 @cmd:hello @cmd:zscore @cmd:zrange @cmd:smembers @cmd:hgetall @cmd:eval
    Scenario: With RESP3, scores are doubles, SMEMBERS returns a set and HGETALL a map
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                               | reply                                    |
        | ZADD scores 1.5 a -2 b                | integer 2                                |
        | SADD members a b                      | integer 2                                |
        | HSET fields a 1 b 2                   | integer 2                                |
        | HELLO 3                               | a RESP3 map where "proto" is integer 3   |
        | ZSCORE scores a                       | double 1.5                               |
        | ZRANGE scores 0 -1 WITHSCORES         | array [array [bulk "b", double -2], array [bulk "a", double 1.5]] |
        | SMEMBERS members                      | set [bulk "a", bulk "b"]                 |
        | HGETALL fields                        | map {bulk "a": bulk "1", bulk "b": bulk "2"} |
        | EVAL "redis.setresp(3) return true" 0 | boolean true                             |
        | HELLO 2                               | a map where "proto" is integer 2         |
        | ZSCORE scores a                       | bulk "1.5"                               |

  Rule: COMMAND tells clients which arguments of a command are its keys

    @id:redirection/getkeys/1 @must @cmd:command-getkeys @cmd:command-info
    Scenario: COMMAND GETKEYS returns the keys of a command, and refuses a command without keys
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                     | reply                                |
        | COMMAND GETKEYS MSET hello 1 foo 2          | array [bulk "hello", bulk "foo"]     |
        | COMMAND GETKEYS ZUNIONSTORE hello 2 foo bar | array [bulk "hello", bulk "foo", bulk "bar"] |
        | COMMAND GETKEYS XREAD COUNT 1 STREAMS hello foo 0 0 | array [bulk "hello", bulk "foo"] |
        | COMMAND GETKEYS EVAL "return 1" 1 hello foo | array [bulk "hello"]                 |
        | COMMAND GETKEYS PING a b                    | an error that begins with "ERR"      |

    @id:redirection/getkeys/2 @must @since:7.0 @cmd:command-getkeys
    Scenario: COMMAND GETKEYS finds the keys at any position in a command
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                                                | reply                              |
        | COMMAND GETKEYS LCS a b LEN                                            | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS BITOP AND a b c                                        | array [bulk "a", bulk "b", bulk "c"] |
        | COMMAND GETKEYS PFCOUNT a b                                            | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS BLPOP a b 0                                            | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS BZMPOP 0 2 a b MIN                                     | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS ZINTERSTORE a 2 b c WEIGHTS 1 2                        | array [bulk "a", bulk "b", bulk "c"] |
        | COMMAND GETKEYS SORT a BY nosort GET # STORE b                         | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS SORT a STORE b STORE c                                 | array [bulk "a", bulk "c"]         |
        | COMMAND GETKEYS GEORADIUS a 0 0 1 m STORE b                            | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS GEOSEARCHSTORE a b FROMMEMBER m BYRADIUS 1 m           | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS GEOPOS a b                                             | array [bulk "a"]                   |
        | COMMAND GETKEYS GEOHASH a b                                            | array [bulk "a"]                   |
        | COMMAND GETKEYS GEODIST a b c                                          | array [bulk "a"]                   |
        | COMMAND GETKEYS XREADGROUP GROUP g streams STREAMS a b > >             | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS XGROUP CREATE a g 0                                    | array [bulk "a"]                   |
        | COMMAND GETKEYS OBJECT ENCODING a                                      | array [bulk "a"]                   |
        | COMMAND GETKEYS EVAL "return 1" 0 a                                    | array []                           |
        | COMMAND GETKEYS MIGRATE 127.0.0.1 7000 a 0 5000                        | array [bulk "a"]                   |
        | COMMAND GETKEYS MIGRATE 127.0.0.1 7000 "" 0 5000 KEYS a b              | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS MIGRATE 127.0.0.1 7000 "" 0 5000 AUTH keys KEYS a b    | array [bulk "a", bulk "b"]         |
        | COMMAND GETKEYS MIGRATE 127.0.0.1 7000 "" 0 5000 AUTH2 u keys KEYS a b | array [bulk "a", bulk "b"]         |

    @id:redirection/getkeys/4 @must @since:7.0 @cmd:command-getkeys @cmd:eval
    Scenario: COMMAND GETKEYS returns all keys of a command with hundreds of keys
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command | reply |
        | EVAL "local t={'GETKEYS','ZUNIONSTORE','a','300'} for i=1,300 do t[#t+1]='k'..i end return redis.call('COMMAND',unpack(t))[301]" 0 | bulk "k300" |

    @id:redirection/getkeys/5 @must @since:7.0 @cmd:command-info
    Scenario: COMMAND INFO shows the arity of a command and the positions of its keys
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                               | reply                                                |
        | EVAL "local i=redis.call('COMMAND','INFO','get')[1] return {i[2],i[4],i[5],i[6]}" 0   | array [integer 2, integer 1, integer 1, integer 1]   |
        | EVAL "local i=redis.call('COMMAND','INFO','mset')[1] return {i[2],i[4],i[5],i[6]}" 0  | array [integer -3, integer 1, integer -1, integer 2] |
        | EVAL "local i=redis.call('COMMAND','INFO','bitop')[1] return {i[2],i[4],i[5],i[6]}" 0 | array [integer -4, integer 2, integer -1, integer 1] |

    @id:redirection/getkeys/3 @must @since:7.0 @cmd:command-getkeys
    Scenario: Incomplete commands and commands with a wrong number of keys are refused
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                           | reply                           |
        | COMMAND GETKEYS ZUNIONSTORE a 9 b | an error that begins with "ERR" |
        | COMMAND GETKEYS XREAD STREAMS     | an error that begins with "ERR" |
        | COMMAND GETKEYS MIGRATE a         | an error that begins with "ERR" |
        | COMMAND GETKEYS NOTHING a         | an error that begins with "ERR" |
        | OBJECT hello                      | an error that begins with "ERR" |
        | ZUNIONSTORE hello 9 hello         | an error that begins with "ERR" |
        | XREAD STREAMS hello hello hello   | an error that begins with "ERR" |

  Rule: A client that remembers each MOVED is not redirected twice for the same slot

    @id:redirection/learning/1 @must @core @compat
    Scenario: A client that remembers every MOVED is not redirected again for the same keys
      Given a cluster of 3 primaries
      When a client that knows only node A writes 300 keys and remembers every MOVED
      Then it was redirected at least once
      And when it writes the same keys again it is not redirected at all

    @id:redirection/learning/2 @must @core @compat @cmd:cluster-slots
    Scenario: A client that starts with CLUSTER SLOTS is never redirected
      Given a cluster of 3 primaries
      When a client that asked node B for CLUSTER SLOTS writes 300 keys
      Then it was not redirected at all
