# Differences between versions. A target gets the profile of its server with the greatest version that is not greater than its own.
# The scenarios are the same for all servers; a profile lists the exceptions:
#   ids        the scenarios, as for --id
#   because    the difference, in one sentence
#   source     a change of the server, or its documentation
# and one of
#   absent     these servers lack what the scenario needs: unsupported
#   otherwise  these servers behave differently by design: unsupported, and the report says that they differ
#   instead    replies that are expected in place of the scenario's
#   fault      these versions have a bug: the scenario runs, and its failure is a known deviation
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
    - &torn
      ids: [distribution/keys/14]
      because: Only the last command is removed from the file, so the transaction has no end, and later writes belong to it
      source: https://github.com/valkey-io/valkey/pull/4342
      fault: Redis, and Valkey before August 2026, lose later writes at the second restart
    - &lonely
      ids: [failure/detection/12]
      because: Only the gossip of another primary made a node count who considers a node failed
      source: https://github.com/redis/redis/pull/12824
      fault: Redis before 7.2.5 never marks the only replica of a single primary as failed
    - &hasty
      ids: [failure/detection/13]
      because: >-
        A primary counts the primaries with slots only two seconds after its start, and takes one report for a majority
        until then
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
      fault: With a node timeout below two seconds, a restarted primary of Redis or Valkey can declare a node failed alone
    - &carried
      ids: [bus/elections/14]
      because: The count of votes is cleared when an election is scheduled, but its epoch is set only when it begins
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
      fault: In Redis and Valkey, a late vote counts for the next election, which can then be won without a majority
    - &slotless
      ids: [failure/detection/7]
      because: The opinion of a primary without slots counts, although the majority is that of the primaries with slots
      source: https://github.com/valkey-io/valkey/pull/634
      fault: In Redis, primaries without slots can declare a node failed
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
    - &ownerless
      ids: [partition/frames/22]
      because: >-
        A node that learns of a failover from the old primary first takes its slots away, and gives them to the new
        primary only when that one reports
      source: https://github.com/redis/redis/pull/13055
      fault: Redis before 7.4 and Valkey before 9.0 can lose the owner of slots for a moment after a failover
      until: "9.0"
    - &overtaken
      ids: [bus/successors/4, bus/successors/7]
      because: A frame from the time before a replica took over makes it a replica again, and takes its slots away
      source: https://github.com/redis/redis/pull/13055
      fault: Redis before 7.4 and Valkey 7.2 can lose the owner of slots for a moment when a frame is late
    - &postponed
      ids: [failure/meanwhile/1]
      because: If a frame from before a manual failover arrives last, the postponed writes find no owner of their slot
      source: https://github.com/redis/redis/pull/13055
      instead:
        an error that begins with "MOVED": an error that begins with "MOVED" or "CLUSTERDOWN Hash slot not served"
    - &subreplica
      ids: [partition/frames/21, interop/partial/2, failure/diverged/1, failure/resync/1, failure/resync/4, failure/failover/13]
      because: >-
        A replica that learns of a failover from its old primary before it learns of it from the new one stays with the
        old one, as the replica of a replica
      source: https://github.com/redis/redis/issues/15472
      fault: Redis before 7.0, and from 7.4 to 8.10, can leave a replica with its old primary after a failover
    - ids: [setup/restart/12]
      because: A restarted replica takes the config epoch of its primary, which stands in its line of nodes.conf, for its own
      source: https://github.com/redis/redis/pull/10798
      fault: In Redis before 7.0.3 a replica that has restarted can take over with the config epoch of its primary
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
    - ids: [multikey/queue/8]
      because: Before 7.0.8 blocking commands with a timeout of a millisecond blocked for ever
      source: https://github.com/redis/redis/pull/11688
      fault: Redis before 7.0.8 never answers blocking commands with a timeout of a millisecond
    - ids: [distribution/expiry/13]
      because: Before 7.0 scripts on a replica read expired keys that the primary had not deleted yet
      source: https://github.com/redis/redis/pull/9572
      fault: Redis before 7.0 lets scripts read expired keys on a replica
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
    - ids: [secure/ports/1, secure/ports/2, redirection/waiting/8]
      because: After CONFIG SET has changed a port, the node's own line in CLUSTER NODES still shows the previous one
      source: https://github.com/redis/redis/pull/10745
      fault: Redis 6.2 shows its previous port after CONFIG SET
    - ids: [pubsub/stranger/1]
      because: Messages that an unknown node publishes are delivered to subscribers
      source: https://github.com/redis/redis/pull/8856
      fault: Redis 6.2 delivers messages of unknown nodes
    - ids: [setup/forget/2, setup/replicate/2]
      because: Characters after the id are ignored, so FORGET and REPLICATE apply to a node that was not meant
      source: https://github.com/redis/redis/pull/10391
      fault: Redis 6.2 reads 40 characters of an id and ignores the rest
    - ids: [setup/nodesconf/10/2, setup/nodesconf/10/4, setup/nodesconf/10/8, setup/nodesconf/10/9, setup/nodesconf/10/14,
        setup/nodesconf/10/16, setup/nodesconf/10/17, setup/nodesconf/10/18]
      because: 40 characters are read as an id, whatever they are, so a node starts with a nodes.conf that is damaged there
      source: https://github.com/redis/redis/pull/10391
      fault: Redis 6.2 reads 40 characters of an id and ignores the rest
    - &othershard
      ids: [failure/blank/2, failure/blank/3]
      because: A replica that was moved to another shard measures the age of the data of its old shard, and takes over with that data
      source: https://github.com/redis/redis/pull/15680
      fault: Redis up to 8.8 and Valkey up to 9.1 elect a replica that has only the data of another shard
    - &unvoted
      ids: [bus/votes/14, failure/again/1]
      because: The pause of two node timeouts between votes about one primary applies to manual failovers too
      source: https://github.com/valkey-io/valkey/pull/1305
      fault: Redis, and Valkey before 8.1, let a manual failover time out soon after another failover of the shard
    - &reelected
      ids: [failure/again/2]
      because: A manual failover continues the last election of its replica, with the votes and the epoch of that one
      source: https://github.com/valkey-io/valkey/pull/1274
      fault: In Redis, and Valkey before 8.0.5, a replica that was elected a moment ago is promoted without votes, and demoted again
    - &untold
      ids: [bus/votes/15, failure/outdated/1/1]
      because: A primary that refuses a vote because of an outdated config epoch does not tell the replica the present one
      source: https://github.com/valkey-io/valkey/pull/2178
      fault: In Redis, a replica that has missed the last epoch of its primary never takes over
    - &outrun
      ids: [failure/overtaken, failure/votes/2]
      because: A replica waits for the timeout of an election whose epoch another primary has claimed
      source: https://github.com/valkey-io/valkey/pull/1009
      fault: In Redis, and Valkey before 8.1, a shard stays down for four more node timeouts if two elections collide
    - &dismissed
      ids: [migration/blocked/4, migration/blocked/18, migration/blocked/19, migration/blocked/20]
      because: A node that gets a new primary answers blocked clients with UNBLOCKED and closes their connections
      source: https://github.com/valkey-io/valkey/pull/2329
      fault: Redis, and Valkey before 9.0, disconnect blocked clients in a failover instead of redirecting them
      until: "9.0"
    - &unsaved
      ids: [endpoints/saved/1/2]
      because: The flag nofailover of another node is saved only with the next change
      source: https://github.com/valkey-io/valkey/pull/3280
      fault: Redis, and Valkey before 9.1, can forget in a restart that a replica never takes over
      until: "9.1"
    - &unwritten
      ids: [setup/unwritten/1]
      because: A replica with the offset 0 counts as loading, and that of a primary without writes stays 0 until its periodic PING
      source: https://github.com/valkey-io/valkey/pull/3606
      fault: Redis, and Valkey before 9.1, hide the replicas of a new primary from clients for up to ten seconds
      until: "9.1"
    - &onesided
      ids: [setup/meet/16]
      because: A node whose side of a handshake has timed out answers the pings of the other, and is not sent MEET again
      source: https://github.com/valkey-io/valkey/pull/1307
      fault: In Redis, and Valkey before 8.1, a node may never learn of a node that knows it
    - &unretracted
      ids: [bus/failing/23/1]
      because: Only the gossip of a primary removes its failure report
      source: https://github.com/valkey-io/valkey/pull/1184
      fault: Redis, and Valkey before 8.1, count the failure report of a former primary until it expires
    - &usurped
      ids: [failure/usurped]
      because: A node without an address is neither pinged nor gossiped about, so nobody declares it failed
      source: https://github.com/valkey-io/valkey/pull/1191
      fault: Redis, and Valkey before 8.1, never replace a primary at whose address a new node answers
    - &colliding
      ids: [failure/turns/1]
      because: The replicas of two failed primaries wait random times, which may end together
      source: https://github.com/valkey-io/valkey/pull/1018
      fault: In Redis, and in Valkey before 9.1, the elections of two shards can split the votes
      until: "9.1"
    - &unannounced
      ids: [failure/news]
      because: The others learn that a node has become a replica only from its next ping or pong
      source: https://github.com/valkey-io/valkey/pull/1295
      fault: Redis before 8.6 and Valkey before 8.1 do not announce that a node follows another primary
    - ids: [migration/setslot/18]
      because: SETSLOT accepts a replica as the source of an import
      source: https://github.com/redis/redis/pull/10277
      fault: Redis before 7.0 opens a slot for an import from a replica
    - ids: [migration/ask/9]
      because: The search for the keys of an open slot is counted like that of the command
      source: https://github.com/redis/redis/pull/9572
      fault: Redis before 7.0 counts each hit in an open slot twice
    - ids: [pubsub/connections/1]
      because: The id 0 stands for any client
      source: https://github.com/redis/redis/pull/9853
      fault: In Redis before 7.0, CLIENT KILL ID 0 closes all connections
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
    - ids: [failure/manual/9, partition/frames/13, partition/frames/16, distribution/keys/11, migration/blocked/4, migration/closed/1]
      because: If the primary has written nothing since its replica connected, its offset is 0, which the replica takes for unknown
      source: https://github.com/redis/redis/pull/8651
      fault: Redis before 6.2.2 never ends a manual failover of a primary without new writes
    - ids: [interop/manual/1]
      because: A replica that was elected a moment ago and lost its role again waits until the time of that election is over
      source: https://github.com/redis/redis/pull/7948
      fault: Redis 6.0 delays the second of two manual failovers by several node timeouts
    - ids: [distribution/eviction/2, failure/behind/2, failure/behind/3]
      because: Before 6.2 a primary delayed all requests during a manual failover, not only writes
      source: https://github.com/redis/redis/pull/8170
      otherwise: true
    - ids: [interop/stream/1, redirection/writes/1/6, redirection/writes/1/7, redirection/reads/1/18, redirection/reads/1/33, redirection/reads/1/37, redirection/reads/1/46, redirection/reads/1/53, multikey/crossslot/1/9, setup/unknown/1]
      because: COPY, GEOSEARCH, GETDEL, GETEX, HRANDFIELD, SMISMEMBER, ZMSCORE and ZRANDMEMBER are new in 6.2
      source: https://github.com/redis/redis/blob/6.2/00-RELEASENOTES
      absent: true
    - ids: [interop/info/1]
      because: Before 6.2 INFO had no field replica_announced
      source: https://github.com/redis/redis/pull/8653
      absent: true
    - ids: [limits/replica/1]
      because: PSYNC with an invalid offset starts a full synchronization instead of being refused
      source: https://github.com/redis/redis/pull/10243
      fault: Redis 6.0 accepts PSYNC with an invalid offset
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
    - ids: [tools/redirect/2]
      because: redis-cli -c prints ASK instead of following it
      source: https://github.com/redis/redis/pull/8930
      fault: redis-cli before 6.2 does not follow ASK
