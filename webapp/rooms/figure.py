"""A figure: a cluster in another page. It has no room. Each request replays it with all of the reader's commands."""

from typing import Annotated

from msgspec import Meta, Struct, structs

from engine import Scripted
from engine.changes import ClusterState, GoalState, HintState, MessageState, OperationState
from engine.outcomes import Refused
from engine.units import MS, Us
from webapp.i18n.catalog import explain
from webapp.rooms.figure_options import TASK, FigureOptions, parse_goals, parse_settings
from webapp.rooms.link_codec import replay_strictly, unpack
from webapp.rooms.replay import replay
from webapp.rooms.run import WORK_MAX, Run
from webapp.rooms.scenarios import entries_of, row_of, scenario_of, text_of, with_settings
from webapp.store.log_store import Entry, RoomRow

MOVES_MAX = 200
# A cluster with a workload never settles, so it stops after this many moments.
SETTLE_MOMENTS_MAX = 200


class FigureRequest(Struct, frozen=True, forbid_unknown_fields=True):
    """The author's options, as they were written, and the reader's commands, in the order of their times."""

    options: Annotated[dict[str, str], Meta(max_length=50)]
    moves: Annotated[tuple[Scripted, ...], Meta(max_length=MOVES_MAX)] = ()


def figure_log(options: FigureOptions, moves: tuple[Scripted, ...] = ()) -> tuple[RoomRow, list[Entry]]:
    """Return the log of a figure. After a move, it lasts until the cluster has settled.

    As in a branch, a scenario's script continues after the first move, but the commands of a recording don't.

    Raises:
        Refused: invalid with the option, bad_log, too_long, or the reason why the cluster refuses a move.
    """
    row, entries = _authors_log(options)
    if not moves:
        _check_start(row, entries, options)
        return row, entries
    times = [move.at_us for move in moves]
    if times != sorted(times):
        raise Refused("invalid", "moves", reason="must be in the order of their times")
    entries = [entry for entry in entries if entry.at_us <= times[0]]
    run = replay_strictly(row, entries, until_us=times[0])
    added = entries_of(moves, run.seq + 1)
    entries = entries[: run.seq] + added
    replay(row, added, run=run, work_max=WORK_MAX)
    _settle(row, run, times[-1])
    return structs.replace(row, clock_us=run.now_us), entries


def _authors_log(options: FigureOptions) -> tuple[RoomRow, list[Entry]]:
    entries: list[Entry] = []
    if options.run and not options.scenario:
        # Authors may paste the whole link.
        row, entries = unpack(options.run.strip().rpartition("#")[2])
    elif options.scenario and not options.run:
        row = row_of(options.scenario, options.seed)
    else:
        raise Refused("invalid", "scenario", reason="choose either a scenario or a run")
    end_us = max([row.clock_us, *(entry.at_us for entry in entries)])
    if options.to_ms is not None:
        end_us = min(end_us, round(options.to_ms * MS))
    if options.can_act or options.settings or options.goal:
        scenario = scenario_of(row.scenario, row.engine_version)
        scenario = structs.replace(
            with_settings(scenario, parse_settings(options.settings.split())),
            script=tuple(step for step in scenario.script if step.at_us <= end_us),
            goals=parse_goals(options.goal),
            measures=(),
        )
        row = structs.replace(row, scenario=text_of(scenario))
    return structs.replace(row, clock_us=end_us), [entry for entry in entries if entry.at_us <= end_us]


def _check_start(row: RoomRow, entries: list[Entry], options: FigureOptions) -> None:
    """Raise Refused if the settings don't fit the cluster, or if the task leaves nothing to do."""
    if options.settings:
        try:
            Run(row)
        except Refused as refused:
            reason = explain(refused, with_field=False).rstrip(".")
            raise Refused("invalid", f"settings.{refused.field}", reason=reason) from None
    if options.goal:
        start_us = min(row.clock_us, round(options.from_ms * MS))
        present, _ = replay_strictly(row, entries, until_us=start_us).present()
        goals = {change.id: change.fields for change in present if isinstance(change.fields, GoalState)}
        if goals[TASK].done_us is not None:
            raise Refused("invalid", "goal", reason="it’s already met at the start")


def _settle(row: RoomRow, run: Run, moved_us: Us) -> None:
    """Give the cluster's timers time to react to the last move, then wait for all operations and messages."""
    states = [change.fields for change in run.present()[0]]
    cluster = next(state for state in states if isinstance(state, ClusterState))
    handoff_us = cluster.handoff_every_us if any(isinstance(state, HintState) for state in states) else 0
    # An election needs more than one timeout, because the followers wait for different times.
    until_us = max(run.now_us, moved_us + max(handoff_us, cluster.gossip_every_us, 3 * cluster.failover_us))
    for _ in range(SETTLE_MOMENTS_MAX):
        replay(row, (), until_us=until_us, run=run, work_max=WORK_MAX)
        next_us = run.next_event_us
        if next_us is None or not _is_busy(run):
            return
        until_us = next_us


def _is_busy(run: Run) -> bool:
    first, second = run.present()
    return any(
        (isinstance(state, OperationState) and state.outcome == "pending")
        or (isinstance(state, MessageState) and state.fate == "in_flight")
        for state in (change.fields for change in (*first, *(second or ())))
    )
