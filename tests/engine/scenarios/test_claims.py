"""Check each scenario's claims on its run. Each test has its scenario's name."""

from itertools import pairwise

import pytest

from engine import SCENARIOS
from engine.checks import from_changes, linearizable
from engine.model.changes import OperationState, operations_in
from engine.model.commands import Command, Crash, Gossip, Read, Write
from engine.model.units import MS
from engine.model.values import Version
from tests.support.scenario_transcripts import Run


def scenario_of(test: str) -> str:
    return test.removeprefix("test_").replace("_", "-")


@pytest.fixture
def run(request: pytest.FixtureRequest) -> Run:
    return Run(scenario_of(request.node.name))


def test_five_nodes(run: Run) -> None:
    cluster = run.entity("cluster", "cluster")
    assert (cluster.nodes, cluster.quorums, cluster.strategy, cluster.versions) == (5, (5, 3, 3), "client", "counter")
    assert run.scenario.script == () and run.operations == {}


def test_five_masters(run: Run) -> None:
    cluster = run.entity("cluster", "cluster")
    assert (cluster.nodes, cluster.n, cluster.w, cluster.r, cluster.strategy) == (5, 5, 3, 3, "client")
    assert cluster.versions == "ask"
    assert run.scenario.script == () and run.operations == {}


# Overlapping quorums


def test_just_misses(run: Run) -> None:
    cluster = run.entity("cluster", "cluster")
    assert cluster.w + cluster.r == cluster.n
    assert run.is_before(2, 3)
    assert run.values(2, 3, 4) == ["pear", "apple", "pear"]
    assert set(run.answered(2, by_ms=11)) == {"n1", "n2"} and set(run.answered(3, by_ms=14)) == {"n3", "n4"}
    assert run.linearizable() == "stale_read"


def test_overlap(run: Run) -> None:
    cluster = run.entity("cluster", "cluster")
    assert cluster.w + cluster.r > cluster.n
    assert run.scenario.script == SCENARIOS["just-misses"].script
    assert run.is_before(2, 3)
    assert run.values(2, 3, 4) == ["pear", "pear", "pear"]
    assert run.took_ms(3) == 6
    assert run.linearizable() == "linearizable"


def test_one_random_node(run: Run) -> None:
    reads = range(3, 8)
    assert all(run.is_before(2, read) and len(run.op(read).asked) == 1 for read in reads)
    for read in reads:
        assert run.values(read) == ["pear" if run.op(read).winner in ("n1", "n2") else "apple"]
    assert "apple" in run.values(*reads)
    assert run.linearizable() in ("stale_read", "lost_write")


def test_failed_write_surfaces(run: Run) -> None:
    assert (run.op(2).outcome, run.op(2).code) == ("fail", "quorum_impossible")
    assert (run.op(3).outcome, run.op(3).value, run.op(3).write) == ("ok", "pear", "op2")
    assert run.linearizable() == "linearizable", "a failed write may take effect"


def test_new_old_inversion(run: Run) -> None:
    cluster = run.entity("cluster", "cluster")
    assert cluster.overlap
    assert run.values(3, 4) == ["pear", "apple"]
    assert run.is_before(3, 4)
    slow, first, second = run.op(2), run.op(3), run.op(4)
    assert slow.invoked_us < first.invoked_us and second.responded_us < slow.responded_us
    assert run.linearizable() == "new_old_inversion"


def test_write_back(run: Run) -> None:
    assert run.scenario.script == SCENARIOS["new-old-inversion"].script
    assert run.values(3, 4) == ["pear", "pear"]
    assert run.held(at_ms=14) == {"n1": "pear", "n2": "pear", "n3": "apple"}, "it writes back to one node, not to all"
    assert [facts["have"] for facts in run.notes("writes_back")] == [1, 1]
    assert (run.took_ms(3), run.took_ms(4)) == (4, 4)
    assert run.op(4).responded_us < run.op(2).responded_us, "the write is still in progress"
    assert run.linearizable() == "linearizable"


# Partitions and crashes


def test_partition(run: Run) -> None:
    assert [run.op(number).outcome for number in (2, 3, 4)] == ["ok", "fail", "ok"]
    assert run.op(3).code == "timeout"
    assert run.op(4).value == "pear"
    assert run.held(at_ms=24) == {"n1": "pear", "n2": "pear", "n3": "pear", "n4": "apple", "n5": "apple"}
    assert set(run.held().values()) == {"pear"}


def test_coordinator_dies(run: Run) -> None:
    assert (run.op(2).outcome, run.op(2).code) == ("unknown", "no_answer")
    assert (run.op(3).outcome, run.op(3).value, run.op(3).write) == ("ok", "pear", "op2")
    assert run.op(3).invoked_us > run.op(2).responded_us


