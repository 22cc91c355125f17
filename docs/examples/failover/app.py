"""An application that counts visits, and has the primary of its key killed meanwhile. See docs/faults.md."""
import json
import os
import time
from typing import Any, Optional
from urllib.request import Request, urlopen

from redis.cluster import RedisCluster

HOST = os.environ.get("CLUSTER_HOST", "127.0.0.1")
PORT = int(os.environ.get("CLUSTER_PORT", "7100"))
FAULTS = int(os.environ.get("FAULTS_PORT", "7080"))
TOKEN = os.environ.get("CLUSTERSPEC_TOKEN", "")


def ask(path: str, body: Optional[dict[str, str]] = None) -> Any:
    data = json.dumps(body).encode() if body else None
    request = Request(f"http://{HOST}:{FAULTS}/{path}", data, {"Authorization": f"Bearer {TOKEN}"})
    with urlopen(request) as answer:
        return json.load(answer)


def connect() -> Any:
    return RedisCluster(host=HOST, port=PORT, socket_timeout=5)


client = connect()
before = client.incr("visits")
client.execute_command("WAIT", 1, 5000, target_nodes=client.get_node_from_key("visits"))

print(ask("kill", {"node": "key:visits"})["done"])

began = time.monotonic()
while True:
    try:
        client = client or connect()
        after = client.incr("visits")
        break
    except Exception as error:
        if time.monotonic() - began > 60:
            raise
        print(f"failed: {type(error).__name__}")
        client = None  # redis-py 4.3 needs a new one
        time.sleep(0.5)

print(f"counted again after {time.monotonic() - began:.1f} s: {before}, then {after}")
print(ask("findings"))
assert after == before + 1, "a visit was lost or counted twice"