- profile: redis-7.0
  server: redis
  version: "7.0"
  like: "7.0"
  verified: true
  checked: redis-server 7.0.15
  differs:
    - *hasty
    - *carried
    - &unsized
      ids: [distribution/replicas/7]
      because: The command creates or extends the key, but is not replicated if every operation overflows
      source: https://github.com/valkey-io/valkey/pull/4121
      fault: Redis since 7.0, and Valkey, do not replicate a key that BITFIELD creates without setting a bit
    - *torn
    - *lonely
    - *ownerless
    - *overtaken
    - *postponed
    - *slotless
    - &retaken
      ids: [bus/claims/20]
      because: >-
        If a primary gives up a slot and takes it again, other nodes still remember the slot as given up. When a replica
        takes over, the old primary's next message takes the slot back, and then no node owns it
      source: https://github.com/redis/redis/pull/12564
      fault: Redis 7.0.13 to 7.0.15 and 7.2.0 to 7.2.3 lose the owner of a slot in a failover
    - *othershard
    - &deaf
      ids: [pubsub/shard/18]
      because: A replica that moves to another primary keeps the subscribers of its old primary's slots, which never receive another message
      source: https://github.com/redis/redis/pull/12577
      fault: Redis 7.0 and 7.2 and Valkey 7.2 do not unsubscribe clients when a replica follows another primary
    - *unvoted
    - *reelected
    - *untold
    - *outrun
    - *dismissed
    - *unsaved
    - *unwritten
    - &oldport
      ids: [endpoints/own/1/1, endpoints/own/2/1]
      because: After CONFIG SET has changed a port, the node still shows the previous one for itself
      source: https://github.com/valkey-io/valkey/pull/2186
      fault: Redis 7.0 to 8.2 and Valkey before 8.1.2 give clients a port on which they no longer listen
    - ids: [secure/mended/3]
      because: CLUSTER SLOTS and NODES in a script do not look at the connection of the script's client
      source: https://github.com/redis/redis/pull/12569
      fault: Redis 7.0 gives the scripts of clients in plain text the ports for TLS
    - *onesided
    - *unretracted
    - *usurped
    - *colliding
    - *unannounced
    - &disowned
      ids: [bus/claims/34, failure/outdated/1/2]
      because: >-
        A late frame from before a primary got a slot counts as giving it up. If the primary fails before its next
        frame, its replica can be told the slots without this one, and nobody takes it over
      source: https://github.com/redis/redis/pull/12344
      fault: In Redis since 7.0.13, and Valkey, a slot can stay with a primary that failed just after it had got it