# Catching up


def test_sleeping_node(run: Run) -> None:
    assert run.values(2, 3) == ["pear", "pear"]
    assert run.held(at_ms=609)["n2"] == "apple"
    assert [facts["node"] for facts in run.notes("gossip_pulled")] == ["n2"]
    assert set(run.held().values()) == {"pear"}


def test_read_repair(run: Run) -> None:
    assert run.held(at_ms=12)["n1"] == "apple"
    assert run.values(3) == ["pear"]
    assert [facts["node"] for facts in run.notes("repairs")] == ["n1"]
    assert run.took_ms(3) == 2, "the reader does not wait for the repair"
    assert set(run.held().values()) == {"pear"}


def test_hinted_handoff(run: Run) -> None:
    assert run.values(2) == ["pear"]
    hint = run.entity("hint", "n3/n2/x", at_ms=10)
    assert (hint.holder, hint.target, hint.value) == ("n3", "n2", "pear")
    assert "n3" not in run.held(at_ms=10), "a hint is kept apart from the node's own records"
    assert [message.fate for message in run.messages("handoff")] == ["refused", "delivered"]
    assert run.notes("hint_delivered") == [{"node": "n3", "target": "n2", "key": "x"}]
    assert run.entity("hint", "n3/n2/x") is None
    assert run.held() == {"n1": "pear", "n2": "pear", "n4": "pear"}


def test_sloppy_quorum(run: Run) -> None:
    cluster = run.entity("cluster", "cluster")
    assert cluster.overlap
    assert run.is_before(2, 3)
    assert run.values(2, 3, 4) == ["pear", "apple", "pear"]
    took_it = {answer.node for answer in run.op(2).answers if answer.reply_kind == "ack"}
    answered = {answer.node for answer in run.op(3).answers if answer.reply_kind == "value"}
    assert took_it.isdisjoint(answered)
    assert run.linearizable() == "stale_read"
    assert {facts["target"] for facts in run.notes("hint_delivered")} == {"n1", "n2"}
    assert {run.held()[node] for node in ("n1", "n2", "n4")} == {"pear"}


def test_rumor(run: Run) -> None:
    after_step = [len(run.held(at_ms=at_ms)) for at_ms in (4, 9, 14, 19, 24)]
    assert after_step[0] == 1
    assert all(more > fewer or fewer == 16 for fewer, more in pairwise(after_step))
    assert after_step[-1] >= 12, "log2 16 = 4 steps: all, or nearly all"


def test_merkle_tree(run: Run) -> None:
    assert run.held("x", at_ms=21) == {"n1": "pear", "n2": "apple"}
    assert [message.count for message in run.messages("merkle_hashes")] == [1, 16, 16, 16]
    assert [message.count for message in run.messages("merkle_differs")] == [1, 1, 1, 1]
    assert [message.count for message in run.messages("gossip_digest")] == [1], "one of five keys is named"
    assert [message.count for message in run.messages("gossip_delta")] == [1]
    assert run.held("x") == {"n1": "pear", "n2": "pear"}


# Concurrent writers


def test_skewed_clock(run: Run) -> None:
    assert run.is_before(1, 2) and run.is_before(2, 3)
    assert run.values(1, 2, 3) == ["apple", "pear", "apple"]
    assert run.op(1).version > run.op(2).version
    assert set(run.held().values()) == {"apple"}
    assert run.linearizable() != "linearizable"


def test_siblings(run: Run) -> None:
    assert run.op(1).invoked_us == run.op(2).invoked_us
    assert {sibling.value for sibling in run.op(3).siblings} == {"apple", "pear"}
    assert run.values(4, 5) == ["apple and pear", "apple and pear"]
    assert run.op(5).siblings == ()
    assert all(len(run.entity("record", f"{node}/x", at_ms=12).siblings) == 2 for node in ("n1", "n2", "n3"))
    assert all(run.entity("record", f"{node}/x").siblings == () for node in ("n1", "n2", "n3"))


def test_same_coordinator(run: Run) -> None:
    assert run.op(1).via == run.op(2).via == "n1"
    assert run.is_before(1, 2)
    assert [sibling.version for sibling in run.op(3).siblings] == [Version(1, "n1"), Version(2, "n1")]
    assert {sibling.value for sibling in run.op(3).siblings} == {"apple", "pear"}


# Leaders


def test_leader_dies(run: Run) -> None:
    assert run.is_before(2, 3)
    assert run.values(1, 2, 3) == ["apple", "pear", "apple"]
    (lost,) = run.notes("write_lost")
    assert (lost["node"], lost["operation"], lost["value"]) == ("n1", "op2", "pear")
    assert run.held(at_ms=15) == {"n1": "pear", "n2": "apple", "n3": "apple"}
    assert set(run.held().values()) == {"plum"}
    assert run.linearizable() != "linearizable"


