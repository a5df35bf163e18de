"""The four session guarantees, for a whole history and during a run."""

import pytest

from engine.checks import Operation, Verdict, sessions
from engine.checks.sessions import LiveSessions
from engine.model.changes import SessionState
from engine.model.operations import TOMBSTONE
from tests.support.check_codes import REASONS
from tests.support.short_histories import changes_of, shifted, story, unknown, violated
from webapp.i18n.catalog import sentence

HELD = Verdict("ok", "session")

ALL = ("read_your_writes", "monotonic_reads", "monotonic_writes", "writes_follow_reads")

LEGAL = {
    "nothing": [],
    "reads its own write": story("w(1)@1 0-5 by A, r(1)@1A 6-9 by A"),
    "or something newer": story("w(1)@1 0-5 by A, w(2)@2 0-5 by B, r(2)@2B 6-9 by A"),
    "another's write may be missed": story("w(1)@1 0-5 by A, r() 6-9 by B"),
    "one's own too, while it's pending": story("w(1)@1 0-5 by A, r() 5-9 by A"),
    "and after it failed": story("w(1)@1 0-? by A, r() 50-90 by A"),
    "another key": story("w(1)@1 0-5 by A on x, r() 6-9 by A on y"),
    "two readers, each forwards": story("r(2)@2W 0-5 by A, r(1)@1W 6-9 by B, r(2)@2W 10-12 by A"),
    "two concurrent writes, after a third": story("w(1)@1 0-1, w(2)@5 2-5, w(3)@6 3-4"),
    "a delete between equal values": story("w(1)@1 0-1, d()@2 2-3, w(1)@3 4-5"),
    "an unanswered write may take effect late": story("w(1) 0-? by A, w(2)@1 4-5, r(2)@1A 6-7, r(1)@2A 8-9"),
    "two reads at once": story("r(2)@2W 0-5 by A, r(1)@1W 3-9 by A"),
    "a write after what was read": story("r(1)@1W 0-5 by A, w(2)@2 6-9 by A"),
    "a write after nothing was read": story("r() 0-5 by A, w(1)@1 6-9 by A"),
    "sent in two rounds, seen from the first": story("w(1)@2 0-5 by A, r(1)@1A 6-9 by A"),
}

ILLEGAL = {
    "its own write is missing": (
        story("w(1)@1 0-5 by A, r() 6-9 by A"),
        "read_your_writes_initial",
        "21",
        "Client A read x and got nothing, but it had already written 1.",
    ),
    "its own write is not there yet": (
        story("w(1)@1 0-5 by B, w(2)@2 0-5 by A, r(1)@1B 6-9 by A"),
        "read_your_writes",
        "32",
        "Client A read x = 1, but it had already written 2, which is newer.",
    ),
    "backwards": (
        story("r(2)@2W 0-5 by A, r(1)@1W 6-9 by A"),
        "monotonic_reads",
        "21",
        "Client A read x = 1, but it had already read 2, which is newer.",
    ),
    "back to a value whose writer never got an answer": (
        story("w(1) 0-? by A, r(1)@2A 2-3 by A, w(2)@1 4-5 by C, r(2)@1C 6-7 by B, r(1)@2A 8-9 by B"),
        "monotonic_reads",
        "54",
        "Client B read x = 1, but it had already read 2, which is newer.",
    ),
    "back to nothing": (
        story("r(2)@2W 0-5 by A, r() 6-9 by A, r() 10-12 by A"),
        "monotonic_reads_initial",
        "21",
        "Client A read x and got nothing, but it had already read 2.",
    ),
    "its writes change places": (
        story("w(1)@5 0-5 by A, w(2)@4 6-9 by A"),
        "monotonic_writes",
        "21",
        "Client A wrote x = 2 after 1, but the version isn’t higher. So nodes may keep 1.",
    ),
    "a write older than the value it follows": (
        story("r(1)@5W 0-5 by A, w(2)@4 6-9 by A"),
        "writes_follow_reads",
        "21",
        "Client A read x = 1 and then wrote 2, but the version isn’t higher. So others may see the two in "
        "the wrong order.",
    ),
}