- profile: redis-7.2
  server: redis
  version: "7.2"
  like: "7.2"
  verified: true
  checked: redis-server 7.2.6
  differs:
    - *hasty
    - *carried
    - &unlocked
      ids: [setup/nodesconf/16]
      because: Each save replaces nodes.conf by a new file, and the lock stays on the old one
      source: https://github.com/redis/redis/pull/10924
      fault: Redis since 7.2, and Valkey, start with the nodes.conf of a running node
    - &wordless
      ids: [basics/login/4]
      because: The error is omitted if the client has other replies pending
      source: https://github.com/redis/redis/issues/15640
      fault: Redis since 7.2, and Valkey before 8.1, do not answer a wrong password in a pipeline
    - *unsized
    - *torn
    - *ownerless
    - *overtaken
    - *postponed
    - *slotless
    - *retaken
    - &heldback
      ids: [bus/dirty/3]
      because: >-
        A primary that loses a slot with keys to a newer claim while its clients are paused tells its replicas to delete
        the keys, which is not allowed during a pause, and panics
      source: https://github.com/valkey-io/valkey/pull/1131
      fault: Redis 7.2 and later and Valkey 7.2 crash when they lose a slot during a manual failover
    - &mutual
      ids: [bus/joining/11, bus/joining/13]
      because: If two nodes are replicas of each other, a node follows the chain of primaries in an endless loop
      source: https://github.com/valkey-io/valkey/pull/651
      fault: Redis 7.2 and 7.4 hang when a node and its primary claim to be replicas of each other
    - ids: [bus/joining/9]
      because: If two other nodes are replicas of each other, a node follows the chain of primaries in an endless loop
      source: https://github.com/valkey-io/valkey/pull/651
      fault: Redis 7.2 hangs when two other nodes are replicas of each other
    - ids: [migration/blocked/11, redirection/waiting/7]
      because: An assertion fails when a member of a consumer group is blocked on a stream that goes away with its slot
      source: https://github.com/redis/redis/pull/13311
      fault: Redis 7.2.0 to 7.2.6 crash when a stream migrates on which a consumer group is blocked
    - &unsharded
      ids: [setup/nodesconf/6]
      because: A primary whose line in nodes.conf has no shard id, as written by Redis 7.0, is in no shard until the next restart
      source: https://github.com/redis/redis/pull/14495
      fault: Redis 7.2 to 8.2 and Valkey 7.2 to 9.1 miss primaries in CLUSTER SHARDS after an update from 7.0
    - *othershard
    - *deaf
    - &oldoffset
      ids: [bus/successors/3]
      because: A replica that has moved to another shard reports the offset of its old shard until it has new data
      source: https://github.com/valkey-io/valkey/pull/885
      fault: Redis, and Valkey before 8.0, rank a replica by the offset of the shard that it has left
    - &divergent
      ids: [setup/nodesconf/7]
      because: A nodes.conf in which a replica and its primary have different shard ids counts as damaged, and a restart at the wrong moment can write one
      source: https://github.com/redis/redis/pull/13428
      fault: Redis 7.2.0 to 7.2.6 and 7.4.0 to 7.4.1 do not start when the shard of a replica differs from its primary's
    - *unvoted
    - *reelected
    - *untold
    - *outrun
    - *dismissed
    - *unsaved
    - *unwritten
    - *oldport
    - &oldaddress
      ids: [endpoints/saved/2/4, endpoints/saved/2/5]
      because: A node saves the address and port that it announces only with the next change
      source: https://github.com/valkey-io/valkey/pull/2186
      fault: Redis, and Valkey before 8.1.2, keep their previous address in their own nodes.conf
    - *onesided
    - &oldshard
      ids: [setup/reset/9]
      because: Only a hard reset gives a node a new shard id
      source: https://github.com/valkey-io/valkey/pull/2283
      fault: In Redis, and Valkey before 9.0, a replica that is reset becomes a second primary of its shard
      until: "9.0"
    - *unretracted
    - *usurped
    - *colliding
    - *unannounced
    - &extended
      ids: [bus/older/1]
      because: Every ping has the shard id as an extension, whoever gets it
      source: https://github.com/redis/redis/pull/13465
      fault: Redis 7.2 and 7.4.0 send frames that Redis 6 drops
    - *disowned
    - &endless
      ids: [redirection/conditions/5]
      because: A blocking command that was postponed by CLIENT PAUSE loses its timeout
      source: https://github.com/redis/redis/pull/14165
      fault: In Redis 7.2.5 to 8.0, and Valkey before 8.0.5, a blocking command that was paused never times out
    - &emptied
      ids: [setup/shards/7]
      because: CLUSTER SHARDS takes the slots from the first node of a shard, which can be its failed primary
      source: https://github.com/redis/redis/pull/13422
      fault: Redis 7.2 and 7.4, and Valkey before 7.2.6, show a shard without slots after a failover
