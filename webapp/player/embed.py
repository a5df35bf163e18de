"""A cluster that is embedded in another page. docs/guides/embedding.md explains each of its options.

It has no room. Each request replays it with all of the reader's commands, which are called *moves*. The *author* is the
person who has embedded it.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Annotated, Any, TypeAlias, get_args

import msgspec
from msgspec import Meta, Struct, structs

from engine import SCENARIOS, Scripted
from engine.checks.history import Note
from engine.cluster import declared_settings
from engine.model.changes import ClusterState, GoalState, HintState, MessageState, OperationState
from engine.model.commands import Configure, Traffic, as_new, combined
from engine.model.goals import EventKind, Goal, Kind, problems
from engine.model.outcomes import Refused, validated
from engine.model.spelling import suggestion
from engine.model.units import MS, Us
from engine.scenarios.starts import in_sandbox
from engine.simulation import SEED_MAX
from webapp.arguments import checked_settings
from webapp.i18n.catalog import explain
from webapp.i18n.text_validation import mark_hidden
from webapp.player.options import THEMES, VIEWS, PlaybackOptions
from webapp.runs.jobs import HistoryPart
from webapp.runs.replay import adopted, numbering_refusals, pack, replay_strictly, run_of, unpack
from webapp.runs.run import WORK_MAX, Run
from webapp.runs.scenarios import is_from_other_engine, row_of, scenario_of, text_of, with_settings
from webapp.store.log_store import NOBODY, Entry, RoomRow

TRAFFIC_CONTROLS = ("running", "fast")
ACTIONS = ("write", "read", "crash", "partition", "gossip", "w", "r", *TRAFFIC_CONTROLS)
CONTROLS = ("time", "views", "operations", "open", *ACTIONS)

# The ID of a task's last goal.
TASK = "task"
# In a goal, these count once they've happened. All other entities must match at the same time.
_EVENTS = (*get_args(EventKind), "stale_read")

_Text: TypeAlias = Annotated[str, Meta(max_length=300)]
_Moment: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]

MOVES_MAX = 200
# A cluster with a workload never settles, so it stops after this many moments.
SETTLE_MOMENTS_MAX = 200
# An election needs more than one timeout, because the followers wait for different times.
_TIMEOUTS_PER_ELECTION = 3

# Traffic never settles either. Each request plays it this far ahead, which is two minutes of watching.
AHEAD_BEATS = 24
# Each request replays all of the traffic so far, so it starts over at this cost. With five nodes, that's 70 minutes.
TRAFFIC_WORK_MAX = 80_000


class EmbedOptions(PlaybackOptions, frozen=True):
    """The attributes of ``<quorum-scope>``, which are also the parameters of the player's address."""

    scenario: str | None = None
    run: str | None = None
    seed: Annotated[int, Meta(ge=0, le=SEED_MAX)] = 1
    settings: _Text = ""
    controls: _Text = "time open"
    task: _Text = ""
    goal: _Text = ""

    @property
    def can_act(self) -> bool:
        return any(control in ACTIONS for control in self.controls.split())

    @property
    def can_run(self) -> bool:
        return self.running or any(control in TRAFFIC_CONTROLS for control in self.controls.split())


def parse_options(given: Mapping[str, str]) -> EmbedOptions:
    """Check the options, as far as that's possible without a run. Raises Refused("invalid") with the wrong one."""
    for name in given:
        _check_choice(name[:40], name, EmbedOptions.__struct_encode_fields__)
    _check_choice("view", given.get("view", "stage"), VIEWS)
    _check_choice("theme", given.get("theme", "auto"), THEMES)
    # In HTML, a switch is on if its attribute is empty, or repeats its name.
    switches = {name: "1" for name in ("running", "paused", "loop") if given.get(name) in ("", name)}
    options = validated({**given, **switches}, EmbedOptions, strict=False)
    if options.scenario is not None:
        _check_choice("scenario", options.scenario, sorted(SCENARIOS))
    for control in options.controls.split():
        _check_choice("controls", control, CONTROLS)
    # If it runs, or readers can act, there doesn't have to be anything to watch first.
    is_empty = options.to_ms == options.from_ms and not (options.can_act or options.running)
    is_backward = options.to_ms is not None and options.to_ms < options.from_ms
    if is_empty or is_backward:
        raise Refused("invalid", "to", reason=f"must be more than from, which is {options.from_ms:g}")
    if bool(options.task) != bool(options.goal):
        raise Refused("invalid", "goal" if options.task else "task", reason="use task and goal together")
    return msgspec.structs.replace(options, task=mark_hidden(" ".join(options.task.split())))


def parse_settings(words: Iterable[str]) -> Configure:
    """Parse words such as ``w=1`` and ``sloppy=on``. Raises Refused("invalid")."""
    values = _pairs("settings", words)
    declared = declared_settings()
    for name, value in values.items():
        _check_choice("settings", name, tuple(declared))
        is_switch = get_args(declared[name])[0] is bool
        if is_switch and value in ("on", "off"):
            values[name] = value == "on"
        elif value is None:
            raise Refused("invalid", f"settings.{name}", reason="expected a value, not null")
    try:
        return combined(Configure(), checked_settings(values, strict=False))
    except Refused as refused:
        raise Refused("invalid", f"settings.{refused.field}", **refused.facts) from None


