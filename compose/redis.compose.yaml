# A Redis Cluster of three primaries and three replicas, at 127.0.0.1:7100 to 127.0.0.1:7105 on this machine.
#
#   PORTS=710 docker compose -f compose/redis.compose.yaml up --detach
#   redis-cli -c -p 7100
#   PORTS=710 docker compose -f compose/redis.compose.yaml down --volumes
#
# PORTS is the first three digits of the ports. The default is 7000 to 7005, but on a Mac AirPlay uses 7000.
# REDIS_IMAGE sets another image, such as valkey/valkey:8. $(go run ./compose/pack) builds one without a registry.
# `create` forms the cluster and exits. On a second `up` without `down` it fails, because the cluster exists; this is harmless.
#
# A node announces the same address to clients and other nodes. So all nodes share the network namespace of `net`, which publishes their ports
# under the same numbers: 127.0.0.1 then works inside and outside. An application in a container has to join that namespace too
# (`network_mode: service:net`; its own ports are then published by `net`). The cluster in compose.yaml does not need this.

x-node: &node
  image: ${REDIS_IMAGE:-redis:7.4}
  network_mode: service:net
  depends_on: [net]
  volumes: ["./redis.conf:/etc/redis-cluster.conf:ro", "./redis-node.sh:/etc/redis-node.sh:ro"]

x-health: &health
  interval: 1s
  retries: 60

services:
  net:
    image: ${REDIS_IMAGE:-redis:7.4}
    command: redis-server --port 6379 --save ""
    ports:
      - "127.0.0.1:${PORTS:-700}0-${PORTS:-700}5:${PORTS:-700}0-${PORTS:-700}5"
      - "127.0.0.1:1${PORTS:-700}0-1${PORTS:-700}5:1${PORTS:-700}0-1${PORTS:-700}5"

  node-7000:
    <<: *node
    command: sh /etc/redis-node.sh ${PORTS:-700}0
    healthcheck: {<<: *health, test: [CMD, redis-cli, -p, "${PORTS:-700}0", ping]}
  node-7001:
    <<: *node
    command: sh /etc/redis-node.sh ${PORTS:-700}1
    healthcheck: {<<: *health, test: [CMD, redis-cli, -p, "${PORTS:-700}1", ping]}
  node-7002:
    <<: *node
    command: sh /etc/redis-node.sh ${PORTS:-700}2
    healthcheck: {<<: *health, test: [CMD, redis-cli, -p, "${PORTS:-700}2", ping]}
  node-7003:
    <<: *node
    command: sh /etc/redis-node.sh ${PORTS:-700}3
    healthcheck: {<<: *health, test: [CMD, redis-cli, -p, "${PORTS:-700}3", ping]}
  node-7004:
    <<: *node
    command: sh /etc/redis-node.sh ${PORTS:-700}4
    healthcheck: {<<: *health, test: [CMD, redis-cli, -p, "${PORTS:-700}4", ping]}
  node-7005:
    <<: *node
    command: sh /etc/redis-node.sh ${PORTS:-700}5
    healthcheck: {<<: *health, test: [CMD, redis-cli, -p, "${PORTS:-700}5", ping]}

  create:
    image: ${REDIS_IMAGE:-redis:7.4}
    network_mode: service:net
    command: >-
      redis-cli --cluster create 127.0.0.1:${PORTS:-700}0 127.0.0.1:${PORTS:-700}1 127.0.0.1:${PORTS:-700}2 127.0.0.1:${PORTS:-700}3 127.0.0.1:${PORTS:-700}4 127.0.0.1:${PORTS:-700}5
      --cluster-replicas 1 --cluster-yes
    depends_on:
      node-7000: {condition: service_healthy}
      node-7001: {condition: service_healthy}
      node-7002: {condition: service_healthy}
      node-7003: {condition: service_healthy}
      node-7004: {condition: service_healthy}
      node-7005: {condition: service_healthy}