@pytest.mark.parametrize("name", LEGAL)
def test_valid_sessions(name: str) -> None:
    held = sessions(LEGAL[name])
    assert held == dict.fromkeys(ALL, HELD)


@pytest.mark.parametrize("name", ILLEGAL)
def test_violations(name: str) -> None:
    history, code, witness, expected = ILLEGAL[name]
    found = sessions(history)
    for guarantee in ALL:
        verdict = found[guarantee]
        assert verdict.word == ("violated" if code.startswith(guarantee) else "ok")
        if verdict.word == "violated":
            assert (verdict.code, "".join(verdict.witness), verdict.kind) == (code, witness, guarantee)
            assert sentence(f"check.{verdict.code}", verdict.facts) == expected
            assert set(verdict.facts) == set(REASONS[code])


def test_an_operation_without_an_order_makes_the_verdict_unknown() -> None:
    no_version = sessions(story("w(1)@1 0-5 by A, r(1) 6-9 by A"))
    assert (no_version["read_your_writes"].word, no_version["read_your_writes"].code) == ("unknown", "no_versions")
    assert no_version["monotonic_writes"] == HELD
    both = Operation("2", "A", "read", "x", "1", 6, 9, siblings=2)
    assert sessions([*story("w(1)@1 0-5 by A"), both])["monotonic_reads"].code == "siblings"


@pytest.mark.parametrize(
    ("history", "witness"),
    [
        ("w(a)@1 0-1 by A, d()@2 2-? by B, r() 4-5 by A", ""),
        ("w(a)@1 0-1 by A, d()@2 2-? by B, r() 4-5 by A, r(a)@1A 6-7 by A", "31"),
        ("w(a)@1 0-1 by B, w(b)@2 2-3 by A, r(a)@3B 4-5 by A", "32"),
        ("w(a)@1 0-2 by B, w(b)@2 2-3 by A, r(a)@3B 4-5 by A", ""),
    ],
    ids=["maybe deleted", "never deleted", "an old write with a new version", "a concurrent one"],
)
def test_the_values_have_the_last_word(history: str, witness: str) -> None:
    assert "".join(sessions(story(history))["read_your_writes"].witness) == witness


def test_only_a_later_read_shows_that_nothing_had_replaced_a_write() -> None:
    history = "w(a)@1 0-1, d()@2 2-? by B, r() 4-5, r(a)@1 {}-7"
    # If the reads overlap, the second one can come before the delete.
    assert sessions(story(history.format(5)))["read_your_writes"] == HELD
    missed_own_write = violated("read_your_writes_initial", "3 1", client="A", own="a")
    assert sessions(story(history.format(6)))["read_your_writes"] == missed_own_write


