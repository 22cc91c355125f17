@area:redirection
Feature: Fixed bugs in finding the keys of commands
  Releases of Redis or Valkey have failed these scenarios.
  Source: the changes of Redis and Valkey that features/fixed-bugs.yaml names.

  Rule: COMMAND tells clients which arguments of a command are its keys

    @id:redirection/mended/1 @must @since:7.0 @cmd:command-getkeys @cmd:eval
    Scenario: COMMAND GETKEYS returns the destination of a command with hundreds of keys
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                                                                                                                          | reply    |
        | EVAL "local t={'GETKEYS','ZUNIONSTORE','a','300'} for i=1,300 do t[#t+1]='k'..i end return redis.call('COMMAND',unpack(t))[1]" 0 | bulk "a" |

    @id:redirection/mended/2 @must @since:7.2 @cmd:command-getkeys
    Scenario: COMMAND GETKEYS finds the key of SORT_RO
      Given a cluster of 3 primaries
      Then "COMMAND GETKEYS SORT_RO a BY nosort" sent to node A gives array [bulk "a"]
