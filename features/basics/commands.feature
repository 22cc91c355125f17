@area:basics
Feature: Requests and replies
  Everything else depends on these: requests, replies, and the basic commands that store and read values. A single
  node is enough.
  Source: Redis serialization protocol specification, "Sending commands to a Redis server"; PING, GET, SET, DEL.

  Rule: Each request has one reply, in the order of the requests

    @id:basics/ping/1 @must @core @compat @harmless
    Scenario: PING replies PONG
      Given a node that serves every slot
      Then "PING" sent to node A gives simple "PONG"

    @id:basics/ping/2 @must @core @harmless
    Scenario: PING with an argument replies with the argument
      Given a node that serves every slot
      Then "PING hello" sent to node A gives bulk "hello"

    @id:basics/echo/1 @must @core @harmless
    Scenario: ECHO replies with its argument
      Given a node that serves every slot
      Then "ECHO hello" sent to node A gives bulk "hello"

    @id:basics/case/1 @must @core @harmless
    Scenario: Command names are not case-sensitive
      Given a node that serves every slot
      When a client sends to node A:
        | command | reply         |
        | ping    | simple "PONG" |
        | PiNg    | simple "PONG" |

    @id:basics/pipeline/1 @must @core @compat
    Scenario: Pipelined requests are answered in order
      Given a node that serves every slot
      When a client sends to node A in one pipeline:
        | command      | reply         |
        | SET first 1  | simple "OK"   |
        | PING         | simple "PONG" |
        | GET first    | bulk "1"      |
        | SET first 2  | simple "OK"   |
        | GET first    | bulk "2"      |

    @id:basics/pieces/1 @must @core @compat
    Scenario: A request that arrives in two parts is answered once it is complete
      Given a node that serves every slot
      When a client sends the bytes "*2\r\n$4\r\nPING\r\n$5\r\nhe" to node A
      Then "PING" sent to node A gives simple "PONG"
      And there is no answer yet
      When the client sends the rest, "llo\r\n"
      Then the answer is bulk "hello"

    @id:basics/inline/1 @should @core @harmless
    Scenario: An inline command gets a reply
      Given a node that serves every slot
      When a client sends the bytes "PING\r\n" to node A
      Then the answer is simple "PONG"

  Rule: GET returns the value of SET byte for byte until the key is overwritten, deleted or expired

    @id:basics/get/1 @must @core @compat
    Scenario: GET returns the value that SET has stored
      Given a node that serves every slot
      When a client sends to node A:
        | command         | reply        |
        | SET hello world | simple "OK"  |
        | GET hello       | bulk "world" |

    @id:basics/get/2 @must @core @compat @harmless
    Scenario: GET of a missing key returns null, not an empty string
      Given a node that serves every slot
      Then "GET never-set" sent to node A gives null

    @id:basics/get/3 @must @core
    Scenario: SET replaces the value of its key and changes no other key
      Given a node that serves every slot
      When a client sends to node A:
        | command     | reply       |
        | SET a 1     | simple "OK" |
        | SET b 2     | simple "OK" |
        | SET a three | simple "OK" |
        | GET a       | bulk "three" |
        | GET b       | bulk "2"    |

    @id:basics/get/4 @must @core
    Scenario Outline: A value can have any bytes: <what>
      Given a node that serves every slot
      When a client sends the bytes "*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$<length>\r\n<value>\r\n" to node A
      Then the answer is simple "OK"
      When a client sends the bytes "*2\r\n$3\r\nGET\r\n$3\r\nkey\r\n" to node A
      Then the answer is bulk "<value>"

      Examples:
        | what               | length | value                    |
        | none at all        | 0      |                          |
        | ends of lines      | 6      | a\\r\\nb\\r\\n           |
        | zeros              | 3      | a\\x00b                  |
        | what is no text    | 3      | \\xff\\xfe\\x80          |
        | a reply            | 5      | +OK\\r\\n                |

    @id:basics/get/8 @must @core @compat
    Scenario Outline: A key can have any bytes: <what>
      Given a node that serves every slot
      When a client sends the bytes "*3\r\n$3\r\nSET\r\n$<length>\r\n<key>\r\n$1\r\n1\r\n" to node A
      Then the answer is simple "OK"
      When a client sends the bytes "*2\r\n$3\r\nGET\r\n$<length>\r\n<key>\r\n" to node A
      Then the answer is bulk "1"

      Examples:
        | what              | length | key                      |
        | the end of a line | 4      | a\\r\\nb             |
        | zeros             | 3      | a\\x00b                |
        | what is no text   | 3      | \\xff\\xfe\\x80    |
        | Greek             | 6      | κλε                      |
        | a brace           | 1      | {                        |

    @id:basics/get/5 @must @core
    Scenario: Keys that differ only in case or a trailing space are different keys
      Given a node that serves every slot
      When a client sends to node A:
        | command        | reply       |
        | SET key small  | simple "OK" |
        | SET KEY large  | simple "OK" |
        | SET "key " blank | simple "OK" |
        | GET key        | bulk "small" |
        | GET KEY        | bulk "large" |
        | GET "key "     | bulk "blank" |

    @id:basics/get/6 @must @core
    Scenario: A number with leading zeros is stored unchanged
      Given a node that serves every slot
      When a client sends to node A:
        | command       | reply       |
        | SET number 007 | simple "OK" |
        | GET number    | bulk "007"  |

    @id:basics/get/7 @must @core
    Scenario: A client reads the value that another client has written
      Given a node that serves every slot
      When a client sends "SET shared 1" to node A
      And another client sends "GET shared" to node A
      Then the reply is bulk "1"

    @id:basics/del/1 @must @core @compat
    Scenario: DEL deletes keys and returns how many of them existed
      Given a node that serves every slot
      When a client sends to node A:
        | command           | reply       |
        | SET {a}1 x        | simple "OK" |
        | SET {a}2 x        | simple "OK" |
        | DEL {a}1 {a}2 {a}3 | integer 2  |
        | DEL {a}1          | integer 0   |
        | GET {a}2          | null        |

    @id:basics/exists/1 @must @core
    Scenario: EXISTS returns 1 for an existing key and 0 for a missing one
      Given a node that serves every slot
      When a client sends to node A:
        | command     | reply       |
        | EXISTS here | integer 0   |
        | SET here 1  | simple "OK" |
        | EXISTS here | integer 1   |

    @id:basics/incr/1 @must @core @compat
    Scenario: INCR increments a number and refuses a value that is not an integer
      Given a node that serves every slot
      When a client sends to node A:
        | command        | reply       |
        | INCR {n}count  | integer 1   |
        | INCR {n}count  | integer 2   |
        | GET {n}count   | bulk "2"    |
        | SET {n}word x  | simple "OK" |
        | INCR {n}word   | error "ERR value is not an integer or out of range" |

    @id:basics/mget/1 @must @core @compat
    Scenario: MGET returns the values that MSET has stored, in the order of the requested keys
      Given a node that serves every slot
      When a client sends to node A:
        | command                | reply                              |
        | MSET {m}1 one {m}2 two | simple "OK"                        |
        | MGET {m}2 {m}none {m}1 | array [bulk "two", null, bulk "one"] |

    @id:basics/expire/1 @must @core
    Scenario: TTL returns the time to live of a key, -1 without one and -2 for a missing key
      Given a node that serves every slot
      When a client sends to node A:
        | command             | reply                    |
        | SET {t}short 1 EX 100 | simple "OK"            |
        | TTL {t}short        | integer from 90 to 100   |
        | SET {t}long 1       | simple "OK"              |
        | TTL {t}long         | integer -1               |
        | EXPIRE {t}long 100  | integer 1                |
        | TTL {t}long         | integer from 90 to 100   |
        | TTL {t}none         | integer -2               |

    @id:basics/flushall/1 @must @core
    Scenario: FLUSHALL deletes all keys
      Given a node that serves every slot
      When a client sends to node A:
        | command   | reply       |
        | SET a 1   | simple "OK" |
        | FLUSHALL  | simple "OK" |
        | GET a     | null        |

  Rule: An invalid command gets an error, and the connection stays usable

    @id:basics/unknown/1 @must @core @compat @harmless
    Scenario: An unknown command gets an error, and the connection stays usable
      Given a node that serves every slot
      When a client sends to node A:
        | command                | reply                       |
        | NO-SUCH-COMMAND hello  | an error that begins with "ERR" |
        | PING                   | simple "PONG"               |

    @id:basics/unknown/2 @must @core @compat @harmless
    Scenario: An error in a pipeline does not affect the other requests
      Given a node that serves every slot
      When a client sends to node A in one pipeline:
        | command         | reply                           |
        | PING 1          | bulk "1"                        |
        | NO-SUCH-COMMAND | an error that begins with "ERR" |
        | PING 2          | bulk "2"                        |

    @id:basics/arity/1 @must @core @harmless
    Scenario Outline: <command> is refused because of the wrong number of arguments
      Given a node that serves every slot
      Then "<command>" sent to node A gives an error that begins with "ERR wrong number of arguments"
      And "PING" sent to node A gives simple "PONG"

      Examples:
        | command |
        | GET     |
        | GET a b |
        | SET a   |
