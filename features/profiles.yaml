# Differences between versions. A target gets the profile of its server with the greatest version that is not greater than its own.
# The scenarios are the same for all servers; a profile lists the exceptions:
#   ids        the scenarios, as for --id
#   because    the difference, in one sentence
#   source     a change of the server, or its documentation
# and one of
#   absent     these servers lack what the scenario needs: unsupported
#   otherwise  these servers behave differently by design: unsupported, and the report says that they differ
#   instead    replies that are expected in place of the scenario's
# Bugs are in known-bugs.yaml.
# `after` includes the differences of another profile, except those with `until` and a version that is not greater.
# `like` is the version of Redis that @since: tags are compared with, so the rules of such tags need no entry here.
# `verified` means that the scenarios were run on the server named in `checked`; other profiles follow from documentation.
- profile: redis-6.2
  server: redis
  version: "6.2"
  like: "6.2"
  verified: true
  checked: redis-server 6.2.16
  differs:
    - ids: [distribution/slot/4, setup/meet/3, setup/unknown/1]
      because: Before 7.0 subcommands were not separate commands, and shared one error message
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      instead:
        error "ERR wrong number of arguments for 'cluster|keyslot' command": error "ERR Unknown subcommand or wrong number of arguments for 'KEYSLOT'. Try CLUSTER HELP."
        error "ERR wrong number of arguments for 'cluster|meet' command": error "ERR Unknown subcommand or wrong number of arguments for 'MEET'. Try CLUSTER HELP."
        error "ERR unknown subcommand 'SOMETHING'. Try CLUSTER HELP.": error "ERR Unknown subcommand or wrong number of arguments for 'SOMETHING'. Try CLUSTER HELP."
    - ids: [migration/tryagain/1, migration/ask/5]
      because: Before 7.0 a command of which only some keys had moved got ASK
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      instead:
        error "TRYAGAIN Multiple keys request during rehashing of slot": error "ASK 866 <B.addr>"
    - ids: [interop/slots/3, migration/missing/1, migration/missing/3]
      because: Before 7.0 a command of which only some keys had moved got ASK from the source, and TRYAGAIN only from the target
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      instead:
        an error that begins with "TRYAGAIN": an error that begins with "ASK" or "TRYAGAIN"
    - ids: [migration/setslot/1]
      because: Before 7.0 SETSLOT accepted a replica as the target of a migration
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      instead:
        error "ERR Target node is not a master": simple "OK"
    - ids: [bus/claims/6, bus/claims/26, control/field/8]
      because: Before 7.0 a node did not remember which slots their owners had given up
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      absent: true
    - &postponed
      ids: [failure/meanwhile/1]
      because: If a frame from before a manual failover arrives last, the postponed writes find no owner of their slot
      source: https://github.com/redis/redis/pull/13055
      instead:
        an error that begins with "MOVED": an error that begins with "MOVED" or "CLUSTERDOWN Hash slot not served"
    - ids: [monitoring/redirections/2]
      because: Before 7.0 a command of which only some keys had moved got ASK, and was counted as such
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      otherwise: true
    - ids: [redirection/getkeys/1]
      because: Before 7.0 COMMAND GETKEYS returned the key that is written to as the last one
      source: https://github.com/redis/redis/pull/8324
      instead:
        array [bulk "hello", bulk "foo", bulk "bar"]: array [bulk "foo", bulk "bar", bulk "hello"]
    - ids: [failure/settings/4]
      because: Before 7.0 the error of a command within a script was part of the script's own error
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      instead:
        an error that begins with "NOREPLICAS": an error that begins with "NOREPLICAS" or "ERR Error running script"
    - ids: [distribution/eviction/3]
      because: Before 7.0 the error of a command within a script was part of the script's own error
      source: https://github.com/redis/redis/blob/7.0/00-RELEASENOTES
      instead:
        an error that begins with "OOM": an error that begins with "OOM" or "ERR Error running script"
    - ids: [failure/settings/5, failure/link/23]
      because: Before 7.0 a replica that had lost its primary still answered PING
      source: https://github.com/redis/redis/pull/9757
      otherwise: true
    - ids: [distribution/expiry/6]
      because: Before 7.0 replicas received the remaining time to live of a key, and counted from the time when they received it
      source: https://github.com/redis/redis/pull/8474
      otherwise: true
    - ids: [migration/blocked/11]
      because: Before 7.0 a client blocked on a stream as a member of a consumer group was not notified when the stream had gone
      source: https://github.com/redis/redis/pull/10306
      otherwise: true
    - ids: [migration/setslot/8]
      because: Before 7.0 a primary that gave its last slot away by SETSLOT stayed a primary
      source: https://github.com/redis/redis/pull/10489
      otherwise: true
    - ids: [endpoints/ip/1]
      because: Before 7.0 a node applied a new announced address a tenth of a second later
      source: https://github.com/redis/redis/pull/9580
      otherwise: true
    - ids: [secure/certificates/1]
      because: Before 7.0 CONFIG SET accepted only one option, but a certificate and its key have to change together
      source: https://github.com/redis/redis/pull/9748
      absent: true
    - ids: [multikey/values/5]
      because: Before 7.0 units of distance had to be in lower case
      source: https://github.com/redis/redis/pull/9656
      instead:
        bulk "166.2742": error "ERR unsupported unit provided. please use m, km, ft, mi"
