"""Repeated values, compare-and-set, appends, and versions: the search agrees with brute force."""

import pytest
from hypothesis import given
from msgspec import structs

from engine.checks import Operation, linearizable
from engine.checks.history import beginning_with
from engine.checks.linearizability.monitor import linearization
from engine.checks.linearizability.search import search, search_order
from engine.checks.linearizability.zones import LINEARIZABLE
from tests.support.brute_force import explained, is_linearization, prefix
from tests.support.check_codes import REASONS
from tests.support.random_histories import SERVICES, histories, overlapping_appends
from tests.support.short_histories import shifted, story, unknown, violated
from webapp.i18n.catalog import sentence


@pytest.mark.hypothesis
@pytest.mark.parametrize("service", SERVICES)
def test_the_search_agrees_with_brute_force(service: str) -> None:
    @given(histories(service))
    def agrees(history: list[Operation]) -> None:
        verdict = search(history)
        assert verdict.word == ("ok" if explained(history) else "violated")
        assert set(verdict.facts) == set(REASONS[verdict.code])
        assert sentence(f"check.{verdict.code}", verdict.facts)
        if verdict.word == "violated":
            proves(history, verdict.witness)
        order = linearization(history)
        assert verdict.word == "violated" if order is None else is_linearization(order, history)

    agrees()


def test_appends_that_a_write_may_hide_agree_with_brute_force() -> None:
    for history in map(overlapping_appends, range(200)):
        verdict = search(history)
        order = search_order(history)
        if explained(history):
            assert verdict == LINEARIZABLE
            assert order is not None
            assert is_linearization(order, history)
        else:
            assert order is None
            proves(history, verdict.witness)


def test_appends_that_no_one_saw_are_not_tried_in_every_order() -> None:
    appends = [f"append(a{number}) 0-{10 + number}" for number in range(30)]
    history = story(", ".join([*appends, "w(b) 1-2", "r(ba7) 3-4", "r(ba7) 50-51"]))
    assert search(history, budget=20_000) == LINEARIZABLE
    assert is_linearization(search_order(history, budget=20_000) or [], history)


def proves(history: list[Operation], witness: tuple[str, ...]) -> None:
    """Check that the counterexample alone is a violation, and starts with the first unexplained answer."""
    alone = [op for op in history if op.id in witness]
    assert len(alone) == len(witness)
    assert not explained(alone)
    ended = sorted(op.end_us for op in history if op.end_us is not None)
    first = next(count for count in range(1, len(ended) + 1) if not explained(prefix(history, count)))
    assert next(op.end_us for op in history if op.id == witness[0]) == ended[first - 1]


Step = tuple[str, str, int | str | None, int | None]


@pytest.mark.parametrize(
    ("steps", "explanation"),
    [
        (
            [("A", "write", 1, None), ("A", "write", 2, None), ("A", "write", 1, None), ("B", "read", 2, None)],
            "Client B read x = 2, but it had already changed to 1, and no one wrote 2 again.",
        ),
        (
            [("A", "write", 1, None), ("A", "cas", 1, 1), ("B", "read", None, None)],
            "Client B read x and got nothing, but 1 was already there.",
        ),
        (
            [("A", "write", 1, None), ("B", "cas", 3, 2)],
            "Client B changed x from 2 to 3, but no order of these operations leads to 2.",
        ),
        (
            [("A", "append", "a", None), ("B", "append", "b", None), ("C", "read", "a", None)],
            'Client C read x = "a", but client B had already appended "b".',
        ),
        (
            [("A", "append", "a", None), ("B", "read", None, None)],
            'Client B read x and got nothing, but client A had already appended "a".',
        ),
        (
            [("A", "put", "a", 0), ("B", "put", "b", 0)],
            "Clients B and A both replaced version 0 of x. Only one of them can have succeeded.",
        ),
        (
            [("A", "put", "a", 0), ("B", "refused", "b", 1)],
            "Client B couldn’t replace version 1 of x, but no order of these operations leads to another version.",
        ),
        (
            [("A", "write", 1, None), ("A", "write", 1, None), ("B", "read", "1", None)],
            'Client B read x = "1", but only 1 was written. Numbers and text are different values.',
        ),
    ],
)
def test_a_violation_is_explained(steps: list[Step], explanation: str) -> None:
    """Each step starts after the previous one has ended."""
    history = [
        Operation(str(at), client, kind, "x", value, 2 * at, 2 * at + 1, expected=expected)
        for at, (client, kind, value, expected) in enumerate(steps)
    ]
    verdict = linearizable(history)
    assert sentence(f"check.{verdict.code}", verdict.facts) == explanation


