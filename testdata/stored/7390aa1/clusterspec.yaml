# What is known of this server: scenarios that it fails, and features that it does not have.
# An entry that no longer fits fails the run. Keys: docs/testing-your-server.md in the project of clusterspec.
#
#   clusterspec run --target 'reference:defect=moved-without-port' --declaration clusterspec.yaml

deviations:
  - id: redirection/moved/1
    reason: "TODO: why"
    # node A: expected error "MOVED 9059 127.0.0.1:11403", got error "MOVED 9059 127.0.0.1" in answer to "GET world"
