"""The operations that a class sees around a fast-forward are complete."""

from copy import deepcopy

import pytest

from engine import SCENARIOS, Simulation
from engine.model.changes import AnswerState, Change
from engine.model.commands import Configure, Traffic
from webapp.rooms.summary import Summary

BEGINS_US = 8_000
STEP_US = 500
PICTURE_EVERY_US = 20_000
JOIN_EVERY = 11


def requests_in(changes: list[Change]) -> dict[tuple[str, str], object]:
    """Return the latest version of each operation, and of each coordinator's view. A page skips repeated answers."""
    latest = {}
    for change in changes:
        state = change.fields
        if change.kind in ("operation", "coordination"):
            latest[change.kind, change.id] = state
        elif isinstance(state, AnswerState):
            request = latest.get((state.of, change.id))
            if request and state.answer not in request.answers:
                latest[state.of, change.id] = state.added_to(request)
    return latest


SETTINGS = {
    "late replies": Configure(w=1, r=1, latency="YMMR"),
    "slow requests": Configure(w=3, r=3, latency="YMMR"),
    "a coordinator": Configure(strategy="coordinator"),
}


# Joins and commands come every few steps, so that they meet each part of a request.
@pytest.mark.parametrize("command_every", [5, 7])
@pytest.mark.parametrize("settings", SETTINGS.values(), ids=SETTINGS)
def test_an_operation_keeps_its_late_replies_and_its_coordinator(settings: Configure, command_every: int) -> None:
    simulation = Simulation(SCENARIOS["five-masters"], seed=7)
    simulation.apply(settings)
    simulation.apply(Traffic("steady"))
    simulation.run_until(BEGINS_US)
    history = simulation.take_changes()
    viewers = [simulation.snapshot()]
    summary = Summary(viewers[0], simulation.now_us, PICTURE_EVERY_US)

    for step in range(1, 200):
        simulation.run_until(BEGINS_US + step * STEP_US)
        changes = simulation.take_changes()
        history += changes
        summary.add(changes, has_command=step % command_every == 0)
        if step % JOIN_EVERY == 0:
            viewers.append(simulation.snapshot())
            summary.notice_keyframe(viewers[-1], simulation.now_us)
        due = summary.take()
        for viewer in viewers:
            viewer.extend(due)

        # The fast-forward could end at any moment.
        last = deepcopy(summary).finish([])
        truth = requests_in(history)
        for viewer in viewers[0], viewers[-1]:
            seen = requests_in(viewer + last)
            operations = {name.partition("@")[0] for _kind, name in seen}
            assert seen == {entity: truth[entity] for entity in truth if entity[1].partition("@")[0] in operations}