def test_too_many_orders_are_unknown() -> None:
    """Twelve concurrent writes. Two write the same value, so the fast checker can't be used."""
    writes = [Operation(f"w{number}", "A", "write", "x", number % 11, 0, 9) for number in range(12)]
    history = [*writes, Operation("r", "B", "read", "x", 5, 10, 11)]
    assert search(history).word == "ok"
    verdict = search(history, budget=1000)
    assert (verdict.word, verdict.facts) == ("unknown", {"key": "x", "count": 1000})
    assert "1000 steps" in sentence("check.undecided", verdict.facts)


VERDICTS = {
    "no one wrote the value in time": (
        "r(a) 0-1, w(a) 2-3",
        violated("value_from_nowhere", "1", reader="A", value="a"),
    ),
    "the last write of the old value is named": (
        "w(a) 2-3, w(a) 0-1, w(b) 4-5, r(a) 6-7, w(a) 8-9",
        violated("changed_back", "4 3 1", reader="A", value="a", newer="b"),
    ),
    "a delete has replaced the value": (
        "w(a) 0-1, d() 2-3, r(a) 4-5",
        violated("changed_back", "3 2 1", reader="A", value="a", newer=""),
    ),
    "a read shows that it was replaced": (
        "w(a) 0-1, w(b) 2-?, r(b) 3-4, r(a) 5-6",
        violated("changed_back", "4 3 1", reader="A", value="a", newer="b"),
    ),
    "a read shows that it was gone": (
        "w(a) 0-1, d() 2-?, r() 3-4 by B, r(a) 5-6",
        violated("vanished", "4 3 1", reader="A", value="a", other="B"),
    ),
    "concurrent reads disagree": (
        "w(a) 0-1, w(b) 0-1, r(b) 2-4, r(a) 4-5",
        violated("unexplained_read", "4 3 1", client="A", value="a"),
    ),
    "an append happens twice": (
        "append(a) 0-1, r(aa) 2-3",
        violated("unexplained_read", "2 1", client="A", value="aa"),
    ),
    "an append is missing": (
        "append(a) 0-1, append(b) 2-3 by B, r(a) 4-5",
        violated("missing_append", "3 2 1", reader="A", value="a", newer="b", writer="B"),
    ),
    "an expiry is never the source": (
        "w(a) 0-1, expiry(1) 2-?, w(b) 3-4, r() 5-6",
        violated("changed_back_initial", "4 3", reader="A", newer="b"),
    ),
    "two clients win a compare-and-set": (
        "w(a) 0-1, cas(a>b) 2-3 by B, cas(a>c) 2-4",
        violated("both_applied", "3 2 1", client="A", value="c", expected="a", other="B", newer="b"),
    ),
    "one client wins it twice": (
        "cas(>b) 2-3, cas(>c) 2-4",
        violated("unexplained_cas", "2 1", client="A", value="c", expected=""),
    ),
    "a write isn't a rival": (
        "w(b) 0-1 by B, cas(>c) 2-4",
        violated("unexplained_cas", "2 1", client="A", value="c", expected=""),
    ),
    "nor is a compare-and-set of another value": (
        "w(a) 0-1, cas(a>b) 2-3 by B, cas(>c) 4-5",
        violated("unexplained_cas", "3 2", client="A", value="c", expected=""),
    ),
    "a compare-and-set isn't its own source": (
        "w(a) 0-1, w(b) 2-3, cas(a>a) 4-5",
        violated("unexplained_cas", "3 2 1", client="A", value="a", expected="a"),
    ),
    "two puts replace one version": (
        "put(0>a) 0-1, put(1>a) 2-3 by B, put(1>a) 4-5",
        violated("same_version", "3 2", writer="A", other="B", version=1),
    ),
    "a put comes two versions late": (
        "put(0>a) 0-1, put(1>b) 2-3, put(0>c) 4-5",
        violated("unexplained_put", "3 2", client="A", value="c", expected=0),
    ),
    "a put has no source": (
        "put(1>a) 0-0, maybe(2>a) 0-?",
        violated("unexplained_put", "1", client="A", value="a", expected=1),
    ),
    "a maybe isn't a rival": (
        "put(0>a) 0-0, maybe(1>b) 1-1, put(1>b) 2-3",
        violated("unexplained_put", "3 2", client="A", value="b", expected=1),
    ),
    "only the version is wrong": (
        "put(0>a) 0-1, put(1>a) 2-3, r(1>a) 4-5",
        violated("unexplained_read", "3 2", client="A", value="a"),
    ),
    "later answers and earlier reads aren't named": (
        "r() 0-0, w(a) 0-1, r(a) 1-5, r() 3-3",
        violated("changed_back_initial", "4 2", reader="A", newer="a"),
    ),
    "siblings can't be judged": ("w(a) 0-1, r(a|b) 2-3", unknown("siblings", "2", reader="A", count=2)),
}


