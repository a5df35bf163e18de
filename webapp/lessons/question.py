"""A question: a paused cluster, what happens next, and choices. The run supplies the right answer.

The course makes one from a ``RoomStart``. Each of its commands and settings needs a sentence in
webapp/content/words/en/question.json. A teacher makes one from any cluster and its next operation. If luck decides how
that ends, the right answer is that it depends.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from itertools import groupby
from typing import Literal, TypeAlias

from msgspec import Struct
from msgspec.structs import replace

from engine.checks.monitored import MonitoredCluster
from engine.checks.races import TooMuchWork, reruns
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
from webapp.runs.scenarios import RoomStart

# The key that questions are about.
KEY = "x"

Asks: TypeAlias = Literal[
    "read", "outcome", "took", "stored", "copies", "stale", "applied", "tolerated", "accepted", "sold"
]

NextOperation: TypeAlias = commands.Read | commands.Write | commands.Increment | commands.AddItem

# How many values a question about a read offers.
VALUES_MAX = 4
# How many results an answer lists.
POSSIBLE_MAX = 6
# How many nodes it names for each of them.
HOLDERS_MAX = 5
# How long a copy runs ahead to find an answer, in changes.
AHEAD_WORK_MAX = 20_000
# The same for all runs with other luck together.
RERUNS_WORK_MAX = 200_000

# The last choice of every question by a teacher.
DEPENDS = "depends"

# The replay ends this long after the answer is clear.
MARGIN_US = MS // 5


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
        latest_by_node = {}
        for change in self.changes:
            if change.kind == "record" and change.id.endswith(f"/{KEY}") and change.at_us <= at_ms * MS:
                node, _, _ = change.id.partition("/")
                latest_by_node[node] = change.fields
        return {
            node: _values_of(record)
            for node, record in sorted(latest_by_node.items())
            if isinstance(record, RecordState)
        }

    def holders(self, value: str, at_ms: float = math.inf) -> list[str]:
        """Return the nodes that had a value at this time, or in the end."""
        return [node for node, values in self.stored(at_ms).items() if value in values]


def _values_of(record: RecordState) -> tuple[str, ...]:
    if record.siblings:
        return tuple(sibling.value for sibling in record.siblings)
    return (record.value,)


def read_result(read: OperationState) -> str:
    """Return a read's result as a choice: its values, "nothing", or "fail"."""
    if read.outcome != "ok":
        return "fail"
    values = [sibling.value for sibling in read.siblings] or [read.value or TOMBSTONE]
    return "nothing" if values == [TOMBSTONE] else _as_result(values)


def _as_result(values: Sequence[str]) -> str:
    """Return values as one choice: "nothing", the only value, or a set of them."""
    if not values:
        return "nothing"
    return values[0] if len(values) == 1 else set_text(values)


def _crashes_tolerated(run: FinishedRun) -> int:
    """Return how many nodes could crash while all operations were still OK."""
    crashes = [step for step in run.start.scenario.script if isinstance(step.command, commands.Crash)]
    failed = [operation for operation in run.operations if operation.outcome != "ok"]
    if not failed:
        return len(crashes)
    crashes_before = [crash for crash in crashes if crash.at_us <= failed[0].invoked_us]
    # The last of them was one too many.
    return len(crashes_before) - 1


def _last_duration_ms(run: FinishedRun) -> str:
    """Return how long the last operation took. Without a response, it lasts to the end of the run."""
    end_us = run.last.responded_us or run.start.scenario.ends_us
    return rounded((end_us - run.last.invoked_us) / MS)