- profile: redis-7.4
  server: redis
  version: "7.4"
  like: "7.4"
  verified: true
  checked: redis-server 7.4.1
  differs:
    - *hasty
    - *carried
    - &unloaded
      ids: [multikey/scripts/25]
      because: A script that EVAL had run before SCRIPT LOAD is still removed to make room for others
      source: https://github.com/valkey-io/valkey/issues/637
      fault: Redis since 7.4 forgets loaded scripts that EVAL had run before
    - *unlocked
    - *wordless
    - *unsized
    - *torn
    - *slotless
    - *heldback
    - *mutual
    - *unsharded
    - *subreplica
    - &restored
      ids: [bus/joining/13]
      because: Since Redis 7.4 and Valkey 8.0, a replica becomes a primary again if its primary claims to be its replica
      source: https://github.com/redis/redis/pull/13055
      otherwise: true
    - &otherslot
      ids: [multikey/multi/19]
      because: >-
        EXEC looks for an expired watched key in the slot of the transaction, not in that of the key, and executes the
        transaction
      source: https://github.com/valkey-io/valkey/issues/4343
      fault: Redis 7.4 to 8.8 and Valkey 8.0 to 9.1 miss that a watched key of another slot has expired
    - *othershard
    - *oldoffset
    - *divergent
    - &killed
      ids: [pubsub/shard/19]
      because: >-
        A subscriber of a shard channel that is closed by a transaction is looked for in the slot of the transaction,
        and an assertion fails
      source: https://github.com/redis/redis/pull/15094
      fault: Redis 7.4 to 8.6 crash when a transaction closes a subscriber of another slot
    - *unvoted
    - *reelected
    - *untold
    - *outrun
    - &demoted
      ids: [bus/successors/7]
      because: A frame from the time before a replica took over leaves its slots alone, but makes it a replica again
      source: https://github.com/valkey-io/valkey/pull/1777
      fault: Redis and Valkey 8.0 can list a replica with slots when a frame is late
    - *dismissed
    - *unsaved
    - *unwritten
    - *oldport
    - *oldaddress
    - *onesided
    - *oldshard
    - *unretracted
    - *usurped
    - *colliding
    - *unannounced
    - *extended
    - *disowned
    - *endless
    - *emptied
    - &persisted
      ids: [distribution/everywrite/6, distribution/everywrite/9, distribution/everywrite/11, distribution/everywrite/15,
        interop/everywrite/1]
      because: HINCRBYFLOAT is replicated as HSET, which removes the time to live of the field
      source: https://github.com/redis/redis/pull/14224
      fault: In Redis 7.4 and 8.0, a field does not expire after HINCRBYFLOAT on replicas, or after a restart
