"""Fixtures for tests on one cluster: in a container with random ports, or at $CLUSTERSPEC_FAULTS."""
import json
import os
import secrets
import subprocess
import time
from typing import Any, Callable, Iterator
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

import pytest

IMAGE = os.environ.get("CLUSTERSPEC_IMAGE", "ghcr.io/clusterspec/reference")
TOKEN = os.environ.get("CLUSTERSPEC_TOKEN") or secrets.token_hex()
Ask = Callable[..., Any]


def asker(address: str) -> Ask:
    def ask(path: str, **body: Any) -> Any:
        data = None if path in ("nodes", "findings", "injections") else json.dumps(body).encode()
        request = Request(f"http://{address}/{path}", data, {"Authorization": f"Bearer {TOKEN}"})
        try:
            return json.load(build_opener(ProxyHandler({})).open(request))
        except HTTPError as refusal:
            pytest.fail(f"{path}: {json.load(refusal)['detail']}")
    return ask


def docker(*args: str) -> str:
    return subprocess.check_output(["docker", *args], text=True, env={**os.environ, "CLUSTERSPEC_TOKEN": TOKEN}).strip()


def when_up(ask: Ask) -> Ask:
    for _ in range(1200):
        try:
            ask("nodes")
            return ask
        except OSError:
            time.sleep(0.05)
    raise TimeoutError("the cluster has not started")


@pytest.fixture(scope="session")
def container() -> Iterator[Ask]:
    name = docker("run", "--detach", "--rm", "--env", "CLUSTERSPEC_TOKEN", "--publish", "127.0.0.1::6999-7011",
                  IMAGE, "--faults=0.0.0.0:6999", "--option", "cluster-node-timeout=1000")
    try:
        mapped = json.loads(docker("inspect", "--format", "{{json .NetworkSettings.Ports}}", name))
        ports = {own: published[0]["HostPort"] for own, published in mapped.items() if published}
        ask = when_up(asker("127.0.0.1:" + ports["6999/tcp"]))
        ask("publish", host="127.0.0.1", ports=ports)
        yield ask
    finally:
        docker("kill", name)


@pytest.fixture
def cluster(request: pytest.FixtureRequest) -> Ask:
    """Sends a request to the fault service of a cluster that has just been reset."""
    address = os.environ.get("CLUSTERSPEC_FAULTS")
    ask: Ask = asker(address) if address else request.getfixturevalue("container")
    ask("reset")
    return ask