RESULTS: dict[Asks, Callable[[FinishedRun, str], str | int]] = {
    "read": lambda run, _: read_result(run.last),
    "outcome": lambda run, _: run.last.outcome,
    "took": lambda run, _: _last_duration_ms(run),
    "stored": lambda run, node: _as_result(run.stored().get(node, ())),
    "copies": lambda run, value: len(run.holders(value)),
    "stale": lambda run, value: sum(reads(operation.type) and operation.value == value for operation in run.operations),
    "applied": lambda run, _: "".join(sorted(operation.client for operation in run.operations if operation.applied)),
    "tolerated": lambda run, _: _crashes_tolerated(run),
    "sold": lambda run, _: sum(operation.applied is True for operation in run.operations),
    "accepted": lambda run, _: sum(operation.outcome == "ok" for operation in run.operations),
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
    values = {operation.value for operation in run.operations if writes(operation.type) and operation.value}
    written_values = sorted(values - {TOMBSTONE})
    default_choices = {
        "read": [*written_values, "fail"],
        "stored": [*written_values, "nothing"],
        "outcome": ["ok", "fail", "unknown"],
    }
    offered = [str(choice) for choice in choices] or default_choices.get(asks, [])
    right = str(RESULTS[asks](run, subject))
    if right not in offered:
        offered.append(right)
    return Question(run, asks, subject, tuple(offered), right)


class StoryEvent(Struct, frozen=True):
    """Something that happens in a question's story. ``at_us`` is None if only its order matters."""

    at_us: Us | None
    sentence: Sentence


class QuestionCard(Struct, frozen=True, kw_only=True):
    """A question for the page, without its answer.

    Attributes:
        changes: The cluster at ``from_us``, and what happens until it's paused at ``at_us``.
        quorums: n, and w and r if the cluster uses them.
        rules: A sentence for each of the other settings that the scenario names.
        past: The events before the pause.
        then: The events after it.
        choices: The label of each choice.
        situation: What a question about a decision or a cause states, instead of quorums, rules, and events.
    """

    from_us: Us = 0
    at_us: Us
    changes: list[Change]
    quorums: dict[str, int]
    rules: tuple[Sentence, ...]
    past: tuple[StoryEvent, ...]
    then: tuple[StoryEvent, ...]
    asks: Sentence
    choices: list[tuple[str, Sentence]]
    situation: Sentence | None = None


class PredictionTexts(Struct, frozen=True):
    """A lesson's prediction without markup: its heading, its paragraphs, and the label of each choice by its ID."""

    question: str
    story: list[str]
    labels: dict[str, str]


class WrongChoice(Struct, frozen=True):
    """Why a decision or a cause is wrong, and its own run, which shows that at ``until_us``.

    ``lesson`` is the slug of the lesson that explains it, unless that's the usual one for its kind of question.
    """

    why: Sentence
    changes: list[Change]
    until_us: Us
    lesson: str | None


class RightAnswer(Struct, frozen=True):
    """The ``right`` choice, why it is, and the run, which shows that at ``until_us``.

    If the answer is that it depends, ``possible`` has the labels of results that can happen. The run shows one of them.
    If each choice has its own run, ``wrong`` has the others.
    """

    right: str
    why: Sentence | None
    changes: list[Change]
    until_us: Us
    possible: tuple[Sentence, ...] = ()
    wrong: dict[str, WrongChoice] = {}


def card_of(question: Question) -> QuestionCard:
    """Return what the page shows before the answer: the run until the pause, its rules, the story, and the choices."""
    start = question.run.start
    last = question.run.last
    subject = question.subject
    scenario = start.scenario
    settings = start.scenario.settings

    n = settings.n or scenario.nodes
    quorums = {"n": n}
    for name in ("w", "r"):
        if name in protocol_of(first_settings(scenario)).settings:
            quorums[name] = getattr(settings, name) or majority(n)
    rules = tuple(
        Sentence(f"question.rule.{name}", {name: str(value).lower() if isinstance(value, bool) else value})
        for name, value in named(settings).items()
        # The stage shows the data centers, and how far away they are.
        if name not in ("n", "w", "r", "datacenters", "far_us")
    )
    past = _events(step for step in scenario.script if _is_past(step, start.clock_us))
    then = _events(step for step in scenario.script if not _is_past(step, start.clock_us))
    if any(isinstance(step.command, commands.SkipTime) for step in scenario.script):
        # Next to days, milliseconds would only confuse.
        past, then = (tuple(replace(event, at_us=None) for event in events) for events in (past, then))
    return QuestionCard(
        at_us=start.clock_us,
        changes=[change for change in question.run.changes if change.at_us <= start.clock_us],
        quorums=quorums,
        rules=rules,
        past=past,
        then=then,
        asks=Sentence(
            f"question.asks.{question.asks}", {"client": last.client, "at_us": last.invoked_us, "subject": subject}
        ),
        choices=[(choice, _label(question.asks, choice)) for choice in question.choices],
    )


def _is_past(step: Scripted, paused_us: Us) -> bool:
    """A delay that begins at the pause is already on the stage, but it belongs to what happens next."""
    if isinstance(step.command, commands.Slow | commands.Link):
        return step.at_us < paused_us
    return step.at_us <= paused_us


def answer_of(question: Question, why: Sentence) -> RightAnswer:
    """Return the right choice, with a replay that ends soon after it has become clear."""
    return RightAnswer(question.right, why, question.run.changes, _decided_us(question) + MARGIN_US)


def _decided_us(question: Question) -> Us:
    """Return when the run has shown the answer."""
    run = question.run
    script = run.start.scenario.script
    last_change_us = max(change.at_us for change in run.changes if change.kind in ("record", "operation"))
    is_about_nodes = question.asks in ("stored", "copies", "applied", "sold")
    if is_about_nodes:
        # Repairs and late copies arrive after the last response.
        return max(last_change_us, script[-1].at_us)

    failed = [operation for operation in run.operations if operation.outcome != "ok"]
    deciding_operation = failed[0] if question.asks == "tolerated" and failed else run.last
    next_command_us = min(step.at_us for step in script if step.at_us > run.start.clock_us)
    return max(deciding_operation.responded_us or last_change_us, next_command_us)


def asks_about(operation: NextOperation) -> Sentence:
    """Return the question about an operation, such as "What does B read?"."""
    facts = {name: value for name, value in named(operation).items() if name in ("client", "value", "amount")}
    return Sentence(f"question.asks.next.{operation.kind}", facts)


def ask_next(
    paused: MonitoredCluster,
    operation: NextOperation,
    yield_control: Callable[[], None] = lambda: None,
    count_work: Callable[[int], None] = lambda _: None,
) -> tuple[QuestionCard, RightAnswer]:
    """Ask how an operation would end if it started now. Copies of the cluster run it, each with other luck.

    The card shows it starting, unless that gives its outcome away. The answer's run is the one that the cluster itself
    would have. ``count_work`` gets the cost of the others.

    Raises:
        Refused: The cluster doesn't accept the operation, or there's no_outcome soon enough.
    """
    cluster = fork(paused, yield_control)
    snapshot = cluster.present()
    paused_us = cluster.simulation.now_us
    (settings,) = (entity.fields for entity in snapshot if isinstance(entity.fields, ClusterState))
    cluster.simulation.apply(operation)
    start = cluster.drain()
    ended, changes = _run_to_outcome(cluster, start, operation.client, yield_control)
    result = _result(ended)

    asks: Asks
    if reads(ended.type):
        asks = "read"
        choices = _read_choices(snapshot, settings, operation.key, result)
    else:
        asks = "outcome"
        choices = ["ok", "fail", "unknown"]

    quorums = {name: getattr(settings, name) for name in ("w", "r") if name in protocol_of(settings).settings}
    ends_instantly = ended in operations_in(start).values()
    card = QuestionCard(
        from_us=paused_us,
        at_us=paused_us,
        # Without the new operation, the question would seem to be about the previous one.
        changes=snapshot if ends_instantly else [*snapshot, *start],
        quorums={"n": settings.n} | quorums,
        rules=(),
        past=(),
        then=(),
        asks=asks_about(operation),
        choices=[(choice, _label(asks, choice)) for choice in (*choices, DEPENDS)],
    )
    replay = sorted([*snapshot, *changes], key=lambda change: change.at_us)
    until_us = cluster.simulation.now_us + MARGIN_US

    runs_by_result = Counter([result])
    try:
        for rerun, work in reruns(paused.simulation, operation, RERUNS_WORK_MAX, yield_control):
            runs_by_result[_result(rerun)] += 1
            count_work(work)
    except TooMuchWork:
        # Two results settle it. One only counts if all runs agree.
        if len(runs_by_result) == 1:
            raise Refused("no_outcome", "operation") from None

    if len(runs_by_result) == 1:
        why = Sentence("question.why.always", {"runs": runs_by_result.total()})
        return card, RightAnswer(result, why, replay, until_us)
    results = [choice for choice, _ in runs_by_result.most_common(POSSIBLE_MAX)]
    holders = _holders_by_result(snapshot, operation.key) if asks == "read" else {}
    possible = tuple(_label_with_holders(asks, choice, holders.get(choice, [])) for choice in results)
    why = Sentence("question.why.depends", {"cause": _cause(results, snapshot, settings, operation.key)})
    return card, RightAnswer(DEPENDS, why, replay, until_us, possible)


def _cause(results: list[str], snapshot: list[Change], settings: ClusterState, key: str) -> str:
    """Return why an operation can have these results, as far as they and the paused cluster show it, or else "luck"."""
    successes = set(results) - {"fail", "unknown"}
    if len(successes) < 2:
        return "answers" if successes else "luck"
    if successes & set(_values_being_written(snapshot, key)):
        return "write_in_progress"
    holders = _holders_by_result(snapshot, key)
    all_replicas_agree = len(holders) == 1 and sum(map(len, holders.values())) >= settings.n
    return "nodes_differ" if holders and not all_replicas_agree else "luck"


def _holders_by_result(snapshot: list[Change], key: str) -> dict[str, list[str]]:
    """Return the nodes that have a record of the key, by its values as a choice."""
    records = [record for record in _states(snapshot, RecordState) if record.key == key]
    holders = defaultdict[str, list[str]](list)
    # n9 comes before n10.
    for record in sorted(records, key=lambda record: (len(record.node), record.node)):
        holders[_as_result(_values_of(record))].append(record.node)
    return holders


def _label_with_holders(asks: Asks, choice: str, nodes: list[str]) -> Sentence:
    if not nodes:
        return _label(asks, choice)
    if len(nodes) > HOLDERS_MAX:
        return Sentence("question.choice.held_by_many", {"value": choice, "holders": len(nodes)})
    return Sentence("question.choice.held", {"value": choice, "nodes": ", ".join(nodes)})


def _result(operation: OperationState) -> str:
    """Return how an operation has ended, as a choice."""
    return read_result(operation) if reads(operation.type) else operation.outcome


def _run_to_outcome(
    cluster: MonitoredCluster, start: list[Change], client: str, yield_control: Callable[[], None]
) -> tuple[OperationState, list[Change]]:
    """Return the final state of a client's new operation, and all changes from its ``start``. Raises Refused."""
    work_max = cluster.work + AHEAD_WORK_MAX
    changes = [*start]
    states = operations_in(changes)
    operation_id = next(name for name in states if states[name].client == client)

    state = states[operation_id]
    while state.outcome == "pending":
        next_us = cluster.simulation.next_event_us
        if next_us is None or cluster.work > work_max:
            raise Refused("no_outcome", "operation")
        for _ in cluster.advance(next_us):
            yield_control()
        new_changes = cluster.drain()
        changes += new_changes
        state = operations_in(new_changes).get(operation_id, state)
    return state, changes


def _read_choices(snapshot: list[Change], settings: ClusterState, key: str, result: str) -> list[str]:
    """Return what a read could plausibly return, in an order that doesn't give its ``result`` away."""
    records = [record for record in _states(snapshot, RecordState) if record.key == key]
    values = [value for record in records for value in _values_of(record)]
    if settings.datatype == "register":
        values += _values_being_written(snapshot, key)
    # A merged result mustn't only be offered if it's right.
    merged = _merged(values, settings)
    if merged is not None:
        values.insert(0, merged)

    if {"fail", "nothing", DEPENDS} & {*values}:
        # These choices would stand for two results.
        raise Refused("no_outcome", "operation")
    some_node_lacks_key = len(records) < len(_states(snapshot, NodeState))
    if some_node_lacks_key or TOMBSTONE in values:
        values.append("nothing")

    candidates = [value for value in dict.fromkeys([result, *values]) if value not in ("fail", TOMBSTONE)]
    choices = sorted(candidates[:VALUES_MAX], key=lambda value: (value == "nothing", value))
    return [*choices, "fail"]


def _states[State](snapshot: list[Change], kind: type[State]) -> list[State]:
    return [entity.fields for entity in snapshot if isinstance(entity.fields, kind)]


def _values_being_written(snapshot: list[Change], key: str) -> list[str]:
    pending = [operation for operation in _states(snapshot, OperationState) if operation.outcome == "pending"]
    return [write.value for write in pending if writes(write.type) and write.key == key and write.value]


def _merged(values: list[str], settings: ClusterState) -> str | None:
    """Return what a read gets if it merges these values: a union of sets, or siblings. None if nothing is merged."""
    distinct = sorted(set(values) - {TOMBSTONE})
    if not distinct:
        return None
    if settings.datatype == "set":
        return set_text({item for value in distinct for item in items_of(value)})
    if settings.datatype == "register" and settings.versions == "vector":
        return _as_result(distinct)
    return None


def _label(asks: Asks, choice: str) -> Sentence:
    """Return the text of a choice, which is a set of values, a count, or a single value."""
    if choice == DEPENDS:
        return Sentence("question.choice.depends", {})
    if choice.startswith("{"):
        items = items_of(choice)
        return Sentence("question.choice.values", {"values": ", ".join(sorted(items)), "count": len(items)})
    is_count = choice.isdecimal() and asks not in ("read", "stored")
    return Sentence(f"question.choice.{asks}", {"count": int(choice)} if is_count else {"value": choice})


def _events(script: Iterable[Scripted]) -> tuple[StoryEvent, ...]:
    """Describe commands. If the same thing happens to several nodes at one time, that's one event."""
    events = []
    for (at_us, _), steps in groupby(script, lambda step: (step.at_us, _without_node(step.command))):
        events.append(StoryEvent(at_us, _sentence([step.command for step in steps])))
    return tuple(events)


def _without_node(command: Command) -> Command:
    """Blank out the nodes in a command, so that it equals the same command for other nodes."""
    if isinstance(command, commands.Link):
        # Each client has links to several nodes.
        node_ends = [end for end in ("source", "target") if getattr(command, end).startswith("n")]
        return replace(command, **dict.fromkeys(node_ends, ""))
    return replace(command, node="") if hasattr(command, "node") else command


def _sentence(group: list[Command]) -> Sentence:
    """Describe commands that are the same except for their nodes."""
    first = group[0]
    event = str(first.__struct_config__.tag)
    facts = {name: value for name, value in named(first).items() if not isinstance(value, bool)}
    match first:
        case commands.Link(cut=cut):
            event = "lost" if cut else "far"
            facts = {end: ", ".join(sorted({getattr(link, end) for link in group})) for end in ("source", "target")}
        case commands.Partition(groups=(first_side, second_side)):
            facts = {"one": ", ".join(first_side), "other": ", ".join(second_side)}
        case commands.Skew(actor=actor, skew_us=skew_us):
            event = "ahead" if skew_us > 0 else "behind"
            facts = {"actor": actor, "by_us": abs(skew_us)}
        case commands.Crash(disk="lost"):
            event = "disk_lost"
        case _ if isinstance(first, commands.OperationCommand) and first.via:
            event += "_via"
    nodes = [getattr(command, "node", None) or "" for command in group]
    return Sentence(f"question.event.{event}", facts | {"nodes": ", ".join(nodes), "count": len(nodes)})
