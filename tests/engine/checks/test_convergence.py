"""Convergence, judged by the records in a snapshot."""

from engine.checks import Verdict, converged
from engine.model.changes import Change, RecordState, Sibling
from engine.model.operations import TOMBSTONE
from engine.model.values import Version
from tests.support.short_histories import story, violated
from webapp.i18n.catalog import sentence


def disk(node: str, write: str, counter: int, key: str = "x") -> Change:
    record = RecordState(node=node, key=key, value=write, version=Version(counter, "A"), write=write)
    return Change(0, "record", f"{node}/{key}", record)


def three(key: str) -> tuple[str, ...]:
    return ("n1", "n2", "n3")


def test_no_data_at_all() -> None:
    assert converged([], three) == Verdict("ok", "converged")
    assert converged([Change(0, "record", "n1/x", None)], three).word == "ok"


def test_only_replicas_have_to_agree() -> None:
    same = [disk("n1", "2", 2), disk("n2", "2", 2), disk("n3", "2", 2), disk("n4", "1", 1)]
    assert converged(same, three).word == "ok"


def test_a_replica_is_behind() -> None:
    verdict = converged([disk("n1", "2", 2), disk("n2", "1", 1), disk("n3", "2", 2)], three)
    assert (verdict.code, verdict.witness) == ("diverged", ("2", "1"))
    assert verdict.facts == {"key": "x", "nodes": "n1, n3", "others": "n2"}


def test_a_replica_has_no_data() -> None:
    verdict = converged([disk("n1", "2", 2), disk("n3", "2", 2)], three)
    assert (verdict.code, verdict.witness) == ("missing", ("2",))
    assert sentence("check.missing", verdict.facts) == (
        "Some replicas of x have no data: n2. The highest version is on n1, n3."
    )


def test_equal_versions_of_two_writes_differ() -> None:
    assert converged([disk("n1", "1", 1), disk("n2", "2", 1), disk("n3", "2", 1)], three).code == "diverged"


def test_the_first_key_in_alphabetical_order_is_named() -> None:
    verdict = converged([disk("n1", "2", 1, "b"), disk("n1", "1", 1, "a")], three)
    assert verdict.facts["key"] == "a"


def test_all_siblings_are_compared() -> None:
    first = Sibling(value="1", version=Version(1, "A"), write="1")
    second = Sibling(value="2", version=Version(1, "B"), write="2")

    def both(node: str, *siblings: Sibling) -> Change:
        record = RecordState(node, "x", "2", Version(1, "B"), "2", siblings)
        return Change(0, "record", f"{node}/x", record)

    assert converged([both(node, first, second) for node in three("x")], three).word == "ok"
    verdict = converged([both("n1", first, second), both("n2", second), both("n3", first, second)], three)
    assert (verdict.code, verdict.witness) == ("diverged", ("1",))
    assert verdict.facts["others"] == "n2"


def on_disk(text: str, node: str = "n1") -> Change:
    """Return the record of a story's only write, with the ID "other"."""
    (write,) = story(f"{text} 0-0")
    return Change(0, "record", f"{node}/x", RecordState(node, "x", write.value or TOMBSTONE, write.version, "other"))


def test_a_key_that_has_converged_does_not_hide_the_next_one() -> None:
    snapshot = [*(disk(node, "1", 1, "a") for node in three("a")), disk("n2", "2", 1)]
    assert converged(snapshot, three) == violated("missing", "2", nodes="n2", others="n1, n3")


def test_an_expired_value_is_newer_than_its_live_copy() -> None:
    snapshot = [on_disk("w(a)@1", "n1"), on_disk("d()@1", "n2")]
    assert converged(snapshot, three) == violated("diverged", "other", nodes="n2", others="n1, n3")


def test_the_replica_with_the_newest_part_of_a_counter_is_ahead() -> None:
    def counter(node: str, *counters: int) -> Change:
        parts = tuple(Sibling("1", Version(counter, "A"), str(counter)) for counter in counters)
        return Change(0, "record", f"{node}/x", RecordState(node, "x", "2", Version(1, "A"), "1", parts=parts))

    snapshot = [counter("n1", 2, 3), counter("n2", 1, 4), counter("n3", 2, 3)]
    assert converged(snapshot, three) == violated("diverged", "4 3 2 1", nodes="n2", others="n1, n3")
