"""A puzzle at the console allows any line, and judges what the lines achieve."""

import msgspec
import pytest

from engine.model.commands import Command, Crash, EnterLine
from engine.model.outcomes import Refused
from engine.model.units import MS
from webapp.lessons.lesson import built_in
from webapp.lessons.puzzle import puzzle_of
from webapp.store.log_store import Entry

READ = "select * from shop.orders where name='ada';"
WRITE = "INSERT INTO shop.orders (name, cake) VALUES ('ada', 'plum');"
LOOKS = ["nodetool status", "CONSISTENCY;", "what now?;"] * 10


def solves(slug: str, commands: list[Command]) -> bool:
    lesson = built_in().get(slug)
    row, entries = lesson.opening("puzzle", show=False).log()
    for number, command in enumerate(commands):
        at_us = row.clock_us + number * 20 * MS
        entries.append(Entry(len(entries) + 1, at_us, "Ada", msgspec.json.encode(command).decode()))
    return puzzle_of(lesson).judge(row, entries).is_solved


@pytest.mark.parametrize(
    ("lines", "is_solved"),
    [
        ([*LOOKS, "docker start n1 n2", "consistency all;", READ], True),
        (["docker start n1", READ], False),
        ([WRITE, READ], False),
        ([*LOOKS, *LOOKS, WRITE, READ], False),
        (["docker start n1 n2", "nodetool repair --full shop", READ], False),
    ],
)
def test_any_read_repair_heals_the_node(lines: list[str], is_solved: bool) -> None:
    assert solves("say-it-in-cassandra", [*map(EnterLine, lines)]) == is_solved


@pytest.mark.parametrize(
    ("lines", "is_solved"),
    [
        (["sleep 2h", "sleep 2h", WRITE], True),
        (["sleep 2h", WRITE], False),
        (["sleep 6h"], False),
        ([WRITE, "sleep 6h"], False),
        (["nodetool disablehandoff", WRITE], False),
        (["nodetool disablehandoff", *LOOKS, *LOOKS, WRITE], False),
        # A new process doesn't know how long the outage has lasted.
        (["sleep 6h", "docker stop n1", "docker start n1", "docker exec -it n1 cqlsh", WRITE], False),
    ],
)
def test_only_a_write_after_the_hint_window_leaves_a_node_behind(lines: list[str], is_solved: bool) -> None:
    outage = ["docker stop n2", *lines, "docker start n2"]
    assert solves("down-for-six-hours", [*map(EnterLine, outage)]) == is_solved


def test_other_commands_are_forbidden() -> None:
    with pytest.raises(Refused, match="forbidden_action"):
        solves("down-for-six-hours", [Crash("n3")])
