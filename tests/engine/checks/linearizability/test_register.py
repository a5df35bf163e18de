"""When the zone test decides about a register, and when the search takes over."""

import pytest

from engine.checks import Operation, Verdict, from_changes, linearizable
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.linearizability.register import OPERATIONS_MAX, LiveRegister, check_register
from engine.checks.linearizability.zones import LINEARIZABLE
from tests.support.short_histories import changes_of, story, unknown


def codes(text: str) -> str:
    """Return each new verdict of a run with its time. The last one must agree with the check of the whole history."""
    changes = changes_of(text)
    live = LiveVerdict()
    _, *verdicts = (change for change in live.watch(changes) if change.kind == "verdict")
    assert live.verdict.word == linearizable(from_changes(changes)).word
    return ", ".join(f"{verdict.fields.code} at {verdict.at_us}" for verdict in verdicts)


RUNS = {
    "another write has the same value": ("w(a) 0-1, w(b) 2-3, w(a) 4-5, r(a) 6-7 from 1", ""),
    "the search continues from there": ("w(a) 0-1, w(a) 2-3, r(a) 4-5 from 1, r() 6-7", "changed_back_initial at 7"),
    "the zone test has the better sentence": ("w(a) 0-1, w(a) 2-3, w(b) 4-5, r(a) 6-7 from 2", "lost_write at 7"),
    "unless it names no write": ("w(a) 0-1, w(b) 2-3, w(a) 3-4 refused, r(a) 5-6 from 3", "changed_back at 6"),
    "or an innocent read": ("w(a) 0-1, w(b) 2-3, w(a) 4-5, r(a) 6-7 from 1, r() 8-9", "changed_back_initial at 9"),
    "a violation is final": ("cas(a>b) 0-1, w(a) 2-3, r() 4-5", "unexplained_cas at 1"),
    "a compare-and-set needs the search": ("w(a) 0-1, cas(b>c) 2-3", "unexplained_cas at 3"),
    "so does an expiry": ("w(a) 0-1 ttl 4, w(b) 2-3, r() 5-6", "changed_back_initial at 6"),
    "skipped time lets a value expire": ("w(a) 0-1 ttl 99, skip(99) 2-2, r() 5-6", ""),
    "a write begins as its read ends": ("r(a) 0-1, w(a) 1-2", "value_from_nowhere at 1, linearizable at 1"),
    "a write begins as a compare-and-set ends": ("cas(a>b) 0-1, w(a) 1-2", "unexplained_cas at 1, linearizable at 1"),
    "a write of another value doesn't help": ("r(a) 0-1, w(b) 1-2", "value_from_nowhere at 1"),
    "a write that was read is refused": ("w(a) 0-9 refused, r(a) 1-2", "value_from_nowhere at 9"),
    "a delete that was read is refused": ("w(a) 0-1, d() 3-9 refused, r() 2-3", "lost_write_initial at 9"),
    "a refused write explains no later read": ("w(a) 0-1 refused, r(a) 2-3", "value_from_nowhere at 3"),
    "nor does a refused delete": ("w(a) 0-1, d() 2-3 refused, r() 4-5", "lost_write_initial at 5"),
    "a violation counts more than siblings": (
        "w(a) 0-1, w(b) 0-1, r(a|b) 2-3, r(a|b) 4-5, cas(c>d) 6-7",
        "siblings at 3, unexplained_cas at 7",
    ),
}


@pytest.mark.parametrize("name", RUNS)
def test_the_verdicts_of_a_run(name: str) -> None:
    text, expected = RUNS[name]
    assert codes(text) == expected


def reads_of(value: str) -> str:
    """Return so many reads, from the time 10 to 29, that what came before them is settled."""
    return ", ".join(f"r({value}) {at_us}-{at_us}" for at_us in range(10, 30))