- profile: redis-6.0
  server: redis
  version: "6.0"
  like: "6.0"
  verified: true
  checked: redis-server 6.0.20
  after: redis-6.2
  differs:
    - ids: [distribution/eviction/2, failure/behind/2, failure/behind/3]
      because: Before 6.2 a primary delayed all requests during a manual failover, not only writes
      source: https://github.com/redis/redis/pull/8170
      otherwise: true
    - ids: [interop/stream/1, redirection/writes/1/6, redirection/writes/1/7, redirection/reads/1/18, redirection/reads/1/33, redirection/reads/1/37, redirection/reads/1/46, redirection/reads/1/53, multikey/crossslot/1/9, setup/unknown/1]
      because: COPY, GEOSEARCH, GETDEL, GETEX, HRANDFIELD, SMISMEMBER, ZMSCORE and ZRANDMEMBER are new in 6.2
      source: https://github.com/redis/redis/blob/6.2/00-RELEASENOTES
      absent: true
    - ids: [secure/ports/1, secure/ports/2, redirection/waiting/8]
      because: Before 6.2 CONFIG SET could not change the port
      source: https://github.com/redis/redis/blob/6.0.20/src/config.c
      absent: true
    - ids: [interop/info/1]
      because: Before 6.2 INFO had no field replica_announced
      source: https://github.com/redis/redis/pull/8653
      absent: true
    - ids: [limits/replica/2]
      because: Before 6.2 a client that had sent PSYNC could still read and write keys
      source: https://github.com/redis/redis/pull/8868
      otherwise: true
    - ids: [multikey/replica/3]
      because: Before 6.2 WATCH on a replica was redirected, after READONLY as well
      source: https://github.com/redis/redis/blob/6.2/00-RELEASENOTES
      otherwise: true
    - ids: [setup/help/1]
      because: Before 6.2 the first line of CLUSTER HELP had other words
      source: https://github.com/redis/redis/blob/6.2/00-RELEASENOTES
      otherwise: true
- profile: redis-7.0
  server: redis
  version: "7.0"
  like: "7.0"
  verified: true
  checked: redis-server 7.0.15
  differs:
    - *postponed
- profile: redis-7.2
  server: redis
  version: "7.2"
  like: "7.2"
  verified: true
  checked: redis-server 7.2.6
  differs:
    - *postponed
- profile: redis-7.4
  server: redis
  version: "7.4"
  like: "7.4"
  verified: true
  checked: redis-server 7.4.1
  differs:
    - &restored
      ids: [bus/joining/13]
      because: Since Redis 7.4 and Valkey 8.0, a replica becomes a primary again if its primary claims to be its replica
      source: https://github.com/redis/redis/pull/13055
      otherwise: true
- profile: redis-8.x
  server: redis
  version: "8.0"
  like: "8.0"
  verified: true
  checked: redis-server 8.0.2
  differs:
    - *restored
- profile: redis-8.4
  server: redis
  version: "8.4"
  like: "8.0"
  verified: true
  checked: a candidate of redis-server 8.8
  differs:
    - *restored
    - ids: [redirection/clusterdown/3]
      because: Since 8.4 a node checks whether all keys are in one slot before it checks whether the slot is served
      source: https://github.com/redis/redis/pull/14440
      instead:
        error "CLUSTERDOWN Hash slot not served": error "CROSSSLOT Keys in request don't hash to the same slot"
    - ids: [migration/several/6, partition/pieces/1]
      because: Since 8.4 a node counts only keys in slots that it owns or is importing, and a replica does not know which slots its primary is importing
      source: https://github.com/redis/redis/pull/14414
      otherwise: true
    - ids: [atomic/target-fails/5]
      because: After a failed atomic migration, the source refuses to move these slots in another way
      source: https://github.com/redis/redis/pull/14414
      otherwise: true
    - ids: [atomic/once/4]
      because: Redis carries out one atomic migration at a time
      source: https://github.com/redis/redis/pull/14414
      otherwise: true
    - ids: [atomic/refused/4]
      absent: true
      because: Redis has no CLUSTER MIGRATESLOTS, and its own request cannot name several targets
      source: https://github.com/redis/redis/pull/14414
- profile: valkey-7.2
  server: valkey
  version: "7.2"
  like: "7.2"
  verified: true
  checked: valkey-server 7.2.13
  differs:
    - *postponed
