"""Which records supersede others, and how contexts are written."""

from engine.model.values import Record, Version
from engine.model.vectors import context_of, has_seen, joined
from engine.protocols.quorum.merge import lacks, largest_counter, merge, merge_all, supersedes
from tests.support.traces import APPLE, PEAR, record


def dotted(writer: str, counter: int, *context: tuple[str, int]) -> Record:
    return record("apple", counter, writer, context=context)


def test_the_higher_version_wins_and_an_equal_one_changes_nothing() -> None:
    newest = (PEAR,)
    assert merge((), APPLE) == (APPLE,)
    assert merge((APPLE,), PEAR) == merge_all((), (PEAR, APPLE)) == newest
    assert merge(newest, APPLE) is merge(newest, PEAR) is newest
    assert [lacks(records, (APPLE,)) for records in ((), (APPLE,), newest)] == [True, False, False]


def test_a_record_only_supersedes_what_its_writer_has_seen() -> None:
    siblings = merge((dotted("B", 1),), dotted("A", 1))
    assert siblings == (dotted("A", 1), dotted("B", 1))
    assert merge(siblings, dotted("B", 1)) is siblings
    successor = dotted("C", 1, ("A", 1))
    assert merge(siblings, successor) == (dotted("B", 1), successor)
    assert lacks(siblings[:1], siblings)
    assert not lacks(siblings, siblings[:1])


def test_if_one_record_has_no_context_versions_decide() -> None:
    assert supersedes(PEAR, dotted("A", 1))
    assert supersedes(dotted("A", 3), PEAR)
    siblings = (dotted("A", 1), dotted("B", 3))
    assert merge(siblings, PEAR) is siblings


def test_a_context_keeps_its_gaps_until_they_are_filled() -> None:
    context = context_of((dotted("A", 3, ("A", 1), ("B", 2)), dotted("A", 4)))
    assert context == (("A", 1), ("A", -3), ("A", 4), ("B", 2))
    assert [counter for counter in range(6) if has_seen(context, Version(counter, "A"))] == [1, 3, 4]
    assert context_of((dotted("A", 2),)) == (("A", -2), ("A", 2))
    assert joined(context, (("A", 2),)) == (("A", 4), ("B", 2))
    assert joined(context, (("A", 9),)) == (("A", 9), ("B", 2))


def test_the_largest_counter_of_nothing_is_zero() -> None:
    assert (largest_counter(()), largest_counter((APPLE, PEAR))) == (0, 2)
