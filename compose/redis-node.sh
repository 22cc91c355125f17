#!/bin/sh
# Starts a node of redis.compose.yaml on port $1.
set -eu
config=/etc/redis-cluster.conf
guard=cluster-bus-port-protected-mode
set -- redis-server $config --port "$1"

# Redis 8.12 refuses a cluster bus without TLS unless $guard is off, and older servers abort on that option. A server
# without a port ends as soon as it has checked its configuration. The bus is only published on 127.0.0.1.
case $(redis-server --cluster-enabled yes --port 0 --dir /dev/shm 2>&1) in
*"FATAL CONFIG FILE ERROR"*$guard*)
  value=no
  while read -r name rest || [ -n "$name" ]; do
    [ "$name" != $guard ] || value=$rest
  done <$config
  set -- "$@" --$guard "$value"
  ;;
esac

# The entry point of the official images changes the user and loads modules only if its command is the server.
if command -v docker-entrypoint.sh >/dev/null; then
  exec docker-entrypoint.sh "$@"
fi
exec "$@"
