"""With ``catch_up_on_restart``, a node that restarts asks all the others what it missed."""

from typing import Any

import pytest

from engine.model.commands import Crash, Freeze, Gossip, Restart, RestartAll, Thaw, Wipe
from tests.support.traces import APPLE, PEAR, TracedCluster, stored


def behind(**settings: Any) -> TracedCluster:
    """Return four nodes, of which only n4 has the latest value. n1 is down."""
    cluster = TracedCluster(nodes=4, **({"catch_up_on_restart": True} | settings))
    return cluster.run(stored("n1 n2 n3", APPLE), stored("n4", PEAR), Crash("n1"))


def updates(cluster: TracedCluster, *steps: Any) -> list[str]:
    """Return what the nodes store during and after these steps, without the times."""
    return sorted(line.split(" record ")[1] for line in cluster.trace(*steps, 30, only="record"))


def test_a_node_asks_each_of_the_others_once() -> None:
    notes = "gossip_catches_up gossip_asks gossip_refused gossip_alone gossip_same gossip_pulled"
    assert behind().trace(Crash("n2"), Restart("n1"), 30, only=notes) == [
        "0 gossip_catches_up node=n1",
        "0 gossip_asks node=n1 peer=n2",
        "0 gossip_asks node=n1 peer=n3",
        "0 gossip_asks node=n1 peer=n4",
        "2 gossip_refused node=n1 peer=n2",
        "2 gossip_same node=n1 peer=n3",
        "2 gossip_pulled node=n1 peer=n4 records=1",
    ]


def test_it_is_off_by_default() -> None:
    assert TracedCluster(nodes=3).trace(Crash("n1"), Restart("n1"), 30, only="gossip_asks") == []


@pytest.mark.parametrize("strategy", ["client", "coordinator", "cassandra"])
@pytest.mark.parametrize("mode", ["pull", "push", "push_pull"])
@pytest.mark.parametrize("digest", ["versions", "merkle"])
def test_it_pulls_in_every_mode(strategy: str, mode: str, digest: str) -> None:
    cluster = behind(strategy=strategy, gossip_mode=mode, gossip_digest=digest)
    assert updates(cluster, Restart("n1")) == ["n1/f: pear@2"]
    assert updates(cluster, Crash("n4"), Restart("n4")) == []


def test_a_round_does_not_cancel_it() -> None:
    cluster = behind(gossip_mode="push", gossip_digest="merkle")
    assert updates(cluster, Restart("n1"), 1, Gossip("n1"), 2, Gossip("n1")) == ["n1/f: pear@2"]


def test_it_replaces_the_first_round_of_automatic_gossip() -> None:
    assert len(behind(gossip_every_us=50_000).trace(Restart("n1"), only="gossip_asks")) == 3


def test_nodes_that_restart_together_reach_each_other() -> None:
    assert updates(behind(), Crash("n2"), Crash("n4"), RestartAll()) == ["n1/f: pear@2", "n2/f: pear@2"]


def test_it_refills_a_lost_disk() -> None:
    assert "n2/f: pear@2" in updates(behind().run(Wipe("n2")))
    assert "n2/f: pear@2" in updates(behind().run(Crash("n2", disk="lost")), Restart("n2"))


def test_a_thaw_is_not_a_restart() -> None:
    assert updates(behind(), Freeze("n2"), Thaw("n2")) == []


def test_a_single_node_asks_no_one() -> None:
    assert TracedCluster(nodes=1, catch_up_on_restart=True).trace(Wipe("n1"), 5, only="gossip_catches_up") == []


def test_a_follower_asks_its_leader_either_way() -> None:
    without, with_it = (
        TracedCluster(nodes=3, strategy="leader", catch_up_on_restart=is_on).trace(Crash("n2"), 1, Restart("n2"), 5)
        for is_on in (False, True)
    )
    assert without == with_it
    assert any("catches_up node=n2" in line for line in without)


def test_it_does_not_cancel_a_round() -> None:
    cluster = TracedCluster(nodes=2, catch_up_on_restart=True, gossip_mode="push", gossip_digest="merkle")
    cluster.run(stored("n1", PEAR), stored("n2", APPLE), Crash("n1"))
    assert updates(cluster, Restart("n1"), 5, Gossip("n1")) == ["n2/f: pear@2"]