def parse_goals(text: str) -> tuple[Goal, ...]:
    """Parse a text such as ``2 node status=down then stale_read``. Raises Refused("invalid").

    Each goal waits for the one before it, and the last one has the ID TASK.
    """
    steps = re.split(r"\s+then\s+", text) if text else []
    goals: list[Goal] = []
    for number, step in enumerate(steps, 1):
        words = step.split()
        count = 1
        if words and words[0].isdecimal():
            count = int(words.pop(0))
        kind, *conditions = words or [""]
        _check_choice("goal", kind, sorted(get_args(Kind)))
        fields = {
            "id": TASK if number == len(steps) else f"step-{number}",
            "kind": kind,
            "where": _pairs("goal", conditions),
            "at_least": count,
            "after": goals[-1].id if goals else None,
            "together": kind not in _EVENTS,
        }
        try:
            goals.append(validated(fields, Goal))
        except Refused as refused:
            raise Refused("invalid", "goal", **refused.facts) from None
    for _, reason in problems(goals, ()):
        raise Refused("invalid", "goal", reason=reason)
    return tuple(goals)


def _pairs(option: str, words: Iterable[str]) -> dict[str, Any]:
    """Parse words such as ``name=value``. A value is JSON, or else plain text."""
    pairs = {}
    for word in words:
        name, _, value = word.partition("=")
        if not value:
            raise Refused("invalid", option, reason=f"expected name=value without spaces, not “{word}”")
        try:
            pairs[name] = msgspec.json.decode(value)
        except msgspec.DecodeError, UnicodeEncodeError:
            pairs[name] = value
    return pairs


def _check_choice(option: str, value: str, choices: Collection[str]) -> None:
    if value not in choices:
        advice = suggestion(value[:40], choices)
        raise Refused("invalid", option, reason=f"“{value[:40]}” is unknown. {advice.removesuffix('.')}")


class Window(Struct, frozen=True, forbid_unknown_fields=True):
    """What a player needs of a cluster that runs: no changes before ``from_us``, and some beats after ``at_us``."""

    from_us: _Moment
    at_us: _Moment


class EmbedRequest(Struct, frozen=True, forbid_unknown_fields=True):
    """The author's options, as they were written, and the reader's commands, in the order of their times."""

    options: Annotated[dict[str, str], Meta(max_length=50)]
    moves: Annotated[tuple[Scripted, ...], Meta(max_length=MOVES_MAX)] = ()
    window: Window | None = None


def for_this_engine(options: EmbedOptions) -> tuple[EmbedOptions, list[Note]]:
    """Replace a run from another engine with a copy that readers can continue, and return its notes.

    Raises:
        Refused: bad_log, too_long, or unknown_scenario.
    """
    if not options.run or options.scenario:
        return options, []
    row, entries = _unpacked(options.run)
    if not is_from_other_engine(row):
        return options, []
    run = replay_strictly(row, entries)
    return structs.replace(options, run=pack(*adopted(row, entries, run))), run.notes


def _unpacked(run: str) -> tuple[RoomRow, list[Entry]]:
    # Authors may paste the whole link.
    return unpack(run.strip().rpartition("#")[2])


