# Known failures and missing features of what is tested here.
# A stale entry fails the run. The format is described in clusterspec's docs/running.md.
#
#   clusterspec run --declaration never-votes.yaml
targets: ['reference:defect=never-votes']
id: [bus/votes/1, basics/ping/1]
parallel: 2          # more is faster, but a slow server may then fail other scenarios

deviations:
  - id: bus/votes/1
    reason: "TODO: why"
    # node A: expected votes for X: 1, got votes for X: 0 (after 1.093s of 1s)
    step: 'Then within 1 node timeout node A has given puppet X 1 vote'
    expected: 'votes for <node>: <n>'
    got: 'votes for <node>: <n>'