SETTLED = {
    "the value stays": (f"cas(>a) 0-1, {reads_of('a')}, cas(>b) 40-41", "unexplained_cas at 41"),
    "a delete stays": (f"cas(>a) 0-1, d() 2-3, {reads_of('')}, cas(a>b) 40-41", "unexplained_cas at 41"),
    "the value can still expire": (f"cas(>b) 0-1, w(a) 2-3 ttl 5, {reads_of('a')}, r() 40-41", ""),
    "the last write is refused just after it was settled": (
        f"cas(>a) 0-26 refused, {reads_of('a')}",
        "value_from_nowhere at 26",
    ),
    "the last write is refused": (f"cas(>a) 0-40 refused, {reads_of('a')}", "value_from_nowhere at 40"),
    "an earlier write is refused": (f"w(b) 0-40 refused, cas(b>a) 1-2, {reads_of('a')}", "unexplained_cas at 40"),
    "another write takes its place": (f"w(b) 0-40 refused, w(b) 0-?, cas(b>a) 1-2, {reads_of('a')}", ""),
    "a write doesn't happen again when it ends": (
        f"w(b) 0-40, cas(b>a) 1-2, {reads_of('a')}, cas(b>c) 41-42",
        "unexplained_cas at 42",
    ),
}


@pytest.mark.parametrize("name", SETTLED)
def test_a_long_run_remembers_its_beginning(name: str) -> None:
    text, expected = SETTLED[name]
    assert codes(text) == expected


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("w(a) 0-1, r(a) 2-3", "linearizable"),
        ("w(a) 0-1, r() 2-3", "lost_write_initial"),
        ("w(a) 0-1, r(b) 2-3", "value_from_nowhere"),
        ("w(a) 0-1 from 1, r() 2-3, w(a) 4-5 from 3", "lost_write_initial"),
        ("w(b) 0-1 from 1, w(b) 0-1 from 2, w(a) 2-3, r() 4-5", "lost_write_initial"),
        ("d() 0-1, d() 0-1, w(a) 2-3, r() 4-5", "changed_back_initial"),
        ("w(a) 0-1, w(a) 2-3", "undecided"),
        ("w(a) 0-1, expiry(1) 2-?", "undecided"),
        ("cas(>a) 0-1", "undecided"),
        ("append(a) 0-1", "undecided"),
        ("r(0>) 0-1", "undecided"),
    ],
)
def test_without_a_budget_only_the_zone_test_decides(text: str, code: str) -> None:
    assert check_register(story(text), budget=0).code == code


@pytest.mark.parametrize(
    ("count", "verdict"),
    [(OPERATIONS_MAX, LINEARIZABLE), (OPERATIONS_MAX + 1, unknown("too_many_operations", count=OPERATIONS_MAX))],
)
def test_a_run_is_searched_up_to_a_limit(count: int, verdict: Verdict) -> None:
    register = LiveRegister()
    for at_us in range(count - 1):
        register.respond(Operation(f"read{at_us}", "A", "read", "x", None, at_us, at_us))
    refused, cas = story(f"w(b) {count}-?, cas(>a) {count}-{count}")
    register.begin(refused)
    register.cancel(refused)
    register.begin(cas)
    register.respond(cas)
    assert register.verdict == verdict


@pytest.mark.parametrize("text", ["cas(>a) 0-1", "w(b) 0-1, expiry(1) 1-?, w(a) 2-3, expiry(3) 4-?"])
def test_the_next_search_only_gets_the_recent_operations_and_the_value_before_them(text: str) -> None:
    register = LiveRegister()
    history = story(f"{text}, {reads_of('a')}")
    for operation in history:
        if operation.writes:
            register.begin(operation)
        if operation.end_us is not None:
            register.respond(operation)
    current_value = story(text)[-2:]
    assert register._unsettled.keys() == {operation.id for operation in current_value + history[-16:]}


def test_the_zone_tests_sentence_must_be_about_the_right_read_and_different_values() -> None:
    innocent_read = story("w(a) 0-1 from 1, w(b) 2-3, w(a) 4-5 from 3, r(a) 6-7 from 1, r() 8-9")
    assert linearizable(innocent_read).witness[0] == "5"
    same_values = story("w(a) 0-1 from 1, w(a) 2-3 from 2, r(a) 5-5 from 2, w(b) 4-5, r(a) 6-7 from 1")
    assert linearizable(same_values).facts["newer"] == "b"
