@area:secure
Feature: The rules of users
  A user may do what the rules of one of its selectors allow, wherever the command comes from.
  Source: ACL; ACL SETUSER, ACL DRYRUN, ACL LOG, ACL SAVE and ACL LOAD in the Redis documentation.

  Rule: Later rules about commands, subcommands and categories take precedence over earlier ones

    @id:secure/users/1 @must @since:7.0 @cmd:acl-setuser @cmd:acl-dryrun
    Scenario: Rules allow commands, subcommands and categories
      Given a node that serves every slot
      Then with these ACL rules, node A refuses:
        | rules                  | command           | refused                   |
        | ~*                     | GET k             | command get               |
        | ~*                     | AUTH x            | nothing                   |
        | ~*                     | HELLO 3           | nothing                   |
        | ~*                     | PING              | command ping              |
        | ~* +get                | GET k             | nothing                   |
        | ~* +get                | MGET k            | command mget              |
        | ~* +GET                | get k             | nothing                   |
        | ~* +@all -get          | GET k             | command get               |
        | ~* -get +@all          | GET k             | nothing                   |
        | ~* +get -@all          | GET k             | command get               |
        | ~* +@all -@write       | SET k v           | command set               |
        | ~* +@all -@write +set  | SET k v           | nothing                   |
        | ~* +@all -@write +set  | DEL k             | command del               |
        | ~* +set -@write        | SET k v           | command set               |
        | ~* +@all -@read        | GETSET k v        | nothing                   |
        | ~* +@read              | GET k             | nothing                   |
        | ~* +@read              | SET k v           | command set               |
        | ~* +@write             | SET k v           | nothing                   |
        | ~* +@write             | GET k             | command get               |
        | ~* +@write -@string    | SET k v           | command set               |
        | ~* +@write -@string    | LPUSH k v         | nothing                   |
        | ~* +@read +@write      | PING              | command ping              |
        | ~* +@string            | INCR k            | nothing                   |
        | ~* +@string            | GETBIT k 1        | command getbit            |
        | ~* +@bitmap            | GETBIT k 1        | nothing                   |
        | ~* +@hash              | HGET k f          | nothing                   |
        | ~* +@list              | BLPOP k 0         | nothing                   |
        | ~* +@set               | SORT k            | nothing                   |
        | ~* +@set               | ZADD k 1 v        | command zadd              |
        | ~* +@sortedset         | ZADD k 1 v        | nothing                   |
        | ~* +@stream            | XREAD STREAMS k 0 | nothing                   |
        | ~* +@hyperloglog       | PFCOUNT k         | nothing                   |
        | ~* +@geo               | GEODIST k a b     | nothing                   |
        | ~* +@keyspace          | DEL k             | nothing                   |
        | ~* +@keyspace          | GET k             | command get               |
        | ~* +@fast              | KEYS *            | command keys              |
        | ~* +@slow              | KEYS *            | nothing                   |
        | ~* +@blocking          | BLPOP k 0         | nothing                   |
        | ~* +@blocking          | LPOP k            | command lpop              |
        | ~* +@transaction       | WATCH k           | nothing                   |
        | ~* +@transaction       | GET k             | command get               |
        | ~* +@scripting         | FCALL f 0         | nothing                   |
        | ~* +@scripting         | SCRIPT FLUSH      | nothing                   |
        | ~* +@connection        | CLIENT LIST       | nothing                   |
        | ~* +@connection        | INFO              | command info              |
        | ~* +@admin             | CONFIG GET save   | nothing                   |
        | ~* +@admin             | FLUSHALL          | command flushall          |
        | ~* +@dangerous         | FLUSHALL          | nothing                   |
        | ~* +@all -@dangerous   | FLUSHALL          | command flushall          |
        | ~* +@all -@dangerous   | KEYS *            | command keys              |
        | ~* +@all -@dangerous   | INFO              | command info              |
        | ~* +@all -@dangerous   | SORT k            | command sort              |
        | ~* +@all -@dangerous   | CLUSTER SLOTS     | nothing                   |
        | ~* +@all -@admin       | CLUSTER FORGET x  | command cluster\|forget   |
        | ~* +@all -@admin       | CLUSTER NODES     | nothing                   |
        | +config                | CONFIG SET save x | nothing                   |
        | +config -config\|set   | CONFIG SET save x | command config\|set       |
        | +config -config\|set   | CONFIG GET save   | nothing                   |
        | +config\|get           | CONFIG GET save   | nothing                   |
        | +config\|get           | CONFIG RESETSTAT  | command config\|resetstat |
        | +@all -config\|get     | CONFIG GET save   | command config\|get       |
        | +config\|get -config   | CONFIG GET save   | command config\|get       |
        | +select\|0             | SELECT 0          | nothing                   |
        | +select\|0             | SELECT 1          | command select            |
        | allcommands            | KEYS *            | nothing                   |
        | allcommands nocommands | KEYS *            | command keys              |
        | +@all reset            | KEYS *            | command keys              |

    @id:secure/users/2 @must @since:7.0 @cmd:acl-setuser @cmd:acl-dryrun
    Scenario: Rules allow keys and channels by their patterns, for reading and for writing
      Given a node that serves every slot
      Then with these ACL rules, node A refuses:
        | rules                            | command                                      | refused         |
        | +@all                            | GET k                                        | key k           |
        | +@all ~k                         | GET k                                        | nothing         |
        | +@all ~k                         | GET kk                                       | key kk          |
        | +@all ~K                         | GET k                                        | key k           |
        | +@all ~k*                        | GET kk                                       | nothing         |
        | +@all ~k?                        | GET k                                        | key k           |
        | +@all ~k[^ab]                    | GET kc                                       | nothing         |
        | +@all ~k[^ab]                    | GET kb                                       | key kb          |
        | +@all ~a ~b                      | MGET a b                                     | nothing         |
        | +@all ~a*                        | MGET a1 b2                                   | key b2          |
        | +@all ~a*                        | MSET a1 x b2 y                               | key b2          |
        | +@all ~a*                        | XREAD STREAMS a1 b2 0 0                      | key b2          |
        | +@all ~a*                        | EVAL "return 1" 2 a1 b2 c3                   | key b2          |
        | +@all ~a*                        | MEMORY USAGE b2                              | key b2          |
        | +@all ~a*                        | KEYS *                                       | nothing         |
        | +@all ~a*                        | FLUSHALL                                     | nothing         |
        | +@all allkeys                    | GET k                                        | nothing         |
        | +@all allkeys resetkeys          | GET k                                        | key k           |
        | +@all ~a resetkeys ~b            | GET a                                        | key a           |
        | +@all %R~k                       | GET k                                        | nothing         |
        | +@all %R~k                       | SET k v                                      | key k           |
        | +@all %R~k                       | EXPIRE k 1                                   | key k           |
        | +@all %R~k                       | GETEX k                                      | key k           |
        | +@all %R~k                       | EVAL_RO "return 1" 1 k                       | nothing         |
        | +@all %R~k                       | FCALL f 1 k                                  | key k           |
        | +@all %W~k                       | SET k v                                      | nothing         |
        | +@all %W~k                       | GET k                                        | key k           |
        | +@all %W~k                       | SET k v GET                                  | key k           |
        | +@all %W~k                       | INCR k                                       | key k           |
        | +@all %W~k                       | APPEND k v                                   | nothing         |
        | +@all %W~k                       | LPUSH k v                                    | nothing         |
        | +@all %W~k                       | LPOP k                                       | key k           |
        | +@all %W~k                       | DEL k                                        | nothing         |
        | +@all %W~k                       | EXISTS k                                     | nothing         |
        | +@all %W~k                       | TTL k                                        | key k           |
        | +@all %W~k                       | WATCH k                                      | nothing         |
        | +@all %RW~k                      | INCR k                                       | nothing         |
        | +@all %R~k %W~k                  | INCR k                                       | nothing         |
        | +@all %R~* %W~k                  | INCR k                                       | key k           |
        | +@all %R~a %W~b                  | COPY a b                                     | nothing         |
        | +@all %R~a %W~b                  | COPY b a                                     | key b           |
        | +@all %R~a %W~b                  | RENAME a b                                   | key a           |
        | +@all %RW~a %W~b                 | RENAME a b                                   | nothing         |
        | +@all %R~a %W~b                  | BITOP AND b a                                | nothing         |
        | +@all %R~a %W~b                  | BITOP AND a b                                | key a           |
        | +@all %R~a %W~b                  | SINTERSTORE b a                              | nothing         |
        | +@all %R~a %W~b                  | SINTERSTORE b a b                            | key b           |
        | +@all %R~a %W~b                  | ZUNIONSTORE b 1 a                            | nothing         |
        | +@all %R~a %W~b                  | ZUNIONSTORE a 1 a                            | key a           |
        | +@all %R~a %W~b                  | SORT a STORE b                               | nothing         |
        | +@all %R~a %W~b                  | SORT a STORE a                               | key a           |
        | +@all %R~a %W~b                  | SMOVE a b m                                  | key a           |
        | +@all %R~a %W~b                  | PFMERGE b a                                  | key b           |
        | +@all %R~a %W~b                  | GEOSEARCHSTORE b a FROMMEMBER x BYRADIUS 1 m | nothing         |
        | +@all %R~a %W~b                  | GEORADIUS a 1 1 1 m STORE a                  | key a           |
        | +@all &news                      | PUBLISH news x                               | nothing         |
        | +@all &news                      | SPUBLISH other x                             | channel other   |
        | +@all &news                      | SUBSCRIBE news other                         | channel other   |
        | +@all &news:*                    | SSUBSCRIBE news:1                            | nothing         |
        | +@all &news:*                    | PSUBSCRIBE news:*                            | nothing         |
        | +@all &news:*                    | PSUBSCRIBE news:1*                           | channel news:1* |
        | +@all allchannels                | PSUBSCRIBE n*                                | nothing         |
        | +@all allchannels resetchannels  | SUBSCRIBE news                               | channel news    |
        | +@all                            | UNSUBSCRIBE news                             | nothing         |
        | +get ~k (+set ~s)                | GET k                                        | nothing         |
        | +get ~k (+set ~s)                | SET s v                                      | nothing         |
        | +get ~k (+set ~s)                | SET k v                                      | key k           |
        | +get ~k (+set ~s) clearselectors | SET s v                                      | command set     |
        | (+mget ~a*) (+mget ~b*)          | MGET b1 b2                                   | nothing         |
        | (+mget ~a*) (+mget ~b*)          | MGET a1 b2                                   | key b2          |
        | +subscribe (+@all &c)            | SUBSCRIBE c                                  | nothing         |
        | +subscribe (+@all &c)            | SUBSCRIBE d                                  | channel d       |

    @id:secure/users/3 @must @since:7.0 @cmd:acl-setuser @cmd:acl-getuser
    Scenario: ACL SETUSER applies all rules or none, and names the wrong one
      Given a node that serves every slot
      When a client sends to node A:
        | command | reply |
        | ACL GETUSER ann | null |
        | ACL SETUSER ann on >one ~a* %R~b +@all &news (~x +set) | simple "OK" |
        | ACL SETUSER ann resetkeys -get +nothing | error "ERR Error in ACL SETUSER modifier '+nothing': Unknown command or category name in ACL" |
        | ACL SETUSER ann resetkeys +@nothing | error "ERR Error in ACL SETUSER modifier '+@nothing': Unknown command or category name in ACL" |
        | ACL SETUSER ann resetkeys +config\|get\|x | error "ERR Error in ACL SETUSER modifier '+config\|get\|x': Allowing first-arg of a subcommand is not supported" |
        | ACL SETUSER ann resetkeys ~* ~b | an error that begins with "ERR Error in ACL SETUSER modifier '~b': Adding a pattern after the * pattern" |
        | ACL SETUSER ann resetkeys %X~a | error "ERR Error in ACL SETUSER modifier '%X~a': Syntax error" |
        | ACL SETUSER ann resetkeys (~x | error "ERR Unmatched parenthesis in acl selector starting at '(~x'." |
        | ACL SETUSER ann resetkeys <two | error "ERR Error in ACL SETUSER modifier '<two': The password you are trying to remove from the user does not exist" |
        | ACL SETUSER ann resetkeys #12 | error "ERR Error in ACL SETUSER modifier '#12': The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters" |
        | ACL GETUSER ann | a map where "keys" is bulk "~a* %R~b" |
        | ACL GETUSER ann | a map where "commands" is bulk "+@all" |
        | ACL GETUSER ann | a map where "channels" is bulk "&news" |
        | ACL GETUSER ann | a map where "selectors" is array of 1 |
        | ACL GETUSER ann | a map where "passwords" is array [bulk "7692c3ad3540bb803c020b3aee66cd8887123234ea0c6e7143c0add73ff431ed"] |
        | ACL DELUSER default ann | error "ERR The 'default' user cannot be removed" |
        | ACL DELUSER ann nobody | integer 1 |

  Rule: Only an enabled user with the right password can log in

    @id:secure/users/4 @must @since:7.0 @cmd:acl-setuser @cmd:auth
    Scenario: A user has several passwords, and a disabled user stays logged in
      Given a node that serves every slot
      And "ACL SETUSER joe reset >one >two ~* +@all" sent to node A gives simple "OK"
      And "AUTH joe one" sent to node A gives an error that begins with "WRONGPASS"
      When a client sends "ACL SETUSER joe on" to node A
      And another client sends to node A:
        | command        | reply                                 |
        | AUTH joe one   | simple "OK"                           |
        | AUTH joe two   | simple "OK"                           |
        | AUTH joe three | an error that begins with "WRONGPASS" |
        | AUTH joe ""    | an error that begins with "WRONGPASS" |
        | ACL WHOAMI     | bulk "joe"                            |
      And a client sends "ACL SETUSER joe <one" to node A
      And another client sends to node A:
        | command      | reply                                 |
        | AUTH joe one | an error that begins with "WRONGPASS" |
        | AUTH joe two | simple "OK"                           |
      And a client sends "ACL SETUSER joe off" to node A
      And another client sends to node A:
        | command      | reply                                 |
        | GET hello    | null                                  |
        | AUTH joe two | an error that begins with "WRONGPASS" |
        | ACL WHOAMI   | bulk "joe"                            |
      And a client sends "ACL SETUSER joe on resetpass" to node A
      And another client sends "AUTH joe two" to node A
      Then the reply is an error that begins with "WRONGPASS"
      When a client sends "ACL SETUSER joe nopass" to node A
      And another client sends "HELLO 2 AUTH joe whatever" to node A
      Then the reply is a map where "proto" is integer 2
      When a client sends "ACL SETUSER joe resetpass" to node A
      And another client sends "AUTH joe whatever" to node A
      Then the reply is an error that begins with "WRONGPASS"
      When a client sends "ACL SETUSER joe #7692c3ad3540bb803c020b3aee66cd8887123234ea0c6e7143c0add73ff431ed" to node A
      And another client sends to node A:
        | command           | reply                                 |
        | AUTH joe whatever | an error that begins with "WRONGPASS" |
        | AUTH joe one      | simple "OK"                           |
      And a client sends "ACL SETUSER joe reset" to node A
      And another client sends to node A:
        | command      | reply                                 |
        | GET hello    | an error that begins with "NOPERM"    |
        | AUTH joe one | an error that begins with "WRONGPASS" |
        | RESET        | simple "RESET"                        |
        | GET hello    | null                                  |
      Then "ACL DELUSER joe" sent to node A gives integer 1

    @id:secure/users/5 @must @since:7.0 @needs:config @needs:no-password @cmd:auth @cmd:config-set
    Scenario: requirepass is the password of the default user, which has to log in before anything else
      Given a cluster of 1 primary
      And "PING" sent to node A gives simple "PONG"
      And "requirepass" is set to "secret" on node A
      When another client sends to node A:
        | command                     | reply                                 |
        | GET hello                   | an error that begins with "NOAUTH"    |
        | MULTI                       | an error that begins with "NOAUTH"    |
        | HELLO 3                     | an error that begins with "NOAUTH"    |
        | AUTH wrong                  | an error that begins with "WRONGPASS" |
        | AUTH default secret         | simple "OK"                           |
        | GET hello                   | null                                  |
        | RESET                       | simple "RESET"                        |
        | GET hello                   | an error that begins with "NOAUTH"    |
        | HELLO 2 AUTH default secret | a map where "proto" is integer 2      |
        | GET hello                   | null                                  |
      And a client sends to node A:
        | command                   | reply                                                                                                        |
        | ACL GETUSER default       | a map where "passwords" is array [bulk "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b"]   |
        | CONFIG SET requirepass "" | simple "OK"                                                                                                  |
        | ACL GETUSER default       | a map where "passwords" is array []                                                                          |
        | AUTH x                    | an error that begins with "ERR AUTH <password> called without any password configured for the default user." |
        | ACL SETUSER default off   | simple "OK"                                                                                                  |
        | GET hello                 | null                                                                                                         |
      And a client sends the bytes "GET hello\r\nAUTH default x\r\n" to node A
      Then the answer is an error that begins with "NOAUTH"
      And "ACL SETUSER default on" sent to node A gives simple "OK"

    @id:secure/users/15 @must @since:7.0 @needs:config @cmd:acl-setuser @cmd:config-set
    Scenario: acl-pubsub-default decides about the channels of new users
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                     | reply                               |
        | ACL SETUSER old on                          | simple "OK"                         |
        | ACL GETUSER old                             | a map where "channels" is bulk ""   |
        | CONFIG SET acl-pubsub-default allchannels   | simple "OK"                         |
        | ACL SETUSER new on (+@all ~*)               | simple "OK"                         |
        | ACL SETUSER old +@all                       | simple "OK"                         |
        | ACL GETUSER old                             | a map where "channels" is bulk ""   |
        | ACL GETUSER new                             | a map where "channels" is bulk "&*" |
        | ACL DRYRUN new PUBLISH news x               | simple "OK"                         |
        | ACL SETUSER old reset                       | simple "OK"                         |
        | ACL GETUSER old                             | a map where "channels" is bulk "&*" |
        | CONFIG SET acl-pubsub-default resetchannels | simple "OK"                         |
        | ACL GETUSER new                             | a map where "channels" is bulk "&*" |
        | ACL SETUSER new reset                       | simple "OK"                         |
        | ACL GETUSER new                             | a map where "channels" is bulk ""   |
        | ACL DELUSER old new                         | integer 2                           |

  Rule: Rules apply to scripts, functions, transactions and clients that wait

    @id:secure/users/6 @must @since:7.0 @cmd:acl-setuser @cmd:eval @cmd:fcall @cmd:exec
    Scenario: A script, a function or a transaction may do only what the user may
      Given a cluster of 1 primary
      And key "{u}other" holds "secret"
      And a client sends to node A:
        | command                                                                                                               | reply      |
        | FUNCTION LOAD "#!lua name=own\nredis.register_function('own_del', function(k) return redis.call('DEL', k[1]) end)"    | bulk "own" |
        | FUNCTION LOAD "#!lua name=any\nredis.register_function('any_get', function(k, a) return redis.call('GET', a[1]) end)" | bulk "any" |
      And "ACL SETUSER joe on nopass ~{u}own* resetchannels &news +@all -del" sent to node A gives simple "OK"
      When another client sends to node A:
        | command                                                  | reply                                 |
        | AUTH joe x                                               | simple "OK"                           |
        | SET {u}own x                                             | simple "OK"                           |
        | EVAL "return redis.call('GET',KEYS[1])" 1 {u}own         | bulk "x"                              |
        | EVAL "return redis.call('GET',KEYS[1])" 1 {u}other       | an error that begins with "NOPERM"    |
        | EVAL "return redis.call('DEL',KEYS[1])" 1 {u}own         | an error that begins with "ERR"       |
        | EVAL "return redis.call('GET','{u}other')" 0             | an error that begins with "ERR"       |
        | EVAL "return redis.pcall('GET','{u}other').err ~= nil" 0 | integer 1                             |
        | EVAL "return redis.call('PUBLISH','other','x')" 0        | an error that begins with "ERR"       |
        | EVAL "return redis.call('PUBLISH','news','x')" 0         | integer 0                             |
        | EVAL "return redis.acl_check_cmd('GET','{u}own')" 0      | integer 1                             |
        | EVAL "return redis.acl_check_cmd('GET','{u}other')" 0    | null                                  |
        | EVAL "return redis.acl_check_cmd('DEL','{u}own')" 0      | null                                  |
        | FCALL own_del 1 {u}own                                   | an error that begins with "ERR"       |
        | FCALL any_get 1 {u}own {u}other                          | an error that begins with "ERR"       |
        | FCALL any_get 1 {u}own {u}own                            | bulk "x"                              |
        | FCALL any_get 1 {u}other {u}own                          | an error that begins with "NOPERM"    |
        | MULTI                                                    | simple "OK"                           |
        | SET {u}own y                                             | simple "QUEUED"                       |
        | DEL {u}own                                               | an error that begins with "NOPERM"    |
        | EXEC                                                     | an error that begins with "EXECABORT" |
        | GET {u}own                                               | bulk "x"                              |
      Then "ACL DELUSER joe" sent to node A gives integer 1
      And "GET {u}other" sent to node A gives bulk "secret"

    @id:secure/users/7 @must @since:7.0 @cmd:acl-setuser @cmd:acl-deluser @cmd:blpop
    Scenario: A client that waits is closed with its user, and takes nothing afterwards
      Given a cluster of 1 primary
      And "ACL SETUSER joe on nopass ~* +@all" sent to node A gives simple "OK"
      When a client sends the bytes "AUTH joe x\r\n" to node A
      Then the answer is simple "OK"
      When the client sends the rest, "BLPOP {k}list 0\r\n"
      Then within 2 node timeouts INFO clients on node A says:
        | field           | value |
        | blocked_clients | 1     |
      When a client sends "ACL SETUSER joe off" to node A
      Then there is no answer yet
      And "ACL DELUSER joe" sent to node A gives integer 1
      And within 2 node timeouts the connection is closed
      And "RPUSH {k}list x" sent to node A gives integer 1
      And "LLEN {k}list" sent to node A gives integer 1

    @id:secure/users/10 @must @since:7.2 @cmd:acl-setuser @cmd:blpop @cmd:xreadgroup
    Scenario: A client that waits gets an error instead of an element that its user may not have any more
      Given a cluster of 1 primary
      And "ACL SETUSER joe on nopass ~* +@all" sent to node A gives simple "OK"
      When a client sends the bytes "AUTH joe x\r\n" to node A
      Then the answer is simple "OK"
      When the client sends the rest, "BLPOP {k}list 0\r\n"
      Then within 2 node timeouts INFO clients on node A says:
        | field           | value |
        | blocked_clients | 1     |
      When a client sends to node A:
        | command                             | reply       |
        | ACL SETUSER joe resetkeys ~{k}other | simple "OK" |
        | RPUSH {k}list x                     | integer 1   |
        | LLEN {k}list                        | integer 1   |
      Then the answer is an error that begins with "NOPERM"
      When the client sends the rest, "BLPOP {k}other 0\r\n"
      Then within 2 node timeouts INFO clients on node A says:
        | field           | value |
        | blocked_clients | 1     |
      When a client sends "ACL SETUSER joe -blpop" to node A
      Then "RPUSH {k}other x" sent to node A gives integer 1
      And the answer is an error that begins with "NOPERM"
      And "LLEN {k}other" sent to node A gives integer 1
      And "ACL DELUSER joe" sent to node A gives integer 1

    @id:secure/users/8 @must @since:7.0 @cmd:acl-setuser @cmd:subscribe
    Scenario: A subscriber stays connected while its user may use all of its channels
      Given a cluster of 1 primary
      And "ACL SETUSER joe on nopass resetchannels &news &other +@all" sent to node A gives simple "OK"
      When a client sends the bytes "AUTH joe x\r\n" to node A
      Then the answer is simple "OK"
      When the client sends the rest, "SUBSCRIBE news\r\n"
      Then the answer is array [bulk "subscribe", bulk "news", integer 1]
      When a client sends to node A:
        | command                                 | reply       |
        | ACL SETUSER joe resetchannels &news     | simple "OK" |
        | ACL SETUSER joe -subscribe off          | simple "OK" |
        | ACL SETUSER joe allchannels             | simple "OK" |
        | ACL SETUSER joe resetchannels &n* &news | simple "OK" |
        | PUBLISH news x                          | integer 1   |
      When the client sends the rest, "PING\r\n"
      Then the answer is array [bulk "message", bulk "news", bulk "x"]
      When a client sends "ACL SETUSER joe resetchannels &other" to node A
      Then "PUBLISH news y" sent to node A gives integer 0
      And "ACL DELUSER joe" sent to node A gives integer 1

  Rule: ACL LOG shows what was refused, to whom, where and why

    @id:secure/users/9 @must @since:7.0 @needs:config @cmd:acl-log
    Scenario: ACL LOG has an entry for each kind of refusal, and counts equal ones
      Given a node that serves every slot
      And "ACL SETUSER joe reset on >secret ~{u}own resetchannels +@all -del" sent to node A gives simple "OK"
      And "ACL LOG RESET" sent to node A gives simple "OK"
      When another client sends to node A:
        | command                                  | reply                                 |
        | AUTH nobody x                            | an error that begins with "WRONGPASS" |
        | AUTH joe secret                          | simple "OK"                           |
        | GET {u}own                               | null                                  |
        | GET {u}other                             | an error that begins with "NOPERM"    |
        | MGET {u}own {u}other                     | an error that begins with "NOPERM"    |
        | DEL {u}own                               | an error that begins with "NOPERM"    |
        | SPUBLISH news x                          | an error that begins with "NOPERM"    |
        | EVAL "return redis.call('GET','{u}x')" 0 | an error that begins with "ERR"       |
        | MULTI                                    | simple "OK"                           |
        | CONFIG GET save                          | simple "QUEUED"                       |
        | DEL {u}own                               | an error that begins with "NOPERM"    |
        | DISCARD                                  | simple "OK"                           |
        | AUTH joe wrong                           | an error that begins with "WRONGPASS" |
        | DEL {u}x                                 | an error that begins with "NOPERM"    |
      Then ACL LOG on node A has the entries:
        | count | reason  | context  | object   | username |
        | 2     | command | toplevel | del      | joe      |
        | 1     | auth    | toplevel | AUTH     | joe      |
        | 1     | command | multi    | del      | joe      |
        | 1     | key     | lua      | {u}x     | joe      |
        | 1     | channel | toplevel | news     | joe      |
        | 2     | key     | toplevel | {u}other | joe      |
        | 1     | auth    | toplevel | AUTH     | nobody   |
      And "ACL LOG 2" sent to node A gives array of 2
      When "acllog-max-len" is set to "3" on node A
      And another client sends "CONFIG GET save" to node A
      And another client sends "GET {u}y" to node A
      Then ACL LOG on node A has the entries:
        | count | reason  | object |
        | 1     | key     | {u}y   |
        | 2     | command | del    |
        | 1     | auth    | AUTH   |
      And "ACL LOG RESET" sent to node A gives simple "OK"
      And "ACL LOG" sent to node A gives array []
      And "ACL DELUSER joe" sent to node A gives integer 1

  Rule: Each node has its own users, which it keeps if they are saved

    @id:secure/users/11 @must @since:7.0 @cmd:acl-setuser @cmd:cluster-failover
    Scenario: Users are not replicated, and a replica that takes over applies its own
      Given a cluster of 1 primary with 1 replica each
      And every replica is in sync
      And "ACL SETUSER joe on nopass ~{u}a +@all" sent to node A gives simple "OK"
      And "ACL GETUSER joe" sent to node A1 gives null
      And "ACL SETUSER joe on nopass ~{u}b +@all -set" sent to node A1 gives simple "OK"
      When another client sends to node A:
        | command    | reply                              |
        | AUTH joe x | simple "OK"                        |
        | SET {u}a x | simple "OK"                        |
        | GET {u}b   | an error that begins with "NOPERM" |
      And another client sends to node A1:
        | command    | reply                              |
        | AUTH joe x | simple "OK"                        |
        | READONLY   | simple "OK"                        |
        | GET {u}b   | null                               |
        | GET {u}a   | an error that begins with "NOPERM" |
      Then every replica is in sync with its primary
      When a client sends "CLUSTER FAILOVER" to node A1
      Then within 8 node timeouts every node lists A as a replica of A1
      When another client sends to node A1:
        | command       | reply                              |
        | GET {u}a      | an error that begins with "NOPERM" |
        | SET {u}b x    | an error that begins with "NOPERM" |
        | APPEND {u}b x | integer 1                          |
      Then "GET {u}a" sent to node A1 gives bulk "x"
      And "ACL DELUSER joe" sent to node A gives integer 1
      And "ACL DELUSER joe" sent to node A1 gives integer 1

    @id:secure/users/12 @must @since:7.0 @needs:config-file @needs:restart @cmd:config-rewrite @cmd:acl-setuser
    Scenario: After CONFIG REWRITE and a restart, users have the same passwords and rules
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                                                     | reply       |
        | ACL SETUSER joe on >secret >two ~{u}* %R~b* &news -@all +@read -mget +config\|get (~c +set) | simple "OK" |
        | ACL SETUSER ann off nopass allkeys +@all -debug                                             | simple "OK" |
        | CONFIG REWRITE                                                                              | simple "OK" |
        | ACL SETUSER late on nopass                                                                  | simple "OK" |
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And "ACL USERS" sent to node A gives array [bulk "ann", bulk "default", bulk "joe"]
      And "ACL GETUSER ann" sent to node A gives a map where "keys" is bulk "~*"
      And "AUTH ann x" sent to node A gives an error that begins with "WRONGPASS"
      When another client sends to node A:
        | command          | reply                                 |
        | AUTH joe one     | an error that begins with "WRONGPASS" |
        | AUTH joe two     | simple "OK"                           |
        | AUTH joe secret  | simple "OK"                           |
        | GET {u}1         | null                                  |
        | MGET {u}1        | an error that begins with "NOPERM"    |
        | GET c            | an error that begins with "NOPERM"    |
        | SET c x          | simple "OK"                           |
        | CONFIG GET save  | array of 2                            |
        | CONFIG RESETSTAT | an error that begins with "NOPERM"    |

    @id:secure/users/13 @must @since:7.0 @needs:config-file @needs:stop @needs:restart @cmd:acl-load @cmd:acl-save
    Scenario: A node with an ACL file loads its users from there, and saves them there
      Given a cluster of 1 primary
      And "ACL SAVE" sent to node A gives an error that begins with "ERR"
      When a client sends "CONFIG REWRITE" to node A
      And node A is stopped
      And in redis.conf of node A "user" is replaced by the lines:
        | line              |
        | aclfile users.acl |
      And users.acl of node A has the lines:
        | line                                      |
        | user joe on >secret ~{u}* +@all           |
        | user default on nopass ~* &* +@all -debug |
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      When another client sends to node A:
        | command         | reply                              |
        | DEBUG JMAP      | an error that begins with "NOPERM" |
        | AUTH joe secret | simple "OK"                        |
        | GET hello       | an error that begins with "NOPERM" |
      And a client sends to node A:
        | command                          | reply       |
        | ACL SETUSER ann on >two ~* +@all | simple "OK" |
        | ACL SAVE                         | simple "OK" |
        | ACL SETUSER joe allkeys          | simple "OK" |
        | ACL SETUSER late on nopass       | simple "OK" |
      And a client sends the bytes "AUTH late x\r\n" to node A
      Then the answer is simple "OK"
      When a client sends to node A:
        | command         | reply                                          |
        | ACL LOAD        | simple "OK"                                    |
        | ACL USERS       | array [bulk "ann", bulk "default", bulk "joe"] |
        | ACL GETUSER joe | a map where "keys" is bulk "~{u}*"             |
      Then within 2 node timeouts the connection is closed
      When node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      And "AUTH ann two" sent to node A gives simple "OK"
      When node A is stopped
      And users.acl of node A has the lines:
        | line                |
        | user joe on nothing |
      Then node A refuses to start

  Rule: MIGRATE may do at the target what its user may

    @id:secure/users/14 @must @since:7.0 @cmd:migrate @cmd:acl-setuser
    Scenario: MIGRATE moves nothing if its user may not restore the key
      Given a cluster of 2 primaries
      And keys "hello", "{hello}2" hold "x"
      And "ACL SETUSER mover on >secret ~hello +@all" sent to node B gives simple "OK"
      And slot 866 is migrating from node A to node B
      And with these ACL rules, node A refuses:
        | rules       | command                       | refused |
        | +@all ~a*   | MIGRATE h 1 a1 0 1            | nothing |
        | +@all ~a*   | MIGRATE h 1 "" 0 1 KEYS a1 b2 | key b2  |
        | +@all %R~a1 | MIGRATE h 1 a1 0 1            | key a1  |
      When a client sends to node A:
        | command                                                                  | reply                                                                      |
        | MIGRATE <B.ip> <B.port> {hello}2 0 5000 AUTH2 mover secret               | an error that begins with "ERR Target instance replied with error: NOPERM" |
        | GET {hello}2                                                             | bulk "x"                                                                   |
        | MIGRATE <B.ip> <B.port> "" 0 5000 AUTH2 mover secret KEYS hello {hello}2 | an error that begins with "ERR Target instance replied with error: NOPERM" |
        | GET {hello}2                                                             | bulk "x"                                                                   |
        | GET hello                                                                | error "ASK 866 <B.addr>"                                                   |
      And a client sends "ACL SETUSER mover resetkeys ~{hello}* -@all +restore-asking +select" to node B
      And a client sends "MIGRATE <B.ip> <B.port> {hello}2 0 5000 AUTH2 mover secret" to node A
      Then the reply is simple "OK"
      And "ACL DELUSER mover" sent to node B gives integer 1