- profile: redis-8.x
  server: redis
  version: "8.0"
  like: "8.0"
  verified: true
  checked: redis-server 8.0.2
  differs:
    - *hasty
    - *carried
    - *unloaded
    - *unlocked
    - *wordless
    - *unsized
    - *torn
    - *slotless
    - *heldback
    - *unsharded
    - *restored
    - *subreplica
    - &halfway
      ids: [bus/joining/11]
      because: >-
        A replica whose primary claims to be its replica shows itself as a primary in CLUSTER NODES, but still as a
        replica in INFO
      source: https://github.com/redis/redis/pull/13055
      fault: Redis 8 and Valkey 8 can be a primary and a replica at once when two nodes claim to be replicas of each other
    - *otherslot
    - *othershard
    - *oldoffset
    - *killed
    - *unvoted
    - *reelected
    - *untold
    - *outrun
    - *demoted
    - *dismissed
    - *unsaved
    - *unwritten
    - *oldport
    - *oldaddress
    - *onesided
    - *oldshard
    - *unretracted
    - *usurped
    - *colliding
    - *unannounced
    - *disowned
    - *endless
    - *persisted
- profile: redis-8.4
  server: redis
  version: "8.4"
  like: "8.0"
  verified: true
  checked: a candidate of redis-server 8.8
  differs:
    - *hasty
    - *carried
    - *unloaded
    - *unlocked
    - *wordless
    - *unsized
    - *torn
    - *slotless
    - *heldback
    - *restored
    - *subreplica
    - *halfway
    - ids: [redirection/clusterdown/3]
      because: Since 8.4 a node checks whether all keys are in one slot before it checks whether the slot is served
      source: https://github.com/redis/redis/pull/14440
      instead:
        error "CLUSTERDOWN Hash slot not served": error "CROSSSLOT Keys in request don't hash to the same slot"
    - ids: [interop/slots/5/2, interop/slots/5/3]
      because: Keys in slots that a node neither owns nor imports are not counted. After an interrupted migration, fix therefore misses keys on the successor of the importing node, which deletes them at its next start
      source: https://github.com/redis/redis/pull/14414
      fault: Redis 8.4 to 8.8 lose keys of an interrupted migration
    - ids: [tools/fix/4]
      because: Keys in a slot without an owner are not counted, so fix assigns the slot to any node, and does not move the keys there
      source: https://github.com/redis/redis/pull/14414
      fault: Redis 8.4 to 8.8 hide the keys of a slot without an owner
    - ids: [migration/several/6, partition/pieces/1]
      because: Since 8.4 a node counts only keys in slots that it owns or is importing, and a replica does not know which slots its primary is importing
      source: https://github.com/redis/redis/pull/14414
      otherwise: true
    - *otherslot
    - *othershard
    - *oldoffset
    - *killed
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
    - *unvoted
    - *reelected
    - *untold
    - *outrun
    - *demoted
    - *dismissed
    - *unsaved
    - *unwritten
    - *oldaddress
    - *onesided
    - *oldshard
    - *unretracted
    - *usurped
    - *colliding
    - *unannounced
    - *disowned
