# Bugs of released servers. A failure is excused only if the server's version is in `releases`, and the failure has one
# of the bug's symptoms and no other crash, hang or lost write.
#
#   releases    `since` and `fixed` have the first version of each line of releases that got the change; the last one also
#               stands for all later lines. Versions after the last one in `checked` come from merged pull requests.
#   scenarios   symptoms in the scenarios of `ids`. The steps before the failing one set up the bug's precondition.
#               With `sometimes`, the symptom depends on a race, and a pass is not reported.
#   storm       symptoms in the histories of a storm
#
# A symptom refers to the fields of a failure in report.json. In a text, * stands for any characters.
#   step        the step that fails, and its `occurrence` if the scenario has it several times
#   rule        ruleId: the invariant, or the check within a step
#   request     the request, if the step sends several
#   class       crash, hang, wrong-data, wrong-reply or timing
#   got         value: any one of these
#   when        facts: all of these preconditions. A storm adds during:EVENT for the events of the failing round.
#   also        classes of further failures that follow from the same cause
checked:
  redis: [6.0.20, 6.2.16, 7.0.15, 7.2.6, 7.4.1, 8.0.2, 8.4.0, 8.6.2, 8.8.0]
  valkey: [7.2.13, 8.0.9, 8.1.7, 9.0.4, 9.1.0]
  keydb: [6.3.4]

