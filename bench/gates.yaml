# Limits for the reference. docs/benchmarks.md describes the format and the verdicts.

# Checked by `clusterspec bench gate` (make bench-smoke, CI). They hold on every machine, and are wide enough to fail
# only for a real regression.
gates:
  # Counted, so they do not depend on the load of the machine.
  - name: one read for a request
    figure: work/reads-p1
    value: at most 1.2
  - name: one read for a whole pipeline
    figure: work/reads-p16
    value: at most 1.2
  - name: replies to a pipeline leave together
    figure: work/segments-p16
    value: at most 1.05
  - name: a bus frame is no longer than it need be # 2256 bytes, and 48 for the shard id that Redis 7.2 introduced
    figure: work/bus-frame
    value: at most 2304
  - name: a slot moves in seven round trips # two ends opened, keys listed, moved, listed again, two ends closed
    figure: work/slot-trips
    value: at most 7
  - name: keys are lighter than Redis's
    figure: footprint/key
    of: reference
    to: redis-server
    ratio: at most 0.8
  - name: the primary of a full sync needs at most 1.25 times Redis's memory
    figure: peak/primary
    of: reference
    to: redis-server
    ratio: at most 1.25
    aim: at most 0.8
  - name: the replica of a full sync needs at most 1.25 times Redis's memory
    figure: peak/replica
    of: reference
    to: redis-server
    ratio: at most 1.25
    aim: at most 0.8
  - name: loading the RDB file needs at most 1.25 times Redis's memory
    figure: peak/rdb
    of: reference
    to: redis-server
    ratio: at most 1.25
    aim: at most 0.8
  - name: loading the append-only file needs at most 1.25 times Redis's memory
    figure: peak/aof
    of: reference
    to: redis-server
    ratio: at most 1.25
    aim: at most 0.8

  # Measured times, compared with redis-server.
  - name: pipelined reads are faster than Redis's
    series: get-p16
    metric: throughput
    of: reference
    to: redis-server
    ratio: at least 1.15
  - name: pipelined writes are faster than Redis's
    series: set-p16
    metric: throughput
    of: reference
    to: redis-server
    ratio: at least 1.15
  - name: a read costs at most 1.3 times Redis's processor time
    series: get-p1
    metric: cpu
    of: reference
    to: redis-server
    ratio: at most 1.3