- profile: valkey-7.2
  server: valkey
  version: "7.2"
  like: "7.2"
  verified: true
  checked: valkey-server 7.2.13
  differs:
    - *hasty
    - *carried
    - *unlocked
    - *wordless
    - *unsized
    - *torn
    - *ownerless
    - *overtaken
    - *postponed
    - *heldback
    - *unsharded
    - *othershard
    - *oldoffset
    - *deaf
    - *unvoted
    - *reelected
    - *outrun
    - *dismissed
    - *unsaved
    - *unwritten
    - *oldport
    - *oldaddress
    - *onesided
    - *oldshard
    - *unretracted
    - *usurped
    - *colliding
    - *unannounced
    - *disowned
    - *endless
    - *emptied
    - &stripped
      ids: [bus/failing/23/2]
      because: Only the gossip of a primary with slots removes its failure report
      source: https://github.com/valkey-io/valkey/pull/1184
      fault: Valkey 7.2 and 8.0 count the failure report of a primary that has lost its slots until it expires
- profile: valkey-8
  server: valkey
  version: "8.0"
  like: "7.2"
  verified: true
  checked: valkey-server 8.0.9
  differs:
    - *hasty
    - *carried
    - *unlocked
    - *wordless
    - *unsized
    - *torn
    - *ownerless
    - *unsharded
    - &damaged
      ids: [setup/nodesconf/2, setup/nodesconf/10]
      because: A node refuses a damaged nodes.conf, but then crashes with signal 11
      source: https://github.com/valkey-io/valkey/pull/573
      fault: Valkey 8.0.3 to 9.1 crash on a damaged nodes.conf
    - *restored
    - *halfway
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
    - &returning
      ids: [failure/writes/17]
      because: >-
        A primary that restarts with an importing slot takes the slot, with a new config epoch, as soon as the source
        does not claim it, although its successor owns it
      source: https://github.com/valkey-io/valkey/pull/445
      fault: In Valkey 8.0 to 9.1, a target that failed during an import can return with its old keys, and replace its successor
    - &claimed
      ids: [bus/claims/16]
      because: Since 8.0 a node accepts a claim with a greater epoch even to a slot that it is importing
      source: https://github.com/valkey-io/valkey/pull/445
      otherwise: true
    - ids: [pubsub/cluster/6]
      because: UNSUBSCRIBE without a subscription gets the error NOSUB, which later versions of 8.0 removed again
      source: https://github.com/valkey-io/valkey/issues/759
      fault: Valkey 8.0.0 and 8.0.1 do not answer UNSUBSCRIBE as clients expect
    - *otherslot
    - *othershard
    - *unvoted
    - *reelected
    - *outrun
    - *demoted
    - *dismissed
    - *unsaved
    - *unwritten
    - *oldport
    - *oldaddress
    - *onesided
    - *oldshard
    - *unretracted
    - *usurped
    - *colliding
    - *unannounced
    - *stripped
    - *disowned
    - *endless
    - &offline
      ids: [migration/closed/6]
      because: A primary replicates SETSLOT only if one of its replicas is online, and a snapshot has the open slots
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
      fault: In Valkey 8.0 to 9.1, a slot that is closed during a full synchronization stays open on the replica
    - &between
      ids: [migration/closed/5]
      because: >-
        A primary replicates SETSLOT before it carries it out. A snapshot that begins in between has the open slot, and
        the stream after it lacks the command
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
      fault: In Valkey 8.0 to 9.1, a replica that synchronizes during SETSLOT keeps the slot open
