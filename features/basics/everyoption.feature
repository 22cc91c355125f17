@area:basics
Feature: Every option
  What holds for options is checked for all that CONFIG GET names. Those of modules, and those that are newer than
  Redis 8.8 and Valkey 9.1, only have to keep their values.
  Source: CONFIG GET, CONFIG SET and CONFIG REWRITE; redis.conf.

  Rule: CONFIG REWRITE keeps the value of every option for the next start

    @id:basics/everyoption/1 @must @since:7.0 @needs:config @needs:config-file @needs:restart @needs:no-tls @cmd:config-set @cmd:config-get @cmd:config-rewrite
    Scenario: Every option keeps a new value, and its first one after that
      Given a cluster of 1 primary
      When every option of node A gets another value
      Then every option of node A has the value that it was given
      And a CONFIG SET of every option of node A that fails for "port <A.busport>" changes none
      When a client sends "CONFIG REWRITE" to node A
      Then the reply is simple "OK"
      When node A is restarted
      Then every option of node A has the value that it was given
      When every option of node A gets its first value again, all of them at once
      Then every option of node A has the value that it was given
      When a client sends "CONFIG REWRITE" to node A
      Then the reply is simple "OK"
      When node A is restarted
      Then every option of node A has the value that it was given

    @id:basics/everyoption/2 @must @since:7.0 @needs:config @needs:config-file @needs:restart @cmd:config-set @cmd:config-rewrite
    Scenario: One part of an option changes without the others, also in the file
      A class of client-output-buffer-limit leaves the other classes as they are. Save points and events replace all.

      Given a cluster of 1 primary
      When a client sends to node A:
        | command                                                              | reply       |
        | CONFIG SET client-output-buffer-limit "pubsub 1mb 2k 5"              | simple "OK" |
        | CONFIG SET client-output-buffer-limit "replica 3mb 0 0 normal 1gb 0 0" | simple "OK" |
        | CONFIG SET save "100 2 300 4 500 6"                                  | simple "OK" |
        | CONFIG SET notify-keyspace-events KEAm                               | simple "OK" |
        | CONFIG REWRITE                                                       | simple "OK" |
        | CONFIG SET client-output-buffer-limit "normal 0 0 0"                 | simple "OK" |
        | CONFIG SET save "300 4"                                              | simple "OK" |
        | CONFIG SET notify-keyspace-events Ex                                 | simple "OK" |
        | CONFIG GET client-output-buffer-limit | array [bulk "client-output-buffer-limit", bulk "normal 0 0 0 slave 3145728 0 0 pubsub 1048576 2000 5"] |
        | CONFIG GET save                       | array [bulk "save", bulk "300 4"]                                                                      |
        | CONFIG GET notify-keyspace-events     | array [bulk "notify-keyspace-events", bulk "xE"]                                                       |
        | CONFIG REWRITE                                                       | simple "OK" |
      And node A is restarted
      And a client sends to node A:
        | command | reply |
        | CONFIG GET client-output-buffer-limit | array [bulk "client-output-buffer-limit", bulk "normal 0 0 0 slave 3145728 0 0 pubsub 1048576 2000 5"] |
        | CONFIG GET save                       | array [bulk "save", bulk "300 4"]                                                                      |
        | CONFIG GET notify-keyspace-events     | array [bulk "notify-keyspace-events", bulk "xE"]                                                       |
        | CONFIG SET client-output-buffer-limit "replica 256mb 64mb 60"        | simple "OK" |
        | CONFIG SET save "" notify-keyspace-events ""                         | simple "OK" |
        | CONFIG REWRITE                                                       | simple "OK" |
      And node A is restarted
      And a client sends to node A:
        | command | reply |
        | CONFIG GET client-output-buffer-limit | array [bulk "client-output-buffer-limit", bulk "normal 0 0 0 slave 268435456 67108864 60 pubsub 1048576 2000 5"] |
        | CONFIG GET save                       | array [bulk "save", bulk ""]                                                                                     |
        | CONFIG GET notify-keyspace-events     | array [bulk "notify-keyspace-events", bulk ""]                                                                   |
        | CONFIG SET client-output-buffer-limit "pubsub 32mb 8mb 60"           | simple "OK" |

  Rule: The option timeout closes clients that do nothing, and no others

    @id:basics/everyoption/3 @must @since:7.0 @needs:config @cmd:config-set
    Scenario: The time that a client waits or listens is neither idle nor slow, also when it has ended
      Given a cluster of 1 primary
      And "timeout" is set to "0" on node A
      And "slowlog-log-slower-than" is set to "2000000" on node A
      When clients send to node A:
        | client   | command                | reply                                              |
        | waiter   | BLPOP {k} 0            | nothing yet                                        |
        | listener | SUBSCRIBE news         | array [bulk "subscribe", bulk "news", integer 1]   |
        | idle     | SLOWLOG RESET          | simple "OK"                                        |
        | idle     | CONFIG SET timeout 2   | simple "OK"                                        |
        | idle     |                        | the end of the connection                          |
        | admin    | RPUSH {k} a            | integer 1                                          |
        | waiter   |                        | array [bulk "{k}", bulk "a"]                       |
      Then CLIENT LIST on node A shows:
        | client | idle        |
        | waiter | from 0 to 1 |
      And clients send to node A:
        | client   | command                | reply                                              |
        | waiter   | PING                   | simple "PONG"                                      |
        | listener | UNSUBSCRIBE            | array [bulk "unsubscribe", bulk "news", integer 0] |
        | listener | PING                   | simple "PONG"                                      |
        | waiter   | CONFIG SET timeout 0   | simple "OK"                                        |
        | waiter   | SLOWLOG LEN            | integer 0                                          |

  Rule: A second CLIENT PAUSE does not shorten the first

    @id:basics/everyoption/4 @must @since:7.0 @cmd:client-pause @cmd:client-unpause
    Scenario: A shorter pause leaves the longer one, until CLIENT UNPAUSE
      Given a cluster of 1 primary
      When clients send to node A:
        | client | command                  | reply       |
        | admin  | CLIENT PAUSE 60000 WRITE | simple "OK" |
        | admin  | CLIENT PAUSE 1 WRITE     | simple "OK" |
        | reader | GET {k}                  | null        |
        | writer | SET {k} x                | nothing yet |
        | reader | GET {k}                  | null        |
        | writer |                          | nothing yet |
        | admin  | CLIENT UNPAUSE           | simple "OK" |
        | writer |                          | simple "OK" |
        | reader | GET {k}                  | bulk "x"    |
        | admin  | CLIENT PAUSE 1 WRITE     | simple "OK" |
        | writer | SET {k} y                | simple "OK" |
