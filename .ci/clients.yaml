# A race in a library, which the published run of the clients may or may not have met.
target: node-redis 4.5.1

deviations:
  - id: library/replica/6
    reason: after a replica has returned, a GET sometimes returns "OK" in place of the value
    says: 'a false answer to GET: "OK"'
    sometimes: true