# For each story, the witness of its violation, if it has one.
READ_YOUR_WRITES = {
    "the old value is written again, with a slow clock": ("w(a)@5 0-1, w(b)@1 2-3 by B, r(b)@1B 4-5", ""),
    "that write has to begin after the own one is known": ("w(a)@5 0-1, w(b)@1 1-3 by B, r(b)@1B 4-5", "3 1"),
    "a read makes it known, too": ("w(a)@5 0-3, r(a)@5A 0-1 by C, w(b)@1 2-3 by B, r(b)@1B 4-5", ""),
    "a delete may begin as the read ends": ("w(a)@1 0-1, r() 2-3, d() 3-? by B", ""),
    "but no later": ("w(a)@1 0-1, r() 2-3, d() 4-? by B", "2 1"),
    "a concurrent write of the value has a higher version": ("w(b)@3 0-2 by B, w(a)@2 2-3, r(b)@1B 4-5", ""),
    "an earlier one doesn't help": ("w(b)@3 0-1 by B, w(a)@2 2-3, r(b)@1B 4-5", "3 2"),
    "even if the read has its version": ("w(b)@3 0-1 by B, w(a)@2 2-3, r(b)@3B 4-5", "3 2"),
    "but a concurrent write with a higher version is newer": ("w(b)@3 0-2 by B, w(a)@2 2-3, r(b)@3B 4-5", ""),
    "unless it had been read": ("w(b)@3 0-9 by B, r(b)@3B 0-1 by C, w(a)@2 2-3, r(b)@3B 4-5", "4 3"),
    "an equal version isn't newer": ("w(b)@2A 0-3 by B, w(a)@2 2-3, r(b)@2 4-5", "3 2"),
    "the own write expires": ("w(a)@1 0-1, expiry(1) 2-?, r()@1 4-5", ""),
    "an older write expires": ("w(b)@1 0-1 by B, w(a)@2 2-3, expiry(1) 4-?, r() 5-6", "4 2"),
    "even one with the same value": ("w(a)@3 0-1, expiry(1) 2-?, w(a)@6 3-4, r()@3 5-5", "4 3"),
    "or with a higher version": ("w(a)@5 0-1, expiry(1) 1-?, w(a)@1 2-2, r() 3-4", "4 3"),
    "the first of two excused reads is blamed": ("w(a)@1 0-1, d() 2-? by B, r() 3-4, r() 5-6, r(a)@1 7-8", "3 1"),
    "an expired write is back": ("w(a)@2 0-1, expiry(1) 2-?, r()@2 3-4, r(a)@2 5-6", "3 1"),
    "no version outweighs the times": ("w(b)@3 0-1 by B, w(a)@2 2-3, r(b)@4B 4-5", "3 2"),
    "an excused read doesn't excuse the next": ("w(a)@2 0-1, d() 2-? by B, r() 4-5, r(b)@1 6-7", "4 1"),
    "a newer value doesn't refute the excuse": ("w(a)@2 0-1, d() 2-? by B, r() 4-5, r(b)@3 6-7", ""),
    "a tombstone needs a delete": ("w(a)@1 0-1, r()@2 2-3", "2 1"),
    "the write is back because it was repeated": ("w(a)@1 0-1, d()@2 2-? by B, r() 4-5, w(a) 6-? by B, r(a)@1 7-8", ""),
    "or because the tombstone was purged": ("w(a)@1 0-1, d()@2 2-? by B, r() 4-5 after purge, r(a)@1 6-7", ""),
    "the first offending response counts": ("w(a)@1 0-1, w(b)@2 0-2 by B, r() 3-9, r() 4-5 by B", "4 2"),
    "a violation counts more than a doubt": ("r(b) 0-0, w(a)@1 0-1, r() 2-3", "3 2"),
}
MONOTONIC_READS = {
    "a higher write ended before the earlier value was written": (
        "w(a)@5 0-1, w(b)@2 2-3, r(b)@2 4-5, r(a)@1 6-7",
        "4 3",
    ),
    "without that value's write, it may have come later": ("w(a)@5 0-1, r(b)@2 4-5, r(a)@1 6-7", ""),
    "a key can have been empty before any delete": ("w(a)@5 0-1, d()@2 2-3, r()@2 4-5, r(a)@1 6-7", ""),
    "the session continues from a newer write of a value": (
        "r(b)@2 0-1, w(a)@5 2-3 by B, r(a)@1 4-5, r(c)@4 6-7",
        "4 3",
    ),
    "of several such writes, from the lowest": (
        "r(b)@2 0-1, w(a)@5 2-3 by B, w(a)@3 2-3 by B, r(a)@1 4-5, r(c)@4 6-7",
        "",
    ),
    "a value doesn't come back without a write": (
        "w(a)@5 0-1 by B, r(a)@5B 2-3, w(b)@6 4-5 by B, r(b)@6B 6-7, r(a)@5B 8-9",
        "5 4 2",
    ),
    "overlapping reads haven't left it": (
        "w(a)@5 0-1 by B, r(a)@5B 2-6, w(b)@6 4-5 by B, r(b)@6B 6-7, r(a)@5B 8-9",
        "5 4",
    ),
    "a value without an acknowledged version expires": ("w(a) 0-? by B, r(a)@1 1-2, expiry(1) 3-?, r() 4-5", ""),
    "the expired value doesn't come back": ("w(a) 0-?, r(a)@5 1-2, expiry(1) 3-?, r()@5 4-4, r(a)@5 5-6", "5 4 2"),
    "the latest other value shows that the session moved on": ("r() 0-1, r(b)@1 1-1, r(b)@1 2-2, r() 3-4", "4 3 1"),
    "the read before an overlapping one counts": ("r(b)@2 0-1, r(c)@3 2-5, r(a)@1 4-6", "3 1"),
    "a write after an excused read is newer": ("r(a)@5 0-1, d()@6 2-? by B, r() 3-4, w(b) 5-? by B, r(b)@1 6-7", ""),
    "an earlier one isn't": ("r() 0-0 by B, r(a)@5 0-1, d()@6 2-? by B, r() 3-4, w(b) 4-? by B, r(b)@1 6-7", "6 4"),
    "a delete without a version isn't known from an old empty read": (
        "r() 0-0 by B, r(a)@5 0-1, d() 2-? by B, r()@2 3-4, w(b) 4-? by B, r(b)@1 6-7",
        "6 4",
    ),
    "a version that no write had still counts": ("w(a)@3 0-3, r(c)@1 1-2, w(c)@4 3-4, r(a)@7 5-6, r(c)@1 7-8", "5 4"),
    "a higher version can be older": ("w(a)@9 0-1, w(b)@2 2-3, r(b)@2 4-5, r(a)@9 6-7", "4 3"),
    "the expiry of another value doesn't help": ("w(b) 0-? by B, r(a)@1 1-2, expiry(1) 3-?, r() 4-5", "4 2"),
}


