@area:secure
Feature: Every rule of users
  What the rules of users mean is checked for every command.
  Source: ACL SETUSER, ACL DRYRUN, ACL LOAD and COMMAND in the Redis documentation.

  Rule: A command is allowed by its name, its categories and its access to keys, as COMMAND describes them

    @id:secure/everyrule/1 @must @since:7.0 @cmd:acl-dryrun @cmd:acl-setuser @cmd:command
    Scenario: Names, categories, keys and selectors allow and refuse every command as COMMAND describes it
      Given a node that serves every slot
      Then the ACL of node A allows and refuses every command as COMMAND describes it

  Rule: ACL LOAD replaces all users by those of the file, or none if a line is wrong

    @id:secure/everyrule/2 @must @since:7.0 @needs:config-file @needs:stop @needs:restart @cmd:acl-load
    Scenario: ACL LOAD of a file with a wrong line changes no user, and of a good one all of them
      Given a cluster of 1 primary
      When a client sends "CONFIG REWRITE" to node A
      And node A is stopped
      And in redis.conf of node A "user" is replaced by the lines:
        | line              |
        | aclfile users.acl |
      And users.acl of node A has the lines:
        | line                                   |
        | user default on nopass ~* &* +@all     |
        | user ann on nopass ~{u}* &* +@all      |
        | user joe on nopass ~{u}* &* +@all      |
        | user max on nopass ~{u}* &news +@all   |
      And node A is restarted
      Then within 10 node timeouts node A reports cluster_state "ok"
      When clients send to node A:
        | client | command        | reply                                              |
        | ann    | AUTH ann x     | simple "OK"                                        |
        | joe    | AUTH joe x     | simple "OK"                                        |
        | max    | AUTH max x     | simple "OK"                                        |
        | max    | SUBSCRIBE news | array [bulk "subscribe", bulk "news", integer 1]   |
      And users.acl of node A has the lines:
        | line                                    |
        | user default on nopass ~* &* +@all -get |
        | user new on nopass ~* &* +@all          |
        | user ann off nopass ~{v}* &* +@all      |
        | user joe on nopass ~{v}* &* +@nothing   |
      Then "ACL LOAD" sent to node A gives an error that begins with "ERR"
      And "ACL USERS" sent to node A gives array [bulk "ann", bulk "default", bulk "joe", bulk "max"]
      And "GET {u}" sent to node A gives null
      When clients send to node A:
        | client | command     | reply                              |
        | ann    | GET {u}     | null                               |
        | joe    | GET {v}     | an error that begins with "NOPERM" |
        | joe    | GET {u}     | null                               |
        | max    |             | nothing yet                        |
        | new    | AUTH new x  | an error that begins with "WRONGPASS" |
        | new    | AUTH ann x  | simple "OK"                        |
      And users.acl of node A has the lines:
        | line                                    |
        | user default on nopass ~* &* +@all -get |
        | user new on nopass ~* &* +@all          |
        | user ann on nopass ~{v}* &* +@all       |
        | user joe on nopass ~{u}* &* +@all       |
      Then "ACL LOAD" sent to node A gives simple "OK"
      And "ACL USERS" sent to node A gives array [bulk "ann", bulk "default", bulk "joe", bulk "new"]
      And "GET {u}" sent to node A gives an error that begins with "NOPERM"
      When clients send to node A:
        | client | command    | reply                     |
        | max    |            | the end of the connection |
        | third  | AUTH new x | simple "OK"               |
        | third  | GET {u}    | null                      |
        | fourth | AUTH max x | an error that begins with "WRONGPASS" |
        | fourth | AUTH ann x | simple "OK"               |
        | fourth | GET {u}    | an error that begins with "NOPERM" |
