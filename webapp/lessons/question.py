"""A question: a paused cluster, what happens next, and choices. The run supplies the right answer.

The course makes one from a ``RoomStart``. Each of its commands and settings needs a sentence in
webapp/content/words/en/question.json. A teacher makes one from any cluster and its next operation.
"""

import math
from collections.abc import Callable, Iterable
from itertools import groupby
from typing import Literal, TypeAlias

from msgspec import Struct
from msgspec.structs import replace

from engine.checks.monitored import MonitoredCluster
from engine.cluster import first_settings, protocol_of
from engine.kernel.copying import fork
from engine.model import commands
from engine.model.changes import Change, ClusterState, NodeState, OperationState, RecordState, operations_in
from engine.model.commands import Command
from engine.model.datatypes import items_of, set_text
from engine.model.operations import TOMBSTONE, reads, writes
from engine.model.outcomes import Refused
from engine.model.scenario import Scripted
from engine.model.sentence import Sentence
from engine.model.settings import majority, named
from engine.model.units import MS, Us
from engine.simulation import Simulation
from webapp.i18n.catalog import rounded
from webapp.rooms.scenarios import RoomStart

# The key that questions are about.
KEY = "x"

Asks: TypeAlias = Literal["read", "outcome", "took", "stored", "copies", "stale", "applied", "tolerated"]

NextOperation: TypeAlias = commands.Read | commands.Write | commands.Increment | commands.AddItem

# How many values a question about a read offers.
VALUES_MAX = 4
# How long a copy runs ahead to find an answer, in changes.
AHEAD_WORK_MAX = 20_000

# The replay ends this long after the answer is clear.
_MARGIN_US = MS // 5


class FinishedRun:
    """A run to the end of its scenario. ``start`` is the moment of the question."""

    def __init__(self, start: RoomStart) -> None:
        self.start = start
        cluster = MonitoredCluster(Simulation(start.scenario, start.seed))
        for _ in cluster.advance(start.scenario.ends_us):
            pass
        self.changes = cluster.drain()
        # The final state of each operation, in the order of their invocations.
        self.operations = list(operations_in(self.changes).values())
        self.last = self.operations[-1]

    def stored(self, at_ms: float = math.inf) -> dict[str, tuple[str, ...]]:
        """Return each node's values of the key at this time, or in the end. Hints don't count."""
        latest = {
            change.id.partition("/")[0]: change.fields
            for change in self.changes
            if change.kind == "record" and change.id.endswith(f"/{KEY}") and change.at_us <= at_ms * MS
        }
        records = {node: record for node, record in sorted(latest.items()) if isinstance(record, RecordState)}
        return {node: tuple(one.value for one in record.siblings or (record,)) for node, record in records.items()}

    def holders(self, value: str, at_ms: float = math.inf) -> list[str]:
        """Return the nodes that had a value at this time, or in the end."""
        return [node for node, values in self.stored(at_ms).items() if value in values]


def _read(last: OperationState) -> str:
    values = [one.value for one in last.siblings] or [last.value or TOMBSTONE]
    return "fail" if last.outcome != "ok" else "nothing" if values == [TOMBSTONE] else _as_result(values)


def _as_result(values: Iterable[str]) -> str:
    first, *others = [*values] or ["nothing"]
    return set_text([first, *others]) if others else first


def _tolerated(run: FinishedRun, _: str) -> int:
    failed_us = next((one.invoked_us for one in run.operations if one.outcome != "ok"), None)
    crashes = [one.at_us for one in run.start.scenario.script if isinstance(one.command, commands.Crash)]
    return len(crashes) if failed_us is None else sum(at_us <= failed_us for at_us in crashes) - 1


RESULTS: dict[Asks, Callable[[FinishedRun, str], str | int]] = {
    "read": lambda run, _: _read(run.last),
    "outcome": lambda run, _: run.last.outcome,
    "took": lambda run, _: rounded(((run.last.responded_us or run.start.scenario.ends_us) - run.last.invoked_us) / MS),
    "stored": lambda run, node: _as_result(run.stored().get(node, ())),
    "copies": lambda run, value: len(run.holders(value)),
    "stale": lambda run, value: sum(reads(one.type) and one.value == value for one in run.operations),
    "applied": lambda run, _: "".join(sorted(one.client for one in run.operations if one.applied)),
    "tolerated": _tolerated,
}
"""What a question can ask about a run, and about its subject: a node, a value, or nothing."""


class Question(Struct, frozen=True):
    """A question about a run. Its ``choices`` are results that the run could have, and ``right`` is the one it has."""

    run: FinishedRun
    asks: Asks
    subject: str
    choices: tuple[str, ...]
    right: str