@pytest.mark.parametrize("name", READ_YOUR_WRITES)
def test_read_your_writes(name: str) -> None:
    text, witness = READ_YOUR_WRITES[name]
    verdict = sessions(story(text))["read_your_writes"]
    assert (verdict.word, " ".join(verdict.witness)) == ("violated" if witness else "ok", witness)


@pytest.mark.parametrize("name", MONOTONIC_READS)
def test_monotonic_reads(name: str) -> None:
    text, witness = MONOTONIC_READS[name]
    verdict = sessions(story(text))["monotonic_reads"]
    assert (verdict.word, " ".join(verdict.witness)) == ("violated" if witness else "ok", witness)


def test_a_session_that_goes_back_names_the_value_in_between() -> None:
    verdict = sessions(story("r(a)@1 0-1, r(b)@2 2-3, r(a)@1 4-5"))["monotonic_reads"]
    assert verdict == violated("monotonic_reads_again", "3 2 1", client="A", before="b", value="a")


def test_a_write_is_compared_with_the_highest_earlier_version() -> None:
    verdict = sessions(story("r(a)@5 0-1, r(b)@4 2-3, d()@3 4-5"))["writes_follow_reads"]
    assert verdict == violated("writes_follow_reads", "3 1", client="A", before="a", value="")


def in_turn(*steps: str) -> list[Operation]:
    """Return a story in which each step, such as ``w(a)@1 {} by B``, begins after the previous one."""
    return story(", ".join(step.format(f"{2 * index}-{2 * index + 1}") for index, step in enumerate(steps)))


def test_a_long_session_remembers_its_highest_version() -> None:
    history = in_turn("r(b)@1 {}", "r(a)@5 {}", *["r(b)@1 {}"] * 30, "w(c)@3 {}")
    assert sessions(history)["writes_follow_reads"].witness == ("33", "2")


