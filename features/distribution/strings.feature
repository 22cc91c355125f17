@area:distribution
Feature: What commands for strings, hashes, lists and sets reply
  Programs depend on the details: on what a command replies and changes if a key is missing or of another type, if a
  number is too great, or if an argument is given twice.
  Source: the descriptions of the commands; t_string.c, bitops.c, t_hash.c, t_list.c, t_set.c, expire.c and sort.c.

  Rule: A command replies and changes data as documented, and changes nothing if it fails

    @id:distribution/values/1 @must @cmd:incrby @cmd:decrby @cmd:incrbyfloat
    Scenario: Counters reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                            | reply                                 |
        | SET {k}1 10                        | simple "OK"                           |
        | INCRBY {k}1 -11                    | integer -1                            |
        | DECRBY {k}1 -3                     | integer 2                             |
        | DECRBY {k}2 5                      | integer -5                            |
        | SET {k}max 9223372036854775807     | simple "OK"                           |
        | INCR {k}max                        | an error that begins with "ERR"       |
        | INCRBY {k}max 9223372036854775807  | an error that begins with "ERR"       |
        | GET {k}max                         | bulk "9223372036854775807"            |
        | DECRBY {k}max 9223372036854775807  | integer 0                             |
        | DECRBY {k}max 9223372036854775807  | integer -9223372036854775807          |
        | DECR {k}max                        | integer -9223372036854775808          |
        | DECR {k}max                        | an error that begins with "ERR"       |
        | DECRBY {k}max -9223372036854775808 | an error that begins with "ERR"       |
        | INCRBY {k}max 9223372036854775808  | an error that begins with "ERR"       |
        | GET {k}max                         | bulk "-9223372036854775808"           |
        | SET {k}3 " 1"                      | simple "OK"                           |
        | INCR {k}3                          | an error that begins with "ERR"       |
        | SET {k}3 007                       | simple "OK"                           |
        | INCR {k}3                          | an error that begins with "ERR"       |
        | SET {k}3 +1                        | simple "OK"                           |
        | INCR {k}3                          | an error that begins with "ERR"       |
        | INCRBY {k}3 0                      | an error that begins with "ERR"       |
        | GET {k}3                           | bulk "+1"                             |
        | SET {k}3 ""                        | simple "OK"                           |
        | DECR {k}3                          | an error that begins with "ERR"       |
        | SET {k}3 1.0                       | simple "OK"                           |
        | DECR {k}3                          | an error that begins with "ERR"       |
        | INCRBY {k}none 1.5                 | an error that begins with "ERR"       |
        | INCRBY {k}none ""                  | an error that begins with "ERR"       |
        | INCRBYFLOAT {k}none abc            | an error that begins with "ERR"       |
        | INCRBYFLOAT {k}none nan            | an error that begins with "ERR"       |
        | INCRBYFLOAT {k}none inf            | an error that begins with "ERR"       |
        | INCRBYFLOAT {k}none "1 "           | an error that begins with "ERR"       |
        | EXISTS {k}none                     | integer 0                             |
        | SET {k}4 5.0e3                     | simple "OK"                           |
        | INCRBYFLOAT {k}4 2.0e2             | bulk "5200"                           |
        | INCR {k}4                          | integer 5201                          |
        | INCRBYFLOAT {k}4 -0.50             | bulk "5200.5"                         |
        | INCR {k}4                          | an error that begins with "ERR"       |
        | INCRBYFLOAT {k}4 -5200.5           | bulk "0"                              |
        | INCRBYFLOAT {k}5 0.000001          | bulk "0.000001"                       |
        | INCRBYFLOAT {k}6 1e20              | bulk "100000000000000000000"          |
        | INCR {k}6                          | an error that begins with "ERR"       |
        | SET {k}7 17179869184               | simple "OK"                           |
        | INCRBYFLOAT {k}7 1.5               | bulk "17179869185.5"                  |
        | SET {k}8 12                        | simple "OK"                           |
        | APPEND {k}8 3                      | integer 3                             |
        | INCR {k}8                          | integer 124                           |
        | SETRANGE {k}8 0 9                  | integer 3                             |
        | DECR {k}8                          | integer 923                           |
        | GETRANGE {k}8 1 1                  | bulk "2"                              |
        | RPUSH {k}list 1                    | integer 1                             |
        | INCR {k}list                       | an error that begins with "WRONGTYPE" |
        | INCRBYFLOAT {k}list 1              | an error that begins with "WRONGTYPE" |
        | LRANGE {k}list 0 -1                | array [bulk "1"]                      |

    @id:distribution/values/2 @must @cmd:set @cmd:mset @cmd:setrange @cmd:getrange
    Scenario: Commands for strings reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                        | reply                                                        |
        | SETRANGE {k}1 5 ""             | integer 0                                                    |
        | EXISTS {k}1                    | integer 0                                                    |
        | APPEND {k}1 ""                 | integer 0                                                    |
        | EXISTS {k}1                    | integer 1                                                    |
        | APPEND {k}1 abc                | integer 3                                                    |
        | GETRANGE {k}1 -2 -1            | bulk "bc"                                                    |
        | GETRANGE {k}1 -100 1           | bulk "ab"                                                    |
        | GETRANGE {k}1 1 100            | bulk "bc"                                                    |
        | GETRANGE {k}1 2 1              | bulk ""                                                      |
        | GETRANGE {k}1 3 5              | bulk ""                                                      |
        | GETRANGE {k}1 -1 -3            | bulk ""                                                      |
        | GETRANGE {k}none 0 -1          | bulk ""                                                      |
        | SETRANGE {k}1 10 ""            | integer 3                                                    |
        | SETRANGE {k}1 5 x              | integer 6                                                    |
        | GET {k}1                       | bulk "abc\x00\x00x"                                          |
        | SETRANGE {k}1 -1 x             | an error that begins with "ERR"                              |
        | SETRANGE {k}1 536870911 xx     | an error that begins with "ERR"                              |
        | STRLEN {k}1                    | integer 6                                                    |
        | RPUSH {k}list a                | integer 1                                                    |
        | APPEND {k}list b               | an error that begins with "WRONGTYPE"                        |
        | SETRANGE {k}list 0 ""          | an error that begins with "WRONGTYPE"                        |
        | GETRANGE {k}list 0 0           | an error that begins with "WRONGTYPE"                        |
        | STRLEN {k}list                 | an error that begins with "WRONGTYPE"                        |
        | GETSET {k}list b               | an error that begins with "WRONGTYPE"                        |
        | SETNX {k}list b                | integer 0                                                    |
        | MGET {k}none {k}list {k}1 {k}1 | array [null, null, bulk "abc\x00\x00x", bulk "abc\x00\x00x"] |
        | LRANGE {k}list 0 -1            | array [bulk "a"]                                             |
        | MSETNX {k}2 a {k}list b        | integer 0                                                    |
        | EXISTS {k}2                    | integer 0                                                    |
        | MSETNX {k}2 a {k}2 b           | integer 1                                                    |
        | GET {k}2                       | bulk "b"                                                     |
        | MSET {k}2 c {k}3               | an error that begins with "ERR"                              |
        | MSETNX {k}3 c {k}4             | an error that begins with "ERR"                              |
        | GET {k}2                       | bulk "b"                                                     |
        | GETSET {k}5 a                  | null                                                         |
        | GETSET {k}5 b                  | bulk "a"                                                     |
        | SET {k}5 c NX                  | null                                                         |
        | SET {k}6 c XX                  | null                                                         |
        | SET {k}5 c NX XX               | an error that begins with "ERR"                              |
        | SET {k}5 c EX 0                | an error that begins with "ERR"                              |
        | SET {k}5 c EX -1               | an error that begins with "ERR"                              |
        | SET {k}5 c EX 1.5              | an error that begins with "ERR"                              |
        | SET {k}5 c EX                  | an error that begins with "ERR"                              |
        | SET {k}5 c EX 10 PX 10000      | an error that begins with "ERR"                              |
        | SET {k}5 c KEEPTTL EX 10       | an error that begins with "ERR"                              |
        | SETEX {k}5 0 c                 | an error that begins with "ERR"                              |
        | PSETEX {k}5 -1 c               | an error that begins with "ERR"                              |
        | MGET {k}5 {k}6                 | array [bulk "b", null]                                       |
        | SET {k}5 c px 1000000 xx       | simple "OK"                                                  |
        | TTL {k}5                       | integer from 900 to 1000                                     |
        | SET {k}5 d NX EX 5000          | null                                                         |
        | TTL {k}5                       | integer from 900 to 1000                                     |
        | SET {k}list b XX               | simple "OK"                                                  |
        | MSET {k}5 e {k}list f {k}5 g   | simple "OK"                                                  |
        | MGET {k}5 {k}list              | array [bulk "g", bulk "f"]                                   |
        | TTL {k}5                       | integer -1                                                   |

    @id:distribution/values/3 @must @since:6.2 @cmd:set @cmd:getex @cmd:getdel @cmd:copy
    Scenario: SET with GET, GETEX, GETDEL and COPY reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                    | reply                                 |
        | SET {k}1 a GET             | null                                  |
        | SET {k}1 b GET EX 1000     | bulk "a"                              |
        | SET {k}1 c KEEPTTL GET XX  | bulk "b"                              |
        | TTL {k}1                   | integer from 900 to 1000              |
        | SET {k}1 "" GET            | bulk "c"                              |
        | TTL {k}1                   | integer -1                            |
        | SET {k}none x XX GET       | null                                  |
        | EXISTS {k}none             | integer 0                             |
        | RPUSH {k}list a            | integer 1                             |
        | SET {k}list x GET          | an error that begins with "WRONGTYPE" |
        | SET {k}list x XX GET       | an error that begins with "WRONGTYPE" |
        | GETDEL {k}list             | an error that begins with "WRONGTYPE" |
        | GETEX {k}list              | an error that begins with "WRONGTYPE" |
        | GETEX {k}list EX 1000      | an error that begins with "WRONGTYPE" |
        | TTL {k}list                | integer -1                            |
        | LRANGE {k}list 0 -1        | array [bulk "a"]                      |
        | GETEX {k}1 PX 2000000      | bulk ""                               |
        | GETEX {k}1                 | bulk ""                               |
        | TTL {k}1                   | integer from 1900 to 2000             |
        | GETEX {k}1 EX 0            | an error that begins with "ERR"       |
        | GETEX {k}1 EX 10 PERSIST   | an error that begins with "ERR"       |
        | GETEX {k}1 PERSIST EX 10   | an error that begins with "ERR"       |
        | GETEX {k}1 EX 10 PX 10     | an error that begins with "ERR"       |
        | GETEX {k}1 KEEPTTL         | an error that begins with "ERR"       |
        | TTL {k}1                   | integer from 1900 to 2000             |
        | GETEX {k}1 PERSIST         | bulk ""                               |
        | TTL {k}1                   | integer -1                            |
        | GETEX {k}1 EXAT 1          | bulk ""                               |
        | GETEX {k}1 EX 100          | null                                  |
        | EXISTS {k}1                | integer 0                             |
        | SET {k}1 x EXAT 5000000000 | simple "OK"                           |
        | TTL {k}1                   | integer from 1000 to 5000000000       |
        | GETDEL {k}1                | bulk "x"                              |
        | GETDEL {k}1                | null                                  |
        | SET {k}2 a                 | simple "OK"                           |
        | SADD {k}3 a                | integer 1                             |
        | COPY {k}2 {k}3             | integer 0                             |
        | TYPE {k}3                  | simple "set"                          |
        | COPY {k}none {k}3 REPLACE  | integer 0                             |
        | COPY {k}2 {k}2             | an error that begins with "ERR"       |
        | COPY {k}2 {k}3 REPLACES    | an error that begins with "ERR"       |
        | TYPE {k}3                  | simple "set"                          |
        | EXPIRE {k}3 1000           | integer 1                             |
        | COPY {k}2 {k}3 REPLACE     | integer 1                             |
        | GET {k}3                   | bulk "a"                              |
        | TTL {k}3                   | integer -1                            |
        | HSET {k}4 a 1              | integer 1                             |
        | COPY {k}4 {k}5             | integer 1                             |
        | HSET {k}4 a 2 b 3          | integer 1                             |
        | HGETALL {k}5               | array [bulk "a", bulk "1"]            |

    @id:distribution/values/4 @must @cmd:setbit @cmd:bitcount @cmd:bitpos
    Scenario: SETBIT, BITCOUNT and BITPOS reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                             | reply                                 |
        | SETBIT {k}1 9 0                     | integer 0                             |
        | STRLEN {k}1                         | integer 2                             |
        | SETBIT {k}1 9 1                     | integer 0                             |
        | SETBIT {k}1 9 1                     | integer 1                             |
        | SETBIT {k}1 9 2                     | an error that begins with "ERR"       |
        | SETBIT {k}1 -1 1                    | an error that begins with "ERR"       |
        | SETBIT {k}1 4294967296 1            | an error that begins with "ERR"       |
        | GETBIT {k}1 4294967295              | integer 0                             |
        | GETBIT {k}none 0                    | integer 0                             |
        | GET {k}1                            | bulk "\x00@"                          |
        | SET {k}2 foobar                     | simple "OK"                           |
        | BITCOUNT {k}2                       | integer 26                            |
        | BITCOUNT {k}2 1 1                   | integer 6                             |
        | BITCOUNT {k}2 -2 -1                 | integer 7                             |
        | BITCOUNT {k}2 -1 -1                 | integer 4                             |
        | BITCOUNT {k}2 -1 -2                 | integer 0                             |
        | BITCOUNT {k}2 5 30                  | integer 4                             |
        | BITCOUNT {k}2 6 30                  | integer 0                             |
        | BITCOUNT {k}2 -100 0                | integer 4                             |
        | BITCOUNT {k}2 -100 -200             | integer 0                             |
        | BITCOUNT {k}2 0 9223372036854775807 | integer 26                            |
        | BITCOUNT {k}2 1 0                   | integer 0                             |
        | BITCOUNT {k}2 0 1 2                 | an error that begins with "ERR"       |
        | BITCOUNT {k}none 0 -1               | integer 0                             |
        | SETBIT {k}3 23 0                    | integer 0                             |
        | BITPOS {k}3 1                       | integer -1                            |
        | BITPOS {k}3 0                       | integer 0                             |
        | BITPOS {k}3 0 1                     | integer 8                             |
        | BITFIELD {k}3 SET u12 0 4095        | array [integer 0]                     |
        | BITPOS {k}3 0                       | integer 12                            |
        | BITPOS {k}3 1                       | integer 0                             |
        | BITPOS {k}3 1 1                     | integer 8                             |
        | BITPOS {k}3 1 2                     | integer -1                            |
        | BITPOS {k}3 0 2                     | integer 16                            |
        | BITPOS {k}3 0 0 0                   | integer -1                            |
        | BITPOS {k}3 0 -1 -1                 | integer 16                            |
        | BITPOS {k}3 0 1 0                   | integer -1                            |
        | BITPOS {k}3 0 3                     | integer -1                            |
        | BITPOS {k}3 2                       | an error that begins with "ERR"       |
        | BITFIELD {k}4 SET u16 0 65535       | array [integer 0]                     |
        | BITPOS {k}4 0                       | integer 16                            |
        | BITPOS {k}4 0 1                     | integer 16                            |
        | BITPOS {k}4 0 0 -1                  | integer -1                            |
        | BITPOS {k}4 0 0 5                   | integer -1                            |
        | BITPOS {k}4 1 -1                    | integer 8                             |
        | BITPOS {k}none 0                    | integer 0                             |
        | BITPOS {k}none 1                    | integer -1                            |
        | SETBIT {k}5 800 1                   | integer 0                             |
        | BITPOS {k}5 1                       | integer 800                           |
        | BITPOS {k}5 1 1 -2                  | integer -1                            |
        | RPUSH {k}list a                     | integer 1                             |
        | SETBIT {k}list 0 1                  | an error that begins with "WRONGTYPE" |
        | GETBIT {k}list 0                    | an error that begins with "WRONGTYPE" |
        | BITCOUNT {k}list                    | an error that begins with "WRONGTYPE" |
        | BITPOS {k}list 1                    | an error that begins with "WRONGTYPE" |
        | LRANGE {k}list 0 -1                 | array [bulk "a"]                      |

    @id:distribution/values/5 @must @cmd:bitfield @cmd:bitop
    Scenario: BITFIELD and BITOP reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                   | reply                                                        |
        | BITFIELD {k}1 GET u8 0                                                    | array [integer 0]                                            |
        | BITFIELD {k}1                                                             | array []                                                     |
        | EXISTS {k}1                                                               | integer 0                                                    |
        | BITFIELD {k}1 SET u8 0 255 GET i8 0 GET u4 4 GET i4 4                     | array [integer 0, integer -1, integer 15, integer -1]        |
        | BITFIELD {k}1 SET i8 #1 7 GET u16 0 GET u8 4 GET u8 1000                  | array [integer 0, integer 65287, integer 240, integer 0]     |
        | STRLEN {k}1                                                               | integer 2                                                    |
        | BITFIELD {k}1 INCRBY u8 0 2 OVERFLOW SAT INCRBY u8 0 300 INCRBY u8 0 1    | array [integer 1, integer 255, integer 255]                  |
        | BITFIELD {k}1 OVERFLOW SAT INCRBY u8 0 -300                               | array [integer 0]                                            |
        | BITFIELD {k}1 OVERFLOW FAIL INCRBY u8 0 -1 INCRBY u8 0 5 GET u8 0         | array [null, integer 5, integer 5]                           |
        | BITFIELD {k}1 OVERFLOW FAIL INCRBY u8 0 255 OVERFLOW WRAP INCRBY u8 0 255 | array [null, integer 4]                                      |
        | BITFIELD {k}1 SET i8 0 127 INCRBY i8 0 1 OVERFLOW SAT INCRBY i8 0 -1      | array [integer 4, integer -128, integer -128]                |
        | BITFIELD {k}1 OVERFLOW SAT SET i8 0 300 GET i8 0 SET i8 0 -300 GET i8 0   | array [integer -128, integer 127, integer 127, integer -128] |
        | BITFIELD {k}1 OVERFLOW FAIL SET u8 0 300 GET u8 0                         | array [null, integer 128]                                    |
        | BITFIELD {k}1 SET u8 0 300 GET u8 0                                       | array [integer 128, integer 44]                              |
        | BITFIELD {k}1 SET u8 0 -1 GET u8 0                                        | array [integer 44, integer 255]                              |
        | BITFIELD {k}2 SET i64 0 9223372036854775807 INCRBY i64 0 1                | array [integer 0, integer -9223372036854775808]              |
        | BITFIELD {k}2 OVERFLOW SAT INCRBY i64 0 -1 OVERFLOW FAIL INCRBY i64 0 -1  | array [integer -9223372036854775808, null]                   |
        | BITFIELD {k}3 SET u63 1 9223372036854775807 INCRBY u63 1 1 GET u1 0       | array [integer 0, integer 0, integer 0]                      |
        | BITFIELD {k}3 SET u8 0 1 GET u64 0                                        | an error that begins with "ERR"                              |
        | BITFIELD {k}3 SET u8 0 1 GET i65 0                                        | an error that begins with "ERR"                              |
        | BITFIELD {k}3 SET u8 0 1 GET u8 -1                                        | an error that begins with "ERR"                              |
        | BITFIELD {k}3 SET u8 0 1 OVERFLOW NEVER                                   | an error that begins with "ERR"                              |
        | BITFIELD {k}3 SET u8 0 1 SET u8 0 x                                       | an error that begins with "ERR"                              |
        | BITFIELD {k}3 SET u8 0 1 SET u8 0                                         | an error that begins with "ERR"                              |
        | BITFIELD {k}3 GET u8 0                                                    | array [integer 0]                                            |
        | SET {k}a abc                                                              | simple "OK"                                                  |
        | SET {k}b ab                                                               | simple "OK"                                                  |
        | BITOP AND {k}c {k}a {k}b                                                  | integer 3                                                    |
        | GET {k}c                                                                  | bulk "ab\x00"                                                |
        | BITOP OR {k}c {k}a {k}none {k}b                                           | integer 3                                                    |
        | GET {k}c                                                                  | bulk "abc"                                                   |
        | BITOP XOR {k}c {k}c {k}b                                                  | integer 3                                                    |
        | GET {k}c                                                                  | bulk "\x00\x00c"                                             |
        | BITOP NOT {k}c {k}a                                                       | integer 3                                                    |
        | GET {k}c                                                                  | bulk "\x9e\x9d\x9c"                                          |
        | BITOP NOT {k}c {k}c                                                       | integer 3                                                    |
        | GET {k}c                                                                  | bulk "abc"                                                   |
        | BITOP NOT {k}c {k}a {k}b                                                  | an error that begins with "ERR"                              |
        | BITOP NOR {k}c {k}a {k}b                                                  | an error that begins with "ERR"                              |
        | BITOP AND {k}c {k}a {k}none                                               | integer 3                                                    |
        | GET {k}c                                                                  | bulk "\x00\x00\x00"                                          |
        | RPUSH {k}list a                                                           | integer 1                                                    |
        | BITFIELD {k}list GET u8 0                                                 | an error that begins with "WRONGTYPE"                        |
        | BITFIELD {k}list SET u8 0 1                                               | an error that begins with "WRONGTYPE"                        |
        | BITOP OR {k}a {k}b {k}list                                                | an error that begins with "WRONGTYPE"                        |
        | GET {k}a                                                                  | bulk "abc"                                                   |
        | EXPIRE {k}list 1000                                                       | integer 1                                                    |
        | BITOP OR {k}list {k}a                                                     | integer 3                                                    |
        | GET {k}list                                                               | bulk "abc"                                                   |
        | TTL {k}list                                                               | integer -1                                                   |
        | BITOP OR {k}a {k}none {k}none                                             | integer 0                                                    |
        | EXISTS {k}a                                                               | integer 0                                                    |

    @id:distribution/values/6 @must @cmd:hset @cmd:hincrby @cmd:hincrbyfloat
    Scenario: Commands for hashes reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                             | reply                                 |
        | HSET {k}1 a 1 b 2 a 3               | integer 2                             |
        | HSET {k}1 a 4 c 5                   | integer 1                             |
        | HSET {k}1 a 9 b                     | an error that begins with "ERR"       |
        | HMSET {k}1 a 9 b                    | an error that begins with "ERR"       |
        | HMGET {k}1 a none a                 | array [bulk "4", null, bulk "4"]      |
        | HMGET {k}none a b                   | array [null, null]                    |
        | HGETALL {k}none                     | array []                              |
        | HSETNX {k}1 a 9                     | integer 0                             |
        | HSETNX {k}2 a 9                     | integer 1                             |
        | HGET {k}1 a                         | bulk "4"                              |
        | HDEL {k}1 c c none                  | integer 1                             |
        | HLEN {k}1                           | integer 2                             |
        | HSET {k}1 e "" "" x                 | integer 2                             |
        | HMGET {k}1 e ""                     | array [bulk "", bulk "x"]             |
        | HEXISTS {k}1 e                      | integer 1                             |
        | HSTRLEN {k}1 e                      | integer 0                             |
        | HSTRLEN {k}1 none                   | integer 0                             |
        | HSTRLEN {k}none a                   | integer 0                             |
        | HINCRBY {k}1 e 1                    | an error that begins with "ERR"       |
        | HINCRBY {k}1 a 9223372036854775807  | an error that begins with "ERR"       |
        | HINCRBY {k}1 a -5                   | integer -1                            |
        | HINCRBY {k}1 a -9223372036854775807 | integer -9223372036854775808          |
        | HINCRBY {k}1 a -1                   | an error that begins with "ERR"       |
        | HGET {k}1 a                         | bulk "-9223372036854775808"           |
        | HINCRBY {k}1 new 1.5                | an error that begins with "ERR"       |
        | HEXISTS {k}1 new                    | integer 0                             |
        | HINCRBY {k}1 new -5                 | integer -5                            |
        | HSET {k}1 s " 1"                    | integer 1                             |
        | HINCRBY {k}1 s 1                    | an error that begins with "ERR"       |
        | HINCRBYFLOAT {k}1 s 1               | an error that begins with "ERR"       |
        | HGET {k}1 s                         | bulk " 1"                             |
        | HSET {k}1 f 5.0e3                   | integer 1                             |
        | HINCRBYFLOAT {k}1 f 2.0e2           | bulk "5200"                           |
        | HINCRBY {k}1 f 1                    | integer 5201                          |
        | HINCRBYFLOAT {k}1 f 0.250           | bulk "5201.25"                        |
        | HINCRBY {k}1 f 1                    | an error that begins with "ERR"       |
        | HSET {k}1 g 17179869184             | integer 1                             |
        | HINCRBYFLOAT {k}1 g 1.5             | bulk "17179869185.5"                  |
        | HINCRBYFLOAT {k}none f nan          | an error that begins with "ERR"       |
        | HINCRBYFLOAT {k}none f inf          | an error that begins with "ERR"       |
        | HINCRBYFLOAT {k}none f abc          | an error that begins with "ERR"       |
        | HINCRBY {k}none f abc               | an error that begins with "ERR"       |
        | EXISTS {k}none                      | integer 0                             |
        | HINCRBYFLOAT {k}3 f -0.50           | bulk "-0.5"                           |
        | HDEL {k}3 f f                       | integer 1                             |
        | EXISTS {k}3                         | integer 0                             |
        | HSCAN {k}none 0                     | array [bulk "0", array []]            |
        | RPUSH {k}list a                     | integer 1                             |
        | HSET {k}list a 1                    | an error that begins with "WRONGTYPE" |
        | HSETNX {k}list a 1                  | an error that begins with "WRONGTYPE" |
        | HINCRBY {k}list a 1                 | an error that begins with "WRONGTYPE" |
        | HMGET {k}list a                     | an error that begins with "WRONGTYPE" |
        | HDEL {k}list a                      | an error that begins with "WRONGTYPE" |
        | LRANGE {k}list 0 -1                 | array [bulk "a"]                      |

    @id:distribution/values/7 @must @needs:hexpire @cmd:hexpire @cmd:httl @cmd:hpersist
    Scenario: Commands for the time to live of hash fields reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                | reply                                                            |
        | HSET {k}1 a 1 b 2 c 3 d 4                                              | integer 4                                                        |
        | HEXPIRE {k}1 1000 FIELDS 3 a none a                                    | array [integer 1, integer -2, integer 1]                         |
        | HTTL {k}1 FIELDS 2 b none                                              | array [integer -1, integer -2]                                   |
        | EVAL "return redis.call('HTTL', KEYS[1], 'FIELDS', 1, 'a')[1]" 1 {k}1  | integer from 900 to 1000                                         |
        | EVAL "return redis.call('HPTTL', KEYS[1], 'FIELDS', 1, 'a')[1]" 1 {k}1 | integer from 900000 to 1000000                                   |
        | HTTL {k}none FIELDS 2 a b                                              | array [integer -2, integer -2]                                   |
        | HEXPIRE {k}none 1000 FIELDS 1 a                                        | array [integer -2]                                               |
        | HPERSIST {k}none FIELDS 1 a                                            | array [integer -2]                                               |
        | EXISTS {k}none                                                         | integer 0                                                        |
        | HSET {k}1 a 5                                                          | integer 0                                                        |
        | HTTL {k}1 FIELDS 1 a                                                   | array [integer -1]                                               |
        | HEXPIREAT {k}1 5000000000 FIELDS 2 a b                                 | array [integer 1, integer 1]                                     |
        | HINCRBY {k}1 a 1                                                       | integer 6                                                        |
        | HINCRBYFLOAT {k}1 b 0.5                                                | bulk "2.5"                                                       |
        | HSETNX {k}1 a 9                                                        | integer 0                                                        |
        | HSET {k}1 c 9                                                          | integer 0                                                        |
        | HEXPIRETIME {k}1 FIELDS 3 a b c                                        | array [integer 5000000000, integer 5000000000, integer -1]       |
        | HMSET {k}1 b 7                                                         | simple "OK"                                                      |
        | HDEL {k}1 a                                                            | integer 1                                                        |
        | HSET {k}1 a 1                                                          | integer 1                                                        |
        | HPEXPIRETIME {k}1 FIELDS 2 a b                                         | array [integer -1, integer -1]                                   |
        | HPEXPIREAT {k}1 5000000000000 XX FIELDS 1 a                            | array [integer 0]                                                |
        | HPEXPIREAT {k}1 5000000000000 GT FIELDS 1 a                            | array [integer 0]                                                |
        | HPEXPIREAT {k}1 5000000000000 LT FIELDS 1 a                            | array [integer 1]                                                |
        | HPEXPIREAT {k}1 6000000000000 NX FIELDS 2 a b                          | array [integer 0, integer 1]                                     |
        | HPEXPIREAT {k}1 5000000000000 GT FIELDS 2 a b                          | array [integer 0, integer 0]                                     |
        | HPEXPIREAT {k}1 5000000000000 LT FIELDS 2 a b                          | array [integer 0, integer 1]                                     |
        | HPEXPIREAT {k}1 5500000000999 GT FIELDS 2 a b                          | array [integer 1, integer 1]                                     |
        | HPEXPIRETIME {k}1 FIELDS 3 a b c                                       | array [integer 5500000000999, integer 5500000000999, integer -1] |
        | HEXPIRETIME {k}1 FIELDS 1 a                                            | array [integer 5500000001]                                       |
        | HEXPIREAT {k}1 1 GT FIELDS 1 a                                         | array [integer 0]                                                |
        | HEXPIREAT {k}1 1 NX FIELDS 1 a                                         | array [integer 0]                                                |
        | HPERSIST {k}1 FIELDS 4 b c none b                                      | array [integer 1, integer -1, integer -2, integer -1]            |
        | HEXPIRE {k}1 1000 FIELDS 2 c                                           | an error that begins with "ERR"                                  |
        | HEXPIRE {k}1 1000 FIELDS 1 c d                                         | an error that begins with "ERR"                                  |
        | HEXPIRE {k}1 1000 FIELDS 0                                             | an error that begins with "ERR"                                  |
        | HEXPIRE {k}1 1000 NX XX FIELDS 1 c                                     | an error that begins with "ERR"                                  |
        | HEXPIRE {k}1 -1 FIELDS 1 c                                             | an error that begins with "ERR"                                  |
        | HEXPIRE {k}1 1.5 FIELDS 1 c                                            | an error that begins with "ERR"                                  |
        | HEXPIRE {k}1 9223372036854775807 FIELDS 1 c                            | an error that begins with "ERR"                                  |
        | HTTL {k}1 FIELDS 2 c d                                                 | array [integer -1, integer -1]                                   |
        | TTL {k}1                                                               | integer -1                                                       |
        | COPY {k}1 {k}2                                                         | integer 1                                                        |
        | RENAME {k}2 {k}3                                                       | simple "OK"                                                      |
        | HPEXPIRETIME {k}3 FIELDS 2 a b                                         | array [integer 5500000000999, integer -1]                        |
        | HEXPIRE {k}1 0 FIELDS 3 a none a                                       | array [integer 2, integer -2, integer -2]                        |
        | HLEN {k}1                                                              | integer 3                                                        |
        | HPEXPIREAT {k}1 1 FIELDS 2 b c                                         | array [integer 2, integer 2]                                     |
        | HGETALL {k}1                                                           | array [bulk "d", bulk "4"]                                       |
        | HEXPIREAT {k}1 1 FIELDS 1 d                                            | array [integer 2]                                                |
        | EXISTS {k}1                                                            | integer 0                                                        |
        | RPUSH {k}list a                                                        | integer 1                                                        |
        | HEXPIRE {k}list 1000 FIELDS 1 a                                        | an error that begins with "WRONGTYPE"                            |
        | HTTL {k}list FIELDS 1 a                                                | an error that begins with "WRONGTYPE"                            |
        | HPERSIST {k}list FIELDS 1 a                                            | an error that begins with "WRONGTYPE"                            |
        | TTL {k}list                                                            | integer -1                                                       |

    @id:distribution/values/8 @must @cmd:lset @cmd:linsert @cmd:lrem @cmd:ltrim
    Scenario: Commands for lists reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                    | reply                                                                                            |
        | LPUSH {k}1 c b a           | integer 3                                                                                        |
        | RPUSH {k}1 d e             | integer 5                                                                                        |
        | LINDEX {k}1 -5             | bulk "a"                                                                                         |
        | LINDEX {k}1 -6             | null                                                                                             |
        | LINDEX {k}1 5              | null                                                                                             |
        | LRANGE {k}1 -2 -1          | array [bulk "d", bulk "e"]                                                                       |
        | LRANGE {k}1 -100 1         | array [bulk "a", bulk "b"]                                                                       |
        | LRANGE {k}1 3 100          | array [bulk "d", bulk "e"]                                                                       |
        | LRANGE {k}1 -1 -2          | array []                                                                                         |
        | LRANGE {k}1 5 9            | array []                                                                                         |
        | LSET {k}1 -1 E             | simple "OK"                                                                                      |
        | LSET {k}1 5 x              | an error that begins with "ERR"                                                                  |
        | LSET {k}1 -6 x             | an error that begins with "ERR"                                                                  |
        | LSET {k}none 0 x           | an error that begins with "ERR"                                                                  |
        | LINSERT {k}1 BEFORE a 0    | integer 6                                                                                        |
        | LINSERT {k}1 after E f     | integer 7                                                                                        |
        | LINSERT {k}1 BEFORE e x    | integer -1                                                                                       |
        | LINSERT {k}none BEFORE a b | integer 0                                                                                        |
        | LINSERT {k}1 BETWEEN a b   | an error that begins with "ERR"                                                                  |
        | LPUSHX {k}none a b         | integer 0                                                                                        |
        | RPUSHX {k}1 g h            | integer 9                                                                                        |
        | LRANGE {k}1 0 -1           | array [bulk "0", bulk "a", bulk "b", bulk "c", bulk "d", bulk "E", bulk "f", bulk "g", bulk "h"] |
        | LTRIM {k}1 1 -3            | simple "OK"                                                                                      |
        | LRANGE {k}1 0 -1           | array [bulk "a", bulk "b", bulk "c", bulk "d", bulk "E", bulk "f"]                               |
        | LTRIM {k}1 -3 100          | simple "OK"                                                                                      |
        | LRANGE {k}1 0 -1           | array [bulk "d", bulk "E", bulk "f"]                                                             |
        | LTRIM {k}1 0 -4            | simple "OK"                                                                                      |
        | EXISTS {k}1                | integer 0                                                                                        |
        | RPUSH {k}1 a b c           | integer 3                                                                                        |
        | LTRIM {k}1 3 -1            | simple "OK"                                                                                      |
        | EXISTS {k}1 {k}none        | integer 0                                                                                        |
        | RPUSH {k}2 a b a c a b a   | integer 7                                                                                        |
        | LREM {k}2 -2 a             | integer 2                                                                                        |
        | LRANGE {k}2 0 -1           | array [bulk "a", bulk "b", bulk "a", bulk "c", bulk "b"]                                         |
        | LREM {k}2 1 b              | integer 1                                                                                        |
        | LREM {k}2 0 x              | integer 0                                                                                        |
        | LRANGE {k}2 0 -1           | array [bulk "a", bulk "a", bulk "c", bulk "b"]                                                   |
        | LREM {k}2 -5 a             | integer 2                                                                                        |
        | LREM {k}2 0 c              | integer 1                                                                                        |
        | LREM {k}2 9 b              | integer 1                                                                                        |
        | EXISTS {k}2                | integer 0                                                                                        |
        | RPUSH {k}3 02 1 2          | integer 3                                                                                        |
        | LREM {k}3 1 2              | integer 1                                                                                        |
        | RPOPLPUSH {k}3 {k}3        | bulk "1"                                                                                         |
        | LRANGE {k}3 0 -1           | array [bulk "1", bulk "02"]                                                                      |
        | SET {k}4 x                 | simple "OK"                                                                                      |
        | RPOPLPUSH {k}3 {k}4        | an error that begins with "WRONGTYPE"                                                            |
        | RPOPLPUSH {k}none {k}4     | null                                                                                             |
        | RPOPLPUSH {k}4 {k}3        | an error that begins with "WRONGTYPE"                                                            |
        | RPUSH {k}4 a               | an error that begins with "WRONGTYPE"                                                            |
        | LPUSHX {k}4 a              | an error that begins with "WRONGTYPE"                                                            |
        | LSET {k}4 0 a              | an error that begins with "WRONGTYPE"                                                            |
        | LPOP {k}4                  | an error that begins with "WRONGTYPE"                                                            |
        | GET {k}4                   | bulk "x"                                                                                         |
        | LRANGE {k}3 0 -1           | array [bulk "1", bulk "02"]                                                                      |

    @id:distribution/values/9 @must @since:6.2 @cmd:lpos @cmd:lmove @cmd:lpop
    Scenario: LPOS, LMOVE and LPOP with a count reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                      | reply                                   |
        | RPUSH {k}1 a b c 1 2 3 c c   | integer 8                               |
        | LPOS {k}1 c                  | integer 2                               |
        | LPOS {k}1 c RANK 2           | integer 6                               |
        | LPOS {k}1 c RANK -1          | integer 7                               |
        | LPOS {k}1 c RANK -3          | integer 2                               |
        | LPOS {k}1 c RANK 4           | null                                    |
        | LPOS {k}1 c RANK -4          | null                                    |
        | LPOS {k}1 c COUNT 1          | array [integer 2]                       |
        | LPOS {k}1 c COUNT 0          | array [integer 2, integer 6, integer 7] |
        | LPOS {k}1 c COUNT 0 RANK 2   | array [integer 6, integer 7]            |
        | LPOS {k}1 c RANK -2 COUNT 5  | array [integer 6, integer 2]            |
        | LPOS {k}1 c RANK 5 COUNT 10  | array []                                |
        | LPOS {k}1 c MAXLEN 2         | null                                    |
        | LPOS {k}1 c MAXLEN 3         | integer 2                               |
        | LPOS {k}1 a RANK -1 MAXLEN 7 | null                                    |
        | LPOS {k}1 a RANK -1 MAXLEN 8 | integer 0                               |
        | LPOS {k}1 c COUNT 0 MAXLEN 7 | array [integer 2, integer 6]            |
        | LPOS {k}1 c RANK 0           | an error that begins with "ERR"         |
        | LPOS {k}1 c COUNT -1         | an error that begins with "ERR"         |
        | LPOS {k}1 c MAXLEN -1        | an error that begins with "ERR"         |
        | LPOS {k}none c               | null                                    |
        | LPOS {k}none c COUNT 2       | array []                                |
        | LPOP {k}1 2                  | array [bulk "a", bulk "b"]              |
        | RPOP {k}1 2                  | array [bulk "c", bulk "c"]              |
        | LPOP {k}1 1                  | array [bulk "c"]                        |
        | LPOP {k}1 -1                 | an error that begins with "ERR"         |
        | LPOP {k}1 x                  | an error that begins with "ERR"         |
        | LPOP {k}1 1 1                | an error that begins with "ERR"         |
        | LPOP {k}none                 | null                                    |
        | LPOP {k}none 2               | null array                              |
        | RPOP {k}1 100                | array [bulk "3", bulk "2", bulk "1"]    |
        | EXISTS {k}1                  | integer 0                               |
        | RPUSH {k}2 a b c             | integer 3                               |
        | LMOVE {k}2 {k}2 LEFT RIGHT   | bulk "a"                                |
        | LMOVE {k}2 {k}2 RIGHT RIGHT  | bulk "a"                                |
        | LRANGE {k}2 0 -1             | array [bulk "b", bulk "c", bulk "a"]    |
        | LMOVE {k}2 {k}3 LEFT UP      | an error that begins with "ERR"         |
        | LMOVE {k}none {k}3 LEFT LEFT | null                                    |
        | EXISTS {k}3                  | integer 0                               |
        | SET {k}4 x                   | simple "OK"                             |
        | LMOVE {k}2 {k}4 LEFT LEFT    | an error that begins with "WRONGTYPE"   |
        | LMOVE {k}none {k}4 LEFT LEFT | null                                    |
        | LMOVE {k}4 {k}2 LEFT LEFT    | an error that begins with "WRONGTYPE"   |
        | LPOS {k}4 x                  | an error that begins with "WRONGTYPE"   |
        | LPOP {k}4 1                  | an error that begins with "WRONGTYPE"   |
        | GET {k}4                     | bulk "x"                                |
        | LRANGE {k}2 0 -1             | array [bulk "b", bulk "c", bulk "a"]    |
        | LMOVE {k}2 {k}3 right left   | bulk "a"                                |
        | LMOVE {k}2 {k}3 LEFT LEFT    | bulk "b"                                |
        | LMOVE {k}2 {k}3 LEFT RIGHT   | bulk "c"                                |
        | LRANGE {k}3 0 -1             | array [bulk "b", bulk "a", bulk "c"]    |
        | EXISTS {k}2                  | integer 0                               |

    @id:distribution/values/10 @must @cmd:smove @cmd:sinterstore @cmd:sdiffstore @cmd:srandmember
    Scenario: Commands for sets reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                          | reply                                 |
        | SADD {k}1 1 2 2 3 02             | integer 4                             |
        | SREM {k}1 02 02 none             | integer 1                             |
        | SISMEMBER {k}1 02                | integer 0                             |
        | SISMEMBER {k}none a              | integer 0                             |
        | SMOVE {k}1 {k}2 1                | integer 1                             |
        | SMOVE {k}1 {k}2 1                | integer 0                             |
        | SMOVE {k}1 {k}1 2                | integer 1                             |
        | SMOVE {k}1 {k}1 1                | integer 0                             |
        | SADD {k}2 2                      | integer 1                             |
        | SMOVE {k}1 {k}2 2                | integer 1                             |
        | SCARD {k}2                       | integer 2                             |
        | SET {k}s x                       | simple "OK"                           |
        | SMOVE {k}1 {k}s 3                | an error that begins with "WRONGTYPE" |
        | SMOVE {k}none {k}s 3             | integer 0                             |
        | SMOVE {k}s {k}1 x                | an error that begins with "WRONGTYPE" |
        | SMEMBERS {k}1                    | array [bulk "3"]                      |
        | SMOVE {k}1 {k}2 3                | integer 1                             |
        | EXISTS {k}1                      | integer 0                             |
        | SADD {k}a 1 2                    | integer 2                             |
        | SADD {k}b 2 3                    | integer 2                             |
        | SINTER {k}a {k}b                 | array [bulk "2"]                      |
        | SINTER {k}a {k}none              | array []                              |
        | SDIFF {k}a {k}b                  | array [bulk "1"]                      |
        | SDIFF {k}a {k}none {k}a          | array []                              |
        | SDIFF {k}none {k}a               | array []                              |
        | SUNION {k}a {k}b {k}a {k}none    | array of 3                            |
        | SDIFF {k}a {k}s                  | an error that begins with "WRONGTYPE" |
        | SUNION {k}none {k}s              | an error that begins with "WRONGTYPE" |
        | SINTERSTORE {k}s {k}a {k}b       | integer 1                             |
        | SMEMBERS {k}s                    | array [bulk "2"]                      |
        | SDIFFSTORE {k}a {k}a {k}b        | integer 1                             |
        | SMEMBERS {k}a                    | array [bulk "1"]                      |
        | RPUSH {k}l a                     | integer 1                             |
        | SINTERSTORE {k}l {k}a {k}none    | integer 0                             |
        | EXISTS {k}l                      | integer 0                             |
        | SET {k}l a                       | simple "OK"                           |
        | SDIFFSTORE {k}l {k}a {k}a        | integer 0                             |
        | EXISTS {k}l                      | integer 0                             |
        | HSET {k}l a 1                    | integer 1                             |
        | SUNIONSTORE {k}b {k}a {k}l       | an error that begins with "WRONGTYPE" |
        | SINTERSTORE {k}b {k}none {k}l    | an error that begins with "WRONGTYPE" |
        | SDIFFSTORE {k}b {k}a {k}l        | an error that begins with "WRONGTYPE" |
        | SCARD {k}b                       | integer 2                             |
        | SUNIONSTORE {k}l {k}none {k}none | integer 0                             |
        | EXISTS {k}l                      | integer 0                             |
        | SRANDMEMBER {k}b -10             | array of 10                           |
        | SRANDMEMBER {k}b 10              | array of 2                            |
        | SRANDMEMBER {k}b 0               | array []                              |
        | SRANDMEMBER {k}none              | null                                  |
        | SRANDMEMBER {k}none -5           | array []                              |
        | SRANDMEMBER {k}b 1 1             | an error that begins with "ERR"       |
        | SPOP {k}none                     | null                                  |
        | SPOP {k}none 2                   | array []                              |
        | SPOP {k}b 0                      | array []                              |
        | SPOP {k}b -1                     | an error that begins with "ERR"       |
        | SPOP {k}b 100                    | array of 2                            |
        | EXISTS {k}b                      | integer 0                             |

    @id:distribution/values/11 @must @cmd:renamenx @cmd:touch @cmd:unlink @cmd:expire @cmd:sort
    Scenario: RENAMENX, TOUCH, UNLINK, EXPIRE and SORT reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                            | reply                                                                |
        | SET {k}1 a                         | simple "OK"                                                          |
        | SADD {k}2 b                        | integer 1                                                            |
        | RENAMENX {k}1 {k}2                 | integer 0                                                            |
        | RENAMENX {k}1 {k}1                 | integer 0                                                            |
        | RENAMENX {k}none {k}1              | an error that begins with "ERR"                                      |
        | RENAME {k}none {k}1                | an error that begins with "ERR"                                      |
        | RENAME {k}none {k}none             | an error that begins with "ERR"                                      |
        | RENAME {k}1 {k}1                   | simple "OK"                                                          |
        | EXISTS {k}1 {k}1 {k}none {k}2      | integer 3                                                            |
        | TOUCH {k}1 {k}1 {k}none            | integer 2                                                            |
        | UNLINK {k}2 {k}2 {k}none           | integer 1                                                            |
        | RENAMENX {k}1 {k}2                 | integer 1                                                            |
        | GET {k}2                           | bulk "a"                                                             |
        | DEL {k}1 {k}2 {k}2                 | integer 1                                                            |
        | TYPE {k}2                          | simple "none"                                                        |
        | TTL {k}2                           | integer -2                                                           |
        | PERSIST {k}2                       | integer 0                                                            |
        | EXPIRE {k}2 10                     | integer 0                                                            |
        | SET {k}3 a                         | simple "OK"                                                          |
        | PERSIST {k}3                       | integer 0                                                            |
        | EXPIRE {k}3 1.5                    | an error that begins with "ERR"                                      |
        | EXPIRE {k}3 ""                     | an error that begins with "ERR"                                      |
        | TTL {k}3                           | integer -1                                                           |
        | RPUSH {k}4 10 9 2 1 3 10           | integer 6                                                            |
        | SORT {k}4                          | array [bulk "1", bulk "2", bulk "3", bulk "9", bulk "10", bulk "10"] |
        | SORT {k}4 ALPHA DESC               | array [bulk "9", bulk "3", bulk "2", bulk "10", bulk "10", bulk "1"] |
        | SORT {k}4 LIMIT 1 2 DESC           | array [bulk "10", bulk "9"]                                          |
        | SORT {k}4 LIMIT 4 100              | array [bulk "10", bulk "10"]                                         |
        | SORT {k}4 LIMIT 6 1                | array []                                                             |
        | SORT {k}4 LIMIT 0 0                | array []                                                             |
        | SORT {k}4 LIMIT 2 -1               | array [bulk "3", bulk "9", bulk "10", bulk "10"]                     |
        | SORT {k}4 BY nosort                | array [bulk "10", bulk "9", bulk "2", bulk "1", bulk "3", bulk "10"] |
        | SORT {k}4 DESC BY nosort LIMIT 1 2 | array [bulk "3", bulk "1"]                                           |
        | SORT {k}4 LIMIT 1                  | an error that begins with "ERR"                                      |
        | SORT {k}4 LIMIT 1 x                | an error that begins with "ERR"                                      |
        | RPUSH {k}5 1.5 1e1 -1              | integer 3                                                            |
        | SORT {k}5                          | array [bulk "-1", bulk "1.5", bulk "1e1"]                            |
        | RPUSH {k}5 b                       | integer 4                                                            |
        | SORT {k}5 STORE {k}4               | an error that begins with "ERR"                                      |
        | SORT {k}3                          | an error that begins with "WRONGTYPE"                                |
        | SORT {k}3 STORE {k}4               | an error that begins with "WRONGTYPE"                                |
        | LLEN {k}4                          | integer 6                                                            |
        | SORT {k}5 ALPHA STORE {k}3         | integer 4                                                            |
        | LRANGE {k}3 0 -1                   | array [bulk "-1", bulk "1.5", bulk "1e1", bulk "b"]                  |
        | SORT {k}4 LIMIT 9 9 STORE {k}3     | integer 0                                                            |
        | EXISTS {k}3                        | integer 0                                                            |
        | SORT {k}none                       | array []                                                             |
        | SORT {k}4 LIMIT 0 2 STORE {k}4     | integer 2                                                            |
        | LRANGE {k}4 0 -1                   | array [bulk "1", bulk "2"]                                           |
        | ZADD {k}6 3 a 2 b 1 c              | integer 3                                                            |
        | SORT {k}6                          | an error that begins with "ERR"                                      |
        | SORT {k}6 ALPHA                    | array [bulk "a", bulk "b", bulk "c"]                                 |
        | SORT {k}6 BY nosort                | array [bulk "c", bulk "b", bulk "a"]                                 |
        | SORT {k}6 BY nosort DESC LIMIT 1 5 | array [bulk "b", bulk "c"]                                           |

    @id:distribution/values/12 @must @since:7.0 @cmd:expire @cmd:lmpop @cmd:sintercard @cmd:bitcount
    Scenario: Commands and options that are new in Redis 7.0 reply as documented at the limits
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                            | reply                                           |
        | SET {k}1 a                         | simple "OK"                                     |
        | EXPIRE {k}1 1000 XX                | integer 0                                       |
        | EXPIRE {k}1 1000 GT                | integer 0                                       |
        | EXPIRE {k}1 1000 LT                | integer 1                                       |
        | EXPIRE {k}1 2000 NX                | integer 0                                       |
        | EXPIRE {k}1 2000 LT                | integer 0                                       |
        | EXPIRE {k}1 500 GT                 | integer 0                                       |
        | TTL {k}1                           | integer from 900 to 1000                        |
        | EXPIRE {k}1 2000 XX GT             | integer 1                                       |
        | EXPIRE {k}1 500 NX XX              | an error that begins with "ERR"                 |
        | EXPIRE {k}1 500 GT LT              | an error that begins with "ERR"                 |
        | TTL {k}1                           | integer from 1900 to 2000                       |
        | EXPIRE {k}1 -1 GT                  | integer 0                                       |
        | EXPIRE {k}1 -1 NX                  | integer 0                                       |
        | SET {k}1 b NX GET                  | bulk "a"                                        |
        | SET {k}2 b NX GET                  | null                                            |
        | MGET {k}1 {k}2                     | array [bulk "a", bulk "b"]                      |
        | EXPIREAT {k}1 5000000000           | integer 1                                       |
        | EXPIREAT {k}1 5000000000 GT        | integer 0                                       |
        | EXPIREAT {k}1 5000000000 LT        | integer 0                                       |
        | PEXPIRETIME {k}1                   | integer 5000000000000                           |
        | EXPIRETIME {k}2                    | integer -1                                      |
        | EXPIRETIME {k}none                 | integer -2                                      |
        | EXPIRE {k}1 9223372036854775807    | an error that begins with "ERR"                 |
        | EXPIRE {k}1 -1 LT                  | integer 1                                       |
        | EXISTS {k}1                        | integer 0                                       |
        | RPUSH {k}3 a b c d                 | integer 4                                       |
        | LMPOP 2 {k}none {k}3 LEFT          | array [bulk "{k}3", array [bulk "a"]]           |
        | LMPOP 2 {k}3 {k}none RIGHT COUNT 2 | array [bulk "{k}3", array [bulk "d", bulk "c"]] |
        | LMPOP 1 {k}none LEFT COUNT 2       | null array                                      |
        | LMPOP 1 {k}3 LEFT COUNT 0          | an error that begins with "ERR"                 |
        | LMPOP 0 {k}3 LEFT                  | an error that begins with "ERR"                 |
        | LMPOP 2 {k}2 {k}3 LEFT             | an error that begins with "WRONGTYPE"           |
        | LMPOP 2 {k}3 {k}2 LEFT COUNT 100   | array [bulk "{k}3", array [bulk "b"]]           |
        | EXISTS {k}3                        | integer 0                                       |
        | SADD {k}4 1 2 3                    | integer 3                                       |
        | SADD {k}5 2 3 4                    | integer 3                                       |
        | SINTERCARD 2 {k}4 {k}5             | integer 2                                       |
        | SINTERCARD 2 {k}4 {k}5 LIMIT 1     | integer 1                                       |
        | SINTERCARD 2 {k}4 {k}5 LIMIT 0     | integer 2                                       |
        | SINTERCARD 2 {k}4 {k}5 LIMIT 9     | integer 2                                       |
        | SINTERCARD 2 {k}4 {k}none          | integer 0                                       |
        | SINTERCARD 1 {k}4 LIMIT 2          | integer 2                                       |
        | SINTERCARD 2 {k}4 {k}5 LIMIT -1    | an error that begins with "ERR"                 |
        | SINTERCARD 1 {k}4 {k}5             | an error that begins with "ERR"                 |
        | SINTERCARD 0 {k}4                  | an error that begins with "ERR"                 |
        | SINTERCARD 2 {k}none {k}2          | an error that begins with "WRONGTYPE"           |
        | SET {k}6 foobar                    | simple "OK"                                     |
        | BITCOUNT {k}6 5 30 BIT             | integer 17                                      |
        | BITCOUNT {k}6 -8 -1 BIT            | integer 4                                       |
        | BITCOUNT {k}6 40 1000 BIT          | integer 4                                       |
        | BITCOUNT {k}6 1 1 BYTE             | integer 6                                       |
        | BITPOS {k}6 1 3 15 BIT             | integer 5                                       |
        | BITPOS {k}6 0 -3 -1 BIT            | integer 45                                      |
        | BITPOS {k}6 1 3 3 BIT              | integer -1                                      |
        | BITPOS {k}6 0 1 2 BIT              | integer -1                                      |
        | BITPOS {k}6 1 BIT                  | an error that begins with "ERR"                 |
        | LCS {k}6 {k}2                      | bulk "b"                                        |
        | LCS {k}6 {k}2 LEN                  | integer 1                                       |
        | LCS {k}6 {k}none                   | bulk ""                                         |

    @id:distribution/values/13 @must @since:8.0 @cmd:sort
    Scenario: SORT reads keys of the same slot by patterns
      Before Redis 7.4 a cluster refused all patterns.

      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                            | reply                                                                                |
        | RPUSH {k}1 1 2 3 4                                 | integer 4                                                                            |
        | MSET {k}w1 3 {k}w2 1 {k}w3 2 {k}n1 one {k}n3 three | simple "OK"                                                                          |
        | SORT {k}1 BY {k}w*                                 | array [bulk "4", bulk "2", bulk "3", bulk "1"]                                       |
        | SORT {k}1 BY {k}w* DESC LIMIT 1 2                  | array [bulk "3", bulk "2"]                                                           |
        | SORT {k}1 BY {k}w* GET # GET {k}n*                 | array [bulk "4", null, bulk "2", null, bulk "3", bulk "three", bulk "1", bulk "one"] |
        | SORT {k}1 GET {k}n* GET {k}w* LIMIT 0 2            | array [bulk "one", bulk "3", null, bulk "1"]                                         |
        | SORT {k}1 BY {k}w* GET {k}n* STORE {k}2            | integer 4                                                                            |
        | LRANGE {k}2 0 -1                                   | array [bulk "", bulk "", bulk "three", bulk "one"]                                   |
        | SORT {k}1 DESC GET #                               | array [bulk "4", bulk "3", bulk "2", bulk "1"]                                       |
        | SORT {k}1 BY {k}n* ALPHA                           | array [bulk "2", bulk "4", bulk "1", bulk "3"]                                       |
        | SORT {k}1 BY {k}n*                                 | an error that begins with "ERR"                                                      |
        | HSET {k}h1 a 9 b x                                 | integer 2                                                                            |
        | HSET {k}h2 a 8                                     | integer 1                                                                            |
        | HSET {k}h3 a 7                                     | integer 1                                                                            |
        | HSET {k}h4 a 7                                     | integer 1                                                                            |
        | SORT {k}1 BY {k}h*->a                              | array [bulk "3", bulk "4", bulk "2", bulk "1"]                                       |
        | SORT {k}1 BY {k}h*->a GET {k}h*->b LIMIT 2 2       | array [null, bulk "x"]                                                               |
        | SORT {k}1 BY {k}h*->none DESC                      | array [bulk "4", bulk "3", bulk "2", bulk "1"]                                       |
        | SORT {k}1 BY {k}h* DESC                            | array [bulk "4", bulk "3", bulk "2", bulk "1"]                                       |
        | SORT {k}1 GET {k}h* LIMIT 0 1                      | array [null]                                                                         |
        | SORT {k}1 GET {k}w1                                | array [null, null, null, null]                                                       |
        | SORT {k}1 BY {k}w1 DESC                            | array [bulk "4", bulk "3", bulk "2", bulk "1"]                                       |
        | SORT {k}1 BY {k}w* BY nosort                       | array [bulk "1", bulk "2", bulk "3", bulk "4"]                                       |
        | SORT {k}1 BY w*                                    | an error that begins with "ERR"                                                      |
        | SORT {k}1 GET {j}n*                                | an error that begins with "ERR"                                                      |
        | SORT {k}1 GET *                                    | an error that begins with "ERR"                                                      |
        | RPUSH {k}3 4 3 2                                   | integer 3                                                                            |
        | SORT {k}3 BY {k}none*                              | array [bulk "2", bulk "3", bulk "4"]                                                 |
        | SORT {k}3 BY {k}none* DESC                         | array [bulk "4", bulk "3", bulk "2"]                                                 |
        | SORT_RO {k}3 BY {k}w* GET {k}n*                    | array [null, null, bulk "three"]                                                     |
        | SORT_RO {k}3 STORE {k}4                            | an error that begins with "ERR"                                                      |

    @id:distribution/values/14 @should @since:7.0 @cmd:object-encoding
    Scenario: OBJECT ENCODING changes at the limits of the configuration
      Sets and lists with the encoding listpack are newer, and left out.

      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                       | reply            |
        | SET {k}1 9223372036854775807                                                  | simple "OK"      |
        | OBJECT ENCODING {k}1                                                          | bulk "int"       |
        | SET {k}1 9223372036854775808                                                  | simple "OK"      |
        | OBJECT ENCODING {k}1                                                          | bulk "embstr"    |
        | SET {k}1 007                                                                  | simple "OK"      |
        | OBJECT ENCODING {k}1                                                          | bulk "embstr"    |
        | SET {k}1 12                                                                   | simple "OK"      |
        | APPEND {k}1 3                                                                 | integer 3        |
        | OBJECT ENCODING {k}1                                                          | bulk "raw"       |
        | INCR {k}1                                                                     | integer 124      |
        | OBJECT ENCODING {k}1                                                          | bulk "int"       |
        | OBJECT ENCODING {k}none                                                       | null             |
        | HSET {k}2 a 1234567890123456789012345678901234567890123456789012345678901234  | integer 1        |
        | OBJECT ENCODING {k}2                                                          | bulk "listpack"  |
        | HSET {k}2 a 12345678901234567890123456789012345678901234567890123456789012345 | integer 0        |
        | OBJECT ENCODING {k}2                                                          | bulk "hashtable" |
        | HSET {k}2 a 1                                                                 | integer 0        |
        | OBJECT ENCODING {k}2                                                          | bulk "hashtable" |
        | EVAL "for i = 1, 512 do redis.call('HSET', KEYS[1], i, i) end" 1 {k}3         | null             |
        | OBJECT ENCODING {k}3                                                          | bulk "listpack"  |
        | HSET {k}3 a 1                                                                 | integer 1        |
        | OBJECT ENCODING {k}3                                                          | bulk "hashtable" |
        | EVAL "for i = 1, 512 do redis.call('SADD', KEYS[1], i) end" 1 {k}4            | null             |
        | OBJECT ENCODING {k}4                                                          | bulk "intset"    |
        | SADD {k}4 513                                                                 | integer 1        |
        | OBJECT ENCODING {k}4                                                          | bulk "hashtable" |
        | EVAL "for i = 1, 128 do redis.call('ZADD', KEYS[1], i, i) end" 1 {k}5         | null             |
        | OBJECT ENCODING {k}5                                                          | bulk "listpack"  |
        | ZADD {k}5 0 a                                                                 | integer 1        |
        | OBJECT ENCODING {k}5                                                          | bulk "skiplist" or "btree" |
        | COPY {k}5 {k}6                                                                | integer 1        |
        | OBJECT ENCODING {k}6                                                          | bulk "skiplist" or "btree" |

    @id:distribution/values/15 @must @since:6.2 @cmd:linsert @cmd:lpos @cmd:sinterstore @cmd:hrandfield
    Scenario: Commands reply for large lists, sets and hashes as for small ones
      Servers store large values in another way.

      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                    | reply                                                                    |
        | EVAL "for i = 1, 1000 do redis.call('RPUSH', KEYS[1], i % 100) end" 1 {k}1 | null                                                                     |
        | LINDEX {k}1 500                                                            | bulk "1"                                                                 |
        | LINDEX {k}1 -1000                                                          | bulk "1"                                                                 |
        | LPOS {k}1 50 RANK -1                                                       | integer 949                                                              |
        | LPOS {k}1 50 RANK -2 COUNT 2                                               | array [integer 849, integer 749]                                         |
        | LPOS {k}1 50 RANK -1 MAXLEN 50                                             | null                                                                     |
        | LPOS {k}1 50 COUNT 0                                                       | array of 10                                                              |
        | LINSERT {k}1 AFTER 0 x                                                     | integer 1001                                                             |
        | LSET {k}1 600 y                                                            | simple "OK"                                                              |
        | LSET {k}1 1001 y                                                           | an error that begins with "ERR"                                          |
        | LRANGE {k}1 99 101                                                         | array [bulk "0", bulk "x", bulk "1"]                                     |
        | LRANGE {k}1 599 601                                                        | array [bulk "99", bulk "y", bulk "1"]                                    |
        | LREM {k}1 -2 50                                                            | integer 2                                                                |
        | LREM {k}1 3 7                                                              | integer 3                                                                |
        | LREM {k}1 0 8                                                              | integer 10                                                               |
        | LPOS {k}1 7                                                                | integer 301                                                              |
        | LPOS {k}1 50 RANK -1                                                       | integer 739                                                              |
        | LTRIM {k}1 100 -100                                                        | simple "OK"                                                              |
        | LLEN {k}1                                                                  | integer 787                                                              |
        | LRANGE {k}1 0 1                                                            | array [bulk "2", bulk "3"]                                               |
        | LRANGE {k}1 -2 -1                                                          | array [bulk "98", bulk "99"]                                             |
        | EVAL "for i = 1, 600 do redis.call('SADD', KEYS[1], i) end" 1 {k}2         | null                                                                     |
        | SADD {k}2 600 601 0601 a                                                   | integer 3                                                                |
        | SMISMEMBER {k}2 0 1 601 0601 a 602                                         | array [integer 0, integer 1, integer 1, integer 1, integer 1, integer 0] |
        | SADD {k}3 a b 600 602                                                      | integer 4                                                                |
        | SINTERSTORE {k}4 {k}2 {k}3                                                 | integer 2                                                                |
        | SORT {k}4 ALPHA                                                            | array [bulk "600", bulk "a"]                                             |
        | SDIFFSTORE {k}4 {k}3 {k}2                                                  | integer 2                                                                |
        | SORT {k}4 ALPHA                                                            | array [bulk "602", bulk "b"]                                             |
        | SDIFFSTORE {k}4 {k}2 {k}3                                                  | integer 601                                                              |
        | SUNIONSTORE {k}4 {k}2 {k}3                                                 | integer 605                                                              |
        | SMOVE {k}2 {k}3 300                                                        | integer 1                                                                |
        | SISMEMBER {k}2 300                                                         | integer 0                                                                |
        | SREM {k}2 1 2 2 300                                                        | integer 2                                                                |
        | SRANDMEMBER {k}2 1000                                                      | array of 600                                                             |
        | SRANDMEMBER {k}2 -1000                                                     | array of 1000                                                            |
        | SPOP {k}2 599                                                              | array of 599                                                             |
        | SCARD {k}2                                                                 | integer 1                                                                |
        | EVAL "for i = 1, 600 do redis.call('HSET', KEYS[1], i, i) end" 1 {k}5      | null                                                                     |
        | HSET {k}5 1 x new y 1 z                                                    | integer 1                                                                |
        | HMGET {k}5 600 1 none new 1                                                | array [bulk "600", bulk "z", null, bulk "y", bulk "z"]                   |
        | HINCRBY {k}5 600 -601                                                      | integer -1                                                               |
        | HSETNX {k}5 600 x                                                          | integer 0                                                                |
        | HDEL {k}5 2 2 3 none                                                       | integer 2                                                                |
        | HLEN {k}5                                                                  | integer 599                                                              |
        | HSTRLEN {k}5 600                                                           | integer 2                                                                |
        | HRANDFIELD {k}5 1000                                                       | array of 599                                                             |
        | HRANDFIELD {k}5 -1000                                                      | array of 1000                                                            |
        | HRANDFIELD {k}5 2 WITHVALUES                                               | array of 4                                                               |
        | HRANDFIELD {k}5 0                                                          | array []                                                                 |
        | HRANDFIELD {k}none                                                         | null                                                                     |
        | HRANDFIELD {k}none -5                                                      | array []                                                                 |
        | HGETALL {k}5                                                               | array of 1198                                                            |
