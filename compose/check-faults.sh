#!/bin/sh
# Runs the example of docs/faults.md; needs `make image`. Without the image of Python, the application gets the Python
# and the redis-py of this machine.
set -eu
cd "$(dirname "$0")/../docs/examples/failover"

TOKEN=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
export TOKEN
if docker compose version >/dev/null 2>&1; then compose="docker compose"; else compose="docker-compose"; fi
compose="$compose --project-name clusterspec-check-faults --file compose.yaml"
scratch=$(mktemp -d)
trap '$compose down --volumes --remove-orphans --timeout 1; rm -rf "$scratch"' EXIT
trap 'exit 130' INT TERM

if ! docker image inspect python:3.13-slim >/dev/null 2>&1 && ! docker pull --quiet python:3.13-slim >/dev/null 2>&1; then
  cat >"$scratch/local.yaml" <<END
services:
  application:
    image: clusterspec/reference
    entrypoint: [/usr/bin/python3]
    command: /app.py
    healthcheck: {disable: true}
    volumes: ["/usr:/usr:ro", "/lib:/lib:ro", "/lib64:/lib64:ro"]
END
  compose="$compose --file $scratch/local.yaml"
fi

$compose up --exit-code-from application
$compose logs cluster | grep 'repeated writes' || { echo "check-faults.sh: the cluster printed no findings" >&2; exit 1; }
echo "check-faults.sh: the example works"