@pytest.mark.parametrize(("count", "word"), [(23, "violated"), (24, "ok")])
def test_a_value_with_too_many_writes_gets_the_benefit_of_the_doubt(count: int, word: str) -> None:
    unknown_version = in_turn(*["w(b)@1 {} by B"] * count, "w(a)@2 {}", "r(b)@3 {}")
    assert sessions(unknown_version)["read_your_writes"].word == word
    unknown_source = in_turn("r(b)@2 {}", *["w(a)@5 {} by B"] * count, "r(a)@1 {}", "r(c)@4 {}")
    assert sessions(unknown_source)["monotonic_reads"].word == word


@pytest.mark.parametrize(
    ("other", "read", "word"),
    [
        ("d() 0-?", "r() 4-5 after purge", "unknown"),
        ("d() 0-?", "r() 4-5", "violated"),
        ("d()@1 0-?", "r() 4-5 after purge", "violated"),
        ("w(b) 0-?", "r(b)@1 4-5 after purge", "violated"),
    ],
)
def test_a_purged_delete_without_a_version_may_have_been_newer(other: str, read: str, word: str) -> None:
    assert sessions(story(f"{other}, d()@1 0-1 by B, w(a)@2 2-3, {read}"))["read_your_writes"].word == word


@pytest.mark.parametrize(
    ("text", "verdict"),
    [
        ("w(a)@2 0-1, w(b)@1 2-3 after purge", unknown("maybe_purged", "2 1", client="A", operation="2")),
        ("w(a) 0-1", unknown("no_versions", "1", client="A", operation="1")),
        ("increment(1)@1 0-1", unknown("not_merged")),
    ],
)
def test_an_unknown_verdict_says_why(text: str, verdict: Verdict) -> None:
    assert sessions(story(text))["monotonic_writes"] == verdict


# During a run


def missed_own(read: str, value: str, key: str = "x") -> SessionState:
    return SessionState("A", "read_your_writes", read, key, value)


def went_back(read: str, value: str) -> SessionState:
    return SessionState("A", "monotonic_reads", read, "x", value)


REPORTS = {
    "a read misses a write and a read": (
        "w(a)@1 0-1, r(a)@1 2-3, r() 4-5",
        [(5, missed_own("3", "a")), (5, went_back("3", "a"))],
    ),
    "another client may miss them": ("w(a)@1 0-1, r() 4-5 by B", []),
    "a missed delete is a tombstone": ("d()@2 0-1, r(a)@1 2-3", [(3, missed_own("2", TOMBSTONE))]),
    "siblings have no order": ("w(a)@1 0-1 by B, w(b)@1 0-1 by C, w(c)@2 2-3, r(a|b)@1 4-5", []),
    "a client that only reads": ("r(b)@2 0-1, r(a)@1 2-3", [(3, went_back("2", "b"))]),
    "a write without OK may be missed": ("w(a)@1 0-1, w(b)@2 2-3 timed out, r(a)@1 4-5", []),
    "both deletes that explained a read are refused": (
        "w(a)@2 0-1, r()@1 2-4, d() 3-6 refused, d() 3-5 refused",
        [(6, missed_own("2", "a"))],
    ),
    "only an old write of the value is left": (
        "w(b)@2 0-1, w(a)@4 2-3, w(b) 4-7 refused, r(b)@5 5-6",
        [(7, missed_own("4", "a"))],
    ),
    "judging a read again keeps earlier violations": (
        "d()@3 0-0, r(a)@1 1-1, r() 2-3, d()@7 2-4",
        [(1, missed_own("2", TOMBSTONE))],
    ),
    "and keeps concurrent reads apart": ("r()@5 0-1, d()@5 1-6, r()@6 2-5, r(c)@6 3-4", []),
    "a write clears the blame of an earlier read": (
        "w(a)@1 0-1, d() 2-? by B, r() 4-5, r(a)@1 6-7, w(a) 7-9 by B refused",
        [(7, missed_own("3", "a")), (7, None), (9, missed_own("3", "a"))],
    ),
    "a doubt isn't reported": ("d() 0-? by B, w(a)@2 2-3, r() 4-5 after purge", []),
    "the latest violation on any key counts": (
        "r() 0-0 by B on z, w(a)@1 0-1, w(b)@1 0-1 on y, r() 2-3, r() 4-5 on y, r() 6-7",
        [(3, missed_own("4", "a")), (5, missed_own("5", "b", "y")), (7, missed_own("6", "a"))],
    ),
    "the delete that explained a read is refused": (
        "w(a)@1 0-1, d() 2-9 by B refused, r() 4-5",
        [(9, missed_own("3", "a"))],
    ),
    "a delete gets a version that explains a read": (
        "w(a)@1 0-1, d()@2 0-9 by B, r() 4-5",
        [(5, missed_own("3", "a")), (9, None)],
    ),
    "a delete begins just as the read has ended": (
        "w(a)@1 0-1, r() 4-5, d() 5-? by B",
        [(5, missed_own("2", "a")), (5, None)],
    ),
    "the delete that vouched for a version is refused": (
        "w(a)@1 0-1, d() 2-9 by B refused, r()@2 4-5",
        [(9, missed_own("3", "a"))],
    ),
    "a later read blames an earlier one": (
        "w(a)@1 0-1, d() 2-? by B, r() 4-5, r(a)@1 6-7",
        [(7, missed_own("3", "a"))],
    ),
}


