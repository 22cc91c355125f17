#!/bin/sh
# Writes the container's one configuration file, and runs the server with it.
set -eu
if [ "${ALLOW_EMPTY_PASSWORD:-}" != yes ]; then
	echo "set ALLOW_EMPTY_PASSWORD=yes" >&2
	exit 1
fi
config=/tmp/redis.conf
[ -e $config ] || echo "appendonly yes" >$config
exec redis-server $config "$@"
