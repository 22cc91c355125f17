gates:
  - name: one read for a request
    figure: work/reads-p1
    value: at most 1.2
  - name: one read for a whole pipeline
    figure: work/reads-p16
    value: at most 1.2
  - name: replies to a pipeline leave together
    figure: work/segments-p16
    value: at most 1.05
  - name: a bus frame is no longer than it need be
    figure: work/bus-frame
    value: at most 2304
  - name: a slot moves in seven round trips
    figure: work/slot-trips
    value: at most 7
  - name: keys are lighter than Redis's
    figure: footprint/key
    of: reference
    to: redis-server
    ratio: at most 0.8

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
  - name: a read costs no more of the processor than Redis's
    series: get-p1
    metric: cpu
    of: reference
    to: redis-server
    ratio: at most 1.3
