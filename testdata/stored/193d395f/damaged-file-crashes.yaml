# Known failures and missing features of what is tested here.
# A stale entry fails the run. The format is described in clusterspec's docs/running.md.
#
#   clusterspec run --declaration damaged-file-crashes.yaml
targets: ['reference:defect=damaged-file-crashes']
id: [setup/nodesconf/2, basics/ping/1]
parallel: 2          # more is faster, but a slow server may then fail other scenarios

deviations:
  - id: setup/nodesconf/2
    reason: "TODO: why"
    # node D crashed: crashed by signal: 11, because of the defect damaged-file-crashes; invariant: node D logged "crashed by signal: 11, because of the defect damaged-file-crashes"
    step: 'After the scenario'
    got: 'invariant: node <node> logged "crashed by signal: <n>, because of the defect damaged-file-crashes"'