- profile: valkey-8.1
  server: valkey
  version: "8.1"
  like: "7.2"
  verified: true
  checked: valkey-server 8.1.7
  differs:
    - *hasty
    - *carried
    - ids: [failure/overtaken/3]
      because: Only the claim of a primary resets an election, and only if its epoch is not yet known from another node
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
      fault: In Valkey 8.1 to 9.1, a shard can stay down for four more node timeouts if another has a manual failover
    - *unlocked
    - *unsized
    - *torn
    - *ownerless
    - *unsharded
    - *restored
    - *halfway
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
    - *damaged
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
    - *otherslot
    - *othershard
    - *returning
    - *dismissed
    - *unsaved
    - *unwritten
    - *oldshard
    - *colliding
    - *disowned
    - *offline
    - *between
    - ids: [bus/successors/7]
      because: A late frame is recognized by the config epoch of the primary that it names, not by that of its sender
      source: https://github.com/valkey-io/valkey/pull/2811
      fault: Valkey before 9.1 can take a new primary for a replica when a frame is late
      until: "9.1"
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
    - ids: [atomic/changes/7]
      because: >-
        The source assumes that the target has database 0 selected after the snapshot, but it has the last one with keys
      source: https://github.com/valkey-io/valkey/pull/1949
      fault: Valkey 9.0 and 9.1 put writes made during an atomic migration into the wrong database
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
    - ids: [migration/blocked/12]
      because: Since 9.0 a node that becomes a replica unblocks only clients that are blocked on keys, so a client in WAIT without a timeout blocks for ever
      source: https://github.com/valkey-io/valkey/pull/2329
      fault: Valkey 9.0 and 9.1 do not unblock clients in WAIT when their node becomes a replica
    - ids: [setup/nodesconf/8]
      because: >-
        The first message of a replica that was in the shard of its primary before it followed it counts as outdated, and so
        does each one after it: the others see a primary, and nobody votes for it
      source: https://github.com/valkey-io/valkey/pull/2811
      fault: Valkey 9.1 never learns of a replica that was in the shard of its primary before
    - ids: [multikey/scripts/20]
      because: After a script has used keys of two slots in one command, no script can execute a command until the node restarts
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster.c
      fault: In Valkey 9.0 and 9.1 one script with keys of two slots stops all later scripts
    - ids: [multikey/functions/20]
      because: The node crashes if a library writes to the log while it is loaded
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/modules/lua/script_lua.c
      fault: Valkey 9.1 crashes when a library that writes to the log is loaded
    - ids: [atomic/restart/2]
      because: Valkey has no CLUSTER MIGRATION; its atomic migrations start at the source
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/commands/cluster-migrateslots.json
      absent: true
    - ids: [atomic/restart/4/2]
      because: A rewrite of the append-only file as commands leaves out the keys of slots that are being imported
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/aof.c
      fault: In Valkey 9.0 and 9.1, the target of an atomic migration can lose its keys at the next restart
    - ids: [setup/aftermath/6]
      because: CLUSTER RESET counts the keys that it deletes as changes, so it is written to the append-only file
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
      fault: In Valkey 9.0 and 9.1, a replica that was reset and has joined again can be reset once more by a restart
    - ids: [atomic/changes/5]
      because: While a slot is copied, the threads that write to clients mix up the changes that are sent to the target
      source: https://github.com/valkey-io/valkey/issues/4545
      fault: Valkey 9.0 and 9.1 with several threads fail to move slots that clients write to in pipelines
    - ids: [atomic/replicas/5]
      because: >-
        The target passes the SELECT of the source on to its replicas, and still assumes that they have the database of
        its own last write selected
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/networking.c
      fault: In Valkey 9.0 and 9.1, the replicas of the target of an atomic migration put its writes into the wrong database
    - ids: [distribution/values/7]
      because: HPERSIST begins its array before it has checked the type of the key
      source: https://github.com/valkey-io/valkey/pull/3516
      fault: Valkey 9.0 answers HPERSIST for a key of another type with an error inside an array
      until: "9.1"
