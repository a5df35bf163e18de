"""A full repair: collect the records, stream what's missing, and report."""

from engine.model.commands import Compact, Crash, Freeze, Link, Repair, Restart
from engine.model.units import MS
from engine.protocols.quorum.repair import RepairFinished
from tests.support.traces import APPLE, KEY, MOVING_KEY, PEAR, TracedCluster, arrives, lose, stored


def test_a_repair_sends_each_replica_what_it_lacks() -> None:
    cluster = TracedCluster().run(stored("n2", PEAR), stored("n3", APPLE))
    assert cluster.trace(Repair(), 10) == [
        "0 repair_begins node=n1",
        "0 n1 > n2 n3: validation_request step=1",
        "1 n2 > n1: validation_reply step=1 stored=f:pear@2",
        "1 n3 > n1: validation_reply step=1 stored=f:apple@1",
        "2 record n1/f: pear@2",
        "2 n1 > n3: stream_request step=2 missed=f:pear@2",
        "3 record n3/f: pear@2",
        "3 n3 > n1: stream_ack step=2",
        "4 repair_done node=n1 records=2",
    ]
    assert cluster.timers("n1") == []
    assert cluster.trace(Repair("n2"), 10, only="stream_request repair_done") == ["2 repair_done node=n2 records=0"]
    assert cluster.timers("n2") == []


def test_the_repair_of_one_node_only_covers_its_own_keys() -> None:
    cluster = TracedCluster(n=2).run(stored("n1", APPLE), stored("n1", APPLE, key=MOVING_KEY))
    assert cluster.trace(Repair("n3"), 10, only="record") == ["2 record n3/i: apple@1"]
    assert cluster.trace(stored("n2", APPLE, key="c"), Repair(), 10, only="record") == [
        "0 record n2/c: apple@1",
        "3 record n2/f: apple@1",
        "3 record n3/c: apple@1",
    ]


def test_a_key_is_left_out_if_one_of_its_replicas_refuses_or_is_silent() -> None:
    for fault, end_ms in ((Crash("n3"), 4), (Freeze("n3"), 202)):
        cluster = TracedCluster(n=2).run(stored("n1", APPLE), stored("n1", APPLE, key=MOVING_KEY), fault)
        assert cluster.trace(Repair(), 500, only="repair_fails repair_done") == [
            f"{end_ms} repair_fails node=n1 nodes=n3"
        ]
        assert cluster.disks() == ["apple@1", "apple@1", ""]


def test_a_node_that_is_known_to_be_down_is_not_asked() -> None:
    cluster = TracedCluster(strategy="cassandra").run(Crash("n1"), Crash("n3"))
    assert cluster.trace(Repair()) == [
        "0 repair_begins node=n2",
        "0 repair_fails node=n2 nodes=n1, n3",
    ]


def test_a_node_repairs_nothing_while_it_knows_that_a_neighbor_is_down() -> None:
    cluster = TracedCluster(strategy="cassandra", n=2).run(stored("n2", APPLE), Crash("n3"))
    assert cluster.trace(Repair("n2"), 10) == ["0 repair_refused node=n2 nodes=n3"]


def test_a_repair_starts_if_a_node_that_is_down_shares_nothing_or_is_not_detected_yet() -> None:
    for cluster in (
        TracedCluster(strategy="cassandra", copies=(2, 0), sizes=(2, 1)),
        TracedCluster(strategy="cassandra", n=2, detect_after_us=100 * MS),
    ):
        assert cluster.run(stored("n2", APPLE), Crash("n3"), Repair("n2"), 10).records("n1") == (APPLE,)


def test_replicas_learn_which_of_their_keys_are_repaired() -> None:
    cluster = TracedCluster(nodes=4, n=2, tombstone_gc="repair").run(
        stored("n1", APPLE), stored("n1", APPLE, key=MOVING_KEY), 5
    )
    assert cluster.trace(Repair(), 10, only="repair_finished") == [
        "4 n1 > n2: repair_finished keys=f began_us=5000",
        "4 n1 > n3: repair_finished keys=i began_us=5000",
    ]
    cluster.run(arrives("n2", "n1", RepairFinished(keys=(KEY,), began_us=MS)))
    assert cluster.actor("n1").storage.repaired_us == {KEY: 5 * MS, MOVING_KEY: 5 * MS}


def test_a_key_is_not_repaired_if_its_stream_is_lost() -> None:
    cluster = TracedCluster(tombstone_gc="repair").run(stored("n1", APPLE), lose("stream_request", "n3"))
    assert cluster.trace(Repair(), 500, only="repair_finished repair_fails") == ["202 repair_fails node=n1 nodes=n3"]


def test_a_new_repair_ignores_the_answers_and_the_timeout_of_the_old_one() -> None:
    cluster = TracedCluster().run(Repair(), 1, lose("validation_request", "n3"))
    assert cluster.trace(Repair(), 500, only="repair_done repair_fails") == ["200 repair_fails node=n1 nodes=n3"]


def test_a_copy_of_an_answer_is_ignored() -> None:
    cluster = TracedCluster().run(Link("n2", "n1", duplicate=1))
    assert cluster.trace(Repair(), 5, only="repair_done repair_fails") == ["2 repair_done node=n1 records=0"]


def test_a_crash_ends_a_repair() -> None:
    cluster = TracedCluster().run(Repair(), Crash("n1"), Restart("n1"))
    assert cluster.trace(500, only="repair_done repair_fails") == []


def test_a_repair_or_a_compaction_needs_a_node_that_runs() -> None:
    cluster = TracedCluster(nodes=1, tombstone_gc="timeout").run(Crash("n1"))
    assert cluster.refusal(Repair()) == cluster.refusal(Compact()) == ("no_node_up", None, {})
    assert cluster.refusal(Restart("n1")) is None


def test_a_failure_names_both_the_nodes_that_refused_and_the_silent_ones() -> None:
    cluster = TracedCluster().run(Crash("n2"), Freeze("n3"))
    assert cluster.trace(Repair(), 205, only="repair_fails") == ["200 repair_fails node=n1 nodes=n2, n3"]
