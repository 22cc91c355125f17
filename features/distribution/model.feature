@area:distribution
Feature: Random requests compared with a model
  The replies to a long series of requests are computed. The option --seed gives other requests.
  Source: the documentation of each command; bitops.c, t_list.c, t_set.c, t_zset.c, t_stream.c, hyperloglog.c and geo.c.

  Rule: Replies depend only on the data, whatever led to it

    @id:distribution/model/1 @must @since:7.0 @cmd:bitcount @cmd:bitpos @cmd:bitop @cmd:bitfield @cmd:setrange
    Scenario: Commands for ranges of bytes and bits are answered as the model predicts
      Given a cluster of 1 primary with 1 replica each
      Then 4000 random requests for strings on node A are answered as the model predicts
      And 600 random requests for numbers on node A are answered as the model predicts

    @id:distribution/model/2 @must @since:7.0 @cmd:lpos @cmd:linsert @cmd:lrem @cmd:ltrim @cmd:sort
    Scenario: Commands for lists are answered as the model predicts
      Given a cluster of 1 primary with 1 replica each
      Then 4000 random requests for lists on node A are answered as the model predicts

    @id:distribution/model/3 @must @since:7.0 @cmd:sinter @cmd:sunion @cmd:sdiff @cmd:sintercard
    Scenario: Commands for sets are answered as the model predicts
      Given a cluster of 1 primary with 1 replica each
      Then 3000 random requests for sets on node A are answered as the model predicts

    @id:distribution/model/4 @must @since:7.0 @cmd:zadd @cmd:zrange @cmd:zrangestore @cmd:zunionstore @cmd:zcount
    Scenario: Commands for sorted sets are answered as the model predicts
      Given a cluster of 1 primary with 1 replica each
      Then 6000 random requests for sorted sets on node A are answered as the model predicts

    @id:distribution/model/5 @must @since:7.0 @cmd:xadd @cmd:xtrim @cmd:xautoclaim @cmd:xreadgroup @cmd:xpending
    Scenario: Commands for streams are answered as the model predicts
      Given a cluster of 1 primary
      Then 4000 random requests for streams on node A are answered as the model predicts

    @id:distribution/model/6 @must @cmd:pfadd @cmd:pfcount @cmd:pfmerge
    Scenario: HyperLogLogs count the same in whatever order elements are added and merged
      Given a cluster of 1 primary
      Then HyperLogLogs on node A count the same, in whatever order elements are added and merged:
        | elements | count |
        | 1        | 1     |
        | 10       | 10    |
        | 300      | 302   |
        | 3000     | 3004  |
        | 20000    | 19891 |

    @id:distribution/model/7 @must @since:6.2 @cmd:geosearch @cmd:geopos
    Scenario: GEOSEARCH finds exactly the places within the distance
      Given a cluster of 1 primary
      Then 400 random searches on node A find exactly the places within the distance

  Rule: Each request of a client, and each transaction as a whole, is redirected by its keys and the state of their slot

    @id:distribution/model/8 @must @since:7.0 @cmd:multi @cmd:exec @cmd:watch @cmd:asking @cmd:readonly @cmd:fcall
    Scenario: Requests in any order are redirected as computed, while slots open and close
      Given a cluster of 3 primaries with 1 replica each
      And every replica is in sync
      Then 3000 random requests and transactions on node A are answered or redirected as the model predicts
      And 1500 random requests and transactions on node A1 are answered or redirected as the model predicts
