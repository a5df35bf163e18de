"""A trace knows which line has made each change, and which way each ``if`` went."""

import sys
from textwrap import indent

import pytest
from msgspec.structs import replace

from engine.lab.explain.source_index import SourceIndex
from engine.lab.explain.trace import LINES_MAX, Moment, Place, TracedLine, trace
from engine.lab.runtime.data import Payload
from engine.lab.runtime.exercise import Check, Rubric
from engine.lab.runtime.program import Program
from engine.lab.search.run import Action, ScheduledRun
from tests.support.lab_protocols import exercise_with

pytestmark = pytest.mark.slow

# The body of ``write`` begins in line 10.
PROTOCOL = """\
from quorumscope.lab import Client, Node
class Idle(Node):
    pass
class Writer(Client):
    async def read(self, key):
        pass
    def twice(self, text):
        return text * 2
    async def write(self, key, value):
"""
CONDITIONS = """\
async def run(self, a):
    if a:
        self.first = a
        b = self.second
    if a: pass
    if (a and
        b):
        pass
    if await a:
        pass
def short(): pass
"""


def moment_of(*body: str) -> Moment:
    program = Program(PROTOCOL + indent("\n".join(body), " " * 8))
    run = ScheduledRun(program, Rubric(exercise_with("LongRuns()", "")), Check("Write", ["A read x"], nodes=1))
    run.take(Action("invoke", "A", "A", 0, operation=Payload(("write", "x", "fig"))))
    (moment,) = trace(run)
    return moment


def changes_of(moment: Moment) -> list[tuple[int, str, str, str]]:
    return [(change.line, str(change.place), change.old, change.new) for change in moment.changes]


def test_a_change_belongs_to_the_line_that_stores_it() -> None:
    debugger = sys.gettrace()
    moment = moment_of("self.last = self.twice(value)", "self.seen = {key: 1}", "del self.last", "self.code = len")
    assert changes_of(moment) == [
        (10, "self.last", "", "'figfig'"),
        (11, "self.seen['x']", "", "1"),
        (12, "self.last", "'figfig'", ""),
    ]
    assert (moment.before, moment.after) == ({}, {Place("seen", "'x'"): "1"})
    assert list(dict.fromkeys(line.number for line in moment.lines)) == [10, 8, 11, 12, 13]
    assert moment.lines[0].variables["value"] == "'fig'"
    assert sys.gettrace() is debugger


def test_a_lambda_counts_for_the_line_that_calls_it() -> None:
    moment = moment_of("self.seen = []", "add = lambda: (", "    self.seen.append(1))", "add()")
    assert changes_of(moment)[-1] == (13, "self.seen", "[]", "[1]")


def test_changes_after_a_long_loop_count_for_no_line() -> None:
    moment = moment_of(f"for _ in range({LINES_MAX}):", "    pass", "self.last = 1")
    assert (len(moment.lines), changes_of(moment)) == (LINES_MAX, [(0, "self.last", "", "1")])


@pytest.mark.parametrize(
    ("lines", "results"),
    [
        ([2, 3], ["true"]),
        ([2, 4], ["true"]),
        ([2, 11, 3], ["true"]),
        ([2, 2, 3], ["true"]),
        ([2], ["false"]),
        ([2, 5], ["false"]),
        ([2, 5, 2, 3], ["false", "true"]),
        ([5, 6, 7, 8, 9, 10], []),
        ([2] * LINES_MAX, []),
    ],
)
def test_the_next_lines_reveal_the_result_of_a_plain_if(lines: list[int], results: list[str]) -> None:
    moment = replace(moment_of("pass"), lines=[TracedLine(number, {}) for number in lines])
    index = SourceIndex(CONDITIONS)
    assert index.if_results(moment) == [(2, result) for result in results]
    assert index.last_if(moment) == ((2, results[-1]) if results else None)


def test_the_index_tells_reading_from_setting() -> None:
    index = SourceIndex(CONDITIONS)
    assert [index.function_at(line) for line in (1, 2, 11)] == ["run", None, None]
    assert [index.reads_variable(line, "b") for line in (4, 7)] == [False, True]
    assert [index.sets_attribute(3, "first"), index.sets_attribute(4, "second")] == [True, False]