@pytest.mark.parametrize("name", VERDICTS)
def test_a_verdict_has_its_facts_and_its_witness(name: str) -> None:
    text, verdict = VERDICTS[name]
    assert search(story(text)) == verdict
    assert all(search(history) == verdict for history in shifted(story(text)))


def test_a_read_of_empty_text_is_not_explained_by_one_that_found_nothing() -> None:
    """A sentence would call both of them nothing."""
    history = story("w(a) 0-1, d() 2-?, r() 3-4 by B, r(a) 5-6")
    history = [structs.replace(operation, value="") if operation.value else operation for operation in history]
    assert search(history) == violated("unexplained_read_initial", "4 3 1", client="A")


ORDERS = {
    "a hidden append comes just before the write": ("append(a) 0-9, w(b) 1-2, r(b) 10-11", "1 2 3"),
    "unless a read sees it later": ("append(a) 0-9, w(b) 1-2, r(ba) 10-11", "2 1 3"),
    "a write of the same text can hide it": ("w(b) 0-1, append(a) 2-3, w(b) 2-?, r(b) 4-5", "1 2 3 4"),
    "a read waits for its write": ("r(b) 0-9, w(a) 1-2, r(a) 3-4, w(b) 5-6", "2 3 4 1"),
    "a write without an answer only happens if it's needed": (
        "w(a) 0-?, w(a) 0-?, w(b) 0-?, r(a) 3-4, r(b) 5-?",
        "1 4",
    ),
    "of equal writes, the one that ends first comes first": (
        "w(a) 0-9, w(a) 0-3, r(a) 1-2, w(b) 4-5, r(a) 6-7",
        "2 3 4 1 5",
    ),
}


@pytest.mark.parametrize("name", ORDERS)
def test_the_order_that_the_search_finds(name: str) -> None:
    text, order = ORDERS[name]
    assert [operation.id for operation in search_order(story(text)) or ()] == order.split()
    assert search_order(story(text), budget=1) is None


def test_the_initial_value_comes_first() -> None:
    history = beginning_with("a", story("r(a) 0-1"))
    assert search_order(history) == history


def test_a_value_from_a_file_is_expected_in_quotes() -> None:
    assert search([Operation("1", "A", "cas", "x", "b", 0, 1, expected="a")]).facts["expected"] == '"a"'


# The steps and the bytes that each search needs. They decide when a verdict is unknown, and they grow if one of the
# search's shortcuts stops working. If you change the search, they shouldn't grow.
COSTS = {
    "equal writes": (", ".join(["w(a) 0-9"] * 6 + ["r(a) 1-2", "r(a) 10-11"]), 262, 1_007),
    "writes without an answer": (
        "w(a) 0-?, w(a) 0-?, w(b) 0-?, cas(a>b) 0-?, w(a) 0-6, r(b) 1-2, r(a) 3-4, r(b) 7-8",
        234,
        2_515,
    ),
    "expiries": ("w(a) 0-1, w(b) 0-1, expiry(1) 2-?, expiry(2) 2-?, r() 3-4, w(c) 5-6", 143, 2_004),
    "many pending reads": (", ".join(["w(a) 0-1"] + ["r(a) 0-2"] * 500), 9_537, 19_250),
}


@pytest.mark.parametrize("name", COSTS)
def test_a_search_ends_exactly_at_its_limits(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    text, steps, size = COSTS[name]
    history = story(text)
    monkeypatch.setattr("engine.checks.linearizability.search.BYTES_MAX", size)
    assert search(history, steps) == LINEARIZABLE
    assert search(history, steps - 1) == unknown("undecided", count=steps - 1)
    assert search_order(history) is None, "an order needs more memory"
    monkeypatch.setattr("engine.checks.linearizability.search.BYTES_MAX", size - 1)
    assert search(history) == unknown("too_large", megabytes=0)


def test_a_witness_is_only_shortened_while_the_budget_lasts() -> None:
    history = story("w(a) 0-1, w(b) 2-3, w(c) 4-5, r() 6-7")
    assert search(history).witness == ("4", "3")
    assert search(history, budget=100).witness == ("4", "3", "2", "1")


def test_empty_text_is_called_nothing() -> None:
    history = [*story("append(a) 0-1 by B"), Operation("2", "A", "read", "x", "", 2, 3)]
    assert search(history) == violated("missing_append_initial", "2 1", reader="A", writer="B", newer="a")


def test_operations_that_cannot_matter_cost_nothing() -> None:
    text, steps, _ = COSTS["equal writes"]
    assert search(story(f"{text}, r(a) 0-?, w(unread) 0-?"), steps) == LINEARIZABLE


def test_only_a_write_can_have_the_value_with_another_type() -> None:
    history = [*story("r(7) 0-9"), Operation("2", "B", "read", "x", 7, 0, 3)]
    assert search(history).code == "value_from_nowhere"
