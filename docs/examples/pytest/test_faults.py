"""Six tests with faults. They share one cluster, and pass in any order."""
import pytest
from redis.cluster import ClusterNode, RedisCluster
from redis.exceptions import ResponseError


def connect(cluster):
    addresses = [node["address"].rpartition(":") for node in cluster("nodes") if node["role"] == "primary"]
    return RedisCluster(startup_nodes=[ClusterNode(host, int(port)) for host, _, port in addresses], socket_timeout=10)


def test_a_killed_primary_is_replaced(cluster):
    assert cluster("kill", node="key:visits", wait=True)["nodes"] == ["C"]
    assert connect(cluster).incr("visits") == 1


def test_a_paused_primary_returns_as_a_replica(cluster):
    cluster("pause", node="key:visits", wait=True)
    cluster("resume", node="key:visits", wait=True)
    assert cluster("nodes")[2]["replicaOf"] == "C1"
    assert connect(cluster).incr("visits") == 1


def test_a_lost_reply_makes_the_library_count_twice(cluster):
    client = connect(cluster)
    cluster("inject", fault="lost-reply", key="visits")
    assert client.incr("visits") == 2
    assert cluster("injections")[0]["hits"] == 1
    assert cluster("findings")["repeatedWrites"]["count"] == 1


def test_a_key_is_found_while_its_slot_moves(cluster):
    client = connect(cluster)
    assert client.incr("visits") == 1
    cluster("move", slots="key:visits", to="A", hold=True)
    assert client.incr("visits") == 2
    assert cluster("findings")["repeatedWrites"]["count"] == 0


def test_an_error_reaches_the_application(cluster):
    cluster("inject", fault="error", error="ERR out of luck", key="visits", times=0)
    with pytest.raises(ResponseError, match="out of luck"):
        connect(cluster).incr("visits")


def test_a_node_is_found_at_its_new_address(cluster):
    before = cluster("nodes")[2]["address"]
    cluster("readdress", node="C")
    assert cluster("nodes")[2]["address"] != before
    assert connect(cluster).incr("visits") == 1