def test_semi_synchronous(run: Run) -> None:
    assert run.is_before(2, 3)
    assert run.values(1, 2, 3) == ["apple", "pear", "pear"]
    assert run.entity("node", "n1").status == "down"
    assert run.held(at_ms=14) == {"n1": "pear", "n2": "pear", "n3": "apple"}
    assert run.held()["n3"] == "pear"
    assert run.notes("write_lost") == []
    assert run.linearizable() == "linearizable"


def test_split_brain(run: Run) -> None:
    both = [run.entity("node", node, at_ms=20).role for node in ("n1", "n2")]
    assert both == ["leader", "leader"]
    assert run.values(2, 3, 4, 5) == ["pear", "plum", "pear", "plum"]
    assert run.is_before(2, 5) and run.is_before(3, 4)
    assert [facts["node"] for facts in run.notes("steps_down")] == ["n1"]
    (lost,) = run.notes("write_lost")
    assert (lost["node"], lost["operation"]) == ("n1", "op2")
    assert set(run.held().values()) == {"fig"}
    assert run.linearizable() != "linearizable"


def test_stale_follower(run: Run) -> None:
    assert run.is_before(2, 3)
    assert run.values(2, 3, 4) == ["pear", "apple", "pear"]
    assert run.op(3).via == run.op(4).via == "n3"
    assert run.entity("node", "n3").role == "follower"
    assert run.linearizable() == "stale_read"


def test_frozen_node(run: Run) -> None:
    first_round, wrote = run.op(2), run.op(3)
    assert run.values(2, 3, 4) == ["apple", "pear", "pear"]
    assert first_round.invoked_us < wrote.invoked_us and wrote.responded_us < first_round.responded_us
    assert run.took_ms(2) > 10, "an answer usually takes 2 ms"
    assert run.linearizable() == "linearizable", "the read began before the write: late, but not wrong"


def test_election(run: Run) -> None:
    assert run.scenario.settings.failover_us == 8 * MS
    assert not run.notes("promoted")
    (leads,) = run.notes("leads")
    assert leads["node"] != "n1" and int(leads["term"]) >= 2
    for_it = [
        vote for vote in run.notes("votes") if (vote["candidate"], vote["term"]) == (leads["node"], leads["term"])
    ]
    assert len(for_it) >= 2, "with its own vote three of five"
    assert run.values(1, 2, 3) == ["apple", "apple", "pear"]
    assert run.notes("write_lost") == []
    assert [run.entity("node", f"n{place}").role for place in range(1, 6)].count("leader") == 1
    assert run.entity("node", "n1").role == "follower"
    assert run.held()["n1"] == "pear"


# Replicas on the ring


def test_three_of_eight(run: Run) -> None:
    assert len(run.held("x")) == len(run.held("y")) == 3
    assert set(run.held("x")) & set(run.held("y")) == {"n2"}
    assert set(run.op(3).asked) == set(run.held("x"))
    assert run.values(3) == ["apple"]


def test_node_joins(run: Run) -> None:
    before, after = ({key: set(run.held(key, at_ms)) for key in "xyzuw"} for at_ms in (15, None))
    assert {key for key in before if before[key] != after[key]} == {"x", "z"}
    assert (before["x"], after["x"]) == ({"n2", "n3"}, {"n2", "n5"})
    assert (before["z"], after["z"]) == ({"n1", "n3"}, {"n3", "n5"})
    assert run.entity("node", "n5", at_ms=17).status == "joining"
    assert (run.note_ms("node_joined"), run.entity("node", "n5").status) == ([18], "up")
    assert run.values(6) == ["apple"]


def test_node_leaves(run: Run) -> None:
    before, after = ({key: set(run.held(key, at_ms)) for key in "xyzuw"} for at_ms in (15, None))
    assert {key for key, nodes in before.items() if "n2" in nodes} == {"x", "y", "z", "u"}
    assert all(len(nodes) == 2 and "n2" not in nodes for nodes in after.values())
    assert before["w"] == after["w"]
    assert run.entity("node", "n2") is None
    assert run.notes("node_gone") == [{"node": "n2"}]
    assert run.values(6) == ["apple"]


def test_three_datacenters(run: Run) -> None:
    assert run.op(2).responded_us < run.op(3).invoked_us
    assert (run.values(3), run.values(4)) == (["apple"], ["plum"])


# Compare-and-set