- profile: valkey-8
  server: valkey
  version: "8.0"
  like: "7.2"
  verified: true
  checked: valkey-server 8.0.9
  differs:
    - *restored
    - &slotless
      ids: [failure/failover/11]
      because: Since 8.0 the replica of a primary without slots takes over too, so that slots can migrate to a shard without slots
      source: https://github.com/valkey-io/valkey/pull/445
      otherwise: true
    - &setslot
      ids: [interop/slots/5/1, interop/slots/5/2, interop/slots/5/3, interop/slots/5/4, migration/closed/1]
      because: SETSLOT is replicated since 8.0, so a node with an open slot that returns as a replica keeps it open until its primary closes it, and check reports it
      source: https://github.com/valkey-io/valkey/pull/445
      otherwise: true
    - &uncorrected
      ids: [bus/claims/32]
      because: Since 8.0 only the claims of primaries are compared with what a node knows
      source: https://github.com/valkey-io/valkey/pull/754
      otherwise: true
    - &claimed
      ids: [bus/claims/16]
      because: Since 8.0 a node accepts a claim with a greater epoch even to a slot that it is importing
      source: https://github.com/valkey-io/valkey/pull/445
      otherwise: true
- profile: valkey-8.1
  server: valkey
  version: "8.1"
  like: "7.2"
  verified: true
  checked: valkey-server 8.1.7
  differs:
    - *restored
    - *slotless
    - *setslot
    - *uncorrected
    - *claimed
    - ids: [bus/votes/5, partition/frames/17]
      because: Since 8.1 a primary may vote for another replica of the same primary at once, if it is in a new epoch
      source: https://github.com/valkey-io/valkey/pull/1356
      otherwise: true
    - ids: [setup/forget/1, setup/forget/7, setup/forget/10, setup/restart/6, bus/joining/17]
      because: Since 8.1 a node sends MEET to an unknown node that connects to it, so a forgotten node comes back unless it is reset or stopped
      source: https://github.com/valkey-io/valkey/pull/1307
      otherwise: true
    - ids: [setup/meet/3]
      because: An invalid port has its own error message
      source: https://github.com/valkey-io/valkey/pull/1686
      instead:
        'error "ERR Invalid node address specified: 127.0.0.1:0"': error "ERR Port number is out of range"
    - ids: [pubsub/events/5]
      because: Since 8.1 a key that EXPIRE deletes because the time has passed counts as expired
      source: https://github.com/valkey-io/valkey/pull/1517
      instead:
        'array [bulk "pmessage", bulk "__keyspace@0__:*", bulk "__keyspace@0__:hello", bulk "del"]': array [bulk "pmessage", bulk "__keyspace@0__:*", bulk "__keyspace@0__:hello", bulk "expired"]
- profile: valkey-9
  server: valkey
  version: "9.0"
  like: "7.2"
  verified: true
  checked: valkey-server 9.0.4
  after: valkey-8.1
  differs:
    - ids: [endpoints/zone/1]
      because: Before 9.1 availability-zone was a value for clients only, which no other node learned
      source: https://github.com/valkey-io/valkey/pull/3156
      absent: true
      until: "9.1"
    - ids: [migration/replaced/4]
      because: TRIMSLOTS is a command of the atomic migration of Redis, and Valkey does not have it
      source: https://github.com/redis/redis/pull/14414
      absent: true
    - ids: [migration/ask/6]
      because: Since 9.0 a node checks whether it has the keys of a transaction when it executes the transaction, not while it queues the commands
      source: https://github.com/valkey-io/valkey/pull/1671
      otherwise: true
    - ids: [redirection/moved/7]
      because: Since Valkey 9 a cluster can have several databases (cluster-databases); the default is one
      source: https://github.com/valkey-io/valkey/pull/1671
      instead:
        error "ERR SELECT is not allowed in cluster mode": error "ERR DB index is out of range"
    - ids: [redirection/clusterdown/3]
      because: Since 9.0 a node checks whether all keys are in one slot before it checks whether the slot is served
      source: https://github.com/valkey-io/valkey/pull/2165
      instead:
        error "CLUSTERDOWN Hash slot not served": error "CROSSSLOT Keys in request don't hash to the same slot"
    - ids: [failure/manual/5]
      because: Since 9.0 the last argument counts, so FORCE TAKEOVER means TAKEOVER
      source: https://github.com/valkey-io/valkey/pull/1091
      otherwise: true
    - ids: [atomic/restart/2]
      because: Valkey has no CLUSTER MIGRATION; its atomic migrations start at the source
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/commands/cluster-migrateslots.json
      absent: true
- profile: valkey-9.1
  server: valkey
  version: "9.1"
  like: "7.2"
  verified: true
  checked: valkey-server 9.1.0
  after: valkey-9
- profile: keydb-6.3
  server: keydb
  version: "6.3"
  like: "6.2"
  verified: true
  checked: keydb-server 6.3.4
  after: redis-6.2
  differs:
    - ids: [basics/crossslot/1, multikey/crossslot/1, multikey/crossslot/3, multikey/multi/3, multikey/multi/8, multikey/scripts/1, multikey/scripts/20, multikey/blocked/1, migration/several/10, redirection/moved/10]
      because: KeyDB accepts keys in several slots if one node owns all of them and none is being migrated
      source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/cluster.cpp
      otherwise: true
    - ids: [bus/successors/4]
      because: A replica of KeyDB needs a UUID of its primary, which a puppet does not have
      source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/replication.cpp
      otherwise: true