bugs:
  # Failure detection

  - bug: lone-replica-never-fails
    title: The only replica of a single primary is never marked as failed
    because: Only the gossip of another primary made a node count who considers a node failed
    source: https://github.com/redis/redis/pull/12824
    releases: [{server: redis, fixed: [7.2.5]}, {server: valkey, fixed: [7.2.6]}, {server: keydb}]
    scenarios:
      - ids: [failure/detection/12]
        step: within 5 node timeouts node A marks node A1 as "fail"
        class: timing
        got: ['fail?']

  - bug: restarted-primary-decides-alone
    title: With a node timeout of up to two seconds, a restarted primary can declare a node failed alone
    because: >-
      A primary counts the primaries with slots only two seconds after its start, and takes one report for a majority
      until then
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
    releases: [{server: redis}, {server: valkey}, {server: keydb}]
    scenarios:
      - ids: [failure/detection/13]
        step: within 3 node timeouts nodes A, C mark node B as "fail?"
        class: timing
        got: [fail]
        sometimes: true
      - ids: [failure/detection/13]
        step: for 2 node timeouts nodes D, E do not flag node B as "fail"
        class: wrong-reply
        got: ['*fail']
        sometimes: true
    storm:
      - rule: majority-of-reports
        class: wrong-reply
        when: [just-started]
      - rule: majority-of-reports
        class: timing
        when: [just-started]

  - bug: slotless-primary-counts
    title: Primaries without slots can declare a node failed
    because: The opinion of a primary without slots counts, although the majority is that of the primaries with slots
    source: https://github.com/valkey-io/valkey/pull/634
    releases: [{server: redis}, {server: valkey, fixed: [7.2.6]}, {server: keydb}]
    scenarios:
      - ids: [failure/detection/7]
        step: within 3 node timeouts nodes B, C mark node A as "fail?"
        class: timing
        got: [fail]
      - ids: [failure/detection/7]
        step: for 3 node timeouts nodes B, C mark node A as "fail?"
        class: wrong-reply
        got: [fail]
    storm:
      - rule: majority-of-reports
        class: wrong-reply
        when: [slotless-reports]
      - rule: majority-of-reports
        class: timing
        when: [slotless-reports]
      - step: for 3 node timeouts every node does not flag node * as "fail"
        class: wrong-reply
        got: ['*fail']
        when: ['during:minority-suspects']

  - bug: report-of-former-primary-stays
    title: The failure report of a former primary counts until it expires
    because: Only the gossip of a primary removes its failure report
    source: https://github.com/valkey-io/valkey/pull/1184
    releases: [{server: redis}, {server: valkey, fixed: [8.1.0]}, {server: keydb}]
    scenarios:
      - ids: [bus/failing/23/1]
        step: within 3 node timeouts "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 0
        class: timing
        got: [integer 1]

  - bug: report-of-slotless-primary-stays
    title: The failure report of a primary that has lost its slots counts until it expires
    because: Only the gossip of a primary with slots removes its failure report
    source: https://github.com/valkey-io/valkey/pull/1184
    releases: [{server: valkey, since: [7.2.6], fixed: [8.1.0]}]
    scenarios:
      - ids: [bus/failing/23/2]
        step: within 3 node timeouts "CLUSTER COUNT-FAILURE-REPORTS <B.id>" sent to node A gives integer 0
        class: timing
        got: [integer 1]

  - bug: primary-without-address-stays
    title: A primary at whose address a new node answers is never replaced
    because: A node without an address is neither pinged nor gossiped about, so nobody declares it failed
    source: https://github.com/valkey-io/valkey/pull/1191
    releases: [{server: redis}, {server: valkey, fixed: [8.1.0]}, {server: keydb}]
    scenarios:
      - ids: [failure/usurped]
        step: within 10 node timeouts nodes B, C, A1 name A1 as the owner of slot 866
        class: timing
        got: [A]
    storm:
      - step: within * lists * as a primary
        class: timing
        got: ['replica of *']
        when: ['during:primary-loses-disk']
      - step: within * exactly one of * is a primary on *
        class: timing
        got: ['0']
        when: ['during:primary-loses-disk']

  # Elections

  - bug: late-vote-counts
    title: A late vote counts for the next election, which can then be won without a majority
    because: The count of votes is cleared when an election is scheduled, but its epoch is set only when it begins
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
    releases: [{server: redis}, {server: valkey}, {server: keydb}]
    scenarios:
      - ids: [bus/elections/14]
        step: for 1 node timeout nodes A1 are replicas
        class: wrong-reply
        got: [primary]
    storm:
      - rule: majority-of-votes
        class: wrong-reply
        when: [late-votes]

  - bug: foreign-data-elected
    title: A replica that has only the data of another shard is elected
    because: >-
      A replica that was moved to another shard measures the age of the data of its old shard, and takes over with that
      data
    source: https://github.com/redis/redis/pull/15680
    releases: [{server: redis, fixed: [8.12.0]}, {server: valkey}, {server: keydb}]
    scenarios:
      - ids: [failure/blank/2]
        step: for 3 node timeouts node B1 is a replica
        class: wrong-reply
        got: [primary]
      - ids: [failure/blank/3]
        step: for 3 node timeouts nodes A, A1 are replicas
        class: wrong-reply
        got: [primary]

  - bug: offset-of-former-shard
    title: A replica is ranked by the offset of the shard that it has left
    because: A replica that has moved to another shard reports the offset of its old shard until it has new data
    source: https://github.com/valkey-io/valkey/pull/885
    releases: [{server: redis, since: [7.2.0], fixed: [8.12.0]}, {server: valkey, fixed: [8.0.0]}]
    scenarios:
      - ids: [bus/successors/3]
        step: the PONG has the offset 0
        class: wrong-reply
        got: ['*']

  - bug: manual-failover-gets-no-votes
    title: A manual failover times out soon after another failover of the shard
    because: The pause of two node timeouts between votes about one primary applies to manual failovers too
    source: https://github.com/valkey-io/valkey/pull/1305
    releases: [{server: redis}, {server: valkey, fixed: [8.1.0]}, {server: keydb}]
    scenarios:
      - ids: [bus/votes/14/1, bus/votes/14/3, bus/votes/14/4]
        step: within 2 node timeouts node A has given puppet Y 1 vote
        class: timing
        got: ['0']
      - ids: [bus/votes/14/2]
        step: within 2 node timeouts node A has given puppet X 2 votes
        class: timing
        got: ['1']
      - ids: [failure/again/1]
        step: within 5 node timeouts every node lists A as a replica of A1
        occurrence: 2
        class: timing
        got: [primary]
    storm:
      - step: within 4 node timeouts every node lists * as a replica of *
        class: timing
        got: [primary]
        when: ['during:failovers', after-failover]

  - bug: manual-failover-reuses-election
    title: A replica that was elected a moment ago is promoted without votes, and demoted again
    because: A manual failover continues the last election of its replica, with the votes and the epoch of that one
    source: https://github.com/valkey-io/valkey/pull/1274
    releases: [{server: redis}, {server: valkey, fixed: [8.0.5]}, {server: keydb}]
    scenarios:
      - ids: [failure/again/2]
        step: within 5 node timeouts every node lists A as a replica of A1
        occurrence: 2
        class: timing
        got: [primary]

  - bug: outdated-replica-not-updated
    title: A replica that has missed the last epoch of its primary never takes over
    because: A primary that refuses a vote because of an outdated config epoch does not tell the replica the present one
    source: https://github.com/valkey-io/valkey/pull/2178
    releases: [{server: redis}, {server: valkey, fixed: [7.2.10, 8.0.5, 8.1.2]}, {server: keydb}]
    scenarios:
      - ids: [bus/votes/15]
        step: 'within 2 node timeouts node A has sent puppet X an update: node B owns slots 5461-10922 with *'
        class: timing
        got: [none]
      - ids: [failure/outdated/1/1]
        step: within 15 node timeouts every running node names A1 as the owner of slot 866
        class: timing
        got: [A]
    storm:
      - step: within * lists * as a primary
        class: timing
        got: ['replica of *']
        when: ['during:stale-replica']
      - step: within * exactly one of * is a primary on *
        class: timing
        got: ['0']
        when: ['during:stale-replica']

  - bug: overtaken-election-times-out
    title: A shard stays down for four more node timeouts if two elections collide
    because: A replica waits for the timeout of an election whose epoch another primary has claimed
    source: https://github.com/valkey-io/valkey/pull/1009
    releases: [{server: redis}, {server: valkey, fixed: [8.0.5]}, {server: keydb}]
    scenarios:
      - ids: [failure/overtaken/1]
        step: within 6 node timeouts every running node lists B1 as a primary
        class: timing
        got: [replica of B]
      - ids: [failure/overtaken/2, failure/overtaken/3]
        step: within 5 node timeouts node A1 gives node A1 config epoch 13
        class: timing
        got: ['1']
      - ids: [failure/votes/2]
        step: within 6 node timeouts every running node lists A1 as a primary
        class: timing
        got: [replica of A]
        sometimes: true
      - ids: [failure/votes/2]
        step: within 4 node timeouts every running node lists C1 as a primary
        class: timing
        got: [replica of C]
        sometimes: true
    storm:
      - rule: election-restarted
        class: timing
        when: [rival-won]

  - bug: election-not-reset-by-hearsay
    title: A shard can stay down for four more node timeouts if another has a manual failover
    because: Only the claim of a primary resets an election, and only if its epoch is not yet known from another node
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
    releases: [{server: valkey, since: [8.0.5]}]
    scenarios:
      - ids: [failure/overtaken/3]
        step: within 5 node timeouts node A1 gives node A1 config epoch 13
        class: timing
        got: ['1']
    storm:
      - rule: election-restarted
        class: timing
        when: [heard-from-others]

  - bug: elections-split-votes
    title: The elections of two shards can split the votes
    because: The replicas of two failed primaries wait random times, which may end together
    source: https://github.com/valkey-io/valkey/pull/1018
    releases: [{server: redis}, {server: valkey, fixed: [9.1.0]}, {server: keydb}]
    scenarios:
      - ids: [failure/turns/1]
        step: within 10 node timeouts node C lists A1 as a primary
        class: timing
        got: [replica of A]
        sometimes: true
      - ids: [failure/turns/1]
        step: within 10 node timeouts node C lists B1 as a primary
        class: timing
        got: [replica of B]
        sometimes: true

  - bug: restarted-replica-reuses-epoch
    title: A replica that has restarted can take over with the config epoch of its primary
    because: >-
      A restarted replica takes the config epoch of its primary, which stands in its line of nodes.conf, for its own
    source: https://github.com/redis/redis/pull/10798
    releases: [{server: redis, fixed: [7.0.3]}, {server: keydb}]
    scenarios:
      - ids: [setup/restart/12]
        step: 'CLUSTER INFO on node A1 says:'
        class: wrong-reply
        got: ['cluster_my_epoch:7']

  - bug: idle-failover-never-ends
    title: A manual failover of a primary without new writes never ends
    because: >-
      If the primary has written nothing since its replica connected, its offset is 0, which the replica takes for
      unknown
    source: https://github.com/redis/redis/pull/8651
    releases: [{server: redis, fixed: [6.2.2]}]
    scenarios:
      - ids: [failure/manual/9]
        step: within 5 node timeouts every node lists C as a replica of C1
        class: timing
        got: [primary]
        sometimes: true
      - ids: [migration/closed/1, failure/resync/4, failure/again/2]
        step: within 5 node timeouts every node lists A as a replica of A1
        occurrence: 1
        class: timing
        got: [primary]
        sometimes: true
      - ids: [partition/frames/21, partition/frames/22]
        step: within 2 node timeouts node * lists A as a replica of A1
        class: timing
        got: [primary]
        sometimes: true
      - ids: [partition/frames/13, distribution/keys/11]
        step: within * every node names * as the owner of slot *
        class: timing
        got: [A]
        sometimes: true
      - ids: [partition/frames/16]
        step: within 3 node timeouts node B has sent node A1 an auth-ack
        class: timing
        got: ['0']
        sometimes: true
      - ids: [migration/blocked/4]
        step: within 5 node timeouts the answer is error "MOVED 866 <A1.addr>"
        class: timing
        got: [timeout]
        sometimes: true

  - bug: second-failover-delayed
    title: The second of two manual failovers is delayed by several node timeouts
    because: >-
      A replica that was elected a moment ago and lost its role again waits until the time of that election is over
    source: https://github.com/redis/redis/pull/7948
    releases: [{server: redis, fixed: [6.2.0]}]
    scenarios:
      - ids: [interop/manual/1/1]
        step: within 8 node timeouts every node names A as the owner of slot 866
        class: timing
        got: [A1]
        sometimes: true
      - ids: [interop/manual/1/2]
        step: within 8 node timeouts every node names B as the owner of slot *
        class: timing
        got: [B1]
        sometimes: true

  - bug: pause-outlasts-failover
    title: Writes are delayed for seconds after a manual failover
    because: >-
      A primary that pauses its clients for a manual failover resumes them only when the pause ends, not when the
      failover does
    source: https://github.com/redis/redis/pull/9676
    releases: [{server: keydb}]
    scenarios:
      - ids: [failure/behind/2]
        step: within 2 node timeouts the answer is an error that begins with "MOVED 866" or "CLUSTERDOWN"
        class: timing
        got: [timeout]
      - ids: [interop/manual/1]
        step: the clients saw ASK or MOVED
        class: wrong-reply
        got: ['0']

  # Roles and slots

  - bug: slots-without-owner-after-failover
    title: Slots can have no owner for a moment after a failover
    because: >-
      A node that learns of a failover from the old primary first takes its slots away, and gives them to the new
      primary only when that one reports
    source: https://github.com/redis/redis/pull/13055
    releases: [{server: redis, fixed: [7.4.0]}, {server: valkey, fixed: [8.0.0]}, {server: keydb}]
    scenarios:
      - ids: [partition/frames/22]
        step: node C names A1 as the owner of slot 866
        class: wrong-reply
        got: [nobody]

  - bug: demoted-primary-keeps-slots
    title: A demoted primary can stay the owner of its slots for a moment after a failover
    because: >-
      A node that learns of a failover from the old primary first leaves the slots with it until the new primary reports
    source: https://github.com/valkey-io/valkey/pull/2301
    releases: [{server: valkey, since: [8.0.0], fixed: [9.0.0]}]
    scenarios:
      - ids: [partition/frames/22]
        step: node C names A1 as the owner of slot 866
        class: wrong-reply
        got: [A]

  - bug: late-frame-takes-slots
    title: Slots can have no owner for a moment when a frame is late
    because: A frame from the time before a replica took over makes it a replica again, and takes its slots away
    source: https://github.com/redis/redis/pull/13055
    releases: [{server: redis, fixed: [7.4.0]}, {server: valkey, fixed: [8.0.0]}, {server: keydb}]
    scenarios:
      - ids: [bus/successors/4]
        step: node A names Y as the owner of slot 866
        class: wrong-reply
        got: [nobody]
        sometimes: true
      - ids: [bus/successors/7]
        step: node A lists Y as a primary
        class: wrong-reply
        got: [replica of X]

  - bug: late-frame-demotes
    title: A replica with slots can be listed when a frame is late
    because: A frame from the time before a replica took over leaves its slots alone, but makes it a replica again
    source: https://github.com/valkey-io/valkey/pull/1777
    releases: [{server: redis, since: [7.4.0]}, {server: valkey, since: [8.0.0], fixed: [8.0.3, 8.1.1]}]
    scenarios:
      - ids: [bus/successors/7]
        step: node A lists Y as a primary
        class: wrong-reply
        got: [replica of X]
    storm:
      - rule: answers-agree
        class: wrong-reply
        got: ['replica of *']
        when: [after-failover]

  - bug: late-frame-not-recognized
    title: A new primary can be taken for a replica when a frame is late
    because: A late frame is recognized by the config epoch of the primary that it names, not by that of its sender
    source: https://github.com/valkey-io/valkey/pull/2811
    releases: [{server: valkey, since: [8.0.3, 8.1.1], fixed: [9.1.0]}]
    scenarios:
      - ids: [bus/successors/7]
        step: node A lists Y as a primary
        class: wrong-reply
        got: [replica of X]
    storm:
      - rule: answers-agree
        class: wrong-reply
        got: ['replica of *']
        when: [after-failover]

  - bug: replica-stays-with-old-primary
    title: A replica can stay with its old primary after a failover
    because: >-
      A replica that learns of a failover from its old primary before it learns of it from the new one stays with the
      old one, as the replica of a replica
    source: https://github.com/redis/redis/issues/15472
    releases: [{server: redis, fixed: [7.0.0]}, {server: redis, since: [7.2.8], fixed: [8.12.0]}, {server: keydb}]
    scenarios:
      - ids: [partition/frames/21]
        step: within 4 node timeouts every node lists A2 as a replica of A1
        class: timing
        got: [replica of A]
        when: [replica-of-replica]
      - ids: [interop/partial/2, failure/resync/4, failure/failover/13]
        step: within * every node lists *2 as a replica of *1
        class: timing
        got: [replica of A, replica of B]
        when: [replica-of-replica]
        sometimes: true
      - ids: [failure/resync/1]
        step: 'within 10 node timeouts INFO stats on node C1 says:'
        class: timing
        got: ['sync_partial_ok:1']
        when: [replica-of-replica]
        sometimes: true
      - ids: [failure/diverged/1]
        step: within 15 node timeouts a read-only client of node A2 reads "1" from key "{hello}new"
        class: timing
        when: [replica-of-replica]
        sometimes: true
    storm:
      - rule: follows-a-primary
        class: timing
        got: ['replica of *']
        when: [after-failover]

  - bug: demotion-not-announced
    title: A node does not announce that a failover has made it a replica
    because: The others learn that a node has become a replica only from its next ping or pong
    source: https://github.com/valkey-io/valkey/pull/1295
    releases: [{server: redis, fixed: [8.6.0]}, {server: valkey, fixed: [8.1.0]}, {server: keydb}]
    scenarios:
      - ids: [failure/news/1]
        step: within 5 node timeouts every node lists A as a replica of A1
        class: timing
        got: [primary]

  - bug: new-primary-not-announced
    title: A node does not announce that it follows another primary after CLUSTER REPLICATE
    because: The others learn that a node has become a replica only from its next ping or pong
    source: https://github.com/valkey-io/valkey/blob/8.0.0/src/cluster_legacy.c
    releases: [{server: redis, fixed: [8.6.0]}, {server: valkey, fixed: [8.0.0]}, {server: keydb}]
    scenarios:
      - ids: [failure/news/2/1]
        step: within 5 node timeouts every node lists D as a replica of B
        class: timing
        got: [primary]
      - ids: [failure/news/2/2]
        step: within 5 node timeouts every node lists A1 as a replica of B
        class: timing
        got: [replica of A]

  - bug: retaken-slot-loses-owner
    title: A slot that was given up and taken again loses its owner in a failover
    because: >-
      If a primary gives up a slot and takes it again, other nodes still remember the slot as given up. When a replica
      takes over, the old primary's next message takes the slot back, and then no node owns it
    source: https://github.com/redis/redis/pull/12564
    releases: [{server: redis, since: [7.0.13], fixed: [7.2.4]}]
    scenarios:
      - ids: [bus/claims/20]
        step: for 2 node timeouts every node names A as the owner of slot 0
        class: wrong-reply
        got: [X]
    storm:
      - rule: same-slots
        class: timing
        got: ['nobody *', '* nobody']
        when: [after-failover, after-restart]

  - bug: new-slot-stays-with-failed-primary
    title: A slot can stay with a primary that failed just after it had got it
    because: >-
      A late frame from before a primary got a slot counts as giving it up. If the primary fails before its next frame,
      its replica can be told the slots without this one, and nobody takes it over
    source: https://github.com/redis/redis/pull/12344
    releases: [{server: redis, since: [7.0.13]}, {server: valkey}]
    scenarios:
      - ids: [bus/claims/34]
        step: 'within 1 node timeout every node has sent puppet Y an update: node X owns slots 0-1 with *'
        class: timing
        got: ['{99 [0]}']
      - ids: [failure/outdated/1/2]
        step: within 15 node timeouts every running node names A1 as the owner of slot 866
        class: timing
        got: [A]
        sometimes: true

  - bug: slot-lost-in-pause-crashes
    title: A node crashes when it loses a slot during a manual failover
    because: >-
      A primary that loses a slot with keys to a newer claim while its clients are paused tells its replicas to delete
      the keys, which is not allowed during a pause, and panics
    source: https://github.com/valkey-io/valkey/pull/1131
    releases: [{server: redis, since: [7.2.0]}, {server: valkey, fixed: [8.0.2]}]
    scenarios:
      - ids: [bus/dirty/3]
        rule: no-crash
        class: crash
        got: ['server.c:* ''!(isPausedActions(PAUSE_ACTION_REPLICA) && *'' is not true']
    storm:
      - rule: no-crash
        class: crash
        got: ['server.c:* ''!(isPausedActions(PAUSE_ACTION_REPLICA) && *'' is not true']
        when: ['during:slot-seized']

  - bug: mutual-replica-hangs
    title: A node hangs when it and its primary claim to be replicas of each other
    because: If two nodes are replicas of each other, a node follows the chain of primaries in an endless loop
    source: https://github.com/valkey-io/valkey/pull/651
    releases: [{server: redis, since: [7.2.0], fixed: [8.0.0]}, {server: valkey, fixed: [7.2.12]}]
    scenarios:
      - ids: [bus/joining/11]
        step: within 2 node timeouts nodes B, C name Y as the owner of slot 10923
        class: hang
      - ids: [bus/joining/13]
        step: within 2 node timeouts nodes B, C list X as a replica of A
        class: hang

  - bug: replica-loop-hangs
    title: A node hangs when two other nodes are replicas of each other
    because: If two other nodes are replicas of each other, a node follows the chain of primaries in an endless loop
    source: https://github.com/valkey-io/valkey/pull/651
    releases: [{server: redis, since: [7.2.0], fixed: [7.4.0]}, {server: valkey, fixed: [7.2.12]}]
    scenarios:
      - ids: [bus/joining/9]
        step: for 1 node timeout every node lists nodes A, B, C as connected
        class: hang
      - ids: [failure/overtaken/3]
        step: puppet X is replaced by puppet Z with config epoch 12, and says so first
        class: hang

  - bug: primary-and-replica-at-once
    title: A node can be a primary and a replica at once when two nodes claim to be replicas of each other
    because: >-
      A replica whose primary claims to be its replica shows itself as a primary in CLUSTER NODES, but still as a
      replica in INFO
    source: https://github.com/redis/redis/pull/13055
    releases: [{server: redis, since: [8.0.0]}, {server: valkey, since: [8.0.0], fixed: [9.0.0]}]
    scenarios:
      - ids: [bus/joining/11]
        rule: answers-agree
        class: wrong-reply
        got: ['role:slave']

  - bug: one-sided-handshake
    title: A node may never learn of a node that knows it
    because: A node whose side of a handshake has timed out answers the pings of the other, and is not sent MEET again
    source: https://github.com/valkey-io/valkey/pull/1307
    releases: [{server: redis}, {server: valkey, fixed: [8.1.0]}, {server: keydb}]
    scenarios:
      - ids: [setup/meet/16]
        step: within 8 node timeouts every node lists nodes A, B as connected
        class: timing
        got: [unknown]

  - bug: replica-of-same-shard-ignored
    title: Nodes never learn of a replica that was in the shard of its primary before
    because: >-
      The first message of a replica that was in the shard of its primary before it followed it counts as outdated, and
      so does each one after it: the others see a primary, and nobody votes for it
    source: https://github.com/valkey-io/valkey/pull/2811
    releases: [{server: valkey, since: [9.1.0]}]
    scenarios:
      - ids: [setup/nodesconf/8]
        step: within 3 node timeouts every node lists D as a replica of A
        class: timing
        got: [primary]

  - bug: reset-keeps-shard
    title: A replica that is reset becomes a second primary of its shard
    because: Only a hard reset gives a node a new shard id
    source: https://github.com/valkey-io/valkey/pull/2283
    releases: [{server: redis, since: [7.2.0]}, {server: valkey, fixed: [9.0.0]}]
    scenarios:
      - ids: [setup/reset/9]
        step: nodes A, A1 are not in the same shard
        class: wrong-reply
        got: ['true']

  - bug: reset-is-replayed
    title: A replica that was reset and has joined again can be reset once more by a restart
    because: CLUSTER RESET counts the keys that it deletes as changes, so it is written to the append-only file
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
    releases: [{server: valkey, since: [9.0.0]}]
    scenarios:
      - ids: [setup/aftermath/6]
        step: 'INFO replication on node A1 says:'
        class: wrong-reply
        got: ['role:master']

  - bug: extensions-for-old-peers
    title: Nodes send frames that Redis 6 drops
    because: Every ping has the shard id as an extension, whoever gets it
    source: https://github.com/redis/redis/pull/13465
    releases: [{server: redis, since: [7.2.0], fixed: [7.2.7, 7.4.2]}]
    scenarios:
      - ids: [bus/older/1]
        step: for 2 node timeouts every node has sent puppet X only frames that Redis 6 reads
        class: wrong-reply
        got: ['*']

  - bug: long-id-accepted
    title: Commands read 40 characters of an id and ignore the rest
    because: Characters after the id are ignored, so FORGET and REPLICATE apply to a node that was not meant
    source: https://github.com/redis/redis/pull/10391
    releases: [{server: redis, fixed: [7.0.0]}, {server: keydb}]
    scenarios:
      - ids: [setup/forget/2]
        step: 'a client sends to node A:'
        request: 'CLUSTER FORGET *0'
        class: wrong-reply
        got: ['simple "OK"']
      - ids: [setup/replicate/2]
        step: 'a client sends to node A:'
        class: wrong-reply
        got: ['error "ERR To set a master the node must be empty and without assigned slots."']

  # What clients are told

  - bug: new-replica-hidden
    title: The replicas of a new primary are hidden from clients for up to ten seconds
    because: >-
      A replica with the offset 0 counts as loading, and that of a primary without writes stays 0 until its periodic
      PING
    source: https://github.com/valkey-io/valkey/pull/3606
    releases: [{server: redis}, {server: valkey, fixed: [9.1.0]}, {server: keydb}]
    scenarios:
      - ids: [setup/unwritten/1]
        step: within 8 node timeouts CLUSTER SHARDS on every node gives node C the health bulk "online"
        class: timing
        got: ['bulk "loading"']

  - bug: shard-without-slots
    title: A shard has no slots in CLUSTER SHARDS after a failover
    because: CLUSTER SHARDS takes the slots from the first node of a shard, which can be its failed primary
    source: https://github.com/redis/redis/pull/13422
    releases: [{server: redis, since: [7.2.0], fixed: [7.2.7, 7.4.2]}, {server: valkey, fixed: [7.2.6]}]
    scenarios:
      - ids: [setup/shards/7]
        step: within 3 node timeouts the slots in CLUSTER SHARDS on every running node add up to 16384
        class: timing
        got: ['10923']

  - bug: previous-plain-port
    title: A node shows its previous port after CONFIG SET
    because: After CONFIG SET has changed a port, the node's own line in CLUSTER NODES still shows the previous one
    source: https://github.com/redis/redis/pull/10745
    releases: [{server: redis, since: [6.2.0], fixed: [7.0.6]}, {server: keydb}]
    scenarios:
      - ids: [secure/ports/1, secure/ports/2, redirection/waiting/8]
        step: within 5 node timeouts CLUSTER * gives clients by TLS the TLS port of every node, *
        class: timing
        got: ['*']

  - bug: previous-port
    title: A node gives clients a port on which it no longer listens
    because: After CONFIG SET has changed a port, the node still shows the previous one for itself
    source: https://github.com/valkey-io/valkey/pull/2186
    releases: [{server: redis, since: [7.0.0], fixed: [8.0.0]}, {server: valkey, fixed: [7.2.10, 8.0.5, 8.1.2]}]
    scenarios:
      - ids: [endpoints/own/1/1, endpoints/own/2/1]
        step: within 1 node timeout CLUSTER SLOTS on node A gives node A the port integer <unused.port>
        class: timing
        got: ['integer *']

  - bug: script-gets-tls-port
    title: The scripts of clients in plain text get the ports for TLS
    because: CLUSTER SLOTS and NODES in a script do not look at the connection of the script's client
    source: https://github.com/redis/redis/pull/12569
    releases: [{server: redis, since: [7.0.0], fixed: [7.2.2]}]
    scenarios:
      - ids: [secure/mended/3]
        step: the reply is integer <A.plainport>
        class: wrong-reply
        got: ['integer *']

  - bug: blocked-clients-disconnected
    title: Blocked clients are disconnected in a failover instead of being redirected
    because: A node that gets a new primary answers blocked clients with UNBLOCKED and closes their connections
    source: https://github.com/valkey-io/valkey/pull/2329
    releases: [{server: redis}, {server: valkey, fixed: [9.0.0]}, {server: keydb}]
    scenarios:
      - ids: [migration/blocked/4]
        step: within 5 node timeouts the answer is error "MOVED 866 <A1.addr>"
        class: timing
        got: ['error "UNBLOCKED *"']
      - ids: [migration/blocked/18]
        step: 'within 3 node timeouts the clients that wait are answered:'
        class: timing
        got: ['error "UNBLOCKED *"']
      - ids: [migration/blocked/19]
        step: 'clients send to node A1:'
        request: 'XREAD BLOCK 0 STREAMS hello $'
        class: wrong-reply
        got: ['error "UNBLOCKED *"']
      - ids: [migration/blocked/20]
        step: within 3 node timeouts the answer is array of 1
        class: timing
        got: ['error "UNBLOCKED *"']

  - bug: wait-not-unblocked
    title: Clients in WAIT are not unblocked when their node becomes a replica
    because: >-
      Since 9.0 a node that becomes a replica unblocks only clients that are blocked on keys, so a client in WAIT
      without a timeout blocks for ever
    source: https://github.com/valkey-io/valkey/pull/2329
    releases: [{server: valkey, since: [9.0.0]}]
    scenarios:
      - ids: [migration/blocked/12]
        step: within 5 node timeouts the answer is an error that begins with "UNBLOCKED"
        class: timing
        got: [timeout]

  - bug: cli-ignores-ask
    title: redis-cli does not follow ASK
    because: redis-cli -c prints ASK instead of following it
    source: https://github.com/redis/redis/pull/8930
    releases: [{server: redis, fixed: [6.2.6]}]
    scenarios:
      - ids: [tools/redirect/2]
        step: redis-cli says "moved"
        class: wrong-reply
        got: ['*ASK 866 *']
        sometimes: true

  # nodes.conf

  - bug: damaged-id-accepted
    title: A node starts with a damaged id in nodes.conf
    because: >-
      40 characters are read as an id, whatever they are, so a node starts with a nodes.conf that is damaged there
    source: https://github.com/redis/redis/pull/10391
    releases: [{server: redis, fixed: [7.0.0]}, {server: keydb}]
    scenarios:
      - ids: [setup/nodesconf/10/2, setup/nodesconf/10/4, setup/nodesconf/10/8, setup/nodesconf/10/9,
          setup/nodesconf/10/14, setup/nodesconf/10/16, setup/nodesconf/10/17, setup/nodesconf/10/18]
        step: node A refuses to start
        class: wrong-reply
        got: [started]

  - bug: damaged-file-crashes
    title: A node crashes on a damaged nodes.conf
    because: A node refuses a damaged nodes.conf, but then crashes with signal 11
    source: https://github.com/valkey-io/valkey/pull/573
    releases: [{server: valkey, since: [8.0.3, 8.1.1]}]
    scenarios:
      - ids: [setup/nodesconf/2, setup/nodesconf/10]
        rule: no-crash
        class: crash
        got: ['Guru Meditation: Unrecoverable error: corrupted cluster config file *']

  - bug: file-not-locked
    title: A node starts with the nodes.conf of a running node
    because: Each save replaces nodes.conf by a new file, and the lock stays on the old one
    source: https://github.com/redis/redis/pull/10924
    releases: [{server: redis, since: [7.2.0]}, {server: valkey}]
    scenarios:
      - ids: [setup/nodesconf/16]
        step: node B refuses to start
        class: wrong-reply
        got: [started]

  - bug: primary-without-shard
    title: Primaries are missing in CLUSTER SHARDS after an upgrade from Redis 7.0
    because: >-
      A primary whose line in nodes.conf has no shard id, as written by Redis 7.0, is in no shard until the next restart
    source: https://github.com/redis/redis/pull/14495
    releases: [{server: redis, since: [7.2.0], fixed: [8.4.0]}, {server: valkey}]
    scenarios:
      - ids: [setup/nodesconf/6]
        step: '"CLUSTER SHARDS" sent to node A gives array of 3'
        class: wrong-reply
        got: ['array []']

  - bug: different-shard-ids-refused
    title: A node does not start when the shard id of a replica differs from its primary's
    because: >-
      A nodes.conf in which a replica and its primary have different shard ids counts as damaged, and a restart at the
      wrong moment can write one
    source: https://github.com/redis/redis/pull/13428
    releases: [{server: redis, since: [7.2.0], fixed: [7.2.7, 7.4.2]}, {server: valkey, fixed: [7.2.12, 8.0.5, 8.1.4]}]
    scenarios:
      - ids: [setup/nodesconf/7]
        step: node A1 is restarted
        class: wrong-reply
        got: ['*corrupted cluster config file "*shard-id=*connected*']
    storm:
      - step: '* is restarted'
        class: wrong-reply
        got: ['*corrupted cluster config file "*shard-id=*connected*']
        when: [after-restart]

  - bug: nofailover-not-saved
    title: A node can forget in a restart that a replica never takes over
    because: The flag nofailover of another node is saved only with the next change
    source: https://github.com/valkey-io/valkey/pull/3280
    releases: [{server: redis}, {server: valkey, fixed: [9.1.0]}, {server: keydb}]
    scenarios:
      - ids: [endpoints/saved/1/2]
        step: within 3 node timeouts nodes.conf of node A gives node A1 the flags bulk "slave,nofailover"
        class: timing
        got: ['bulk "slave"']
    storm:
      - rule: nodes-conf-current
        class: wrong-reply
        got: [nofailover]

  - bug: own-address-not-saved
    title: A node keeps its previous address in its own nodes.conf
    because: A node saves the address and port that it announces only with the next change
    source: https://github.com/valkey-io/valkey/pull/2186
    releases: [{server: redis, since: [7.2.0]}, {server: valkey, fixed: [7.2.10, 8.0.5, 8.1.2]}]
    scenarios:
      - ids: [endpoints/saved/2/4, endpoints/saved/2/5]
        step: within 3 node timeouts nodes.conf of every node gives node A the address *
        class: timing
        got: ['bulk "127.0.0.1:*@*"']

  # Migration

  - bug: import-from-replica
    title: A slot is opened for an import from a replica
    because: SETSLOT accepts a replica as the source of an import
    source: https://github.com/redis/redis/pull/10277
    releases: [{server: redis, fixed: [7.0.0]}, {server: keydb}]
    scenarios:
      - ids: [migration/setslot/18]
        step: 'a client sends to node A:'
        request: 'CLUSTER SETSLOT * IMPORTING *'
        class: wrong-reply
        got: ['simple "OK"']

  - bug: hits-counted-twice
    title: Each hit in an open slot is counted twice
    because: The search for the keys of an open slot is counted like that of the command
    source: https://github.com/redis/redis/pull/9572
    releases: [{server: redis, fixed: [7.0.0]}, {server: keydb}]
    scenarios:
      - ids: [migration/ask/9]
        step: 'INFO stats on node A has risen by:'
        class: wrong-reply
        got: ['keyspace_hits:2']

  - bug: ioerr-not-counted
    title: IOERR is not counted
    because: The error of a MIGRATE that cannot reach its target is missing in INFO errorstats
    source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/cluster.cpp
    releases: [{server: keydb}]
    scenarios:
      - ids: [monitoring/redirections/3]
        step: 'INFO errorstats on node A says:'
        class: wrong-reply
        got: ['errorstat_IOERR:']

  - bug: migrated-stream-crashes
    title: A node crashes when a stream migrates on which a consumer group is blocked
    because: An assertion fails when a member of a consumer group is blocked on a stream that goes away with its slot
    source: https://github.com/redis/redis/pull/13311
    releases: [{server: redis, since: [7.2.0], fixed: [7.2.7]}]
    scenarios:
      - ids: [migration/blocked/11, redirection/waiting/7]
        rule: no-crash
        class: crash
        got: ['networking.c:* ''c->duration == 0'' is not true']

  - bug: interrupted-migration-loses-keys
    title: Keys of an interrupted migration are lost
    because: >-
      Keys in slots that a node neither owns nor imports are not counted. After an interrupted migration, fix therefore
      misses keys on the successor of the importing node, which deletes them at its next start
    source: https://github.com/redis/redis/pull/14414
    releases: [{server: redis, since: [8.4.0]}]
    scenarios:
      - ids: [interop/slots/5/2, interop/slots/5/3]
        step: each key has the value and the expiry it had, and is stored only on the owner of its slot
        class: wrong-data
        got: ['134']

  - bug: keys-of-unowned-slot-hidden
    title: The keys of a slot without an owner are hidden
    because: >-
      Keys in a slot without an owner are not counted, so fix assigns the slot to any node, and does not move the keys
      there
    source: https://github.com/redis/redis/pull/14414
    releases: [{server: redis, since: [8.4.0]}]
    scenarios:
      - ids: [tools/fix/4]
        step: within 5 node timeouts every node names A as the owner of slot 866
        class: timing
        got: [B, C]
        sometimes: true

  - bug: failed-target-returns
    title: A target that failed during an import can return with its old keys, and replace its successor
    because: >-
      A primary that restarts with an importing slot takes the slot, with a new config epoch, as soon as the source does
      not claim it, although its successor owns it
    source: https://github.com/valkey-io/valkey/pull/445
    releases: [{server: valkey, since: [8.0.0]}]
    scenarios:
      - ids: [failure/writes/17]
        step: for 1 node timeout node A names B1 as the owner of slot 0
        class: wrong-reply
        got: [B]
    storm:
      - step: within 20 node timeouts every node lists * as a replica of *
        class: timing
        got: [primary]
        when: ['during:interrupted-move', after-restart]
        also: [wrong-data]

  - bug: slot-closed-in-sync-stays-open
    title: A slot that is closed during a full synchronization stays open on the replica
    because: A primary replicates SETSLOT only if one of its replicas is online, and a snapshot has the open slots
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
    releases: [{server: valkey, since: [8.0.0]}]
    scenarios:
      - ids: [migration/closed/6]
        step: CLUSTER NODES on node A1 shows no open slot
        class: wrong-reply
        got: ['866 migrating to B']
    storm:
      - rule: no-open-slot
        class: timing
        got: ['replica of *: * migrating to *']
        when: [after-restart]

  - bug: sync-during-setslot
    title: A replica that synchronizes during SETSLOT keeps the slot open
    because: >-
      A primary replicates SETSLOT before it carries it out. A snapshot that begins in between has the open slot, and
      the stream after it lacks the command
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster_legacy.c
    releases: [{server: valkey, since: [8.0.0]}]
    scenarios:
      - ids: [migration/closed/5]
        step: CLUSTER NODES on node C1 shows no open slot
        class: wrong-reply
        got: ['866 importing from A']
        sometimes: true
    storm:
      - rule: no-open-slot
        class: timing
        got: ['replica of *: * importing from *']

  - bug: atomic-wrong-database
    title: Writes during an atomic migration go into the wrong database
    because: >-
      The source assumes that the target has database 0 selected after the snapshot, but it has the last one with keys
    source: https://github.com/valkey-io/valkey/pull/1949
    releases: [{server: valkey, since: [9.0.0]}]
    scenarios:
      - ids: [atomic/changes/7]
        step: for 3 node timeouts a cluster client reads every one of the keys back
        class: wrong-data
        got: [null bulk]
        sometimes: true

  - bug: atomic-wrong-database-on-replica
    title: The replicas of the target of an atomic migration put its writes into the wrong database
    because: >-
      The target passes the SELECT of the source on to its replicas, and still assumes that they have the database of
      its own last write selected
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/networking.c
    releases: [{server: valkey, since: [9.0.0]}]
    scenarios:
      - ids: [atomic/replicas/5]
        step: 'a client sends to node B1:'
        request: GET world
        class: wrong-reply
        got: ['bulk "old"']

  - bug: atomic-import-not-rewritten
    title: The target of an atomic migration can lose its keys at the next restart
    because: A rewrite of the append-only file as commands leaves out the keys of slots that are being imported
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/aof.c
    releases: [{server: valkey, since: [9.0.0]}]
    scenarios:
      - ids: [atomic/restart/4/2]
        step: each key is stored on node B with its value
        class: wrong-data
        got: [null bulk]

  - bug: atomic-fails-with-threads
    title: With several threads, slots that clients write to in pipelines cannot be moved
    because: While a slot is copied, the threads that write to clients mix up the changes that are sent to the target
    source: https://github.com/valkey-io/valkey/issues/4545
    releases: [{server: valkey, since: [9.0.0]}]
    scenarios:
      - ids: [atomic/changes/5]
        step: slots 0-199 are moved atomically from node A to node B
        class: timing
        got: ['*bulk "failed", bulk "message", bulk "Connection lost to target.*']
        sometimes: true

  # Replication and persistence

  - bug: torn-transaction
    title: After a torn transaction in the append-only file, later writes are lost at the second restart
    because: >-
      Only the last command is removed from the file, so the transaction has no end, and later writes belong to it
    source: https://github.com/valkey-io/valkey/pull/4342
    releases: [{server: redis}, {server: valkey, fixed: [9.2.0]}, {server: keydb}]
    scenarios:
      - ids: [distribution/keys/14]
        step: within 1 node timeout the key count of node A is 2
        class: timing
        got: ['1']

  - bug: bitfield-not-replicated
    title: A key that BITFIELD creates without setting a bit is not replicated
    because: The command creates or extends the key, but is not replicated if every operation overflows
    source: https://github.com/valkey-io/valkey/pull/4121
    releases: [{server: redis, since: [7.0.0], fixed: [8.12.0]}, {server: valkey}]
    scenarios:
      - ids: [distribution/replicas/7]
        step: within 2 node timeouts each replica holds as many keys as its primary
        class: timing
        got: ['0']

  - bug: field-expiry-not-replicated
    title: A field does not expire after HINCRBYFLOAT on replicas, or after a restart
    because: HINCRBYFLOAT is replicated as HSET, which removes the time to live of the field
    source: https://github.com/redis/redis/pull/14224
    releases: [{server: redis, since: [7.4.0], fixed: [8.2.0]}]
    scenarios:
      - ids: [distribution/everywrite/6, interop/everywrite/1]
        step: the fields of hashes expire on nodes * at the same times
        class: wrong-data
        got: ['{*}20:1']
      - ids: [distribution/everywrite/9, distribution/everywrite/11, distribution/everywrite/15]
        step: every key and function on node * is as the same writes leave it
        class: wrong-data
        got: ['{*}20:1', '{*}20:alone:1']

  - bug: dual-channel-old-format
    title: Dual-channel replication never succeeds if a field of a hash has a time to live
    because: The replica does not name its version on the second connection, so its primary writes the format of 7.2
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/replication.c
    releases: [{server: valkey, since: [9.1.0]}]
    scenarios:
      - ids: [failure/channels/1]
        step: within 10 node timeouts the key count of node B is 1
        class: timing
        got: ['0']

  - bug: script-reads-expired-key
    title: Scripts read expired keys on a replica
    because: Before 7.0 scripts on a replica read expired keys that the primary had not deleted yet
    source: https://github.com/redis/redis/pull/9572
    releases: [{server: redis, fixed: [7.0.0]}, {server: keydb}]
    scenarios:
      - ids: [distribution/expiry/13]
        step: 'a client sends to node A1:'
        request: 'EVAL * 1 hello'
        class: wrong-reply
        got: ['bulk "x"']

  - bug: object-shows-expired-key
    title: OBJECT shows expired keys on a replica
    because: On a replica, OBJECT ENCODING replies for a key that has expired
    source: https://github.com/redis/redis/pull/8016
    releases: [{server: redis, fixed: [6.0.10]}, {server: keydb}]
    scenarios:
      - ids: [distribution/expiry/4]
        step: 'a client sends to node A1:'
        request: OBJECT ENCODING hello
        class: wrong-reply
        got: ['bulk "embstr"']

  - bug: invalid-offset-accepted
    title: PSYNC accepts an invalid offset
    because: PSYNC with an invalid offset starts a full synchronization instead of being refused
    source: https://github.com/redis/redis/pull/10243
    releases: [{server: redis, fixed: [6.2.7]}, {server: keydb}]
    scenarios:
      - ids: [limits/replica/1]
        step: the reply is an error that begins with "ERR"
        class: wrong-reply
        got: ['simple "FULLRESYNC *"']

  - bug: wait-counts-too-few
    title: WAIT counts too few replicas after a failover
    because: Right after a manual failover, WAIT counts only one of two replicas, although both are in sync
    source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/replication.cpp
    releases: [{server: keydb}]
    scenarios:
      - ids: [failure/resync/4]
        step: 'a client sends to node A1:'
        request: 'WAIT 2 *'
        class: wrong-reply
        got: [integer 1]
      - ids: [interop/partial/2]
        step: '"WAIT 2 5000" sent to node * gives integer 2'
        class: wrong-reply
        got: [integer 1]

  - bug: script-ignores-min-replicas
    title: min-replicas-to-write is checked only outside scripts
    because: Scripts can write although fewer replicas than min-replicas-to-write are connected
    source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/scripting.cpp
    releases: [{server: keydb}]
    scenarios:
      - ids: [failure/settings/4]
        step: 'a client sends to node A:'
        request: 'EVAL * 1 hello'
        class: wrong-reply
        got: ['simple "OK"']

  # Commands

  - bug: wrong-password-unanswered
    title: A wrong password in a pipeline gets no reply
    because: The error is omitted if the client has other replies pending
    source: https://github.com/redis/redis/issues/15640
    releases: [{server: redis, since: [7.2.0]}, {server: valkey, fixed: [8.1.3]}]
    scenarios:
      - ids: [basics/login/4]
        step: 'a client sends to node A in one pipeline:'
        class: timing
        got: [timeout]

  - bug: millisecond-timeout-blocks
    title: Blocking commands with a timeout of a millisecond are never answered
    because: The timeout is rounded down to 0, which means for ever
    source: https://github.com/redis/redis/pull/11688
    releases: [{server: redis, fixed: [7.0.8]}, {server: keydb}]
    scenarios:
      - ids: [multikey/queue/8]
        step: 'a client sends to node A:'
        class: timing
        got: [timeout]

  - bug: paused-command-never-times-out
    title: A blocking command that was paused never times out
    because: A blocking command that was postponed by CLIENT PAUSE loses its timeout
    source: https://github.com/redis/redis/pull/14165
    releases: [{server: redis, since: [7.2.5], fixed: [8.2.0]}, {server: valkey, fixed: [7.2.10, 8.0.5, 8.1.2]}]
    scenarios:
      - ids: [redirection/conditions/5]
        step: 'clients send to node A:'
        request: 'BLPOP {k}none 0.01'
        class: timing
        got: [timeout]

  - bug: pipeline-waits-after-block
    title: The rest of a pipeline is not processed after a blocked command
    because: Requests that follow a blocked command in a pipeline wait until the client sends more
    source: https://github.com/Snapchat/KeyDB/blob/v6.3.4/src/networking.cpp
    releases: [{server: keydb}]
    scenarios:
      - ids: [multikey/queue/7]
        step: within 1 node timeout "LLEN {q}2" sent to node A gives integer 1
        class: timing
        got: [integer 0]

  - bug: watched-key-of-other-slot
    title: EXEC misses that a watched key of another slot has expired
    because: >-
      EXEC looks for an expired watched key in the slot of the transaction, not in that of the key, and executes the
      transaction
    source: https://github.com/valkey-io/valkey/issues/4343
    releases: [{server: redis, since: [7.4.0]}, {server: valkey, since: [8.0.0]}]
    scenarios:
      - ids: [multikey/multi/19]
        step: 'a client sends to node A:'
        request: EXEC
        class: wrong-reply
        got: ['array [simple "OK"]']

  - bug: loaded-script-evicted
    title: A loaded script that EVAL had run before is forgotten
    because: A script that EVAL had run before SCRIPT LOAD is still removed to make room for others
    source: https://github.com/valkey-io/valkey/issues/637
    releases: [{server: redis, since: [7.4.0]}]
    scenarios:
      - ids: [multikey/scripts/25]
        step: '"EVALSHA * 0" sent to node A gives integer 1'
        class: wrong-reply
        got: ['error "NOSCRIPT *"']

  - bug: cross-slot-script-stops-others
    title: One script with keys of two slots stops all later scripts
    because: >-
      After a script has used keys of two slots in one command, no script can execute a command until the node restarts
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/cluster.c
    releases: [{server: valkey, since: [9.0.0]}]
    scenarios:
      - ids: [multikey/scripts/20]
        step: 'a client sends to node A:'
        request: 'EVAL return redis.call(''set'',*) 1 hello'
        class: wrong-reply
        got: ['error "ERR * hash to the same slot *"', 'error "ERR Attempted to access a non local key *"']

  - bug: logging-library-crashes
    title: A node crashes when it loads a library that writes to the log
    because: redis.log needs the context of a running script, which a library does not have while it is loaded
    source: https://github.com/valkey-io/valkey/blob/9.1.0/src/modules/lua/script_lua.c
    releases: [{server: valkey, since: [9.1.0]}]
    scenarios:
      - ids: [multikey/functions/20]
        rule: no-crash
        class: crash
        got: ['script_lua.c:* ''rctx'' is not true']

  - bug: hpersist-error-in-array
    title: HPERSIST on a key of another type answers with an error inside an array
    because: HPERSIST begins its array before it has checked the type of the key
    source: https://github.com/valkey-io/valkey/pull/3516
    releases: [{server: valkey, since: [9.0.0], fixed: [9.1.0]}]
    scenarios:
      - ids: [distribution/values/7]
        step: 'a client sends to node A:'
        request: 'HPERSIST *'
        class: wrong-reply
        got: ['array [error "WRONGTYPE *"]']

  - bug: kill-id-0-closes-all
    title: CLIENT KILL ID 0 closes all connections
    because: The id 0 stands for any client
    source: https://github.com/redis/redis/pull/9853
    releases: [{server: redis, fixed: [7.0.0]}, {server: keydb}]
    scenarios:
      - ids: [pubsub/connections/1]
        step: 'clients send to node A:'
        request: CLIENT KILL ID 0
        class: wrong-reply
        got: ['integer *']

  - bug: unknown-publisher-delivered
    title: Messages of unknown nodes are delivered
    because: Messages that an unknown node publishes are delivered to subscribers
    source: https://github.com/redis/redis/pull/8856
    releases: [{server: redis, fixed: [7.0.0]}, {server: keydb}]
    scenarios:
      - ids: [pubsub/stranger/1]
        step: for 1 node timeout no subscriber has received anything
        class: wrong-reply
        got: ['array [bulk "message", bulk "news", bulk "forged"]']

  - bug: moved-replica-keeps-subscribers
    title: Clients are not unsubscribed when a replica follows another primary
    because: >-
      A replica that moves to another primary keeps the subscribers of its old primary's slots, which never receive
      another message
    source: https://github.com/redis/redis/pull/12577
    releases: [{server: redis, since: [7.0.0], fixed: [7.4.0]}, {server: valkey, fixed: [8.0.0]}]
    scenarios:
      - ids: [pubsub/shard/18]
        step: within 3 node timeouts the subscriber is unsubscribed from shard channel "hello"
        class: timing
        got: [none]
    storm:
      - rule: receiver-served
        class: timing
        got: ['{*}shard']
        when: [after-replica-move]

  - bug: killed-subscriber-crashes
    title: A node crashes when a transaction closes a subscriber of another slot
    because: >-
      A subscriber of a shard channel that is closed by a transaction is looked for in the slot of the transaction, and
      an assertion fails
    source: https://github.com/redis/redis/pull/15094
    releases: [{server: redis, since: [7.4.0], fixed: [8.8.0]}]
    scenarios:
      - ids: [pubsub/shard/19]
        rule: no-crash
        class: crash
        got: ['pubsub.c:* ''de != NULL'' is not true']

  - bug: unsubscribe-refused
    title: UNSUBSCRIBE without a subscription is refused
    because: The commands that unsubscribe answer NOSUB unless the client has a subscription
    source: https://github.com/valkey-io/valkey/issues/759
    releases: [{server: valkey, since: [8.0.0], fixed: [8.0.2]}]
    scenarios:
      - ids: [pubsub/cluster/6]
        step: 'a client sends to node A:'
        request: UNSUBSCRIBE
        class: wrong-reply
        got: ['error "NOSUB *"']