class EmbedReplay:
    """Plays an embedded cluster once, and writes its log on the way.

    After a move, it lasts until the cluster has settled, or its traffic is some beats ahead. As in a branch, a
    scenario's script continues after the first move, but the commands of a recording don't.

    Attributes:
        has_traffic_ahead: Whether the player is meant to go on after the end of this log.
    """

    def __init__(self, options: EmbedOptions, request: EmbedRequest, emit: Callable[[HistoryPart], None]) -> None:
        """Play it, and emit its changes.

        Raises:
            Refused: invalid with the option, bad_log, too_long, or the reason why the cluster refuses a move.
        """
        moves, window = request.moves, request.window
        self._emit = emit
        self.row, self.entries = _authors_log(options)
        end_us = self.row.clock_us
        move_times_us = [move.at_us for move in moves]
        if move_times_us != sorted(move_times_us):
            raise Refused("invalid", "moves", reason="must be in the order of their times")
        if not moves:
            _check_start(self.row, self.entries, options)

        # The reader's moves replace everything that the author's log has after the first one.
        branches_us = min([end_us, *move_times_us])
        self.entries = [entry for entry in self.entries if entry.at_us <= branches_us]
        # Until then, changes are left out.
        self._snapshot_us = window.from_us if window and window.from_us > branches_us else None
        with numbering_refusals(self.entries) as numbered:
            self.run = Run(self.row)
            self._play(numbered, branches_us)

        if (moves or options.running) and (renewal := self.run.traffic_renewal):
            self._make([Scripted(branches_us, renewal)])
        self._make(move for move in moves if move.at_us < end_us)
        self._advance(end_us)
        if options.running and not self.run.traffic:
            self._make([Scripted(end_us, Traffic("steady"))])
        self._make(move for move in moves if move.at_us >= end_us)
        if window:
            self._advance(max(window.from_us, window.at_us))

        self.has_traffic_ahead = self.run.traffic is not None and bool(options.running or moves)
        if self.has_traffic_ahead:
            for until_us in times_ahead(self.run):
                self._advance(until_us)
        elif moves:
            self._settle(move_times_us[-1])
        self.row = structs.replace(self.row, clock_us=self.run.now_us)

    def _play(self, entries: Iterable[Entry], until_us: Us) -> None:
        for changes, comparison in run_of(self.row, entries, until_us, self.run, WORK_MAX):
            if self._snapshot_us is None:
                self._emit(HistoryPart(changes, comparison))

    def _advance(self, until_us: Us) -> None:
        if self._snapshot_us is not None and self._snapshot_us <= until_us:
            self._play((), self._snapshot_us)
            self._emit(HistoryPart(*self.run.present(), snapshot_us=self._snapshot_us))
            self._snapshot_us = None
        if until_us > self.run.now_us:
            self._play((), until_us)

    def _make(self, moves: Iterable[Scripted]) -> None:
        for move in moves:
            self._advance(move.at_us)
            command = msgspec.json.encode(as_new(self.run.as_requested(move.command))).decode()
            entry = Entry(self.run.seq + 1, move.at_us, NOBODY, command)
            self._play([entry], move.at_us)
            self.entries.append(entry)

    def _settle(self, moved_us: Us) -> None:
        """Give the cluster's timers time to react to the last move, then wait for all operations and messages."""
        run = self.run
        until_us = moved_us + _reaction_time_us(run)
        for _ in range(SETTLE_MOMENTS_MAX):
            self._play((), max(run.now_us, until_us))
            if not _is_busy(run) or run.next_event_us is None:
                return
            until_us = run.next_event_us


def times_ahead(run: Run) -> Iterator[Us]:
    """Yield each time to play to: through a fast-forward, which only takes a few seconds to watch, then some beats."""
    while run.traffic and run.traffic.pace == "fast":
        yield run.now_us + run.traffic.beat_us
    if run.traffic:
        yield run.now_us + AHEAD_BEATS * run.traffic.beat_us


def _authors_log(options: EmbedOptions) -> tuple[RoomRow, list[Entry]]:
    """Return the author's scenario or recording, cut off at ``to``, and with the settings and goals of the options."""
    entries: list[Entry] = []
    if options.run and not options.scenario:
        row, entries = _unpacked(options.run)
    elif options.scenario and not options.run:
        row = row_of(options.scenario, options.seed)
    else:
        raise Refused("invalid", "scenario", reason="choose either a scenario or a run")
    _, end_us = options.range_us(max([row.clock_us, *(entry.at_us for entry in entries)]))
    if options.can_act or options.running or options.settings or options.goal:
        scenario = scenario_of(row.scenario)
        if options.scenario and options.can_run:
            scenario = in_sandbox(scenario)
        scenario = structs.replace(
            with_settings(scenario, parse_settings(options.settings.split())),
            script=tuple(step for step in scenario.script if step.at_us <= end_us),
            goals=parse_goals(options.goal),
            measures=(),
        )
        row = structs.replace(row, scenario=text_of(scenario))
    return structs.replace(row, clock_us=end_us), [entry for entry in entries if entry.at_us <= end_us]


def _check_start(row: RoomRow, entries: list[Entry], options: EmbedOptions) -> None:
    """Raise Refused if the settings don't fit the cluster, or if the task leaves nothing to do."""
    if options.settings:
        try:
            Run(row)
        except Refused as refused:
            is_plain = refused.code == "invalid"
            reason = refused.facts["reason"] if is_plain else explain(refused, with_field=False).rstrip(".")
            raise Refused("invalid", f"settings.{refused.field}", reason=reason) from None
    if options.goal:
        start_us = min(row.clock_us, round(options.from_ms * MS))
        present, _ = replay_strictly(row, entries, until_us=start_us).present()
        goals = {change.id: change.fields for change in present if isinstance(change.fields, GoalState)}
        if goals[TASK].done_us is not None:
            raise Refused("invalid", "goal", reason="it’s already met at the start")


def _reaction_time_us(run: Run) -> Us:
    """Return how long the slowest of hinted handoff, gossip, and an election takes to start."""
    changes, _ = run.present()
    states = [change.fields for change in changes]
    cluster = next(state for state in states if isinstance(state, ClusterState))
    has_hints = any(isinstance(state, HintState) for state in states)
    handoff_us = cluster.handoff_every_us if has_hints else 0
    election_us = _TIMEOUTS_PER_ELECTION * cluster.election_timeout_us
    return max(handoff_us, cluster.gossip_every_us, election_us)


def _is_busy(run: Run) -> bool:
    """Return True if either cluster has an operation in progress, or a message in flight."""
    states = [change.fields for cluster in run.clusters for change in cluster.present()]
    has_operations = any(isinstance(state, OperationState) and state.outcome == "pending" for state in states)
    has_messages = any(isinstance(state, MessageState) and state.fate == "in_flight" for state in states)
    return has_operations or has_messages