@pytest.mark.parametrize("name", REPORTS)
def test_a_run_reports_each_clients_latest_violation(name: str) -> None:
    text, expected = REPORTS[name]
    live = LiveSessions()
    watched = live.watch(changes_of(text))
    reports = [change for change in watched if change.kind == "session"]
    assert [(report.at_us, report.fields) for report in reports] == expected
    assert [change for change in watched if change not in reports] == changes_of(text)
    latest = {report.id: report for report in reports}
    assert live.present() == [report for report in latest.values() if report.fields]
    assert all(report.id == f"A/{report.fields.guarantee}" for report in live.present())


@pytest.mark.parametrize("settings", [{"versions": "vector"}, {"datatype": "counter"}])
def test_a_run_without_an_order_of_versions_reports_nothing(settings: dict[str, str]) -> None:
    changes = changes_of("w(a)@1 0-1, r() 2-3", **settings)
    assert LiveSessions().watch(changes) == changes


def test_a_write_is_only_compared_with_other_values() -> None:
    assert sessions(story("r(a)@5 0-1, r(b)@1 2-3, w(a)@3 4-5"))["writes_follow_reads"] == HELD


def test_a_read_of_siblings_is_never_a_violation() -> None:
    assert sessions(story("w(c)@5 0-1, r(a|b)@1 2-3"))["read_your_writes"] == unknown(
        "siblings", "2", reader="A", count=2
    )


def test_only_the_latest_writes_of_a_value_can_explain_a_read() -> None:
    def word(later_writes: int) -> str:
        old_writes = ", ".join(["w(b)@1 1-1 by B"] * later_writes)
        return sessions(story(f"w(b)@9 0-? by B, {old_writes}, w(a)@2 2-3, r(b)@1 4-5"))["read_your_writes"].word

    assert (word(23), word(24)) == ("ok", "violated")


def test_among_many_writes_of_a_value_the_session_continues_from_the_new_one() -> None:
    history = in_turn(*["w(a)@1 {} by B"] * 23, "r(b)@2 {}", "w(a)@5 {} by B", "r(a)@1 {}", "r(c)@4 {}")
    assert sessions(history)["monotonic_reads"].witness == ("27", "26")


def test_the_time_zero_is_like_any_other() -> None:
    for text, _ in (*READ_YOUR_WRITES.values(), *MONOTONIC_READS.values()):
        verdicts = sessions(story(text))
        assert all(sessions(history) == verdicts for history in shifted(story(text))), text
