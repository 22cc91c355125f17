"""The driver of redis-py, from version 4.1 on. See docs/drivers.md."""
import inspect
import json
import sys
import threading
import time
from typing import Any

import redis
from redis.cluster import ClusterNode, RedisCluster

printing = threading.Lock()
closed = threading.Event()
subscriptions: list[Any] = []  # at most one, for all channels


def describe(error: BaseException) -> str:
    cause = error.__cause__
    return f"{type(error).__name__}: {error}" + (f", caused by {describe(cause)}" if cause else "")


def tell(line: dict[str, Any]) -> None:
    text = json.dumps(line, default=lambda error: {"error": describe(error)})
    with printing:
        print(text, flush=True)


def connect(request: dict[str, Any]) -> Any:
    options: dict[str, Any] = {"decode_responses": True, **request.get("options", {})}
    if "timeoutMillis" in request:
        options["socket_timeout"] = options["socket_connect_timeout"] = request["timeoutMillis"] / 1000
    if "replicas" in request:
        options["read_from_replicas"] = True
    if "password" in request:
        options["username"], options["password"] = request.get("user"), request["password"]
    if "ca" in request:
        options["ssl"], options["ssl_ca_certs"] = True, request["ca"]
        options["ssl_certfile"], options["ssl_keyfile"] = request.get("cert"), request.get("key")
    seeds = [ClusterNode(seed["host"], seed["port"]) for seed in request["seeds"]]
    return RedisCluster(startup_nodes=seeds, **options)


def listen(subscription: Any) -> None:
    """Asks again after an error, which is how the library reconnects. Only errors that go on end the subscriptions."""
    worked = time.monotonic()
    while not closed.is_set():
        try:
            got = subscription.get_sharded_message(timeout=0.1)
            worked = time.monotonic()
        except Exception as error:
            if time.monotonic() - worked > 15:
                return tell({"ended": describe(error)})
            got = None
        if not got:
            time.sleep(0.01 if time.monotonic() - worked < 0.01 else 0.25)
        elif got["type"] == "smessage":
            tell({"channel": got["channel"], "message": got["data"]})
        elif got["type"] == "sunsubscribe":
            tell({"channel": got["channel"], "ended": "sunsubscribe"})


def subscribe(client: Any, channel: str) -> None:
    if subscriptions:
        subscriptions[0].ssubscribe(channel)
        return
    subscriptions.append(client.pubsub())
    subscriptions[0].ssubscribe(channel)
    threading.Thread(target=listen, args=subscriptions, daemon=True).start()


def close(client: Any) -> None:
    closed.set()
    for subscription in subscriptions:
        subscription.disconnect()
        subscription.close()
    client.close()


def listen_plainly(client: Any, channel: str) -> None:
    subscription = client.pubsub(ignore_subscribe_messages=True)
    subscription.subscribe(channel)
    for got in subscription.listen():
        tell({"channel": got["channel"], "message": got["data"]})


def send(to: Any, name: str, *words: str) -> Any:
    if name == "EVAL":
        return to.eval(words[0], 1, words[2])
    if name == "MSET":
        return to.mset(dict(zip(words[::2], words[1::2])))
    return getattr(to, name.lower())(*words)


def run(client: Any, request: dict[str, Any]) -> Any:
    if request["do"] == "subscribe":
        return subscribe(client, request["channel"])
    if request["do"] == "listen":
        return listen_plainly(client, request["channel"])
    if request["do"] == "unsubscribe":
        return subscriptions[0].sunsubscribe(request["channel"])
    if request["do"] == "close":
        return close(client)
    if request["do"] == "call":
        return [send(client, *request["commands"][0])]
    with client.pipeline(transaction=request["do"] == "transaction" or None) as pipeline:
        if "watch" in request:
            pipeline.watch(request["watch"])
            pipeline.multi()
        for command in request["commands"]:
            send(pipeline, *command)
        return pipeline.execute()


def answer(client: Any, request: dict[str, Any]) -> None:
    try:
        tell({"id": request["id"], "values": run(client, request)})
    except Exception as error:
        tell({"id": request["id"], "error": describe(error)})


def main() -> None:
    can = ["pipeline", "script", "timeout", "replicas", "login", "tls", "threads", "close"]
    if hasattr(redis.cluster, "TransactionStrategy"):
        can += ["transaction", "watch"]
    if hasattr(redis.cluster.ClusterPubSub, "ssubscribe"):
        can += ["subscribe", "unsubscribe"]
    retries = "retry" if redis.VERSION >= (6,) else "cluster_error_retry_attempts"
    accepts = {*inspect.signature(RedisCluster).parameters, *redis.cluster.REDIS_ALLOWED_KEYS} - {"kwargs"}
    tell({"library": "redis-py", "version": redis.__version__, "can": can, "accepts": sorted(accepts),
          "options": {"retries": retries, "addresses": "dynamic_startup_nodes"}})
    client = None
    for text in sys.stdin.buffer:
        request = json.loads(text)
        if "thread" in request:
            threading.Thread(target=answer, args=(client, request), daemon=True).start()
        elif request["do"] != "open":
            answer(client, request)
        else:
            try:
                client = connect(request)
                tell({"id": request["id"]})
            except Exception as error:
                tell({"id": request["id"], "error": describe(error)})


main()
