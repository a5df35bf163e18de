"""A scenario that isn't built in, with goals."""

from typing import Any

from engine import ENGINE_VERSION, Scenario
from engine.model.changes import Change, GoalState, MeasureState
from engine.model.commands import Configure, Write
from engine.model.goals import Goal, Measure
from engine.model.scenario import Scripted
from webapp.runs.scenarios import text_of
from webapp.store.log_store import RoomRow

OWN = Scenario(
    name="own",
    title="One of our own “”",
    claim="A write is there once two nodes have it.",
    nodes=3,
    settings=Configure(versions="counter", w=2, r=2, latency="EVEN"),
    script=(Scripted(1_000, Write("A", "x", "apple")), Scripted(20_000, Write("A", "x", "pear"))),
    ends_us=40_000,
    goals=(
        Goal(id="first", kind="operation", where={"type": "write", "outcome": "ok"}),
        Goal(id="second", kind="operation", where={"type": "write", "outcome": ("ok", "fail")}, after="first"),
        Goal(id="never", kind="node", where={"status": "down"}),
    ),
    measures=(Measure(id="acks", kind="operation", where={"type": "write"}, what="last", of="acks"),),
)


def row_of(scenario: Scenario, clock_us: int = 40_000) -> RoomRow:
    return RoomRow("room", ENGINE_VERSION, text_of(scenario), 1, clock_us)


def goals(changes: list[Change]) -> dict[str, Any]:
    return {change.id: change.fields for change in changes if isinstance(change.fields, GoalState | MeasureState)}


DONE = {
    "first": GoalState(3_000, "op1", 1, 1),
    "second": GoalState(22_000, "op2", 1, 1),
    "never": GoalState(None, None, 0, 1),
    "acks": MeasureState(3, 2),
}