def ask(run: FinishedRun, asks: Asks, subject: str = "", choices: Iterable[str | int] = ()) -> Question:
    """Return a question. The run's result is always a choice. Without others, those are what the run suggests."""
    written = sorted({one.value for one in run.operations if writes(one.type) and one.value} - {TOMBSTONE})
    usual = {"read": [*written, "fail"], "stored": [*written, "nothing"], "outcome": ["ok", "fail", "unknown"]}
    right = str(RESULTS[asks](run, subject))
    offered = [*map(str, choices)] or usual.get(asks, [])
    return Question(run, asks, subject, tuple(offered if right in offered else [*offered, right]), right)


class StoryEvent(Struct, frozen=True):
    """Something that happens in a question's story. ``at_us`` is None if it describes a longer period."""

    at_us: Us | None
    sentence: Sentence


class QuestionCard(Struct, frozen=True, kw_only=True):
    """A question for the page, without its answer.

    Attributes:
        changes: A snapshot of the paused cluster, which is at ``at_us``.
        quorums: n, and w and r if the cluster uses them.
        rules: A sentence for each of the other settings that the scenario names.
        past: The events before the pause.
        then: The events after it.
        choices: The label of each choice.
    """

    at_us: Us
    changes: list[Change]
    quorums: dict[str, int]
    rules: tuple[Sentence, ...]
    past: tuple[StoryEvent, ...]
    then: tuple[StoryEvent, ...]
    asks: Sentence
    choices: list[tuple[str, Sentence]]


class RightAnswer(Struct, frozen=True):
    """The ``right`` choice, why it is, and the run, which shows that at ``until_us``."""

    right: str
    why: Sentence | None
    changes: list[Change]
    until_us: Us


def card_of(question: Question) -> QuestionCard:
    start, last, subject = question.run.start, question.run.last, question.subject
    scenario, settings = start.scenario, start.scenario.settings
    simulation = Simulation(scenario, start.seed)
    simulation.run_until(start.clock_us)
    n, used = settings.n or scenario.nodes, protocol_of(first_settings(scenario)).settings
    rules = tuple(
        Sentence(f"question.rule.{name}", {name: str(value).lower() if isinstance(value, bool) else value})
        for name, value in named(settings).items()
        # The stage shows the data centers.
        if name not in ("n", "w", "r", "datacenters")
    )
    return QuestionCard(
        at_us=start.clock_us,
        changes=simulation.snapshot(),
        quorums={"n": n} | {name: getattr(settings, name) or majority(n) for name in "wr" if name in used},
        rules=rules,
        past=_events(one for one in scenario.script if one.at_us <= start.clock_us),
        then=_events(one for one in scenario.script if one.at_us > start.clock_us),
        asks=Sentence(
            f"question.asks.{question.asks}", {"client": last.client, "at_us": last.invoked_us, "subject": subject}
        ),
        choices=[(choice, _label(question.asks, choice)) for choice in question.choices],
    )


def answer_of(question: Question, why: Sentence) -> RightAnswer:
    run = question.run
    failed = [one for one in run.operations if one.outcome != "ok"]
    deciding = failed[0] if question.asks == "tolerated" and failed else run.last
    # Repairs and late copies arrive after the last response.
    last_us = max(change.at_us for change in run.changes if change.kind in ("record", "operation"))
    is_about_nodes = question.asks in ("stored", "copies", "applied")
    decided_us = last_us if is_about_nodes else deciding.responded_us or last_us
    next_us = min(one.at_us for one in run.start.scenario.script if one.at_us > run.start.clock_us)
    end_us = run.start.scenario.script[-1].at_us if is_about_nodes else next_us
    return RightAnswer(question.right, why, run.changes, max(decided_us, end_us) + _MARGIN_US)


