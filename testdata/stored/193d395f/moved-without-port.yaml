# Known failures and missing features of what is tested here.
# A stale entry fails the run. The format is described in clusterspec's docs/running.md.
#
#   clusterspec run --declaration moved-without-port.yaml
targets: ['reference:defect=moved-without-port']
id: [redirection/moved/1, basics/ping/1]
parallel: 2          # more is faster, but a slow server may then fail other scenarios

deviations:
  - id: redirection/moved/1
    reason: "TODO: why"
    # node A: expected error "MOVED 9059 127.0.0.1:14674", got error "MOVED 9059 127.0.0.1" in answer to "GET world"
    step: 'When a client sends to node A:'
    request: 'GET'
    expected: 'error "MOVED <n> <address>"'
    got: 'error "MOVED <n> <host>"'