def test_last_seat_with_paxos(run: Run) -> None:
    assert (run.op(1).applied, run.op(1).found, run.op(2).applied) == (False, "Lou", True)
    assert run.entity("coordination", "op1@n1").steps[:4] == ("prepare", "read", "propose", "back_off")
    assert run.entity("coordination", "op2@n3").steps == ("prepare", "read", "propose", "commit")


# Counters and sets


def last_read(run: Run) -> tuple[str | None, str]:
    """Return what the last operation read, and the code of the verdict. All operations must be OK."""
    assert {operation.outcome for operation in run.operations.values()} == {"ok"}
    return [*run.operations.values()][-1].value, linearizable(from_changes(run.changes)).code


def test_cart_siblings(run: Run) -> None:
    assert last_read(run) == ("{apple, plum}", "item_back")
    assert [sibling.value for sibling in run.entity("record", "n1/x").siblings] == ["{apple, plum}", "{}"]


def test_deleted_value_returns(run: Run) -> None:
    assert (run.operations["op2"].outcome, run.values(3)) == ("ok", ["plum"])
    assert [run.entity("record", f"{node}/x").value for node in ("n1", "n2", "n3")] == ["plum"] * 3


# Presets


def outcomes_after(run: Run, *commands: Command) -> list[OperationState]:
    """Continue a run that has no script, and return its operations."""
    for command in commands:
        run.sim.apply(command)
        run.sim.run_until(run.sim.now_us + 20 * MS)
    return list(operations_in(run.sim.take_changes()).values())


def test_coordinator(run: Run) -> None:
    (write,) = outcomes_after(run, Write("A", "x", "apple"))
    assert write.outcome == "ok" and [answer.node for answer in write.answers] == [write.via]


def test_one_leader(run: Run) -> None:
    assert [run.entity("node", node).role for node in ("n1", "n2", "n3")] == ["leader", "follower", "follower"]
    assert outcomes_after(run, Write("A", "x", "apple"), Read("B", "x"))[1].value == "apple"


def copies(run: Run) -> int:
    return sum(change.kind == "record" for change in run.sim.snapshot())


def test_ring(run: Run) -> None:
    outcomes_after(run, Write("A", "x", "apple"))
    assert (run.scenario.nodes, copies(run)) == (8, 3)


def test_sixteen_nodes(run: Run) -> None:
    outcomes_after(run, Write("A", "x", "apple"))
    assert copies(run) == 1
    outcomes_after(run, *[Gossip()] * 7)
    assert copies(run) == 16


def test_data_centers(run: Run) -> None:
    write, read = outcomes_after(run, Write("A", "x", "apple"), Read("B", "x"))
    assert (write.outcome, read.outcome, read.value) == ("ok", "ok", None)


def test_dynamo(run: Run) -> None:
    down = map(Crash, run.sim.replicas_of("x")[:2])
    assert run.entity("cluster", "cluster").quorums == (3, 2, 2)
    assert [write.outcome for write in outcomes_after(run, *down, Write("A", "x", "apple"))] == ["ok"]


def test_cassandra(run: Run) -> None:
    (racks,) = (datacenter.racks for datacenter in run.entity("cluster", "cluster").datacenters)
    assert all(len({*rack} & {*run.sim.replicas_of(key)}) == 1 for rack in racks for key in "xyz")
    write, read = outcomes_after(run, *map(Crash, racks[0]), Write("A", "x", "apple"), Read("B", "x"))
    assert (write.level, write.outcome, read.value) == ("QUORUM", "ok", "apple")


def test_riak(run: Run) -> None:
    *_, read = outcomes_after(run, Write("A", "x", "apple"), Write("B", "x", "pear"), Read("A", "x"))
    assert {sibling.value for sibling in read.siblings} == {"apple", "pear"}


def test_sticky_client(run: Run) -> None:
    assert [run.values(number) for number in (3, 4, 5)] == [["plum"], ["plum"], ["apple"]]


def test_console(run: Run) -> None:
    for text in ("SELECT * FROM shop.orders;", "CONSISTENCY TWO;", "SELECT * FROM shop.orders;"):
        run.sim.enter(text)
    assert [read.level for read in operations_in(run.sim.snapshot()).values() if read.type == "read"] == ["ONE", "TWO"]


# All of the tests above
CLAIMS = {scenario_of(name): test for name, test in globals().items() if name.startswith("test_")}


def test_every_scenario_has_a_test() -> None:
    assert set(CLAIMS) == set(SCENARIOS)


@pytest.mark.slow
@pytest.mark.parametrize("name", SCENARIOS)
def test_claims_hold_with_another_seed(name: str) -> None:
    """Rooms use random seeds, so a claim has to hold for more than one."""
    CLAIMS[name](Run(name, 2))
