"""The driver of redis-py, from version 4.1 on. See docs/drivers.md."""
import json
import sys
import threading
from typing import Any

import redis
from redis.cluster import ClusterNode, RedisCluster

printing = threading.Lock()


def tell(line: dict[str, Any]) -> None:
    text = json.dumps(line, default=lambda error: {"error": repr(error)})
    with printing:
        print(text, flush=True)


def connect(request: dict[str, Any]) -> Any:
    options = {"decode_responses": True, **request.get("options", {})}
    if "timeoutMillis" in request:
        options["socket_timeout"] = options["socket_connect_timeout"] = request["timeoutMillis"] / 1000
    if "replicas" in request:
        options["read_from_replicas"] = True
    if "password" in request:
        options["username"], options["password"] = request["user"], request["password"]
    seeds = [ClusterNode(seed["host"], seed["port"]) for seed in request["seeds"]]
    return RedisCluster(startup_nodes=seeds, **options)


def listen(subscription: Any, channel: str) -> None:
    try:
        while True:
            got = subscription.get_sharded_message(timeout=1)
            if got and got["type"] == "smessage":
                tell({"channel": got["channel"], "message": got["data"]})
            elif got and got["type"] == "sunsubscribe":
                tell({"channel": channel, "ended": "sunsubscribe"})
    except Exception as error:
        tell({"channel": channel, "ended": repr(error)})


def send(to: Any, commands: list[list[str]]) -> list[Any]:
    return [to.eval(words[0], 1, words[2]) if name == "EVAL" else getattr(to, name.lower())(*words)
            for name, *words in commands]


def run(client: Any, request: dict[str, Any]) -> Any:
    if request["do"] == "subscribe":
        subscription = client.pubsub()
        subscription.ssubscribe(request["channel"])
        threading.Thread(target=listen, args=(subscription, request["channel"]), daemon=True).start()
        return []
    if request["do"] == "call":
        return send(client, request["commands"])
    with client.pipeline(transaction=request["do"] == "transaction" or None) as pipeline:
        if "watch" in request:
            pipeline.watch(request["watch"])
            pipeline.multi()
        send(pipeline, request["commands"])
        return pipeline.execute()


def main() -> None:
    can = ["pipeline", "script", "timeout", "replicas", "login"]
    if hasattr(redis.cluster, "TransactionStrategy"):
        can += ["transaction", "watch"]
    if hasattr(redis.cluster.ClusterPubSub, "ssubscribe"):
        can += ["subscribe"]
    retries = "retry" if redis.VERSION >= (6,) else "cluster_error_retry_attempts"
    tell({"library": "redis-py", "version": redis.__version__, "can": can,
          "options": {"retries": retries, "addresses": "dynamic_startup_nodes"}})
    client = None
    for text in sys.stdin.buffer:
        request = json.loads(text)
        try:
            if request["do"] == "open":
                client = connect(request)
                tell({"id": request["id"]})
            else:
                tell({"id": request["id"], "values": run(client, request)})
        except Exception as error:
            tell({"id": request["id"], "error": repr(error)})


main()