# Reported by `clusterspec bench --goals` (make speed). They depend on the machine and never affect an exit code. The
# base is a standalone redis-server, or one in cluster mode for figures that need a cluster.
goals:
  - name: GET throughput, pipeline 1
    series: get-p1
    metric: throughput
    of: reference
    ratio: at least 1
    aim: at least 1.25
  - name: p99 of GET, pipeline 1
    series: get-p1
    metric: p99
    of: reference
    ratio: at most 1
    aim: at most 0.8
  - name: GET throughput, pipeline 16
    series: get-p16
    metric: throughput
    of: reference
    ratio: at least 1.5
    aim: at least 2.5
  - name: p99 of GET, pipeline 16
    series: get-p16
    metric: p99
    of: reference
    ratio: at most 1
    aim: at most 0.6
  - name: GET throughput, pipeline 100
    series: get-p100
    metric: throughput
    of: reference
    ratio: at least 2.2
    aim: at least 4
  - name: p99 of GET, pipeline 100
    series: get-p100
    metric: p99
    of: reference
    ratio: at most 1
    aim: at most 0.4
  - name: SET throughput, pipeline 1
    series: set-p1
    metric: throughput
    of: reference
    ratio: at least 1
    aim: at least 1.25
  - name: p99 of SET, pipeline 1
    series: set-p1
    metric: p99
    of: reference
    ratio: at most 1
    aim: at most 0.8
  - name: SET throughput, pipeline 16
    series: set-p16
    metric: throughput
    of: reference
    ratio: at least 1.5
    aim: at least 2.5
  - name: p99 of SET, pipeline 16
    series: set-p16
    metric: p99
    of: reference
    ratio: at most 1
    aim: at most 0.6
  - name: SET throughput, pipeline 100
    series: set-p100
    metric: throughput
    of: reference
    ratio: at least 2.2
    aim: at least 4
  - name: p99 of SET, pipeline 100
    series: set-p100
    metric: p99
    of: reference
    ratio: at most 1
    aim: at most 0.4
  - name: GET throughput by redis-benchmark, pipeline 1
    figure: redis-benchmark/get-p1
    of: reference
    ratio: at least 1
    aim: at least 1.25
  - name: p99 of GET by redis-benchmark, pipeline 1
    figure: redis-benchmark/get-p1-p99
    of: reference
    ratio: at most 1
    aim: at most 0.8
  - name: GET throughput by redis-benchmark, pipeline 16
    figure: redis-benchmark/get-p16
    of: reference
    ratio: at least 1.5
    aim: at least 2.5
  - name: p99 of GET by redis-benchmark, pipeline 16
    figure: redis-benchmark/get-p16-p99
    of: reference
    ratio: at most 1
    aim: at most 0.6
  - name: GET throughput by redis-benchmark, pipeline 100
    figure: redis-benchmark/get-p100
    of: reference
    ratio: at least 2.2
    aim: at least 4
  - name: p99 of GET by redis-benchmark, pipeline 100
    figure: redis-benchmark/get-p100-p99
    of: reference
    ratio: at most 1
    aim: at most 0.4
  - name: SET throughput by redis-benchmark, pipeline 1
    figure: redis-benchmark/set-p1
    of: reference
    ratio: at least 1
    aim: at least 1.25
  - name: p99 of SET by redis-benchmark, pipeline 1
    figure: redis-benchmark/set-p1-p99
    of: reference
    ratio: at most 1
    aim: at most 0.8
  - name: SET throughput by redis-benchmark, pipeline 16
    figure: redis-benchmark/set-p16
    of: reference
    ratio: at least 1.5
    aim: at least 2.5
  - name: p99 of SET by redis-benchmark, pipeline 16
    figure: redis-benchmark/set-p16-p99
    of: reference
    ratio: at most 1
    aim: at most 0.6
  - name: SET throughput by redis-benchmark, pipeline 100
    figure: redis-benchmark/set-p100
    of: reference
    ratio: at least 2.2
    aim: at least 4
  - name: p99 of SET by redis-benchmark, pipeline 100
    figure: redis-benchmark/set-p100-p99
    of: reference
    ratio: at most 1
    aim: at most 0.4
  - name: p99.9 of SET, 2 million keys
    figure: tail/set-p16
    of: reference
    ratio: at most 1
    aim: at most 0.5
  - name: p99.9 of GET at half the rate
    figure: tail/get-p1-open
    of: reference
    ratio: at most 1
    aim: at most 0.8
  - name: memory of a key
    figure: footprint/key
    of: reference
    ratio: at most 0.8
    aim: at most 0.55
  - name: processor time of a MOVED reply
    figure: moved/replies-p16-cpu
    of: reference
    ratio: at most 0.7
    aim: at most 0.4
  - name: CLUSTER SLOTS of 6 nodes
    figure: server-time/slots-6
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER NODES of 6 nodes
    figure: server-time/nodes-6
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER SHARDS of 6 nodes
    figure: server-time/shards-6
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER SLOTS of 200 nodes
    figure: server-time/slots-200
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER NODES of 200 nodes
    figure: server-time/nodes-200
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER SHARDS of 200 nodes
    figure: server-time/shards-200
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER SLOTS of 1000 nodes
    figure: server-time/slots-1000
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER NODES of 1000 nodes
    figure: server-time/nodes-1000
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER SHARDS of 1000 nodes
    figure: server-time/shards-1000
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER SLOTS of 1000 nodes whose links break
    figure: server-time/slots-1000-breaking
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER NODES of 1000 nodes whose links break
    figure: server-time/nodes-1000-breaking
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: CLUSTER SHARDS of 1000 nodes whose links break
    figure: server-time/shards-1000-breaking
    of: reference
    ratio: at most 0.3
    aim: at most 0.02
  - name: keys moved by MIGRATE
    figure: slot/migrate
    of: reference
    ratio: at least 2
    aim: at least 5
  - name: p99 of GET at the source of MIGRATE
    figure: slot/reads-source
    of: reference
    ratio: at most 1
    aim: at most 0.5
  - name: keys moved by redis-cli --cluster reshard
    figure: migration/reshard
    of: reference
    ratio: at least 1
    aim: at least 1.5
