# Scenarios that the first release had on another rung. `--phase N` and `--up-to N` with the ids of ladder.yaml select
# them too, so that a gate written for that release checks no less. This file never changes.

36: [distribution/expiry/1, distribution/expiry/3, distribution/expiry/5, distribution/expiry/4, distribution/keys/5,
  distribution/replicas/1]

37: [endpoints/hostname/1, endpoints/hostname/4, endpoints/preferred/2, endpoints/nodename/1, setup/id/1,
  setup/forget/1, setup/forget/3, setup/replicate/1, setup/replicate/2, setup/replicate/3, setup/replicate/4,
  setup/replicate/5]

38: [setup/reset/2, setup/reset/4, setup/reset/5, setup/epoch/2, setup/state/1, setup/addslots/2, setup/delslots/1,
  setup/addslotsrange/1, setup/delslotsrange/1, setup/nodes/1, setup/nodes/3, setup/epoch/1, setup/nodes/4,
  setup/nodes/5, setup/slots/1, setup/slots/2, setup/shards/1, setup/shards/3, setup/info/1, setup/replicas/1,
  setup/replicas/2, setup/replicas/3, setup/shard-id/1, setup/saveconfig/1, setup/saveconfig/2, setup/shards/2,
  setup/slots/3]

39: [multikey/tags/1, multikey/tags/2, multikey/crossslot/1, multikey/sort/1, multikey/crossslot/2, multikey/multi/1,
  multikey/multi/2, multikey/multi/3, multikey/multi/4, multikey/multi/5, multikey/multi/6, multikey/multi/7,
  multikey/multi/8, multikey/multi/9, multikey/client/1, multikey/scripts/1, multikey/scripts/2, multikey/scripts/3,
  multikey/scripts/4, multikey/scripts/5, multikey/scripts/6, multikey/functions/1, multikey/replica/1,
  redirection/moved/1, redirection/moved/2, redirection/moved/3, redirection/moved/4, redirection/moved/5,
  redirection/moved/6, redirection/moved/7, redirection/moved/8, redirection/moved/10, redirection/moved/11,
  redirection/moved/9, redirection/resp3/1, redirection/getkeys/1, redirection/learning/1, redirection/learning/2,
  redirection/readonly/5, redirection/readonly/1, redirection/readonly/2, redirection/readonly/4]

40: [migration/blocked/3, migration/blocked/4, migration/kill/1, migration/migrate/9, migration/setslot/1]

41: [setup/restart/2, setup/restart/3, setup/restart/4, setup/restart/5, setup/restart/7, setup/nodesconf/2,
  setup/nodesconf/3]

42: [clients/failover/1, clients/failover/2, clients/failover/3, interop/partial/2, interop/full/2, interop/wait/1,
  interop/expiry/1]
