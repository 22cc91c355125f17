# Known failures and missing features of what is tested here.
# A stale entry fails the run. The format is described in clusterspec's docs/running.md.
#
#   clusterspec run --declaration getkeys-crashes.yaml
targets: ['reference:defect=getkeys-crashes']
id: [redirection/getkeys/3, basics/ping/1]
parallel: 2          # more is faster, but a slow server may then fail other scenarios

deviations:
  - id: redirection/getkeys/3
    reason: "TODO: why"
    # node A crashed: crashed by signal: 11, because of the defect getkeys-crashes; node A: expected an answer, got "COMMAND GETKEYS XREAD": the server closed the connection: EOF
    step: 'When a client sends to node A:'
    expected: 'an answer'
    got: '"COMMAND GETKEYS XREAD": the server closed the connection: <closed>'