- profile: valkey-9.1
  server: valkey
  version: "9.1"
  like: "7.2"
  verified: true
  checked: valkey-server 9.1.0
  after: valkey-9
  differs:
    - ids: [failure/channels/1]
      because: The replica does not name its version on the second connection, so its primary writes the format of 7.2
      source: https://github.com/valkey-io/valkey/blob/9.1.0/src/replication.c
      fault: In Valkey 9.1, dual-channel replication never succeeds if a field of a hash has a time to live
- profile: keydb-6.3
  server: keydb
  version: "6.3"
  like: "6.2"
  verified: true
  checked: keydb-server 6.3.4
  after: redis-6.2
  differs:
    - ids: [basics/crossslot/1, multikey/crossslot/1, multikey/crossslot/3, multikey/multi/3, multikey/multi/8, multikey/scripts/1, multikey/blocked/1, migration/several/10, redirection/moved/10]
      because: KeyDB accepts keys in several slots if one node owns all of them and none is being migrated
      source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/cluster.cpp
      otherwise: true
    - ids: [failure/behind/2, interop/manual/1]
      because: A primary that pauses its clients for a manual failover resumes them only when the pause ends, not when the failover does
      source: https://github.com/redis/redis/pull/9676
      fault: KeyDB 6.3 delays writes for seconds after a manual failover
    - ids: [distribution/expiry/4]
      because: On a replica, OBJECT ENCODING replies for a key that has expired
      source: https://github.com/redis/redis/pull/8016
      fault: KeyDB 6.3 shows expired keys on a replica
    - ids: [limits/replica/1]
      because: PSYNC with an invalid offset starts a full synchronization instead of being refused
      source: https://github.com/redis/redis/pull/10243
      fault: KeyDB 6.3 accepts PSYNC with an invalid offset
    - ids: [failure/resync/4, interop/partial/2]
      because: Right after a manual failover, WAIT counts only one of two replicas, although both are in sync
      source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/replication.cpp
      fault: KeyDB 6.3 counts too few replicas in WAIT after a failover
    - ids: [monitoring/redirections/3]
      because: The error of a MIGRATE that cannot reach its target is missing in INFO errorstats
      source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/cluster.cpp
      fault: KeyDB 6.3 does not count IOERR
    - ids: [multikey/queue/7]
      because: Requests that follow a blocked command in a pipeline wait until the client sends more
      source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/networking.cpp
      fault: KeyDB 6.3 does not process the rest of a pipeline after a blocked command
    - ids: [failure/settings/4]
      because: Scripts can write although fewer replicas than min-replicas-to-write are connected
      source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/scripting.cpp
      fault: KeyDB 6.3 checks min-replicas-to-write only outside scripts
