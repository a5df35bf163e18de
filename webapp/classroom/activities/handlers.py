"""Decide which events a command about an activity causes, or refuse it. Pure."""

from engine.outcomes import Refused
from webapp.classroom.activities import commands, events
from webapp.classroom.activities.activity import REFERENCE
from webapp.classroom.activities.kinds import KINDS
from webapp.classroom.events import BoardChanged, Event, StageChanged
from webapp.classroom.poll_handlers import hiding
from webapp.classroom.state import ClassState


def decide(state: ClassState, member: str | None, command: commands.ActivityCommand) -> list[Event]:
    """Return the events that a command of a student or of staff (None) causes. Raises Refused."""
    if isinstance(command, commands.StartActivity):
        return _start(state, command)
    if isinstance(command, commands.EndActivity):
        return _end(state)
    if (activity := state.activity) is None:
        raise Refused("not_now")
    match command:
        case commands.AdvanceActivity(step):
            if step not in (None, activity.step):
                return []
            if activity.next == "end":
                return _end(state)
            replay = [events.ReplayChosen(activity.featured)] if activity.next == "replay" else []
            return [events.ActivityAdvanced(), *replay]
        case commands.ChooseReplay(group):
            if not activity.is_over:
                raise Refused("not_now")
            if group not in (None, REFERENCE, *activity.groups):
                raise Refused("unknown_group", "group")
            return [events.ReplayChosen(group)]
        case _:
            assert member is not None
            return list(activity.decide(member, command))


def _start(state: ClassState, command: commands.StartActivity) -> list[Event]:
    variants = KINDS[command.kind].variants
    if command.variant not in (None, *variants):
        raise Refused("invalid", "variant", reason=f"Expected one of {', '.join(variants)}")
    started = events.ActivityStarted(command.kind, command.variant or variants[0])
    return [*hiding(state), *_end(state), started, BoardChanged("stage")]


def _end(state: ClassState) -> list[Event]:
    if state.activity is None:
        return []
    replayed = state.activity.replayed
    back = [StageChanged(replayed.previous)] if replayed and replayed.room == state.stage else []
    return [events.ActivityEnded(), *back]
