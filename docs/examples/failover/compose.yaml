# An application under which a primary is killed. docs/faults.md says how to run it.

services:
  cluster:
    image: clusterspec/reference
    command: --faults=0.0.0.0:7080 --option cluster-node-timeout=1000
    environment:
      CLUSTERSPEC_PORT: "7100"
      CLUSTERSPEC_TOKEN: ${TOKEN:?set TOKEN to at least 16 characters}

  application:
    image: python:3.13-slim
    command: sh -c "pip install --quiet redis && python /app.py"
    volumes: ["./app.py:/app.py:ro"]
    environment:
      CLUSTER_HOST: cluster
      CLUSTERSPEC_TOKEN: ${TOKEN}
    depends_on:
      cluster: {condition: service_healthy}
