# Implements the verbs of package clients (clients.go) with the cluster client of redis-py.
import json
import os
import sys

import redis
from redis.cluster import ClusterNode, RedisCluster


def receive(client, channel):
    subscription = client.pubsub()
    subscription.subscribe(channel)
    for message in subscription.listen():
        if message["type"] == "message":
            return [message["data"]]


def pipeline(client, *pairs):
    pipe = client.pipeline()
    for key, value in zip(pairs[::2], pairs[1::2]):
        pipe.set(key, value)
    for key in pairs[::2]:
        pipe.get(key)
    return pipe.execute()[len(pairs) // 2 :]


verbs = {
    "set": lambda client, key, value: client.set(key, value) and [],
    "get": lambda client, key: [client.get(key)],
    "mset": lambda client, *pairs: client.mset(dict(zip(pairs[::2], pairs[1::2]))) and [],
    "mget": lambda client, *keys: client.mget(*keys),
    "pipeline": pipeline,
    "publish": lambda client, channel, message: client.publish(channel, message) and [],
    "receive": receive,
}


def secrets():
    """What a secured cluster wants, from the environment."""
    wanted = {"password": os.environ.get("REDISCLI_AUTH")}
    if "CLUSTERSPEC_CACERT" in os.environ:
        wanted["ssl"] = True
        wanted["ssl_ca_certs"] = os.environ["CLUSTERSPEC_CACERT"]
        wanted["ssl_certfile"] = os.environ["CLUSTERSPEC_CERT"]
        wanted["ssl_keyfile"] = os.environ["CLUSTERSPEC_KEY"]
    return wanted


def connect(host, port, reads):
    seed = ClusterNode(host, int(port))
    return RedisCluster(startup_nodes=[seed], decode_responses=True, read_from_replicas=reads == "replicas", **secrets())


# 4.3.4 does not recover from the loss of a node: reloading the slots fails because a lock cannot be copied. So after an
# error, the client is replaced by a new one, as an application would do.
def serve(*seed):
    client = connect(*seed)
    for line in sys.stdin:
        verb, *words = json.loads(line)
        try:
            client = client or connect(*seed)
            answer = ["ok"] + (verbs[verb](client, *words) or [])
        except Exception as error:  # not all errors of the library are a RedisError
            answer = ["error", f"{type(error).__name__}: {error}"]
            client = None
        print(json.dumps(answer), flush=True)


print(json.dumps(["redis-py", redis.__version__]), flush=True)
serve(*sys.argv[1:])
