"""Which lines of a log are events, which are harmless, and which may have been events."""

import pytest

from engine.checks import HistoryError
from engine.checks.formats.jepsen_log import events_in
from engine.checks.history import Note
from tests.support.history_files import error_in

LOGGER = "INFO jepsen.util - "
EVENT = f"{LOGGER}0 :ok :write 1"
MESSAGE = "WARN jepsen.db - slow"
ANALYZING = "INFO jepsen.core - Analyzing"
QUOTE = "{:type :ok :f :read}"

# What the last line turns out to be.
LOGS = {
    "a named process": (["a :ok :write 1"], "event"),
    "an unknown type is left to the caller": (["0 :done :add 1"], "event"),
    "a value that timed out needn't be EDN": (["0 :info :write ]"], "event"),
    "an event without a value": (["0 :info :write"], "damaged_event"),
    "an event with two values": (["0 :invoke :write 1 2"], "damaged_event"),
    "a comment for a value": (["0 :ok :write ;"], "damaged_event"),
    "a value that isn't EDN": (["0 :ok :write ]"], "not_edn"),
    "two events in a line": (["0 :info :write 1 1 :ok :read 2"], "damaged_event"),
    "another logger's event": ([EVENT, "INFO my.app - 0 :ok :write 1"], "other_prefix"),
    "a blank line": ([EVENT, " "], "harmless"),
    "text in history.txt": (["0 :info :write 1", "hello"], "damaged_event"),
    "text in a log": ([EVENT, "hello"], "skipped_lines"),
    "a message makes it a log": ([MESSAGE, "0 :ok :write 1", "hello"], "skipped_lines"),
    "a message": ([EVENT, MESSAGE], "harmless"),
    "a message without a level": ([EVENT, "jepsen.db - slow"], "skipped_lines"),
    "a message of the events' logger": ([EVENT, f"{LOGGER}hello"], "skipped_lines"),
    "the second line of a message": ([MESSAGE, "ERROR"], "harmless"),
    "keywords in it": ([MESSAGE, "nodes :n1 :n2 :n3"], "harmless"),
    "a number in it": ([MESSAGE, "7"], "harmless"),
    "a number after an event": ([EVENT, "7"], "damaged_event"),
    "a number as the first line": (["7"], "damaged_event"),
    "a line that ends after its level": ([MESSAGE, "INFO"], "skipped_lines"),
    "a line that ends after its logger": ([MESSAGE, LOGGER], "damaged_event"),
    "a line that ends after its process": ([MESSAGE, f"{LOGGER}7"], "damaged_event"),
    "the second line of an error": (["0 :info :write 1\ttimeout", "hello"], "harmless"),
    "the same after an OK": (["0 :ok :write 1\tslow", "hello"], "harmless"),
    "the same without a tab": (["0 :info :write 1 timeout", "hello"], "harmless"),
    "the same if it isn't EDN": (["0 :info :write (timeout", "hello"], "harmless"),
    "text after a damaged event": (["0 :ok :write", "hello"], "damaged_event"),
    "text after two values": (["0 :ok :write 1 2", "hello"], "damaged_event"),
    "text after a damaged value": (["0 :ok :write ]", "hello"], "damaged_event"),
    "something like an event": ([MESSAGE, QUOTE], "skipped_lines"),
    "the analysis quotes an event": ([ANALYZING, QUOTE], "harmless"),
    "it quotes a map on one line": ([ANALYZING, " :type :ok :f :read :value 2}"], "harmless"),
    "an event's process is damaged": ([EVENT, "a: :ok :read 1"], "damaged_event"),
    "a single letter": ([EVENT, "a"], "skipped_lines"),
    "an event ends the analysis": ([ANALYZING, EVENT, MESSAGE, QUOTE], "skipped_lines"),
}


@pytest.mark.parametrize("name", LOGS)
def test_what_a_line_is(name: str) -> None:
    lines, expected = LOGS[name]
    notes: list[Note] = []
    events = events_in(enumerate(lines, start=1), notes)
    kinds = {number: event.code if isinstance(event, HistoryError) else "event" for number, event in events}
    kinds |= {int(note.facts["line"]): note.code for note in notes}
    assert kinds.get(len(lines), "harmless") == expected


@pytest.mark.parametrize(
    ("line", "may_be_cut_off"),
    [("0 :ok :read 1", True), ("0 :ok :get 1", True), ("0 :ok :read nil", False), ("0 :fail :read 1", False)],
)
def test_only_a_number_that_was_read_can_lose_digits_unnoticed(line: str, may_be_cut_off: bool) -> None:
    notes: list[Note] = []
    list(events_in([(4, LOGGER + line)], notes))
    assert notes == ([Note("no_line_break", {"line": 4, "value": line})] if may_be_cut_off else [])


@pytest.mark.parametrize("event", ["0 :ok :write", "0 :ok :write 1 2"])
def test_an_error_quotes_the_event_without_its_prefix(event: str) -> None:
    assert error_in(LOGGER + event) == f"1: damaged_event value={event}"


def test_an_error_quotes_an_event_with_another_prefix_or_a_value_that_is_none() -> None:
    assert error_in(f"{LOGGER}0 :invoke :write 1\n0 :ok :write 1") == "2: other_prefix value=0 :ok :write 1"
    assert error_in("0 :invoke :write ;") == "1: damaged_event value=;"