def ask_next(
    paused: MonitoredCluster, operation: NextOperation, yield_control: Callable[[], None] = lambda: None
) -> tuple[QuestionCard, RightAnswer]:
    """Ask how an operation would end if it started now. A copy of the cluster runs it.

    Raises:
        Refused: The cluster doesn't accept the operation, or there's no_outcome soon enough.
    """
    cluster = fork(paused, yield_control)
    simulation, present, until_work = cluster.simulation, cluster.present(), cluster.work + AHEAD_WORK_MAX
    at_us = simulation.now_us
    simulation.apply(operation)
    changes = cluster.drain()
    name, last = next((name, one) for name, one in operations_in(changes).items() if one.client == operation.client)
    while last.outcome == "pending":
        if (next_us := simulation.next_event_us) is None or cluster.work > until_work:
            raise Refused("no_outcome", "operation")
        for _ in cluster.advance(next_us):
            yield_control()
        changes += (new := cluster.drain())
        last = operations_in(new).get(name, last)

    asks: Asks = "read" if reads(last.type) else "outcome"
    right = _read(last) if asks == "read" else last.outcome
    (settings,) = (one.fields for one in present if isinstance(one.fields, ClusterState))
    choices = _readable(present, settings, operation.key, right) if asks == "read" else ["ok", "fail", "unknown"]
    used = protocol_of(settings).settings
    facts = {name: value for name, value in named(operation).items() if name in ("client", "value", "amount")}
    card = QuestionCard(
        at_us=at_us,
        changes=present,
        quorums={"n": settings.n} | {name: getattr(settings, name) for name in "wr" if name in used},
        rules=(),
        past=(),
        then=(),
        asks=Sentence(f"question.asks.next.{last.type}", facts),
        choices=[(choice, _label(asks, choice)) for choice in choices],
    )
    run = sorted([*present, *changes], key=lambda change: change.at_us)
    return card, RightAnswer(right, None, run, simulation.now_us + _MARGIN_US)


def _readable(present: list[Change], settings: ClusterState, key: str, right: str) -> list[str]:
    """Return what a read could plausibly return, in an order that doesn't give the ``right`` result away."""
    states = [change.fields for change in present]
    records = [one for one in states if isinstance(one, RecordState) and one.key == key]
    pending = [one for one in states if isinstance(one, OperationState) and one.outcome == "pending" and one.key == key]
    values = [one.value for record in records for one in record.siblings or (record,)]
    if settings.datatype == "register":
        values += [one.value for one in pending if writes(one.type) and one.value]
    # A merged result mustn't only be offered if it's right.
    distinct = sorted({*values} - {TOMBSTONE})
    if settings.datatype == "set" and distinct:
        values.insert(0, set_text({item for value in distinct for item in items_of(value)}))
    elif settings.datatype == "register" and settings.versions == "vector" and distinct:
        values.insert(0, _as_result(distinct))
    if {"fail", "nothing"} & {*values}:
        # These choices would stand for two results.
        raise Refused("no_outcome", "operation")
    if len(records) < sum(isinstance(one, NodeState) for one in states) or TOMBSTONE in values:
        values.append("nothing")
    offered = [value for value in dict.fromkeys([right, *values]) if value not in ("fail", TOMBSTONE)][:VALUES_MAX]
    return [*sorted(offered, key=lambda value: (value == "nothing", value)), "fail"]


def _label(asks: Asks, choice: str) -> Sentence:
    if choice.startswith("{"):
        items = items_of(choice)
        return Sentence("question.choice.values", {"values": ", ".join(sorted(items)), "count": len(items)})
    is_count = choice.isdecimal() and asks not in ("read", "stored")
    return Sentence(f"question.choice.{asks}", {"count": int(choice)} if is_count else {"value": choice})


def _events(script: Iterable[Scripted]) -> tuple[StoryEvent, ...]:
    """Describe commands. If the same thing happens to several nodes at one time, that's one event."""
    groups = groupby(script, lambda one: (one.at_us, _without_node(one.command)))
    return tuple(StoryEvent(at_us, _sentence([one.command for one in group])) for (at_us, _), group in groups)


def _without_node(command: Command) -> Command:
    if isinstance(command, commands.Link):
        # Each client has links to several nodes.
        return replace(command, **{end: "" for end in ("source", "target") if getattr(command, end).startswith("n")})
    return replace(command, node="") if hasattr(command, "node") else command


def _sentence(group: list[Command]) -> Sentence:
    """Describe commands that are the same except for their nodes."""
    first = group[0]
    event, facts = str(first.__struct_config__.tag), named(first)
    match first:
        case commands.Link(cut=cut):
            event = "lost" if cut else "far"
            facts = {end: ", ".join(sorted({getattr(link, end) for link in group})) for end in ("source", "target")}
        case commands.Partition(groups=(one, other)):
            facts = {"one": ", ".join(one), "other": ", ".join(other)}
        case commands.Skew(actor=actor, skew_us=skew_us):
            event, facts = "ahead" if skew_us > 0 else "behind", {"actor": actor, "ms": rounded(abs(skew_us) / MS)}
        case commands.Crash(disk="lost"):
            event = "disk_lost"
        case _ if isinstance(first, commands.OperationCommand) and first.via:
            event += "_via"
    nodes = [getattr(command, "node", None) or "" for command in group]
    return Sentence(f"question.event.{event}", facts | {"nodes": ", ".join(nodes), "count": len(nodes)})
